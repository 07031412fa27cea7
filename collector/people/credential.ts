/** What people prove their name with, once they have signed in. */
import type { SIGN_IN_METHODS } from "../../core/control-port/people-response.js";
import type { Role } from "../../core/model/people/people.js";

/** A link signs in once. */
export type CredentialKind = "link" | "session" | "token";

export interface Credential {
  /** SHA-256 of the secret, which only its owner has. */
  readonly hash: string;
  readonly kind: CredentialKind;
  /** Its owner's name. */
  readonly name: string;
  /** Of a token: what it is for. */
  readonly title: string;
  readonly method: (typeof SIGN_IN_METHODS)[number];
  /** It never gives more than this role. */
  readonly role: Role;
  /** The owner's, when it was last used. */
  readonly lastRole: Role;
  /** See Caller. */
  readonly grant: Role;
  /** The machine knew its owner, so it ends with the account. */
  readonly hasAccount: boolean;
  /** Address of the browser that it was created for. */
  readonly from: string;
  readonly createdMs: number;
  readonly expiresMs: number;
  /** When it was last used, to within some minutes; 0: never. */
  readonly usedMs: number;
}

/** Keeps credentials across restarts. Every method may throw; then nothing was changed. */
export interface CredentialStore {
  load(): Credential[];
  /** Replaces those with the same hash. */
  save(credentials: readonly Credential[]): void;
  delete(hashes: readonly string[]): void;
  /** Idempotent. */
  close(): void;
}

/** Whether the text can be a person's name, wherever it comes from. */
export function isPersonName(text: string): boolean {
  return /^[^\p{C}\p{Zl}\p{Zp}]{1,100}$/u.test(text);
}
