import type { ConfigProblem } from "../../../core/base/errors.js";
import { formatPosition } from "../../../core/config/located.js";
import { printNote } from "../terminal.js";

/**
 * Maximum number of warnings to print. Longer lists usually have a single cause, such as a file copied from another
 * site.
 */
const WARNINGS_MAX = 100;

/** Prints up to WARNINGS_MAX configuration warnings to stderr, each with its source location. */
export function printWarnings(warnings: Iterable<ConfigProblem | undefined>): void {
  let count = 0;
  for (const warning of warnings) {
    if (warning === undefined) continue;
    if (++count <= WARNINGS_MAX) printNote(`${formatPosition(warning)}: warning: ${warning.message}`);
  }
  if (count > WARNINGS_MAX) printNote(`grate: ${count - WARNINGS_MAX} more warnings are not shown`);
}
