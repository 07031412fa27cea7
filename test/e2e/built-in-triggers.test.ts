/**
 * The triggers that are active by default, with real programs: three gmonds behind a gmetad, which is the only source. They die
 * one after the other and come back, and the collector is killed in between. Each problem causes one mail, and so does its end.
 * Hosts of a dead cluster do not cause mails of their own.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { hostsOf } from "../support/rig/ganglia-document.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { gmondConfig, startGmond, startGmondGroup } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type Running, startProcess } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";

const SMTP_PORT = 2525;
const SINK = join(import.meta.dirname, "../support/rig/smtp-sink.mjs");

const TMAX_S = 3;
const FOR_S = 5;

const config = (gmetad: string) => `
sources: [{ name: site, type: ganglia-xml, address: "${gmetad}:8651", every: 1s }]
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:${SMTP_PORT}", from: grate@rig.example, to: [root@rig.example] }
notifications: { group-wait: 1s, cleared-for: 2s }
triggers:
  - { name: host-down, for: ${FOR_S}s }
  - { name: cluster-down, for: ${FOR_S}s }
  - { name: source-failing, for: ${FOR_S}s }
`;

describeWithPeers("the built-in triggers", ["gmond", "gmetad", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-built-in-"));
  const running: Running[] = [];
  let rig: Rig;
  let gmondFile: string;
  let gmonds: Running[];
  let gmetad: Running;
  let collector: Running;
  let sink: Running;

  const start = (process: Running) => {
    running.push(process);
    return process;
  };
  const place = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const startSite = () => {
    const addresses = rig.hosts.slice(0, 3).map(({ address }) => `${address}:8649`);
    return start(startGmetad(place(3).namespace, folder, { grid: "Saransk", sources: { rig: addresses.join(" ") } }));
  };
  const startCollector = () => {
    const args = ["collector", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")];
    return start(startGrate(args, { namespace: rig.bridge }));
  };
  const alerts = () => ask(rig.bridge, "127.0.0.1", 8662, "grate:2/alerts");
  /** Resolves when the next one answers. */
  const killCollector = async () => {
    await collector.end("SIGKILL");
    collector = startCollector();
    await eventually("the collector answers again", alerts);
  };
  /** Subjects of all mails, sorted. */
  const notified = () => {
    const mails = sink
      .stdout()
      .split("\n")
      .filter((line) => line.includes('"text"'));
    return mails.map((line) => subjectOf(JSON.parse(line).text)).sort();
  };
  const mailed = async (what: string, expected: readonly string[]) => {
    await eventually(what, () => expect(notified()).toEqual([...expected].sort()));
    // If the collector is killed before it has recorded the mail server's answer, it must send the mail again.
    await eventually("the collector has noted it", async () =>
      expect((await alerts()).match(/"kind":"notification-sent"/g)?.length).toBeGreaterThanOrEqual(expected.length),
    );
  };

  beforeAll(async () => {
    rig = makeRig(4);
    gmondFile = gmondConfig(folder, "rig", TMAX_S);
    gmonds = await startGmondGroup(rig, rig.hosts.slice(0, 3), gmondFile);
    running.push(...gmonds);
    gmetad = startSite();
    sink = start(startProcess(process.execPath, [SINK, String(SMTP_PORT)], { namespace: rig.bridge }));
    await eventually("three hosts in gmetad", async () =>
      expect(hostsOf(await ask(rig.bridge, place(3).address, 8651)).size).toBe(3),
    );
    writeConfig(folder, config(place(3).address));
    collector = startCollector();
    await eventually("three hosts in the collector", async () =>
      expect(hostsOf(await ask(rig.bridge, "127.0.0.1", 8661)).size).toBe(3),
    );
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.end("SIGKILL");
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  const hostDown = ["FIRING critical: host-down on 10.77.0.13 (rig)"];
  const clusterDown = [...hostDown, "FIRING critical: cluster rig silent, 3 hosts"];
  const sourceFailing = [...clusterDown, "FIRING critical: source-failing on source site"];
  const cleared = [
    "RESOLVED critical: host-down on 10.77.0.13 (rig)",
    "RESOLVED critical: cluster rig silent, 3 hosts",
    "RESOLVED critical: source-failing on source site",
  ];

  test("a host loses its network: it is down", async () => {
    spawnSync("ip", ["-n", place(2).namespace, "link", "set", "eth0", "down"]);
    await mailed("the mail of the host", hostDown);
  });

  test("the gmonds of the others die: the cluster is down, though the collector is killed before and while this is pending", async () => {
    await killCollector();
    await Promise.all(gmonds.slice(0, 2).map((gmond) => gmond.end("SIGKILL")));
    await eventually("the cluster is pending", async () =>
      expect(await alerts()).toMatch(/"trigger":"cluster-down".*"state":"pending"/),
    );
    await killCollector();
    await mailed("the mail of the cluster", clusterDown);
  });

  test("gmetad dies: the source is failing, though the collector is killed while the alert is pending", async () => {
    await gmetad.end("SIGKILL");
    await eventually("the source is pending", async () =>
      expect(await alerts()).toMatch(/"trigger":"source-failing".*"state":"pending"/),
    );
    await killCollector();
    await mailed("the mail of the source", sourceFailing);
    await killCollector();
  });

  test("all of them come back: everything clears, with one mail each", async () => {
    spawnSync("ip", ["-n", place(2).namespace, "link", "set", "eth0", "up"]);
    spawnSync("ip", ["-n", place(2).namespace, "route", "add", "224.0.0.0/4", "dev", "eth0"]);
    for (const { namespace } of rig.hosts.slice(0, 2)) start(startGmond(namespace, gmondFile));
    gmetad = startSite();
    await mailed("the mails that it has cleared", [...sourceFailing, ...cleared]);
    await killCollector();
    await eventually("the collector has evaluated again", async () => {
      const query = "grate:2/query?expr=count(up%7Bhost!%3D%22%22%7D%20%3D%3D%201)%20*%20on()%20source_up";
      expect(await ask(rig.bridge, "127.0.0.1", 8662, query)).toContain("<V>3</V>");
      expect(await alerts()).toContain('"alerts":[]');
    });
    expect(notified()).toEqual([...sourceFailing, ...cleared].sort());
  });
});

/** The subject of a mail, without the program's name. Long subjects are folded. */
function subjectOf(mail: string): string {
  const [, subject = ""] = /^Subject: \[grate\] (.*(?:\r?\n[ \t].*)*)/m.exec(mail) ?? [];
  return subject.replaceAll(/\r?\n[ \t]/g, " ").trim();
}
