/** Output of `grate explain`. */
import type { HostExplanation } from "../../../core/control-port/idle-response.js";
import type { Severity } from "../../../core/model/alerts/alert.js";
import { formatDiskFullEstimate } from "../../../core/model/alerts/disk-full.js";
import { formatIdleMeasurements } from "../../../core/model/jobs/idle.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import { withEnglishText } from "../../terminal/idle.js";
import { SEVERITY_TONES } from "../../terminal/incidents.js";
import { formatOutage } from "../../terminal/outage.js";
import { formatAge, type OutputOptions, pluralize, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { colorize } from "../../terminal/style.js";
import { wrap } from "../../terminal/width.js";

/**
 * Describes a host's state, jobs, usage, notes and alerts, as prose or JSON.
 * @param hosts all hosts with the requested name, one per cluster
 */
export function formatExplanation(hosts: readonly HostExplanation[], nowMs: number, options: OutputOptions): string[] {
  const explanations = hosts.map(withTexts);
  if (options.json) return [printableJson(withTimes({ hosts: explanations }))];
  return explanations.flatMap((host, i) => [...(i > 0 ? [""] : []), ...formatHost(host, nowMs, options)]);
}

const withTexts = ({ use, finding, ...host }: HostExplanation) => ({
  ...host,
  use: formatIdleMeasurements(use),
  finding: finding && withEnglishText(finding),
});

function formatHost(host: ReturnType<typeof withTexts>, nowMs: number, { width, color }: OutputOptions): string[] {
  const { finding, use, alerts, jobs, silentS, isRunning, unanswered, diskFullS, notes } = host;
  const wrapLine = (line: string) => wrap(printable(line), width);
  const wrapIndented = (line: string) => wrap(printable(line), width - 2).map((part) => `  ${part}`);
  const isUp = silentS === 0;
  const outage = isUp && unanswered !== null ? formatOutage(unanswered, nowMs) : undefined;
  const silentState = isRunning ? "up, but not measuring: it responds, but has sent no data" : "down, silent";
  const knownState = isUp ? "up" : `${silentState} for ${formatDuration(silentS * 1_000)}`;
  const state = outage === undefined ? knownState : `unknown: ${outage}`;
  const blocks = [
    [
      `${printable(`${host.host} (${host.cluster})`)}: ${colorize(state, isUp && outage === undefined ? "good" : "bad", color)}`,
      ...wrapLine(formatNodeState(host, nowMs)),
      ...jobs.flatMap(({ id, name, user, hosts: hostCount, startMs }) => {
        const since = startMs === 0 ? "" : `, for ${formatAge(nowMs, startMs)}`;
        return wrapLine(
          `Job ${id}${name === "" ? "" : ` (${name})`} by ${user}, on ${pluralize(hostCount, "host")}${since}`,
        );
      }),
    ],
    finding === null
      ? [...(isUp ? ["In the last 30 minutes:"] : ["Before it went silent:"]), ...use.flatMap(wrapIndented)]
      : [
          ...wrapLine(`Idle for ${formatAge(nowMs, finding.sinceMs)}: ${finding.summary}.`),
          ...finding.evidence.flatMap(wrapIndented),
          ...(finding.advice === "" ? [] : wrapLine(finding.advice)),
        ],
    ...(notes.length === 0
      ? []
      : [
          notes.flatMap(({ text: note, by, atMs }) => wrapLine(`Note: ${note} (${by}, ${formatAge(nowMs, atMs)} ago)`)),
        ]),
    ...(diskFullS === null ? [] : [wrapLine(formatDiskFullEstimate(diskFullS))]),
    alerts.length === 0
      ? ["No alerts"]
      : [
          "Alerts:",
          ...alerts.flatMap(({ trigger, severity, state: alertState, evidence, sinceMs }) => {
            const [first = "", ...others] = wrapIndented(
              `${severity} ${trigger}, ${alertState} for ${formatAge(nowMs, sinceMs)}: ${evidence}`,
            );
            return [colorize(first, SEVERITY_TONES[severity as Severity] ?? "plain", color), ...others];
          }),
        ],
  ];
  return blocks.flatMap((block, i) => (i > 0 ? ["", ...block] : block));
}

function formatNodeState({ node, jobs }: Pick<HostExplanation, "node" | "jobs">, nowMs: number): string {
  if (node === null) return "Unknown to the scheduler";
  const { state, reason, reasonBy, reasonSinceMs, cores, allocatedCores } = node;
  const since = reasonSinceMs === 0 ? "" : ` for ${formatAge(nowMs, reasonSinceMs)}`;
  const why = reason === "" ? "" : `: ${reason}${reasonBy === undefined ? "" : ` (${reasonBy})`}`;
  const allocation =
    jobs.length === 0 && allocatedCores === 0 ? "no jobs allocated" : `${allocatedCores} of ${cores} cores allocated`;
  return `Scheduler: ${state}${since}${why}; ${allocation}`;
}
