import { createHash, createHmac, randomBytes } from "node:crypto";
import type { Clock, Timer } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import { type Caller, getRolePermissions, type Role, toSenderRole } from "../../core/model/people/people.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";
import type { Credential, CredentialKind, CredentialStore, Issuer } from "./credential.js";
import { maxRole } from "./roles.js";

export const LINK_LIFETIME_MS = 5 * 60_000;
export const SESSION_LIFETIME_MS = 30 * DAY_MS;
export const SESSION_IDLE_TIMEOUT_MS = 12 * HOUR_MS;
/** How often an active session's last-used time is persisted. */
const USE_STORE_INTERVAL_MS = 5 * 60_000;
/**
 * How long invalid credentials are retained, so that a retried request can still find the credential created by the
 * first attempt.
 */
const EXPIRED_RETENTION_MS = 10 * 60_000;

/** How often expiry is recorded. A credential returns only if the clock is set back within this time of its expiry. */
const EXPIRY_CHECK_INTERVAL_MS = 1_000;
/** Maximum length of a chain of sessions that were each created with a link from the previous one. */
const ISSUERS_MAX = 16;

/** The limits apply separately to operators and to other users, so users can neither evict nor block operators. */
export const LIMITS: Readonly<Record<CredentialKind, { readonly all: number; readonly each: number }>> = Object.freeze({
  link: { all: 200, each: 20 },
  session: { all: 10_000, each: 20 },
  token: { all: 1_000, each: 20 },
});

const SECRET_PATTERN = /^(?:grate_)?[A-Za-z0-9_-]{43}$/;

export interface CredentialsOptions {
  readonly store: CredentialStore;
  /** The key used to derive credential secrets. Replacing it revokes all credentials. */
  readonly key: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export type NewCredential = Omit<
  Credential,
  "hash" | "request" | "nonce" | "issuers" | "isVoid" | "createdMs" | "usedMs"
>;

/** What a new credential is derived from: the link that the request consumes, or the user who requests it. */
export interface Origin {
  readonly link?: Credential | undefined;
  readonly caller?: Pick<Caller, "name" | "via" | "credential">;
}

/**
 * Manages all sessions, tokens and links. They are held in memory so that a failing disk does not sign anyone out.
 * Changes are persisted before they take effect.
 */
export class Credentials {
  readonly #options: CredentialsOptions;
  readonly #byHash = new Map<string, Credential>();
  /** Monotonic expiry times of the credentials created by this process, which a clock change cannot postpone. */
  readonly #deadlinesMs = new Map<string, number>();
  /** Hashes of void credentials that the store does not list as void yet. */
  readonly #unsaved = new Set<string>();
  #isLoaded = false;
  #timer: Timer | undefined;

  constructor(options: CredentialsOptions) {
    this.#options = options;
    try {
      this.load();
    } catch {
      // The owner calls load() again, and reports the error.
    }
  }

  /**
   * Loads the stored credentials, unless that has already succeeded.
   * @throws if the store cannot be read
   */
  load(): void {
    if (this.#isLoaded) return;
    for (const credential of this.#options.store.load()) {
      this.#byHash.set(credential.hash, credential);
      if (hashSecret(this.#deriveSecret(credential)) !== credential.hash) this.#markVoid(credential);
    }
    this.#isLoaded = true;
  }

  /**
   * Loads the credentials, and records their expiry from now on, even if nobody tries to use them.
   * @throws if the store cannot be read
   */
  start(): void {
    this.load();
    this.stop();
    this.#recordExpiry();
    this.#timer = this.#options.clock.setTimer(() => this.start(), EXPIRY_CHECK_INTERVAL_MS);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /**
   * Creates a credential. This is idempotent: a retried request receives the same secret, even after a restart.
   * @returns the credential and its secret; the secret is not stored
   * @throws Rejection
   */
  create(
    requested: NewCredential,
    requestId: string,
    { link, caller }: Origin = {},
  ): { secret: string; credential: Credential } {
    const { kind, name, role, method } = requested;
    const issuers = link?.issuers ?? this.#listIssuers(caller);
    // A guessed request ID must not reveal a credential that was created with other rights.
    const request = hashSecret(JSON.stringify([kind, name, role, method, issuers, requestId, link?.hash]));
    const existing = [...this.#byHash.values()].find((entry) => entry.request === request);
    if (existing !== undefined) {
      if (this.#isValid(existing)) return { secret: this.#deriveSecret(existing), credential: existing };
      throw new Rejection("conflict", `the ${kind} that this request created is no longer valid; try again`);
    }
    // A concurrent request may have already used the link.
    if (link !== undefined && !this.#isValid(this.#byHash.get(link.hash) ?? link)) {
      throw new Rejection("unknown", "this link has already been used");
    }
    const nowMs = this.#options.clock.nowMs();
    this.#pruneExpired(nowMs);
    this.#enforceLimits(requested);
    const nonce = randomBytes(16).toString("base64url");
    const secret = this.#deriveSecret({ kind, nonce });
    const hash = hashSecret(secret);
    const usedMs = kind === "session" ? nowMs : 0;
    const credential = { ...requested, hash, request, nonce, issuers, createdMs: nowMs, usedMs };
    this.#save(link === undefined ? [credential] : [credential, { ...toVoid(link, nowMs), title: requestId }]);
    this.#deadlinesMs.set(hash, this.#options.clock.monotonicMs() + requested.expiresMs - nowMs);
    return { secret, credential };
  }

  /** Finds a credential by its secret. Returns undefined if it is unknown, expired or revoked. */
  find(kind: "session" | "token", secret: string): Credential | undefined {
    const credential = SECRET_PATTERN.test(secret) ? this.#byHash.get(hashSecret(secret)) : undefined;
    return credential?.kind === kind && this.#isValid(credential) ? credential : undefined;
  }

  /** Finds a sign-in link that is either still valid or was consumed by the request with the given ID. */
  findLink(secret: string, requestId: string): Credential | undefined {
    const credential = SECRET_PATTERN.test(secret) ? this.#byHash.get(hashSecret(secret)) : undefined;
    return credential?.kind === "link" &&
      (this.#isValid(credential) || (requestId !== "" && credential.title === requestId))
      ? credential
      : undefined;
  }

  /** Lists the valid credentials of the given kind, newest first. */
  list(kind: CredentialKind): Credential[] {
    return [...this.#byHash.values()].filter((entry) => entry.kind === kind && this.#isValid(entry)).reverse();
  }

  /** Finds a credential by its ID, including one that recently expired or was revoked. */
  findById(kind: CredentialKind, id: string): Credential | undefined {
    return [...this.#byHash.values()].find((entry) => entry.kind === kind && getCredentialId(entry) === id);
  }

  /** Records a use of the credential, along with its owner's current role. */
  use({ hash }: Credential, lastRole: Role): void {
    const usedMs = this.#options.clock.nowMs();
    const credential = this.#byHash.get(hash);
    // The credential may have been revoked since it was looked up.
    if (credential === undefined || !this.#isValid(credential)) return;
    if (usedMs - credential.usedMs < USE_STORE_INTERVAL_MS && lastRole === credential.lastRole) return;
    const used = { ...credential, usedMs, lastRole };
    // The in-memory update takes effect even if the disk is full.
    this.#byHash.set(hash, used);
    try {
      this.#options.store.save([used]);
    } catch (error) {
      this.#options.logger.warn({ error: getErrorMessage(error) }, "cannot save the last-used times of sessions");
    }
  }

  /**
   * Exempts a session from the idle timeout, in place of any other session of its owner.
   * @throws Rejection if the change cannot be stored
   */
  keep(session: Credential): void {
    const others = this.list("session").filter(
      ({ name, hash, isKept }) => isKept && name === session.name && hash !== session.hash,
    );
    this.#save([...others.map((entry) => ({ ...entry, isKept: false })), { ...session, isKept: true }]);
  }

  /**
   * Revokes credentials immediately, but not those derived from them: a script's token must survive a sign-out.
   * @throws Rejection if the change cannot be stored
   */
  revoke(credentials: readonly Credential[]): void {
    const nowMs = this.#options.clock.nowMs();
    this.#save(credentials.map((entry) => toVoid(entry, nowMs)));
  }

  /**
   * Revokes the matching credentials and everything derived from a match, even if the match itself is long gone.
   * @returns the credentials that were valid until now
   * @throws Rejection if the change cannot be stored
   */
  revokeWithDerived(isMatch: (issuer: Issuer) => boolean): Credential[] {
    // A credential that has not been loaded would become valid later.
    this.#writeToStore(() => this.load());
    const matches = [...this.#byHash.values()].filter(
      (entry) => this.#isValid(entry) && [...entry.issuers, toIssuer(entry)].some(isMatch),
    );
    this.revoke(matches);
    return matches;
  }

  /** Returns the issuers of a credential that the caller creates. The control token is not an issuer, but the key. */
  #listIssuers(caller: Origin["caller"]): readonly Issuer[] {
    if (caller === undefined || caller.via === "shell") return [];
    if (caller.credential === undefined) return [{ name: caller.name, id: "" }];
    const session = this.findById("session", caller.credential);
    // The session may have been revoked while the request was waiting.
    if (session === undefined || !this.#isValid(session)) throw new Rejection("unknown", "sign in to do this");
    if (session.issuers.length >= ISSUERS_MAX) {
      throw new Rejection("forbidden", "this session is derived from too many others; sign in with: grate sign-in");
    }
    return [...session.issuers, toIssuer(session)];
  }

  #deriveSecret({ kind, nonce }: Pick<Credential, "kind" | "nonce">): string {
    const random = createHmac("sha256", this.#options.key).update(`${kind} ${nonce}`).digest("base64url");
    return kind === "token" ? `grate_${random}` : random;
  }

  /** Checks a stored credential, and marks it as void if it has expired. */
  #isValid(credential: Credential): boolean {
    if (credential.isVoid) return false;
    const { clock } = this.#options;
    const deadlineMs = this.#deadlinesMs.get(credential.hash) ?? Number.POSITIVE_INFINITY;
    if (clock.nowMs() < getExpiryMs(credential) && clock.monotonicMs() < deadlineMs) return true;
    this.#markVoid(credential);
    return false;
  }

  #markVoid(credential: Credential): void {
    if (credential.isVoid) return;
    this.#byHash.set(credential.hash, toVoid(credential, this.#options.clock.nowMs()));
    this.#unsaved.add(credential.hash);
  }

  #recordExpiry(): void {
    for (const credential of this.#byHash.values()) this.#isValid(credential);
    if (this.#unsaved.size === 0) return;
    try {
      this.#options.store.save([...this.#unsaved].flatMap((hash) => this.#byHash.get(hash) ?? []));
      this.#unsaved.clear();
    } catch {
      // They are void in memory, and the next check tries again.
    }
  }

  #pruneExpired(nowMs: number): void {
    const old = [...this.#byHash.values()].filter((entry) => getExpiryMs(entry) < nowMs - EXPIRED_RETENTION_MS);
    if (old.length === 0) return;
    const hashes = old.map(({ hash }) => hash);
    this.#writeToStore(() => this.#options.store.delete(hashes));
    for (const hash of hashes) {
      this.#byHash.delete(hash);
      this.#deadlinesMs.delete(hash);
    }
  }

  /**
   * Enforces the credential limits. When a limit is reached, the least recently used session or link is evicted. Tokens
   * are never evicted, because scripts may still need them. Sessions and links with a higher role do not count, so a
   * weaker way of signing in cannot evict them.
   * @throws Rejection
   */
  #enforceLimits({ kind, name, lastRole }: NewCredential): void {
    const all = this.list(kind)
      .filter((entry) => toSenderRole(entry.lastRole) === toSenderRole(lastRole))
      .filter((entry) => kind === "token" || maxRole(entry.lastRole, lastRole) === lastRole);
    const own = all.filter((entry) => entry.name === name);
    const limit = LIMITS[kind];
    const full = own.length >= limit.each ? own : all.length >= limit.all ? all : [];
    if (full.length === 0) return;
    if (kind === "token") {
      throw new Rejection(
        "conflict",
        `there are already ${full.length} tokens${full === own ? ` for ${name}` : ""}; revoke one first`,
      );
    }
    // A kept device is rarely used, but must work when it is needed.
    const getLastActiveMs = (entry: Credential) =>
      isKeptSession(entry) ? entry.expiresMs : Math.max(entry.usedMs, entry.createdMs);
    this.revoke([full.reduce((oldest, entry) => (getLastActiveMs(entry) <= getLastActiveMs(oldest) ? entry : oldest))]);
  }

  #save(credentials: readonly Credential[]): void {
    this.#writeToStore(() => this.#options.store.save(credentials));
    for (const entry of credentials) this.#byHash.set(entry.hash, entry);
  }

  #writeToStore(change: () => void): void {
    try {
      change();
    } catch (error) {
      throw new Rejection("unavailable", `nothing was changed: ${getErrorMessage(error)}`);
    }
  }
}

/** Returns an ID that identifies a credential but cannot be used to authenticate. */
export function getCredentialId({ hash }: Credential): string {
  return hash.slice(0, 16);
}

function toIssuer(credential: Credential): Issuer {
  return { name: credential.name, id: getCredentialId(credential) };
}

/** Returns the void form of a credential. The time only determines when its record is deleted. */
function toVoid(credential: Credential, nowMs: number): Credential {
  return { ...credential, isVoid: true, expiresMs: Math.min(nowMs, credential.expiresMs) };
}

/** Whether a session is exempt from the idle timeout. The exemption lapses with the operator's role. */
export function isKeptSession({ isKept = false, lastRole }: Credential): boolean {
  return isKept && getRolePermissions(lastRole).includes("acknowledge");
}

function getExpiryMs(credential: Credential): number {
  const { kind, usedMs, expiresMs } = credential;
  const hasIdleTimeout = kind === "session" && !isKeptSession(credential);
  return hasIdleTimeout ? Math.min(expiresMs, usedMs + SESSION_IDLE_TIMEOUT_MS) : expiresMs;
}

function hashSecret(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
