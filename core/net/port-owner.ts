/** Finds out who is listening on a local TCP port. Any user can occupy a port while its service is stopped. */
import { closeSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { BlockList, isIP } from "node:net";
import { endianness } from "node:os";
import { getErrorCode } from "../base/errors.js";
import { printableName } from "../base/printable.js";
import { type Address, formatAddress } from "./address.js";
import { isLocalOrigin } from "./browser-guard.js";

/** Maximum amount to read from a socket table, enough for 20,000 listeners. Any further listeners count as absent. */
const TABLE_BYTES_MAX = 4 * 2 ** 20;
const LISTENING_STATE = "0A";
/** The state of a UDP socket that is bound but not connected. */
const BOUND_STATE = "07";
/** The lowest ID of an ordinary user on current distributions. Lower IDs belong to root and to system accounts. */
const ORDINARY_UID_MIN = 1_000;
/** systemd creates these directories for the services' users, whose IDs are dynamic. */
const SERVICE_DIRECTORIES = ["/run/grate-collector", "/run/grate-viewer"];

export interface Listener extends Address {
  readonly uid: number;
}

/** Parses the listening sockets in /proc/net/tcp or /proc/net/tcp6, or the sockets in another state. */
export function parseListeners(table: string, wantedState = LISTENING_STATE): Listener[] {
  return table.split("\n").flatMap((line) => {
    const [, local = "", , state, , , , uid, timeout] = line.trim().split(/\s+/);
    // The last line may be truncated.
    if (state !== wantedState || timeout === undefined) return [];
    const [host = "", port = ""] = local.split(":");
    // The kernel prints an address as 32-bit words in the machine's byte order.
    const bytes = Buffer.from(host, "hex");
    if (endianness() === "LE") bytes.swap32();
    const text = bytes.length === 4 ? bytes.join(".") : bytes.toString("hex").replace(/(.{4})(?=.)/g, "$1:");
    return [{ host: text, port: Number.parseInt(port, 16), uid: Number(uid) }];
  });
}

/** Returns the listener that receives connections to an IP address. Like the kernel, it prefers an exact match. */
export function selectListener(listeners: readonly Listener[], { host, port }: Address): Listener | undefined {
  const onPort = listeners.filter((listener) => listener.port === port);
  for (const candidate of [host, ...(isIP(host) === 4 ? ["0.0.0.0"] : []), "::"]) {
    // A BlockList compares addresses regardless of their notation, including IPv4-mapped ones.
    const list = new BlockList();
    list.addAddress(candidate, getFamily(candidate));
    const found = onPort.find((listener) => list.check(listener.host, getFamily(listener.host)));
    if (found !== undefined) return found;
  }
  return undefined;
}

const getFamily = (host: string) => (isIP(host) === 4 ? "ipv4" : "ipv6");

/** Lists the listening TCP sockets of this network namespace. */
export function readListeners(): Listener[] {
  return ["/proc/net/tcp", "/proc/net/tcp6"].flatMap((path) => parseListeners(readStartOfTable(path)));
}

/** Lists the listeners on a port. It looks twice, because a table can skip an entry while other ports are closing. */
function readListenersOnPort(port: number): Listener[] {
  const read = () => readListeners().filter((listener) => listener.port === port);
  const listeners = read();
  return listeners.length > 0 ? listeners : read();
}

/** Reads a socket table up to its first connection. Listeners come first, and the rest may be huge. */
function readStartOfTable(path: string): string {
  let descriptor: number;
  try {
    descriptor = openSync(path, "r");
  } catch {
    // IPv6 is disabled.
    return "";
  }
  try {
    const buffer = Buffer.alloc(65_536);
    let table = "";
    while (table.length < TABLE_BYTES_MAX) {
      const chunk = buffer.toString("latin1", 0, readSync(descriptor, buffer));
      table += chunk;
      if (chunk === "" || /:[\dA-F]{4} 0[^A] /.test(chunk)) break;
    }
    return table;
  } finally {
    closeSync(descriptor);
  }
}

/** The result of checking who is listening on a loopback address. */
export interface CheckedListener {
  /** The IP address to connect to. */
  readonly host: string;
  /** Why the listener cannot be trusted, or "" if it can. */
  readonly problem: string;
}

/**
 * Checks that a loopback port does not belong to another ordinary user. The caller must connect immediately.
 * @param trustedUid a user to trust in addition to the current user, system accounts, the services and
 *   $GRATE_TRUSTED_UID
 * @throws an error with the code ECONNREFUSED if nothing is listening, because a user could begin to listen just before
 *   the caller connects
 */
export function checkLoopbackListener(
  address: Address,
  trustedUid?: number,
  listeners: readonly Listener[] = readListenersOnPort(address.port),
): CheckedListener {
  const checked = listLoopbackHosts(address.host).flatMap((host) => {
    const uid = selectListener(listeners, { host, port: address.port })?.uid;
    return uid === undefined ? [] : [{ host, problem: describeProblem(uid, trustedUid) }];
  });
  const best = checked.find(({ problem }) => problem === "") ?? checked[0];
  if (best !== undefined) return best;
  throw Object.assign(new Error(`connect ECONNREFUSED ${formatAddress(address)}`), { code: "ECONNREFUSED" });
}

/**
 * Checks that a browser or script that opens a local URL cannot reach another ordinary user's process.
 * @returns a description of the problem; undefined if there is none, if nothing is listening, or if the URL is not local
 */
export function findImpostorAtUrl(url: string, trustedUid?: number): string | undefined {
  const { protocol, hostname, port } = new URL(url);
  if (protocol !== "http:" || !isLocalOrigin(url)) return undefined;
  const listeners = readListenersOnPort(Number(port || 80));
  return listLoopbackHosts(hostname.replace(/^\[|\]$/g, ""))
    .map((host) => selectListener(listeners, { host, port: Number(port || 80) }))
    .map((listener) => listener && describeProblem(listener.uid, trustedUid))
    .find(Boolean);
}

const listLoopbackHosts = (host: string) => (isIP(host) === 0 ? ["127.0.0.1", "::1"] : [host]);

function describeProblem(uid: number, trustedUid: number | undefined): string {
  const trusted = [trustedUid, ...SERVICE_DIRECTORIES.map(findOwnerUid), Number(process.env["GRATE_TRUSTED_UID"])];
  if (isOwnOrSystemUid(uid) || trusted.includes(uid)) return "";
  const advice = `if that user runs Grate for you, set GRATE_TRUSTED_UID=${uid}`;
  return `the port belongs to ${describeUser(uid)}, who may be posing as Grate; ${advice}`;
}

/** Names the user who occupies an address that could not be bound. Returns undefined if it is not another user. */
export function describePortHolder(address: Address, error: unknown): string | undefined {
  if (getErrorCode(error) !== "EADDRINUSE") return undefined;
  const listeners = readListeners();
  const exact = isIP(address.host) === 0 ? undefined : selectListener(listeners, address);
  const uid = (exact ?? listeners.find(({ port }) => port === address.port))?.uid;
  return uid === undefined || uid === process.getuid?.() ? undefined : describeUser(uid);
}

/** Names the ordinary user who occupies a UDP port. Returns undefined for a system account, such as gmond's. */
export function describeUdpPortHolder({ port }: Address): string | undefined {
  const holder = ["/proc/net/udp", "/proc/net/udp6"]
    .flatMap((path) => parseListeners(readStartOfTable(path), BOUND_STATE))
    .find((socket) => socket.port === port && !isOwnOrSystemUid(socket.uid));
  return holder && describeUser(holder.uid);
}

/** Checks whether a user ID is that of the current user, root or a system account. */
export function isOwnOrSystemUid(uid: number): boolean {
  return uid < ORDINARY_UID_MIN || uid === process.getuid?.();
}

/** Returns the user ID of a file's owner, or undefined if the file is missing or inaccessible. */
export function findOwnerUid(path: string): number | undefined {
  try {
    return statSync(path).uid;
  } catch {
    return undefined;
  }
}

/** Describes a user. Only local accounts are named, because a directory service may be slow to respond. */
function describeUser(uid: number): string {
  try {
    const [, name] = new RegExp(`^([^:\\n]+):[^:\\n]*:${uid}:`, "m").exec(readFileSync("/etc/passwd", "utf8")) ?? [];
    if (name !== undefined) return `the user ${printableName(name)} (UID ${uid})`;
  } catch {
    // A container may lack the file.
  }
  return `the user with UID ${uid}`;
}
