/**
 * All outgoing HTTP requests go through this file. Redirects are not followed: headers and URLs contain secrets meant
 * for one peer, and a server must not choose where the next request goes. A lint rule forbids any other way of sending
 * requests.
 */
import { type ClientRequest, type RequestOptions, request as requestPlain } from "node:http";
import { request as requestEncrypted } from "node:https";
import type { Readable } from "node:stream";

/**
 * Opens an HTTP or HTTPS request. The caller must call end() on it, and limit the size of the response when reading it.
 */
export function openRequest(url: string, options: RequestOptions): ClientRequest {
  const request = url.startsWith("https:") ? requestEncrypted(url, options) : requestPlain(url, options);
  // Without a listener, an error emitted after the caller has given up would crash the process.
  return request.on("error", () => {});
}

/**
 * Reads up to `bytesMax` bytes of a response; `isCut` is set if there were more.
 * @throws if the response is interrupted
 */
export async function readBody(response: Readable, bytesMax: number): Promise<{ bytes: Buffer; isCut: boolean }> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    size += chunk.length;
    // Breaking out of the loop closes the connection.
    if (size > bytesMax) break;
  }
  return { bytes: Buffer.concat(chunks, Math.min(size, bytesMax)), isCut: size > bytesMax };
}
