/** Puts the values of alerts into plain words: "94 to 95 °C", first at 15:39. */
import { printable, printableName } from "../../core/base/printable.js";
import { readingOf, SPACE } from "../../core/chart/units.js";
import { comparisonOf } from "../../core/model/alerts/comparison.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { IncidentReport, NotificationItem, ReportedIdleness } from "../state/incident.js";

/** One metric with its value, as engine/evidence.ts writes it. */
const READING = /^([a-zA-Z_:][\w:]*) = (-?[\d.]+(?:e[-+]?\d+)?)(?: ([^,=]+?))?(?: \(limit [^)]*\))?$/;
const SILENT = /^up = [01], (silent for .+)$/;

/** Alerts whose texts differ only in numbers. */
export interface Finding {
  /** "cn[204-233]" */
  readonly hosts: string;
  /** "94 to 95 °C" */
  readonly seen: string;
  readonly count: number;
  /** When the first of them became active, epoch ms. */
  readonly firstMs: number;
}

/** @returns "85 °C" for "cpu_temp = 85 Celsius" */
export function seenText(evidence: string): string {
  const reading = readingIn(evidence);
  if (reading !== undefined) return seenOf([reading.value], reading);
  return SILENT.exec(evidence)?.[1] ?? evidence;
}

/** Whether the text contains the values of several expressions; a description is easier to understand. */
export function isTechnical(evidence: string): boolean {
  return readingIn(evidence) === undefined && !isSilence(evidence);
}

/** Whether the text only says that the host is silent, and for how long. */
export function isSilence(evidence: string): boolean {
  return SILENT.test(evidence);
}

/** @returns findings, those with the most alerts first */
export function findingsOf(items: readonly NotificationItem[]): Finding[] {
  const groups = groupBy(items, ({ evidence }) => evidence.replace(/-?\d[\d.]*(?:e[-+]?\d+)?/g, "#"));
  const findings = [...groups.values()].map((group): Finding => {
    const values = group.flatMap(({ evidence }) => readingIn(evidence)?.value ?? []);
    const [{ evidence: first }] = group as [NotificationItem];
    const reading = readingIn(first);
    return {
      hosts: foldedNames([...new Set(group.flatMap(({ labels }) => labels["host"] ?? []))]),
      seen: reading === undefined ? seenText(first) : seenOf(values, reading),
      count: group.length,
      firstMs: Math.min(...group.map(({ activeAtMs }) => activeAtMs)),
    };
  });
  return findings.sort((a, b) => b.count - a.count);
}

/** @returns "cpu_temp over 70 °C", or "" if only PromQL can express it @param evidence contains the unit */
export function conditionWords(condition: string, evidence: string): string {
  const comparison = comparisonOf(condition);
  // Comparisons such as "up == 0" are meaningless to people.
  if (comparison === undefined || comparison.isPart || comparison.direction === "at") return "";
  const { metric, direction, limit } = comparison;
  return `${metric} ${direction} ${rangeText([limit], readingIn(evidence)?.units)}`;
}

interface Reading {
  readonly metric: string;
  readonly value: number;
  readonly units: string;
}

function readingIn(evidence: string): Reading | undefined {
  const [, metric = "", value, units = ""] = READING.exec(evidence) ?? [];
  return value === undefined ? undefined : { metric, value: Number(value), units };
}

/** Without a unit, the metric's name is needed to understand the number. */
function seenOf(values: readonly number[], { metric, units }: Reading): string {
  return `${units === "" ? `${metric} ` : ""}${rangeText(values, units)}`;
}

/** With normal spaces, because some mail programs cannot show narrow ones. */
function rangeText(values: readonly number[], units = ""): string {
  const [low, high] = [Math.min(...values), Math.max(...values)].map((value) => readingOf(value, units));
  const end = high?.units === "" ? "" : ` ${high?.units}`;
  const from = low?.units === high?.units ? low?.number : `${low?.number} ${low?.units}`;
  const text = from === high?.number ? `${from}${end}` : `${from} to ${high?.number}${end}`;
  return text.replaceAll(SPACE, " ");
}

const HOSTS_SHOWN_MAX = 200;
const TEXT_SHOWN_MAX = 1_000;
/** An email should not be a table of hosts. */
const CAUSES_SHOWN_MAX = 5;

type Idle = Pick<IncidentReport, "idle">;

/** "node[01-03,12]" */
export function foldedNames(hosts: readonly string[]): string {
  return printable(foldHosts(hosts.map(printableName)), HOSTS_SHOWN_MAX);
}

/** Why jobs hardly use their hosts. @returns one sentence for each cause, without line breaks */
export function idleCauses({ idle = [] }: Idle): string[] {
  const shown = idle.slice(0, CAUSES_SHOWN_MAX).map(({ hosts, summary }) => `${foldedNames(hosts)}: ${summary}.`);
  return idle.length > shown.length ? [...shown, `There are ${idle.length - shown.length} more causes.`] : shown;
}

/** The jobs that hold the hosts, measurements, and advice. */
export function idleFacts({ idle = [] }: Idle): { readonly name: string; readonly value: string }[] {
  const shown = idle.slice(0, CAUSES_SHOWN_MAX);
  const jobs = new Set(shown.flatMap((one) => one.jobs.map(jobText)));
  const about = ({ hosts }: ReportedIdleness) => (shown.length > 1 ? `${foldedNames(hosts)}: ` : "");
  const fact = (name: string, value: string) => ({ name, value: printable(value, TEXT_SHOWN_MAX) });
  return [
    ...[...jobs].slice(0, CAUSES_SHOWN_MAX).map((job) => fact("Job", job)),
    ...shown.map((one) => fact("Measured", about(one) + one.evidence.join("; "))),
    ...shown.flatMap((one) => (one.advice === "" ? [] : [fact("Advice", about(one) + one.advice)])),
  ];
}

/** "48213 (relax.py) by eva" */
function jobText({ id, name, user }: ReportedIdleness["jobs"][number]): string {
  const [shownId, shownName, shownUser] = [id, name, user].map(printableName);
  return `${shownId}${shownName === "" ? "" : ` (${shownName})`} by ${shownUser}`;
}
