/** `grate doctor`: what needs a look, in sentences, each with what to do. */
import type { ForgeryAnswer } from "../../../core/control-port/forgery-response.js";
import { isClockOff } from "../../../core/model/hosts/source.js";
import type { Disagreement, ScheduledNodes } from "../../../core/model/jobs/disagreements.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import type { CollectorReport } from "../../terminal/collector-report.js";
import { type Finding, findingOf } from "../../terminal/disagreements.js";
import { count, type OutputOptions } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { paint } from "../../terminal/style.js";
import { wrap } from "../../terminal/table.js";

export interface Examination {
  readonly report: CollectorReport;
  readonly schedulers: readonly ScheduledNodes[];
  readonly disagreements: readonly Disagreement[];
  readonly forgery: ForgeryAnswer | undefined;
}

/** @returns problems of Grate itself */
export function ownFindings({ faults = [], notes = [], sources }: CollectorReport): Finding[] {
  const findings = [...faults, ...notes].map((what) => ({ what, advice: "" }));
  for (const { name, state, message, skewMs } of sources) {
    if (state === "failing") findings.push({ what: `${name} is failing: ${message}`, advice: "" });
    if (!isClockOff(skewMs)) continue;
    const off = `${formatDuration(Math.abs(skewMs))} ${skewMs > 0 ? "ahead" : "behind"}`;
    findings.push({
      what: `the clock of ${name} is ${off}`,
      advice: "Values are not affected, but its logs are: set the clock by NTP.",
    });
  }
  return findings.map(({ what, advice }) => ({ what: printable(what), advice }));
}

/** Nothing is wrong, but a person should decide. @returns what users of nodes could do */
function risks({ sources, triggers }: ForgeryAnswer = { sources: [], triggers: [] }): Finding[] {
  if (sources.length === 0 || triggers.length === 0) return [];
  const [from, run] = [sources, triggers].map((names) => printable(names.join(", ")));
  return [
    {
      what: `Any user of a node can send values for other hosts to ${from}, and so make ${run} run commands on them.`,
      advice:
        'If all packets come from grate-sensor, set "require-privileged-port: true" for the source. gmond and gmetric do not work ' +
        'with it: then let "only-if" of the commands check the host itself.',
    },
  ];
}

/** @returns lines */
export function formatDoctor(
  { report, schedulers, disagreements, forgery }: Examination,
  options: OutputOptions,
): string[] {
  const own = ownFindings(report);
  if (options.json) {
    const about = disagreements.map((one) => ({ ...one, ...findingOf(one) }));
    const agrees = own.length + about.length === 0;
    return [printableJson({ agrees, disagreements: about, grate: own, risks: risks(forgery) })];
  }
  const findings = [...disagreements.map(findingOf), ...own];
  const well = findings.length === 0 ? wrap(healthyText(schedulers), options.width) : [];
  const lines = formatFindings([...findings, ...risks(forgery)], options);
  return well.length > 0 && lines.length > 0 ? [...well, "", ...lines] : [...well, ...lines];
}

function formatFindings(findings: readonly Finding[], options: OutputOptions): string[] {
  return findings.flatMap(({ what, advice }, i) => [
    ...(i > 0 ? [""] : []),
    ...wrap(what, options.width).map((line) => paint(line, "warning", options.color)),
    ...(advice === "" ? [] : wrap(advice, options.width - INDENT.length).map((line) => `${INDENT}${line}`)),
  ]);
}

const INDENT = "  ";

function healthyText(schedulers: readonly ScheduledNodes[]): string {
  if (schedulers.length === 0)
    return "Grate works. No scheduler is configured, so there is nothing to compare Ganglia with.";
  const about = schedulers.map(({ source, nodes }) => `${printable(source)} (${count(nodes.length, "node")})`);
  return `Grate works, and Ganglia agrees with ${about.join(", ")}.`;
}
