/** Runs a collector with a real Slurm whose health check drains broken nodes. The administrators must hear of them. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { runGmetric, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { type MailSink, startMailSink } from "../support/rig/mail-sink.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { SLURM_PROGRAMS, SlurmRig } from "../support/rig/slurm.js";

const SMTP_PORT = 2525;
const NUMBERS = [1, 2, 3, 4, 5, 6];
/** The nodes on which the file system hangs. */
const HUNG = NUMBERS.slice(0, 5);
const getAddress = (number: number) => `10.77.0.${10 + number}`;

const CONFIG = `
sources:
  - { name: poll, type: ganglia-xml, address: "10.77.0.11:8649", every: 2s }
  - { name: jobs, type: scheduler, scheduler: slurm, every: 5s }
host-names:
  aliases: { ${NUMBERS.map((number) => `"${getAddress(number)}": [cn0${number}]`).join(", ")} }
ask-silent-hosts: false
triggers: [{ name: host-down, for: 2s }, { name: file-system-hangs, for: 2s }]
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:${SMTP_PORT}", from: grate@rig.example, to: [admins@rig.example] }
notifications: { group-wait: 0s, cleared-for: 0s, per-hour: 100 }
`;

/** Creates a health check that drains its node, as NHC does, if the folder has a file with the node's problem. */
const createHealthCheck = (folder: string, { env }: SlurmRig) => `#!/bin/sh
export PATH=/usr/bin:/bin SLURM_CONF="${env["SLURM_CONF"]}"
problem=$(cat "${folder}/$SLURMD_NODENAME.problem" 2>/dev/null) || exit 0
exec scontrol update NodeName="$SLURMD_NODENAME" State=DRAIN Reason="NHC: $problem"
`;

/** Delay between retries. Each request starts a process, so retries are expensive. */
const PAUSE_MS = 1_000;

describeWithPeers("Slurm with a health check", [...SLURM_PROGRAMS, "gmond", "gmetric", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-health-check-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let gmondFile: string;
  let gmonds: RunningProcess[];
  let slurm: SlurmRig;
  let sink: MailSink;

  beforeAll(async () => {
    rig = makeRig(NUMBERS.length);
    const script = join(folder, "health-check");
    slurm = new SlurmRig(rig, folder, { HealthCheckProgram: script, HealthCheckInterval: 2 });
    writeFileSync(script, createHealthCheck(folder, slurm), { mode: 0o755 });
    gmondFile = writeGmondConfig(folder, "rig", 3);
    gmonds = await startGmondGroup(rig, rig.hosts, gmondFile);
    running.push(...gmonds);
    await slurm.start();
    sink = startMailSink(rig.bridge, SMTP_PORT);
    writeConfig(folder, CONFIG);
    const args = ["collector", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")];
    running.push(sink, startGrate(args, { namespace: rig.bridge, env: slurm.env }));
    await expectHosts('node_state{state="available"}', NUMBERS);
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    await slurm?.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  const expectHosts = (expression: string, numbers: readonly number[]) =>
    eventually(
      expression,
      async () => {
        const { stdout } = await runGrate(["query", "--json", expression], { namespace: rig.bridge });
        const { result } = JSON.parse(stdout) as { result: { metric: { host: string } }[] };
        expect(result.map(({ metric }) => metric.host).sort()).toEqual(numbers.map(getAddress));
      },
      PAUSE_MS,
    );
  /** Waits for an email with this subject whose text contains the line. */
  const expectMail = (subject: string, line: string) =>
    eventually(subject, () => {
      const texts = sink.mails().map(({ text }) => text.replaceAll(/=\r?\n/g, ""));
      expect(texts.filter((text) => text.includes(`Subject: [grate] ${subject}`)).join()).toContain(line);
    });
  const breakNodes = (numbers: readonly number[], problem: string) => {
    for (const number of numbers) writeFileSync(join(folder, `cn0${number}.problem`), problem);
  };
  const reportFileSystem = (number: number, value: string) =>
    runGmetric(rig.hosts[number - 1]?.namespace ?? "", gmondFile, { name: "fs_responding", value, type: "uint8" });

  test("reports the nodes that it drains, with the reason", async () => {
    breakNodes(HUNG, "/home is not responding");
    await expectMail("FIRING critical: many-hosts-drained", "5 hosts (10.77.0.[11-15]) are drained: NHC: /home is not");
  });

  test("reports a fault on a drained node, and that the node is still drained once it has recovered", async () => {
    await reportFileSystem(1, "0");
    await expectMail("FIRING critical: file-system-hangs", "10.77.0.11 is drained: NHC");
    await reportFileSystem(1, "1");
    await expectMail("RESOLVED critical: file-system-hangs", "10.77.0.11 is still drained: NHC");
  });

  test("explains silence that follows a drain, although the check keeps renewing it, but not earlier silence", async () => {
    await Promise.all([gmonds[4]?.stop("SIGKILL"), gmonds[5]?.stop("SIGKILL")]);
    await expectHosts("up == 0", [5, 6]);
    breakNodes([5, 6], "gmond is not running");
    await expectHosts('node_state{state="drained",reason="NHC: gmond is not running"}', [5, 6]);
    await expectHosts("planned_absence == 1", [5]);
    await expectMail("FIRING critical: host-down", "host-down is firing on 10.77.0.16 ");
  });
});
