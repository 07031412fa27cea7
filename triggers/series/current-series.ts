import { getOrInsert } from "../../core/base/maps.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { parseColumnName } from "../../core/model/hosts/column-name.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { Expression, Matcher, RangeSelector, Selector } from "../../core/promql/ast.js";
import type { QueryData } from "../../core/promql/data.js";
import type { Inputs } from "../../core/promql/evaluate/inputs.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { listSelectors } from "../../core/promql/loaded-inputs.js";
import { getMetricName } from "../../core/promql/metric-name.js";
import { matches } from "../../core/promql/parse/matcher.js";
import { Rows } from "../../core/promql/rows.js";
import { isScraped, TARGET_LABELS } from "../../core/promql/target-labels.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { EMPTY_VECTOR, type Samples, type Vector } from "../../core/promql/vector.js";
import { getMetricPart, getPlainPart, type MetricPart } from "./metric-rows.js";
import {
  isCellOverdue,
  isMeasuredElsewhere,
  type Liveness,
  listLabelledCells,
  MetricReader,
  type MetricValues,
} from "./metric-values.js";
import { Universe } from "./universe.js";
import { type Bounds, ColumnCopies, computeBounds, MetricWindow, type Mode } from "./window.js";

/** The hosts that a trigger covers. */
export interface Scope {
  /** Identifies the scope. */
  readonly key: string;
  covers(labels: Labels): boolean;
}

export const EVERYTHING: Scope = { key: "", covers: () => true };

/** Rows selected by a selector. */
interface RowSelection {
  /** Indexes of the selected rows; undefined if all rows are selected. */
  readonly indexes: readonly number[] | undefined;
  readonly rows: Rows;
}

/** Default step of subqueries. */
export const DEFAULT_STEP_MS = 60_000;

/** Name of the `up` series. A host can be silent even while it is up; see collector/ingest/own-series.ts. */
const UP = "up";
const SILENCE = "host_silence_seconds";

interface TrackedWindow {
  readonly part: MetricPart;
  readonly window: MetricWindow;
}

/**
 * Provides the data that triggers evaluate: the latest values from all clusters, plus recent history for some metrics.
 * All data is read once per evaluation and shared by all triggers.
 */
export class CurrentSeries {
  readonly #labels: HostLabels;
  readonly #windows = new Map<string, TrackedWindow>();
  /** Column pools, keyed by MetricPart.key. */
  readonly #copies = new Map<string, ColumnCopies>();
  /** The window for each range selector. */
  readonly #windowBySelector = new Map<Selector, MetricWindow>();
  #universe: Universe | undefined;
  /** Time of the evaluation, epoch ms. */
  nowMs = 0;
  #liveness: Liveness = { up: new Uint8Array(0), resumedMs: new Float64Array(0) };
  readonly #readers = new Map<string, MetricReader>();
  readonly #valueCache = new Map<string, MetricValues>();
  readonly #bounds = new Map<string, Bounds>();
  readonly #selections = new WeakMap<Rows, Map<string, RowSelection>>();
  /**
   * The metric part last used for each list of matchers. It stays the same across evaluations unless the metric name is
   * a pattern.
   */
  readonly #parts = new WeakMap<readonly Matcher[], MetricPart>();

  constructor(labels: HostLabels) {
    this.#labels = labels;
  }

  /** Starts retaining the recent values that the expression needs. */
  track(expression: Expression): void {
    for (const { selector, fromMs } of listHistorySelectors(expression)) {
      const metric = getMetricName(selector.matchers);
      if (metric === undefined || fromMs > 0) continue;
      this.#windowBySelector.set(selector, this.#retain(this.#getPart(metric, selector.matchers), -fromMs));
    }
  }

  /** Starts retaining recent values of a metric for all hosts. */
  retain(metric: string, depthMs: number): MetricWindow {
    return this.#retain(getMetricPart(metric, [], this.#labels), depthMs);
  }

  #retain(part: MetricPart, depthMs: number): MetricWindow {
    const key = `${part.key}\0${depthMs}`;
    const tracked = getOrInsert(this.#windows, key, () => {
      const copies = getOrInsert(this.#copies, part.key, () => new ColumnCopies());
      return { part, window: new MetricWindow(part.metric, depthMs, copies) };
    });
    return tracked.window;
  }

  /** Backfills the windows with values from before startup. Rejects if the stored history cannot be read. */
  async fillWindows(data: QueryData): Promise<void> {
    const nowMs = this.nowMs;
    for (const { part, window } of this.#windows.values()) {
      const name: Matcher = { label: METRIC_NAME, operator: "=", value: part.metric };
      const matchers = [name, ...(part.matchers ?? [])];
      const times = window.getMissingTimes(nowMs);
      if (times === undefined) continue;
      const series = await data.select({ matchers, ...times, seriesMax: 1_000_000, samplesMax: 50_000_000 });
      window.fill(series, this.#readValues(part).rows, nowMs);
    }
  }

  /** Begins an evaluation. This invalidates all results returned during the previous evaluation. */
  begin(views: readonly ClusterView[], nowMs: number): void {
    this.nowMs = nowMs;
    this.#valueCache.clear();
    this.#bounds.clear();
    if (this.#universe?.isUpToDate(views, this.#labels) !== true)
      this.#replaceUniverse(new Universe(views, this.#labels));
    this.#recordHostsUp();
    for (const { part, window } of this.#windows.values()) window.add(nowMs, this.#readValues(part));
  }

  /**
   * Whether all the history that the expression needs is retained. This is false for metrics selected by a pattern and
   * for fixed timestamps.
   */
  tracksAll(expression: Expression): boolean {
    return listHistorySelectors(expression).every(({ selector }) => this.#windowBySelector.has(selector));
  }

  /** Whether the expression needs history. */
  usesHistory(expression: Expression): boolean {
    return listAllSelectors(expression).some((selector) => this.#windowBySelector.has(selector));
  }

  /** Whether at least one evaluation has taken place. */
  get isReady(): boolean {
    return this.#universe !== undefined;
  }

  /** Returns the metric's unit as declared by any host, or "" if there is none. */
  getUnit(metric: string): string {
    for (const { view } of this.#universe?.spans ?? []) {
      const [column] = view.index.getMetricColumns(metric);
      const units = column === undefined ? "" : (view.index.meta(NONE, column)?.units.trim() ?? "");
      if (units !== "") return units;
    }
    return "";
  }

  /** Returns the latest value of a string metric, or undefined if there is none. */
  getText(metric: string, labels: Labels): string | undefined {
    const row = this.#universe?.find(labels);
    const { rows, held } = this.#readPlain(metric);
    return row === undefined || held[row] !== 1 ? undefined : rows.labels[row]?.get(TEXT_LABEL);
  }

  /** Whether the scope covers any host, source or other subject. */
  hasAny(scope: Scope): boolean {
    return this.#universe?.rows.labels.some((labels) => scope.covers(labels)) ?? false;
  }

  /** Whether the metric's series can have the label, either directly or inherited from their hosts. */
  hasLabel(metric: string, label: string): boolean {
    const isTargetLabel = (TARGET_LABELS as readonly string[]).includes(label);
    const isOwn = (this.#universe?.spans ?? []).some(({ view: { index } }) =>
      index
        .getMetricColumns(metric)
        .some(
          (column) =>
            (isTargetLabel && isScraped(index.meta(NONE, column))) ||
            parseColumnName(index.columnFacts(column).name).labels.some(([name]) => name === label),
        ),
    );
    return isOwn || this.hasAny({ key: "", covers: (labels) => labels.get(label) !== "" });
  }

  /** Whether the metric is sent by hosts rather than generated by Grate. */
  isSentByHosts(metric: string): boolean {
    const indexes = (this.#universe?.spans ?? []).map(({ view }) => view.index);
    return indexes.some((index) => index.name !== SELF_CLUSTER && index.getMetricColumns(metric).length > 0);
  }

  /** Whether every host that has the metric sends it as a string. */
  isText(metric: string): boolean {
    const kinds = new Set<string>();
    for (const { view } of this.#universe?.spans ?? []) {
      for (const column of view.index.getMetricColumns(metric)) kinds.add(view.index.columnFacts(column).kind);
    }
    return kinds.size === 1 && kinds.has("text");
  }

  /** Whether the host, source or other subject exists and has one of the metrics. */
  hasAnyMetric(labels: Labels, metrics: readonly string[]): boolean {
    const universe = this.#universe;
    const row = universe?.find(labels);
    if (universe === undefined || row === undefined) return false;
    if (metrics.length === 0) return true;
    const rows = [row, ...universe.getPartRows(labels)];
    return metrics.some((metric) => {
      const { held } = this.#readPlain(metric);
      return rows.some((candidate) => held[candidate] === 1) || listLabelledCells(universe, metric, row).length > 0;
    });
  }

  /** Whether the host has stopped sending one of the metrics. */
  isOverdue(labels: Labels, metrics: readonly string[]): boolean {
    const universe = this.#universe;
    const row = universe?.find(labels);
    if (universe === undefined || row === undefined) return false;
    return metrics.some((metric) => {
      const { fresh, held } = this.#readPlain(metric);
      if (held[row] === 1 && fresh[row] === 0) return true;
      return listLabelledCells(universe, metric, row).some((cell) =>
        isCellOverdue(cell, row, this.nowMs, this.#liveness),
      );
    });
  }

  /** Whether another device, such as a BMC, has measured one of the metrics since the host went silent. */
  isMeasuredElsewhere(labels: Labels, metrics: readonly string[]): boolean {
    const universe = this.#universe;
    const row = universe?.find(labels);
    if (universe === undefined || row === undefined || this.#liveness.up[row] !== 0) return false;
    return metrics.some((metric) => isMeasuredElsewhere(universe, metric, row, this.nowMs));
  }

  /**
   * Whether the result may depend on the read mode. This is the case if a value is overdue now, or may have been
   * overdue within the expression's time range.
   */
  hasOverdue(expression: Expression): boolean {
    return listAllSelectors(expression).some((selector) => {
      if (this.#windowBySelector.has(selector)) return true;
      return this.#listParts(selector).some((part) => {
        const { fresh, held } = this.#readValues(part);
        return Buffer.compare(fresh, held) !== 0;
      });
    });
  }

  /** Returns the names of all existing metrics. */
  metrics(): Set<string> {
    const names = new Set<string>();
    for (const { view } of this.#universe?.spans ?? []) for (const name of view.index.metrics()) names.add(name);
    return names;
  }

  /**
   * Returns the minimum and maximum of all series, including overdue ones, or undefined if that would require scanning
   * each series.
   */
  getBounds(node: Expression): Bounds | undefined {
    if (node.kind === "call") {
      const [range] = node.parameters;
      if (node.parameters.length !== 1 || range?.kind !== "range" || node.name === "absent_over_time") return undefined;
      const window = this.#findCurrentWindow(range);
      if (window === undefined) return undefined;
      const [held, fresh] = [window.bounds(node.name, "held"), window.bounds(node.name, "fresh")];
      return { min: Math.min(held.min, fresh.min), max: Math.max(held.max, fresh.max) };
    }
    if (node.kind !== "selector" || node.shift.offsetMs !== 0 || node.shift.at !== undefined) return undefined;
    const metric = getMetricName(node.matchers);
    if (metric === undefined) return undefined;
    const part = this.#getPart(metric, node.matchers);
    return getOrInsert(this.#bounds, part.key, () => {
      const { values, held } = this.#readValues(part);
      return computeBounds(values, held);
    });
  }

  /**
   * Creates the inputs for evaluating an expression within a scope.
   * @param readMode "fresh" omits overdue values, "held" uses their last known values, and "sent" omits metrics that
   *   were missing from a host's latest report
   */
  createInputs(scope: Scope, readMode: Mode | "sent"): Inputs {
    const series = this;
    const mode = readMode === "sent" ? "fresh" : readMode;
    return {
      // biome-ignore lint/correctness/useYield: all data is already in memory, so there is nothing to wait for
      *instant(selector, timesMs, wanted) {
        const timeMs = timesMs[0] as number;
        const isNow = timesMs.length === 1 && timeMs === series.nowMs;
        return isNow
          ? series.#readCurrent(selector, scope, readMode, wanted)
          : series.#readHistory(selector, scope, mode, timesMs);
      },
      samples: (selector) => series.#readSamples(selector, scope, mode),
      overTime: (name, range, parameter, timesMs) =>
        series.#computeOverTime(name, range, parameter, timesMs, scope, mode),
    };
  }

  #replaceUniverse(universe: Universe): void {
    const previous = this.#universe;
    const { up, resumedMs } = this.#liveness;
    const { count } = universe.rows;
    this.#liveness = { up: new Uint8Array(count).fill(1), resumedMs: new Float64Array(count) };
    universe.rows.labels.forEach((labels, row) => {
      const oldRow = previous?.find(labels);
      if (oldRow === undefined) return;
      this.#liveness.up[row] = up[oldRow] as number;
      this.#liveness.resumedMs[row] = resumedMs[oldRow] as number;
    });
    this.#universe = universe;
    this.#readers.clear();
  }

  /** Records which hosts are up. Values from before a host went silent remain invalid when it comes back. */
  #recordHostsUp(): void {
    const { up, resumedMs } = this.#liveness;
    const { values, held } = this.#readPlain(UP);
    const silence = this.#readPlain(SILENCE);
    for (let row = 0; row < up.length; row++) {
      const isSilent = silence.held[row] === 1 && (silence.values[row] as number) > 0;
      const isUp = held[row] === 0 || (values[row] === 1 && !isSilent);
      if (!isUp) resumedMs[row] = this.nowMs;
      up[row] = isUp ? 1 : 0;
    }
  }

  /**
   * Reads the metric's series that have no extra labels. The result uses the same row numbers as the Universe table.
   */
  #readPlain(metric: string): MetricValues {
    const indexes = this.#universe?.spans.map(({ view }) => view.index) ?? [];
    return this.#readValues(getPlainPart(metric, indexes));
  }

  #readValues(part: MetricPart): MetricValues {
    return getOrInsert(this.#valueCache, part.key, () => {
      const reader = getOrInsert(this.#readers, part.key, () => new MetricReader(part, this.#universe as Universe));
      return reader.read(this.nowMs, this.#liveness);
    });
  }

  #readCurrent(selector: Selector, scope: Scope, readMode: Mode | "sent", wanted: "value" | "time"): Vector {
    const vectors = this.#listParts(selector).map((part): Vector => {
      const { rows, values, ...presence } = this.#readValues(part);
      const output = wanted === "value" ? values : new Float64Array(values.length).fill(this.nowMs / 1_000);
      const present =
        readMode === "sent" ? (this.#readers.get(part.key) as MetricReader).getSentFlags() : presence[readMode];
      return pickRows(this.#selectRows(rows, selector, scope), { name: part.metric, values: output, present });
    });
    return concatVectors(vectors);
  }

  /** Reads historical values from the windows, one column at a time. */
  #readHistory(selector: Selector, scope: Scope, mode: Mode, timesMs: Float64Array): Vector {
    const window = this.#windowBySelector.get(selector);
    if (window?.rows === undefined) return EMPTY_VECTOR;
    const { indexes, rows } = this.#selectRows(window.rows, selector, scope);
    const steps = timesMs.length;
    const values = new Float64Array(rows.count * steps);
    const present = new Uint8Array(rows.count * steps);
    let next = 0;
    for (let step = 0; step < steps; step++) {
      const timeMs = timesMs[step] as number;
      while (next < window.columns.length && (window.columns[next]?.timeMs ?? 0) <= timeMs) next++;
      const column = window.columns[next - 1];
      if (column === undefined || timeMs - column.timeMs > 2 * window.stepMs) continue;
      for (let i = 0; i < rows.count; i++) {
        const row = indexes?.[i] ?? i;
        values[i * steps + step] = column.values[row] as number;
        present[i * steps + step] = column[mode][row] as number;
      }
    }
    return { kind: "vector", rows, name: window.metric, values, present };
  }

  #findCurrentWindow({ selector, rangeMs }: RangeSelector): MetricWindow | undefined {
    const window = this.#windowBySelector.get(selector);
    const endsNow = selector.shift.offsetMs === 0 && selector.shift.at === undefined;
    return endsNow && window?.rows !== undefined && window.depthMs === rangeMs ? window : undefined;
  }

  /** Computes a range function for all series at once. This only works for ranges that end at the current time. */
  #computeOverTime(
    name: string,
    range: RangeSelector,
    parameter: number,
    timesMs: Float64Array,
    scope: Scope,
    mode: Mode,
  ): Vector | undefined {
    const window = timesMs.length === 1 ? this.#findCurrentWindow(range) : undefined;
    if (window?.rows === undefined) return undefined;
    const result = window.computeOverTime(name, parameter, mode);
    return pickRows(this.#selectRows(window.rows, range.selector, scope), { name: window.metric, ...result });
  }

  #readSamples(selector: Selector, scope: Scope, mode: Mode): readonly Samples[] {
    const window = this.#windowBySelector.get(selector);
    if (window?.rows === undefined) return [];
    return window.samples(window.metric, this.#selectRows(window.rows, selector, scope).indexes, mode);
  }

  #listParts({ matchers }: Selector): MetricPart[] {
    const name = getMetricName(matchers);
    const names = matchers.filter(({ label }) => label === METRIC_NAME);
    const matchesName = (metric: string) => names.every((matcher) => matches(matcher, metric));
    const metrics = name === undefined ? [...this.metrics()].filter(matchesName) : [name];
    return metrics.map((metric) => this.#getPart(metric, matchers));
  }

  #getPart(metric: string, matchers: readonly Matcher[]): MetricPart {
    const cached = this.#parts.get(matchers);
    if (cached?.metric === metric) return cached;
    const part = getMetricPart(metric, matchers, this.#labels);
    this.#parts.set(matchers, part);
    return part;
  }

  /** Selects the matching rows. The result is cached per selector and scope until hosts are added or removed. */
  #selectRows(rows: Rows, selector: Selector, scope: Scope): RowSelection {
    const matchers = selector.matchers.filter(({ label }) => label !== METRIC_NAME);
    if (matchers.length === 0 && scope === EVERYTHING) return { indexes: undefined, rows };
    const cached = getOrInsert(this.#selections, rows, () => new Map<string, RowSelection>());
    const key = JSON.stringify([scope.key, matchers.map(({ label, operator, value }) => [label, operator, value])]);
    return getOrInsert(cached, key, () => {
      const indexes: number[] = [];
      rows.labels.forEach((labels, row) => {
        const isMatch = matchers.every((matcher) => matches(matcher, labels.get(matcher.label)));
        if (isMatch && scope.covers(labels)) indexes.push(row);
      });
      if (indexes.length === rows.count) return { indexes: undefined, rows };
      return { indexes, rows: new Rows(indexes.map((row) => rows.labels[row] as Labels)) };
    });
  }
}

const INSTANT_TIMES = { startMs: 0, endMs: 0, defaultStepMs: DEFAULT_STEP_MS };

const listHistorySelectors = (expression: Expression) =>
  listSelectors(expression, INSTANT_TIMES).filter(({ isRange, fromMs }) => isRange || fromMs !== 0);

/** Whether the expression needs values from any time other than now. */
export const needsHistory = (expression: Expression): boolean => listHistorySelectors(expression).length > 0;

const listAllSelectors = (expression: Expression) =>
  listSelectors(expression, INSTANT_TIMES).map(({ selector }) => selector);

function pickRows(
  { indexes, rows }: RowSelection,
  { name, values, present }: Pick<Vector, "name" | "values" | "present">,
): Vector {
  if (indexes === undefined) return { kind: "vector", rows, name, values, present };
  const picked = { values: new Float64Array(rows.count), present: new Uint8Array(rows.count) };
  for (let i = 0; i < indexes.length; i++) {
    const row = indexes[i] as number;
    picked.values[i] = values[row] as number;
    picked.present[i] = present[row] as number;
  }
  return { kind: "vector", rows, name, ...picked };
}

/** Concatenates the vectors of the metrics that match a pattern. */
function concatVectors(vectors: readonly Vector[]): Vector {
  const [first, ...others] = vectors;
  if (first === undefined) return EMPTY_VECTOR;
  if (others.length === 0) return first;
  const count = vectors.reduce((sum, { rows }) => sum + rows.count, 0);
  const values = new Float64Array(count);
  const present = new Uint8Array(count);
  let offset = 0;
  for (const vector of vectors) {
    values.set(vector.values, offset);
    present.set(vector.present, offset);
    offset += vector.rows.count;
  }
  return {
    kind: "vector",
    rows: new Rows(vectors.flatMap(({ rows }) => rows.labels)),
    name: vectors.flatMap(({ rows, name }) =>
      rows.labels.map((_, row) => (typeof name === "string" ? name : (name[row] ?? ""))),
    ),
    values,
    present,
  };
}
