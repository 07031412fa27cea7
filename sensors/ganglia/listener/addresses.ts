/** Recognises multicast addresses, and different forms of the same address. */
import { isIPv4, isIPv6 } from "node:net";

/**
 * Checks whether an address is a multicast group.
 * @param host a numeric address, IPv6 without brackets, with or without a zone
 */
export function isMulticast(host: string): boolean {
  if (isIPv4(host)) {
    const first = Number(host.slice(0, host.indexOf(".")));
    return first >= 224 && first <= 239;
  }
  return isIPv6(host) && /^ff[0-9a-f]{2}:/i.test(host);
}

const MAPPED_PREFIX = "::ffff:";

/**
 * Returns the same key for all forms of an address: an IPv6 socket reports IPv4 hosts as mapped addresses, and gmond
 * omits the interface from link-local ones.
 * @param address may also be a name; anything but IPv6 is returned unchanged
 */
export function toAddressKey(address: string): string {
  if (!address.includes(":")) return address;
  const zone = address.indexOf("%");
  const plain = (zone < 0 ? address : address.slice(0, zone)).toLowerCase();
  return plain.startsWith(MAPPED_PREFIX) && plain.includes(".") ? plain.slice(MAPPED_PREFIX.length) : plain;
}
