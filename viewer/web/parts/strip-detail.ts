import { findNewest } from "../../../core/chart/column.js";
import { formatValue } from "../../../core/chart/units.js";
import type { MetricColumns, StripKind } from "../../chart/strips.js";
import { plural } from "../text/numbers.js";

/** Returns the subtitle shown below a strip's name, such as the total available, or undefined if there is none. */
export function getStripDetail({ id, units, whole }: StripKind, columns: MetricColumns): string | undefined {
  const getLatest = (name: string) => findNewest(columns.get(name));
  const cores = getLatest("cpu_num");
  const fullPercent = getLatest("part_max_used");
  switch (id) {
    case "cpu":
      return (cores && plural(cores, "core")) || undefined;
    case "load":
      return (cores && "relative to core count") || undefined;
    case "memory": {
      const total = typeof whole === "string" ? getLatest(whole) : undefined;
      return (total && `of ${formatValue(total, units)}`) || undefined;
    }
    case "network":
      return "received above, sent below";
    case "disk":
      return fullPercent === undefined ? undefined : `written; ${formatValue(fullPercent, "%")} full`;
    case "temperature":
      return "hottest core";
    default:
      return undefined;
  }
}
