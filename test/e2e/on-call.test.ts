/**
 * Tests escalation to the next person when the person on call does not respond. Uses real programs and real emails,
 * with a collector crash in between.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { type MailSink, startMailSink } from "../support/rig/mail-sink.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { buildCalendar } from "../triggers/duty/calendars.js";

const SMTP_PORT = 2525;
const formatEmailReceiver = (name: string) =>
  `{ type: email, smtp: "smtp://127.0.0.1:${SMTP_PORT}", from: grate@khab.example, to: [${name}@khab.example] }`;

describeWithPeers("on call", ["ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-on-call-"));
  const calendar = join(folder, "oncall.ics");
  const options = ["-c", join(folder, "grate.yaml"), "--state", join(folder, "state")];
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let sink: MailSink;
  let collector: RunningProcess;
  const start = () => startGrate(["collector", ...options], { namespace: machine.namespace });
  /** Summarizes each email in the form "eva ESCALATED". */
  const listMails = () =>
    sink.mails().map(({ to, text }) => `${to[0]?.split("@")[0]} ${/^Subject: \[grate\] (\w+)/m.exec(text)?.[1]}`);

  beforeAll(() => {
    machine = makeEmptyNamespace();
    sink = startMailSink(machine.namespace, SMTP_PORT);
    writeFileSync(calendar, buildCalendar("eva 20200101T000000Z 20990101T000000Z"));
    writeConfig(
      folder,
      `
sources: [{ name: self, type: sensor, cluster: khab }]
receivers:
  eva: ${formatEmailReceiver("eva")}
  tom: ${formatEmailReceiver("tom")}
  second: ${formatEmailReceiver("second")}
  night: { type: duty, calendar: ${calendar} }
notifications: { group-wait: 1s }
routes: [{ notify: [night], escalate: [{ after: 1m, notify: [second] }] }]
triggers: [{ name: always, when: load_one >= 0, severity: critical }]
`,
    );
    collector = start();
  });

  afterAll(async () => {
    await collector?.stop();
    await sink?.stop();
    machine?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("the person on call gets the email", async () => {
    await eventually("the first mail", () => expect(listMails()).toEqual(["eva FIRING"]));
    const { stdout } = await runGrate(["duty", ...options], { namespace: machine.namespace });
    expect(stdout).toMatch(/^night +eva +now/m);
  });

  test("escalates to the next person after a minute despite a crash, and notifies the first person", async () => {
    await collector.stop("SIGKILL");
    collector = start();
    await eventually("two more mails", () => expect(listMails()).toHaveLength(3));
    expect(listMails().sort()).toEqual(["eva ESCALATED", "eva FIRING", "second ESCALATED"]);
  });
});
