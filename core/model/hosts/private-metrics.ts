/** Which metrics are private. Everything that hosts report is public, as in Ganglia, apart from the usage by jobs. */

import { JOB_USAGE_METRIC } from "../jobs/job-usage.js";
import type { ValueKind } from "./metric.js";
import { isOwnMetric } from "./own-metrics.js";

/**
 * Whether a metric is private. All of Grate's own text series are, because they quote errors. Only the collector's parts
 * read a private metric; it is neither stored nor served.
 */
export function isPrivateMetric({ name, kind }: { readonly name: string; readonly kind: ValueKind }): boolean {
  return kind === "text" && (name === JOB_USAGE_METRIC || isOwnMetric(name));
}
