/**
 * What was different in a time range, compared with the time before it and with the same hours of earlier days. These are
 * measurements only: nothing here says what caused what. docs/internals/core.md has the rules.
 */
import type { JobRecord } from "../jobs/scheduler.js";

/** What a range is compared with: twice its length before it, or the same time a day or a week earlier. */
export const COMPARISONS = ["before", "yesterday", "week"] as const;
export type Comparison = (typeof COMPARISONS)[number];

/**
 * service: the number of hosts in service, that is, reporting and not drained. server: a single host, named in `infra` or asked
 * about. hosts: the average of some compute hosts. cluster: the average of all compute hosts that stayed in service.
 */
export const SCOPES = ["service", "server", "hosts", "cluster"] as const;

/** The metric of changes in service, and of a server that stopped reporting. */
export const IN_SERVICE = "up";
/** The values of the label `state` of node_state in which a host is not in service, as a regular expression. */
export const OUT_OF_SERVICE = "drained|down|maintenance|powered-down|rebooting";

/** A metric that left its usual range. */
export interface Change {
  readonly of: (typeof SCOPES)[number];
  /** Servers may be in another cluster than the one that was asked about. */
  readonly cluster: string;
  /** Name of the column, which may have labels. */
  readonly metric: string;
  /** Whether the metric is a counter, whose growth per second was compared. */
  readonly isRate: boolean;
  readonly units: string;
  /** Related metrics that changed with it and get no line of their own, such as pkts_in for bytes_in. */
  readonly also: readonly string[];
  /** The hosts that left their own range, or that left or entered service; the most different first. */
  readonly hosts: readonly string[];
  /** Number of hosts that could be compared. */
  readonly measured: number;
  /** Average while it was outside the usual range. */
  readonly during: number;
  /** Average of the time that it was compared with. */
  readonly before: number;
  /** Lowest and highest value of that time and, except in `asUsual`, of the same hours on earlier days. */
  readonly usual: readonly [low: number, high: number];
  /** Start of the first step outside that range, epoch ms; it may be before the time range. */
  readonly sinceMs: number;
  /** End of the last such step, epoch ms. */
  readonly untilMs: number;
  /** It began at most this long before or after sinceMs; absent if it was already different when the data begin. */
  readonly intervalMs?: number | undefined;
  /** Number of earlier days with values for the same hours. */
  readonly days: number;
  /** On how many of them it was the same; 0 except in `asUsual`. */
  readonly sameDays: number;
}

/** What jobs are ranked by. network and rdma count only traffic that cannot have stayed between a job's own hosts. */
export const RESOURCES = ["network", "rdma", "disk", "memory", "swap", "cpu"] as const;
export type Resource = (typeof RESOURCES)[number];

/** What each compute host used. For network and rdma: sent minus received. */
export interface HostUsage {
  readonly resource: Resource;
  readonly units: string;
  /** `during` has a value for each step of the range. null: not measured. */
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
  /** Values were averaged over steps of this length. */
  readonly stepMs: number;
  readonly comparison: Comparison;
  /** The time that the range was compared with, epoch ms. */
  readonly baseline: { readonly fromMs: number; readonly toMs: number };
  /** Numbers of compute hosts and of servers with values. */
  readonly hosts: number;
  readonly servers: number;
  /** For how long no host at all has values in the range. */
  readonly gapMs: number;
  /** The most different first. Empty in a quiet period, and if nothing was measured. */
  readonly changes: readonly Change[];
  /** Different from the time before, but as on earlier days at the same hour, such as a nightly backup. */
  readonly asUsual: readonly Change[];
  /** Metrics that left the range of the time before, but only slightly, or no further than on earlier days. */
  readonly slight: readonly string[];
  /** Metrics that were compared and did not change more than they usually do. */
  readonly unchanged: readonly string[];
  /** Metrics without enough values in the range or the time before: on these hosts, or on all if there are none. */
  readonly unmeasured: readonly { readonly metric: string; readonly hosts: readonly string[] }[];
  /** Number of changes, and of metrics, that were left out because there are too many. */
  readonly omitted: { readonly changes: number; readonly metrics: number };
}

/** The answer of the query port, which knows no jobs. */
export interface MeasuredDifference extends Difference {
  readonly usage: readonly HostUsage[];
}

export type NamedJob = Pick<JobRecord, "id" | "name" | "user" | "startMs" | "isHidden"> & {
  /** For the address of its page, see runName. */
  readonly run: string;
};

/** What the hosts of a job used while it ran there alone, or what hosts used that several jobs shared. */
export interface JobShare {
  /** Several: nothing shows which of them used it. None: hosts without a job. */
  readonly jobs: readonly NamedJob[];
  readonly hosts: readonly string[];
  /** Total of these hosts, averaged over the range. */
  readonly during: number;
  /** The same hosts in the time before, whatever ran there; null if not measured. */
  readonly before: number | null;
  /** For network and rdma: whether the hosts received more than they sent. */
  readonly isReceived: boolean;
  /** Whether this use grew and belongs to one of the changes. Only then does the summary name its jobs. */
  readonly isDifferent: boolean;
}

export interface JobRanking {
  readonly resource: Resource;
  readonly units: string;
  /** The largest first. */
  readonly top: readonly JobShare[];
  /** Number of other jobs, and the total of everything that is not in `top`. */
  readonly rest: { readonly jobs: number; readonly during: number };
}

/** The answer of `GET /api/v1/difference` and `grate why --json`. */
export interface DifferenceAnswer extends Difference {
  /**
   * One for each measured resource, the one to show first at the start. null if jobs are unknown: there is no scheduler, no
   * access to it, more jobs than can be read, or the question was about one host.
   */
  readonly jobs: readonly JobRanking[] | null;
}
