/**
 * Finds processes on this machine that would start receiving a group's packets if we joined it. On Linux, a socket
 * bound to the wildcard address receives from every group that any socket on the machine has joined (IP_MULTICAST_ALL,
 * enabled by default). A gmond that receives unicast on such a socket would then list all hosts of the group and never
 * forget them.
 */
import { readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import type { Address } from "../../../core/net/address.js";

/** The contents of the kernel's tables; "" if a table is missing, as on other operating systems. */
export interface NeighbourTables {
  /** /proc/net/udp or udp6, depending on the group's address family. */
  readonly sockets: string;
  /** /proc/net/igmp or igmp6, depending on the group's address family. */
  readonly groups: string;
}

export type ReadNeighbours = (family: 4 | 6) => NeighbourTables;

/** Reads the kernel's tables of UDP sockets and multicast groups for an address family. */
export const readNeighbours: ReadNeighbours = (family) => ({
  sockets: readTable(family === 4 ? "/proc/net/udp" : "/proc/net/udp6"),
  groups: readTable(family === 4 ? "/proc/net/igmp" : "/proc/net/igmp6"),
});

function readTable(file: string): string {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return "";
  }
}

/**
 * Checks whether another process receives the group's packets only because we joined it.
 * @param ownMemberships how many times we have joined the group
 */
export function hasUnintendedReceiver(listen: Address, ownMemberships: number, read: ReadNeighbours): boolean {
  const family = isIPv6(listen.host) ? 6 : 4;
  const { sockets, groups } = read(family);
  if (!hasWildcardSocket(sockets, listen.port)) return false;
  // If another process has joined too, the wildcard socket receives the group's packets anyway.
  const members = family === 4 ? countIpv4Members(groups, listen.host) : countIpv6Members(groups, listen.host);
  return members <= ownMemberships;
}

/**
 * Checks whether a socket is bound to the wildcard address on the port. Lines look like `92: 00000000:21C9
 * 00000000:0000 07 ...`: slot, local address, remote address.
 * @param table the UDP sockets of one address family
 */
export function hasWildcardSocket(table: string, port: number): boolean {
  const wanted = port.toString(16).toUpperCase().padStart(4, "0");
  return table.split("\n").some((line) => {
    const [, local = ""] = line.trim().split(/\s+/);
    const [address = "", localPort] = local.split(":");
    return localPort === wanted && /^0+$/.test(address);
  });
}

/**
 * Counts the members of an IPv4 group. Lines look like `470B02EF 1 0:00000000 0`: the group in host byte order, then
 * its number of users.
 */
function countIpv4Members(table: string, group: string): number {
  const word = group
    .split(".")
    .reverse()
    .map((byte) => Number(byte).toString(16).padStart(2, "0"))
    .join("")
    .toUpperCase();
  return sumUsers(table, (fields) => (fields[0] === word ? Number(fields[1]) : 0));
}

/** Counts the members of an IPv6 group. Lines look like `4 eth0 ff150000000000000000000000000001 1 00000004 0`. */
function countIpv6Members(table: string, group: string): number {
  const digits = expandGroup(group.replace(/%.*$/, ""));
  return sumUsers(table, (fields) => (fields[2] === digits ? Number(fields[3]) : 0));
}

function sumUsers(table: string, countUsers: (fields: readonly string[]) => number): number {
  return table.split("\n").reduce((sum, line) => sum + (countUsers(line.trim().split(/\s+/)) || 0), 0);
}

/** Expands a group such as "ff15::1" to 32 hex digits. A group is never written with an IPv4 suffix. */
function expandGroup(group: string): string {
  const [head = "", tail] = group.toLowerCase().split("::");
  const splitWords = (text: string) => (text === "" ? [] : text.split(":").map((word) => word.padStart(4, "0")));
  const before = splitWords(head);
  const after = splitWords(tail ?? "");
  const zeros = new Array<string>(Math.max(0, 8 - before.length - after.length)).fill("0000");
  return [...before, ...zeros, ...after].join("");
}
