/** A transport-independent way to open connections. */
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import type { Clock } from "../../core/base/clock.js";
import type { Address } from "../../core/net/address.js";

/**
 * Opens a connection, which emits the ready event once, followed by "data", "end", "error" and "close" events. The
 * bytes of a "data" event are valid only while the event is being handled.
 */
export type Dial = (address: Address) => Duplex;

export interface DialOptions {
  /** The event emitted when the connection is established; default: "connect", as for plain TCP. */
  readonly readyEvent?: string;
  /** Returns a user-facing explanation of the error, or undefined if none is needed. */
  readonly explain?: (error: unknown, address: Address) => string | undefined;
}

/**
 * Size of the read buffer.
 *
 * gmond writes its document element by element. A reader that consumes each element as it arrives is woken 11,000 times
 * for 4.9 MB. This also slows down gmond while it holds its lock, because the kernel uses gmond's CPU time to wake the
 * reader and handle its acknowledgements. We therefore pause briefly after a small chunk to let data accumulate in the
 * kernel. With 400 hosts (median of 11 runs), our CPU time drops from 145 to 13 ms, and gmond's lock hold time from 279
 * to 213 ms.
 */
const READ_BYTES = 2 ** 17;

/**
 * Chunk size above which a peer is considered fast and is read without pausing. It is less than the initial TCP window
 * of 64 KB.
 */
const SMALL_CHUNK_BYTES = 48 * 2 ** 10;

/**
 * How long to pause after a small chunk. gmond sends 20 MB/s, so 40 KB arrive during the pause. In tests, a 10 ms pause
 * caused retransmissions, and a 1 ms pause doubled the CPU time.
 */
const PAUSE_MS = 2;

/** Returns a Dial for plain TCP. All reads on a connection share one buffer to avoid allocations. */
export function dialTcp(clock: Clock): Dial {
  return ({ host, port }) => {
    const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
    const callback = (count: number) => {
      socket.emit("data", buffer.subarray(0, count));
      if (count < SMALL_CHUNK_BYTES && !socket.destroyed) {
        socket.pause();
        clock.setTimer(() => socket.resume(), PAUSE_MS);
      }
      return true;
    };
    const socket = connect({ host, port, onread: { buffer, callback } });
    return socket;
  };
}
