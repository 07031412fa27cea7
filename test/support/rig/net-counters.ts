/** Reads a network namespace's kernel counters for sent traffic and lost datagrams. */
import { isDeepStrictEqual } from "node:util";
import { runProcess } from "./process.js";

export interface NetCounters {
  /** Frames of any protocol that were sent on the interface. */
  readonly sentFrames: number;
  /** IP packets sent, including those on loopback. */
  readonly sentIp: number;
  readonly sentIp6: number;
  /** Packets sent to multicast addresses. If no program is sending multicast traffic, this counts only IGMP reports. */
  readonly sentMulticast: number;
  readonly sentTcp: number;
  readonly sentUdp: number;
  readonly sentIcmp: number;
  readonly receivedUdp: number;
  /** Datagrams lost to full buffers or other errors. */
  readonly lostUdp: number;
}

/**
 * Reads the counters repeatedly until two readings agree, because the counters are spread across several files.
 * @param device the interface whose frames are counted
 */
export async function readNetCounters(namespace: string, device: string): Promise<NetCounters> {
  let before = await read(namespace, device);
  for (let tries = 0; tries < 50; tries++) {
    const after = await read(namespace, device);
    if (isDeepStrictEqual(after, before)) return after;
    before = after;
  }
  throw new Error(`something is always sent in ${namespace}`);
}

async function read(namespace: string, device: string): Promise<NetCounters> {
  const files = ["/proc/net/dev", "/proc/net/snmp", "/proc/net/snmp6", "/proc/net/netstat"];
  const [dev = "", snmp = "", snmp6 = "", netstat = ""] = await Promise.all(
    files.map(async (file) => (await runProcess("cat", [file], { namespace })).stdout),
  );
  const sentFrames = Number(new RegExp(`^\\s*${device}:\\s*(.*)$`, "m").exec(dev)?.[1]?.trim().split(/\s+/)[9]);
  if (!Number.isFinite(sentFrames)) throw new Error(`no interface ${device} in ${namespace}`);
  return {
    sentFrames,
    sentIp: parseCounter(snmp, "Ip", "OutRequests"),
    sentIp6: Number(/^Ip6OutRequests\s+(\d+)/m.exec(snmp6)?.[1] ?? 0),
    sentMulticast: parseCounter(netstat, "IpExt", "OutMcastPkts"),
    sentTcp: parseCounter(snmp, "Tcp", "OutSegs"),
    sentUdp: parseCounter(snmp, "Udp", "OutDatagrams"),
    sentIcmp: parseCounter(snmp, "Icmp", "OutMsgs"),
    receivedUdp: parseCounter(snmp, "Udp", "InDatagrams"),
    lostUdp: parseCounter(snmp, "Udp", "InErrors") + parseCounter(snmp, "Udp", "RcvbufErrors"),
  };
}

/** Returns the difference between two readings. */
export function diffCounters(before: NetCounters, after: NetCounters): NetCounters {
  const keys = Object.keys(after) as (keyof NetCounters)[];
  return Object.fromEntries(keys.map((key) => [key, after[key] - before[key]])) as unknown as NetCounters;
}

/** Parses one counter. The kernel writes two lines per protocol: the counter names, followed by their values. */
function parseCounter(text: string, protocol: string, name: string): number {
  const [names, numbers] = text
    .split("\n")
    .filter((line) => line.startsWith(`${protocol}: `))
    .map((line) => line.split(" "));
  const value = Number(numbers?.[names?.indexOf(name) ?? -1]);
  if (!Number.isFinite(value)) throw new Error(`the kernel tells no ${protocol} ${name}`);
  return value;
}
