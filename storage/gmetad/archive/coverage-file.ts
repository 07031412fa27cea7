/**
 * Stores the time range covered by a directory of RRD files in a small file next to them, because reading 40,000 files
 * would take minutes. gmetad ignores the file.
 */
import { constants, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { codeOf, messageOf } from "../../../core/base/errors.js";
import type { Coverage } from "../../../core/model/history/archive.js";
import { diskCode, StorageError } from "../../errors.js";

/** Cluster folders never begin with a dot, see file-names.ts. */
const NAME = ".grate-coverage.json";

/** Other users may write to the directory: a FIFO with this name would block forever. */
const READ = constants.O_RDONLY | constants.O_NONBLOCK;
/** More than enough for two times. */
const BYTES_MAX = 1_024;

/** @returns undefined if the file is missing or invalid; the range is then determined again */
export function readCoverage(directory: string): Coverage | undefined {
  const path = join(directory, NAME);
  try {
    if (statSync(path).size > BYTES_MAX) return undefined;
    const { fromMs, toMs } = JSON.parse(readFileSync(path, { encoding: "utf8", flag: READ as unknown as string }));
    return Number.isFinite(fromMs) && fromMs <= toMs ? { fromMs, toMs } : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError || codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
}

/** @throws StorageError */
export function writeCoverage(directory: string, { fromMs, toMs }: Coverage): void {
  const path = join(directory, NAME);
  const temporary = `${path}.new`;
  try {
    rmSync(temporary, { force: true });
    writeFileSync(temporary, `${JSON.stringify({ fromMs, toMs })}\n`, { flag: "wx" });
    renameSync(temporary, path);
  } catch (error) {
    throw new StorageError(diskCode(error), `cannot write the time range of the files to ${path}: ${messageOf(error)}`);
  }
}
