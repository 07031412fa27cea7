import { chmodSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";

const DIRECTORY_MODE = 0o755;

/**
 * Creates a directory and any missing parents. New directories are world-readable regardless of the umask, so that
 * ganglia-web and rrdtool can read them.
 * @throws system errors
 */
export function createReadableDirectory(path: string): void {
  const first = mkdirSync(path, { recursive: true, mode: DIRECTORY_MODE });
  if (first === undefined) return;
  for (let created = path; created.length >= first.length; created = dirname(created))
    chmodSync(created, DIRECTORY_MODE);
}
