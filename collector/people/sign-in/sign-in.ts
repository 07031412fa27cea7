import { z } from "zod";
import { getErrorMessage } from "../../../core/base/errors.js";
import { createRateLimitedLog, type RateLimitedLog } from "../../../core/base/log.js";
import { RateLimit } from "../../../core/base/rate-limit.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Actions } from "../../../core/control-port/handlers.js";
import { parseBody } from "../../../core/control-port/parse-body.js";
import {
  type linkSchema,
  type Me,
  SIGN_IN_METHODS,
  type signedInSchema,
} from "../../../core/control-port/people-response.js";
import { type Caller, ROLES, toSenderRole } from "../../../core/model/people/people.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { isLocalOrigin } from "../../../core/net/browser-guard.js";
import type { AuditLog } from "../audit-log.js";
import type { Callers, CallersOptions } from "../callers.js";
import { type Credential, isValidUserName } from "../credential.js";
import { getCredentialId, LINK_LIFETIME_MS, SESSION_LIFETIME_MS } from "../credentials.js";
import { RefusalLog } from "../refusal-log.js";
import { determineGrant, requireNonTokenCaller } from "../requests.js";
import { maxRole } from "../roles.js";
import { Attempts, isFailure } from "./attempts.js";
import type { SignInMethods } from "./method.js";

export interface SignInOptions extends CallersOptions {
  readonly callers: Callers;
  readonly audit: Pick<AuditLog, "write">;
}

/** Maximum number of sign-ins per non-operator, each of which is written to disk. A sign-in with munge counts twice. */
export const USER_SIGN_INS_PER_HOUR = 60;

const createSchema = z.strictObject({
  /** The user to sign in. Defaults to the caller. */
  name: z.string().refine(isValidUserName, "expected a user name").optional(),
  /**
   * The role to grant. Defaults to the user's configured role, or to the caller's current role if callers request a
   * link for themselves.
   */
  role: z.enum(ROLES).exclude(["anonymous"]).optional(),
});

const codeSchema = z.strictObject({ code: z.string().max(1_000) });

/** Validates the claimed name before anything is looked up or recorded. */
const claimSchema = z.looseObject({ name: z.string().refine(isValidUserName, "expected a user name").optional() });

/** An authenticated user and the method by which they were authenticated. */
type Person = Pick<Credential, "name" | "method" | "role" | "grant" | "hasAccount" | "from">;
type Method = keyof SignInMethods;
type SignedIn = z.output<typeof signedInSchema>;
type Link = z.output<typeof linkSchema>;

/** Handles sign-in and sign-out. Users sign in with a one-time link or the cluster's own authentication. */
export class SignIn {
  readonly #options: SignInOptions;
  readonly #attempts: Attempts;
  readonly #userSignIns: RateLimit;
  readonly #refusals: RefusalLog;
  readonly #log: RateLimitedLog;
  readonly actions: Actions;

  constructor(options: SignInOptions) {
    this.#options = options;
    this.#attempts = new Attempts(options.clock);
    this.#userSignIns = new RateLimit({ countMax: USER_SIGN_INS_PER_HOUR, windowMs: HOUR_MS, clock: options.clock });
    this.#refusals = new RefusalLog(options.audit, options.clock);
    this.#log = createRateLimitedLog(options.logger, options.clock);
    const open = { permission: undefined, isSignIn: true };
    this.actions = {
      "/sign-in/create": { permission: "people", run: (...args) => this.#createLink(...args) },
      "/sign-in/link": { ...open, run: (...args) => this.#signInWithLink(...args) },
      "/sign-in/munge": { ...open, run: (...args) => this.#signInWithMethod("munge", ...args) },
      "/sign-in/password": { ...open, run: (...args) => this.#signInWithMethod("password", ...args) },
      "/sign-out": { ...open, run: (_, caller) => this.#signOut(caller) },
    };
  }

  describeCaller({ name, role, via, permissions, jobs }: Caller): Me {
    const { proxy } = this.#options.config();
    const { munge, password } = this.#options.methods();
    const methods = { link: true, proxy, munge: munge?.isAvailable === false ? undefined : munge, password };
    const signOutUrl = via === "proxy" ? proxy?.["sign-out"] : undefined;
    return {
      name,
      role,
      via,
      permissions: [...permissions],
      jobs,
      signInMethods: SIGN_IN_METHODS.filter((method) => methods[method] !== undefined),
      ...(methods.munge !== undefined && { mungeUid: process.getuid?.() }),
      ...(signOutUrl !== undefined && { signOutUrl }),
    };
  }

  async #createLink(body: unknown, caller: Caller, requestId: string): Promise<Link> {
    const { credentials, callers } = this.#options;
    requireNonTokenCaller(caller);
    const { name = caller.name, role: requested } = parseBody(createSchema, body);
    const groups = await callers.lookUpGroups(name);
    const configured = callers.getConfiguredRole(name, groups);
    const role = requested ?? (name === caller.name ? caller.role : maxRole(configured, "user"));
    const { secret, credential } = credentials.create(
      {
        kind: "link",
        method: "link",
        title: "",
        name,
        lastRole: role,
        from: caller.from ?? "",
        role: requested ?? "admin",
        grant: determineGrant(name, configured, role, caller),
        hasAccount: groups?.length !== 0,
        expiresMs: this.#options.clock.nowMs() + LINK_LIFETIME_MS,
      },
      requestId,
      { caller },
    );
    return { secret, name, role, expiresMs: credential.expiresMs, pages: this.#options.pages() };
  }

  async #signInWithLink(body: unknown, { from = "", origin = "" }: Caller, requestId: string): Promise<SignedIn> {
    requireSecureOrigin(origin);
    const { code } = parseBody(codeSchema, body);
    const link = this.#options.credentials.findLink(code, requestId);
    if (link === undefined) {
      this.#log.warn("link", { from }, "an invalid sign-in link was used");
      throw new Rejection("unknown", "this link has been used or has expired; get a new one with: grate sign-in");
    }
    const person = { ...link, from };
    return this.#startSession(person, await this.#resolveOwner(person), requestId, link);
  }

  async #signInWithMethod(method: Method, body: unknown, caller: Caller, requestId: string): Promise<SignedIn | Link> {
    const { callers, clock, credentials } = this.#options;
    const configured = this.#options.methods()[method];
    if (configured === undefined) throw new Rejection("unavailable", `${method} sign-in is not configured`);
    const { from = "", origin = "" } = caller;
    requireSecureOrigin(origin);
    const { name: claimed } = parseBody(claimSchema, body);
    const verify = () => configured.verify({ body, from, origin });
    const name = await (claimed === undefined
      ? verify()
      : this.#attempts.limit(
          claimed,
          from,
          () => verify().catch((error) => this.#recordFailure(method, claimed, from, error)),
          toSenderRole(callers.getConfiguredRole(claimed)) === "operator",
        ));
    const groups = await callers.lookUpGroups(name);
    const person = { method, name, role: "admin", grant: "anonymous", hasAccount: groups?.length !== 0, from } as const;
    const owner = await this.#resolveOwner(person);
    if (configured.isInTerminal !== true) return this.#startSession(person, owner, requestId);
    const { role } = owner;
    const expiresMs = clock.nowMs() + LINK_LIFETIME_MS;
    const { secret } = credentials.create({ ...person, kind: "link", title: "", lastRole: role, expiresMs }, requestId);
    // Use the configured page URL that matches the request's origin, falling back to the origin itself.
    const page = this.#options.pages().find((candidate) => candidate.startsWith(`${origin}/`)) ?? `${origin}/`;
    return { secret, name, role, expiresMs, pages: [page] };
  }

  /**
   * Writes a failed attempt to the audit log and rethrows the error. Only attempts that reached verification are
   * recorded.
   */
  #recordFailure(method: Method, name: string, from: string, error: unknown): never {
    if (!isFailure(error)) throw error;
    const record = { by: "", via: "anonymous", from, action: `/sign-in/${method}`, asked: { name } } as const;
    this.#refusals.write({ role: "anonymous", ...record }, error.message);
    throw error;
  }

  /**
   * Determines the user's current rights, and counts the sign-in.
   * @throws Rejection if the user has no role or signs in too often
   */
  async #resolveOwner(person: Person): Promise<Caller> {
    const owner = await this.#options.callers.resolveOwner({ ...person, kind: "session" });
    const waitMs = owner?.role === "user" ? this.#userSignIns.take(owner.name) : 0;
    if (waitMs > 0)
      throw new Rejection("excessive", `too many sign-ins; try again in ${Math.ceil(waitMs / 60_000)} min`, waitMs);
    if (owner !== undefined) return owner;
    const reason = '"access" in the configuration does not assign a role to this user';
    throw new Rejection("forbidden", `${person.name} may not sign in: ${reason}`);
  }

  /**
   * Writes the sign-in to the audit log and creates a session.
   * @param link the link that this sign-in consumes
   */
  #startSession(person: Person, owner: Caller, requestId: string, link?: Credential): SignedIn {
    const { audit, clock, credentials } = this.#options;
    const { name, method, role, grant, hasAccount, from } = person;
    try {
      audit.write({
        role: owner.role,
        by: name,
        via: "session",
        from,
        action: `/sign-in/${method}`,
        asked: { role: owner.role },
      });
    } catch (error) {
      throw new Rejection(
        "unavailable",
        `sign-in is unavailable: the audit log cannot be written: ${getErrorMessage(error)}`,
      );
    }
    const details = { title: "", lastRole: owner.role, expiresMs: clock.nowMs() + SESSION_LIFETIME_MS };
    const requested = { kind: "session", name, method, role, grant, hasAccount, from, ...details } as const;
    const { secret } = credentials.create(requested, requestId, { link });
    return { session: secret, me: this.describeCaller(owner) };
  }

  #signOut({ via, credential }: Caller): object {
    const { credentials } = this.#options;
    if (via === "session")
      credentials.revoke(credentials.list("session").filter((candidate) => getCredentialId(candidate) === credential));
    return {};
  }
}

/**
 * Requires HTTPS or a local origin, because passwords and session cookies must not cross a network in plain text.
 * @throws Rejection
 */
function requireSecureOrigin(origin: string): void {
  if (!URL.canParse(origin)) return;
  if (new URL(origin).protocol === "https:" || isLocalOrigin(origin)) return;
  throw new Rejection("forbidden", `signing in requires HTTPS; ${origin} would send everything in plain text`);
}
