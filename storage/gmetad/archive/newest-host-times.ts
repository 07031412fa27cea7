import { getOrInsert } from "../../../core/base/maps.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { NumberSeries, SeriesKey } from "../../../core/model/history/series.js";
import { isGangliaMetric } from "../../../core/model/hosts/column-name.js";

/**
 * Returns whether a batch is stored in an RRD file. As in gmetad, string and timestamp metrics are not stored, and
 * neither are non-Ganglia series.
 */
export function hasRrdFile(batch: SeriesBatch): batch is SeriesBatch & { readonly series: NumberSeries } {
  return (
    batch.key.cluster !== SELF_CLUSTER &&
    batch.series.kind === "number" &&
    batch.type !== "timestamp" &&
    batch.series.timesMs.length > 0 &&
    isGangliaMetric(batch.key.metric)
  );
}

/**
 * Tracks the time of each host's newest sample in an append, so that the host's other metrics can be carried forward to
 * that time in the same write.
 */
export class NewestHostTimes {
  /** Times by cluster, then by host. */
  readonly #clusters = new Map<string, Map<string, number>>();

  constructor(batches: readonly SeriesBatch[]) {
    for (const batch of batches) if (hasRrdFile(batch)) this.#record(batch.key, batch.series.timesMs.at(-1) as number);
  }

  /** Returns the time of the host's newest sample in epoch ms, or 0 if the append has no samples for the host. */
  getTimeMs({ cluster, host }: SeriesKey): number {
    return this.#clusters.get(cluster)?.get(host) ?? 0;
  }

  #record({ cluster, host }: SeriesKey, timeMs: number): void {
    const hosts = getOrInsert(this.#clusters, cluster, () => new Map<string, number>());
    if (timeMs > (hosts.get(host) ?? 0)) hosts.set(host, timeMs);
  }
}
