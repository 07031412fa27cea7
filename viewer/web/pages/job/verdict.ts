/** Formats a job's diagnosis as text. The diagnosis itself is made in core/jobs/diagnosis.ts. */
import { formatValue } from "../../../../core/chart/units.js";
import { countUsedHosts } from "../../../../core/jobs/allocation.js";
import type { Assessment, Diagnosis, UsageRemark } from "../../../../core/jobs/diagnosis.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { formatIdleExplanation } from "../../../../core/model/jobs/idle.js";
import type { ShownJob } from "../../../api/jobs.js";
import { formatCount } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/age.js";
import { describeUsage, formatFraction, GPU_UNKNOWN_TEXT, NO_USAGE_TEXT } from "../jobs/job-text.js";

export interface Verdict extends Assessment {
  readonly headline: string;
  /** Measurements and remarks, one per line. */
  readonly evidence?: readonly string[];
}

const REMARKS: Readonly<Record<UsageRemark, string>> = {
  "too-short": "Causes are only analysed after the first half hour.",
  "not-examined": "The job's hosts could not be analysed.",
  unexplained: "The metrics from the job's last half hour do not reveal the cause.",
  "no-problem":
    "No problems were found on the job's hosts. Its effect on file servers and other jobs is not analysed here.",
};

/** Adds a headline and evidence lines to a job's diagnosis. */
export function describeDiagnosis(diagnosis: Diagnosis, job: ShownJob): Verdict {
  switch (diagnosis.kind) {
    case "node-failed": {
      const { hosts } = diagnosis;
      const evidence = hosts.length === 0 ? [] : [`Down at that time: ${shortenHosts(foldHosts(hosts))}`];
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
      // Reformat the advice, because the text in the diagnosis has no thousands separators.
      const { summary, evidence, advice } = formatIdleExplanation(finding, formatCount);
      const otherHostLines =
        hosts.length > 1 ? [`The same applies to ${shortenHosts(foldHosts(hosts.slice(1)))}.`] : [];
      return {
        ...diagnosis,
        headline: `${shortenHosts(finding.host)} ${summary}`,
        evidence: [...otherHostLines, ...evidence],
        advice,
      };
    }
    case "slow-host": {
      const { host, clockMhz, usualClockMhz, others } = diagnosis;
      const clockComparison = `${formatValue(clockMhz, "MHz")} instead of ${formatValue(usualClockMhz, "MHz")}`;
      const headline = `${shortenHosts(host)} is slower than the other hosts: ${clockComparison}`;
      if (others === undefined) return { ...diagnosis, headline };
      const since = formatFraction(others.sincePercent / 100);
      const before = formatFraction(others.beforePercent / 100);
      return {
        ...diagnosis,
        headline,
        evidence: [`CPU usage on the other hosts has been ${since} since then, compared with ${before} before.`],
      };
    }
    case "not-measured":
      return { ...diagnosis, headline: NO_USAGE_TEXT };
    case "gpu-unknown":
      return { ...diagnosis, headline: GPU_UNKNOWN_TEXT };
    case "usage": {
      const { share, remark } = diagnosis;
      const evidence = job.hosts.length > 1 && countUsedHosts(job) !== undefined ? [describeUsage(job)] : [];
      if (remark !== undefined) evidence.push(REMARKS[remark]);
      return {
        ...diagnosis,
        headline: `The job ${job.endMs === 0 ? "uses" : "used"} ${formatFraction(share)} of its cores`,
        evidence,
      };
    }
  }
}
