/** Opens connections to the collector. */

import { connect, type Socket } from "node:net";
import { getErrorMessage } from "../../core/base/errors.js";
import { isLoopback } from "../../core/net/access-list.js";
import { formatAddress } from "../../core/net/address.js";
import { checkLoopbackListener, findOwnerUid } from "../../core/net/port-owner.js";
import { type CollectorAddress, connectToPrivateSocket } from "../../core/net/private-socket.js";
import { dialTls, TLS_READY, type TlsPeer } from "../../core/net/tls-client.js";
import { CollectorUnreachable } from "./client.js";

export interface Connection {
  readonly socket: Socket;
  /** TLS settings; undefined for unencrypted connections. */
  readonly tls: TlsPeer | undefined;
  /** Name of the socket event that signals readiness; undefined if the connection is already ready. */
  readonly readyEvent: string | undefined;
}

/**
 * Connects to a collector that has proved its identity, through the owner of its Unix socket or through its
 * certificate. Only such a connection may carry secrets. Local connections never use TLS, because the collector expects
 * plain TCP from its own machine.
 * @returns undefined if neither is available
 * @throws GrateError if a certificate file is invalid
 */
export async function openAuthenticatedConnection(
  address: CollectorAddress,
  tls: TlsPeer | undefined,
): Promise<Connection | undefined> {
  const unixSocket = await connectToPrivateSocket(address);
  if (unixSocket !== undefined) return { socket: unixSocket, tls: undefined, readyEvent: undefined };
  if (tls === undefined || isLoopback(address.host)) return undefined;
  return { socket: dialTls(address, tls), tls, readyEvent: TLS_READY };
}

/**
 * Connects to the query port, whose requests contain no secrets. Uses plain TCP if there is no better way.
 * @throws GrateError if a certificate file is invalid, or CollectorUnreachable if a loopback port is closed or belongs
 *   to another user, who could send false data
 */
export async function openQueryConnection(address: CollectorAddress, tls: TlsPeer | undefined): Promise<Connection> {
  const authenticated = await openAuthenticatedConnection(address, tls);
  if (authenticated !== undefined) return authenticated;
  const host = isLoopback(address.host) ? findTrustedHost(address) : address.host;
  return { socket: connect({ host, port: address.port }), tls: undefined, readyEvent: "connect" };
}

function findTrustedHost(address: CollectorAddress): string {
  const { tokenFile, onUntrusted } = address;
  try {
    const { host, problem } = checkLoopbackListener(address, tokenFile ? findOwnerUid(tokenFile) : undefined);
    if (problem === "") return host;
    if (onUntrusted === undefined) throw new Error(problem);
    onUntrusted(problem);
    return host;
  } catch (error) {
    throw new CollectorUnreachable(`request to ${formatAddress(address)}: ${getErrorMessage(error)}`);
  }
}
