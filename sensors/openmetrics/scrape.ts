/** Reads the whole answer of an exporter into memory, within a deadline and a size limit. */
import type { IncomingMessage, RequestOptions } from "node:http";
import { type Clock, withAbort } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { printable } from "../../core/base/printable.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { openRequest, readBody } from "../../core/net/outgoing.js";
import { dialTls, type TlsPeer, tlsFault } from "../../core/net/tls-client.js";
import { gunzipWithin, isGzip } from "../connections/gzip.js";
import type { Access, ReadAccess } from "./access.js";

export interface Exposition {
  readonly bytes: Uint8Array;
  /** Bytes received, before unpacking. */
  readonly receivedBytes: number;
  /** Wall clock at the beginning of the answer, epoch ms. */
  readonly receivedMs: number;
  readonly isOpenMetrics: boolean;
  /** Address of the exporter; "" if unknown. */
  readonly ip: string;
}

/** @throws ScrapeError */
export type Scrape = (url: string, signal: AbortSignal) => Promise<Exposition>;

export class ScrapeError extends Error {
  override readonly name = "ScrapeError";
  readonly fault: TargetFault;

  constructor(fault: TargetFault, reason: string) {
    super(reason);
    this.fault = fault;
  }
}

export interface ScrapeOptions {
  readonly clock: Clock;
  /** From the start of connecting to the last byte. */
  readonly timeoutMs: number;
  /** Applies to the bytes received and to the unpacked answer. */
  readonly sizeLimitBytes: number;
  readonly tls: TlsPeer | undefined;
  readonly access: ReadAccess;
}

/** A running node answers in milliseconds; one without power must not delay others. */
const CONNECT_TIMEOUT_MS = 3_000;

/** As sent by Prometheus, so that series get the same names. */
const ACCEPT = "application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5,*/*;q=0.1";

export function createScrape(options: ScrapeOptions): Scrape {
  const { clock, timeoutMs, sizeLimitBytes } = options;
  const stopped = new ScrapeError(SILENT, "stopped");
  const late = new ScrapeError(SILENT, `not finished within ${timeoutMs} ms`);
  return async (url, signal) => {
    try {
      return await withAbort(clock, { timeoutMs, late, stopped, signal }, async (ending) => {
        const answer = await open(url, options, await accessOf(options), ending);
        // If the connection is ended before the whole answer was read, the error has no other handler.
        answer.on("error", () => {});
        const receivedMs = clock.nowMs();
        const { statusCode = 0, headers, socket } = answer;
        const ip = socket.remoteAddress ?? "";
        const type = headers["content-type"] ?? "";
        if (statusCode !== 200) throw new ScrapeError(statusFault(statusCode), `HTTP ${statusCode}`);
        if (/^text\/html/i.test(type)) throw new ScrapeError(NO_METRICS, "a web page");
        const received = await readAll(answer, sizeLimitBytes);
        const bytes = isGzip(received) ? await unpack(received, sizeLimitBytes, url) : received;
        const isOpenMetrics = /^application\/openmetrics-text/i.test(type);
        return { bytes, receivedBytes: received.length, receivedMs, isOpenMetrics, ip };
      });
    } catch (error) {
      throw error instanceof ScrapeError ? error : new ScrapeError(SILENT, messageOf(error));
    }
  };
}

async function accessOf({ access }: ScrapeOptions): Promise<Access> {
  try {
    return await access();
  } catch (error) {
    const reason = messageOf(error);
    throw new ScrapeError(`is not asked (${reason})`, reason);
  }
}

function open(
  url: string,
  { clock, timeoutMs, tls }: ScrapeOptions,
  access: Access,
  ending: AbortController,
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
        // Exporters that query other devices can give up in time.
        "x-prometheus-scrape-timeout-seconds": String(timeoutMs / 1_000),
      },
      signal: ending.signal,
      // Connections are not kept, as there may be thousands of nodes.
      ...(isEncrypted && tls !== undefined
        ? { createConnection: () => dialTls(address, tls) }
        : { agent: false, ...access.tls }),
    };
    const request = openRequest(url, options);
    const late = () => ending.abort(new ScrapeError(SILENT, `no connection within ${CONNECT_TIMEOUT_MS} ms`));
    const connecting = clock.setTimer(late, Math.min(CONNECT_TIMEOUT_MS, timeoutMs));
    request.once("socket", (socket) => socket.once("connect", () => connecting.cancel()));
    request.once("close", () => connecting.cancel());
    request.once("response", resolve);
    request.on("error", (error) => {
      const reason = isEncrypted && tls !== undefined ? tlsFault(error, address, tls) : undefined;
      reject(reason === undefined ? error : new ScrapeError(SILENT, reason));
    });
    request.end();
  });
}

async function readAll(answer: IncomingMessage, sizeLimitBytes: number): Promise<Uint8Array> {
  const { bytes, isCut } = await readBody(answer, sizeLimitBytes).catch((error: unknown) => {
    throw new ScrapeError(BROKEN_OFF, messageOf(error));
  });
  if (isCut) throw new ScrapeError(TOO_LONG, `more than ${sizeLimitBytes} bytes`);
  return bytes;
}

async function unpack(bytes: Uint8Array, sizeLimitBytes: number, url: string): Promise<Uint8Array> {
  try {
    return await gunzipWithin(bytes, sizeLimitBytes, new URL(url).host);
  } catch (error) {
    throw new ScrapeError(TOO_LONG, messageOf(error));
  }
}

/** What one target does, beginning with the verb: "does not answer". */
export type TargetFault = string;

export const SILENT = "does not answer";
export const BROKEN_OFF = "stops in the middle of a response";
export const TOO_LONG = "sends more than size-limit, which is ignored";
export const NO_METRICS = "sends something other than metrics";
export const CUT = "has more samples than sample-limit, the rest is left out";
export const UNPLACED = "has series beyond a limit (limits.metrics, limits.cells, or the length of labels)";
export const MERGED =
  "has duplicate series, or series that differ only in labels that drop-labels removes: one of each is kept";
export const SHARED =
  "sends the same series for a host as another exporter, and the newer value replaces the other: drop them in one source";
export const MALFORMED = "has invalid lines, which are skipped (the log shows one)";
export const UNKNOWN_HOST =
  "is for a host that nobody else reports; if an answer shows that the host is up, set up-while-answering: true";
export const NO_ROOM = "is for a host beyond a limit (limits.hosts, limits.cells)";

export function statusFault(status: number): TargetFault {
  if (status === 401) return "requires a valid password or token (HTTP 401), see basic-auth and bearer-token";
  if (status === 403) return "refuses access to metrics (HTTP 403)";
  if (status >= 300 && status < 400) return `redirects to another address, which is not followed (HTTP ${status})`;
  return `answers HTTP ${status}`;
}

/** Thousands of names without a common pattern would fill the page. */
const LINE_LENGTH_MAX = 500;

const PLURAL_VERBS: Readonly<Record<string, string>> = { is: "are", has: "have", does: "do" };

/** @returns "3 of 40 targets do not answer: node[03,17-18]"; "" if nothing is wrong */
export function faultLine(
  targets: readonly { readonly host: string; readonly fault: TargetFault | undefined }[],
): string {
  const parts = [...groupBy(targets, ({ fault }) => fault)].flatMap(([fault, group]) => {
    if (fault === undefined) return [];
    const names = group.map(({ host }) => host);
    const ofMany = fault.replace(/^\w+/, (verb) => PLURAL_VERBS[verb] ?? verb.slice(0, -1));
    return `${names.length} of ${targets.length} targets ${names.length === 1 ? fault : ofMany}: ${foldHosts(names)}`;
  });
  return printable(parts.join("; "), LINE_LENGTH_MAX);
}
