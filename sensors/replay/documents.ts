/**
 * Reads Ganglia XML documents from files, which may be gzipped and may contain several concatenated documents. If a
 * file is truncated, for example after a crash, only its last document is lost.
 */
import { constants } from "node:fs";
import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { GrateError, getErrorMessage } from "../../core/base/errors.js";
import { isGzip } from "../connections/gzip.js";

const CHUNK_BYTES = 2 ** 18;

export interface RecordedDocument {
  readonly path: string;
  readonly bytes: Uint8Array;
}

/**
 * Lists the given files and the documents in the given directories. Each directory's files are sorted by name, and thus
 * by time.
 */
export async function listFiles(paths: readonly string[]): Promise<string[]> {
  const files: string[] = [];
  for (const path of paths) {
    const isDirectory = await stat(path).then(
      (stats) => stats.isDirectory(),
      (error: unknown) => {
        throw new GrateError(`Cannot read ${path}: ${getErrorMessage(error)}`);
      },
    );
    if (!isDirectory) files.push(path);
    else files.push(...(await listDocumentFiles(path)).map((name) => join(path, name)));
  }
  return files;
}

async function listDocumentFiles(directory: string): Promise<string[]> {
  const names = (await readdir(directory)).filter((name) => /\.xml(?:\.gz)?$/.test(name));
  const stripExtension = (name: string) => name.replace(/\.xml(?:\.gz)?$/, "");
  const collator = new Intl.Collator("en", { numeric: true });
  return names.sort((a, b) => collator.compare(stripExtension(a), stripExtension(b)));
}

/**
 * Yields the documents in a file.
 * @param sizeMax maximum size of one uncompressed document
 * @throws GrateError if the rest of the file cannot be read, after yielding the documents before that point
 */
export async function* readDocuments(path: string, sizeMax: number): AsyncGenerator<RecordedDocument> {
  const splitter = new DocumentSplitter(sizeMax);
  try {
    for await (const chunk of await openStream(path)) {
      for (const bytes of splitter.push(chunk)) yield { path, bytes };
    }
  } catch (error) {
    throw new GrateError(`Cannot read all of ${path}: ${getErrorMessage(error)}`);
  }
  if (splitter.isTruncated)
    throw new GrateError(`Cannot read all of ${path}: the file ends in the middle of a document`);
}

/** Opens a file as a stream, decompressing it if necessary. Concatenated gzip members are treated as one stream. */
async function openStream(path: string): Promise<AsyncIterable<Buffer>> {
  // Without O_NONBLOCK, opening a FIFO would block forever.
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  if (!(await file.stat()).isFile()) {
    await file.close();
    throw new Error("not a regular file");
  }
  const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0);
  const bytes = file.createReadStream({ start: 0, highWaterMark: CHUNK_BYTES });
  return isGzip(buffer) ? pipeline(bytes, createGunzip({ chunkSize: CHUNK_BYTES }), () => {}) : bytes;
}

const END_TAG = Buffer.from("</GANGLIA_XML>");

/** Splits a stream into documents at each end tag, regardless of chunk boundaries. */
export class DocumentSplitter {
  readonly #sizeMax: number;
  #pending: Buffer[] = [];
  #pendingBytes = 0;
  /** The last few pending bytes, which may contain the beginning of an end tag. */
  #tail: Buffer = Buffer.alloc(0);

  /**
   * Creates a splitter.
   * @param sizeMax maximum size of one document
   */
  constructor(sizeMax: number) {
    this.#sizeMax = sizeMax;
  }

  /**
   * Yields the documents that end in the chunk.
   * @throws Error as soon as a document exceeds the size limit
   */
  *push(chunk: Buffer): Generator<Buffer> {
    let rest = chunk;
    for (let end = this.#findEnd(rest); end >= 0; end = this.#findEnd(rest)) {
      yield Buffer.concat([...this.#pending, rest.subarray(0, end)]);
      rest = rest.subarray(end);
      this.#pending = [];
      this.#pendingBytes = 0;
      this.#tail = Buffer.alloc(0);
    }
    this.#pendingBytes += rest.length;
    if (this.#pendingBytes > this.#sizeMax) throw new Error(`a document exceeds ${this.#sizeMax} bytes`);
    this.#pending.push(rest);
    this.#tail = Buffer.concat([this.#tail, rest.subarray(-END_TAG.length)]).subarray(1 - END_TAG.length);
  }

  /** Whether anything but whitespace follows the last document. */
  get isTruncated(): boolean {
    return Buffer.concat(this.#pending).toString("latin1").trim() !== "";
  }

  /** Returns the index just after an end tag, which may have begun in an earlier chunk, or -1 if there is none. */
  #findEnd(chunk: Buffer): number {
    const straddlingIndex = Buffer.concat([this.#tail, chunk.subarray(0, END_TAG.length - 1)]).indexOf(END_TAG);
    if (straddlingIndex >= 0) return straddlingIndex + END_TAG.length - this.#tail.length;
    const at = chunk.indexOf(END_TAG);
    return at < 0 ? -1 : at + END_TAG.length;
  }
}
