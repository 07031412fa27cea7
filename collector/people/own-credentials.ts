/** Lets people see and end their sessions and tokens, and admins everybody's. Also creates tokens. */

import { z } from "zod";
import type { Clock } from "../../core/base/clock.js";
import { Rejection } from "../../core/base/rejection.js";
import type { Actions, Reads } from "../../core/control-port/handlers.js";
import { parsedBody } from "../../core/control-port/parsed-body.js";
import type { newTokenSchema, sessionsSchema, tokensSchema } from "../../core/control-port/people-response.js";
import { type Caller, ROLES } from "../../core/model/people/people.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import type { Callers } from "./callers.js";
import type { Credential } from "./credential.js";
import { type Credentials, idOf } from "./credentials.js";
import { grantOf, requireInPerson } from "./requests.js";
import { higher } from "./roles.js";

export const TOKEN_MS_MAX = 366 * DAY_MS;

const tokenSchema = z.strictObject({
  title: z
    .string()
    .trim()
    .regex(/^[^\p{C}\p{Zl}\p{Zp}]{1,100}$/u, "expected a line of 1 to 100 characters that says what the token is for"),
  role: z.enum(ROLES).exclude(["anonymous"]).default("user"),
  forMs: z
    .number()
    .int()
    .min(60_000)
    .max(TOKEN_MS_MAX, "a token is valid for a year at most")
    .default(90 * DAY_MS),
});

const endSchema = z.strictObject({ id: z.string().max(100) });

export interface OwnCredentialsOptions {
  readonly credentials: Credentials;
  readonly callers: Callers;
  readonly clock: Clock;
}

export class OwnCredentials {
  readonly #options: OwnCredentialsOptions;
  readonly actions: Actions;
  readonly reads: Reads;

  constructor(options: OwnCredentialsOptions) {
    this.#options = options;
    this.actions = {
      "/session/end": { permission: "tokens", run: (body, caller) => this.#end("session", body, caller) },
      "/token": { permission: "tokens", run: (...given) => this.#createToken(...given) },
      "/token/end": { permission: "tokens", run: (body, caller) => this.#end("token", body, caller) },
    };
    this.reads = {
      "/people/sessions": { permission: "tokens", read: (_, caller) => this.#sessions(caller) },
      "/people/tokens": { permission: "tokens", read: (_, caller) => this.#tokens(caller) },
    };
  }

  #sessions(caller: Caller): z.output<typeof sessionsSchema> {
    const all = this.#options.credentials.list("session").filter((one) => isVisible(one, caller));
    return {
      sessions: all.map((one) => {
        const { name, lastRole: role, method, from, createdMs, usedMs } = one;
        const id = idOf(one);
        return { id, name, role, method, from, createdMs, usedMs, isOwn: id === caller.credential };
      }),
    };
  }

  #tokens(caller: Caller): z.output<typeof tokensSchema> {
    const all = this.#options.credentials.list("token").filter((one) => isVisible(one, caller));
    return { tokens: all.map(shownToken) };
  }

  async #createToken(body: unknown, caller: Caller, requestId: string): Promise<z.output<typeof newTokenSchema>> {
    requireInPerson(caller);
    const { callers, credentials, clock } = this.#options;
    const { title, role, forMs } = parsedBody(tokenSchema, body);
    const { name, from = "" } = caller;
    if (higher(caller.role, role) !== caller.role) {
      throw new Rejection("forbidden", `a token cannot have the role ${role}: ${name} has the role ${caller.role}`);
    }
    const groups = await callers.groupsOf(name);
    const { secret, credential } = credentials.create(
      {
        kind: "token",
        method: "link",
        title,
        name,
        role,
        lastRole: role,
        from,
        grant: grantOf(name, callers.roleOf(name, groups), role, caller),
        hasAccount: groups?.length !== 0,
        expiresMs: clock.nowMs() + forMs,
      },
      requestId,
    );
    return { ...shownToken(credential), secret };
  }

  #end(kind: "session" | "token", body: unknown, caller: Caller): object {
    requireInPerson(caller);
    const { id } = parsedBody(endSchema, body);
    const found = this.#options.credentials.byId(kind, id);
    if (found === undefined || !isVisible(found, caller)) {
      throw new Rejection("conflict", `there is no ${kind} ${id.slice(0, 20)}; it may have expired`);
    }
    this.#options.credentials.end([found]);
    return { id };
  }
}

function isVisible({ name }: Credential, caller: Caller): boolean {
  return name === caller.name || caller.permissions.includes("people");
}

function shownToken(token: Credential): z.output<typeof tokensSchema>["tokens"][number] {
  const { title, name: owner, lastRole: role, createdMs, expiresMs, usedMs } = token;
  return { id: idOf(token), title, owner, role, createdMs, expiresMs, usedMs };
}
