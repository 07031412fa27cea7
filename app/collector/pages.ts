/** Builds web UI URLs for sign-in links. */
import { hostname } from "node:os";
import { isLoopback } from "../../core/net/access-list.js";
import { type Address, formatAddress } from "../../core/net/address.js";

const WILDCARD_HOSTS = ["0.0.0.0", "::"];

/**
 * Lists the base URLs for sign-in links in order of preference, each with a trailing slash. Remote sign-in requires
 * HTTPS, so a remote URL can only come from `notifications.link`.
 */
export function listSignInUrls({ host, port }: Address, link: string | undefined): string[] {
  const remoteUrls = link?.startsWith("https:") ? [link.replace(/\/*$/, "/")] : [];
  if (!isLoopback(host) && !WILDCARD_HOSTS.includes(host)) return remoteUrls;
  // Browsers do not isolate cookies by port. Using a dedicated host name prevents the session cookie from being sent to
  // other services on 127.0.0.1.
  const loopbackUrl = `http://${formatAddress({ host: WILDCARD_HOSTS.includes(host) ? "127.0.0.1" : host, port })}/`;
  return [...remoteUrls, `http://grate.localhost:${port}/`, loopbackUrl];
}

/**
 * Returns the viewer's HTTP URL. If the viewer listens on all addresses, the URL uses this machine's host name so that
 * it also works remotely.
 */
export function formatPageUrl({ host, port }: Address): string {
  return `http://${formatAddress({ host: WILDCARD_HOSTS.includes(host) ? hostname() : host, port })}/`;
}
