/** Network receive and transmit rates of this machine since the last reading. */
import { Rates } from "../counters.js";
import { createParseError, gmondSpec, type ProbeFactory, parseCount, readProc, splitWords } from "../probe.js";

/** An interface's counters since it came up. */
interface Traffic {
  readonly bytesIn: number;
  readonly packetsIn: number;
  readonly bytesOut: number;
  readonly packetsOut: number;
}

/**
 * Parses the counters of each monitored interface, keyed by interface name.
 * @param text /proc/net/dev: " eth0: 339563635 9538 0 ...", with sixteen counters after each interface
 * @throws SyntaxError if the header is missing or an interface has fewer than ten counters
 */
export function parseInterfaces(text: string): ReadonlyMap<string, Traffic> {
  const lines = text.split("\n");
  if (!lines[0]?.startsWith("Inter-|"))
    throw createParseError("/proc/net/dev", text, 'a header beginning with "Inter-|"');
  const interfaces = new Map<string, Traffic>();
  for (const line of lines.slice(2)) {
    if (line.trim() === "") continue;
    // Split at the last colon, because aliases such as "eth0:1" contain one too.
    const colon = line.lastIndexOf(":");
    const name = line.slice(0, colon).trim();
    const counters = splitWords(line.slice(colon + 1)).map(parseCount);
    const [bytesIn, packetsIn] = counters;
    const [bytesOut, packetsOut] = counters.slice(8);
    if (colon < 1 || !isCount(bytesIn) || !isCount(packetsIn) || !isCount(bytesOut) || !isCount(packetsOut)) {
      throw createParseError("a line of /proc/net/dev", line, "a name, a colon and sixteen counters");
    }
    if (isCounted(name)) interfaces.set(name, { bytesIn, packetsIn, bytesOut, packetsOut });
  }
  return interfaces;
}

/**
 * Returns whether an interface's traffic is included in the totals. Like gmond, it excludes the loopback interface and
 * bonds, whose traffic is already counted on their member interfaces.
 */
export function isCounted(name: string): boolean {
  return name !== "lo" && !name.startsWith("bond");
}

function isCount(value: number | undefined): value is number {
  return value !== undefined && !Number.isNaN(value);
}

// biome-ignore format: a table is read by columns
export const TRAFFIC_SPECS = [
  { counter: "bytesIn",    spec: gmondSpec("bytes_in",  2, "Bytes Received",   "Total bytes received on all interfaces") },
  { counter: "bytesOut",   spec: gmondSpec("bytes_out", 2, "Bytes Sent",       "Total bytes sent on all interfaces") },
  { counter: "packetsIn",  spec: gmondSpec("pkts_in",   2, "Packets Received", "Total packets received on all interfaces") },
  { counter: "packetsOut", spec: gmondSpec("pkts_out",  2, "Packets Sent",     "Total packets sent on all interfaces") },
] as const;

/** Creates a probe for the byte and packet rates, summed over the network interfaces. */
export const createNetworkProbe: ProbeFactory = (roots) => {
  const rates = new Rates(TRAFFIC_SPECS);
  return {
    name: "network",
    async measure(at) {
      return rates.measure(parseInterfaces(await readProc(roots, "net/dev")), at);
    },
  };
};
