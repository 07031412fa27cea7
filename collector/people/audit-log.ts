import { closeSync, fstatSync, fsyncSync, openSync, readSync, writeFileSync } from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import { escapeJson } from "../../core/base/printable.js";
import { isSecretKey, MASK } from "../../core/config/secrets.js";
import type { Caller } from "../../core/model/people/people.js";

const LINE_FEED = 10;

export interface AuditRecord {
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
 * disk before the change is made. The file is reopened for each line, so it can be rotated at any time.
 */
export class AuditLog {
  readonly path: string;
  readonly #clock: Clock;

  constructor(path: string, clock: Clock) {
    this.path = path;
    this.#clock = clock;
  }

  /**
   * Appends a record and syncs it to disk.
   * @throws file system errors, in which case part of the line may have been written
   */
  write(record: AuditRecord): void {
    const time = new Date(this.#clock.nowMs()).toISOString();
    const line = escapeJson(JSON.stringify({ time, ...record }, maskSecret));
    const file = openSync(this.path, "a+", 0o600);
    try {
      // writeFileSync either writes the whole line or throws.
      writeFileSync(file, `${isTruncated(file) ? "\n" : ""}${line}\n`);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  }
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
