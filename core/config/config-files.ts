/** File access for the configuration loader. Tests substitute an in-memory implementation. */
import { closeSync, openSync, readdirSync, readSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { compileGlobs, hasWildcard } from "./glob.js";

export interface ConfigFiles {
  /**
   * Returns the contents of a file, truncated to bytesMax bytes.
   * @throws a system error with a code
   */
  read(path: string, bytesMax: number): Uint8Array;
  /**
   * Returns the names in a directory, in any order.
   * @throws a system error with a code
   */
  list(directory: string): readonly string[];
}

export const nodeConfigFiles: ConfigFiles = Object.freeze({
  read(path: string, bytesMax: number): Uint8Array {
    const file = openSync(path, "r");
    try {
      // Read in a loop, because /dev/stdin and files in /proc do not report a size.
      const chunks: Uint8Array[] = [];
      let length = 0;
      while (length < bytesMax) {
        const chunk = new Uint8Array(Math.min(65_536, bytesMax - length));
        const count = readSync(file, chunk);
        if (count === 0) break;
        chunks.push(chunk.subarray(0, count));
        length += count;
      }
      return Buffer.concat(chunks);
    } finally {
      closeSync(file);
    }
  },
  list: (directory: string): readonly string[] => readdirSync(directory),
});

/**
 * Expands a glob pattern to file paths. Wildcards do not match slashes or a leading dot.
 * @param base directory for relative patterns
 * @param list returns the names in a directory; throws if it does not exist
 * @returns sorted paths; a pattern without wildcards is returned unchanged, even if the file does not exist
 */
export function expandGlob(base: string, pattern: string, list: (directory: string) => readonly string[]): string[] {
  const segments = pattern.split("/").filter((segment) => segment !== "");
  let paths = [isAbsolute(pattern) ? "/" : base];
  for (const segment of segments) {
    if (!hasWildcard(segment)) {
      paths = paths.map((path) => join(path, segment));
      continue;
    }
    const matches = compileGlobs([segment]);
    const isIncluded = (name: string) => matches(name) && (segment.startsWith(".") || !name.startsWith("."));
    paths = paths.flatMap((path) => {
      const names = list(path).filter(isIncluded).sort();
      return names.map((name) => join(path, name));
    });
  }
  return paths;
}
