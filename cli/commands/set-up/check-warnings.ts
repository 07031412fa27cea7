/** Warnings about a configuration, each with its place. */
import type { ConfigFault } from "../../../core/base/errors.js";
import { formatPlace } from "../../../core/config/located.js";

/** Longer lists usually have one cause, such as the file of another site. */
const WARNINGS_MAX = 100;

export function printWarnings(warnings: Iterable<ConfigFault | undefined>): void {
  let count = 0;
  for (const warning of warnings) {
    if (warning === undefined) continue;
    if (++count <= WARNINGS_MAX) process.stderr.write(`${formatPlace(warning)}: warning: ${warning.message}\n`);
  }
  if (count > WARNINGS_MAX) process.stderr.write(`grate: ${count - WARNINGS_MAX} more warnings are not shown\n`);
}
