/** Series for queries: the history of every metric of every host, and those that only Grate knows. */
import { getOrInsert } from "../../core/base/maps.js";
import type { Turns } from "../../core/base/turns.js";
import { type Alert, SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import type { Archive } from "../../core/model/history/archive.js";
import { type HeldAt, SPACING_SAMPLES_MIN, samplesOf, stepOf } from "../../core/model/history/held-at.js";
import type { Series, TextSeries } from "../../core/model/history/series.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { columnParts, type LabelPair } from "../../core/model/hosts/column-name.js";
import { type ClusterView, rowsOf, slotOf } from "../../core/model/hosts/columns.js";
import { type HostFacts, newHostFacts } from "../../core/model/hosts/host.js";
import { TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import { isJobUsage } from "../../core/model/jobs/job-usage.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { parseAddress } from "../../core/net/address.js";
import type { Matcher } from "../../core/promql/ast.js";
import { type QueryData, type Selection, type SeriesData, tooManySeries } from "../../core/promql/data.js";
import { QueryError } from "../../core/promql/error.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { mayMatch } from "../../core/promql/own-labels.js";
import { matches } from "../../core/promql/parse/matcher.js";
import type { SeriesName } from "../../core/promql/port.js";
import { withTarget } from "../../core/promql/target-labels.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { ALERTS, alertSeries } from "./alert-series.js";
import { HistoryError, type HistoryPort } from "./history.js";

/** Rows of gmetad's yearly archive apply for ten minutes, so a row from before the range may still apply to it. */
const OLD_ROWS_MS = 15 * 60_000;

/** Functions over a range see an unchanged value this often, as if it had been polled. */
const REPEAT_MS = 15_000;

/** For metrics without a TMAX. */
const DEFAULT_HOLD_MS = 5 * 60_000;

/** For our own series, which are written at least this often while they are known. */
const OWN_HOLD_MS = 10 * 60_000;

/** Longer than between two spills: hosts seen after the range may have reported in it, but not be archived yet. */
const UNARCHIVED_MS = 15 * 60_000;

export interface SeriesSourceOptions {
  readonly history: HistoryPort;
  /** All clusters, including the collector's own. */
  readonly views: () => Iterable<ClusterView>;
  readonly labels: HostLabels;
  /** Knows hosts that have left. */
  readonly archive?: Pick<Archive, "hostsOf"> | undefined;
  /** Active alerts. */
  readonly alerts?: (() => readonly Alert[]) | undefined;
}

/** If more columns of a host are wanted, all of its metrics are read in one pass. */
const COLUMNS_ALONE_MAX = 16;

/** What a column name stands for in a cluster: a metric, and the labels that its series have besides those of their hosts. */
interface Found {
  readonly view: ClusterView;
  readonly column: string;
  readonly metric: string;
  readonly own: readonly LabelPair[];
  /** All columns of the metric that can match. */
  readonly alike: readonly string[];
  /** The metric has no other column in the cluster. */
  readonly isOnly: boolean;
}

export class SeriesSource implements QueryData {
  /** The same data by host and metric. */
  readonly history: HistoryPort;
  readonly #options: SeriesSourceOptions;

  constructor(options: SeriesSourceOptions) {
    this.history = options.history;
    this.#options = options;
  }

  async select(selection: Selection): Promise<readonly SeriesData[]> {
    const { matchers, seriesMax, turns, signal } = selection;
    const found = this.#alerts(matchers);
    if (found.length > seriesMax) throw tooManySeries(seriesMax);
    /** Series found so far: two columns can give the same one if labels repeat those of the host. */
    const known = new Set<string>();
    let samplesLeft = selection.samplesMax;
    const columns = await this.#foundColumns(matchers, turns);
    const wholeHosts = new WholeHosts(this.#options.history, columns, selection);
    for (const one of columns) {
      const pause = turns?.next();
      if (pause !== undefined) await pause;
      signal?.throwIfAborted();
      for (const series of await this.#read(one, selection, wholeHosts, samplesLeft)) {
        if (!one.isOnly) {
          const identity = `${series.name}\0${series.labels.key}`;
          if (known.has(identity)) continue;
          known.add(identity);
        }
        found.push(series);
        samplesLeft -= series.timesMs.length;
      }
      if (found.length > seriesMax) throw tooManySeries(seriesMax);
    }
    return found;
  }

  /** Series by the latest values of hosts; undefined for each that does not match, so that callers can pause. */
  *names(matchers: readonly Matcher[], isWanted: IsWanted = () => true): Generator<SeriesName | undefined> {
    for (const { name, labels, endsMs } of this.#alerts(matchers)) if (endsMs === undefined) yield { name, labels };
    for (const found of this.#columns(matchers)) {
      if (found === undefined) {
        yield undefined;
        continue;
      }
      const { view, column: name, metric, own } = found;
      const { index } = view;
      const holdOf = holdsMs(index, name);
      for (const column of columnsOf(index, name)) {
        const cells = view.column(column);
        if (cells === undefined) continue;
        for (const row of rowsOf(cells, view.rowCount)) {
          const host = index.host(row);
          const slot = slotOf(cells, row);
          const value = cells.kind === "text" ? cells.texts[slot] : cells.values[slot];
          if (host === undefined || value === undefined || Number.isNaN(value)) continue;
          if (!isWanted(found, host.name, cells.timesMs[slot] ?? 0, holdOf(row))) continue;
          const ofHost = withTarget(this.#labelsOf(index, host), index.meta(row, column)).withAll(own);
          const labels = typeof value === "string" ? ofHost.with(TEXT_LABEL, value) : ofHost;
          yield isSelected(matchers, metric, labels) ? { name: metric, labels } : undefined;
        }
      }
    }
  }

  /**
   * Series that had a value in the range, including those of hosts that have left. For texts, only the last one counts. If the
   * archive cannot tell, all known series are returned, because a list must not lack a host.
   */
  async namesIn(
    matchers: readonly Matcher[],
    fromMs: number,
    toMs: number,
    turns?: Turns,
  ): Promise<Iterable<SeriesName | undefined>> {
    const { archive } = this.#options;
    const byIndex = groupBy(await this.#foundColumns(matchers, turns), ({ view }) => view.index);
    /** Hosts in the archive, by column; undefined if it cannot tell. */
    const archived = new Map<ClusterIndex, ReadonlyMap<string, Set<string>> | undefined>();
    for (const [index, columns] of byIndex) {
      const query = { cluster: index.name, metrics: columns.map(({ column }) => column), fromMs, toMs };
      // For a single point in time, only the current state counts.
      const hosts = archive === undefined || fromMs === toMs ? new Map() : await archive.hostsOf?.(query);
      archived.set(index, hosts && new Map(Array.from(hosts, ([column, names]) => [column, new Set(names)])));
    }
    return this.#namesIn(matchers, [...byIndex.values()].flat(), archived, { fromMs, toMs });
  }

  *#namesIn(
    matchers: readonly Matcher[],
    columns: readonly Found[],
    archived: ReadonlyMap<ClusterIndex, ReadonlyMap<string, Set<string>> | undefined>,
    { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
  ): Generator<SeriesName | undefined> {
    yield* this.names(matchers, ({ view, column }, host, timeMs, holdMs) => {
      const byColumn = archived.get(view.index);
      const isArchived = byColumn?.get(column)?.delete(host) === true;
      const isHeld = timeMs + holdMs >= fromMs && timeMs <= toMs + UNARCHIVED_MS;
      return byColumn === undefined || isArchived || isHeld;
    });
    // The remaining hosts have left since, or their series have ended.
    for (const { view, column, metric, own } of columns) {
      const { index } = view;
      for (const name of archived.get(index)?.get(column) ?? []) {
        const labels = this.#labelsOf(index, index.host(index.findRow(name)) ?? newHostFacts(name)).withAll(own);
        yield isSelected(matchers, metric, labels) ? { name: metric, labels } : undefined;
      }
    }
  }

  async #foundColumns(matchers: readonly Matcher[], turns: Turns | undefined): Promise<Found[]> {
    const found: Found[] = [];
    for (const one of this.#columns(matchers)) {
      const pause = turns?.next();
      if (pause !== undefined) await pause;
      if (one !== undefined) found.push(one);
    }
    return found;
  }

  #alerts(matchers: readonly Matcher[]): SeriesData[] {
    const isMeant = matchers.every((matcher) => matcher.label !== METRIC_NAME || matches(matcher, ALERTS));
    if (!isMeant) return [];
    return alertSeries(this.#options.alerts?.() ?? []).filter(({ name, labels }) => isSelected(matchers, name, labels));
  }

  /** Columns that can match, with their clusters; undefined in between, so that callers can pause. */
  *#columns(matchers: readonly Matcher[]): Generator<Found | undefined> {
    const ofLabel = (label: string) => matchers.filter((matcher) => matcher.label === label);
    const [names, clusters] = [ofLabel(METRIC_NAME), ofLabel("cluster")];
    for (const view of this.#options.views()) {
      const { index } = view;
      if (index.name !== SELF_CLUSTER && !clusters.every((matcher) => matches(matcher, index.name))) continue;
      for (const metric of [...index.metrics()]) {
        if (!names.every((matcher) => matches(matcher, metric))) {
          yield undefined;
          continue;
        }
        // Job usage is a new text with each report, and each would be another series.
        const facts = index.columnsOf(metric).map((column) => index.columnFacts(column));
        const columns = new Set(facts.filter((one) => !isJobUsage(one)).map(({ name }) => name));
        const found = Array.from(columns, (column) => ({ column, own: columnParts(column).labels })).filter(
          ({ own }) => mayMatch(own, matchers) && (index.name === SELF_CLUSTER || this.#canHave(own, matchers)),
        );
        const alike = found.map(({ column }) => column);
        yield undefined;
        for (const one of found) yield { ...one, view, metric, alike, isOnly: columns.size === 1 };
      }
    }
  }

  /** Rules out columns whose series cannot have a wanted label, either of their own or from hosts and exporters. */
  #canHave(own: readonly LabelPair[], matchers: readonly Matcher[]): boolean {
    const { labels } = this.#options;
    return matchers.every(
      (matcher) =>
        matcher.label === METRIC_NAME ||
        labels.isUsual(matcher.label) ||
        own.some(([name]) => name === matcher.label) ||
        matches(matcher, ""),
    );
  }

  /** Our own series about a host, such as whether it is up, have all labels of that host, as in triggers. */
  #labelsOf(index: ClusterIndex, host: HostFacts): Labels {
    const { labels, views } = this.#options;
    const own = labels.of(index.name, host);
    const [cluster, name] = [own.get("cluster"), own.get("host")];
    if (index.name !== SELF_CLUSTER || cluster === "" || name === "") return own;
    for (const { index: other } of views()) {
      if (other.name !== cluster) continue;
      const ofHost = labels.of(cluster, other.host(other.findRow(name)) ?? newHostFacts(name));
      return [...own.entries()].every(([label, value]) => ofHost.get(label) === value) ? ofHost : own;
    }
    return own;
  }

  /** Dashboards for exporters query one instance at a time, so the other hosts need not be read. */
  #hostsOfInstances(matchers: readonly Matcher[]): readonly string[] | undefined {
    if (this.#options.labels.isConfigured("instance")) return undefined;
    return hostsIn(matchers, "instance")?.map((instance) => parseAddress(instance)?.host ?? instance);
  }

  async #read(one: Found, selection: Selection, wholeHosts: WholeHosts, samplesLeft: number): Promise<SeriesData[]> {
    const { view, column, metric, own, alike } = one;
    const { index } = view;
    const { matchers, fromMs, toMs, stepMs, turns, signal } = selection;
    const isOwn = index.name === SELF_CLUSTER;
    const columns = columnsOf(index, column);
    const holdOf = holdsMs(index, column);
    const hosts = isOwn ? undefined : (hostsIn(matchers, "host") ?? this.#hostsOfInstances(matchers));
    // A single time needs little data. With fractional steps, rounding could put samples on the wrong side of one.
    const isStepped = stepMs !== undefined && Number.isInteger(stepMs) && fromMs < toMs;
    const heldAt = isStepped ? { startMs: fromMs, stepMs } : undefined;
    const found = new Map<string, Series>();
    try {
      const range = {
        fromMs: fromMs - Math.max(holdOf(NONE), OLD_ROWS_MS),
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
        const series = wholeHosts.has(view)
          ? (await wholeHosts.read(view, host)).get(column)
          : (await this.#options.history.readMany({ ...names, host }, range, signal)).get(column);
        if (series !== undefined) found.set(host, series);
      }
    } catch (error) {
      if (error instanceof HistoryError) throw tooManySamples(selection.samplesMax);
      throw error;
    }
    const ofHosts = matchers.filter(({ label }) => label !== TEXT_LABEL);
    const answers: SeriesData[] = [];
    for (const [host, series] of found) {
      const pause = turns?.next();
      if (pause !== undefined) await pause;
      const row = index.findRow(host);
      const ofHost = this.#labelsOf(index, index.host(row) ?? newHostFacts(host));
      const labels = withTarget(ofHost, index.meta(row, columns[0] ?? NONE)).withAll(own);
      if (!isSelected(series.kind === "text" ? ofHosts : matchers, metric, labels)) continue;
      const holdMs = Math.max(holdOf(row), spacingMs(series.timesMs, heldAt) * 1.5);
      if (series.kind === "number") {
        const { timesMs, values } = series;
        const data = { name: metric, labels, repeatMs: REPEAT_MS, holdMs, timesMs, values };
        answers.push(isOwn || own.length > 0 ? withEnds(data) : data);
      } else answers.push(...textSeries(series, { name: metric, labels, repeatMs: REPEAT_MS, holdMs }, matchers));
    }
    return answers;
  }
}

function holdMsOf(index: ClusterIndex, columns: readonly number[], row: number): number {
  if (index.name === SELF_CLUSTER) return OWN_HOLD_MS;
  const tmaxS = Math.max(0, ...columns.map((number) => index.meta(row, number)?.tmaxS ?? 0));
  return tmaxS > 0 ? tmaxS * 1_000 * TMAX_FACTOR : DEFAULT_HOLD_MS;
}

/** Reads all metrics of a host at once for a selection; otherwise, each would need a request to the archive. */
class WholeHosts {
  readonly #history: HistoryPort;
  readonly #selection: Selection;
  /** By cluster: how long before the range a sample may be and still apply to it. Only clusters with many wanted columns. */
  readonly #holdMs = new Map<ClusterView, number>();
  /** Results by cluster and host, so that each host is read only once. */
  readonly #read = new Map<string, Promise<Map<string, Series>>>();

  constructor(history: HistoryPort, columns: readonly Found[], selection: Selection) {
    this.#history = history;
    this.#selection = selection;
    for (const [view, found] of groupBy(columns, (one) => one.view)) {
      if (found.length <= COLUMNS_ALONE_MAX) continue;
      const { index } = view;
      const holdMs = found.map(({ column }) => holdMsOf(index, columnsOf(index, column), NONE));
      this.#holdMs.set(
        view,
        holdMs.reduce((most, one) => Math.max(most, one), OLD_ROWS_MS),
      );
    }
  }

  has(view: ClusterView): boolean {
    return this.#holdMs.has(view);
  }

  /** @returns series by column */
  read(view: ClusterView, host: string): Promise<Map<string, Series>> {
    const { fromMs, toMs, samplesMax, signal } = this.#selection;
    const cluster = view.index.name;
    const range = { fromMs: fromMs - (this.#holdMs.get(view) ?? 0), toMs: toMs + 1, samplesMax };
    return getOrInsert(this.#read, `${cluster}\0${host}`, () =>
      this.#history.readMany({ cluster, host }, range, signal),
    );
  }
}

/** Up to this many hosts are read one by one; for more, all hosts are read together. */
const HOSTS_NAMED_MAX = 64;

/** @returns the values that the matchers allow; undefined if it may be any */
function hostsIn(matchers: readonly Matcher[], wanted: "host" | "instance"): readonly string[] | undefined {
  for (const { label, operator, value, texts } of matchers) {
    if (label !== wanted || value === "") continue;
    if (operator === "=") return [value];
    if (operator === "=~" && texts !== undefined && texts.size <= HOSTS_NAMED_MAX)
      return [...texts].filter((host) => host !== "");
  }
  return undefined;
}

/** @param timeMs when the host reported the value @param holdMs how long it applies */
type IsWanted = (found: Found, host: string, timeMs: number, holdMs: number) => boolean;

/** @returns how long a value of the row applies */
function holdsMs(index: ClusterIndex, name: string): (row: number) => number {
  const columns = columnsOf(index, name);
  return (row) => holdMsOf(index, columns, row);
}

/** A metric may be a number on one host and a text on another. */
function columnsOf(index: ClusterIndex, name: string): number[] {
  return (["number", "text"] as const).map((kind) => index.findColumn(name, kind)).filter((column) => column !== NONE);
}

function isSelected(matchers: readonly Matcher[], name: string, labels: Labels): boolean {
  return matchers.every((matcher) =>
    matches(matcher, matcher.label === METRIC_NAME ? name : labels.get(matcher.label)),
  );
}

/** How many gaps are checked to find the distance between samples. */
const GAPS = 9;

/**
 * Distance between samples: averages in an RRD file are further apart than the samples they were made from.
 * @param heldAt samples that do not matter at these times may have been left out
 * @returns the median; 0 if there are too few samples
 */
function spacingMs(timesMs: Float64Array, heldAt: HeldAt | undefined): number {
  if (timesMs.length < SPACING_SAMPLES_MIN) return 0;
  if (heldAt === undefined) return medianGapMs(timesMs, () => true);
  const step = (i: number) => stepOf(heldAt, timesMs[i] as number);
  const isPair = (i: number) => step(i) === step(i - 1) && followsItsNeighbour(timesMs, i, heldAt);
  // If no step has two samples, they are further apart than steps; otherwise, a longer gap is an outage.
  return medianGapMs(timesMs, isPair) || medianGapMs(timesMs, (i) => followsItsNeighbour(timesMs, i, heldAt));
}

/** @param counts whether the gap before sample i counts @returns 0 if none does */
function medianGapMs(timesMs: Float64Array, counts: (i: number) => boolean): number {
  const gaps: number[] = [];
  const sample = Math.ceil(timesMs.length / GAPS);
  for (let i = sample; i < timesMs.length; i += sample) {
    while (i < timesMs.length && !counts(i)) i++;
    if (i < timesMs.length) gaps.push((timesMs[i] as number) - (timesMs[i - 1] as number));
  }
  return gaps.sort((a, b) => a - b)[gaps.length >> 1] ?? 0;
}

/** Whether nothing was left out before this sample. */
function followsItsNeighbour(timesMs: Float64Array, i: number, heldAt: HeldAt): boolean {
  const [timeMs = 0, nextMs = Number.POSITIVE_INFINITY] = [timesMs[i], timesMs[i + 1]];
  const step = stepOf(heldAt, timeMs);
  // Samples are further apart than steps, and the last one of each step is always there.
  if (step - stepOf(heldAt, timesMs[i - 1] ?? timeMs) > 1) return true;
  return samplesOf(heldAt, step) === 2 && step < stepOf(heldAt, nextMs);
}

/** In our own series and those with labels, NaN marks the end of the series, see own-series.ts and sensors/openmetrics. */
function withEnds(data: SeriesData): SeriesData {
  const { timesMs, values } = data;
  if (!values.some(Number.isNaN)) return data;
  return {
    ...data,
    timesMs: timesMs.filter((_, i) => !Number.isNaN(values[i])),
    values: values.filter((value) => !Number.isNaN(value)),
    endsMs: timesMs.filter((_, i) => Number.isNaN(values[i])),
  };
}

/** One series for each text, which ends when another text begins. */
function textSeries(
  { timesMs, texts }: TextSeries,
  common: Omit<SeriesData, "timesMs" | "values" | "endsMs">,
  matchers: readonly Matcher[],
): SeriesData[] {
  const byText = new Map<string, { times: number[]; ends: number[] }>();
  let before: { times: number[]; ends: number[] } | undefined;
  texts.forEach((text, i) => {
    const series = getOrInsert(byText, text, () => ({ times: [], ends: [] }));
    if (before !== series) before?.ends.push(timesMs[i] as number);
    series.times.push(timesMs[i] as number);
    before = series;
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

function tooManySamples(samplesMax: number): QueryError {
  const message = `more than ${samplesMax} samples; ask for a shorter range or fewer series`;
  return new QueryError("limit", message);
}
