/**
 * Jobs of an emulated cluster, with the built programs: they run, end, survive a kill, and their users are named nowhere else.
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
import { ask } from "../support/loopback.js";
import { eventually } from "../support/rig/eventually.js";

/** A job of the emulated day, which takes 80 minutes and starts 18 hours before the reference time. */
const SWAPPING = { user: "rcosta", name: "matlab" };
/** Short names might occur in any file by chance. */
const PEOPLE = PROGRAMS.flatMap(({ name, users }) => [name, ...users]).filter((name) => name.length > 5);

const directory = mkdtempSync(join(tmpdir(), "grate-jobs-"));
const file = join(directory, "grate.yaml");
const state = join(directory, "state");
let collector: RunningGrate;
let ports: Record<"dump" | "query" | "control", number>;

async function start(): Promise<void> {
  collector = startGrate(["collector", "-c", file, "--state", state]);
  await collector.until(({ stderr }) => stderr().includes('"msg":"collector started"'));
  const serving = collector
    .stderr()
    .split("\n")
    .find((line) => line.includes('"msg":"serving"'));
  ports = JSON.parse(serving ?? "{}");
}

const run = (...args: string[]) =>
  grate(["jobs", "--control", `127.0.0.1:${ports.control}`, "--state", state, ...args]);

async function jobsOf(...args: string[]): Promise<JobRecord[]> {
  const { code, stdout, stderr } = await run("--json", "--limit", "1000", ...args);
  expect([code, stderr]).toEqual([0, ""]);
  return JSON.parse(stdout).jobs;
}

/** Contents of all files except the one of jobs. */
function stored(path = state): string {
  const names = readdirSync(path).filter((name) => !name.startsWith("jobs.sqlite"));
  const texts = names.map((name) => {
    const inner = join(path, name);
    return statSync(inner).isDirectory() ? stored(inner) : readFileSync(inner, "latin1");
  });
  return texts.join("\n");
}

beforeAll(async () => {
  // The job ends soon, but not before a collector on a busy machine has seen it run.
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
  await collector?.end("SIGKILL");
  rmSync(directory, { recursive: true, force: true });
});

describe("jobs", () => {
  let before: JobRecord[];

  test("run, with their hosts and CPU use", async () => {
    before = await eventually("jobs", async () => {
      const found = await jobsOf("--running");
      expect(found.length).toBeGreaterThan(3);
      return found;
    });
    const job = await eventually("its CPU use", async () => {
      const found = (await jobsOf("--user", SWAPPING.user, "--running")).find(({ name }) => name === SWAPPING.name);
      expect(found?.usedShares[0]).toBeGreaterThan(0.05);
      return found;
    });
    expect(job).toMatchObject({ source: "emu", cluster: "khab", hosts: [expect.stringMatching(/^cn\d+$/)] });
    expect((await jobsOf(job?.hosts[0] ?? ""))[0]?.id).toBe(job?.id);
    expect((await run("--id", job?.id ?? "")).stdout).toMatch(/^\d+ +matlab +rcosta +cn\d+ .* running +\d+%$/m);
  });

  test("end, and are still there after a kill -9 and a restart, like running ones", async () => {
    const ended = async () =>
      (await jobsOf("--user", SWAPPING.user, "--ended")).filter(({ name }) => name === SWAPPING.name);
    const [job] = await eventually("its end", async () => {
      const jobs = await ended();
      expect(jobs).toMatchObject([{ state: "completed", exitCode: 0 }]);
      return jobs;
    });
    await collector.end("SIGKILL");
    await start();
    expect(await ended()).toEqual([job]);
    const ids = new Set((await jobsOf()).map(({ id }) => id));
    expect(before.filter(({ id }) => !ids.has(id))).toEqual([]);
  });

  test("do not name users on the ports for Ganglia and queries, nor in files of metrics", async () => {
    await eventually("history on the disk", () => expect(stored()).toContain("cn001"));
    const verbs = [
      "changes",
      "alerts?events=1000",
      "triggers?nearest=yes",
      "status",
      "metadata?cluster=khab&hosts=yes",
    ];
    const lines = ["/\n", ...verbs.map((verb) => `grate:2/${verb}\n`)];
    const answers = await Promise.all([ask(ports.dump, "\n"), ...lines.map((line) => ask(ports.query, line))]);
    for (const answer of answers) expect(answer).toMatch(/^(?:<\?xml(?!.*<ERROR)|\{"grate":2,(?!"error"))/s);
    answers.push((await grate(["query", '{__name__=~".+"}', "--json", "--query", `127.0.0.1:${ports.query}`])).stdout);
    expect(answers.at(-1)).toContain("node_allocated");
    for (const text of [...answers, stored()]) expect(PEOPLE.filter((name) => text.includes(name))).toEqual([]);
    expect(
      readFileSync(join(state, "jobs.sqlite"), "latin1") + readFileSync(join(state, "jobs.sqlite-wal"), "latin1"),
    ).toContain(SWAPPING.user);
  });

  test("of a user are erased on request, with a line in the audit log", async () => {
    const count = (await jobsOf("--user", SWAPPING.user)).length;
    expect(await run("--erase-user", SWAPPING.user)).toEqual({
      code: 0,
      stderr: "",
      stdout: `erased: user, account and name of ${count} job${count === 1 ? "" : "s"}\n`,
    });
    expect(await jobsOf("--user", SWAPPING.user)).toEqual([]);
    const audit = readFileSync(join(state, "audit.log"), "utf8").trim().split("\n");
    expect(JSON.parse(audit.at(-1) ?? "")).toMatchObject({ action: "/jobs/erase-user", done: { jobs: count } });
  });
});
