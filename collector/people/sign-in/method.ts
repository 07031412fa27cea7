/** The interface for sign-in methods that use the cluster's own authentication, such as passwords. */
import type { Role } from "../../../core/model/people/people.js";

export interface SignInAttempt {
  /** The JSON request body. If it has a `name`, failures are counted against that name and the client's address. */
  readonly body: unknown;
  /** The browser's address. */
  readonly from: string;
  /** The origin of the web UI as seen by the browser, such as "https://grate.example.org". */
  readonly origin: string;
}

export interface SignInMethod {
  /**
   * The highest role available to users who sign in with this method. It is read on each request, so a reload can
   * change it.
   */
  readonly highestRole: Role;
  /** False if the method does not currently work on this machine. Existing sessions are unaffected. */
  readonly isAvailable?: boolean;
  /** Whether the credentials come from a terminal, in which case the response is a link to open in a browser. */
  readonly isInTerminal?: boolean;
  /**
   * Verifies an attempt and returns the user's name.
   * @throws Rejection; its kind is "unknown" if the credentials are wrong
   */
  verify(attempt: SignInAttempt): Promise<string>;
}

/** The configured sign-in methods. */
export type SignInMethods = Readonly<Partial<Record<"munge" | "password", SignInMethod>>>;
