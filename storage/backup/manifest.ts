/**
 * The contents of a backup: a directory with the history, frames that were not archived yet, the trigger journal, the credentials
 * of scripts and viewers, the configuration files with their full paths, and a list of all files.
 *
 *   BACKUP/backup.json history.db frames/*.log triggers/*.log people.sqlite viewer.token configuration/etc/grate/grate.yaml
 *
 * It omits the control token (which gives full access), locks, and state.json (whose contents Grate rediscovers).
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";

export const MANIFEST_FILE = "backup.json";
export const HISTORY_FILE = "history.db";

/** Directories that are copied unchanged; see core/record-log/RECORD-LOG.md. */
export const LOG_DIRECTORIES = ["frames", "triggers"] as const;

/**
 * The credentials database. It is restored along with the viewer token, so that scripts and viewers on other machines
 * keep working. Neither file is useful to an attacker: the database contains only token hashes, and the viewer token
 * only grants access to public data.
 */
export const CREDENTIALS_FILE = "people.sqlite";
export const VIEWER_TOKEN = "viewer.token";

/** The directory that holds the configuration files. They are included for reference only and are not restored. */
export const CONFIGURATION_DIRECTORY = "configuration";

const FORMAT = 1;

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
    manifest = manifestSchema.parse(JSON.parse(readFileSync(path, "utf8")));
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
