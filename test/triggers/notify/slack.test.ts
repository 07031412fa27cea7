import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { buildSlackMessage } from "../../../triggers/notify/slack/receiver.js";
import type { Notification } from "../../../triggers/state/incident.js";
import { startHttpServer } from "../../support/http-server.js";
import {
  AT,
  createNotification,
  createTestReceiver,
  deliver,
  ended,
  fired,
  HOSTILE,
  item,
  SITE,
} from "./notifications.js";

interface Attachment {
  readonly color: string;
  readonly title: string;
  readonly text: string;
  readonly fields: readonly { readonly title: string; readonly value: string }[];
}

const renderMessage = (notification: Notification) =>
  buildSlackMessage(notification, SITE) as { text?: string; attachments: [Attachment, ...Attachment[]] };

test("formats a problem on one host", async () => {
  const server = await startHttpServer();
  expect(await deliver(createTestReceiver({ type: "slack", url: `${server.url}/services/T/B/x` }))).toMatchObject({
    delivered: ["channel"],
  });
  expect(JSON.parse(server.received[0]?.body ?? "")).toEqual({
    text: "",
    attachments: [
      {
        color: "#b3261e",
        fallback: "FIRING critical: cpu-too-hot on node3 (khab)",
        title: "FIRING critical: cpu-too-hot on node3 (khab)",
        title_link: `https://monitor.example/host/khab/node3?from=${AT / 1_000 - 3_600}&to=${AT / 1_000 + 3_600}`,
        text: [
          "cpu-too-hot is firing on node3 in cluster khab: 85 °C.",
          'Stop reminders: `grate ack 1f-9a3b:1 --note "..."` or https://monitor.example/alerts?id=1f-9a3b&amp;do=ack',
          'Silence for 2 hours: `grate silence node3 --trigger cpu-too-hot --for 2h --why "..."` or https://monitor.example/alerts?id=1f-9a3b&amp;do=silence',
        ].join("\n"),
        fields: [
          { title: "Since", value: "2026-11-21 21:00:00 CET, fired 1m 30s later", short: false },
          { title: "Condition", value: "cpu_temp over 70 °C for 1m", short: true },
        ],
        mrkdwn_in: ["text", "fields"],
      },
    ],
  });
});

test("shows a recovery in green", () => {
  expect(renderMessage(createNotification(ended)).attachments[0]).toMatchObject({
    color: "#1f7a46",
    text: "cpu-too-hot has cleared on node3 in cluster khab.",
  });
});

test("formats many incidents, and many alerts in one incident", () => {
  const items = Array.from({ length: 30 }, (_, i) => ({ ...item, labels: { host: `n${i}` } }));
  const { text, attachments } = renderMessage(createNotification({ count: 30, items }, ...Array(24).fill({})));
  expect(text).toBe("FIRING critical: cpu-too-hot on node3 (khab), and 24 more\n5 more incidents are not shown here.");
  expect(attachments.length).toBe(20);
  expect(attachments[0].text).toContain("85 °C on n[0-29], first at 21:00.\n");
});

test("untrusted names cannot create links or mentions", () => {
  const labels = { cluster: HOSTILE, host: HOSTILE };
  const text = JSON.stringify(
    renderMessage(createNotification({ cluster: HOSTILE, place: "x", items: [{ ...item, labels }] })),
  );
  expect(text).not.toMatch(/@\w|\]\(|<b>/);
});

test("formats a preformatted message without attachments", () => {
  const letter = { subject: "The week", body: "Nothing <b>happened.\n" };
  expect(buildSlackMessage({ ...fired, letter }, SITE)).toEqual({
    text: "*The week*\nNothing &lt;b&gt;happened.\n",
    attachments: [],
  });
});

test("reads a secret URL from a file or an environment variable", async () => {
  const server = await startHttpServer();
  const folder = mkdtempSync(join(tmpdir(), "grate-slack-"));
  const file = join(folder, "url");
  writeFileSync(file, `${server.url}/a\n`);
  vi.stubEnv("SLACK_URL", `${server.url}/b`);
  for (const url of [{ file }, { env: "SLACK_URL" }]) await deliver(createTestReceiver({ type: "slack", url }));
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
  expect(server.received.map(({ path }) => path)).toEqual(["/a", "/b"]);
  const { deferred } = await deliver(createTestReceiver({ type: "slack", url: { env: "SLACK_URL" } }));
  expect(deferred[0]?.reason).toBe("cannot read the webhook URL: the environment variable SLACK_URL is not set");
});
