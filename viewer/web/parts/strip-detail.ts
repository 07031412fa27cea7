/** The line below the name of a strip, such as the total that is available. */

import { newestOf } from "../../../core/chart/column.js";
import { formatValue } from "../../../core/chart/units.js";
import type { MetricColumns, StripKind } from "../../chart/strips.js";
import { plural } from "../text/numbers.js";

/** @returns undefined if there is nothing to add */
export function stripDetail({ id, units, whole }: StripKind, columns: MetricColumns): string | undefined {
  const newest = (name: string) => newestOf(columns.get(name));
  const cores = newest("cpu_num");
  const full = newest("part_max_used");
  switch (id) {
    case "cpu":
      return (cores && plural(cores, "core")) || undefined;
    case "load":
      return (cores && "against cores") || undefined;
    case "memory": {
      const total = typeof whole === "string" ? newest(whole) : undefined;
      return (total && `of ${formatValue(total, units)}`) || undefined;
    }
    case "network":
      return "in above, out below";
    case "disk":
      return full === undefined ? undefined : `written; ${formatValue(full, "%")} full`;
    case "temperature":
      return "hottest core";
    default:
      return undefined;
  }
}
