/** Formats the output of `grate doctor`, which describes each problem that needs attention and suggests a fix. */
import type { ForgeryResponse } from "../../../core/control-port/forgery-response.js";
import { isClockSkewed } from "../../../core/model/hosts/source.js";
import type { Disagreement, ScheduledNodes } from "../../../core/model/jobs/disagreements.js";
import { formatDuration } from "../../../core/model/util/duration.js";
import type { CollectorReport } from "../../terminal/collector-report.js";
import { describeDisagreement, type Finding } from "../../terminal/disagreements.js";
import { type OutputOptions, pluralize } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { colorize } from "../../terminal/style.js";
import { wrap } from "../../terminal/width.js";

export interface Diagnosis {
  readonly report: CollectorReport;
  readonly schedulers: readonly ScheduledNodes[];
  readonly disagreements: readonly Disagreement[];
  readonly forgery: ForgeryResponse | undefined;
  /** Problems with the systemd units of the viewer and the check. */
  readonly unitProblems?: readonly Finding[];
}

/** Lists problems with Grate itself: errors, notes, failing sources and skewed clocks. */
export function findGrateProblems({ faults = [], notes = [], sources }: CollectorReport): Finding[] {
  const findings = [...faults, ...notes].map((what) => ({ what, advice: "" }));
  for (const { name, state, message, skewMs } of sources) {
    if (state === "failing") findings.push({ what: `${name} is failing: ${message}`, advice: "" });
    if (!isClockSkewed(skewMs)) continue;
    const skew = `${formatDuration(Math.abs(skewMs))} ${skewMs > 0 ? "ahead" : "behind"}`;
    findings.push({
      what: `the clock of ${name} is ${skew}`,
      advice: "This affects log timestamps but not metric values. Synchronize the clock with NTP.",
    });
  }
  return findings.map(({ what, advice }) => ({ what: printable(what), advice }));
}

/**
 * Lists the ways in which users on the nodes could abuse the setup. These are not errors, but an administrator should
 * review them.
 */
function findRisks({ sources, triggers }: ForgeryResponse = { sources: [], triggers: [] }): Finding[] {
  if (sources.length === 0 || triggers.length === 0) return [];
  const [sourceNames, triggerNames] = [sources, triggers].map((names) => printable(names.join(", ")));
  return [
    {
      what: `Any user on a node can send forged values for other hosts to ${sourceNames}, causing ${triggerNames} to run commands on those hosts.`,
      advice:
        'If all packets come from grate-sensor, set "require-privileged-port: true" for the source. gmond and gmetric do not work ' +
        'with that setting; if you use them, have the commands\' "only-if" check the host itself.',
    },
  ];
}

/** Formats the findings and risks as text or JSON, or reports that no problems were found. */
export function formatDoctor(
  { report, schedulers, disagreements, forgery, unitProblems = [] }: Diagnosis,
  options: OutputOptions,
): string[] {
  const grateProblems = [...findGrateProblems(report), ...unitProblems];
  if (options.json) {
    const schedulerFindings = disagreements.map((disagreement) => ({
      ...disagreement,
      ...describeDisagreement(disagreement),
    }));
    const isHealthy = grateProblems.length + schedulerFindings.length === 0;
    return [
      printableJson({
        agrees: isHealthy,
        disagreements: schedulerFindings,
        grate: grateProblems,
        risks: findRisks(forgery),
      }),
    ];
  }
  const findings = [...disagreements.map(describeDisagreement), ...grateProblems];
  const healthyLines = findings.length === 0 ? wrap(formatHealthy(schedulers), options.width) : [];
  const lines = formatFindings([...findings, ...findRisks(forgery)], options);
  return healthyLines.length > 0 && lines.length > 0 ? [...healthyLines, "", ...lines] : [...healthyLines, ...lines];
}

function formatFindings(findings: readonly Finding[], options: OutputOptions): string[] {
  return findings.flatMap(({ what, advice }, i) => [
    ...(i > 0 ? [""] : []),
    ...wrap(what, options.width).map((line) => colorize(line, "warning", options.color)),
    ...(advice === "" ? [] : wrap(advice, options.width - INDENT.length).map((line) => `${INDENT}${line}`)),
  ]);
}

const INDENT = "  ";

function formatHealthy(schedulers: readonly ScheduledNodes[]): string {
  if (schedulers.length === 0)
    return "Grate is working. No scheduler is configured, so there is nothing to compare Ganglia with.";
  const names = schedulers.map(({ source, nodes }) => `${printable(source)} (${pluralize(nodes.length, "node")})`);
  return `Grate is working, and Ganglia agrees with ${names.join(", ")}.`;
}
