import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

export interface ReceivedRequest {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** An HTTP status code, or a function that writes the response. */
export type ScriptedResponse =
  | number
  | { readonly status: number; readonly headers?: Record<string, string>; readonly body?: string | Buffer }
  | ((response: ServerResponse) => void);

export interface ScriptedServer {
  readonly url: string;
  readonly received: ReceivedRequest[];
  /** The queued responses, in order. Once they run out, the server responds with 204. */
  readonly responses: ScriptedResponse[];
  stop(): Promise<void>;
}

/** Starts an HTTP server on the loopback interface that sends scripted responses and records requests. */
export async function startScriptedServer(): Promise<ScriptedServer> {
  const received: ReceivedRequest[] = [];
  const responses: ScriptedResponse[] = [];
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    received.push({ path: request.url ?? "", headers: request.headers, body: Buffer.concat(chunks) });
    const next = responses.shift() ?? 204;
    if (typeof next === "function") return next(response);
    const { status, headers = {}, body = "" } = typeof next === "number" ? { status: next } : next;
    response.writeHead(status, headers).end(body);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    received,
    responses,
    async stop() {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
    },
  };
}
