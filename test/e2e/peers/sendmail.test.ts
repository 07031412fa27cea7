/** Uses msmtp as the machine's sendmail, which forwards emails to a server in the test. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { findProgram } from "../../setup/peers.mjs";
import { decodeQuotedPrintable, MailServer, stopMailServers } from "../../triggers/notify/mail-server.js";
import { createTestReceiver, fired } from "../../triggers/notify/notifications.js";

const folder = mkdtempSync(join(tmpdir(), "grate-sendmail-"));
afterEach(async () => {
  await stopMailServers();
  rmSync(folder, { recursive: true });
});

const msmtp = findProgram("msmtp");

test.skipIf(msmtp === undefined)("sends an email only to recipients who have not received it yet", async () => {
  const server = await new MailServer().start();
  const config = join(folder, "msmtprc");
  writeFileSync(config, `account default\nhost 127.0.0.1\nport ${server.port}\n`, { mode: 0o600 });
  const receiver = createTestReceiver({
    type: "sendmail",
    from: "grate@khab.example",
    to: ["root@khab.example", "night@khab.example"],
    run: [msmtp, "-C", config],
  });
  const deliver = () => receiver.deliver(fired, ["night@khab.example"], new AbortController().signal);
  expect(await deliver()).toEqual({ delivered: ["night@khab.example"], rejected: [], deferred: [] });
  const [mail] = server.mails;
  expect(mail).toMatchObject({ from: "grate@khab.example", to: ["night@khab.example"] });
  expect(mail?.text).toContain("To: root@khab.example, night@khab.example\r\n");
  expect(decodeQuotedPrintable(mail?.text ?? "")).toContain("in cluster khab: 85 =C2=B0C.\r\n");
  await stopMailServers();
  expect((await deliver()).deferred[0]?.reason).toMatch(/msmtp exited with code \d+ after /);
});
