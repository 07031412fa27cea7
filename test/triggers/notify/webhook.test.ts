import { createHmac } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { serializeNotification } from "../../../triggers/notify/json.js";
import { respondWith, startHttpServer } from "../../support/http-server.js";
import { waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { AT, createNotification, createTestReceiver, deliver, ended, fired, SITE } from "./notifications.js";

const folder = mkdtempSync(join(tmpdir(), "grate-webhook-"));
afterAll(() => rmSync(folder, { recursive: true }));

function writeSecret(name: string, text: string): { file: string } {
  const file = join(folder, name);
  writeFileSync(file, text);
  return { file };
}

test("sends all documented fields", async () => {
  const server = await startHttpServer();
  const hook = createTestReceiver({ type: "webhook", url: `${server.url}/in?team=ops` });
  expect(await deliver(hook)).toEqual({ delivered: [server.host], rejected: [], deferred: [] });
  const [request] = server.received;
  expect(request).toMatchObject({
    method: "POST",
    path: "/in?team=ops",
    headers: { "content-type": "application/json", "webhook-id": fired.id },
  });
  expect(request?.headers).not.toHaveProperty("webhook-signature");
  expect(JSON.parse(request?.body ?? "")).toEqual({
    version: 1,
    id: fired.id,
    thread: fired.thread,
    receiver: "ops",
    created: "2026-11-21T20:02:00.000Z",
    subject: "[grate] FIRING critical: cpu-too-hot on node3 (khab)",
    text: expect.stringContaining("cpu-too-hot is firing on node3"),
    summary: "cpu-too-hot is firing on node3 in cluster khab: 85 °C.",
    weekly: false,
    incidents: [
      {
        kind: "firing",
        incident: "1f-9a3b",
        trigger: "cpu-too-hot",
        severity: "critical",
        condition: "cpu_temp > 70",
        forSeconds: 60,
        cluster: "khab",
        hosts: ["node3"],
        place: "node3",
        since: "2026-11-21T20:01:30.500Z",
        count: 1,
        total: 1,
        alerts: [
          {
            labels: { cluster: "khab", host: "node3" },
            value: "cpu_temp = 85 Celsius",
            since: "2026-11-21T20:00:00.000Z",
            fired: "2026-11-21T20:01:30.500Z",
          },
        ],
        problems: [],
        notes: [],
        idle: [],
        link: `https://monitor.example/host/khab/node3?from=${AT / 1_000 - 3_600}&to=${AT / 1_000 + 3_600}`,
        links: [],
      },
    ],
  });
});

test("includes how an alert ended", () => {
  const [incident] = JSON.parse(serializeNotification(createNotification(ended), SITE)).incidents;
  expect(incident.alerts[0]).toMatchObject({ ended: "2026-11-21T20:06:40.000Z", ending: "resolved" });
});

test("sends a verifiable signature, and reads header values from files", async () => {
  const server = await startHttpServer();
  const key = Buffer.alloc(32, 7);
  const hook = createTestReceiver(
    {
      type: "webhook",
      url: server.url,
      secret: writeSecret("key", `${key.toString("base64")}\n`),
      headers: { Authorization: writeSecret("token", "Bearer abc\n"), "X-Team": "ops" },
    },
    { clock: new VirtualClock(AT) },
  );
  await deliver(hook);
  const [{ headers, body }] = server.received as [(typeof server.received)[0]];
  expect(headers).toMatchObject({ authorization: "Bearer abc", "x-team": "ops", "webhook-timestamp": `${AT / 1_000}` });
  const signed = createHmac("sha256", key)
    .update(`${fired.id}.${AT / 1_000}.${body}`)
    .digest("base64");
  expect(headers["webhook-signature"]).toBe(`v1,${signed}`);
});

describe("server responses", () => {
  test.each([
    [204, "delivered"],
    [400, "rejected"],
    [401, "deferred"],
    [404, "deferred"],
    [408, "deferred"],
    [429, "deferred"],
    [500, "deferred"],
    [503, "deferred"],
  ] as const)("treats status %i as %s", async (status, list) => {
    const server = await startHttpServer(respondWith(status, status === 204 ? "" : "says\n the test"));
    const delivery = await deliver(createTestReceiver({ type: "webhook", url: server.url }));
    const reason = `server returned HTTP ${status}: says the test`;
    expect(delivery[list]).toEqual([list === "delivered" ? server.host : { recipient: server.host, reason }]);
  });

  test.each([
    [500, true],
    [503, undefined],
  ])("retries after status %i (delays only this notification: %s)", async (status, isNotificationRejected) => {
    const server = await startHttpServer(respondWith(status));
    const delivery = await deliver(createTestReceiver({ type: "webhook", url: server.url }));
    expect(delivery.isNotificationRejected).toBe(isNotificationRejected);
  });

  test.each([
    ["30", 30_000],
    ["999999", 3_600_000],
    ["soon", undefined],
  ])("interprets Retry-After: %s", async (after, retryAfterMs) => {
    const server = await startHttpServer(respondWith(429, "", { "retry-after": after }));
    const { deferred } = await deliver(createTestReceiver({ type: "webhook", url: server.url }));
    expect(deferred[0]?.retryAfterMs).toBe(retryAfterMs);
  });

  test("does not follow redirects, so that headers are never sent to another URL", async () => {
    const other = await startHttpServer();
    const server = await startHttpServer(respondWith(302, "", { location: other.url }));
    const { deferred } = await deliver(createTestReceiver({ type: "webhook", url: server.url }));
    expect(deferred[0]?.reason).toBe(`server returned HTTP 302: redirected to ${other.url}`);
    expect(other.received).toEqual([]);
  });

  test("times out after 15 s with a temporary error if there is no response", async () => {
    const server = await startHttpServer(() => {});
    const clock = new VirtualClock();
    const delivery = deliver(createTestReceiver({ type: "webhook", url: server.url }, { clock }));
    await waitUntil(() => server.received.length === 1);
    await clock.advance(15_000);
    expect((await delivery).deferred[0]?.reason).toBe(`${server.host}: no response within 15 s`);
    expect(clock.pendingTimers).toBe(0);
  });

  test("handles an endless or truncated response", async () => {
    const endless = await startHttpServer((response) => {
      const writeMore = () => response.destroyed || response.write("x".repeat(65_536), writeMore);
      writeMore();
    });
    const half = await startHttpServer((response) => {
      response.writeHead(200, { "content-length": "100" }).write("x", () => response.destroy());
    });
    for (const { url, host } of [endless, half]) {
      expect((await deliver(createTestReceiver({ type: "webhook", url }))).delivered).toEqual([host]);
    }
  });
});

test.each<[string, object, string]>([
  ["an unreachable server", { url: "http://127.0.0.1:1" }, "127.0.0.1:1: connect ECONNREFUSED"],
  [
    "a missing file",
    { headers: { Authorization: { file: "/nowhere" } } },
    "cannot read the header Authorization: ENOENT",
  ],
  [
    "an invalid key",
    { secret: { file: "/proc/sys/kernel/ostype" } },
    "cannot sign the request: the secret must have the format",
  ],
])("treats %s as a temporary error", async (_what, more, reason) => {
  const { deferred } = await deliver(createTestReceiver({ type: "webhook", url: "http://127.0.0.1:1", ...more }));
  expect(deferred[0]?.reason).toContain(reason);
});

test.each<[object, string]>([
  [{ url: "ftp://x" }, 'expected a URL such as "https://example.org/hook"'],
  [{ url: "http://user:pw@x" }, 'without a user name or password (use "headers" for those)'],
  [{ url: "http://x", headers: { Host: "y" } }, "this header is set by Grate"],
  [{ url: "http://x", secret: "plain" }, 'expected a secret as { file: "/path" } or { env: "NAME" }'],
])("rejects the configuration %j", (config, message) => {
  expect(() => createTestReceiver({ type: "webhook", ...config })).toThrow(message.replaceAll('"', '\\"'));
});
