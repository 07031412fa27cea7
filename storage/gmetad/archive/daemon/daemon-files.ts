/**
 * Accesses RRD files through rrdcached: updates are sent to it in batches, and a file is flushed before it is read. The
 * daemon may silently drop accepted updates when it writes: a batch with an invalid value, or one that meets a reader's
 * lock. After each spill, some files are therefore flushed and checked, and files with missing updates are counted.
 */
import type { RrdDefinition } from "rrd-ts";
import type { Clock } from "../../../../core/base/clock.js";
import { messageOf } from "../../../../core/base/errors.js";
import { StorageError } from "../../../errors.js";
import type { StoreLog } from "../../../store.js";
import type { UpdateQueue } from "../file-set.js";
import { lastUpdateOf } from "../read-series.js";
import { SpillFault } from "../spill-failure.js";
import type { DaemonAddress } from "./daemon-address.js";
import { DaemonClient } from "./daemon-client.js";
import { escaped, updateLines } from "./update-lines.js";

/** About 500 kB. The daemon locks for each line, not for the whole batch. */
const BATCH_LINES = 500;

/**
 * Number of files to check after each spill. Each of 40,000 files is checked once in two weeks, but a daemon that drops
 * everything is noticed at once.
 */
const CHECKED_FILES = 16;

/** The daemon's error if it has an update with the same time, from another writer, or from us before an answer was lost. */
const TOO_OLD = /illegal attempt to update/;

export class DaemonFiles implements UpdateQueue {
  readonly #client: DaemonClient;
  readonly #log: StoreLog;
  /** Not yet accepted by the daemon; sent again after a failure. */
  #lines: string[] = [];
  /** Time of the last update sent for each file, in the order in which files are checked. */
  readonly #sentS = new Map<string, number>();
  readonly #counts = { daemonLinesTotal: 0, daemonRejectedTotal: 0, daemonDroppedFilesTotal: 0, daemonTooOldTotal: 0 };
  readonly #fault = new SpillFault();
  #flushFault = "";

  constructor(address: DaemonAddress, clock: Clock, log: StoreLog) {
    this.#client = new DaemonClient(address, clock);
    this.#log = log;
  }

  get counters(): Readonly<Record<string, number>> {
    return this.#counts;
  }

  /** Messages for users; empty if there are no faults. */
  get faults(): readonly string[] {
    return [this.#fault.message, this.#flushFault].filter((fault) => fault !== "");
  }

  add(path: string, definition: RrdDefinition, timesS: ArrayLike<number>, rows: ArrayLike<number>): void {
    for (const line of updateLines(path, definition, timesS, rows)) this.#lines.push(line);
    this.#sentS.set(path, timesS[timesS.length - 1] as number);
  }

  /** Sends all added updates. @throws StorageError; updates that were not accepted are sent next time */
  async send(): Promise<void> {
    while (this.#lines.length > 0) {
      const lines = this.#lines.slice(0, BATCH_LINES);
      const [begun, done] = await this.#client.ask(`BATCH\n${lines.join("")}.\n`, 2);
      if (begun === undefined || done === undefined || begun.status < 0 || done.status < 0) {
        throw new StorageError("storage-io", `rrdcached rejects a batch: ${begun?.text}; ${done?.text}`);
      }
      this.#lines = this.#lines.slice(lines.length);
      this.#counts.daemonLinesTotal += lines.length;
      for (const line of done.lines) this.#rejected(line, lines);
    }
  }

  /** Flushes and checks some of the files. */
  async endSpill(): Promise<void> {
    await this.#check();
    this.#fault.endSpill();
  }

  async #check(): Promise<void> {
    for (const [path, sentS] of [...this.#sentS].slice(0, CHECKED_FILES)) {
      // Moves the file to the end of the queue.
      this.#sentS.delete(path);
      if (!(await this.flush(path))) {
        this.#sentS.set(path, sentS);
        return;
      }
      const heldS = lastUpdateOf(path);
      if (heldS === undefined || heldS >= sentS) continue;
      this.#counts.daemonDroppedFilesTotal++;
      this.#report(`rrdcached accepted updates of ${path} up to ${sentS} but only wrote them up to ${heldS}`);
    }
  }

  /** Makes the daemon write all pending updates of the file. @returns false if it did not respond */
  async flush(path: string): Promise<boolean> {
    try {
      // "No such file" is not an error: the daemon has no pending updates for it.
      await this.#client.ask(`FLUSH ${escaped(path)}\n`);
      this.#flushFault = "";
      return true;
    } catch (error) {
      this.#flushFault = `files are read without being flushed: ${messageOf(error)}`;
      return false;
    }
  }

  close(): void {
    this.#client.close();
  }

  #rejected(answer: string, lines: readonly string[]): void {
    if (TOO_OLD.test(answer)) {
      this.#counts.daemonTooOldTotal++;
      return;
    }
    this.#counts.daemonRejectedTotal++;
    const [, number, why] = /^(\d+) (.*)$/.exec(answer) ?? [];
    const path = lines[Number(number) - 1]?.split(/(?<!\\) /)[1];
    this.#report(`rrdcached rejects updates of ${path ?? "a file"}: ${why ?? answer}`);
  }

  #report(fault: string): void {
    if (this.#fault.report(fault)) this.#log.warn(fault);
  }
}
