/**
 * Measures history queries, including the time to read the data. They cover one metric on 1,000 hosts, sampled every 15
 * s, over a day and over the last ten minutes, from the window and SQLite. VictoriaMetrics and Prometheus hold the same
 * samples and are queried over HTTP in the same way. The results are median times to the last byte of the response.
 * Grate is also measured inside the collector, along with how long its main loop, which handles polls, is blocked.
 * HOSTS, RUNS and GRATE_SEED control the run; PEERS=no skips the other programs.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { fetchFromPrometheus, findDifference, type TestQuery as PeerQuery } from "../core/promql/peer/responses.js";
import { type CompiledBundle, compile } from "../storage/support/compiled.js";
import type { BenchRequest, BenchResponse, Ready, Settings } from "./query-history/collector.js";
import { startFilledPrometheus, startFilledVictoriaMetrics } from "./query-history/peers.js";
import { END_MS, METRIC, START_MS } from "./query-history/samples.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const RUNS = Number(process.env["RUNS"] ?? 15);
const SEED = Number(process.env["GRATE_SEED"] ?? 20_261);
const PEERS = process.env["PEERS"] !== "no";
const DAY = { name: "a day", lengthMs: END_MS - START_MS, steps: 240 };
const RECENT = { name: "the last ten minutes", lengthMs: 600_000, steps: 40 };
const PAUSE_MS_MAX = 20;

const folder = mkdtempSync(join(tmpdir(), "grate-query-bench-"));
const children: ChildProcess[] = [];
const stops: (() => Promise<void>)[] = [];
/** Base URL of each program's Prometheus API, keyed by name. */
const urls = new Map<string, string>();
let compiled: CompiledBundle;
let collector: ChildProcess;

async function startChild(source: string, ...args: string[]): Promise<{ child: ChildProcess; message: unknown }> {
  const child = fork(fileURLToPath(compiled.url(source)), args, {
    env: { ...process.env, ...ALLOCATOR_ENVIRONMENT },
    execArgv: process.env["PROFILE"] === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${process.env["PROFILE"]}`],
  });
  children.push(child);
  const exited = once(child, "exit").then(([code]) => Promise.reject(new Error(`${source} exited with ${code}`)));
  const [message] = await Promise.race([once(child, "message"), exited]);
  exited.catch(() => {});
  return { child, message };
}

async function sendRequest(request: BenchRequest): Promise<BenchResponse> {
  const response = once(collector, "message");
  collector.send(request);
  return (await response)[0] as BenchResponse;
}

beforeAll(async () => {
  compiled = await compile(
    "test/bench/query-history/collector.ts",
    "test/bench/query-history/viewer.ts",
    "storage/worker/worker.ts",
  );
  const settings: Settings = { directory: join(folder, "state"), hosts: HOSTS, seed: SEED };
  const pages = join(folder, "pages");
  mkdirSync(join(pages, "assets"), { recursive: true });
  writeFileSync(join(pages, "index.html"), "");
  const ours = await startChild("test/bench/query-history/collector.ts", JSON.stringify(settings));
  collector = ours.child;
  const viewer = await startChild("test/bench/query-history/viewer.ts", `${(ours.message as Ready).port}`, pages);
  urls.set("grate", `http://127.0.0.1:${viewer.message}/prometheus`);
  if (!PEERS) return;
  for (const [name, fill] of [
    ["victoria-metrics", startFilledVictoriaMetrics],
    ["prometheus", startFilledPrometheus],
  ] as const) {
    const path = join(folder, name);
    mkdirSync(path);
    const server = await fill(path, HOSTS, SEED);
    stops.push(() => server.stop());
    urls.set(name, server.url);
  }
}, 1_200_000);

afterAll(async () => {
  collector?.send("end");
  for (const child of children.slice(1)) child.disconnect();
  await Promise.all(children.map((child) => child.exitCode ?? once(child, "exit")));
  await Promise.all(stops.map((stop) => stop()));
  compiled?.remove();
  rmSync(folder, { recursive: true, force: true });
}, 60_000);

test.each([
  ["one metric", METRIC, DAY, " (budget 100 ms)"],
  ["the average of one metric", `avg by (cluster) (${METRIC})`, DAY, " (budget 60 ms)"],
  ["one recent metric", METRIC, RECENT, ""],
  ["the average of one recent metric", `avg by (cluster) (${METRIC})`, RECENT, ""],
])(`queries ${HOSTS} hosts: %s`, { timeout: 600_000 }, async (label, text, { name, lengthMs, steps }, budget) => {
  const stepMs = lengthMs / steps;
  const times = { startMs: END_MS - lengthMs + stepMs, endMs: END_MS, stepMs };
  const peerQuery: PeerQuery = { text, startS: times.startMs / 1e3, endS: times.endMs / 1e3, stepS: stepMs / 1e3 };
  const results = await Promise.all([...urls.values()].map((url) => fetchFromPrometheus(url, peerQuery)));
  for (const theirs of results) expect(findDifference(theirs, results[0] as (typeof results)[0])).toBeUndefined();
  expect(results[0]).toHaveProperty("size", text === METRIC ? HOSTS : 1);

  printLine(`${HOSTS} hosts over ${name} in ${steps} steps, ${label}${budget}:`);
  const { tookMs = [], cpuMs: [store = 0, main = 0] = [] } = await sendRequest({ text, runs: RUNS, ...times });
  printLine(`  grate, inside the collector      ${formatTimes(tookMs)}`);
  printLine(`  its CPU, store and main loop     ${(store + main).toFixed(0).padStart(5)} ms`);
  for (const [name, url] of urls)
    printLine(`  ${`${name}, over HTTP`.padEnd(32)} ${formatTimes(await timeQuery(url, peerQuery))}`);

  const pauseReport = sendRequest("watch");
  await timeQuery(urls.get("grate") as string, peerQuery);
  collector.send("watched" satisfies BenchRequest);
  const { longest = [], collectionsMs = [] } = (await pauseReport).pauses ?? {};
  const turns = longest.map(({ ms, cpuMs }) => `${ms.toFixed(1)}/${cpuMs.toFixed(1)}`).join(", ");
  printLine(`  longest turns of the collector's main loop and their CPU, ms (budget ${PAUSE_MS_MAX}): ${turns}`);
  printLine(
    `  garbage collections in the main loop, ms: ${collectionsMs.map((ms) => ms.toFixed(1)).join(", ") || "none"}`,
  );
});

/** Runs a query RUNS times, and returns the times to the last byte, in ms. */
async function timeQuery(url: string, { text, startS, endS, stepS }: PeerQuery): Promise<number[]> {
  // `nocache` disables the VictoriaMetrics cache, because the other programs do not cache results.
  const request = new URLSearchParams({
    query: text,
    start: `${startS}`,
    end: `${endS}`,
    step: `${stepS}`,
    nocache: "1",
  });
  const tookMs: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const startedMs = performance.now();
    const response = await fetch(`${url}/api/v1/query_range?${request}`, {
      headers: { "accept-encoding": "identity" },
    });
    await response.arrayBuffer();
    tookMs.push(performance.now() - startedMs);
    expect(response.status).toBe(200);
  }
  return tookMs;
}

function formatTimes(tookMs: readonly number[]): string {
  const sorted = tookMs.toSorted((a, b) => a - b);
  const text = (ms: number | undefined) => `${(ms ?? 0).toFixed(0).padStart(5)} ms`;
  return `${text(sorted[sorted.length >> 1])}, best ${text(sorted[0])}`;
}

function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}
