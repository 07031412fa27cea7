import { describe, expect, test } from "vitest";
import { EntryReader } from "../../../../sensors/scheduler/entry-reader.js";
import { parseJobs } from "../../../../sensors/scheduler/slurm/job-lines.js";
import { createAccountingQuery } from "../../../../sensors/scheduler/slurm/job-queries.js";

const REQUEST = createAccountingQuery(Date.UTC(2026, 11, 22, 5), Date.UTC(2026, 11, 22, 6));

function parse(text: string) {
  const entries = new EntryReader();
  return { jobs: parseJobs(text, REQUEST, entries), warning: entries.warning };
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
const formatLine = (fields: Partial<typeof FIELDS> = {}) =>
  `${Object.values({ ...FIELDS, ...fields }).join(REQUEST.delimiter)}\n`;
const parseOne = (fields: Partial<typeof FIELDS>) => parse(formatLine(fields)).jobs[0];

describe("sacct output", () => {
  test("parses all fields of a job", () => {
    expect(parse(formatLine())).toEqual({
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
  ])("maps the state %s to %s", (state, expected) => {
    expect(parseOne({ state })?.state).toBe(expected);
  });

  test.each([
    ["a signal", { exitCode: "0:9" }],
    ["a user", { state: "CANCELLED by 0", exitCode: "0:0" }],
  ])("omits the exit code of a job that was killed by %s", (_, fields) => {
    expect(parseOne(fields)).not.toHaveProperty("exitCode");
  });

  test.each(["UNLIMITED", "Partition_Limit", ""])("treats %j as no time limit", (limit) => {
    expect(parseOne({ limit })?.limitMs).toBe(0);
  });

  test("parses unknown times as 0", () => {
    expect(parseOne({ submit: "Unknown", start: "None" })).toMatchObject({ submitMs: 0, startMs: 0 });
  });

  test("omits a job that never ran", () => {
    expect(parse(formatLine({ nodes: "None assigned" }))).toEqual({ jobs: [], warning: "" });
  });

  test("a crafted job name cannot inject a fake job or hide the next job", () => {
    const name = `x\n${Object.values({ ...FIELDS, id: "1" }).join("|")}\n\u001b[2J`;
    const { jobs } = parse(formatLine({ name }) + formatLine({ id: "48214" }));
    expect(jobs.map((job) => [job.id, job.name])).toEqual([
      ["48213_7", "x"],
      ["48214", "wrf"],
    ]);
  });

  test("a malformed node list does not affect other jobs", () => {
    const { jobs, warning } = parse(formatLine({ id: "1", nodes: "cn[1-999999999]" }) + formatLine());
    expect(jobs.map(({ id }) => id)).toEqual(["48213_7"]);
    expect(warning).toBe("1 ended job skipped: 1: cannot parse its node list");
  });

  test("returns no jobs when the output is empty", () => {
    expect(parse("")).toEqual({ jobs: [], warning: "" });
  });
});

test("queries all users' jobs that ended within the window, using UTC times", () => {
  expect(REQUEST.argv).toEqual(
    expect.arrayContaining([
      "--allusers",
      "--duplicates",
      "--starttime=2026-12-22T05:00:00",
      "--endtime=2026-12-22T06:00:00",
    ]),
  );
  expect(REQUEST.argv.find((arg) => arg.startsWith("--state="))).not.toMatch(/RUNNING|COMPLETING|PENDING/);
});
