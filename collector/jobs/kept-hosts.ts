/** Data from schedulers that must survive a restart: labels of hosts, and which hosts are absent on purpose. */
import { z } from "zod";
import type { TextStore } from "../../core/base/text-store.js";
import type { NodeState, SchedulerNode } from "../../core/model/jobs/scheduler.js";

export type HostLabelsOf = Readonly<Record<string, string>>;

/** Hosts are written as cluster and name, separated by a NUL. */
const storedSchema = z.object({
  labels: z.array(
    z.tuple([z.string(), z.strictObject({ partition: z.string().optional(), features: z.string().optional() })]),
  ),
  /** By source: absent hosts, and why. */
  away: z.record(z.string(), z.array(z.tuple([z.string(), z.string()]))),
});

/** States in which a host need not be up, because somebody decided so. Reserved hosts must be up: jobs will run on them. */
const ABSENCES: ReadonlyMap<NodeState, string> = new Map([
  ["drained", "drained"],
  ["maintenance", "in maintenance"],
  ["powered-down", "powered down to save energy"],
  ["rebooting", "rebooting"],
]);

/** Slurm also drains faulty nodes by itself; nobody has decided that these may be down. */
const DRAINED_BY_ITSELF = /^(?:kill task failed|prolog error|epilog error|batch job complete failure|not responding)/i;

export class KeptHosts {
  readonly #store: TextStore | undefined;
  readonly #labels = new Map<string, HostLabelsOf>();
  readonly #away = new Map<string, ReadonlyMap<string, string>>();
  #isSaved = true;

  constructor(store: TextStore | undefined) {
    this.#store = store;
    try {
      const { labels, away } = storedSchema.parse(JSON.parse(store?.load() ?? ""));
      for (const [key, ofHost] of labels) this.#labels.set(key, ofHost as HostLabelsOf);
      for (const [source, hosts] of Object.entries(away)) this.#away.set(source, new Map(hosts));
    } catch {
      // This is the first start, or the text is invalid: schedulers will report everything again.
    }
  }

  /** By source, then by host: why it is absent. */
  get away(): ReadonlyMap<string, ReadonlyMap<string, string>> {
    return this.#away;
  }

  get labels(): ReadonlyMap<string, HostLabelsOf> {
    return this.#labels;
  }

  labelsOf(key: string): HostLabelsOf | undefined {
    return this.#labels.get(key);
  }

  setSources(names: readonly string[]): void {
    for (const source of this.#away.keys()) if (!names.includes(source)) this.#away.delete(source);
  }

  /** @returns whether labels of hosts have changed */
  keep(source: string, nodes: ReadonlyMap<string, SchedulerNode>): boolean {
    let isRelabelled = false;
    for (const [key, node] of nodes) {
      const labels = labelsOf(node);
      if (sameLabels(this.#labels.get(key), labels)) continue;
      this.#labels.set(key, labels);
      isRelabelled = true;
    }
    const away = absencesOf(nodes);
    const before = this.#away.get(source);
    const isSame = before?.size === away.size && [...away].every(([key, why]) => before.get(key) === why);
    this.#away.set(source, away);
    if (isRelabelled || !isSame) this.#isSaved = false;
    if (!this.#isSaved) this.#save();
    return isRelabelled;
  }

  #save(): void {
    const away = Object.fromEntries([...this.#away].map(([source, hosts]) => [source, [...hosts]]));
    try {
      this.#store?.save(`${JSON.stringify({ labels: [...this.#labels], away })}\n`);
      this.#isSaved = true;
    } catch {
      // Other parts report a full disk. The next report tries again.
    }
  }
}

function absencesOf(nodes: ReadonlyMap<string, SchedulerNode>): ReadonlyMap<string, string> {
  const away = new Map<string, string>();
  for (const [key, { state, reason }] of nodes) {
    const why = ABSENCES.get(state);
    if (why === undefined || (state === "drained" && DRAINED_BY_ITSELF.test(reason))) continue;
    away.set(key, reason === "" ? why : `${why}: ${reason}`);
  }
  return away;
}

const sameLabels = (a: HostLabelsOf = {}, b: HostLabelsOf) =>
  a["partition"] === b["partition"] && a["features"] === b["features"];

/** Several partitions become one label: "batch,long". */
function labelsOf({ partitions, features }: SchedulerNode): HostLabelsOf {
  const text = (names: readonly string[]) => [...names].sort().join(",");
  return {
    ...(partitions.length > 0 && { partition: text(partitions) }),
    ...(features.length > 0 && { features: text(features) }),
  };
}
