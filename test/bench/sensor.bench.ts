/**
 * What measuring costs a compute node: ours, gmond, node_exporter and collectd side by side for MINUTES=10, each on a host of its
 * own, all every 20 s. A burst is the CPU time that a program uses without a pause: it delays the slowest process of a parallel job.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { gmondConfig } from "../support/rig/gmond.js";
import { writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig } from "../support/rig/namespaces.js";
import { startProcess } from "../support/rig/process.js";
import { get } from "../support/rig/request.js";
import { sensorProgram } from "../support/rig/sensor.js";
import { type Usage, usageOf } from "../support/rig/usage.js";

const MINUTES = Number(process.env["MINUTES"] ?? 10);
const EVERY_S = 20;
/** The first rounds measure more than later ones. */
const WARM_S = 3 * EVERY_S;
/** Two bursts are at least this far apart. It is short enough to see the sensor's pauses of 25 ms within a round. */
const LOOK_MS = 10;

/** What a gmond measures, sent over the network as gmond does. */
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

function programs(folder: string): Program[] {
  const gmond = readFileSync(gmondConfig(folder, "bench"), "utf8")
    .replace(/deaf = no/, "deaf = yes")
    .replace(/(udp_send_channel \{)\s+mcast_join = \S+/, `$1\n  host = ${BRIDGE_ADDRESS}`);
  const all = [
    { name: "grate-sensor", path: sensorProgram(), args: ["--send", BRIDGE_ADDRESS, "--every", `${EVERY_S}s`] },
    { name: "gmond, only sending", path: "gmond", args: ["-c", writeConfig(folder, gmond, "deaf.conf"), "-f"] },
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

test("what a sensor costs a node", { timeout: (MINUTES + 5) * 60_000 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const all = programs(folder);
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
    const before = running.map(({ pid }) => ({ ...usageOf(pid), wakeUps: wakeUpsOf(pid) }));
    const bursts = await longestBursts(running.map(({ pid }) => pid));
    const after = running.map(({ pid }) => ({ ...usageOf(pid), wakeUps: wakeUpsOf(pid) }));
    const used = after.map((usage, i) => ({ ...usage, cpuMs: usage.cpuMs - (before[i]?.cpuMs ?? 0) }));
    const gmondMs = used[all.findIndex(({ path }) => path.endsWith("gmond"))]?.cpuMs ?? Number.NaN;
    const heads = ["resident MB", "own MB", "CPU ms", "of gmond", "wake-ups", "burst ms", "file kB"];
    say(`\n${MINUTES} min, every ${EVERY_S} s`, heads);
    for (const [i, { name, path }] of all.entries()) {
      const { rssBytes, pssBytes, cpuMs, wakeUps } = used[i] as Usage & { wakeUps: number };
      say(name, [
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

/** Times that its threads have waited for something. */
function wakeUpsOf(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) => readFileSync(`/proc/${pid}/task/${id}/status`, "utf8"));
  return threads.reduce((sum, text) => sum + Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(text)?.[1]), 0);
}

/** Looks on for MINUTES. @returns CPU time in ms by process */
async function longestBursts(pids: readonly number[]): Promise<number[]> {
  const seen = pids.map((pid) => ({ pid, cpuMs: cpuMsOf(pid), burstMs: 0, longestMs: 0 }));
  for (const endMs = performance.now() + MINUTES * 60_000; performance.now() < endMs; await sleep(LOOK_MS)) {
    for (const one of seen) {
      const cpuMs = cpuMsOf(one.pid);
      one.burstMs = cpuMs === one.cpuMs ? 0 : one.burstMs + cpuMs - one.cpuMs;
      one.longestMs = Math.max(one.longestMs, one.burstMs);
      one.cpuMs = cpuMs;
    }
  }
  return seen.map(({ longestMs }) => longestMs);
}

function cpuMsOf(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`).map((id) =>
    readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8"),
  );
  return threads.reduce((sum, text) => sum + Number(text.split(" ")[0]) / 1e6, 0);
}

function say(name: string, cells: readonly string[]): void {
  process.stdout.write(`${name.padEnd(22)}${cells.map((cell) => cell.padStart(12)).join("")}\n`);
}
