import { describe, expect, test } from "vitest";
import { TransactionReader, TransactionWriter, type TriggerJournal } from "../../../triggers/state/journal.js";
import type { JournalRecord } from "../../../triggers/state/journal-records.js";

type StoredRecord = { type: number; payload: Uint8Array };

function createMemoryJournal(): TriggerJournal & { records: StoredRecord[] } {
  const records: StoredRecord[] = [];
  return {
    records,
    append: (type, payload) => void records.push({ type, payload: payload.slice() }),
    sync: () => {},
    startSegment: () => 1,
    dropSegmentsBefore: () => {},
    close: () => {},
  };
}

/** Checks deep equality. Used instead of toEqual to avoid printing a 600 KB diff on failure. */
function isDeepEqual(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

function read(records: readonly StoredRecord[]): { entries: JournalRecord[]; malformed: number } {
  const entries: JournalRecord[] = [];
  const reader = new TransactionReader((entry) => entries.push(entry));
  for (const { type, payload } of records) reader.push(type, payload);
  return { entries, malformed: reader.malformed };
}

const createRecord = (timeMs: number, id = "a"): JournalRecord => ({
  k: "notification-done",
  id,
  delivered: timeMs > 0,
});
/** Creates a 600 KB transaction, which spans three records of up to 256 KiB each. */
const createLongTransaction = (timeMs: number): JournalRecord[] => [
  createRecord(timeMs, "ü".repeat(300_000)),
  createRecord(timeMs + 1),
];

test("restores transactions completely and in order", () => {
  const journal = createMemoryJournal();
  const writer = new TransactionWriter(journal);
  const all = [[createRecord(1), createRecord(2)], createLongTransaction(3), [createRecord(5, "line\nfeed \u2028 \0")]];
  const bytes = all.map((entries) => writer.write(entries));
  expect(journal.records.map(({ type }) => type)).toEqual([2, 1, 1, 2, 2]);
  expect(bytes[1]).toBeGreaterThan(600_000);
  expect(isDeepEqual(read(journal.records), { entries: all.flat(), malformed: 0 })).toBe(true);
});

test("restores an entry that ends exactly at a record boundary", () => {
  let split = false;
  for (let length = 262_050; length < 262_150; length++) {
    const journal = createMemoryJournal();
    const entries = [createRecord(1, "x".repeat(length)), createRecord(2)];
    new TransactionWriter(journal).write(entries);
    if (!isDeepEqual(read(journal.records).entries, entries)) throw new Error(`at length ${length}`);
    split ||= journal.records.length > 1;
  }
  expect(split).toBe(true);
});

describe("a lost record invalidates only its own transaction", () => {
  const journal = createMemoryJournal();
  const writer = new TransactionWriter(journal);
  for (const entries of [[createRecord(1)], createLongTransaction(2), [createRecord(9)]]) writer.write(entries);

  test.each([
    ["the end of the journal, at every record", [0, 1], [createRecord(1)]],
    ["", [0, 1, 2], [createRecord(1)]],
    ["the first part", [0, 2, 3, 4], [createRecord(1), createRecord(9)]],
    ["a middle part", [0, 1, 3, 4], [createRecord(1), createRecord(9)]],
    ["the last part", [0, 1, 2, 4], [createRecord(1), createRecord(9)]],
    ["the beginning", [2, 3, 4], [createRecord(9)]],
    ["nothing", [0, 1, 2, 3, 4], [createRecord(1), ...createLongTransaction(2), createRecord(9)]],
  ])("when losing %s %j", (_what, kept, expected) => {
    const records = kept.map((index) => journal.records[index] as StoredRecord);
    expect(isDeepEqual(read(records), { entries: expected, malformed: 0 })).toBe(true);
  });

  test("skips a half-written transaction and restores the one that follows it", () => {
    const failing = createMemoryJournal();
    const failingWriter = new TransactionWriter({
      ...failing,
      append: (type, payload) => {
        if (failing.records.length === 2) throw new Error("disk full");
        failing.append(type, payload);
      },
    });
    expect(() => failingWriter.write(createLongTransaction(1))).toThrow("disk full");
    new TransactionWriter(failing).write([createRecord(7)]);
    expect(read(failing.records)).toEqual({ entries: [createRecord(7)], malformed: 0 });
  });
});

test("counts unreadable records", () => {
  const bytes = (text: string) => Uint8Array.from([...new Uint8Array(8), ...Buffer.from(text)]);
  const records = [
    { type: 7, payload: bytes("{}") },
    { type: 2, payload: new Uint8Array(7) },
    { type: 2, payload: bytes('not json\n[]\n{"k":5}\nnull\n{"k":"notification-done","id":"c","delivered":true}\n') },
    { type: 2, payload: bytes('{"k":"notification-done","id":"c","delivered":true}') },
  ];
  expect(read(records)).toEqual({ entries: [createRecord(1, "c"), createRecord(2, "c")], malformed: 6 });
});
