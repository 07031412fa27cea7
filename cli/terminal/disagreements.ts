/** Where a scheduler and Ganglia disagree, in sentences. */

import { foldHosts } from "../../core/model/hosts/host-list.js";
import { DISAGREEMENT_TEXTS, type Disagreement } from "../../core/model/jobs/disagreements.js";
import { fillBraces } from "../../core/model/util/braces.js";
import { printable } from "./printable.js";

/** A problem that somebody should look at. */
export interface Finding {
  /** One sentence; printable. */
  readonly what: string;
  /** What to do; "" if `what` already says so. */
  readonly advice: string;
}

export function findingOf({ kind, source, hosts }: Disagreement): Finding {
  const { one, many, advice } = DISAGREEMENT_TEXTS[kind];
  const words = { count: hosts.length, source: printable(source), hosts: foldHosts(hosts.map(printable)) };
  return { what: fillBraces(hosts.length === 1 ? one : many, words), advice };
}
