import { quoteName } from "../../core/model/hosts/names.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { ReaderPosition } from "../../core/wire/query-port/request.js";
import { MalformedResponse } from "./client.js";
import { StoredCluster } from "./stored-cluster.js";
import { applySummaries, type SummariesByKey } from "./stored-summaries.js";

/** Maximum number of clusters. The limit is higher than any real deployment needs. */
const CLUSTERS_MAX = 1_024;

/** The viewer's own copy of the collector's columns and summaries. */
export class Store {
  /** Clusters by name, in the collector's order. */
  clusters: ReadonlyMap<string, StoredCluster> = new Map();
  /** Grids and clusters known only from summaries, in the collector's order. */
  summaries: SummariesByKey = new Map();
  /** The position from which to request changes; undefined before the first response. */
  since: ReaderPosition | undefined;
  /** The collector's time in the latest response, in epoch ms. */
  nowMs = 0;
  /** The highest layout number used so far. A cluster that reappears must not reuse an earlier number. */
  #layoutMax = 0;

  /** Version of the stored data; "0-0" before the first response. */
  get version(): string {
    return this.since === undefined ? "0-0" : `${this.since.instance}-${this.since.frame}`;
  }

  /**
   * Applies a response. The response lists all clusters and summaries, either in full or as deltas, so unlisted entries
   * are removed.
   * @throws MalformedResponse, in which case the store is unchanged
   */
  apply(changes: ChangesDocument): void {
    if (!changes.full && changes.instance !== this.since?.instance) {
      const previous = quoteName(this.since?.instance ?? "none");
      throw new MalformedResponse(
        `received changes from instance ${quoteName(changes.instance)}, expected ${previous}`,
      );
    }
    if (changes.clusters.length > CLUSTERS_MAX) {
      throw new MalformedResponse(`received ${changes.clusters.length} clusters, but the limit is ${CLUSTERS_MAX}`);
    }
    const layout = this.#layoutMax + 1;
    const next = new Map<string, StoredCluster>();
    for (const delta of changes.clusters) {
      if (next.has(delta.name)) throw new MalformedResponse(`cluster ${quoteName(delta.name)} was received twice`);
      const previous = changes.full || delta.full ? undefined : this.clusters.get(delta.name);
      const cluster = previous ?? new StoredCluster(delta, layout);
      cluster.check(delta);
      next.set(delta.name, cluster);
    }
    const summaries = applySummaries(changes.full ? new Map() : this.summaries, changes, layout);
    for (const delta of changes.clusters) next.get(delta.name)?.apply(delta, layout);
    this.#layoutMax = layout;
    this.clusters = next;
    this.summaries = summaries;
    this.since = { instance: changes.instance, frame: changes.frame };
    this.nowMs = changes.nowMs;
  }
}
