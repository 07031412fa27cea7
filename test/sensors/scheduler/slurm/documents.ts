/** Generates the output of each sinfo version for the same set of nodes. */

export interface NodeFacts {
  readonly name: string;
  /** The base state, followed by any flags. */
  readonly states: readonly string[];
  readonly reason?: string;
  readonly reasonUser?: string;
  readonly reasonTimeS?: number;
  readonly cpus?: number;
  readonly allocated?: number;
  readonly partitions?: readonly string[];
  readonly features?: readonly string[];
  readonly memoryMb?: number;
}

export const VERSIONS = ["21.08", "23.02", "24.11"] as const;
export type Version = (typeof VERSIONS)[number];

const META = { plugin: { type: "openapi/v0.0.38", name: "Slurm OpenAPI v0.0.38" }, Slurm: { release: "22.05.8" } };

const set = (number: number) => ({ set: true, infinite: false, number });
const UNSET = { set: false, infinite: false, number: 0 };

/** Formats nodes as the JSON that the given version of sinfo prints. */
export function formatNodesDocument(version: Version, nodes: readonly NodeFacts[]): string {
  if (version === "24.11")
    return JSON.stringify({ sinfo: nodes.flatMap(toRows), meta: META, errors: [], warnings: [] });
  const toEntry: (facts: NodeFacts) => object = version === "21.08" ? toPlainNode : toNodeWithLists;
  return JSON.stringify({ meta: META, errors: [], nodes: nodes.map(toEntry) });
}

function toPlainNode(facts: NodeFacts) {
  const { name, states, reason = "", reasonUser = null, reasonTimeS = 0 } = facts;
  const { cpus = 64, allocated = 0, partitions = ["batch"], features = [] } = facts;
  const [base = "", ...flags] = states;
  return {
    architecture: "x86_64",
    name,
    state: base.toLowerCase(),
    state_flags: flags,
    reason,
    reason_changed_at: reasonTimeS,
    reason_set_by_user: reasonUser,
    cpus,
    real_memory: facts.memoryMb ?? 256_000,
    alloc_cpus: allocated,
    partitions,
    active_features: features.join(","),
  };
}

function toNodeWithLists(facts: NodeFacts) {
  const { states, reasonTimeS, features = [] } = facts;
  const changed = reasonTimeS === undefined ? UNSET : set(reasonTimeS);
  return { ...toPlainNode(facts), state: states, reason_changed_at: changed, active_features: features };
}

/** Returns one row per partition, as with --Node. */
function toRows(facts: NodeFacts) {
  const { name, states, reason = "", reasonUser = "", reasonTimeS = 0 } = facts;
  const { cpus = 64, allocated = 0, partitions = ["batch"], features = [] } = facts;
  return partitions.map((partition) => ({
    port: 6818,
    node: { state: states },
    nodes: { allocated: 0, idle: 1, other: 0, total: 1, hostnames: [], addresses: [], nodes: [name] },
    cpus: { allocated, idle: cpus - allocated, other: 0, total: cpus, minimum: cpus, maximum: cpus },
    memory: { minimum: facts.memoryMb ?? 256_000, maximum: facts.memoryMb ?? 256_000, free: UNSET, allocated: 0 },
    features: { total: features.join(","), active: features.join(",") },
    reason: { description: reason, time: reasonTimeS, user: reasonUser },
    partition: { name: partition, nodes: { configured: "cn[001-004]", total: 4 } },
  }));
}
