/** Descriptions of the active triggers, for pages and Prometheus clients. */
import type { AlertLabels, Severity } from "./alert.js";

export interface TriggerInfo {
  readonly name: string;
  readonly severity: Severity;
  /** The PromQL condition as configured. It contains $limit if the limit varies by host. */
  readonly condition: string;
  /** Condition that resolves an alert; "" if it resolves when `condition` no longer holds. */
  readonly recover: string;
  /** How long the condition must hold, ms. */
  readonly forMs: number;
  /** Name of the rule group in the rule file; only set for rules. */
  readonly group?: string;
  /** A URL, or the path of a built-in runbook. */
  readonly runbook?: string;
  /** The series closest to the limit; absent if not requested, or if the condition has no single limit. */
  readonly nearest?: NearestToLimit;
}

/** The series closest to the limit of a trigger's condition. */
export interface NearestToLimit {
  /** The PromQL expression that is compared with the limit, as configured. */
  readonly measure: string;
  /** Unit of the metric; "" for calculated values. */
  readonly units: string;
  readonly value: number;
  readonly limit: number;
  /** Progress towards the limit as a fraction; 1 means that the limit has been reached. */
  readonly share: number;
  readonly labels: AlertLabels;
}

/** A recording rule. */
export interface RecordingInfo {
  /** Name of the metric that the rule writes. */
  readonly name: string;
  /** The PromQL expression to record. */
  readonly expression: string;
  readonly group: string;
  readonly intervalMs: number;
  /** Additional labels. */
  readonly labels: AlertLabels;
}

export interface TriggerList {
  readonly triggers: readonly TriggerInfo[];
  /** Number of configured notification receivers. If it is 0, nobody is notified of alerts. */
  readonly receivers: number;
  /** The recording rules; absent if there are none. */
  readonly recordings?: readonly RecordingInfo[];
}
