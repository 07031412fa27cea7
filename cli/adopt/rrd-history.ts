import { type Dirent, readdirSync } from "node:fs";
import { join } from "node:path";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Coverage } from "../../core/model/history/archive.js";
import { SUMMARY_DIRECTORY } from "../../storage/gmetad/archive/file-names.js";
import { surveyCoverage } from "../../storage/gmetad/archive/survey.js";

export interface RrdHistory {
  /** Number of clusters with hosts; summary-only grids do not count. */
  readonly clusters: number;
  /** Number of hosts that have RRD files, including hosts that no longer exist. */
  readonly hosts: number;
  /** The time range covered by the files; undefined if no file contains a sample. */
  readonly coverage: Coverage | undefined;
  /** The reason the directory could not be read completely, or "" on success. */
  readonly error: string;
}

/** Measures how much history is stored in a gmetad RRD directory, without modifying it. */
export function surveyRrdHistory(directory: string): RrdHistory {
  let clusters = 0;
  let hosts = 0;
  try {
    for (const cluster of listSubdirectories(directory)) {
      const count = listSubdirectories(join(directory, cluster)).length;
      hosts += count;
      clusters += Number(count > 0);
    }
    return { clusters, hosts, coverage: surveyCoverage(directory), error: "" };
  } catch (error) {
    return { clusters, hosts, coverage: undefined, error: getErrorMessage(error) };
  }
}

function listSubdirectories(path: string): string[] {
  return readdirSync(path, { withFileTypes: true })
    .filter((entry: Dirent) => entry.isDirectory() && entry.name !== SUMMARY_DIRECTORY && !entry.name.startsWith("."))
    .map(({ name }) => name);
}
