/** Code shared by OpenPBS and Torque. */

import type { NodeState } from "../../../core/model/jobs/scheduler.js";
import { countTasks, toDisplayText } from "../entry-reader.js";

/**
 * Where a job runs: "cn01/0*16+cn02/0*16" in OpenPBS, "cn01/0-15+cn02/0,2-4" or "cn01/1+cn01/0" in Torque. A host is
 * followed by its slot numbers, or by one number and a core count.
 */
interface Placement {
  /** Distinct names, in order of appearance. */
  readonly nodes: readonly string[];
  readonly cores: number;
}

/**
 * Parses a job's exec_host into its nodes and total cores.
 * @throws Error if a slot has no host
 */
export function parseExecHost(text: string): Placement {
  const nodes = new Set<string>();
  let cores = 0;
  for (const part of text.split("+")) {
    const [host = "", slots = ""] = part.trim().split("/", 2);
    if (host === "") throw new Error(`a slot has no host in ${JSON.stringify(text.slice(0, 40))}`);
    nodes.add(host);
    const multiplier = /\*(\d+)$/.exec(slots)?.[1];
    cores += multiplier === undefined ? countTasks(slots) : Number(multiplier);
  }
  return { nodes: [...nodes], cores };
}

/**
 * Node states and their PBS keywords; the first match wins. States set by an administrator take precedence over states
 * that the server has observed.
 */
const STATES: readonly (readonly [NodeState, readonly string[]])[] = [
  ["powered-down", ["sleep", "standby", "suspend", "hibernate", "shutdown"]],
  ["maintenance", ["maintenance"]],
  ["drained", ["offline"]],
  ["rebooting", ["provisioning", "wait-provisioning", "initializing"]],
  ["down", ["down", "stale", "unresolvable"]],
  ["unknown", ["state-unknown", "unknown"]],
  ["reserved", ["resv-exclusive", "reserve", "reserved"]],
  ["available", ["free", "job-busy", "job-exclusive", "job-sharing", "busy", "time-shared"]],
];

/**
 * Converts PBS state keywords to a node state.
 * @param text keywords separated by commas; "" means unknown
 */
export function parseNodeState(text: string, hasJobs: boolean): NodeState {
  const words = splitWords(text);
  const state = STATES.find(([, names]) => names.some((name) => words.includes(name)))?.[0] ?? "unknown";
  return state === "drained" && hasJobs ? "draining" : state;
}

/** Checks whether jobs occupy the whole node, regardless of the resources that they requested. */
export const isExclusive = (text: string) => splitWords(text).includes("job-exclusive");

const splitWords = (text: string) => text.toLowerCase().split(/[\s,]+/);

/**
 * Returns the reason why a job is waiting.
 * @param letter the job's state
 * @param comment such as "Not Running: Insufficient amount of resource: ncpus (R: 64 A: 8 T: 512)"
 * @returns "" if there is no reason; undefined if the job is not waiting
 */
export function getWaitingReason(letter: string, comment: string): string | undefined {
  switch (letter) {
    case "H":
      return "held";
    case "W":
      return "begins later";
    case "Q":
    case "T":
      // Strip the numbers; otherwise, every job would have a distinct reason.
      return toDisplayText(comment.replace(/^Not Running: /, "").replace(/\s*\(.*$/s, ""));
    default:
      return undefined;
  }
}
