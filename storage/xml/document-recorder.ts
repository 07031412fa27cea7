/**
 * Records the current state as Ganglia documents, one gzip member each, with a file for each hour; see FORMAT.md.
 *
 * Each start begins a new file, so that a document left incomplete by a crash is at the end of a file and affects no
 * others.
 */
import { constants } from "node:fs";
import { mkdir, open, readdir, rm, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { type Clock, sleep } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import type { StoreHealth } from "../health.js";
import type { XmlConfig } from "./config.js";

/** Compresses documents to a twentieth. A higher level saves 10 % and takes twice as long. */
const GZIP_LEVEL = 4;

/** Creates the file. With O_NONBLOCK, a FIFO in its place is an error instead of blocking forever. */
const APPEND = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NONBLOCK;

const FILE_NAME = /^\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ\.xml\.gz$/;

export interface DocumentRecorderOptions {
  readonly config: XmlConfig;
  readonly stateDir: string;
  /** Returns the whole current state as one document. */
  readonly document: () => Iterable<string>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class DocumentRecorder implements Component {
  readonly #options: DocumentRecorderOptions;
  readonly #directory: string;
  readonly #stopped = new AbortController();
  readonly #counters = { documentsTotal: 0, documentBytesTotal: 0, documentFailuresTotal: 0 };
  #running: Promise<void> | undefined;
  /** The current file and its hour. */
  #file = { name: "", hour: Number.NaN };
  #message = "";

  constructor(options: DocumentRecorderOptions) {
    this.#options = options;
    this.#directory = resolve(options.stateDir, options.config.dir);
  }

  async start(): Promise<void> {
    this.#running = this.#run();
  }

  /** Waits for the current document. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  health(): StoreHealth {
    return { store: "xml", message: this.#message, counters: { ...this.#counters } };
  }

  async #run(): Promise<void> {
    const { clock, config } = this.#options;
    const { signal } = this.#stopped;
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

  /** A document that cannot be written is lost; the next one is written as usual. */
  async #record(): Promise<void> {
    try {
      // Built at once, so that it shows a single moment.
      const text = Buffer.from([...this.#options.document()].join(""));
      const member = await promisify(gzip)(text, { level: GZIP_LEVEL });
      await this.#append(await this.#currentFile(), member);
      this.#counters.documentsTotal++;
      this.#counters.documentBytesTotal += member.length;
      this.#message = "";
    } catch (error) {
      const message = `cannot write a document to ${this.#directory}: ${messageOf(error)}`;
      if (this.#message === "") this.#options.logger.warn({ store: "xml" }, message);
      this.#message = message;
      this.#counters.documentFailuresTotal++;
    }
  }

  async #append(name: string, member: Buffer): Promise<void> {
    const file = await open(join(this.#directory, name), APPEND, 0o600);
    try {
      const { size } = await file.stat();
      try {
        await file.writeFile(member);
      } catch (error) {
        // After an incomplete member, the rest of the file would be unreadable.
        await file.truncate(size);
        throw error;
      }
    } finally {
      await file.close();
    }
  }

  async #currentFile(): Promise<string> {
    const nowMs = this.#options.clock.nowMs();
    const hour = Math.floor(nowMs / HOUR_MS);
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    if (hour !== this.#file.hour) {
      await this.#deleteOld(nowMs);
      this.#file = { name: fileName(nowMs), hour };
    }
    return this.#file.name;
  }

  async #deleteOld(nowMs: number): Promise<void> {
    const { keep, size } = this.#options.config;
    // Names are in order of time. A file may contain documents up to an hour after its name.
    const oldest = fileName(nowMs - keep - HOUR_MS);
    const names = (await readdir(this.#directory)).filter((name) => FILE_NAME.test(name)).sort();
    let bytes = 0;
    for (const name of names.reverse()) {
      const path = join(this.#directory, name);
      bytes += (await stat(path)).size;
      if (name < oldest || bytes > size) await rm(path);
    }
  }
}

/** 2026-11-22T01-00-05Z.xml.gz */
function fileName(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19).replaceAll(":", "-")}Z.xml.gz`;
}
