import type { SeriesBatch } from "../../../../core/model/history/archive.js";

export const STEP_S = 15;
/** Archive definitions like gmetad's, but with fewer rows in the coarser archives. */
export const RRAS = ["RRA:AVERAGE:0.5:1:5856", "RRA:AVERAGE:0.5:4:2016", "RRA:AVERAGE:0.5:40:600"];

export const START_S = 1_700_000_100 - (1_700_000_100 % 600);
export const KEY = { cluster: "khab", host: "Node1", metric: "load_one" };

/** Creates a batch of float samples for KEY from [Unix time in seconds, value] pairs. */
export function createBatch(
  pairs: readonly (readonly [timeS: number, value: number])[],
  overrides: Partial<SeriesBatch> = {},
): SeriesBatch {
  return {
    key: KEY,
    type: "float",
    units: "",
    series: {
      kind: "number",
      timesMs: Float64Array.from(pairs, ([timeS]) => timeS * 1_000),
      values: Float64Array.from(pairs, ([, value]) => value),
    },
    ...overrides,
  };
}
