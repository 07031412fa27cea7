/**
 * Measures queries over history, including reading: a metric of 1,000 hosts over a day and over the last ten minutes,
 * one value every 15 s, from our window and SQLite. VictoriaMetrics and Prometheus have the same samples and are queried over HTTP in the same
 * way: median times to the last byte of the answer. Ours is also measured within the collector, and how long its main loop,
 * which handles polls, is blocked. HOSTS, RUNS and GRATE_SEED set the size; PEERS=no skips the others.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { type Asked as AskedOfPeer, askPrometheus, difference } from "../core/promql/peer/responses.js";
import { type Compiled, compile } from "../storage/support/compiled.js";
import type { Answer, Asked, Orders, Ready } from "./query-history/collector.js";
import { filledPrometheus, filledVictoriaMetrics } from "./query-history/peers.js";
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
/** URLs of Prometheus's API, by name. */
const urls = new Map<string, string>();
let compiled: Compiled;
let collector: ChildProcess;

async function started(source: string, ...args: string[]): Promise<{ child: ChildProcess; said: unknown }> {
  const child = fork(fileURLToPath(compiled.url(source)), args, {
    env: { ...process.env, ...ALLOCATOR_ENVIRONMENT },
    execArgv: process.env["PROFILE"] === undefined ? [] : ["--cpu-prof", `--cpu-prof-dir=${process.env["PROFILE"]}`],
  });
  children.push(child);
  const ended = once(child, "exit").then(([code]) => Promise.reject(new Error(`${source} ended with ${code}`)));
  const [said] = await Promise.race([once(child, "message"), ended]);
  ended.catch(() => {});
  return { child, said };
}

async function ask(asked: Asked): Promise<Answer> {
  const answer = once(collector, "message");
  collector.send(asked);
  return (await answer)[0] as Answer;
}

beforeAll(async () => {
  compiled = await compile(
    "test/bench/query-history/collector.ts",
    "test/bench/query-history/viewer.ts",
    "storage/worker/worker.ts",
  );
  const orders: Orders = { directory: join(folder, "state"), hosts: HOSTS, seed: SEED };
  const pages = join(folder, "pages");
  mkdirSync(join(pages, "assets"), { recursive: true });
  writeFileSync(join(pages, "index.html"), "");
  const ours = await started("test/bench/query-history/collector.ts", JSON.stringify(orders));
  collector = ours.child;
  const viewer = await started("test/bench/query-history/viewer.ts", `${(ours.said as Ready).port}`, pages);
  urls.set("grate", `http://127.0.0.1:${viewer.said}/prometheus`);
  if (!PEERS) return;
  for (const [name, fill] of [
    ["victoria-metrics", filledVictoriaMetrics],
    ["prometheus", filledPrometheus],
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
  ["their average", `avg by (cluster) (${METRIC})`, DAY, " (budget 60 ms)"],
  ["one recent metric", METRIC, RECENT, ""],
  ["their recent average", `avg by (cluster) (${METRIC})`, RECENT, ""],
])(`${HOSTS} hosts: %s`, { timeout: 600_000 }, async (what, text, { name, lengthMs, steps }, budget) => {
  const stepMs = lengthMs / steps;
  const times = { startMs: END_MS - lengthMs + stepMs, endMs: END_MS, stepMs };
  const peerAsked: AskedOfPeer = { text, startS: times.startMs / 1e3, endS: times.endMs / 1e3, stepS: stepMs / 1e3 };
  const found = await Promise.all([...urls.values()].map((url) => askPrometheus(url, peerAsked)));
  for (const theirs of found) expect(difference(theirs, found[0] as (typeof found)[0])).toBeUndefined();
  expect(found[0]).toHaveProperty("size", text === METRIC ? HOSTS : 1);

  say(`${HOSTS} hosts over ${name} in ${steps} steps, ${what}${budget}:`);
  const { tookMs = [], cpuMs: [store = 0, main = 0] = [] } = await ask({ text, runs: RUNS, ...times });
  say(`  grate, within the collector      ${shown(tookMs)}`);
  say(`  its CPU, store and main loop     ${(store + main).toFixed(0).padStart(5)} ms`);
  for (const [name, url] of urls) say(`  ${`${name}, over HTTP`.padEnd(32)} ${shown(await timesOf(url, peerAsked))}`);

  const watched = ask("watch");
  await timesOf(urls.get("grate") as string, peerAsked);
  collector.send("watched" satisfies Asked);
  const { longest = [], collectionsMs = [] } = (await watched).pauses ?? {};
  const turns = longest.map(({ ms, cpuMs }) => `${ms.toFixed(1)}/${cpuMs.toFixed(1)}`).join(", ");
  say(`  longest turns of the collector's main loop and their CPU, ms (budget ${PAUSE_MS_MAX}): ${turns}`);
  say(`  garbage collections in it, ms: ${collectionsMs.map((ms) => ms.toFixed(1)).join(", ") || "none"}`);
});

/** Times to the last byte, ms. */
async function timesOf(url: string, { text, startS, endS, stepS }: AskedOfPeer): Promise<number[]> {
  // Disables the cache of VictoriaMetrics, because the others have none.
  const asked = new URLSearchParams({
    query: text,
    start: `${startS}`,
    end: `${endS}`,
    step: `${stepS}`,
    nocache: "1",
  });
  const tookMs: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const startedMs = performance.now();
    const answer = await fetch(`${url}/api/v1/query_range?${asked}`, { headers: { "accept-encoding": "identity" } });
    await answer.arrayBuffer();
    tookMs.push(performance.now() - startedMs);
    expect(answer.status).toBe(200);
  }
  return tookMs;
}

function shown(tookMs: readonly number[]): string {
  const sorted = tookMs.toSorted((a, b) => a - b);
  const text = (ms: number | undefined) => `${(ms ?? 0).toFixed(0).padStart(5)} ms`;
  return `${text(sorted[sorted.length >> 1])}, at best ${text(sorted[0])}`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
