/**
 * The target of the attack: a collector and a viewer configured as in production, a well-behaved cluster and an alert
 * receiver.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Server as HttpServer } from "node:http";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { cluster, document, host, metric } from "../../support/ganglia-documents.js";
import { findFreePort } from "../../support/loopback.js";
import { eventually } from "../../support/rig/eventually.js";
import { startGrate, writeConfig } from "../../support/rig/grate.js";
import type { RunningProcess } from "../../support/rig/process.js";

export const CALM_HOSTS = Array.from({ length: 20 }, (_, i) => `n${i + 1}`);
/** The alert timeout. An alert that takes longer is considered lost, no matter how busy the machine is. */
const ALERT_MS_MAX = 300_000;

/** The allocator settings from the systemd units, plus the heap size that Node would choose under their MemoryMax. */
const MALLOC_ENV = { MALLOC_ARENA_MAX: "2", MALLOC_MMAP_THRESHOLD_: "131072" };
const PRELOAD = `--import=${join(import.meta.dirname, "collect-on-signal.mjs")}`;
const COLLECTOR_ENV = { ...MALLOC_ENV, NODE_OPTIONS: `--max-old-space-size=512 ${PRELOAD}` };
const VIEWER_ENV = { NODE_OPTIONS: `--max-old-space-size=512 ${PRELOAD}` };

export interface SitePorts {
  readonly dump: number;
  readonly query: number;
  readonly control: number;
  readonly viewer: number;
  readonly channel: number;
}

export interface AlertDelay {
  readonly wholeMs: number;
  /** The delay, excluding the time that the collector spent waiting for a CPU. */
  readonly ownMs: number;
}

export interface Site {
  readonly ports: SitePorts;
  readonly collector: RunningProcess;
  readonly viewer: RunningProcess;
  readonly token: string;
  readonly rrdDirectory: string;
  /** Triggers an alert in the well-behaved cluster and waits until the receiver is notified. */
  alert(): Promise<AlertDelay>;
  stop(): Promise<void>;
}

/**
 * Starts the collector, the viewer, the well-behaved cluster's gmond and the receiver.
 * @param sources additional sources, as lines of YAML
 */
export async function startSite(sources: readonly string[]): Promise<Site> {
  const folder = mkdtempSync(join(tmpdir(), "grate-hostile-"));
  const state = join(folder, "state");
  let round = 0;
  const pendingAlerts = new Map<string, () => void>();
  const gmond = createTcpServer((socket) => socket.on("error", () => {}).end(createCalmDocument(round)));
  const receiver = createHttpServer((text) => {
    for (const [beat, notified] of pendingAlerts) if (text.includes(`"${beat}"`)) notified();
  });
  const [dump, query, control, viewerPort, channel] = await Promise.all(Array.from({ length: 5 }, findFreePort));
  const ports = { dump, query, control, viewer: viewerPort, channel } as SitePorts;
  const file = writeConfig(
    folder,
    `
sources:
  - { name: calm, type: ganglia-xml, address: "127.0.0.1:${await listen(gmond)}", every: 1s, clusters: [calm] }
  - { name: channel, type: ganglia-udp, cluster: channel, listen: "127.0.0.1:${channel}", resolve: false }
${sources.map((source) => `  - ${source}\n`).join("")}
# So short that the memory for what is normal is full after the first inputs.
window: 1m
spill-every: 10s
# So small that hostile names fill them with the first inputs: memory that grows afterwards is held by something without a limit.
# Two queries of an address run at a time: with the usual 30s the expensive ones alone would take hours.
limits: { clusters: 20, hosts: 100, metrics: 300, cells: 100000, queries: { time: 1s } }
storage: { rrd: { size-limit: 100M, rras: ["RRA:AVERAGE:0.5:1:240"] } }
serve: { dump: "127.0.0.1:${dump}", query: "127.0.0.1:${query}", control: "127.0.0.1:${control}" }
viewer: { listen: "127.0.0.1:${viewerPort}", collector: "127.0.0.1:${query}", control: "127.0.0.1:${control}" }
receivers: { hook: { type: webhook, url: "http://127.0.0.1:${await listen(receiver)}/" } }
notifications: { group-wait: 0s, cleared-for: 0s, calm-for: 0s, per-hour: 10000 }
triggers:
  - { name: beat, when: 'beat{cluster="calm"}', group-by: [value], severity: critical, notify: [hook] }
`,
  );
  const collector = startGrate(["collector", "-c", file, "--state", state], { env: COLLECTOR_ENV });
  const viewer = startGrate(["viewer", "-c", file, "--state", state], { env: VIEWER_ENV });
  const stop = async () => {
    await Promise.all([collector.stop(), viewer.stop()]);
    gmond.close();
    receiver.close();
    receiver.closeAllConnections();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    await eventually("the viewer has the calm cluster", async () => {
      const overview = await (await fetch(`http://127.0.0.1:${viewerPort}/api/v1/overview`)).text();
      expect(overview).toContain('"n20"');
    });
  } catch (error) {
    await stop();
    throw new Error(`The site did not start: ${collector.stderr()}${viewer.stderr()}`, { cause: error });
  }
  return {
    ports,
    collector,
    viewer,
    token: readFileSync(join(state, "control.token"), "utf8").trim(),
    rrdDirectory: join(state, "rrds"),
    async alert() {
      const beat = `beat-${++round}`;
      const [startMs, idleMs] = [systemClock.monotonicMs(), readCpuWaitMs(collector)];
      try {
        await new Promise<void>((resolve, reject) => {
          const timer = setTimeout(() => reject(new Error(`nobody was notified of ${beat}`)), ALERT_MS_MAX);
          pendingAlerts.set(beat, () => {
            clearTimeout(timer);
            resolve();
          });
        });
      } finally {
        pendingAlerts.delete(beat);
      }
      const wholeMs = systemClock.monotonicMs() - startMs;
      return { wholeMs, ownMs: wholeMs - (readCpuWaitMs(collector) - idleMs) };
    },
    stop,
  };
}

/** Returns the total time that the process's main thread has spent waiting for a CPU. */
function readCpuWaitMs({ child }: RunningProcess): number {
  return Number(readFileSync(`/proc/${child.pid}/schedstat`, "utf8").split(" ")[1]) / 1e6;
}

function createHttpServer(onBody: (text: string) => void): HttpServer {
  return createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    onBody(body);
    response.end();
  });
}

function listen(server: Server | HttpServer): Promise<number> {
  return new Promise((resolve) => {
    server.listen(0, "127.0.0.1", () => resolve((server.address() as AddressInfo).port));
  });
}

/**
 * Creates the well-behaved cluster's document. The value of its string metric changes in each round, and each new value
 * raises an alert.
 */
function createCalmDocument(round: number): string {
  const nowS = Math.floor(systemClock.nowMs() / 1_000);
  const hosts = CALM_HOSTS.map((name, i) => {
    const numbers = ["load", "temp", "power"].map((each, j) => metric(each, 10 * j + i + (nowS % 7), { TN: 0 }));
    const beat = i === 0 ? metric("beat", `beat-${round}`, { TYPE: "string", TN: 0 }) : "";
    return host(name, numbers.join("") + beat, { REPORTED: nowS, TN: 0 });
  });
  return document(cluster("calm", hosts.join(""), { LOCALTIME: nowS }));
}
