import { setImmediate as nextTurn } from "node:timers/promises";
import type { Clock, Timer } from "../../../core/base/clock.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { toPortSender } from "../../../core/net/client-limit.js";
import { SharedBytes } from "../../../core/net/shared-bytes.js";

/**
 * Maximum total size of all documents, enough for ten distinct full dumps of 1,000 hosts. Ten slow clients can
 * therefore be served before another is rejected. No single client can use the last tenth.
 */
export const LIVE_BYTES_MAX = 128 * 2 ** 20;

/** Maximum length of the queue. It exceeds the total number of clients on all ports. */
const WAITING_MAX = 1_024;

/** Bytes per write. Chunks are small enough to track a client's progress and large enough to be efficient. */
const CHUNK_BYTES = 64 * 1_024;

const SHARED_FOR_MS = 1_000;

export interface Document {
  readonly chunks: readonly Buffer[];
  /** Must be called once, when the client has received the document or disconnected. */
  release(): void;
}

interface Entry {
  readonly chunks: readonly Buffer[];
  /** Credits the bytes back to the quota of the client that first requested the document. */
  readonly releaseQuota?: () => void;
  users: number;
}

/**
 * Holds the documents that are being sent to clients. Each document is built synchronously, so that it is a consistent
 * snapshot, and is retained as bytes until the last client has received it. Clients that request the same document
 * within a second share the bytes: a document for 1,000 hosts takes 12 MB and about 50 ms to build, which is too
 * expensive to repeat for each of 64 clients.
 */
export class Documents {
  readonly #clock: Clock;
  readonly #live: SharedBytes;
  readonly #shared = new Map<string, Entry>();
  readonly #timers = new Set<Timer>();
  readonly #queue = new FairLimit({
    concurrency: 1,
    waitingMax: WAITING_MAX,
    tooMany: () => new Error("BUG: the number of clients waiting for a document exceeds the connection limit"),
  });

  constructor(clock: Clock, liveBytesMax = LIVE_BYTES_MAX) {
    this.#clock = clock;
    this.#live = new SharedBytes(liveBytesMax);
  }

  get liveBytes(): number {
    return this.#live.used;
  }

  /**
   * Queues a document build. Each build blocks the event loop, so other work, such as polling, runs between builds.
   * Clients are served in round-robin order.
   * @param work opens a document
   */
  enqueue<T>(client: string, work: () => T): Promise<T> {
    return this.#queue.run(toPortSender(client), async () => {
      await nextTurn();
      return work();
    });
  }

  /**
   * Builds a document, or shares a recent identical one.
   * @param key identifies the content: the same key within a second yields the same document; undefined disables
   *   sharing
   * @param client the client's key, normally its address; "" is the private socket, which has a reserve
   * @returns undefined if too many bytes are already held, either in total or for this client
   */
  open(key: string | undefined, build: () => Iterable<string>, client: string): Document | undefined {
    const shared = key === undefined ? undefined : this.#shared.get(key);
    if (shared !== undefined) return this.#use(shared);
    // Skip building the document if the memory limit has already been reached.
    const sender = toPortSender(client);
    if (this.#live.isFull(sender)) return undefined;
    const chunks = toChunks(build());
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    const releaseQuota = this.#live.take(sender, bytes);
    if (releaseQuota === undefined) return undefined;
    const entry: Entry = { chunks, releaseQuota, users: 0 };
    if (key !== undefined) this.#share(key, entry);
    return this.#use(entry);
  }

  /**
   * Opens a short message that must be sent even if the memory limit has been reached. It does not count towards the
   * limit.
   */
  openSmall(build: () => Iterable<string>): Document {
    return this.#use({ chunks: toChunks(build()), users: 0 });
  }

  /** Stops sharing documents. Documents in use remain available until they are released. */
  close(): void {
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#shared.clear();
  }

  /**
   * Makes a document available to other clients for one second. The cache holds its own reference to the document
   * during that time.
   */
  #share(key: string, entry: Entry): void {
    this.#shared.set(key, entry);
    const release = this.#use(entry).release;
    const timer = this.#clock.setTimer(() => {
      this.#timers.delete(timer);
      this.#shared.delete(key);
      release();
    }, SHARED_FOR_MS);
    this.#timers.add(timer);
  }

  #use(entry: Entry): Document {
    entry.users++;
    let released = false;
    return {
      chunks: entry.chunks,
      release: () => {
        if (released) return;
        released = true;
        if (--entry.users === 0) entry.releaseQuota?.();
      },
    };
  }
}

/** Encodes strings into chunks sized for a single write. Our documents are pure ASCII; see escapeXml. */
function toChunks(strings: Iterable<string>): Buffer[] {
  const chunks: Buffer[] = [];
  let pending = "";
  const encode = () => {
    const bytes = Buffer.from(pending, "utf8");
    for (let offset = 0; offset < bytes.length; offset += CHUNK_BYTES)
      chunks.push(bytes.subarray(offset, offset + CHUNK_BYTES));
    pending = "";
  };
  for (const text of strings) {
    pending += text;
    if (pending.length >= CHUNK_BYTES) encode();
  }
  encode();
  return chunks;
}
