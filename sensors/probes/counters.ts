/**
 * Computes the increase of kernel counters between two readings. **If a counter decreases, only its own contribution is
 * lost, never the whole reading.** On machines with many cores, idle and iowait times often drop by a few ticks. An
 * interface or disk that was reset is treated as a new device.
 */
import type { Instant, MetricSpec, Reading } from "./probe.js";

/**
 * Largest tolerated decrease (three seconds). A larger decrease means that a CPU was taken offline, which changes the
 * set of CPUs.
 */
const DECREASE_TICKS_MAX = 300;

/**
 * Returns the number of ticks between two readings. Returns 0 after a small decrease, and undefined after a large
 * decrease, which means that the readings are no longer comparable.
 */
export function subtractTicks(before: number, after: number): number | undefined {
  return before - after > DECREASE_TICKS_MAX ? undefined : Math.max(0, after - before);
}

/** A metric and the counter from which its rate is computed. */
export interface RateSpec<K extends string> {
  readonly counter: K;
  readonly spec: MetricSpec;
}

/** Counter values by device. */
type DeviceCounters<K extends string> = ReadonlyMap<string, Readonly<Record<K, number>>>;

/** The increase of the counters between two readings. */
export interface CounterIncrease<K extends string> {
  readonly elapsedMs: number;
  /** One entry for each device that is in both readings and was not reset. */
  readonly devices: readonly Readonly<Record<K, number>>[];
}

/** Computes per-second rates since the last reading, summed over all devices. */
export class Rates<K extends string> {
  readonly #specs: readonly RateSpec<K>[];
  #previous: { readonly devices: DeviceCounters<K>; readonly atMs: number } | undefined;

  constructor(specs: readonly RateSpec<K>[]) {
    this.#specs = specs;
  }

  /**
   * Records the counters and returns their rates. Returns an empty list on the first reading, or if every device was
   * reset.
   */
  measure(devices: DeviceCounters<K>, at: Instant): Reading[] {
    return this.toReadings(this.measureIncrease(devices, at));
  }

  /**
   * Records the counters and returns their increase. Returns undefined on the first reading, or if every device was
   * reset.
   */
  measureIncrease(devices: DeviceCounters<K>, { monotonicMs: atMs }: Instant): CounterIncrease<K> | undefined {
    const before = this.#previous;
    this.#previous = { devices, atMs };
    if (before === undefined || atMs <= before.atMs) return undefined;
    const common = [...devices].flatMap(([name, now]) => {
      const then = before.devices.get(name);
      return then === undefined ? [] : [{ then, now }];
    });
    const listCounters = (device: object) => Object.keys(device) as K[];
    const notReset = common.filter(({ then, now }) =>
      listCounters(now).every((counter) => now[counter] >= then[counter]),
    );
    if (common.length > 0 && notReset.length === 0) return undefined;
    const deltas = notReset.map(({ then, now }) => {
      const entries = listCounters(now).map((counter) => [counter, now[counter] - then[counter]]);
      return Object.fromEntries(entries) as Record<K, number>;
    });
    return { elapsedMs: atMs - before.atMs, devices: deltas };
  }

  toReadings(increase: CounterIncrease<K> | undefined): Reading[] {
    if (increase === undefined) return [];
    return this.#specs.map(({ spec, counter }) => {
      const total = increase.devices.reduce((sum, device) => sum + device[counter], 0);
      return { spec, value: (total * 1_000) / increase.elapsedMs };
    });
  }
}
