/**
 * Measures the monitoring overhead on a compute node. Our sensor, gmond, node_exporter and collectd run side by side
 * for MINUTES=10, each on its own host, all sampling every 20 s. A burst is an uninterrupted stretch of CPU use. Bursts
 * matter because they delay the slowest process of a parallel job.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { writeGmondConfig } from "../support/rig/gmond.js";
import { writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig } from "../support/rig/namespaces.js";
import { startProcess } from "../support/rig/process.js";
import { get } from "../support/rig/request.js";
import { ensureSensorBinary } from "../support/rig/sensor.js";
import { readProcessUsage, type Usage } from "../support/rig/usage.js";

const MINUTES = Number(process.env["MINUTES"] ?? 10);
const EVERY_S = 20;
/** Warm-up time. The first rounds take more measurements than later ones. */
const WARM_S = 3 * EVERY_S;
/** Minimum gap between two bursts. It is short enough to detect the sensor's 25 ms pauses within a round. */
const CHECK_INTERVAL_MS = 10;

/** A collectd configuration that collects the same metrics as gmond and also sends them over the network. */
const COLLECTD = `
Hostname "node"
Interval ${EVERY_S}
${["cpu", "df", "disk", "interface", "load", "memory", "processes", "swap", "uptime"].map((name) => `LoadPlugin ${name}`).join("\n")}
LoadPlugin network
<Plugin network>
  Server "${BRIDGE_ADDRESS}" "8649"
</Plugin>
`;

interface Program {
  readonly name: string;
  readonly path: string;
  readonly args: readonly string[];
  readonly scraped?: boolean;
}

function listPrograms(folder: string): Program[] {
  const gmond = readFileSync(writeGmondConfig(folder, "bench"), "utf8")
    .replace(/deaf = no/, "deaf = yes")
    .replace(/(udp_send_channel \{)\s+mcast_join = \S+/, `$1\n  host = ${BRIDGE_ADDRESS}`);
  const all = [
    { name: "grate-sensor", path: ensureSensorBinary(), args: ["--send", BRIDGE_ADDRESS, "--every", `${EVERY_S}s`] },
    { name: "gmond, send only", path: "gmond", args: ["-c", writeConfig(folder, gmond, "deaf.conf"), "-f"] },
    { name: "collectd", path: "collectd", args: ["-f", "-C", writeConfig(folder, COLLECTD, "collectd.conf")] },
    {
      name: "node_exporter",
      path: "prometheus-node-exporter",
      args: ["--web.listen-address=127.0.0.1:9100"],
      scraped: true,
    },
  ];
  return all.flatMap((program) => {
    const path = findProgram(program.path);
    return path === undefined ? [] : [{ ...program, path }];
  });
}

test("measures the sensor's overhead on a node", { timeout: (MINUTES + 5) * 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const all = listPrograms(folder);
  const rig = makeRig(all.length);
  let timer: NodeJS.Timeout | undefined;
  try {
    const sink = "require('dgram').createSocket('udp4').bind(8649)";
    startProcess(process.execPath, ["-e", sink], { namespace: rig.bridge });
    const running = all.map(({ path, args, scraped }, i) => {
      const namespace = rig.hosts[i]?.namespace ?? "";
      const { child } = startProcess(path, args, { namespace });
      const scrape = () => void get(namespace, "http://127.0.0.1:9100/metrics").catch(() => {});
      return { pid: child.pid as number, scrape: scraped ? scrape : () => {} };
    });
    timer = setInterval(() => {
      for (const { scrape } of running) scrape();
    }, EVERY_S * 1_000);
    await sleep(WARM_S * 1_000);
    const before = running.map(({ pid }) => ({ ...readProcessUsage(pid), wakeUps: countWakeUps(pid) }));
    const bursts = await measureLongestBursts(running.map(({ pid }) => pid));
    const after = running.map(({ pid }) => ({ ...readProcessUsage(pid), wakeUps: countWakeUps(pid) }));
    const used = after.map((usage, i) => ({ ...usage, cpuMs: usage.cpuMs - (before[i]?.cpuMs ?? 0) }));
    const gmondMs = used[all.findIndex(({ path }) => path.endsWith("gmond"))]?.cpuMs ?? Number.NaN;
    const headings = ["resident MB", "PSS MB", "CPU ms", "vs. gmond", "wake-ups", "burst ms", "file kB"];
    printRow(`\n${MINUTES} min, every ${EVERY_S} s`, headings);
    for (const [i, { name, path }] of all.entries()) {
      const { rssBytes, pssBytes, cpuMs, wakeUps } = used[i] as Usage & { wakeUps: number };
      printRow(name, [
        (rssBytes / 1e6).toFixed(2),
        (pssBytes / 1e6).toFixed(2),
        cpuMs.toFixed(1),
        (cpuMs / gmondMs).toFixed(2),
        String(wakeUps - (before[i]?.wakeUps ?? 0)),
        (bursts[i] ?? Number.NaN).toFixed(2),
        (statSync(path).size / 1e3).toFixed(0),
      ]);
      expect(cpuMs, name).toBeGreaterThan(0);
    }
  } finally {
    clearInterval(timer);
    rig.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Returns how many times the process's threads have blocked. */
function countWakeUps(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) => readFileSync(`/proc/${pid}/task/${id}/status`, "utf8"));
  return threads.reduce((sum, text) => sum + Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(text)?.[1]), 0);
}

/** Watches the processes for MINUTES minutes and returns the longest burst of each process, in ms of CPU time. */
async function measureLongestBursts(pids: readonly number[]): Promise<number[]> {
  const trackers = pids.map((pid) => ({ pid, cpuMs: readCpuMs(pid), burstMs: 0, longestMs: 0 }));
  for (const endMs = performance.now() + MINUTES * 60_000; performance.now() < endMs; await sleep(CHECK_INTERVAL_MS)) {
    for (const tracker of trackers) {
      const cpuMs = readCpuMs(tracker.pid);
      tracker.burstMs = cpuMs === tracker.cpuMs ? 0 : tracker.burstMs + cpuMs - tracker.cpuMs;
      tracker.longestMs = Math.max(tracker.longestMs, tracker.burstMs);
      tracker.cpuMs = cpuMs;
    }
  }
  return trackers.map(({ longestMs }) => longestMs);
}

function readCpuMs(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) =>
    readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8"),
  );
  return threads.reduce((sum, text) => sum + Number(text.split(" ")[0]) / 1e6, 0);
}

function printRow(name: string, cells: readonly string[]): void {
  process.stdout.write(`${name.padEnd(22)}${cells.map((cell) => cell.padStart(12)).join("")}\n`);
}
