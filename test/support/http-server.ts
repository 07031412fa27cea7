/** An HTTP server on a loopback port that records its requests. */

import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { onTestFinished } from "vitest";
import { listenOnPrivateSockets } from "../../core/net/private-socket.js";

export interface ReceivedRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface TestHttpServer {
  readonly received: ReceivedRequest[];
  /** The base URL, such as "http://127.0.0.1:40123". */
  readonly url: string;
  readonly host: string;
}

/**
 * Starts a server that stops when the test finishes.
 * @param handler handles each request, and is not required to respond
 */
export async function startHttpServer(
  handler: (response: ServerResponse, request: ReceivedRequest) => void = (response) => response.end("ok"),
  { hasUnixSocket = false } = {},
): Promise<TestHttpServer> {
  const received: ReceivedRequest[] = [];
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const { method = "", url: path = "", headers } = request;
    const recorded = { method, path, headers, body: Buffer.concat(chunks).toString("utf8") };
    received.push(recorded);
    handler(response, recorded);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  const { port } = server.address() as AddressInfo;
  if (hasUnixSocket) {
    const onClient = (socket: Socket) => void server.emit("connection", socket);
    const sockets = await listenOnPrivateSockets({ host: "127.0.0.1", port }, undefined, onClient);
    onTestFinished(() => {
      for (const socket of sockets) socket.close();
    });
  }
  const host = `127.0.0.1:${port}`;
  return { received, url: `http://${host}`, host };
}

/** Starts a server that, like a collector's control port, also has a Unix socket. */
export const startControlServer = (handler?: Parameters<typeof startHttpServer>[0]) =>
  startHttpServer(handler, { hasUnixSocket: true });

/** Returns a handler that always sends the given response. */
export const respondWith =
  (status: number, text = "", headers: Readonly<Record<string, string>> = {}) =>
  (response: ServerResponse) =>
    response.writeHead(status, headers).end(text);
