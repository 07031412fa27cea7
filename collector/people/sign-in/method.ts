/** A way to prove who one is with the cluster's own means, such as a password. */
import type { Role } from "../../../core/model/people/people.js";

export interface SignInAttempt {
  /** JSON from the request. If it has a `name`, failures are counted for this name and address. */
  readonly body: unknown;
  /** Address of the browser. */
  readonly from: string;
  /** Of the pages, as the browser sees it: "https://grate.example.org". */
  readonly origin: string;
}

export interface SignInMethod {
  /** People who sign in this way get no higher role. Read for each request, so a reload can change it. */
  readonly highestRole: Role;
  /** false: it does not work on this machine at the moment. People who are signed in stay so. */
  readonly isAvailable?: boolean;
  /** The proof comes from a terminal, so the answer is a link to open in a browser. */
  readonly isInTerminal?: boolean;
  /** @returns the user's name @throws Rejection; of kind "unknown" if the proof is wrong */
  verify(attempt: SignInAttempt): Promise<string>;
}

/** Those that are configured. */
export type SignInMethods = Readonly<Partial<Record<"munge" | "password", SignInMethod>>>;
