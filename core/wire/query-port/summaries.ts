/** The part of the `changes` response that covers summary-only grids and clusters. */
import type { ClusterFacts } from "../../model/hosts/host.js";
import { UNSPECIFIED } from "../../model/hosts/host.js";
import { isMetricType, isSlope } from "../../model/hosts/metric.js";
import type { MetricSum, ReportedSummary } from "../../model/hosts/summary.js";
import { formatEmptyTag, formatOpenTag, formatYesNo } from "./document.js";
import type { XmlElement } from "./element.js";
import { formatValue, parseValues } from "./lists.js";
import { formatSeconds } from "./seconds.js";

/** The changes to write for one summary-only grid or cluster. */
export interface SummariesChanges {
  readonly summaries: ReportedSummary;
  /** Whether to include the metric sums, because the reader does not have them yet. */
  readonly full: boolean;
}

/** The changes that a reader receives. Everything except the metrics replaces the previous state. */
export interface SummariesDelta extends Omit<ReportedSummary, "summary"> {
  readonly full: boolean;
  readonly hostsUp: number;
  readonly hostsDown: number;
  /**
   * Each sum replaces the previous sum with the same name. The metadata is limited to what Ganglia includes in sums:
   * type, units and slope.
   */
  readonly metrics: readonly MetricSum[];
}

/** Writes a SUMMARY element, including its sums only if `full` is set. */
export function writeSummaries({ summaries, full }: SummariesChanges): string {
  const isGrid = summaries.kind === "grid";
  const open = formatOpenTag("SUMMARY", {
    KIND: summaries.kind,
    NAME: summaries.name,
    FULL: formatYesNo(full),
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
  return `${formatEmptyTag("METRICS", {
    NAME: meta.name,
    SUM: formatValue(sum, decimals),
    NUM: num,
    TYPE: meta.type,
    UNITS: meta.units,
    SLOPE: meta.slope,
  })}\n`;
}

/** Parses a SUMMARY element. Returns undefined if its kind was added in a newer version. */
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

/** Parses a METRICS element. Returns undefined if the sum is invalid, or its type or slope is not recognised. */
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
