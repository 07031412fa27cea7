/** Reads the hosts that Ganglia currently knows, for the `expected` lists. */
import { systemClock } from "../../core/base/clock.js";
import { getOrInsert } from "../../core/base/maps.js";
import { isPlainHost } from "../../core/model/alerts/runbook.js";
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { FrameSink } from "../../core/model/hosts/frame.js";
import type { Address } from "../../core/net/address.js";
import { GangliaXmlReader } from "../../core/wire/ganglia/xml-reader.js";
import { createTcpFetch } from "../../sensors/connections/tcp.js";
import { fetchDocument, findDocumentProblem } from "../../sensors/ganglia/xml-poller.js";
import type { DataSource } from "./facts/gmetad-facts.js";

/** Host names by cluster. */
export type PolledHosts = ReadonlyMap<string, readonly string[]>;

const LIMITS = { connectTimeoutMs: 2_000, timeoutMs: 30_000, sizeLimitBytes: 128 * 2 ** 20 };
const CLUSTERS_MAX = 1_000;

/** Polls a data source once, as gmetad does. Returns no hosts unless one of its addresses sends a complete document. */
export async function pollHosts({ addresses }: DataSource): Promise<PolledHosts> {
  for (const address of addresses) {
    const hosts = await pollAddress(address).catch(() => undefined);
    if (hosts !== undefined) return hosts;
  }
  return new Map();
}

async function pollAddress(address: Address): Promise<PolledHosts | undefined> {
  const { signal } = new AbortController();
  const { bytes, receivedMs } = await fetchDocument(createTcpFetch(systemClock), address, LIMITS, signal);
  const indexes = new Map<string, ClusterIndex>();
  const sink: FrameSink = {
    index: (name) =>
      indexes.size < CLUSTERS_MAX ? getOrInsert(indexes, name, () => new ClusterIndex(name)) : undefined,
    accept: () => {},
    acceptSummary: () => {},
  };
  const report = new GangliaXmlReader({ source: "adopt", sink }).read(bytes, receivedMs);
  if (findDocumentProblem(report, address, false) !== undefined) return undefined;
  // Other characters could have a meaning in a host list, and such hosts are never acted on anyway.
  const clusters = [...indexes].map(([name, index]) => [name, index.listHostNames().filter(isPlainHost)] as const);
  return new Map(clusters.filter(([, hosts]) => hosts.length > 0));
}
