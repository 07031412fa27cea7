/** Ports for a second installation on the same machine: the usual ones, or others if they are in use. */
import { createServer, type Server } from "node:net";
import type { Address } from "../../core/net/address.js";
import { listen } from "../../core/net/listening.js";

const LOOPBACK = "127.0.0.1";
const USUAL = { pages: 8660, dump: 8661, query: 8662, control: 8663 } as const;

type PortName = keyof typeof USUAL;
export type DemoPorts = { readonly [Name in PortName]: Address };

/** They stay taken until they are released: another demo may start meanwhile. */
export interface ReservedPorts {
  readonly ports: DemoPorts;
  /** To be called right before something listens there. */
  release(...names: readonly PortName[]): Promise<void>;
}

/**
 * @param pages an address requested by the user, which is not replaced by another. With port 0, the system chooses all ports
 * @param onTaken called with each usual port that is in use
 * @throws GrateError if it is impossible to listen on `pages`
 */
export async function reservePorts(
  pages: Address | undefined,
  onTaken: (port: number, instead: Address) => void,
): Promise<ReservedPorts> {
  const servers = new Map<PortName, Server>();
  const take = async (name: PortName, { host, port }: Address): Promise<Address> => {
    const server = createServer((socket) => socket.destroy()).unref();
    const taken = { host, port: await listen(server, { host, port }, "--listen") };
    servers.set(name, server);
    return taken;
  };
  const free = async (name: PortName): Promise<Address> => {
    if (pages?.port === 0) return take(name, { host: LOOPBACK, port: 0 });
    try {
      return await take(name, { host: LOOPBACK, port: USUAL[name] });
    } catch {
      const instead = await take(name, { host: LOOPBACK, port: 0 });
      onTaken(USUAL[name], instead);
      return instead;
    }
  };
  const ports = {
    pages: pages === undefined ? await free("pages") : await take("pages", pages),
    dump: await free("dump"),
    query: await free("query"),
    control: await free("control"),
  };
  return {
    ports,
    async release(...names) {
      await Promise.all(names.map((name) => new Promise((resolve) => servers.get(name)?.close(resolve))));
    },
  };
}
