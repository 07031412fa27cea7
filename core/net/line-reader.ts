/** Reads a request line or HTTP headers from a client, with length and time limits. */
import type { Socket } from "node:net";
import type { Clock } from "../base/clock.js";

export type LineResult =
  /** A line without its terminator. EOF from the client also terminates a line. */
  | {
      readonly kind: "line";
      readonly bytes: Buffer;
      /** Data received after the line, including the line terminator. */
      readonly rest: Buffer;
    }
  /** The client disconnected without sending a line. */
  | { readonly kind: "left" }
  /** The line exceeded the limit; `start` is the part received so far. */
  | { readonly kind: "too-long"; readonly start: Buffer }
  | { readonly kind: "too-late" };

export interface LineLimits {
  readonly timeMs: number;
  /** Returns the maximum line length, given the bytes received so far. */
  readonly bytesMax: (start: Buffer) => number;
}

/** Reads one line from a socket and leaves the socket paused. Never rejects. */
export function readLine(socket: Socket, clock: Clock, limits: LineLimits): Promise<LineResult> {
  return new Promise((resolve) => {
    // The buffer grows by doubling, so a client that sends one byte at a time does not cause a copy per byte.
    let buffer: Buffer = Buffer.alloc(0);
    let bytes = buffer;
    const finish = (result: LineResult) => {
      timer.cancel();
      socket.off("data", onData).off("end", onEnd).off("close", onEnd);
      socket.pause();
      resolve(result);
    };
    const onData = (chunk: Buffer) => {
      const end = findLineEnd(chunk);
      const part = end < 0 ? chunk : chunk.subarray(0, end);
      const length = bytes.length + part.length;
      if (length > buffer.length) buffer = Buffer.concat([bytes], length * 2);
      part.copy(buffer, bytes.length);
      bytes = buffer.subarray(0, length);
      if (bytes.length > limits.bytesMax(bytes)) finish({ kind: "too-long", start: bytes });
      else if (end >= 0) finish({ kind: "line", bytes, rest: chunk.subarray(end) });
    };
    const onEnd = () => finish(bytes.length > 0 ? { kind: "line", bytes, rest: Buffer.alloc(0) } : { kind: "left" });
    const timer = clock.setTimer(() => finish({ kind: "too-late" }), limits.timeMs);
    socket.on("data", onData).once("end", onEnd).once("close", onEnd);
  });
}

/**
 * Reads the headers after an HTTP request line. Never rejects; the socket is left paused.
 * @param start data received after the request line, including the line terminator
 * @returns the headers; undefined if they exceed a limit
 */
export function readHeaders(
  socket: Socket,
  start: Buffer,
  clock: Clock,
  { timeMs, bytesMax }: { readonly timeMs: number; readonly bytesMax: number },
): Promise<string | undefined> {
  return new Promise((resolve) => {
    let head = "";
    const finish = (result: string | undefined) => {
      timer.cancel();
      socket.off("data", onData).off("end", onEnd).off("close", onEnd);
      socket.pause();
      resolve(result);
    };
    const onData = (chunk: Buffer) => {
      // The empty line may be split across two chunks.
      const searchFrom = Math.max(0, head.length - 2);
      head += chunk.toString("latin1");
      if (head.length > bytesMax) finish(undefined);
      else if (/\n\r?\n/.test(head.slice(searchFrom))) finish(head);
    };
    const onEnd = () => finish(head);
    const timer = clock.setTimer(() => finish(undefined), timeMs);
    socket.on("data", onData).once("end", onEnd).once("close", onEnd);
    socket.resume();
    onData(start);
    if (socket.readableEnded || socket.destroyed) onEnd();
  });
}

function findLineEnd(chunk: Buffer): number {
  const lf = chunk.indexOf("\n");
  const cr = chunk.indexOf("\r");
  return lf < 0 || cr < 0 ? Math.max(lf, cr) : Math.min(lf, cr);
}
