/**
 * Reads everything a TCP peer sends until it closes the connection. The only data written is the one-line request that
 * a query port expects.
 *
 * The stream is drained into memory before anything is parsed, because while gmond is writing, it holds a lock that
 * blocks its own packet receiver. Whatever the peer does (stays silent, sends a byte a second, streams endlessly, or
 * resets), the read ends within its deadline and size limit, with either data or a one-line error.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import { GrateError, getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { type Address, formatAddress } from "../../core/net/address.js";
import {
  describeCloseAfterHandshake,
  describeTlsError,
  dialTls,
  TLS_READY,
  type TlsPeer,
} from "../../core/net/tls-client.js";
import { type Dial, type DialOptions, dialTcp } from "./dial.js";
import { gunzipWithLimit, isGzip } from "./gzip.js";

export interface FetchRequest {
  readonly address: Address;
  readonly connectTimeoutMs: number;
  /** Total timeout, including connecting and reading the response. */
  readonly timeoutMs: number;
  /** Maximum size in bytes. The limit applies both before and after decompression. */
  readonly sizeLimitBytes: number;
  /** The request line to send as soon as the connection is established. */
  readonly request?: string | undefined;
  /** Aborts the read immediately. */
  readonly signal: AbortSignal;
}

export interface FetchResult {
  /** The document, decompressed if necessary. Valid until the next call to the same fetch function. */
  readonly bytes: Uint8Array;
  /** Bytes received, before decompression and excluding TLS overhead. */
  readonly receivedBytes: number;
  /** Wall-clock time of the first byte, epoch ms. The peer wrote its LOCALTIME just before that. */
  readonly receivedMs: number;
}

/**
 * Reads one document from a peer.
 * @throws GrateError naming the failure and the address
 */
export type Fetch = (request: FetchRequest) => Promise<FetchResult>;

/** Explanations of the most common errors. */
const CONNECT_ERRORS: Readonly<Record<string, string>> = Object.freeze({
  ECONNREFUSED: "connection refused (nothing is listening on that port)",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "the network is unreachable",
  ETIMEDOUT: "the host is not responding",
  ENOTFOUND: "no such host name",
  EAI_AGAIN: "the name server is not responding",
});

/**
 * Creates a Fetch that reads a document over TCP, or over the transport of `dial`, and decompresses it if necessary.
 */
export function createTcpFetch(clock: Clock, dial: Dial = dialTcp(clock), options: DialOptions = {}): Fetch {
  // The buffer is reused by one fetch at a time; a concurrent fetch allocates its own.
  let spareBuffer: ReceiveBuffer | undefined = new ReceiveBuffer();
  return async (request) => {
    const buffer = spareBuffer ?? new ReceiveBuffer();
    spareBuffer = undefined;
    try {
      const received = await readUntilClosed(clock, dial, options, request, buffer);
      if (!isGzip(received.bytes)) return received;
      const peer = formatAddress(request.address);
      const bytes = await gunzipWithLimit(received.bytes, request.sizeLimitBytes, peer);
      return { ...received, bytes };
    } finally {
      spareBuffer = buffer;
    }
  };
}

/**
 * Idle timeout, the same as gmetad's. A peer that stalls for this long in the middle of a document will not resume:
 * either it died with the connection open, or the network failed. Before the first byte, only the deadline applies.
 */
const IDLE_TIMEOUT_MS = 10_000;

/** Hint for a silent peer. The query port of a gmetad or collector sends nothing until it receives a request. */
const SILENT_PEER_HINT =
  "is this a query port such as 8652 or 8662, which waits for a request? " +
  "A gmond serves XML on 8649, a gmetad on 8651, a collector on 8661";

function readUntilClosed(
  clock: Clock,
  dial: Dial,
  options: DialOptions,
  request: FetchRequest,
  buffer: ReceiveBuffer,
): Promise<FetchResult> {
  const { signal, sizeLimitBytes } = request;
  const { readyEvent = "connect", explain = () => undefined } = options;
  const peer = formatAddress(request.address);
  return new Promise((resolve, reject) => {
    if (signal.aborted) return reject(new GrateError(`Cancelled before reading ${peer}`));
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
      // A late error on a finished stream must not crash the process.
      stream.removeAllListeners().on("error", () => {});
      stream.destroy();
      if (error !== undefined) reject(error);
      else resolve({ bytes: buffer.bytes(), receivedBytes: sizeBytes, receivedMs });
    };
    const fail = (message: string) => finish(new GrateError(message));
    const onAbort = () => fail(`Cancelled while reading ${peer}`);
    /** Returns the time left until the deadline or the idle timeout, whichever comes first. */
    const getRemainingMs = () => {
      const nowMs = clock.monotonicMs();
      const totalMs = request.timeoutMs - (nowMs - startedMs);
      return sizeBytes === 0 ? totalMs : Math.min(totalMs, lastMs + IDLE_TIMEOUT_MS - nowMs);
    };
    const onTimeout = () => {
      if (connected && getRemainingMs() > 0) {
        timer = clock.setTimer(onTimeout, getRemainingMs());
        return;
      }
      const limit = formatDuration(connected ? request.timeoutMs : request.connectTimeoutMs);
      if (!connected) return fail(`Cannot connect to ${peer}: no response within ${limit}`);
      if (sizeBytes === 0 && request.request === undefined) {
        return fail(`Cannot read ${peer}: connected, but received nothing within ${limit}: ${SILENT_PEER_HINT}`);
      }
      if (clock.monotonicMs() - startedMs < request.timeoutMs) {
        return fail(`Cannot read ${peer}: stalled for ${formatDuration(IDLE_TIMEOUT_MS)} after ${sizeBytes} bytes`);
      }
      fail(`Cannot read ${peer}: timed out after ${limit}, ${sizeBytes} bytes received`);
    };

    const startedMs = clock.monotonicMs();
    timer = clock.setTimer(onTimeout, request.connectTimeoutMs);
    signal.addEventListener("abort", onAbort);
    stream.on(readyEvent, () => {
      connected = true;
      if (request.request !== undefined) stream.write(request.request);
      timer.cancel();
      timer = clock.setTimer(onTimeout, Math.min(IDLE_TIMEOUT_MS, getRemainingMs()));
    });
    stream.on("data", (chunk: Uint8Array) => {
      if (sizeBytes === 0) receivedMs = clock.nowMs();
      lastMs = clock.monotonicMs();
      sizeBytes += chunk.length;
      if (sizeBytes > sizeLimitBytes) {
        return fail(`Cannot read ${peer}: response exceeds the limit of ${sizeLimitBytes} bytes`);
      }
      buffer.append(chunk);
    });
    stream.on("end", () => finish());
    stream.on("error", (error) => {
      // If a peer closes without reading our request, the connection is reset. Keep the data received so far, and let
      // the parser decide whether the document is complete.
      if (request.request !== undefined && sizeBytes > 0 && getErrorCode(error) === "ECONNRESET") return finish();
      fail(
        connected
          ? `Cannot read ${peer}: ${explain(error, request.address) ?? getErrorMessage(error)}, ${sizeBytes} bytes received`
          : `Cannot connect to ${peer}: ${explain(error, request.address) ?? CONNECT_ERRORS[getErrorCode(error)] ?? getErrorMessage(error)}`,
      );
    });
    stream.on("close", () => fail(`Cannot read ${peer}: connection closed prematurely, ${sizeBytes} bytes received`));
  });
}

/**
 * Creates a Fetch over TLS, with the same limits and errors as createTcpFetch. It also throws GrateError for an
 * unusable certificate or key file.
 */
export function createTlsFetch(clock: Clock, peer: TlsPeer): Fetch {
  const explain = (error: unknown, address: Address) => describeTlsError(error, address, peer);
  const fetch = createTcpFetch(clock, (to) => dialTls(to, peer), { readyEvent: TLS_READY, explain });
  return async (request) => {
    const fetched = await fetch(request);
    if (fetched.bytes.length > 0) return fetched;
    throw new GrateError(`Cannot read ${formatAddress(request.address)}: ${describeCloseAfterHandshake(peer)}`);
  };
}

/** Initial buffer size, enough for three hosts with 39 metrics each. */
const INITIAL_BYTES = 2 ** 16;

/** The buffer is shrunk if it exceeds the size of the last document by more than this factor. */
const OVERSIZE_FACTOR_MAX = 8;

/**
 * Accumulates a document in a single buffer that is reused across polls. For 1,000 hosts it allocates 16 MB, of which
 * 12 MB are used. It never exceeds twice the source's size-limit.
 */
export class ReceiveBuffer {
  #buffer = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  #length = 0;

  /** Empties the buffer, which invalidates the views returned by bytes(). */
  clear(): void {
    if (
      this.#length > 0 &&
      this.#length * OVERSIZE_FACTOR_MAX < this.#buffer.length &&
      this.#buffer.length > INITIAL_BYTES
    ) {
      this.#buffer = Buffer.allocUnsafeSlow(INITIAL_BYTES);
    }
    this.#length = 0;
  }

  /** Appends a copy of the chunk, so the caller may reuse its memory. The caller must limit the total size. */
  append(chunk: Uint8Array): void {
    const needed = this.#length + chunk.length;
    if (needed > this.#buffer.length) {
      let size = this.#buffer.length;
      while (size < needed) size *= 2;
      const enlarged = Buffer.allocUnsafeSlow(size);
      enlarged.set(this.bytes());
      this.#buffer = enlarged;
    }
    this.#buffer.set(chunk, this.#length);
    this.#length = needed;
  }

  /** Returns a view of everything received, valid until clear(). */
  bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }
}
