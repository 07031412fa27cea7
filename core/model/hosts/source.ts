/** The health of the collector's connections: sources, stores, receivers. */

export type SourceState = "starting" | "ok" | "failing" | "stopped";

/** The health of a source. It is maintained by the code that runs the source, not by the source itself. */
export interface SourceHealth {
  readonly name: string;
  /** The configured source type, such as ganglia-xml, ganglia-udp or sensor. */
  readonly type: string;
  readonly state: SourceState;
  /** The last error, on one line; "" if there is none. */
  readonly message: string;
  /** Time of the newest frame or summary, epoch ms; 0 if there is none yet. */
  readonly lastFrameMs: number;
  /** Number of frames since startup. */
  readonly frames: number;
  /** Number of failed polls or reads since startup. */
  readonly failures: number;
  /**
   * Number of invalid hosts, metrics or datagrams skipped since startup. Every occurrence is counted, so one invalid
   * host polled every 15 s adds 240 per hour. The errors are logged once a minute.
   */
  readonly malformed: number;
  /** The source's clock minus the collector's, ms; 0 if unknown. */
  readonly skewMs: number;
  /** The address in use; "" if there is none. */
  readonly address: string;
  /** Number of hosts in the clusters that the source reports; absent if not requested. */
  readonly hosts?: number;
  /** Number of bytes received over the network since startup; absent if not counted. */
  readonly receivedBytes?: number;
}

/** Maximum tolerated clock skew. Smaller differences are harmless. */
const SKEW_MS_MAX = 60_000;

/**
 * Whether a source's clock differs from the collector's by more than a minute.
 * @param skewMs the skew reported in the source's health
 */
export function isClockSkewed(skewMs: number): boolean {
  return Math.abs(skewMs) > SKEW_MS_MAX;
}

/**
 * The status of a history store. It omits the reason for a failure, because error details require the control port's
 * token.
 */
export interface StoreStatus {
  /** The store's name in the configuration, such as sqlite or remote. */
  readonly name: string;
  readonly isFailing: boolean;
  /** Age of the oldest sample that has not been stored yet, in ms; 0 if the store is up to date. */
  readonly behindMs: number;
}

/** The status of a notification receiver. */
export interface ReceiverStatus {
  readonly name: string;
  /** Whether the last notification could not be delivered. */
  readonly isFailing: boolean;
  /** Whether nothing has been sent to the receiver yet, so that it is not known to work. */
  readonly isUntested?: boolean | undefined;
  /** Number of queued notifications. */
  readonly queued: number;
}
