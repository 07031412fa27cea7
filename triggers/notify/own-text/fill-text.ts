import { z } from "zod";
import { messageOf } from "../../../core/base/errors.js";
import { printable, printableLines } from "../../../core/base/printable.js";
import { parsedBy } from "../../definition/parsed-text.js";
import { parseTemplate, type Template } from "../../rules/template/template.js";
import { STRUCT, TemplateError, type TemplateFields, type TemplateValue } from "../../rules/template/value.js";
import type { IncidentReport, Letter, Notification, NotificationItem } from "../../state/incident.js";
import type { Site } from "../facts.js";
import { notificationFields } from "../json.js";
import { amended, type Receiver, type ReceiverContext } from "../receiver.js";
import { notificationText } from "../text.js";

export interface OwnText {
  readonly subject: Template | undefined;
  readonly text: Template | undefined;
}

const SUBJECT_LENGTH_MAX = 300;
const TEXT_LENGTH_MAX = 200_000;

/**
 * Parts without a template keep the usual text.
 * @throws TemplateError
 */
export function fillText({ subject, text }: OwnText, notification: Notification, site: Site): Letter {
  const dot = templateFields(notification, site);
  const usual = notificationText(notification, site);
  const filled = {
    subject: printable((subject?.fillWith(dot) ?? usual.subject).replace(/\s+/g, " ").trim(), SUBJECT_LENGTH_MAX),
    body: printableLines(text?.fillWith(dot) ?? usual.body).slice(0, TEXT_LENGTH_MAX),
  };
  if (filled.subject === "" || filled.body.trim() === "")
    throw new TemplateError("the template produces an empty text");
  return filled;
}

/** The fields described in docs/reference/notification-json.md. */
export function templateFields(notification: Notification, site: Site): TemplateFields {
  return dataOf(notificationFields(notification, site)) as TemplateFields;
}

/** Converts whole numbers to integers. Labels are a map; all other objects have fixed fields. */
function dataOf(json: unknown, isMap = false): TemplateValue {
  if (Array.isArray(json)) return json.map((item) => dataOf(item));
  if (typeof json === "number" && Number.isInteger(json)) return BigInt(json);
  if (typeof json !== "object" || json === null) return json as TemplateValue;
  const fields = Object.entries(json).map(([name, value]) => [name, dataOf(value, name === "labels")] as const);
  return { ...Object.fromEntries(fields), ...(isMap ? {} : { [STRUCT]: true as const }) };
}

/** @returns the receiver with the site's own texts; if a template fails, the usual text is sent */
export function withOwnText(receiver: Receiver, own: OwnText, { logger, site }: ReceiverContext): Receiver {
  const changed = (notification: Notification): Notification => {
    // Tests and weekly reports are not about incidents.
    if (notification.letter !== undefined) return notification;
    try {
      return { ...notification, letter: fillText(own, notification, site) };
    } catch (error) {
      const details = { error: messageOf(error), notification: notification.id };
      logger.warn(details, "the template of a receiver failed; the usual text is sent");
      return notification;
    }
  };
  return amended(receiver, changed);
}

/** Turns text into a Template, and fills it in with sample notifications to check it. */
const template = (part: keyof OwnText) =>
  z
    .string()
    .min(1)
    .max(20_000)
    .transform(
      parsedBy((text) => {
        const parsed = parseTemplate(text);
        const own = { subject: undefined, text: undefined, [part]: parsed };
        for (const sample of SAMPLES) fillText(own, sample, { timezone: "UTC", link: "" });
        return parsed;
      }),
    );

export const ownText = () =>
  z
    .strictObject({
      subject: template("subject").optional().describe("Template for the subject"),
      text: template("text").optional().describe("Template for the body"),
    })
    .transform(({ subject, text }): OwnText => ({ subject, text }))
    .optional()
    .describe(
      'Templates that replace the usual text, for example subject: "{{ range .incidents }}{{ .trigger }} {{ end }}"',
    );

/** Notifications to try templates with. */
const item: NotificationItem = {
  labels: { cluster: "khab", host: "node3" },
  evidence: "cpu_temp = 85 Celsius",
  description: "check the fan",
  activeAtMs: 0,
  firedAtMs: 60_000,
  endedAtMs: 0,
};

const report: IncidentReport = {
  kind: "firing",
  incident: "1f-9a3b",
  version: 1,
  trigger: "cpu-too-hot",
  severity: "critical",
  condition: "cpu_temp > 70",
  forMs: 60_000,
  cluster: "khab",
  place: "node3",
  count: 1,
  total: 1,
  openedMs: 60_000,
  returns: 0,
  items: [item],
  alerts: [1],
  suppressed: [],
};

const ended: IncidentReport = {
  ...report,
  kind: "ended",
  items: [{ ...item, endedAtMs: 600_000, ending: "resolved" }],
};
const command: IncidentReport = {
  ...report,
  kind: "command",
  problems: [{ command: "drain", hosts: "node3", reason: "it exited with code 1" }],
};

const idle: IncidentReport = {
  ...report,
  trigger: "allocated-but-idle",
  idle: [
    {
      hosts: ["node3"],
      jobs: [{ id: "48213", name: "relax", user: "eva" }],
      cause: "serial-code",
      summary: "uses 1 of its 32 cores",
      evidence: ["Load: 1"],
      advice: "ask for 1 core",
    },
  ],
};

const kinds = (["growing", "flapping", "reminder", "escalated"] as const).map((kind) => ({ ...report, kind }));

/** Names come from the network, so a quote or line break must not end a text. */
const awkward = 'a"b\\c\n{{ </b>';
const named: IncidentReport = {
  ...report,
  cluster: awkward,
  place: awkward,
  items: [{ ...item, labels: { cluster: awkward, host: awkward }, evidence: awkward, description: awkward }],
};

const notification = {
  id: "1f-9a3b-firing-ops",
  thread: "1f-9a3b-firing-ops",
  receiver: "ops",
  createdMs: 600_000,
  reports: [],
  unrecorded: false,
};

/** Notifications about incidents, at least one of each kind. */
export const SAMPLES: readonly Notification[] = [
  ...[report, ended, command, idle, named, ...kinds].map((one) => [one]),
  [report, ended, command, idle, named],
].map((reports) => ({ ...notification, reports }));

const letter = { subject: "A test", body: "It\nworks." };

/** A test, and a weekly report. */
export const LETTERS: readonly Notification[] = [
  { ...notification, letter },
  { ...notification, letter: { ...letter, isWeekly: true } },
];
