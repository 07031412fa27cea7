/** Fakes for a collector's current state and history. */
import type { HistoryPort } from "../../collector/history/history.js";
import type { StatePort } from "../../collector/serve/ports.js";
import { BucketGrid } from "../../core/model/history/bucket-table.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import type { ClusterSummary, ReportedSummary } from "../../core/model/hosts/summary.js";

/** Creates a history port that has no data, except where methods are overridden. */
export function createFakeHistory(overrides: Partial<HistoryPort> = {}): HistoryPort {
  return {
    read: async () => undefined,
    readMany: async () => new Map(),
    bucketMany: async (_names, { fromMs, toMs, stepMs }) => ({
      names: [],
      table: new BucketGrid(fromMs, toMs, stepMs).table(),
    }),
    ...overrides,
  };
}

/** A fake of a collector's current state. The test supplies its clusters and frames. */
export class FakeCurrentState implements StatePort {
  readonly instance = "i1";
  frameNumber = 0;
  readonly clusters: ClusterView[] = [];
  readonly reachability = new Map<string, ClusterReachability>();
  readonly reported: ReportedSummary[] = [];
  readonly summaries = new Map<string, ClusterSummary>();
  readonly #listeners: ((view: ClusterView) => void)[] = [];

  getReachability(view: ClusterView): ClusterReachability {
    return this.reachability.get(view.index.name) ?? {};
  }

  views(): readonly ClusterView[] {
    return this.clusters;
  }

  summary(clusterName: string): ClusterSummary | undefined {
    return this.summaries.get(clusterName);
  }

  reportedSummaries(): readonly ReportedSummary[] {
    return this.reported;
  }

  onFrame(listener: (view: ClusterView) => void): void {
    this.#listeners.push(listener);
  }

  emitFrame(view: ClusterView): void {
    this.frameNumber = Math.max(this.frameNumber, view.frameNumber);
    for (const listener of this.#listeners) listener(view);
  }
}
