/**
 * HTTP on the query port. Like gmetad, it supports just enough for a browser: one request and one answer per connection. It
 * reads only the headers that show which page sent the request.
 */
import { isAllowedHost, isFromOtherSite } from "../../../core/net/browser-guard.js";

export interface HttpRequest {
  readonly method: string;
  /** As received, still encoded. */
  readonly target: string;
}

/** @returns undefined if the line is not an HTTP/1 request */
export function parseHttpRequest(line: string): HttpRequest | undefined {
  // Like gmetad, this also accepts names with unencoded blanks.
  const match = /^([A-Z]{3,16}) (.*) HTTP\/1\.\d$/.exec(line);
  return match === null ? undefined : { method: match[1] as string, target: match[2] as string };
}

/** How an HTTP request begins. */
export const HTTP_GET = "GET ";

/** @returns the method if this is the beginning of an HTTP request, else undefined */
export function httpMethod(start: string): string | undefined {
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
 * @param headers line by line
 * @param names under which the port may be reached, besides addresses and localhost; lower case
 * @returns the rejection if a page of another site sent the request, else undefined
 */
export function otherSiteRejection(headers: string, names: ReadonlySet<string>): string | undefined {
  for (const [, name = "", value = ""] of headers.matchAll(/^([\w-]+):[ \t]*(.*?)[ \t]*\r?$/gm)) {
    const lower = name.toLowerCase();
    if (lower === "host" && !isAllowedHost(value, names)) {
      return httpRejection(421, "this name is not one of the collector's: add it to serve.names");
    }
    if (lower === "sec-fetch-site" && isFromOtherSite(value)) {
      return httpRejection(403, "requests from pages of other sites are rejected");
    }
  }
  return undefined;
}

/** Everything before the body. The body ends with the connection. */
export function httpHead(status: HttpStatus, contentType: string, more: readonly string[] = []): string {
  const lines = [
    `HTTP/1.0 ${status} ${REASONS[status]}`,
    "Server: grate",
    `Content-Type: ${contentType}`,
    "X-Content-Type-Options: nosniff",
    ...more,
    "Connection: close",
  ];
  return `${lines.join("\r\n")}\r\n\r\n`;
}

/** A rejection with one line of text; an empty message sends only the head. */
export function httpRejection(status: Exclude<HttpStatus, 200>, message: string): string {
  return `${httpHead(status, "text/plain; charset=utf-8", status === 405 ? ["Allow: GET"] : [])}${message === "" ? "" : `${message}\n`}`;
}
