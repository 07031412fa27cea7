/** Watches the free space for the collector's own files, which no source may be measuring. */
import { type StatsFs, statfsSync } from "node:fs";
import { getErrorMessage } from "../../core/base/errors.js";

const FREE_SHARE_MIN = 0.05;
/** This much space lasts for days, however large the file system is. */
const AMPLE_BYTES = 5e9;
const AMPLE_INODES = 10_000;

type Space = Pick<StatsFs, "bsize" | "blocks" | "bfree" | "bavail" | "files" | "ffree">;

/** Returns one message for each directory whose file system is almost full. */
export function checkFreeSpace(
  directories: readonly string[],
  measure: (path: string) => Space = statfsSync,
): string[] {
  return [...new Set(directories)].flatMap((directory) => {
    try {
      const shortage = describeShortage(measure(directory));
      return shortage === "" ? [] : [`disk space: the file system of ${directory} ${shortage}`];
    } catch (error) {
      return [`disk space: cannot measure ${directory}: ${getErrorMessage(error)}`];
    }
  });
}

function describeShortage({ bsize, blocks, bfree, bavail, files, ffree }: Space): string {
  // As in df, the blocks that are reserved for root do not count.
  const usable = blocks - bfree + bavail;
  if (bavail < FREE_SHARE_MIN * usable && bavail * bsize < AMPLE_BYTES) {
    const percent = Math.ceil((100 * (usable - bavail)) / usable);
    return `is ${percent} % full, with ${Math.floor((bavail * bsize) / 1e6)} MB free`;
  }
  return ffree < Math.min(FREE_SHARE_MIN * files, AMPLE_INODES) ? `has only ${ffree} free inodes` : "";
}
