/**
 * Which metrics belong together in one chart, for hosts, clusters and pictures. Names are gmond's. A chart is shown if its
 * first metric exists.
 */
import { type MetricColumn, newestOf } from "../../core/chart/column.js";
import type { Values } from "../../core/chart/paths.js";
import type { Merge } from "../../core/model/hosts/cluster-totals.js";

/** One of the colours series-0 ... series-8; 0 is the text colour. */
export type Colour = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;

/**
 * area: stacked on the previous areas. below: below the zero line. line: not stacked. most: a dashed line, such as the
 * available total. band: from `lower` to its values, behind everything else.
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
  /** How the values of hosts are combined for a cluster. */
  readonly merge: Merge;
  readonly parts: readonly Part[];
  /** The large number: the sum of all areas; absent: only the first part. */
  readonly reading?: "sum";
  /** A metric or number that the scale always includes. */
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
  /** The total that is available, in the strip's unit. */
  readonly whole: number | undefined;
}

/** A strip of arbitrary lines, rather than one of STRIPS. */
export function plainStrip(title: string, units: string, layers: readonly Layer[]): Strip {
  const kind = { id: title, title, units, merge: "avg", parts: [] } as const;
  return { kind, layers, whole: undefined };
}

export function metricsOf({ parts, whole }: StripKind): string[] {
  const names = parts.flatMap(({ plus, minus = [] }) => [...plus, ...minus]);
  return [...new Set(typeof whole === "string" ? [...names, whole] : names)];
}

/** @returns undefined if the first metric is missing */
export function stripOf(kind: StripKind, metrics: MetricColumns): Strip | undefined {
  const layers = kind.parts.flatMap(({ label, colour, shape, plus, minus = [] }) => {
    const [first, ...others] = plus;
    const start = metrics.get(first ?? "");
    if (start === undefined) return [];
    const more = [
      ...others.map((name) => [metrics.get(name), 1] as const),
      ...minus.map((name) => [metrics.get(name), -1] as const),
    ];
    const add = (sum: number | null | undefined, pick: (column: MetricColumn) => number | null | undefined) => {
      if (typeof sum !== "number") return null;
      let total = sum;
      for (const [column, sign] of more) {
        const value = column && pick(column);
        // Used memory is the total minus what is free; without that number all of it would look used.
        if (column !== undefined && typeof value !== "number" && sign < 0) return null;
        total += sign * (value ?? 0);
      }
      return minus.length > 0 ? Math.max(0, total) : total;
    };
    const values =
      more.length === 0 ? start.values : start.values.map((value, i) => add(value, (one) => one.values[i]));
    return [{ label, colour, shape, values, now: add(start.now, (one) => one.now) }];
  });
  if (layers[0]?.label !== kind.parts[0]?.label) return undefined;
  const whole = typeof kind.whole === "string" ? newestOf(metrics.get(kind.whole)) : kind.whole;
  return { kind, layers, whole };
}
