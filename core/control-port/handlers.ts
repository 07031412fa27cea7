/** Handlers of the control port, which any part of the collector can offer. */
import type { Caller, Permission } from "../model/people/people.js";

/** Handles a GET request, and changes nothing. */
export interface Read {
  /** Permission needed; undefined: none. */
  readonly permission: Permission | undefined;
  /**
   * @param parameters of the URL
   * @returns what JSON can express
   * @throws Rejection
   */
  readonly read: (parameters: URLSearchParams, caller: Caller) => unknown;
}

/** Reads by path. */
export type Reads = Readonly<Record<string, Read>>;

/** Handles a POST request with a JSON body. */
export interface Action {
  /** Permission needed; undefined: none, as for signing in. */
  readonly permission: Permission | undefined;
  /** It changes nothing, and is not written to the audit log. */
  readonly isPreview?: boolean;
  /** It writes to the audit log itself, because who signs in is known only afterwards. */
  readonly isSignIn?: boolean;
  /**
   * @param body of the request, any JSON
   * @param requestId chosen by the client; a repeated request has the same id and must not change anything again
   * @returns what JSON can express
   * @throws Rejection
   */
  readonly run: (body: unknown, caller: Caller, requestId: string) => unknown;
}

/** Actions by path. */
export type Actions = Readonly<Record<string, Action>>;
