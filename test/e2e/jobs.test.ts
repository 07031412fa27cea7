/**
 * Tests job tracking on an emulated cluster with the built programs. Jobs run, end and survive a collector crash, and
 * their user names do not leak anywhere else.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import type { JobRecord } from "../../core/model/jobs/scheduler.js";
import { HOUR_MS } from "../../core/model/util/duration.js";
import { PROGRAMS } from "../../sensors/emulated/job-schedule.js";
import { type RunningGrate, startGrate } from "../cli/entry-point.js";
import { grate } from "../cli/in-process.js";
import { sendRequest } from "../support/loopback.js";
import { eventually } from "../support/rig/eventually.js";

/** A job from the emulated day that runs for 80 minutes, starting 18 hours before the reference time. */
const SWAPPING_JOB = { user: "rcosta", name: "matlab" };
/** Job and user names that must not leak. Short names are excluded because they could occur in any file by chance. */
const PRIVATE_NAMES = PROGRAMS.flatMap(({ name, users }) => [name, ...users]).filter((name) => name.length > 5);

const directory = mkdtempSync(join(tmpdir(), "grate-jobs-"));
const file = join(directory, "grate.yaml");
const state = join(directory, "state");
let collector: RunningGrate;
let ports: Record<"dump" | "query" | "control", number>;

async function start(): Promise<void> {
  collector = startGrate(["collector", "-c", file, "--state", state]);
  await collector.until(({ stderr }) => stderr().includes('"msg":"collector started"'));
  const servingLogLine = collector
    .stderr()
    .split("\n")
    .find((line) => line.includes('"msg":"serving"'));
  ports = JSON.parse(servingLogLine ?? "{}");
}

const run = (...args: string[]) =>
  grate(["jobs", "--control", `127.0.0.1:${ports.control}`, "--state", state, ...args]);

async function listJobs(...args: string[]): Promise<JobRecord[]> {
  const { code, stdout, stderr } = await run("--json", "--limit", "1000", ...args);
  expect([code, stderr]).toEqual([0, ""]);
  return JSON.parse(stdout).jobs;
}

/** Returns the contents of all files except the job database. */
function readStoredText(path = state): string {
  const names = readdirSync(path).filter((name) => !name.startsWith("jobs.sqlite"));
  const texts = names.map((name) => {
    const inner = join(path, name);
    const stats = statSync(inner);
    if (stats.isSocket()) return "";
    return stats.isDirectory() ? readStoredText(inner) : readFileSync(inner, "latin1");
  });
  return texts.join("\n");
}

beforeAll(async () => {
  // The job ends soon, but late enough for a collector on a busy machine to see it running.
  const asOfMs = systemClock.nowMs() + 18 * HOUR_MS - (80 / 60) * HOUR_MS + 45_000;
  writeFileSync(
    file,
    `sources: [{ name: emu, type: emulated, cluster: khab, hosts: 40, every: 1s, as-of: "${new Date(asOfMs).toISOString()}" }]
serve: { dump: "127.0.0.1:0", query: "127.0.0.1:0", control: "127.0.0.1:0" }
spill-every: 10s
`,
  );
  await start();
});
afterAll(async () => {
  await collector?.kill("SIGKILL");
  rmSync(directory, { recursive: true, force: true });
});

describe("jobs", () => {
  let before: JobRecord[];

  test("lists running jobs with their hosts and CPU usage", async () => {
    before = await eventually("jobs", async () => {
      const found = await listJobs("--running");
      expect(found.length).toBeGreaterThan(3);
      return found;
    });
    const job = await eventually("its CPU use", async () => {
      const found = (await listJobs("--user", SWAPPING_JOB.user, "--running")).find(
        ({ name }) => name === SWAPPING_JOB.name,
      );
      expect(found?.usedShares[0]).toBeGreaterThan(0.05);
      return found;
    });
    expect(job).toMatchObject({ source: "emu", cluster: "khab", hosts: [expect.stringMatching(/^cn\d+$/)] });
    expect((await listJobs(job?.hosts[0] ?? ""))[0]?.id).toBe(job?.id);
    expect((await run("--id", job?.id ?? "")).stdout).toMatch(/^\d+ +matlab +rcosta +cn\d+ .* running +\d+%$/m);
  });

  test("keeps both finished and running jobs across kill -9 and a restart", async () => {
    const fetchEndedJobs = async () =>
      (await listJobs("--user", SWAPPING_JOB.user, "--ended")).filter(({ name }) => name === SWAPPING_JOB.name);
    const [job] = await eventually("its end", async () => {
      const jobs = await fetchEndedJobs();
      expect(jobs).toMatchObject([{ state: "completed", exitCode: 0 }]);
      return jobs;
    });
    await collector.kill("SIGKILL");
    await start();
    expect(await fetchEndedJobs()).toEqual([job]);
    const ids = new Set((await listJobs()).map(({ id }) => id));
    expect(before.filter(({ id }) => !ids.has(id))).toEqual([]);
  });

  test("does not expose user names on the Ganglia and query ports or in metric files", async () => {
    await eventually("history on the disk", () => expect(readStoredText()).toContain("cn001"));
    const verbs = [
      "changes",
      "alerts?events=1000",
      "triggers?nearest=yes",
      "status",
      "metadata?cluster=khab&hosts=yes",
    ];
    const lines = ["/\n", ...verbs.map((verb) => `grate:2/${verb}\n`)];
    const responses = await Promise.all([
      sendRequest(ports.dump, "\n"),
      ...lines.map((line) => sendRequest(ports.query, line)),
    ]);
    for (const response of responses) expect(response).toMatch(/^(?:<\?xml(?!.*<ERROR)|\{"grate":2,(?!"error"))/s);
    responses.push(
      (await grate(["query", '{__name__=~".+"}', "--json", "--query", `127.0.0.1:${ports.query}`])).stdout,
    );
    expect(responses.at(-1)).toContain("node_allocated");
    for (const text of [...responses, readStoredText()])
      expect(PRIVATE_NAMES.filter((name) => text.includes(name))).toEqual([]);
    expect(
      readFileSync(join(state, "jobs.sqlite"), "latin1") + readFileSync(join(state, "jobs.sqlite-wal"), "latin1"),
    ).toContain(SWAPPING_JOB.user);
  });

  test("erases a user's jobs on request and records this in the audit log", async () => {
    const count = (await listJobs("--user", SWAPPING_JOB.user)).length;
    expect(await run("--erase-user", SWAPPING_JOB.user)).toEqual({
      code: 0,
      stderr: "",
      stdout: `erased the user, account and job name from ${count} job${count === 1 ? "" : "s"}\n`,
    });
    expect(await listJobs("--user", SWAPPING_JOB.user)).toEqual([]);
    const audit = readFileSync(join(state, "audit.log"), "utf8").trim().split("\n");
    expect(JSON.parse(audit.at(-1) ?? "")).toMatchObject({ action: "/jobs/erase-user", done: { jobs: count } });
  });
});
