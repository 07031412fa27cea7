/** A mail to the owner of a job, for the reader's own mail program. */

import { idleHostHours } from "../../../../core/jobs/allocation.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import type { ShownJob } from "../../../api/jobs.js";
import { mailLink } from "../../text/mail-link.js";
import { plural } from "../../text/numbers.js";
import type { Verdict } from "./verdict.js";

export interface MailParts {
  readonly job: ShownJob;
  readonly verdict: Verdict;
  /** Link to the page of the job. */
  readonly link: string;
  readonly nowMs: number;
}

/** @returns a mailto: link */
export function mailTo({ job, verdict, link, nowMs }: MailParts): string {
  const { id, name, hosts } = job;
  const { headline, evidence = [], advice, command } = verdict;
  const body = [
    `Job ${id} (${name}) runs on ${foldHosts(hosts)}.`,
    `${plural(Math.round(idleHostHours(job, nowMs)), "host-hour")} idle`,
    "",
    ...[headline, ...evidence, advice, command].flatMap((line) => line || []),
    "",
    link,
  ];
  return mailLink(job, body);
}
