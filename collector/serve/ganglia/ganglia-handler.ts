import type { Clock } from "../../../core/base/clock.js";
import type { ClusterView } from "../../../core/model/hosts/columns.js";
import {
  type ClusterSummary,
  isSummaryLive,
  type MetricSum,
  type ReportedSummary,
} from "../../../core/model/hosts/summary.js";
import {
  DOCUMENT_HEAD,
  formatGangliaXmlOpen,
  formatGridOpen,
  GANGLIA_XML_CLOSE,
  GRID_CLOSE,
  writeCluster,
  writeClusterSummary,
  writeReportedSummaries,
  writeSummaryBody,
} from "../../../core/wire/ganglia/xml-writer.js";
import type { GangliaPort, GangliaResponse, StatePort } from "../ports.js";
import type { GangliaQuery } from "./path.js";
import { type Selection, selectExact, selectPath, selectServedSummaries } from "./selection.js";

/**
 * The Ganglia version whose format we write, not our own version. Readers depend on it, and gmetad assumes that sources
 * older than 2.5 have no TN.
 */
const GANGLIA_VERSION = "3.7.2";

const NO_SUMMARY: ClusterSummary = Object.freeze({ hostsUp: 0, hostsDown: 0, metrics: [] });

export interface Grid {
  readonly name: string;
  /** URL of the web front-end that owns the grid. */
  readonly authority: string;
}

/**
 * Builds documents in Ganglia's format for the dump and query ports. They are structured like gmetad's, with all
 * clusters in one grid.
 *
 * The grid-wide summary counts hosts, not sources: an unreachable source has no effect until its hosts have been silent
 * for 4 x TMAX. The hosts are then considered down and excluded from the sums. In contrast, gmetad excludes a dead
 * source from this summary immediately, but still lists the source's last values.
 */
export class GangliaHandler implements GangliaPort {
  readonly #current: StatePort;
  readonly #grid: Grid;
  readonly #clock: Clock;

  constructor(current: StatePort, grid: Grid, clock: Clock) {
    this.#current = current;
    this.#grid = grid;
    this.#clock = clock;
  }

  handle(query: GangliaQuery): GangliaResponse {
    const nowMs = this.#clock.nowMs();
    const summaries = selectServedSummaries(this.#current.views(), this.#current.reportedSummaries());
    // Ages are in whole seconds, so documents built in the same second from the same frame and summaries are identical.
    const stateVersion = [this.#current.frameNumber, Math.floor(nowMs / 1_000), summaries.map(({ timeMs }) => timeMs)];
    return {
      key: JSON.stringify([...stateVersion, query.exact === true, query.summary, query.path]),
      build: () => this.#write(query, summaries, nowMs),
    };
  }

  *#write(query: GangliaQuery, summaries: readonly ReportedSummary[], nowMs: number): Generator<string> {
    yield DOCUMENT_HEAD;
    yield formatGangliaXmlOpen(GANGLIA_VERSION, "gmetad");
    yield formatGridOpen(this.#grid.name, this.#grid.authority, nowMs);
    if (query.exact) {
      yield* this.#writeExact(query, summaries, nowMs);
    } else {
      const selection = selectPath(this.#current.views(), query.path, summaries);
      yield* query.summary
        ? this.#writeSummaries(selection, summaries, nowMs)
        : this.#writeHosts(selection, summaries, nowMs);
    }
    yield GRID_CLOSE;
    yield GANGLIA_XML_CLOSE;
  }

  *#writeExact(query: GangliaQuery, summaries: readonly ReportedSummary[], nowMs: number): Generator<string> {
    for (const selected of selectExact(this.#current.views(), query.path, summaries)) {
      if (selected.kind === "summaries") yield* writeReportedSummaries(selected.summaries, nowMs, selected.found);
      else if (selected.whole && query.summary) yield* this.#writeClusterSummaries(selected.view, nowMs);
      else yield* writeCluster(selected.view, nowMs, selected);
    }
  }

  *#writeHosts(selection: Selection, summaries: readonly ReportedSummary[], nowMs: number): Generator<string> {
    switch (selection.kind) {
      case "all":
        for (const view of this.#current.views()) yield* writeCluster(view, nowMs);
        for (const entry of summaries) yield* writeReportedSummaries(entry, nowMs);
        break;
      case "summaries":
        yield* writeReportedSummaries(selection.summaries, nowMs);
        break;
      case "cluster":
        yield* writeCluster(selection.view, nowMs);
        break;
      case "host":
        yield* writeCluster(selection.view, nowMs, { row: selection.row });
        break;
      case "metric":
        yield* writeCluster(selection.view, nowMs, { row: selection.row, metric: selection.metric });
        break;
    }
  }

  /**
   * Writes a selection in summary format. Only clusters and grids have summaries, so `filter=summary` has no effect on
   * hosts and metrics.
   */
  *#writeSummaries(selection: Selection, summaries: readonly ReportedSummary[], nowMs: number): Generator<string> {
    if (selection.kind === "all") {
      const views = this.#current.views();
      const live = summaries.filter((entry) => isSummaryLive(entry, nowMs)).map(({ summary }) => summary);
      yield* writeSummaryBody(computeGridSummary([...views.map((view) => this.#summary(view)), ...live]));
      for (const view of views) yield* this.#writeClusterSummaries(view, nowMs);
      for (const entry of summaries) yield* writeReportedSummaries(entry, nowMs);
    } else if (selection.kind === "cluster") {
      yield* this.#writeClusterSummaries(selection.view, nowMs);
    } else {
      yield* this.#writeHosts(selection, summaries, nowMs);
    }
  }

  #writeClusterSummaries(view: ClusterView, nowMs: number): Generator<string> {
    return writeClusterSummary(view.index.name, view.index.facts, this.#summary(view), nowMs);
  }

  #summary(view: ClusterView): ClusterSummary {
    return this.#current.summary(view.index.name) ?? NO_SUMMARY;
  }
}

/**
 * Sums all clusters as gmetad does, using the units, slope and decimals of the first cluster and omitting extra data.
 */
function computeGridSummary(summaries: readonly ClusterSummary[]): ClusterSummary {
  const metrics = new Map<string, MetricSum>();
  let hostsUp = 0;
  let hostsDown = 0;
  for (const summary of summaries) {
    hostsUp += summary.hostsUp;
    hostsDown += summary.hostsDown;
    for (const metric of summary.metrics) {
      const existing = metrics.get(metric.meta.name);
      const sum = (existing?.sum ?? 0) + metric.sum;
      const num = (existing?.num ?? 0) + metric.num;
      metrics.set(metric.meta.name, { ...(existing ?? { ...metric, meta: { ...metric.meta, extra: [] } }), sum, num });
    }
  }
  return { hostsUp, hostsDown, metrics: [...metrics.values()] };
}
