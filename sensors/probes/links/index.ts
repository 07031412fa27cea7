/** Speed and errors of the network ports of this machine, InfiniBand and Ethernet. */
import { join } from "node:path";
import { parseNumber } from "../../../core/model/hosts/number-text.js";
import { type RateSpec, Rates } from "../counters.js";
import { listFolder, type MetricSpec, type ProbeFactory, parseCount, type Roots, readOptional } from "../probe.js";

const shared = { slope: "both", tmaxS: 180, group: "network" } as const;

export const LINK_SPECS = {
  ports: {
    ...shared,
    name: "net_ports",
    type: "string",
    units: "",
    slope: "zero",
    decimals: 0,
    title: "Network Ports",
    description: "Names of all physical network ports, with or without a cable",
  },
  speed: {
    ...shared,
    name: "net_speed",
    type: "float",
    units: "Gbit/s",
    decimals: 1,
    title: "Network Speed",
    description: "Speed of all network links together, as negotiated",
  },
  lost: {
    ...shared,
    name: "net_lost",
    type: "double",
    units: "times",
    decimals: 0,
    title: "Lost Network Links",
    description: "How often a network link was lost since the last boot, even for a moment",
  },
} as const satisfies Record<string, MetricSpec>;

export const LINK_ERROR_SPECS: readonly RateSpec<"errors">[] = [
  {
    counter: "errors",
    spec: {
      ...shared,
      name: "net_errors",
      type: "float",
      units: "errors/sec",
      decimals: 3,
      title: "Network Errors",
      description: "Damaged packets received on all network links together",
    },
  },
];

/** Ports rarely change. */
const RECHECK_MS = 5 * 60_000;

export const createLinksProbe: ProbeFactory = (roots) => {
  const rates = new Rates(LINK_ERROR_SPECS);
  let found: { readonly ports: readonly Port[]; readonly atMs: number } | undefined;
  return {
    name: "links",
    async measure(at) {
      if (found === undefined || at.monotonicMs - found.atMs >= RECHECK_MS) {
        found = { ports: await findPorts(roots), atMs: at.monotonicMs };
      }
      let [speed, lost] = [0, 0];
      const errors = new Map<string, { readonly errors: number }>();
      for (const port of found.ports) {
        const read = (file: string) => readOptional(join(roots.sysfs, port.folder, file));
        speed += await (port.isInfiniband ? readInfinibandSpeed(read) : readEthernetSpeed(read));
        // Before Linux 4.16, Ethernet ports did not count this.
        lost += parseCount(await read(port.isInfiniband ? "counters/link_downed" : "carrier_down_count")) || 0;
        const count = await readErrors(port, read);
        if (!Number.isNaN(count)) errors.set(port.name, { errors: count });
      }
      // Virtual machines do not know the speed of their ports.
      if (speed === 0) return [];
      return [
        { spec: LINK_SPECS.ports, value: found.ports.map(({ name }) => name).join(" ") },
        { spec: LINK_SPECS.speed, value: speed },
        { spec: LINK_SPECS.lost, value: lost },
        ...rates.measure(errors, at),
      ];
    },
  };
};

interface Port {
  /** "eno1" or "mlx5_0/1". */
  readonly name: string;
  /** Below /sys. */
  readonly folder: string;
  readonly isInfiniband: boolean;
}

/** Machines with eight GPUs have a dozen. */
const PORTS_MAX = 32;

/** The kernel's names are not longer. */
const NAME_LENGTH_MAX = 23;

/** @returns the physical ports, sorted by name */
async function findPorts(roots: Roots): Promise<Port[]> {
  const ports = [...(await findEthernet(roots)), ...(await findInfiniband(roots))];
  return ports
    .filter(({ name }) => name.length <= NAME_LENGTH_MAX)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .slice(0, PORTS_MAX);
}

const ETHERNET = "1";

async function findEthernet({ sysfs }: Roots): Promise<Port[]> {
  const ports: Port[] = [];
  for (const name of await listFolder(join(sysfs, "class/net"))) {
    const folder = `class/net/${name}`;
    const isEthernet = (await readOptional(join(sysfs, folder, "type"))) === ETHERNET;
    if (isEthernet && (await isCard(join(sysfs, folder)))) ports.push({ name, folder, isInfiniband: false });
  }
  return ports;
}

async function findInfiniband({ sysfs }: Roots): Promise<Port[]> {
  const ports: Port[] = [];
  for (const device of await listFolder(join(sysfs, "class/infiniband"))) {
    const path = join(sysfs, "class/infiniband", device);
    if (!(await isCard(path))) continue;
    for (const number of await listFolder(join(path, "ports"))) {
      // RDMA over Ethernet: the port is listed as an Ethernet port too.
      if ((await readOptional(join(path, "ports", number, "link_layer"))) === "Ethernet") continue;
      const folder = `class/infiniband/${device}/ports/${number}`;
      ports.push({ name: `${device}/${number}`, folder, isInfiniband: true });
    }
  }
  return ports;
}

/**
 * Bridges, bonds and containers' interfaces have no device, and USB adapters of management controllers have no PCI vendor. A
 * virtual function shares the port of its card.
 */
async function isCard(path: string): Promise<boolean> {
  const hasVendor = (await readOptional(join(path, "device/vendor"))) !== undefined;
  return hasVendor && (await readOptional(join(path, "device/physfn/vendor"))) === undefined;
}

/** @returns the text of a port's file; undefined if it cannot be read */
type ReadFile = (file: string) => Promise<string | undefined>;

/** Some drivers report 4,294,967,295 Mbit/s if they do not know it. */
const SPEED_MAX_GBIT = 10_000;

/** @returns Gbit/s; 0 without a link */
async function readInfinibandSpeed(read: ReadFile): Promise<number> {
  // "4: ACTIVE". A port without a cable has a rate, too.
  if (!(await read("state"))?.startsWith("4:")) return 0;
  const [rate = ""] = ((await read("rate")) ?? "").split(" ");
  return plausible(parseNumber(rate));
}

/** @returns Gbit/s; 0 without a link */
async function readEthernetSpeed(read: ReadFile): Promise<number> {
  if ((await read("carrier")) !== "1") return 0;
  return plausible(parseCount(await read("speed")) / 1_000);
}

function plausible(speed: number): number {
  return speed > 0 && speed <= SPEED_MAX_GBIT ? speed : 0;
}

const ERROR_FILES = {
  infiniband: ["counters/symbol_error", "counters/port_rcv_errors"],
  ethernet: ["statistics/rx_crc_errors"],
} as const;

/** @returns errors counted since the port came up; NaN if unknown */
async function readErrors({ isInfiniband }: Port, read: ReadFile): Promise<number> {
  let errors = 0;
  for (const file of ERROR_FILES[isInfiniband ? "infiniband" : "ethernet"]) errors += parseCount(await read(file));
  return errors;
}
