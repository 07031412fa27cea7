/** Tests a backup to a file system that is too small. Needs root. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { makeBackup } from "../../../storage/backup/make-backup.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase, RecordingLog } from "../../storage/support/sqlite.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { mountTmpfs } from "../../storage/support/tmpfs.js";

const directory = createTemporaryDirectory();
const tmpfs = mountTmpfs(8 * 2 ** 20);
afterAll(() => {
  tmpfs?.remove();
  directory.remove();
});

test.skipIf(tmpfs === undefined)("reports insufficient space before anything is copied (needs root)", async () => {
  const historyFile = join(directory.path, "history.db");
  await new SqliteArchive(openTestDatabase(historyFile, new RecordingLog()), historyFile).close();
  const backup = makeBackup({
    stateDir: directory.path,
    asStateOwner: (work) => work(),
    historyFile,
    configuration: [],
    to: join(tmpfs?.path ?? "", "backup"),
    force: false,
    nowMs: Date.UTC(2026, 10, 22),
    pid: process.pid,
    signal: new AbortController().signal,
    progress() {},
  });
  await expect(backup).rejects.toThrow(/\d+ bytes are required in .*, but only \d+ are free; nothing was written/);
  expect(readdirSync(tmpfs?.path ?? "")).toEqual([]);
});
