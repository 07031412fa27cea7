import { NONE } from "../../model/hosts/cluster-index.js";
import {
  type ClusterView,
  type Column,
  findSlots,
  isServed,
  type NumberColumn,
  type TextColumn,
} from "../../model/hosts/columns.js";
import { isSameMeta, type MetricMeta } from "../../model/hosts/metric.js";
import { isPrivateMetric } from "../../model/hosts/private-metrics.js";
import { groupBy } from "../../model/util/group-by.js";
import type { Changes, ClusterChanges } from "./changes.js";
import { toSourceStateAttributes } from "./cluster-response.js";
import {
  type Attributes,
  type DocumentFacts,
  formatEmptyTag,
  formatOpenTag,
  formatTextTag,
  formatYesNo,
  writeDocument,
} from "./document.js";
import { formatAges, formatRows, formatValue, RunWriter } from "./lists.js";
import { formatSeconds } from "./seconds.js";
import { writeSummaries } from "./summaries.js";

/**
 * Writes the current state, or its changes, as column-oriented text. It reads live views, so join the chunks before the
 * next frame is accepted; otherwise, the document may mix two frames.
 * @returns the chunks of the document, one per column or host
 */
export function writeChanges(facts: DocumentFacts, changes: Changes): Generator<string> {
  return writeDocument(facts, writeBody(changes));
}

function* writeBody(changes: Changes): Generator<string> {
  yield `${formatOpenTag("CHANGES", { FULL: formatYesNo(changes.full), FRAME: changes.frame })}\n`;
  for (const cluster of changes.clusters) yield* writeCluster(cluster);
  for (const summaries of changes.summaries) yield writeSummaries(summaries);
  yield "</CHANGES>\n";
}

function* writeCluster(changes: ClusterChanges): Generator<string> {
  const { view } = changes;
  const { index } = view;
  // Round the base to a whole second, so that ages from sources with one-second resolution are integers.
  const baseMs = Math.floor(view.frameTimeMs / 1_000) * 1_000;
  yield `${formatOpenTag("CLUSTER", {
    NAME: index.name,
    FULL: formatYesNo(changes.full),
    FRAME: view.frameNumber,
    FRAME_TIME: formatSeconds(view.frameTimeMs),
    ...toSourceStateAttributes(changes),
    BASE: formatSeconds(baseMs),
    ROWS: view.rowCount,
    COLS: index.columnCount,
    FIRING: changes.firing,
    OWNER: index.facts.owner,
    LATLONG: index.facts.latlong,
    URL: index.facts.url,
  })}\n`;
  if (changes.full) for (const row of changes.seenRows) yield writeHost(view, row);
  if (changes.seenRows.length > 0) {
    const seenMs = changes.seenRows.map((row) => view.reportedMs[row] as number);
    yield `${formatTextTag("SEEN", { ROWS: formatRows(changes.seenRows) }, formatAges(seenMs, baseMs))}\n`;
  }
  for (let column = 0; column < index.columnCount; column++) {
    if (needsFullColumn(changes, column)) yield writeMetric(view, column);
  }
  for (const column of view.columns()) {
    if (!needsFullColumn(changes, column.column) && column.newestFrame <= changes.sinceFrame) continue;
    if (isPrivateMetric(column)) continue;
    yield column.kind === "number" ? writeNumbers(changes, column, baseMs) : writeTexts(changes, column, baseMs);
  }
  yield "</CLUSTER>\n";
}

/** Whether the column must be sent in full, with its metadata and all its values. */
function needsFullColumn({ full, newColumns }: ClusterChanges, column: number): boolean {
  return full || newColumns.has(column);
}

function writeHost(view: ClusterView, row: number): string {
  const host = view.index.host(row);
  if (host === undefined) throw new Error(`BUG: row ${row} cannot be written because it is free`);
  return `${formatEmptyTag("HOST", {
    ROW: row,
    NAME: host.name,
    IP: host.ip,
    TAGS: host.tags,
    LOCATION: host.location,
    TMAX: host.tmaxS,
    DMAX: host.dmaxS,
    GMOND_STARTED: host.startedS,
  })}\n`;
}

function writeMetric(view: ClusterView, column: number): string {
  const { index } = view;
  const { name, kind } = index.columnFacts(column);
  const common = index.meta(NONE, column);
  const open = formatOpenTag("METRIC", { COL: column, NAME: name, KIND: kind, ...toMetaAttributes(common) });
  let body = writeExtra(common);
  for (const { meta, rows } of groupMetadataOverrides(view, column)) {
    body += `${formatOpenTag("OWN", { ROWS: formatRows(rows), ...toMetaAttributes(meta) })}${writeExtra(meta)}</OWN>`;
  }
  return `${open}${body}</METRIC>\n`;
}

/** Returns each host-specific variant of a column's metadata, together with the hosts that use it. */
function groupMetadataOverrides(view: ClusterView, column: number): { meta: MetricMeta; rows: number[] }[] {
  const own: { meta: MetricMeta; rows: number[] }[] = [];
  for (const [row, meta] of view.index.listMetaOverrides(column)) {
    if (!isServed(view, row)) continue;
    const existingGroup = own.find((entry) => isSameMeta(entry.meta, meta));
    if (existingGroup === undefined) own.push({ meta, rows: [row] });
    else existingGroup.rows.push(row);
  }
  return own;
}

function toMetaAttributes(meta: MetricMeta | undefined): Attributes {
  if (meta === undefined) return {};
  return { TYPE: meta.type, UNITS: meta.units, SLOPE: meta.slope, TMAX: meta.tmaxS, DMAX: meta.dmaxS };
}

function writeExtra(meta: MetricMeta | undefined): string {
  if (meta === undefined) return "";
  return meta.extra.map(([name, value]) => formatEmptyTag("EXTRA_ELEMENT", { NAME: name, VAL: value })).join("");
}

/**
 * Returns the rows of a column that must be written.
 * @param hasValue tests whether a slot contains a value
 */
function selectRows(changes: ClusterChanges, column: Column, hasValue: (slot: number) => boolean): number[] {
  const { sinceFrame, view } = changes;
  const { rows: own, changedFrames } = column;
  const full = needsFullColumn(changes, column.column);
  const slots = own?.length ?? view.rowCount;
  const rows: number[] = [];
  for (let slot = 0; slot < slots; slot++) {
    const row = own === undefined ? slot : (own[slot] as number);
    // A full document can omit missing values, because its reader starts from scratch.
    if ((full ? hasValue(slot) : (changedFrames[slot] as number) > sinceFrame) && isServed(view, row)) rows.push(row);
  }
  return own === undefined ? rows : rows.sort((a, b) => a - b);
}

function writeNumbers(changes: ClusterChanges, column: NumberColumn, baseMs: number): string {
  const { values, decimals } = column;
  const rows = selectRows(changes, column, (slot) => !Number.isNaN(values[slot]));
  if (rows.length === 0) return "";
  const runs = new RunWriter();
  for (const slot of findSlots(column, rows)) runs.push(formatValue(values[slot] as number, decimals[slot] as number));
  return `${formatOpenTag("NUMBERS", { COL: column.column, ROWS: formatRows(rows) })}<V>${runs}</V>${writeAges(rows, column, baseMs)}</NUMBERS>\n`;
}

function writeTexts(changes: ClusterChanges, column: TextColumn, baseMs: number): string {
  const { texts } = column;
  const rows = selectRows(changes, column, (row) => texts[row] !== undefined);
  if (rows.length === 0) return "";
  let body = "";
  for (const [text, existingGroup] of groupBy(rows, (row) => texts[row])) {
    if (text !== undefined) body += formatTextTag("V", { ROWS: formatRows(existingGroup) }, text);
  }
  return `${formatOpenTag("TEXTS", { COL: column.column, ROWS: formatRows(rows) })}${body}${writeAges(rows, column, baseMs)}</TEXTS>\n`;
}

function writeAges(rows: readonly number[], column: Column, baseMs: number): string {
  return `<AGE>${formatAges(
    findSlots(column, rows).map((slot) => column.timesMs[slot] as number),
    baseMs,
  )}</AGE>`;
}
