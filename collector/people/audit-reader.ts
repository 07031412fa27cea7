/** Reads the audit log from its end. A page of it costs the same however long the log is. */
import { type FileHandle, open } from "node:fs/promises";
import type { z } from "zod";
import { codeOf, messageOf } from "../../core/base/errors.js";
import { Rejection } from "../../core/base/rejection.js";
import { auditSchema } from "../../core/control-port/people-response.js";

type Answer = z.output<typeof auditSchema>;

const RECORDS_MAX = 100;
const PIECE_BYTES = 64 * 1_024;
/** Limit for one request; the next one continues the search. No line of the log is longer. */
const READ_BYTES_MAX = 4 * 2 ** 20;
const LINE_FEED = 10;

/**
 * @param before position in the file where an earlier answer ended; undefined: its end
 * @param by only changes by this person
 * @throws Rejection if the log cannot be read
 */
export async function readAudit(path: string, before: number | undefined, by: string | undefined): Promise<Answer> {
  let file: FileHandle;
  try {
    file = await open(path, "r");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return { records: [], before: 0 };
    throw new Rejection("unavailable", `cannot read the audit log: ${messageOf(error)}`);
  }
  try {
    const { size } = await file.stat();
    return await readBack(file, Math.min(before ?? size, size), by);
  } finally {
    await file.close();
  }
}

async function readBack(file: FileHandle, endAt: number, by: string | undefined): Promise<Answer> {
  const records: Answer["records"] = [];
  /** Everything before this position is still unread. */
  let position = endAt;
  let bytes = Buffer.alloc(0);
  while (position > 0 && endAt - position < READ_BYTES_MAX) {
    const length = Math.min(PIECE_BYTES, position);
    const piece = Buffer.alloc(length);
    position -= length;
    await file.read(piece, 0, length, position);
    bytes = Buffer.concat([piece, bytes]);
    // The first line may have begun before this piece.
    for (;;) {
      const end = bytes.at(-1) === LINE_FEED ? bytes.length - 1 : bytes.length;
      const start = bytes.lastIndexOf(LINE_FEED, end - 1) + 1;
      if (end <= 0 || (start === 0 && position > 0)) break;
      const record = recordIn(bytes.toString("utf8", start, end));
      bytes = bytes.subarray(0, start);
      // A request succeeded unless a later line says that it was rejected.
      const isResult = record?.asked === undefined && record?.rejected === undefined;
      if (record === undefined || isResult || (by !== undefined && record.by !== by)) continue;
      records.push(record);
      if (records.length === RECORDS_MAX) return { records, before: position + start };
    }
  }
  // If not even the beginning of a line was reached, the line is skipped.
  const isStuck = position + bytes.length === endAt;
  return { records, before: position === 0 || isStuck ? position : position + bytes.length };
}

/** @returns undefined for a line that a crash or a full disk has cut off */
function recordIn(line: string): Answer["records"][number] | undefined {
  try {
    return auditSchema.shape.records.element.parse(JSON.parse(line));
  } catch {
    return undefined;
  }
}
