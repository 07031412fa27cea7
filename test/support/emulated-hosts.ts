import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../core/model/hosts/frame.js";
import { createHostFacts } from "../../core/model/hosts/host.js";
import { getValueKind, isMetricType, isSlope, type MetricMeta } from "../../core/model/hosts/metric.js";
import { EmulatedCluster } from "../bench/emulator/cluster.js";
import { readTemplate, type TemplateMetric } from "../bench/emulator/template.js";
import { SeededRandom } from "./seeded-random.js";

export const POLL_MS = 15_000;

export interface EmulationOptions {
  readonly hosts: number;
  readonly seed: number;
  /**
   * How metric ages are assigned. With "groups", a host's metrics in the same group share an age, as in gmond. With
   * "each", every metric has its own age.
   */
  readonly ages?: "groups" | "each";
}

/** Produces the polls of an emulated cluster directly as frames, without writing and parsing documents. */
export class EmulatedHosts {
  readonly hosts: number;
  readonly #cluster: EmulatedCluster;
  readonly #random: SeededRandom | undefined;
  readonly #metas: readonly MetricMeta[];
  #columns: number[] = [];
  #round = 0;

  constructor({ hosts, seed, ages = "groups" }: EmulationOptions) {
    const template = readTemplate("test/fixtures/ganglia-3.7.2/gmond-8649.xml");
    this.hosts = hosts;
    this.#cluster = new EmulatedCluster(template, { name: "emulated", hosts, seed, intervalS: 15, fresh: "all" });
    this.#metas = template.metrics.map(toMeta);
    this.#random = ages === "each" ? new SeededRandom(seed) : undefined;
  }

  /** Number of samples in one poll. */
  get cells(): number {
    return this.hosts * this.#metas.length;
  }

  hostName(host: number): string {
    return this.#cluster.getHostName(host);
  }

  /** Adds all hosts and metrics to the index. */
  registerHostsAndMetrics(index: ClusterIndex): void {
    this.#columns = this.#metas.map((meta) => index.column(meta.name, getValueKind(meta.type)));
    for (let host = 0; host < this.hosts; host++) {
      const name = this.hostName(host);
      const row = index.row(name);
      index.setHostFacts(row, { ...createHostFacts(name), ip: this.#cluster.getHostIp(host) });
      for (const [m, meta] of this.#metas.entries()) index.setMetricMeta(row, this.#columns[m] as number, meta);
    }
  }

  /** Fills a frame with the next poll. */
  fill(frame: Frame, localtimeMs: number): void {
    const cluster = this.#cluster;
    const round = this.#round++;
    frame.clear();
    frame.timeMs = localtimeMs;
    for (let host = 0; host < this.hosts; host++) {
      const row = frame.index.findRow(this.hostName(host));
      frame.markSeen(row, localtimeMs - cluster.hostTnAt(host, round) * 1_000);
      for (const [m, { value, decimals }] of cluster.metrics.entries()) {
        const column = this.#columns[m] as number;
        const tnS = this.#random?.below(POLL_MS / 1_000) ?? cluster.tnAt(host, m, round);
        const timeMs = localtimeMs - tnS * 1_000;
        if (cluster.isText(m)) frame.pushText(row, column, value, timeMs);
        else {
          const units = cluster.unitsAt(host, m, cluster.changesAt(host, m, round));
          frame.pushNumber(row, column, units / 10 ** decimals, timeMs, decimals);
        }
      }
    }
  }
}

function toMeta({ name, type, units, slope, tmaxS, extra }: TemplateMetric): MetricMeta {
  if (!isMetricType(type) || !isSlope(slope)) throw new Error(`the captured document has type ${type}, slope ${slope}`);
  return { name, type, units, slope, tmaxS, dmaxS: 0, extra };
}
