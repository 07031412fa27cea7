import {
  closeSync,
  existsSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import { escapeJson } from "../../core/base/printable.js";
import { isSecretKey, MASK } from "../../core/config/secrets.js";
import type { Caller, Role } from "../../core/model/people/people.js";

const LINE_FEED = 10;
/** Size at which a file is rotated. Rotation reads one file, which takes about 20 ms at this size. */
export const FILE_BYTES_MAX = 4 * 2 ** 20;
/** Number of files: audit.log, and audit.log.1 to audit.log.15. */
export const FILES_MAX = 16;
/** Maximum length of a non-operator's request in the log. A valid request is shorter; the rest is omitted. */
const USER_REQUEST_CHARS_MAX = 256;
/** Matches the start of a line that a non-operator caused. */
const NON_OPERATOR_LINE = /^\{"time":"[^"]*","role":"(?:anonymous|user)"/;

export interface AuditRecord {
  /** The role that the user had at the time. */
  readonly role: Role;
  /** The user's name; empty if the caller is not signed in. */
  readonly by: string;
  /** How the user was authenticated; see Caller. */
  readonly via: Caller["via"];
  /** The browser's address or, if no browser is involved, the peer's address. */
  readonly from: string;
  /** The request path. */
  readonly action: string;
  /**
   * The request. It is logged before the change is made; the outcome is logged later in a record with `done` or
   * `rejected`.
   */
  readonly asked?: unknown;
  readonly done?: unknown;
  readonly rejected?: string;
}

/**
 * Writes JSON lines that record who requested which change, from where, and with what result. Each request is synced to
 * disk before the change is made.
 *
 * The two newest files contain all records. Older files keep only those of operators and admins, so nobody else can
 * rotate their records away.
 */
export class AuditLog {
  readonly path: string;
  readonly #clock: Clock;
  readonly #fileBytesMax: number;

  constructor(path: string, clock: Clock, fileBytesMax = FILE_BYTES_MAX) {
    this.#fileBytesMax = fileBytesMax;
    this.path = path;
    this.#clock = clock;
  }

  /**
   * Appends a record and syncs it to disk.
   * @throws file system errors, in which case part of the line may have been written
   */
  write({ role, ...record }: AuditRecord): void {
    const time = new Date(this.#clock.nowMs()).toISOString();
    const asked = role === "anonymous" || role === "user" ? shorten(record.asked) : record.asked;
    if (getSize(this.path) >= this.#fileBytesMax) this.#rotate();
    appendLines(this.path, [escapeJson(JSON.stringify({ time, role, ...record, asked }, maskSecret))]);
  }

  /** Starts a new file. A crash in between can duplicate records, but cannot lose any. */
  #rotate(): void {
    const [previous, archive] = [getAuditPath(this.path, 1), getAuditPath(this.path, 2)];
    const previousBytes = getSize(previous);
    if (previousBytes > 2 * FILE_BYTES_MAX) {
      // The file was not written under this limit, and is too large to read at once.
      this.#shiftFiles(1);
    } else if (previousBytes > 0) {
      const lines = readFileSync(previous, "utf8").split("\n");
      const kept = lines.filter((line) => line !== "" && !NON_OPERATOR_LINE.test(line));
      if (kept.length > 0 && getSize(archive) >= this.#fileBytesMax) this.#shiftFiles(2);
      if (kept.length > 0) appendLines(archive, kept);
    }
    renameSync(this.path, previous);
  }

  /** Increases the number of each file from `first` on, which replaces the oldest file. */
  #shiftFiles(first: number): void {
    for (let number = FILES_MAX - 2; number >= first; number--) {
      const path = getAuditPath(this.path, number);
      if (existsSync(path)) renameSync(path, getAuditPath(this.path, number + 1));
    }
  }
}

/** Returns the path of one of the log's files. The newest has the number 0. */
export function getAuditPath(path: string, number: number): string {
  return number === 0 ? path : `${path}.${number}`;
}

const getSize = (path: string) => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

function appendLines(path: string, lines: readonly string[]): void {
  const file = openSync(path, "a+", 0o600);
  try {
    // writeFileSync either writes everything or throws.
    writeFileSync(file, `${isTruncated(file) ? "\n" : ""}${lines.join("\n")}\n`);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

function shorten(request: unknown): unknown {
  const text = JSON.stringify(request, maskSecret) ?? "";
  return text.length <= USER_REQUEST_CHARS_MAX ? request : { truncated: text.slice(0, USER_REQUEST_CHARS_MAX) };
}

/** Whether the last line is incomplete, which can happen after a crash or on a full disk. */
function isTruncated(file: number): boolean {
  const last = Buffer.alloc(1);
  const { size } = fstatSync(file);
  return size > 0 && readSync(file, last, 0, 1, size - 1) === 1 && last[0] !== LINE_FEED;
}

function maskSecret(key: string, value: unknown): unknown {
  return typeof value === "string" && isSecretKey(key) ? MASK : value;
}
