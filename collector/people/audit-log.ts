/**
 * Records who requested which change, from where, and the result, as lines of JSON. A request is on disk before the change is
 * made. The file is opened for each line, so it may be moved away at any time.
 */
import { closeSync, fstatSync, fsyncSync, openSync, readSync, writeFileSync } from "node:fs";
import type { Clock } from "../../core/base/clock.js";
import { escapeJson } from "../../core/base/printable.js";
import { isSecretKey, MASK } from "../../core/config/secrets.js";
import type { Caller } from "../../core/model/people/people.js";

const LINE_FEED = 10;

export interface AuditRecord {
  /** The person's name; empty if nobody has signed in. */
  readonly by: string;
  /** How the name was proven: see Caller. */
  readonly via: Caller["via"];
  /** Address of the browser or, without one, of the peer. */
  readonly from: string;
  /** Path of the request. */
  readonly action: string;
  /** The request, written before the change; afterwards, another line has `done` or `rejected`. */
  readonly asked?: unknown;
  readonly done?: unknown;
  readonly rejected?: string;
}

export class AuditLog {
  readonly path: string;
  readonly #clock: Clock;

  constructor(path: string, clock: Clock) {
    this.path = path;
    this.#clock = clock;
  }

  /** @throws errors of the file system; part of the line may have been written */
  write(record: AuditRecord): void {
    const time = new Date(this.#clock.nowMs()).toISOString();
    const line = escapeJson(JSON.stringify({ time, ...record }, withoutSecret));
    const file = openSync(this.path, "a+", 0o600);
    try {
      // In one piece, or it throws.
      writeFileSync(file, `${isCutOff(file) ? "\n" : ""}${line}\n`);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  }
}

/** After a crash or on a full disk, only a part of the last line may have been written. */
function isCutOff(file: number): boolean {
  const last = Buffer.alloc(1);
  const { size } = fstatSync(file);
  return size > 0 && readSync(file, last, 0, 1, size - 1) === 1 && last[0] !== LINE_FEED;
}

function withoutSecret(key: string, value: unknown): unknown {
  return typeof value === "string" && isSecretKey(key) ? MASK : value;
}
