/** Describes discrepancies between a scheduler and Ganglia. */

import { foldHosts } from "../../core/model/hosts/host-list.js";
import { DISAGREEMENT_TEXTS, type Disagreement } from "../../core/model/jobs/disagreements.js";
import { fillTemplate } from "../../core/model/util/braces.js";
import { printable } from "./printable.js";

/** A problem that needs attention. */
export interface Finding {
  /** A one-sentence description that is safe to print. */
  readonly what: string;
  /** The suggested fix, or "" if `what` already includes it. */
  readonly advice: string;
}

/** Converts a disagreement to a finding that names the affected hosts and suggests a fix. */
export function describeDisagreement({ kind, source, hosts }: Disagreement): Finding {
  const { one, many, advice } = DISAGREEMENT_TEXTS[kind];
  const words = { count: hosts.length, source: printable(source), hosts: foldHosts(hosts.map(printable)) };
  return { what: fillTemplate(hosts.length === 1 ? one : many, words), advice };
}
