import { once } from "node:events";
import type { IncomingMessage, RequestOptions } from "node:http";
import type { Socket } from "node:net";
import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { withAbort } from "../../core/base/clock.js";
import { getErrorCode, getErrorMessage } from "../../core/base/errors.js";
import { isLoopback } from "../../core/net/access-list.js";
import { formatAddress } from "../../core/net/address.js";
import { openRequest, readBody } from "../../core/net/outgoing.js";
import type { CollectorAddress } from "../../core/net/private-socket.js";
import { describeCloseAfterHandshake, describeTlsError, type TlsPeer } from "../../core/net/tls-client.js";
import { CollectorNotConnected, CollectorRejected, CollectorUnreachable, MalformedResponse } from "./client.js";
import { openAuthenticatedConnection } from "./connection.js";

/** Total timeout for a request, including sending it and reading the response. */
export const RESPONSE_TIMEOUT_MS = 10_000;
/** Maximum response size. A list of 10,000 jobs on 100,000 hosts takes 10 MB, as does a scheduler's node list. */
export const RESPONSE_BYTES_MAX = 32 * 2 ** 20;
/** Maximum length of the collector's reason for rejecting a request. */
const REASON_LENGTH_MAX = 1_000;

/** The control port operations that the pages use. */
export interface ControlPort {
  hasToken(): Promise<boolean>;
  /** Returns a client for the same port that identifies the sender by adding the given headers to each request. */
  withHeaders(headers: Headers): ControlPort;
  /**
   * Forwards a request unchanged.
   * @returns the collector's response, regardless of its status; undefined if no token is available
   * @throws CollectorUnreachable, MalformedResponse
   */
  forward(request: ForwardedRequest, signal?: AbortSignal): Promise<ControlResponse | undefined>;
  /**
   * Sends a GET request and validates the response.
   * @param path for example "/jobs"
   * @returns undefined if no token is available or the collector does not recognise the path
   * @throws CollectorUnreachable, CollectorRejected, MalformedResponse
   */
  read<S extends z.ZodType>(
    path: string,
    parameters: Parameters,
    schema: S,
    signal: AbortSignal,
  ): Promise<z.output<S> | undefined>;
}

export type Parameters = Readonly<Record<string, string | number | undefined>>;
type Headers = Readonly<Record<string, string>>;

export interface ForwardedRequest {
  /** The path, including query parameters. */
  readonly path: string;
  /** The JSON body of a write request; absent for a read request. */
  readonly body?: string | undefined;
}

export interface ControlResponse {
  readonly status: number;
  readonly text: string;
  /** Seconds to wait before retrying; "" if the collector does not specify it. */
  readonly retryAfter: string;
}

/**
 * A client for the collector's control port. The port requires a token, because it accepts changes and exposes data
 * that the query port does not, such as job owners. The client never uses plain TCP, not even on loopback.
 */
export class ControlClient implements ControlPort {
  readonly #address: CollectorAddress;
  readonly #token: () => Promise<string | undefined>;
  readonly #clock: Clock;
  readonly #tls: TlsPeer | undefined;
  readonly #headers: Headers;

  /**
   * Creates a client without connecting yet.
   * @param token called for each request, because the collector may create or replace the token later
   * @param tls required for a collector on another machine
   */
  constructor(
    address: CollectorAddress,
    token: () => Promise<string | undefined>,
    clock: Clock,
    tls?: TlsPeer,
    headers: Headers = {},
  ) {
    this.#address = address;
    this.#token = token;
    this.#clock = clock;
    this.#tls = tls;
    this.#headers = headers;
  }

  withHeaders(headers: Headers): ControlClient {
    return new ControlClient(this.#address, this.#token, this.#clock, this.#tls, { ...this.#headers, ...headers });
  }

  async forward({ path, body }: ForwardedRequest, signal?: AbortSignal): Promise<ControlResponse | undefined> {
    const token = await this.#token();
    if (token === undefined) return undefined;
    const change = { method: "POST", headers: { "content-type": "application/json" } };
    return this.#send({ path, ...(body !== undefined && change) }, token, signal, body);
  }

  async hasToken(): Promise<boolean> {
    return (await this.#token()) !== undefined;
  }

  /**
   * Sends a GET request and validates the response.
   * @param accepted HTTP status codes whose body is treated as a normal response
   */
  async read<S extends z.ZodType>(
    path: string,
    parameters: Parameters,
    schema: S,
    signal?: AbortSignal,
    accepted: readonly number[] = [200],
  ): Promise<z.output<S> | undefined> {
    const token = await this.#token();
    if (token === undefined) return undefined;
    const query = new URLSearchParams();
    for (const [name, value] of Object.entries(parameters)) if (value !== undefined) query.set(name, String(value));
    const reply = await this.#send({ path: query.size === 0 ? path : `${path}?${query}` }, token, signal);
    return reply.status === 404 ? undefined : this.#parse(path, reply, schema, accepted);
  }

  /**
   * Requests a change. If the promise resolves, the change has been applied.
   * @param user the user's name, for the audit log
   * @param body sent as JSON
   * @param requestId must stay the same when a request is retried, so that the change is applied only once
   * @throws CollectorRejected if nothing was changed, with the code "unconfirmed" if the change needs confirmation;
   *   CollectorUnreachable or MalformedResponse if the outcome is unknown
   */
  async change<S extends z.ZodType>(
    path: string,
    user: string,
    body: unknown,
    schema: S,
    requestId?: string,
  ): Promise<z.output<S>> {
    const headers = {
      "content-type": "application/json",
      "x-grate-user": encodeURIComponent(user),
      ...(requestId !== undefined && { "x-grate-request": requestId }),
    };
    const reply = await this.#send(
      { path, method: "POST", headers },
      await this.#token(),
      undefined,
      JSON.stringify(body),
    );
    return this.#parse(path, reply, schema, [200]);
  }

  #parse<S extends z.ZodType>(
    path: string,
    { status, text }: ControlResponse,
    schema: S,
    accepted: readonly number[],
  ): z.output<S> {
    const where = `request to ${formatAddress(this.#address)} for ${path}`;
    if (!accepted.includes(status)) {
      const reason = text.trim().slice(0, REASON_LENGTH_MAX) || `status ${status}`;
      if (status === 500) throw new MalformedResponse(`${where}: ${reason}`);
      throw new CollectorRejected(ERROR_CODES[status] ?? "unavailable", reason);
    }
    try {
      return schema.parse(JSON.parse(text));
    } catch (error) {
      throw new MalformedResponse(`${where}: ${describeParseError(error)}`, { cause: error });
    }
  }

  async #send(options: RequestOptions, token = "", signal?: AbortSignal, body?: string): Promise<ControlResponse> {
    const late = new Error(`no complete response within ${RESPONSE_TIMEOUT_MS} ms`);
    const limits = { timeoutMs: RESPONSE_TIMEOUT_MS, late, stopped: new Error("stopped"), signal };
    let isConnected = false;
    return withAbort(this.#clock, limits, async (controller) => {
      const headers = { ...this.#headers, ...options.headers, authorization: `Bearer ${token}` };
      const createConnection = await this.#connect(() => {
        isConnected = true;
      });
      const url = `http://${formatAddress(this.#address)}`;
      const request = openRequest(url, { ...options, createConnection, headers, signal: controller.signal });
      const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
      const reply = { status: response.statusCode ?? 0, text: await readText(response) };
      // The viewer's own token is wrong, so signing in would not help.
      if (response.headers["www-authenticate"] !== undefined)
        throw new CollectorRejected("unavailable", reply.text.trim());
      return { ...reply, retryAfter: response.headers["retry-after"] ?? "" };
    }).catch((error: unknown) => {
      if (error instanceof MalformedResponse || error instanceof CollectorRejected) throw error;
      const Unreachable = isConnected ? CollectorUnreachable : CollectorNotConnected;
      throw new Unreachable(`request to ${formatAddress(this.#address)}: ${this.#describeFailure(error)}`);
    });
  }

  /**
   * Opens a connection and returns a function that supplies its socket.
   * @throws if there is no peer that has proved to be the collector
   */
  async #connect(onOpen: () => void): Promise<() => Socket> {
    const connection = await openAuthenticatedConnection(this.#address, this.#tls);
    if (connection === undefined) {
      if (isLoopback(this.#address.host))
        throw new Error("the collector's Unix socket is missing or inaccessible; is the collector running?");
      throw new Error("viewer.tls is required, because tokens are only sent to other machines over TLS");
    }
    const { socket, readyEvent } = connection;
    if (readyEvent === undefined) onOpen();
    else socket.once(readyEvent, onOpen);
    return () => socket;
  }

  #describeFailure(error: unknown): string {
    const code = getErrorCode(error);
    if (code === "ECONNREFUSED") return "connection refused; is the collector running?";
    if (this.#tls === undefined) return getErrorMessage(error);
    const tlsProblem = describeTlsError(error, this.#address, this.#tls);
    return tlsProblem ?? (code === "ECONNRESET" ? describeCloseAfterHandshake(this.#tls) : getErrorMessage(error));
  }
}

/** Maps HTTP status codes to the query port's error codes. */
const ERROR_CODES: Readonly<Record<number, string>> = {
  400: "bad-request",
  401: "unknown",
  403: "forbidden",
  422: "unconfirmed",
};

/**
 * Reads the response body as text.
 * @throws MalformedResponse if it is too large
 */
async function readText(response: IncomingMessage): Promise<string> {
  const { bytes, isCut } = await readBody(response, RESPONSE_BYTES_MAX);
  if (isCut) throw new MalformedResponse(`response exceeds ${RESPONSE_BYTES_MAX} bytes`);
  return bytes.toString("utf8");
}

function describeParseError(error: unknown): string {
  if (!(error instanceof z.ZodError)) return "response is not JSON";
  const [issue] = error.issues;
  return `unexpected response: ${issue?.path.join(".")}: ${issue?.message}`;
}
