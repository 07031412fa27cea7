/** Tests a state directory that belongs to another user. Needs root. */
import { chmodSync, chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { claimStateDir, makeStateDir } from "../../../core/base/state-dir.js";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-state-"));
});
afterEach(() => {
  chmodSync(directory, 0o700);
  rmSync(directory, { recursive: true });
});

describe("claiming the state directory", () => {
  const umask = process.umask();
  afterEach(() => void process.umask(umask));

  test.runIf(process.getuid?.() === 0)(
    "rejects a directory owned by another user, but still lets commands run as root write to it",
    () => {
      chownSync(directory, 65_534, 65_534);
      expect(() => claimStateDir(directory)).toThrow("belongs to user 65534");
      expect(() => makeStateDir(directory)).not.toThrow();
    },
  );
});
