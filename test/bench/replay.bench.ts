/**
 * The duration of `grate replay` with the default triggers and the pack: a day of 1,000 hosts, one value every 15 s, read over
 * the query port as the command does, and an estimate for a month. HOSTS and GRATE_SEED set the data.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { askHistory } from "../../cli/commands/set-up/replay.js";
import { systemClock } from "../../core/base/clock.js";
import { triggersInForce } from "../../triggers/config.js";
import { replayTrigger } from "../../triggers/replay/replay.js";
import { QueryClient } from "../../viewer/client/query-client.js";
import { compile } from "../storage/support/compiled.js";
import { usageOf } from "../support/rig/usage.js";
import { END_MS } from "./query-history/samples.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const SEED = Number(process.env["GRATE_SEED"] ?? 20_261);
const STEP_MS = 60_000;
/** Two lengths are measured, because each replay has a fixed startup time. */
const SHORT_H = 5;
const LONG_H = 23;

test(`a day of ${HOSTS} hosts`, { timeout: 0 }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-replay-bench-"));
  const source = "test/bench/replay/collector.ts";
  const compiled = await compile(source, "storage/worker/worker.ts");
  const collector = fork(fileURLToPath(compiled.url(source)), [join(folder, "state"), `${HOSTS}`, `${SEED}`], {
    env: { ...process.env, ...ALLOCATOR_ENVIRONMENT },
  });
  try {
    const ended = once(collector, "exit").then(([code]) =>
      Promise.reject(new Error(`the collector ended with ${code}`)),
    );
    const [port] = (await Promise.race([once(collector, "message"), ended])) as [number];
    ended.catch(() => {});
    const client = new QueryClient({ host: "127.0.0.1", port }, systemClock);
    const ask = askHistory(client, new AbortController().signal);
    let [shortMs, longMs, cpuMs] = [0, 0, 0];
    for (const trigger of triggersInForce({ triggers: [], "trigger-packs": ["cluster"], infra: ["node000*"] })) {
      const replay = async (hours: number) => {
        const [startedMs, startedCpuMs] = [performance.now(), cpuOf(collector)];
        const range = { fromMs: END_MS - hours * 3_600_000, toMs: END_MS, stepMs: STEP_MS };
        const { incidents, knownFromMs } = await replayTrigger(trigger, range, ask);
        const found = knownFromMs === undefined ? "no data" : `${incidents.length} alerts`;
        return { tookMs: performance.now() - startedMs, usedMs: cpuOf(collector) - startedCpuMs, found };
      };
      const [short, long] = [await replay(SHORT_H), await replay(LONG_H)];
      shortMs += short.tookMs;
      longMs += long.tookMs;
      cpuMs += monthOf(short.usedMs, long.usedMs);
      say(`  ${trigger.name.padEnd(20)} ${seconds(long.tookMs)}, CPU ${seconds(long.usedMs)}  ${long.found}`);
    }
    say(`${LONG_H} h of ${HOSTS} hosts: ${seconds(longMs)}, the last ${SHORT_H} h alone ${seconds(shortMs)}`);
    say(`30 days by that: ${minutes(monthOf(shortMs, longMs))}, CPU of both ${minutes(cpuMs)}`);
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

/** CPU time of the collector and of the command, ms. */
function cpuOf(collector: ChildProcess): number {
  const { user, system } = process.cpuUsage();
  return usageOf(collector.pid as number).cpuMs + (user + system) / 1_000;
}

/** Estimate for 30 days. */
const monthOf = (shortMs: number, longMs: number) =>
  shortMs + ((longMs - shortMs) * (30 * 24 - SHORT_H)) / (LONG_H - SHORT_H);

const minutes = (ms: number) => `${(ms / 60_000).toFixed(1)} min`;
const seconds = (ms: number) => `${(ms / 1_000).toFixed(1).padStart(6)} s`;

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
