/** The health of the collector's connections: sources, stores, receivers. */

export type SourceState = "starting" | "ok" | "failing" | "stopped";

/** Maintained by the code that runs the source, not by the source itself. */
export interface SourceHealth {
  readonly name: string;
  /** Type in the configuration: ganglia-xml, ganglia-udp, sensor. */
  readonly type: string;
  readonly state: SourceState;
  /** The last error, on one line; "" if there is none. */
  readonly message: string;
  /** Time of the newest frame or summary, epoch ms; 0 if there is none yet. */
  readonly lastFrameMs: number;
  /** Number of frames since the start. */
  readonly frames: number;
  /** Number of failed polls or reads since the start. */
  readonly failures: number;
  /**
   * Number of invalid hosts, metrics or datagrams skipped since the start. They count each time they are read: one invalid host
   * polled every 15 s adds 240 an hour. The log reports them once a minute.
   */
  readonly malformed: number;
  /** The source's clock minus the collector's, ms; 0 if unknown. */
  readonly skewMs: number;
  /** The address in use; "" if there is none. */
  readonly address: string;
  /** Number of hosts in the clusters that it reports; absent if not requested. */
  readonly hosts?: number;
  /** Number of bytes received over the network since the start; absent if not counted. */
  readonly receivedBytes?: number;
}

/** Smaller clock differences are harmless. */
const SKEW_MS_MAX = 60_000;

/** @param skewMs from the source's health */
export function isClockOff(skewMs: number): boolean {
  return Math.abs(skewMs) > SKEW_MS_MAX;
}

/** A store of history. The reason of a failure is only available with the control port's token, like all faults. */
export interface StoreStatus {
  /** Name in the configuration: sqlite, remote. */
  readonly name: string;
  readonly isFailing: boolean;
  /** Age of the oldest sample that is not stored yet, ms; 0 if all are. */
  readonly behindMs: number;
}

/** A receiver of notifications. */
export interface ReceiverStatus {
  readonly name: string;
  /** Whether the last notification could not be delivered. */
  readonly isFailing: boolean;
  /** Number of waiting notifications. */
  readonly queued: number;
}
