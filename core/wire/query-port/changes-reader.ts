/** Parses the answer to `changes` into typed columns. Everything is validated before anything is returned. */
import type { HostFacts } from "../../model/hosts/host.js";
import { isMetricType, isSlope, kindOf, type MetricMeta, type ValueKind } from "../../model/hosts/metric.js";
import { nameFault, quoteName } from "../../model/hosts/names.js";
import type { ChangesDocument, ClusterDelta, HostDelta, MetricDelta } from "./changes.js";
import { readAnswer } from "./cluster-response.js";
import { openDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ExtensionError } from "./errors.js";
import { parseAges, parseRows, parseValues } from "./lists.js";
import { readSummaries } from "./summaries.js";

/** Sixteen times the hosts of the largest clusters known. */
const ROWS_MAX = 2 ** 20;
/** Numbers and texts, `limits.metrics` of each. */
const COLUMNS_MAX = 2 ** 17;

/**
 * Maximum number of cells in a document. With runs, a short text can claim many. 16 million cells, 10,000 hosts with 1,600
 * metrics each, take 350 MB; more is not plausible.
 */
const CELLS_MAX = 2 ** 24;

/** @throws ExtensionError for an incomplete or invalid document, RejectedError if the answer is an error */
export function readChanges(document: string): ChangesDocument {
  const { facts, body } = openDocument(document, "CHANGES");
  const budget = new CellBudget();
  const summaries = [...body.all("SUMMARY")].map(readSummaries).filter((delta) => delta !== undefined);
  return {
    ...facts,
    full: body.flag("FULL"),
    frame: body.count("FRAME"),
    clusters: [...body.all("CLUSTER")].map((cluster) => readCluster(cluster, budget)),
    ...(summaries.length > 0 && { summaries }),
  };
}

class CellBudget {
  #left = CELLS_MAX;

  rows(element: XmlElement, limit: number): Uint32Array {
    const rows = parseRows(element.string("ROWS"), limit);
    this.#left -= rows.length;
    if (this.#left < 0) throw new ExtensionError(`more than ${CELLS_MAX} cells in one document`);
    return rows;
  }
}

function readCluster(element: XmlElement, budget: CellBudget): ClusterDelta {
  const rowCount = element.count("ROWS", ROWS_MAX);
  const columnCount = element.count("COLS", COLUMNS_MAX);
  const baseMs = element.ms("BASE");
  const readCells = (cells: XmlElement) => {
    const rows = budget.rows(cells, rowCount);
    const timesMs = parseAges(cells.need("AGE").text, rows.length, baseMs);
    return { column: cells.count("COL", columnCount - 1), rows, timesMs };
  };
  const seen = element.first("SEEN");
  const seenRows = seen === undefined ? new Uint32Array(0) : budget.rows(seen, rowCount);
  return {
    name: readName(element),
    full: element.flag("FULL"),
    frame: element.count("FRAME"),
    frameTimeMs: element.ms("FRAME_TIME"),
    ...readAnswer(element, rowCount),
    facts: { owner: element.string("OWNER"), latlong: element.string("LATLONG"), url: element.string("URL") },
    rowCount,
    columnCount,
    firing: element.count("FIRING"),
    hosts: [...element.all("HOST")].map((host) => readHost(host, rowCount)),
    seenRows,
    seenMs: parseAges(seen?.text ?? "", seenRows.length, baseMs),
    metrics: [...element.all("METRIC")].map((metric) => readMetric(metric, rowCount, columnCount, budget)),
    numbers: Array.from(element.all("NUMBERS"), (cells) => {
      const common = readCells(cells);
      return { ...common, ...parseValues(cells.need("V").text, common.rows.length) };
    }),
    texts: Array.from(element.all("TEXTS"), (cells) => {
      const common = readCells(cells);
      return { ...common, texts: readTexts(cells, common.rows, rowCount, budget) };
    }),
  };
}

function readHost(element: XmlElement, rowCount: number): HostDelta {
  const facts: HostFacts = {
    name: readName(element),
    ip: element.string("IP"),
    tags: element.string("TAGS"),
    location: element.string("LOCATION"),
    tmaxS: element.number("TMAX"),
    dmaxS: element.number("DMAX"),
    startedS: element.number("GMOND_STARTED"),
  };
  return { row: element.count("ROW", rowCount - 1), facts };
}

function readMetric(element: XmlElement, rowCount: number, columnCount: number, budget: CellBudget): MetricDelta {
  const name = readName(element);
  const kind = element.string("KIND");
  if (kind !== "number" && kind !== "text") {
    throw new ExtensionError(`<METRIC> with KIND ${quoteName(kind)}, expected number or text`);
  }
  return {
    column: element.count("COL", columnCount - 1),
    name,
    kind,
    meta: element.optional("TYPE") === undefined ? undefined : readMeta(element, name, kind),
    own: [...element.all("OWN")].map((own) => ({
      rows: budget.rows(own, rowCount),
      meta: readMeta(own, name, kind),
    })),
  };
}

function readMeta(element: XmlElement, name: string, kind: ValueKind): MetricMeta {
  const type = element.string("TYPE");
  const slope = element.string("SLOPE");
  if (!isMetricType(type) || kindOf(type) !== kind) {
    throw new ExtensionError(`TYPE ${quoteName(type)} of the metric ${quoteName(name)}, expected a type of ${kind}`);
  }
  if (!isSlope(slope)) throw new ExtensionError(`SLOPE ${quoteName(slope)} of the metric ${quoteName(name)}`);
  return {
    name,
    type,
    units: element.string("UNITS"),
    slope,
    tmaxS: element.number("TMAX"),
    dmaxS: element.number("DMAX"),
    extra: [...element.all("EXTRA_ELEMENT")].map((pair) => [pair.string("NAME"), pair.string("VAL")] as const),
  };
}

function readTexts(element: XmlElement, rows: Uint32Array, rowCount: number, budget: CellBudget) {
  const textByRow = new Map<number, string>();
  for (const value of element.all("V")) {
    for (const row of budget.rows(value, rowCount)) textByRow.set(row, value.text);
  }
  return Array.from(rows, (row) => textByRow.get(row));
}

function readName(element: XmlElement): string {
  const name = element.string("NAME");
  const fault = nameFault(name);
  if (fault !== undefined) throw new ExtensionError(`<${element.name}> with NAME ${quoteName(name)}: ${fault}`);
  return name;
}
