/**
 * Reads everything a TCP peer sends until it closes. Writes nothing except the one-line request that a query port expects.
 *
 * The stream is drained into memory before anything is parsed, because a gmond holds a lock that its receiver needs for as long
 * as it writes. Whatever the peer does (nothing, a byte a second, an endless stream, a reset), the read ends within its
 * deadline and size limit, either with bytes or with a one-line error.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import { codeOf, GrateError, messageOf } from "../../core/base/errors.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { type Address, formatAddress } from "../../core/net/address.js";
import { closedAfterHandshake, dialTls, TLS_READY, type TlsPeer, tlsFault } from "../../core/net/tls-client.js";
import { type Dial, type DialFacts, dialTcp } from "./dial.js";
import { gunzipWithin, isGzip } from "./gzip.js";

export interface FetchRequest {
  readonly address: Address;
  readonly connectTimeoutMs: number;
  /** From the start of connecting to the last byte. */
  readonly timeoutMs: number;
  /** Applies to the bytes received and to the unpacked document. */
  readonly sizeLimitBytes: number;
  /** Sent as soon as the connection is established. */
  readonly request?: string | undefined;
  /** Ends the read at once. */
  readonly signal: AbortSignal;
}

export interface Fetched {
  /** Unpacked if the peer sent gzip. Valid until the next fetch by the same function. */
  readonly bytes: Uint8Array;
  /** Bytes received, before unpacking and without the overhead of TLS. */
  readonly receivedBytes: number;
  /** Wall clock at the first byte, epoch ms: the peer had written its LOCALTIME just before. */
  readonly receivedMs: number;
}

/** @throws GrateError that says what failed, with which address */
export type Fetch = (request: FetchRequest) => Promise<Fetched>;

/** Explanations of the most common errors. */
const CONNECT_ERRORS: Readonly<Record<string, string>> = Object.freeze({
  ECONNREFUSED: "connection refused, nothing listens there",
  EHOSTUNREACH: "no route to the host",
  ENETUNREACH: "the network is unreachable",
  ETIMEDOUT: "the host does not answer",
  ENOTFOUND: "there is no such host name",
  EAI_AGAIN: "the name server does not answer",
});

export function createTcpFetch(clock: Clock, dial: Dial = dialTcp(clock), facts: DialFacts = {}): Fetch {
  // Reused by one fetch at a time; a concurrent fetch allocates its own.
  let spare: ReceiveBuffer | undefined = new ReceiveBuffer();
  return async (request) => {
    const buffer = spare ?? new ReceiveBuffer();
    spare = undefined;
    try {
      const received = await drain(clock, dial, facts, request, buffer);
      if (!isGzip(received.bytes)) return received;
      const peer = formatAddress(request.address);
      const bytes = await gunzipWithin(received.bytes, request.sizeLimitBytes, peer);
      return { ...received, bytes };
    } finally {
      spare = buffer;
    }
  };
}

/**
 * A peer that stops in the middle for this long will not continue: it died with the connection open, or the network failed.
 * gmetad waits equally long. Before the first byte only the deadline applies.
 */
const IDLE_MS = 10_000;

/** The query port of a gmetad or collector sends nothing until it receives a request. */
const SILENT =
  "is this a query port such as 8652 or 8662, which waits for a request? " +
  "A gmond answers on 8649, a gmetad on 8651, a collector on 8661";

function drain(
  clock: Clock,
  dial: Dial,
  facts: DialFacts,
  request: FetchRequest,
  buffer: ReceiveBuffer,
): Promise<Fetched> {
  const { signal, sizeLimitBytes } = request;
  const { readyEvent = "connect", explain = () => undefined } = facts;
  const peer = formatAddress(request.address);
  return new Promise((resolve, reject) => {
    if (signal.aborted) return reject(new GrateError(`Stopped before reading ${peer}`));
    buffer.clear();
    let sizeBytes = 0;
    let receivedMs = 0;
    let lastMs = 0;
    let connected = false;
    let timer: Timer;
    const stream = dial(request.address);

    const finish = (error?: Error) => {
      timer.cancel();
      signal.removeEventListener("abort", onAbort);
      // A late error of a finished stream must not end the process.
      stream.removeAllListeners().on("error", () => {});
      stream.destroy();
      if (error !== undefined) reject(error);
      else resolve({ bytes: buffer.bytes(), receivedBytes: sizeBytes, receivedMs });
    };
    const fail = (message: string) => finish(new GrateError(message));
    const onAbort = () => fail(`Stopped while reading ${peer}`);
    /** Time until the deadline, or until a pause in the middle of the document is too long. */
    const leftMs = () => {
      const nowMs = clock.monotonicMs();
      const totalMs = request.timeoutMs - (nowMs - startedMs);
      return sizeBytes === 0 ? totalMs : Math.min(totalMs, lastMs + IDLE_MS - nowMs);
    };
    const onTimeout = () => {
      if (connected && leftMs() > 0) {
        timer = clock.setTimer(onTimeout, leftMs());
        return;
      }
      const limit = formatDuration(connected ? request.timeoutMs : request.connectTimeoutMs);
      if (!connected) return fail(`Cannot connect to ${peer}: no answer within ${limit}`);
      if (sizeBytes === 0 && request.request === undefined) {
        return fail(`Cannot read ${peer}: connected, but nothing came within ${limit}: ${SILENT}`);
      }
      if (clock.monotonicMs() - startedMs < request.timeoutMs) {
        return fail(`Cannot read ${peer}: it stopped for ${formatDuration(IDLE_MS)} after ${sizeBytes} bytes`);
      }
      fail(`Cannot read ${peer}: not finished after ${limit}, ${sizeBytes} bytes received`);
    };

    const startedMs = clock.monotonicMs();
    timer = clock.setTimer(onTimeout, request.connectTimeoutMs);
    signal.addEventListener("abort", onAbort);
    stream.on(readyEvent, () => {
      connected = true;
      if (request.request !== undefined) stream.write(request.request);
      timer.cancel();
      timer = clock.setTimer(onTimeout, Math.min(IDLE_MS, leftMs()));
    });
    stream.on("data", (chunk: Uint8Array) => {
      if (sizeBytes === 0) receivedMs = clock.nowMs();
      lastMs = clock.monotonicMs();
      sizeBytes += chunk.length;
      if (sizeBytes > sizeLimitBytes) {
        return fail(`Cannot read ${peer}: more than the limit of ${sizeLimitBytes} bytes`);
      }
      buffer.append(chunk);
    });
    stream.on("end", () => finish());
    stream.on("error", (error) => {
      // A peer that closes without reading our request resets the connection; the parser checks if the document is whole.
      if (request.request !== undefined && sizeBytes > 0 && codeOf(error) === "ECONNRESET") return finish();
      fail(
        connected
          ? `Cannot read ${peer}: ${explain(error, request.address) ?? messageOf(error)}, ${sizeBytes} bytes received`
          : `Cannot connect to ${peer}: ${explain(error, request.address) ?? CONNECT_ERRORS[codeOf(error)] ?? messageOf(error)}`,
      );
    });
    stream.on("close", () => fail(`Cannot read ${peer}: closed before its end, ${sizeBytes} bytes received`));
  });
}

/** Like createTcpFetch, with the same limits and errors; also throws GrateError for an unusable certificate or key file. */
export function createTlsFetch(clock: Clock, peer: TlsPeer): Fetch {
  const explain = (error: unknown, address: Address) => tlsFault(error, address, peer);
  const fetch = createTcpFetch(clock, (to) => dialTls(to, peer), { readyEvent: TLS_READY, explain });
  return async (request) => {
    const fetched = await fetch(request);
    if (fetched.bytes.length > 0) return fetched;
    throw new GrateError(`Cannot read ${formatAddress(request.address)}: ${closedAfterHandshake(peer)}`);
  };
}

/** Enough for three hosts with 39 metrics. */
const FIRST_BYTES = 2 ** 16;

/** After a document this many times smaller than the buffer, the buffer is replaced by a small one. */
const WASTE_MAX = 8;

/**
 * Collects a document in one buffer that is reused from poll to poll: 16 MB for 1,000 hosts, of which 12 are touched; at most
 * twice the source's size-limit.
 */
export class ReceiveBuffer {
  #memory = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #length = 0;

  /** Invalidates what bytes() has returned. */
  clear(): void {
    if (this.#length > 0 && this.#length * WASTE_MAX < this.#memory.length && this.#memory.length > FIRST_BYTES) {
      this.#memory = Buffer.allocUnsafeSlow(FIRST_BYTES);
    }
    this.#length = 0;
  }

  /** Copies the piece, so the caller may reuse its memory. The caller limits the total size. */
  append(piece: Uint8Array): void {
    const needed = this.#length + piece.length;
    if (needed > this.#memory.length) {
      let size = this.#memory.length;
      while (size < needed) size *= 2;
      const bigger = Buffer.allocUnsafeSlow(size);
      bigger.set(this.bytes());
      this.#memory = bigger;
    }
    this.#memory.set(piece, this.#length);
    this.#length = needed;
  }

  /** A view of everything received, valid until clear(). */
  bytes(): Uint8Array {
    return this.#memory.subarray(0, this.#length);
  }
}
