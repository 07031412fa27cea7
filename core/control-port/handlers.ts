/** Handlers for the control port, which any part of the collector can provide. */
import type { Caller, Permission } from "../model/people/people.js";

/** Handles a GET request, without side effects. */
export interface Read {
  /** The required permission; undefined if none is needed. */
  readonly permission: Permission | undefined;
  /**
   * Computes the response, which must be serializable as JSON.
   * @param parameters the URL's query parameters
   * @throws Rejection
   */
  readonly read: (parameters: URLSearchParams, caller: Caller) => unknown;
}

/** Read handlers by path. */
export type Reads = Readonly<Record<string, Read>>;

/** Handles a POST request with a JSON body. */
export interface Action {
  /** The required permission; undefined if none is needed, as for signing in. */
  readonly permission: Permission | undefined;
  /** Whether the action has no side effects and is therefore not written to the audit log. */
  readonly isPreview?: boolean;
  /**
   * Whether this is a sign-in action. Sign-in actions write their own audit records, because the user is not known
   * beforehand.
   */
  readonly isSignIn?: boolean;
  /**
   * Performs the action and returns the response, which must be serializable as JSON.
   * @param body the request body, any JSON value
   * @param requestId chosen by the client; a repeated request has the same ID and must have no additional effect
   * @throws Rejection
   */
  readonly run: (body: unknown, caller: Caller, requestId: string) => unknown;
}

/** Actions by path. */
export type Actions = Readonly<Record<string, Action>>;
