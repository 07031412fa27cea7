import fs, {
  closeSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { GrateError } from "../../../core/base/errors.js";
import { RecordLog } from "../../../core/record-log/record-log.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-record-log-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function open(logDirectory: string) {
  const records: string[] = [];
  const { log, report } = RecordLog.open(
    createNodeLogFiles(logDirectory),
    { prefix: "p", segmentBytesMax: 60 },
    (type, payload) => {
      records.push(`${type}:${Buffer.from(payload).toString()}`);
    },
  );
  return { log, report, records };
}

describe("on a real file system", () => {
  it("keeps records after rotation, deletion, closing and a torn write", () => {
    const logDirectory = join(directory, "made", "when needed");
    const first = open(logDirectory);
    for (const text of ["one", "two", "three", "four", "five", "six"]) first.log.append(1, Buffer.from(text));
    first.log.sync();
    first.log.dropSegmentsBefore(2);
    first.log.close();
    expect(readdirSync(logDirectory)).toEqual(["p-00000002.log"]);

    const path = join(logDirectory, "p-00000002.log");
    writeFileSync(path, readFileSync(path).subarray(0, -1));
    const second = open(logDirectory);
    expect(second.records).toEqual(["1:four", "1:five"]);
    expect(second.report.tornBytes).toBe(9 + 3 - 1);
    second.log.append(2, Buffer.from("seven"));
    second.log.close();
    expect(open(logDirectory).records).toEqual(["1:four", "1:five", "2:seven"]);
  });

  it("flushes in another thread, and can be closed during a flush", async () => {
    const { log } = open(directory);
    log.append(1, Buffer.from("one"));
    await new Promise<void>((done) => expect(log.flush(done)).toBe(true));
    log.sync();
    expect(log.flush(() => {})).toBe(false);
    log.append(1, Buffer.from("two"));
    const flushDone = new Promise<void>((done) => expect(log.flush(done)).toBe(true));
    const other = openSync(join(directory, "p-00000001.log"), "r");
    log.close();
    await flushDone;
    closeSync(other);
    expect(open(directory).records).toEqual(["1:one", "1:two"]);
  });

  it("syncs to disk only if something was written since the last flush", async () => {
    const syncSpy = vi.spyOn(fs, "fdatasyncSync");
    syncBuiltinESMExports();
    try {
      const file = createNodeLogFiles(directory).open("p");
      const flush = () => new Promise<void>((done) => file.flush?.(done));
      file.write(Buffer.from("one"));
      await flush();
      file.sync();
      expect(syncSpy).toHaveBeenCalledTimes(0);
      file.write(Buffer.from("two"));
      const pendingFlush = flush();
      file.write(Buffer.from("three"));
      await pendingFlush;
      file.sync();
      expect(syncSpy).toHaveBeenCalledTimes(1);
      file.sync();
      expect(syncSpy).toHaveBeenCalledTimes(1);
      file.truncate(3);
      file.sync();
      expect(syncSpy).toHaveBeenCalledTimes(2);
      file.close();
    } finally {
      syncSpy.mockRestore();
      syncBuiltinESMExports();
    }
  });

  it("reports flush errors at the next sync", async () => {
    // The kernel cannot sync a character device.
    symlinkSync("/dev/null", join(directory, "null"));
    const file = createNodeLogFiles(directory).open("null");
    await new Promise<void>((done) => file.flush?.(done));
    expect(() => file.sync()).toThrow(/EINVAL/);
    file.close();
  });

  it("creates files that other users cannot access", () => {
    const logDirectory = join(directory, "state");
    open(logDirectory).log.append(1, Buffer.from("x"));
    expect(statSync(logDirectory).mode & 0o777).toBe(0o700);
    expect(statSync(join(logDirectory, "p-00000001.log")).mode & 0o777).toBe(0o600);
  });

  it.each([
    ["a file instead of its directory", "a file", "a file", "ENOTDIR"],
    ["a directory instead of a segment", ".", "p-00000001.log", "EISDIR"],
  ])("reports %s with a one-line error", (_name, logDirectory, obstacle, code) => {
    if (obstacle === logDirectory) writeFileSync(join(directory, logDirectory), "");
    else mkdirSync(join(directory, obstacle));
    expect(() => open(join(directory, logDirectory))).toThrow(GrateError);
    expect(() => open(join(directory, logDirectory))).toThrow(
      new RegExp(`^cannot read .*${obstacle}: ${code}: .*expected`),
    );
  });

  it("ignores the removal of a missing file", () => {
    expect(() => createNodeLogFiles(directory).remove("no such file")).not.toThrow();
  });
});
