import type { OwnSample } from "../../../collector/ingest/own-series.js";
import type { Harness } from "../support/harness.js";

/** The scheduler's data for each host in the khab cluster. */
export type Nodes = Readonly<
  Record<string, { readonly allocated: number; readonly state?: string; readonly reason?: string }>
>;

const CORES = 32;

/** Simulates scheduler-managed hosts on an engine's virtual clock. The scheduler's data arrives with each frame. */
export class ScheduledHosts {
  readonly #harness: Harness;
  nodes: Nodes = {};
  /** If true, the scheduler stops sending updates, and the last data it sent is retained. */
  isSilent = false;

  constructor(harness: Harness) {
    this.#harness = harness;
    const recorded = harness.own.others;
    harness.own.others = () => [...recorded(), ...this.#createSamples()];
  }

  *#createSamples(): Generator<OwnSample> {
    for (const [host, { allocated, state = "available", reason = "" }] of Object.entries(this.nodes)) {
      const labels = { cluster: "khab", host };
      const common = { everyS: 30, isAssumed: this.isSilent };
      yield { ...common, labels, metric: "node_allocated", value: Number(allocated > 0) };
      yield { ...common, labels, metric: "node_cores", value: CORES };
      yield { ...common, labels, metric: "node_cores_allocated", value: allocated };
      yield { ...common, labels: { ...labels, state, reason }, metric: "node_state", value: 1 };
    }
  }

  /**
   * Runs for `count` minutes.
   * @param values keyed by metric for all hosts, or by "host:metric" for a single host
   */
  async runMinutes(count: number, values: Readonly<Record<string, number>> = {}): Promise<void> {
    const first = Math.round(this.#harness.nowS / 60);
    for (let minute = first + 1; minute <= first + count; minute++) await this.#harness.frame(minute * 60, values);
  }
}
