/**
 * Defines the contents of new files in gmetad's layout.
 *
 * Metrics that only increase are stored as rates, as gmetad does and ganglia-web expects. gmetad uses COUNTER and
 * DERIVE for all such metrics, but these types accept only integers: every update with a float fails, and so does every
 * update with a sum, which gmetad writes with five decimals. Such files use DCOUNTER and DDERIVE instead (rrdtool 1.5
 * and later), which have the same meaning and accept the values that gmetad writes. A sum decreases when a host leaves.
 * A DCOUNTER is then unknown for one step, whereas a COUNTER would jump by 2^32.
 */
import type { DataSource, DsType, RoundRobinArchive, RrdDefinition } from "rrd-ts";
import type { MetricType, Slope } from "../../../core/model/hosts/metric.js";

/** The heartbeat in steps. gmetad uses eight polling intervals. */
export const HEARTBEAT_STEPS = 8;

const FLOAT_TYPES: readonly MetricType[] = ["float", "double"];

/** Creates the file definition for one metric of a host. The file's only data source is called "sum". */
export function createHostDefinition(
  stepS: number,
  archives: readonly RoundRobinArchive[],
  type: MetricType,
  slope: Slope | undefined,
): RrdDefinition {
  return {
    stepS,
    archives,
    dataSources: [createDataSource("sum", chooseDsType(slope, !FLOAT_TYPES.includes(type)), stepS)],
  };
}

/** Creates the definition of a summary file for a cluster or grid, which holds the sum and the number of hosts. */
export function createSummaryDefinition(
  stepS: number,
  archives: readonly RoundRobinArchive[],
  slope: Slope,
): RrdDefinition {
  return {
    stepS,
    archives,
    dataSources: [createDataSource("sum", chooseDsType(slope, false), stepS), createDataSource("num", "GAUGE", stepS)],
  };
}

function chooseDsType(slope: Slope | undefined, isInteger: boolean): DsType {
  if (slope === "positive") return isInteger ? "COUNTER" : "DCOUNTER";
  if (slope === "derivative") return isInteger ? "DERIVE" : "DDERIVE";
  return "GAUGE";
}

function createDataSource(name: string, type: DsType, stepS: number): DataSource {
  return { name, type, heartbeatS: HEARTBEAT_STEPS * stepS, min: Number.NaN, max: Number.NaN };
}
