/** Clients that send valid requests, send partial requests and stall, or never read the response. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connectToPrivateSocket } from "../../../core/net/private-socket.js";

/**
 * The response timeout. It is generous because queries may be queued and take 30 s each, and the machine may be busy.
 */
const RESPONSE_MS_MAX = 300_000;
/** Number of bytes checked at the start of each response. */
const HEAD_BYTES = 4_096;
/**
 * Maximum number of connections that an attacker holds open per port. When the limit is exceeded, the oldest connection
 * is closed.
 */
const HELD_MAX = 100;

/**
 * The outcome of a request. "refused" means that the request is invalid, "busy" that it may succeed later, "closed"
 * that the connection closed without a response, and "left" that the client did not wait for a response.
 */
export type Outcome = "answered" | "refused" | "busy" | "closed" | "left" | "fault" | "silent";

const heldSockets = new Map<number, Socket[]>();

/**
 * Sends a complete request and reads the entire response.
 * @param prefersUnixSocket whether to use the port's Unix socket, through which most control requests must be sent
 */
export async function sendRequest(
  port: number,
  request: string | Uint8Array,
  prefersUnixSocket = false,
): Promise<Outcome> {
  const address = { port, host: "127.0.0.1" };
  const unixSocket = prefersUnixSocket ? await connectToPrivateSocket(address) : undefined;
  const socket = unixSocket ?? connect({ ...address, allowHalfOpen: true });
  let head = "";
  socket.on("data", (chunk) => {
    if (head.length < HEAD_BYTES) head += chunk.toString("latin1");
  });
  socket.on("error", () => {});
  socket.write(request);
  const ended = new Promise<boolean>((resolve) => {
    const timer = setTimeout(() => resolve(false), RESPONSE_MS_MAX);
    for (const event of ["end", "close"]) {
      socket.once(event, () => {
        clearTimeout(timer);
        resolve(true);
      });
    }
  });
  const isEnded = await ended;
  socket.destroy();
  return isEnded ? classifyResponse(head) : "silent";
}

/** Sends data without waiting for a response or closing the connection. */
export async function sendAndAbandon(port: number, bytes: string | Uint8Array, isReading: boolean): Promise<Outcome> {
  const socket = connect({ port, host: "127.0.0.1" });
  socket.on("error", () => {});
  if (isReading) socket.resume();
  const sockets = heldSockets.get(port) ?? [];
  heldSockets.set(port, sockets);
  sockets.push(socket);
  if (sockets.length > HELD_MAX) sockets.shift()?.destroy();
  socket.write(bytes);
  await Promise.race([once(socket, "connect").catch(() => {}), once(socket, "close")]);
  return "left";
}

/** Closes all connections that the hostile clients are holding open. */
export function closeHeldConnections(): void {
  for (const socket of [...heldSockets.values()].flat()) socket.destroy();
  heldSockets.clear();
}

function classifyResponse(head: string): Outcome {
  if (head === "") return "closed";
  const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1] ?? 200);
  if (status === 503 || head.includes('<ERROR CODE="unavailable"')) return "busy";
  if (status >= 500 || head.includes('<ERROR CODE="internal"')) return "fault";
  return status >= 400 || head.includes("<ERROR CODE=") ? "refused" : "answered";
}
