import type { RrdDefinition } from "rrd-ts";
import type { Clock } from "../../../../core/base/clock.js";
import { getErrorMessage } from "../../../../core/base/errors.js";
import { StorageError } from "../../../errors.js";
import type { StoreLog } from "../../../store.js";
import type { UpdateQueue } from "../file-set.js";
import { readLastUpdateS } from "../read-series.js";
import { SpillFailure } from "../spill-failure.js";
import type { DaemonAddress } from "./daemon-address.js";
import { DaemonClient } from "./daemon-client.js";
import { escapePath, formatUpdateLines } from "./update-lines.js";

/** Number of lines per batch (about 500 kB). The daemon acquires its lock per line, not per batch. */
const BATCH_LINES = 500;

/**
 * Number of files to check after each spill. With 40,000 files, each one is checked every two weeks, but a daemon that
 * drops all updates is detected immediately.
 */
const FILES_PER_CHECK = 16;

/**
 * Matches the daemon's error for a duplicate timestamp. This happens if another writer has updated the file, or if
 * Grate resends an update after a lost response.
 */
const UPDATE_TOO_OLD = /illegal attempt to update/;

/**
 * Accesses RRD files through rrdcached. Updates are sent to the daemon in batches, and a file is flushed before it is
 * read. The daemon may silently drop updates that it has accepted, if a batch contains an invalid value or a reader
 * holds the file lock. To detect this, a few files are flushed and checked after each spill, and those with missing
 * updates are counted.
 */
export class DaemonFiles implements UpdateQueue {
  readonly #client: DaemonClient;
  readonly #log: StoreLog;
  /** Lines that the daemon has not accepted yet; they are sent again after a failure. */
  #lines: string[] = [];
  /** Time of the last update sent, keyed by file path. Files are checked in the map's iteration order. */
  readonly #sentS = new Map<string, number>();
  readonly #counts = { daemonLinesTotal: 0, daemonRejectedTotal: 0, daemonDroppedFilesTotal: 0, daemonTooOldTotal: 0 };
  readonly #failure = new SpillFailure();
  #flushError = "";

  constructor(address: DaemonAddress, clock: Clock, log: StoreLog) {
    this.#client = new DaemonClient(address, clock);
    this.#log = log;
  }

  get counters(): Readonly<Record<string, number>> {
    return this.#counts;
  }

  /** User-facing error messages; empty if there are no errors. */
  get errors(): readonly string[] {
    return [this.#failure.message, this.#flushError].filter((message) => message !== "");
  }

  add(path: string, definition: RrdDefinition, timesS: ArrayLike<number>, rows: ArrayLike<number>): void {
    for (const line of formatUpdateLines(path, definition, timesS, rows)) this.#lines.push(line);
    this.#sentS.set(path, timesS[timesS.length - 1] as number);
  }

  /**
   * Sends all queued updates.
   * @throws StorageError; updates that were not accepted are retried by the next call
   */
  async send(): Promise<void> {
    while (this.#lines.length > 0) {
      const lines = this.#lines.slice(0, BATCH_LINES);
      const [startResponse, endResponse] = await this.#client.request(`BATCH\n${lines.join("")}.\n`, 2);
      if (
        startResponse === undefined ||
        endResponse === undefined ||
        startResponse.status < 0 ||
        endResponse.status < 0
      ) {
        throw new StorageError(
          "storage-io",
          `rrdcached rejected a batch: ${startResponse?.text}; ${endResponse?.text}`,
        );
      }
      this.#lines = this.#lines.slice(lines.length);
      this.#counts.daemonLinesTotal += lines.length;
      for (const line of endResponse.lines) this.#handleRejection(line, lines);
    }
  }

  /** Flushes a few files and verifies that their updates were written. */
  async endSpill(): Promise<void> {
    await this.#check();
    this.#failure.endSpill();
  }

  async #check(): Promise<void> {
    for (const [path, sentS] of [...this.#sentS].slice(0, FILES_PER_CHECK)) {
      // Move the file to the end of the queue.
      this.#sentS.delete(path);
      if (!(await this.flush(path))) {
        this.#sentS.set(path, sentS);
        return;
      }
      const writtenS = readLastUpdateS(path);
      if (writtenS === undefined || writtenS >= sentS) continue;
      this.#counts.daemonDroppedFilesTotal++;
      this.#report(`rrdcached accepted updates to ${path} up to ${sentS} but only wrote them up to ${writtenS}`);
    }
  }

  /** Makes the daemon write all pending updates for the file. Returns false if the daemon did not respond. */
  async flush(path: string): Promise<boolean> {
    try {
      // "No such file" is not an error: it means that the daemon has no pending updates for the file.
      await this.#client.request(`FLUSH ${escapePath(path)}\n`);
      this.#flushError = "";
      return true;
    } catch (error) {
      this.#flushError = `files are being read without a flush: ${getErrorMessage(error)}`;
      return false;
    }
  }

  close(): void {
    this.#client.close();
  }

  #handleRejection(response: string, lines: readonly string[]): void {
    if (UPDATE_TOO_OLD.test(response)) {
      this.#counts.daemonTooOldTotal++;
      return;
    }
    this.#counts.daemonRejectedTotal++;
    const [, number, reason] = /^(\d+) (.*)$/.exec(response) ?? [];
    const path = lines[Number(number) - 1]?.split(/(?<!\\) /)[1];
    this.#report(`rrdcached rejected updates to ${path ?? "a file"}: ${reason ?? response}`);
  }

  #report(message: string): void {
    if (this.#failure.report(message)) this.#log.warn(message);
  }
}
