/**
 * The collector's Unix sockets. Any user can listen on a loopback port while it is free, but only the owner of a
 * directory can create a socket in it. Local clients therefore send secrets only to these sockets. Other users cannot
 * connect to them, so they cannot exhaust the connections either. Clients find the sockets without any configuration.
 */

import {
  chmodSync,
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  rmSync,
  type Stats,
} from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type Address, formatAddress } from "./address.js";
import { findOwnerUid } from "./port-owner.js";

/** Maximum number of connections. The only clients are one viewer and a few commands. */
export const CLIENTS_MAX = 256;

/** The service's runtime directory. Only root can create it; systemd creates it when the service starts. */
const SERVICE_DIRECTORY = "/run/grate-collector";

/** The subdirectory of the state directory that holds sockets. */
const SOCKETS_DIRECTORY = "sockets";

/** The address of one of a collector's ports. */
export interface CollectorAddress extends Address {
  /** The path of the client's token in the collector's state directory. Its owner is trusted to be the collector. */
  readonly tokenFile?: string | undefined;
  /** If set, a query port that belongs to another user is used anyway, and this function receives a warning. */
  readonly onUntrusted?: ((warning: string) => void) | undefined;
}

/** Lists the directories in which clients that do not know the state directory look, in order of preference. */
function listRuntimeDirectories(): readonly string[] {
  const runtimeDirectory = process.env["XDG_RUNTIME_DIR"];
  return [
    SERVICE_DIRECTORY,
    ...(runtimeDirectory ? [join(runtimeDirectory, "grate-collector")] : []),
    join(tmpdir(), `grate-collector-${getOwnUid()}`),
  ];
}

/**
 * Listens on the Unix sockets that correspond to a TCP address. One is in the state directory, which no other user can
 * occupy and which does not depend on the environment. Another is in the first usable runtime directory, which also
 * works if the disk is full, and for a viewer that cannot enter the state directory.
 * @param address an address that no other collector serves, so any existing socket with that name is stale
 * @returns the servers; none if no directory is usable
 */
export async function listenOnPrivateSockets(
  address: Address,
  stateDir: string | undefined,
  onClient: (socket: Socket) => void,
): Promise<Server[]> {
  const servers: Server[] = [];
  for (const candidates of [stateDir ? [join(stateDir, SOCKETS_DIRECTORY)] : [], listRuntimeDirectories()]) {
    for (const directory of candidates) {
      const server = await listenInDirectory(directory, getSocketName(address), onClient);
      if (server === undefined) continue;
      servers.push(server);
      break;
    }
  }
  return servers;
}

/** Removes the sockets that a killed collector left in a state directory. The caller must own that directory. */
export function removeStaleSockets(stateDir: string): void {
  const directory = openDirectory(join(stateDir, SOCKETS_DIRECTORY), (stats) => isPrivate(stats, getOwnUid()));
  if (directory === undefined) return;
  try {
    for (const entry of readdirSync(directory.path, { withFileTypes: true }))
      if (entry.isSocket()) rmSync(join(directory.path, entry.name));
  } catch {
    // A stale socket does no harm, because it refuses connections.
  }
  directory.close();
}

async function listenInDirectory(
  path: string,
  name: string,
  onClient: (socket: Socket) => void,
): Promise<Server | undefined> {
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch {
    // The directory already exists, or cannot be created.
  }
  const directory = openDirectory(path, (stats) => isPrivate(stats, getOwnUid()));
  if (directory === undefined) return undefined;
  const socketPath = join(directory.path, name);
  const server = createServer({ allowHalfOpen: true }, onClient);
  server.maxConnections = CLIENTS_MAX;
  // Node.js removes the socket by its path when the server closes, so the directory has to stay open until then.
  server.once("close", directory.close);
  try {
    rmSync(socketPath, { force: true });
    await new Promise<void>((resolve, reject) => server.on("error", reject).listen(socketPath, resolve));
    chmodSync(socketPath, 0o660);
    return server;
  } catch {
    server.close();
    return undefined;
  }
}

/**
 * Connects to the Unix socket for an address, if its directory belongs to the owner of the token, to the service or to
 * the current user. Returns undefined if there is no such socket, access is denied, or no process is listening on it.
 */
export async function connectToPrivateSocket(address: CollectorAddress): Promise<Socket | undefined> {
  const { tokenFile } = address;
  const candidates = listRuntimeDirectories().map((path) => ({ path, ownerUid: getOwnUid() as number | undefined }));
  if (tokenFile !== undefined)
    candidates.unshift({ path: join(dirname(tokenFile), SOCKETS_DIRECTORY), ownerUid: findOwnerUid(tokenFile) });
  for (const { path, ownerUid } of candidates) {
    // The service's user may be dynamic. Whoever owns its directory was chosen by root.
    const directory = openDirectory(path, (stats) =>
      isPrivate(stats, path === SERVICE_DIRECTORY ? stats.uid : ownerUid),
    );
    if (directory === undefined) continue;
    const socket = connect({ path: join(directory.path, getSocketName(address)) });
    const isOpen = await new Promise<boolean>((resolve) => {
      socket.once("error", () => resolve(false)).once("connect", () => resolve(true));
    });
    directory.close();
    if (isOpen) return socket;
  }
  return undefined;
}

/**
 * Opens a directory if it passes a check. The returned path goes through the file descriptor, so the directory cannot be
 * replaced after the check, and the path always fits into the 108 bytes of a socket address.
 */
function openDirectory(path: string, isTrusted: (stats: Stats) => boolean) {
  let descriptor: number;
  try {
    descriptor = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  } catch {
    return undefined;
  }
  const close = () => closeSync(descriptor);
  if (isTrusted(fstatSync(descriptor))) return { path: `/proc/self/fd/${descriptor}`, close };
  close();
  return undefined;
}

/** These hosts share a socket, because a client may use any of them to reach a collector that listens on another. */
const LOCAL_HOSTS = ["localhost", "0.0.0.0", "::", "::1"];
/** Longer host names are truncated, so that the socket's path fits into its address. */
const HOST_LENGTH_MAX = 56;

/**
 * Returns the socket's file name. The name includes the network namespace, because the same address inside a container
 * is a different endpoint. Clients of that endpoint must not connect to this socket.
 */
function getSocketName({ host, port }: Address): string {
  const [namespace = "0"] = /\d+/.exec(readlinkSync("/proc/self/ns/net")) ?? [];
  const name = LOCAL_HOSTS.includes(host) ? "127.0.0.1" : host.slice(0, HOST_LENGTH_MAX);
  return `${formatAddress({ host: name, port })}-${namespace}.sock`;
}

/** Checks that a directory has the given owner, that nobody else can write to it, and that only its group can enter. */
function isPrivate({ uid, mode }: Stats, ownerUid: number | undefined): boolean {
  return uid === ownerUid && (mode & 0o027) === 0;
}

function getOwnUid(): number {
  return process.getuid?.() ?? -1;
}
