/** Generates a day of synthetic samples for one metric. */
import { SeededRandom } from "../../support/seeded-random.js";

export const METRIC = "load_one";
export const CLUSTER = "khab";
export const POLL_MS = 15_000;
export const POLLS = 5_760;
/** Start of the simulated day. Midnight is used so that the data aligns with Prometheus block boundaries. */
export const START_MS = 1_700_006_400_000;
export const END_MS = START_MS + POLLS * POLL_MS;

export interface HostSamples {
  readonly host: string;
  /**
   * One timestamp per poll. Each is a whole second slightly before the poll, like timestamps derived from the ages in
   * Ganglia's XML.
   */
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

/** Generates a host's samples for the day. The same seed produces the same samples. */
export function generateSamples(host: number, seed: number): HostSamples {
  const random = new SeededRandom(seed + host * 7_919);
  const timesMs = new Float64Array(POLLS);
  const values = new Float64Array(POLLS);
  let value = 0;
  for (let poll = 0; poll < POLLS; poll++) {
    // One value in three changes, as with a load average.
    if (random.chance(1 / 3)) value = random.below(3_200) / 100;
    timesMs[poll] = START_MS + (poll + 1) * POLL_MS - (1 + random.below(5)) * 1_000;
    values[poll] = value;
  }
  return { host: `node${String(host).padStart(4, "0")}`, timesMs, values };
}
