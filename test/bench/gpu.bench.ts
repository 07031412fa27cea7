/**
 * Simulates a cluster with 8 GPUs per host. A collector with the default configuration polls a dcgm-exporter on each
 * host, and every GPU overheats once, at a different time. Each alert must fire once and resolve.
 *
 * - HOSTS=1000: the number of hosts
 * - MINUTES=60: the duration, at least 3; below 15, the trigger waits for 30 s instead of 5 min
 * - GRATE_DIST=DIR: a build of Grate to use instead of dist/
 * - PROFILE=FOLDER: the directory where --cpu-prof writes the collector's profile
 * - SEED: the seed for the overheating times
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
import { alertsResponse } from "../../core/wire/query-port/json-responses.js";
import { compile } from "../storage/support/compiled.js";
import { eventually } from "../support/rig/eventually.js";
import { writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";
import { readProcessUsage } from "../support/rig/usage.js";
import { SEED } from "./emulator/start.js";
import { SAMPLES_PER_HOST } from "./gpu/dcgm-response.js";
import type { Scrapes, Settings } from "./gpu/exporters.js";
import { computeOverheatTimes, GPUS_PER_HOST, getHostAddress, type Heat } from "./gpu/heat.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const MINUTES = Number(process.env["MINUTES"] ?? 60);
const PROFILE = process.env["PROFILE"];
const ENTRY_POINT = resolve(process.env["GRATE_DIST"] ?? "dist", "cli/grate.js");

const EVERY_MS = 15_000;
const TRIGGER = "gpu-too-hot";
const IS_SHORT = MINUTES < 15;
const HOLD_MS = IS_SHORT ? 30_000 : 5 * MINUTE_MS;
/** Time until all exporters have been polled once. */
const STARTUP_MS = 30_000;
/** How long a GPU stays hot. This is long enough for the alert to fire even if a busy machine delays the scrapes. */
const HOT_MS = HOLD_MS + (IS_SHORT ? 45_000 : 2 * MINUTE_MS);
/** Time allowed for the last alert to resolve. */
const RESOLVE_MS = 30_000;
const PORT = 9_400;
const QUERY_PORT = 8_662;
const EVENTS_PER_RESPONSE = 1_000;

const CONFIG = `
sources:
  - name: gpus
    type: openmetrics
    cluster: khab
    targets: [${Array.from({ length: HOSTS }, (_, host) => `"${getHostAddress(host)}:${PORT}"`).join(", ")}]
trigger-packs: [cluster]
receivers: { ops: { type: webhook, url: "http://127.0.0.1:${PORT}/" } }
${IS_SHORT ? `triggers: [{ name: ${TRIGGER}, for: ${HOLD_MS / 1_000}s }]` : ""}
`;

const printLine = (line: string) => process.stdout.write(`${line}\n`);
const formatMegabytes = (bytes: number) => (bytes / 1e6).toFixed(0).padStart(5);

test(`alerts once per overheating GPU on ${HOSTS} hosts with ${GPUS_PER_HOST} GPUs each`, {
  timeout: (MINUTES + 10) * MINUTE_MS,
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const machine = makeEmptyNamespace();
  const { namespace } = machine;
  const running: RunningProcess[] = [];
  const compiled = await compile("test/bench/gpu/exporters.ts");
  try {
    const startMs = systemClock.nowMs();
    const heat: Heat = {
      seed: SEED,
      hosts: HOSTS,
      fromMs: startMs + STARTUP_MS,
      toMs: startMs + MINUTES * MINUTE_MS - HOT_MS - RESOLVE_MS,
      lastsMs: HOT_MS,
    };
    const settings: Settings = { ...heat, port: PORT, everyMs: EVERY_MS, endsAfterMs: (MINUTES + 10) * MINUTE_MS };
    const main = fileURLToPath(compiled.url("test/bench/gpu/exporters.ts"));
    const exporters = startProcess(process.execPath, [main, JSON.stringify(settings)], { namespace });
    running.push(exporters);
    await eventually("the exporters are ready", () => expect(exporters.stdout()).toContain("ready"));

    const state = join(folder, "state");
    const profiling = PROFILE === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${PROFILE}`];
    const args = [...profiling, ENTRY_POINT, "collector", "-c", writeConfig(folder, CONFIG), "--state", state];
    const grate = startProcess(process.execPath, args, { namespace, env: ALLOCATOR_ENVIRONMENT });
    running.push(grate);
    printLine(`\n${HOSTS} hosts x ${SAMPLES_PER_HOST} samples every ${EVERY_MS / 1_000} s, seed ${SEED}`);
    await printUsageEveryMinute(grate, startMs);

    const [events, discarded] = [await fetchEvents(namespace), await countDiscardedSeries(namespace, state)];
    await exporters.stop();
    const scrapes = JSON.parse(exporters.stdout().split("\n")[1] ?? "") as Scrapes;
    const { late } = scrapes;
    printLine(
      `${scrapes.count} scrapes, ${(scrapes.bytes / scrapes.count / 1_000).toFixed(0)} kB each; delay beyond the interval: ` +
        `median ${late.median.toFixed(0)} ms, 99 % within ${late.p99.toFixed(0)}, all within ${late.max.toFixed(0)}`,
    );
    const problems = findAlertProblems(events, heat);
    printLine(`${scrapes.notifications} notifications; ${discarded} series discarded`);
    expect(problems).toEqual([]);
    expect(discarded).toBe(0);
  } finally {
    for (const child of running.toReversed()) await child.stop();
    compiled.remove();
    machine.remove();
    rmSync(folder, { recursive: true, force: true });
  }
});

/** Prints the resource usage once a minute until the run ends. */
async function printUsageEveryMinute(grate: RunningProcess, startMs: number): Promise<void> {
  const pid = grate.child.pid as number;
  printLine("minute   CPU s   RSS MB");
  let cpuMs = 0;
  let first = 0;
  for (let minute = 1; minute <= MINUTES; minute++) {
    await sleep(startMs + minute * MINUTE_MS - systemClock.nowMs());
    if (grate.child.exitCode !== null) throw new Error(`the collector exited: ${grate.stderr()}`);
    const usage = readProcessUsage(pid);
    printLine(
      `${String(minute).padStart(6)} ${((usage.cpuMs - cpuMs) / 1_000).toFixed(2).padStart(7)}  ${formatMegabytes(usage.rssBytes)}`,
    );
    cpuMs = usage.cpuMs;
    if (minute === 1) first = cpuMs;
  }
  const peak = /^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  const perMinute = (cpuMs - first) / 1_000 / (MINUTES - 1);
  printLine(
    `peak RSS ${formatMegabytes(Number(peak) * 1_024)} MB; after the first minute ${perMinute.toFixed(2)} s of CPU per minute, ` +
      `${(perMinute / 0.6).toFixed(1)} % of a core`,
  );
}

/** Fetches all events of the run, newest first. */
async function fetchEvents(namespace: string): Promise<AlertEvent[]> {
  const events: AlertEvent[] = [];
  for (;;) {
    const before = events.length === 0 ? "" : `&before=${events.at(-1)?.sequence}`;
    const line = `grate:2/alerts?events=${EVENTS_PER_RESPONSE}${before}\n`;
    const more = alertsResponse.read(await sendRequestIn(namespace, "127.0.0.1", QUERY_PORT, line)).events;
    events.push(...more);
    if (more.length === 0 || more.at(-1)?.sequence === 1) return events;
  }
}

async function countDiscardedSeries(namespace: string, state: string): Promise<number> {
  const query = [ENTRY_POINT, "query", "sum(series_discarded) or vector(0)", "--no-header", "--state", state];
  const { stdout, stderr } = await runProcess(process.execPath, query, { namespace });
  const value = /(\S+)\s*$/.exec(stdout)?.[1];
  if (value === undefined) throw new Error(`the query for discarded series returned no result: ${stderr}`);
  return Number(value);
}

/** Lists the GPUs whose alerts are missing or wrong, with a description of each problem. */
function findAlertProblems(events: readonly AlertEvent[], heat: Heat): string[] {
  const timesByGpu = new Map<string, { fired: number[]; resolved: number[] }>();
  const others = new Map<string, number>();
  for (const { trigger, kind, labels, timeMs } of events) {
    if (kind !== "fired" && kind !== "resolved") continue;
    if (trigger !== TRIGGER) others.set(trigger, (others.get(trigger) ?? 0) + 1);
    const gpu = `${labels["host"]} ${labels["gpu"]}`;
    const times = timesByGpu.get(gpu) ?? { fired: [], resolved: [] };
    if (trigger === TRIGGER) timesByGpu.set(gpu, times);
    times[kind].push(timeMs);
  }
  const delaysMs: number[] = [];
  const problems = computeOverheatTimes(heat).flatMap((hotMs, i) => {
    const gpu = `${getHostAddress(Math.floor(i / GPUS_PER_HOST))} ${i % GPUS_PER_HOST}`;
    const { fired = [], resolved = [] } = timesByGpu.get(gpu) ?? {};
    const [firedMs = 0, resolvedMs = 0] = [fired[0], resolved[0]];
    delaysMs.push(firedMs - hotMs - HOLD_MS);
    const isCorrect = fired.length === 1 && resolved.length === 1 && firedMs >= hotMs + HOLD_MS - EVERY_MS;
    if (isCorrect && resolvedMs >= hotMs + HOT_MS) return [];
    return [`${gpu}: fired ${fired.length} times, resolved ${resolved.length} times`];
  });
  delaysMs.sort((a, b) => a - b);
  const formatQuantile = (quantile: number) =>
    ((delaysMs[Math.floor(quantile * (delaysMs.length - 1))] ?? 0) / 1_000).toFixed(1);
  printLine(
    `${delaysMs.length} alerts expected, ${delaysMs.length - problems.length} fired once and resolved; delay beyond ` +
      `${HOLD_MS / 1_000} s after overheating: median ${formatQuantile(0.5)} s, all within ${formatQuantile(1)} s`,
  );
  for (const [trigger, count] of others) printLine(`also ${count} events of ${trigger}`);
  return problems.slice(0, 20);
}
