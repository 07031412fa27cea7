/** The collector's own status, for the status document, /status and /metrics. */
import type { Clock } from "../../../core/base/clock.js";
import { type ClusterView, isServed } from "../../../core/model/hosts/columns.js";
import { type ClusterReachability, getHostState, type HostState } from "../../../core/model/hosts/liveness.js";
import { getSummaryAt, type ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { ClusterStatus, Status, SummariesStatus } from "../../../core/wire/query-port/index.js";
import { selectServedSummaries } from "../ganglia/selection.js";
import type { SelfPort, StatePort } from "../ports.js";
import { checkReadiness } from "./readiness.js";

/** Summarises a cluster: host counts by state, its latest frame, and the reachability of its sources. */
export function getClusterStatus(view: ClusterView, reachability: ClusterReachability, nowMs: number): ClusterStatus {
  const hosts: Record<HostState, number> = { up: 0, unmeasured: 0, down: 0, unknown: 0 };
  const { runningRows: _, ...sourceStatus } = reachability;
  for (let row = 0; row < view.rowCount; row++) {
    if (!isServed(view, row)) continue;
    const host = { row, reportedMs: view.reportedMs[row] as number, tmaxS: view.index.host(row)?.tmaxS ?? 0 };
    hosts[getHostState(host, reachability, nowMs)]++;
  }
  return {
    name: view.index.name,
    hostsUp: hosts.up + hosts.unmeasured,
    hostsDown: hosts.down,
    hostsUnknown: hosts.unknown,
    metrics: view.index.columnCount,
    frame: view.frameNumber,
    frameTimeMs: view.frameTimeMs,
    ...sourceStatus,
  };
}

function getSummariesStatus(summaries: ReportedSummary, nowMs: number): SummariesStatus {
  const { kind, name, source, timeMs, summary } = summaries;
  const { hostsUp, hostsDown } = getSummaryAt(summaries, nowMs);
  return { kind, name, source, hostsUp, hostsDown, metrics: summary.metrics.length, timeMs };
}

/** Assembles the collector's status from its clusters, sources, stores and receivers. */
export class StatusReporter {
  readonly #current: StatePort;
  readonly #self: SelfPort;
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #startedMonotonicMs: number;

  /** Creates the reporter. The time of construction is taken as the collector's start time. */
  constructor(current: StatePort, self: SelfPort, clock: Clock) {
    this.#current = current;
    this.#self = self;
    this.#clock = clock;
    this.#startedMs = clock.nowMs();
    this.#startedMonotonicMs = clock.monotonicMs();
  }

  status(): Status {
    const nowMs = this.#clock.nowMs();
    const views = this.#current.views();
    const { reasons, notes } = checkReadiness(this.#self, nowMs);
    const triggersWithoutData = this.#self.triggersWithoutData?.() ?? [];
    const summaries = selectServedSummaries(views, this.#current.reportedSummaries());
    return {
      version: this.#self.version,
      startedMs: this.#startedMs,
      uptimeMs: this.#clock.monotonicMs() - this.#startedMonotonicMs,
      frame: this.#current.frameNumber,
      sources: this.#self.sources(),
      clusters: views.map((view) => getClusterStatus(view, this.#current.getReachability(view), nowMs)),
      ...(summaries.length > 0 && { summaries: summaries.map((entry) => getSummariesStatus(entry, nowMs)) }),
      ...(triggersWithoutData.length > 0 && { triggersWithoutData }),
      stores: this.#self.stores?.() ?? [],
      receivers: this.#self.receivers?.() ?? [],
      faultCount: reasons.length,
      noteCount: notes.length,
    };
  }
}
