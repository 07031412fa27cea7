/** The viewer's own copy of the collector's columns. */
import { quoteName } from "../../core/model/hosts/names.js";
import type { ChangesDocument } from "../../core/wire/query-port/changes.js";
import type { Since } from "../../core/wire/query-port/request.js";
import { MalformedAnswer } from "./client.js";
import { StoredCluster } from "./stored-cluster.js";
import { applySummaries, type SummariesByKey } from "./stored-summaries.js";

/** No real collector has more clusters. */
const CLUSTERS_MAX = 1_024;

export class Store {
  /** In the collector's order. */
  clusters: ReadonlyMap<string, StoredCluster> = new Map();
  /** Grids and clusters known only by summaries, in the collector's order. */
  summaries: SummariesByKey = new Map();
  /** undefined before the first answer. */
  since: Since | undefined;
  /** The collector's clock in the newest answer, epoch ms. */
  nowMs = 0;
  /** Highest layout ever used: a cluster that returns must not get an earlier one again. */
  #layoutMax = 0;

  /** Identifies the data held; "0-0" before the first answer. */
  get version(): string {
    return this.since === undefined ? "0-0" : `${this.since.instance}-${this.since.frame}`;
  }

  /**
   * Each answer lists all clusters and summaries, completely or with their changes; those missing no longer exist.
   * @throws MalformedAnswer with nothing changed
   */
  apply(changes: ChangesDocument): void {
    if (!changes.full && changes.instance !== this.since?.instance) {
      const held = quoteName(this.since?.instance ?? "none");
      throw new MalformedAnswer(
        `changes of instance ${quoteName(changes.instance)} were received, expected those of ${held}`,
      );
    }
    if (changes.clusters.length > CLUSTERS_MAX) {
      throw new MalformedAnswer(`${changes.clusters.length} clusters were received, at most ${CLUSTERS_MAX} are held`);
    }
    const layout = this.#layoutMax + 1;
    const next = new Map<string, StoredCluster>();
    for (const delta of changes.clusters) {
      if (next.has(delta.name)) throw new MalformedAnswer(`cluster ${quoteName(delta.name)} was received twice`);
      const held = changes.full || delta.full ? undefined : this.clusters.get(delta.name);
      const cluster = held ?? new StoredCluster(delta, layout);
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
