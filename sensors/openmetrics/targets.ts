/** Determines which exporters to scrape, and which host each exporter reports on. */
import { expandHosts } from "../../core/config/host-pattern.js";
import { type Address, formatAddress, parseAddress } from "../../core/net/address.js";

/** Maximum number of exporters, which equals the maximum number of hosts in a cluster. */
export const EXPORTERS_MAX = 65_536;

/** The relevant keys of the source's configuration. */
export interface TargetsConfig {
  readonly targets?: readonly string[] | undefined;
  readonly path: string;
  readonly url?: string | undefined;
  readonly hosts?: string | undefined;
  readonly tls?: object | undefined;
  readonly ca?: string | undefined;
}

export interface Target {
  /** The host name as written in the configuration. */
  readonly host: string;
  readonly url: string;
  /** The exporter's port; 0 if the exporter reports on other hosts. */
  readonly port: number;
  /** Whether an earlier target has the same host. */
  readonly isAdditional: boolean;
}

/** Checks whether TLS is enabled for all targets, including those without an https:// prefix. */
export function isEncrypted({ tls, ca }: Pick<TargetsConfig, "tls" | "ca">): boolean {
  return tls !== undefined || ca !== undefined;
}

/** Matches the host name placeholder in a URL. */
export const HOST_PLACEHOLDER = /\{\{\s*host\s*\}\}/g;

/** Lists the targets in the configured order, omitting duplicate URLs. */
export function listTargets(config: TargetsConfig): readonly Target[] {
  const { targets, path, url = "", hosts = "" } = config;
  const expand = (list: string) => expandHosts(list, EXPORTERS_MAX) ?? [];
  const all =
    targets === undefined
      ? expand(hosts).map((host) => ({ host, url: withHost(url, host), port: 0 }))
      : targets.flatMap(expand).flatMap((text) => createDirectTarget(text, path, isEncrypted(config)));
  const seen = new Set<string>();
  return [...new Map(all.map((target) => [target.url, target])).values()].map((target) => {
    const isAdditional = seen.has(target.host);
    seen.add(target.host);
    return { ...target, isAdditional };
  });
}

/** Inserts a host name into the URL. The name is encoded, so that it cannot change the rest of the URL. */
export function withHost(url: string, host: string): string {
  return url.replace(HOST_PLACEHOLDER, () => encodeURIComponent(host));
}

/**
 * Parses a target such as "node01:9100", optionally prefixed with http:// or https://. Returns undefined if it is not
 * an address.
 */
export function parseTargetAddress(text: string): Address | undefined {
  const address = parseAddress(text.replace(/^https?:\/\//, ""));
  return address === undefined || address.port === 0 ? undefined : address;
}

function createDirectTarget(text: string, path: string, isTls: boolean): Omit<Target, "isAdditional">[] {
  const address = parseTargetAddress(text);
  if (address === undefined) return [];
  const scheme = isTls || text.startsWith("https://") ? "https" : "http";
  return [{ host: address.host, port: address.port, url: `${scheme}://${formatAddress(address)}${path}` }];
}
