/**
 * A private Unix socket that local processes of the same user or group can use instead of a TCP port. Other users
 * cannot access its directory, so they cannot exhaust its connections. The viewer and the CLI commands find the socket
 * without any configuration.
 */
import { chmodSync, lstatSync, mkdirSync, readlinkSync, rmSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Address, formatAddress } from "./address.js";

/** Maximum number of connections. The only clients are one viewer and a few commands. */
export const CLIENTS_MAX = 256;

/** The service's runtime directory. Only root can create it; systemd creates it when the service starts. */
const SERVICE_DIRECTORY = "/run/grate-collector";

/**
 * Lists the directories that may contain private sockets, in order of preference. The state directory is unsuitable:
 * its path may be too long for a socket, or on a network file system.
 */
export function listPrivateSocketDirectories(env: NodeJS.ProcessEnv = process.env): readonly string[] {
  const runtimeDirectory = env["XDG_RUNTIME_DIR"];
  const others = [
    ...(runtimeDirectory ? [join(runtimeDirectory, "grate-collector")] : []),
    join(tmpdir(), `grate-collector-${getOwnUid()}`),
  ];
  return [SERVICE_DIRECTORY, ...others];
}

/**
 * Listens on the private Unix socket that corresponds to a TCP address.
 * @param address an address that no other collector serves, so any existing socket with that name is stale
 * @param directories candidate directories, of which the first usable one is chosen
 * @returns undefined if no directory is usable; clients then connect to the port
 */
export async function listenOnPrivateSocket(
  address: Address,
  directories: readonly string[],
  onClient: (socket: Socket) => void,
): Promise<Server | undefined> {
  for (const directory of directories) {
    try {
      mkdirSync(directory, { mode: 0o700 });
    } catch {
      // The directory already exists, or cannot be created.
    }
    if (!isOurs(directory)) continue;
    const path = join(directory, getSocketName(address));
    rmSync(path, { force: true });
    const server = createServer({ allowHalfOpen: true }, onClient);
    server.maxConnections = CLIENTS_MAX;
    const isOpen = await new Promise<boolean>((resolve) => {
      server.on("error", () => resolve(false));
      server.listen(path, () => resolve(true));
    });
    if (!isOpen) continue;
    chmodSync(path, 0o660);
    return server;
  }
  return undefined;
}

/**
 * Connects to the private socket for an address. Returns undefined if there is none, access is denied, or no process is
 * listening on it.
 */
export async function connectToPrivateSocket(address: Address): Promise<Socket | undefined> {
  for (const directory of listPrivateSocketDirectories()) {
    if (!isOurs(directory) && directory !== SERVICE_DIRECTORY) continue;
    const socket = connect({ path: join(directory, getSocketName(address)) });
    const isOpen = await new Promise<boolean>((resolve) => {
      socket.once("error", () => resolve(false)).once("connect", () => resolve(true));
    });
    if (isOpen) return socket;
  }
  return undefined;
}

const LOOPBACK_BY_HOST: Readonly<Record<string, string>> = {
  localhost: "127.0.0.1",
  "0.0.0.0": "127.0.0.1",
  "::": "::1",
};

/**
 * Returns the socket's file name. The name includes the network namespace, because the same address inside a container
 * is a different endpoint. Clients of that endpoint must not connect to this socket.
 */
function getSocketName({ host, port }: Address): string {
  const [namespace = "0"] = /\d+/.exec(readlinkSync("/proc/self/ns/net")) ?? [];
  return `${formatAddress({ host: LOOPBACK_BY_HOST[host] ?? host, port })}-${namespace}.sock`;
}

function isOurs(directory: string): boolean {
  try {
    const stats = lstatSync(directory);
    return stats.isDirectory() && stats.uid === getOwnUid() && (stats.mode & 0o027) === 0;
  } catch {
    return false;
  }
}

function getOwnUid(): number {
  return process.getuid?.() ?? -1;
}
