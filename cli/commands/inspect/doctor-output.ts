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
function findRisks(forgery: ForgeryResponse | undefined): Finding[] {
  if (forgery === undefined) return [];
  const { sources, exporters, triggers, unnamed } = forgery;
  const formatList = (names: readonly string[]) => printable(names.join(", "));
  const effect = `causing ${formatList(triggers)} to run commands`;
  const risks: Finding[] = [];
  if (triggers.length > 0 && sources.length > 0) {
    risks.push({
      what: `Any user on a node can send forged values for other hosts to ${formatList(sources)}, ${effect} on those hosts.`,
      advice:
        'Have the commands\' "only-if" check the host itself. If all nodes run grate-sensor instead of gmond, use a ganglia-udp ' +
        'source with "require-privileged-port: true" and without "metadata-from".',
    });
  }
  if (triggers.length > 0 && exporters.length > 0) {
    risks.push({
      what: `While an exporter of ${formatList(exporters)} is stopped, any user on its host can take over its port and send forged values, ${effect}.`,
      advice: 'Scrape the exporters over TLS ("ca"), or have the commands\' "only-if" check the host itself.',
    });
  }
  for (const { cluster, count, examples } of unnamed) {
    const hosts = `${formatList(examples)}${count > examples.length ? ` and ${count - examples.length} more` : ""}`;
    risks.push({
      what: `Commands, pools and grate pick skip ${pluralize(count, "host")} in ${printable(cluster)} that neither a scheduler nor the configuration names: ${hosts}.`,
      advice:
        'Anyone can invent a host. Add the full names of your own hosts to the source, as in expected: "node[01-40]". If the ' +
        'scheduler knows them without their domain, add that to "host-names.domains" instead.',
    });
  }
  return risks;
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
