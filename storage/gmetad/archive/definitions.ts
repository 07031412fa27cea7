/**
 * Defines the contents of new files in gmetad's layout.
 *
 * Metrics that only increase are stored as rates, as gmetad does and ganglia-web expects. gmetad uses COUNTER and DERIVE
 * for all of them, but these accept only whole numbers: every update with a float fails, and so does every update with a
 * sum, which gmetad writes with five decimals. Such files use DCOUNTER and DDERIVE instead (rrdtool 1.5 and later), which
 * mean the same and accept what gmetad writes. A sum falls when a host leaves: a DCOUNTER is then unknown for one step,
 * whereas a COUNTER would jump by 2^32.
 */
import type { DataSource, DsType, RoundRobinArchive, RrdDefinition } from "rrd-ts";
import type { MetricType, Slope } from "../../../core/model/hosts/metric.js";

/** gmetad's heartbeat is eight polls. */
export const HEARTBEAT_STEPS = 8;

const FLOATS: readonly MetricType[] = ["float", "double"];

export function hostDefinition(
  stepS: number,
  archives: readonly RoundRobinArchive[],
  type: MetricType,
  slope: Slope | undefined,
): RrdDefinition {
  return { stepS, archives, dataSources: [source("sum", typeOf(slope, !FLOATS.includes(type)), stepS)] };
}

/** Summaries of a cluster or grid: the sum, and the number of hosts. */
export function sumDefinition(stepS: number, archives: readonly RoundRobinArchive[], slope: Slope): RrdDefinition {
  return { stepS, archives, dataSources: [source("sum", typeOf(slope, false), stepS), source("num", "GAUGE", stepS)] };
}

function typeOf(slope: Slope | undefined, isInteger: boolean): DsType {
  if (slope === "positive") return isInteger ? "COUNTER" : "DCOUNTER";
  if (slope === "derivative") return isInteger ? "DERIVE" : "DDERIVE";
  return "GAUGE";
}

function source(name: string, type: DsType, stepS: number): DataSource {
  return { name, type, heartbeatS: HEARTBEAT_STEPS * stepS, min: Number.NaN, max: Number.NaN };
}
