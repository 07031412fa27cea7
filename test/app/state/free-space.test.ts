import { expect, test } from "vitest";
import { checkFreeSpace } from "../../../app/state/free-space.js";

const HALF_FULL = { bsize: 1e6, blocks: 1_000, bfree: 500, bavail: 500, files: 1_000, ffree: 500 };

test.each<[what: string, space: object, shortage: string[]]>([
  ["half full", {}, []],
  ["almost full", { bfree: 20, bavail: 20 }, ["is 98 % full, with 20 MB free"]],
  ["full except for root's reserve", { bfree: 50, bavail: 0 }, ["is 100 % full, with 0 MB free"]],
  ["almost full but huge", { blocks: 1e7, bfree: 2e5, bavail: 2e5 }, []],
  ["out of inodes", { ffree: 3 }, ["has only 3 free inodes"]],
  ["without a limit on inodes", { files: 0, ffree: 0 }, []],
])("checks a file system that is %s", (_what, space, shortage) => {
  expect(checkFreeSpace(["/state", "/state"], () => ({ ...HALF_FULL, ...space }))).toEqual(
    shortage.map((text) => `disk space: the file system of /state ${text}`),
  );
});

test("reports a directory that cannot be measured", () => {
  expect(checkFreeSpace(["/no/such/directory"])).toEqual([
    expect.stringContaining("cannot measure /no/such/directory"),
  ]);
});
