/** Control port responses about the current user, sessions and tokens. */
import { z } from "zod";
import { JOB_SCOPES, PERMISSIONS, ROLES } from "../model/people/people.js";

export const SIGN_IN_METHODS = ["link", "proxy", "munge", "password"] as const;

/** Response of `GET /me`. */
export const meSchema = z.object({
  /** The user name; empty if the user is not signed in. */
  name: z.string(),
  role: z.enum(ROLES),
  via: z.enum(["anonymous", "session", "proxy", "token", "shell"]),
  permissions: z.array(z.enum(PERMISSIONS)),
  jobs: z.enum(JOB_SCOPES),
  signInMethods: z.array(z.enum(SIGN_IN_METHODS)),
  /** The user ID to which munge credentials must be restricted when signing in with munge. */
  mungeUid: z.number().optional(),
  /** The sign-out URL, set if a proxy handles sign-in. */
  signOutUrl: z.string().optional(),
});
export type Me = z.output<typeof meSchema>;

/**
 * Response of `POST /sign-in/create` and `/sign-in/munge` (authenticated from a terminal): a single-use link that signs
 * in one browser.
 */
export const linkSchema = z.object({
  /** The code for `POST /sign-in/link`. The link is ADDRESS/sign-in#CODE, so the code never reaches a server or log. */
  secret: z.string(),
  name: z.string(),
  role: z.enum(ROLES),
  expiresMs: z.number(),
  /** Addresses at which the link can be opened, in order of preference. Each ends with a slash. */
  pages: z.array(z.string()),
});

/** Response of `POST /sign-in/link` and `/sign-in/password`. */
export const signedInSchema = z.object({
  /** The session's secret, 256 random bits. The viewer splits it between a cookie and the page. */
  session: z.string(),
  me: meSchema,
});

const timeMs = z.number();

/** Response of `GET /people/sessions`: the user's own sessions or, for admins, all sessions. */
export const sessionsSchema = z.object({
  sessions: z.array(
    z.object({
      /** Identifies the session, but cannot be used to sign in. */
      id: z.string(),
      name: z.string(),
      role: z.enum(ROLES),
      method: z.enum(SIGN_IN_METHODS),
      /** The browser's address at sign-in. */
      from: z.string(),
      createdMs: timeMs,
      usedMs: timeMs,
      isOwn: z.boolean(),
      /** When the session expires, if it is kept while it is not used. */
      keptUntilMs: timeMs.optional(),
    }),
  ),
});

const token = z.object({
  id: z.string(),
  /** What the token is for. */
  title: z.string(),
  owner: z.string(),
  role: z.enum(ROLES),
  createdMs: timeMs,
  expiresMs: timeMs,
  /** When the token was last used; 0 if it has never been used. */
  usedMs: timeMs,
});

/** Response of `GET /people/tokens`: the user's own tokens or, for admins, all tokens. */
export const tokensSchema = z.object({ tokens: z.array(token) });

/** Response of `POST /token`. */
export const newTokenSchema = token.extend({
  /** The token itself; shown only once. */
  secret: z.string(),
});

/** Response of `POST /people/revoke`: how many credentials were revoked, and whose they were. */
export const revokedSchema = z.object({
  sessions: z.number(),
  tokens: z.number(),
  links: z.number(),
  owners: z.array(z.string()),
});

/** Response of `GET /people/audit?before=&by=`: audit records, newest first. */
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
