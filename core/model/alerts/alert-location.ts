/** Builds a description of an alert's subject from its labels. */

import { foldHostGroups } from "../hosts/host-list.js";
import type { Alert, AlertLabels } from "./alert.js";

/**
 * Labels that identify parts of a host. Other labels are properties of the host, such as its rack or team, and are
 * omitted.
 */
const HOST_PART_LABELS = new Set([
  "core",
  "cpu",
  "device",
  "disk",
  "exporter_port",
  "gpu",
  "interface",
  "mount",
  "port",
]);

/**
 * Formats the subject of an alert: "node3", "node3, disk sda", "rack r1", "source ganglia", "cluster khab". Names are
 * not escaped.
 */
export function formatAlertSubject(labels: AlertLabels): string {
  const { host, cluster, ...others } = labels;
  const shown = Object.entries(others).filter(([name]) => host === undefined || HOST_PART_LABELS.has(name));
  const rest = shown.map(([name, value]) => `${name} ${value}`);
  if (host !== undefined) return [host, ...rest].join(", ");
  if (rest.length > 0) return rest.join(", ");
  return cluster === undefined ? "everything" : `cluster ${cluster}`;
}

/** Folds printable subjects into a list with ranges, such as "node[01-04]" or "node1, disk sda; node1, disk sdb". */
export function foldSubjects(subjects: readonly string[]): string {
  const parts = foldHostGroups(subjects);
  // A subject with several labels contains a comma.
  return parts.join(parts.some((part) => part.includes(", ")) ? "; " : ",");
}

/** Formats the subject with its cluster, as in "node3 (khab)", unless the subject is the cluster itself. */
export function formatAlertLocation(labels: AlertLabels): string {
  return withCluster(formatAlertSubject(labels), labels["cluster"]);
}

/** Appends the cluster name in parentheses, unless it is empty or the subject is the cluster itself. */
export function withCluster(subject: string, cluster = ""): string {
  return cluster === "" || subject === `cluster ${cluster}` ? subject : `${subject} (${cluster})`;
}

/**
 * Returns the labels for receivers, routes and Prometheus clients. Labels added by the trigger override those of the
 * series, and an empty value removes the label.
 */
export function mergeAlertLabels({ labels, added }: Pick<Alert, "labels" | "added">): AlertLabels {
  if (added === undefined) return labels;
  return Object.fromEntries(Object.entries({ ...labels, ...added }).filter(([, value]) => value !== ""));
}

/**
 * Returns an alert's labels in Prometheus format. Several Prometheus rules may share a name, but triggers may not, so
 * the rule's name is stored in a label.
 */
export function toPrometheusLabels(alert: Pick<Alert, "trigger" | "severity" | "labels" | "added">): AlertLabels {
  const { trigger, severity, added } = alert;
  return { ...mergeAlertLabels(alert), alertname: added?.["alertname"] ?? trigger, severity };
}

/**
 * Host labels that come from a scheduler. They are not part of a host's identity, because a host can move between
 * partitions. Metrics never use these label names.
 */
export const SCHEDULER_LABELS: ReadonlySet<string> = new Set(["partition", "features"]);

/** Returns the cluster and host that an alert is about; each is "" if the label is missing. */
export const getAlertHost = ({ cluster = "", host = "" }: AlertLabels) => ({ cluster, host });

/** Returns a key that identifies a host. It is unambiguous because names never contain NUL. */
export const hostKey = ({ cluster = "", host = "" }: { readonly cluster?: string; readonly host?: string }) =>
  `${cluster}\0${host}`;

/** Returns a key that is equal for two alerts if and only if they have the same subject. */
export function alertKey(labels: AlertLabels): string {
  const hasHost = labels["host"] !== undefined;
  const distinguishing = Object.entries(labels).filter(([name]) => !(hasHost && SCHEDULER_LABELS.has(name)));
  return JSON.stringify(distinguishing.sort(([a], [b]) => (a < b ? -1 : 1)));
}
