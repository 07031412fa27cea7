import type { HostFacts } from "../../model/hosts/host.js";
import { getValueKind, isMetricType, isSlope, type MetricMeta, type ValueKind } from "../../model/hosts/metric.js";
import { findNameProblem, quoteName } from "../../model/hosts/names.js";
import type { ChangesDocument, ClusterDelta, HostDelta, MetricDelta } from "./changes.js";
import { readSourceState } from "./cluster-response.js";
import { openDocument } from "./document.js";
import type { XmlElement } from "./element.js";
import { ProtocolError } from "./errors.js";
import { parseAges, parseRows, parseValues } from "./lists.js";
import { readSummaries } from "./summaries.js";

/** Maximum number of rows: sixteen times the number of hosts in the largest known clusters. */
const ROWS_MAX = 2 ** 20;
/** Maximum number of columns: enough for `limits.metrics` numeric columns and as many text columns. */
const COLUMNS_MAX = 2 ** 17;

/**
 * Maximum number of cells in a document. With run-length encoding, a short document can declare a huge number of cells.
 * 16 million cells (10,000 hosts with 1,600 metrics each) take 350 MB; anything more is implausible.
 */
const CELLS_MAX = 2 ** 24;

/**
 * Parses the response to `changes` into typed columns. Everything is validated before anything is returned.
 * @throws ProtocolError for an incomplete or invalid document, RejectedError for an error response
 */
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
  #remaining = CELLS_MAX;

  readRows(element: XmlElement, limit: number): Uint32Array {
    const rows = parseRows(element.string("ROWS"), limit);
    this.#remaining -= rows.length;
    if (this.#remaining < 0) throw new ProtocolError(`more than ${CELLS_MAX} cells in one document`);
    return rows;
  }
}

function readCluster(element: XmlElement, budget: CellBudget): ClusterDelta {
  const rowCount = element.count("ROWS", ROWS_MAX);
  const columnCount = element.count("COLS", COLUMNS_MAX);
  const baseMs = element.ms("BASE");
  const readCells = (cells: XmlElement) => {
    const rows = budget.readRows(cells, rowCount);
    const timesMs = parseAges(cells.required("AGE").text, rows.length, baseMs);
    return { column: cells.count("COL", columnCount - 1), rows, timesMs };
  };
  const seen = element.first("SEEN");
  const seenRows = seen === undefined ? new Uint32Array(0) : budget.readRows(seen, rowCount);
  return {
    name: readName(element),
    full: element.flag("FULL"),
    frame: element.count("FRAME"),
    frameTimeMs: element.ms("FRAME_TIME"),
    ...readSourceState(element, rowCount),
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
      return { ...common, ...parseValues(cells.required("V").text, common.rows.length) };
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
    throw new ProtocolError(`<METRIC> has KIND ${quoteName(kind)}, expected number or text`);
  }
  return {
    column: element.count("COL", columnCount - 1),
    name,
    kind,
    meta: element.optional("TYPE") === undefined ? undefined : readMeta(element, name, kind),
    own: [...element.all("OWN")].map((own) => ({
      rows: budget.readRows(own, rowCount),
      meta: readMeta(own, name, kind),
    })),
  };
}

function readMeta(element: XmlElement, name: string, kind: ValueKind): MetricMeta {
  const type = element.string("TYPE");
  const slope = element.string("SLOPE");
  if (!isMetricType(type) || getValueKind(type) !== kind) {
    throw new ProtocolError(`metric ${quoteName(name)} has TYPE ${quoteName(type)}, expected a ${kind} type`);
  }
  if (!isSlope(slope)) throw new ProtocolError(`unknown SLOPE ${quoteName(slope)} for metric ${quoteName(name)}`);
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
    for (const row of budget.readRows(value, rowCount)) textByRow.set(row, value.text);
  }
  return Array.from(rows, (row) => textByRow.get(row));
}

function readName(element: XmlElement): string {
  const name = element.string("NAME");
  const problem = findNameProblem(name);
  if (problem !== undefined)
    throw new ProtocolError(`<${element.name}> has invalid NAME ${quoteName(name)}: ${problem}`);
  return name;
}
