/**
 * Runs a collector with a real Slurm and real gmonds. Jobs start and end, one of them hardly uses its hosts, nodes are
 * drained and powered down, and the controller dies and comes back.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { readFullSample } from "../deploy/full-sample.js";
import { describeWithPeers } from "../support/peer-test.js";
import { launchBrowser } from "../support/rig/browser.js";
import { eventually } from "../support/rig/eventually.js";
import { runGmetric, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { type MailSink, startMailSink } from "../support/rig/mail-sink.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { get, sendRequestIn } from "../support/rig/request.js";
import { FAST_SCHEDULING_SETTINGS, SLURM_PROGRAMS, SlurmRig } from "../support/rig/slurm.js";

const SMTP_PORT = 2525;

const CONFIG = `
sources:
  - { name: poll, type: ganglia-xml, address: "10.77.0.11:8649", every: 2s }
  - { name: jobs, type: scheduler, scheduler: slurm, every: 5s }
host-names:
  aliases: { "10.77.0.11": [cn01], "10.77.0.12": [cn02], "10.77.0.13": [cn03] }
triggers:
  - { name: host-down, for: 2s }
  - { name: host-free, when: node_allocated == 0, severity: info }
  - { name: allocated-but-idle, for: 3s }
receivers:
  ops: { type: email, smtp: "smtp://127.0.0.1:${SMTP_PORT}", from: grate@rig.example, to: [admins@rig.example] }
notifications: { group-wait: 0s }
job-owners: { mail: "{{ user }}@rig.example", copy: ops }
`;

/** Returns the commands from the sample configuration. */
function readSampleCommands(): string {
  const { drain, ...others } = parse(readFullSample()).commands;
  return stringify({ commands: { ...others, drain: { ...drain, hosts: "*", "dry-run": false } } });
}

/**
 * Matches gmond's own CPU and load metrics. Every host is really this machine, which is busy running the test, so the
 * test sets each host's load with gmetric instead.
 */
const LOAD_METRIC_PATTERN = /metric \{\s*name = "(?:cpu_(?:user|nice|system|wio|idle)|load_one)"[^}]*\}/g;

interface Labels {
  readonly host?: string;
}

/** Delay between retries. Each request starts a process, so retries are expensive. */
const PAUSE_MS = 1_000;

describeWithPeers("Slurm", [...SLURM_PROGRAMS, "gmond", "gmetric", "ip", "chromium-headless-shell"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-slurm-"));
  const state = ["--state", join(folder, "state")];
  const running: RunningProcess[] = [];
  let rig: Rig;
  let gmondFile: string;
  let gmonds: RunningProcess[];
  let slurm: SlurmRig;
  let sink: MailSink;
  let browser: Browser | undefined;
  let collector: RunningProcess;

  beforeAll(async () => {
    rig = makeRig(3);
    slurm = new SlurmRig(rig, folder);
    gmondFile = writeGmondConfig(folder, "rig", 3);
    writeFileSync(gmondFile, readFileSync(gmondFile, "utf8").replace(LOAD_METRIC_PATTERN, ""));
    gmonds = await startGmondGroup(rig, rig.hosts, gmondFile);
    running.push(...gmonds);
    await slurm.start();
    sink = startMailSink(rig.bridge, SMTP_PORT);
    running.push(sink);
    writeConfig(folder, CONFIG + readSampleCommands());
    collector = startService("collector");
    startService("viewer");
  });

  function startService(service: string): RunningProcess {
    const args = [service, "-c", join(folder, "grate.yaml"), ...state];
    const process = startGrate(args, { namespace: rig.bridge, env: slurm.env });
    running.push(process);
    return process;
  }

  afterAll(async () => {
    await browser?.close();
    for (const process of running.reverse()) await process.stop();
    await slurm?.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  const runCli = async (...args: readonly string[]) => {
    const { code, stdout, stderr } = await runGrate(args, { namespace: rig.bridge });
    if (code !== 0) throw new Error(stderr);
    return stdout;
  };
  /**
   * Runs a query and returns the labels of each series. The result is sorted by host, because the order otherwise
   * depends on which host was seen first.
   */
  const query = async (expression: string) => {
    const { result } = JSON.parse(await runCli("query", "--json", expression)) as { result: { metric: Labels }[] };
    return result.map(({ metric }) => metric).sort((a, b) => (a.host ?? "").localeCompare(b.host ?? ""));
  };
  const expectEventually = (expression: string, expected: readonly object[]) =>
    eventually(
      expression,
      async () => expect(await query(expression)).toEqual(expected.map((labels) => expect.objectContaining(labels))),
      PAUSE_MS,
    );
  /** Returns the emails sent to job owners. */
  const listOwnerMails = () => sink.mails().filter(({ text }) => /^Subject: .*Your job/m.test(text));
  const fetchAlerts = () => sendRequestIn(rig.bridge, "127.0.0.1", 8662, "grate:2/alerts");
  const createHostLabels = (number: number) => ({ host: `10.77.0.${10 + number}` });
  const all = [createHostLabels(1), createHostLabels(2), createHostLabels(3)];

  test("marks a host as allocated until its job ends", async () => {
    await expectEventually("node_allocated == 0", all);
    const job = await slurm.submit("sleep 600", "--nodelist=cn02", "--cpus-per-task=3");
    await expectEventually("node_allocated == 1", [createHostLabels(2)]);
    await expectEventually("node_cores_allocated == 3", [createHostLabels(2)]);
    await slurm.run("scancel", job);
    await expectEventually("node_allocated == 0", all);
  });

  test("counts a job waiting for resources as startable once hosts are idle", async () => {
    const running = await slurm.submit("sleep 600", "--nodes=3", "--exclusive");
    const waiting = await slurm.submit("sleep 600", "--nodes=1", "--exclusive");
    await expectEventually("jobs_waiting == 1 and jobs_startable == 0", [{ source: "jobs" }]);
    expect(await runCli("jobs", ...state)).toContain("(Resources 1)");
    // The controller still responds, but no longer starts jobs.
    await slurm.set("SchedulerParameters=defer,sched_interval=-1,default_queue_depth=0,bf_interval=-1");
    await slurm.run("scancel", running);
    await expectEventually("jobs_startable == 1", [{ source: "jobs" }]);
    await slurm.run("scancel", waiting);
    await slurm.set(FAST_SCHEDULING_SETTINGS);
    await expectEventually("node_allocated == 0", all);
  });

  describe("a job that uses one of its two hosts", () => {
    const METRICS_BY_HOST = {
      2: { cpu_user: 95, cpu_idle: 5, load_one: 1 },
      3: { cpu_user: 0.5, cpu_idle: 99.5, load_one: 0.02 },
    };
    const SUMMARY = "is unused: the job is active on 1 of its 2 hosts";
    let job: string;

    beforeAll(async () => {
      job = await slurm.submit("sleep 600", "--nodelist=cn[02-03]", "--ntasks=2", "--job-name=relax.py");
      for (const [number, values] of Object.entries(METRICS_BY_HOST)) {
        const { namespace = "" } = rig.hosts[Number(number) - 1] ?? {};
        for (const [name, value] of Object.entries(values)) {
          await runGmetric(namespace, gmondFile, { name, value: String(value), type: "float" });
        }
      }
    });

    test("is reported with the unused host as the cause", async () => {
      await eventually(
        "the idle host",
        async () => {
          const { idle, jobs } = JSON.parse(await runCli("jobs", "--idle", "--json", ...state));
          expect(idle).toMatchObject([{ ...createHostLabels(3), jobs: [job], cause: "unused-host", summary: SUMMARY }]);
          expect(jobs).toMatchObject([{ id: job, name: "relax.py", user: "root", hosts: 2 }]);
        },
        PAUSE_MS,
      );
    });

    test("produces one email to its owner, with a copy to the administrators", async () => {
      await eventually("the mail", () => expect(listOwnerMails()).not.toEqual([]));
      expect(listOwnerMails()).toMatchObject([{ to: ["root@rig.example", "admins@rig.example"] }]);
      expect(listOwnerMails()[0]?.text).toContain(`10.77.0.13: ${SUMMARY}.`);
    });

    test("is shown on the jobs page and the host page", async () => {
      const screenshots = join(import.meta.dirname, "../../test-results/screenshots");
      mkdirSync(screenshots, { recursive: true });
      browser = await launchBrowser(rig.bridge, folder);
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      await page.goto(`http://127.0.0.1:8660/job/${job}`);
      await expect.poll(() => page.getByTestId("job-page").innerText()).toContain("relax.py");
      expect(await page.getByTestId("job-findings").innerText()).toContain(`10.77.0.13 ${SUMMARY}`);
      await page.screenshot({ path: join(screenshots, "slurm-jobs-wide.png") });
      await page.goto("http://127.0.0.1:8660/host/rig/10.77.0.13");
      await expect.poll(() => page.getByTestId("host-jobs").innerText()).toContain(job);
      await page.screenshot({ path: join(screenshots, "slurm-host-wide.png") });
    });

    afterAll(() => slurm.run("scancel", job));
  });

  test("counts waiting jobs by reason, including array tasks", async () => {
    // This task list is longer than squeue prints for an array by default.
    const squares = Array.from({ length: 31 }, (_, i) => (i + 1) ** 2);
    const held = [await slurm.submit("true", "--hold", `--array=${squares}%2`), await slurm.submit("true", "--hold")];
    await expectEventually('jobs_waiting{source="jobs"} == 32', [{ source: "jobs" }]);
    expect(await runCli("jobs", ...state)).toContain("waiting: 32 jobs (JobHeldUser 32)");
    await slurm.run("scancel", ...held);
  });

  test("shows a drained node together with the drain reason", async () => {
    await slurm.run("scontrol", "update", "nodename=cn01", "state=drain", "reason=bad <b>memory</b>");
    await expectEventually('node_state{state="drained"}', [{ ...createHostLabels(1), reason: "bad <b>memory</b>" }]);
    await slurm.run("scontrol", "update", "nodename=cn01", "state=resume");
    await expectEventually('node_state{state="available"}', all);
  });

  describe("running commands on nodes manually", () => {
    const run = (...args: string[]) => runGrate(["run", ...args, ...state], { namespace: rig.bridge });
    // Strip the asterisk that marks nodes that have not responded to Slurm since a change.
    const listNodeStates = async () =>
      (await slurm.run("sinfo", "--noheader", "--Node", "--format=%N %T %E")).replaceAll("*", "").split("\n");
    const idle = ["cn01 idle none", "cn02 idle none", "cn03 idle none"];
    const ALL = "10.77.0.[11-13]";
    let id = "";

    test("lists the jobs on the affected nodes and asks for confirmation", async () => {
      const job = await slurm.submit("sleep 600", "--nodelist=cn02", "--time=5");
      await expectEventually("node_allocated == 1", [createHostLabels(2)]);
      const { code, stderr } = await run("drain", ALL, "--why", "new firmware");
      expect([code, stderr]).toEqual([1, expect.stringContaining("grate: run: drain would run on 3 hosts; confirm")]);
      expect(stderr).toMatch(new RegExp(`1 job running on these hosts:\n.*\n${job} .* root .* 10\\.77\\.0\\.12\n`));
      expect(await listNodeStates()).toEqual(["cn01 idle none", "cn02 mixed none", "cn03 idle none"]);
      await slurm.run("scancel", job);
      await expectEventually("node_allocated == 0", all);
    });

    test("drain passes the reason to Slurm", async () => {
      const { code, stdout } = await run("drain", ALL, "--why", 'new "firmware" $(id)', "--json");
      expect(code).toBe(0);
      id = JSON.parse(stdout).id;
      const reason = 'drained grate: new "firmware" $(id) (root)';
      expect(await listNodeStates()).toEqual([`cn01 ${reason}`, `cn02 ${reason}`, `cn03 ${reason}`]);
      const again = await run("drain", ALL, "--why", "fan");
      expect([again.code, again.stderr]).toEqual([
        1,
        expect.stringMatching(/drain by \S+ has been in effect since (?:\w+ )?\d\d:\d\d/),
      ]);
    });

    test("--undo reverts the drain", async () => {
      expect(await run("--undo", id)).toMatchObject({ code: 0, stdout: `${ALL}: undone\n` });
      expect(await listNodeStates()).toEqual(idle);
    });

    test("resume works even on nodes that were drained without Grate", async () => {
      await run("drain", "10.77.0.11", "--why", "fan");
      await slurm.run("scontrol", "update", "nodename=cn02", "state=drain", "reason=disk");
      expect(await run("resume", "10.77.0.[11-12]", "--why", "done")).toMatchObject({ code: 0 });
      expect(await listNodeStates()).toEqual(idle);
      const again = await run("resume", "10.77.0.11", "--why", "done");
      expect(again.stdout).toBe("10.77.0.11: stopped: the only-if condition was not met: it is in service\n");
      expect((await run("drain", "10.77.0.11", "--why", "fan", "--for", "1s")).code).toBe(0);
      await eventually("its time is up", async () => expect(await listNodeStates()).toEqual(idle));
    });

    test("reboot waits until the node's job has ended", async () => {
      const job = await slurm.submit("sleep 600", "--nodelist=cn03");
      await expectEventually("node_allocated == 1", [createHostLabels(3)]);
      expect(await run("reboot", "10.77.0.13", "--why", "new kernel", "--yes")).toMatchObject({ code: 0 });
      expect(await slurm.run("scontrol", "show", "node", "cn03")).toMatch(/State=\S*REBOOT_REQUESTED/);
      await slurm.run("scontrol", "cancel_reboot", "cn03");
      await slurm.run("scancel", job);
      await expectEventually("node_allocated == 0", all);
    });
  });

  test("exposes partitions and features as labels", async () => {
    await expectEventually('load_five{partition="batch",features="big,ib"}', [createHostLabels(1)]);
  });

  test("keeps the last values when the controller dies, then marks them unknown without treating any host as absent", async () => {
    const createHostFreeCheck = (state: string) => async () =>
      expect((await fetchAlerts()).match(new RegExp(`"trigger":"host-free".*"state":"${state}"`, "g"))).toHaveLength(3);
    await eventually("all hosts are free", createHostFreeCheck("firing"));
    await slurm.stopController();
    await expectEventually('source_up{source="jobs"} == 0', [{ source: "jobs" }]);
    await expectEventually("node_allocated == 0", all);
    await eventually("nobody knows whether they are", createHostFreeCheck("unknown"));
    await expectEventually('up{host!=""} == 1', all);
    expect(await fetchAlerts()).not.toContain('"trigger":"host-down"');
    slurm.startController();
    await expectEventually('source_up{source="jobs"} == 1', [{ source: "jobs" }]);
    await eventually("it is known again", createHostFreeCheck("firing"));
  });

  test("records all kinds of jobs with their Slurm data", async () => {
    const array = await slurm.submit("sleep 600", "--array=3,4", "--gres=gpu:1", "--time=5");
    const failed = await slurm.submit("exit 3", "--job-name=<i>x</i>\u001b[2J");
    const running = { state: "running", user: "root", partition: "batch", gpus: 1, cores: 1, limitSeconds: 300 };
    const expected = [
      { id: `${array}_3`, ...running, hosts: [expect.stringMatching(/^10\.77\.0\.1\d$/)] },
      { id: `${array}_4`, ...running },
      { id: failed, state: "failed", exitCode: 3, name: "<i>x</i>?[2J" },
    ];
    await eventually(
      "all of them",
      async () => {
        const { jobs } = JSON.parse(await runCli("jobs", "--json", ...state));
        for (const job of expected) expect(jobs).toContainEqual(expect.objectContaining(job));
      },
      PAUSE_MS,
    );
    await slurm.run("scancel", array);
  });

  test("with PrivateData=jobs, anonymous users see jobs without names", async () => {
    const job = await slurm.submit("sleep 600", "--job-name=secret.py", "--nodelist=cn01");
    const fetchViewerJobs = async (query = "") => {
      const { body } = await get(rig.bridge, `http://127.0.0.1:8660/api/v1/jobs?from=-1m${query}`);
      return (JSON.parse(body) as { jobs: object[] }).jobs;
    };
    const expectShown = (expected: object) =>
      eventually("the job", async () =>
        expect(await fetchViewerJobs()).toContainEqual(expect.objectContaining(expected)),
      );
    await expectShown({ id: job, name: "secret.py", user: "root" });
    await slurm.set("PrivateData=jobs");
    // Restart the collector, because it reads this setting only once an hour.
    await collector.stop();
    collector = startService("collector");
    await expectShown({ name: "", user: "", account: "", isHidden: true, hosts: [createHostLabels(1).host] });
    expect(JSON.stringify(await fetchViewerJobs())).not.toMatch(/secret|root/);
    for (const query of ["&find=secret", "&find=root"]) {
      expect(JSON.stringify(await fetchViewerJobs(query)), query).not.toMatch(/secret|root/);
    }
    expect(await fetchViewerJobs("&find=secret")).toEqual([]);
    expect((await get(rig.bridge, `http://127.0.0.1:8660/api/v1/job?id=${job}`)).status).toBe(404);
    expect(await runCli("jobs", ...state)).toContain("secret.py");
    await slurm.run("scancel", job);
  });

  test("treats the silence of a powered-down node as a planned absence", async () => {
    await slurm.run("scontrol", "update", "nodename=cn03", "state=power_down_force");
    await expectEventually('node_state{state="powered-down"}', [createHostLabels(3)]);
    await gmonds[2]?.stop("SIGKILL");
    await eventually("the host is down, and planned to be", async () => {
      expect(await fetchAlerts()).toMatch(/"reason":"[^"]*powered down to save energy/);
    });
    // The idle job must not have produced a second email.
    expect(listOwnerMails()).toHaveLength(1);
  });
});
