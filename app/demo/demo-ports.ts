/**
 * Chooses ports for a second installation on the same machine. The default ports are used unless they are already in
 * use.
 */
import { createServer, type Server } from "node:net";
import type { Address } from "../../core/net/address.js";
import { listen } from "../../core/net/listening.js";

const LOOPBACK = "127.0.0.1";
const DEFAULT_PORTS = { pages: 8660, dump: 8661, query: 8662, control: 8663 } as const;

type PortName = keyof typeof DEFAULT_PORTS;
export type DemoPorts = { readonly [Name in PortName]: Address };

/** Reserved ports. They stay bound until released so that another demo cannot take them in the meantime. */
export interface ReservedPorts {
  readonly ports: DemoPorts;
  /** Releases the named ports. Call this immediately before listening on those ports. */
  release(...names: readonly PortName[]): Promise<void>;
}

/**
 * Reserves the demo's four ports by listening on them.
 * @param pages the address requested by the user, for which there is no fallback. If its port is 0, the system chooses
 *   all ports.
 * @param onInUse called for each default port that is in use
 * @throws GrateError if `pages` cannot be bound
 */
export async function reservePorts(
  pages: Address | undefined,
  onInUse: (port: number, fallback: Address) => void,
): Promise<ReservedPorts> {
  const servers = new Map<PortName, Server>();
  const reserve = async (name: PortName, { host, port }: Address): Promise<Address> => {
    const server = createServer((socket) => socket.destroy()).unref();
    const reserved = { host, port: await listen(server, { host, port }, "--listen") };
    servers.set(name, server);
    return reserved;
  };
  const reserveFree = async (name: PortName): Promise<Address> => {
    if (pages?.port === 0) return reserve(name, { host: LOOPBACK, port: 0 });
    try {
      return await reserve(name, { host: LOOPBACK, port: DEFAULT_PORTS[name] });
    } catch {
      const fallback = await reserve(name, { host: LOOPBACK, port: 0 });
      onInUse(DEFAULT_PORTS[name], fallback);
      return fallback;
    }
  };
  const ports = {
    pages: pages === undefined ? await reserveFree("pages") : await reserve("pages", pages),
    dump: await reserveFree("dump"),
    query: await reserveFree("query"),
    control: await reserveFree("control"),
  };
  return {
    ports,
    async release(...names) {
      await Promise.all(names.map((name) => new Promise((resolve) => servers.get(name)?.close(resolve))));
    },
  };
}
