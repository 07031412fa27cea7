import { randomUUID } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Clock } from "../../../core/base/clock.js";
import type { Component } from "../../../core/base/component.js";
import { getErrorMessage } from "../../../core/base/errors.js";
import { FairLimit } from "../../../core/base/fair-limit.js";
import { createRateLimitedLog, type Logger, type RateLimitedLog } from "../../../core/base/log.js";
import { printableName } from "../../../core/base/printable.js";
import { RateLimit, takeAll } from "../../../core/base/rate-limit.js";
import { createQueueFullRejection, Rejection, type RejectionKind } from "../../../core/base/rejection.js";
import type { Actions, Reads } from "../../../core/control-port/handlers.js";
import {
  type Caller,
  canSeePrivateData,
  getRequiredRole,
  type Permission,
  toSenderRole,
} from "../../../core/model/people/people.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { Address } from "../../../core/net/address.js";
import { isCrossSiteRequest } from "../../../core/net/browser-guard.js";
import { type ClientSlot, toAnonymousSender } from "../../../core/net/client-limit.js";
import type { Outcome } from "../../../core/net/counters.js";
import { readBody } from "../../../core/net/outgoing.js";
import { isAuthenticated, TcpServer } from "../../../core/net/tcp-server.js";
import type { TlsAcceptor } from "../../../core/net/tls-acceptor.js";
import type { AuditLog, AuditRecord } from "../../people/audit-log.js";
import type { Callers } from "../../people/callers.js";
import { RefusalLog } from "../../people/refusal-log.js";
import { CONTENT_TYPE as METRICS_TYPE } from "./prometheus.js";
import { type Readiness, toPublicReadiness } from "./readiness.js";

/** Maximum number of TCP connections, more than all request slots of a viewer on another machine. */
export const CONNECTIONS_MAX = 256;
/** Time limit for both the request headers and the whole request. */
export const REQUEST_MS_MAX = 10_000;
/**
 * Interval between checks for slow requests. Checks wake an otherwise idle process, so they are infrequent. A slow
 * client is dropped within twice the time limit.
 */
const CONNECTIONS_CHECK_MS = REQUEST_MS_MAX;
/** Maximum size of a request body, enough for a list of several thousand host names. */
export const BODY_BYTES_MAX = 256 * 1_024;
/**
 * Maximum size of a request body from a non-operator, who can change only their own sessions and tokens. Every request
 * is written to the audit log, which must not fill the disk.
 */
export const USER_BODY_BYTES_MAX = 4 * 1_024;
export const USER_CHANGES_PER_MINUTE = 30;
export const USER_CHANGES_PER_DAY = 300;
/**
 * The only paths that are served over plain TCP. A token that Prometheus sends to the port may reach another user who
 * listens there while the collector is stopped, so it must not be usable for anything else.
 */
const PLAIN_TCP_PATHS: readonly string[] = ["/livez", "/readyz", "/metrics"];
/** Limits for reads. A read goes on when its client disconnects, so the viewer's own limits do not bound them. */
export const CONCURRENT_READS_MAX = 8;
export const WAITING_READS_MAX = 64;
const TEXT_CONTENT_TYPE = "text/plain; charset=utf-8";

export interface ControlOptions {
  readonly address: Address;
  /** Accepts TLS connections from remote clients. */
  readonly tls?: TlsAcceptor | undefined;
  readonly callers: Pick<Callers, "authenticate">;
  readonly readiness: () => Readiness;
  /** Returns the metrics in Prometheus's text format. */
  readonly metrics: () => string;
  /** Returns what the caller may see of the status, as a JSON-serialisable value. */
  readonly status: (caller: Caller) => unknown;
  /** Additional GET endpoints, keyed by path. */
  readonly reads?: Reads | undefined;
  /** Handlers for POST requests with a JSON body, keyed by path. */
  readonly actions?: Actions;
  readonly audit: Pick<AuditLog, "write">;
  readonly clock: Clock;
  readonly logger: Logger;
}

const STATUS_BY_REJECTION: Readonly<Record<RejectionKind, number>> = Object.freeze({
  invalid: 400,
  unknown: 401,
  forbidden: 403,
  conflict: 409,
  unconfirmed: 422,
  excessive: 429,
  unavailable: 503,
});

/** Header that carries the request ID, which the client chooses and reuses when it retries. */
const REQUEST_ID_HEADER = "x-grate-request";
const REQUEST_ID_PATTERN = /^[A-Za-z0-9_-]{8,64}$/;

interface Reply {
  readonly status: number;
  readonly type: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Serves the control port: health checks for supervisors, metrics for Prometheus, status for CLI commands, and write
 * operations. Everything except the basic health checks requires a token, even on loopback, because a machine may have
 * several users and web pages can make browsers send requests.
 */
export class ControlServer implements Component {
  readonly #options: ControlOptions;
  readonly #port: TcpServer;
  /** The HTTP server, which receives its connections from the TCP server. */
  readonly #http: Server;
  readonly #slots = new WeakMap<Socket, Pick<ClientSlot, "isIdle">>();
  readonly #log: RateLimitedLog;
  readonly #userRateLimits: readonly RateLimit[];
  readonly #refusals: RefusalLog;
  readonly #readSlots = new FairLimit({
    concurrency: CONCURRENT_READS_MAX,
    waitingMax: WAITING_READS_MAX,
    tooMany: createQueueFullRejection,
  });
  #isChecking = false;

  constructor(options: ControlOptions) {
    const { address, tls, clock, logger } = options;
    this.#options = options;
    this.#userRateLimits = [
      new RateLimit({ countMax: USER_CHANGES_PER_MINUTE, windowMs: 60_000, clock }),
      new RateLimit({ countMax: USER_CHANGES_PER_DAY, windowMs: DAY_MS, clock }),
    ];
    this.#refusals = new RefusalLog(options.audit, clock);
    this.#log = createRateLimitedLog(logger, clock);
    this.#port = new TcpServer({
      name: "control",
      address,
      tls: () => tls,
      clientsMax: CONNECTIONS_MAX,
      clock,
      logger,
      serveClient: (socket, slot) => this.#serveClient(socket, slot),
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
    // Start the check for slow requests, which Node.js normally starts only when the server itself listens.
    if (!this.#isChecking) this.#http.emit("listening");
    this.#isChecking = true;
    await this.#port.start();
  }

  async stop(): Promise<void> {
    this.#http.close();
    await this.#port.stop();
  }

  #serveClient(socket: Socket, slot: Pick<ClientSlot, "isIdle">): Promise<Outcome> {
    slot.isIdle = true;
    this.#slots.set(socket, slot);
    this.#http.emit("connection", socket);
    return new Promise((resolve) => socket.once("close", () => resolve("answered")));
  }

  #setIdle({ socket }: IncomingMessage, isIdle: boolean): void {
    const slot = this.#slots.get(socket);
    if (slot !== undefined) slot.isIdle = isIdle;
  }

  /** Identifies the caller. Only a valid token protects a connection from eviction, so others cannot fill the port. */
  async #authenticate(request: IncomingMessage): Promise<Caller | undefined> {
    const caller = await this.#options.callers.authenticate(request);
    if (caller !== undefined) this.#setIdle(request, false);
    return caller;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.once("close", () => this.#setIdle(request, true));
    let reply: Reply;
    try {
      if (isCrossSiteRequest(request.headers["sec-fetch-site"]))
        reply = createTextReply(403, "cross-site requests are not allowed");
      else if (!this.#isAllowedOnTransport(request))
        reply = createTextReply(
          403,
          `only ${PLAIN_TCP_PATHS.join(", ")} are served over plain TCP; use grate's commands or the viewer's HTTP API`,
        );
      else reply = request.method === "POST" ? await this.#handlePost(request) : await this.#handleGet(request);
    } catch (error) {
      if (error instanceof Rejection) {
        if (error.kind === "forbidden") this.#log.warn("forbidden", { url: request.url }, error.message);
        reply = toRejectionReply(error);
      } else {
        this.#options.logger.error({ url: request.url, error: getErrorMessage(error) }, "a control request failed");
        reply = createTextReply(500, "internal error");
      }
    }
    // Discard the rest of the body.
    request.resume();
    response.writeHead(reply.status, {
      "content-type": reply.type,
      "content-length": Buffer.byteLength(reply.body),
      "cache-control": "no-store",
      "x-content-type-options": "nosniff",
      ...reply.headers,
    });
    response.end(request.method === "HEAD" ? undefined : reply.body);
  }

  #isAllowedOnTransport({ socket, url = "" }: IncomingMessage): boolean {
    if (isAuthenticated(socket)) return true;
    return PLAIN_TCP_PATHS.includes(url.split("?", 1)[0] ?? "");
  }

  async #handleGet(request: IncomingMessage): Promise<Reply> {
    const [path = "", parameters] = (request.url ?? "").split("?", 2);
    if (request.method !== "GET" && request.method !== "HEAD") {
      return { ...createTextReply(405, "expected GET, HEAD or POST"), headers: { allow: "GET, HEAD, POST" } };
    }
    if (path === "/livez") return createTextReply(200, "ok");
    if (path === "/readyz" && request.headers.authorization === undefined) return this.#getBasicReadiness();
    const caller = await this.#authenticate(request);
    if (caller === undefined) return this.#rejectUnauthorized(request, path);
    const { reads = {} } = this.#options;
    const read = Object.hasOwn(reads, path) ? reads[path] : undefined;
    this.#checkPermission(createRecord(request, caller, path), caller, read === undefined ? "read" : read.permission);
    switch (path) {
      case "/readyz": {
        const readiness = this.#options.readiness();
        return createJsonReply(
          canSeePrivateData(caller) ? readiness : toPublicReadiness(readiness),
          readiness.ready ? 200 : 503,
        );
      }
      case "/metrics":
        return { status: 200, type: METRICS_TYPE, body: this.#options.metrics() };
      case "/status":
        return createJsonReply(this.#options.status(caller));
      default: {
        if (read === undefined) {
          const knownPaths = ["/livez", "/readyz", "/metrics", "/status", ...Object.keys(reads)].join(", ");
          return createTextReply(404, `not found, expected one of ${knownPaths}`);
        }
        const respond = async () => createJsonReply(await read.read(new URLSearchParams(parameters), caller));
        // The viewer needs /me to find out a sender's role, so that read must not wait behind the others.
        return read.permission === undefined ? respond() : this.#runInSlot(request, caller, respond);
      }
    }
  }

  /** Runs a read in a slot of the caller's role, and in its own turn of the event loop. */
  #runInSlot(request: IncomingMessage, { role, name, from }: Caller, respond: () => Promise<Reply>): Promise<Reply> {
    const sender = role === "anonymous" ? toAnonymousSender(from) : { role: toSenderRole(role), key: name };
    return this.#readSlots.run(sender, async () => {
      await nextTurn();
      return request.socket.destroyed ? createTextReply(503, "the client has disconnected") : respond();
    });
  }

  /**
   * Checks that the caller has a permission, and records a refusal in the audit log.
   * @throws Rejection that names the missing permission
   */
  #checkPermission(record: AuditRecord, { name, role, permissions }: Caller, permission: Permission | undefined): void {
    if (permission === undefined || permissions.includes(permission)) return;
    const reason = `this action requires the role ${getRequiredRole(permission)}; ${printableName(name)} has the role ${role}`;
    const rejection = name === "" ? new Rejection("unknown", "sign in to do this") : new Rejection("forbidden", reason);
    this.#refusals.write(record, rejection.message);
    throw rejection;
  }

  /**
   * Handles a POST request. Requires a token, and a content type that browsers do not allow cross-site pages to send.
   */
  async #handlePost(request: IncomingMessage): Promise<Reply> {
    const path = request.url ?? "";
    const caller = await this.#authenticate(request);
    if (caller === undefined) return this.#rejectUnauthorized(request, path);
    const { actions = {} } = this.#options;
    const action = Object.hasOwn(actions, path) ? actions[path] : undefined;
    if (action === undefined) {
      return createTextReply(404, `unknown action, expected one of ${Object.keys(actions).join(", ")}`);
    }
    if (!/^application\/json\b/i.test(request.headers["content-type"] ?? "")) {
      return createTextReply(415, "expected content-type: application/json");
    }
    const record = createRecord(request, caller, path);
    this.#checkPermission(record, caller, action.permission);
    const requestId = String(request.headers[REQUEST_ID_HEADER] ?? randomUUID());
    if (!REQUEST_ID_PATTERN.test(requestId))
      return createTextReply(400, `expected 8 to 64 letters and digits in ${REQUEST_ID_HEADER}`);
    const bytesMax = isOperator(caller) ? BODY_BYTES_MAX : USER_BODY_BYTES_MAX;
    const { bytes, isCut } = await readBody(request, bytesMax);
    if (isCut) return { ...createTextReply(413, "the request body is too large"), headers: { connection: "close" } };
    let body: unknown;
    try {
      body = JSON.parse(bytes.toString("utf8"));
    } catch {
      return createTextReply(400, "the request body is not valid JSON");
    }
    const run = () => action.run(body, caller, requestId);
    if (action.isPreview === true || action.isSignIn === true)
      return createJsonReply(await this.#runUnaudited(record, run));
    const waitMs = isOperator(caller) ? 0 : takeAll(this.#userRateLimits.map((limit) => [limit, caller.name]));
    if (waitMs > 0)
      throw new Rejection("excessive", `too many changes; try again in ${Math.ceil(waitMs / 60_000)} min`, waitMs);
    return createJsonReply(await this.#runAudited(record, body, run));
  }

  /**
   * Runs an action that appears in the audit log only if it is refused for lack of permission.
   * @throws Rejection
   */
  async #runUnaudited(record: AuditRecord, run: () => unknown): Promise<unknown> {
    try {
      return await run();
    } catch (error) {
      if (error instanceof Rejection && error.kind === "forbidden") this.#refusals.write(record, error.message);
      throw error;
    }
  }

  /**
   * Runs an action, writing to the audit log before and after it.
   * @throws Rejection
   */
  async #runAudited(record: AuditRecord, body: unknown, run: () => unknown): Promise<unknown> {
    try {
      this.#options.audit.write({ ...record, asked: body });
    } catch (error) {
      throw new Rejection(
        "unavailable",
        `nothing was changed: the audit log cannot be written: ${getErrorMessage(error)}`,
      );
    }
    try {
      const done = await run();
      this.#auditResult({ ...record, done });
      return done;
    } catch (error) {
      this.#auditResult({ ...record, rejected: getErrorMessage(error) });
      throw error;
    }
  }

  /** Writes a result to the audit log. The outcome is already decided, so write errors are only logged. */
  #auditResult(record: AuditRecord): void {
    try {
      this.#options.audit.write(record);
    } catch (error) {
      this.#log.warn("audit", { error: getErrorMessage(error) }, "cannot write the audit log");
    }
  }

  #rejectUnauthorized(request: IncomingMessage, path: string): Reply {
    this.#log.warn(
      "token",
      { peer: request.socket.remoteAddress, path },
      "received a control request without a valid token",
    );
    return {
      ...createTextReply(401, "the control token is missing or invalid"),
      headers: { "www-authenticate": "Bearer" },
    };
  }

  /** Reports readiness to unauthenticated probes. The reasons are omitted, because they reveal the names of sources. */
  #getBasicReadiness(): Reply {
    return this.#options.readiness().ready ? createTextReply(200, "ready") : createTextReply(503, "not ready");
  }
}

const isOperator = ({ permissions }: Caller) => permissions.includes("acknowledge");

/** Maximum length of a path in the audit log. Only unknown paths are longer. */
const PATH_CHARS_MAX = 100;

function createRecord({ socket }: IncomingMessage, { role, name, via, from }: Caller, path: string): AuditRecord {
  return { role, by: name, via, from: from ?? socket.remoteAddress ?? "", action: path.slice(0, PATH_CHARS_MAX) };
}

function toRejectionReply({ kind, message, retryAfterMs }: Rejection): Reply {
  const reply = createTextReply(STATUS_BY_REJECTION[kind], message);
  return retryAfterMs === undefined
    ? reply
    : { ...reply, headers: { "retry-after": String(Math.ceil(retryAfterMs / 1_000)) } };
}

function createJsonReply(value: unknown, status = 200): Reply {
  return { status, type: "application/json", body: `${JSON.stringify(value)}\n` };
}

function createTextReply(status: number, line: string): Reply {
  return { status, type: TEXT_CONTENT_TYPE, body: `${line}\n` };
}
