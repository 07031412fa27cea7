/**
 * The UDP socket that receives packets from gmonds. It sends only requests to node sensors.
 *
 * For multicast, the socket is bound to the group's address, never to the wildcard address. It then receives only the
 * group's packets, and a gmond on the same machine still receives its own copy. A unicast address is never shared with
 * gmond, because each packet would reach only one of the two sockets and gmond would lose data. A group is not joined
 * if that would make another local process receive the group's packets (see neighbours.ts).
 */
import { createSocket, type Socket } from "node:dgram";
import { isIP, isIPv6 } from "node:net";
import { type NetworkInterfaceInfo, networkInterfaces } from "node:os";
import { GrateError, getErrorCode, getErrorMessage } from "../../../core/base/errors.js";
import { type Address, formatAddress } from "../../../core/net/address.js";
import { describeUdpPortHolder } from "../../../core/net/port-owner.js";
import { isMulticast } from "./addresses.js";
import { hasUnintendedReceiver, type ReadNeighbours, readNeighbours } from "./neighbours.js";

export interface ListenerOptions {
  readonly listen: Address;
  /** Name or address of the interface on which to join the group. If undefined, the kernel chooses. */
  readonly interface: string | undefined;
  readonly receiveBufferBytes: number;
}

export interface ListenerHandlers {
  /** Called for each datagram. The handler may retain the bytes. */
  onDatagram(bytes: Uint8Array, senderIp: string, senderPort: number): void;
  /** Called when the socket can no longer be used. */
  onError(error: Error): void;
}

export interface Channel {
  /** The receive buffer size granted by the kernel, which may be less than requested. */
  readonly receiveBufferBytes: number;
  /** The address that the socket listens on. The kernel chooses the port if 0 was requested. */
  readonly local: Address;
  /**
   * Joins the group, or leaves and rejoins it. Does nothing for unicast.
   * @throws GrateError if the interface is missing or down, which is worth retrying later
   * @throws UnusableAddressError if another process would receive the group's packets because of us
   */
  join(): void;
  /** Sends a datagram. Never throws; a datagram that cannot be sent is lost. */
  send(bytes: Uint8Array, to: Address): void;
  /**
   * Leaves the group if our membership has caused another process to receive its packets.
   * @throws UnusableAddressError if the group was left for that reason
   */
  checkNeighbours(): void;
  /** Closes the socket; idempotent. No handler is called afterwards. */
  close(): Promise<void>;
}

/**
 * Opens a channel.
 * @throws UnusableAddressError if the address is in use or permission is denied; retrying will not help
 * @throws GrateError for any other failure, such as an address that is not yet assigned to this machine
 */
export type OpenChannel = (options: ListenerOptions, handlers: ListenerHandlers) => Promise<Channel>;

/** Thrown if an address cannot be used and retrying will not help. */
export class UnusableAddressError extends GrateError {
  override readonly name = "UnusableAddressError";
}

/** Opens a channel, using the kernel's socket tables to detect other processes that joining the group would affect. */
export const openChannel: OpenChannel = (options, handlers) => openChannelWith(options, handlers, readNeighbours);

/**
 * Like openChannel, but with an injectable reader for the kernel's tables.
 * @param read reads the kernel's tables; replaced in tests
 */
export async function openChannelWith(
  options: ListenerOptions,
  handlers: ListenerHandlers,
  read: ReadNeighbours,
): Promise<Channel> {
  const { listen } = options;
  const multicast = isMulticast(listen.host);
  const socket = isIPv6(listen.host)
    ? createSocket({ type: "udp6", ipv6Only: true, reuseAddr: multicast })
    : createSocket({ type: "udp4", reuseAddr: multicast });
  await bind(socket, options, multicast);
  const receiveBufferBytes = enlargeBuffer(socket, options.receiveBufferBytes);
  let closed = false;
  let joined = false;
  socket.on("message", (bytes, sender) => {
    if (!closed) handlers.onDatagram(bytes, sender.address, sender.port);
  });
  socket.on("error", (error) => {
    if (!closed) handlers.onError(error);
  });
  return {
    receiveBufferBytes,
    local: { host: listen.host, port: socket.address().port },
    join() {
      if (!multicast || closed) return;
      if (joined) leave(socket, options);
      joined = false;
      if (hasUnintendedReceiver(listen, 0, read)) throw createUnintendedReceiverError(listen);
      join(socket, options);
      joined = true;
    },
    send(bytes, to) {
      if (!closed) socket.send(bytes, to.port, to.host, () => {});
    },
    checkNeighbours() {
      if (!joined || closed || !hasUnintendedReceiver(listen, 1, read)) return;
      leave(socket, options);
      joined = false;
      throw createUnintendedReceiverError(listen);
    },
    close() {
      if (closed) return Promise.resolve();
      closed = true;
      return new Promise((resolve) => socket.close(() => resolve()));
    },
  };
}

function createUnintendedReceiverError({ host, port }: Address): UnusableAddressError {
  return new UnusableAddressError(
    `Cannot join ${host}: a process on this machine is listening on port ${port} on all addresses, most likely a gmond ` +
      "that receives unicast, and would get all of the group's packets too. " +
      "Poll a gmond of the group instead (type: ganglia-xml, on its TCP port, 8649 by default), " +
      'or let that gmond receive on one address (bind = "..." in its udp_recv_channel)',
  );
}

function bind(socket: Socket, options: ListenerOptions, multicast: boolean): Promise<void> {
  const { listen } = options;
  return new Promise((resolve, reject) => {
    socket.once("error", (error) => {
      socket.close();
      reject(createBindError(error, listen));
    });
    socket.bind({ address: multicast ? withZone(options) : listen.host, port: listen.port }, () => {
      socket.removeAllListeners("error");
      resolve();
    });
  });
}

function createBindError(error: Error, listen: Address): GrateError {
  const address = formatAddress(listen);
  const code = getErrorCode(error);
  if (code === "EACCES")
    return new UnusableAddressError(`Cannot listen on ${address}: this user is not permitted to use the port`);
  if (code !== "EADDRINUSE") return new GrateError(`Cannot listen on ${address}: ${getErrorMessage(error)}`);
  const holder = describeUdpPortHolder(listen);
  if (holder !== undefined)
    return new UnusableAddressError(`Cannot listen on ${address}: the address is in use by ${holder}`);
  return new UnusableAddressError(
    `Cannot listen on ${address}: the address is in use by another process, most likely gmond, and packets cannot be shared. ` +
      `Poll it instead (type: ganglia-xml, on its TCP port, 8649 by default), ` +
      `or give the gmonds a second udp_send_channel to another port and listen on that`,
  );
}

/**
 * Returns the address to bind or send to, including the IPv6 zone. A link-local group address is only valid with a
 * zone.
 */
export function withZone({ listen, interface: wanted }: ListenerOptions): string {
  if (!isIPv6(listen.host) || listen.host.includes("%") || wanted === undefined) return listen.host;
  return `${listen.host}%${findInterfaceName(networkInterfaces(), wanted) ?? wanted}`;
}

function join(socket: Socket, options: ListenerOptions): void {
  const { listen, interface: wanted } = options;
  const local = getLocalAddress(options);
  try {
    socket.addMembership(listen.host, local);
  } catch (error) {
    const on = wanted === undefined ? "" : ` on ${wanted}`;
    throw new GrateError(`Cannot join ${listen.host}${on}: ${getErrorMessage(error)}`);
  }
}

function leave(socket: Socket, options: ListenerOptions): void {
  try {
    socket.dropMembership(options.listen.host, getLocalAddress(options));
  } catch {
    // The interface no longer exists, so the membership is already gone.
  }
}

/** Returns the interface in the form that the kernel expects: an address for IPv4, "::%eth0" for IPv6. */
export function getLocalAddress({ listen, interface: wanted }: ListenerOptions): string | undefined {
  if (wanted === undefined) return undefined;
  const found = findInterfaceAddress(networkInterfaces(), wanted, isIPv6(listen.host) ? 6 : 4);
  if (found === undefined) {
    const family = isIPv6(listen.host) ? "IPv6" : "IPv4";
    throw new GrateError(
      `Cannot join ${listen.host} on ${wanted}: there is no such interface with an ${family} address`,
    );
  }
  return found;
}

function enlargeBuffer(socket: Socket, wantedBytes: number): number {
  try {
    socket.setRecvBufferSize(wantedBytes);
    // Linux reports twice the size that was set, to allow for its bookkeeping overhead.
    const reported = socket.getRecvBufferSize();
    return process.platform === "linux" ? reported / 2 : reported;
  } catch {
    return 0;
  }
}

/** Network interfaces by name and by address. */
type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/**
 * Returns an interface in the form that socket options expect.
 * @param wanted a name such as "eth0", or an address of the interface
 * @returns an address for IPv4, "::%eth0" for IPv6; undefined if there is no such interface
 */
export function findInterfaceAddress(interfaces: Interfaces, wanted: string, version: 4 | 6): string | undefined {
  const name = isIP(wanted) === 0 ? wanted : findInterfaceName(interfaces, wanted);
  const family = `IPv${version}`;
  const address = name && interfaces[name]?.find((entry) => entry.family === family)?.address;
  if (name === undefined || address === undefined) return undefined;
  if (version === 6) return `::%${name}`;
  return isIP(wanted) === 4 ? wanted : address;
}

/** Returns the name of the interface that has the address. */
export function findInterfaceName(interfaces: Interfaces, address: string): string | undefined {
  const entry = Object.entries(interfaces).find(([, addresses]) => addresses?.some((info) => info.address === address));
  return entry?.[0];
}

/** Sends requests to the channel from its own socket. Opened only if `request-metadata` is set. */
export interface ListenerSender {
  /** Sends a datagram. Never throws; errors are passed to the error handler. */
  send(bytes: Uint8Array): void;
  /** Closes the socket; idempotent. */
  close(): Promise<void>;
}

/**
 * Opens a sender.
 * @param onError called if a datagram cannot be sent or the socket fails
 */
export type OpenSender = (options: ListenerOptions, onError: (error: unknown) => void) => ListenerSender;

/** Opens a UDP socket for sending to the channel. Datagrams are dropped until it is bound. */
export const openSender: OpenSender = (options, onError) => {
  const { listen } = options;
  const socket = createSocket(isIPv6(listen.host) ? { type: "udp6", ipv6Only: true } : { type: "udp4" });
  let closed = false;
  let bound = false;
  socket.on("error", onError);
  socket.bind(0, () => {
    bound = true;
  });
  return {
    send(bytes) {
      if (closed || !bound) return;
      try {
        // The interface is set on every send, because it may have been removed and recreated.
        const local = getLocalAddress(options);
        if (local !== undefined) socket.setMulticastInterface(local);
        socket.send(bytes, listen.port, withZone(options), (error) => {
          if (error !== null && !closed) onError(error);
        });
      } catch (error) {
        onError(error);
      }
    },
    close() {
      if (closed) return Promise.resolve();
      closed = true;
      return new Promise((resolve) => socket.close(() => resolve()));
    },
  };
};
