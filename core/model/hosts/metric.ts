/** Metrics as defined by Ganglia: a name, a type, units, a slope, and how often values are expected. */

/** Valid types according to Ganglia's DTD. */
export const METRIC_TYPES = [
  "string",
  "int8",
  "uint8",
  "int16",
  "uint16",
  "int32",
  "uint32",
  "float",
  "double",
  "timestamp",
] as const;
export type MetricType = (typeof METRIC_TYPES)[number];

/** How values change over time. The index is the number in Ganglia's binary protocol. */
export const SLOPES = ["zero", "positive", "negative", "both", "unspecified", "derivative"] as const;
export type Slope = (typeof SLOPES)[number];

/** A column contains either numbers or text. */
export type ValueKind = "number" | "text";

/** An EXTRA_ELEMENT. These are kept in document order, and keys such as GROUP may repeat. */
export type ExtraPair = readonly [key: string, value: string];

/** All properties of a metric except its values. */
export interface MetricMeta {
  readonly name: string;
  readonly type: MetricType;
  /** The units declared by the sender; "" if there are none. */
  readonly units: string;
  readonly slope: Slope;
  /** Longest expected time between two values, seconds. */
  readonly tmaxS: number;
  /** Age in seconds after which a value is deleted; 0 means never. */
  readonly dmaxS: number;
  readonly extra: readonly ExtraPair[];
}

/** Returns the kind of column that holds values of this type. */
export function getValueKind(type: MetricType): ValueKind {
  return type === "string" ? "text" : "number";
}

/** Whether the string is one of the metric types in Ganglia's DTD. */
export function isMetricType(text: string): text is MetricType {
  return (METRIC_TYPES as readonly string[]).includes(text);
}

/** Whether the string is the name of a Ganglia slope. */
export function isSlope(text: string): text is Slope {
  return (SLOPES as readonly string[]).includes(text);
}

/** Returns all values of an extra key, in order. Only GROUP repeats. */
export function getExtraValues(meta: MetricMeta, key: string): string[] {
  return meta.extra.filter((pair) => pair[0] === key).map((pair) => pair[1]);
}

/** Whether two metadata records are equal. */
export function isSameMeta(a: MetricMeta, b: MetricMeta): boolean {
  return (
    a === b ||
    (a.name === b.name &&
      a.type === b.type &&
      a.units === b.units &&
      a.slope === b.slope &&
      a.tmaxS === b.tmaxS &&
      a.dmaxS === b.dmaxS &&
      a.extra.length === b.extra.length &&
      a.extra.every((pair, i) => pair[0] === b.extra[i]?.[0] && pair[1] === b.extra[i]?.[1]))
  );
}
