import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { processRunner } from "../../../../core/process/process-runner.js";
import { schedulerSchema } from "../../../../sensors/scheduler/config.js";
import type { SchedulerReader } from "../../../../sensors/scheduler/reader.js";
import { createSlurmReader, slurmReader } from "../../../../sensors/scheduler/slurm/index.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { nodesDocument } from "./documents.js";
import { type JobFacts, squeue } from "./squeue.js";

const { signal } = new AbortController();

describe("slurmReader", () => {
  let clock: VirtualClock;
  let asked: string[];
  let nodes: string;
  let jobs: readonly JobFacts[];
  let reader: SchedulerReader;

  beforeEach(() => {
    clock = new VirtualClock();
    asked = [];
    nodes = nodesDocument("24.11", [{ name: "cn001", states: ["IDLE"] }]);
    reader = slurmReader(async (argv) => {
      const [program = ""] = argv;
      asked.push(program);
      return program === "sinfo" ? nodes : squeue(argv, jobs);
    }, clock);
  });

  const jobsOf = async (...facts: JobFacts[]) => {
    jobs = facts;
    return (await reader.read(signal)).jobs.map(({ id, state }) => `${id} ${state}`);
  };
  const done: JobFacts = { JobArrayID: "1", State: "COMPLETED", EndTime: "2025-12-22T07:55:00" };

  test("two queries each time, however many nodes and jobs there are, and at first one for the settings", async () => {
    await jobsOf({ JobArrayID: "1" }, { JobArrayID: "2" });
    expect(asked).toEqual(["sinfo", "squeue", "scontrol"]);
    await jobsOf({ JobArrayID: "1" });
    expect(asked.slice(3)).toEqual(["sinfo", "squeue"]);
  });

  test("an end is reported once, although it is listed for minutes", async () => {
    expect(await jobsOf({ JobArrayID: "1" })).toEqual(["1 running"]);
    expect(await jobsOf(done, { JobArrayID: "2" })).toEqual(["2 running", "1 completed"]);
    expect(await jobsOf(done)).toEqual([]);
  });

  test("a requeued job is running again, and its second end is reported too", async () => {
    expect(await jobsOf({ ...done, State: "NODE_FAIL" })).toEqual(["1 node-failed"]);
    expect(await jobsOf({ JobArrayID: "1" })).toEqual(["1 running"]);
    expect(await jobsOf({ ...done, EndTime: "2025-12-22T07:56:40" })).toEqual(["1 completed"]);
  });

  test("an empty cluster is not an error", async () => {
    nodes = '{"sinfo":[]}';
    jobs = [];
    expect(await reader.read(signal)).toMatchObject({
      nodes: [],
      jobs: [],
      waiting: { count: 0, reasons: [] },
      warning: "",
    });
  });

  test("of more than 100,000 jobs, running ones are kept first, and there is a warning", async () => {
    jobs = Array.from({ length: 100_002 }, (_, i) => ({
      JobArrayID: String(i + 1),
      State: i < 2 ? "COMPLETED" : "RUNNING",
    }));
    const answer = await reader.read(signal);
    expect(answer.jobs).toHaveLength(100_000);
    expect(answer.jobs.every(({ state }) => state === "running")).toBe(true);
    expect(answer.warning).toBe("of 100002 jobs, only 100000 are used");
  });

  test("a controller that does not answer the first query does not get the second", async () => {
    nodes = '{"errors":[{"error":"Unable to contact slurm controller (connect failure)"}]}';
    await expect(jobsOf()).rejects.toThrow("sinfo got no answer: Unable to contact slurm controller (connect failure)");
    expect(asked).toEqual(["sinfo"]);
  });
});

describe("createSlurmReader", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-slurm-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const readerOf = (clock: VirtualClock, script: string) => {
    writeFileSync(join(folder, "sinfo"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const config = schedulerSchema.parse({ name: "s", type: "scheduler", scheduler: "slurm", commands: folder });
    return createSlurmReader(config, { run: processRunner(clock), clock });
  };

  test("a command that hangs is ended at its time limit", async () => {
    const clock = new VirtualClock();
    const reading = expect(readerOf(clock, "exec sleep 600").read(signal)).rejects.toThrow(
      "sinfo did not answer within 25s",
    );
    await clock.advance(25_000);
    await reading;
  });

  test("the error contains what the command complained about", async () => {
    const script = "echo 'sinfo: unrecognized option --json' >&2; exit 1";
    await expect(readerOf(new VirtualClock(), script).read(signal)).rejects.toThrow(
      "sinfo ended with code 1: sinfo: unrecognized option --json",
    );
  });
});
