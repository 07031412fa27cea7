/** Addresses of the pages, for links that sign in. */
import { hostname } from "node:os";
import { isLoopback } from "../../core/net/access-list.js";
import { type Address, formatAddress } from "../../core/net/address.js";

const ANY = ["0.0.0.0", "::"];

/**
 * Signing in from other machines requires HTTPS, so only `notifications.link` can have their address.
 * @returns the best first; each ends with a slash
 */
export function signInPages({ host, port }: Address, link: string | undefined): string[] {
  const remote = link?.startsWith("https:") ? [link.replace(/\/*$/, "/")] : [];
  if (!isLoopback(host) && !ANY.includes(host)) return remote;
  // Cookies ignore ports: under this name, other programs at 127.0.0.1 do not get them.
  const plain = `http://${formatAddress({ host: ANY.includes(host) ? "127.0.0.1" : host, port })}/`;
  return [...remote, `http://grate.localhost:${port}/`, plain];
}

/** The URL for users of this machine or, if all addresses are served, of other machines. */
export function plainPage({ host, port }: Address): string {
  return `http://${formatAddress({ host: ANY.includes(host) ? hostname() : host, port })}/`;
}
