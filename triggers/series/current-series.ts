/**
 * The data that triggers evaluate: the newest values of all clusters, and recent values of some metrics. Everything is read
 * once per evaluation of all triggers.
 */
import { getOrInsert } from "../../core/base/maps.js";
import { SELF_CLUSTER } from "../../core/model/alerts/alert.js";
import { NONE } from "../../core/model/hosts/cluster-index.js";
import { columnParts } from "../../core/model/hosts/column-name.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { Expression, Matcher, RangeSelector, Selector } from "../../core/promql/ast.js";
import type { QueryData } from "../../core/promql/data.js";
import type { Inputs } from "../../core/promql/evaluate/inputs.js";
import type { HostLabels } from "../../core/promql/host-labels.js";
import { type Labels, METRIC_NAME } from "../../core/promql/labels.js";
import { selectorsOf } from "../../core/promql/loaded.js";
import { metricNameOf } from "../../core/promql/metric-name.js";
import { matches } from "../../core/promql/parse/matcher.js";
import { Rows } from "../../core/promql/rows.js";
import { isScraped, TARGET_LABELS } from "../../core/promql/target-labels.js";
import { TEXT_LABEL } from "../../core/promql/text-label.js";
import { NOTHING, type Samples, type Vector } from "../../core/promql/vector.js";
import { type MetricPart, partOf, plainPart } from "./metric-rows.js";
import {
  isLate,
  isMeasuredElsewhere,
  type Liveness,
  labelledCells,
  MetricReader,
  type MetricValues,
} from "./metric-values.js";
import { Universe } from "./universe.js";
import { type Bounds, boundsOf, ColumnCopies, MetricWindow, type Mode } from "./window.js";

/** The hosts that a trigger covers. */
export interface Scope {
  /** Identifies the scope. */
  readonly key: string;
  covers(labels: Labels): boolean;
}

export const EVERYTHING: Scope = { key: "", covers: () => true };

/** Rows selected by a selector. */
interface Picked {
  /** undefined if all rows are selected. */
  readonly indexes: readonly number[] | undefined;
  readonly rows: Rows;
}

/** Default step of subqueries. */
export const DEFAULT_STEP_MS = 60_000;

/** See collector/ingest/own-series.ts: a host that is up may be silent, too. */
const UP = "up";
const SILENCE = "host_silence_seconds";

interface Followed {
  readonly part: MetricPart;
  readonly window: MetricWindow;
}

export class CurrentSeries {
  readonly #labels: HostLabels;
  readonly #windows = new Map<string, Followed>();
  /** By part, like the maps below. */
  readonly #copies = new Map<string, ColumnCopies>();
  /** The window for each selector of a range. */
  readonly #windowOf = new Map<Selector, MetricWindow>();
  #universe: Universe | undefined;
  /** Time of the evaluation, epoch ms. */
  nowMs = 0;
  #liveness: Liveness = { up: new Uint8Array(0), resumedMs: new Float64Array(0) };
  readonly #readers = new Map<string, MetricReader>();
  readonly #read = new Map<string, MetricValues>();
  readonly #bounds = new Map<string, Bounds>();
  readonly #picked = new WeakMap<Rows, Map<string, Picked>>();
  /** The last part for these matchers. It stays the same in every evaluation, except for patterns of metric names. */
  readonly #parts = new WeakMap<readonly Matcher[], MetricPart>();

  constructor(labels: HostLabels) {
    this.#labels = labels;
  }

  /** Keeps the recent values that the expression needs, from now on. */
  follow(expression: Expression): void {
    for (const { selector, fromMs } of selectorsOfPast(expression)) {
      const metric = metricNameOf(selector.matchers);
      if (metric === undefined || fromMs > 0) continue;
      this.#windowOf.set(selector, this.#keep(this.#partOf(metric, selector.matchers), -fromMs));
    }
  }

  /** Keeps recent values of a metric for all hosts, from now on. */
  keep(metric: string, depthMs: number): MetricWindow {
    return this.#keep(partOf(metric, [], this.#labels), depthMs);
  }

  #keep(part: MetricPart, depthMs: number): MetricWindow {
    const key = `${part.key}\0${depthMs}`;
    const followed = getOrInsert(this.#windows, key, () => {
      const copies = getOrInsert(this.#copies, part.key, () => new ColumnCopies());
      return { part, window: new MetricWindow(part.metric, depthMs, copies) };
    });
    return followed.window;
  }

  /** Fills the windows with values from before the start. Rejects if they cannot be read. */
  async fillWindows(data: QueryData): Promise<void> {
    const nowMs = this.nowMs;
    for (const { part, window } of this.#windows.values()) {
      const name: Matcher = { label: METRIC_NAME, operator: "=", value: part.metric };
      const matchers = [name, ...(part.matchers ?? [])];
      const times = window.timesBefore(nowMs);
      if (times === undefined) continue;
      const series = await data.select({ matchers, ...times, seriesMax: 1_000_000, samplesMax: 50_000_000 });
      window.fill(series, this.#valuesOf(part).rows, nowMs);
    }
  }

  /** Begins an evaluation; results returned for the previous one become invalid. */
  begin(views: readonly ClusterView[], nowMs: number): void {
    this.nowMs = nowMs;
    this.#read.clear();
    this.#bounds.clear();
    if (this.#universe?.isOf(views, this.#labels) !== true) this.#remake(new Universe(views, this.#labels));
    this.#recordHostsUp();
    for (const { part, window } of this.#windows.values()) window.add(nowMs, this.#valuesOf(part));
  }

  /**
   * Whether all history that the expression needs is kept. This is not so for metrics named by a pattern, and for fixed times.
   */
  followsAll(expression: Expression): boolean {
    return selectorsOfPast(expression).every(({ selector }) => this.#windowOf.has(selector));
  }

  /** Whether the expression needs history. */
  looksBack(expression: Expression): boolean {
    return selectorsIn(expression).some((selector) => this.#windowOf.has(selector));
  }

  /** Whether there has been an evaluation. */
  get isReady(): boolean {
    return this.#universe !== undefined;
  }

  /** The unit that any host declares for the metric, or "". */
  unitOf(metric: string): string {
    for (const { view } of this.#universe?.spans ?? []) {
      const [column] = view.index.columnsOf(metric);
      const units = column === undefined ? "" : (view.index.meta(NONE, column)?.units.trim() ?? "");
      if (units !== "") return units;
    }
    return "";
  }

  /** The latest text of a text metric; undefined if there is none. */
  textOf(metric: string, labels: Labels): string | undefined {
    const row = this.#universe?.find(labels);
    const { rows, held } = this.#plain(metric);
    return row === undefined || held[row] !== 1 ? undefined : rows.labels[row]?.get(TEXT_LABEL);
  }

  /** Whether the scope covers any host, source or other subject. */
  hasAny(scope: Scope): boolean {
    return this.#universe?.rows.labels.some((labels) => scope.covers(labels)) ?? false;
  }

  /** Whether series of the metric can have the label, either themselves or from their hosts. */
  hasLabel(metric: string, label: string): boolean {
    const isOfTarget = (TARGET_LABELS as readonly string[]).includes(label);
    const isOwn = (this.#universe?.spans ?? []).some(({ view: { index } }) =>
      index
        .columnsOf(metric)
        .some(
          (column) =>
            (isOfTarget && isScraped(index.meta(NONE, column))) ||
            columnParts(index.columnFacts(column).name).labels.some(([name]) => name === label),
        ),
    );
    return isOwn || this.hasAny({ key: "", covers: (labels) => labels.get(label) !== "" });
  }

  /** Whether hosts send the metric, as opposed to Grate's own series. */
  isSentByHosts(metric: string): boolean {
    const indexes = (this.#universe?.spans ?? []).map(({ view }) => view.index);
    return indexes.some((index) => index.name !== SELF_CLUSTER && index.columnsOf(metric).length > 0);
  }

  /** Whether every host that has the metric sends it as text. */
  isText(metric: string): boolean {
    const kinds = new Set<string>();
    for (const { view } of this.#universe?.spans ?? []) {
      for (const column of view.index.columnsOf(metric)) kinds.add(view.index.columnFacts(column).kind);
    }
    return kinds.size === 1 && kinds.has("text");
  }

  /** Whether the host, source or other subject exists and has one of the metrics. */
  knows(labels: Labels, metrics: readonly string[]): boolean {
    const universe = this.#universe;
    const row = universe?.find(labels);
    if (universe === undefined || row === undefined) return false;
    if (metrics.length === 0) return true;
    const rows = [row, ...universe.partsOf(labels)];
    return metrics.some((metric) => {
      const { held } = this.#plain(metric);
      return rows.some((one) => held[one] === 1) || labelledCells(universe, metric, row).length > 0;
    });
  }

  /** Whether the host has stopped sending one of the metrics. */
  isOverdue(labels: Labels, metrics: readonly string[]): boolean {
    const universe = this.#universe;
    const row = universe?.find(labels);
    if (universe === undefined || row === undefined) return false;
    return metrics.some((metric) => {
      const { fresh, held } = this.#plain(metric);
      if (held[row] === 1 && fresh[row] === 0) return true;
      return labelledCells(universe, metric, row).some((cell) => isLate(cell, row, this.nowMs, this.#liveness));
    });
  }

  /** Whether another device, such as a BMC, has measured one of the metrics since the host went silent. */
  isMeasuredElsewhere(labels: Labels, metrics: readonly string[]): boolean {
    const universe = this.#universe;
    const row = universe?.find(labels);
    if (universe === undefined || row === undefined || this.#liveness.up[row] !== 0) return false;
    return metrics.some((metric) => isMeasuredElsewhere(universe, metric, row, this.nowMs));
  }

  /** Whether the result may depend on the mode: something is overdue now, or may have been in the history that it uses. */
  hasOverdue(expression: Expression): boolean {
    return selectorsIn(expression).some((selector) => {
      if (this.#windowOf.has(selector)) return true;
      return this.#partsOf(selector).some((part) => {
        const { fresh, held } = this.#valuesOf(part);
        return Buffer.compare(fresh, held) !== 0;
      });
    });
  }

  /** Names of all existing metrics. */
  metrics(): Set<string> {
    const names = new Set<string>();
    for (const { view } of this.#universe?.spans ?? []) for (const name of view.index.metrics()) names.add(name);
    return names;
  }

  /** Minimum and maximum of all series, including overdue ones. @returns undefined if that requires looking at each series */
  boundsOf(node: Expression): Bounds | undefined {
    if (node.kind === "call") {
      const [range] = node.parameters;
      if (node.parameters.length !== 1 || range?.kind !== "range" || node.name === "absent_over_time") return undefined;
      const window = this.#windowUntilNow(range);
      if (window === undefined) return undefined;
      const [held, fresh] = [window.bounds(node.name, "held"), window.bounds(node.name, "fresh")];
      return { min: Math.min(held.min, fresh.min), max: Math.max(held.max, fresh.max) };
    }
    if (node.kind !== "selector" || node.shift.offsetMs !== 0 || node.shift.at !== undefined) return undefined;
    const metric = metricNameOf(node.matchers);
    if (metric === undefined) return undefined;
    const part = this.#partOf(metric, node.matchers);
    return getOrInsert(this.#bounds, part.key, () => {
      const { values, held } = this.#valuesOf(part);
      return boundsOf(values, held);
    });
  }

  /**
   * @param look "fresh": without overdue values; "held": with their last known values; "sent": without metrics that were
   * missing in a host's latest report
   */
  inputs(scope: Scope, look: Mode | "sent"): Inputs {
    const series = this;
    const mode = look === "sent" ? "fresh" : look;
    return {
      // biome-ignore lint/correctness/useYield: everything is there already, nobody has to wait for it
      *instant(selector, timesMs, wanted) {
        const timeMs = timesMs[0] as number;
        const isNow = timesMs.length === 1 && timeMs === series.nowMs;
        return isNow ? series.#now(selector, scope, look, wanted) : series.#past(selector, scope, mode, timesMs);
      },
      samples: (selector) => series.#samples(selector, scope, mode),
      overTime: (name, range, parameter, timesMs) => series.#overTime(name, range, parameter, timesMs, scope, mode),
    };
  }

  #remake(universe: Universe): void {
    const before = this.#universe;
    const { up, resumedMs } = this.#liveness;
    const { count } = universe.rows;
    this.#liveness = { up: new Uint8Array(count).fill(1), resumedMs: new Float64Array(count) };
    universe.rows.labels.forEach((labels, row) => {
      const old = before?.find(labels);
      if (old === undefined) return;
      this.#liveness.up[row] = up[old] as number;
      this.#liveness.resumedMs[row] = resumedMs[old] as number;
    });
    this.#universe = universe;
    this.#readers.clear();
  }

  /** Values from before a host's silence stay invalid when the host is back. */
  #recordHostsUp(): void {
    const { up, resumedMs } = this.#liveness;
    const { values, held } = this.#plain(UP);
    const silence = this.#plain(SILENCE);
    for (let row = 0; row < up.length; row++) {
      const isSilent = silence.held[row] === 1 && (silence.values[row] as number) > 0;
      const isUp = held[row] === 0 || (values[row] === 1 && !isSilent);
      if (!isUp) resumedMs[row] = this.nowMs;
      up[row] = isUp ? 1 : 0;
    }
  }

  /** Rows are the same as in the universe. */
  #plain(metric: string): MetricValues {
    const indexes = this.#universe?.spans.map(({ view }) => view.index) ?? [];
    return this.#valuesOf(plainPart(metric, indexes));
  }

  #valuesOf(part: MetricPart): MetricValues {
    return getOrInsert(this.#read, part.key, () => {
      const reader = getOrInsert(this.#readers, part.key, () => new MetricReader(part, this.#universe as Universe));
      return reader.read(this.nowMs, this.#liveness);
    });
  }

  #now(selector: Selector, scope: Scope, look: Mode | "sent", wanted: "value" | "time"): Vector {
    const vectors = this.#partsOf(selector).map((part): Vector => {
      const { rows, values, ...there } = this.#valuesOf(part);
      const shown = wanted === "value" ? values : new Float64Array(values.length).fill(this.nowMs / 1_000);
      const present = look === "sent" ? (this.#readers.get(part.key) as MetricReader).sent() : there[look];
      return pickRows(this.#pick(rows, selector, scope), { name: part.metric, values: shown, present });
    });
    return joined(vectors);
  }

  /** Values for other times come from the windows, column by column. */
  #past(selector: Selector, scope: Scope, mode: Mode, timesMs: Float64Array): Vector {
    const window = this.#windowOf.get(selector);
    if (window?.rows === undefined) return NOTHING;
    const { indexes, rows } = this.#pick(window.rows, selector, scope);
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

  #windowUntilNow({ selector, rangeMs }: RangeSelector): MetricWindow | undefined {
    const window = this.#windowOf.get(selector);
    const isUntilNow = selector.shift.offsetMs === 0 && selector.shift.at === undefined;
    return isUntilNow && window?.rows !== undefined && window.depthMs === rangeMs ? window : undefined;
  }

  /** For ranges that end now, the window calculates all series at once. */
  #overTime(
    name: string,
    range: RangeSelector,
    parameter: number,
    timesMs: Float64Array,
    scope: Scope,
    mode: Mode,
  ): Vector | undefined {
    const window = timesMs.length === 1 ? this.#windowUntilNow(range) : undefined;
    if (window?.rows === undefined) return undefined;
    const result = window.overTime(name, parameter, mode);
    return pickRows(this.#pick(window.rows, range.selector, scope), { name: window.metric, ...result });
  }

  #samples(selector: Selector, scope: Scope, mode: Mode): readonly Samples[] {
    const window = this.#windowOf.get(selector);
    if (window?.rows === undefined) return [];
    return window.samples(window.metric, this.#pick(window.rows, selector, scope).indexes, mode);
  }

  #partsOf({ matchers }: Selector): MetricPart[] {
    const name = metricNameOf(matchers);
    const names = matchers.filter(({ label }) => label === METRIC_NAME);
    const isMeant = (metric: string) => names.every((matcher) => matches(matcher, metric));
    const metrics = name === undefined ? [...this.metrics()].filter(isMeant) : [name];
    return metrics.map((metric) => this.#partOf(metric, matchers));
  }

  #partOf(metric: string, matchers: readonly Matcher[]): MetricPart {
    const known = this.#parts.get(matchers);
    if (known?.metric === metric) return known;
    const part = partOf(metric, matchers, this.#labels);
    this.#parts.set(matchers, part);
    return part;
  }

  /** Cached for each selector and scope until hosts are added or removed. */
  #pick(rows: Rows, selector: Selector, scope: Scope): Picked {
    const matchers = selector.matchers.filter(({ label }) => label !== METRIC_NAME);
    if (matchers.length === 0 && scope === EVERYTHING) return { indexes: undefined, rows };
    const known = getOrInsert(this.#picked, rows, () => new Map<string, Picked>());
    const key = JSON.stringify([scope.key, matchers.map(({ label, operator, value }) => [label, operator, value])]);
    return getOrInsert(known, key, () => {
      const indexes: number[] = [];
      rows.labels.forEach((labels, row) => {
        const isWanted = matchers.every((matcher) => matches(matcher, labels.get(matcher.label)));
        if (isWanted && scope.covers(labels)) indexes.push(row);
      });
      if (indexes.length === rows.count) return { indexes: undefined, rows };
      return { indexes, rows: new Rows(indexes.map((row) => rows.labels[row] as Labels)) };
    });
  }
}

const AT_ONE_TIME = { startMs: 0, endMs: 0, defaultStepMs: DEFAULT_STEP_MS };

const selectorsOfPast = (expression: Expression) =>
  selectorsOf(expression, AT_ONE_TIME).filter(({ isRange, fromMs }) => isRange || fromMs !== 0);

/** Whether the expression needs values from other times than now. */
export const asksForPast = (expression: Expression): boolean => selectorsOfPast(expression).length > 0;

const selectorsIn = (expression: Expression) => selectorsOf(expression, AT_ONE_TIME).map(({ selector }) => selector);

function pickRows(
  { indexes, rows }: Picked,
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

/** Joins the metrics that match a pattern. */
function joined(vectors: readonly Vector[]): Vector {
  const [first, ...others] = vectors;
  if (first === undefined) return NOTHING;
  if (others.length === 0) return first;
  const count = vectors.reduce((sum, { rows }) => sum + rows.count, 0);
  const values = new Float64Array(count);
  const present = new Uint8Array(count);
  let at = 0;
  for (const vector of vectors) {
    values.set(vector.values, at);
    present.set(vector.present, at);
    at += vector.rows.count;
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
