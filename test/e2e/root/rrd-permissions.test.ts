/** Owners and permissions of RRD files. Needs root. */

import { chmodSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { archivesOf } from "../../../storage/gmetad/archive/archives.js";
import { RrdArchive, type RrdArchiveOptions } from "../../../storage/gmetad/archive/rrd-archive.js";
import { ourPipe } from "../../../storage/rrd-ts/test/support/our-pipe.js";
import { batch, KEY, RRAS, START_S, STEP_S } from "../../storage/gmetad/archive/rrd-samples.js";
import { VirtualClock } from "../../support/virtual-clock.js";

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

  describe.skipIf(process.geteuid?.() !== 0)("permissions", () => {
    test("if no file is writable, the append fails and can be repeated", async () => {
      await open(directory).append([batch([[START_S, 1]])]);
      const archive = open(directory);
      chmodSync(directory, 0o755);
      const more = [batch([[START_S + 15, 2]]), batch([[START_S + 15, 2]], { key: { ...KEY, host: "Node2" } })];
      await expect(asNobody(() => archive.append(more))).rejects.toMatchObject({
        code: "storage-io",
        message: expect.stringMatching(
          /^cannot append, no file is writable: load_one of Node2 is not stored: .*EACCES/,
        ),
      });
      await archive.append(more);
      expect(rows(-15, 15)).toBe("0:1 15:2");
      expect(existsSync(join(directory, "khab/Node2/load_one.rrd"))).toBe(true);
    });

    test("a directory that is not writable, with writable files, is reported by name", async () => {
      const archive = open(directory);
      await archive.append([batch([[START_S, 1]])]);
      chmodSync(directory, 0o755);
      chmodSync(join(directory, FILE), 0o666);
      const more = [batch([[START_S + 15, 2]])];
      await expect(asNobody(() => archive.append(more))).rejects.toMatchObject({
        code: "storage-io",
        message: expect.stringMatching(
          /^cannot write the time range of the files to \S+\/\.grate-coverage\.json: EACCES/,
        ),
      });
      await archive.append(more);
      expect(rows(-15, 15)).toBe("0:1 15:2");
    });

    test("a file of another user affects only its own metric, even if it is alone in an append", async () => {
      const archive = open(directory);
      const other = { key: { ...KEY, metric: "load_five" } };
      await archive.append([batch([[START_S, 1]]), batch([[START_S, 1]], other)]);
      chmodSync(directory, 0o777);
      chmodSync(join(directory, "khab/Node1/load_five.rrd"), 0o666);
      await asNobody(() => archive.append([batch([[START_S + 15, 2]]), batch([[START_S + 15, 2]], other)]));
      expect(archive.health().message).toContain("load_one of Node1 is not stored");
      expect(answer("lastupdate khab/Node1/load_five.rrd").output).toContain(`${START_S + 15}: 2\n`);
      expect(rows(-15, 15)).toBe("0:1 15:-");
      await asNobody(() => archive.append([batch([[START_S + 30, 3]])]));
      expect(archive.health()).toMatchObject({ counters: { fileFaultsTotal: 2 } });
    });
  });
});
