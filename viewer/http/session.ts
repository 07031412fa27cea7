/**
 * Splits a session's secret between a cookie and a key, each of which is worthless without the other.
 *
 * Browsers send a cookie to every port of a host, and let every port overwrite it, so any local user's web server can
 * get it. The page keeps the key in its local storage, which is separate for each port, and sends it in a header. The
 * key is a one-time pad: the cookie reveals nothing, and nobody can make a cookie that fits a key that they do not have.
 * The cookie is still useful, because scripts cannot read it.
 */
import { randomBytes } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { SESSION_KEY_HEADER } from "../api/responses.js";

/** Lifetime of the cookie. The collector expires the session no later than that. */
const COOKIE_MAX_AGE_S = 30 * 86_400;
const SECRET_PATTERN = /^[\w-]{1,200}$/;

/**
 * Returns the response headers that give a browser a session.
 * @param port the viewer's port
 */
export function createSessionHeaders(session: string, port: number | undefined) {
  const key = randomBytes(session.length);
  return {
    "set-cookie": formatCookie(port, xor(Buffer.from(session), key).toString("base64url"), COOKIE_MAX_AGE_S),
    [SESSION_KEY_HEADER]: key.toString("base64url"),
  };
}

/** Returns the response headers that remove a session from a browser. */
export function createSignOutHeaders(port: number | undefined) {
  return { "set-cookie": formatCookie(port, "", 0), [SESSION_KEY_HEADER]: "" };
}

/** Returns the session of a request, or undefined unless it has both a cookie and a key that may belong together. */
export function readSession(headers: IncomingHttpHeaders, port: number | undefined): string | undefined {
  const cookie = Buffer.from(findCookie(headers.cookie, getCookieName(port)) ?? "", "base64url");
  const key = Buffer.from(String(headers[SESSION_KEY_HEADER] ?? ""), "base64url");
  if (key.length !== cookie.length) return undefined;
  const session = xor(cookie, key).toString("latin1");
  return SECRET_PATTERN.test(session) ? session : undefined;
}

function xor(bytes: Buffer, key: Buffer): Buffer {
  return Buffer.from(bytes.map((byte, i) => byte ^ (key[i] as number)));
}

/** The name includes the port, so that two viewers on one host do not overwrite each other's cookies. */
const getCookieName = (port = 0) => `__Host-grate-${port}`;

function formatCookie(port: number | undefined, value: string, maxAgeS: number): string {
  return `${getCookieName(port)}=${value}; Path=/; Max-Age=${maxAgeS}; Secure; HttpOnly; SameSite=Strict`;
}

/**
 * Returns the value of a cookie, or undefined if the cookie is missing or duplicated. A duplicate means that one of the
 * copies was injected.
 */
function findCookie(header = "", name: string): string | undefined {
  const values = header.split(";").flatMap((pair) => {
    const [pairName, value = ""] = pair.trim().split("=", 2);
    return pairName === name ? [value] : [];
  });
  return values.length === 1 ? values[0] : undefined;
}
