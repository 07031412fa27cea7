/**
 * The contents of a backup: a directory with the history, frames that were not archived yet, the triggers' journal, access data
 * of scripts and viewers, the configuration files with their full paths, and a list of all files.
 *
 *   BACKUP/backup.json history.db frames/*.log triggers/*.log people.sqlite viewer.token configuration/etc/grate/grate.yaml
 *
 * Not included: the control token, which gives full access, locks, and state.json, whose contents Grate learns again.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { GrateError, messageOf } from "../../core/base/errors.js";

export const MANIFEST = "backup.json";
export const HISTORY = "history.db";

/** Directories that are copied unchanged, see core/record-log/RECORD-LOG.md. */
export const LOGS = ["frames", "triggers"] as const;

/**
 * Restored too, because scripts and viewers on other machines have the matching tokens. Neither helps a thief: the first has
 * only hashes of tokens, and the second permits only what everybody may read.
 */
export const PEOPLE = "people.sqlite";
export const VIEWER_TOKEN = "viewer.token";

/** Directory of the configuration files. They are for reference; restore does not copy them back. */
export const CONFIGURATION = "configuration";

const FORMAT = 1;

const PATH =
  /^(?:history\.db|people\.sqlite|viewer\.token|(?:frames|triggers)\/[\w.-]+|configuration(?:\/(?!\.\.?(?:\/|$))[^/\0]+)+)$/;

const manifestSchema = z.object({
  format: z.number().int(),
  /** ISO 8601. */
  madeAt: z.string(),
  /** Schema version of the history. */
  schemaVersion: z.number().int(),
  /** File sizes by path within the backup. */
  files: z.record(z.string().regex(PATH), z.number().int().nonnegative()),
});

export type Manifest = z.output<typeof manifestSchema>;

export function manifestText(manifest: Omit<Manifest, "format">): string {
  return `${JSON.stringify({ format: FORMAT, ...manifest }, null, 2)}\n`;
}

/** @throws GrateError if there is no backup, or it is incomplete or of a later version */
export function readManifest(directory: string): Manifest {
  const path = join(directory, MANIFEST);
  let manifest: Manifest;
  try {
    manifest = manifestSchema.parse(JSON.parse(readFileSync(path, "utf8")));
  } catch (error) {
    const reason = error instanceof z.ZodError ? "it is not the list of a backup" : messageOf(error);
    throw new GrateError(`cannot read ${path}: ${reason}; expected a directory written by grate backup`);
  }
  if (manifest.format !== FORMAT) {
    throw new GrateError(
      `${directory} is a backup of format ${manifest.format}, this program reads format ${FORMAT}: use the one that made it`,
    );
  }
  return manifest;
}
