/**
 * Checks whether a host is running by sending a UDP datagram to a closed port and waiting for the host's kernel to
 * reject it. This requires neither privileges nor any software on the host.
 */

import { createSocket } from "node:dgram";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import type { Clock } from "../base/clock.js";
import { getErrorCode } from "../base/errors.js";
import type { ClusterHost } from "../config/host-names.js";
import type { NamedHosts } from "../config/named-hosts.js";
import { NetworkList } from "./access-list.js";
import type { HostAddresses } from "./host-addresses.js";

/** The UDP port to probe. This is traceroute's base port, which is conventionally unused. */
const CLOSED_PORT = 33_434;
export const TIMEOUT_MS = 400;

/**
 * Creates a prober that contacts only remote hosts on directly connected networks. Other networks are excluded for two
 * reasons: a firewall might reject datagrams on behalf of a dead host, and a forged document could make the collector
 * send packets to third parties.
 *
 * A named host is probed at its address in the resolver, and an unexpected host is not probed. The reported address is
 * used only in clusters without an `expected` list.
 * @returns a function that resolves to true only if the host is definitely running; it accepts any string and never
 *   rejects
 */
export function createHostProber(
  clock: Clock,
  namedHosts: NamedHosts,
  addresses: HostAddresses,
): (reportedAddress: string, host: ClusterHost) => Promise<boolean> {
  const interfaces = Object.values(networkInterfaces()).flatMap((addresses) =>
    (addresses ?? []).filter(({ internal }) => !internal),
  );
  const networks = new NetworkList(
    interfaces.flatMap(({ cidr }) => cidr ?? []),
    "networks of this machine",
  );
  const shouldProbe = (address: string) =>
    networks.has(address) && interfaces.every((entry) => entry.address !== address);
  return async (reportedAddress, { cluster, host }) => {
    if (namedHosts.isUnexpected(cluster, host)) return false;
    const named = namedHosts.find(cluster, host);
    const address = named === undefined ? reportedAddress : await addresses.resolve(named);
    return address !== undefined && shouldProbe(address) && refusesDatagram(address, clock);
  };
}

/**
 * Whether the host rejects a datagram sent to the closed port. The local kernel rejects broadcast addresses, because
 * broadcasting is not enabled on the socket.
 */
function refusesDatagram(address: string, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
    const finish = (isRefused: boolean) => {
      timer.cancel();
      socket.removeAllListeners().on("error", () => {});
      socket.close();
      resolve(isRefused);
    };
    const timer = clock.setTimer(() => finish(false), TIMEOUT_MS);
    socket.once("error", (error) => finish(getErrorCode(error) === "ECONNREFUSED"));
    socket.once("connect", () => socket.send(""));
    socket.connect(CLOSED_PORT, address);
  });
}
