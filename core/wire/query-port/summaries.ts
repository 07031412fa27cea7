/** Grids and clusters known only by summaries, as part of the answer to `changes`. */
import type { ClusterFacts } from "../../model/hosts/host.js";
import { UNSPECIFIED } from "../../model/hosts/host.js";
import { isMetricType, isSlope } from "../../model/hosts/metric.js";
import type { MetricSum, ReportedSummary } from "../../model/hosts/summary.js";
import { emptyTag, openTag, yesNo } from "./document.js";
import type { XmlElement } from "./element.js";
import { formatValue, parseValues } from "./lists.js";
import { formatSeconds } from "./seconds.js";

/** The changes of one of them to write. */
export interface SummariesChanges {
  readonly summaries: ReportedSummary;
  /** The reader does not have its metrics yet. */
  readonly full: boolean;
}

/** The changes that a reader receives. Everything except the metrics replaces the previous state. */
export interface SummariesDelta extends Omit<ReportedSummary, "summary"> {
  readonly full: boolean;
  readonly hostsUp: number;
  readonly hostsDown: number;
  /**
   * Each replaces the previous one with this name. The metadata are those that Ganglia includes in sums: type, units and
   * slope.
   */
  readonly metrics: readonly MetricSum[];
}

export function writeSummaries({ summaries, full }: SummariesChanges): string {
  const isGrid = summaries.kind === "grid";
  const open = openTag("SUMMARY", {
    KIND: summaries.kind,
    NAME: summaries.name,
    FULL: yesNo(full),
    SOURCE: summaries.source,
    AUTHORITY: isGrid ? summaries.authority : undefined,
    OWNER: isGrid ? undefined : summaries.facts.owner,
    LATLONG: isGrid ? undefined : summaries.facts.latlong,
    URL: isGrid ? undefined : summaries.facts.url,
    TIME: formatSeconds(summaries.timeMs),
    TMAX: summaries.tmaxS,
    UP: summaries.summary.hostsUp,
    DOWN: summaries.summary.hostsDown,
  });
  return `${open}\n${full ? summaries.summary.metrics.map(writeSum).join("") : ""}</SUMMARY>\n`;
}

function writeSum({ meta, sum, num, decimals }: MetricSum): string {
  return `${emptyTag("METRICS", {
    NAME: meta.name,
    SUM: formatValue(sum, decimals),
    NUM: num,
    TYPE: meta.type,
    UNITS: meta.units,
    SLOPE: meta.slope,
  })}\n`;
}

/** @returns undefined for a kind of a later version */
export function readSummaries(element: XmlElement): SummariesDelta | undefined {
  const kind = element.string("KIND");
  if (kind !== "grid" && kind !== "cluster") return undefined;
  const facts: ClusterFacts = {
    owner: element.optional("OWNER") ?? UNSPECIFIED,
    latlong: element.optional("LATLONG") ?? UNSPECIFIED,
    url: element.optional("URL") ?? UNSPECIFIED,
  };
  return {
    kind,
    name: element.string("NAME"),
    full: element.flag("FULL"),
    source: element.string("SOURCE"),
    authority: element.optional("AUTHORITY") ?? "",
    facts,
    timeMs: element.ms("TIME"),
    tmaxS: element.number("TMAX"),
    hostsUp: element.count("UP"),
    hostsDown: element.count("DOWN"),
    metrics: [...element.all("METRICS")].map(readSum).filter((metric) => metric !== undefined),
  };
}

/** @returns undefined for a type or slope of a later version, or an invalid sum */
function readSum(element: XmlElement): MetricSum | undefined {
  const type = element.string("TYPE");
  const slope = element.string("SLOPE");
  const { values, decimals } = parseValues(element.string("SUM"), 1);
  const sum = values[0] as number;
  if (!isMetricType(type) || !isSlope(slope) || Number.isNaN(sum)) return undefined;
  const meta = {
    name: element.string("NAME"),
    type,
    units: element.string("UNITS"),
    slope,
    tmaxS: 0,
    dmaxS: 0,
    extra: [],
  };
  return { meta, sum, num: element.count("NUM"), decimals: decimals[0] as number };
}
