import { describe, expect, test } from "vitest";
import { EntryReader } from "../../../../sensors/scheduler/entry-reader.js";
import { parseJobs } from "../../../../sensors/scheduler/slurm/job-lines.js";
import { accountingQuestion } from "../../../../sensors/scheduler/slurm/job-queries.js";

const QUESTION = accountingQuestion(Date.UTC(2026, 11, 22, 5), Date.UTC(2026, 11, 22, 6));

function parse(text: string) {
  const entries = new EntryReader();
  return { jobs: parseJobs(text, QUESTION, entries), warning: entries.warning };
}

const FIELDS = {
  id: "48213_7",
  state: "FAILED",
  exitCode: "3:0",
  user: "alice",
  account: "physics",
  partition: "batch",
  cores: "128",
  resources: "billing=128,cpu=128,gres/gpu=4,node=2",
  submit: "2026-12-22T05:00:00",
  start: "2026-12-22T05:10:00",
  end: "2026-12-22T06:10:00",
  limit: "120",
  nodes: "cn[001-002]",
  name: "wrf",
};
const line = (fields: Partial<typeof FIELDS> = {}) =>
  `${Object.values({ ...FIELDS, ...fields }).join(QUESTION.delimiter)}\n`;
const only = (fields: Partial<typeof FIELDS>) => parse(line(fields)).jobs[0];

describe("the answer of sacct", () => {
  test("all facts about a job", () => {
    expect(parse(line())).toEqual({
      warning: "",
      jobs: [
        {
          id: "48213_7",
          name: "wrf",
          user: "alice",
          account: "physics",
          partition: "batch",
          state: "failed",
          nodes: ["cn001", "cn002"],
          cores: 128,
          gpus: 4,
          submitMs: Date.UTC(2026, 11, 22, 5),
          startMs: Date.UTC(2026, 11, 22, 5, 10),
          endMs: Date.UTC(2026, 11, 22, 6, 10),
          limitMs: 7_200_000,
          exitCode: 3,
        },
      ],
    });
  });

  test.each([
    ["CANCELLED by 1000", "cancelled"],
    ["COMPLETED", "completed"],
    ["TIMEOUT", "timed-out"],
    ["OUT_OF_MEMORY", "out-of-memory"],
    ["NODE_FAIL", "node-failed"],
  ])("%s is %s", (state, expected) => {
    expect(only({ state })?.state).toBe(expected);
  });

  test.each([
    ["a signal", { exitCode: "0:9" }],
    ["somebody", { state: "CANCELLED by 0", exitCode: "0:0" }],
  ])("a job that %s ended has no exit code", (_, fields) => {
    expect(only(fields)).not.toHaveProperty("exitCode");
  });

  test.each(["UNLIMITED", "Partition_Limit", ""])("%j means that there is no time limit", (limit) => {
    expect(only({ limit })?.limitMs).toBe(0);
  });

  test("unknown times are 0", () => {
    expect(only({ submit: "Unknown", start: "None" })).toMatchObject({ submitMs: 0, startMs: 0 });
  });

  test("a job that never ran is left out", () => {
    expect(parse(line({ nodes: "None assigned" }))).toEqual({ jobs: [], warning: "" });
  });

  test("a name cannot fake another job, and does not hide the next one", () => {
    const name = `x\n${Object.values({ ...FIELDS, id: "1" }).join("|")}\n\u001b[2J`;
    const { jobs } = parse(line({ name }) + line({ id: "48214" }));
    expect(jobs.map((job) => [job.id, job.name])).toEqual([
      ["48213_7", "x"],
      ["48214", "wrf"],
    ]);
  });

  test("a list of nodes that cannot be read affects only its job", () => {
    const { jobs, warning } = parse(line({ id: "1", nodes: "cn[1-999999999]" }) + line());
    expect(jobs.map(({ id }) => id)).toEqual(["48213_7"]);
    expect(warning).toBe("1 ended job skipped: 1: its list of nodes cannot be read");
  });

  test("an empty answer means that there are no jobs", () => {
    expect(parse("")).toEqual({ jobs: [], warning: "" });
  });
});

test("queries the jobs of all users that ended in the window, in UTC", () => {
  expect(QUESTION.argv).toEqual(
    expect.arrayContaining([
      "--allusers",
      "--duplicates",
      "--starttime=2026-12-22T05:00:00",
      "--endtime=2026-12-22T06:00:00",
    ]),
  );
  expect(QUESTION.argv.find((one) => one.startsWith("--state="))).not.toMatch(/RUNNING|COMPLETING|PENDING/);
});
