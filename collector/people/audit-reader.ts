import { type FileHandle, open } from "node:fs/promises";
import type { z } from "zod";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import { Rejection } from "../../core/base/rejection.js";
import { auditSchema } from "../../core/control-port/people-response.js";

type AuditPage = z.output<typeof auditSchema>;

const RECORDS_MAX = 100;
const CHUNK_BYTES = 64 * 1_024;
/**
 * Maximum number of bytes to read per request; the next request continues the search. No log line is longer than this.
 */
const READ_BYTES_MAX = 4 * 2 ** 20;
const LINE_FEED = 10;

/**
 * Reads one page of the audit log, newest record first. The cost of reading a page does not depend on the size of the
 * log.
 * @param before the file offset at which the previous page ended, or undefined to start at the end of the file
 * @param by if set, only this user's changes are returned
 * @throws Rejection if the log cannot be read
 */
export async function readAudit(path: string, before: number | undefined, by: string | undefined): Promise<AuditPage> {
  let file: FileHandle;
  try {
    file = await open(path, "r");
  } catch (error) {
    if (getErrorCode(error) === "ENOENT") return { records: [], before: 0 };
    throw new Rejection("unavailable", `cannot read the audit log: ${getErrorMessage(error)}`);
  }
  try {
    const { size } = await file.stat();
    return await readBackwards(file, Math.min(before ?? size, size), by);
  } finally {
    await file.close();
  }
}

async function readBackwards(file: FileHandle, endAt: number, by: string | undefined): Promise<AuditPage> {
  const records: AuditPage["records"] = [];
  /** Everything before this position has yet to be read. */
  let position = endAt;
  let bytes = Buffer.alloc(0);
  while (position > 0 && endAt - position < READ_BYTES_MAX) {
    const length = Math.min(CHUNK_BYTES, position);
    const chunk = Buffer.alloc(length);
    position -= length;
    await file.read(chunk, 0, length, position);
    bytes = Buffer.concat([chunk, bytes]);
    // The first line may have started before this chunk.
    for (;;) {
      const end = bytes.at(-1) === LINE_FEED ? bytes.length - 1 : bytes.length;
      const start = bytes.lastIndexOf(LINE_FEED, end - 1) + 1;
      if (end <= 0 || (start === 0 && position > 0)) break;
      const record = parseRecord(bytes.toString("utf8", start, end));
      bytes = bytes.subarray(0, start);
      // Skip success records. A request is considered successful unless a later line records its rejection.
      const isResult = record?.asked === undefined && record?.rejected === undefined;
      if (record === undefined || isResult || (by !== undefined && record.by !== by)) continue;
      records.push(record);
      if (records.length === RECORDS_MAX) return { records, before: position + start };
    }
  }
  // If no complete line was found within the read limit, skip ahead so that paging still makes progress.
  const isStuck = position + bytes.length === endAt;
  return { records, before: position === 0 || isStuck ? position : position + bytes.length };
}

/** Parses a line. Returns undefined if it was truncated by a crash or a full disk. */
function parseRecord(line: string): AuditPage["records"][number] | undefined {
  try {
    return auditSchema.shape.records.element.parse(JSON.parse(line));
  } catch {
    return undefined;
  }
}
