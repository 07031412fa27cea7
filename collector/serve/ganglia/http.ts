/**
 * Minimal HTTP support for the query port. As in gmetad, it is just enough for a browser: one request and one response
 * per connection. Only the headers that identify the requesting page are read.
 */
import { isAllowedHost, isCrossSiteRequest } from "../../../core/net/browser-guard.js";

export interface HttpRequest {
  readonly method: string;
  /** The request target as received, not yet decoded. */
  readonly target: string;
}

/** Parses an HTTP/1 request line. Returns undefined for any other line. */
export function parseHttpRequest(line: string): HttpRequest | undefined {
  // Like gmetad, this also accepts names with unencoded spaces.
  const match = /^([A-Z]{3,16}) (.*) HTTP\/1\.\d$/.exec(line);
  return match === null ? undefined : { method: match[1] as string, target: match[2] as string };
}

/** The start of an HTTP GET request. */
export const HTTP_GET = "GET ";

/** Returns the method if the text is the start of an HTTP request, otherwise undefined. */
export function parseHttpMethod(start: string): string | undefined {
  return /^([A-Z]{3,16}) /.exec(start)?.[1];
}

export const XML_TYPE = "application/xml";

const REASONS = Object.freeze({
  200: "OK",
  400: "Bad Request",
  403: "Forbidden",
  405: "Method Not Allowed",
  414: "URI Too Long",
  421: "Misdirected Request",
  431: "Request Header Fields Too Large",
  503: "Service Unavailable",
});
export type HttpStatus = keyof typeof REASONS;

/**
 * Returns a rejection if the request is cross-site, otherwise undefined.
 * @param headers one header per line
 * @param names lower-case host names by which the port may be reached, in addition to IP addresses and localhost
 */
export function checkCrossSite(headers: string, names: ReadonlySet<string>): string | undefined {
  for (const [, name = "", value = ""] of headers.matchAll(/^([\w-]+):[ \t]*(.*?)[ \t]*\r?$/gm)) {
    const lower = name.toLowerCase();
    if (lower === "host" && !isAllowedHost(value, names)) {
      return formatHttpRejection(421, "unrecognized host name; add it to serve.names");
    }
    if (lower === "sec-fetch-site" && isCrossSiteRequest(value)) {
      return formatHttpRejection(403, "cross-site requests are not allowed");
    }
  }
  return undefined;
}

/** Formats the status line and headers. The body ends when the connection closes. */
export function formatHttpHead(status: HttpStatus, contentType: string, extraHeaders: readonly string[] = []): string {
  const lines = [
    `HTTP/1.0 ${status} ${REASONS[status]}`,
    "Server: grate",
    `Content-Type: ${contentType}`,
    "X-Content-Type-Options: nosniff",
    ...extraHeaders,
    "Connection: close",
  ];
  return `${lines.join("\r\n")}\r\n\r\n`;
}

/** Formats an error response with one line of text. An empty message produces only the headers. */
export function formatHttpRejection(status: Exclude<HttpStatus, 200>, message: string): string {
  return `${formatHttpHead(status, "text/plain; charset=utf-8", status === 405 ? ["Allow: GET"] : [])}${message === "" ? "" : `${message}\n`}`;
}
