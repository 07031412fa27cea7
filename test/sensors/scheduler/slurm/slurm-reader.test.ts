import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { createProcessRunner } from "../../../../core/process/process-runner.js";
import { schedulerSchema } from "../../../../sensors/scheduler/config.js";
import type { SchedulerReader } from "../../../../sensors/scheduler/reader.js";
import { createSlurmReader, createSlurmReaderWith } from "../../../../sensors/scheduler/slurm/index.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { formatNodesDocument } from "./documents.js";
import { type JobFacts, squeue } from "./squeue.js";

const { signal } = new AbortController();

describe("createSlurmReaderWith", () => {
  let clock: VirtualClock;
  let calls: string[];
  let nodes: string;
  let jobs: readonly JobFacts[];
  let reader: SchedulerReader;

  beforeEach(() => {
    clock = new VirtualClock();
    calls = [];
    nodes = formatNodesDocument("24.11", [{ name: "cn001", states: ["IDLE"] }]);
    reader = createSlurmReaderWith(async (argv) => {
      const [program = ""] = argv;
      calls.push(program);
      return program === "sinfo" ? nodes : squeue(argv, jobs);
    }, clock);
  });

  const readJobs = async (...facts: JobFacts[]) => {
    jobs = facts;
    return (await reader.read(signal)).jobs.map(({ id, state }) => `${id} ${state}`);
  };
  const done: JobFacts = { JobArrayID: "1", State: "COMPLETED", EndTime: "2025-12-22T07:55:00" };

  test("runs two queries per poll regardless of cluster size, plus a settings query on the first poll", async () => {
    await readJobs({ JobArrayID: "1" }, { JobArrayID: "2" });
    expect(calls).toEqual(["sinfo", "squeue", "scontrol"]);
    await readJobs({ JobArrayID: "1" });
    expect(calls.slice(3)).toEqual(["sinfo", "squeue"]);
  });

  test("reports a finished job only once, even though squeue keeps listing it for several minutes", async () => {
    expect(await readJobs({ JobArrayID: "1" })).toEqual(["1 running"]);
    expect(await readJobs(done, { JobArrayID: "2" })).toEqual(["2 running", "1 completed"]);
    expect(await readJobs(done)).toEqual([]);
  });

  test("reports both the restart and the second completion of a requeued job", async () => {
    expect(await readJobs({ ...done, State: "NODE_FAIL" })).toEqual(["1 node-failed"]);
    expect(await readJobs({ JobArrayID: "1" })).toEqual(["1 running"]);
    expect(await readJobs({ ...done, EndTime: "2025-12-22T07:56:40" })).toEqual(["1 completed"]);
  });

  test("does not treat an empty cluster as an error", async () => {
    nodes = '{"sinfo":[]}';
    jobs = [];
    expect(await reader.read(signal)).toMatchObject({
      nodes: [],
      jobs: [],
      waiting: { count: 0, reasons: [] },
      warning: "",
    });
  });

  test("warns and prioritizes running jobs when there are more than 100,000 jobs", async () => {
    jobs = Array.from({ length: 100_002 }, (_, i) => ({
      JobArrayID: String(i + 1),
      State: i < 2 ? "COMPLETED" : "RUNNING",
    }));
    const report = await reader.read(signal);
    expect(report.jobs).toHaveLength(100_000);
    expect(report.jobs.every(({ state }) => state === "running")).toBe(true);
    expect(report.warning).toBe("only 100000 of 100002 jobs are being tracked");
  });

  test("skips the second query if the controller does not respond to the first", async () => {
    nodes = '{"errors":[{"error":"Unable to contact slurm controller (connect failure)"}]}';
    await expect(readJobs()).rejects.toThrow(
      "sinfo got no response: Unable to contact slurm controller (connect failure)",
    );
    expect(calls).toEqual(["sinfo"]);
  });
});

describe("createSlurmReader", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-slurm-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const createReader = (clock: VirtualClock, script: string) => {
    writeFileSync(join(folder, "sinfo"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const config = schedulerSchema.parse({ name: "s", type: "scheduler", scheduler: "slurm", commands: folder });
    return createSlurmReader(config, { run: createProcessRunner(clock), clock });
  };

  test("kills a hung command when it times out", async () => {
    const clock = new VirtualClock();
    const reading = expect(createReader(clock, "exec sleep 600").read(signal)).rejects.toThrow(
      "sinfo timed out after 25s",
    );
    await clock.advance(25_000);
    await reading;
  });

  test("includes the command's stderr in the error message", async () => {
    const script = "echo 'sinfo: unrecognized option --json' >&2; exit 1";
    await expect(createReader(new VirtualClock(), script).read(signal)).rejects.toThrow(
      "sinfo exited with code 1: sinfo: unrecognized option --json",
    );
  });
});
