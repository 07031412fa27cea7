/**
 * Describes how a time range differs from the preceding period and from the same hours on earlier days. These are only
 * measurements and do not imply causation. The rules are in docs/internals/core.md.
 */
import type { JobRecord } from "../jobs/scheduler.js";

/**
 * The baselines that a range can be compared with: the preceding period (twice as long as the range), or the same time
 * a day or a week earlier.
 */
export const COMPARISONS = ["before", "yesterday", "week"] as const;
export type Comparison = (typeof COMPARISONS)[number];

/**
 * What a change applies to:
 * - service: the number of hosts in service, that is, reporting and not drained
 * - server: a single host, named in `infra` or in the request
 * - hosts: the average of some compute hosts
 * - cluster: the average of all compute hosts that stayed in service
 */
export const SCOPES = ["service", "server", "hosts", "cluster"] as const;

/** The metric that is reported when the set of hosts in service changes or a server stops reporting. */
export const IN_SERVICE = "up";
/** A regular expression for the values of node_state's `state` label that mean a host is not in service. */
export const OUT_OF_SERVICE = "drained|down|maintenance|powered-down|rebooting";

/** A metric that left its usual range. */
export interface Change {
  readonly of: (typeof SCOPES)[number];
  /** Name of the cluster. For servers, it may differ from the requested cluster. */
  readonly cluster: string;
  /** The column name, which may include labels. */
  readonly metric: string;
  /** Whether the metric is a counter, in which case its per-second rate was compared. */
  readonly isRate: boolean;
  readonly units: string;
  /** Related metrics that changed along with this one and are not listed separately, such as pkts_in for bytes_in. */
  readonly also: readonly string[];
  /**
   * The hosts whose values left their usual range, or whose service state changed, sorted by largest difference first.
   */
  readonly hosts: readonly string[];
  /** Number of hosts that could be compared. */
  readonly measured: number;
  /** Average value while the metric was outside its usual range. */
  readonly during: number;
  /** Average during the baseline. */
  readonly before: number;
  /** Lowest and highest value during the baseline and, except in `asUsual`, during the same hours on earlier days. */
  readonly usual: readonly [low: number, high: number];
  /** Start of the first step outside the usual range, in epoch ms. It may precede the requested time range. */
  readonly sinceMs: number;
  /** End of the last step outside the usual range, in epoch ms. */
  readonly untilMs: number;
  /**
   * Uncertainty of sinceMs in either direction; absent if the metric was already different at the start of the data.
   */
  readonly intervalMs?: number | undefined;
  /** Number of earlier days with values for the same hours. */
  readonly days: number;
  /** Number of earlier days on which the same change occurred; 0 except in `asUsual`. */
  readonly sameDays: number;
}

/**
 * The resources that jobs are ranked by. For network and rdma, only traffic that must have entered or left the job's
 * own hosts is counted.
 */
export const RESOURCES = ["network", "rdma", "disk", "memory", "swap", "cpu"] as const;
export type Resource = (typeof RESOURCES)[number];

/** Resource usage of each compute host. For network and rdma, this is the amount sent minus the amount received. */
export interface HostUsage {
  readonly resource: Resource;
  readonly units: string;
  /** Usage per host. `during` has one value per step of the range; null means not measured. */
  readonly hosts: readonly {
    readonly host: string;
    readonly before: number | null;
    readonly during: readonly (number | null)[];
  }[];
}

export interface Difference {
  readonly cluster: string;
  /** The range, rounded to whole steps, epoch ms. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Length of the steps over which values were averaged. */
  readonly stepMs: number;
  readonly comparison: Comparison;
  /** The period that the range was compared with, epoch ms. */
  readonly baseline: { readonly fromMs: number; readonly toMs: number };
  /** The number of compute hosts and the number of servers that have values. */
  readonly hosts: number;
  readonly servers: number;
  /** Total time within the range during which no host has values. */
  readonly gapMs: number;
  /** The changes, largest difference first. Empty if the period was quiet or nothing was measured. */
  readonly changes: readonly Change[];
  /** Changes from the baseline that also happened at the same hour on earlier days, such as a nightly backup. */
  readonly asUsual: readonly Change[];
  /** Metrics that left their baseline range, but only slightly, or no further than on earlier days. */
  readonly slight: readonly string[];
  /** Metrics that were compared and did not change more than they usually do. */
  readonly unchanged: readonly string[];
  /**
   * Metrics with too few values in the range or the baseline. `hosts` lists the affected hosts; an empty list means all
   * hosts.
   */
  readonly unmeasured: readonly { readonly metric: string; readonly hosts: readonly string[] }[];
  /** Number of changes and metrics that were omitted because there were too many. */
  readonly omitted: { readonly changes: number; readonly metrics: number };
}

/** The response from the query port, which has no job information. */
export interface MeasuredDifference extends Difference {
  readonly usage: readonly HostUsage[];
}

export type NamedJob = Pick<JobRecord, "id" | "name" | "user" | "startMs" | "isHidden"> & {
  /** Identifies the run in the URL of its page; see formatRunName. */
  readonly run: string;
};

/** The usage of hosts that ran a single job, or of hosts shared by several jobs. */
export interface JobShare {
  /**
   * The jobs on these hosts; empty for hosts without a job. If there are several, the usage cannot be attributed to any
   * one of them.
   */
  readonly jobs: readonly NamedJob[];
  readonly hosts: readonly string[];
  /** Total usage of these hosts, averaged over the range. */
  readonly during: number;
  /** Total usage of the same hosts during the baseline, regardless of which jobs ran on them; null if not measured. */
  readonly before: number | null;
  /** For network and rdma: whether the hosts received more than they sent. */
  readonly isReceived: boolean;
  /**
   * Whether this usage increased and contributed to one of the reported changes. The summary names the jobs only if
   * this is true.
   */
  readonly isDifferent: boolean;
}

export interface JobRanking {
  readonly resource: Resource;
  readonly units: string;
  /** The top consumers, largest first. */
  readonly top: readonly JobShare[];
  /** Number of remaining jobs, and the total usage not included in `top`. */
  readonly rest: { readonly jobs: number; readonly during: number };
}

/** The response of `GET /api/v1/difference` and the output of `grate why --json`. */
export interface DifferenceResponse extends Difference {
  /**
   * One ranking for each measured resource, in display order. null if the jobs are unknown: there is no scheduler or no
   * access to it, there are too many jobs to read, or the request was for a single host.
   */
  readonly jobs: readonly JobRanking[] | null;
}
