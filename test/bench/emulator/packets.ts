/** Generates the metadata and value packets of an emulated cluster, using gmond's host spoofing. */
import { isMetricType, isSlope } from "../../../core/model/hosts/metric.js";
import {
  doublePacket,
  floatPacket,
  metadataPacket,
  stringPacket,
  uIntPacket,
  uShortPacket,
} from "../../support/ganglia-packets.js";
import type { EmulatedCluster } from "./cluster.js";

function createIdentity(cluster: EmulatedCluster, host: number, metric: string) {
  return { host: `${cluster.getHostIp(host)}:${cluster.getHostName(host)}`, metric, spoof: true };
}

/** Yields one metadata packet for each of a host's metrics. */
export function* generateMetadata(cluster: EmulatedCluster, host: number): Generator<Buffer> {
  for (const { name, type, units, slope, tmaxS, extra } of cluster.metrics) {
    if (!isMetricType(type) || !isSlope(slope))
      throw new Error(`the template's ${name} has type ${type}, slope ${slope}`);
    yield metadataPacket(createIdentity(cluster, host, name), { type, units, slope, tmaxS, dmaxS: 0, extra });
  }
}

/** Yields one packet for each of a host's values in a round, and then its heartbeat. */
export function* generateValues(cluster: EmulatedCluster, host: number, round: number): Generator<Buffer> {
  for (const [metric, { name, type, decimals }] of cluster.metrics.entries()) {
    const metricId = createIdentity(cluster, host, name);
    const text = cluster.textAt(host, metric, round);
    if (type === "string") yield stringPacket(metricId, text);
    else if (type === "uint16") yield uShortPacket(metricId, Number(text));
    else if (type === "uint32") yield uIntPacket(metricId, Number(text), "%u");
    else if (type === "double") yield doublePacket(metricId, Number(text), `%.${decimals}f`);
    else yield floatPacket(metricId, Number(text), `%.${decimals}f`);
  }
  yield uIntPacket(createIdentity(cluster, host, "heartbeat"), 1_795_288_945, "%u");
}
