/** Formats history entries and trigger conditions for the alerts page. */
import { formatValue } from "../../../../core/chart/units.js";
import { parseSimpleComparison } from "../../../../core/model/alerts/comparison.js";
import { formatDuration } from "../../../../core/model/util/duration.js";
import type { HistoryEntry } from "../../../api/incidents.js";
import { shortenHosts } from "../../text/shown-hosts.js";

/** Formats the details of a history entry, which are shown after its kind. */
export function formatEntry({ kind, count, place, message, details }: HistoryEntry): string {
  if (count > 1) return shortenHosts(place);
  const { evidence = "", lasted = "", description = "", receiver = "", recipients = "" } = details;
  const { error = "", command = "", reason = "", by = "", note = "", exitCode, timedOut, durationMs } = details;
  switch (kind) {
    case "fired":
      return [evidence || message, description].filter(Boolean).join(": ");
    case "resolved":
    case "expired":
      return [lasted && `after ${lasted}`, evidence || reason].filter(Boolean).join(": ");
    case "notification-sent":
      return recipients === "" || recipients === receiver ? receiver : `${receiver} (${recipients})`;
    case "notification-failed":
      return `${receiver}: ${error}`;
    case "command-started":
      return command;
    case "command-finished": {
      const outcome = timedOut === "true" ? "timed out" : exitCode === undefined ? error : `exit code ${exitCode}`;
      return `${command}, ${outcome}, after ${formatDuration(Number(durationMs) || 0)}`;
    }
    case "command-rejected":
      return `${command}: ${reason}`;
    case "acknowledged":
      if (details["ended"] !== undefined) return message;
      return note === "" ? by : `${by}: ${note}`;
    case "noted":
      return `${by}: ${details["text"] ?? ""}`;
    default:
      return message;
  }
}

/**
 * Formats a condition, such as "cpu_temp over 90 °C", appending " …" if only part of the condition is shown. A
 * condition that is not a comparison is returned as PromQL.
 * @param units the units of the condition's metric
 */
export function formatCondition(condition: string, units: string): string {
  const comparison = parseSimpleComparison(condition);
  if (comparison === undefined) return condition;
  const { metric, direction, limit, isPartial: isPart } = comparison;
  if (metric === "up" && direction === "at" && limit === 0) return "down";
  const text = `${metric} ${direction} ${formatValue(limit, units)}`;
  return isPart ? `${text} …` : text;
}
