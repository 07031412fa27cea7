/** Writes the current state, or its changes, as text by columns. */

import { NONE } from "../../model/hosts/cluster-index.js";
import {
  type ClusterView,
  type Column,
  isServed,
  type NumberColumn,
  slotsOf,
  type TextColumn,
} from "../../model/hosts/columns.js";
import { type MetricMeta, sameMeta } from "../../model/hosts/metric.js";
import { isJobUsage } from "../../model/jobs/job-usage.js";
import { groupBy } from "../../model/util/group-by.js";
import type { Changes, ClusterChanges } from "./changes.js";
import { answerAttributes } from "./cluster-response.js";
import { type Attributes, type DocumentFacts, emptyTag, openTag, textTag, writeDocument, yesNo } from "./document.js";
import { formatAges, formatRows, formatValue, RunWriter } from "./lists.js";
import { formatSeconds } from "./seconds.js";
import { writeSummaries } from "./summaries.js";

/**
 * Reads live views: join the chunks before the next frame is accepted. Otherwise, the document may contain a part of each.
 * @returns chunks of the document, each with a column or a host
 */
export function writeChanges(facts: DocumentFacts, changes: Changes): Generator<string> {
  return writeDocument(facts, writeBody(changes));
}

function* writeBody(changes: Changes): Generator<string> {
  yield `${openTag("CHANGES", { FULL: yesNo(changes.full), FRAME: changes.frame })}\n`;
  for (const cluster of changes.clusters) yield* writeCluster(cluster);
  for (const summaries of changes.summaries) yield writeSummaries(summaries);
  yield "</CHANGES>\n";
}

function* writeCluster(changes: ClusterChanges): Generator<string> {
  const { view } = changes;
  const { index } = view;
  // Whole seconds, so that ages of sources with a resolution of seconds have no fraction.
  const baseMs = Math.floor(view.frameTimeMs / 1_000) * 1_000;
  yield `${openTag("CLUSTER", {
    NAME: index.name,
    FULL: yesNo(changes.full),
    FRAME: view.frameNumber,
    FRAME_TIME: formatSeconds(view.frameTimeMs),
    ...answerAttributes(changes),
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
    yield `${textTag("SEEN", { ROWS: formatRows(changes.seenRows) }, formatAges(seenMs, baseMs))}\n`;
  }
  for (let column = 0; column < index.columnCount; column++) {
    if (isWhole(changes, column)) yield writeMetric(view, column);
  }
  for (const column of view.columns()) {
    if (!isWhole(changes, column.column) && column.newestFrame <= changes.sinceFrame) continue;
    if (isJobUsage(column)) continue;
    yield column.kind === "number" ? writeNumbers(changes, column, baseMs) : writeTexts(changes, column, baseMs);
  }
  yield "</CLUSTER>\n";
}

/** Whether the reader needs the metadata and every value. */
function isWhole({ full, newColumns }: ClusterChanges, column: number): boolean {
  return full || newColumns.has(column);
}

function writeHost(view: ClusterView, row: number): string {
  const host = view.index.host(row);
  if (host === undefined) throw new Error(`BUG: row ${row} is to be written and is free`);
  return `${emptyTag("HOST", {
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
  const open = openTag("METRIC", { COL: column, NAME: name, KIND: kind, ...metaAttributes(common) });
  let body = writeExtra(common);
  for (const { meta, rows } of ownMetas(view, column)) {
    body += `${openTag("OWN", { ROWS: formatRows(rows), ...metaAttributes(meta) })}${writeExtra(meta)}</OWN>`;
  }
  return `${open}${body}</METRIC>\n`;
}

/** @returns metadata that differs from the common one, with all hosts that have it */
function ownMetas(view: ClusterView, column: number): { meta: MetricMeta; rows: number[] }[] {
  const own: { meta: MetricMeta; rows: number[] }[] = [];
  for (const [row, meta] of view.index.ownMetas(column)) {
    if (!isServed(view, row)) continue;
    const same = own.find((entry) => sameMeta(entry.meta, meta));
    if (same === undefined) own.push({ meta, rows: [row] });
    else same.rows.push(row);
  }
  return own;
}

function metaAttributes(meta: MetricMeta | undefined): Attributes {
  if (meta === undefined) return {};
  return { TYPE: meta.type, UNITS: meta.units, SLOPE: meta.slope, TMAX: meta.tmaxS, DMAX: meta.dmaxS };
}

function writeExtra(meta: MetricMeta | undefined): string {
  if (meta === undefined) return "";
  return meta.extra.map(([name, value]) => emptyTag("EXTRA_ELEMENT", { NAME: name, VAL: value })).join("");
}

/** Rows of a column to write; has() returns whether a slot contains a value. */
function cellRows(changes: ClusterChanges, column: Column, has: (slot: number) => boolean): number[] {
  const { sinceFrame, view } = changes;
  const { rows: own, changedFrames } = column;
  const full = isWhole(changes, column.column);
  const slots = own?.length ?? view.rowCount;
  const rows: number[] = [];
  for (let slot = 0; slot < slots; slot++) {
    const row = own === undefined ? slot : (own[slot] as number);
    // A full document needs no "no value": its reader starts from nothing.
    if ((full ? has(slot) : (changedFrames[slot] as number) > sinceFrame) && isServed(view, row)) rows.push(row);
  }
  return own === undefined ? rows : rows.sort((a, b) => a - b);
}

function writeNumbers(changes: ClusterChanges, column: NumberColumn, baseMs: number): string {
  const { values, decimals } = column;
  const rows = cellRows(changes, column, (slot) => !Number.isNaN(values[slot]));
  if (rows.length === 0) return "";
  const runs = new RunWriter();
  for (const slot of slotsOf(column, rows)) runs.push(formatValue(values[slot] as number, decimals[slot] as number));
  return `${openTag("NUMBERS", { COL: column.column, ROWS: formatRows(rows) })}<V>${runs}</V>${agesTag(rows, column, baseMs)}</NUMBERS>\n`;
}

function writeTexts(changes: ClusterChanges, column: TextColumn, baseMs: number): string {
  const { texts } = column;
  const rows = cellRows(changes, column, (row) => texts[row] !== undefined);
  if (rows.length === 0) return "";
  let body = "";
  for (const [text, same] of groupBy(rows, (row) => texts[row])) {
    if (text !== undefined) body += textTag("V", { ROWS: formatRows(same) }, text);
  }
  return `${openTag("TEXTS", { COL: column.column, ROWS: formatRows(rows) })}${body}${agesTag(rows, column, baseMs)}</TEXTS>\n`;
}

function agesTag(rows: readonly number[], column: Column, baseMs: number): string {
  return `<AGE>${formatAges(
    slotsOf(column, rows).map((slot) => column.timesMs[slot] as number),
    baseMs,
  )}</AGE>`;
}
