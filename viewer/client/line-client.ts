import { isUtf8 } from "node:buffer";
import { once } from "node:events";
import { addAbortSignal } from "node:stream";
import type { Clock } from "../../core/base/clock.js";
import { withAbort, withDeadline } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { isLoopback } from "../../core/net/access-list.js";
import { formatAddress } from "../../core/net/address.js";
import { readBody } from "../../core/net/outgoing.js";
import type { CollectorAddress } from "../../core/net/private-socket.js";
import { describeCloseAfterHandshake, describeTlsError, type TlsPeer } from "../../core/net/tls-client.js";
import { CollectorUnreachable, MalformedResponse } from "./client.js";
import { openQueryConnection } from "./connection.js";

/** Connection timeout. Connecting on a LAN takes milliseconds, whereas three consecutive lost SYNs take 7 s. */
const CONNECT_TIMEOUT_MS = 5_000;

/**
 * Maximum response size. A full response uses about 8 bytes per value, so the largest known cluster (50,000 hosts x 100
 * metrics) takes 40 MB.
 */
export const RESPONSE_BYTES_MAX = 128 * 2 ** 20;

export interface LineRequestOptions {
  readonly address: CollectorAddress;
  readonly clock: Clock;
  /** Total timeout for the call, including connecting and reading the response. */
  readonly totalLimitMs: number;
  /** Certificates for a query port that requires them. */
  readonly tls?: TlsPeer | undefined;
  readonly bytesMax?: number;
  readonly signal: AbortSignal;
}

/**
 * Sends one line and reads a document until the peer closes the connection, which is how all Ganglia-style query ports
 * work.
 * @param line without the newline
 * @returns the document as text
 * @throws CollectorUnreachable if the connection fails or times out
 * @throws MalformedResponse if the document is too large or not UTF-8
 */
export async function sendLine(line: string, options: LineRequestOptions): Promise<string> {
  const { socket, tls, readyEvent } = await openQueryConnection(options.address, options.tls);
  const { address, clock, totalLimitMs, bytesMax = RESPONSE_BYTES_MAX, signal } = options;
  const where = `request to ${formatAddress(address)}`;
  const late = new Error(`no complete response within ${totalLimitMs} ms`);
  // Without a listener, a late socket error would crash the process. The request fits in one packet, so Nagle's
  // algorithm is disabled.
  socket.on("error", () => {}).setNoDelay(true);
  const exchange = async (controller: AbortController) => {
    addAbortSignal(controller.signal, socket);
    if (readyEvent !== undefined) {
      const createTimeoutError = () => new Error(`no connection within ${CONNECT_TIMEOUT_MS} ms`);
      await withDeadline(clock, once(socket, readyEvent), CONNECT_TIMEOUT_MS, createTimeoutError);
    }
    socket.write(`${line}\n`);
    const response = await readBody(socket, bytesMax);
    if (response.bytes.length > 0) return response;
    throw new Error(tls === undefined ? describeEmptyResponse(address.host) : describeCloseAfterHandshake(tls));
  };
  const limits = { timeoutMs: totalLimitMs, late, stopped: new Error("stopped"), signal };
  const { bytes, isCut } = await withAbort(clock, limits, exchange).catch((error: unknown) => {
    throw new CollectorUnreachable(
      `${where}: ${(tls && describeTlsError(error, address, tls)) ?? getErrorMessage(error)}`,
    );
  });
  if (isCut) throw new MalformedResponse(`${where}: response exceeds ${bytesMax} bytes`);
  if (!isUtf8(bytes)) throw new MalformedResponse(`${where}: response is not UTF-8`);
  return bytes.toString("utf8");
}

/** Explains an empty response. A collector closes connections from unknown machines without responding. */
function describeEmptyResponse(host: string): string {
  const closed = "the connection was closed without a response";
  if (isLoopback(host)) return `${closed}; is this a collector's query port, by default 8662?`;
  return `${closed}; is this machine in the collector's serve.allow, and does the collector require a certificate (viewer.tls)?`;
}
