/** Tests `grate notify-test` against local test servers. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SMTPServer } from "smtp-server";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { respondWith, startHttpServer } from "../../../support/http-server.js";
import { grate } from "../../in-process.js";

const folder = mkdtempSync(join(tmpdir(), "grate-notify-test-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a configuration with a single receiver, ops, and returns its path. */
function writeConfig(ops: object): string {
  const file = join(folder, "grate.yaml");
  writeFileSync(file, JSON.stringify({ receivers: { ops } }));
  return file;
}

test("succeeds if the webhook accepts the notification", async () => {
  const server = await startHttpServer();
  const file = writeConfig({ type: "webhook", url: server.url });
  const { code, stdout, stderr } = await grate(["notify-test", "ops", "-c", file]);
  expect([code, stderr]).toEqual([0, ""]);
  const steps = stdout.split("\n").map((line) => line.replace(/^ *\d+ ms {2}/, ""));
  expect(steps).toEqual([
    `sending a test notification to ops (webhook): ${server.host}`,
    `connected to 127.0.0.1 port ${server.host.split(":")[1]}`,
    "received 200 OK",
    `${server.host}: accepted`,
    "",
  ]);
  expect(JSON.parse(server.received[0]?.body ?? "")).toMatchObject({
    subject: "[grate] Test notification for receiver ops",
  });
});

test("fails if the webhook rejects the notification", async () => {
  const server = await startHttpServer(respondWith(403, "no \u001b[2J"));
  const { code, stdout } = await grate(["notify-test", "ops", "-c", writeConfig({ type: "webhook", url: server.url })]);
  expect(code).toBe(1);
  expect(stdout).toContain(`${server.host}: failed, the collector would retry: server returned HTTP 403: no ?[2J`);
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
  const password = join(folder, "password");
  writeFileSync(password, "open sesame");
  const file = writeConfig({
    type: "email",
    smtp: `smtp://127.0.0.1:${(server.server.address() as AddressInfo).port}`,
    from: "grate@khab.example",
    to: ["root@khab.example", "gone@khab.example"],
    user: "grate",
    password: { file: password },
    tls: "never",
  });
  const { code, stdout, stderr } = await grate(["notify-test", "ops", "--config", file]);
  expect([code, stderr]).toEqual([1, ""]);
  for (const step of [
    "Connection established to 127.0.0.1",
    "> EHLO ",
    'User "grate" authenticated',
    "> RCPT TO:<gone@khab.example>",
    "< 550 no such user",
    "root@khab.example: accepted",
    "gone@khab.example: rejected: ",
  ]) {
    expect(stdout).toContain(`ms  ${step}`);
  }
  for (const secret of ["open sesame", Buffer.from("open sesame").toString("base64")]) {
    expect(stdout).not.toContain(secret);
  }
  expect(stdout).not.toContain(Buffer.from("\0grate\0open sesame").toString("base64"));
});

test("rejects an unknown receiver", async () => {
  const file = writeConfig({ type: "webhook", url: "http://127.0.0.1:1" });
  expect(await grate(["notify-test", "opps", "-c", file])).toEqual({
    code: 2,
    stdout: "",
    stderr: `grate: notify-test: there is no receiver opps in ${file}, expected one of: ops\n`,
  });
});
