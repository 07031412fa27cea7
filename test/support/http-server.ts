/** An HTTP server on a loopback port that records its requests. */
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { onTestFinished } from "vitest";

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
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { received, url: `http://${host}`, host };
}

/** Returns a handler that always sends the given response. */
export const respondWith =
  (status: number, text = "", headers: Readonly<Record<string, string>> = {}) =>
  (response: ServerResponse) =>
    response.writeHead(status, headers).end(text);
