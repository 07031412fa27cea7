/**
 * The addresses of ganglia-web's pictures, graph.php?c=...&h=...&g=cpu_report&r=day, which wikis and job portals embed.
 * Parameters that only change the look, such as colours, are ignored.
 */

import { fromZoned } from "../../../core/chart/time-zone.js";
import { type Place, selector } from "../../chart/strip-query.js";
import { STRIPS } from "../../chart/strips.js";
import { HttpProblem } from "../problem.js";
import { AROUND, type Frame } from "./draw.js";
import { reportColumns } from "./graph-php-columns.js";
import { type PictureQuestion, type RawQuery, SIZE, siteZone, stripTitle } from "./request.js";

/** By ganglia-web's names. */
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

/** Of the plot alone, from ganglia-web's configuration. */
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

/** @throws HttpProblem 400 */
export function graphPhpQuestion(raw: RawQuery, nowMs: number): PictureQuestion {
  const text = (name: string) => textsOf(raw[name])[0] || undefined;
  const [cluster, host, zone] = [text("c"), text("h"), siteZone()];
  const { fromMs, toMs, isLive, titleSuffix } = timesOf(text, nowMs, zone);
  const { what, title } = whatOf(raw, text, { cluster, host });
  return {
    what,
    fromMs,
    toMs,
    isLive,
    ...graphPhpFrame(raw),
    title: text("title") ?? `${title}${titleSuffix}`,
    zone,
    limits: [numberOf(raw["x"]), numberOf(raw["n"])].filter((value) => value !== undefined),
  };
}

/** Scripts depend on the order and names of the columns. @throws HttpProblem 400 */
export function graphPhpDataQuestion(raw: RawQuery, nowMs: number): PictureQuestion {
  const question = graphPhpQuestion(raw, nowMs);
  const text = (name: string) => textsOf(raw[name])[0] || undefined;
  if (text("aggregate") === "1") return question;
  const what = reportColumns(text("g") ?? "metric", text("m") ?? "load_one", { cluster: text("c"), host: text("h") });
  return { ...question, what: what ?? question.what };
}

/** Also works for invalid questions. */
export function graphPhpFrame(raw: RawQuery): Frame {
  const [width, height] = SIZES.get(textsOf(raw["z"])[0] ?? "") ?? DEFAULT_SIZE;
  return {
    widthPx: within(SIZE.width, (numberOf(raw["width"]) ?? width) + AROUND.width),
    heightPx: within(SIZE.height, (numberOf(raw["height"]) ?? height) + AROUND.height),
    theme: "light",
    title: "",
  };
}

function numberOf(value: unknown): number | undefined {
  const [text = ""] = textsOf(value);
  return text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

function within({ min, max }: { min: number; max: number }, length: number): number {
  return Math.round(Math.min(max, Math.max(min, length)));
}

/** @returns several for name=...&name=..., and for name[]= */
function textsOf(value: unknown): string[] {
  return [value].flat().filter((one): one is string => typeof one === "string");
}

type Text = (name: string) => string | undefined;

function timesOf(text: Text, nowMs: number, zone: string) {
  const range = text("r") ?? "hour";
  const lengthS = range === "job" ? Math.abs(Number(text("jr"))) : (RANGES_S.get(range) ?? hours(range) * HOUR_S);
  // "st": the end, for pictures that must not change any more.
  const [start, end] = [text("cs"), text("ce") ?? text("st")];
  const toMs = end === undefined ? nowMs : rrdTimeMs("ce", end, nowMs, zone);
  const fromMs = start === undefined ? toMs - (lengthS || HOUR_S) * 1_000 : rrdTimeMs("cs", start, nowMs, zone);
  if (!(fromMs < toMs)) throw new HttpProblem(400, "cs is not before ce");
  const isCustom = start !== undefined || end !== undefined;
  return { fromMs, toMs, isLive: toMs >= nowMs, titleSuffix: isCustom ? "" : ` last ${range}` };
}

/** "hour", "4hr" */
function hours(range: string): number {
  return Number(/^(\d{1,4})hr?s?$/.exec(range)?.[1] ?? 1);
}

function whatOf(raw: RawQuery, text: Text, place: Place) {
  const { cluster, host } = place;
  const where = host ?? cluster ?? "All clusters";
  const report = text("g");
  if (text("aggregate") === "1") return { what: aggregate(raw, text), title: "Aggregate" };
  if (report === undefined || report === "metric") {
    const metric = text("m") ?? "load_one";
    return { what: { queries: [sumOf(metric, place)], isStacked: false }, title: `${where} ${metric}` };
  }
  if (report === PACKETS) {
    const queries = ["pkts_in", "pkts_out"].map((metric) => sumOf(metric, place));
    return { what: { queries, isStacked: false }, title: `${where} packets` };
  }
  const strip = STRIPS.find(({ id }) => id === REPORTS.get(report));
  if (strip === undefined) {
    const known = [...REPORTS.keys(), PACKETS].join(", ");
    throw new HttpProblem(400, `There is no report ${JSON.stringify(report)}; there are ${known}.`);
  }
  return { what: { strip, place }, title: host || cluster ? stripTitle(strip, place) : `${where} ${strip.title}` };
}

/** For a host, the metric itself; for a cluster, the sum, as in ganglia-web. */
function sumOf(metric: string, { cluster, host }: Place): string {
  const series = selector({ __name__: metric, cluster, host });
  return host === undefined ? `sum by (__name__) (${series})` : series;
}

/** Many hosts in one picture, by patterns (hreg, mreg) or a list (hl=host|cluster,host|cluster). */
function aggregate(raw: RawQuery, text: Text) {
  const metrics = patterns([...textsOf(raw["mreg[]"]), ...textsOf(raw["mreg"])]);
  if (metrics === "") throw new HttpProblem(400, "mreg[]: it is missing, expected a pattern of metrics");
  const isStacked = text("gtype") === "stack";
  const list = text("hl");
  if (list !== undefined) {
    const queries = list.split(",").map((one) => {
      const [host, cluster] = one.split("|");
      return selector({ cluster, host }, [`__name__=~${metrics}`]);
    });
    return { queries: [queries.join(" or ")], isStacked };
  }
  const hosts = patterns([...textsOf(raw["hreg[]"]), ...textsOf(raw["hreg"])]);
  const matchers = [`__name__=~${metrics}`, ...(hosts === "" ? [] : [`host=~${hosts}`])];
  return { queries: [selector({ cluster: text("c") }, matchers)], isStacked };
}

/** ganglia-web's patterns match anywhere in a name, PromQL's only the whole name. */
function patterns(expressions: readonly string[]): string {
  const any = expressions.filter((one) => one !== "").map((one) => `(?:${one})`);
  return any.length === 0 ? "" : JSON.stringify(`.*(?:${any.join("|")}).*`);
}

const BACK = /^(?:now|n)?\s*-\s*(\d{1,10})\s*([a-z]*)$/i;
/** By the beginning of the word. */
const UNITS_S: readonly (readonly [RegExp, number])[] = [
  [/^(?:s.*)?$/i, 1],
  [/^mon/i, 30 * 86_400],
  [/^m/i, 60],
  [/^h/i, 3_600],
  [/^d/i, 86_400],
  [/^w/i, 7 * 86_400],
  [/^y/i, 365 * 86_400],
];
/** 12/17/2026 14:03 */
const AMERICAN = /^(\d{1,2})\/(\d{1,2})\/(\d{4})(?:\s+(\d{1,2}):(\d{2})(?::(\d{2}))?)?$/;
/** 20261217, 2026-12-17 14:03 */
const BY_YEAR = /^(\d{4})-?(\d{2})-?(\d{2})(?:[T\s]+(\d{1,2}):(\d{2})(?::(\d{2}))?)?$/;

/**
 * @param name of the parameter, for the error
 * @param zone for times without one
 * @returns epoch ms
 * @throws HttpProblem 400
 */
export function rrdTimeMs(name: string, text: string, nowMs: number, zone: string): number {
  const written = text.trim();
  if (/^(?:now|n)$/i.test(written)) return nowMs;
  const [, count, unit = ""] = BACK.exec(written) ?? [];
  const unitS = UNITS_S.find(([pattern]) => pattern.test(unit))?.[1];
  if (count !== undefined && unitS !== undefined) return nowMs - Number(count) * unitS * 1_000;
  const [, month, day, year, ...time] = AMERICAN.exec(written) ?? [];
  const date = year === undefined ? BY_YEAR.exec(written)?.slice(1) : [year, month, day, ...time];
  if (date !== undefined) return zoned(date, zone);
  if (/^\d{1,12}$/.test(written)) return Number(written) * 1_000;
  throw new HttpProblem(400, `${name}: ${JSON.stringify(text)}, expected epoch seconds, "-2h" or "12/17/2026 14:03"`);
}

function zoned(parts: readonly (string | undefined)[], zone: string): number {
  const [year = 0, month = 1, day = 1, hour = 0, minute = 0, second = 0] = parts.map((part) => Number(part ?? 0));
  return fromZoned(Date.UTC(year, month - 1, day, hour, minute, second), zone);
}
