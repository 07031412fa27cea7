/**
 * Simulates hosts with network namespaces: a bridge and N hosts that can multicast to each other but cannot reach other
 * machines. Namespace names include the process ID so that concurrent runs do not collide, and everything is removed
 * afterwards.
 */
import { spawnSync } from "node:child_process";
import { findProgram } from "../../setup/peers.mjs";

/** The address of the bridge, where the collector runs. */
export const BRIDGE_ADDRESS = "10.77.0.1";

export interface Rig {
  /** The namespace that contains the bridge. */
  readonly bridge: string;
  readonly hosts: readonly { readonly namespace: string; readonly address: string }[];
  remove(): void;
}

let rigCount = 0;

/** Returns the reason why namespaces are unavailable, or undefined if they are available. */
export function findRigProblem(): string | undefined {
  if (process.getuid?.() !== 0) return "namespaces need root";
  if (findProgram("ip") === undefined) return "ip (iproute2) is missing";
  const name = `grate${process.pid}-probe`;
  const created = spawnSync("ip", ["netns", "add", name], { encoding: "utf8" });
  if (created.status !== 0) return `cannot create namespaces: ${created.stderr.trim()}`;
  ip("netns", "del", name);
  return undefined;
}

/** Creates a bridge and `hostCount` hosts, each in its own namespace, with addresses starting at 10.77.0.11. */
export function makeRig(hostCount: number): Rig {
  const prefix = `grate${process.pid}-${rigCount++}`;
  const bridge = `${prefix}-col`;
  const created: string[] = [];
  const remove = () => {
    for (const namespace of created.splice(0)) removeNamespace(namespace);
  };
  try {
    addNamespaces([bridge], created);
    const hosts = Array.from({ length: hostCount }, (_, i) => ({
      namespace: `${prefix}-h${i + 1}`,
      address: `10.77.0.${11 + i}`,
    }));
    addNamespaces(
      hosts.map(({ namespace }) => namespace),
      created,
    );
    runIpBatch(bridge, [
      "link set lo up",
      "link add br0 type bridge mcast_snooping 0",
      `addr add ${BRIDGE_ADDRESS}/24 dev br0`,
      "link set br0 up",
      "route add 224.0.0.0/4 dev br0",
      ...hosts.flatMap(({ namespace }, i) => [
        `link add v${i + 1} type veth peer name eth0 netns ${namespace}`,
        `link set v${i + 1} master br0 up`,
      ]),
    ]);
    for (const { namespace, address } of hosts) {
      runIpBatch(namespace, [
        "link set lo up",
        `addr add ${address}/24 dev eth0`,
        "link set eth0 up",
        "route add 224.0.0.0/4 dev eth0",
      ]);
    }
    return { bridge, hosts, remove };
  } catch (error) {
    remove();
    throw error;
  }
}

/** Creates a namespace that has only a loopback interface. */
export function makeEmptyNamespace(): { readonly namespace: string; remove(): void } {
  const created: string[] = [];
  const namespace = `grate${process.pid}-${rigCount++}-empty`;
  addNamespaces([namespace], created);
  runIpBatch(namespace, ["link set lo up"]);
  return { namespace, remove: () => removeNamespace(namespace) };
}

function addNamespaces(names: readonly string[], created: string[]): void {
  created.push(...names);
  runIpBatch(
    undefined,
    names.map((name) => `netns add ${name}`),
  );
}

/**
 * Removes a namespace and kills any processes left in it. Only processes started by the tests can be in the namespace.
 */
function removeNamespace(name: string): void {
  const pids = spawnSync("ip", ["netns", "pids", name], { encoding: "utf8" }).stdout.split("\n").filter(Boolean);
  for (const pid of pids) {
    try {
      process.kill(Number(pid), "SIGKILL");
    } catch {
      // The process has already exited.
    }
  }
  spawnSync("ip", ["netns", "del", name]);
}

/** Runs many `ip` commands in one process, because a rig may have hundreds of hosts. */
function runIpBatch(namespace: string | undefined, lines: readonly string[]): void {
  const args = [...(namespace === undefined ? [] : ["-n", namespace]), "-batch", "-"];
  const run = spawnSync("ip", args, { encoding: "utf8", input: lines.join("\n") });
  if (run.status !== 0) throw new Error(`ip ${args.join(" ")}: ${run.stderr.trim()}\n${lines.join("\n")}`);
}

function ip(...args: string[]): void {
  const run = spawnSync("ip", args, { encoding: "utf8" });
  if (run.status !== 0) throw new Error(`ip ${args.join(" ")}: ${run.stderr.trim()}`);
}
