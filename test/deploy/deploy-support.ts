import { readFileSync } from "node:fs";
import { join } from "node:path";

export const UNITS = ["grate-collector.service", "grate-viewer.service"] as const;

/** Reads a file in deploy/. */
export function read(name: string): string {
  return readFileSync(join("deploy", name), "utf8");
}
