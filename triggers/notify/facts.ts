/** The content of a notification, independent of its layout: emails, chats and syslog all use it. */

import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import { SEVERITIES, type Severity } from "../../core/model/alerts/alert.js";
import { subjectOf, withCluster } from "../../core/model/alerts/alert-place.js";
import type { ReportKind } from "../../core/model/alerts/incident.js";
import { incidentReference, NOT_ACKNOWLEDGED } from "../../core/model/alerts/incident.js";
import type { LinkTemplates } from "../../core/model/alerts/links.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { formatDuration, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { hostPath, incidentPath } from "../../core/model/util/page-paths.js";
import type { EarlierNotice, IncidentReport, Notification, NotificationItem } from "../state/incident.js";
import {
  conditionWords,
  type Finding,
  findingsOf,
  foldedNames,
  idleCauses,
  idleFacts,
  isSilence,
  isTechnical,
  seenText,
} from "./findings.js";
import { linksOf, runbookFacts } from "./links.js";

/** Settings of the site that texts need. */
export interface Site {
  /** From the IANA database. */
  readonly timezone: string;
  /** Address of Grate's pages, without a slash at the end; "" if not configured. */
  readonly link: string;
  /** Links to other systems. */
  readonly links?: LinkTemplates;
}

/** @param config the relevant parts of the configuration */
export function siteOf({ notifications: { timezone, link = "" }, links }: SiteConfig): Site {
  return { timezone, link: link.replace(/\/+$/, ""), links };
}

interface SiteConfig {
  readonly notifications: { readonly timezone: string; readonly link?: string | undefined };
  readonly links: LinkTemplates;
}

export interface Fact {
  readonly name: string;
  readonly value: string;
  /** The value is the address of a page. */
  readonly isLink?: true;
  /** The value is PromQL. */
  readonly isCode?: true;
}

/** One incident in words, without line breaks. */
export interface ReportFacts {
  readonly severity: Severity;
  readonly isOver: boolean;
  /** "FIRING critical" */
  readonly status: string;
  /** "cpu-too-hot on node3 (khab)" */
  readonly about: string;
  /** "cpu-too-hot is firing on node3 in cluster khab: 85 °C." With the subject, this is enough to decide whether to get up. */
  readonly sentence: string;
  /** Other important information, one sentence each. */
  readonly notes: readonly string[];
  /** The trigger's description if it is the same for all alerts, or "". */
  readonly description: string;
  /** If the sentence does not cover everything: the alerts, or groups of them on one line. */
  readonly alerts: readonly { readonly subject: string; readonly state: string }[];
  /** Number of alerts that are not listed. */
  readonly more: number;
  readonly facts: readonly Fact[];
  /** Address of the page with more information, or "". */
  readonly page: string;
  /** What people can do, with the command and the address of the form for it; either may be "". */
  readonly advice: readonly { readonly what: string; readonly command: string; readonly form: string }[];
}

/** One line for each alert. */
export function alertLines({ alerts, more }: ReportFacts, linesMax = Number.POSITIVE_INFINITY): string[] {
  const lines = alerts.slice(0, linesMax).map(({ subject, state }) => `${subject}: ${state}`);
  const unlisted = more + alerts.length - lines.length;
  return unlisted > 0 ? [...lines, `and ${unlisted} more`] : lines;
}

/** More alerts are not listed individually: an email about a dead cluster must still be readable on a phone. */
export const ALERTS_LISTED_MAX = 5;

const CONDITION_SHOWN_MAX = 1_000;
const HOSTS_SHOWN_MAX = 200;
const HOSTS_ADVISED_MAX = 60;
const PROBLEMS_SHOWN_MAX = 10;
const OVER_LISTED_MAX = 5;
const PLACE_IN_SUBJECT_MAX = 60;

interface Words {
  readonly status: string;
  /** Between the trigger's name and a place. */
  readonly verb: string;
  /** After the name of a place whose hosts went silent together. */
  readonly silence: string;
}

const KIND_WORDS: Readonly<Record<ReportKind, Words>> = {
  firing: { status: "FIRING", verb: "is firing on", silence: "is silent" },
  growing: { status: "FIRING ON MORE", verb: "is now also firing on", silence: "is silent, now also" },
  flapping: { status: "FLAPPING", verb: "keeps coming back on", silence: "keeps going silent" },
  reminder: { status: "STILL FIRING", verb: "is still firing on", silence: "is still silent" },
  acknowledged: { status: "ACKNOWLEDGED", verb: "is still firing on", silence: "is still silent" },
  escalated: { status: "ESCALATED", verb: "is firing on", silence: "is silent" },
  ended: { status: "RESOLVED", verb: "has cleared on", silence: "reports again" },
  command: { status: "COMMAND FAILED", verb: "is firing on", silence: "is silent" },
};
const AGAIN: Words = { status: "FIRING AGAIN", verb: "is firing again on", silence: "is silent again" };
const CLOSED: Words = { status: "CLOSED", verb: "is no longer monitored on", silence: "is no longer monitored" };
const EXPIRED: Words = { status: "EXPIRED", verb: "ended without recovery on", silence: "was removed while silent" };

/** Incidents that have ended are summed up in one line if others are still firing. */
export interface SortedReports {
  /** Worst first. */
  readonly included: readonly IncidentReport[];
  /** "Resolved: cpu-too-hot on node3 (khab); disk-full on node4 (khab)", or "" */
  readonly over: string;
}

export function sortReports({ reports }: Pick<Notification, "reports">): SortedReports {
  const included = reports
    .filter(({ kind }) => kind !== "ended")
    .sort((a, b) => SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity) || b.count - a.count);
  const over = reports.filter(({ kind }) => kind === "ended");
  if (included.length === 0 && over.length === 1) return { included: over, over: "" };
  const byStatus = groupBy(over.slice(0, OVER_LISTED_MAX), (report) => wordsOf(report).status);
  const texts = [...byStatus].map(
    ([status, all]) => `${capitalized(status.toLowerCase())}: ${all.map(aboutOf).join("; ")}`,
  );
  const more = over.length - OVER_LISTED_MAX;
  return { included, over: texts.join(". ") + (more > 0 ? `; and ${more} more` : "") };
}

/** @returns a headline about the worst problem: "FIRING critical: rack 2 (khab) silent, 40 hosts, and 1 more" */
export function headlineOf(notification: Notification): string {
  const { letter, reports } = notification;
  if (letter !== undefined) return letter.subject;
  const { included } = sortReports(notification);
  const [first = reports[0]] = included;
  if (first === undefined) return "";
  const more = (included.length || reports.length) - 1;
  return `${wordsOf(first).status} ${first.severity}: ${aboutOf(first)}${more > 0 ? `, and ${more} more` : ""}`;
}

export function factsOf(report: IncidentReport, site: Site): ReportFacts {
  const { kind, severity, items, count } = report;
  const isHandled = kind === "acknowledged" && report.acknowledged !== NOT_ACKNOWLEDGED;
  // The description of an ended alert is out of date.
  const descriptions = new Set(items.map(({ description, endedAtMs }) => (endedAtMs === 0 ? description : "")));
  const [description = ""] = descriptions.size === 1 ? descriptions : [];
  const [first] = items;
  const isSingle = items.length === 1 && first !== undefined;
  const findings = kind === "ended" || kind === "command" ? [] : findingsOf(items);
  const isSummed = items.length > ALERTS_LISTED_MAX;
  const firstMs = Math.min(...items.map(({ activeAtMs }) => activeAtMs));
  const common = { description, firstMs };
  const listed = isSummed
    ? findings.length > 1
      ? findings
          .slice(0, ALERTS_LISTED_MAX)
          .map(({ hosts, seen, firstMs }) => ({ subject: hosts, state: `${seen}, first at ${clock(firstMs, site)}` }))
      : []
    : items.map((item) => ({
        subject: printableName(subjectOf(item.labels)),
        state: stateOf(item, site, common),
      }));
  const firstSentence = kind === "command" && report.problems !== undefined ? [] : [sentenceOf(report, findings, site)];
  const [sentence = "", ...notes] = [
    ...firstSentence,
    ...problemsOf(report),
    ...idleCauses(report),
    ...notesOf(report),
    ...(report.acknowledged === undefined
      ? []
      : [`${capitalized(printable(report.acknowledged, CONDITION_SHOWN_MAX))}.`]),
    ...(report.notes ?? []),
  ];
  const unlisted = findings.slice(ALERTS_LISTED_MAX).reduce((sum, finding) => sum + finding.count, 0);
  return {
    severity,
    isOver: kind === "ended",
    status: `${wordsOf(report).status} ${severity}`,
    about: aboutOf(report),
    sentence,
    notes,
    description,
    alerts: isSingle ? [] : listed,
    more: isSummed ? unlisted : count - items.length,
    facts: [
      ...(isSingle ? factsOfAlert(first, site) : [{ name: "Since", value: instant(firstMs, site) }]),
      ...idleFacts(report),
      ...factsOfIncident(report),
      ...runbookFacts(report, site),
      ...linksOf(report, site.links).map(({ name, url }) => ({ name, value: url, isLink: true as const })),
    ],
    page: pageOf(report, site),
    advice: kind === "ended" || isHandled ? [] : adviceOf(report, site),
  };
}

/** "cpu-too-hot is firing in cluster khab: 94 to 95 °C on cn[204-233], first at 15:39." */
function sentenceOf(report: IncidentReport, findings: readonly Finding[], site: Site): string {
  const { trigger, place, joined, count, silent, items } = report;
  const { verb, silence } = wordsOf(report);
  const [finding, other] = findings;
  const end = joined === undefined ? "" : `, ${count} alerts in all`;
  if (silent !== undefined) {
    const hosts = foldedNames([...new Set(report.items.flatMap(({ labels }) => labels["host"] ?? []))]);
    const what = `${capitalized(silent)}${inCluster(report, silent)} ${silence}: ${hosts}`;
    return `${what}${finding === undefined ? "" : `, first at ${clock(finding.firstMs, site)}`}${end}.`;
  }
  if (finding !== undefined && other === undefined && finding.count > ALERTS_LISTED_MAX && finding.hosts !== "") {
    const seen = `${finding.seen} on ${finding.hosts}, first at ${clock(finding.firstMs, site)}`;
    return `${trigger} ${verb.replace(/ on$/, "")}${inCluster(report, place)}: ${seen}${end}.`;
  }
  const where = `${joined?.place ?? place}${inCluster(report, place)}`;
  const seen = finding?.count === 1 && other === undefined && !items.some(isMoreInformative) ? finding.seen : "";
  return `${trigger} ${verb} ${where}${seen === "" ? "" : `: ${seen}`}${end}.`;
}

/** Whether the description is easier to understand than the values. */
function isMoreInformative({ evidence, description }: NotificationItem): boolean {
  return description !== "" && isTechnical(evidence);
}

/** @returns the address of the host's or incident's page at that time, or "" if the site has no link */
export function pageOf(
  { cluster, items, incident }: Pick<IncidentReport, "cluster" | "items" | "incident">,
  { link }: Site,
): string {
  const [first] = items;
  if (link === "") return "";
  if (first === undefined) return `${link}/alerts`;
  const host = items.length === 1 && cluster !== "" ? first.labels["host"] : undefined;
  const path = host === undefined ? incidentPath(incident) : hostPath(cluster, host);
  const fromS = Math.floor((first.activeAtMs - HOUR_MS) / 1_000);
  return `${link}${path}${path.includes("?") ? "&" : "?"}from=${fromS}&to=${fromS + (2 * HOUR_MS) / 1_000}`;
}

/** "cpu-too-hot on node3 (khab)", "rack 2 (khab) silent, 40 hosts" */
function aboutOf(report: IncidentReport): string {
  const { kind, trigger, problems = [], place, joined, count, silent } = report;
  const cluster = printableName(report.cluster);
  if (silent !== undefined) return `${withCluster(silent, cluster)} silent, ${count} ${count === 1 ? "host" : "hosts"}`;
  const commands = new Set(problems.map(({ command }) => command));
  const what = kind === "command" ? `${[...commands].join(" and ")} for ${trigger}` : trigger;
  const whole = joined?.place ?? place;
  // A long list of hosts is useless in a subject; the text contains it.
  const where = whole.length > PLACE_IN_SUBJECT_MAX ? whole.replace(/^(\d+ [^:]+): .*$/, "$1") : whole;
  return `${what} on ${withCluster(where, cluster)}${joined === undefined ? "" : `, ${count} alerts in all`}`;
}

/** Empty if the place is the cluster itself. */
function inCluster(report: IncidentReport, place: string): string {
  const cluster = printableName(report.cluster);
  return cluster === "" || place === `cluster ${cluster}` ? "" : ` in cluster ${cluster}`;
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Up to this many returns may be chance. */
const COINCIDENTAL_RETURNS_MAX = 2;

/** An end without recovery must not be called "resolved". */
function wordsOf({ kind, items, returns, acknowledged }: IncidentReport): Words {
  if (acknowledged === NOT_ACKNOWLEDGED) return KIND_WORDS.reminder;
  if (kind === "flapping" && returns <= COINCIDENTAL_RETURNS_MAX) return AGAIN;
  if (kind !== "ended" || items.some(({ ending }) => ending === "resolved")) return KIND_WORDS[kind];
  return items.some(({ ending }) => ending === "closed") ? CLOSED : EXPIRED;
}

/** One sentence for each problem. */
function problemsOf({ problems = [] }: IncidentReport): string[] {
  const shown = problems.slice(0, PROBLEMS_SHOWN_MAX).map(({ command, hosts, reason }) => {
    const where = printable(hosts, HOSTS_SHOWN_MAX);
    return `The command ${command} did not succeed on ${where}: ${printable(reason, CONDITION_SHOWN_MAX)}.`;
  });
  const more = problems.length - shown.length;
  return more > 0 ? [...shown, `${more} more failed commands are in the history.`] : shown;
}

function notesOf({ kind, returns, total, count, suppressed, before = [], escalatedTo = [] }: IncidentReport): string[] {
  const notes: string[] = [];
  if (before.length > 0) notes.push(`Nobody has acknowledged it: ${listed(before.map(earlierNotice))}.`);
  if (escalatedTo.length > 0) {
    const were = escalatedTo.length === 1 ? "was" : "were";
    notes.push(`Nobody has acknowledged it, so ${listed(escalatedTo)} ${were} notified as well.`);
  }
  if (kind === "growing" && total > count && suppressed.length === 0)
    notes.push(`This incident has had ${total} alerts so far; ${count} are firing now.`);
  if (kind !== "ended" && returns > 0) {
    const times = returns === 1 ? "once" : `${returns} times`;
    const why = returns > COINCIDENTAL_RETURNS_MAX ? ": the value may be fluctuating around its limit" : "";
    notes.push(`It has cleared and fired again ${times}${why}.`);
  }
  if (kind === "flapping")
    notes.push("You will be notified when it has been quiet for a while, not each time it changes.");
  return notes;
}

const listed = (texts: readonly string[]) => new Intl.ListFormat("en").format(texts);

function earlierNotice({ receiver, agoMs, isReached }: EarlierNotice): string {
  const ago = formatDuration(Math.max(MINUTE_MS, Math.round(agoMs / MINUTE_MS) * MINUTE_MS));
  return isReached ? `${receiver} was notified ${ago} ago` : `${receiver} could not be reached for ${ago}`;
}

/** Describes one of several alerts. @param common what the notification already says about all of them */
function stateOf(
  item: NotificationItem,
  site: Site,
  common: { readonly description: string; readonly firstMs: number },
): string {
  const { evidence, activeAtMs, endedAtMs, reason, description } = item;
  const end = endedAtMs === 0 ? "" : `, ${printable(reason ?? `ended after ${lasted(item)}`, CONDITION_SHOWN_MAX)}`;
  const isShownElsewhere = common.description !== "" || description === "" || endedAtMs > 0;
  const suffix = isShownElsewhere ? "" : `: ${description}`;
  const since = activeAtMs === common.firstMs ? "" : `, since ${clock(activeAtMs, site)}`;
  return `${seenText(evidence)}${since}${end}${suffix}`;
}

function factsOfAlert(item: NotificationItem, site: Site): Fact[] {
  const { evidence, activeAtMs, firedAtMs, endedAtMs, reason } = item;
  const heldMs = firedAtMs - activeAtMs;
  const held = heldMs > 0 ? `, fired ${formatDuration(heldMs)} later` : "";
  return [
    // Otherwise the first sentence contains the value.
    ...(endedAtMs === 0 && !isMoreInformative(item) ? [] : [{ name: "Value", value: seenText(evidence) }]),
    { name: "Since", value: `${instant(activeAtMs, site)}${held}` },
    ...(endedAtMs === 0 ? [] : [{ name: "Ended", value: `${instant(endedAtMs, site)}, after ${lasted(item)}` }]),
    ...(reason === undefined ? [] : [{ name: "Reason", value: printable(reason, CONDITION_SHOWN_MAX) }]),
  ];
}

function factsOfIncident(report: IncidentReport): Fact[] {
  const { suppressed, commands = [] } = report;
  return [
    ...conditionOf(report),
    ...suppressed.map((value) => ({ name: "Others", value: printable(value, CONDITION_SHOWN_MAX) })),
    ...commands.map((value) => ({ name: "Command", value: printable(value, CONDITION_SHOWN_MAX) })),
  ];
}

/** The condition in words, or as PromQL if nothing else says what is wrong. */
function conditionOf({ condition, forMs, items }: IncidentReport): Fact[] {
  const words = conditionWords(condition, items[0]?.evidence ?? "");
  const isShownElsewhere = items.some(({ description, evidence }) => description !== "" || isSilence(evidence));
  if (words === "" && isShownElsewhere) return [];
  const lasting = forMs > 0 ? ` for ${formatDuration(forMs)}` : "";
  if (words !== "") return [{ name: "Condition", value: printable(words + lasting, CONDITION_SHOWN_MAX) }];
  return [{ name: "Condition", value: printable(condition, CONDITION_SHOWN_MAX) + lasting, isCode: true }];
}

function adviceOf(
  { kind, incident, version, trigger, items, count }: IncidentReport,
  { link }: Site,
): ReportFacts["advice"] {
  if (kind === "command") {
    const common = {
      what: "When many hosts have the same problem at once, look for a common cause first.",
      command: "",
      form: "",
    };
    const output = { what: "Output of the command", command: "grate alerts --events 50 --json", form: "" };
    return items.length > 1 ? [common, output] : [output];
  }
  const hosts = foldHosts(items.map(({ labels }) => labels["host"] ?? ""));
  // People will paste the command into a shell. For many hosts, the trigger's name is enough.
  const isShort = /^[A-Za-z0-9][\w.,[\]-]*$/.test(hosts) && hosts.length <= HOSTS_ADVISED_MAX && items.length === count;
  const where = !isShort ? "" : /[,[]/.test(hosts) ? `'${hosts}' ` : `${hosts} `;
  const formOf = (does: string) => (link === "" ? "" : `${link}${incidentPath(incident)}&do=${does}`);
  const acknowledge = `grate ack ${incidentReference({ id: incident, version })} --note "..."`;
  const silence = `grate silence ${where}--trigger ${trigger} --for 2h --why "..."`;
  return [
    { what: "Stop reminders", command: acknowledge, form: formOf("ack") },
    { what: "Silence for 2 hours", command: silence, form: formOf("silence") },
  ];
}

function lasted({ activeAtMs, endedAtMs }: NotificationItem): string {
  return formatDuration(Math.max(0, endedAtMs - activeAtMs));
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** "2026-11-21 21:00:00 CET" */
function instant(timeMs: number, site: Site): string {
  const { year, month, day, hour, minute, second, timeZoneName } = partsOf(timeMs, site);
  return `${year}-${month}-${day} ${hour}:${minute}:${second} ${timeZoneName}`;
}

/** "15:39"; the date is shown elsewhere, or it is today. */
function clock(timeMs: number, site: Site): string {
  const { hour, minute } = partsOf(timeMs, site);
  return `${hour}:${minute}`;
}

function partsOf(timeMs: number, { timezone }: Site): Partial<Record<Intl.DateTimeFormatPartTypes, string>> {
  const format = getOrInsert(
    formats,
    timezone,
    () =>
      new Intl.DateTimeFormat("en-GB", {
        year: "numeric",
        month: "2-digit",
        day: "2-digit",
        hour: "2-digit",
        minute: "2-digit",
        second: "2-digit",
        hourCycle: "h23",
        timeZone: timezone,
        timeZoneName: "short",
      }),
  );
  return Object.fromEntries(format.formatToParts(timeMs).map(({ type, value }) => [type, value]));
}
