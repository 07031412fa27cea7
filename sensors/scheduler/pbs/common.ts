/** What OpenPBS and Torque have in common. */

import type { NodeState } from "../../../core/model/jobs/scheduler.js";
import { countTasks, shownText } from "../entry-reader.js";

/**
 * Where a job runs: "cn01/0*16+cn02/0*16" of OpenPBS, "cn01/0-15+cn02/0,2-4" or "cn01/1+cn01/0" of Torque. A host is followed
 * by the numbers of its slots, or by one number and the count of cores.
 */
interface Placement {
  /** Each once, in the order of the text. */
  readonly nodes: readonly string[];
  readonly cores: number;
}

/** @throws if a slot has no host */
export function parseExecHost(text: string): Placement {
  const nodes = new Set<string>();
  let cores = 0;
  for (const part of text.split("+")) {
    const [host = "", slots = ""] = part.trim().split("/", 2);
    if (host === "") throw new Error(`a place without host in ${JSON.stringify(text.slice(0, 40))}`);
    nodes.add(host);
    const times = /\*(\d+)$/.exec(slots)?.[1];
    cores += times === undefined ? countTasks(slots) : Number(times);
  }
  return { nodes: [...nodes], cores };
}

/** States and their words; the first match counts. Decisions of administrators come before what the server noticed. */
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

/** @param text words separated by commas; "" is unknown */
export function nodeStateOf(text: string, hasJobs: boolean): NodeState {
  const words = wordsOf(text);
  const state = STATES.find(([, names]) => names.some((name) => words.includes(name)))?.[0] ?? "unknown";
  return state === "drained" && hasJobs ? "draining" : state;
}

/** Whether jobs occupy the whole node, however little they requested. */
export const isExclusive = (text: string) => wordsOf(text).includes("job-exclusive");

const wordsOf = (text: string) => text.toLowerCase().split(/[\s,]+/);

/**
 * @param letter state of the job
 * @param comment "Not Running: Insufficient amount of resource: ncpus (R: 64 A: 8 T: 512)"
 * @returns "" if there is no reason; undefined if the job is not waiting
 */
export function waitingReason(letter: string, comment: string): string | undefined {
  switch (letter) {
    case "H":
      return "held";
    case "W":
      return "begins later";
    case "Q":
    case "T":
      // With numbers, each job would have its own reason.
      return shownText(comment.replace(/^Not Running: /, "").replace(/\s*\(.*$/s, ""));
    default:
      return undefined;
  }
}
