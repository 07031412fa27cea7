/** Alerts about the collector itself. Nothing may silence them, because they report that monitoring is failing. */
import type { AlertLabels } from "./alert.js";

/** The label of the series that describe the collector's health. */
export const COLLECTOR_LABEL = "collector";

export const UNSILENCEABLE_MESSAGE = "alerts about the collector itself cannot be silenced";

/** Whether an alert is about the collector. An exporter's series may have a label of that name, but it has a host too. */
export function isAboutCollector(labels: AlertLabels): boolean {
  return labels[COLLECTOR_LABEL] !== undefined && labels["host"] === undefined;
}
