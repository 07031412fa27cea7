/**
 * Why a request was rejected.
 * - invalid: the request is malformed.
 * - unknown: the user must sign in.
 * - forbidden: the user lacks a permission.
 * - conflict: the state has changed since the user last saw it.
 * - unconfirmed: the request has an unusually broad effect and must be confirmed.
 * - excessive: there have been too many attempts.
 * - unavailable: the request cannot be carried out at the moment.
 */
export type RejectionKind =
  | "invalid"
  | "unknown"
  | "forbidden"
  | "conflict"
  | "unconfirmed"
  | "excessive"
  | "unavailable";

/** An error that rejects a user's request. The message explains the reason to that user. */
export class Rejection extends Error {
  override readonly name = "Rejection";
  readonly kind: RejectionKind;
  /** How long to wait before trying again. */
  readonly retryAfterMs: number | undefined;

  constructor(kind: RejectionKind, message: string, retryAfterMs?: number) {
    super(message);
    this.kind = kind;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Creates the rejection that a FairLimit throws when a client's queue is full. */
export function createQueueFullRejection(waitingMax: number): Rejection {
  return new Rejection("unavailable", `${waitingMax} requests are already waiting; try again later`);
}
