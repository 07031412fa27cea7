import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface TemporaryDirectory {
  readonly path: string;
  remove(): void;
}

/** Creates a temporary directory, and returns its path with a function that removes it. */
export function createTemporaryDirectory(): TemporaryDirectory {
  const path = mkdtempSync(join(tmpdir(), "grate-storage-"));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}
