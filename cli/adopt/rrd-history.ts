/** How much history a directory of gmetad's RRD files holds. Read-only. */
import { type Dirent, readdirSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../core/base/errors.js";
import type { Coverage } from "../../core/model/history/archive.js";
import { SUMMARY_FOLDER } from "../../storage/gmetad/archive/file-names.js";
import { surveyCoverage } from "../../storage/gmetad/archive/survey.js";

export interface RrdHistory {
  /** Clusters with hosts; grids of which only summaries are known do not count. */
  readonly clusters: number;
  /** All hosts with files, including former ones. */
  readonly hosts: number;
  /** undefined if no file contains a sample. */
  readonly coverage: Coverage | undefined;
  /** Why the directory could not be read completely; "" if it could. */
  readonly fault: string;
}

export function rrdHistory(directory: string): RrdHistory {
  let clusters = 0;
  let hosts = 0;
  try {
    for (const cluster of foldersIn(directory)) {
      const count = foldersIn(join(directory, cluster)).length;
      hosts += count;
      clusters += Number(count > 0);
    }
    return { clusters, hosts, coverage: surveyCoverage(directory), fault: "" };
  } catch (error) {
    return { clusters, hosts, coverage: undefined, fault: messageOf(error) };
  }
}

function foldersIn(path: string): string[] {
  return readdirSync(path, { withFileTypes: true })
    .filter((entry: Dirent) => entry.isDirectory() && entry.name !== SUMMARY_FOLDER && !entry.name.startsWith("."))
    .map(({ name }) => name);
}
