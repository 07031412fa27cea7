/** Sends real emails over loopback to a real SMTP server. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SMTPServerOptions } from "smtp-server";
import { afterEach, describe, expect, test, vi } from "vitest";
import type { Receiver, ReceiverContext } from "../../../triggers/notify/receiver.js";
import { Harness } from "../support/harness.js";
import { decodeQuotedPrintable, type Mail, MailServer, stopMailServers } from "./mail-server.js";
import { AT, createNotification, createTestReceiver, deliver, ended, fired, item } from "./notifications.js";

const tempDirs: string[] = [];
afterEach(async () => {
  await stopMailServers();
  for (const folder of tempDirs.splice(0)) rmSync(folder, { recursive: true });
});

const createEmailReceiver = (port: number, overrides: object = {}, context: Partial<ReceiverContext> = {}): Receiver =>
  createTestReceiver(
    {
      type: "email",
      smtp: `smtp://127.0.0.1:${port}`,
      from: "grate@khab.example",
      to: ["root@khab.example"],
      ...overrides,
    },
    context,
  );

/** Creates an SMTP error for the server to return in response to a command. */
const createSmtpError = (responseCode: number) =>
  Object.assign(new Error(`${responseCode} says the test`), { responseCode });

describe("an email", () => {
  test("has all the headers and content that readers and mail clients need", async () => {
    const server = await new MailServer().start();
    const delivery = await deliver(
      createEmailReceiver(server.port, { to: ["root@khab.example", "night@khab.example"] }),
    );
    expect(delivery).toEqual({ delivered: ["root@khab.example", "night@khab.example"], rejected: [], deferred: [] });
    expect(server.mails.length).toBe(1);
    const [mail] = server.mails as [Mail];
    expect(mail).toMatchObject({ from: "grate@khab.example", to: ["root@khab.example", "night@khab.example"] });
    const header = mail.text.slice(0, mail.text.indexOf("\r\n\r\n"));
    for (const line of [
      "From: grate@khab.example",
      "To: root@khab.example, night@khab.example",
      "Subject: [grate] FIRING critical: cpu-too-hot on node3 (khab)",
      "Message-ID: <1f-9a3b-firing-ops@grate.khab.example>",
      "Date: Sat, 21 Nov 2026 20:02:00 +0000",
      "Auto-Submitted: auto-generated",
      "X-Grate-Notification: 1f-9a3b-firing-ops",
    ]) {
      expect(header.split("\r\n")).toContain(line);
    }
    expect(header).not.toContain("References");
    for (const fragment of [
      "in cluster khab: 85 =C2=B0C.",
      "cpu_temp over 70 =C2=B0C",
      "Since:     2026-11-21 21:00:00 CET",
    ]) {
      expect(decodeQuotedPrintable(mail.text)).toContain(fragment);
    }
  });

  test("has the same content in its text and HTML parts, and includes a chart", async () => {
    const server = await new MailServer().start();
    const samples = { timesMs: Float64Array.of(AT, AT + 60_000), values: Float64Array.of(60, 85), holdMs: 80_000 };
    const ops = createEmailReceiver(server.port, {}, { recent: async () => samples });
    await deliver(ops);
    const { text } = server.mails[0] as Mail;
    expect(text.match(/^Content-Type: [a-z]+\/[a-z]+/gm)).toEqual([
      "Content-Type: multipart/alternative",
      "Content-Type: text/plain",
      "Content-Type: multipart/related",
      "Content-Type: text/html",
      "Content-Type: image/png",
    ]);
    expect(text).toContain("Content-ID: <1f-9a3b@grate>\r\n");
    expect(decodeQuotedPrintable(text)).toContain('<img src="cid:1f-9a3b@grate" alt="Chart of cpu_temp, limit 70"');
  });

  test("keeps its ID when resent, and shares a thread with the recovery email", async () => {
    const server = await new MailServer().start();
    const ops = createEmailReceiver(server.port);
    await deliver(ops);
    await deliver(ops);
    await deliver(ops, { ...createNotification(ended), id: "1f-9a3b-ended-ops" });
    const ids = server.mails.map(({ text }) => /^Message-ID: (.*)$/m.exec(text)?.[1]?.trim());
    expect(ids).toEqual([
      "<1f-9a3b-firing-ops@grate.khab.example>",
      "<1f-9a3b-firing-ops@grate.khab.example>",
      "<1f-9a3b-ended-ops@grate.khab.example>",
    ]);
    expect(server.mails[2]?.text).toContain("References: <1f-9a3b-firing-ops@grate.khab.example>");
  });

  test("is safe from header and recipient injection through a malicious name", async () => {
    const server = await new MailServer().start();
    const host = "x\r\nBcc: evil@example.org\r\n\r\n.\r\nMAIL FROM:<evil@example.org>";
    const labels = { cluster: host, host };
    await deliver(
      createEmailReceiver(server.port),
      createNotification({ cluster: host, items: [{ ...item, labels }] }),
    );
    expect(server.mails.length).toBe(1);
    expect(server.mails[0]?.to).toEqual(["root@khab.example"]);
    expect(server.mails[0]?.text).not.toMatch(/^Bcc:/m);
  });

  test("can contain non-Latin names and long lists", async () => {
    const server = await new MailServer().start();
    const items = Array.from({ length: 1_000 }, (_, i) => ({ ...item, labels: { host: `узел${i}` } }));
    await deliver(createEmailReceiver(server.port), createNotification({ cluster: "кластер", items }));
    const lines = (server.mails[0]?.text ?? "").split("\r\n");
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(998);
    expect(lines.join("\n")).toMatch(/^Subject: =\?UTF-8\?/m);
  });
});

describe("server responses", () => {
  test.each([
    ["to the sender", 550, { onMailFrom: (_address, _session, done) => done(createSmtpError(550)) }],
    ["to the recipient", 554, { onRcptTo: (_address, _session, done) => done(createSmtpError(554)) }],
    [
      "to the data",
      552,
      { onData: (stream, _session, done) => void stream.resume().on("end", () => done(createSmtpError(552))) },
    ],
    ["to the connection", 554, { onConnect: (_session, done) => done(createSmtpError(554)) }],
  ] satisfies [string, number, SMTPServerOptions][])(
    "treats a 5xx response %s as a connection error and retries if no recipient got the email",
    async (_what, code, options) => {
      const server = await new MailServer(options).start();
      const to = ["root@khab.example", "night@khab.example"];
      const { delivered, rejected, deferred } = await deliver(createEmailReceiver(server.port, { to }));
      expect([delivered, rejected]).toEqual([[], []]);
      expect(deferred).toEqual(to.map((recipient) => ({ recipient, reason: expect.stringContaining(String(code)) })));
    },
  );

  test.each([
    ["to the sender", { onMailFrom: (_address, _session, done) => done(createSmtpError(451)) }],
    ["to the recipient", { onRcptTo: (_address, _session, done) => done(createSmtpError(450)) }],
    [
      "to the data",
      { onData: (stream, _session, done) => void stream.resume().on("end", () => done(createSmtpError(452))) },
    ],
    ["to the connection", { onConnect: (_session, done) => done(createSmtpError(421)) }],
  ] satisfies [string, SMTPServerOptions][])(
    "treats a 4xx response %s as a temporary error",
    async (_what, options) => {
      const server = await new MailServer(options).start();
      const { delivered, rejected, deferred } = await deliver(createEmailReceiver(server.port));
      expect([delivered, rejected]).toEqual([[], []]);
      expect(deferred).toEqual([{ recipient: "root@khab.example", reason: expect.stringMatching(/4\d\d/) }]);
    },
  );

  test("tracks the outcome separately for each recipient", async () => {
    const server = await new MailServer({
      onRcptTo: ({ address }, _session, done) =>
        done(
          address.startsWith("gone") ? createSmtpError(550) : address.startsWith("grey") ? createSmtpError(451) : null,
        ),
    }).start();
    const to = ["root@khab.example", "gone@khab.example", "grey@khab.example"];
    const delivery = await deliver(createEmailReceiver(server.port, { to }));
    expect(delivery).toEqual({
      delivered: ["root@khab.example"],
      rejected: [{ recipient: "gone@khab.example", reason: expect.stringContaining("550") }],
      deferred: [{ recipient: "grey@khab.example", reason: expect.stringContaining("451") }],
    });
    expect(server.mails[0]?.to).toEqual(["root@khab.example"]);
    const none = await deliver(createEmailReceiver(server.port, { to: to.slice(1) }));
    expect([none.rejected.length, none.deferred.length]).toEqual([0, 2]);
  });

  test("distinguishes a rejected email from a rejected connection", async () => {
    const onData: SMTPServerOptions["onData"] = (stream, _session, done) =>
      void stream.resume().on("end", () => done(createSmtpError(554)));
    const server = await new MailServer({ onData }).start();
    expect((await deliver(createEmailReceiver(server.port))).isNotificationRejected).toBe(true);
    const onRcptTo: SMTPServerOptions["onRcptTo"] = (_address, _session, done) => done(createSmtpError(554));
    const other = await new MailServer({ onRcptTo }).start();
    expect((await deliver(createEmailReceiver(other.port))).isNotificationRejected).toBe(false);
  });

  test("uses the configured EHLO name", async () => {
    const names: string[] = [];
    const server = await new MailServer({
      onMailFrom: (_address, session, done) => {
        names.push(String(session.hostNameAppearsAs));
        done();
      },
    }).start();
    await deliver(createEmailReceiver(server.port, { helo: "monitor.khab.example" }));
    expect(names).toEqual(["monitor.khab.example"]);
  });

  test("treats an unreachable server as a temporary error", async () => {
    const server = await new MailServer().start();
    await stopMailServers();
    const { deferred } = await deliver(createEmailReceiver(server.port));
    expect(deferred).toEqual([{ recipient: "root@khab.example", reason: expect.stringContaining("ECONNREFUSED") }]);
  });

  test("times out after 15 s with a temporary error if the server accepts the connection but never responds", async () => {
    const silent = createServer().listen(0, "127.0.0.1");
    await once(silent, "listening");
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "Date"] });
    try {
      const ended = vi.fn();
      const delivery = deliver(createEmailReceiver((silent.address() as AddressInfo).port)).finally(ended);
      const [socket] = (await once(silent, "connection")) as [Socket];
      await vi.advanceTimersByTimeAsync(14_999);
      expect(ended).not.toHaveBeenCalled();
      await vi.advanceTimersByTimeAsync(1);
      expect(await delivery).toMatchObject({
        delivered: [],
        rejected: [],
        deferred: [{ recipient: "root@khab.example" }],
      });
      socket.destroy();
    } finally {
      vi.useRealTimers();
      silent.close();
    }
  });

  test("aborts a slow delivery during shutdown", async () => {
    const server = await new MailServer({ onConnect: () => {} }).start();
    const abort = new AbortController();
    const ops = createEmailReceiver(server.port);
    const delivery = ops.deliver(fired, ops.recipients, abort.signal);
    setTimeout(() => abort.abort(), 50);
    expect((await delivery).deferred).toEqual([
      { recipient: "root@khab.example", reason: expect.stringContaining("abort") },
    ]);
  });
});

describe("secrets and encryption", () => {
  const createTempDir = () => {
    const created = mkdtempSync(join(tmpdir(), "grate-mail-"));
    tempDirs.push(created);
    return created;
  };

  test("uses encryption whenever possible, even if the server cannot be verified", async () => {
    const server = await new MailServer({ disabledCommands: [] }).start();
    await deliver(createEmailReceiver(server.port));
    expect(server.mails[0]?.secure).toBe(true);
    await deliver(createEmailReceiver(server.port, { tls: "never" }));
    expect(server.mails[1]?.secure).toBe(false);
  });

  test("rejects an unverifiable certificate if verification is required", async () => {
    const server = await new MailServer({ disabledCommands: [] }).start();
    const { deferred } = await deliver(createEmailReceiver(server.port, { tls: "verified" }));
    expect(deferred[0]?.reason).toContain("certificate");
    const plain = await new MailServer().start();
    expect((await deliver(createEmailReceiver(plain.port, { tls: "verified" }))).deferred.length).toBe(1);
    expect([server.mails, plain.mails]).toEqual([[], []]);
  });

  test("rereads the password file for each email, and treats a wrong password as a temporary error", async () => {
    const server = await new MailServer({
      authOptional: false,
      allowInsecureAuth: true,
      onAuth: ({ username, password }, _session, done) =>
        password === "right one" ? done(null, { user: username }) : done(createSmtpError(535)),
    }).start();
    const file = join(createTempDir(), "password");
    const ops = createEmailReceiver(server.port, { user: "grate", password: { file }, tls: "never" });
    expect((await deliver(ops)).deferred[0]?.reason).toContain("cannot read the mail server password");
    writeFileSync(file, "wrong one\n");
    expect((await deliver(ops)).deferred[0]?.reason).toContain("Invalid login");
    writeFileSync(file, "right one\n");
    expect((await deliver(ops)).delivered).toEqual(["root@khab.example"]);
    expect(server.mails[0]?.user).toBe("grate");
  });
});

test("delivers one problem and one recovery end to end, even though the server is initially down", async () => {
  const first = await new MailServer().start();
  await stopMailServers();
  const ops = createEmailReceiver(first.port);
  let sent: Promise<unknown> = Promise.resolve();
  const watched: Receiver = {
    recipients: ops.recipients,
    deliver: (...args) => {
      const delivery = ops.deliver(...args);
      sent = delivery;
      return delivery;
    },
  };
  const h = await Harness.started({
    triggers: [{ name: "hot", when: "x > 70", recover: "x < 65", notify: ["ops"] }],
    receivers: new Map([["ops", watched]]),
  });
  const waitUntilSettled = async () => {
    await sent;
    await h.clock.advance(0);
  };
  await h.frame(0, { node1: 90 });
  await waitUntilSettled();
  expect(h.alerting.health().receivers[0]?.message).toContain("ECONNREFUSED");
  const server = await new MailServer().start(first.port);
  await h.clock.advance(1_000);
  await waitUntilSettled();
  await h.frame(15, { node1: 70 });
  await h.frame(30, { node1: 60 });
  await waitUntilSettled();
  expect(server.mails.map(({ text }) => /^Subject: (.*)$/m.exec(text)?.[1]?.trim())).toEqual([
    "[grate] FIRING warning: hot on node1 (khab)",
    "[grate] RESOLVED warning: hot on node1 (khab)",
  ]);
  expect(h.events.filter((event) => event.startsWith("notification"))).toEqual([
    "notification-sent hot node1",
    "notification-sent hot node1",
  ]);
});
