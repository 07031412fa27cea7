/**
 * Detects sources that point to the collector's own ports. With such a source, the collector would read its own output,
 * and silent hosts would appear to be alive forever.
 */
import { hostname, networkInterfaces } from "node:os";
import type { ServeConfig } from "../../collector/config.js";
import { isLoopback, normalizeAddress } from "../../core/net/access-list.js";
import { type Address, formatAddress } from "../../core/net/address.js";
import type { SourceConfig } from "../../sensors/config.js";

export interface OwnPortProblem {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** Lists this machine's host name and IP addresses. */
export function listOwnAddresses(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address));
  return [hostname(), ...addresses.map(normalizeAddress)];
}

/**
 * Returns a problem for each source address that points to one of the collector's own ports.
 * @param localAddresses this machine's names and addresses; names are not resolved
 */
export function findOwnPortProblems(
  { sources, serve }: { readonly sources: readonly SourceConfig[]; readonly serve: ServeConfig },
  localAddresses: readonly string[],
): OwnPortProblem[] {
  return sources.flatMap((source, index) =>
    listPolledAddresses(source).flatMap(({ path, address }) => {
      const port = (["dump", "query", "control"] as const).find((name) =>
        canReach(address, serve[name], localAddresses),
      );
      if (port === undefined) return [];
      const message =
        `${JSON.stringify(formatAddress(address))} is serve.${port} of this collector, which would poll itself; ` +
        "expected a gmond, a gmetad or another collector";
      return [{ path: ["sources", index, ...path], message }];
    }),
  );
}

function listPolledAddresses(
  source: SourceConfig,
): { readonly path: readonly PropertyKey[]; readonly address: Address }[] {
  if (source.type === "ganglia-udp") {
    const address = source["metadata-from"];
    return address === undefined ? [] : [{ path: ["metadata-from"], address }];
  }
  if (source.type !== "ganglia-xml") return [];
  // A single address may be written as a scalar instead of a list.
  if (source.address.length === 1) return source.address.map((address) => ({ path: ["address"], address }));
  return source.address.map((address, i) => ({ path: ["address", i], address }));
}

/** Checks whether a connection to `address` would reach a server that listens on `listenAddress`. */
function canReach(address: Address, listenAddress: Address, localAddresses: readonly string[]): boolean {
  if (address.port !== listenAddress.port) return false;
  const targetHost = normalizeAddress(address.host);
  const listenHost = normalizeAddress(listenAddress.host);
  if (isWildcard(listenHost))
    return isWildcard(targetHost) || isLoopback(targetHost) || localAddresses.includes(targetHost);
  return targetHost === listenHost || (isLocalhost(targetHost) && isLocalhost(listenHost));
}

function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

/**
 * Checks whether the host is "localhost", an address that "localhost" may resolve to, or a wildcard address. On Linux,
 * connections to a wildcard address reach localhost. Other addresses in 127.0.0.0/8 do not match.
 */
function isLocalhost(host: string): boolean {
  return ["localhost", "127.0.0.1", "::1"].includes(host) || isWildcard(host);
}
