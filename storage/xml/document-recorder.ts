import { constants } from "node:fs";
import { mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { type Clock, sleep } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { StoreHealth } from "../health.js";
import type { XmlConfig } from "./config.js";

/**
 * The gzip compression level. It reduces documents to 5% of their size; a higher level saves another 10% but takes
 * twice as long.
 */
const GZIP_LEVEL = 4;

/**
 * Flags for appending to the file, creating it if needed. With O_NONBLOCK, opening a FIFO fails instead of blocking
 * forever.
 */
const APPEND_FLAGS = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK;

const FILE_NAME = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ\.xml\.gz$/;

export interface DocumentRecorderOptions {
  readonly config: XmlConfig;
  readonly stateDir: string;
  /** Returns the entire current state as one document. */
  readonly document: () => Iterable<string>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Records the current state as Ganglia documents, with one gzip member per document and one file per hour; see
 * FORMAT.md.
 *
 * A new file is opened on every startup, so that a document truncated by a crash is always at the end of a file and
 * does not affect other documents.
 */
export class DocumentRecorder implements Component {
  readonly #options: DocumentRecorderOptions;
  readonly #directory: string;
  readonly #stopController = new AbortController();
  readonly #counters = { documentsTotal: 0, documentBytesTotal: 0, documentFailuresTotal: 0 };
  #running: Promise<void> | undefined;
  /** Name of the current file, and the hour that it covers. */
  #file = { name: "", hour: Number.NaN };
  #message = "";

  constructor(options: DocumentRecorderOptions) {
    this.#options = options;
    this.#directory = resolve(options.stateDir, options.config.dir);
  }

  async start(): Promise<void> {
    this.#running = this.#run();
  }

  /** Stops recording, after waiting for the current document to be written. */
  async stop(): Promise<void> {
    this.#stopController.abort();
    await this.#running;
  }

  health(): StoreHealth {
    return { store: "xml", message: this.#message, counters: { ...this.#counters } };
  }

  async #run(): Promise<void> {
    const { clock, config } = this.#options;
    const { signal } = this.#stopController;
    for (
      let dueMs = clock.monotonicMs() + config.every;
      ;
      dueMs = Math.max(dueMs + config.every, clock.monotonicMs())
    ) {
      await sleep(clock, dueMs - clock.monotonicMs(), signal);
      if (signal.aborted) return;
      await this.#record();
    }
  }

  /** Records one document. If the write fails, that document is lost, but the next one is written as usual. */
  async #record(): Promise<void> {
    try {
      // Build the document synchronously, so that it is a consistent snapshot.
      const text = Buffer.from([...this.#options.document()].join(""));
      const member = await promisify(gzip)(text, { level: GZIP_LEVEL });
      await this.#append(await this.#prepareFile(), member);
      this.#counters.documentsTotal++;
      this.#counters.documentBytesTotal += member.length;
      this.#message = "";
    } catch (error) {
      const message = `cannot write a document to ${this.#directory}: ${getErrorMessage(error)}`;
      if (this.#message === "") this.#options.logger.warn({ store: "xml" }, message);
      this.#message = message;
      this.#counters.documentFailuresTotal++;
    }
  }

  async #append(name: string, member: Buffer): Promise<void> {
    const file = await open(join(this.#directory, name), APPEND_FLAGS, 0o600);
    try {
      const { size } = await file.stat();
      try {
        await file.writeFile(member);
      } catch (error) {
        // An incomplete gzip member would make the rest of the file unreadable.
        await file.truncate(size);
        throw error;
      }
    } finally {
      await file.close();
    }
  }

  async #prepareFile(): Promise<string> {
    const nowMs = this.#options.clock.nowMs();
    const hour = Math.floor(nowMs / HOUR_MS);
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    if (hour !== this.#file.hour) {
      await this.#deleteExpiredFiles(nowMs);
      this.#file = { name: formatFileName(nowMs), hour };
    }
    return this.#file.name;
  }

  async #deleteExpiredFiles(nowMs: number): Promise<void> {
    const { keep, size } = this.#options.config;
    // Names sort chronologically. A file may contain documents from up to an hour after the time in its name.
    const oldest = formatFileName(nowMs - keep - HOUR_MS);
    const names = (await readdir(this.#directory)).filter((name) => FILE_NAME.test(name)).sort();
    let bytes = 0;
    for (const name of names.reverse()) {
      const path = join(this.#directory, name);
      bytes += (await stat(path)).size;
      if (name < oldest || bytes > size) await rm(path);
    }
  }
}

/** Returns the name of a file that starts at the given time, such as 2026-11-22T01-00-05Z.xml.gz. */
function formatFileName(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19).replaceAll(":", "-")}Z.xml.gz`;
}
