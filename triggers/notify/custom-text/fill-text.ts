import { z } from "zod";
import { getErrorMessage } from "../../../core/base/errors.js";
import { printable, printableLines } from "../../../core/base/printable.js";
import { createParseTransform } from "../../definition/parsed-text.js";
import { parseTemplate, type Template } from "../../rules/template/template.js";
import { STRUCT, TemplateError, type TemplateFields, type TemplateValue } from "../../rules/template/value.js";
import type { IncidentReport, Notification, NotificationItem, PlainMessage } from "../../state/incident.js";
import type { Site } from "../facts.js";
import { getNotificationFields } from "../json.js";
import { type Receiver, type ReceiverContext, withAmendments } from "../receiver.js";
import { formatNotification } from "../text.js";

export interface CustomText {
  readonly subject: Template | undefined;
  readonly text: Template | undefined;
}

const SUBJECT_LENGTH_MAX = 300;
const TEXT_LENGTH_MAX = 200_000;

/**
 * Renders the subject and body from custom templates. Parts without a template keep the default text.
 * @throws TemplateError
 */
export function renderCustomText({ subject, text }: CustomText, notification: Notification, site: Site): PlainMessage {
  const dot = getTemplateFields(notification, site);
  const defaultText = formatNotification(notification, site);
  const filled = {
    subject: printable((subject?.fillWith(dot) ?? defaultText.subject).replace(/\s+/g, " ").trim(), SUBJECT_LENGTH_MAX),
    body: printableLines(text?.fillWith(dot) ?? defaultText.body).slice(0, TEXT_LENGTH_MAX),
  };
  if (filled.subject === "" || filled.body.trim() === "") throw new TemplateError("the template output is empty");
  return filled;
}

/** Returns the template data, whose fields are described in docs/reference/notification-json.md. */
export function getTemplateFields(notification: Notification, site: Site): TemplateFields {
  return toTemplateValue(getNotificationFields(notification, site)) as TemplateFields;
}

/**
 * Converts JSON to template values. Whole numbers become Go integers, label sets become maps, and all other objects
 * become structs.
 */
function toTemplateValue(json: unknown, isMap = false): TemplateValue {
  if (Array.isArray(json)) return json.map((item) => toTemplateValue(item));
  if (typeof json === "number" && Number.isInteger(json)) return BigInt(json);
  if (typeof json !== "object" || json === null) return json as TemplateValue;
  const fields = Object.entries(json).map(
    ([name, value]) => [name, toTemplateValue(value, name === "labels")] as const,
  );
  return { ...Object.fromEntries(fields), ...(isMap ? {} : { [STRUCT]: true as const }) };
}

/** Wraps a receiver so that it uses the site's custom templates. If a template fails, the default text is sent. */
export function withCustomText(receiver: Receiver, templates: CustomText, { logger, site }: ReceiverContext): Receiver {
  const applyTemplates = (notification: Notification): Notification => {
    // Test notifications and weekly reports are not about incidents, so the templates do not apply.
    if (notification.letter !== undefined) return notification;
    try {
      return { ...notification, letter: renderCustomText(templates, notification, site) };
    } catch (error) {
      const details = { error: getErrorMessage(error), notification: notification.id };
      logger.warn(details, "receiver template failed; sending the default text");
      return notification;
    }
  };
  return withAmendments(receiver, applyTemplates);
}

/** Creates a schema that parses a string into a Template and validates it by rendering sample notifications. */
const createTemplateSchema = (part: keyof CustomText) =>
  z
    .string()
    .min(1)
    .max(20_000)
    .transform(
      createParseTransform((text) => {
        const parsed = parseTemplate(text);
        const templates = { subject: undefined, text: undefined, [part]: parsed };
        for (const sample of INCIDENT_SAMPLES) renderCustomText(templates, sample, { timezone: "UTC", link: "" });
        return parsed;
      }),
    );

/** Creates the schema for a receiver's optional subject and body templates. */
export const createCustomTextSchema = () =>
  z
    .strictObject({
      subject: createTemplateSchema("subject").optional().describe("Template for the subject"),
      text: createTemplateSchema("text").optional().describe("Template for the body"),
    })
    .transform(({ subject, text }): CustomText => ({ subject, text }))
    .optional()
    .describe(
      'Templates that replace the default text, for example subject: "{{ range .incidents }}{{ .trigger }} {{ end }}"',
    );

/** Sample data for validating templates. */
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
      summary: "is using 1 of its 32 cores",
      evidence: ["Load: 1"],
      advice: "ask for 1 core",
    },
  ],
};

const kinds = (["growing", "flapping", "reminder", "escalated"] as const).map((kind) => ({ ...report, kind }));

/**
 * A malicious name for testing escaping. Names come from the network, so a quote or line break must not be able to
 * terminate a string.
 */
const hostileName = 'a"b\\c\n{{ </b>';
const hostileReport: IncidentReport = {
  ...report,
  cluster: hostileName,
  place: hostileName,
  items: [
    { ...item, labels: { cluster: hostileName, host: hostileName }, evidence: hostileName, description: hostileName },
  ],
};

const notification = {
  id: "1f-9a3b-firing-ops",
  thread: "1f-9a3b-firing-ops",
  receiver: "ops",
  createdMs: 600_000,
  reports: [],
  unrecorded: false,
};

/** Sample incident notifications, including at least one of each kind. */
export const INCIDENT_SAMPLES: readonly Notification[] = [
  ...[report, ended, command, idle, hostileReport, ...kinds].map((sample) => [sample]),
  [report, ended, command, idle, hostileReport],
].map((reports) => ({ ...notification, reports }));

const plainMessage = { subject: "A test", body: "It\nworks." };

/** A sample test notification and a sample weekly report. */
export const PLAIN_MESSAGE_SAMPLES: readonly Notification[] = [
  { ...notification, letter: plainMessage },
  { ...notification, letter: { ...plainMessage, isWeekly: true } },
];
