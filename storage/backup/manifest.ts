/**
 * The contents of a backup: a directory with the history, frames that were not archived yet, the trigger journal, the
 * viewer's token, the configuration files with their full paths, and a list of all files.
 *
 *   BACKUP/backup.json history.db frames/*.log triggers/*.log viewer.token configuration/etc/grate/grate.yaml
 *
 * It omits the control token (which gives full access), sessions and tokens (which may be revoked later), locks, and
 * state.json (whose contents Grate rediscovers).
 */
import { closeSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { openRegularFile } from "../../core/base/directory-owner.js";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";

export const MANIFEST_FILE = "backup.json";
export const HISTORY_FILE = "history.db";

/** Directories that are copied unchanged; see core/record-log/RECORD-LOG.md. */
export const LOG_DIRECTORIES = ["frames", "triggers"] as const;

/**
 * The viewer's token, which only grants access to public data. It is restored if the state directory has none, so that
 * viewers on other machines keep working.
 */
export const VIEWER_TOKEN = "viewer.token";

/** The directory that holds the configuration files. They are included for reference only and are not restored. */
export const CONFIGURATION_DIRECTORY = "configuration";

const FORMAT = 1;

/** Matches the files of a backup. Earlier versions included people.sqlite, which is never restored. */
const PATH =
  /^(?:history\.db|people\.sqlite|viewer\.token|(?:frames|triggers)\/[\w.-]+|configuration(?:\/(?!\.\.?(?:\/|$))[^/\0]+)+)$/;

const manifestSchema = z.object({
  format: z.number().int(),
  /** Creation time, in ISO 8601 format. */
  madeAt: z.string(),
  /** Schema version of the history. */
  schemaVersion: z.number().int(),
  /** File sizes by path within the backup. */
  files: z.record(z.string().regex(PATH), z.number().int().nonnegative()),
});

export type Manifest = z.output<typeof manifestSchema>;

/** Serializes a manifest as JSON, adding the current format number. */
export function formatManifest(manifest: Omit<Manifest, "format">): string {
  return `${JSON.stringify({ format: FORMAT, ...manifest }, null, 2)}\n`;
}

/**
 * Reads and validates the manifest of a backup.
 * @throws GrateError if there is no backup, or it is incomplete or has a different format
 */
export function readManifest(directory: string): Manifest {
  const path = join(directory, MANIFEST_FILE);
  let manifest: Manifest;
  try {
    manifest = manifestSchema.parse(JSON.parse(readText(path)));
  } catch (error) {
    const reason = error instanceof z.ZodError ? "it is not a backup manifest" : getErrorMessage(error);
    throw new GrateError(`cannot read ${path}: ${reason}; expected a directory written by grate backup`);
  }
  if (manifest.format !== FORMAT) {
    throw new GrateError(
      `${directory} is a backup in format ${manifest.format}, but this program reads format ${FORMAT}: use the version that created it`,
    );
  }
  return manifest;
}

/** Matches the files that a backup has besides those in its manifest. SQLite creates them when it opens the history. */
const UNLISTED_PATH = /^(?:backup\.json|history\.db-(?:wal|shm|journal))$/;

/**
 * Explains why a directory must not be deleted. Returns undefined if it holds nothing but a backup's own files.
 * @param isPartial whether the backup was never completed, and therefore has no manifest
 */
export function findObstacleToDeletion(directory: string, isPartial = false): string | undefined {
  try {
    if (!lstatSync(directory).isDirectory()) return "it is not a directory";
    if (readdirSync(directory).length === 0) return undefined;
    const listed = isPartial ? undefined : readManifest(directory).files;
    const isOurs = (name: string) =>
      UNLISTED_PATH.test(name) || (listed === undefined ? PATH.test(name) : Object.hasOwn(listed, name));
    for (const name of listFiles(directory)) if (!isOurs(name)) return `${name} is not part of the backup`;
    return undefined;
  } catch {
    return "it is not a backup";
  }
}

/** Lists everything but directories, by relative path and without following links. */
function* listFiles(root: string, directory = ""): Generator<string> {
  for (const entry of readdirSync(join(root, directory), { withFileTypes: true })) {
    const name = join(directory, entry.name);
    if (entry.isDirectory()) yield* listFiles(root, name);
    else yield name;
  }
}

function readText(path: string): string {
  const descriptor = openRegularFile(path);
  try {
    return readFileSync(descriptor, "utf8");
  } finally {
    closeSync(descriptor);
  }
}
