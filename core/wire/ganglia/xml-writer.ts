/**
 * Writes Ganglia's XML in the form that its consumers expect: gmond's elements wrapped in gmetad's document structure.
 * Attributes are in gmond's order, because gstat parses them by position. Everything is escaped to ASCII, so every
 * document is well-formed and matches its ISO-8859-1 declaration, regardless of the names it contains.
 *
 * The output is produced in chunks of at most one host, so a cluster never exists in memory as a single string.
 */

import { NONE } from "../../model/hosts/cluster-index.js";
import { isGangliaMetric } from "../../model/hosts/column-name.js";
import { type ClusterView, type Column, hasSample } from "../../model/hosts/columns.js";
import type { ClusterFacts, HostFacts } from "../../model/hosts/host.js";
import { isExpired } from "../../model/hosts/liveness.js";
import type { ExtraPair, MetricMeta } from "../../model/hosts/metric.js";
import { formatNumber } from "../../model/hosts/number-text.js";
import { isPrivateMetric } from "../../model/hosts/private-metrics.js";
import { type ClusterSummary, getSummaryAt, type MetricSum, type ReportedSummary } from "../../model/hosts/summary.js";
import { escapeXml } from "../xml/escape.js";

const TYPES = "(string | int8 | uint8 | int16 | uint16 | int32 | uint32 | float | double | timestamp)";
const SLOPES = "(zero | positive | negative | both | unspecified | derivative)";

/**
 * The XML declaration and DTD. If a METRIC has no SOURCE, parsers use the default from the DTD. gmond sends the slope
 * "derivative", although its own DTD does not declare it.
 */
export const DOCUMENT_HEAD = `<?xml version="1.0" encoding="ISO-8859-1" standalone="yes"?>
<!DOCTYPE GANGLIA_XML [
<!ELEMENT GANGLIA_XML (GRID | CLUSTER | HOST)*>
<!ATTLIST GANGLIA_XML VERSION CDATA #REQUIRED SOURCE CDATA #REQUIRED>
<!ELEMENT GRID (CLUSTER | GRID | HOSTS | METRICS)*>
<!ATTLIST GRID NAME CDATA #REQUIRED AUTHORITY CDATA #REQUIRED LOCALTIME CDATA #IMPLIED>
<!ELEMENT CLUSTER (HOST | HOSTS | METRICS)*>
<!ATTLIST CLUSTER NAME CDATA #REQUIRED LOCALTIME CDATA #REQUIRED
  OWNER CDATA #IMPLIED LATLONG CDATA #IMPLIED URL CDATA #IMPLIED>
<!ELEMENT HOST (METRIC)*>
<!ATTLIST HOST NAME CDATA #REQUIRED IP CDATA #REQUIRED TAGS CDATA #IMPLIED REPORTED CDATA #REQUIRED
  TN CDATA #IMPLIED TMAX CDATA #IMPLIED DMAX CDATA #IMPLIED LOCATION CDATA #IMPLIED GMOND_STARTED CDATA #IMPLIED>
<!ELEMENT METRIC (EXTRA_DATA*)>
<!ATTLIST METRIC NAME CDATA #REQUIRED VAL CDATA #REQUIRED
  TYPE ${TYPES} #REQUIRED
  UNITS CDATA #IMPLIED TN CDATA #IMPLIED TMAX CDATA #IMPLIED DMAX CDATA #IMPLIED
  SLOPE ${SLOPES} #IMPLIED
  SOURCE (gmond) "gmond">
<!ELEMENT EXTRA_DATA (EXTRA_ELEMENT*)>
<!ELEMENT EXTRA_ELEMENT EMPTY>
<!ATTLIST EXTRA_ELEMENT NAME CDATA #REQUIRED VAL CDATA #REQUIRED>
<!ELEMENT HOSTS EMPTY>
<!ATTLIST HOSTS UP CDATA #REQUIRED DOWN CDATA #REQUIRED SOURCE (gmond | gmetad) #REQUIRED>
<!ELEMENT METRICS (EXTRA_DATA*)>
<!ATTLIST METRICS NAME CDATA #REQUIRED SUM CDATA #REQUIRED NUM CDATA #REQUIRED
  TYPE ${TYPES} #REQUIRED
  UNITS CDATA #IMPLIED
  SLOPE ${SLOPES} #IMPLIED
  SOURCE (gmond) "gmond">
]>
`;

export const GANGLIA_XML_CLOSE = "</GANGLIA_XML>\n";
export const GRID_CLOSE = "</GRID>\n";
const CLUSTER_CLOSE = "</CLUSTER>\n";

/** The part of a cluster to write. By default, everything is written. */
export interface Selection {
  /** Selects only the host in this row. NONE selects the CLUSTER element without any hosts. */
  readonly row?: number;
  /** Selects only metrics with this name. */
  readonly metric?: string;
}

/**
 * Formats the opening tag of the root element.
 * @param source "gmond" for a leaf, "gmetad" for an aggregator
 */
export function formatGangliaXmlOpen(version: string, source: "gmond" | "gmetad"): string {
  return `<GANGLIA_XML VERSION="${escapeXml(version)}" SOURCE="${source}">\n`;
}

/**
 * Formats the opening tag of a GRID.
 * @param authority URL of the web front-end that owns the grid
 */
export function formatGridOpen(name: string, authority: string, nowMs: number): string {
  const localtime = toWholeSeconds(nowMs);
  return `<GRID NAME="${escapeXml(name)}" AUTHORITY="${escapeXml(authority)}" LOCALTIME="${localtime}">\n`;
}

/** Writes a CLUSTER with its hosts in row order. Ages are relative to `nowMs`. */
export function* writeCluster(view: ClusterView, nowMs: number, select: Selection = {}): Generator<string> {
  yield formatClusterOpen(view.index.name, view.index.facts, nowMs);
  const columns = [...view.columns()].filter(
    (column) =>
      (select.metric === undefined || column.name === select.metric) &&
      isGangliaMetric(column.name) &&
      !isPrivateMetric(column),
  );
  const writer = new HostWriter(view, columns, nowMs);
  const first = select.row ?? 0;
  const end = select.row === undefined ? view.rowCount : Math.min(view.rowCount, select.row + 1);
  for (let row = first; row < end; row++) {
    const host = view.index.host(row);
    // A removed host keeps its row for a while, with a report time of 0.
    if (host !== undefined && (view.reportedMs[row] ?? 0) > 0) yield writer.write(row, host);
  }
  yield CLUSTER_CLOSE;
}

/** Writes a CLUSTER with its summary instead of hosts. */
export function* writeClusterSummary(
  name: string,
  facts: ClusterFacts,
  summary: ClusterSummary,
  nowMs: number,
): Generator<string> {
  yield formatClusterOpen(name, facts, nowMs);
  yield* writeSummaryBody(summary);
  yield CLUSTER_CLOSE;
}

/**
 * Writes a summary-only GRID or CLUSTER, including the time at which the summary was read. If the summary is stale, its
 * hosts are written as down and are excluded from the sums, as they would be in a cluster with host details. Consumers
 * therefore need no special handling for stale data.
 * @param withBody false to write only the tags
 */
export function* writeReportedSummaries(summaries: ReportedSummary, nowMs: number, withBody = true): Generator<string> {
  const isGrid = summaries.kind === "grid";
  yield isGrid
    ? formatGridOpen(summaries.name, summaries.authority, summaries.timeMs)
    : formatClusterOpen(summaries.name, summaries.facts, summaries.timeMs);
  if (withBody) yield* writeSummaryBody(getSummaryAt(summaries, nowMs));
  yield isGrid ? GRID_CLOSE : CLUSTER_CLOSE;
}

/** Number of metrics per chunk; each takes about 300 characters. */
const METRICS_PER_CHUNK = 64;

/** Writes the HOSTS and METRICS of a GRID or CLUSTER. */
export function* writeSummaryBody(summary: ClusterSummary): Generator<string> {
  yield `<HOSTS UP="${summary.hostsUp}" DOWN="${summary.hostsDown}" SOURCE="gmetad"/>\n`;
  for (let at = 0; at < summary.metrics.length; at += METRICS_PER_CHUNK) {
    yield summary.metrics
      .slice(at, at + METRICS_PER_CHUNK)
      .map(formatMetricSum)
      .join("");
  }
}

function formatMetricSum({ meta, sum, num, decimals }: MetricSum): string {
  return (
    `<METRICS NAME="${escapeXml(meta.name)}" SUM="${formatLikePrintf(sum, decimals)}" NUM="${num}" TYPE="double"` +
    ` UNITS="${escapeXml(meta.units)}" SLOPE="${meta.slope}" SOURCE="gmond">\n${formatExtraData(meta.extra)}</METRICS>\n`
  );
}

function formatClusterOpen(name: string, facts: ClusterFacts, nowMs: number): string {
  return (
    `<CLUSTER NAME="${escapeXml(name)}" LOCALTIME="${toWholeSeconds(nowMs)}" OWNER="${escapeXml(facts.owner)}"` +
    ` LATLONG="${escapeXml(facts.latlong)}" URL="${escapeXml(facts.url)}">\n`
  );
}

/** The fixed text of a METRIC element. Only the value and the age differ between hosts. */
interface MetricText {
  /** Text before the value. */
  readonly prefix: string;
  /** Text between the value and the age. */
  readonly middle: string;
  /** Text after the age. */
  readonly suffix: string;
}

/** A column and its twin, which has the same name but the other kind of value (number or text). */
interface ColumnPair {
  readonly column: Column;
  readonly twin: Column | undefined;
  /** The metadata to use for values that arrive before their own metadata. */
  readonly fallbackMeta: MetricMeta;
}

/** Writes the hosts of a view for a single document. */
class HostWriter {
  readonly #view: ClusterView;
  readonly #columns: readonly ColumnPair[];
  readonly #nowMs: number;
  readonly #texts = new Map<MetricMeta, MetricText>();

  constructor(view: ClusterView, columns: readonly Column[], nowMs: number) {
    this.#view = view;
    this.#columns = columns.map((column) => findTwins(view, column));
    this.#nowMs = nowMs;
  }

  write(row: number, host: HostFacts): string {
    const reportedMs = this.#view.reportedMs[row] ?? 0;
    let text =
      `<HOST NAME="${escapeXml(host.name)}" IP="${escapeXml(host.ip)}" TAGS="${escapeXml(host.tags)}"` +
      ` REPORTED="${toWholeSeconds(reportedMs)}" TN="${this.#getAgeS(reportedMs)}" TMAX="${host.tmaxS}" DMAX="${host.dmaxS}"` +
      ` LOCATION="${escapeXml(host.location)}" GMOND_STARTED="${host.startedS}">\n`;
    for (const twins of this.#columns) text += this.#formatMetric(row, twins);
    return `${text}</HOST>\n`;
  }

  #formatMetric(row: number, { column, twin, fallbackMeta }: ColumnPair): string {
    if (!hasSample(column, row)) return "";
    const timeMs = column.timesMs[row] ?? 0;
    // If a metric changed its type on this host, the newer value is used.
    const twinMs = twin?.timesMs[row] ?? 0;
    if (twinMs > timeMs || (twinMs === timeMs && column.kind === "text")) return "";
    const meta = this.#view.index.meta(row, column.column) ?? fallbackMeta;
    const ageS = this.#getAgeS(timeMs);
    if (isExpired(ageS, meta.dmaxS)) return "";
    const { prefix, middle, suffix } = this.#getMetricText(meta);
    return prefix + formatCell(column, row) + middle + ageS + suffix;
  }

  #getMetricText(meta: MetricMeta): MetricText {
    let text = this.#texts.get(meta);
    if (text === undefined) {
      text = createMetricText(meta);
      this.#texts.set(meta, text);
    }
    return text;
  }

  #getAgeS(timeMs: number): number {
    return Math.max(0, Math.floor((this.#nowMs - timeMs) / 1_000));
  }
}

function findTwins(view: ClusterView, column: Column): ColumnPair {
  const isText = column.kind === "text";
  const twin = view.index.findColumn(column.name, isText ? "number" : "text");
  const fallbackMeta: MetricMeta = {
    name: column.name,
    type: isText ? "string" : "double",
    units: "",
    slope: "unspecified",
    tmaxS: 0,
    dmaxS: 0,
    extra: [],
  };
  return { column, twin: twin === NONE ? undefined : view.column(twin), fallbackMeta };
}

function createMetricText(meta: MetricMeta): MetricText {
  return {
    prefix: `<METRIC NAME="${escapeXml(meta.name)}" VAL="`,
    middle: `" TYPE="${meta.type}" UNITS="${escapeXml(meta.units)}" TN="`,
    suffix:
      `" TMAX="${meta.tmaxS}" DMAX="${meta.dmaxS}" SLOPE="${meta.slope}" SOURCE="gmond">\n` +
      `${formatExtraData(meta.extra)}</METRIC>\n`,
  };
}

function formatExtraData(extra: readonly ExtraPair[]): string {
  const elements = extra.map(([key, value]) => `<EXTRA_ELEMENT NAME="${escapeXml(key)}" VAL="${escapeXml(value)}"/>\n`);
  return `<EXTRA_DATA>\n${elements.join("")}</EXTRA_DATA>\n`;
}

function formatCell(column: Column, row: number): string {
  if (column.kind === "text") return escapeXml(column.texts[row] ?? "");
  return formatLikePrintf(column.values[row] ?? Number.NaN, column.decimals[row] ?? 0);
}

/** Formats a number like printf. "nan" is a value reported by the sender; expired values are not written at all. */
function formatLikePrintf(value: number, decimals: number): string {
  if (Number.isFinite(value)) return formatNumber(value, decimals);
  return Number.isNaN(value) ? "nan" : value > 0 ? "inf" : "-inf";
}

function toWholeSeconds(timeMs: number): number {
  return Math.floor(timeMs / 1_000);
}
