/**
 * Guards against requests that third-party sites send to an HTTP port through a browser on this machine. Cross-site
 * requests may only fetch pages and images, and this is checked before the request is processed. CORS headers
 * (Access-Control-Allow-Origin) are never sent.
 */
import { isIP } from "node:net";
import { isLoopback } from "./access-list.js";

/**
 * Whether a browser sent the request on behalf of another site.
 * @param fetchSite the Sec-Fetch-Site header; only browsers send it, and they omit it for some addresses
 */
export function isCrossSiteRequest(fetchSite: string | string[] | undefined): boolean {
  return fetchSite !== undefined && fetchSite !== "same-origin" && fetchSite !== "none";
}

/**
 * Whether the Host header refers to this machine. A third-party page can point its own domain name at our address and
 * then read responses as same-origin (DNS rebinding). That attack requires a name, so IP addresses are safe.
 * @param header the Host header
 * @param names additional names of this machine, in lower case
 */
export function isAllowedHost(header: string, names: ReadonlySet<string>): boolean {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([A-Za-z0-9._-]+))(?::\d{1,5})?$/.exec(header);
  if (match === null) return false;
  if (match[1] !== undefined) return isIP(match[1]) === 6;
  const name = (match[2] ?? "").toLowerCase().replace(/\.$/, "");
  return isIP(name) === 4 || name === "localhost" || name.endsWith(".localhost") || names.has(name);
}

/**
 * Whether the browser runs on the same machine as the server, judging by the page's origin.
 * @param origin for example "http://127.0.0.1:8660"
 */
export function isLocalOrigin(origin: string): boolean {
  if (!URL.canParse(origin)) return false;
  const { hostname } = new URL(origin);
  return hostname.endsWith(".localhost") || isLoopback(hostname.replace(/^\[|\]$/g, ""));
}
