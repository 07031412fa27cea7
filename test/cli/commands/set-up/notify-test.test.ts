/** Tests `grate notify-test` with a collector and local test servers. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SMTPServer } from "smtp-server";
import { expect, onTestFinished, test } from "vitest";
import { startCollector } from "../../../../app/collector/collector.js";
import { loadCollectorConfiguration } from "../../../../app/config/configuration.js";
import { systemClock } from "../../../../core/base/clock.js";
import { silentLogger } from "../../../../core/base/log.js";
import { BASE_SETTINGS } from "../../../app/collector/emulated-site.js";
import { respondWith, startHttpServer } from "../../../support/http-server.js";
import { MemoryArchive } from "../../../support/memory-archive.js";
import { grate } from "../../in-process.js";

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "grate-notify-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Starts a collector with the receiver ops and any others. It is stopped when the test ends. */
async function startSite(ops: object, others: object = {}) {
  const stateDir = makeFolder();
  const file = join(stateDir, "grate.yaml");
  writeFileSync(file, JSON.stringify({ ...BASE_SETTINGS, receivers: { ops, ...others } }));
  const loaded = loadCollectorConfiguration(file);
  const storage = {
    archive: new MemoryArchive(),
    health: () => [],
    close: async () => {},
    events: { append: async () => {}, read: async () => [] },
  };
  const options = { config: loaded.config, loaded, file, stateDir, storage, clock: systemClock, logger: silentLogger };
  const collector = await startCollector(options);
  onTestFinished(() => collector.stop());
  return { collector, stateDir, notify: (...args: string[]) => grate(["notify-test", ...args, "--state", stateDir]) };
}

test("succeeds if the webhook accepts the notification", async () => {
  const server = await startHttpServer();
  const { notify, stateDir } = await startSite({ type: "webhook", url: server.url });
  const { code, stdout, stderr } = await notify("ops");
  expect([code, stderr]).toEqual([0, ""]);
  const steps = stdout.split("\n").map((line) => line.replace(/^ *\d+ ms {2}/, ""));
  expect(steps).toEqual([
    `the collector is sending a test notification to ops: ${server.host}`,
    `connected to 127.0.0.1 port ${server.host.split(":")[1]}`,
    "received 200 OK",
    `${server.host}: accepted`,
    "",
  ]);
  expect(JSON.parse(server.received[0]?.body ?? "")).toMatchObject({
    subject: "[grate] Test notification for receiver ops",
  });
  expect((await grate(["audit", "--state", stateDir])).stdout).toContain("notify-test");
});

test("fails if the webhook rejects the notification", async () => {
  const server = await startHttpServer(respondWith(403, "no \u001b[2J"));
  const { code, stdout } = await (await startSite({ type: "webhook", url: server.url })).notify("ops");
  expect(code).toBe(1);
  expect(stdout.replaceAll(/\s+/g, " ")).toContain(
    `${server.host}: failed, a real notification would be retried: server returned HTTP 403: no ?[2J`,
  );
});

test("a failed test is shown by grate status until a delivery succeeds", async () => {
  let status = 403;
  const server = await startHttpServer((response) => respondWith(status, "")(response));
  const { notify, stateDir } = await startSite({ type: "webhook", url: server.url });
  const readStatus = async () => (await grate(["status", "--state", stateDir])).stdout;
  expect(await readStatus()).toMatch(/^ops +untested/m);
  await notify("ops");
  expect(await readStatus()).toContain("receiver ops: the last test failed: server returned HTTP 403");
  status = 200;
  await notify("ops");
  expect(await readStatus()).toMatch(/^ops +ok/m);
});

test("shows the SMTP dialogue without the password, and the result for each recipient", async () => {
  const server = new SMTPServer({
    allowInsecureAuth: true,
    disabledCommands: ["STARTTLS"],
    onAuth: ({ username }, _session, done) => done(null, { user: username }),
    onRcptTo: ({ address }, _session, done) =>
      done(address.startsWith("gone") ? Object.assign(new Error("no such user"), { responseCode: 550 }) : null),
    onData: (stream, _session, done) => void stream.resume().on("end", () => done()),
  });
  server.on("error", () => {});
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => server.close());
  const password = join(makeFolder(), "password");
  writeFileSync(password, "open sesame");
  const { notify } = await startSite({
    type: "email",
    smtp: `smtp://127.0.0.1:${(server.server.address() as AddressInfo).port}`,
    from: "grate@khab.example",
    to: ["root@khab.example", "gone@khab.example"],
    user: "grate",
    password: { file: password },
    tls: "never",
  });
  const { code, stdout, stderr } = await notify("ops");
  expect([code, stderr]).toEqual([1, ""]);
  for (const step of [
    "Connection established to 127.0.0.1",
    "> EHLO ",
    'User "grate" authenticated',
    "> RCPT TO:<gone@khab.example>",
    "< 550 no such user",
  ]) {
    expect(stdout).toContain(`ms  ${step}`);
  }
  expect(stdout).toMatch(/^root@khab.example: accepted\ngone@khab.example: rejected: /m);
  for (const secret of ["open sesame", Buffer.from("open sesame").toString("base64")]) {
    expect(stdout).not.toContain(secret);
  }
  expect(stdout).not.toContain(Buffer.from("\0grate\0open sesame").toString("base64"));
});

const UNREACHABLE = { type: "webhook", url: "http://127.0.0.1:1" };

test("rejects an unknown receiver", async () => {
  const { code, stdout, stderr } = await (await startSite(UNREACHABLE)).notify("opps");
  expect([code, stdout]).toEqual([2, ""]);
  expect(stderr).toMatch(/the running collector has no receiver opps,\s+expected\s+one\s+of:\s+ops/);
});

test("reaches whoever a roster would notify now, and says that the others were not tested", async () => {
  const server = await startHttpServer();
  const night = { type: "duty", calendar: join(makeFolder(), "missing.ics"), fallback: "eva" };
  const { notify } = await startSite(UNREACHABLE, { eva: { type: "webhook", url: server.url }, night });
  const { code, stdout } = await notify("night", "--json");
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    results: [{ receiver: "eva", recipient: server.host, outcome: "accepted" }],
    caveats: expect.arrayContaining([expect.stringContaining("only those on duty now were tested")]),
  });
});

test("sends nothing without a running collector", async () => {
  const server = await startHttpServer();
  const { notify, collector } = await startSite({ type: "webhook", url: server.url });
  await collector.stop();
  expect(await notify("ops")).toMatchObject({ code: 1, stdout: "" });
  expect(server.received).toEqual([]);
});
