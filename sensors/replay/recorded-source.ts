import type { Logger } from "../../core/base/log.js";
import { GangliaXmlReader } from "../../core/wire/ganglia/xml-reader.js";
import { PeriodicSource } from "../periodic-source.js";
import type { SourceDeps } from "../source.js";
import type { GangliaFilesConfig } from "./config.js";
import { listFiles, type RecordedDocument, readDocuments } from "./documents.js";

/** Functions that list and read documents; overridden in tests. */
export interface DocumentPorts {
  files(paths: readonly string[]): Promise<readonly string[]>;
  documents(path: string, sizeMax: number): AsyncIterator<RecordedDocument>;
}

const FILES: DocumentPorts = { files: listFiles, documents: readDocuments };

/** Number of leading bytes to search for LOCALTIME, which appears in the first tags, after a 3 kB DTD. */
const HEAD_BYTES = 16_384;

/**
 * Replays recorded Ganglia XML documents, such as those written by `storage: { xml: ... }`, with their original
 * timestamps. This makes it possible to review an incident and its history on any machine.
 */
export class RecordedSource extends PeriodicSource<GangliaFilesConfig> {
  readonly #ports: DocumentPorts;
  readonly #logger: Logger;
  readonly #reader: GangliaXmlReader;
  #paths: string[] | undefined;
  #currentFile: AsyncIterator<RecordedDocument> | undefined;
  #documents = 0;
  #isDone = false;

  constructor(config: GangliaFilesConfig, deps: SourceDeps, ports: DocumentPorts = FILES) {
    super(config, deps);
    this.#ports = ports;
    this.#logger = deps.logger;
    this.#reader = new GangliaXmlReader({ source: config.name, sink: this.record });
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#currentFile?.return?.();
  }

  /** Replays one document. Invalid documents are skipped. After a read error, the rest of the file is skipped. */
  protected override async runRound(): Promise<void> {
    if (this.#isDone) return;
    this.#paths ??= [...(await this.#ports.files(this.config.files))];
    for (;;) {
      if (this.#currentFile === undefined) {
        const path = this.#paths.shift();
        if (path === undefined) return this.#finish();
        this.record.address = path;
        this.#currentFile = this.#ports.documents(path, this.config["size-limit"]);
      }
      const next = await this.#nextDocument(this.#currentFile);
      if (next !== undefined) return this.#play(next);
    }
  }

  /**
   * Returns the next document, or undefined at the end of the file. After an error, the next round opens the next file.
   */
  async #nextDocument(currentFile: AsyncIterator<RecordedDocument>): Promise<RecordedDocument | undefined> {
    let next: IteratorResult<RecordedDocument> | undefined;
    try {
      next = await currentFile.next();
    } finally {
      if (next?.done !== false) this.#currentFile = undefined;
    }
    return next.done === true ? undefined : next.value;
  }

  #play({ path, bytes }: RecordedDocument): void {
    const timeMs = parseLocaltimeMs(bytes);
    if (timeMs === undefined) throw new Error(`Cannot replay a document in ${path}: it has no LOCALTIME`);
    // Use the document's own timestamp as the receive time, so that no clock skew is reported.
    const report = this.#reader.read(bytes, timeMs);
    this.#documents++;
    this.record.malformed += report.malformed;
    if (report.error === undefined) this.record.markOk();
    else throw new Error(`Cannot replay a document in ${path}: ${report.error}`);
  }

  #finish(): void {
    this.#isDone = true;
    this.#logger.info({ source: this.config.name, documents: this.#documents }, "replay finished");
  }
}

function parseLocaltimeMs(bytes: Uint8Array): number | undefined {
  const head = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, HEAD_BYTES)).toString("latin1");
  // Require a numeric value, because the DTD also mentions LOCALTIME.
  const seconds = /\sLOCALTIME\s*=\s*["'](\d{1,12})["']/.exec(head)?.[1];
  return seconds === undefined ? undefined : Number(seconds) * 1_000;
}
