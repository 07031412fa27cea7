import { writeAtomically } from "../file/create-file.js";
import { type RrdFile, withRrdFile } from "../file/rrd-file.js";
import { DS_DEF_BYTES, getRowOffset, getRowPointerOffset, RRA_DEF_BYTES, STAT_HEAD_BYTES } from "../format/layout.js";
import { NAN_HIGH, putCount, putText } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { parseLeadingInteger } from "../text/leading-integer.js";
import type { Command } from "./command.js";
import { getCurrentRow, readLiveView } from "./times.js";

const OUTPUT_FILE = "resize.rrd";
/** Rows are copied in chunks of about this size. */
const CHUNK_BYTES = 1 << 20;

/**
 * Writes a copy of a file with a longer or shorter archive to resize.rrd, leaving the original unchanged: `resize FILE
 * N GROW|SHRINK ROWS`.
 */
export const resize: Command = (words, context) => {
  const [path, index, action, rowsText, ...extra] = words;
  if (path === undefined || index === undefined || rowsText === undefined || extra.length > 0) {
    throw new RrdError("wrong number of parameters");
  }
  if (action !== "GROW" && action !== "SHRINK") throw new RrdError("I can only GROW or SHRINK");
  const rows = parseLeadingInteger(rowsText);
  if (rows < 1) throw new RrdError("Please grow or shrink with at least 1 row");
  if (rows > 2 ** 32) throw new RrdError(`${rows} rows were requested, expected at most 2^32`);
  withRrdFile(context.resolvePath(path), "r", path, (file) => {
    const rra = parseLeadingInteger(index);
    const archive = file.header.definition.archives[rra];
    if (archive === undefined) throw new RrdError("no such RRA in this RRD");
    if (action === "SHRINK" && archive.rowCount <= rows) throw new RrdError("This RRA is not that big");
    if (!/^000[134]$/.test(file.header.version)) {
      throw new RrdError(`Do not know how to handle RRD version ${file.header.version}`);
    }
    writeAtomically(context.resolvePath(OUTPUT_FILE), (write) =>
      writeResized(file, rra, action === "GROW" ? rows : -rows, (bytes) => write([bytes])),
    );
  });
  return "";
};

/**
 * Writes the resized copy.
 * @param change number of rows to add; negative to remove rows
 */
function writeResized(file: RrdFile, rra: number, change: number, write: (bytes: Uint8Array) => void): void {
  const { header } = file;
  const { layout, definition } = header;
  const live = readLiveView(file);
  const current = getCurrentRow(live, rra);
  const { rowCount } = definition.archives[rra] as (typeof definition.archives)[number];
  // Shrinking removes the oldest rows, which follow the current row and wrap around to the beginning of the archive.
  const removedAfter = Math.min(Math.max(0, -change), rowCount - 1 - current);
  const removedFromFront = Math.max(0, -change) - removedAfter;

  const head = header.bytes.slice();
  const headView = new DataView(head.buffer);
  const definitionOffset = STAT_HEAD_BYTES + DS_DEF_BYTES * layout.dsCount + RRA_DEF_BYTES * rra;
  putCount(headView, definitionOffset + 24, rowCount + change);
  if (header.version === "0001") putText(head, 4, 5, "0003");
  write(head);
  putCount(live.view, getRowPointerOffset(layout, rra), current - removedFromFront);
  // Version 0001 files have no microseconds in the last update time, so that field is added to the copy.
  if (layout.hasMicroseconds) write(live.bytes);
  else {
    write(live.bytes.subarray(0, 8));
    write(new Uint8Array(8));
    write(live.bytes.subarray(8));
  }
  for (let i = 0; i < layout.rraCount; i++) {
    const count = definition.archives[i]?.rowCount as number;
    if (i !== rra) copyRows(file, i, 0, count, write);
    else {
      copyRows(file, i, removedFromFront, current + 1, write);
      writeUnknown(8 * layout.dsCount * Math.max(0, change), write);
      copyRows(file, i, current + 1 + removedAfter, count, write);
    }
  }
}

/** Copies rows with begin <= row < end. */
function copyRows(file: RrdFile, rra: number, begin: number, end: number, write: (bytes: Uint8Array) => void): void {
  const { layout } = file.header;
  const last = getRowOffset(layout, rra, end);
  for (let offset = getRowOffset(layout, rra, begin); offset < last; offset += CHUNK_BYTES) {
    write(file.readBytes(offset, Math.min(CHUNK_BYTES, last - offset)));
  }
}

function writeUnknown(bytes: number, write: (bytes: Uint8Array) => void): void {
  for (let remaining = bytes; remaining > 0; remaining -= CHUNK_BYTES) {
    const words = new Uint32Array(Math.min(CHUNK_BYTES, remaining) / 4);
    for (let i = 1; i < words.length; i += 2) words[i] = NAN_HIGH;
    write(new Uint8Array(words.buffer));
  }
}
