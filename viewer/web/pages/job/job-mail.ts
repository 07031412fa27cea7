/** Composes an email to a job's owner, to be sent from the user's own mail client. */

import { computeIdleHostHours } from "../../../../core/jobs/allocation.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import type { ShownJob } from "../../../api/jobs.js";
import { buildMailLink } from "../../text/mail-link.js";
import { plural } from "../../text/numbers.js";
import type { Verdict } from "./verdict.js";

export interface MailParts {
  readonly job: ShownJob;
  readonly verdict: Verdict;
  /** Link to the job's page. */
  readonly link: string;
  readonly nowMs: number;
}

/** Builds a mailto: link whose body describes the job and its verdict. */
export function buildJobMailLink({ job, verdict, link, nowMs }: MailParts): string {
  const { id, name, hosts } = job;
  const { headline, evidence = [], advice, command } = verdict;
  const body = [
    `Job ${id} (${name}) runs on ${foldHosts(hosts)}.`,
    `${plural(Math.round(computeIdleHostHours(job, nowMs)), "host-hour")} idle`,
    "",
    ...[headline, ...evidence, advice, command].flatMap((line) => line || []),
    "",
    link,
  ];
  return buildMailLink(job, body);
}
