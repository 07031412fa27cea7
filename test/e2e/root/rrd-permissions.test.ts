/** Tests the ownership and permissions of RRD files. Needs root. */

import { chmodSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { parseArchives } from "../../../storage/gmetad/archive/archives.js";
import { RrdArchive, type RrdArchiveOptions } from "../../../storage/gmetad/archive/rrd-archive.js";
import { createPipe } from "../../../storage/rrd-ts/test/support/our-pipe.js";
import { createBatch, KEY, RRAS, START_S, STEP_S } from "../../storage/gmetad/archive/rrd-samples.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const clock = new VirtualClock();
let warnings: string[] = [];
function open(directory: string, more: Partial<RrdArchiveOptions> = {}): RrdArchive {
  return new RrdArchive({
    directory,
    mode: "write",
    stepS: STEP_S,
    getArchives: (stepS) => parseArchives(RRAS, stepS),
    lowerCaseHosts: false,
    clock,
    log: { info: () => {}, warn: (message) => warnings.push(message) },
    random: () => 0,
    ...more,
  });
}

async function asNobody<T>(work: () => Promise<T>): Promise<T> {
  process.seteuid?.(65_534);
  try {
    return await work();
  } finally {
    process.seteuid?.(0);
  }
}

describe("gmetad's layout", () => {
  let directory: string;
  let runRrdtool: ReturnType<typeof createPipe>;
  beforeEach(() => {
    warnings = [];
    directory = mkdtempSync(join(tmpdir(), "grate-rrd-archive-"));
    runRrdtool = createPipe(directory);
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  const FILE = "khab/Node1/load_one.rrd";
  /** Returns the rows of the finest archive as "offset:value", with offsets in seconds after START_S. */
  const fetchRows = (fromS: number, toS: number) =>
    runRrdtool(`fetch ${FILE} AVERAGE -s ${START_S + fromS} -e ${START_S + toS - 1} -r 1`)
      .output.split("\n")
      .filter((line) => /^\d/.test(line.trim()))
      .map((line) => line.trim().split(": "))
      .map(([time, value]) => `${Number(time) - START_S}:${value === "-nan" ? "-" : Number(value)}`)
      .join(" ");

  describe.skipIf(process.geteuid?.() !== 0)("permissions", () => {
    test("an append fails with a retryable error when none of the files are writable", async () => {
      await open(directory).append([createBatch([[START_S, 1]])]);
      const archive = open(directory);
      chmodSync(directory, 0o755);
      const more = [
        createBatch([[START_S + 15, 2]]),
        createBatch([[START_S + 15, 2]], { key: { ...KEY, host: "Node2" } }),
      ];
      await expect(asNobody(() => archive.append(more))).rejects.toMatchObject({
        code: "storage-io",
        message: expect.stringMatching(
          /^cannot append because no file is writable: load_one of Node2 was not stored: .*EACCES/,
        ),
      });
      await archive.append(more);
      expect(fetchRows(-15, 15)).toBe("0:1 15:2");
      expect(existsSync(join(directory, "khab/Node2/load_one.rrd"))).toBe(true);
    });

    test("reports the name of a read-only directory that contains writable files", async () => {
      const archive = open(directory);
      await archive.append([createBatch([[START_S, 1]])]);
      chmodSync(directory, 0o755);
      chmodSync(join(directory, FILE), 0o666);
      const more = [createBatch([[START_S + 15, 2]])];
      await expect(asNobody(() => archive.append(more))).rejects.toMatchObject({
        code: "storage-io",
        message: expect.stringMatching(
          /^cannot write the time range of the files to \S+\/\.grate-coverage\.json: EACCES/,
        ),
      });
      await archive.append(more);
      expect(fetchRows(-15, 15)).toBe("0:1 15:2");
    });

    test("a file owned by another user affects only its own metric, even if it is the only metric in the append", async () => {
      const archive = open(directory);
      const other = { key: { ...KEY, metric: "load_five" } };
      await archive.append([createBatch([[START_S, 1]]), createBatch([[START_S, 1]], other)]);
      chmodSync(directory, 0o777);
      chmodSync(join(directory, "khab/Node1/load_five.rrd"), 0o666);
      await asNobody(() => archive.append([createBatch([[START_S + 15, 2]]), createBatch([[START_S + 15, 2]], other)]));
      expect(archive.health().message).toContain("load_one of Node1 was not stored");
      expect(runRrdtool("lastupdate khab/Node1/load_five.rrd").output).toContain(`${START_S + 15}: 2\n`);
      expect(fetchRows(-15, 15)).toBe("0:1 15:-");
      await asNobody(() => archive.append([createBatch([[START_S + 30, 3]])]));
      expect(archive.health()).toMatchObject({ counters: { fileFaultsTotal: 2 } });
    });
  });
});
