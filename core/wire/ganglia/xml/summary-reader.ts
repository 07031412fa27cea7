/**
 * Reads the HOSTS and METRICS elements of a GRID or CLUSTER:
 *
 * <HOSTS UP DOWN SOURCE/>
 * <METRICS NAME SUM NUM TYPE UNITS SLOPE SOURCE> <EXTRA_DATA>...</EXTRA_DATA> </METRICS>
 *
 * gmetad always writes TYPE="double", and formats SUM with as many decimals as the first value. After a malformed
 * METRICS element, reading resumes at the next one.
 */
import { type ExtraPair, isMetricType, isSlope } from "../../../model/hosts/metric.js";
import { findNameProblem, quoteName } from "../../../model/hosts/names.js";
import { countDecimals, parseNumber } from "../../../model/hosts/number-text.js";
import type { ClusterSummary, MetricSum } from "../../../model/hosts/summary.js";
import { isTagAt, LESS_THAN, TRUNCATED } from "./characters.js";
import type { ErrorList } from "./error-list.js";
import { ExtraReader } from "./extra-reader.js";
import type { ReaderLimits } from "./limits.js";
import { TagScanner } from "./tag-scanner.js";

const HOSTS = "<HOSTS";
const METRICS = "<METRICS";
/** Tags that mark the end of a summary. */
const TERMINATORS = ["</GRID", "<GRID", "</CLUSTER", "<CLUSTER", "<HOST", "</GANGLIA_XML"];

/** Parses the host counts and metric sums of a grid or cluster. */
export class SummaryReader {
  readonly #limits: ReaderLimits;
  readonly #tag: TagScanner;
  readonly #extra: ExtraReader;
  /** How many METRICS elements can still be read from this document. */
  #remaining = 0;

  constructor(limits: ReaderLimits) {
    this.#limits = limits;
    this.#tag = new TagScanner(limits.attributeBytesMax);
    this.#extra = new ExtraReader("</METRICS", limits);
  }

  begin(): void {
    this.#remaining = this.#limits.summaryMetricsMax;
  }

  release(): void {
    this.#tag.release();
    this.#extra.release();
  }

  /**
   * Reads the summary of one grid or cluster.
   * @param start position of the first HOSTS or METRICS
   * @param owner the grid or cluster, for error messages: cluster "c"
   */
  read(bytes: Uint8Array, start: number, owner: string, errors: ErrorList): ClusterSummary {
    const metrics = new Map<string, MetricSum>();
    let hosts: { readonly up: number; readonly down: number } | undefined;
    let at = start;
    while (at >= 0) {
      let next = at + 1;
      if (isTagAt(bytes, at, METRICS)) {
        next = this.#readMetric(bytes, at, owner, metrics, errors);
        if (next === TRUNCATED) break;
      } else if (isTagAt(bytes, at, HOSTS)) {
        hosts ??= this.#readHosts(bytes, at, owner, errors);
      } else if (TERMINATORS.some((word) => isTagAt(bytes, at, word))) {
        break;
      }
      at = bytes.indexOf(LESS_THAN, next);
    }
    return { hostsUp: hosts?.up ?? 0, hostsDown: hosts?.down ?? 0, metrics: [...metrics.values()] };
  }

  #readHosts(bytes: Uint8Array, at: number, owner: string, errors: ErrorList): { up: number; down: number } {
    const tag = this.#tag;
    const next = tag.scan(bytes, at + HOSTS.length);
    const up = readCount(tag, "UP");
    const down = readCount(tag, "DOWN");
    if (next < 0 || Number.isNaN(up + down)) errors.add(`${owner}: its HOSTS element lacks a valid UP or DOWN count`);
    return { up: up || 0, down: down || 0 };
  }

  /** Reads one METRICS element. Returns the position after it (or after its name if it is malformed), or TRUNCATED. */
  #readMetric(
    bytes: Uint8Array,
    at: number,
    owner: string,
    metrics: Map<string, MetricSum>,
    errors: ErrorList,
  ): number {
    const tag = this.#tag;
    const extra: ExtraPair[] = [];
    let next = tag.scan(bytes, at + METRICS.length);
    let error = next < 0 ? tag.error : "";
    if (next >= 0 && !tag.selfClosing) {
      next = this.#extra.read(bytes, next, extra);
      if (next < 0) error = this.#extra.error;
    }
    if (next === TRUNCATED) return TRUNCATED;
    if (next >= 0) error = this.#addScanned(extra, metrics);
    if (error !== "") errors.add(`${owner}: sum ${quoteName(tag.text("NAME", ""))}: ${error}`);
    return next >= 0 ? next : at + METRICS.length;
  }

  /** Adds the tag that was just scanned. Returns the reason if it was rejected, or "" otherwise. */
  #addScanned(extra: readonly ExtraPair[], metrics: Map<string, MetricSum>): string {
    const tag = this.#tag;
    const name = tag.text("NAME", "");
    const type = tag.text("TYPE", "double");
    const sumText = tag.text("SUM", "");
    const sum = parseNumber(sumText);
    const num = readCount(tag, "NUM");
    const slope = tag.text("SLOPE", "");
    const error = findNameProblem(name);
    if (error !== undefined) return error;
    if (Number.isNaN(sum)) return `SUM is ${quoteName(sumText)}, expected a number`;
    if (Number.isNaN(num)) return `NUM is ${quoteName(tag.text("NUM", ""))}, expected a host count`;
    if (!isMetricType(type) || type === "string" || type === "timestamp") {
      return `TYPE is ${quoteName(type)}, expected a type that can be summed`;
    }
    if (metrics.has(name)) return "duplicate metric; keeping the first occurrence";
    if (metrics.size >= this.#limits.metricsPerHostMax || this.#remaining === 0) return "too many summaries";
    this.#remaining--;
    metrics.set(name, {
      meta: {
        name,
        type,
        units: tag.text("UNITS", ""),
        slope: isSlope(slope) ? slope : "unspecified",
        tmaxS: 0,
        dmaxS: 0,
        extra,
      },
      sum,
      num,
      decimals: countDecimals(sumText),
    });
    return "";
  }
}

/** Reads a count attribute. Returns NaN if it is missing or invalid. */
function readCount(tag: TagScanner, name: "UP" | "DOWN" | "NUM"): number {
  const value = tag.integer(name, Number.NaN);
  return value >= 0 ? value : Number.NaN;
}
