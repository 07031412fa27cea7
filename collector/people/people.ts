import { z } from "zod";
import type { Actions, Reads } from "../../core/control-port/handlers.js";
import { parseBody } from "../../core/control-port/parse-body.js";
import type { AuditLog } from "./audit-log.js";
import { readAudit } from "./audit-reader.js";
import { Callers, type CallersOptions, type PeopleSources } from "./callers.js";
import type { CredentialStore } from "./credential.js";
import { Credentials } from "./credentials.js";
import { OwnCredentials } from "./own-credentials.js";
import { SignIn } from "./sign-in/sign-in.js";

/** The dependencies that the collector provides to People. */
export interface PeoplePorts extends PeopleSources {
  readonly store: CredentialStore;
}

export interface PeopleOptions extends PeoplePorts, Omit<CallersOptions, "credentials"> {
  readonly audit: Pick<AuditLog, "write" | "path">;
}

const auditRequest = z.strictObject({
  before: z.coerce.number().int().min(0).optional(),
  by: z.string().max(100).optional(),
});

/** Combines the control port's user-related features: authentication, sign-in, sessions, tokens and the audit log. */
export class People {
  readonly credentials: Credentials;
  readonly callers: Callers;
  readonly actions: Actions;
  readonly reads: Reads;

  constructor(options: PeopleOptions) {
    const { controlToken: key, audit } = options;
    const credentials = new Credentials({ ...options, key });
    this.credentials = credentials;
    const parts = { ...options, credentials };
    this.callers = new Callers(parts);
    const signIn = new SignIn({ ...parts, callers: this.callers });
    const own = new OwnCredentials({ ...parts, callers: this.callers });
    this.actions = { ...signIn.actions, ...own.actions };
    this.reads = {
      ...own.reads,
      "/me": { permission: undefined, read: (_, caller) => signIn.describeCaller(caller) },
      "/people/audit": {
        permission: "people",
        read(parameters) {
          const { before, by } = parseBody(auditRequest, Object.fromEntries(parameters));
          return readAudit(audit.path, before, by);
        },
      },
    };
  }
}
