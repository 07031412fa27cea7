/** Tests the RRD store as the collector opens it: in a worker thread, alongside SQLite. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, expect, test } from "vitest";
import { systemClock } from "../../../../core/base/clock.js";
import { silentLogger } from "../../../../core/base/log.js";
import { storageSchema } from "../../../../storage/config.js";
import { openStorage, type Storage } from "../../../../storage/open.js";
import { compile } from "../../support/compiled.js";
import { createTemporaryDirectory } from "../../support/temporary.js";

const compiled = await compile("storage/worker/worker.ts");
afterAll(() => compiled.remove());
const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

let storage: Storage | undefined;
afterEach(() => storage?.close());

const open = async (stateDir: string, rrd: object) => {
  const config = storageSchema.parse({ rrd });
  const workerUrl = compiled.url("storage/worker/worker.ts");
  storage = await openStorage({ stateDir, config, logger: silentLogger, clock: systemClock, workerUrl });
  return storage;
};

const KEY = { cluster: "khab", host: "node1", metric: "load_one" };
const TIMES = Float64Array.of(1_700_000_010_000, 1_700_000_025_000);
const BATCH = {
  key: KEY,
  type: "float",
  units: "",
  tmaxS: 70,
  series: { kind: "number", timesMs: TIMES, values: Float64Array.of(1, 2) },
} as const;

test("writes samples to both stores and reads them from the lossless store", async () => {
  const state = join(directory.path, "both");
  const { archive, health } = await open(state, { rras: ["RRA:AVERAGE:0.5:1:100"] });
  await archive.append([BATCH]);
  expect(existsSync(join(state, "rrds/khab/node1/load_one.rrd"))).toBe(true);
  const series = await archive.read({ key: KEY, fromMs: 0, toMs: 9e12 });
  expect([...(series?.timesMs ?? [])]).toEqual([...TIMES]);
  expect(health().map(({ store }) => store)).toEqual(["sqlite", "rrd"]);
});

test("passes summaries to the worker thread", async () => {
  const state = join(directory.path, "summaries");
  const { archive } = await open(state, { rras: ["RRA:AVERAGE:0.5:1:100"] });
  const metrics = [{ name: "load_one", slope: "both" }] as const;
  const [sums, hosts] = [Float64Array.of(1, 2), Float64Array.of(1, 1)];
  expect(archive.traits.summariesEveryMs).toBe(15_000);
  await archive.endSpill?.([{ kind: "cluster", name: "khab", metrics, timesMs: TIMES, sums, hosts }]);
  expect(existsSync(join(state, "rrds/khab/__SummaryInfo__/load_one.rrd"))).toBe(true);
});

test("falls back to gmetad's files for time ranges that SQLite does not cover", async () => {
  const first = await open(join(directory.path, "first"), { dir: join(directory.path, "rrds") });
  await first.archive.append([BATCH]);
  await first.close();
  const { archive } = await open(join(directory.path, "second"), { dir: join(directory.path, "rrds"), mode: "read" });
  const series = await archive.read({ key: KEY, fromMs: 0, toMs: 9e12 });
  expect(series?.kind === "number" ? [...series.values] : []).toEqual([1, 2]);
});

test.each(["read", "write"])("keeps the history while the directory is unusable in %s mode", async (mode) => {
  const dir = join(directory.path, `file-${mode}`);
  writeFileSync(dir, "");
  const { archive, health } = await open(join(directory.path, `third-${mode}`), { dir, mode });
  expect(health()[1]).toMatchObject({
    isUnopened: true,
    message: expect.stringContaining("cannot open the RRD files"),
  });
  await archive.append([BATCH]);
  expect((await archive.read({ key: KEY, fromMs: 0, toMs: 9e12 }))?.timesMs).toEqual(TIMES);

  rmSync(dir);
  mkdirSync(dir);
  await expect.poll(() => health()[1]?.isUnopened).toBeUndefined();
});
