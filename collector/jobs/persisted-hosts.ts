import { z } from "zod";
import type { TextStore } from "../../core/base/text-store.js";
import type { NodeState, SchedulerNode } from "../../core/model/jobs/scheduler.js";

export type LabelSet = Readonly<Record<string, string>>;

/** Schema for the stored data. Each host is encoded as its cluster and name, separated by a NUL. */
const storedSchema = z.object({
  labels: z.array(
    z.tuple([z.string(), z.strictObject({ partition: z.string().optional(), features: z.string().optional() })]),
  ),
  /** The absent hosts of each source, with the reason for each absence. */
  away: z.record(z.string(), z.array(z.tuple([z.string(), z.string()]))),
});

/** Node states in which a host is expected to be down. Reserved hosts must be up, because jobs will run on them. */
const ABSENCE_STATES: ReadonlyMap<NodeState, string> = new Map([
  ["drained", "drained"],
  ["maintenance", "in maintenance"],
  ["powered-down", "powered down to save energy"],
  ["rebooting", "rebooting"],
]);

/**
 * Matches the reasons that Slurm sets when it drains a faulty node automatically. These do not count as planned
 * absences.
 */
const AUTO_DRAIN_REASON = /^(?:kill task failed|prolog error|epilog error|batch job complete failure|not responding)/i;

/** Scheduler data that must survive a restart: host labels, and which hosts are intentionally absent. */
export class PersistedHosts {
  readonly #store: TextStore | undefined;
  readonly #labels = new Map<string, LabelSet>();
  readonly #absences = new Map<string, ReadonlyMap<string, string>>();
  #isSaved = true;

  constructor(store: TextStore | undefined) {
    this.#store = store;
    try {
      const { labels, away: absences } = storedSchema.parse(JSON.parse(store?.load() ?? ""));
      for (const [key, hostLabels] of labels) this.#labels.set(key, hostLabels as LabelSet);
      for (const [source, hosts] of Object.entries(absences)) this.#absences.set(source, new Map(hosts));
    } catch {
      // This is either the first start or the stored data is invalid. The schedulers will report everything again.
    }
  }

  /** Absence reasons, keyed by source and then by host. */
  get absences(): ReadonlyMap<string, ReadonlyMap<string, string>> {
    return this.#absences;
  }

  get labels(): ReadonlyMap<string, LabelSet> {
    return this.#labels;
  }

  getLabels(key: string): LabelSet | undefined {
    return this.#labels.get(key);
  }

  setSources(names: readonly string[]): void {
    for (const source of this.#absences.keys()) if (!names.includes(source)) this.#absences.delete(source);
  }

  /**
   * Records and saves the labels and absences of a source's nodes.
   * @returns whether any host labels changed
   */
  update(source: string, nodes: ReadonlyMap<string, SchedulerNode>): boolean {
    let isRelabelled = false;
    for (const [key, node] of nodes) {
      const labels = buildLabels(node);
      if (hasSameLabels(this.#labels.get(key), labels)) continue;
      this.#labels.set(key, labels);
      isRelabelled = true;
    }
    const absences = findAbsences(nodes);
    const before = this.#absences.get(source);
    const isSame =
      before?.size === absences.size && [...absences].every(([key, description]) => before.get(key) === description);
    this.#absences.set(source, absences);
    if (isRelabelled || !isSame) this.#isSaved = false;
    if (!this.#isSaved) this.#save();
    return isRelabelled;
  }

  #save(): void {
    const absences = Object.fromEntries([...this.#absences].map(([source, hosts]) => [source, [...hosts]]));
    try {
      this.#store?.save(`${JSON.stringify({ labels: [...this.#labels], away: absences })}\n`);
      this.#isSaved = true;
    } catch {
      // Ignore the error, because other components already report a full disk. Saving is retried on the next report.
    }
  }
}

function findAbsences(nodes: ReadonlyMap<string, SchedulerNode>): ReadonlyMap<string, string> {
  const absences = new Map<string, string>();
  for (const [key, { state, reason }] of nodes) {
    const description = ABSENCE_STATES.get(state);
    if (description === undefined || (state === "drained" && AUTO_DRAIN_REASON.test(reason))) continue;
    absences.set(key, reason === "" ? description : `${description}: ${reason}`);
  }
  return absences;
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
