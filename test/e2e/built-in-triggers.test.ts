/**
 * Tests the default triggers with real programs: three gmonds behind a gmetad, which is the only source. The programs
 * die one after another and come back, and the collector is killed in between. Each problem produces one email, as does
 * its resolution. Hosts in a dead cluster do not produce individual emails.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { startGmond, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const SMTP_PORT = 2525;
const SINK = join(import.meta.dirname, "../support/rig/smtp-sink.mjs");

const TMAX_S = 3;
const FOR_S = 5;

const createConfig = (gmetad: string) => `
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
  const running: RunningProcess[] = [];
  let rig: Rig;
  let gmondFile: string;
  let gmonds: RunningProcess[];
  let gmetad: RunningProcess;
  let collector: RunningProcess;
  let sink: RunningProcess;

  const start = (process: RunningProcess) => {
    running.push(process);
    return process;
  };
  const getRigHost = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const startSite = () => {
    const addresses = rig.hosts.slice(0, 3).map(({ address }) => `${address}:8649`);
    return start(
      startGmetad(getRigHost(3).namespace, folder, { grid: "Saransk", sources: { rig: addresses.join(" ") } }),
    );
  };
  const startCollector = () => {
    const args = ["collector", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")];
    return start(startGrate(args, { namespace: rig.bridge }));
  };
  const fetchAlerts = () => sendRequestIn(rig.bridge, "127.0.0.1", 8662, "grate:2/alerts");
  /** Kills the collector, and resolves when its replacement responds. */
  const killCollector = async () => {
    await collector.stop("SIGKILL");
    collector = startCollector();
    await eventually("the collector responds again", fetchAlerts);
  };
  /** Returns the sorted subjects of all emails. */
  const listSubjects = () => {
    const mails = sink
      .stdout()
      .split("\n")
      .filter((line) => line.includes('"text"'));
    return mails.map((line) => parseSubject(JSON.parse(line).text)).sort();
  };
  const expectMails = async (what: string, expected: readonly string[]) => {
    await eventually(what, () => expect(listSubjects()).toEqual([...expected].sort()));
    // Wait until the delivery is recorded. A collector that is killed before then would send the email again.
    await eventually("the collector has recorded it", async () =>
      expect((await fetchAlerts()).match(/"kind":"notification-sent"/g)?.length).toBeGreaterThanOrEqual(
        expected.length,
      ),
    );
  };

  beforeAll(async () => {
    rig = makeRig(4);
    gmondFile = writeGmondConfig(folder, "rig", TMAX_S);
    gmonds = await startGmondGroup(rig, rig.hosts.slice(0, 3), gmondFile);
    running.push(...gmonds);
    gmetad = startSite();
    sink = start(startProcess(process.execPath, [SINK, String(SMTP_PORT)], { namespace: rig.bridge }));
    await eventually("three hosts in gmetad", async () =>
      expect(parseGangliaHosts(await sendRequestIn(rig.bridge, getRigHost(3).address, 8651)).size).toBe(3),
    );
    writeConfig(folder, createConfig(getRigHost(3).address));
    collector = startCollector();
    await eventually("three hosts in the collector", async () =>
      expect(parseGangliaHosts(await sendRequestIn(rig.bridge, "127.0.0.1", 8661)).size).toBe(3),
    );
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop("SIGKILL");
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  const hostDown = ["FIRING critical: host-down on 10.77.0.13 (rig)"];
  const clusterDown = [...hostDown, "FIRING critical: cluster rig silent, 3 of 3 hosts"];
  const sourceFailing = [...clusterDown, "FIRING critical: source-failing on source site"];
  const cleared = [
    "RESOLVED critical: host-down on 10.77.0.13 (rig)",
    "RESOLVED critical: cluster rig silent, 3 of 3 hosts",
    "RESOLVED critical: source-failing on source site",
  ];

  test("reports a host as down when it loses its network", async () => {
    spawnSync("ip", ["-n", getRigHost(2).namespace, "link", "set", "eth0", "down"]);
    await expectMails("the mail of the host", hostDown);
  });

  test("reports the cluster as down when its remaining gmonds die, despite collector crashes", async () => {
    await killCollector();
    await Promise.all(gmonds.slice(0, 2).map((gmond) => gmond.stop("SIGKILL")));
    await eventually("the cluster is pending", async () =>
      expect(await fetchAlerts()).toMatch(/"trigger":"cluster-down".*"state":"pending"/),
    );
    await killCollector();
    await expectMails("the mail of the cluster", clusterDown);
  });

  test("reports the source as failing when gmetad dies, despite a collector crash while the alert is pending", async () => {
    await gmetad.stop("SIGKILL");
    await eventually("the source is pending", async () =>
      expect(await fetchAlerts()).toMatch(/"trigger":"source-failing".*"state":"pending"/),
    );
    await killCollector();
    await expectMails("the mail of the source", sourceFailing);
    await killCollector();
  });

  test("clears every alert, with one email each, when all programs come back", async () => {
    spawnSync("ip", ["-n", getRigHost(2).namespace, "link", "set", "eth0", "up"]);
    spawnSync("ip", ["-n", getRigHost(2).namespace, "route", "add", "224.0.0.0/4", "dev", "eth0"]);
    for (const { namespace } of rig.hosts.slice(0, 2)) start(startGmond(namespace, gmondFile));
    gmetad = startSite();
    await expectMails("the mails that it has cleared", [...sourceFailing, ...cleared]);
    await killCollector();
    await eventually("the collector has evaluated again", async () => {
      const query = "grate:2/query?expr=count(up%7Bhost!%3D%22%22%7D%20%3D%3D%201)%20*%20on()%20source_up";
      expect(await sendRequestIn(rig.bridge, "127.0.0.1", 8662, query)).toContain("<V>3</V>");
      expect(await fetchAlerts()).toContain('"alerts":[]');
    });
    expect(listSubjects()).toEqual([...sourceFailing, ...cleared].sort());
  });
});

/** Returns the subject of an email, without the program's name. Long subjects may be folded. */
function parseSubject(mail: string): string {
  const [, subject = ""] = /^Subject: \[grate\] (.*(?:\r?\n[ \t].*)*)/m.exec(mail) ?? [];
  // The gmonds come back one by one, so some may still be silent when the outage of the cluster ends.
  return subject
    .replaceAll(/\r?\n[ \t]/g, " ")
    .trim()
    .replace(/, \d still silent$/, "");
}
