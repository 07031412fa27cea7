/** Network addresses in configuration files: "host:port", "[::1]:8649". */

export interface Address {
  /** Host name or IP address, without brackets. */
  readonly host: string;
  readonly port: number;
}

export const ADDRESS_EXPECTED = 'an address such as "10.0.0.1:8649", "node1:8649" or "[::1]:8649"';

/** Parses "host:port". Returns undefined if the string is not an address with a port. */
export function parseAddress(text: string): Address | undefined {
  const match = /^(?:\[([0-9a-fA-F:.%\w]+)\]|([^\s:[\]/]+)):(\d{1,5})$/.exec(text);
  if (match === null) return undefined;
  const port = Number(match[3]);
  if (port > 65_535) return undefined;
  return { host: (match[1] ?? match[2]) as string, port };
}

/** Formats an address as "host:port", with brackets around an IPv6 host. */
export function formatAddress(address: Address): string {
  return address.host.includes(":") ? `[${address.host}]:${address.port}` : `${address.host}:${address.port}`;
}

/** Returns an address that clients can connect to: a wildcard address is replaced with loopback. */
export function toConnectAddress(address: Address): Address {
  if (address.host === "0.0.0.0") return { ...address, host: "127.0.0.1" };
  return address.host === "::" ? { ...address, host: "::1" } : address;
}
