/**
 * Documents in Ganglia's format for the dump and query ports, structured like gmetad's, with all clusters in one grid.
 *
 * The summary of the whole grid counts hosts, not sources: an unreachable source changes nothing until its hosts have been
 * silent for 4 x TMAX; then they are down, and no longer part of the sums. gmetad excludes a dead source from this summary at
 * once, but still shows its last values below.
 */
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
  GANGLIA_XML_CLOSE,
  GRID_CLOSE,
  gangliaXmlOpen,
  gridOpen,
  writeCluster,
  writeClusterSummary,
  writeReportedSummaries,
  writeSummaryBody,
} from "../../../core/wire/ganglia/xml-writer.js";
import type { GangliaAnswer, GangliaPort, StatePort } from "../ports.js";
import type { GangliaQuery } from "./path.js";
import { type Selection, selectExact, selectPath, servedSummaries } from "./selection.js";

/**
 * The version of Ganglia whose format this is, not our own: readers depend on it, and gmetad assumes that sources below 2.5
 * have no TN.
 */
const GANGLIA_VERSION = "3.7.2";

const NO_SUMMARY: ClusterSummary = Object.freeze({ hostsUp: 0, hostsDown: 0, metrics: [] });

export interface Grid {
  readonly name: string;
  /** URL of the web front-end that owns the grid. */
  readonly authority: string;
}

export class GangliaAnswers implements GangliaPort {
  readonly #current: StatePort;
  readonly #grid: Grid;
  readonly #clock: Clock;

  constructor(current: StatePort, grid: Grid, clock: Clock) {
    this.#current = current;
    this.#grid = grid;
    this.#clock = clock;
  }

  answer(query: GangliaQuery): GangliaAnswer {
    const nowMs = this.#clock.nowMs();
    const summaries = servedSummaries(this.#current.views(), this.#current.reportedSummaries());
    // Ages are in whole seconds: documents of the same second, frame and summaries are identical.
    const moment = [this.#current.frameNumber, Math.floor(nowMs / 1_000), summaries.map(({ timeMs }) => timeMs)];
    return {
      key: JSON.stringify([...moment, query.exact === true, query.summary, query.path]),
      build: () => this.#write(query, summaries, nowMs),
    };
  }

  *#write(query: GangliaQuery, summaries: readonly ReportedSummary[], nowMs: number): Generator<string> {
    yield DOCUMENT_HEAD;
    yield gangliaXmlOpen(GANGLIA_VERSION, "gmetad");
    yield gridOpen(this.#grid.name, this.#grid.authority, nowMs);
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
        for (const each of summaries) yield* writeReportedSummaries(each, nowMs);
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

  /** Only clusters and grids have summaries: for hosts and metrics, the filter changes nothing. */
  *#writeSummaries(selection: Selection, summaries: readonly ReportedSummary[], nowMs: number): Generator<string> {
    if (selection.kind === "all") {
      const views = this.#current.views();
      const live = summaries.filter((each) => isSummaryLive(each, nowMs)).map(({ summary }) => summary);
      yield* writeSummaryBody(gridSummary([...views.map((view) => this.#summary(view)), ...live]));
      for (const view of views) yield* this.#writeClusterSummaries(view, nowMs);
      for (const each of summaries) yield* writeReportedSummaries(each, nowMs);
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

/** The sum of all clusters, as in gmetad: with units, slope and decimals of the first one, and without extra data. */
function gridSummary(summaries: readonly ClusterSummary[]): ClusterSummary {
  const metrics = new Map<string, MetricSum>();
  let hostsUp = 0;
  let hostsDown = 0;
  for (const summary of summaries) {
    hostsUp += summary.hostsUp;
    hostsDown += summary.hostsDown;
    for (const metric of summary.metrics) {
      const known = metrics.get(metric.meta.name);
      const sum = (known?.sum ?? 0) + metric.sum;
      const num = (known?.num ?? 0) + metric.num;
      metrics.set(metric.meta.name, { ...(known ?? { ...metric, meta: { ...metric.meta, extra: [] } }), sum, num });
    }
  }
  return { hostsUp, hostsDown, metrics: [...metrics.values()] };
}
