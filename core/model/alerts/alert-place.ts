/** Describes what an alert is about, as text made from its labels. */
import type { Alert, AlertLabels } from "./alert.js";

/** Labels for parts of a host. Other labels are properties of the host, such as its rack or team, and are omitted. */
const PARTS = new Set(["core", "cpu", "device", "disk", "exporter_port", "gpu", "interface", "mount", "port"]);

/** @returns "node3", "node3, disk sda", "rack r1", "source ganglia", "cluster khab"; names are not escaped */
export function subjectOf(labels: AlertLabels): string {
  const { host, cluster, ...others } = labels;
  const shown = Object.entries(others).filter(([name]) => host === undefined || PARTS.has(name));
  const rest = shown.map(([name, value]) => `${name} ${value}`);
  if (host !== undefined) return [host, ...rest].join(", ");
  if (rest.length > 0) return rest.join(", ");
  return cluster === undefined ? "everything" : `cluster ${cluster}`;
}

/** @returns the subject with its cluster, "node3 (khab)", unless it is the cluster itself */
export function placeOf(labels: AlertLabels): string {
  return withCluster(subjectOf(labels), labels["cluster"]);
}

export function withCluster(place: string, cluster = ""): string {
  return cluster === "" || place === `cluster ${cluster}` ? place : `${place} (${cluster})`;
}

/**
 * The labels for receivers, routes and clients of Prometheus: labels added by the trigger replace those of the series, and an
 * empty one removes the label.
 */
export function allLabels({ labels, added }: Pick<Alert, "labels" | "added">): AlertLabels {
  if (added === undefined) return labels;
  return Object.fromEntries(Object.entries({ ...labels, ...added }).filter(([, value]) => value !== ""));
}

/** In Prometheus format. Several of its rules may have the same name, which triggers may not, so it is stored in a label. */
export function prometheusLabels(alert: Pick<Alert, "trigger" | "severity" | "labels" | "added">): AlertLabels {
  const { trigger, severity, added } = alert;
  return { ...allLabels(alert), alertname: added?.["alertname"] ?? trigger, severity };
}

/**
 * Host labels that come from a scheduler. A host that moves to another partition stays the same. Metrics never use these names.
 */
export const SCHEDULER_LABELS: ReadonlySet<string> = new Set(["partition", "features"]);

/** @returns the host that an alert is about */
export const hostOf = ({ cluster = "", host = "" }: AlertLabels) => ({ cluster, host });

/** Identifies a host, because names never contain NUL. */
export const hostKey = ({ cluster = "", host = "" }: { readonly cluster?: string; readonly host?: string }) =>
  `${cluster}\0${host}`;

/** Equal if and only if both alerts are about the same thing. */
export function alertKey(labels: AlertLabels): string {
  const isOfHost = labels["host"] !== undefined;
  const distinguishing = Object.entries(labels).filter(([name]) => !(isOfHost && SCHEDULER_LABELS.has(name)));
  return JSON.stringify(distinguishing.sort(([a], [b]) => (a < b ? -1 : 1)));
}
