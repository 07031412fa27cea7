/** Tests RRD files in gmetad's layout against the common store contract, plus behavior specific to this store. */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import type { RrdArchive } from "../../../../storage/gmetad/archive/rrd-archive.js";
import { createPipe } from "../../../../storage/rrd-ts/test/support/our-pipe.js";
import { describeArchive } from "../../../contract/archive-contract.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { createArchiveDirectory, createArchiveFixture, fetchFinestRows, RRD_FILE } from "./rrd-archive-support.js";
import { createBatch, KEY, START_S, STEP_S } from "./rrd-samples.js";

const { clock, warnings, open } = createArchiveFixture();

describeArchive("rrd", async () => {
  const directory = mkdtempSync(join(tmpdir(), "grate-rrd-archive-"));
  return {
    archive: open(directory),
    reopen: async () => open(directory),
    cleanup: async () => rmSync(directory, { recursive: true, force: true }),
  };
}, ["text", "exact times", "readMany", "bucketMany"]);

test("stops creating files at the size limit but still updates existing files", async () => {
  const directory = mkdtempSync(join(tmpdir(), "grate-rrd-limit-"));
  const archive = open(directory, { checkSpace: (heldBytes) => (heldBytes > 0 ? "the limit is reached" : "") });
  await archive.append([createBatch([[START_S, 1]])]);
  const other = { ...KEY, host: "Node2" };
  await archive.append([createBatch([[START_S + STEP_S, 2]]), createBatch([[START_S + STEP_S, 2]], { key: other })]);
  expect(readdirSync(join(directory, "khab", "Node1"))).toEqual(["load_one.rrd"]);
  expect(existsSync(join(directory, "khab", "Node2", "load_one.rrd"))).toBe(false);
  expect(archive.health().message).toContain("the limit is reached");
  await archive.close();
  rmSync(directory, { recursive: true });
});

describe("gmetad's layout", () => {
  let directory: string;
  let send: ReturnType<typeof createPipe>;
  beforeEach(() => {
    warnings.length = 0;
    directory = createArchiveDirectory();
    send = createPipe(directory);
  });

  const formatRows = (fromS: number, toS: number) => fetchFinestRows(directory, fromS, toS);

  test("resumes repeating rarely sent values after a restart if the host is reporting, even in new files", async () => {
    const createCpuBatch = (host: string, metric = "cpu_num") =>
      createBatch([[START_S, 8]], { key: { ...KEY, host, metric }, tmaxS: 1_200 });
    const before = open(directory);
    await before.append([createCpuBatch("Node1"), createBatch([[START_S + 300, 1]])]);
    await before.endSpill([]);
    await before.close();
    const after = open(directory);
    await after.resume([createCpuBatch("Node1"), createCpuBatch("Node1", "mem_total"), createCpuBatch("Node2")]);
    await after.append([createBatch([[START_S + 360, 1]])]);
    await after.endSpill([]);
    for (const metric of ["cpu_num", "mem_total"]) {
      const series = await after.read({ key: { ...KEY, metric }, fromMs: (START_S + 300) * 1_000, toMs: 9e12 });
      expect(series).toMatchObject({ values: Float64Array.of(8, 8, 8, 8, 8) });
    }
    expect(existsSync(join(directory, "khab/Node2"))).toBe(false);
    await after.close();
  });

  test("extends every file to its host's newest sample when files are written every minute", async () => {
    const ends: number[] = [];
    for (const carrySteps of [undefined, 1]) {
      const archive = open(directory, { carrySteps });
      const key = { ...KEY, metric: "mem_free" };
      await archive.append([createBatch([[START_S, 1]], { key })]);
      await archive.append([createBatch([[START_S + 30, 1]])]);
      await archive.endSpill([]);
      const series = await archive.read({ key, fromMs: 0, toMs: 9e12 });
      ends.push((series?.timesMs.at(-1) ?? 0) / 1_000 - START_S);
    }
    expect(ends).toEqual([0, 30]);
  });

  test("creates cluster/host/metric.rrd with gmetad's data source, heartbeat and archives", async () => {
    await open(directory).append([createBatch([[START_S, 1]])]);
    const info = send(`info ${RRD_FILE}`).output;
    for (const line of [
      "step = 15",
      "ds[sum].index = 0",
      'ds[sum].type = "GAUGE"',
      "ds[sum].minimal_heartbeat = 120",
      "ds[sum].min = NaN",
      'ds[sum].last_ds = "1"',
      'rra[0].cf = "AVERAGE"',
      "rra[0].rows = 5856",
      "rra[1].pdp_per_row = 4",
      "rra[2].pdp_per_row = 40",
    ]) {
      expect(info).toContain(`${line}\n`);
    }
    expect(statSync(join(directory, RRD_FILE)).mode & 0o777).toBe(0o644);
  });

  test("optionally lowercases host directories but not cluster or metric names", async () => {
    const key = { cluster: "Khab", host: "Node1", metric: "Load" };
    const archive = open(directory, { lowerCaseHosts: true });
    await archive.append([createBatch([[START_S, 1]], { key })]);
    expect(existsSync(join(directory, "Khab/node1/Load.rrd"))).toBe(true);
    expect((await archive.read({ key, fromMs: 0, toMs: 8.64e15 }))?.timesMs.length).toBe(1);
  });

  test("does not store timestamp or text metrics", async () => {
    const series = { kind: "text", timesMs: Float64Array.of(START_S * 1_000), texts: ["Linux"] } as const;
    await open(directory).append([
      createBatch([[START_S, 1]], { key: { ...KEY, metric: "boottime" }, type: "timestamp" }),
      createBatch([], { key: { ...KEY, metric: "os_name" }, type: "string", series }),
    ]);
    expect(existsSync(join(directory, "khab"))).toBe(false);
  });

  test("appends to an existing gmetad file", async () => {
    send("mkdir khab");
    send("mkdir khab/Node1");
    send(
      `create ${RRD_FILE} --start ${START_S - 1} --step 15 DS:sum:GAUGE:120:U:U RRA:AVERAGE:0.5:1:244 RRA:AVERAGE:0.5:24:244`,
    );
    for (let i = 0; i <= 4; i++) send(`update ${RRD_FILE} ${START_S + 15 * i}:${i}`);
    const archive = open(directory);
    await archive.append([
      createBatch(
        [
          [60, 9],
          [75, 5],
          [90, 6],
        ].map(([t, v]) => [START_S + (t as number), v as number]),
      ),
    ]);
    expect(formatRows(0, 90)).toBe("15:1 30:2 45:3 60:4 75:5 90:6");
    expect(await archive.coverage()).toEqual({ fromMs: (START_S + 15) * 1_000, toMs: (START_S + 90) * 1_000 });
  });

  test.each<[string, number | undefined, string]>([
    ["a TMAX of 90 s (like load_one) is followed by a gap after six minutes", 90, "330:1 345:1 360:1 375:- 390:- "],
    ["an unknown TMAX is valid for the length of the heartbeat", undefined, "330:- 345:- 360:- 375:- 390:- "],
    ["a TMAX of 1200 s (like cpu_num) is repeated without a gap", 1_200, "330:1 345:1 360:1 375:1 390:1 "],
  ])("a value with %s", async (_, tmaxS, middle) => {
    await open(directory).append([
      createBatch(
        [
          [START_S, 1],
          [START_S + 600, 2],
        ],
        { tmaxS },
      ),
    ]);
    expect(formatRows(-15, 15)).toBe("0:1 15:1");
    expect(`${formatRows(315, 390)} `).toBe(middle);
    // The new value is not backdated, even if the heartbeat would allow it.
    expect(formatRows(570, 600)).toBe(tmaxS === 1_200 ? "585:1 600:2" : "585:- 600:2");
  });

  test("keeps repeating a rarely sent value across appends and restarts", async () => {
    let archive = open(directory);
    await archive.append([createBatch([[START_S, 1]], { tmaxS: 1_200 })]);
    await archive.append([createBatch([[START_S + 300, 2]], { tmaxS: 1_200 })]);
    archive = open(directory);
    await archive.append([createBatch([[START_S + 600, 3]], { tmaxS: 1_200 })]);
    expect(
      formatRows(-15, 600)
        .split(" ")
        .map((row) => row.split(":")[1])
        .join(""),
    ).toBe(`1${"1".repeat(19)}${"2".repeat(20)}3`);
  });

  test("repeats rarely sent values up to their host's newest sample at the end of each spill", async () => {
    const archive = open(directory);
    const rare = { key: { ...KEY, metric: "cpu_num" }, tmaxS: 1_200 };
    const frequent = { key: KEY, tmaxS: 70 };
    const spill = (fromS: number) => {
      const samples = Array.from({ length: 4 }, (_, i) => [START_S + fromS + 15 * i, 5] as const);
      return archive.append([createBatch(samples, frequent)]);
    };
    const getLastUpdate = (metric: string) => Number(send(`last khab/Node1/${metric}.rrd`).output) - START_S;
    await archive.append([createBatch([[START_S, 8]], rare)]);
    await spill(15);
    expect([getLastUpdate("cpu_num"), getLastUpdate("load_one")]).toEqual([0, 60]);
    await archive.endSpill([]);
    expect([getLastUpdate("cpu_num"), getLastUpdate("load_one")]).toEqual([60, 60]);
    await spill(75);
    expect([getLastUpdate("cpu_num"), getLastUpdate("load_one")]).toEqual([60, 120]);
    await archive.append([createBatch([[START_S + 100, 9]], rare)]);
    await archive.endSpill([]);
    await archive.close();
    expect([getLastUpdate("cpu_num"), getLastUpdate("load_one")]).toEqual([120, 120]);
    const values = send(`fetch khab/Node1/cpu_num.rrd AVERAGE -s ${START_S} -e ${START_S + 119} -r 1`).output;
    expect([...values.matchAll(/: (\S+)/g)].map(([, value]) => Number(value))).toEqual([8, 8, 8, 8, 8, 8, 9, 9]);
  });

  test("writes a rarely sent value only once when the same append contains its host's newest sample", async () => {
    const archive = open(directory);
    const rare = { key: { ...KEY, metric: "cpu_num" }, tmaxS: 1_200 };
    await archive.append([
      createBatch([[START_S, 8]], rare),
      createBatch([
        [START_S, 1],
        [START_S + 50, 2],
      ]),
    ]);
    const getLastUpdate = (metric: string) => Number(send(`last khab/Node1/${metric}.rrd`).output) - START_S;
    expect([getLastUpdate("cpu_num"), getLastUpdate("load_one")]).toEqual([45, 50]);
    const getMtimeNs = () => statSync(join(directory, "khab/Node1/cpu_num.rrd"), { bigint: true }).mtimeNs;
    const before = getMtimeNs();
    await archive.endSpill([]);
    expect([getLastUpdate("cpu_num"), getMtimeNs()]).toEqual([45, before]);
  });

  test("defers updates to files that lag their host by less than three steps until the archive is closed", async () => {
    const archive = open(directory);
    const near = { key: { ...KEY, metric: "cpu_user" }, tmaxS: 90 };
    await archive.append([createBatch([[START_S, 8]], near)]);
    await archive.append([createBatch([[START_S + 44, 1]])]);
    await archive.endSpill([]);
    const getLastUpdate = (metric: string) => Number(send(`last khab/Node1/${metric}.rrd`).output) - START_S;
    expect([getLastUpdate("cpu_user"), getLastUpdate("load_one")]).toEqual([0, 44]);
    await archive.append([createBatch([[START_S + 60, 2]])]);
    await archive.endSpill([]);
    expect([getLastUpdate("cpu_user"), getLastUpdate("load_one")]).toEqual([60, 60]);
    await archive.append([createBatch([[START_S + 76, 3]])]);
    await archive.endSpill([]);
    await archive.close();
    await archive.close();
    expect([getLastUpdate("cpu_user"), getLastUpdate("load_one")]).toEqual([75, 76]);
  });

  test("does not overwrite pending samples with repeated values when closed during a spill", async () => {
    const samples = (toStep: number) => Array.from({ length: toStep }, (_, i) => [START_S + 15 * i, i] as const);
    const other = { key: { ...KEY, metric: "cpu_user" }, tmaxS: 90 };
    let archive = open(directory);
    await archive.append([createBatch(samples(4)), createBatch(samples(4), other)]);
    await archive.endSpill([]);
    await archive.append([createBatch(samples(20))]);
    await archive.close();
    archive = open(directory);
    await archive.append([createBatch(samples(20)), createBatch(samples(20), other)]);
    const file = "khab/Node1/cpu_user.rrd";
    const { output } = send(`fetch ${file} AVERAGE -s ${START_S} -e ${START_S + 19 * 15 - 1} -r 1`);
    expect([...output.matchAll(/: (\S+)/g)].map(([, value]) => Number(value))).toEqual(
      Array.from({ length: 19 }, (_, i) => i + 1),
    );
  });

  test("reads each part of a long range from the finest archive that covers it", async () => {
    const archive = open(directory);
    const count = 30_000;
    const pairs = Array.from({ length: count }, (_, i) => [START_S + 15 * i, 5] as const);
    for (let from = 0; from < count; from += 1_000)
      await archive.append([createBatch(pairs.slice(from, from + 1_000))]);
    const series = await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 });
    if (series?.kind !== "number") throw new Error("no numbers");
    const steps = Array.from(series.timesMs.subarray(1), (time, i) => (time - (series.timesMs[i] as number)) / 1_000);
    expect(Math.max(...steps)).toBeLessThanOrEqual(600);
    expect(steps.filter((step) => step <= 0)).toEqual([]);
    expect(steps.slice(-5_000).every((step) => step === 15)).toBe(true);
    expect(new Set(series.values)).toEqual(new Set([5]));
    expect(series.timesMs.at(-1)).toBe((START_S + 15 * (count - 1)) * 1_000);
  });

  test("reads gmetad's files without modifying them in read mode", async () => {
    await open(directory).append([
      createBatch([
        [START_S, 1],
        [START_S + 15, 2],
      ]),
    ]);
    const before = readFileSync(join(directory, RRD_FILE));
    const archive = open(directory, { mode: "read" });
    await archive.append([
      createBatch([[START_S + 30, 3]]),
      createBatch([[START_S, 1]], { key: { ...KEY, host: "other" } }),
    ]);
    expect(readFileSync(join(directory, RRD_FILE)).equals(before)).toBe(true);
    expect(existsSync(join(directory, "khab/other"))).toBe(false);
    const series = await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 });
    expect(series?.kind === "number" ? [...series.values] : []).toEqual([1, 2]);
    expect(await archive.coverage()).toEqual({ fromMs: START_S * 1_000, toMs: (START_S + 15) * 1_000 });
  });

  test("in read mode, the coverage includes old and new hosts even when other hosts have many files", async () => {
    const createMetricBatch = (host: string, metric: string, timeS: number) =>
      createBatch([[timeS, 1]], { key: { ...KEY, host, metric } });
    const writer = open(directory);
    const createHostBatches = (host: string, timeS: number) =>
      Array.from({ length: 100 }, (_, i) => createMetricBatch(host, `m${i}`, timeS));
    await writer.append([createMetricBatch("dead", "m", START_S)]);
    for (const host of ["a", "b", "c"]) await writer.append(createHostBatches(host, START_S + 3_000));
    await writer.append([createMetricBatch("living", "m", START_S + 6_000)]);
    const archive = open(directory, { mode: "read" });
    expect(await archive.coverage()).toEqual({ fromMs: START_S * 1_000, toMs: (START_S + 6_000) * 1_000 });
  });

  // Random sampling might pick either of two adjacent files by chance, but never both, so test both names.
  test.each(["m", "n"])(
    "in read mode, the coverage of a copied directory begins with its oldest summary (%s)",
    async (old) => {
      const createMetricBatch = (host: string, metric: string) =>
        createBatch([[START_S + (metric === old ? 0 : 3_000), 1]], { key: { ...KEY, host, metric } });
      const createHostBatches = (host: string) =>
        Array.from({ length: 100 }, (_, i) => createMetricBatch(host, `m${i}`));
      const writer = open(directory);
      for (const batches of [
        createHostBatches("a"),
        [createMetricBatch("grid", "m"), createMetricBatch("grid", "n")],
        createHostBatches("z"),
      ])
        await writer.append(batches);
      // A summary file is read in the same way as a host file.
      renameSync(join(directory, "khab/grid"), join(directory, "__SummaryInfo__"));
      expect((await open(directory, { mode: "read" }).coverage())?.fromMs).toBe(START_S * 1_000);
    },
  );

  test("in read mode, the coverage includes new updates within a minute", async () => {
    const writer = open(directory);
    await writer.append([createBatch([[START_S, 1]])]);
    const archive = open(directory, { mode: "read" });
    await writer.append([createBatch([[START_S + 15, 2]])]);
    const getNewestOffsetS = async () => ((await archive.coverage())?.toMs ?? 0) / 1_000 - START_S;
    expect(await getNewestOffsetS()).toBe(0);
    await clock.advance(60_000);
    expect(await getNewestOffsetS()).toBe(15);
  });

  test.each([
    ["a cluster's directory", "khab", ""],
    ["a host's directory", "khab/Node1", ""],
    ["a file", RRD_FILE, "file.rrd"],
    ["a file that does not exist yet", RRD_FILE, "new.rrd"],
  ])("reports and does not follow a symlink that points outside the directory: %s", async (_name, link, to) => {
    const outside = mkdtempSync(join(tmpdir(), "grate-rrd-outside-"));
    try {
      if (to === "file.rrd") writeFileSync(join(outside, to), "theirs");
      const before = readdirSync(outside);
      mkdirSync(join(directory, link, ".."), { recursive: true });
      symlinkSync(join(outside, to), join(directory, link));
      const archive = open(directory);
      const other = { ...KEY, cluster: "other" };
      await archive.append([createBatch([[START_S, 1]]), createBatch([[START_S, 2]], { key: other })]);
      expect(archive.health()).toMatchObject({ counters: { files: 1, fileFaultsTotal: 1 } });
      expect(archive.health().message).toMatch(/load_one of Node1 was not stored: .* resolves to .*grate-rrd-outside-/);
      await expect(archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 })).rejects.toThrow("is not inside");
      expect((await archive.read({ key: other, fromMs: 0, toMs: 8.64e15 }))?.timesMs.length).toBe(1);
      expect(readdirSync(outside)).toEqual(before);
      if (to === "file.rrd") expect(readFileSync(join(outside, to), "utf8")).toBe("theirs");
    } finally {
      rmSync(outside, { recursive: true });
    }
  });

  test("follows a symlink that stays within the directory", async () => {
    mkdirSync(join(directory, "real"));
    symlinkSync("real", join(directory, "khab"));
    await open(directory).append([createBatch([[START_S, 1]])]);
    expect(existsSync(join(directory, "real/Node1/load_one.rrd"))).toBe(true);
  });

  test("reports an unusable file and keeps storing the other metrics", async () => {
    const archive = open(directory);
    await archive.append([createBatch([[START_S, 1]])]);
    writeFileSync(join(directory, RRD_FILE), "not an RRD file");
    const other = { ...KEY, metric: "load_five" };
    await archive.append([createBatch([[START_S + 15, 2]]), createBatch([[START_S + 15, 2]], { key: other })]);
    expect(existsSync(join(directory, "khab/Node1/load_five.rrd"))).toBe(true);
    expect(archive.health()).toMatchObject({ counters: { files: 2, fileFaultsTotal: 1 } });
    expect(archive.health().message).toContain("load_one of Node1 was not stored");
    expect(warnings.length).toBe(1);
    // The problem continues to be reported until a full spill completes without errors.
    await archive.endSpill([]);
    expect(archive.health().message).toContain("load_one of Node1 was not stored");
    await archive.append([createBatch([[START_S + 30, 3]]), createBatch([[START_S + 30, 3]], { key: other })]);
    await archive.endSpill([]);
    expect(archive.health().message).toContain("load_one of Node1 was not stored");
    rmSync(join(directory, RRD_FILE));
    await archive.append([createBatch([[START_S + 45, 4]]), createBatch([[START_S + 45, 4]], { key: other })]);
    await archive.endSpill([]);
    expect(archive.health()).toMatchObject({ message: "", counters: { fileFaultsTotal: 2 } });
    expect(formatRows(30, 45)).toBe("45:4");
  });

  test("creates world-readable directories and files regardless of the umask", async () => {
    const before = process.umask(0o077);
    try {
      await open(directory).append([createBatch([[START_S, 1]])]);
    } finally {
      process.umask(before);
    }
    const modes = ["khab", "khab/Node1", RRD_FILE].map((path) => statSync(join(directory, path)).mode & 0o777);
    expect(modes).toEqual([0o755, 0o755, 0o644]);
  });

  test("recreates a deleted file and its directory, even when only repeating values", async () => {
    const archive = open(directory);
    const rare = { key: { ...KEY, metric: "cpu_num" }, tmaxS: 1_200 };
    await archive.append([createBatch([[START_S, 1]]), createBatch([[START_S, 8]], rare)]);
    rmSync(join(directory, "khab"), { recursive: true });
    const samples = [15, 30, 45].map((offsetS) => [START_S + offsetS, offsetS] as const);
    await archive.append([createBatch(samples)]);
    await archive.endSpill([]);
    expect(formatRows(0, 45)).toBe("15:15 30:30 45:45");
    expect(send(`lastupdate khab/Node1/cpu_num.rrd`).output).toContain(`${START_S + 45}: 8\n`);
    expect(archive.health()).toMatchObject({ message: "", counters: { files: 2, fileFaultsTotal: 0 } });
    expect(warnings).toEqual([]);
  });

  test("appends to a file that was resized since the last append", async () => {
    const archive = open(directory);
    await archive.append([createBatch([[START_S, 1]])]);
    send(`resize ${RRD_FILE} 0 SHRINK 5000`);
    renameSync(join(directory, "resize.rrd"), join(directory, RRD_FILE));
    await archive.append([createBatch([[START_S + 15, 2]])]);
    expect(formatRows(-15, 15)).toBe("0:1 15:2");
    expect(send(`info ${RRD_FILE}`).output).toContain("rra[0].rows = 856\n");
    expect(archive.health()).toMatchObject({ message: "", counters: { files: 1, fileFaultsTotal: 0 } });
  });

  test("hosts whose names differ only in case can share a file", async () => {
    const archive = open(directory, { lowerCaseHosts: true });
    await archive.append([
      createBatch([[START_S, 1]]),
      createBatch([[START_S + 15, 2]], { key: { ...KEY, host: "NODE1" } }),
    ]);
    expect(archive.health()).toMatchObject({ message: "", counters: { files: 1, externalUpdatesTotal: 0 } });
    expect(send("lastupdate khab/node1/load_one.rrd").output).toContain(`${START_S + 15}: 2\n`);
  });

  test("repeats a rarely sent value even when its metric name exceeds the file name limit", async () => {
    const archive = open(directory);
    const key = { ...KEY, metric: "m".repeat(300) };
    await archive.append([createBatch([[START_S, 8]], { key, tmaxS: 1_200 }), createBatch([[START_S, 1]])]);
    await archive.append([createBatch([[START_S + 45, 2]])]);
    await archive.endSpill([]);
    const file = `khab/Node1/%+${"m".repeat(200)}/%=${"m".repeat(100)}.rrd`;
    expect(send(`lastupdate ${file}`).output).toContain(`${START_S + 45}: 8\n`);
  });

  test("a long append yields to readers, fails if the store is closed midway, and can be retried", async () => {
    const slowClock = new VirtualClock();
    // Each clock read takes 20 ms, so the append yields after three series.
    const readMonotonicMs = slowClock.monotonicMs.bind(slowClock);
    let readCount = 0;
    slowClock.monotonicMs = () => readMonotonicMs() + 20 * readCount++;
    const archive = open(directory, { clock: slowClock });
    const batches = Array.from({ length: 9 }, (_, i) =>
      createBatch([[START_S, i]], { key: { ...KEY, metric: `m${i}` } }),
    );
    const appended = archive.append(batches);
    const read = await archive.read({ key: { ...KEY, metric: "m0" }, fromMs: 0, toMs: 8.64e15 });
    expect(read?.timesMs.length).toBe(1);
    expect(existsSync(join(directory, "khab/Node1/m8.rrd"))).toBe(false);
    const rejection = expect(appended).rejects.toMatchObject({ code: "storage-closed" });
    const closed = archive.close();
    await slowClock.advance(1);
    await Promise.all([rejection, closed]);
    const reopened = open(directory);
    await reopened.append(batches);
    const values = batches.map(({ key: { metric } }) => send(`lastupdate khab/Node1/${metric}.rrd`).output.trim());
    expect(values.map((text) => text.split(": ")[1])).toEqual(["0", "1", "2", "3", "4", "5", "6", "7", "8"]);
  });

  test("stays read-only while a gmetad is writing to the directory, and reports why", async () => {
    const gmetad = {
      pid: 4711,
      program: "gmetad",
      why: "it is the gmetad that uses this directory as its rrd_rootdir",
    };
    const expected =
      /process 4711 is also writing to that directory \(it is the gmetad.*stop that process, or set "mode: read" to use the files read-only/;
    let running = [gmetad];
    const writers = () => running;
    const first = [createBatch([[START_S, 1]])];
    const archive = open(directory, { writers });
    expect([warnings[0], archive.health().message]).toEqual([expect.stringMatching(expected), warnings[0]]);
    await expect(archive.append(first)).rejects.toThrow(expected);
    expect(existsSync(join(directory, "khab"))).toBe(false);
    expect(await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 })).toBeUndefined();
    running = [];
    await archive.append(first);
    expect(archive.health().message).toBe("");
    running = [gmetad];
    await clock.advance(1_000);
    const before = readFileSync(join(directory, RRD_FILE));
    const later = [createBatch([[START_S + 15, 2]])];
    await expect(archive.append(later)).rejects.toThrow(expected);
    await expect(archive.endSpill([])).rejects.toMatchObject({ code: "storage-locked" });
    expect(readFileSync(join(directory, RRD_FILE)).equals(before)).toBe(true);
    running = [];
    await archive.append(later);
    expect(formatRows(-15, 15)).toBe("0:1 15:2");
  });

  test("in read mode, reports an rrdcached that is buffering updates and suggests the setting to use", async () => {
    await open(directory).append([createBatch([[START_S, 1]])]);
    const rrdcached = { pid: 4711, program: "rrdcached", why: "its base directory contains this directory" };
    let running: (typeof rrdcached)[] = [rrdcached, { ...rrdcached, pid: 4, program: "gmetad" }];
    const archive = open(directory, { mode: "read", writers: () => running });
    const expectedText = `rrdcached (process 4711) is delaying updates to ${directory}, `;
    expect(archive.health().message).toContain(expectedText);
    expect(warnings.some((line) => line.includes("storage.rrd.rrdcached"))).toBe(true);
    expect((await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 }))?.timesMs.length).toBe(1);
    running = [];
    await clock.advance(61_000);
    await archive.coverage();
    expect(archive.health().message).toBe("");
  });

  describe("gmetad monitoring in read mode", () => {
    const toIso = (timeS: number) => new Date(timeS * 1_000).toISOString();
    const createStoppedHealth = (atS: number) => ({
      message: `gmetad has stopped updating the RRD files in ${directory}: the newest value is from ${toIso(atS)}`,
      counters: { gmetadSilent: 1 },
    });
    /**
     * Simulates a gmetad that writes on every poll, with polls one minute apart. Returns the Unix time of the newest
     * value, in seconds.
     */
    async function simulateGmetad(reader: RrdArchive, minutes: number, fromS: number, host = "Node1"): Promise<number> {
      const writer = open(directory);
      for (let minute = 0; minute < minutes; minute++) {
        await writer.append([createBatch([[fromS + 60 * minute, 1]], { key: { ...KEY, host } })]);
        await clock.advance(MINUTE_MS);
        expect(reader.health().message).toBe("");
      }
      await writer.close();
      return fromS + 60 * (minutes - 1);
    }

    test("warns while gmetad has stopped writing, and clears the warning when it resumes", async () => {
      await open(directory).append([createBatch([[START_S, 1]])]);
      const reader = open(directory, { mode: "read" });
      expect(reader.health()).toMatchObject({ message: "" });
      const newestS = await simulateGmetad(reader, 10, START_S + 60);
      await clock.advance(4 * MINUTE_MS);
      expect(reader.health()).toMatchObject({ message: "", counters: { gmetadSilent: 0 } });
      await clock.advance(MINUTE_MS);
      expect(reader.health()).toMatchObject(createStoppedHealth(newestS));
      await simulateGmetad(reader, 2, newestS + 600);
    });

    test("does not warn about a gmetad that was decommissioned before startup", async () => {
      await open(directory).append([createBatch([[START_S, 1]])]);
      const reader = open(directory, { mode: "read" });
      for (let minute = 0; minute < 300; minute++) {
        expect(reader.health()).toMatchObject({ message: "" });
        expect(reader.health().counters["gmetadSilent"]).toBeUndefined();
        await clock.advance(MINUTE_MS);
      }
    });

    test("does not warn about gmetad when its set of hosts changes", async () => {
      const reader = open(directory, { mode: "read" });
      reader.health();
      const newestS = await simulateGmetad(reader, 5, START_S, "old");
      await simulateGmetad(reader, 10, newestS + 60, "new");
      expect(reader.health().counters["gmetadSilent"]).toBe(0);
    });

    test("warns when gmetad's RRD directory is deleted", async () => {
      const reader = open(directory, { mode: "read" });
      reader.health();
      const newestS = await simulateGmetad(reader, 3, START_S);
      rmSync(directory, { recursive: true });
      await clock.advance(5 * MINUTE_MS);
      expect(reader.health()).toMatchObject(createStoppedHealth(newestS));
    });

    test("waits two hours before reporting a stopped gmetad when rrdcached is buffering updates", async () => {
      const writers = () => [{ pid: 4711, program: "rrdcached", why: "its base directory contains this directory" }];
      const reader = open(directory, { mode: "read", writers });
      reader.health();
      const writer = open(directory);
      for (const timeS of [START_S, START_S + 3_600]) {
        await writer.append([createBatch([[timeS, 1]])]);
        await clock.advance(60 * MINUTE_MS);
        expect(reader.health().message).not.toContain("gmetad has stopped");
      }
      await clock.advance(120 * MINUTE_MS);
      expect(reader.health().message).toContain("gmetad has stopped");
    });
  });

  test("detects another process writing to the same files", async () => {
    const archive = open(directory);
    await archive.append([createBatch([[START_S, 1]])]);
    send(`update ${RRD_FILE} ${START_S + 15}:7`);
    await archive.append([createBatch([[START_S + 30, 3]])]);
    expect(formatRows(-15, 30)).toBe("0:1 15:7 30:3");
    expect(archive.health()).toMatchObject({
      message: "another program is also updating files in this directory",
      counters: { externalUpdatesTotal: 1 },
    });
    await archive.endSpill([]);
    await archive.append([createBatch([[START_S + 45, 4]])]);
    await archive.endSpill([]);
    expect(archive.health()).toMatchObject({ message: "", counters: { externalUpdatesTotal: 1 } });
  });
});
