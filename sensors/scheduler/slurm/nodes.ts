/** Nodes, from the JSON that sinfo prints. */
import { printable } from "../../../core/base/printable.js";
import { expandHosts } from "../../../core/config/host-pattern.js";
import { quoteName } from "../../../core/model/hosts/names.js";
import type { NodeState, SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { checkedName, type EntryReader, shownText } from "../entry-reader.js";
import { isObject, type JsonObject, objectOf, textOf } from "../json-values.js";

/** Slurm's own limit. */
const NODES_MAX = 65_536;
/** The reason becomes a label, which has to fit into a name together with others. */
const REASON_LENGTH_MAX = 160;
/** Name of the person who set the reason. */
const NAME_LENGTH_MAX = 100;
/** Written by versions before 23.02 for values that are not set; one more is "no limit". */
const NOT_SET = 0xff_ff_ff_fe;

/** A node with facts that only Slurm reports. */
export interface SlurmNode extends SchedulerNode {
  /** Absent where jobs run, or where the scheduler has planned one. */
  readonly idleMemoryMb?: number;
}

/**
 * @throws Error with a one-line reason if the document is incomplete or reports an error: half a list is worse than an old one
 */
export function parseNodes(text: string, entries: EntryReader): SlurmNode[] {
  const nodes = new Map<string, SlurmNode>();
  entries.all("node", listIn(text), (entry) => {
    const isRow = isObject(entry["nodes"]);
    for (const node of isRow ? nodesOfRow(entry) : [nodeOf(entry)]) {
      const name = checkedName("node", node.name);
      const known = nodes.get(name);
      if (known !== undefined && !isRow) throw new Error(`there is another one named ${quoteName(name)}`);
      const partitions = [...new Set([...(known?.partitions ?? []), ...node.partitions])];
      nodes.set(name, { ...(known ?? node), name, partitions });
    }
  });
  return [...nodes.values()];
}

function listIn(text: string): JsonObject[] {
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch {
    // The parser's message is left out, because it quotes the text.
  }
  if (!isObject(document)) throw new Error("sinfo printed no complete JSON document");
  const { errors, sinfo, nodes = sinfo } = document;
  if (Array.isArray(errors) && errors.length > 0) {
    // Without a controller, versions before 23.02 say "Unspecified error" and end with code 0.
    const { description, error } = objectOf(errors[0]);
    throw new Error(`sinfo got no answer: ${shownText(textOf(description) || textOf(error)) || "unknown error"}`);
  }
  if (!Array.isArray(nodes)) throw new Error("sinfo printed JSON without a list of nodes or sinfo");
  return nodes.map(objectOf);
}

/** Until 23.02: an entry for each node. */
function nodeOf(entry: JsonObject): SlurmNode {
  const states = [...wordsOf(entry["state"]), ...wordsOf(entry["state_flags"])].map((word) => word.toUpperCase());
  const words = new Set(states);
  const allocatedCores = countOf(entry["alloc_cpus"]);
  const reasonBy = printable(textOf(entry["reason_set_by_user"]).trim(), NAME_LENGTH_MAX);
  const isBusy = allocatedCores > 0 || ["ALLOCATED", "MIXED", "COMPLETING"].some((word) => words.has(word));
  const state = nodeStateOf(words, isBusy);
  const isIdle = state === "available" && !isBusy && !words.has("PLANNED");
  return {
    name: textOf(entry["name"]),
    state,
    reason: printable(textOf(entry["reason"]).trim(), REASON_LENGTH_MAX),
    ...(reasonBy !== "" && { reasonBy }),
    reasonSinceMs: countOf(entry["reason_changed_at"]) * 1_000,
    cores: countOf(entry["cpus"]),
    allocatedCores,
    partitions: wordsOf(entry["partitions"]),
    features: wordsOf(entry["active_features"]),
    ...(isIdle && { idleMemoryMb: countOf(entry["real_memory"]) }),
  };
}

/** Later versions: a row for each node and partition with --Node; without it, a row for nodes that are alike. */
function nodesOfRow(row: JsonObject): SlurmNode[] {
  const [nodes, cpus, reason] = [objectOf(row["nodes"]), objectOf(row["cpus"]), objectOf(row["reason"])];
  const names = expandHosts(wordsOf(nodes["nodes"]).join(","), NODES_MAX) ?? [""];
  const common = nodeOf({
    state: objectOf(row["node"])["state"],
    reason: isObject(row["reason"]) ? reason["description"] : row["reason"],
    reason_set_by_user: reason["user"],
    reason_changed_at: reason["time"],
    cpus: countOf(cpus["total"]) / names.length,
    alloc_cpus: countOf(cpus["allocated"]) / names.length,
    real_memory: objectOf(row["memory"])["minimum"],
    partitions: objectOf(row["partition"])["name"],
    active_features: objectOf(row["features"])["active"],
  });
  return names.map((name) => ({ ...common, name }));
}

/** @param value 32, or { set: true, infinite: false, number: 32 } @returns a whole number; 0 if there is none */
function countOf(value: unknown): number {
  const { set, number = value } = objectOf(value);
  const isCount = set !== false && typeof number === "number" && number >= 0 && number < NOT_SET;
  return isCount ? Math.round(number) : 0;
}

/** @param value ["a", "b"], or "a,b" */
function wordsOf(value: unknown): string[] {
  const texts: readonly unknown[] = Array.isArray(value) ? value : [value];
  const words = texts.flatMap((text) => printable(textOf(text), Number.POSITIVE_INFINITY).split(","));
  return words.filter((word) => word !== "");
}

/**
 * Slurm gives each node a base state such as IDLE, and any number of flags. The first match counts: decisions of administrators
 * come before their consequences, such as DOWN for a node that is rebooting.
 * @param words base and flags, in capitals
 * @param isBusy whether jobs run there
 */
function nodeStateOf(words: ReadonlySet<string>, isBusy: boolean): NodeState {
  const is = (...names: readonly string[]) => names.some((name) => words.has(name));
  // The node should have booted, but did not.
  if (is("DOWN") && is("POWERED_DOWN", "POWERING_DOWN")) return "down";
  if (is("POWERED_DOWN", "POWERING_DOWN")) return "powered-down";
  if (is("REBOOT_ISSUED", "POWERING_UP")) return "rebooting";
  // Slurm delays these until the node's jobs have ended.
  if (!isBusy && is("POWER_DOWN")) return "powered-down";
  if (!isBusy && is("REBOOT_REQUESTED")) return "rebooting";
  if (is("MAINTENANCE", "MAINT")) return "maintenance";
  // FAIL: an administrator expects it to.
  if (is("DRAIN", "FAIL")) return isBusy ? "draining" : "drained";
  if (is("DOWN", "NOT_RESPONDING", "ERROR")) return "down";
  // A reservation does not mean that the host may be down.
  if (is("RESERVED")) return "reserved";
  return is("IDLE", "ALLOCATED", "MIXED") ? "available" : "unknown";
}
