/** Parses nodes from the JSON that sinfo prints. */
import { printable } from "../../../core/base/printable.js";
import { expandHosts } from "../../../core/config/host-pattern.js";
import { quoteName } from "../../../core/model/hosts/names.js";
import type { NodeState, SchedulerNode } from "../../../core/model/jobs/scheduler.js";
import { type EntryReader, toDisplayText, validateName } from "../entry-reader.js";
import { asObject, asText, isObject, type JsonObject } from "../json-values.js";

/** Maximum number of nodes, which is Slurm's own limit. */
const NODES_MAX = 65_536;
/**
 * Maximum length of a node's reason. The reason becomes a label, which has to fit into a series name together with
 * other labels.
 */
const REASON_LENGTH_MAX = 160;
/** Maximum length of the name of the user who set the reason. */
const NAME_LENGTH_MAX = 100;
/** Sentinel for unset values in Slurm versions before 23.02. NOT_SET + 1 means "no limit". */
const NOT_SET = 0xff_ff_ff_fe;

/** A node with additional fields that only Slurm reports. */
export interface SlurmNode extends SchedulerNode {
  /** The memory of an idle node. Absent if jobs are running on the node, or the scheduler has planned a job for it. */
  readonly idleMemoryMb?: number;
}

/**
 * Parses sinfo's JSON output into nodes.
 * @throws Error with a one-line reason if the document is incomplete or reports an error, because a partial list is
 *   worse than an outdated one
 */
export function parseNodes(text: string, entries: EntryReader): SlurmNode[] {
  const nodes = new Map<string, SlurmNode>();
  entries.readAll("node", parseEntries(text), (entry) => {
    const isRow = isObject(entry["nodes"]);
    for (const node of isRow ? parseRow(entry) : [parseNode(entry)]) {
      const name = validateName("node", node.name);
      const known = nodes.get(name);
      if (known !== undefined && !isRow) throw new Error(`duplicate node name ${quoteName(name)}`);
      const partitions = [...new Set([...(known?.partitions ?? []), ...node.partitions])];
      nodes.set(name, { ...(known ?? node), name, partitions });
    }
  });
  return [...nodes.values()];
}

function parseEntries(text: string): JsonObject[] {
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch {
    // The parser's message is omitted, because it quotes the input.
  }
  if (!isObject(document)) throw new Error("sinfo did not print a complete JSON document");
  const { errors, sinfo, nodes = sinfo } = document;
  if (Array.isArray(errors) && errors.length > 0) {
    // Without a controller, versions before 23.02 report "Unspecified error" and exit with code 0.
    const { description, error } = asObject(errors[0]);
    throw new Error(`sinfo got no response: ${toDisplayText(asText(description) || asText(error)) || "unknown error"}`);
  }
  if (!Array.isArray(nodes)) throw new Error('the JSON output of sinfo has neither a "nodes" nor a "sinfo" array');
  return nodes.map(asObject);
}

/** Parses the format used until 23.02, which has one entry per node. */
function parseNode(entry: JsonObject): SlurmNode {
  const states = [...parseWords(entry["state"]), ...parseWords(entry["state_flags"])].map((word) => word.toUpperCase());
  const words = new Set(states);
  const allocatedCores = parseCount(entry["alloc_cpus"]);
  const reasonBy = printable(asText(entry["reason_set_by_user"]).trim(), NAME_LENGTH_MAX);
  const isBusy = allocatedCores > 0 || ["ALLOCATED", "MIXED", "COMPLETING"].some((word) => words.has(word));
  const state = toNodeState(words, isBusy);
  const isIdle = state === "available" && !isBusy && !words.has("PLANNED");
  return {
    name: asText(entry["name"]),
    state,
    reason: printable(asText(entry["reason"]).trim(), REASON_LENGTH_MAX),
    ...(reasonBy !== "" && { reasonBy }),
    reasonSinceMs: parseCount(entry["reason_changed_at"]) * 1_000,
    ...(state === "draining" && words.has("REBOOT_REQUESTED") && { isRebootPending: true }),
    cores: parseCount(entry["cpus"]),
    allocatedCores,
    partitions: parseWords(entry["partitions"]),
    features: parseWords(entry["active_features"]),
    ...(isIdle && { idleMemoryMb: parseCount(entry["real_memory"]) }),
  };
}

/**
 * Parses the format of later versions, which has one row per node and partition with --Node, and otherwise one row per
 * group of similar nodes.
 */
function parseRow(row: JsonObject): SlurmNode[] {
  const [nodes, cpus, reason] = [asObject(row["nodes"]), asObject(row["cpus"]), asObject(row["reason"])];
  const names = expandHosts(parseWords(nodes["nodes"]).join(","), NODES_MAX) ?? [""];
  const common = parseNode({
    state: asObject(row["node"])["state"],
    reason: isObject(row["reason"]) ? reason["description"] : row["reason"],
    reason_set_by_user: reason["user"],
    reason_changed_at: reason["time"],
    cpus: parseCount(cpus["total"]) / names.length,
    alloc_cpus: parseCount(cpus["allocated"]) / names.length,
    real_memory: asObject(row["memory"])["minimum"],
    partitions: asObject(row["partition"])["name"],
    active_features: asObject(row["features"])["active"],
  });
  return names.map((name) => ({ ...common, name }));
}

/**
 * Parses a count, given as 32 or as { set: true, infinite: false, number: 32 }.
 * @returns an integer; 0 if there is none
 */
function parseCount(value: unknown): number {
  const { set, number = value } = asObject(value);
  const isCount = set !== false && typeof number === "number" && number >= 0 && number < NOT_SET;
  return isCount ? Math.round(number) : 0;
}

/** Parses a list of words, given as ["a", "b"] or as "a,b". */
function parseWords(value: unknown): string[] {
  const texts: readonly unknown[] = Array.isArray(value) ? value : [value];
  const words = texts.flatMap((text) => printable(asText(text), Number.POSITIVE_INFINITY).split(","));
  return words.filter((word) => word !== "");
}

/**
 * Derives a node's state from Slurm's base state, such as IDLE, and its flags. The first match wins: an administrator's
 * action takes precedence over its side effects, such as DOWN for a node that is rebooting.
 * @param words the base state and flags, in upper case
 * @param isBusy whether jobs are running on the node
 */
function toNodeState(words: ReadonlySet<string>, isBusy: boolean): NodeState {
  const hasState = (...names: readonly string[]) => names.some((name) => words.has(name));
  // This combination means that the node failed to boot.
  if (hasState("DOWN") && hasState("POWERED_DOWN", "POWERING_DOWN")) return "down";
  if (hasState("POWERED_DOWN", "POWERING_DOWN")) return "powered-down";
  if (hasState("REBOOT_ISSUED", "POWERING_UP")) return "rebooting";
  // Slurm defers power-down and reboot requests until the node's jobs have ended.
  if (!isBusy && hasState("POWER_DOWN")) return "powered-down";
  // A node that died while the request was waiting has lost its jobs too, but its reboot is never issued.
  if (!isBusy && hasState("REBOOT_REQUESTED") && !hasState("NOT_RESPONDING")) return "rebooting";
  if (hasState("MAINTENANCE", "MAINT")) return "maintenance";
  // FAIL means that an administrator expects the node to fail.
  if (hasState("DRAIN", "FAIL")) return isBusy ? "draining" : "drained";
  if (hasState("DOWN", "NOT_RESPONDING", "ERROR")) return "down";
  // Checked after "down", so that a reservation does not hide a failed node.
  if (hasState("RESERVED")) return "reserved";
  return hasState("IDLE", "ALLOCATED", "MIXED") ? "available" : "unknown";
}
