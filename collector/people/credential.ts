/** The credentials that identify signed-in users. */
import type { SIGN_IN_METHODS } from "../../core/control-port/people-response.js";
import type { Role } from "../../core/model/people/people.js";

/** The kind of a credential. A link can be used to sign in only once. */
export type CredentialKind = "link" | "session" | "token";

/** A user who created a credential, and the ID of the session that they used; empty for a proxy's user. */
export interface Issuer {
  readonly name: string;
  readonly id: string;
}

export interface Credential {
  /** SHA-256 hash of the secret. Only the owner has the secret itself. */
  readonly hash: string;
  /** Hash of the request that created the credential, so that a retry finds it. */
  readonly request: string;
  /** A random value. The secret is derived from it and from the control token. */
  readonly nonce: string;
  /** The chain of users and sessions from which the credential is derived, oldest first. */
  readonly issuers: readonly Issuer[];
  /** Set once the credential has been revoked, used up or found to have expired. No change of the clock undoes this. */
  readonly isVoid?: true;
  readonly kind: CredentialKind;
  /** The owner's name. */
  readonly name: string;
  /** For a token, a description of its purpose. */
  readonly title: string;
  readonly method: (typeof SIGN_IN_METHODS)[number];
  /** The highest role that the credential can grant. */
  readonly role: Role;
  /** The owner's role when the credential was last used. */
  readonly lastRole: Role;
  /** The role that is granted regardless of the configuration; see Caller. */
  readonly grant: Role;
  /**
   * Whether the owner had an account on this machine. If so, the credential becomes invalid when the account is
   * removed.
   */
  readonly hasAccount: boolean;
  /** Address of the browser for which the credential was created. */
  readonly from: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  /** When the credential was last used, accurate to a few minutes; 0 if it has never been used. */
  readonly usedMs: number;
  /** Whether a session stays valid while it is not used. */
  readonly isKept?: boolean;
}

/** Persistent storage for credentials. If a method throws, the store is left unchanged. */
export interface CredentialStore {
  load(): Credential[];
  /** Saves credentials, replacing any with the same hash. */
  save(credentials: readonly Credential[]): void;
  delete(hashes: readonly string[]): void;
  /** Closes the store. Idempotent. */
  close(): void;
}

/** Whether the string is a valid user name. The same rules apply to all sign-in methods. */
export function isValidUserName(text: string): boolean {
  return /^[^\p{C}\p{Zl}\p{Zp}]{1,100}$/u.test(text);
}
