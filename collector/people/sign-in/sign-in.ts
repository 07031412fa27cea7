/** Signing in and out, by a link that works once or by the cluster's own means. */

import { z } from "zod";
import { messageOf } from "../../../core/base/errors.js";
import { type RateLimitedLog, rateLimited } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Actions } from "../../../core/control-port/handlers.js";
import { parsedBody } from "../../../core/control-port/parsed-body.js";
import {
  type linkSchema,
  type Me,
  SIGN_IN_METHODS,
  type signedInSchema,
} from "../../../core/control-port/people-response.js";
import { type Caller, ROLES } from "../../../core/model/people/people.js";
import { isLocalOrigin } from "../../../core/net/browser-guard.js";
import type { AuditLog } from "../audit-log.js";
import type { Callers, CallersOptions } from "../callers.js";
import { type Credential, isPersonName } from "../credential.js";
import { idOf, LINK_MS, SESSION_MS } from "../credentials.js";
import { grantOf, requireInPerson } from "../requests.js";
import { higher } from "../roles.js";
import { Attempts, isFailure } from "./attempts.js";
import type { SignInMethods } from "./method.js";

export interface SignInOptions extends CallersOptions {
  readonly callers: Callers;
  readonly audit: Pick<AuditLog, "write">;
}

const createSchema = z.strictObject({
  /** Default: the caller. */
  name: z.string().refine(isPersonName, "expected a person's name").optional(),
  /** Default: the role from the configuration; for the caller, the caller's own role. */
  role: z.enum(ROLES).exclude(["anonymous"]).optional(),
});

const codeSchema = z.strictObject({ code: z.string().max(1_000) });

/** Its name is checked before anything is asked or remembered. */
const claimSchema = z.looseObject({ name: z.string().refine(isPersonName, "expected a user's name").optional() });

/** Who has proven a name, and how. */
type Person = Pick<Credential, "name" | "method" | "role" | "grant" | "hasAccount" | "from">;
type Method = keyof SignInMethods;
type SignedIn = z.output<typeof signedInSchema>;
type Link = z.output<typeof linkSchema>;

export class SignIn {
  readonly #options: SignInOptions;
  readonly #attempts: Attempts;
  readonly #log: RateLimitedLog;
  readonly actions: Actions;

  constructor(options: SignInOptions) {
    this.#options = options;
    this.#attempts = new Attempts(options.clock);
    this.#log = rateLimited(options.logger, options.clock);
    const open = { permission: undefined, isSignIn: true };
    this.actions = {
      "/sign-in/create": { permission: "people", run: (...given) => this.#createLink(...given) },
      "/sign-in/link": { ...open, run: (...given) => this.#byLink(...given) },
      "/sign-in/munge": { ...open, run: (...given) => this.#byMethod("munge", ...given) },
      "/sign-in/password": { ...open, run: (...given) => this.#byMethod("password", ...given) },
      "/sign-out": { ...open, run: (_, caller) => this.#signOut(caller) },
    };
  }

  meOf({ name, role, via, permissions, jobs }: Caller): Me {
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
    requireInPerson(caller);
    const { name = caller.name, role: wanted } = parsedBody(createSchema, body);
    const groups = await callers.groupsOf(name);
    const configured = callers.roleOf(name, groups);
    const role = wanted ?? (name === caller.name ? caller.role : higher(configured, "user"));
    const { secret, credential } = credentials.create(
      {
        kind: "link",
        method: "link",
        title: "",
        name,
        lastRole: role,
        from: caller.from ?? "",
        role: wanted ?? "admin",
        grant: grantOf(name, configured, role, caller),
        hasAccount: groups?.length !== 0,
        expiresMs: this.#options.clock.nowMs() + LINK_MS,
      },
      requestId,
    );
    return { secret, name, role, expiresMs: credential.expiresMs, pages: this.#options.pages() };
  }

  async #byLink(body: unknown, { from = "", origin = "" }: Caller, requestId: string): Promise<SignedIn> {
    requireSafeWay(origin);
    const { code } = parsedBody(codeSchema, body);
    const link = this.#options.credentials.findLink(code, requestId);
    if (link === undefined) {
      this.#log.warn("link", { from }, "somebody opened a sign-in link that is not valid");
      throw new Rejection("unknown", "this link has been used or has expired; get a new one with: grate sign-in");
    }
    const person = { ...link, from };
    return this.#start(person, await this.#ownerOf(person), requestId, link);
  }

  async #byMethod(method: Method, body: unknown, caller: Caller, requestId: string): Promise<SignedIn | Link> {
    const { callers, clock, credentials } = this.#options;
    const configured = this.#options.methods()[method];
    if (configured === undefined) throw new Rejection("unavailable", `signing in by ${method} is not configured here`);
    const { from = "", origin = "" } = caller;
    requireSafeWay(origin);
    const { name: claimed } = parsedBody(claimSchema, body);
    const verify = () => configured.verify({ body, from, origin });
    const name = await (claimed === undefined
      ? verify()
      : this.#attempts.limit(claimed, from, () =>
          verify().catch((error) => this.#failed(method, claimed, from, error)),
        ));
    const groups = await callers.groupsOf(name);
    const person = { method, name, role: "admin", grant: "anonymous", hasAccount: groups?.length !== 0, from } as const;
    const owner = await this.#ownerOf(person);
    if (configured.isInTerminal !== true) return this.#start(person, owner, requestId);
    const { role } = owner;
    const expiresMs = clock.nowMs() + LINK_MS;
    const { secret } = credentials.create({ ...person, kind: "link", title: "", lastRole: role, expiresMs }, requestId);
    // The address that the terminal used, in full if it is a known one.
    const page = this.#options.pages().find((one) => one.startsWith(`${origin}/`)) ?? `${origin}/`;
    return { secret, name, role, expiresMs, pages: [page] };
  }

  /** Only what was checked is recorded: that takes time, so it cannot fill the disk. */
  #failed(method: Method, name: string, from: string, error: unknown): never {
    if (!isFailure(error)) throw error;
    const record = { by: "", via: "anonymous", from, action: `/sign-in/${method}`, asked: { name } } as const;
    try {
      this.#options.audit.write({ ...record, rejected: error.message });
    } catch {
      // Nobody was signed in, so a missing record does no harm.
    }
    throw error;
  }

  /** @throws Rejection for people without a role */
  async #ownerOf(person: Person): Promise<Caller> {
    const owner = await this.#options.callers.ownerOf({ ...person, kind: "session" });
    if (owner !== undefined) return owner;
    const reason = '"access" in the configuration gives no role to this name';
    throw new Rejection("forbidden", `${person.name} may not sign in: ${reason}`);
  }

  /** @param link used up by this sign-in */
  #start(person: Person, owner: Caller, requestId: string, link?: Credential): SignedIn {
    const { audit, clock, credentials } = this.#options;
    const { name, method, role, grant, hasAccount, from } = person;
    try {
      audit.write({ by: name, via: "session", from, action: `/sign-in/${method}`, asked: { role: owner.role } });
    } catch (error) {
      throw new Rejection("unavailable", `nobody can sign in: the audit log cannot be written: ${messageOf(error)}`);
    }
    const lasting = { title: "", lastRole: owner.role, expiresMs: clock.nowMs() + SESSION_MS };
    const wanted = { kind: "session", name, method, role, grant, hasAccount, from, ...lasting } as const;
    const { secret } = credentials.create(wanted, requestId, link);
    return { session: secret, me: this.meOf(owner) };
  }

  #signOut({ via, credential }: Caller): object {
    const { credentials } = this.#options;
    if (via === "session") credentials.end(credentials.list("session").filter((one) => idOf(one) === credential));
    return {};
  }
}

/** Passwords, and the cookie of a session, must not cross a network in plain text. @throws Rejection */
function requireSafeWay(origin: string): void {
  if (!URL.canParse(origin)) return;
  if (new URL(origin).protocol === "https:" || isLocalOrigin(origin)) return;
  throw new Rejection("forbidden", `signing in needs HTTPS; ${origin} would send everything in plain text`);
}
