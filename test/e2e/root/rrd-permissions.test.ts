/** Tests the ownership and permissions of RRD files. Needs root. */

import { chmodSync, existsSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { createPipe } from "../../../storage/rrd-ts/test/support/our-pipe.js";
import {
  createArchiveDirectory,
  createArchiveFixture,
  fetchFinestRows,
  RRD_FILE,
} from "../../storage/gmetad/archive/rrd-archive-support.js";
import { createBatch, KEY, START_S } from "../../storage/gmetad/archive/rrd-samples.js";

const { open } = createArchiveFixture();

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
    directory = createArchiveDirectory();
    runRrdtool = createPipe(directory);
  });

  const fetchRows = (fromS: number, toS: number) => fetchFinestRows(directory, fromS, toS);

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
      chmodSync(join(directory, RRD_FILE), 0o666);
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
