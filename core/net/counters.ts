/** Per-port statistics since startup, exposed at /metrics. */

/**
 * How a connection ended:
 * - answered: the kernel accepted the whole response
 * - refused: the client is not allowed to connect, or did not complete the required TLS handshake
 * - busy: too many clients, or too much data waiting to be sent
 * - rejected: the request was invalid
 * - slow: the client did not send or read in time
 * - left: the client disconnected first
 */
export const OUTCOMES = ["answered", "refused", "busy", "rejected", "slow", "left"] as const;
export type Outcome = (typeof OUTCOMES)[number];

export interface PortCounters {
  readonly connections: Record<Outcome, number>;
  sentBytes: number;
  /** Number of clients currently connected. */
  clients: number;
}

/** Creates the counters for a port, all set to zero. */
export function createPortCounters(): PortCounters {
  return {
    connections: { answered: 0, refused: 0, busy: 0, rejected: 0, slow: 0, left: 0 },
    sentBytes: 0,
    clients: 0,
  };
}
