/**
 * Caches the time range covered by an RRD directory in a small file, because scanning 40,000 RRD files would take
 * minutes. gmetad ignores the cache file.
 */
import { constants, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { getErrorCode, getErrorMessage } from "../../../core/base/errors.js";
import type { Coverage } from "../../../core/model/history/archive.js";
import { StorageError, toDiskErrorCode } from "../../errors.js";

/**
 * Name of the coverage file. It cannot clash with a cluster directory, because those never start with a dot (see
 * file-names.ts).
 */
const COVERAGE_FILE_NAME = ".grate-coverage.json";

/**
 * The file is opened in non-blocking mode, because other users may write to the directory, and a FIFO with this name
 * would block forever.
 */
const READ_FLAGS = constants.O_RDONLY | constants.O_NONBLOCK;
/** Maximum file size, which is more than enough for two timestamps. */
const BYTES_MAX = 1_024;

/**
 * Reads the stored time range. Returns undefined if the file is missing or invalid, in which case the range has to be
 * recomputed.
 */
export function readCoverage(directory: string): Coverage | undefined {
  const path = join(directory, COVERAGE_FILE_NAME);
  try {
    if (statSync(path).size > BYTES_MAX) return undefined;
    const { fromMs, toMs } = JSON.parse(
      readFileSync(path, { encoding: "utf8", flag: READ_FLAGS as unknown as string }),
    );
    return Number.isFinite(fromMs) && fromMs <= toMs ? { fromMs, toMs } : undefined;
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof TypeError || getErrorCode(error) === "ENOENT")
      return undefined;
    throw error;
  }
}

/**
 * Replaces the stored time range atomically.
 * @throws StorageError
 */
export function writeCoverage(directory: string, { fromMs, toMs }: Coverage): void {
  const path = join(directory, COVERAGE_FILE_NAME);
  const temporaryPath = `${path}.new`;
  try {
    rmSync(temporaryPath, { force: true });
    writeFileSync(temporaryPath, `${JSON.stringify({ fromMs, toMs })}\n`, { flag: "wx" });
    renameSync(temporaryPath, path);
  } catch (error) {
    throw new StorageError(
      toDiskErrorCode(error),
      `cannot write the time range of the files to ${path}: ${getErrorMessage(error)}`,
    );
  }
}
