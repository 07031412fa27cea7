/** Responses on the control port about people: the current user, sessions and tokens. */
import { z } from "zod";
import { JOB_SCOPES, PERMISSIONS, ROLES } from "../model/people/people.js";

export const SIGN_IN_METHODS = ["link", "proxy", "munge", "password"] as const;

/** `GET /me`. */
export const meSchema = z.object({
  /** Empty: not signed in. */
  name: z.string(),
  role: z.enum(ROLES),
  via: z.enum(["anonymous", "session", "proxy", "token", "shell"]),
  permissions: z.array(z.enum(PERMISSIONS)),
  jobs: z.enum(JOB_SCOPES),
  signInMethods: z.array(z.enum(SIGN_IN_METHODS)),
  /** For signing in with munge: the user id that its credentials must be restricted to. */
  mungeUid: z.number().optional(),
  /** Set if a proxy signs users in. */
  signOutUrl: z.string().optional(),
});
export type Me = z.output<typeof meSchema>;

/** `POST /sign-in/create` and `/sign-in/munge` (whose proof comes from a terminal): a link that signs in one browser, once. */
export const linkSchema = z.object({
  /** The code for `POST /sign-in/link`. The link is ADDRESS/sign-in#CODE, so the code never reaches a server or log. */
  secret: z.string(),
  name: z.string(),
  role: z.enum(ROLES),
  expiresMs: z.number(),
  /** Addresses where the link can be opened, best first, each ending with a slash. */
  pages: z.array(z.string()),
});

/** `POST /sign-in/link` and `/sign-in/password`. */
export const signedInSchema = z.object({
  /** 256 random bits, the value of the cookie. */
  session: z.string(),
  me: meSchema,
});

const timeMs = z.number();

/** `GET /people/sessions`: the user's own sessions, or all for admins. */
export const sessionsSchema = z.object({
  sessions: z.array(
    z.object({
      /** Identifies the session, but cannot be used to sign in. */
      id: z.string(),
      name: z.string(),
      role: z.enum(ROLES),
      method: z.enum(SIGN_IN_METHODS),
      /** Address of the browser when it signed in. */
      from: z.string(),
      createdMs: timeMs,
      usedMs: timeMs,
      isOwn: z.boolean(),
    }),
  ),
});

const token = z.object({
  id: z.string(),
  /** What it is for. */
  title: z.string(),
  owner: z.string(),
  role: z.enum(ROLES),
  createdMs: timeMs,
  expiresMs: timeMs,
  /** 0: never. */
  usedMs: timeMs,
});

/** `GET /people/tokens`: the user's own tokens, or all for admins. */
export const tokensSchema = z.object({ tokens: z.array(token) });

/** `POST /token`. */
export const newTokenSchema = token.extend({
  /** The token itself; shown only once. */
  secret: z.string(),
});

/** `GET /people/audit?before=&by=`, newest first. */
export const auditSchema = z.object({
  records: z.array(
    z.object({
      time: z.string(),
      by: z.string(),
      via: z.string(),
      from: z.string(),
      action: z.string(),
      asked: z.unknown().optional(),
      /** Why the request was rejected. */
      rejected: z.string().optional(),
    }),
  ),
  /** Value of `before` for the next page; 0 if there are no older records. */
  before: z.number(),
});
