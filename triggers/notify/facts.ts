/** The layout-independent content of a notification, shared by email, chat and syslog receivers. */

import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import { SEVERITIES, type Severity } from "../../core/model/alerts/alert.js";
import { foldSubjects, formatAlertSubject, withCluster } from "../../core/model/alerts/alert-location.js";
import { isAboutCollector } from "../../core/model/alerts/collector-alert.js";
import type { ReportKind } from "../../core/model/alerts/incident.js";
import { formatIncidentReference, NOT_ACKNOWLEDGED } from "../../core/model/alerts/incident.js";
import type { LinkTemplates } from "../../core/model/alerts/links.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import { formatDuration, HOUR_MS, MINUTE_MS } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import { hostPath, incidentPath } from "../../core/model/util/page-paths.js";
import type { EarlierNotice, IncidentReport, Notification, NotificationItem, Outage } from "../state/incident.js";
import {
  describeIdleCauses,
  type Finding,
  formatCondition,
  formatEvidence,
  formatExtent,
  groupFindings,
  isCompoundEvidence,
  isHostSilentEvidence,
  listIdleFacts,
} from "./findings.js";
import { buildReportLinks, buildRunbookFields, type HostSettings } from "./links.js";

/** Site settings needed to format notifications. */
export interface Site extends HostSettings {
  /** An IANA time zone name. */
  readonly timezone: string;
  /** Base URL of Grate's pages, without a trailing slash; "" if not configured. */
  readonly link: string;
  /** Links to other systems. */
  readonly links?: LinkTemplates;
}

/** Extracts the site settings needed to format notifications from the configuration. */
export function getSite({ notifications: { timezone, link = "" }, links }: SiteConfig): Site {
  return { timezone, link: link.replace(/\/+$/, ""), links };
}

interface SiteConfig {
  readonly notifications: { readonly timezone: string; readonly link?: string | undefined };
  readonly links: LinkTemplates;
}

export interface Fact {
  readonly name: string;
  readonly value: string;
  /** Set if the value is a URL. */
  readonly isLink?: true;
  /** Set if the value is PromQL. */
  readonly isCode?: true;
}

/** A textual description of one incident, without line breaks. */
export interface ReportFacts {
  readonly severity: Severity;
  readonly isOver: boolean;
  /** Status and severity, such as "FIRING critical". */
  readonly status: string;
  /** Trigger and location, such as "cpu-too-hot on node3 (khab)". */
  readonly about: string;
  /**
   * The opening sentence, such as "cpu-too-hot is firing on node3 in cluster khab: 85 °C." This sentence and the
   * subject should be enough to decide whether immediate action is needed.
   */
  readonly sentence: string;
  /** Additional important information, one sentence per entry. */
  readonly notes: readonly string[];
  /** The trigger's description if it is the same for all alerts, or "". */
  readonly description: string;
  /** One entry per alert or group of alerts. Empty if the opening sentence covers everything. */
  readonly alerts: readonly { readonly subject: string; readonly state: string }[];
  /** Number of alerts that are not listed. */
  readonly more: number;
  readonly facts: readonly Fact[];
  /** URL of the page with more information, or "". */
  readonly page: string;
  /** Suggested actions, each with a command and a form URL, either of which may be "". */
  readonly advice: readonly { readonly what: string; readonly command: string; readonly form: string }[];
}

/** Formats an alert as "subject: state". Alerts about no host in particular have only a state. */
export function formatAlertLine({ subject, state }: ReportFacts["alerts"][number]): string {
  return subject === "" ? state : `${subject}: ${state}`;
}

/** Formats one line per alert, followed by the number of omitted alerts. */
export function formatAlertLines({ alerts, more }: ReportFacts, linesMax = Number.POSITIVE_INFINITY): string[] {
  const lines = alerts.slice(0, linesMax).map(formatAlertLine);
  const unlisted = more + alerts.length - lines.length;
  return unlisted > 0 ? [...lines, `and ${unlisted} more`] : lines;
}

/**
 * Maximum number of alerts to list individually. An email must be readable on a phone even if a whole cluster is down.
 */
export const ALERTS_LISTED_MAX = 5;

const CONDITION_SHOWN_MAX = 1_000;
const HOSTS_SHOWN_MAX = 200;
const HOSTS_ADVISED_MAX = 60;
const PROBLEMS_SHOWN_MAX = 10;
const ENDED_LISTED_MAX = 5;
const SUBJECT_LOCATION_LENGTH_MAX = 60;

interface Wording {
  readonly status: string;
  /** The words between the trigger name and the location. */
  readonly verb: string;
  /** The state of the hosts in an outage, such as "still silent". */
  readonly silence: string;
}

const WORDING_BY_KIND: Readonly<Record<ReportKind, Wording>> = {
  firing: { status: "FIRING", verb: "is firing on", silence: "silent" },
  growing: { status: "FIRING ON MORE", verb: "is now also firing on", silence: "now silent" },
  flapping: { status: "FLAPPING", verb: "keeps firing and clearing on", silence: "repeatedly silent" },
  reminder: { status: "STILL FIRING", verb: "is still firing on", silence: "still silent" },
  acknowledged: { status: "ACKNOWLEDGED", verb: "is still firing on", silence: "still silent" },
  escalated: { status: "ESCALATED", verb: "is firing on", silence: "silent" },
  ended: { status: "RESOLVED", verb: "has cleared on", silence: "reporting again" },
  command: { status: "COMMAND FAILED", verb: "is firing on", silence: "silent" },
};
const MISSED_WORDING: Wording = {
  status: "FIRED AND RESOLVED",
  verb: "fired and has since cleared on",
  silence: "reporting again after an outage",
};
const RECURRING_WORDING: Wording = { status: "FIRING AGAIN", verb: "is firing again on", silence: "silent again" };
const CLOSED_WORDING: Wording = { status: "CLOSED", verb: "is no longer monitored on", silence: "no longer monitored" };
const EXPIRED_WORDING: Wording = { status: "EXPIRED", verb: "ended without recovery on", silence: "gone" };

/** Reports in display order. Incidents that have ended are summarized in one line if others are still firing. */
export interface SortedReports {
  /** The reports shown in full, most severe first. */
  readonly included: readonly IncidentReport[];
  /** Summary of ended incidents, such as "Resolved: cpu-too-hot on node3 (khab); disk-full on node4 (khab)", or "". */
  readonly over: string;
}

/**
 * Sorts a notification's reports by severity and size. If there are several reports, ended incidents are summarized.
 */
export function sortReports({ reports }: Pick<Notification, "reports">): SortedReports {
  const included = reports
    .filter(({ kind }) => kind !== "ended")
    .sort((a, b) => SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity) || b.count - a.count);
  const over = reports.filter(({ kind }) => kind === "ended");
  if (included.length === 0 && over.length === 1) return { included: over, over: "" };
  const byStatus = groupBy(over.slice(0, ENDED_LISTED_MAX), (report) => selectWording(report).status);
  const texts = [...byStatus].map(
    ([status, all]) => `${capitalize(status.toLowerCase())}: ${all.map(formatEndedTopic).join("; ")}`,
  );
  const more = over.length - ENDED_LISTED_MAX;
  return { included, over: texts.join(". ") + (more > 0 ? `; and ${more} more` : "") };
}

/** Formats a headline for the most severe problem: "FIRING critical: rack 2 (khab) silent, 40 of 40 hosts". */
export function formatHeadline(notification: Notification): string {
  const { letter: plainMessage, reports } = notification;
  if (plainMessage !== undefined) return plainMessage.subject;
  const { included } = sortReports(notification);
  const [first = reports[0]] = included;
  if (first === undefined) return "";
  const more = (included.length || reports.length) - 1;
  return `${selectWording(first).status} ${first.severity}: ${formatTopic(first)}${more > 0 ? `, and ${more} more` : ""}`;
}

/** Describes an incident report in a layout-independent form that any receiver can render. */
export function describeReport(report: IncidentReport, site: Site): ReportFacts {
  const { kind, severity, items, count } = report;
  const isHandled = kind === "acknowledged" && report.acknowledged !== NOT_ACKNOWLEDGED;
  // The description of an ended alert is out of date.
  const descriptions = new Set(items.map(({ description, endedAtMs }) => (endedAtMs === 0 ? description : "")));
  const [description = ""] = descriptions.size === 1 ? descriptions : [];
  const [first] = items;
  const isSingle = items.length === 1 && first !== undefined;
  const findings = kind === "ended" || kind === "command" ? [] : groupFindings(items);
  const isSummarized = items.length > ALERTS_LISTED_MAX;
  const firstMs = Math.min(...items.map(({ activeAtMs }) => activeAtMs));
  const common = { description, firstMs };
  const alertRows = isSummarized
    ? findings.length > 1
      ? findings.slice(0, ALERTS_LISTED_MAX).map((finding) => ({
          subject: finding.hosts,
          state: formatFinding(finding, "", site),
        }))
      : []
    : [...groupBy(items, (item) => describeAlertState(item, site, common))].map(([state, group]) => ({
        subject: foldSubjects(group.map(({ labels }) => printableName(formatAlertSubject(labels)))),
        state,
      }));
  const firstSentence =
    kind === "command" && report.problems !== undefined ? [] : [formatSentence(report, findings, site)];
  const [sentence = "", ...notes] = [
    ...firstSentence,
    ...describeOutage(report),
    ...describeProblems(report),
    ...describeIdleCauses(report),
    ...buildNotes(report),
    ...(report.acknowledged === undefined
      ? []
      : [`${capitalize(printable(report.acknowledged, CONDITION_SHOWN_MAX))}.`]),
    ...(report.notes ?? []),
  ];
  const unlisted = findings.slice(ALERTS_LISTED_MAX).reduce((sum, finding) => sum + finding.count, 0);
  return {
    severity,
    isOver: kind === "ended",
    status: `${selectWording(report).status} ${severity}`,
    about: formatTopic(report),
    sentence,
    notes,
    description,
    // The opening sentence of an outage lists its hosts, and they have no values to show.
    alerts: isSingle || report.outage !== undefined ? [] : alertRows,
    more: isSummarized ? unlisted : count - items.length,
    facts: [
      ...(isSingle
        ? listAlertFacts(first, site)
        : [{ name: "Since", value: formatTimestamp(report.outage?.heardMs?.[0] ?? firstMs, site) }]),
      ...listIdleFacts(report),
      ...listIncidentFacts(report),
      ...buildRunbookFields(report, site),
      ...buildReportLinks(report, site).map(({ name, url }) => ({ name, value: url, isLink: true as const })),
    ],
    page: getPageUrl(report, site),
    advice: kind === "ended" || isHandled ? [] : buildAdvice(report, site),
  };
}

/**
 * Formats the opening sentence: "cpu-too-hot is firing in cluster khab: 94 to 95 °C on cn[204-233], first at 15:39."
 */
function formatSentence(report: IncidentReport, findings: readonly Finding[], site: Site): string {
  const { trigger, place, joined, count, outage, items } = report;
  if (outage !== undefined) return formatOutageSentence(report, outage, site);
  const { verb } = selectWording(report);
  const [finding, other] = findings;
  const end = joined === undefined ? "" : `, ${count} alerts in total`;
  if (finding !== undefined && other === undefined && finding.count > ALERTS_LISTED_MAX && finding.hosts !== "") {
    const unlisted = count > items.length ? ` and ${count - items.length} more` : "";
    const seen = formatFinding(finding, `${finding.isTotal ? ", including" : " on"} ${finding.hosts}${unlisted}`, site);
    return `${trigger} ${verb.replace(/ on$/, "")}${formatClusterSuffix(report, place)}: ${seen}${end}.`;
  }
  const where = `${joined?.place ?? place}${formatClusterSuffix(report, place)}`;
  const isSimple = finding?.count === 1 && other === undefined && !items.some(isMoreInformative);
  const seen = !isSimple ? "" : finding.heardMs.length > 0 ? formatFinding(finding, "", site) : finding.seen;
  return `${trigger} ${verb} ${where}${seen === "" ? "" : `: ${seen}`}${end}.`;
}

/** Formats what was observed and when: "94 to 95 °C on cn[204-233], first at 15:39". */
function formatFinding({ seen, firstMs, heardMs }: Finding, where: string, site: Site): string {
  if (heardMs.length > 0) return `silent${where}, ${formatLastHeard(heardMs, site)}`;
  return `${seen}${where}, first at ${formatTime(firstMs, site)}`;
}

/** Formats when silent hosts were last heard. Unlike a duration, this stays true in reminders and late emails. */
function formatLastHeard(timesMs: readonly number[], site: Site): string {
  const [firstMs, lastMs] = [Math.min(...timesMs), Math.max(...timesMs)];
  const format = lastMs - firstMs < 12 * HOUR_MS ? formatTime : formatTimestamp;
  const [first, last] = [format(firstMs, site), format(lastMs, site)];
  return first === last ? `last heard at ${first}` : `last heard between ${first} and ${last}`;
}

/** Formats the opening sentence of an outage: "Rack 8 in cluster khab is silent, 40 of 40 hosts: n[281-320]." */
function formatOutageSentence(report: IncidentReport, outage: Outage, site: Site): string {
  const { recovered, stillSilent } = report;
  const { where, isPlural, isWhole, count, hosts, heardMs } = outage;
  const { silence } = selectWording(report);
  const cluster = formatClusterSuffix(report, where);
  if (stillSilent !== undefined) {
    const back = recovered === undefined ? "" : `: ${formatHostCount(recovered.count)} ${silence}, ${recovered.hosts}`;
    return `The outage${where === "" ? "" : ` of ${where}`}${cluster} has ended${back}.`;
  }
  const end = `${hosts}${heardMs === undefined ? "" : `, ${formatLastHeard(heardMs, site)}`}.`;
  if (where === "") return `${formatExtent(outage)}${cluster} ${count === 1 ? "is" : "are"} ${silence}: ${end}`;
  const state = isWhole ? silence : silence.replace("silent", "partly silent");
  return `${capitalize(where)}${cluster} ${isPlural ? "are" : "is"} ${state}, ${formatExtent(outage)}: ${end}`;
}

const formatHostCount = (count: number) => (count === 1 ? "1 host is" : `${count} hosts are`);

/** Describes what has changed in an outage, and the hosts that its opening sentence does not count. */
function describeOutage({ kind, outage, joined, recovered, stillSilent }: IncidentReport): string[] {
  const { shares = [], others } = outage ?? {};
  return [
    stillSilent && `${formatHostCount(stillSilent.count)} still silent: ${stillSilent.hosts}.`,
    outage && joined && `New: ${joined.place}.`,
    kind !== "ended" && shares.length > 1 && `${capitalize(shares.join("; "))}.`,
    kind !== "ended" && recovered && `${formatHostCount(recovered.count)} reporting again: ${recovered.hosts}.`,
    others && `In addition, ${formatHostCount(others.count)} not reporting: ${others.hosts}.`,
  ].filter((note) => typeof note === "string");
}

/** Whether the alert's description is easier to understand than its metric values. */
function isMoreInformative({ evidence, description }: NotificationItem): boolean {
  return description !== "" && isCompoundEvidence(evidence);
}

/** Returns the URL of the host's or incident's page at the time of the alert, or "" if the site has no link. */
export function getPageUrl(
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

/** Formats the trigger and location, such as "cpu-too-hot on node3 (khab)" or "rack 2 (khab) silent, 40 of 40 hosts". */
function formatTopic(report: IncidentReport): string {
  const { outage, stillSilent } = report;
  const topic =
    outage === undefined ? formatAlertTopic(report) : formatOutageTopic(outage, printableName(report.cluster));
  return stillSilent === undefined ? topic : `${topic}, ${stillSilent.count} still silent`;
}

function formatOutageTopic(outage: Outage, cluster: string): string {
  const { where, isWhole } = outage;
  if (where === "") return `${withCluster(formatExtent(outage), cluster)} silent`;
  return `${withCluster(where, cluster)} ${isWhole ? "silent" : "partly silent"}, ${formatExtent(outage)}`;
}

function formatAlertTopic(report: IncidentReport): string {
  const { kind, trigger, problems = [], place, joined, count } = report;
  const cluster = printableName(report.cluster);
  const commands = new Set(problems.map(({ command }) => command));
  const what = kind === "command" ? `${[...commands].join(" and ")} for ${trigger}` : trigger;
  const location = joined?.place ?? place;
  // A long host list is not useful in a subject, and the body already contains it.
  const where = location.length > SUBJECT_LOCATION_LENGTH_MAX ? location.replace(/^(\d+ [^:]+): .*$/, "$1") : location;
  return `${what} on ${withCluster(where, cluster)}${joined === undefined ? "" : `, ${count} alerts in total`}`;
}

/** Formats the topic of an ended incident that is shown without its notes. */
function formatEndedTopic(report: IncidentReport): string {
  return `${formatTopic(report)}${report.stillOut === undefined ? "" : `, but ${report.stillOut}`}`;
}

/** Returns a suffix such as " in cluster khab", or "" if the location is the cluster itself. */
function formatClusterSuffix(report: IncidentReport, place: string): string {
  const cluster = printableName(report.cluster);
  return cluster === "" || place === `cluster ${cluster}` ? "" : ` in cluster ${cluster}`;
}

function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/**
 * Maximum number of recurrences that are reported as "firing again" rather than as flapping, since they may be a
 * coincidence.
 */
const COINCIDENTAL_RECURRENCES_MAX = 2;

/** Selects the wording for a report. An incident that ended without recovery must not be called "resolved". */
function selectWording({ kind, items, returns, acknowledged, isMissed }: IncidentReport): Wording {
  if (acknowledged === NOT_ACKNOWLEDGED) return WORDING_BY_KIND.reminder;
  if (kind === "flapping" && returns <= COINCIDENTAL_RECURRENCES_MAX) return RECURRING_WORDING;
  if (kind !== "ended" || items.some(({ ending }) => ending === "resolved"))
    return isMissed ? MISSED_WORDING : WORDING_BY_KIND[kind];
  return items.some(({ ending }) => ending === "closed") ? CLOSED_WORDING : EXPIRED_WORDING;
}

/** Describes each failed command in one sentence. */
function describeProblems({ problems = [] }: IncidentReport): string[] {
  const shown = problems.slice(0, PROBLEMS_SHOWN_MAX).map(({ command, hosts, reason }) => {
    const where = printable(hosts, HOSTS_SHOWN_MAX);
    return `The command ${command} did not succeed on ${where}: ${printable(reason, CONDITION_SHOWN_MAX)}.`;
  });
  const more = problems.length - shown.length;
  return more > 0 ? [...shown, `${more} more failed commands are in the history.`] : shown;
}

function buildNotes({
  kind,
  returns,
  total,
  count,
  suppressed,
  before = [],
  escalatedTo = [],
}: IncidentReport): string[] {
  const notes: string[] = [];
  if (before.length > 0) notes.push(`Nobody has acknowledged it: ${formatList(before.map(formatEarlierNotice))}.`);
  if (escalatedTo.length > 0) {
    const were = escalatedTo.length === 1 ? "was" : "were";
    notes.push(`Nobody has acknowledged it, so ${formatList(escalatedTo)} ${were} notified as well.`);
  }
  if (kind === "growing" && total > count && suppressed.length === 0)
    notes.push(`This incident has had ${total} alerts so far; ${count} are firing now.`);
  if (kind !== "ended" && returns > 0) {
    const times = returns === 1 ? "once" : `${returns} times`;
    const why = returns > COINCIDENTAL_RECURRENCES_MAX ? ": the value may be fluctuating around its limit" : "";
    notes.push(`It has cleared and fired again ${times}${why}.`);
  }
  if (kind === "flapping")
    notes.push("You will be notified once the alert has stayed clear for a while, rather than on every state change.");
  return notes;
}

const formatList = (texts: readonly string[]) => new Intl.ListFormat("en").format(texts);

function formatEarlierNotice({ receiver, agoMs, isReached }: EarlierNotice): string {
  const ago = formatDuration(Math.max(MINUTE_MS, Math.round(agoMs / MINUTE_MS) * MINUTE_MS));
  return isReached ? `${receiver} was notified ${ago} ago` : `${receiver} could not be reached for ${ago}`;
}

/**
 * Describes the state of one alert in a list.
 * @param common the information that the notification already shows for all alerts
 */
function describeAlertState(
  item: NotificationItem,
  site: Site,
  common: { readonly description: string; readonly firstMs: number },
): string {
  const { evidence, activeAtMs, endedAtMs, reason, description, heardMs } = item;
  const end =
    endedAtMs === 0 ? "" : `, ${printable(reason ?? `ended after ${formatAlertDuration(item)}`, CONDITION_SHOWN_MAX)}`;
  const isShownElsewhere = common.description !== "" || description === "" || endedAtMs > 0;
  const suffix = isShownElsewhere ? "" : `: ${description}`;
  if (heardMs !== undefined) return `silent, ${formatLastHeard([heardMs], site)}${suffix}`;
  const since = activeAtMs === common.firstMs ? "" : `, since ${formatTime(activeAtMs, site)}`;
  return `${formatEvidence(evidence)}${since}${end}${suffix}`;
}

function listAlertFacts(item: NotificationItem, site: Site): Fact[] {
  const { evidence, activeAtMs, firedAtMs, endedAtMs, reason } = item;
  const heldMs = firedAtMs - activeAtMs;
  const held = heldMs > 0 ? `, fired ${formatDuration(heldMs)} later` : "";
  return [
    // Omit the value if the opening sentence already contains it.
    ...(endedAtMs === 0 && !isMoreInformative(item) ? [] : [{ name: "Value", value: formatEvidence(evidence) }]),
    { name: "Since", value: `${formatTimestamp(activeAtMs, site)}${held}` },
    ...(endedAtMs === 0
      ? []
      : [{ name: "Ended", value: `${formatTimestamp(endedAtMs, site)}, after ${formatAlertDuration(item)}` }]),
    ...(reason === undefined ? [] : [{ name: "Reason", value: printable(reason, CONDITION_SHOWN_MAX) }]),
  ];
}

function listIncidentFacts(report: IncidentReport): Fact[] {
  const { suppressed, commands = [] } = report;
  return [
    ...describeCondition(report),
    ...suppressed.map((value) => ({ name: "Others", value: printable(value, CONDITION_SHOWN_MAX) })),
    ...commands.map((value) => ({ name: "Command", value: printable(value, CONDITION_SHOWN_MAX) })),
  ];
}

/** Describes the condition in plain language. Falls back to PromQL if nothing else explains the problem. */
function describeCondition({ condition, forMs, items }: IncidentReport): Fact[] {
  const words = formatCondition(condition, items[0]?.evidence ?? "");
  const isShownElsewhere = items.some(
    ({ description, evidence }) => description !== "" || isHostSilentEvidence(evidence),
  );
  if (words === "" && isShownElsewhere) return [];
  const lasting = forMs > 0 ? ` for ${formatDuration(forMs)}` : "";
  if (words !== "") return [{ name: "Condition", value: printable(words + lasting, CONDITION_SHOWN_MAX) }];
  return [{ name: "Condition", value: printable(condition, CONDITION_SHOWN_MAX) + lasting, isCode: true }];
}

function buildAdvice(
  { kind, incident, version, trigger, items, count, outage }: IncidentReport,
  { link }: Site,
): ReportFacts["advice"] {
  if (kind === "command") {
    const common = {
      what: "When many hosts have the same problem at once, look for a common cause first.",
      command: "",
      form: "",
    };
    const output = { what: "Command output", command: "grate alerts --events 50 --json", form: "" };
    return items.length > 1 ? [common, output] : [output];
  }
  const hosts = foldHosts(items.map(({ labels }) => labels["host"] ?? ""));
  // Users will paste the command into a shell. If there are many hosts, the trigger name alone is enough.
  const isShort = /^[A-Za-z0-9][\w.,[\]-]*$/.test(hosts) && hosts.length <= HOSTS_ADVISED_MAX && items.length === count;
  const hostsArgument = !isShort ? "" : /[,[]/.test(hosts) ? `'${hosts}' ` : `${hosts} `;
  const getFormUrl = (action: string) => (link === "" ? "" : `${link}${incidentPath(incident)}&do=${action}`);
  const acknowledge = `grate ack ${formatIncidentReference({ id: incident, version })} --note "..."`;
  // Silencing an outage's trigger for all hosts would hide the next outage.
  const silence =
    outage !== undefined && !isShort ? "" : `grate silence ${hostsArgument}--trigger ${trigger} --for 2h --why "..."`;
  return [
    { what: "Stop reminders", command: acknowledge, form: getFormUrl("ack") },
    ...(items.some(({ labels }) => isAboutCollector(labels))
      ? []
      : [{ what: "Silence for 2 hours", command: silence, form: getFormUrl("silence") }]),
  ].filter(({ command, form }) => command + form !== "");
}

function formatAlertDuration({ activeAtMs, endedAtMs }: NotificationItem): string {
  return formatDuration(Math.max(0, endedAtMs - activeAtMs));
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** Formats a full timestamp, such as "2026-11-21 21:00:00 CET". */
export function formatTimestamp(timeMs: number, site: Site): string {
  const { year, month, day, hour, minute, second, timeZoneName } = getDateParts(timeMs, site);
  return `${year}-${month}-${day} ${hour}:${minute}:${second} ${timeZoneName}`;
}

/** Formats a time of day, such as "15:39". Use it when the date is today or is shown elsewhere. */
function formatTime(timeMs: number, site: Site): string {
  const { hour, minute } = getDateParts(timeMs, site);
  return `${hour}:${minute}`;
}

function getDateParts(timeMs: number, { timezone }: Site): Partial<Record<Intl.DateTimeFormatPartTypes, string>> {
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
