import { describe, expect, test } from "vitest";
import { DAY_MS } from "../../core/model/util/duration.js";
import { getSpillIntervalMs, storageSchema } from "../../storage/config.js";

describe("valid configurations", () => {
  const cases: [name: string, input: unknown, file: string, keep: number | undefined][] = [
    ["no configuration", undefined, "history.db", undefined],
    ["an empty map", {}, "history.db", undefined],
    ["an empty store", { sqlite: {} }, "history.db", undefined],
    ["a file", { sqlite: { file: "/var/lib/grate/h.db" } }, "/var/lib/grate/h.db", undefined],
    ["recorded documents", { xml: { every: "30s", keep: "30d", size: "1G" } }, "history.db", undefined],
    ["a size", { sqlite: { "size-limit": "20G" } }, "history.db", undefined],
    ["an age", { sqlite: { keep: "400d" } }, "history.db", 400 * DAY_MS],
  ];
  test.each(cases)("accepts %s", (_, input, file, keep) => {
    const { sqlite } = storageSchema.parse(input);
    expect([sqlite.file, sqlite.keep]).toEqual([file, keep]);
  });
});

describe("invalid configurations", () => {
  const cases: [name: string, input: unknown, expectedText: string][] = [
    ["an unknown store", { oracle: {} }, "oracle"],
    ["an unknown key", { sqlite: { path: "x" } }, "path"],
    ["an empty file name", { sqlite: { file: "" } }, "expected a file path"],
    ["a file name with a NUL", { sqlite: { file: "a\0b" } }, "expected a file path"],
    ["a number as a file name", { sqlite: { file: 7 } }, "expected string"],
    ["an invalid age", { sqlite: { keep: "long" } }, "expected a duration"],
    ["an age shorter than an hour", { sqlite: { keep: "59m" } }, "out of range"],
    ["an invalid size", { sqlite: { "size-limit": "much" } }, "not a size"],
    ["a size smaller than the newest samples", { sqlite: { "size-limit": "63M" } }, "at least 64M"],
    ["null as a store", { sqlite: null }, "expected object"],
    ["documents recorded too often", { xml: { every: "500ms" } }, "out of range"],
    ["too little space for documents", { xml: { size: "1k" } }, "at least 1M"],
    ["a remote store without an address", { remote: {} }, "write"],
  ];
  test.each(cases)("rejects %s", (_, input, expectedText) => {
    expect(storageSchema.safeParse(input).error?.message).toContain(expectedText);
  });
});

test.each<[name: string, rrd: unknown, waitMs: number]>([
  ["ten minutes without RRD files", undefined, 600_000],
  ["ten minutes by default", {}, 600_000],
  ["one step less than `every`, so that files are written every minute", { every: "1m" }, 45_000],
  ["less than one step, so that files are written on every poll", { every: "1m", step: "1m" }, 30_000],
  ["ten minutes if `every` is longer than that", { every: "1h" }, 600_000],
  ["ten minutes in read mode", { mode: "read", every: "1m" }, 600_000],
])("the spill interval is %s", (_, rrd, waitMs) => {
  expect(getSpillIntervalMs(600_000, storageSchema.parse({ rrd }))).toBe(waitMs);
});
