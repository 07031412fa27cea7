/** RRD files in gmetad's layout: the contract of all stores, and what is specific to this one. */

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
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { MINUTE_MS } from "../../../../core/model/util/duration.js";
import { archivesOf } from "../../../../storage/gmetad/archive/archives.js";
import { RrdArchive, type RrdArchiveOptions } from "../../../../storage/gmetad/archive/rrd-archive.js";
import { ourPipe } from "../../../../storage/rrd-ts/test/support/our-pipe.js";
import { archiveContract } from "../../../contract/archive-contract.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { batch, KEY, RRAS, START_S, STEP_S } from "./rrd-samples.js";

const clock = new VirtualClock();
let warnings: string[] = [];
function open(directory: string, more: Partial<RrdArchiveOptions> = {}): RrdArchive {
  return new RrdArchive({
    directory,
    mode: "write",
    stepS: STEP_S,
    archivesOf: (stepS) => archivesOf(RRAS, stepS),
    lowerCaseHosts: false,
    clock,
    log: { info: () => {}, warn: (message) => warnings.push(message) },
    random: () => 0,
    ...more,
  });
}

archiveContract("rrd", async () => {
  const directory = mkdtempSync(join(tmpdir(), "grate-rrd-archive-"));
  return {
    archive: open(directory),
    reopen: async () => open(directory),
    cleanup: async () => rmSync(directory, { recursive: true, force: true }),
  };
}, ["text", "exact times", "readMany", "bucketMany"]);

test("at the size limit, no files are created, but existing ones are updated", async () => {
  const directory = mkdtempSync(join(tmpdir(), "grate-rrd-limit-"));
  const archive = open(directory, { roomFault: (heldBytes) => (heldBytes > 0 ? "the limit is reached" : "") });
  await archive.append([batch([[START_S, 1]])]);
  const other = { ...KEY, host: "Node2" };
  await archive.append([batch([[START_S + STEP_S, 2]]), batch([[START_S + STEP_S, 2]], { key: other })]);
  expect(readdirSync(join(directory, "khab", "Node1"))).toEqual(["load_one.rrd"]);
  expect(existsSync(join(directory, "khab", "Node2", "load_one.rrd"))).toBe(false);
  expect(archive.health().message).toContain("the limit is reached");
  await archive.close();
  rmSync(directory, { recursive: true });
});

describe("gmetad's layout", () => {
  let directory: string;
  let answer: ReturnType<typeof ourPipe>;
  beforeEach(() => {
    warnings = [];
    directory = mkdtempSync(join(tmpdir(), "grate-rrd-archive-"));
    answer = ourPipe(directory);
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const FILE = "khab/Node1/load_one.rrd";
  /** Rows of the finest archive as "offset:value", offsets in seconds after START_S. */
  const rows = (fromS: number, toS: number) =>
    answer(`fetch ${FILE} AVERAGE -s ${START_S + fromS} -e ${START_S + toS - 1} -r 1`)
      .output.split("\n")
      .filter((line) => /^\d/.test(line.trim()))
      .map((line) => line.trim().split(": "))
      .map(([time, value]) => `${Number(time) - START_S}:${value === "-nan" ? "-" : Number(value)}`)
      .join(" ");

  test("after a restart, rarely sent values are repeated again, also in new files, if the host reports", async () => {
    const cpus = (host: string, metric = "cpu_num") =>
      batch([[START_S, 8]], { key: { ...KEY, host, metric }, tmaxS: 1_200 });
    const before = open(directory);
    await before.append([cpus("Node1"), batch([[START_S + 300, 1]])]);
    await before.endSpill([]);
    await before.close();
    const after = open(directory);
    await after.resume([cpus("Node1"), cpus("Node1", "mem_total"), cpus("Node2")]);
    await after.append([batch([[START_S + 360, 1]])]);
    await after.endSpill([]);
    for (const metric of ["cpu_num", "mem_total"]) {
      const series = await after.read({ key: { ...KEY, metric }, fromMs: (START_S + 300) * 1_000, toMs: 9e12 });
      expect(series).toMatchObject({ values: Float64Array.of(8, 8, 8, 8, 8) });
    }
    expect(existsSync(join(directory, "khab/Node2"))).toBe(false);
    await after.close();
  });

  test("if files are written every minute, all of them reach the newest sample of their host", async () => {
    const ends: number[] = [];
    for (const carrySteps of [undefined, 1]) {
      const archive = open(directory, { carrySteps });
      const key = { ...KEY, metric: "mem_free" };
      await archive.append([batch([[START_S, 1]], { key })]);
      await archive.append([batch([[START_S + 30, 1]])]);
      await archive.endSpill([]);
      const series = await archive.read({ key, fromMs: 0, toMs: 9e12 });
      ends.push((series?.timesMs.at(-1) ?? 0) / 1_000 - START_S);
    }
    expect(ends).toEqual([0, 30]);
  });

  test("the file is cluster/host/metric.rrd, and has gmetad's source, heartbeat and archives", async () => {
    await open(directory).append([batch([[START_S, 1]])]);
    const info = answer(`info ${FILE}`).output;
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
    expect(statSync(join(directory, FILE)).mode & 0o777).toBe(0o644);
  });

  test("host folders can be in lower case; clusters and metrics are unchanged", async () => {
    const key = { cluster: "Khab", host: "Node1", metric: "Load" };
    const archive = open(directory, { lowerCaseHosts: true });
    await archive.append([batch([[START_S, 1]], { key })]);
    expect(existsSync(join(directory, "Khab/node1/Load.rrd"))).toBe(true);
    expect((await archive.read({ key, fromMs: 0, toMs: 8.64e15 }))?.timesMs.length).toBe(1);
  });

  test("timestamps and texts are not stored", async () => {
    const series = { kind: "text", timesMs: Float64Array.of(START_S * 1_000), texts: ["Linux"] } as const;
    await open(directory).append([
      batch([[START_S, 1]], { key: { ...KEY, metric: "boottime" }, type: "timestamp" }),
      batch([], { key: { ...KEY, metric: "os_name" }, type: "string", series }),
    ]);
    expect(existsSync(join(directory, "khab"))).toBe(false);
  });

  test("an existing file of gmetad is continued", async () => {
    answer("mkdir khab");
    answer("mkdir khab/Node1");
    answer(
      `create ${FILE} --start ${START_S - 1} --step 15 DS:sum:GAUGE:120:U:U RRA:AVERAGE:0.5:1:244 RRA:AVERAGE:0.5:24:244`,
    );
    for (let i = 0; i <= 4; i++) answer(`update ${FILE} ${START_S + 15 * i}:${i}`);
    const archive = open(directory);
    await archive.append([
      batch(
        [
          [60, 9],
          [75, 5],
          [90, 6],
        ].map(([t, v]) => [START_S + (t as number), v as number]),
      ),
    ]);
    expect(rows(0, 90)).toBe("15:1 30:2 45:3 60:4 75:5 90:6");
    expect(await archive.coverage()).toEqual({ fromMs: (START_S + 15) * 1_000, toMs: (START_S + 90) * 1_000 });
  });

  test.each<[string, number | undefined, string]>([
    ["90 s, like gmond's load_one: a silence becomes a gap after six minutes", 90, "330:1 345:1 360:1 375:- 390:- "],
    ["unknown: it is valid for the heartbeat", undefined, "330:- 345:- 360:- 375:- 390:- "],
    ["1200 s, like gmond's cpu_num: it is repeated", 1_200, "330:1 345:1 360:1 375:1 390:1 "],
  ])("a value with TMAX %s", async (_, tmaxS, middle) => {
    await open(directory).append([
      batch(
        [
          [START_S, 1],
          [START_S + 600, 2],
        ],
        { tmaxS },
      ),
    ]);
    expect(rows(-15, 15)).toBe("0:1 15:1");
    expect(`${rows(315, 390)} `).toBe(middle);
    // The new value does not apply before its time, whatever the heartbeat allows.
    expect(rows(570, 600)).toBe(tmaxS === 1_200 ? "585:1 600:2" : "585:- 600:2");
  });

  test("a value is repeated across appends and restarts", async () => {
    let archive = open(directory);
    await archive.append([batch([[START_S, 1]], { tmaxS: 1_200 })]);
    await archive.append([batch([[START_S + 300, 2]], { tmaxS: 1_200 })]);
    archive = open(directory);
    await archive.append([batch([[START_S + 600, 3]], { tmaxS: 1_200 })]);
    expect(
      rows(-15, 600)
        .split(" ")
        .map((row) => row.split(":")[1])
        .join(""),
    ).toBe(`1${"1".repeat(19)}${"2".repeat(20)}3`);
  });

  test("at the end of each spill, rarely sent values are repeated up to the newest sample of their host", async () => {
    const archive = open(directory);
    const rare = { key: { ...KEY, metric: "cpu_num" }, tmaxS: 1_200 };
    const often = { key: KEY, tmaxS: 70 };
    const spill = (fromS: number) => {
      const samples = Array.from({ length: 4 }, (_, i) => [START_S + fromS + 15 * i, 5] as const);
      return archive.append([batch(samples, often)]);
    };
    const lastOf = (metric: string) => Number(answer(`last khab/Node1/${metric}.rrd`).output) - START_S;
    await archive.append([batch([[START_S, 8]], rare)]);
    await spill(15);
    expect([lastOf("cpu_num"), lastOf("load_one")]).toEqual([0, 60]);
    await archive.endSpill([]);
    expect([lastOf("cpu_num"), lastOf("load_one")]).toEqual([60, 60]);
    await spill(75);
    expect([lastOf("cpu_num"), lastOf("load_one")]).toEqual([60, 120]);
    await archive.append([batch([[START_S + 100, 9]], rare)]);
    await archive.endSpill([]);
    await archive.close();
    expect([lastOf("cpu_num"), lastOf("load_one")]).toEqual([120, 120]);
    const values = answer(`fetch khab/Node1/cpu_num.rrd AVERAGE -s ${START_S} -e ${START_S + 119} -r 1`).output;
    expect([...values.matchAll(/: (\S+)/g)].map(([, value]) => Number(value))).toEqual([8, 8, 8, 8, 8, 8, 9, 9]);
  });

  test("a rarely sent value is written once if its append has the newest sample of its host", async () => {
    const archive = open(directory);
    const rare = { key: { ...KEY, metric: "cpu_num" }, tmaxS: 1_200 };
    await archive.append([
      batch([[START_S, 8]], rare),
      batch([
        [START_S, 1],
        [START_S + 50, 2],
      ]),
    ]);
    const lastOf = (metric: string) => Number(answer(`last khab/Node1/${metric}.rrd`).output) - START_S;
    expect([lastOf("cpu_num"), lastOf("load_one")]).toEqual([45, 50]);
    const writtenNs = () => statSync(join(directory, "khab/Node1/cpu_num.rrd"), { bigint: true }).mtimeNs;
    const before = writtenNs();
    await archive.endSpill([]);
    expect([lastOf("cpu_num"), writtenNs()]).toEqual([45, before]);
  });

  test("files less than three steps behind their host are updated on close, not at the end of a spill", async () => {
    const archive = open(directory);
    const near = { key: { ...KEY, metric: "cpu_user" }, tmaxS: 90 };
    await archive.append([batch([[START_S, 8]], near)]);
    await archive.append([batch([[START_S + 44, 1]])]);
    await archive.endSpill([]);
    const lastOf = (metric: string) => Number(answer(`last khab/Node1/${metric}.rrd`).output) - START_S;
    expect([lastOf("cpu_user"), lastOf("load_one")]).toEqual([0, 44]);
    await archive.append([batch([[START_S + 60, 2]])]);
    await archive.endSpill([]);
    expect([lastOf("cpu_user"), lastOf("load_one")]).toEqual([60, 60]);
    await archive.append([batch([[START_S + 76, 3]])]);
    await archive.endSpill([]);
    await archive.close();
    await archive.close();
    expect([lastOf("cpu_user"), lastOf("load_one")]).toEqual([75, 76]);
  });

  test("closing during a spill does not repeat values in place of samples that are still to come", async () => {
    const samples = (toStep: number) => Array.from({ length: toStep }, (_, i) => [START_S + 15 * i, i] as const);
    const other = { key: { ...KEY, metric: "cpu_user" }, tmaxS: 90 };
    let archive = open(directory);
    await archive.append([batch(samples(4)), batch(samples(4), other)]);
    await archive.endSpill([]);
    await archive.append([batch(samples(20))]);
    await archive.close();
    archive = open(directory);
    await archive.append([batch(samples(20)), batch(samples(20), other)]);
    const file = "khab/Node1/cpu_user.rrd";
    const { output } = answer(`fetch ${file} AVERAGE -s ${START_S} -e ${START_S + 19 * 15 - 1} -r 1`);
    expect([...output.matchAll(/: (\S+)/g)].map(([, value]) => Number(value))).toEqual(
      Array.from({ length: 19 }, (_, i) => i + 1),
    );
  });

  test("a long history is read from the finest archive available for each time", async () => {
    const archive = open(directory);
    const count = 30_000;
    const pairs = Array.from({ length: count }, (_, i) => [START_S + 15 * i, 5] as const);
    for (let from = 0; from < count; from += 1_000) await archive.append([batch(pairs.slice(from, from + 1_000))]);
    const series = await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 });
    if (series?.kind !== "number") throw new Error("no numbers");
    const steps = Array.from(series.timesMs.subarray(1), (time, i) => (time - (series.timesMs[i] as number)) / 1_000);
    expect(Math.max(...steps)).toBeLessThanOrEqual(600);
    expect(steps.filter((step) => step <= 0)).toEqual([]);
    expect(steps.slice(-5_000).every((step) => step === 15)).toBe(true);
    expect(new Set(series.values)).toEqual(new Set([5]));
    expect(series.timesMs.at(-1)).toBe((START_S + 15 * (count - 1)) * 1_000);
  });

  test("mode read: gmetad's files are read and not changed", async () => {
    await open(directory).append([
      batch([
        [START_S, 1],
        [START_S + 15, 2],
      ]),
    ]);
    const before = readFileSync(join(directory, FILE));
    const archive = open(directory, { mode: "read" });
    await archive.append([batch([[START_S + 30, 3]]), batch([[START_S, 1]], { key: { ...KEY, host: "other" } })]);
    expect(readFileSync(join(directory, FILE)).equals(before)).toBe(true);
    expect(existsSync(join(directory, "khab/other"))).toBe(false);
    const series = await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 });
    expect(series?.kind === "number" ? [...series.values] : []).toEqual([1, 2]);
    expect(await archive.coverage()).toEqual({ fromMs: START_S * 1_000, toMs: (START_S + 15) * 1_000 });
  });

  test("mode read: the coverage includes old and new hosts, however many files others have", async () => {
    const of = (host: string, metric: string, timeS: number) => batch([[timeS, 1]], { key: { ...KEY, host, metric } });
    const writer = open(directory);
    const many = (host: string, timeS: number) => Array.from({ length: 100 }, (_, i) => of(host, `m${i}`, timeS));
    await writer.append([of("dead", "m", START_S)]);
    for (const host of ["a", "b", "c"]) await writer.append(many(host, START_S + 3_000));
    await writer.append([of("living", "m", START_S + 6_000)]);
    const archive = open(directory, { mode: "read" });
    expect(await archive.coverage()).toEqual({ fromMs: START_S * 1_000, toMs: (START_S + 6_000) * 1_000 });
  });

  // A sample of all files may hit one of two neighbours by chance, but not both.
  test.each(["m", "n"])(
    "mode read: the coverage of a copied directory begins with its oldest summary, %s",
    async (old) => {
      const of = (host: string, metric: string) =>
        batch([[START_S + (metric === old ? 0 : 3_000), 1]], { key: { ...KEY, host, metric } });
      const many = (host: string) => Array.from({ length: 100 }, (_, i) => of(host, `m${i}`));
      const writer = open(directory);
      for (const batches of [many("a"), [of("grid", "m"), of("grid", "n")], many("z")]) await writer.append(batches);
      // A summary is read like the file of a host.
      renameSync(join(directory, "khab/grid"), join(directory, "__SummaryInfo__"));
      expect((await open(directory, { mode: "read" }).coverage())?.fromMs).toBe(START_S * 1_000);
    },
  );

  test("mode read: new updates are part of the coverage within a minute", async () => {
    const writer = open(directory);
    await writer.append([batch([[START_S, 1]])]);
    const archive = open(directory, { mode: "read" });
    await writer.append([batch([[START_S + 15, 2]])]);
    const newest = async () => ((await archive.coverage())?.toMs ?? 0) / 1_000 - START_S;
    expect(await newest()).toBe(0);
    await clock.advance(60_000);
    expect(await newest()).toBe(15);
  });

  test.each([
    ["a cluster's folder", "khab", ""],
    ["a host's folder", "khab/Node1", ""],
    ["a file", FILE, "file.rrd"],
    ["a file that does not exist yet", FILE, "new.rrd"],
  ])("a link out of the directory is reported and not followed: %s", async (_name, link, to) => {
    const outside = mkdtempSync(join(tmpdir(), "grate-rrd-outside-"));
    try {
      if (to === "file.rrd") writeFileSync(join(outside, to), "theirs");
      const before = readdirSync(outside);
      mkdirSync(join(directory, link, ".."), { recursive: true });
      symlinkSync(join(outside, to), join(directory, link));
      const archive = open(directory);
      const other = { ...KEY, cluster: "other" };
      await archive.append([batch([[START_S, 1]]), batch([[START_S, 2]], { key: other })]);
      expect(archive.health()).toMatchObject({ counters: { files: 1, fileFaultsTotal: 1 } });
      expect(archive.health().message).toMatch(/load_one of Node1 is not stored: .* leads to .*grate-rrd-outside-/);
      await expect(archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 })).rejects.toThrow("is not below");
      expect((await archive.read({ key: other, fromMs: 0, toMs: 8.64e15 }))?.timesMs.length).toBe(1);
      expect(readdirSync(outside)).toEqual(before);
      if (to === "file.rrd") expect(readFileSync(join(outside, to), "utf8")).toBe("theirs");
    } finally {
      rmSync(outside, { recursive: true });
    }
  });

  test("a link within the directory is followed", async () => {
    mkdirSync(join(directory, "real"));
    symlinkSync("real", join(directory, "khab"));
    await open(directory).append([batch([[START_S, 1]])]);
    expect(existsSync(join(directory, "real/Node1/load_one.rrd"))).toBe(true);
  });

  test("an unusable file affects only its own metric, and is reported", async () => {
    const archive = open(directory);
    await archive.append([batch([[START_S, 1]])]);
    writeFileSync(join(directory, FILE), "not an RRD file");
    const other = { ...KEY, metric: "load_five" };
    await archive.append([batch([[START_S + 15, 2]]), batch([[START_S + 15, 2]], { key: other })]);
    expect(existsSync(join(directory, "khab/Node1/load_five.rrd"))).toBe(true);
    expect(archive.health()).toMatchObject({ counters: { files: 2, fileFaultsTotal: 1 } });
    expect(archive.health().message).toContain("load_one of Node1 is not stored");
    expect(warnings.length).toBe(1);
    // Reported until a whole spill has completed without it.
    await archive.endSpill([]);
    expect(archive.health().message).toContain("load_one of Node1 is not stored");
    await archive.append([batch([[START_S + 30, 3]]), batch([[START_S + 30, 3]], { key: other })]);
    await archive.endSpill([]);
    expect(archive.health().message).toContain("load_one of Node1 is not stored");
    rmSync(join(directory, FILE));
    await archive.append([batch([[START_S + 45, 4]]), batch([[START_S + 45, 4]], { key: other })]);
    await archive.endSpill([]);
    expect(archive.health()).toMatchObject({ message: "", counters: { fileFaultsTotal: 2 } });
    expect(rows(30, 45)).toBe("45:4");
  });

  test("folders and files are readable by everyone, whatever the umask", async () => {
    const before = process.umask(0o077);
    try {
      await open(directory).append([batch([[START_S, 1]])]);
    } finally {
      process.umask(before);
    }
    const modes = ["khab", "khab/Node1", FILE].map((path) => statSync(join(directory, path)).mode & 0o777);
    expect(modes).toEqual([0o755, 0o755, 0o644]);
  });

  test("a removed file is created again with its folder, also for repeated values", async () => {
    const archive = open(directory);
    const rare = { key: { ...KEY, metric: "cpu_num" }, tmaxS: 1_200 };
    await archive.append([batch([[START_S, 1]]), batch([[START_S, 8]], rare)]);
    rmSync(join(directory, "khab"), { recursive: true });
    const samples = [15, 30, 45].map((offsetS) => [START_S + offsetS, offsetS] as const);
    await archive.append([batch(samples)]);
    await archive.endSpill([]);
    expect(rows(0, 45)).toBe("15:15 30:30 45:45");
    expect(answer(`lastupdate khab/Node1/cpu_num.rrd`).output).toContain(`${START_S + 45}: 8\n`);
    expect(archive.health()).toMatchObject({ message: "", counters: { files: 2, fileFaultsTotal: 0 } });
    expect(warnings).toEqual([]);
  });

  test("a file that was resized in the meantime is continued", async () => {
    const archive = open(directory);
    await archive.append([batch([[START_S, 1]])]);
    answer(`resize ${FILE} 0 SHRINK 5000`);
    renameSync(join(directory, "resize.rrd"), join(directory, FILE));
    await archive.append([batch([[START_S + 15, 2]])]);
    expect(rows(-15, 15)).toBe("0:1 15:2");
    expect(answer(`info ${FILE}`).output).toContain("rra[0].rows = 856\n");
    expect(archive.health()).toMatchObject({ message: "", counters: { files: 1, fileFaultsTotal: 0 } });
  });

  test("hosts that differ only in case can share a file", async () => {
    const archive = open(directory, { lowerCaseHosts: true });
    await archive.append([batch([[START_S, 1]]), batch([[START_S + 15, 2]], { key: { ...KEY, host: "NODE1" } })]);
    expect(archive.health()).toMatchObject({ message: "", counters: { files: 1, externalUpdatesTotal: 0 } });
    expect(answer("lastupdate khab/node1/load_one.rrd").output).toContain(`${START_S + 15}: 2\n`);
  });

  test("rarely sent values are also repeated if their name is longer than a file name", async () => {
    const archive = open(directory);
    const key = { ...KEY, metric: "m".repeat(300) };
    await archive.append([batch([[START_S, 8]], { key, tmaxS: 1_200 }), batch([[START_S, 1]])]);
    await archive.append([batch([[START_S + 45, 2]])]);
    await archive.endSpill([]);
    const file = `khab/Node1/%+${"m".repeat(200)}/%=${"m".repeat(100)}.rrd`;
    expect(answer(`lastupdate ${file}`).output).toContain(`${START_S + 45}: 8\n`);
  });

  test("a long append pauses for readers, fails when the store is closed, and can be repeated", async () => {
    const slow = new VirtualClock();
    // Each call of the clock takes 20 ms, so the append pauses after three series.
    const lookMs = slow.monotonicMs.bind(slow);
    let looks = 0;
    slow.monotonicMs = () => lookMs() + 20 * looks++;
    const archive = open(directory, { clock: slow });
    const batches = Array.from({ length: 9 }, (_, i) => batch([[START_S, i]], { key: { ...KEY, metric: `m${i}` } }));
    const appended = archive.append(batches);
    const read = await archive.read({ key: { ...KEY, metric: "m0" }, fromMs: 0, toMs: 8.64e15 });
    expect(read?.timesMs.length).toBe(1);
    expect(existsSync(join(directory, "khab/Node1/m8.rrd"))).toBe(false);
    const rejected = expect(appended).rejects.toMatchObject({ code: "storage-closed" });
    const closed = archive.close();
    await slow.advance(1);
    await Promise.all([rejected, closed]);
    const again = open(directory);
    await again.append(batches);
    const values = batches.map(({ key: { metric } }) => answer(`lastupdate khab/Node1/${metric}.rrd`).output.trim());
    expect(values.map((text) => text.split(": ")[1])).toEqual(["0", "1", "2", "3", "4", "5", "6", "7", "8"]);
  });

  test("while a gmetad writes to the directory, the store only reads, and reports it", async () => {
    const gmetad = { pid: 4711, program: "gmetad", why: "it is the gmetad whose rrd_rootdir this is" };
    const expected = /process 4711 also writes there, it is the gmetad.*stop it, or use its files with "mode: read"/;
    let running = [gmetad];
    const writers = () => running;
    const first = [batch([[START_S, 1]])];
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
    const before = readFileSync(join(directory, FILE));
    const later = [batch([[START_S + 15, 2]])];
    await expect(archive.append(later)).rejects.toThrow(expected);
    await expect(archive.endSpill([])).rejects.toMatchObject({ code: "storage-locked" });
    expect(readFileSync(join(directory, FILE)).equals(before)).toBe(true);
    running = [];
    await archive.append(later);
    expect(rows(-15, 15)).toBe("0:1 15:2");
  });

  test("mode read: an rrdcached that holds back updates is reported, with the setting to use", async () => {
    await open(directory).append([batch([[START_S, 1]])]);
    const rrdcached = { pid: 4711, program: "rrdcached", why: "its base directory this is in" };
    let running: (typeof rrdcached)[] = [rrdcached, { ...rrdcached, pid: 4, program: "gmetad" }];
    const archive = open(directory, { mode: "read", writers: () => running });
    const words = `rrdcached (process 4711) holds back updates of ${directory}: `;
    expect(archive.health().message).toContain(words);
    expect(warnings.some((line) => line.includes("storage.rrd.rrdcached"))).toBe(true);
    expect((await archive.read({ key: KEY, fromMs: 0, toMs: 8.64e15 }))?.timesMs.length).toBe(1);
    running = [];
    await clock.advance(61_000);
    await archive.coverage();
    expect(archive.health().message).toBe("");
  });

  describe("mode read: a gmetad", () => {
    const isoOf = (timeS: number) => new Date(timeS * 1_000).toISOString();
    const silent = (atS: number) => ({
      message: `gmetad has stopped updating the RRD files in ${directory}: the newest value is from ${isoOf(atS)}`,
      counters: { gmetadSilent: 1 },
    });
    /** Writes like gmetad with each poll, here a minute apart. @returns the time of the newest value, epoch seconds */
    async function writes(reader: RrdArchive, minutes: number, fromS: number, host = "Node1"): Promise<number> {
      const writer = open(directory);
      for (let minute = 0; minute < minutes; minute++) {
        await writer.append([batch([[fromS + 60 * minute, 1]], { key: { ...KEY, host } })]);
        await clock.advance(MINUTE_MS);
        expect(reader.health().message).toBe("");
      }
      await writer.close();
      return fromS + 60 * (minutes - 1);
    }

    test("that stops writing is reported until it continues", async () => {
      await open(directory).append([batch([[START_S, 1]])]);
      const reader = open(directory, { mode: "read" });
      expect(reader.health()).toMatchObject({ message: "" });
      const newestS = await writes(reader, 10, START_S + 60);
      await clock.advance(4 * MINUTE_MS);
      expect(reader.health()).toMatchObject({ message: "", counters: { gmetadSilent: 0 } });
      await clock.advance(MINUTE_MS);
      expect(reader.health()).toMatchObject(silent(newestS));
      await writes(reader, 2, newestS + 600);
    });

    test("that was retired before the start is not reported", async () => {
      await open(directory).append([batch([[START_S, 1]])]);
      const reader = open(directory, { mode: "read" });
      for (let minute = 0; minute < 300; minute++) {
        expect(reader.health()).toMatchObject({ message: "" });
        expect(reader.health().counters["gmetadSilent"]).toBeUndefined();
        await clock.advance(MINUTE_MS);
      }
    });

    test("may lose hosts and get new ones", async () => {
      const reader = open(directory, { mode: "read" });
      reader.health();
      const newestS = await writes(reader, 5, START_S, "old");
      await writes(reader, 10, newestS + 60, "new");
      expect(reader.health().counters["gmetadSilent"]).toBe(0);
    });

    test("whose directory was removed is reported", async () => {
      const reader = open(directory, { mode: "read" });
      reader.health();
      const newestS = await writes(reader, 3, START_S);
      rmSync(directory, { recursive: true });
      await clock.advance(5 * MINUTE_MS);
      expect(reader.health()).toMatchObject(silent(newestS));
    });

    test("is reported after two hours if rrdcached holds updates back", async () => {
      const writers = () => [{ pid: 4711, program: "rrdcached", why: "its base directory this is in" }];
      const reader = open(directory, { mode: "read", writers });
      reader.health();
      const writer = open(directory);
      for (const timeS of [START_S, START_S + 3_600]) {
        await writer.append([batch([[timeS, 1]])]);
        await clock.advance(60 * MINUTE_MS);
        expect(reader.health().message).not.toContain("gmetad has stopped");
      }
      await clock.advance(120 * MINUTE_MS);
      expect(reader.health().message).toContain("gmetad has stopped");
    });
  });

  test("another writer of the same files is noticed", async () => {
    const archive = open(directory);
    await archive.append([batch([[START_S, 1]])]);
    answer(`update ${FILE} ${START_S + 15}:7`);
    await archive.append([batch([[START_S + 30, 3]])]);
    expect(rows(-15, 30)).toBe("0:1 15:7 30:3");
    expect(archive.health()).toMatchObject({
      message: "another program also updates files in this directory",
      counters: { externalUpdatesTotal: 1 },
    });
    await archive.endSpill([]);
    await archive.append([batch([[START_S + 45, 4]])]);
    await archive.endSpill([]);
    expect(archive.health()).toMatchObject({ message: "", counters: { externalUpdatesTotal: 1 } });
  });
});
