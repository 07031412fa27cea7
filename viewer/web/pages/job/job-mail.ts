/** A mail to the owner of a job, for the reader's own mail program. */
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import type { ShownJob } from "../../../api/jobs.js";
import { idleHostHours } from "../../data/job-usage.js";
import { mailLink } from "../../text/mail-link.js";
import { say, sayCount } from "../../text/say.js";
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
    say("Job {id} ({name}) runs on {hosts}.", { id, name, hosts: foldHosts(hosts) }),
    sayCount(Math.round(idleHostHours(job, nowMs)), "{count} host-hour idle", "{count} host-hours idle"),
    "",
    ...[headline, ...evidence, advice, command].flatMap((line) => line || []),
    "",
    link,
  ];
  return mailLink(job, body);
}
