/**
 * Sends a document to a client. The document is built in advance (see collector/serve/ganglia/documents.ts), so a slow
 * client does not block anything else. The client is disconnected if sending the document, or a single chunk, takes too
 * long.
 */
import type { Socket } from "node:net";
import type { Clock, Timer } from "../base/clock.js";
import type { Outcome } from "./counters.js";

export const WRITE_LIMITS = Object.freeze({
  /** Time allowed for the whole document. */
  totalMs: 30_000,
  /** Time allowed for the kernel to accept one 64 KiB chunk. */
  stallMs: 10_000,
  /** Time allowed for the client to close its side after it has received everything. */
  lingerMs: 5_000,
});

/**
 * Writes the chunks and closes the connection. Resolves when the socket is closed; never rejects.
 * @param onSent called with the number of bytes that the kernel has accepted
 */
export function writeToClient(
  socket: Socket,
  chunks: readonly Buffer[],
  clock: Clock,
  onSent: (bytes: number) => void,
): Promise<Outcome> {
  return new Promise((resolve) => {
    let outcome: Outcome = "left";
    let next = 0;
    let stepTimer: Timer | undefined;
    const drop = () => {
      if (outcome !== "answered") outcome = "slow";
      socket.destroy();
    };
    const totalTimer = clock.setTimer(drop, WRITE_LIMITS.totalMs);
    const onClose = () => {
      totalTimer.cancel();
      stepTimer?.cancel();
      resolve(outcome);
    };
    const writeNext = () => {
      stepTimer?.cancel();
      if (socket.destroyed) return;
      const chunk = chunks[next++];
      stepTimer = clock.setTimer(drop, WRITE_LIMITS.stallMs);
      if (chunk !== undefined) {
        socket.write(chunk, (error) => {
          if (error) return;
          onSent(chunk.length);
          writeNext();
        });
        return;
      }
      socket.end(() => {
        outcome = "answered";
        stepTimer?.cancel();
        stepTimer = clock.setTimer(drop, WRITE_LIMITS.lingerMs);
      });
    };
    if (socket.closed) return onClose();
    socket.once("close", onClose);
    // Discard anything that the client still sends: closing with unread bytes would cause a reset, and the end of the
    // response would be lost.
    socket.resume();
    writeNext();
  });
}
