/** Builds web UI URLs for sign-in links. */
import { hostname } from "node:os";
import { type Address, formatAddress } from "../../core/net/address.js";
import { isLocalOrigin } from "../../core/net/browser-guard.js";
import { getSite } from "../../triggers/notify/facts.js";

const WILDCARD_HOSTS = ["0.0.0.0", "::"];

/**
 * Lists the base URLs for sign-in links in order of preference, each with a trailing slash. A session is valid only at
 * the address where it began, so the address in notifications comes first, unless it would expose the session to the
 * network. The last URL is the viewer's own. It contains no name, which a browser could resolve to another address.
 */
export function listSignInUrls({ port }: Address, config: Parameters<typeof getSite>[0]): string[] {
  const { link } = getSite(config);
  const isSecure = link.startsWith("https:") || isLocalOrigin(link);
  return [...new Set([...(isSecure ? [`${link}/`] : []), `http://127.0.0.1:${port}/`])];
}

/**
 * Returns the viewer's HTTP URL. If the viewer listens on all addresses, the URL uses this machine's host name so that
 * it also works remotely.
 */
export function formatPageUrl({ host, port }: Address): string {
  return `http://${formatAddress({ host: WILDCARD_HOSTS.includes(host) ? hostname() : host, port })}/`;
}
