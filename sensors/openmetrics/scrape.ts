/** Reads an exporter's entire response into memory, subject to a timeout and a size limit. */
import type { IncomingMessage, RequestOptions } from "node:http";
import { type Clock, withAbort } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { openRequest, readBody } from "../../core/net/outgoing.js";
import { describeTlsError, dialTls, type TlsPeer } from "../../core/net/tls-client.js";
import { gunzipWithLimit, isGzip } from "../connections/gzip.js";
import type { Access, ReadAccess } from "./access.js";

export interface Exposition {
  readonly bytes: Uint8Array;
  /** Bytes received, before decompression. */
  readonly receivedBytes: number;
  /** Wall-clock time at which the response began to arrive, in epoch ms. */
  readonly receivedMs: number;
  readonly isOpenMetrics: boolean;
  /** Address of the exporter; "" if unknown. */
  readonly ip: string;
}

/**
 * Fetches the response of the exporter at a URL.
 * @throws ScrapeError
 */
export type Scrape = (url: string, signal: AbortSignal) => Promise<Exposition>;

/** A failed scrape. `problem` is the phrase for the source's health message; the error message gives the details. */
export class ScrapeError extends Error {
  override readonly name = "ScrapeError";
  readonly problem: TargetProblem;

  constructor(problem: TargetProblem, reason: string) {
    super(reason);
    this.problem = problem;
  }
}

export interface ScrapeOptions {
  readonly clock: Clock;
  /** Total timeout for a scrape, including connecting and reading the response. */
  readonly timeoutMs: number;
  /** Size limit that applies to both the received bytes and the decompressed response. */
  readonly sizeLimitBytes: number;
  readonly tls: TlsPeer | undefined;
  readonly access: ReadAccess;
}

/**
 * Timeout for connecting. A running node responds within milliseconds, and a powered-off node must not delay the
 * others.
 */
const CONNECT_TIMEOUT_MS = 3_000;

/** The same Accept header that Prometheus sends, so that series get the same names as in Prometheus. */
const ACCEPT = "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1";

/** Creates a Scrape that opens a new HTTP or HTTPS connection for each request, and decompresses gzip responses. */
export function createScrape(options: ScrapeOptions): Scrape {
  const { clock, timeoutMs, sizeLimitBytes } = options;
  const stopped = new ScrapeError(NO_RESPONSE, "stopped");
  const late = new ScrapeError(NO_RESPONSE, `timed out after ${timeoutMs} ms`);
  return async (url, signal) => {
    try {
      return await withAbort(clock, { timeoutMs, late, stopped, signal }, async (controller) => {
        const response = await open(url, options, await loadAccess(options), controller);
        // Without this listener, closing the connection before the whole response has been read would cause an
        // unhandled error.
        response.on("error", () => {});
        const receivedMs = clock.nowMs();
        const { statusCode = 0, headers, socket } = response;
        const ip = socket.remoteAddress ?? "";
        const type = headers["content-type"] ?? "";
        if (statusCode !== 200) throw new ScrapeError(describeStatus(statusCode), `HTTP ${statusCode}`);
        if (/^text\/html/i.test(type)) throw new ScrapeError(NO_METRICS, "the response is an HTML page");
        const received = await readAll(response, sizeLimitBytes);
        const bytes = isGzip(received) ? await decompress(received, sizeLimitBytes, url) : received;
        const isOpenMetrics = /^application\/openmetrics-text/i.test(type);
        return { bytes, receivedBytes: received.length, receivedMs, isOpenMetrics, ip };
      });
    } catch (error) {
      throw error instanceof ScrapeError ? error : new ScrapeError(NO_RESPONSE, getErrorMessage(error));
    }
  };
}

async function loadAccess({ access }: ScrapeOptions): Promise<Access> {
  try {
    return await access();
  } catch (error) {
    const reason = getErrorMessage(error);
    throw new ScrapeError(`is not scraped (${reason})`, reason);
  }
}

function open(
  url: string,
  { clock, timeoutMs, tls }: ScrapeOptions,
  access: Access,
  controller: AbortController,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const isEncrypted = url.startsWith("https:");
    const { hostname, port } = new URL(url);
    const address = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || (isEncrypted ? 443 : 80)) };
    const options: RequestOptions = {
      headers: {
        ...access.headers,
        accept: ACCEPT,
        "accept-encoding": "gzip",
        "user-agent": "grate",
        // This header lets exporters that query other devices time out before the scrape does.
        "x-prometheus-scrape-timeout-seconds": String(timeoutMs / 1_000),
      },
      signal: controller.signal,
      // Connections are not kept alive, as there may be thousands of nodes.
      ...(isEncrypted && tls !== undefined
        ? { createConnection: () => dialTls(address, tls) }
        : { agent: false, ...access.tls }),
    };
    const request = openRequest(url, options);
    const onTimeout = () =>
      controller.abort(new ScrapeError(NO_RESPONSE, `no connection within ${CONNECT_TIMEOUT_MS} ms`));
    const connectTimer = clock.setTimer(onTimeout, Math.min(CONNECT_TIMEOUT_MS, timeoutMs));
    request.once("socket", (socket) => socket.once("connect", () => connectTimer.cancel()));
    request.once("close", () => connectTimer.cancel());
    request.once("response", resolve);
    request.on("error", (error) => {
      const reason = isEncrypted && tls !== undefined ? describeTlsError(error, address, tls) : undefined;
      reject(reason === undefined ? error : new ScrapeError(NO_RESPONSE, reason));
    });
    request.end();
  });
}

async function readAll(response: IncomingMessage, sizeLimitBytes: number): Promise<Uint8Array> {
  const { bytes, isCut } = await readBody(response, sizeLimitBytes).catch((error: unknown) => {
    throw new ScrapeError(INTERRUPTED, getErrorMessage(error));
  });
  if (isCut) throw new ScrapeError(RESPONSE_TOO_LARGE, `response exceeds ${sizeLimitBytes} bytes`);
  return bytes;
}

async function decompress(bytes: Uint8Array, sizeLimitBytes: number, url: string): Promise<Uint8Array> {
  try {
    return await gunzipWithLimit(bytes, sizeLimitBytes, new URL(url).host);
  } catch (error) {
    throw new ScrapeError(RESPONSE_TOO_LARGE, getErrorMessage(error));
  }
}

/** A phrase that describes a target's problem, beginning with the verb: "is not responding". */
export type TargetProblem = string;

export const NO_RESPONSE = "is not responding";
export const INTERRUPTED = "stops in the middle of a response";
export const RESPONSE_TOO_LARGE = "sends a response larger than size-limit, which is ignored";
export const NO_METRICS = "sends something other than metrics";
export const TOO_MANY_SAMPLES = "has more samples than sample-limit, so the rest are dropped";
export const TOO_MANY_SERIES = "has series that exceed a limit (limits.metrics, limits.cells, or label length)";
export const DUPLICATE_SERIES =
  "has duplicate series, or series that differ only in labels that drop-labels removes; only one copy of each series is kept";
export const SHARED_SERIES =
  "sends the same series for a host as another exporter, so the values overwrite each other; drop the duplicates in one of the sources";
export const MALFORMED = "has invalid lines, which are skipped (see the log for an example)";
export const UNKNOWN_HOST =
  "is for a host that no other source reports; if a response shows that the host is up, set up-while-answering: true";
export const HOST_LIMIT_EXCEEDED = "is for a host that would exceed a limit (limits.hosts, limits.cells)";

/** Describes an HTTP status other than 200 as a target's problem. */
export function describeStatus(status: number): TargetProblem {
  if (status === 401) return "requires a valid password or token (HTTP 401); see basic-auth and bearer-token";
  if (status === 403) return "refuses access to the metrics (HTTP 403)";
  if (status >= 300 && status < 400) return `redirects to another address, which is not followed (HTTP ${status})`;
  return `returns HTTP ${status}`;
}

/** Maximum length of the problem summary. Thousands of names without a common pattern would fill the page. */
const LINE_LENGTH_MAX = 500;

const PLURAL_VERBS: Readonly<Record<string, string>> = { is: "are", has: "have", does: "do" };

/**
 * Summarises the targets' problems in one line, such as "3 of 40 targets are not responding: node[03,17-18]". Returns
 * "" if there are none.
 */
export function formatProblems(
  targets: readonly { readonly host: string; readonly problem: TargetProblem | undefined }[],
): string {
  const parts = [...groupBy(targets, ({ problem }) => problem)].flatMap(([problem, group]) => {
    if (problem === undefined) return [];
    const names = group.map(({ host }) => host);
    const plural = problem.replace(/^\w+/, (verb) => PLURAL_VERBS[verb] ?? verb.slice(0, -1));
    return `${names.length} of ${targets.length} targets ${names.length === 1 ? problem : plural}: ${foldHosts(names)}`;
  });
  return printable(parts.join("; "), LINE_LENGTH_MAX);
}
