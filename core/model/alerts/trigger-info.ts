/** Active triggers, for pages and clients of Prometheus. */
import type { AlertLabels, Severity } from "./alert.js";

export interface TriggerInfo {
  readonly name: string;
  readonly severity: Severity;
  /** PromQL as configured, with $limit if hosts have different limits. */
  readonly condition: string;
  /** Condition that ends an alert; "" if it ends when `condition` no longer holds. */
  readonly recover: string;
  /** How long the condition must hold, ms. */
  readonly forMs: number;
  /** Name of the rule's group in its file; only for rules. */
  readonly group?: string;
  /** Instructions: an address, or the path of an included page. */
  readonly runbook?: string;
  /** Absent if not requested, or if the condition has no single limit. */
  readonly nearest?: NearestToLimit;
}

/** The series closest to the limit of a trigger's condition. */
export interface NearestToLimit {
  /** The expression that is compared with the limit, PromQL as configured. */
  readonly measure: string;
  /** Unit of the metric; "" for calculated values. */
  readonly units: string;
  readonly value: number;
  readonly limit: number;
  /** Progress towards the limit, from 0; 1 when it is reached. */
  readonly share: number;
  readonly labels: AlertLabels;
}

/** A recording rule. */
export interface RecordingInfo {
  /** Name of the metric that it writes. */
  readonly name: string;
  /** PromQL. */
  readonly expression: string;
  readonly group: string;
  readonly intervalMs: number;
  /** Additional labels. */
  readonly labels: AlertLabels;
}

export interface TriggerList {
  readonly triggers: readonly TriggerInfo[];
  /** Number of configured receivers of notifications; without any, nobody is notified of alerts. */
  readonly receivers: number;
  /** Absent if there are none. */
  readonly recordings?: readonly RecordingInfo[];
}
