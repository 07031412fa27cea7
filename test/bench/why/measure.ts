/** The program that why.bench.ts runs. */

import assert from "node:assert";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "../../../core/base/clock.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { differenceResponse } from "../../../core/wire/query-port/index.js";
import { toMetricMeta } from "../../../sensors/probes/probe.js";
import { PROBE_SPECS } from "../../../sensors/probes/specs.js";
import { closeDatabase, openDatabase, openForReading } from "../../../storage/sqlite/database.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { createQueries, getIndex, makeCollector, makeFrame } from "../../collector/support.js";
import { createFakeHandlers, NO_SITE } from "../../support/fake-handlers.js";
import { BUSY_HOST, hashToFraction } from "../../support/situation.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const DAYS = Number(process.env["DAYS"] ?? 10);
const RUNS = Number(process.env["RUNS"] ?? 3);
const POLL_MS = 15_000;
const SPILL_MS = 600_000;
const END_MS = Date.parse("2026-03-19T00:00Z");
const SLOW_MS = END_MS - 3 * HOUR_MS;
/**
 * Number of hosts whose samples are actually encoded. The rows of all other hosts are copies. The first host is the
 * file server.
 */
const ORIGINAL_HOST_COUNT = 21;
const METRICS = PROBE_SPECS.filter(({ type, name }) => type !== "string" && !/^(coretemp|gpu|multicpu|fs_)/.test(name))
  .sort((a, b) => Number(b.name in BUSY_HOST) - Number(a.name in BUSY_HOST))
  .slice(0, 50)
  .map((spec) => ({ ...toMetricMeta(spec, 0), decimals: spec.decimals }));
const printLine = (line: string) => process.stdout.write(`${line}\n`);
const getHostName = (number: number) => (number === 0 ? "nfs1" : `cn${number}`);

/** Creates a function that returns the value of a series at any time. */
function createSignal(host: number, column: number): (timeMs: number) => number {
  const { name, slope, decimals } = METRICS[column] as (typeof METRICS)[number];
  const baseline = (BUSY_HOST as Record<string, number>)[name] ?? 20;
  if (slope === "zero" || /^(swap|ecc|oom|net)_/.test(name)) return () => baseline;
  const isRaised = host === 0 ? /^(io_|bytes_in|pkts_in)/.test(name) : host > 8 && name === "cpu_wio";
  const slowFactor = isRaised ? 80 : host > 8 && name === "cpu_user" ? 1 / 3 : 1;
  const power = 10 ** decimals;
  return (timeMs) => {
    const job = host === 0 ? 0 : Math.floor(timeMs / (3 * HOUR_MS) + hashToFraction(host));
    // A third of the values change with each poll, as in the other benchmarks.
    const noise = 0.98 + 0.04 * hashToFraction(Math.floor(timeMs / POLL_MS / 3), host, column);
    const factor = timeMs >= SLOW_MS && timeMs < SLOW_MS + HOUR_MS ? slowFactor : 1;
    return Math.round(baseline * (0.2 + 0.8 * hashToFraction(job, host, column)) * noise * factor * power) / power;
  };
}

async function measureCpuMs(work: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

const open = (file: string) => openDatabase(file, { info() {}, warn() {} });

async function fillOriginals(file: string): Promise<void> {
  const archive = new SqliteArchive(open(file), file);
  for (let fromMs = END_MS - DAYS * 24 * HOUR_MS, spanMs = 0; fromMs < END_MS; fromMs += spanMs) {
    // The spill interval affects only the most recent data, so older data is written an hour at a time.
    spanMs = fromMs < END_MS - 3 * HOUR_MS ? HOUR_MS : SPILL_MS;
    const timesMs = Float64Array.from({ length: spanMs / POLL_MS }, (_, i) => fromMs + i * POLL_MS);
    const createBatches = (host: number) =>
      METRICS.map(({ name: metric, type, units, slope }, column) => {
        const series = { kind: "number", timesMs, values: timesMs.map(createSignal(host, column)) } as const;
        return { key: { cluster: "c", host: getHostName(host), metric }, type, units, slope, series };
      });
    await archive.append(Array.from({ length: ORIGINAL_HOST_COUNT }, (_, host) => createBatches(host)).flat());
  }
  await archive.close();
}

/**
 * Copies the rows of the original hosts. Rows are inserted in spill order (metric by metric for each group of 96
 * hosts), because row order determines how many pages a read touches.
 */
function copyHosts(originals: string, file: string): void {
  const db = open(file);
  db.prepare("ATTACH ? AS original").run(originals);
  db.exec(`CREATE TEMP TABLE copy AS WITH RECURSIVE hosts(n) AS (SELECT 0 UNION SELECT n + 1 FROM hosts WHERE n < ${HOSTS})
      SELECT id AS source, iif(n = 0, host, 'cn' || n) AS name FROM hosts
      JOIN original.series ON cluster = 'c' AND host = iif(n = 0, 'nfs1', 'cn' || ((n - 1) % ${ORIGINAL_HOST_COUNT - 1} + 1))
      ORDER BY n / 96, (id - 1) % ${METRICS.length}, n;
    INSERT INTO series SELECT copy.rowid, cluster, name, metric, type, units, tmax_s, slope, target
      FROM copy JOIN original.series ON id = source;
    INSERT INTO tail SELECT copy.rowid, start_ms, end_ms, count, blob FROM copy CROSS JOIN original.tail ON series_id = source;
    INSERT INTO chunk SELECT NULL, copy.rowid, start_ms, end_ms, count, blob, sparse
      FROM copy JOIN original.chunk ON series_id = source ORDER BY CAST(end_ms / ${SPILL_MS} AS INTEGER), copy.rowid`);
  closeDatabase(db);
}

/**
 * Builds the hourly sums by appending dummy samples. Each append, even to an unrelated metric, makes the store compute
 * one day of sums for one metric.
 */
async function sumHours(file: string): Promise<void> {
  const archive = new SqliteArchive(open(file), file);
  const key = { cluster: "other", host: "h", metric: "m" };
  const appendInHour = async (hourMs: number) => {
    for (let i = 0; i <= METRICS.length; i++) {
      const series = {
        kind: "number",
        timesMs: Float64Array.of(hourMs - 100 + i),
        values: Float64Array.of(0),
      } as const;
      await archive.append([{ key, type: "float", units: "", series }]);
    }
  };
  for (let hours = DAYS + 1; hours > 0; hours--) await appendInHour(END_MS - hours * HOUR_MS);
  printLine(
    `Summing the last hour takes ${(await measureCpuMs(() => appendInHour(END_MS))).toFixed(0)} ms of CPU time.`,
  );
  await archive.close();
}

const folder = mkdtempSync(join(tmpdir(), "grate-why-bench-"));
process.on("exit", () => rmSync(folder, { recursive: true }));
const file = process.env["FILE"] ?? join(folder, "history.db");
if (!existsSync(file)) {
  await fillOriginals(join(folder, "originals.db"));
  copyHosts(join(folder, "originals.db"), file);
  await sumHours(file);
}
const clock = { ...systemClock, nowMs: () => END_MS };
const collector = makeCollector({ clock, archive: new SqliteArchive(openForReading(file), file) });
await collector.start();
const index = getIndex(collector);
for (const meta of METRICS) index.setDefaultMeta(index.column(meta.name, "number"), meta);
const cells = Array.from({ length: HOSTS + 1 }, (_, host) =>
  METRICS.map(({ name }) => [getHostName(host), name, 1, END_MS] as const),
);
collector.accept(makeFrame(index, { timeMs: END_MS, cells: cells.flat() }));
const site = () => ({ ...NO_SITE, views: collector.views(), infra: ["nfs1"] });
const handlers = createFakeHandlers({
  history: collector.series.history,
  queries: createQueries(collector, clock),
  site,
  clock,
  timeoutMs: 600_000,
});

const day = { fromMs: END_MS - 24 * HOUR_MS, toMs: END_MS, stepMs: HOUR_MS / 10 };
const readDay = () =>
  measureCpuMs(() => collector.series.history.bucketMany({ cluster: "c", metric: "load_one" }, day));
const dayMs = Math.min(await readDay(), await readDay(), await readDay());
printLine(`For comparison, reading all samples of one metric for a day takes ${dayMs.toFixed(0)} ms of CPU time.`);
printLine(
  `${HOSTS} hosts, ${METRICS.length} metrics, ${DAYS * 24} h of history; the best of ${RUNS} runs (budget 1,000 ms):`,
);
for (const [label, fromMs, hours, isSlow] of [
  ["35 normal minutes", SLOW_MS - 5 * HOUR_MS, 35 / 60, false],
  ["35 slow minutes", SLOW_MS, 35 / 60, true],
  ["3 hours", SLOW_MS - HOUR_MS, 3, true],
  ["8 hours", END_MS - 8 * HOUR_MS, 8, true],
  ["a day", END_MS - 24 * HOUR_MS, 24, DAYS > 1],
] as const) {
  const range = { from: { atMs: fromMs }, to: { atMs: fromMs + hours * HOUR_MS } };
  let [tookMs, cpuMs] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  let changeCount = 0;
  for (let run = 0; run < RUNS; run++) {
    const [startedMs, cpu] = [performance.now(), process.cpuUsage()];
    const request = { verb: "difference", cluster: "c", comparison: "before", ...range } as const;
    const { build } = await handlers.handle(request, new AbortController().signal, "");
    const { changes } = differenceResponse.read([...build()].join(""));
    const { user, system } = process.cpuUsage(cpu);
    [tookMs, cpuMs] = [Math.min(tookMs, performance.now() - startedMs), Math.min(cpuMs, (user + system) / 1_000)];
    assert.equal(changes[0]?.hosts[0] === "nfs1", isSlow, label);
    changeCount = changes.length;
  }
  printLine(
    `  ${label.padEnd(17)} ${tookMs.toFixed(0).padStart(6)} ms, CPU ${cpuMs.toFixed(0).padStart(6)} ms, ${changeCount} changes`,
  );
}
process.exit();
