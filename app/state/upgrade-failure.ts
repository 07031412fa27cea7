import { existsSync, readFileSync } from "node:fs";

/**
 * Returns a message about a failed package upgrade, or an empty list if the last upgrade succeeded or Grate was not
 * installed from a package. scripts/release/package/activate writes the reason to a file and removes the file later.
 */
export function readUpgradeFailure(file = process.env["GRATE_UPGRADE_FAILURE"]): string[] {
  if (!file || !existsSync(file)) return [];
  let reason = "";
  try {
    reason = readFileSync(file, "utf8").trim();
  } catch {
    // The file's existence is enough to report the failure.
  }
  // The file is empty if the disk was full.
  return [`upgrade failed: ${reason || "see the output of the package manager"}`];
}
