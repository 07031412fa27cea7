/** Tests two hosts that go silent at the same time: gmond has died on one, and the other has lost its network. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmond, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { type MailSink, startMailSink } from "../support/rig/mail-sink.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";

const SMTP_PORT = 2525;
/**
 * TMAX for the hosts. They are probed after twice this interval and are considered silent after four times this
 * interval.
 */
const TMAX_S = 5;

const CONFIG = `
sources: [{ name: poll, type: ganglia-xml, address: "10.77.0.11:8649", every: 2s }]
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:${SMTP_PORT}", from: grate@rig.example, to: [root@rig.example] }
notifications: { group-wait: 1s }
triggers: [{ name: host-down, for: 3s }, { name: not-measuring, for: 3s }]
`;

describeWithPeers("silent hosts", ["gmond", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-silent-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let sink: MailSink;

  const runCli = async (...args: string[]) =>
    (await runGrate([...args, "-c", join(folder, "grate.yaml")], { namespace: rig.bridge })).stdout;
  const findMail = (trigger: string) => sink.mails().find(({ text }) => text.includes(`: ${trigger} on`))?.text ?? "";

  beforeAll(async () => {
    rig = makeRig(3);
    const gmonds = await startGmondGroup(rig, rig.hosts, writeGmondConfig(folder, "rig", TMAX_S));
    sink = startMailSink(rig.bridge, SMTP_PORT);
    running.push(...gmonds, sink);
    writeConfig(folder, CONFIG);
    running.push(
      startGrate(["collector", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")], {
        namespace: rig.bridge,
      }),
    );
    await eventually("three hosts", async () => expect(await runCli("hosts")).toContain("3 of 3 hosts up"), 1_000);
    await gmonds[1]?.stop("SIGKILL");
    spawnSync("ip", ["-n", rig.hosts[2]?.namespace ?? "", "link", "set", "eth0", "down"]);
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("raises different alerts for a dead gmond and a lost network", async () => {
    await eventually("two mails", () => {
      expect(findMail("not-measuring")).toContain("10.77.0.12");
      expect(findMail("host-down")).toContain("10.77.0.13");
    });
    expect(findMail("not-measuring")).toContain("The host is running but is not sending data");
  });

  test("distinguishes a dead gmond from a lost network on the command line", async () => {
    expect(await runCli("hosts")).toContain("rig: 2 of 3 hosts up, down: 10.77.0.13, not measuring: 10.77.0.12");
    const runExplain = (host: string) => runCli("explain", host, "--state", join(folder, "state"));
    expect(await runExplain("10.77.0.12")).toContain("up, but not measuring: it responds, but has sent no data for");
    expect(await runExplain("10.77.0.13")).toContain("down, silent for");
  });

  test("marks both hosts as up as soon as they report again", async () => {
    running.push(startGmond(rig.hosts[1]?.namespace ?? "", join(folder, "gmond.conf")));
    await eventually("two hosts up", async () => expect(await runCli("hosts", "10.77.0.12")).toMatch(/12 +up/), 1_000);
  });
});
