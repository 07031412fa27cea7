/**
 * The query port: reads one line, sends one document, and closes the connection. Lines that begin with a slash, and HTTP
 * requests, use gmetad's grammar (its port 8652); lines that begin with "grate:" use ours.
 */
import type { Socket } from "node:net";
import { clientOf, type Place } from "../../../core/net/client-limit.js";
import { writeToClient } from "../../../core/net/client-writer.js";
import type { Outcome } from "../../../core/net/counters.js";
import { type LineLimits, readHeaders, readLine } from "../../../core/net/line-reader.js";
import { TcpServer } from "../../../core/net/tcp-server.js";
import { EXTENSION_PREFIX, writeError } from "../../../core/wire/query-port/index.js";
import type { Document } from "../ganglia/documents.js";
import type { DumpOptions } from "../ganglia/dump-server.js";
import {
  HTTP_GET,
  type HttpRequest,
  httpHead,
  httpMethod,
  httpRejection,
  otherSiteRejection,
  parseHttpRequest,
  XML_TYPE,
} from "../ganglia/http-form.js";
import { type GangliaQuery, parseGangliaQuery, parseHttpQuery } from "../ganglia/path.js";
import type { ExtensionAnswers } from "./request-router.js";
import type { ExtensionAnswer } from "./response.js";

/** gmetad's own limit. */
export const GANGLIA_LINE_MAX = 2_048;
/** Three names of 512 characters, each encoded in nine bytes, and the text around them. */
export const ENCODED_LINE_MAX = 16_384;
/** Grafana lists all selected hosts in a query: 10,000 names of nine characters, with separators of three. */
export const EXTENSION_LINE_MAX = 131_072;

/** Browsers send about 2 kB, and cookies of other ports on this machine. */
export const HEADER_LIMITS = Object.freeze({ timeMs: 10_000, bytesMax: 65_536 });

/** gmetad waits forever, but clients have their request ready when they connect. */
export const LINE_LIMITS: LineLimits = Object.freeze({
  timeMs: 10_000,
  bytesMax: (start: Buffer) => {
    const begins = (word: string) => start.subarray(0, word.length).toString("latin1") === word;
    if (begins(EXTENSION_PREFIX)) return EXTENSION_LINE_MAX;
    return begins(HTTP_GET) ? ENCODED_LINE_MAX : GANGLIA_LINE_MAX;
  },
});

const NO_NAMES: ReadonlySet<string> = new Set();

export interface QueryOptions extends DumpOptions {
  /** Names that browsers may use to reach it, besides addresses and localhost; lower case. */
  readonly names?: ReadonlySet<string>;
  readonly extension: ExtensionAnswers;
}

export function createQueryServer(options: QueryOptions): TcpServer {
  const client = new QueryClients(options, (bytes) => {
    server.counters.sentBytes += bytes;
  });
  const server = new TcpServer({
    ...options,
    name: "query",
    serveClient: (socket, place) => client.serve(socket, place),
  });
  return server;
}

class QueryClients {
  readonly #options: QueryOptions;
  readonly #sent: (bytes: number) => void;

  constructor(options: QueryOptions, sent: (bytes: number) => void) {
    this.#options = options;
    this.#sent = sent;
  }

  async serve(socket: Socket, place: Pick<Place, "isIdle">): Promise<Outcome> {
    place.isIdle = true;
    const { clock } = this.#options;
    const result = await readLine(socket, clock, LINE_LIMITS);
    switch (result.kind) {
      case "left":
        return closed(socket, "left");
      case "too-long":
        return this.#rejectLong(socket, result.start.toString("latin1"));
      case "too-late":
        return closed(socket, "slow");
      case "line": {
        const line = decodeLine(result.bytes);
        const http = parseHttpRequest(line);
        const headers = http && (await readHeaders(socket, result.rest, clock, HEADER_LIMITS));
        place.isIdle = false;
        return http === undefined ? this.#answer(socket, line) : this.#answerHttp(socket, http, headers);
      }
    }
  }

  /** Clients of HTTP or our own verbs get the reason; those of gmetad's grammar are closed silently, as by gmetad. */
  async #rejectLong(socket: Socket, start: string): Promise<Outcome> {
    const method = httpMethod(start);
    if (method !== undefined) {
      const message = `the request line is too long, expected a GET of at most ${ENCODED_LINE_MAX} bytes`;
      return this.#reject(socket, httpRejection(414, method === "HEAD" ? "" : message));
    }
    if (!start.startsWith(EXTENSION_PREFIX)) return closed(socket, "rejected");
    const message = `the line is too long, expected at most ${EXTENSION_LINE_MAX} bytes`;
    return this.#reject(socket, writeError("bad-request", message));
  }

  #answer(socket: Socket, line: string): Promise<Outcome> {
    if (line.startsWith(EXTENSION_PREFIX)) return this.#answerExtension(socket, line);
    const query = parseGangliaQuery(line);
    return query === undefined ? Promise.resolve(closed(socket, "rejected")) : this.#answerGanglia(socket, query);
  }

  /** @param headers undefined if they were too long or too late */
  async #answerHttp(socket: Socket, { method, target }: HttpRequest, headers: string | undefined): Promise<Outcome> {
    if (method !== "GET") return this.#reject(socket, httpRejection(405, method === "HEAD" ? "" : "expected GET"));
    if (headers === undefined) return this.#reject(socket, httpRejection(431, "the headers are too long, or too late"));
    const rejection = otherSiteRejection(headers, this.#options.names ?? NO_NAMES);
    if (rejection !== undefined) return this.#reject(socket, rejection);
    const query = parseHttpQuery(target);
    if (query === undefined) {
      const expected = "expected /CLUSTER/HOST/METRIC, percent-encoded, and at most ?filter=summary";
      return this.#reject(socket, httpRejection(400, expected));
    }
    return this.#answerGanglia(socket, query, httpHead(200, XML_TYPE));
  }

  /** @param head sent before the document; if present, rejections can be explained */
  async #answerGanglia(socket: Socket, query: GangliaQuery, head?: string): Promise<Outcome> {
    const { documents, ganglia } = this.#options;
    const client = clientOf(socket.remoteAddress);
    const document = await documents.inTurn(client, () => {
      if (socket.destroyed) return undefined;
      const answer = ganglia.answer(query);
      return documents.open(answer.key, () => answer.build(), client);
    });
    if (document !== undefined) return this.#write(socket, document, head);
    if (head === undefined) return closed(socket, "busy");
    await this.#sendText(
      socket,
      httpRejection(503, "too much is waiting to be sent to other clients; try again later"),
    );
    return "busy";
  }

  /** Sends a short text, even if there is no room for documents. */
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

  async #answerExtension(socket: Socket, line: string): Promise<Outcome> {
    const client = clientOf(socket.remoteAddress);
    const answer = await this.#options.extension.answer(line, goneSignal(socket), client);
    if (socket.destroyed) return "left";
    const document = await this.#options.documents.inTurn(client, () =>
      socket.destroyed ? undefined : this.#build(answer, client),
    );
    if (document === undefined) return "left";
    const outcome = await this.#write(socket, document);
    return outcome === "answered" && answer.error === "bad-request" ? "rejected" : outcome;
  }

  #build(answer: ExtensionAnswer, client: string): Document {
    const { documents } = this.#options;
    const document = documents.open(answer.key, () => answer.build(), client);
    if (document !== undefined) return document;
    const message = "too much is waiting to be sent to other clients; try again later";
    return documents.openSmall(() => [writeError("unavailable", message)]);
  }

  async #write(socket: Socket, document: Document, head?: string): Promise<Outcome> {
    const chunks = head === undefined ? document.chunks : [Buffer.from(head, "latin1"), ...document.chunks];
    try {
      return await writeToClient(socket, chunks, this.#options.clock, this.#sent);
    } finally {
      document.release();
    }
  }
}

function closed(socket: Socket, outcome: Outcome): Outcome {
  socket.destroy();
  return outcome;
}

/**
 * Aborts when the client disconnects or closes its side. These look the same here, so a waiting client that closes its side is
 * answered early.
 */
function goneSignal(socket: Socket): AbortSignal {
  const controller = new AbortController();
  if (socket.readableEnded || socket.destroyed) controller.abort();
  const gone = () => controller.abort();
  socket.once("end", gone).once("close", gone).resume();
  return controller.signal;
}

/** gmetad's grammar does not encode names, so they are in whatever encoding the sender uses. */
function decodeLine(bytes: Buffer): string {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return bytes.toString("latin1");
  }
}
