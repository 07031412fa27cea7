import { join } from "node:path";
import type Database from "better-sqlite3";
import { afterAll, beforeEach, describe, expect, test } from "vitest";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { EVENTS_READ_MAX } from "../../../storage/event-store.js";
import { closeDatabase } from "../../../storage/sqlite/database.js";
import { SqliteEventStore } from "../../../storage/sqlite/event-store.js";
import { openTestDatabase } from "../support/sqlite.js";
import { createTemporaryDirectory } from "../support/temporary.js";

const directory = createTemporaryDirectory();
afterAll(() => directory.remove());

function createEvent(sequence: number, message = `event ${sequence}`): AlertEvent {
  return {
    sequence,
    timeMs: 1_700_000_000_000 + sequence,
    kind: "fired",
    trigger: "cpu-too-hot",
    labels: { cluster: "khab", host: "node1" },
    severity: "critical",
    incident: `e${sequence}`,
    message,
    details: { evidence: "cpu_temp = 85 Celsius", "'; --": "\u0000<b>🐧" },
  };
}
const createEvents = (...sequences: number[]) => sequences.map((sequence) => createEvent(sequence));

let fileNumber = 0;
let file: string;
let db: Database.Database;
let store: SqliteEventStore;
beforeEach(() => {
  if (db?.open) closeDatabase(db);
  file = join(directory.path, `${++fileNumber}.db`);
  db = openTestDatabase(file);
  store = new SqliteEventStore(db, file);
});
afterAll(() => closeDatabase(db));

const readSequenceNumbers = async (query: { limit: number; beforeSequence?: number }) =>
  (await store.read(query)).map(({ sequence }) => sequence);

test("reads an event back exactly as it was appended", async () => {
  await store.append([createEvent(1)]);
  expect(await store.read({ limit: 9 })).toEqual([createEvent(1)]);
});

describe("reading", () => {
  const cases: [name: string, query: { limit: number; beforeSequence?: number }, expected: number[]][] = [
    ["in newest-first order", { limit: 9 }, [5, 4, 3, 2, 1]],
    ["up to a limit", { limit: 2 }, [5, 4]],
    ["before a sequence number", { limit: 2, beforeSequence: 4 }, [3, 2]],
    ["before the first one", { limit: 2, beforeSequence: 1 }, []],
    ["before a future number", { limit: 1, beforeSequence: 99 }, [5]],
    ["for a limit of 0", { limit: 0 }, []],
    ["for a negative limit", { limit: -1 }, []],
    ["for a fractional limit", { limit: 1.5 }, [5]],
    ["for a limit of NaN", { limit: Number.NaN }, []],
    ["for an infinite limit", { limit: Number.POSITIVE_INFINITY }, [5, 4, 3, 2, 1]],
  ];
  test.each(cases)("returns the matching events %s", async (_, query, expected) => {
    await store.append(createEvents(1, 2, 3, 4, 5));
    expect(await readSequenceNumbers(query)).toEqual(expected);
  });

  test("limits the size of a single read", async () => {
    await store.append(createEvents(...Array.from({ length: EVENTS_READ_MAX + 5 }, (_, i) => i)));
    expect((await readSequenceNumbers({ limit: Number.POSITIVE_INFINITY })).length).toBe(EVENTS_READ_MAX);
  });
});

describe("appending", () => {
  test("skips duplicate events", async () => {
    await store.append(createEvents(1, 2));
    await store.append([createEvent(2, "other"), createEvent(3)]);
    expect((await store.read({ limit: 9 })).map(({ message }) => message)).toEqual(["event 3", "event 2", "event 1"]);
  });

  test("accepts events out of order", async () => {
    await store.append(createEvents(3, 1));
    await store.append(createEvents(2));
    expect(await readSequenceNumbers({ limit: 9 })).toEqual([3, 2, 1]);
  });

  test("accepts an empty list", async () => {
    await store.append([]);
    expect(await readSequenceNumbers({ limit: 9 })).toEqual([]);
  });

  test.each([Number.NaN, 1.5, 2 ** 60])("rejects the whole batch if a sequence number is %s", async (bad) => {
    await expect(store.append([createEvent(1), createEvent(bad)])).rejects.toMatchObject({ code: "storage-bad-batch" });
    expect(await readSequenceNumbers({ limit: 9 })).toEqual([]);
  });

  test("deletes the oldest events if there are too many", async () => {
    store = new SqliteEventStore(db, file, 3);
    await store.append(createEvents(1, 2, 3, 4));
    await store.append(createEvents(5));
    expect(await readSequenceNumbers({ limit: 9 })).toEqual([5, 4, 3]);
  });
});

test("rejects all calls after the store is closed", async () => {
  closeDatabase(db);
  await expect(store.append([createEvent(1)])).rejects.toMatchObject({ code: "storage-closed" });
  await expect(store.read({ limit: 1 })).rejects.toMatchObject({ code: "storage-closed" });
});
