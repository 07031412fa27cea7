/**
 * All sessions, tokens and links. They are kept in memory, so that a failing disk signs nobody out; changes are stored
 * before they count.
 */
import { createHash, createHmac } from "node:crypto";
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import type { Logger } from "../../core/base/log.js";
import { Rejection } from "../../core/base/rejection.js";
import type { Role } from "../../core/model/people/people.js";
import { DAY_MS, HOUR_MS } from "../../core/model/util/duration.js";
import type { Credential, CredentialKind, CredentialStore } from "./credential.js";

export const LINK_MS = 5 * 60_000;
export const SESSION_MS = 30 * DAY_MS;
export const SESSION_IDLE_MS = 12 * HOUR_MS;
/** A session in use is stored this often. */
const USED_EVERY_MS = 5 * 60_000;
/** Meanwhile a repeated request finds what the first one created, even if it has ended. */
const KEEP_ENDED_MS = 10 * 60_000;

export const LIMITS: Readonly<Record<CredentialKind, { readonly all: number; readonly each: number }>> = Object.freeze({
  link: { all: 200, each: 20 },
  session: { all: 10_000, each: 20 },
  token: { all: 200, each: 20 },
});

const SECRET = /^(?:grate_)?[A-Za-z0-9_-]{43}$/;

export interface CredentialsOptions {
  readonly store: CredentialStore;
  /** Secrets are derived from it. */
  readonly key: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

export type NewCredential = Omit<Credential, "hash" | "createdMs" | "usedMs">;

export class Credentials {
  readonly #options: CredentialsOptions;
  readonly #byHash = new Map<string, Credential>();

  constructor(options: CredentialsOptions) {
    this.#options = options;
    try {
      for (const credential of options.store.load()) this.#byHash.set(credential.hash, credential);
    } catch (error) {
      options.logger.error(
        { error: messageOf(error) },
        "sessions and tokens cannot be read; people must sign in again",
      );
    }
  }

  /**
   * A repeated request gets the same secret and creates nothing more, even after a restart.
   * @param link used up by this request
   * @returns the secret, which is not stored
   * @throws Rejection
   */
  create(wanted: NewCredential, requestId: string, link?: Credential): { secret: string; credential: Credential } {
    const { kind, name } = wanted;
    const text = JSON.stringify([kind, name, requestId, link?.hash]);
    const random = createHmac("sha256", this.#options.key).update(text).digest("base64url");
    const secret = kind === "token" ? `grate_${random}` : random;
    const hash = hashOf(secret);
    const known = this.#byHash.get(hash);
    if (known !== undefined) {
      if (this.#isValid(known)) return { secret, credential: known };
      throw new Rejection("conflict", `the ${kind} that this request created has ended; try again`);
    }
    // Somebody else may have been faster.
    if (link !== undefined && !this.#isValid(this.#byHash.get(link.hash) ?? link)) {
      throw new Rejection("unknown", "this link has been used");
    }
    const nowMs = this.#options.clock.nowMs();
    this.#forgetEnded(nowMs);
    this.#makeRoom(wanted);
    const credential = { ...wanted, hash, createdMs: nowMs, usedMs: kind === "session" ? nowMs : 0 };
    this.#save(link === undefined ? [credential] : [credential, { ...link, title: requestId, expiresMs: nowMs }]);
    return { secret, credential };
  }

  /** @returns undefined if it is wrong or has ended */
  find(kind: "session" | "token", secret: string): Credential | undefined {
    const found = SECRET.test(secret) ? this.#byHash.get(hashOf(secret)) : undefined;
    return found?.kind === kind && this.#isValid(found) ? found : undefined;
  }

  /** @returns a link that is valid, or was used by this very request */
  findLink(secret: string, requestId: string): Credential | undefined {
    const found = SECRET.test(secret) ? this.#byHash.get(hashOf(secret)) : undefined;
    return found?.kind === "link" && (this.#isValid(found) || found.title === requestId) ? found : undefined;
  }

  /** Newest first. */
  list(kind: CredentialKind): Credential[] {
    return [...this.#byHash.values()].filter((one) => one.kind === kind && this.#isValid(one)).reverse();
  }

  /** @returns one that is valid, or ended a short time ago */
  byId(kind: CredentialKind, id: string): Credential | undefined {
    return [...this.#byHash.values()].find((one) => one.kind === kind && idOf(one) === id);
  }

  /** Records that its owner, who has this role now, is using it. */
  use({ hash }: Credential, lastRole: Role): void {
    const usedMs = this.#options.clock.nowMs();
    const credential = this.#byHash.get(hash);
    // Somebody may have ended it since it was found.
    if (credential === undefined || !this.#isValid(credential)) return;
    if (usedMs - credential.usedMs < USED_EVERY_MS && lastRole === credential.lastRole) return;
    const used = { ...credential, usedMs, lastRole };
    // In memory, it counts even if the disk is full.
    this.#byHash.set(hash, used);
    try {
      this.#options.store.save([used]);
    } catch (error) {
      this.#options.logger.warn({ error: messageOf(error) }, "cannot store when sessions were last used");
    }
  }

  /** @throws Rejection if that cannot be stored */
  end(credentials: readonly Credential[]): void {
    const nowMs = this.#options.clock.nowMs();
    this.#save(credentials.map((one) => ({ ...one, expiresMs: Math.min(nowMs, one.expiresMs) })));
  }

  #isValid(credential: Credential): boolean {
    return this.#options.clock.nowMs() < endOf(credential);
  }

  #forgetEnded(nowMs: number): void {
    const old = [...this.#byHash.values()].filter((one) => endOf(one) < nowMs - KEEP_ENDED_MS);
    if (old.length === 0) return;
    const hashes = old.map(({ hash }) => hash);
    this.#stored(() => this.#options.store.delete(hashes));
    for (const hash of hashes) this.#byHash.delete(hash);
  }

  /** A new session or link replaces the one unused for longest. Tokens stay: programs may still need them. @throws Rejection */
  #makeRoom({ kind, name }: NewCredential): void {
    const all = this.list(kind);
    const own = all.filter((one) => one.name === name);
    const limit = LIMITS[kind];
    const full = own.length >= limit.each ? own : all.length >= limit.all ? all : [];
    if (full.length === 0) return;
    if (kind === "token") {
      throw new Rejection(
        "conflict",
        `there are ${full.length} tokens${full === own ? ` of ${name}` : ""}; end one first`,
      );
    }
    const lastMs = ({ usedMs, createdMs }: Credential) => Math.max(usedMs, createdMs);
    this.end([full.reduce((oldest, one) => (lastMs(one) <= lastMs(oldest) ? one : oldest))]);
  }

  #save(credentials: readonly Credential[]): void {
    this.#stored(() => this.#options.store.save(credentials));
    for (const one of credentials) this.#byHash.set(one.hash, one);
  }

  #stored(change: () => void): void {
    try {
      change();
    } catch (error) {
      throw new Rejection("unavailable", `nothing was changed: ${messageOf(error)}`);
    }
  }
}

/** Names a credential and cannot be used as one. */
export function idOf({ hash }: Credential): string {
  return hash.slice(0, 16);
}

function endOf({ kind, usedMs, expiresMs }: Credential): number {
  return kind === "session" ? Math.min(expiresMs, usedMs + SESSION_IDLE_MS) : expiresMs;
}

function hashOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
