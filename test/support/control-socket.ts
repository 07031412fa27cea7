/** Sends requests to a collector's control interface through its Unix socket, as commands and the viewer do. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { openRequest } from "../../core/net/outgoing.js";
import { connectToPrivateSocket } from "../../core/net/private-socket.js";

interface ControlRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

/**
 * Works like `fetch`, but connects to the Unix socket that corresponds to the URL's address. Over plain TCP, the
 * control port serves only /livez, /readyz and /metrics.
 */
export async function fetchControl(url: string, { body, ...options }: ControlRequest = {}): Promise<Response> {
  const { hostname, port } = new URL(url);
  const socket = await connectToPrivateSocket({ host: hostname, port: Number(port) });
  if (socket === undefined) throw new Error(`no collector has a socket for ${url}`);
  const request = openRequest(url, { ...options, createConnection: () => socket });
  const [response] = (await once(request.end(body), "response")) as [IncomingMessage];
  const bytes = Buffer.concat(await response.toArray());
  return new Response(bytes, { status: response.statusCode ?? 0, headers: response.headers as Record<string, string> });
}
