import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { Rejection } from "../../core/base/rejection.js";
import type { Actions, Reads } from "../../core/control-port/handlers.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import type {
  newTokenSchema,
  revokedSchema,
  sessionsSchema,
  tokensSchema,
} from "../../core/control-port/people-response.js";
import { type Caller, ROLES } from "../../core/model/people/people.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import type { Callers } from "./callers.js";
import { type Credential, isValidUserName } from "./credential.js";
import { type Credentials, getCredentialId, isKeptSession } from "./credentials.js";
import { determineGrant, requireNonTokenCaller } from "./requests.js";
import { maxRole } from "./roles.js";

export const TOKEN_LIFETIME_MS_MAX = 366 * DAY_MS;

const tokenSchema = z.strictObject({
  title: z
    .string()
    .trim()
    .regex(
      /^[^\p{C}\p{Zl}\p{Zp}]{1,100}$/u,
      "expected a single line of 1 to 100 characters describing the token's purpose",
    ),
  role: z.enum(ROLES).exclude(["anonymous"]).default("user"),
  forMs: z
    .number()
    .int()
    .min(60_000)
    .max(TOKEN_LIFETIME_MS_MAX, "a token can be valid for at most one year")
    .default(90 * DAY_MS),
});

const revokeSchema = z.strictObject({ id: z.string().max(100) });

const revokeAllSchema = z
  .strictObject({
    name: z.string().refine(isValidUserName, "expected a user name").optional(),
    isEverybody: z.literal(true).optional(),
  })
  .refine(({ name, isEverybody }) => (name === undefined) !== (isEverybody === undefined), {
    error: "expected either name or isEverybody",
  });

type Revoked = z.output<typeof revokedSchema>;

export interface OwnCredentialsOptions {
  readonly credentials: Credentials;
  readonly callers: Callers;
  readonly clock: Clock;
}

/**
 * Lets users create tokens, and list and revoke their own sessions and tokens. Admins can list and revoke the sessions
 * and tokens of any user.
 */
export class OwnCredentials {
  readonly #options: OwnCredentialsOptions;
  readonly actions: Actions;
  readonly reads: Reads;

  constructor(options: OwnCredentialsOptions) {
    this.#options = options;
    this.actions = {
      "/people/revoke": { permission: "people", run: (body, caller) => this.#revokeAll(body, caller) },
      "/session/end": { permission: "tokens", run: (body, caller) => this.#revoke("session", body, caller) },
      // A device is kept so that the link in a notification leads straight to acknowledging.
      "/session/keep": { permission: "acknowledge", run: (_, caller) => this.#keepSession(caller) },
      "/token": { permission: "tokens", run: (...args) => this.#createToken(...args) },
      "/token/end": { permission: "tokens", run: (body, caller) => this.#revoke("token", body, caller) },
    };
    this.reads = {
      "/people/sessions": { permission: "tokens", read: (_, caller) => this.#listSessions(caller) },
      "/people/tokens": { permission: "tokens", read: (_, caller) => this.#listTokens(caller) },
    };
  }

  #listSessions(caller: Caller): z.output<typeof sessionsSchema> {
    const all = this.#options.credentials.list("session").filter((credential) => isVisible(credential, caller));
    return {
      sessions: all.map((credential) => {
        const { name, lastRole: role, method, from, createdMs, usedMs } = credential;
        const id = getCredentialId(credential);
        const kept = isKeptSession(credential) && { keptUntilMs: credential.expiresMs };
        return { id, name, role, method, from, createdMs, usedMs, isOwn: id === caller.credential, ...kept };
      }),
    };
  }

  #keepSession(caller: Caller): object {
    requireNonTokenCaller(caller);
    const { credentials } = this.#options;
    const session = credentials.list("session").find((entry) => getCredentialId(entry) === caller.credential);
    if (session === undefined) throw new Rejection("conflict", "only a browser that has signed in can be kept");
    credentials.keep(session);
    return { expiresMs: session.expiresMs };
  }

  #listTokens(caller: Caller): z.output<typeof tokensSchema> {
    const all = this.#options.credentials.list("token").filter((credential) => isVisible(credential, caller));
    return { tokens: all.map(toTokenSummary) };
  }

  async #createToken(body: unknown, caller: Caller, requestId: string): Promise<z.output<typeof newTokenSchema>> {
    requireNonTokenCaller(caller);
    const { callers, credentials, clock } = this.#options;
    const { title, role, forMs } = parseBody(tokenSchema, body);
    const { name, from = "" } = caller;
    if (maxRole(caller.role, role) !== caller.role) {
      throw new Rejection("forbidden", `a token cannot have the role ${role}: ${name} has the role ${caller.role}`);
    }
    const groups = await callers.lookUpGroups(name);
    // If the trust in munge is withdrawn, the tokens that it led to must lose their rights too.
    const isMunge = credentials.findById("session", caller.credential ?? "")?.method === "munge";
    const { secret, credential } = credentials.create(
      {
        kind: "token",
        method: isMunge ? "munge" : "link",
        title,
        name,
        role,
        lastRole: role,
        from,
        grant: determineGrant(name, callers.getConfiguredRole(name, groups), role, caller),
        hasAccount: groups?.length !== 0,
        expiresMs: clock.nowMs() + forMs,
      },
      requestId,
      { caller },
    );
    return { ...toTokenSummary(credential), secret };
  }

  async #revoke(kind: "session" | "token", body: unknown, caller: Caller): Promise<object> {
    requireNonTokenCaller(caller);
    const { id } = parseBody(revokeSchema, body);
    const credential = this.#options.credentials.findById(kind, id);
    if (credential === undefined || !isVisible(credential, caller)) {
      throw new Rejection("conflict", `there is no ${kind} ${id.slice(0, 20)}; it may have expired`);
    }
    const { role = "anonymous" } = (await this.#options.callers.resolveOwner(credential)) ?? {};
    if (maxRole(caller.role, role) !== caller.role) {
      throw new Rejection("forbidden", `this ${kind} has the role ${role}, but you are signed in as ${caller.role}`);
    }
    this.#options.credentials.revokeWithDerived((issuer) => issuer.id === id);
    return { id };
  }

  #revokeAll(body: unknown, caller: Caller): Revoked {
    requireNonTokenCaller(caller);
    const { name, isEverybody = false } = parseBody(revokeAllSchema, body);
    const revoked = this.#options.credentials.revokeWithDerived((issuer) => isEverybody || issuer.name === name);
    const count = (kind: Credential["kind"]) => revoked.filter((entry) => entry.kind === kind).length;
    const owners = [...new Set(revoked.map((entry) => entry.name))].sort();
    return { sessions: count("session"), tokens: count("token"), links: count("link"), owners };
  }
}

function isVisible({ name }: Credential, caller: Caller): boolean {
  return name === caller.name || caller.permissions.includes("people");
}

function toTokenSummary(token: Credential): z.output<typeof tokensSchema>["tokens"][number] {
  const { title, name: owner, lastRole: role, createdMs, expiresMs, usedMs } = token;
  return { id: getCredentialId(token), title, owner, role, createdMs, expiresMs, usedMs };
}
