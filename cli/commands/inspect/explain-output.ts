/** `grate explain`: the state of a host in sentences. */
import type { HostExplanation } from "../../../core/control-port/idle-response.js";
import type { Severity } from "../../../core/model/alerts/alert.js";
import { diskFullText } from "../../../core/model/alerts/disk-full.js";
import { measuredIn } from "../../../core/model/jobs/idle.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import { inEnglish } from "../../terminal/idle.js";
import { SEVERITY_TONES } from "../../terminal/incidents.js";
import { count, formatAge, type OutputOptions, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { paint } from "../../terminal/style.js";
import { wrap } from "../../terminal/table.js";
import { unansweredText } from "../../terminal/unresponsive.js";

/** @param hosts all hosts with the same name, one for each cluster */
export function formatExplanation(hosts: readonly HostExplanation[], nowMs: number, options: OutputOptions): string[] {
  const explained = hosts.map(withTexts);
  if (options.json) return [printableJson(withTimes({ hosts: explained }))];
  return explained.flatMap((host, i) => [...(i > 0 ? [""] : []), ...linesOf(host, nowMs, options)]);
}

const withTexts = ({ use, finding, ...host }: HostExplanation) => ({
  ...host,
  use: measuredIn(use),
  finding: finding && inEnglish(finding),
});

function linesOf(host: ReturnType<typeof withTexts>, nowMs: number, { width, color }: OutputOptions): string[] {
  const { finding, use, alerts, jobs, silentS, isRunning, unanswered, diskFullS, notes } = host;
  const text = (line: string) => wrap(printable(line), width);
  const listed = (line: string) => wrap(printable(line), width - 2).map((part) => `  ${part}`);
  const isUp = silentS === 0;
  const unknown = isUp && unanswered !== null ? unansweredText(unanswered, nowMs) : undefined;
  const silent = isRunning ? "up, but not measuring: it answers, but has sent no data" : "down, silent";
  const known = isUp ? "up" : `${silent} for ${formatDuration(silentS * 1_000)}`;
  const state = unknown === undefined ? known : `unknown: ${unknown}`;
  const blocks = [
    [
      `${printable(`${host.host} (${host.cluster})`)}: ${paint(state, isUp && unknown === undefined ? "good" : "bad", color)}`,
      ...text(nodeText(host, nowMs)),
      ...jobs.flatMap(({ id, name, user, hosts: held, startMs }) => {
        const since = startMs === 0 ? "" : `, for ${formatAge(nowMs, startMs)}`;
        return text(`Job ${id}${name === "" ? "" : ` (${name})`} by ${user}, on ${count(held, "host")}${since}`);
      }),
    ],
    finding === null
      ? [...(isUp ? ["In the last 30 minutes:"] : ["Before:"]), ...use.flatMap(listed)]
      : [
          ...text(`Idle for ${formatAge(nowMs, finding.sinceMs)}: ${finding.summary}.`),
          ...finding.evidence.flatMap(listed),
          ...(finding.advice === "" ? [] : text(finding.advice)),
        ],
    ...(notes.length === 0
      ? []
      : [notes.flatMap(({ text: note, by, atMs }) => text(`Note: ${note} (${by}, ${formatAge(nowMs, atMs)} ago)`))]),
    ...(diskFullS === null ? [] : [text(diskFullText(diskFullS))]),
    alerts.length === 0
      ? ["No alerts"]
      : [
          "Alerts:",
          ...alerts.flatMap(({ trigger, severity, state: how, evidence, sinceMs }) => {
            const [first = "", ...others] = listed(
              `${severity} ${trigger}, ${how} for ${formatAge(nowMs, sinceMs)}: ${evidence}`,
            );
            return [paint(first, SEVERITY_TONES[severity as Severity] ?? "plain", color), ...others];
          }),
        ],
  ];
  return blocks.flatMap((block, i) => (i > 0 ? ["", ...block] : block));
}

function nodeText({ node, jobs }: Pick<HostExplanation, "node" | "jobs">, nowMs: number): string {
  if (node === null) return "Unknown to the scheduler";
  const { state, reason, reasonBy, reasonSinceMs, cores, allocatedCores } = node;
  const since = reasonSinceMs === 0 ? "" : ` for ${formatAge(nowMs, reasonSinceMs)}`;
  const why = reason === "" ? "" : `: ${reason}${reasonBy === undefined ? "" : ` (${reasonBy})`}`;
  const held =
    jobs.length === 0 && allocatedCores === 0 ? "no job holds it" : `jobs hold ${allocatedCores} of ${cores} cores`;
  return `Scheduler: ${state}${since}${why}; ${held}`;
}
