/**
 * The query port: reads one line, sends one document, and closes the connection. Lines that begin with a slash, and HTTP
 * requests, use gmetad's grammar (its port 8652); lines that begin with "grate:" use ours.
 */
import type { Socket } from "node:net";
import { type ClientSlot, getClientKey } from "../../../core/net/client-limit.js";
import { writeToClient } from "../../../core/net/client-writer.js";
import type { Outcome } from "../../../core/net/counters.js";
import { type LineLimits, readHeaders, readLine } from "../../../core/net/line-reader.js";
import { TcpServer } from "../../../core/net/tcp-server.js";
import { REQUEST_PREFIX, writeError } from "../../../core/wire/query-port/index.js";
import type { Document } from "../ganglia/documents.js";
import { canRead, type DumpOptions } from "../ganglia/dump-server.js";
import {
  checkCrossSite,
  formatHttpHead,
  formatHttpRejection,
  HTTP_GET,
  type HttpRequest,
  parseHttpMethod,
  parseHttpRequest,
  XML_TYPE,
} from "../ganglia/http.js";
import { type GangliaQuery, parseGangliaQuery, parseHttpQuery } from "../ganglia/path.js";
import type { RequestRouter } from "./request-router.js";
import type { QueryPortResponse } from "./response.js";

/** Maximum length of a request line in gmetad's grammar, the same as gmetad's own limit. */
export const GANGLIA_LINE_MAX = 2_048;
/**
 * Maximum length of a request line with encoded names. It allows for three names of 512 characters, at nine encoded
 * bytes per character, plus the surrounding text.
 */
export const ENCODED_LINE_MAX = 16_384;
/**
 * Maximum length of a native request line. Grafana lists all selected hosts in a query, so it allows for 10,000
 * nine-character names with three-character separators.
 */
export const NATIVE_LINE_MAX = 131_072;

/**
 * Limits for reading HTTP headers. Browsers send about 2 kB, plus cookies set by services on other ports of this
 * machine.
 */
export const HEADER_LIMITS = Object.freeze({ timeMs: 10_000, bytesMax: 65_536 });

/**
 * Limits for reading the request line. gmetad waits forever, but clients have their request ready when they connect.
 */
export const LINE_LIMITS: LineLimits = Object.freeze({
  timeMs: 10_000,
  bytesMax: (start: Buffer) => {
    const startsWith = (word: string) => start.subarray(0, word.length).toString("latin1") === word;
    if (startsWith(REQUEST_PREFIX)) return NATIVE_LINE_MAX;
    return startsWith(HTTP_GET) ? ENCODED_LINE_MAX : GANGLIA_LINE_MAX;
  },
});

const CLOSED =
  "access.anonymous is none, so reading requires a certificate (serve.tls) or access to the Unix socket of the collector";

const NO_NAMES: ReadonlySet<string> = new Set();

export interface QueryOptions extends DumpOptions {
  /** Lower-case host names that browsers may use to reach the port, in addition to IP addresses and localhost. */
  readonly names?: ReadonlySet<string>;
  readonly router: RequestRouter;
}

/** Creates the query port's TCP server, which also counts the bytes that it sends. */
export function createQueryServer(options: QueryOptions): TcpServer {
  const client = new QueryClients(options, (bytes) => {
    server.counters.sentBytes += bytes;
  });
  const server = new TcpServer({
    ...options,
    name: "query",
    serveClient: (socket, slot) => client.serve(socket, slot),
  });
  return server;
}

class QueryClients {
  readonly #options: QueryOptions;
  readonly #onSent: (bytes: number) => void;

  constructor(options: QueryOptions, onSent: (bytes: number) => void) {
    this.#options = options;
    this.#onSent = onSent;
  }

  async serve(socket: Socket, slot: Pick<ClientSlot, "isIdle">): Promise<Outcome> {
    slot.isIdle = true;
    const { clock } = this.#options;
    const result = await readLine(socket, clock, LINE_LIMITS);
    switch (result.kind) {
      case "left":
        return disconnect(socket, "left");
      case "too-long":
        return this.#rejectLongLine(socket, result.start.toString("latin1"));
      case "too-late":
        return disconnect(socket, "slow");
      case "line": {
        const line = decodeLine(result.bytes);
        const http = parseHttpRequest(line);
        const headers = http && (await readHeaders(socket, result.rest, clock, HEADER_LIMITS));
        slot.isIdle = false;
        if (!canRead(this.#options, socket)) return this.#refuse(socket, line, http);
        return http === undefined ? this.#handleLine(socket, line) : this.#handleHttp(socket, http, headers);
      }
    }
  }

  /**
   * Rejects an overlong line. Clients that use HTTP or our own verbs receive the reason. Clients that use gmetad's
   * grammar are disconnected silently, as in gmetad.
   */
  async #rejectLongLine(socket: Socket, start: string): Promise<Outcome> {
    const method = parseHttpMethod(start);
    if (method !== undefined) {
      const message = `the request line is too long, expected a GET of at most ${ENCODED_LINE_MAX} bytes`;
      return this.#reject(socket, formatHttpRejection(414, method === "HEAD" ? "" : message));
    }
    if (!start.startsWith(REQUEST_PREFIX)) return disconnect(socket, "rejected");
    const message = `the line is too long, expected at most ${NATIVE_LINE_MAX} bytes`;
    return this.#reject(socket, writeError("bad-request", message));
  }

  /** Refuses an anonymous client. gmetad's grammar has no errors, so its clients are simply disconnected. */
  async #refuse(socket: Socket, line: string, http: HttpRequest | undefined): Promise<Outcome> {
    if (http !== undefined)
      await this.#sendText(socket, formatHttpRejection(403, http.method === "HEAD" ? "" : CLOSED));
    else if (line.startsWith(REQUEST_PREFIX)) await this.#sendText(socket, writeError("forbidden", CLOSED));
    else socket.destroy();
    return "refused";
  }

  #handleLine(socket: Socket, line: string): Promise<Outcome> {
    if (line.startsWith(REQUEST_PREFIX)) return this.#handleNative(socket, line);
    const query = parseGangliaQuery(line);
    return query === undefined ? Promise.resolve(disconnect(socket, "rejected")) : this.#handleGanglia(socket, query);
  }

  /**
   * Handles an HTTP request.
   * @param headers undefined if they were too long or timed out
   */
  async #handleHttp(socket: Socket, { method, target }: HttpRequest, headers: string | undefined): Promise<Outcome> {
    if (method !== "GET")
      return this.#reject(socket, formatHttpRejection(405, method === "HEAD" ? "" : "expected GET"));
    if (headers === undefined)
      return this.#reject(socket, formatHttpRejection(431, "the headers are too long or were not received in time"));
    const rejection = checkCrossSite(headers, this.#options.names ?? NO_NAMES);
    if (rejection !== undefined) return this.#reject(socket, rejection);
    const query = parseHttpQuery(target);
    if (query === undefined) {
      const expected = "expected /CLUSTER/HOST/METRIC, percent-encoded and optionally followed by ?filter=summary";
      return this.#reject(socket, formatHttpRejection(400, expected));
    }
    return this.#handleGanglia(socket, query, formatHttpHead(200, XML_TYPE));
  }

  /**
   * Handles a request in gmetad's grammar.
   * @param head sent before the document; if present, rejections include an explanation
   */
  async #handleGanglia(socket: Socket, query: GangliaQuery, head?: string): Promise<Outcome> {
    const { documents, ganglia } = this.#options;
    const client = getClientKey(socket.remoteAddress);
    const document = await documents.enqueue(client, () => {
      if (socket.destroyed) return undefined;
      const response = ganglia.handle(query);
      return documents.open(response.key, () => response.build(), client);
    });
    if (document !== undefined) return this.#write(socket, document, head);
    if (head === undefined) return disconnect(socket, "busy");
    await this.#sendText(
      socket,
      formatHttpRejection(503, "too much data is queued for other clients; try again later"),
    );
    return "busy";
  }

  /** Sends a short message, even if the memory limit for documents has been reached. */
  #sendText(socket: Socket, text: string): Promise<Outcome> {
    return this.#write(
      socket,
      this.#options.documents.openSmall(() => [text]),
    );
  }

  async #reject(socket: Socket, text: string): Promise<Outcome> {
    const outcome = await this.#sendText(socket, text);
    return outcome === "answered" ? "rejected" : outcome;
  }

  async #handleNative(socket: Socket, line: string): Promise<Outcome> {
    const client = getClientKey(socket.remoteAddress);
    const response = await this.#options.router.handle(line, createDisconnectSignal(socket), client);
    if (socket.destroyed) return "left";
    const document = await this.#options.documents.enqueue(client, () =>
      socket.destroyed ? undefined : this.#build(response, client),
    );
    if (document === undefined) return "left";
    const outcome = await this.#write(socket, document);
    return outcome === "answered" && response.error === "bad-request" ? "rejected" : outcome;
  }

  #build(response: QueryPortResponse, client: string): Document {
    const { documents } = this.#options;
    const document = documents.open(response.key, () => response.build(), client);
    if (document !== undefined) return document;
    const message = "too much data is queued for other clients; try again later";
    return documents.openSmall(() => [writeError("unavailable", message)]);
  }

  async #write(socket: Socket, document: Document, head?: string): Promise<Outcome> {
    const chunks = head === undefined ? document.chunks : [Buffer.from(head, "latin1"), ...document.chunks];
    try {
      return await writeToClient(socket, chunks, this.#options.clock, this.#onSent);
    } finally {
      document.release();
    }
  }
}

function disconnect(socket: Socket, outcome: Outcome): Outcome {
  socket.destroy();
  return outcome;
}

/**
 * Creates a signal that aborts when the client disconnects or half-closes the connection. The two cases cannot be
 * distinguished, so a long-polling client that half-closes receives its response early.
 */
function createDisconnectSignal(socket: Socket): AbortSignal {
  const controller = new AbortController();
  if (socket.readableEnded || socket.destroyed) controller.abort();
  const abort = () => controller.abort();
  socket.once("end", abort).once("close", abort).resume();
  return controller.signal;
}

/**
 * Decodes a line as UTF-8, falling back to Latin-1. gmetad's grammar does not encode names, so they are in whatever
 * encoding the sender uses.
 */
function decodeLine(bytes: Buffer): string {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return bytes.toString("latin1");
  }
}
