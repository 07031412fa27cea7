/**
 * Measures `grate replay` with the default triggers and the trigger pack. The data covers one day of 1,000 hosts at 15
 * s intervals and is read over the query port, as in real use. The benchmark also estimates the time for a month. HOSTS
 * and GRATE_SEED determine the data.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { createHistoryReader } from "../../cli/commands/set-up/replay.js";
import { systemClock } from "../../core/base/clock.js";
import { listEnabledTriggers } from "../../triggers/config.js";
import { replayTrigger } from "../../triggers/replay/replay.js";
import { QueryClient } from "../../viewer/client/query-client.js";
import { compile } from "../storage/support/compiled.js";
import { readProcessUsage } from "../support/rig/usage.js";
import { END_MS } from "./query-history/samples.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const SEED = Number(process.env["GRATE_SEED"] ?? 20_261);
const STEP_MS = 60_000;
/** Lengths of the two replays, in hours. Two are needed to factor out the fixed startup time. */
const SHORT_H = 5;
const LONG_H = 23;

test(`replays a day of ${HOSTS} hosts`, { timeout: 0 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-replay-bench-"));
  const source = "test/bench/replay/collector.ts";
  const compiled = await compile(source, "storage/worker/worker.ts");
  const collector = fork(fileURLToPath(compiled.url(source)), [join(folder, "state"), `${HOSTS}`, `${SEED}`], {
    env: { ...process.env, ...ALLOCATOR_ENVIRONMENT },
  });
  try {
    const exited = once(collector, "exit").then(([code]) =>
      Promise.reject(new Error(`the collector exited with ${code}`)),
    );
    const [port] = (await Promise.race([once(collector, "message"), exited])) as [number];
    exited.catch(() => {});
    const client = new QueryClient({ host: "127.0.0.1", port }, systemClock);
    const fetchHistory = createHistoryReader(client, new AbortController().signal);
    let [shortMs, longMs, cpuMs] = [0, 0, 0];
    for (const trigger of listEnabledTriggers({ triggers: [], "trigger-packs": ["cluster"], infra: ["node000*"] })) {
      const replay = async (hours: number) => {
        const [startedMs, startedCpuMs] = [performance.now(), getTotalCpuMs(collector)];
        const range = { fromMs: END_MS - hours * 3_600_000, toMs: END_MS, stepMs: STEP_MS };
        const { incidents, knownFromMs } = await replayTrigger(trigger, range, fetchHistory);
        const summary = knownFromMs === undefined ? "no data" : `${incidents.length} alerts`;
        return {
          tookMs: performance.now() - startedMs,
          usedMs: getTotalCpuMs(collector) - startedCpuMs,
          found: summary,
        };
      };
      const [short, long] = [await replay(SHORT_H), await replay(LONG_H)];
      shortMs += short.tookMs;
      longMs += long.tookMs;
      cpuMs += estimateMonthMs(short.usedMs, long.usedMs);
      printLine(
        `  ${trigger.name.padEnd(20)} ${formatSeconds(long.tookMs)}, CPU ${formatSeconds(long.usedMs)}  ${long.found}`,
      );
    }
    printLine(
      `${LONG_H} h of ${HOSTS} hosts: ${formatSeconds(longMs)}, the last ${SHORT_H} h alone ${formatSeconds(shortMs)}`,
    );
    printLine(
      `estimate for 30 days: ${formatMinutes(estimateMonthMs(shortMs, longMs))}, combined CPU ${formatMinutes(cpuMs)}`,
    );
    expect(longMs).toBeGreaterThan(0);
  } finally {
    if (collector.connected) {
      collector.disconnect();
      await once(collector, "exit");
    }
    compiled.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Returns the combined CPU time of the collector and the command, in ms. */
function getTotalCpuMs(collector: ChildProcess): number {
  const { user, system } = process.cpuUsage();
  return readProcessUsage(collector.pid as number).cpuMs + (user + system) / 1_000;
}

/** Extrapolates the two measurements to 30 days. */
const estimateMonthMs = (shortMs: number, longMs: number) =>
  shortMs + ((longMs - shortMs) * (30 * 24 - SHORT_H)) / (LONG_H - SHORT_H);

const formatMinutes = (ms: number) => `${(ms / 60_000).toFixed(1)} min`;
const formatSeconds = (ms: number) => `${(ms / 1_000).toFixed(1).padStart(6)} s`;

function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}
