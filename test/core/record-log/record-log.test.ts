import { describe, expect, it } from "vitest";
import {
  LogFormatError,
  LogWriteError,
  RecordLog,
  type RecordLogOptions,
} from "../../../core/record-log/record-log.js";
import { SEGMENT_HEADER } from "../../../core/record-log/record-log-format.js";
import { createDiskError, type LogOperation, MemoryLogFiles } from "../../support/memory-log-files.js";

const OPTIONS: RecordLogOptions = { prefix: "frames", segmentBytesMax: 1_000_000, recordBytesMax: 1_000 };
const FIRST = "frames-00000001.log";
const SECOND = "frames-00000002.log";

interface ReplayResult {
  readonly records: string[];
  readonly log: RecordLog;
  readonly report: ReturnType<typeof RecordLog.open>["report"];
}

function open(files: MemoryLogFiles, options: Partial<RecordLogOptions> = {}): ReplayResult {
  const records: string[] = [];
  const { log, report } = RecordLog.open(files, { ...OPTIONS, ...options }, (type, payload) => {
    records.push(`${type}:${Buffer.from(payload).toString("latin1")}`);
  });
  return { records, log, report };
}

const toBytes = (text: string) => new Uint8Array(Buffer.from(text, "latin1"));

function withRecords(...texts: string[]): MemoryLogFiles {
  const files = new MemoryLogFiles();
  const { log } = open(files);
  texts.forEach((text, i) => {
    log.append(i + 1, toBytes(text));
  });
  log.close();
  return files;
}

describe("replay", () => {
  const cases: readonly [name: string, texts: string[]][] = [
    ["an empty log", []],
    ["one record", ["a"]],
    ["an empty payload", [""]],
    ["several records, in order", ["first", "second", "", "fourth"]],
    ["bytes that look like a header", ["GRATELOG\x01\0\0\0", "\0\0\0\0\0\0\0\0\0"]],
    ["a record of the maximum length", ["x".repeat(1_000)]],
    ["every byte value", [String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i))]],
  ];
  it.each(cases)("round-trips %s", (_name, texts) => {
    const { records, report } = open(withRecords(...texts));
    expect(records).toEqual(texts.map((text, i) => `${i + 1}:${text}`));
    expect(report).toMatchObject({ records: texts.length, tornBytes: 0, faults: [] });
    expect(report.bytes).toBe(texts.reduce((sum, text) => sum + 9 + text.length, 0));
  });

  it("appends after existing records", () => {
    const files = withRecords("a");
    const second = open(files);
    second.log.append(2, toBytes("b"));
    expect(open(files).records).toEqual(["1:a", "2:b"]);
    expect(files.list()).toEqual([FIRST]);
  });

  it("creates no file before the first record", () => {
    const files = new MemoryLogFiles();
    const { log, report } = open(files);
    log.sync();
    log.close();
    expect(files.list()).toEqual([]);
    expect(report).toEqual({ segments: 0, records: 0, bytes: 0, tornBytes: 0, faults: [] });
  });

  it("ignores other files", () => {
    const files = withRecords("a");
    files.put("frames-1.log", toBytes("short number"));
    files.put("alerts-00000001.log", toBytes("another log"));
    files.put("frames-00000001.log.bak", toBytes("a copy"));
    expect(open(files).records).toEqual(["1:a"]);
  });

  it("accepts an empty file as an empty segment", () => {
    const files = new MemoryLogFiles();
    files.put(FIRST, new Uint8Array(0));
    const { log, report } = open(files);
    expect(report).toEqual({ segments: 1, records: 0, bytes: 0, tornBytes: 0, faults: [] });
    log.append(1, toBytes("a"));
    expect(open(files).records).toEqual(["1:a"]);
  });
});

describe("recovery from corruption", () => {
  it("truncates an incomplete last record of any length and continues", () => {
    const whole = withRecords("first", "the last one").getBytes(FIRST);
    const lastAt = SEGMENT_HEADER.length + 9 + "first".length;
    for (let length = lastAt; length < whole.length; length++) {
      const files = new MemoryLogFiles();
      files.put(FIRST, whole.slice(0, length));
      const { log, records, report } = open(files);
      expect(records, `cut at ${length}`).toEqual(["1:first"]);
      expect(report.tornBytes, `cut at ${length}`).toBe(length - lastAt);
      expect(report.faults.length, `cut at ${length}`).toBe(length === lastAt ? 0 : 1);
      log.append(7, toBytes("new"));
      expect(open(files), `cut at ${length}`).toMatchObject({ records: ["1:first", "7:new"], report: { faults: [] } });
    }
  });

  it("removes an incomplete header of any length", () => {
    for (let length = 1; length < SEGMENT_HEADER.length; length++) {
      const files = new MemoryLogFiles();
      files.put(FIRST, SEGMENT_HEADER.slice(0, length));
      const { log, report } = open(files);
      expect(report).toMatchObject({ records: 0, tornBytes: length, faults: [`${FIRST}: it has a truncated header`] });
      log.append(1, toBytes("a"));
      expect(open(files).records).toEqual(["1:a"]);
    }
  });

  it("returns only valid records when any byte is corrupted", () => {
    const whole = withRecords("first", "second", "third").getBytes(FIRST);
    const texts = ["1:first", "2:second", "3:third"];
    for (let at = SEGMENT_HEADER.length; at < whole.length; at++) {
      for (const flip of [0x01, 0x80, 0xff]) {
        const files = new MemoryLogFiles();
        const bad = whole.slice();
        bad[at] = (bad[at] as number) ^ flip;
        files.put(FIRST, bad);
        const { records, report } = open(files);
        expect(records, `byte ${at}`).toEqual(texts.slice(0, records.length));
        expect(records.length, `byte ${at}`).toBeLessThan(3);
        expect(report.faults.length, `byte ${at}`).toBe(1);
      }
    }
  });

  it("continues with the next segment after a damaged record", () => {
    const files = withRecords("a", "b");
    const { log } = open(files);
    log.startSegment();
    log.append(3, toBytes("c"));
    const bad = files.getBytes(FIRST);
    bad[bad.length - 1] = 0;
    files.put(FIRST, bad);
    const { records, report } = open(files);
    expect(records).toEqual(["1:a", "3:c"]);
    expect(report).toMatchObject({
      segments: 2,
      tornBytes: 10,
      faults: [`${FIRST}: the record at byte 22 does not match its checksum`],
    });
    expect(files.getBytes(FIRST), "only the last segment is cut").toEqual(bad);
  });

  it("reuses a segment that is filled with zeros", () => {
    const files = new MemoryLogFiles();
    files.put(FIRST, new Uint8Array(4096));
    const { log, report } = open(files);
    expect(report.faults).toEqual([`${FIRST}: it contains only zero bytes`]);
    log.append(1, toBytes("a"));
    expect(open(files).records).toEqual(["1:a"]);
  });

  it.each([
    ["a text", "#!/bin/sh\nexit 0\n", 'it does not begin with "GRATELOG"'],
    ["a short text file", "no", 'it does not begin with "GRATELOG"'],
    [
      "a newer-version file",
      "GRATELOG\x03\0\0\0abc",
      "it has format version 3, but this program supports versions 1 and 2",
    ],
  ])("rejects %s that has a segment's file name, leaving it unmodified", (_name, content, message) => {
    const files = new MemoryLogFiles();
    files.put(FIRST, toBytes(content));
    expect(() => open(files)).toThrow(LogFormatError);
    expect(() => open(files)).toThrow(
      `cannot read log segment ${FIRST}: ${message}; move it elsewhere if it does not belong to Grate`,
    );
    expect(files.getBytes(FIRST)).toEqual(toBytes(content));
  });

  it("starts a new segment if an incomplete tail cannot be removed", () => {
    const files = withRecords("a");
    const torn = files.getBytes(FIRST);
    files.put(FIRST, Uint8Array.from([...torn, 1, 2, 3]));
    files.before = failOn("truncate", FIRST);
    const { log } = open(files);
    log.append(2, toBytes("b"));
    expect(files.list()).toEqual([FIRST, SECOND]);
    expect(open(files).records).toEqual(["1:a", "2:b"]);
  });
});

describe("records with marks", () => {
  const texts = ["first", "second", "third", "fourth"];
  const all = texts.map((text, i) => `${i + 1}:${text}`);

  function withMarks(...payloads: Uint8Array[]): MemoryLogFiles {
    const files = new MemoryLogFiles();
    const { log } = open(files, { marked: true });
    payloads.forEach((payload, i) => {
      log.append(i + 1, payload);
    });
    log.close();
    return files;
  }

  const createDamagedCopy = (files: MemoryLogFiles, change: (whole: Uint8Array) => Uint8Array): MemoryLogFiles => {
    const copy = new MemoryLogFiles();
    copy.put(FIRST, change(files.getBytes(FIRST).slice()));
    return copy;
  };

  it("are replayed, and new records can be appended after them", () => {
    const files = withMarks(...texts.map(toBytes));
    const { log, report } = open(files, { marked: true });
    expect(report).toMatchObject({ records: 4, tornBytes: 0, faults: [], bytes: 4 * 13 + texts.join("").length });
    log.append(5, toBytes("fifth"));
    expect(open(files, { marked: true }).records).toEqual([...all, "5:fifth"]);
    expect(files.list()).toEqual([FIRST]);
  });

  it("survive the corruption of any byte in another record", () => {
    const files = withMarks(...texts.map(toBytes));
    const headerBytes = 16;
    for (let at = headerBytes; at < files.getBytes(FIRST).length; at++) {
      for (const flip of [0x01, 0x80, 0xff]) {
        const bad = createDamagedCopy(files, (whole) => {
          whole[at] = (whole[at] as number) ^ flip;
          return whole;
        });
        const { records, report, log } = open(bad, { marked: true });
        const lost = all.filter((text) => !records.includes(text));
        expect(lost, `byte ${at}`).toHaveLength(1);
        expect(report, `byte ${at}`).toMatchObject({ records: 3, tornBytes: 13 + (lost[0] as string).length - 2 });
        expect(report.faults, `byte ${at}`).toHaveLength(1);
        log.append(9, toBytes("later"));
        expect(open(bad, { marked: true }).records, `byte ${at}`).toEqual([...records, "9:later"]);
      }
    }
  });

  it("are resynchronized after missing bytes", () => {
    const files = withMarks(...texts.map(toBytes));
    const second = 16 + 13 + "first".length;
    for (let length = 1; length <= 13 + "second".length; length++) {
      const bad = createDamagedCopy(files, (whole) =>
        Uint8Array.from([...whole.slice(0, second), ...whole.slice(second + length)]),
      );
      expect(open(bad, { marked: true }).records, `${length} bytes`).toEqual(all.filter((text) => text !== "2:second"));
    }
  });

  it("may be incomplete at the end of the log, like unmarked records", () => {
    const files = withMarks(...texts.map(toBytes));
    const length = files.getBytes(FIRST).length;
    for (let missing = 1; missing < 13 + "fourth".length; missing++) {
      const torn = createDamagedCopy(files, (whole) => whole.slice(0, length - missing));
      const { log, records, report } = open(torn, { marked: true });
      expect(records).toEqual(all.slice(0, 3));
      expect(report.tornBytes).toBe(13 + "fourth".length - missing);
      log.append(7, toBytes("new"));
      expect(open(torn, { marked: true })).toMatchObject({
        records: [...all.slice(0, 3), "7:new"],
        report: { faults: [] },
      });
    }
  });

  it("cannot be forged inside another record, because each segment has its own mark", () => {
    const forged = withMarks(toBytes("forged")).getBytes(FIRST).slice(16);
    const files = createDamagedCopy(withMarks(toBytes("first"), forged, toBytes("third")), (whole) => {
      // Damages the length of the record that contains the forged one.
      const at = 16 + 13 + "first".length + 4;
      whole[at] = (whole[at] as number) ^ 0xff;
      return whole;
    });
    expect(open(files, { marked: true }).records).toEqual(["1:first", "3:third"]);
  });

  it("may follow unmarked segments", () => {
    const files = withRecords("old");
    const { log, records } = open(files, { marked: true });
    expect(records).toEqual(["1:old"]);
    log.append(2, toBytes("new"));
    expect(files.list()).toEqual([FIRST, SECOND]);
    expect(open(files, { marked: true }).records).toEqual(["1:old", "2:new"]);
    expect(open(files).records).toEqual(["1:old", "2:new"]);
  });
});

/** Returns a hook that makes the given operation on the file fail, with EIO by default. */
function failOn(operation: LogOperation, name?: string, code = "EIO") {
  return (actual: LogOperation, on: string) => {
    if (actual === operation && (name === undefined || on === name)) throw createDiskError(code);
  };
}

describe("when the disk fails", () => {
  it("rolls back a partially written record when the disk is full, and accepts it later", () => {
    const recordBytes = 9 + 6;
    for (let freeBytes = 0; freeBytes < recordBytes; freeBytes++) {
      const files = withRecords("a");
      const { log } = open(files);
      const before = files.getBytes(FIRST);
      files.freeBytes = freeBytes;
      expect(() => log.append(2, toBytes("second")), `room ${freeBytes}`).toThrow(LogWriteError);
      expect(files.getBytes(FIRST), `room ${freeBytes}`).toEqual(before);
      files.freeBytes = 1_000;
      log.append(3, toBytes("third"));
      expect(open(files).records, `room ${freeBytes}`).toEqual(["1:a", "3:third"]);
    }
  });

  it("reports the action, the file and the system error", () => {
    const files = withRecords("a");
    const { log } = open(files);
    files.freeBytes = 0;
    expect(() => log.append(2, toBytes("b"))).toThrow(`cannot write ${FIRST}: ENOSPC: the test's disk says so`);
  });

  it("continues writing after a short write", () => {
    const files = new MemoryLogFiles();
    files.writeBytesMax = 1;
    const { log } = open(files);
    log.append(1, toBytes("piece by piece"));
    log.append(2, toBytes("second"));
    expect(open(files).records).toEqual(["1:piece by piece", "2:second"]);
  });

  it("continues in a new segment if an incomplete record cannot be removed", () => {
    const files = withRecords("a");
    const { log } = open(files);
    files.freeBytes = 4;
    files.before = failOn("truncate", FIRST);
    expect(() => log.append(2, toBytes("lost"))).toThrow(LogWriteError);
    files.freeBytes = 1_000;
    log.append(3, toBytes("c"));
    expect(files.list()).toEqual([FIRST, SECOND]);
    const { records, report } = open(files);
    expect(records).toEqual(["1:a", "3:c"]);
    expect(report.tornBytes).toBe(4);
  });

  it.each<[string, LogOperation]>([
    ["opened", "open"],
    ["written", "write"],
  ])("removes a new segment that cannot be %s and retries with the same number", (_name, operation) => {
    const files = withRecords("a");
    const { log } = open(files);
    files.before = failOn(operation, SECOND);
    expect(() => log.startSegment()).toThrow(`cannot begin ${SECOND}: EIO`);
    expect(files.list()).toEqual([FIRST]);
    files.before = () => {};
    expect(log.startSegment()).toBe(2);
    log.append(2, toBytes("b"));
    expect(open(files).records).toEqual(["1:a", "2:b"]);
  });

  it("overwrites the remains of a new segment whose creation failed", () => {
    const files = withRecords("a");
    const { log } = open(files);
    files.freeBytes = 5;
    files.before = failOn("remove", SECOND);
    expect(() => log.startSegment()).toThrow(LogWriteError);
    expect(files.getBytes(SECOND)).toHaveLength(5);
    files.freeBytes = 1_000;
    log.append(2, toBytes("b"));
    expect(open(files).records).toEqual(["1:a", "2:b"]);
  });

  it("does not reuse a file after a failed sync", () => {
    const files = withRecords("a");
    const { log } = open(files);
    log.append(2, toBytes("b"));
    files.before = failOn("sync", FIRST);
    expect(() => log.sync()).toThrow(`cannot sync ${FIRST}: EIO`);
    files.before = () => {};
    log.append(3, toBytes("c"));
    expect(files.list()).toEqual([FIRST, SECOND]);
    expect(open(files).records).toEqual(["1:a", "2:b", "3:c"]);
  });

  it("closes all files", () => {
    const files = withRecords("a");
    const { log } = open(files);
    files.before = failOn("sync");
    log.append(2, toBytes("b"));
    expect(() => log.close()).toThrow(LogWriteError);
    log.close();
    expect(files.openHandles).toBe(0);
  });
});

describe("segments", () => {
  it("starts a new segment before the limit is exceeded", () => {
    const files = new MemoryLogFiles();
    const limit = SEGMENT_HEADER.length + 2 * (9 + 10);
    const { log } = open(files, { segmentBytesMax: limit });
    for (let i = 0; i < 5; i++) log.append(i, toBytes("0123456789"));
    expect(files.list()).toEqual([FIRST, SECOND, "frames-00000003.log"]);
    expect([...files.files.values()].map((file) => file.bytes.length)).toEqual([limit, limit, 12 + 19]);
    expect(log).toMatchObject({ segment: 3, segmentBytes: 12 + 19, bytes: 2 * limit + 12 + 19 });
    expect(open(files).records).toHaveLength(5);
  });

  it("writes a record larger than the limit to a separate segment", () => {
    const files = new MemoryLogFiles();
    const { log } = open(files, { segmentBytesMax: 50 });
    log.append(1, toBytes("x".repeat(100)));
    log.append(2, toBytes("y"));
    expect(files.list()).toEqual([FIRST, SECOND]);
    expect(open(files).records).toHaveLength(2);
  });

  it("rejects a record that exceeds the record size limit", () => {
    const files = withRecords("a");
    const { log } = open(files);
    expect(() => log.append(2, new Uint8Array(1_001))).toThrow(
      "cannot append to log frames: a record of 1001 bytes exceeds the limit of 1000",
    );
    log.append(3, toBytes("c"));
    expect(open(files).records).toEqual(["1:a", "3:c"]);
  });

  it("deletes older segments on request, but never the current one", () => {
    const files = withRecords("a");
    const { log } = open(files);
    log.startSegment();
    log.append(2, toBytes("b"));
    const third = log.startSegment();
    log.append(3, toBytes("c"));
    log.dropSegmentsBefore(2);
    expect(open(files).records).toEqual(["2:b", "3:c"]);
    log.dropSegmentsBefore(third + 10);
    expect(files.list()).toEqual(["frames-00000003.log"]);
  });

  it("discards the current segment, and reuses its number", () => {
    const files = withRecords("a");
    const { log } = open(files);
    log.startSegment();
    log.append(2, toBytes("half of"));
    log.discardSegment();
    expect(files.list()).toEqual([FIRST]);
    log.append(3, toBytes("c"));
    expect(files.list()).toEqual([FIRST, SECOND]);
    expect(open(files).records).toEqual(["1:a", "3:c"]);
  });

  it("continues after a segment that cannot be discarded", () => {
    const files = withRecords("a");
    const { log } = open(files);
    log.startSegment();
    files.before = failOn("remove", SECOND);
    expect(() => log.discardSegment()).toThrow(`cannot delete ${SECOND}: EIO`);
    log.append(3, toBytes("c"));
    expect(files.list()).toEqual([FIRST, SECOND, "frames-00000003.log"]);
  });

  it("syncs the newer segment before an older one is deleted", () => {
    const files = withRecords("a");
    const { log } = open(files);
    const second = log.startSegment();
    log.append(2, toBytes("b"));
    files.before = failOn("sync", SECOND);
    expect(() => log.dropSegmentsBefore(second)).toThrow(LogWriteError);
    expect(files.list()).toEqual([FIRST, SECOND]);
  });

  it("retries a failed deletion", () => {
    const files = withRecords("a");
    const { log } = open(files);
    const second = log.startSegment();
    files.before = failOn("remove", FIRST, "EPERM");
    expect(() => log.dropSegmentsBefore(second)).toThrow(`cannot delete ${FIRST}: EPERM`);
    files.before = () => {};
    log.dropSegmentsBefore(second);
    expect(files.list()).toEqual([SECOND]);
  });
});

describe("sync", () => {
  it("makes all earlier records survive a power failure", () => {
    const files = new MemoryLogFiles();
    const { log } = open(files);
    log.append(1, toBytes("kept"));
    log.sync();
    log.append(2, toBytes("lost"));
    expect(open(files.afterPowerCut()).records).toEqual(["1:kept"]);
    expect(open(files.afterKill()).records).toEqual(["1:kept", "2:lost"]);
  });

  it("syncs the old segment before starting a new one", () => {
    const files = new MemoryLogFiles();
    const { log } = open(files);
    log.append(1, toBytes("a"));
    log.startSegment();
    expect(open(files.afterPowerCut()).records).toEqual(["1:a"]);
  });

  it("does not access the disk if nothing was appended", () => {
    const files = withRecords("a");
    const { log } = open(files);
    let syncs = 0;
    files.before = (operation) => {
      if (operation === "sync") syncs++;
    };
    log.sync();
    log.append(2, toBytes("b"));
    log.sync();
    log.sync();
    expect(syncs).toBe(1);
  });
});

it("treats use after close as a programming error", () => {
  const { log } = open(new MemoryLogFiles());
  log.close();
  log.close();
  expect(() => log.append(1, toBytes("a"))).toThrow("BUG: log frames was used after it was closed");
});
