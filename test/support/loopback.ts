/** Test clients that use real loopback sockets, including deliberately misbehaving clients. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";

const SILENT_MS_MAX = 60_000;

/**
 * Sends the request, half-closes the socket and reads until EOF. If the connection is reset, returns the data received
 * so far.
 */
export async function sendRequest(port: number, request: string | Buffer = "", host = "127.0.0.1"): Promise<string> {
  const socket = connect({ port, host, allowHalfOpen: true });
  const chunks: Buffer[] = [];
  socket.on("data", (chunk) => chunks.push(chunk));
  socket.on("error", () => {});
  // If the peer was killed, its port may now belong to another process that never responds.
  socket.setTimeout(SILENT_MS_MAX, () => socket.destroy());
  if (request.length > 0) socket.end(request);
  await new Promise((resolve) => socket.once("close", resolve));
  return Buffer.concat(chunks).toString("utf8");
}

/**
 * Opens a connection to a loopback port.
 * @throws ECONNREFUSED if nothing is listening
 */
export async function openConnection(port: number): Promise<Socket> {
  const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
  socket.on("error", () => {});
  await once(socket, "connect");
  return socket;
}

/** Resolves once the peer has closed or reset the connection. Received data is discarded. */
export async function waitForClose(socket: Socket): Promise<void> {
  socket.resume();
  if (!socket.closed && !socket.readableEnded) await Promise.race([once(socket, "close"), once(socket, "end")]);
  socket.destroy();
}

/**
 * Polls until the condition is true. Intended for socket events with unpredictable timing. The wait is limited only by
 * the test timeout.
 */
export async function waitUntil(condition: () => boolean): Promise<void> {
  while (!condition()) await turn();
}

/** Finds a free port, for programs that require an explicit port number. */
export function findFreePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once("error", reject);
    probe.listen(0, "127.0.0.1", () => {
      const address = probe.address();
      probe.close(() => resolve(typeof address === "object" && address !== null ? address.port : 0));
    });
  });
}
