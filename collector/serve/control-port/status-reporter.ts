/** The collector's own condition, for the status document, /status and /metrics. */
import type { Clock } from "../../../core/base/clock.js";
import { type ClusterView, isServed } from "../../../core/model/hosts/columns.js";
import { type ClusterAnswer, type HostState, hostState } from "../../../core/model/hosts/liveness.js";
import { type ReportedSummary, summaryAt } from "../../../core/model/hosts/summary.js";
import type { ClusterStatus, Status, SummariesStatus } from "../../../core/wire/query-port/index.js";
import { servedSummaries } from "../ganglia/selection.js";
import type { SelfPort, StatePort } from "../ports.js";
import { readiness } from "./readiness.js";

export function clusterStatus(view: ClusterView, answer: ClusterAnswer, nowMs: number): ClusterStatus {
  const hosts: Record<HostState, number> = { up: 0, unmeasured: 0, down: 0, unknown: 0 };
  const { runningRows: _, ...ofSources } = answer;
  for (let row = 0; row < view.rowCount; row++) {
    if (!isServed(view, row)) continue;
    const host = { row, reportedMs: view.reportedMs[row] as number, tmaxS: view.index.host(row)?.tmaxS ?? 0 };
    hosts[hostState(host, answer, nowMs)]++;
  }
  return {
    name: view.index.name,
    hostsUp: hosts.up + hosts.unmeasured,
    hostsDown: hosts.down,
    hostsUnknown: hosts.unknown,
    metrics: view.index.columnCount,
    frame: view.frameNumber,
    frameTimeMs: view.frameTimeMs,
    ...ofSources,
  };
}

function summariesStatus(summaries: ReportedSummary, nowMs: number): SummariesStatus {
  const { kind, name, source, timeMs, summary } = summaries;
  const { hostsUp, hostsDown } = summaryAt(summaries, nowMs);
  return { kind, name, source, hostsUp, hostsDown, metrics: summary.metrics.length, timeMs };
}

export class StatusReporter {
  readonly #current: StatePort;
  readonly #self: SelfPort;
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #startedAtMs: number;

  /** The time of construction counts as the start of the collector. */
  constructor(current: StatePort, self: SelfPort, clock: Clock) {
    this.#current = current;
    this.#self = self;
    this.#clock = clock;
    this.#startedMs = clock.nowMs();
    this.#startedAtMs = clock.monotonicMs();
  }

  status(): Status {
    const nowMs = this.#clock.nowMs();
    const views = this.#current.views();
    const { reasons, notes } = readiness(this.#self, nowMs);
    const summaries = servedSummaries(views, this.#current.reportedSummaries());
    return {
      version: this.#self.version,
      startedMs: this.#startedMs,
      uptimeMs: this.#clock.monotonicMs() - this.#startedAtMs,
      frame: this.#current.frameNumber,
      sources: this.#self.sources(),
      clusters: views.map((view) => clusterStatus(view, this.#current.answerOf(view), nowMs)),
      ...(summaries.length > 0 && { summaries: summaries.map((each) => summariesStatus(each, nowMs)) }),
      stores: this.#self.stores?.() ?? [],
      receivers: this.#self.receivers?.() ?? [],
      faultCount: reasons.length,
      noteCount: notes.length,
    };
  }
}
