/** Describes alert values in plain language: "94 to 95 °C", first at 15:39. */
import { printable, printableName } from "../../core/base/printable.js";
import { SPACE, toReading } from "../../core/chart/units.js";
import { parseSimpleComparison } from "../../core/model/alerts/comparison.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { HOSTS_DRAINED } from "../../core/model/hosts/own-metrics.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { IncidentReport, NotificationItem, Outage, ReportedIdleness } from "../state/incident.js";

/** Matches one metric and its value, as formatted by engine/evidence.ts. */
const READING_PATTERN =
  /^([a-zA-Z_:][\w:]*) = (-?[\d.]+(?:e[-+]?\d+)?)(?: (?!\(limit )([^,=]+?))?(?: \(limit [^)]*\))?$/;
const SILENT_PATTERN = /^up = [01], (silent for .+)$/;

/** A group of alerts whose evidence differs only in its numbers. */
export interface Finding {
  /** Host names in range notation, such as "cn[204-233]". */
  readonly hosts: string;
  /** The observed values, such as "94 to 95 °C". */
  readonly seen: string;
  readonly count: number;
  /** When the earliest alert in the group became active, in epoch ms. */
  readonly firstMs: number;
  /** When each host was last heard, in epoch ms; empty unless the finding is that the hosts are silent. */
  readonly heardMs: readonly number[];
  /** Whether `seen` is a count that may include other hosts. */
  readonly isTotal: boolean;
}

/** Formats an alert's evidence for display: "cpu_temp = 85 Celsius" becomes "85 °C". */
export function formatEvidence(evidence: string): string {
  const reading = parseReading(evidence);
  if (reading !== undefined) return formatReadings([reading.value], reading);
  return SILENT_PATTERN.exec(evidence)?.[1] ?? evidence;
}

/**
 * Whether the evidence contains the values of several expressions. In that case, the trigger's description is easier to
 * understand than the evidence.
 */
export function isCompoundEvidence(evidence: string): boolean {
  return parseReading(evidence) === undefined && !isHostSilentEvidence(evidence);
}

/** Whether the evidence only states that the host is silent, and for how long. */
export function isHostSilentEvidence(evidence: string): boolean {
  return SILENT_PATTERN.test(evidence);
}

/** Groups alerts whose evidence differs only in numbers. The largest group comes first. */
export function groupFindings(items: readonly NotificationItem[]): Finding[] {
  const groups = groupBy(items, ({ evidence, heardMs }) =>
    heardMs === undefined ? evidence.replace(/-?\d[\d.]*(?:e[-+]?\d+)?/g, "#") : undefined,
  );
  const findings = [...groups.values()].map((group): Finding => {
    const values = group.flatMap(({ evidence }) => parseReading(evidence)?.value ?? []);
    const [{ evidence: first }] = group as [NotificationItem];
    const reading = parseReading(first);
    return {
      hosts: formatHostNames([...new Set(group.flatMap(({ labels }) => labels["host"] ?? []))]),
      seen: reading === undefined ? formatEvidence(first) : formatReadings(values, reading),
      count: group.length,
      heardMs: group.flatMap(({ heardMs }) => heardMs ?? []),
      isTotal: reading?.metric === HOSTS_DRAINED,
      firstMs: Math.min(...group.map(({ activeAtMs }) => activeAtMs)),
    };
  });
  return findings.sort((a, b) => b.count - a.count);
}

/**
 * Describes a condition in plain language, such as "cpu_temp over 70 °C". Returns "" if it can only be expressed in
 * PromQL.
 * @param evidence provides the unit
 */
export function formatCondition(condition: string, evidence: string): string {
  const comparison = parseSimpleComparison(condition);
  // Comparisons such as "up == 0" are not meaningful to most readers.
  if (comparison === undefined || comparison.isPartial || comparison.direction === "at") return "";
  const { metric, direction, limit } = comparison;
  return `${metric} ${direction} ${formatRange([limit], parseReading(evidence)?.units)}`;
}

interface Reading {
  readonly metric: string;
  readonly value: number;
  readonly units: string;
}

function parseReading(evidence: string): Reading | undefined {
  const [, metric = "", value, units = ""] = READING_PATTERN.exec(evidence) ?? [];
  return value === undefined ? undefined : { metric, value: Number(value), units };
}

/** Formats a range of readings. Without a unit, the metric's name is included so that the number makes sense. */
function formatReadings(values: readonly number[], { metric, units }: Reading): string {
  if (metric === HOSTS_DRAINED && Math.min(...values) > 1) return `${formatRange(values)} hosts drained in total`;
  return `${units === "" ? `${metric} ` : ""}${formatRange(values, units)}`;
}

/** Formats a range of values using regular spaces, because some email clients cannot display narrow spaces. */
function formatRange(values: readonly number[], units = ""): string {
  const [low, high] = [Math.min(...values), Math.max(...values)].map((value) => toReading(value, units));
  const end = high?.units === "" ? "" : ` ${high?.units}`;
  const from = low?.units === high?.units ? low?.number : `${low?.number} ${low?.units}`;
  const text = from === high?.number ? `${from}${end}` : `${from} to ${high?.number}${end}`;
  return text.replaceAll(SPACE, " ");
}

const HOSTS_SHOWN_MAX = 200;
const TEXT_SHOWN_MAX = 1_000;
/** Maximum number of causes to show, so that an email does not turn into a table of hosts. */
const CAUSES_SHOWN_MAX = 5;

type IdleReport = Pick<IncidentReport, "idle">;

/** Formats host names in printable range notation, such as "node[01-03,12]". */
export function formatHostNames(hosts: readonly string[]): string {
  return printable(foldHosts(hosts.map(printableName)), HOSTS_SHOWN_MAX);
}

/** Formats the numbers of an outage: "40 of 40 hosts", or "40 of 40 hosts and 2 elsewhere". */
export function formatExtent({ count, size, elsewhere, isPlural }: Outage): string {
  // With several places, the size is that of the cluster, which includes the hosts elsewhere.
  if (isPlural && elsewhere > 0) return `${count + elsewhere} of ${size} hosts, ${elsewhere} of them elsewhere`;
  return `${count} of ${size} ${size === 1 ? "host" : "hosts"}${elsewhere === 0 ? "" : ` and ${elsewhere} elsewhere`}`;
}

/** Explains why jobs are underusing their hosts, with one single-line sentence per cause. */
export function describeIdleCauses({ idle = [] }: IdleReport): string[] {
  const shown = idle.slice(0, CAUSES_SHOWN_MAX).map(({ hosts, summary }) => `${formatHostNames(hosts)}: ${summary}.`);
  return idle.length > shown.length ? [...shown, `There are ${idle.length - shown.length} more causes.`] : shown;
}

/** Lists the jobs that occupy idle hosts, along with measurements and advice. */
export function listIdleFacts({ idle = [] }: IdleReport): { readonly name: string; readonly value: string }[] {
  const shown = idle.slice(0, CAUSES_SHOWN_MAX);
  const jobs = new Set(shown.flatMap((entry) => entry.jobs.map(formatJob)));
  const formatPrefix = ({ hosts }: ReportedIdleness) => (shown.length > 1 ? `${formatHostNames(hosts)}: ` : "");
  const createFact = (name: string, value: string) => ({ name, value: printable(value, TEXT_SHOWN_MAX) });
  return [
    ...[...jobs].slice(0, CAUSES_SHOWN_MAX).map((job) => createFact("Job", job)),
    ...shown.map((entry) => createFact("Measured", formatPrefix(entry) + entry.evidence.join("; "))),
    ...shown.flatMap((entry) =>
      entry.advice === "" ? [] : [createFact("Advice", formatPrefix(entry) + entry.advice)],
    ),
  ];
}

/** Formats a job, such as "48213 (relax.py) by eva". */
function formatJob({ id, name, user }: ReportedIdleness["jobs"][number]): string {
  const [shownId, shownName, shownUser] = [id, name, user].map(printableName);
  return `${shownId}${shownName === "" ? "" : ` (${shownName})`} by ${shownUser}`;
}
