/** The time of each host's newest sample in an append, up to which its values are repeated in the same write. */
import { getOrInsert } from "../../../core/base/maps.js";
import { SELF_CLUSTER } from "../../../core/model/alerts/alert.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { NumberSeries, SeriesKey } from "../../../core/model/history/series.js";
import { isGangliaMetric } from "../../../core/model/hosts/column-name.js";

/**
 * @returns whether a batch has a file. Like in gmetad, texts and timestamps have none, nor do series that Ganglia does not
 *   know.
 */
export function hasCurve(batch: SeriesBatch): batch is SeriesBatch & { readonly series: NumberSeries } {
  return (
    batch.key.cluster !== SELF_CLUSTER &&
    batch.series.kind === "number" &&
    batch.type !== "timestamp" &&
    batch.series.timesMs.length > 0 &&
    isGangliaMetric(batch.key.metric)
  );
}

export class NewestOfHosts {
  /** By cluster, then by host. */
  readonly #clusters = new Map<string, Map<string, number>>();

  constructor(batches: readonly SeriesBatch[]) {
    for (const batch of batches) if (hasCurve(batch)) this.#note(batch.key, batch.series.timesMs.at(-1) as number);
  }

  /** Epoch ms; 0 if the append has no samples of the host. */
  ofMs({ cluster, host }: SeriesKey): number {
    return this.#clusters.get(cluster)?.get(host) ?? 0;
  }

  #note({ cluster, host }: SeriesKey, timeMs: number): void {
    const hosts = getOrInsert(this.#clusters, cluster, () => new Map<string, number>());
    if (timeMs > (hosts.get(host) ?? 0)) hosts.set(host, timeMs);
  }
}
