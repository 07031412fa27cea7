import {
  type ExplainedIdleness,
  explainedIn,
  IDLE_REASONS,
  type IdleFinding,
} from "../../../../core/model/jobs/idle.js";
import { groupBy } from "../../../../core/model/util/group-by.js";
import { formatCount } from "../../text/numbers.js";

export interface Cause extends ExplainedIdleness {
  readonly hosts: readonly string[];
  /** That of the first host. */
  readonly finding: IdleFinding;
}

/** @returns the cause that applies to most hosts, with the measurements of one of them; undefined if nothing was found */
export function causeOf(findings: readonly IdleFinding[]): Cause | undefined {
  const byCause = groupBy(findings, ({ reason }) => IDLE_REASONS[reason].cause);
  const [most] = [...byCause.values()].sort((a, b) => b.length - a.length);
  const [first] = most ?? [];
  if (most === undefined || first === undefined) return undefined;
  return { hosts: most.map(({ host }) => host), finding: first, ...explainedIn(first, formatCount) };
}
