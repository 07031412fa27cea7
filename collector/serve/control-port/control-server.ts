/**
 * The control port: health for supervisors, metrics for Prometheus, status for commands, and changes. Everything except the
 * bare health needs a token, even on loopback: a machine may have several users, and web pages can make browsers send requests.
 */

import { randomUUID } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Clock } from "../../../core/base/clock.js";
import type { Component } from "../../../core/base/component.js";
import { messageOf } from "../../../core/base/errors.js";
import { type Logger, type RateLimitedLog, rateLimited } from "../../../core/base/log.js";
import { printableName } from "../../../core/base/printable.js";
import { RateLimit } from "../../../core/base/rate-limit.js";
import { Rejection, type RejectionKind } from "../../../core/base/rejection.js";
import type { Actions, Reads } from "../../../core/control-port/handlers.js";
import { type Caller, lowestRoleWith, type Permission } from "../../../core/model/people/people.js";
import type { Address } from "../../../core/net/address.js";
import { isFromOtherSite } from "../../../core/net/browser-guard.js";
import type { Place } from "../../../core/net/client-limit.js";
import type { Outcome } from "../../../core/net/counters.js";
import { readBody } from "../../../core/net/outgoing.js";
import { TcpServer } from "../../../core/net/tcp-server.js";
import type { TlsAcceptor } from "../../../core/net/tls-acceptor.js";
import type { AuditLog, AuditRecord } from "../../people/audit-log.js";
import type { Callers } from "../../people/callers.js";
import { CONTENT_TYPE as METRICS_TYPE } from "./prometheus.js";
import type { Readiness } from "./readiness.js";

export const CONNECTIONS_MAX = 64;
/** For the head of a request, and for the whole. */
export const REQUEST_MS_MAX = 10_000;
/** Checks wake a process that could sleep, so they are rare: a slow client is dropped within twice the limit. */
const CONNECTIONS_CHECK_MS = REQUEST_MS_MAX;
/** A list of some thousand host names. */
export const BODY_BYTES_MAX = 256 * 1_024;
/** People who are not operators only change their sessions and tokens. The audit log has each request, and must not fill the disk. */
export const USERS_BODY_BYTES_MAX = 4 * 1_024;
export const USERS_CHANGES_PER_MINUTE = 30;
const TEXT = "text/plain; charset=utf-8";

export interface ControlOptions {
  readonly address: Address;
  /** For clients on other machines. */
  readonly tls?: TlsAcceptor | undefined;
  readonly callers: Pick<Callers, "callerOf">;
  readonly readiness: () => Readiness;
  /** Prometheus text. */
  readonly metrics: () => string;
  /** Anything that JSON can express. */
  readonly status: () => unknown;
  /** By path: further data that can be read. */
  readonly reads?: Reads | undefined;
  /** By path: what a POST with a JSON body does. */
  readonly actions?: Actions;
  readonly audit: Pick<AuditLog, "write">;
  readonly clock: Clock;
  readonly logger: Logger;
}

const STATUSES: Readonly<Record<RejectionKind, number>> = Object.freeze({
  invalid: 400,
  unknown: 401,
  forbidden: 403,
  conflict: 409,
  unconfirmed: 422,
  excessive: 429,
  unavailable: 503,
});

/** Chosen by the client; a repeated request has the same one. */
const REQUEST_HEADER = "x-grate-request";
const REQUEST_ID = /^[A-Za-z0-9_-]{8,64}$/;

interface Answer {
  readonly status: number;
  readonly type: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export class ControlServer implements Component {
  readonly #options: ControlOptions;
  readonly #port: TcpServer;
  /** Gets its connections from the port. */
  readonly #http: Server;
  readonly #places = new WeakMap<Socket, Pick<Place, "isIdle">>();
  readonly #log: RateLimitedLog;
  readonly #ofUsers: RateLimit;

  constructor(options: ControlOptions) {
    const { address, tls, clock, logger } = options;
    this.#options = options;
    this.#ofUsers = new RateLimit({ countMax: USERS_CHANGES_PER_MINUTE, windowMs: 60_000, clock });
    this.#log = rateLimited(logger, clock);
    this.#port = new TcpServer({
      name: "control",
      address,
      tls: () => tls,
      clientsMax: CONNECTIONS_MAX,
      clock,
      logger,
      serveClient: (socket, place) => this.#serveClient(socket, place),
    });
    this.#http = createServer(
      {
        requestTimeout: REQUEST_MS_MAX,
        headersTimeout: REQUEST_MS_MAX,
        connectionsCheckingInterval: CONNECTIONS_CHECK_MS,
      },
      (request, response) => void this.#handle(request, response),
    );
  }

  /** The port in use; 0 before start. */
  get port(): number {
    return this.#port.port;
  }

  /** Serves a client of a private socket. */
  serve(socket: Socket): void {
    this.#port.serve(socket);
  }

  async start(): Promise<void> {
    // Starts the check for slow requests, which Node.js ties to a port of its own.
    this.#http.emit("listening");
    await this.#port.start();
  }

  async stop(): Promise<void> {
    this.#http.close();
    await this.#port.stop();
  }

  #serveClient(socket: Socket, place: Pick<Place, "isIdle">): Promise<Outcome> {
    place.isIdle = true;
    this.#places.set(socket, place);
    this.#http.emit("connection", socket);
    return new Promise((resolve) => socket.once("close", () => resolve("answered")));
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const place = this.#places.get(request.socket);
    if (place !== undefined) {
      place.isIdle = false;
      response.once("close", () => {
        place.isIdle = true;
      });
    }
    let answer: Answer;
    try {
      if (isFromOtherSite(request.headers["sec-fetch-site"]))
        answer = text(403, "requests from pages of other sites are rejected");
      else answer = request.method === "POST" ? await this.#act(request) : await this.#answer(request);
    } catch (error) {
      if (error instanceof Rejection) {
        if (error.kind === "forbidden") this.#log.warn("forbidden", { url: request.url }, error.message);
        answer = rejected(error);
      } else {
        this.#options.logger.error({ url: request.url, error: messageOf(error) }, "a control request failed");
        answer = text(500, "internal error");
      }
    }
    // Discards the rest of the body.
    request.resume();
    response.writeHead(answer.status, {
      "content-type": answer.type,
      "content-length": Buffer.byteLength(answer.body),
      "cache-control": "no-store",
      "x-content-type-options": "nosniff",
      ...answer.headers,
    });
    response.end(request.method === "HEAD" ? undefined : answer.body);
  }

  async #answer(request: IncomingMessage): Promise<Answer> {
    const [path = "", parameters] = (request.url ?? "").split("?", 2);
    if (request.method !== "GET" && request.method !== "HEAD") {
      return { ...text(405, "expected GET, HEAD or POST"), headers: { allow: "GET, HEAD, POST" } };
    }
    if (path === "/livez") return text(200, "ok");
    if (path === "/readyz" && request.headers.authorization === undefined) return this.#bareReadiness();
    const caller = await this.#options.callers.callerOf(request);
    if (caller === undefined) return this.#unauthorized(request, path);
    const { reads = {} } = this.#options;
    const read = Object.hasOwn(reads, path) ? reads[path] : undefined;
    checkPermission(caller, read === undefined ? "read" : read.permission);
    switch (path) {
      case "/readyz": {
        const readiness = this.#options.readiness();
        return json(readiness, readiness.ready ? 200 : 503);
      }
      case "/metrics":
        return { status: 200, type: METRICS_TYPE, body: this.#options.metrics() };
      case "/status":
        return json(this.#options.status());
      default: {
        if (read === undefined) {
          const known = ["/livez", "/readyz", "/metrics", "/status", ...Object.keys(reads)].join(", ");
          return text(404, `not found, expected one of ${known}`);
        }
        return json(await read.read(new URLSearchParams(parameters), caller));
      }
    }
  }

  /** Makes a change: only with the token, and only with a content type that pages of other sites cannot send. */
  async #act(request: IncomingMessage): Promise<Answer> {
    const path = request.url ?? "";
    const caller = await this.#options.callers.callerOf(request);
    if (caller === undefined) return this.#unauthorized(request, path);
    const { actions = {} } = this.#options;
    const action = Object.hasOwn(actions, path) ? actions[path] : undefined;
    if (action === undefined) {
      return text(404, `there is no such action, expected one of ${Object.keys(actions).join(", ")}`);
    }
    if (!/^application\/json\b/i.test(request.headers["content-type"] ?? "")) {
      return text(415, "expected content-type: application/json");
    }
    checkPermission(caller, action.permission);
    const requestId = String(request.headers[REQUEST_HEADER] ?? randomUUID());
    if (!REQUEST_ID.test(requestId)) return text(400, `expected 8 to 64 letters and digits in ${REQUEST_HEADER}`);
    const bytesMax = isOperator(caller) ? BODY_BYTES_MAX : USERS_BODY_BYTES_MAX;
    const { bytes, isCut } = await readBody(request, bytesMax);
    if (isCut) return { ...text(413, "the body is too large"), headers: { connection: "close" } };
    let body: unknown;
    try {
      body = JSON.parse(bytes.toString("utf8"));
    } catch {
      return text(400, "the body is not JSON");
    }
    if (action.isPreview === true || action.isSignIn === true) return json(await action.run(body, caller, requestId));
    const waitMs = isOperator(caller) ? 0 : this.#ofUsers.take(caller.name);
    if (waitMs > 0) throw new Rejection("excessive", "too many changes; try again in a minute", waitMs);
    const from = caller.from ?? request.socket.remoteAddress ?? "";
    const record = { by: caller.name, via: caller.via, from, action: path };
    return json(await this.#audited(record, body, () => action.run(body, caller, requestId)));
  }

  /** @throws Rejection */
  async #audited(record: AuditRecord, body: unknown, run: () => unknown): Promise<unknown> {
    try {
      this.#options.audit.write({ ...record, asked: body });
    } catch (error) {
      throw new Rejection("unavailable", `nothing was changed: the audit log cannot be written: ${messageOf(error)}`);
    }
    try {
      const done = await run();
      this.#record({ ...record, done });
      return done;
    } catch (error) {
      this.#record({ ...record, rejected: messageOf(error) });
      throw error;
    }
  }

  /** The result is already decided, so errors of the audit log are only logged. */
  #record(record: AuditRecord): void {
    try {
      this.#options.audit.write(record);
    } catch (error) {
      this.#log.warn("audit", { error: messageOf(error) }, "cannot write the audit log");
    }
  }

  #unauthorized(request: IncomingMessage, path: string): Answer {
    this.#log.warn("token", { peer: request.socket.remoteAddress, path }, "a control request without the token");
    return { ...text(401, "the control token is missing or wrong"), headers: { "www-authenticate": "Bearer" } };
  }

  /** Any probe may ask; the reasons are only for those who may know the names of sources. */
  #bareReadiness(): Answer {
    return this.#options.readiness().ready ? text(200, "ready") : text(503, "not ready");
  }
}

const isOperator = ({ permissions }: Caller) => permissions.includes("acknowledge");

/** @throws Rejection naming what is missing */
function checkPermission({ name, role, permissions }: Caller, permission: Permission | undefined): void {
  if (permission === undefined || permissions.includes(permission)) return;
  if (name === "") throw new Rejection("unknown", "sign in to do this");
  const needed = lowestRoleWith(permission);
  throw new Rejection("forbidden", `this needs the role ${needed}; ${printableName(name)} has the role ${role}`);
}

function rejected({ kind, message, retryAfterMs }: Rejection): Answer {
  const answer = text(STATUSES[kind], message);
  return retryAfterMs === undefined
    ? answer
    : { ...answer, headers: { "retry-after": String(Math.ceil(retryAfterMs / 1_000)) } };
}

function json(value: unknown, status = 200): Answer {
  return { status, type: "application/json", body: `${JSON.stringify(value)}\n` };
}

function text(status: number, line: string): Answer {
  return { status, type: TEXT, body: `${line}\n` };
}
