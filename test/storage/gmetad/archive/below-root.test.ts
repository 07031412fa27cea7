/** Tests that paths that escape the RRD directory are rejected. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { requireBelow } from "../../../../storage/gmetad/archive/below-root.js";

describe("paths under the RRD root", () => {
  let base: string;
  let root: string;
  beforeAll(() => {
    base = mkdtempSync(join(tmpdir(), "grate-below-root-"));
    root = join(base, "rrds");
    mkdirSync(join(root, "khab", "n1"), { recursive: true });
    mkdirSync(join(base, "rrds-old", "n1"), { recursive: true });
    symlinkSync(root, join(base, "link-to-root"));
    symlinkSync(join(root, "khab"), join(root, "inside"));
    symlinkSync("../rrds-old", join(root, "old"));
    symlinkSync("/nowhere/at/all", join(root, "dangling"));
    symlinkSync("round", join(root, "round"));
  });
  afterAll(() => rmSync(base, { recursive: true, force: true }));

  test.each(["khab/n1", "khab/not-yet", "not/yet", "inside/n1", "khab/..x", "khab/n1/../n2"])("accepts %s", (path) => {
    expect(() => requireBelow(root, `${root}/${path}`, 2)).not.toThrow();
  });

  test("accepts a path when the root is a symbolic link", () => {
    expect(() => requireBelow(join(base, "link-to-root"), join(base, "link-to-root/khab/n1"), 2)).not.toThrow();
  });

  test.each([
    ["..", "it is not inside"],
    ["../rrds-old/n1", "it is not inside"],
    ["khab/../../other", "it is not inside"],
    ["khab", "it is not inside"],
    ["", "it is not inside"],
    ["old/n1", "it resolves to"],
    ["old/not-yet", "it resolves to"],
    ["dangling/n1", "it resolves to"],
    ["round/n1", "cannot resolve"],
  ])("rejects %j", (path, reason) => {
    expect(() => requireBelow(root, `${root}/${path}`, 2)).toThrow(reason);
  });
});
