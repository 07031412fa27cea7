/** Tests the sample receivers against servers that accept only what the published interfaces allow. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { loadConfiguration } from "../../app/config/configuration.js";
import { silentLogger } from "../../core/base/log.js";
import { REPORT_KINDS } from "../../core/model/alerts/incident.js";
import { makeReceiver } from "../../triggers/notify/list.js";
import { NOTHING_SENT } from "../../triggers/notify/receiver.js";
import type { Notification } from "../../triggers/state/incident.js";
import { httpServer } from "../support/http-server.js";
import { deliver, ended, fired, HOSTILE, item, notificationOf, SITE } from "../triggers/notify/notifications.js";

const folder = mkdtempSync(join(tmpdir(), "grate-samples-"));
afterAll(() => rmSync(folder, { recursive: true }));

const KEY = "a1B2".repeat(8);
const link = () => z.url({ protocol: /^https?$/ }).max(512);
/** Some services count bytes. */
const bytes = (max: number) => z.string().refine((text) => Buffer.byteLength(text) <= max, `at most ${max} bytes`);
/** Others count characters, where an emoji is one. */
const characters = (max: number) =>
  z.string().refine((text) => text.trim() !== "" && [...text].length <= max, `1 to ${max} characters`);

/** https://docs.ntfy.sh/publish/#publish-as-json */
const ntfy = z.strictObject({
  topic: z.string().regex(/^[-_A-Za-z0-9]{1,64}$/),
  title: bytes(1_024),
  message: bytes(4_096),
  priority: z.int().min(1).max(5),
  tags: z.array(z.string().regex(/^[a-z_]+$/)),
  click: link().optional(),
});

/** https://pushover.net/api; the priority 2 would need more. */
const pushover = z.strictObject({
  token: z.string().regex(/^[A-Za-z0-9]{30,32}$/),
  user: z.string().regex(/^[A-Za-z0-9]{30,32}$/),
  title: characters(250),
  message: characters(1_024),
  priority: z.int().min(-2).max(1),
  url: link().optional(),
  url_title: characters(100).optional(),
});

/** https://adaptivecards.io/explorer; only elements that do not render Markdown. */
const run = z.strictObject({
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
        inlines: z.array(run).min(1),
        separator: z.boolean().optional(),
        spacing: z.enum(["none", "small", "default", "medium", "large"]).optional(),
      }),
    )
    .min(1),
  actions: z.array(z.strictObject({ type: z.literal("Action.OpenUrl"), title: characters(100), url: link() })).max(6),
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
  dedup_key: characters(255),
  client: z.string(),
  client_url: link().optional(),
  links: z.array(z.strictObject({ href: link(), text: z.string() })).optional(),
  payload: z.strictObject({
    summary: characters(1_024),
    source: characters(255),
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

const letter = { subject: "[grate] Test of the receiver", body: "Notifications arrive here.\n".repeat(1_000) };
const many = Array.from({ length: 200 }, (_, i) => ({
  ...item,
  labels: { host: `${HOSTILE}${"😀".repeat(100)}${i}` },
}));

const NOTIFICATIONS: Readonly<Record<string, Notification>> = {
  ...Object.fromEntries(REPORT_KINDS.map((kind) => [kind, notificationOf(kind === "ended" ? ended : { kind })])),
  "a command that failed": notificationOf({
    kind: "command",
    problems: [{ command: "drain", hosts: HOSTILE, reason: HOSTILE }],
  }),
  "hostile names": notificationOf({
    cluster: HOSTILE,
    place: HOSTILE,
    condition: HOSTILE,
    items: [{ ...item, labels: { cluster: HOSTILE, host: HOSTILE }, evidence: HOSTILE, description: HOSTILE }],
  }),
  "hundreds of hosts": notificationOf({ cluster: "😀".repeat(500), place: "😀".repeat(500), count: 200, items: many }),
  "thirty incidents": notificationOf(
    ...Array.from({ length: 30 }, (_, i) => ({ incident: `1f-${i}`, items: many, place: "é".repeat(400) })),
  ),
  "a test": { ...notificationOf(), letter },
};

/** @returns the receiver of the sample, and what its service accepted */
async function sampled(name: Service, site = SITE) {
  const { schema, bytesMax } = SERVICES[name];
  const taken: unknown[] = [];
  const server = await httpServer((response, { body, headers }) => {
    const parsed = schema.safeParse(JSON.parse(body));
    const isGood =
      parsed.success && Buffer.byteLength(body) <= bytesMax && headers["content-type"] === "application/json";
    if (isGood) taken.push(parsed.data);
    response.writeHead(isGood ? 202 : 400).end(parsed.error?.message ?? `${body.length} is too long`);
  });
  const [config] = Object.values(loadConfiguration(`deploy/receivers/${name}.yaml`).config.receivers);
  if (config?.type !== "webhook") throw new Error("expected a webhook");
  const file = join(folder, "key");
  writeFileSync(file, `${KEY}\n`);
  const tokens = Object.fromEntries(Object.keys(config.tokens).map((token) => [token, { file }]));
  const receiver = makeReceiver({ ...config, url: server.url, tokens }, { logger: silentLogger, site });
  return { receiver, taken };
}

describe.each(Object.keys(SERVICES) as Service[])("%s accepts", (name) => {
  test.each(Object.entries(NOTIFICATIONS))("%s", async (_what, notification) => {
    for (const site of [SITE, { ...SITE, link: "" }]) {
      const { receiver, taken } = await sampled(name, site);
      expect(await deliver(receiver, notification)).toMatchObject({ rejected: [], deferred: [] });
      expect(taken.length).toBe(name === "pagerduty" ? Math.max(1, notification.reports.length) : 1);
    }
  });

  test("the weekly report, unless it would wake somebody up", async () => {
    const { receiver, taken } = await sampled(name);
    const delivery = await deliver(receiver, { ...notificationOf(), letter: { ...letter, isWeekly: true } });
    expect([delivery === NOTHING_SENT, taken.length]).toEqual(name === "pagerduty" ? [true, 0] : [false, 1]);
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
])("%s gets the urgency: critical, its end, a warning", async (name, ...expected) => {
  const { receiver, taken } = await sampled(name);
  for (const notification of [fired, notificationOf(ended), notificationOf({ severity: "warning" })]) {
    await deliver(receiver, notification);
  }
  expect(taken).toMatchObject(expected);
});
