import { getOrInsert } from "../../core/base/maps.js";
import type { TimeSlicer } from "../../core/base/time-slicer.js";
import { type Alert, SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { Archive } from "../../core/model/history/archive.js";
import type { Series, TextSeries } from "../../core/model/history/series.js";
import {
  countNeededSamples,
  getStepIndex,
  SPACING_SAMPLES_MIN,
  type TimeGrid,
} from "../../core/model/history/time-grid.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { type LabelPair, parseColumnName } from "../../core/model/hosts/column-name.js";
import { type ClusterView, findSlot, listColumnRows } from "../../core/model/hosts/columns.js";
import { createHostFacts, type HostFacts } from "../../core/model/hosts/host.js";
import { TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import { isPrivateMetric } from "../../core/model/hosts/private-metrics.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { parseAddress } from "../../core/net/address.js";
import type { Matcher } from "../../core/promql/ast.js";
import { createTooManySeriesError, type QueryData, type Selection, type SeriesData } from "../../core/promql/data.js";
import { QueryError } from "../../core/promql/error.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { mayMatch } from "../../core/promql/own-labels.js";
import { matches } from "../../core/promql/parse/matcher.js";
import type { SeriesName } from "../../core/promql/port.js";
import { withTarget } from "../../core/promql/target-labels.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { ALERTS, toAlertSeries } from "./alert-series.js";
import { HistoryError, type HistoryPort } from "./history.js";

/**
 * How far before the range to look for RRD rows. A row in gmetad's yearly archive is valid for ten minutes, so a row
 * that precedes the range may still apply to it.
 */
const RRD_LOOKBACK_MS = 15 * 60_000;

/** Interval at which an unchanged value is repeated for range functions, as if it had been polled. */
const REPEAT_MS = 15_000;

/** How long a value stays valid if its metric has no TMAX. */
const DEFAULT_HOLD_MS = 5 * 60_000;

/** How long a value in an internal series stays valid. Active series are written at least this often. */
const OWN_HOLD_MS = 10 * 60_000;

/**
 * Maximum time that samples remain unarchived, which is longer than the spill interval. A host that was last seen after
 * the queried range may still have unarchived samples within the range.
 */
const UNARCHIVED_MS = 15 * 60_000;

export interface SeriesSourceOptions {
  readonly history: HistoryPort;
  /** Returns all clusters, including the collector's own. */
  readonly views: () => Iterable<ClusterView>;
  readonly labels: HostLabels;
  /** The archive, which is used to list hosts that have been removed. */
  readonly archive?: Pick<Archive, "listHosts"> | undefined;
  /** Returns the active alerts. */
  readonly alerts?: (() => readonly Alert[]) | undefined;
}

/**
 * Maximum number of columns to read separately for one host. If more are needed, all of the host's metrics are read in
 * one pass.
 */
const SEPARATE_COLUMNS_MAX = 16;

/**
 * A cluster column that may match the selector. Includes the metric name and the column's own labels, which are added
 * to the host labels.
 */
interface ColumnMatch {
  readonly view: ClusterView;
  readonly column: string;
  readonly metric: string;
  readonly own: readonly LabelPair[];
  /** All columns of the same metric that may match the selector. */
  readonly alike: readonly string[];
  /** Whether this is the metric's only column in the cluster. */
  readonly isOnlyColumn: boolean;
}

/** Provides the series for queries: the history of every metric of every host, plus the series that Grate generates. */
export class SeriesSource implements QueryData {
  /** Provides access to the same history by host and metric name instead of by selector. */
  readonly history: HistoryPort;
  readonly #options: SeriesSourceOptions;

  constructor(options: SeriesSourceOptions) {
    this.history = options.history;
    this.#options = options;
  }

  async select(selection: Selection): Promise<readonly SeriesData[]> {
    const { matchers, seriesMax, slicer, signal } = selection;
    const found = this.#selectAlerts(matchers);
    if (found.length > seriesMax) throw createTooManySeriesError(seriesMax);
    /**
     * The series found so far, for deduplication. Two columns can yield the same series if their labels duplicate the
     * host's labels.
     */
    const seen = new Set<string>();
    let samplesLeft = selection.samplesMax;
    const columns = await this.#findMatchingColumns(matchers, slicer);
    const hostReader = new HostReader(this.#options.history, columns, selection);
    for (const match of columns) {
      const pause = slicer?.next();
      if (pause !== undefined) await pause;
      signal?.throwIfAborted();
      for (const series of await this.#read(match, selection, hostReader, samplesLeft)) {
        if (!match.isOnlyColumn) {
          const identity = `${series.name}\0${series.labels.key}`;
          if (seen.has(identity)) continue;
          seen.add(identity);
        }
        found.push(series);
        samplesLeft -= series.timesMs.length;
      }
      if (found.length > seriesMax) throw createTooManySeriesError(seriesMax);
    }
    return found;
  }

  /**
   * Lists series based on the hosts' latest values. Yields undefined for each non-matching series so that callers can
   * pause.
   */
  *names(matchers: readonly Matcher[], isWanted: SeriesPredicate = () => true): Generator<SeriesName | undefined> {
    for (const { name, labels, endsMs } of this.#selectAlerts(matchers))
      if (endsMs === undefined) yield { name, labels };
    for (const found of this.#scanColumns(matchers)) {
      if (found === undefined) {
        yield undefined;
        continue;
      }
      const { view, column: name, metric, own } = found;
      const { index } = view;
      const getHoldMs = createHoldLookup(index, name);
      for (const column of findColumns(index, name)) {
        const cells = view.column(column);
        if (cells === undefined) continue;
        for (const row of listColumnRows(cells, view.rowCount)) {
          const host = index.host(row);
          const slot = findSlot(cells, row);
          const value = cells.kind === "text" ? cells.texts[slot] : cells.values[slot];
          if (host === undefined || value === undefined || Number.isNaN(value)) continue;
          if (!isWanted(found, host.name, cells.timesMs[slot] ?? 0, getHoldMs(row))) continue;
          const hostLabels = withTarget(this.#getHostLabels(index, host), index.meta(row, column)).withAll(own);
          const labels = typeof value === "string" ? hostLabels.with(TEXT_LABEL, value) : hostLabels;
          yield isSelected(matchers, metric, labels) ? { name: metric, labels } : undefined;
        }
      }
    }
  }

  /**
   * Lists the series that had a value in the range, including series of hosts that have since been removed. For text
   * metrics, only the last value is used. If the archive cannot list its hosts, all known series are returned, because
   * the list must not omit any host.
   */
  async listNamesInRange(
    matchers: readonly Matcher[],
    fromMs: number,
    toMs: number,
    slicer?: TimeSlicer,
  ): Promise<Iterable<SeriesName | undefined>> {
    const { archive } = this.#options;
    const byIndex = groupBy(await this.#findMatchingColumns(matchers, slicer), ({ view }) => view.index);
    /** The archived hosts for each column; undefined if the archive cannot list them. */
    const archived = new Map<ClusterIndex, ReadonlyMap<string, Set<string>> | undefined>();
    for (const [index, columns] of byIndex) {
      const query = { cluster: index.name, metrics: columns.map(({ column }) => column), fromMs, toMs };
      // For a single point in time, only the current state is used.
      const hosts = archive === undefined || fromMs === toMs ? new Map() : await archive.listHosts?.(query);
      archived.set(index, hosts && new Map(Array.from(hosts, ([column, names]) => [column, new Set(names)])));
    }
    return this.#scanNamesInRange(matchers, [...byIndex.values()].flat(), archived, { fromMs, toMs });
  }

  *#scanNamesInRange(
    matchers: readonly Matcher[],
    columns: readonly ColumnMatch[],
    archived: ReadonlyMap<ClusterIndex, ReadonlyMap<string, Set<string>> | undefined>,
    { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  ): Generator<SeriesName | undefined> {
    yield* this.names(matchers, ({ view, column }, host, timeMs, holdMs) => {
      const byColumn = archived.get(view.index);
      const isArchived = byColumn?.get(column)?.delete(host) === true;
      const isHeld = timeMs + holdMs >= fromMs && timeMs <= toMs + UNARCHIVED_MS;
      return byColumn === undefined || isArchived || isHeld;
    });
    // The remaining hosts have since been removed, or their series have ended.
    for (const { view, column, metric, own } of columns) {
      const { index } = view;
      for (const name of archived.get(index)?.get(column) ?? []) {
        const labels = this.#getHostLabels(index, index.host(index.findRow(name)) ?? createHostFacts(name)).withAll(
          own,
        );
        yield isSelected(matchers, metric, labels) ? { name: metric, labels } : undefined;
      }
    }
  }

  async #findMatchingColumns(matchers: readonly Matcher[], slicer: TimeSlicer | undefined): Promise<ColumnMatch[]> {
    const found: ColumnMatch[] = [];
    for (const match of this.#scanColumns(matchers)) {
      const pause = slicer?.next();
      if (pause !== undefined) await pause;
      if (match !== undefined) found.push(match);
    }
    return found;
  }

  #selectAlerts(matchers: readonly Matcher[]): SeriesData[] {
    const isRequested = matchers.every((matcher) => matcher.label !== METRIC_NAME || matches(matcher, ALERTS));
    if (!isRequested) return [];
    return toAlertSeries(this.#options.alerts?.() ?? []).filter(({ name, labels }) =>
      isSelected(matchers, name, labels),
    );
  }

  /**
   * Yields the columns that may match, along with their clusters. Also yields undefined periodically so that callers
   * can pause.
   */
  *#scanColumns(matchers: readonly Matcher[]): Generator<ColumnMatch | undefined> {
    const filterByLabel = (label: string) => matchers.filter((matcher) => matcher.label === label);
    const [names, clusters] = [filterByLabel(METRIC_NAME), filterByLabel("cluster")];
    for (const view of this.#options.views()) {
      const { index } = view;
      if (index.name !== SELF_CLUSTER && !clusters.every((matcher) => matches(matcher, index.name))) continue;
      for (const metric of [...index.metrics()]) {
        if (!names.every((matcher) => matches(matcher, metric))) {
          yield undefined;
          continue;
        }
        const facts = index.getMetricColumns(metric).map((column) => index.columnFacts(column));
        const columns = new Set(facts.filter((entry) => !isPrivateMetric(entry)).map(({ name }) => name));
        const found = Array.from(columns, (column) => ({ column, own: parseColumnName(column).labels })).filter(
          ({ own }) => mayMatch(own, matchers) && (index.name === SELF_CLUSTER || this.#canHaveLabels(own, matchers)),
        );
        const alike = found.map(({ column }) => column);
        yield undefined;
        for (const match of found) yield { ...match, view, metric, alike, isOnlyColumn: columns.size === 1 };
      }
    }
  }

  /**
   * Checks whether a column's series could have every label that the matchers require. Labels may come from the column
   * itself, or from hosts and exporters.
   */
  #canHaveLabels(own: readonly LabelPair[], matchers: readonly Matcher[]): boolean {
    const { labels } = this.#options;
    return matchers.every(
      (matcher) =>
        matcher.label === METRIC_NAME ||
        labels.isHostLabel(matcher.label) ||
        own.some(([name]) => name === matcher.label) ||
        matches(matcher, ""),
    );
  }

  /**
   * Returns a host's labels. As in triggers, internal series about a host, such as `up`, inherit all of that host's
   * labels.
   */
  #getHostLabels(index: ClusterIndex, host: HostFacts): Labels {
    const { labels, views } = this.#options;
    const own = labels.of(index.name, host);
    const [cluster, name] = [own.get("cluster"), own.get("host")];
    if (index.name !== SELF_CLUSTER || cluster === "" || name === "") return own;
    for (const { index: other } of views()) {
      if (other.name !== cluster) continue;
      const hostLabels = labels.of(cluster, other.host(other.findRow(name)) ?? createHostFacts(name));
      return [...own.entries()].every(([label, value]) => hostLabels.get(label) === value) ? hostLabels : own;
    }
    return own;
  }

  /**
   * Returns the hosts selected by `instance` matchers, if any. Exporter dashboards query one instance at a time, so the
   * other hosts need not be read.
   */
  #findInstanceHosts(matchers: readonly Matcher[]): readonly string[] | undefined {
    if (this.#options.labels.isConfigured("instance")) return undefined;
    return listAllowedValues(matchers, "instance")?.map((instance) => parseAddress(instance)?.host ?? instance);
  }

  async #read(
    match: ColumnMatch,
    selection: Selection,
    hostReader: HostReader,
    samplesLeft: number,
  ): Promise<SeriesData[]> {
    const { view, column, metric, own, alike } = match;
    const { index } = view;
    const { matchers, fromMs, toMs, stepMs, slicer, signal } = selection;
    const isOwn = index.name === SELF_CLUSTER;
    const columns = findColumns(index, column);
    const getHoldMs = createHoldLookup(index, column);
    const hosts = isOwn ? undefined : (listAllowedValues(matchers, "host") ?? this.#findInstanceHosts(matchers));
    // Instant queries need too little data to benefit from downsampling. With fractional steps, rounding could put
    // samples on the wrong side of a step boundary.
    const isStepped = stepMs !== undefined && Number.isInteger(stepMs) && fromMs < toMs;
    const heldAt = isStepped ? { startMs: fromMs, stepMs } : undefined;
    const found = new Map<string, Series>();
    try {
      const range = {
        fromMs: fromMs - Math.max(getHoldMs(NONE), RRD_LOOKBACK_MS),
        toMs: toMs + 1,
        neededFromMs: fromMs,
        heldAt,
        samplesMax: samplesLeft,
      };
      const names = { cluster: index.name, metric: column, alike };
      if (hosts === undefined) {
        for (const [host, series] of await this.#options.history.readMany(names, range, signal))
          found.set(host, series);
      }
      for (const host of hosts ?? []) {
        const series = hostReader.has(view)
          ? (await hostReader.read(view, host)).get(column)
          : (await this.#options.history.readMany({ ...names, host }, range, signal)).get(column);
        if (series !== undefined) found.set(host, series);
      }
    } catch (error) {
      if (error instanceof HistoryError) throw createSampleLimitError(selection.samplesMax);
      throw error;
    }
    const hostMatchers = matchers.filter(({ label }) => label !== TEXT_LABEL);
    const results: SeriesData[] = [];
    for (const [host, series] of found) {
      const pause = slicer?.next();
      if (pause !== undefined) await pause;
      const row = index.findRow(host);
      const hostLabels = this.#getHostLabels(index, index.host(row) ?? createHostFacts(host));
      const labels = withTarget(hostLabels, index.meta(row, columns[0] ?? NONE)).withAll(own);
      if (!isSelected(series.kind === "text" ? hostMatchers : matchers, metric, labels)) continue;
      const holdMs = Math.max(getHoldMs(row), estimateSpacingMs(series.timesMs, heldAt) * 1.5);
      if (series.kind === "number") {
        const { timesMs, values } = series;
        const data = { name: metric, labels, repeatMs: REPEAT_MS, holdMs, timesMs, values };
        results.push(isOwn || own.length > 0 ? withEndTimes(data) : data);
      } else results.push(...splitTextSeries(series, { name: metric, labels, repeatMs: REPEAT_MS, holdMs }, matchers));
    }
    return results;
  }
}

function computeHoldMs(index: ClusterIndex, columns: readonly number[], row: number): number {
  if (index.name === SELF_CLUSTER) return OWN_HOLD_MS;
  const tmaxS = Math.max(0, ...columns.map((number) => index.meta(row, number)?.tmaxS ?? 0));
  return tmaxS > 0 ? tmaxS * 1_000 * TMAX_FACTOR : DEFAULT_HOLD_MS;
}

/**
 * Batches the reads for a selection. Reads all of a host's metrics at once instead of sending a separate archive
 * request for each metric.
 */
class HostReader {
  readonly #history: HistoryPort;
  readonly #selection: Selection;
  /**
   * The lookback period for each cluster that has many selected columns. Samples up to this long before the range may
   * still be valid within the range.
   */
  readonly #holdMs = new Map<ClusterView, number>();
  /** Caches results by cluster and host so that each host is read only once. */
  readonly #cache = new Map<string, Promise<Map<string, Series>>>();

  constructor(history: HistoryPort, columns: readonly ColumnMatch[], selection: Selection) {
    this.#history = history;
    this.#selection = selection;
    for (const [view, found] of groupBy(columns, (match) => match.view)) {
      if (found.length <= SEPARATE_COLUMNS_MAX) continue;
      const { index } = view;
      const holdMs = found.map(({ column }) => computeHoldMs(index, findColumns(index, column), NONE));
      this.#holdMs.set(
        view,
        holdMs.reduce((max, ms) => Math.max(max, ms), RRD_LOOKBACK_MS),
      );
    }
  }

  has(view: ClusterView): boolean {
    return this.#holdMs.has(view);
  }

  /** Reads all series of a host, keyed by column. */
  read(view: ClusterView, host: string): Promise<Map<string, Series>> {
    const { fromMs, toMs, samplesMax, signal } = this.#selection;
    const cluster = view.index.name;
    const range = { fromMs: fromMs - (this.#holdMs.get(view) ?? 0), toMs: toMs + 1, samplesMax };
    return getOrInsert(this.#cache, `${cluster}\0${host}`, () =>
      this.#history.readMany({ cluster, host }, range, signal),
    );
  }
}

/** Maximum number of hosts to read individually. If more are selected, all hosts are read together. */
const NAMED_HOSTS_MAX = 64;

/** Returns the label values that the matchers allow, or undefined if they are not limited to a short list. */
function listAllowedValues(matchers: readonly Matcher[], wanted: "host" | "instance"): readonly string[] | undefined {
  for (const { label, operator, value, texts } of matchers) {
    if (label !== wanted || value === "") continue;
    if (operator === "=") return [value];
    if (operator === "=~" && texts !== undefined && texts.size <= NAMED_HOSTS_MAX)
      return [...texts].filter((host) => host !== "");
  }
  return undefined;
}

/**
 * Decides whether to list a host's series.
 * @param timeMs when the host reported the value
 * @param holdMs how long the value stays valid
 */
type SeriesPredicate = (found: ColumnMatch, host: string, timeMs: number, holdMs: number) => boolean;

/** Returns a function that tells how long a row's value stays valid. */
function createHoldLookup(index: ClusterIndex, name: string): (row: number) => number {
  const columns = findColumns(index, name);
  return (row) => computeHoldMs(index, columns, row);
}

/**
 * Finds the columns with the given name. There can be two, because a metric may be numeric on one host and text on
 * another.
 */
function findColumns(index: ClusterIndex, name: string): number[] {
  return (["number", "text"] as const).map((kind) => index.findColumn(name, kind)).filter((column) => column !== NONE);
}

function isSelected(matchers: readonly Matcher[], name: string, labels: Labels): boolean {
  return matchers.every((matcher) =>
    matches(matcher, matcher.label === METRIC_NAME ? name : labels.get(matcher.label)),
  );
}

/** Number of gaps that are sampled to estimate the sample interval. */
const SAMPLED_GAPS = 9;

/**
 * Estimates the interval between samples. Averages in an RRD file are spaced further apart than the original samples.
 * @param heldAt the evaluation times; samples not needed at these times may have been omitted
 * @returns the median gap, or 0 if there are too few samples
 */
function estimateSpacingMs(timesMs: Float64Array, heldAt: TimeGrid | undefined): number {
  if (timesMs.length < SPACING_SAMPLES_MIN) return 0;
  if (heldAt === undefined) return computeMedianGapMs(timesMs, () => true);
  const step = (i: number) => getStepIndex(heldAt, timesMs[i] as number);
  const isPair = (i: number) => step(i) === step(i - 1) && isConsecutive(timesMs, i, heldAt);
  // Prefer gaps between samples in the same step. If such gaps exist, any longer gaps are outages. If no step has two
  // samples, the sample interval is longer than the step.
  return computeMedianGapMs(timesMs, isPair) || computeMedianGapMs(timesMs, (i) => isConsecutive(timesMs, i, heldAt));
}

/**
 * Returns the median of a few evenly distributed gaps, or 0 if no gap is eligible.
 * @param isEligible whether the gap before sample i may be used
 */
function computeMedianGapMs(timesMs: Float64Array, isEligible: (i: number) => boolean): number {
  const gaps: number[] = [];
  const stride = Math.ceil(timesMs.length / SAMPLED_GAPS);
  for (let i = stride; i < timesMs.length; i += stride) {
    while (i < timesMs.length && !isEligible(i)) i++;
    if (i < timesMs.length) gaps.push((timesMs[i] as number) - (timesMs[i - 1] as number));
  }
  return gaps.sort((a, b) => a - b)[gaps.length >> 1] ?? 0;
}

/** Whether sample i directly follows the previous sample, with no samples omitted in between. */
function isConsecutive(timesMs: Float64Array, i: number, heldAt: TimeGrid): boolean {
  const [timeMs = 0, nextMs = Number.POSITIVE_INFINITY] = [timesMs[i], timesMs[i + 1]];
  const step = getStepIndex(heldAt, timeMs);
  // If the gap spans an entire step, no sample was omitted, because the last sample of each step is always kept.
  if (step - getStepIndex(heldAt, timesMs[i - 1] ?? timeMs) > 1) return true;
  return countNeededSamples(heldAt, step) === 2 && step < getStepIndex(heldAt, nextMs);
}

/**
 * Converts NaN samples to end times. In internal series and labelled series, NaN marks the end of the series (see
 * own-series.ts and sensors/openmetrics).
 */
function withEndTimes(data: SeriesData): SeriesData {
  const { timesMs, values } = data;
  if (!values.some(Number.isNaN)) return data;
  return {
    ...data,
    timesMs: timesMs.filter((_, i) => !Number.isNaN(values[i])),
    values: values.filter((value) => !Number.isNaN(value)),
    endsMs: timesMs.filter((_, i) => Number.isNaN(values[i])),
  };
}

/** Creates one series for each distinct string value. Each series ends when the value changes. */
function splitTextSeries(
  { timesMs, texts }: TextSeries,
  common: Omit<SeriesData, "timesMs" | "values" | "endsMs">,
  matchers: readonly Matcher[],
): SeriesData[] {
  const byText = new Map<string, { times: number[]; ends: number[] }>();
  let previous: { times: number[]; ends: number[] } | undefined;
  texts.forEach((text, i) => {
    const series = getOrInsert(byText, text, () => ({ times: [], ends: [] }));
    if (previous !== series) previous?.ends.push(timesMs[i] as number);
    series.times.push(timesMs[i] as number);
    previous = series;
  });
  const wanted = matchers.filter(({ label }) => label === TEXT_LABEL);
  return [...byText]
    .filter(([text]) => wanted.every((matcher) => matches(matcher, text)))
    .map(([text, { times, ends }]) => ({
      ...common,
      labels: common.labels.with(TEXT_LABEL, text),
      timesMs: Float64Array.from(times),
      values: new Float64Array(times.length).fill(1),
      endsMs: Float64Array.from(ends),
    }));
}

function createSampleLimitError(samplesMax: number): QueryError {
  const message = `more than ${samplesMax} samples; use a shorter range or select fewer series`;
  return new QueryError("limit", message);
}
