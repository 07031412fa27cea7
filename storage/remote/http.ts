/** Sends HTTP requests with a timeout and a limit on the response size. Responses are untrusted. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { type Clock, withAbort } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { openRequest, readBody } from "../../core/net/outgoing.js";

export interface HttpRequest {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array<ArrayBuffer> | URLSearchParams;
  /** Total timeout for the request, including reading the response. */
  readonly timeoutMs: number;
  /** Maximum size of the response, after decompression. */
  readonly responseBytesMax: number;
  /** Aborts the request. */
  readonly signal?: AbortSignal;
}

export interface HttpResponse {
  readonly status: number;
  readonly retryAfter: string | undefined;
  /** The body, truncated to responseBytesMax. */
  readonly text: string;
  readonly isCut: boolean;
}

const USER_AGENT = "grate";

/**
 * Sends a POST request and returns the response, whatever its status.
 * @throws Error naming the host if there is no response
 */
export async function post(clock: Clock, request: HttpRequest): Promise<HttpResponse> {
  const { url, headers, body, timeoutMs, responseBytesMax, signal } = request;
  const limits = {
    timeoutMs,
    late: new Error(`no response within ${timeoutMs} ms`),
    stopped: new Error("the request was aborted"),
    signal,
  };
  const isForm = body instanceof URLSearchParams;
  const content = isForm ? body.toString() : body;
  const ownHeaders = {
    ...(isForm && { "content-type": "application/x-www-form-urlencoded;charset=UTF-8" }),
    "content-length": Buffer.byteLength(content),
    "user-agent": USER_AGENT,
  };
  try {
    return await withAbort(clock, limits, async (abort) => {
      const request = openRequest(url, {
        method: "POST",
        headers: { ...headers, ...ownHeaders },
        signal: abort.signal,
      });
      request.end(content);
      const [response] = (await once(request, "response")) as [IncomingMessage];
      const { bytes, isCut } = await readBody(response, responseBytesMax);
      const { statusCode: status = 0, headers: responseHeaders } = response;
      return { status, retryAfter: responseHeaders["retry-after"], text: bytes.toString("utf8"), isCut };
    });
  } catch (error) {
    throw new Error(`${new URL(url).host}: ${getErrorMessage(error)}`);
  }
}

/** Shortens a response body to one printable line for the log. */
export function formatExcerpt(text: string): string {
  const line = text
    .replaceAll(/[^\x20-\x7e\u00a0-\ud7ff\ue000-\uffff]+/g, " ")
    .replaceAll(/ +/g, " ")
    .trim();
  return line.length > 200 ? `${line.slice(0, 200)}...` : line;
}

/** Formats a URL for the log, omitting the query string, which may contain secrets. */
export function formatUrlForLog(url: string): string {
  const { origin, pathname } = new URL(url);
  return `${origin}${pathname}`;
}
