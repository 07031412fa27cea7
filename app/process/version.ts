/** The version of this program, from the package that it came in. */
import { readFileSync } from "node:fs";

/** The relative path is the same from dist/cli as from cli/services. */
const PACKAGE = new URL("../../package.json", import.meta.url);

export function readVersion(): string {
  return JSON.parse(readFileSync(PACKAGE, "utf8")).version;
}
