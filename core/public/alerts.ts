/** What everybody with read access may see of alerts, incidents, silences, notes and events. */
import { printableName } from "../base/printable.js";
import type { Alert, AlertEvent, AlertEventKind, Audience, Notice } from "../model/alerts/alert.js";
import { formatAlertLocation } from "../model/alerts/alert-location.js";
import type { IncidentStatus, SilenceStatus } from "../model/alerts/incident.js";
import type { Note } from "../model/alerts/note.js";
import { REASON_METRICS } from "../model/alerts/reason-metrics.js";
import { isPrivateMetric } from "../model/hosts/private-metrics.js";
import type { Alerts } from "../wire/query-port/json-responses.js";
import { toPublicError } from "./errors.js";
import { definePublicFields } from "./fields.js";

/** The metrics whose evidence quotes a private metric. */
const PRIVATELY_EXPLAINED = [...REASON_METRICS].flatMap(([metric, name]) =>
  isPrivateMetric({ name, kind: "text" }) ? [metric] : [],
);

/** Removes the quoted error from evidence such as "source_up = 0: ERROR", along with whatever follows it. */
function toPublicEvidence(text: string): string {
  let end = text.length;
  for (const metric of PRIVATELY_EXPLAINED) {
    const nameAt = text.indexOf(metric);
    const valueAt = nameAt < 0 ? -1 : text.indexOf(" = ", nameAt);
    const colonAt = valueAt < 0 ? -1 : text.indexOf(": ", valueAt);
    if (colonAt >= 0) end = Math.min(end, colonAt + 2);
  }
  return text.slice(0, end) + toPublicError(text.slice(end));
}

const toPublicNotice = definePublicFields<Notice>({
  receiver: "public",
  state: "public",
  atMs: "public",
  reason: toPublicError,
});

/** Returns the public version of an alert. */
export const toPublicAlert = definePublicFields<Alert>({
  trigger: "public",
  labels: "public",
  severity: "public",
  state: "public",
  condition: "public",
  evidence: toPublicEvidence,
  description: "public",
  added: "public",
  activeAtMs: "public",
  firedAtMs: "public",
  incident: "public",
  audience: definePublicFields<Audience>({ notices: (notices) => notices.map(toPublicNotice), held: "public" }),
});

const toPublicNotified = definePublicFields<IncidentStatus["notified"][number]>({
  receiver: "public",
  lastMs: "public",
  isEnded: "public",
});

const toPublicSuppression = definePublicFields<IncidentStatus["suppressed"][number]>({
  reason: "public",
  count: "public",
});

const toPublicIncident = definePublicFields<IncidentStatus>({
  id: "public",
  version: "public",
  trigger: "public",
  severity: "public",
  condition: "public",
  forMs: "public",
  cluster: "public",
  place: "public",
  firing: "public",
  total: "public",
  returns: "public",
  openedMs: "public",
  clearedMs: "public",
  sending: "public",
  acknowledgement: definePublicFields<NonNullable<IncidentStatus["acknowledgement"]>>({
    by: "public",
    note: "public",
    atMs: "public",
    untilMs: "public",
    covered: "public",
    silenced: "public",
  }),
  notified: (notified) => notified.map(toPublicNotified),
  undelivered: (notices) => notices.map(toPublicNotice),
  next: definePublicFields<NonNullable<IncidentStatus["next"]>>({ receiver: "public", kind: "public", atMs: "public" }),
  suppressed: (suppressed) => suppressed.map(toPublicSuppression),
});

const toPublicSilence = definePublicFields<SilenceStatus>({
  id: "public",
  kind: "public",
  what: "public",
  fromMs: "public",
  untilMs: "public",
  by: "public",
  why: "public",
  firing: "public",
  hosts: "public",
  clusters: "public",
});

/** Returns the public version of a note. Notes are announcements, so all readers see their text and author. */
export const toPublicNote = definePublicFields<Note>({
  id: "public",
  cluster: "public",
  host: "public",
  incident: "public",
  text: "public",
  by: "public",
  atMs: "public",
  closedMs: "public",
  isDraining: "public",
});

interface EventRule {
  /** The public details. `evidence` and `error` lose the errors that they quote. */
  readonly details: readonly string[];
  /** Builds the public message; absent if the message contains only public details. */
  readonly formatMessage?: (event: AlertEvent) => string;
}

const DETAIL_FILTERS: Readonly<Record<string, (text: string) => string>> = {
  evidence: toPublicEvidence,
  error: toPublicError,
};

const ENDED: EventRule = {
  details: ["condition", "evidence", "reason", "endedAtMs", "lasted"],
  formatMessage: ({ message }) => toPublicEvidence(message),
};
const NOTIFICATION_DETAILS = ["receiver", "kind", "alerts", "unrecorded"];
const COMMAND_DETAILS = ["command", "step", "by"];

/** Names the receiver and the trigger. The subject of a message without a trigger may name a job and its owner. */
const formatDelivery = ({ details, trigger }: AlertEvent) =>
  `${details["receiver"] ?? "a receiver"}${trigger === "" ? "" : ` of ${trigger}`}`;

const EVENT_RULES: Readonly<Record<AlertEventKind, EventRule>> = {
  fired: {
    details: ["condition", "evidence", "description", "forMs", "activeAtMs", "firedAtMs"],
    formatMessage: ({ message }) => toPublicEvidence(message),
  },
  resolved: ENDED,
  expired: ENDED,
  "notification-sent": { details: NOTIFICATION_DETAILS, formatMessage: (event) => `notified ${formatDelivery(event)}` },
  "notification-failed": {
    details: [...NOTIFICATION_DETAILS, "error"],
    formatMessage: (event) => `could not notify ${formatDelivery(event)}`,
  },
  "command-started": { details: COMMAND_DETAILS },
  "command-finished": {
    details: [...COMMAND_DETAILS, "exitCode", "signal", "error", "stopped", "timedOut", "durationMs"],
    formatMessage: ({ message, labels, details: { command, step, error } }) =>
      error === undefined
        ? message
        : `${step === "undo" ? "undo of " : ""}${command} for ${printableName(formatAlertLocation(labels))} failed: ${toPublicError(error)}`,
  },
  "command-rejected": { details: [...COMMAND_DETAILS, "reason"] },
  "command-unknown": { details: [...COMMAND_DETAILS, "reason"] },
  "command-verified": { details: COMMAND_DETAILS },
  "command-unverified": { details: COMMAND_DETAILS },
  "command-resumed": { details: ["command", "by"] },
  acknowledged: { details: ["by", "note", "version", "ended"] },
  silenced: { details: ["by", "why", "silence", "kind", "what", "from", "until", "hosts", "clusters"] },
  "silence-ended": { details: ["by", "silence"] },
  noted: { details: ["by", "note", "text", "at"] },
  "note-ended": { details: ["by", "note", "removed"] },
};

/** Returns the public version of an event. An event of an unknown kind has no public message or details. */
export const toPublicEvent = definePublicFields<AlertEvent>({
  sequence: "public",
  timeMs: "public",
  kind: "public",
  trigger: "public",
  labels: "public",
  added: "public",
  severity: "public",
  incident: "public",
  message(message, event) {
    const rule: EventRule | undefined = EVENT_RULES[event.kind];
    return rule === undefined ? "" : (rule.formatMessage?.(event) ?? message);
  },
  details(details, { kind }) {
    const entries = (EVENT_RULES[kind]?.details ?? []).flatMap((name) => {
      const text = details[name];
      return text === undefined ? [] : [[name, DETAIL_FILTERS[name]?.(text) ?? text]];
    });
    return Object.fromEntries(entries);
  },
});

/** Returns the public version of the alerts and everything that is listed with them. */
export const toPublicAlerts = definePublicFields<Alerts>({
  alerts: (alerts) => alerts.map(toPublicAlert),
  incidents: (incidents) => incidents.map(toPublicIncident),
  silences: (silences) => silences.map(toPublicSilence),
  notes: (notes) => notes.map(toPublicNote),
  events: (events) => events.map(toPublicEvent),
});
