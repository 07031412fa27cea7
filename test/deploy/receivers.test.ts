/** Tests the sample receivers against fake servers that strictly enforce each service's published API. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { loadConfiguration } from "../../app/config/configuration.js";
import { silentLogger } from "../../core/base/log.js";
import { REPORT_KINDS } from "../../core/model/alerts/incident.js";
import { createReceiver } from "../../triggers/notify/list.js";
import { NOTHING_SENT } from "../../triggers/notify/receiver.js";
import type { Notification } from "../../triggers/state/incident.js";
import { startHttpServer } from "../support/http-server.js";
import { createNotification, deliver, ended, fired, HOSTILE, item, SITE } from "../triggers/notify/notifications.js";

const folder = mkdtempSync(join(tmpdir(), "grate-samples-"));
afterAll(() => rmSync(folder, { recursive: true }));

const KEY = "a1B2".repeat(8);
const link = () => z.url({ protocol: /^https?$/ }).max(512);
/** Schema for a string whose length is limited in bytes. */
const byteLimitedString = (max: number) =>
  z.string().refine((text) => Buffer.byteLength(text) <= max, `at most ${max} bytes`);
/** Schema for a string whose length is limited in characters. An emoji counts as one character. */
const characterLimitedString = (max: number) =>
  z.string().refine((text) => text.trim() !== "" && [...text].length <= max, `1 to ${max} characters`);

/** https://docs.ntfy.sh/publish/#publish-as-json */
const ntfy = z.strictObject({
  topic: z.string().regex(/^[-_A-Za-z0-9]{1,64}$/),
  title: byteLimitedString(1_024),
  message: byteLimitedString(4_096),
  priority: z.int().min(1).max(5),
  tags: z.array(z.string().regex(/^[a-z_]+$/)),
  click: link().optional(),
});

/** See https://pushover.net/api. Priority 2 would require additional fields. */
const pushover = z.strictObject({
  token: z.string().regex(/^[A-Za-z0-9]{30,32}$/),
  user: z.string().regex(/^[A-Za-z0-9]{30,32}$/),
  title: characterLimitedString(250),
  message: characterLimitedString(1_024),
  priority: z.int().min(-2).max(1),
  url: link().optional(),
  url_title: characterLimitedString(100).optional(),
});

/** See https://adaptivecards.io/explorer. Only elements that do not render Markdown are allowed. */
const textRun = z.strictObject({
  type: z.literal("TextRun"),
  text: z.string().min(1),
  color: z.enum(["default", "dark", "light", "accent", "good", "warning", "attention"]).optional(),
  size: z.enum(["default", "small", "medium", "large", "extraLarge"]).optional(),
  weight: z.enum(["lighter", "default", "bolder"]).optional(),
});
const card = z.strictObject({
  $schema: z.literal("http://adaptivecards.io/schemas/adaptive-card.json"),
  type: z.literal("AdaptiveCard"),
  version: z.literal("1.4"),
  msteams: z.strictObject({ width: z.literal("Full") }),
  body: z
    .array(
      z.strictObject({
        type: z.literal("RichTextBlock"),
        inlines: z.array(textRun).min(1),
        separator: z.boolean().optional(),
        spacing: z.enum(["none", "small", "default", "medium", "large"]).optional(),
      }),
    )
    .min(1),
  actions: z
    .array(z.strictObject({ type: z.literal("Action.OpenUrl"), title: characterLimitedString(100), url: link() }))
    .max(6),
});
const teams = z.strictObject({
  type: z.literal("message"),
  attachments: z.tuple([
    z.strictObject({
      contentType: z.literal("application/vnd.microsoft.card.adaptive"),
      contentUrl: z.null(),
      content: card,
    }),
  ]),
});

/** https://developer.pagerduty.com/docs/events-api-v2/trigger-events */
const pagerduty = z.strictObject({
  routing_key: z.string().length(32),
  event_action: z.enum(["trigger", "acknowledge", "resolve"]),
  dedup_key: characterLimitedString(255),
  client: z.string(),
  client_url: link().optional(),
  links: z.array(z.strictObject({ href: link(), text: z.string() })).optional(),
  payload: z.strictObject({
    summary: characterLimitedString(1_024),
    source: characterLimitedString(255),
    severity: z.enum(["critical", "error", "warning", "info"]),
    timestamp: z.iso.datetime().optional(),
    class: z.string().optional(),
    custom_details: z.record(z.string(), z.unknown()),
  }),
});

const SERVICES = {
  ntfy: { schema: ntfy, bytesMax: 16_384 },
  pushover: { schema: pushover, bytesMax: 16_384 },
  teams: { schema: teams, bytesMax: 28 * 1_024 },
  pagerduty: { schema: pagerduty, bytesMax: 512 * 1_024 },
} as const;
type Service = keyof typeof SERVICES;

const plainMessage = {
  subject: "[grate] Test notification for receiver",
  body: "Notifications arrive here.\n".repeat(1_000),
};
const manyItems = Array.from({ length: 200 }, (_, i) => ({
  ...item,
  labels: { host: `${HOSTILE}${"😀".repeat(100)}${i}` },
}));

const NOTIFICATIONS: Readonly<Record<string, Notification>> = {
  ...Object.fromEntries(REPORT_KINDS.map((kind) => [kind, createNotification(kind === "ended" ? ended : { kind })])),
  "a command that failed": createNotification({
    kind: "command",
    problems: [{ command: "drain", hosts: HOSTILE, reason: HOSTILE }],
  }),
  "hostile names": createNotification({
    cluster: HOSTILE,
    place: HOSTILE,
    condition: HOSTILE,
    items: [{ ...item, labels: { cluster: HOSTILE, host: HOSTILE }, evidence: HOSTILE, description: HOSTILE }],
  }),
  "hundreds of hosts": createNotification({
    cluster: "😀".repeat(500),
    place: "😀".repeat(500),
    count: 200,
    items: manyItems,
  }),
  "thirty incidents": createNotification(
    ...Array.from({ length: 30 }, (_, i) => ({ incident: `1f-${i}`, items: manyItems, place: "é".repeat(400) })),
  ),
  "a test": { ...createNotification(), letter: plainMessage },
};

/** Returns a receiver from the sample configuration, and the payloads that its service has accepted. */
async function setUpSample(name: Service, site = SITE) {
  const { schema, bytesMax } = SERVICES[name];
  const accepted: unknown[] = [];
  const server = await startHttpServer((response, { body, headers }) => {
    const parsed = schema.safeParse(JSON.parse(body));
    const isValid =
      parsed.success && Buffer.byteLength(body) <= bytesMax && headers["content-type"] === "application/json";
    if (isValid) accepted.push(parsed.data);
    response.writeHead(isValid ? 202 : 400).end(parsed.error?.message ?? `${body.length} is too long`);
  });
  const [config] = Object.values(loadConfiguration(`deploy/receivers/${name}.yaml`).config.receivers);
  if (config?.type !== "webhook") throw new Error("expected a webhook");
  const file = join(folder, "key");
  writeFileSync(file, `${KEY}\n`);
  const tokens = Object.fromEntries(Object.keys(config.tokens).map((token) => [token, { file }]));
  const receiver = createReceiver({ ...config, url: server.url, tokens }, { logger: silentLogger, site });
  return { receiver, taken: accepted };
}

describe.each(Object.keys(SERVICES) as Service[])("the sample %s receiver", (name) => {
  test.each(Object.entries(NOTIFICATIONS))("delivers a notification (%s)", async (_what, notification) => {
    for (const site of [SITE, { ...SITE, link: "" }]) {
      const { receiver, taken: accepted } = await setUpSample(name, site);
      expect(await deliver(receiver, notification)).toMatchObject({ rejected: [], deferred: [] });
      expect(accepted.length).toBe(name === "pagerduty" ? Math.max(1, notification.reports.length) : 1);
    }
  });

  test("delivers the weekly report unless it would page someone", async () => {
    const { receiver, taken: accepted } = await setUpSample(name);
    const delivery = await deliver(receiver, { ...createNotification(), letter: { ...plainMessage, isWeekly: true } });
    expect([delivery === NOTHING_SENT, accepted.length]).toEqual(name === "pagerduty" ? [true, 0] : [false, 1]);
  });
});

test.each<[Service, object, object, object]>([
  ["ntfy", { priority: 5, tags: ["rotating_light"] }, { priority: 3, tags: ["white_check_mark"] }, { priority: 3 }],
  ["pushover", { priority: 1 }, { priority: -1 }, { priority: 0 }],
  [
    "pagerduty",
    { event_action: "trigger", dedup_key: "1f-9a3b", payload: { severity: "critical" } },
    { event_action: "resolve", dedup_key: "1f-9a3b" },
    { event_action: "trigger", payload: { severity: "warning" } },
  ],
])("%s receives the correct priority for a critical alert, its resolution and a warning", async (name, ...expected) => {
  const { receiver, taken: accepted } = await setUpSample(name);
  for (const notification of [fired, createNotification(ended), createNotification({ severity: "warning" })]) {
    await deliver(receiver, notification);
  }
  expect(accepted).toMatchObject(expected);
});
