/** The files and samples of the benchmark, which are the same for every program. */
import { join } from "node:path";
import type { RrdDefinition } from "rrd-ts";

export const METRICS = 35;
export const SPILL_SAMPLES = 40;
export const STEP_S = 15;
export const START_S = 1_700_000_000;

/** gmetad's default archives, which take 630,760 bytes per file. */
export const RRAS = ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:20160", "RRA:AVERAGE:0.5:40:52704"];

/** Definition of the file that gmetad creates for each host metric. */
export const GMETAD_DEFINITION: RrdDefinition = {
  stepS: STEP_S,
  dataSources: [{ name: "sum", type: "GAUGE", heartbeatS: 120, min: Number.NaN, max: Number.NaN }],
  archives: [
    { cf: "AVERAGE", xff: 0.5, pdpCount: 1, rowCount: 5_856 },
    { cf: "AVERAGE", xff: 0.5, pdpCount: 4, rowCount: 20_160 },
    { cf: "AVERAGE", xff: 0.5, pdpCount: 40, rowCount: 52_704 },
  ],
};

/** Returns the paths of a cluster's files in gmetad's layout, host by host. */
export function listPaths(directory: string, hosts: number): string[] {
  return Array.from({ length: hosts * METRICS }, (_, i) =>
    join(directory, "cluster", `node${Math.floor(i / METRICS)}`, `metric${i % METRICS}.rrd`),
  );
}

/** Returns typical values: a quarter are integers, and the others have one to three decimals. */
export function generateValues(spill: number, file: number): Float64Array {
  return Float64Array.from({ length: SPILL_SAMPLES }, (_, i) => {
    const noise = ((spill * SPILL_SAMPLES + i) * 7_919 + file * 104_729) % 100_000;
    return noise / 10 ** (file % 4);
  });
}

/** Returns times in seconds, each one second after the end of a step, so that every update closes a step. */
export function generateTimes(spill: number): Float64Array {
  return Float64Array.from({ length: SPILL_SAMPLES }, (_, i) => START_S + 1 + STEP_S * (spill * SPILL_SAMPLES + i));
}
