/** Parses the lists of addresses and networks in the configuration, and matches peers against them. */
import { BlockList, isIP } from "node:net";
import { GrateError } from "../base/errors.js";

export const NETWORK_EXPECTED = 'an address or network such as "10.1.2.3", "10.0.0.0/16" or "fd00::/8"';

export interface Network {
  readonly address: string;
  readonly prefix: number;
  readonly family: "ipv4" | "ipv6";
}

/** Parses an IP address or a network in CIDR notation. Returns undefined if the string is neither. */
export function parseNetwork(text: string): Network | undefined {
  const match = /^([0-9a-fA-F.:]+)(?:\/(\d{1,3}))?$/.exec(text);
  const address = match?.[1] ?? "";
  const version = isIP(address);
  if (version === 0) return undefined;
  const bits = version === 4 ? 32 : 128;
  const prefix = match?.[2] === undefined ? bits : Number(match[2]);
  return prefix > bits ? undefined : { address, prefix, family: version === 4 ? "ipv4" : "ipv6" };
}

/**
 * Returns 4 or 6 for an IP address, and 0 for anything else. It also returns 0 for an address with a zone ID, because
 * zone IDs are only meaningful on the local machine.
 */
export const getIpVersion = (text: string): number => (text.includes("%") ? 0 : isIP(text));

/** A list of IP addresses and networks to match peers against. */
export class NetworkList {
  readonly #list = new BlockList();

  /**
   * Parses the entries of a list.
   * @param setting the configuration key of the list, for the error message
   * @throws GrateError if an entry is neither an address nor a network
   */
  constructor(texts: readonly string[], setting: string) {
    for (const text of texts) {
      const network = parseNetwork(text);
      if (network === undefined) {
        throw new GrateError(`${setting}: ${JSON.stringify(text)}, expected ${NETWORK_EXPECTED}`);
      }
      this.#list.addSubnet(network.address, network.prefix, network.family);
    }
  }

  /** Whether the list matches a remote address, as reported by a socket. */
  has(remoteAddress: string): boolean {
    const address = normalizeAddress(remoteAddress);
    const version = isIP(address);
    return version !== 0 && this.#list.check(address, version === 4 ? "ipv4" : "ipv6");
  }
}

export const LOOPBACK: readonly string[] = Object.freeze(["127.0.0.0/8", "::1"]);

const loopback = new NetworkList(LOOPBACK, "loopback");

/**
 * Whether the host is localhost or a loopback address. Other names are not resolved.
 * @param host an address as reported by a socket, or a host from the configuration
 */
export function isLoopback(host: string): boolean {
  return host === "localhost" || loopback.has(host);
}

/**
 * Normalizes a peer's address by removing the IPv4-mapped prefix (::ffff:10.1.2.3) that dual-stack sockets add, and the
 * zone ID of link-local addresses.
 */
export function normalizeAddress(address: string): string {
  const withoutZone = address.replace(/%.*$/, "");
  return /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(withoutZone)?.[1] ?? withoutZone;
}
