/**
 * A cluster with 8 GPUs in each host: a collector with its default configuration polls a dcgm-exporter on each of them, and
 * every GPU overheats once, each at its own time. Each of these alerts must fire once and end.
 *
 * HOSTS=1000
 * MINUTES=60       at least 3; below 15, the trigger waits for 30 s instead of 5 min
 * GRATE_DIST=DIR   another build of Grate instead of dist/
 * PROFILE=FOLDER   where --cpu-prof leaves a profile of the collector
 * SEED             of the moments
 */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { systemClock } from "../../core/base/clock.js";
import type { AlertEvent } from "../../core/model/alerts/alert.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { alertsAnswer } from "../../core/wire/query-port/json-responses.js";
import { compile } from "../storage/support/compiled.js";
import { eventually } from "../support/rig/eventually.js";
import { writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { type Running, runProcess, startProcess } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";
import { usageOf } from "../support/rig/usage.js";
import { SEED } from "./emulator/start.js";
import { SAMPLES_OF_HOST } from "./gpu/dcgm-response.js";
import type { Orders, Scrapes } from "./gpu/exporters.js";
import { addressOf, GPUS_OF_HOST, type Heat, hotFrom } from "./gpu/heat.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const MINUTES = Number(process.env["MINUTES"] ?? 60);
const PROFILE = process.env["PROFILE"];
const ENTRY_POINT = resolve(process.env["GRATE_DIST"] ?? "dist", "cli/grate.js");

const EVERY_MS = 15_000;
const TRIGGER = "gpu-too-hot";
const IS_SHORT = MINUTES < 15;
const HOLDS_MS = IS_SHORT ? 30_000 : 5 * MINUTE_MS;
/** Time until all exporters have been polled once. */
const STARTS_MS = 30_000;
/** Long enough to fire even if scrapes are late, as on a busy machine. */
const LASTS_MS = HOLDS_MS + (IS_SHORT ? 45_000 : 2 * MINUTE_MS);
/** Time for the last alert to end. */
const ENDS_MS = 30_000;
const PORT = 9_400;
const QUERY_PORT = 8_662;
const EVENTS_OF_ANSWER = 1_000;

const CONFIG = `
sources:
  - name: gpus
    type: openmetrics
    cluster: khab
    targets: [${Array.from({ length: HOSTS }, (_, host) => `"${addressOf(host)}:${PORT}"`).join(", ")}]
trigger-packs: [cluster]
receivers: { ops: { type: webhook, url: "http://127.0.0.1:${PORT}/" } }
${IS_SHORT ? `triggers: [{ name: ${TRIGGER}, for: ${HOLDS_MS / 1_000}s }]` : ""}
`;

const say = (line: string) => process.stdout.write(`${line}\n`);
const megabytes = (bytes: number) => (bytes / 1e6).toFixed(0).padStart(5);

test(`${HOSTS} hosts with ${GPUS_OF_HOST} GPUs`, { timeout: (MINUTES + 10) * MINUTE_MS }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const machine = makeEmptyNamespace();
  const { namespace } = machine;
  const running: Running[] = [];
  const compiled = await compile("test/bench/gpu/exporters.ts");
  try {
    const startMs = systemClock.nowMs();
    const heat: Heat = {
      seed: SEED,
      hosts: HOSTS,
      fromMs: startMs + STARTS_MS,
      toMs: startMs + MINUTES * MINUTE_MS - LASTS_MS - ENDS_MS,
      lastsMs: LASTS_MS,
    };
    const orders: Orders = { ...heat, port: PORT, everyMs: EVERY_MS, endsAfterMs: (MINUTES + 10) * MINUTE_MS };
    const main = fileURLToPath(compiled.url("test/bench/gpu/exporters.ts"));
    const exporters = startProcess(process.execPath, [main, JSON.stringify(orders)], { namespace });
    running.push(exporters);
    await eventually("the exporters answer", () => expect(exporters.stdout()).toContain("ready"));

    const state = join(folder, "state");
    const profiling = PROFILE === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${PROFILE}`];
    const args = [...profiling, ENTRY_POINT, "collector", "-c", writeConfig(folder, CONFIG), "--state", state];
    const grate = startProcess(process.execPath, args, { namespace, env: ALLOCATOR_ENVIRONMENT });
    running.push(grate);
    say(`\n${HOSTS} hosts x ${SAMPLES_OF_HOST} samples every ${EVERY_MS / 1_000} s, seed ${SEED}`);
    await watch(grate, startMs);

    const [events, discarded] = [await eventsOf(namespace), await discardedOf(namespace, state)];
    await exporters.end();
    const scrapes = JSON.parse(exporters.stdout().split("\n")[1] ?? "") as Scrapes;
    const { late } = scrapes;
    say(
      `${scrapes.count} scrapes, ${(scrapes.bytes / scrapes.count / 1_000).toFixed(0)} kB each; later than the interval: ` +
        `median ${late.median.toFixed(0)} ms, 99 % within ${late.p99.toFixed(0)}, all within ${late.max.toFixed(0)}`,
    );
    const faults = check(events, heat);
    say(`${scrapes.notifications} notifications; ${discarded} series discarded`);
    expect(faults).toEqual([]);
    expect(discarded).toBe(0);
  } finally {
    for (const one of running.toReversed()) await one.end();
    compiled.remove();
    machine.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Prints the cost of each minute, until all have passed. */
async function watch(grate: Running, startMs: number): Promise<void> {
  const pid = grate.child.pid as number;
  say("minute   CPU s   RSS MB");
  let cpuMs = 0;
  let first = 0;
  for (let minute = 1; minute <= MINUTES; minute++) {
    await sleep(startMs + minute * MINUTE_MS - systemClock.nowMs());
    if (grate.child.exitCode !== null) throw new Error(`the collector ended: ${grate.stderr()}`);
    const usage = usageOf(pid);
    say(
      `${String(minute).padStart(6)} ${((usage.cpuMs - cpuMs) / 1_000).toFixed(2).padStart(7)}  ${megabytes(usage.rssBytes)}`,
    );
    cpuMs = usage.cpuMs;
    if (minute === 1) first = cpuMs;
  }
  const peak = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  const perMinute = (cpuMs - first) / 1_000 / (MINUTES - 1);
  say(
    `RSS at most ${megabytes(Number(peak) * 1_024)} MB; after the first minute ${perMinute.toFixed(2)} s of CPU a minute, ` +
      `${(perMinute / 0.6).toFixed(1)} % of a core`,
  );
}

/** @returns all events of the run, newest first */
async function eventsOf(namespace: string): Promise<AlertEvent[]> {
  const events: AlertEvent[] = [];
  for (;;) {
    const before = events.length === 0 ? "" : `&before=${events.at(-1)?.sequence}`;
    const line = `grate:2/alerts?events=${EVENTS_OF_ANSWER}${before}\n`;
    const more = alertsAnswer.read(await ask(namespace, "127.0.0.1", QUERY_PORT, line)).events;
    events.push(...more);
    if (more.length === 0 || more.at(-1)?.sequence === 1) return events;
  }
}

async function discardedOf(namespace: string, state: string): Promise<number> {
  const query = [ENTRY_POINT, "query", "sum(series_discarded) or vector(0)", "--no-header", "--state", state];
  const { stdout, stderr } = await runProcess(process.execPath, query, { namespace });
  const value = /(\S+)\s*$/.exec(stdout)?.[1];
  if (value === undefined) throw new Error(`no answer about discarded series: ${stderr}`);
  return Number(value);
}

/** @returns GPUs with missing or wrong alerts, with the reason */
function check(events: readonly AlertEvent[], heat: Heat): string[] {
  const timesOf = new Map<string, { fired: number[]; resolved: number[] }>();
  const others = new Map<string, number>();
  for (const { trigger, kind, labels, timeMs } of events) {
    if (kind !== "fired" && kind !== "resolved") continue;
    if (trigger !== TRIGGER) others.set(trigger, (others.get(trigger) ?? 0) + 1);
    const gpu = `${labels["host"]} ${labels["gpu"]}`;
    const times = timesOf.get(gpu) ?? { fired: [], resolved: [] };
    if (trigger === TRIGGER) timesOf.set(gpu, times);
    times[kind].push(timeMs);
  }
  const delaysMs: number[] = [];
  const faults = hotFrom(heat).flatMap((hotMs, i) => {
    const gpu = `${addressOf(Math.floor(i / GPUS_OF_HOST))} ${i % GPUS_OF_HOST}`;
    const { fired = [], resolved = [] } = timesOf.get(gpu) ?? {};
    const [firedMs = 0, resolvedMs = 0] = [fired[0], resolved[0]];
    delaysMs.push(firedMs - hotMs - HOLDS_MS);
    const isRight = fired.length === 1 && resolved.length === 1 && firedMs >= hotMs + HOLDS_MS - EVERY_MS;
    if (isRight && resolvedMs >= hotMs + LASTS_MS) return [];
    return [`${gpu}: fired ${fired.length} times, ended ${resolved.length} times`];
  });
  delaysMs.sort((a, b) => a - b);
  const seconds = (share: number) => ((delaysMs[Math.floor(share * (delaysMs.length - 1))] ?? 0) / 1_000).toFixed(1);
  say(
    `${delaysMs.length} alerts expected, ${delaysMs.length - faults.length} fired once and ended; later than ` +
      `${HOLDS_MS / 1_000} s after it got hot: median ${seconds(0.5)} s, all within ${seconds(1)} s`,
  );
  for (const [trigger, count] of others) say(`also ${count} events of ${trigger}`);
  return faults.slice(0, 20);
}
