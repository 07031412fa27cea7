/**
 * The viewer's listening sockets. Clients resolve names such as localhost to any loopback address, and send secrets to
 * whoever listens there, so the viewer takes its port on all of them.
 */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { networkInterfaces } from "node:os";
import { getErrorCode } from "../core/base/errors.js";
import type { Logger } from "../core/base/log.js";
import { isLoopback, normalizeAddress } from "../core/net/access-list.js";
import { type Address, formatAddress } from "../core/net/address.js";
import { createListenError } from "../core/net/listening.js";

const SETTING = "viewer.listen or --listen";
/** Further loopback addresses are not bound. Machines have two or three. */
const LOOPBACK_HOSTS_MAX = 64;
/** The errors for an address that this machine does not have, such as ::1 without IPv6. */
const ABSENT_CODES = ["EADDRNOTAVAIL", "EAFNOSUPPORT"];
/** A port that the system has chosen for one address may be in use on another. */
const FREE_PORT_ATTEMPTS_MAX = 5;

/**
 * Lists the loopback addresses that a client may end up at. The rest of 127.0.0.0/8 is reached only by typing it.
 * @param hostsFile the text of /etc/hosts, in which Debian gives the machine's own name the address 127.0.1.1
 * @param assigned the addresses of the network interfaces
 */
export function listLoopbackHosts(hostsFile: string, assigned: readonly string[]): string[] {
  const named = hostsFile.match(/(?<=^[ \t]*)127\.[\d.]+/gm) ?? [];
  const hosts = new Set(["127.0.0.1", "::1", ...named, ...assigned]);
  return [...hosts].filter(isLoopback).slice(0, LOOPBACK_HOSTS_MAX);
}

/**
 * Lists the IP addresses to bind, beginning with the configured one.
 * @throws GrateError if a name cannot be resolved
 */
export async function listHostsToBind(listen: Address): Promise<string[]> {
  const { address } = await lookup(listen.host).catch((error) => {
    throw createListenError(listen, SETTING, error);
  });
  const loopback = listLoopbackHosts(await readFile("/etc/hosts", "utf8").catch(() => ""), listAssignedHosts());
  return [address, ...loopback.filter((host) => !coversHost(address, host))];
}

function listAssignedHosts(): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((entries) => entries ?? []);
  // A link-local address cannot be bound without its interface.
  return addresses.filter(({ scopeid }) => !scopeid).map(({ address }) => address);
}

export interface ListenersOptions {
  readonly listen: Address;
  /** File descriptors of listening sockets that systemd or `grate start` holds while the viewer is not running. */
  readonly inheritedFds: readonly number[];
  readonly logger: Logger;
  readonly onConnection: (socket: Socket) => void;
}

/** Accepts connections on all of the viewer's addresses. */
export class Listeners {
  readonly #options: ListenersOptions;
  readonly #inherited: Server[] = [];
  #own: Server[] = [];
  #hosts: readonly string[] = [];
  #port: number;

  constructor(options: ListenersOptions) {
    this.#options = options;
    this.#port = options.listen.port;
  }

  /** The sockets that were not inherited. */
  get own(): readonly Server[] {
    return this.#own;
  }

  /**
   * Listens on every address, and returns the port. After a failure, the caller must call `close`.
   * @throws GrateError if any address is taken
   */
  async open(): Promise<number> {
    const { listen, inheritedFds } = this.#options;
    this.#hosts = await listHostsToBind(listen);
    for (const fd of inheritedFds) {
      const server = await this.#listen({ fd });
      this.#inherited.push(server);
      this.#port ||= getAddress(server).port;
    }
    const hosts = this.#listMissingHosts();
    for (let attempt = 1; ; attempt++) {
      try {
        for (const host of hosts) await this.#bind(host);
        return this.#port;
      } catch (error) {
        if (listen.port !== 0 || attempt === FREE_PORT_ATTEMPTS_MAX) throw error;
        for (const server of this.#own.splice(0)) server.close();
        this.#port = 0;
      }
    }
  }

  /** Stops accepting connections. Idempotent. */
  close(): void {
    for (const server of [...this.#own.splice(0), ...this.#inherited.splice(0)]) server.close();
  }

  /** Lists the addresses that no inherited socket covers, and warns if those sockets do not match the configuration. */
  #listMissingHosts(): string[] {
    const inherited = this.#inherited.map(getAddress);
    const held = inherited.filter(({ port }) => port === this.#port);
    const isMissing = (host: string) => !held.some((address) => coversHost(address.host, host));
    const [configured = "", ...others] = this.#hosts;
    const isUnwanted = ({ host }: Address) => !isLoopback(host) && host !== configured;
    if (inherited.length > 0 && (isMissing(configured) || inherited.some(isUnwanted))) {
      this.#options.logger.warn(
        { held: inherited.map(formatAddress) },
        'grate-viewer.socket does not match viewer.listen; see "Changing the address" in docs/admin/install.md',
      );
    }
    // A wildcard address cannot be bound while systemd holds a part of it, so the other parts are bound one by one.
    const isSplit = isMissing(configured) && held.some(({ host }) => coversHost(configured, host));
    const parts = isSplit ? listAssignedHosts().filter((host) => coversHost(configured, host)) : [configured];
    return [...new Set([...parts, ...others])].filter(isMissing);
  }

  async #bind(host: string): Promise<void> {
    const address = { host, port: this.#port };
    try {
      const server = await this.#listen(address);
      this.#own.push(server);
      this.#port = getAddress(server).port;
    } catch (error) {
      if (host !== this.#hosts[0] && ABSENT_CODES.includes(getErrorCode(error))) return;
      throw createListenError(address, SETTING, error);
    }
  }

  async #listen(target: Address | { readonly fd: number }): Promise<Server> {
    // These are the options of an HTTP server.
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      if ("fd" in target && !this.#isConfigured(socket)) socket.destroy();
      else this.#options.onConnection(socket);
    });
    await once(server.listen(target), "listening");
    return server.on("error", (error) => this.#options.logger.warn({ err: error }, "cannot accept a connection"));
  }

  /** An inherited socket may be left over from an earlier configuration, and must not expose the viewer. */
  #isConfigured({ localAddress = "", localPort }: Socket): boolean {
    const host = normalizeAddress(localAddress);
    const isWanted = isLoopback(host) || this.#hosts.some((bound) => coversHost(normalizeAddress(bound), host));
    return localPort === this.#port && isWanted;
  }
}

function getAddress(server: Server): Address {
  const { address, port } = server.address() as AddressInfo;
  return { host: address, port };
}

/** Whether a socket that is bound to the IP address `bound` also occupies the IP address `host`. */
function coversHost(bound: string, host: string): boolean {
  return bound === host || bound === "::" || (bound === "0.0.0.0" && !host.includes(":"));
}
