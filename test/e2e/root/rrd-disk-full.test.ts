/**
 * Tests that an append is rejected without leaving a partial file when there is no space for a new file, and that it
 * succeeds once space is available.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { parseArchives } from "../../../storage/gmetad/archive/archives.js";
import { RrdArchive } from "../../../storage/gmetad/archive/rrd-archive.js";
import { findDifference } from "../../../storage/rrd-ts/test/support/rrd-file.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const START_S = 1_700_000_100;
/** Each file is 8 * 40,000 + 744 bytes, so the disk has room for two files and part of a third. */
const RRAS = ["RRA:AVERAGE:0.5:1:40000"];
const tmpfs = mountTmpfs(900 * 1024);
afterAll(() => tmpfs?.remove());

const createBatch = (metric: string): SeriesBatch => ({
  key: { cluster: "khab", host: "node1", metric },
  type: "float",
  units: "",
  series: {
    kind: "number",
    timesMs: Float64Array.of(START_S * 1_000, (START_S + 15) * 1_000),
    values: Float64Array.of(1, 2),
  },
});

test.skipIf(tmpfs === undefined)(
  "an append fails without leaving a partial file when there is no space for a new file",
  async () => {
    const directory = tmpfs?.path as string;
    const archive = new RrdArchive({
      directory,
      mode: "write",
      stepS: 15,
      getArchives: (stepS) => parseArchives(RRAS, stepS),
      lowerCaseHosts: false,
      clock: new VirtualClock(),
      log: { info: () => {}, warn: () => {} },
      random: () => 0,
    });
    const folder = join(directory, "khab/node1");
    const filler = join(directory, "filler");
    writeFileSync(filler, new Uint8Array(100 * 1024));
    await archive.append([createBatch("a")]);
    await archive.append([createBatch("b")]);
    await expect(archive.append([createBatch("c")])).rejects.toMatchObject({ code: "storage-full" });
    expect(readdirSync(folder).sort()).toEqual(["a.rrd", "b.rrd"]);
    rmSync(join(folder, "b.rrd"));
    await archive.append([createBatch("c")]);
    expect(readdirSync(folder).sort()).toEqual(["a.rrd", "c.rrd"]);
    expect(findDifference(readFileSync(join(folder, "c.rrd")), readFileSync(join(folder, "a.rrd")))).toBeUndefined();
  },
);
