/** Checks whether a host is running. It needs no privileges, and no program there: the kernel refuses a datagram to a closed port. */
import { createSocket } from "node:dgram";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import type { Clock } from "../base/clock.js";
import { codeOf } from "../base/errors.js";
import { NetworkList } from "./access-list.js";

/** The first port that traceroute uses: it relies on the port being closed, so no service should use it. */
const CLOSED_PORT = 33_434;
export const LIMIT_MS = 400;

/**
 * Contacts only other hosts in this machine's own networks. Beyond a router, a firewall may refuse datagrams on behalf of a dead
 * host, and a forged document could make the collector send packets to strangers.
 * @returns a function that resolves to true only if the host is certainly running; it accepts any text and never rejects
 */
export function hostAsker(clock: Clock): (address: string) => Promise<boolean> {
  const own = Object.values(networkInterfaces()).flatMap((all) => (all ?? []).filter(({ internal }) => !internal));
  const networks = new NetworkList(
    own.flatMap(({ cidr }) => cidr ?? []),
    "networks of this machine",
  );
  const isAsked = (address: string) => networks.has(address) && own.every((one) => one.address !== address);
  return async (address) => isAsked(address) && refuses(address, clock);
}

/** The kernel itself rejects broadcast addresses, because the socket does not ask for them. */
function refuses(address: string, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
    const end = (isRefused: boolean) => {
      timer.cancel();
      socket.removeAllListeners().on("error", () => {});
      socket.close();
      resolve(isRefused);
    };
    const timer = clock.setTimer(() => end(false), LIMIT_MS);
    socket.once("error", (error) => end(codeOf(error) === "ECONNREFUSED"));
    socket.once("connect", () => socket.send(""));
    socket.connect(CLOSED_PORT, address);
  });
}
