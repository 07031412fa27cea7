/**
 * Supports ganglia-web's image URLs, such as graph.php?c=...&h=...&g=cpu_report&r=day, which wikis and job portals
 * embed. Parameters that only change the appearance, such as colours, are ignored.
 */

import { fromZoned } from "../../../core/chart/time-zone.js";
import { buildSelector, type QueryScope } from "../../chart/strip-query.js";
import { STRIPS } from "../../chart/strips.js";
import { HttpProblem } from "../problem.js";
import { type ImageStyle, PLOT_MARGINS } from "./draw.js";
import { getReportColumns } from "./graph-php-columns.js";
import { formatStripTitle, getSiteZone, type ImageRequest, type RawQuery, SIZE } from "./request.js";

/** Maps ganglia-web's report names to strip ids. */
const REPORTS = new Map(
  Object.entries({
    cpu_report: "cpu",
    load_report: "load",
    mem_report: "memory",
    network_report: "network",
    disk_report: "disk",
  }),
);
const PACKETS = "packet_report";

const HOUR_S = 3_600;
const RANGES_S = new Map(
  Object.entries({
    day: 24 * HOUR_S,
    week: 7 * 24 * HOUR_S,
    month: 28 * 24 * HOUR_S,
    year: 364 * 24 * HOUR_S,
  }),
);

/** Plot area sizes (excluding margins), taken from ganglia-web's configuration. */
const SIZES = new Map<string, readonly [width: number, height: number]>(
  Object.entries({
    small: [200, 65],
    medium: [300, 95],
    large: [480, 150],
    xlarge: [650, 300],
    mobile: [220, 95],
  }),
);
const DEFAULT_SIZE = [400, 100] as const;

/**
 * Parses the parameters of graph.php into an image request.
 * @throws HttpProblem 400
 */
export function parseGraphPhpRequest(raw: RawQuery, nowMs: number): ImageRequest {
  const text = (name: string) => getStrings(raw[name])[0] || undefined;
  const [cluster, host, zone] = [text("c"), text("h"), getSiteZone()];
  const { fromMs, toMs, isLive, titleSuffix } = parseTimeRange(text, nowMs, zone);
  const { what, title } = parseContent(raw, text, { cluster, host });
  return {
    what,
    fromMs,
    toMs,
    isLive,
    ...parseGraphPhpStyle(raw),
    title: text("title") ?? `${title}${titleSuffix}`,
    zone,
    limits: [parseNumber(raw["x"]), parseNumber(raw["n"])].filter((value) => value !== undefined),
  };
}

/**
 * Parses a graph.php request for data. It uses ganglia-web's columns, because scripts depend on their order and names.
 * @throws HttpProblem 400
 */
export function parseGraphPhpDataRequest(raw: RawQuery, nowMs: number): ImageRequest {
  const request = parseGraphPhpRequest(raw, nowMs);
  const text = (name: string) => getStrings(raw[name])[0] || undefined;
  if (text("aggregate") === "1") return request;
  const what = getReportColumns(text("g") ?? "metric", text("m") ?? "load_one", {
    cluster: text("c"),
    host: text("h"),
  });
  return { ...request, what: what ?? request.what };
}

/** Reads the image size from the parameters of graph.php, even if the request is invalid. */
export function parseGraphPhpStyle(raw: RawQuery): ImageStyle {
  const [width, height] = SIZES.get(getStrings(raw["z"])[0] ?? "") ?? DEFAULT_SIZE;
  return {
    widthPx: clamp(SIZE.width, (parseNumber(raw["width"]) ?? width) + PLOT_MARGINS.width),
    heightPx: clamp(SIZE.height, (parseNumber(raw["height"]) ?? height) + PLOT_MARGINS.height),
    theme: "light",
    title: "",
  };
}

function parseNumber(value: unknown): number | undefined {
  const [text = ""] = getStrings(value);
  return text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

function clamp({ min, max }: { min: number; max: number }, length: number): number {
  return Math.round(Math.min(max, Math.max(min, length)));
}

/**
 * Returns all values of a query parameter. A parameter has several values if it is repeated (name=...&name=...) or uses
 * array syntax (name[]=...).
 */
function getStrings(value: unknown): string[] {
  return [value].flat().filter((item): item is string => typeof item === "string");
}

type ParameterReader = (name: string) => string | undefined;

function parseTimeRange(text: ParameterReader, nowMs: number, zone: string) {
  const range = text("r") ?? "hour";
  const lengthS = range === "job" ? Math.abs(Number(text("jr"))) : (RANGES_S.get(range) ?? parseHours(range) * HOUR_S);
  // "st" pins the end time, so that the image no longer changes.
  const [start, end] = [text("cs"), text("ce") ?? text("st")];
  const toMs = end === undefined ? nowMs : parseRrdTimeMs("ce", end, nowMs, zone);
  const fromMs = start === undefined ? toMs - (lengthS || HOUR_S) * 1_000 : parseRrdTimeMs("cs", start, nowMs, zone);
  if (!(fromMs < toMs)) throw new HttpProblem(400, "cs must be before ce");
  const isCustom = start !== undefined || end !== undefined;
  return { fromMs, toMs, isLive: toMs >= nowMs, titleSuffix: isCustom ? "" : ` last ${range}` };
}

/** Parses the number of hours in a range such as "hour" or "4hr". */
function parseHours(range: string): number {
  return Number(/^(\d{1,4})hr?s?$/.exec(range)?.[1] ?? 1);
}

function parseContent(raw: RawQuery, text: ParameterReader, scope: QueryScope) {
  const { cluster, host } = scope;
  const where = host ?? cluster ?? "All clusters";
  const report = text("g");
  if (text("aggregate") === "1") return { what: parseAggregate(raw, text), title: "Aggregate" };
  if (report === undefined || report === "metric") {
    const metric = text("m") ?? "load_one";
    return { what: { queries: [buildMetricQuery(metric, scope)], isStacked: false }, title: `${where} ${metric}` };
  }
  if (report === PACKETS) {
    const queries = ["pkts_in", "pkts_out"].map((metric) => buildMetricQuery(metric, scope));
    return { what: { queries, isStacked: false }, title: `${where} packets` };
  }
  const strip = STRIPS.find(({ id }) => id === REPORTS.get(report));
  if (strip === undefined) {
    const known = [...REPORTS.keys(), PACKETS].join(", ");
    throw new HttpProblem(400, `Unknown report ${JSON.stringify(report)}; expected one of ${known}.`);
  }
  return {
    what: { strip, place: scope },
    title: host || cluster ? formatStripTitle(strip, scope) : `${where} ${strip.title}`,
  };
}

/**
 * Builds the query for a metric. As in ganglia-web, a host shows the metric's own value and a cluster shows the sum
 * over its hosts.
 */
function buildMetricQuery(metric: string, { cluster, host }: QueryScope): string {
  const series = buildSelector({ __name__: metric, cluster, host });
  return host === undefined ? `sum by (__name__) (${series})` : series;
}

/**
 * Builds the query for a multi-host image. Series are selected by patterns (hreg, mreg) or by a list
 * (hl=host|cluster,host|cluster).
 */
function parseAggregate(raw: RawQuery, text: ParameterReader) {
  const metrics = combinePatterns([...getStrings(raw["mreg[]"]), ...getStrings(raw["mreg"])]);
  if (metrics === "") throw new HttpProblem(400, "mreg[]: a metric name pattern is required");
  const isStacked = text("gtype") === "stack";
  const list = text("hl");
  if (list !== undefined) {
    const queries = list.split(",").map((item) => {
      const [host, cluster] = item.split("|");
      return buildSelector({ cluster, host }, [`__name__=~${metrics}`]);
    });
    return { queries: [queries.join(" or ")], isStacked };
  }
  const hosts = combinePatterns([...getStrings(raw["hreg[]"]), ...getStrings(raw["hreg"])]);
  const matchers = [`__name__=~${metrics}`, ...(hosts === "" ? [] : [`host=~${hosts}`])];
  return { queries: [buildSelector({ cluster: text("c") }, matchers)], isStacked };
}

/**
 * Combines patterns into a single PromQL regular expression. ganglia-web's patterns are unanchored, whereas PromQL's
 * must match the whole name.
 */
function combinePatterns(expressions: readonly string[]): string {
  const alternatives = expressions.filter((item) => item !== "").map((item) => `(?:${item})`);
  return alternatives.length === 0 ? "" : JSON.stringify(`.*(?:${alternatives.join("|")}).*`);
}

const RELATIVE_TIME = /^(?:now|n)?\s*-\s*(\d{1,10})\s*([a-z]*)$/i;
/** Time units in seconds, matched by prefix. */
const UNITS_S: readonly (readonly [RegExp, number])[] = [
  [/^(?:s.*)?$/i, 1],
  [/^mon/i, 30 * 86_400],
  [/^m/i, 60],
  [/^h/i, 3_600],
  [/^d/i, 86_400],
  [/^w/i, 7 * 86_400],
  [/^y/i, 365 * 86_400],
];
/** Matches dates such as "12/17/2026 14:03". */
const US_DATE = /^(\d{1,2})\/(\d{1,2})\/(\d{4})(?:\s+(\d{1,2}):(\d{2})(?::(\d{2}))?)?$/;
/** Matches dates such as "20261217" or "2026-12-17 14:03". */
const ISO_DATE = /^(\d{4})-?(\d{2})-?(\d{2})(?:[T\s]+(\d{1,2}):(\d{2})(?::(\d{2}))?)?$/;

/**
 * Parses a time in one of rrdtool's formats and returns it as epoch ms.
 * @param name the parameter's name, for the error message
 * @param zone the time zone to use if the time does not specify one
 * @throws HttpProblem 400
 */
export function parseRrdTimeMs(name: string, text: string, nowMs: number, zone: string): number {
  const trimmed = text.trim();
  if (/^(?:now|n)$/i.test(trimmed)) return nowMs;
  const [, count, unit = ""] = RELATIVE_TIME.exec(trimmed) ?? [];
  const unitS = UNITS_S.find(([pattern]) => pattern.test(unit))?.[1];
  if (count !== undefined && unitS !== undefined) return nowMs - Number(count) * unitS * 1_000;
  const [, month, day, year, ...time] = US_DATE.exec(trimmed) ?? [];
  const date = year === undefined ? ISO_DATE.exec(trimmed)?.slice(1) : [year, month, day, ...time];
  if (date !== undefined) return toEpochMs(date, zone);
  if (/^\d{1,12}$/.test(trimmed)) return Number(trimmed) * 1_000;
  throw new HttpProblem(400, `${name}: ${JSON.stringify(text)}, expected epoch seconds, "-2h" or "12/17/2026 14:03"`);
}

function toEpochMs(parts: readonly (string | undefined)[], zone: string): number {
  const [year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0] = parts.map((part) => Number(part ?? 0));
  return fromZoned(Date.UTC(year, month - 1, day, hour, minute, second), zone);
}
