import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { TextStore } from "../../core/base/text-store.js";
import type { Removal, RemovalChecks } from "../../core/model/jobs/absence.js";
import type { SchedulerNode } from "../../core/model/jobs/scheduler.js";
import { assessRemoval, type NodeStatus, nodeStatusSchema, updateStatus } from "./node-status.js";

export type LabelSet = Readonly<Record<string, string>>;

/** Schema for the stored data. Each host is encoded as its cluster and name, separated by a NUL. */
const storedSchema = z.object({
  labels: z.array(
    z.tuple([z.string(), z.strictObject({ partition: z.string().optional(), features: z.string().optional() })]),
  ),
  sources: z
    .record(z.string(), z.object({ reportedMs: z.number(), hosts: z.array(z.tuple([z.string(), nodeStatusSchema])) }))
    .default({}),
  nodeNames: z.array(z.tuple([z.string(), z.array(z.string())])).default([]),
});

/** The status of a source's hosts as of its latest report. */
interface SourceStatus {
  readonly reportedMs: number;
  readonly hosts: Map<string, NodeStatus>;
}

/** While hosts are out of service, the time of the latest report is saved this often, to tell how long a gap was. */
const SAVE_INTERVAL_MS = 10 * 60_000;

/** Scheduler data that must survive a restart: node names, host labels, and since when hosts have been out of service. */
export class PersistedHosts {
  readonly #store: TextStore | undefined;
  readonly #labels = new Map<string, LabelSet>();
  readonly #sources = new Map<string, SourceStatus>();
  readonly #nodeNames = new Map<string, readonly string[]>();
  #isSaved = true;
  #savedMs = 0;

  constructor(store: TextStore | undefined) {
    this.#store = store;
    try {
      const { labels, sources, nodeNames } = storedSchema.parse(JSON.parse(store?.load() ?? ""));
      for (const [source, names] of nodeNames) this.#nodeNames.set(source, names);
      for (const [key, hostLabels] of labels) this.#labels.set(key, hostLabels as LabelSet);
      for (const [source, { reportedMs, hosts }] of Object.entries(sources))
        this.#sources.set(source, { reportedMs, hosts: new Map(hosts) });
    } catch {
      // This is either the first start or the stored data is invalid. The schedulers will report everything again.
    }
  }

  /** The status of the hosts, keyed by source. */
  get sources(): ReadonlyMap<string, { readonly hosts: ReadonlyMap<string, NodeStatus> }> {
    return this.#sources;
  }

  get labels(): ReadonlyMap<string, LabelSet> {
    return this.#labels;
  }

  getLabels(key: string): LabelSet | undefined {
    return this.#labels.get(key);
  }

  listNodeNames(source: string): readonly string[] | undefined {
    return this.#nodeNames.get(source);
  }

  /** Records the names of a source's nodes. The next `update` saves them. */
  setNodeNames(source: string, names: readonly string[]): void {
    if (isDeepStrictEqual(names, this.#nodeNames.get(source))) return;
    this.#nodeNames.set(source, names);
    this.#isSaved = false;
  }

  setSources(names: readonly string[]): void {
    for (const source of this.#nodeNames.keys()) if (!names.includes(source)) this.#nodeNames.delete(source);
    for (const source of this.#sources.keys()) if (!names.includes(source)) this.#sources.delete(source);
  }

  /**
   * Records and saves the labels and the status of a source's nodes.
   * @returns whether any host labels changed
   */
  update(source: string, nodes: ReadonlyMap<string, SchedulerNode>, nowMs: number): boolean {
    let isRelabelled = false;
    for (const [key, node] of nodes) {
      const labels = buildLabels(node);
      if (hasSameLabels(this.#labels.get(key), labels)) continue;
      this.#labels.set(key, labels);
      isRelabelled = true;
    }
    const before = this.#sources.get(source);
    const times = { previousMs: before?.reportedMs ?? nowMs, nowMs };
    const hosts = new Map<string, NodeStatus>();
    let isChanged = isRelabelled || before?.hosts.size !== nodes.size;
    for (const [key, node] of nodes) {
      const previous = before?.hosts.get(key);
      const status = updateStatus(previous, node, times);
      hosts.set(key, status);
      isChanged ||= !isDeepStrictEqual(status, previous);
      isChanged ||= status.state !== "available" && nowMs - this.#savedMs > SAVE_INTERVAL_MS;
    }
    this.#sources.set(source, { reportedMs: nowMs, hosts });
    if (isChanged || !this.#isSaved) {
      this.#savedMs = nowMs;
      this.#save();
    }
    return isRelabelled;
  }

  /** Lists the hosts that were taken out of service unexpectedly, and saves what the checks have decided. */
  listRemovals(checks: RemovalChecks): Removal[] {
    const removals: Removal[] = [];
    let isChanged = false;
    for (const { reportedMs, hosts } of this.#sources.values()) {
      for (const [key, status] of hosts) {
        if (status.removedMs === undefined) continue;
        const [cluster = "", host = ""] = key.split("\0");
        const removal = { cluster, host, sinceMs: status.removedMs };
        const assessed = assessRemoval(status, removal, checks, reportedMs);
        hosts.set(key, assessed);
        isChanged ||= assessed.isPlanned !== status.isPlanned || assessed.isConfirmed !== status.isConfirmed;
        if (assessed.isConfirmed) removals.push(removal);
      }
    }
    if (isChanged) this.#save();
    return removals;
  }

  #save(): void {
    const sources = Object.fromEntries(
      [...this.#sources].map(([source, { reportedMs, hosts }]) => [source, { reportedMs, hosts: [...hosts] }]),
    );
    try {
      this.#store?.save(`${JSON.stringify({ labels: [...this.#labels], sources, nodeNames: [...this.#nodeNames] })}\n`);
      this.#isSaved = true;
    } catch {
      // Other components already report a full disk. Saving is retried on the next report.
      this.#isSaved = false;
    }
  }
}

const hasSameLabels = (a: LabelSet = {}, b: LabelSet) =>
  a["partition"] === b["partition"] && a["features"] === b["features"];

/** Builds a node's labels. Multiple partitions are joined into one label: "batch,long". */
function buildLabels({ partitions, features }: SchedulerNode): LabelSet {
  const joinSorted = (names: readonly string[]) => [...names].sort().join(",");
  return {
    ...(partitions.length > 0 && { partition: joinSorted(partitions) }),
    ...(features.length > 0 && { features: joinSorted(features) }),
  };
}
