import { connect, type Socket } from "node:net";
import { isLoopback } from "../../core/net/access-list.js";
import type { Address } from "../../core/net/address.js";
import { connectToPrivateSocket } from "../../core/net/private-socket.js";
import { dialTls, TLS_READY, type TlsPeer } from "../../core/net/tls-client.js";

export interface Connection {
  readonly socket: Socket;
  /** TLS settings; undefined for unencrypted connections. */
  readonly tls: TlsPeer | undefined;
  /** Name of the socket event that signals readiness; undefined if the connection is already ready. */
  readonly readyEvent: string | undefined;
  /** Whether the traffic is safe from eavesdropping on the network. */
  readonly isPrivate: boolean;
}

/**
 * Connects to a collector port, using its Unix socket if accessible and TCP otherwise. Remote connections use TLS if
 * certificates are configured. Local connections never use TLS, because the collector expects plain TCP from its own
 * machine.
 * @throws GrateError if a certificate file is invalid
 */
export async function openConnection(address: Address, tls: TlsPeer | undefined): Promise<Connection> {
  const unixSocket = await connectToPrivateSocket(address);
  if (unixSocket !== undefined) return { socket: unixSocket, tls: undefined, readyEvent: undefined, isPrivate: true };
  const isLocal = isLoopback(address.host);
  if (tls !== undefined && !isLocal)
    return { socket: dialTls(address, tls), tls, readyEvent: TLS_READY, isPrivate: true };
  const socket = connect({ host: address.host, port: address.port });
  return { socket, tls: undefined, readyEvent: "connect", isPrivate: isLocal };
}
