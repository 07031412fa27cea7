import { createHash } from "node:crypto";
import type { FastifyRequest } from "fastify";
import { type Clock, type Timer, withDeadline } from "../../core/base/clock.js";
import { FairLimit } from "../../core/base/fair-limit.js";
import { setAndEvictOldest } from "../../core/base/maps.js";
import { type Me, meSchema } from "../../core/control-port/people-response.js";
import { toSenderRole } from "../../core/model/people/people.js";
import { isLoopback } from "../../core/net/access-list.js";
import { isLocalOrigin } from "../../core/net/browser-guard.js";
import { CollectorUnreachable, MalformedResponse } from "../client/client.js";
import { type ControlPort, RESPONSE_TIMEOUT_MS } from "../client/control-client.js";
import { createQueueFullProblem, HttpProblem } from "./problem.js";
import { setSender } from "./senders.js";
import { readSession } from "./session.js";

/**
 * How long an identity is cached. Users keep read access for up to this long after their session ends or their role is
 * revoked.
 */
export const CACHE_TTL_MS = 10_000;
/** How long users stay signed in while the collector is not responding. */
export const OUTAGE_GRACE_MS = 10 * 60_000;
/** How long to wait for a refresh before falling back to the previous response, if there is one. */
const REFRESH_TIMEOUT_MS = 2_000;
/**
 * Maximum number of cache entries for users, tokens and browsers with a stale cookie, per role. The oldest entries are
 * evicted first.
 */
const CACHE_ENTRIES_MAX = 4_096;
export const CONCURRENT_LOOKUPS_MAX = 8;
/**
 * Maximum number of queued lookups per person. Unknown credentials count as one person, whose queue exceeds what all
 * connections can hold, because any of them may turn out to be an operator's.
 */
export const WAITING_LOOKUPS_MAX = 16_384;

/** The headers that the site's proxy uses to identify the user. */
export interface ProxyHeaders {
  readonly user: string;
  readonly groups?: string | undefined;
}

type Headers = Readonly<Record<string, string>>;

interface Identity {
  readonly me: Me;
  /** Monotonic time at which the collector responded, in ms. */
  readonly respondedMs: number;
}

interface CacheEntry {
  /** Monotonic time at which the request was sent to the collector, in ms. */
  readonly requestedMs: number;
  readonly identity: Promise<Identity>;
}

/** The viewer's own authentication settings. The collector's settings take precedence. */
export interface AuthSettings {
  /** Absent if users do not sign in through a proxy. */
  readonly proxy?: ProxyHeaders | undefined;
  /** Whether anonymous users have read access. Used only while the viewer has no control port token. */
  readonly access?: { readonly anonymous: "read" | "none" };
}

export interface VisitorsOptions {
  readonly control: ControlPort;
  readonly clock: Clock;
  readonly people?: AuthSettings | undefined;
}

/**
 * Identifies the sender of a request by forwarding the credentials to the collector and briefly caching the response.
 * The viewer makes no access decisions itself.
 */
export class Visitors {
  readonly #control: ControlPort;
  readonly #clock: Clock;
  readonly #authSettings: AuthSettings;
  /** Cache entries keyed by getCacheKey(), newest last. Made-up credentials can evict only anonymous entries. */
  readonly #caches = {
    anonymous: new Map<string, CacheEntry>(),
    user: new Map<string, CacheEntry>(),
    operator: new Map<string, CacheEntry>(),
  };
  readonly #slots = new FairLimit({
    concurrency: CONCURRENT_LOOKUPS_MAX,
    waitingMax: WAITING_LOOKUPS_MAX,
    tooMany: createQueueFullProblem,
  });

  constructor({ control, clock, people = {} }: VisitorsOptions) {
    this.#control = control;
    this.#clock = clock;
    this.#authSettings = people;
  }

  /** Returns a control port client that acts on behalf of the request's sender. */
  control(request: FastifyRequest): ControlPort {
    return this.#control.withHeaders({ ...this.#getCredentials(request), ...getClientHeaders(request) });
  }

  /**
   * Returns the identity and permissions of the sender.
   * @throws CollectorUnreachable, CollectorRejected, MalformedResponse, HttpProblem
   */
  async me(request: FastifyRequest): Promise<Me> {
    const { me } = await this.#identify(request, this.#getCredentials(request)).identity;
    setSender(request, me);
    return me;
  }

  /**
   * Checks that the sender has read permission.
   * @throws HttpProblem if the sender lacks it
   */
  async requireReadAccess(request: FastifyRequest): Promise<void> {
    const { name, permissions } = await this.me(request);
    if (permissions.includes("read")) return;
    throw name === ""
      ? new HttpProblem(401, "sign in to see this")
      : new HttpProblem(403, "you do not have permission to view this");
  }

  /**
   * Watches the sender's session, and returns a function that stops watching.
   * @param onEnd called within CACHE_TTL_MS after the user is signed out or loses read permission
   */
  watch(request: FastifyRequest, onEnd: () => void): () => void {
    const credentials = this.#getCredentials(request);
    let name: string | undefined;
    let timer: Timer | undefined;
    let isStopped = false;
    const check = async () => {
      const { requestedMs, identity } = this.#identify(request, credentials);
      const me = await identity.then(
        (result) => result.me,
        () => undefined,
      );
      if (isStopped) return;
      name ??= me?.name;
      if (me === undefined || me.name !== name || !me.permissions.includes("read")) onEnd();
      else timer = this.#clock.setTimer(check, Math.max(0, requestedMs + CACHE_TTL_MS - this.#clock.monotonicMs()));
    };
    void check();
    return () => {
      isStopped = true;
      timer?.cancel();
    };
  }

  /**
   * Discards the cached identities of signed-in users, after a change that may have revoked their credentials.
   * @param includesOperators false if the change was made by a user, who cannot revoke an operator's credentials
   */
  forgetIdentities(includesOperators: boolean): void {
    this.#caches.user.clear();
    if (includesOperators) this.#caches.operator.clear();
  }

  /** Discards the cached identity of the sender, who has signed out. */
  forgetSender(request: FastifyRequest): void {
    const key = getCacheKey(request, this.#getCredentials(request));
    this.#caches.user.delete(key);
    this.#caches.operator.delete(key);
  }

  #identify(request: FastifyRequest, credentials: Headers): CacheEntry {
    const key = getCacheKey(request, credentials);
    const requestedMs = this.#clock.monotonicMs();
    const previous = this.#caches.operator.get(key) ?? this.#caches.user.get(key) ?? this.#caches.anonymous.get(key);
    if (previous !== undefined && requestedMs - previous.requestedMs < CACHE_TTL_MS) return previous;
    const entry = { requestedMs, identity: this.#lookUp(request, credentials, previous) };
    const caches = Object.values(this.#caches);
    const cache = caches.find((candidate) => candidate.has(key)) ?? this.#caches.anonymous;
    setAndEvictOldest(cache, key, entry, CACHE_ENTRIES_MAX);
    const remove = () => {
      for (const candidate of caches) candidate.delete(key);
    };
    const fileByRole = ({ me }: Identity) => {
      remove();
      setAndEvictOldest(this.#caches[toSenderRole(me.role)], key, entry, CACHE_ENTRIES_MAX);
    };
    // Failures are not cached, because the collector may have only just started.
    entry.identity.then(fileByRole, remove);
    return entry;
  }

  async #lookUp(request: FastifyRequest, credentials: Headers, previous: CacheEntry | undefined): Promise<Identity> {
    const last = await previous?.identity.catch(() => undefined);
    const port = this.#control.withHeaders({ ...credentials, ...getClientHeaders(request) });
    const isAnonymous = Object.keys(credentials).length === 0;
    const sender = { role: toSenderRole(last?.me.role ?? "anonymous"), key: last?.me.name ?? "" };
    let hasWaited = false;
    const fetchIdentity = async (): Promise<Identity> => {
      // Only open connections keep their place in the queue, which limits how long a flood can make it.
      if (hasWaited && !isAnonymous && sender.role === "anonymous" && request.socket.destroyed)
        throw new HttpProblem(503, "the viewer is busy, try again later", { "retry-after": "1" });
      const signal = new AbortController().signal;
      const me = (await port.read("/me", {}, meSchema, signal)) ?? this.#createAnonymousUser();
      return { me, respondedMs: this.#clock.monotonicMs() };
    };
    const createTimeoutError = () => new CollectorUnreachable("timed out waiting for the collector to identify you");
    const timeoutMs = last === undefined ? RESPONSE_TIMEOUT_MS : REFRESH_TIMEOUT_MS;
    try {
      const response = this.#slots.run(sender, fetchIdentity);
      hasWaited = true;
      return await withDeadline(this.#clock, response, timeoutMs, createTimeoutError);
    } catch (error) {
      if (!(error instanceof CollectorUnreachable || error instanceof MalformedResponse)) throw error;
      if (last !== undefined && (isAnonymous || this.#clock.monotonicMs() - last.respondedMs < OUTAGE_GRACE_MS))
        return last;
      if (isAnonymous) throw error;
      return this.#identify(request, {}).identity;
    }
  }

  #createAnonymousUser(): Me {
    const permissions: Me["permissions"] = this.#authSettings.access?.anonymous === "none" ? [] : ["read"];
    return { name: "", role: "anonymous", via: "anonymous", permissions, jobs: "none", signInMethods: [] };
  }

  /** Extracts the credentials that the browser or script sent; they are empty for users who are not signed in. */
  #getCredentials({ headers, socket }: FastifyRequest): Headers {
    const session = readSession(headers, socket.localPort);
    const token = /^Bearer +(grate_[\w-]{1,200})$/i.exec(headers.authorization ?? "")?.[1];
    return {
      ...(session !== undefined && { "x-grate-session": session }),
      ...(token !== undefined && { "x-grate-token": token }),
      ...this.#getProxyCredentials(headers),
    };
  }

  #getProxyCredentials(headers: FastifyRequest["headers"]): Headers {
    const { user = "", groups = "" } = this.#authSettings.proxy ?? {};
    const name = headers[user.toLowerCase()];
    const groupNames = headers[groups.toLowerCase()];
    if (name === undefined) return {};
    return {
      "x-grate-proxy": encodeHeader(headers["x-grate-proxy"]),
      "x-grate-proxy-user": encodeHeader(name),
      ...(groupNames !== undefined && { "x-grate-proxy-groups": encodeHeader(groupNames) }),
    };
  }
}

function getClientHeaders(request: FastifyRequest): Headers {
  return { "x-grate-client": encodeURIComponent(request.ip), "x-grate-origin": encodeHeader(getOrigin(request)) };
}

/**
 * Returns the origin as the browser sees it, such as "https://grate.example.org". Scripts can send arbitrary Origin and
 * X-Forwarded-Host headers, so Origin is trusted only on routes that check it against the host, and X-Forwarded-Host is
 * never trusted.
 */
function getOrigin({ headers, protocol, routeOptions }: FastifyRequest): string {
  const checked = routeOptions.config.isChange === true ? headers.origin : undefined;
  return checked ?? `${protocol}://${headers.host}`;
}

/**
 * Builds the cache key for a request. Anonymous users share one entry for local requests and another for remote
 * requests.
 */
function getCacheKey(request: FastifyRequest, credentials: Headers): string {
  const text = JSON.stringify([isLoopback(request.ip) && isLocalOrigin(getOrigin(request)), credentials]);
  return createHash("sha256").update(text).digest("base64url");
}

/** Percent-encodes a header value. Node reads the bytes of a header as Latin-1, but proxies write UTF-8. */
function encodeHeader(value: string | readonly string[] = ""): string {
  return encodeURIComponent(Buffer.from(String(value), "latin1").toString("utf8"));
}
