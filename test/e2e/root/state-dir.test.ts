/** Tests a state directory that belongs to another user. Needs root. */
import { chownSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { claimStateDir, makeStateDir } from "../../../core/base/state-dir.js";
import { createTestDirectory } from "../../core/base/state-dir-support.js";

let directory: string;
beforeEach(() => {
  directory = createTestDirectory();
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
