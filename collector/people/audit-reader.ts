import { type FileHandle, open } from "node:fs/promises";
import type { z } from "zod";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import { Rejection } from "../../core/base/rejection.js";
import { auditSchema } from "../../core/control-port/people-response.js";
import { FILES_MAX, getAuditPath } from "./audit-log.js";

type AuditPage = z.output<typeof auditSchema>;

const RECORDS_MAX = 100;
const CHUNK_BYTES = 64 * 1_024;
/**
 * Maximum number of bytes to read from a file per request; the next request continues the search. No log line is longer than this.
 */
const READ_BYTES_MAX = 4 * 2 ** 20;
const LINE_FEED = 10;
/** A position in the log is the number of the file times this factor, plus the offset in that file. */
const FILE_FACTOR = 2 ** 40;
const END_OF_FILE = FILE_FACTOR - 1;

/**
 * Reads one page of the audit log, newest record first. It reads in small chunks, so other work goes on in between.
 * If the log is rotated between two pages, the second may repeat records.
 * @param before the position at which the previous page ended, or undefined to start with the newest record
 * @param by if set, only this user's changes are returned
 * @throws Rejection if the log cannot be read
 */
export async function readAudit(path: string, before: number | undefined, by: string | undefined): Promise<AuditPage> {
  const records: AuditPage["records"] = [];
  const start = before ?? END_OF_FILE;
  let offset = start % FILE_FACTOR;
  for (let number = Math.floor(start / FILE_FACTOR); number < FILES_MAX; number++) {
    const page = await readAuditFile(getAuditPath(path, number), offset, by, RECORDS_MAX - records.length);
    records.push(...page.records);
    if (page.before > 0) return { records, before: number * FILE_FACTOR + page.before };
    offset = END_OF_FILE;
  }
  return { records, before: 0 };
}

async function readAuditFile(
  path: string,
  before: number,
  by: string | undefined,
  countMax: number,
): Promise<AuditPage> {
  let file: FileHandle;
  try {
    file = await open(path, "r");
  } catch (error) {
    if (getErrorCode(error) === "ENOENT") return { records: [], before: 0 };
    throw new Rejection("unavailable", `cannot read the audit log: ${getErrorMessage(error)}`);
  }
  try {
    const { size } = await file.stat();
    return await readBackwards(file, Math.min(before, size), by, countMax);
  } finally {
    await file.close();
  }
}

async function readBackwards(
  file: FileHandle,
  endAt: number,
  by: string | undefined,
  countMax: number,
): Promise<AuditPage> {
  const records: AuditPage["records"] = [];
  /** Everything before this position has yet to be read. */
  let position = endAt;
  let bytes = Buffer.alloc(0);
  while (position > 0 && countMax > 0 && endAt - position < READ_BYTES_MAX) {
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
      if (records.length === countMax) return { records, before: position + start };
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
