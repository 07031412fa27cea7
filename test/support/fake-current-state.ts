/** A collector's current state with frames made by the test. */
import type { HistoryPort } from "../../collector/history/history.js";
import type { StatePort } from "../../collector/serve/ports.js";
import { BucketGrid } from "../../core/model/history/bucket-table.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import type { ClusterSummary, ReportedSummary } from "../../core/model/hosts/summary.js";

/** An empty history, except for the given functions. */
export function madeHistory(given: Partial<HistoryPort> = {}): HistoryPort {
  return {
    read: async () => undefined,
    readMany: async () => new Map(),
    bucketMany: async (_names, { fromMs, toMs, stepMs }) => ({
      names: [],
      table: new BucketGrid(fromMs, toMs, stepMs).table(),
    }),
    ...given,
  };
}

export class MadeCurrentState implements StatePort {
  readonly instance = "i1";
  frameNumber = 0;
  readonly clusters: ClusterView[] = [];
  readonly answers = new Map<string, ClusterAnswer>();
  readonly reported: ReportedSummary[] = [];
  readonly summaries = new Map<string, ClusterSummary>();
  readonly #listeners: ((view: ClusterView) => void)[] = [];

  answerOf(view: ClusterView): ClusterAnswer {
    return this.answers.get(view.index.name) ?? {};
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

  taken(view: ClusterView): void {
    this.frameNumber = Math.max(this.frameNumber, view.frameNumber);
    for (const listener of this.#listeners) listener(view);
  }
}
