/** Reports that a package could not be upgraded. scripts/release/package/activate writes the reason to a file, and removes it later. */
import { existsSync, readFileSync } from "node:fs";

/** @returns one line, or none if the last upgrade succeeded or this program is not from a package */
export function upgradeFailure(file = process.env["GRATE_UPGRADE_FAILURE"]): string[] {
  if (!file || !existsSync(file)) return [];
  let reason = "";
  try {
    reason = readFileSync(file, "utf8").trim();
  } catch {
    // The existence of the file is the report.
  }
  // On a full disk, the file is empty.
  return [`upgrade failed: ${reason || "see the output of the package manager"}`];
}
