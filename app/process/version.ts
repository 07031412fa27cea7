import { readFileSync } from "node:fs";

/** Location of package.json. The relative path is the same from dist/cli as from cli/services. */
const PACKAGE_JSON_URL = new URL("../../package.json", import.meta.url);

/** Reads Grate's version from package.json. */
export function readVersion(): string {
  return JSON.parse(readFileSync(PACKAGE_JSON_URL, "utf8")).version;
}
