/** Puts the diagnosis of a job into words. The decisions are made in core/jobs/diagnosis.ts. */
import { formatValue } from "../../../../core/chart/units.js";
import { hostsUsed } from "../../../../core/jobs/allocation.js";
import type { Assessment, Diagnosis, UsageRemark } from "../../../../core/jobs/diagnosis.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { explainedIn } from "../../../../core/model/jobs/idle.js";
import type { ShownJob } from "../../../api/jobs.js";
import { formatCount } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/age.js";
import { GPU_UNKNOWN_TEXT, NO_USAGE_TEXT, shareText, usageText } from "../jobs/job-text.js";

export interface Verdict extends Assessment {
  readonly headline: string;
  /** Measurements and remarks, one per line. */
  readonly evidence?: readonly string[];
}

const REMARKS: Readonly<Record<UsageRemark, string>> = {
  "too-short": "Causes are only looked for after half an hour.",
  "not-examined": "Its hosts could not be examined.",
  unexplained: "The measurements of its last half hour do not show why.",
  "no-problem": "Its hosts show no problem. Its effect on file servers and other jobs is not examined here.",
};

/** Adds a headline and the lines of evidence to the diagnosis of a job. */
export function describeDiagnosis(diagnosis: Diagnosis, job: ShownJob): Verdict {
  switch (diagnosis.kind) {
    case "node-failed": {
      const { hosts } = diagnosis;
      const evidence = hosts.length === 0 ? [] : [`Down at that time: ${shownHosts(foldHosts(hosts))}`];
      return { ...diagnosis, headline: "The job ended because a host failed", evidence };
    }
    case "out-of-memory":
      return { ...diagnosis, headline: "The job ran out of memory" };
    case "timed-out":
      return { ...diagnosis, headline: `The job reached its time limit of ${formatAge(diagnosis.limitMs)}` };
    case "failed": {
      const { exitCode } = diagnosis;
      return {
        ...diagnosis,
        headline: exitCode ? `The job failed: exit code ${formatCount(exitCode)}` : "The job failed",
      };
    }
    case "idle-hosts": {
      const { finding, hosts } = diagnosis;
      // The advice is the same as in the diagnosis, but with thousands separators.
      const { summary, evidence, advice } = explainedIn(finding, formatCount);
      const same = hosts.length > 1 ? [`The same applies to ${shownHosts(foldHosts(hosts.slice(1)))}.`] : [];
      return {
        ...diagnosis,
        headline: `${shownHosts(finding.host)} ${summary}`,
        evidence: [...same, ...evidence],
        advice,
      };
    }
    case "slow-host": {
      const { host, clockMhz, usualClockMhz, others } = diagnosis;
      const clocks = `${formatValue(clockMhz, "MHz")} instead of ${formatValue(usualClockMhz, "MHz")}`;
      const headline = `${shownHosts(host)} is slower than the other hosts: ${clocks}`;
      if (others === undefined) return { ...diagnosis, headline };
      const since = shareText(others.sincePercent / 100);
      const before = shareText(others.beforePercent / 100);
      return {
        ...diagnosis,
        headline,
        evidence: [`The others have used ${since} of their CPUs since, and ${before} before.`],
      };
    }
    case "not-measured":
      return { ...diagnosis, headline: NO_USAGE_TEXT };
    case "gpu-unknown":
      return { ...diagnosis, headline: GPU_UNKNOWN_TEXT };
    case "usage": {
      const { share, remark } = diagnosis;
      const evidence = job.hosts.length > 1 && hostsUsed(job) !== undefined ? [usageText(job)] : [];
      if (remark !== undefined) evidence.push(REMARKS[remark]);
      return {
        ...diagnosis,
        headline: `The job ${job.endMs === 0 ? "uses" : "used"} ${shareText(share)} of its cores`,
        evidence,
      };
    }
  }
}
