/**
 * Defines which metrics are grouped into one chart for hosts, clusters and images. Metric names follow gmond. A chart
 * is shown if its first metric exists.
 */
import { findNewest, type MetricColumn } from "../../core/chart/column.js";
import type { Values } from "../../core/chart/paths.js";
import type { Aggregation } from "../../core/model/hosts/cluster-totals.js";

/** One of the colours series-0 ... series-8; 0 is the text colour. */
export type Colour = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;

/**
 * How a layer is drawn:
 * - area: stacked on top of the previous areas
 * - below: below the zero line
 * - line: an unstacked line
 * - most: a dashed line, such as the total capacity
 * - band: the range from `lower` to the layer's values, behind all other layers
 */
export type Shape = "area" | "below" | "line" | "most" | "band";

export interface Part {
  readonly label: string;
  readonly colour: Colour;
  readonly shape: Shape;
  /** Metrics to add up; the first one is required. */
  readonly plus: readonly string[];
  readonly minus?: readonly string[];
}

export interface StripKind {
  readonly id: string;
  readonly title: string;
  readonly units: string;
  /** How host values are aggregated for a cluster. */
  readonly merge: Aggregation;
  readonly parts: readonly Part[];
  /** If set to "sum", the headline value is the sum of all areas; otherwise it is the value of the first part. */
  readonly reading?: "sum";
  /** A metric or constant for the total capacity. The value axis always extends to this value. */
  readonly whole?: string | number;
}

const user = ["cpu_user", "cpu_nice"];
const system = ["cpu_system", "cpu_intr", "cpu_sintr"];
const cached = ["mem_cached", "mem_buffers"];

export const STRIPS: readonly StripKind[] = [
  {
    id: "cpu",
    title: "CPU",
    units: "%",
    merge: "avg",
    reading: "sum",
    whole: 100,
    parts: [
      { label: "user", colour: 1, shape: "area", plus: user },
      { label: "system", colour: 2, shape: "area", plus: system },
      { label: "wait", colour: 4, shape: "area", plus: ["cpu_wio"] },
    ],
  },
  {
    id: "load",
    title: "Load",
    units: "",
    merge: "sum",
    parts: [
      { label: "1 min", colour: 1, shape: "line", plus: ["load_one"] },
      { label: "cores", colour: 7, shape: "most", plus: ["cpu_num"] },
    ],
  },
  {
    id: "memory",
    title: "Memory",
    units: "KB",
    merge: "sum",
    whole: "mem_total",
    parts: [
      { label: "used", colour: 2, shape: "area", plus: ["mem_total"], minus: ["mem_free", ...cached] },
      { label: "cache", colour: 7, shape: "area", plus: cached },
    ],
  },
  {
    id: "network",
    title: "Network",
    units: "bytes/sec",
    merge: "sum",
    parts: [
      { label: "in", colour: 3, shape: "area", plus: ["bytes_in"] },
      { label: "out", colour: 5, shape: "below", plus: ["bytes_out"] },
    ],
  },
  {
    id: "disk",
    title: "Disk",
    units: "bytes/sec",
    merge: "sum",
    parts: [
      { label: "written", colour: 5, shape: "area", plus: ["io_nwrite"] },
      { label: "read", colour: 3, shape: "line", plus: ["io_nread"] },
    ],
  },
  {
    id: "power",
    title: "Power",
    units: "W",
    merge: "sum",
    parts: [{ label: "power", colour: 5, shape: "area", plus: ["power"] }],
  },
  {
    id: "temperature",
    title: "Temperature",
    units: "Celsius",
    merge: "max",
    parts: [{ label: "hottest", colour: 4, shape: "line", plus: ["cpu_temp"] }],
  },
];

export type MetricColumns = ReadonlyMap<string, MetricColumn>;

export interface Layer extends MetricColumn, Pick<Part, "label" | "colour" | "shape"> {
  /** The lower edge of a band, or of an area stacked on another one. */
  readonly lower?: Values | undefined;
}

export interface Strip {
  readonly kind: StripKind;
  readonly layers: readonly Layer[];
  /** The total capacity, in the strip's unit. */
  readonly whole: number | undefined;
}

/** Creates a custom strip from arbitrary lines instead of a STRIPS definition. */
export function createPlainStrip(title: string, units: string, layers: readonly Layer[]): Strip {
  const kind = { id: title, title, units, merge: "avg", parts: [] } as const;
  return { kind, layers, whole: undefined };
}

/** Lists the distinct names of the metrics that a strip kind needs. */
export function listStripMetrics({ parts, whole }: StripKind): string[] {
  const names = parts.flatMap(({ plus, minus = [] }) => [...plus, ...minus]);
  return [...new Set(typeof whole === "string" ? [...names, whole] : names)];
}

/** Computes the layers of a strip from metric columns. Returns undefined if the first metric is missing. */
export function createStrip(kind: StripKind, metrics: MetricColumns): Strip | undefined {
  const layers = kind.parts.flatMap(({ label, colour, shape, plus, minus = [] }) => {
    const [first, ...others] = plus;
    const start = metrics.get(first ?? "");
    if (start === undefined) return [];
    const terms = [
      ...others.map((name) => [metrics.get(name), 1] as const),
      ...minus.map((name) => [metrics.get(name), -1] as const),
    ];
    const add = (sum: number | null | undefined, pick: (column: MetricColumn) => number | null | undefined) => {
      if (typeof sum !== "number") return null;
      let total = sum;
      for (const [column, sign] of terms) {
        const value = column && pick(column);
        // Used memory is total minus free memory, so a missing free value would make all memory appear to be in use.
        if (column !== undefined && typeof value !== "number" && sign < 0) return null;
        total += sign * (value ?? 0);
      }
      return minus.length > 0 ? Math.max(0, total) : total;
    };
    const values =
      terms.length === 0 ? start.values : start.values.map((value, i) => add(value, (source) => source.values[i]));
    return [{ label, colour, shape, values, now: add(start.now, (source) => source.now) }];
  });
  if (layers[0]?.label !== kind.parts[0]?.label) return undefined;
  const whole = typeof kind.whole === "string" ? findNewest(metrics.get(kind.whole)) : kind.whole;
  return { kind, layers, whole };
}
