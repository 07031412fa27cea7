import { appendFileSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { NodeState } from "../../../core/model/jobs/scheduler.js";
import { EntryReader } from "../../../sensors/scheduler/entry-reader.js";
import { getAccountingPath, parseAccounting } from "../../../sensors/scheduler/grid-engine/accounting.js";
import { createGridEngineReader, tailFile } from "../../../sensors/scheduler/grid-engine/index.js";
import { createNode, parseQueues } from "../../../sensors/scheduler/grid-engine/parse-queues.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { FakeCommands, parseSchedulerConfig, readFixture } from "./fake-commands.js";

const QSTAT = "qstat -f -F num_proc -explain E -r -s prs -u * -xml";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "grate-grid-engine-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

test("converts queue instances to nodes and merges the parts of a job", () => {
  const entries = new EntryReader();
  const { nodes, jobs } = parseQueues(readFixture("grid-engine.xml"), entries);
  expect(nodes.map(({ name, state, allocatedCores, cores }) => `${name} ${state} ${allocatedCores}/${cores}`)).toEqual([
    "cn01.cluster.example available 12/16",
    "cn02.cluster.example draining 9/16",
    "cn03.cluster.example down 0/16",
  ]);
  expect(nodes[1]?.partitions).toEqual(["all.q", "short.q"]);
  expect(nodes[2]?.reason).toBe("queue all.q marked QERROR as result of job 4700's failure at host cn03");
  expect(jobs).toEqual([
    {
      id: "4711",
      name: "cfd-with-a-long-name",
      user: "anna",
      account: "",
      partition: "all.q",
      state: "running",
      nodes: ["cn01.cluster.example", "cn02.cluster.example"],
      cores: 20,
      gpus: 2,
      submitMs: 0,
      startMs: Date.UTC(2025, 11, 22, 4, 10),
      endMs: 0,
      limitMs: 86_400_000,
    },
    expect.objectContaining({ id: "4712.3", state: "suspended", limitMs: 1_800_000 }),
  ]);
  expect(entries.warning).toBe("");
  expect(entries.waiting.all).toEqual({ count: 102, reasons: [{ reason: "held", count: 100 }] });
});

test.each<[string, number, NodeState]>([
  ["", 0, "available"],
  ["a", 16, "available"],
  ["S", 4, "available"],
  ["d", 0, "drained"],
  ["d", 3, "draining"],
  ["D", 0, "drained"],
  ["s", 2, "draining"],
  ["au", 0, "down"],
  ["adu", 0, "drained"],
  ["E", 0, "down"],
  ["E", 3, "draining"],
  ["d ", 0, "drained"],
  ["d|", 0, "available"],
  ["d|u", 0, "down"],
  ["d|d", 1, "draining"],
  ["d|E", 0, "down"],
])("maps queue states %j with %i slots in use to the node state %s", (states, slotsUsed, state) => {
  const instances = states.split("|").map((letters, i) => ({
    queue: `q${i}`,
    host: "cn01",
    state: letters,
    slots: 16,
    slotsUsed: i === 0 ? slotsUsed : 0,
    cores: 16,
    message: "",
  }));
  expect(createNode("cn01", instances).state).toBe(state);
});

test("skips a bad queue but rejects a truncated document", () => {
  const entries = new EntryReader();
  const formatQueue = (name: string) => `<Queue-List><name>${name}</name></Queue-List>`;
  const text = `<job_info><queue_info>${formatQueue("all.q")}${formatQueue("all.q@")}${formatQueue("all.q@cn01")}</queue_info></job_info>`;
  expect(parseQueues(text, entries).nodes.map(({ name }) => name)).toEqual(["all.q", "cn01"]);
  expect(entries.warning).toBe('1 queue skipped: queue host "": it is empty');
  expect(() => parseQueues(text.slice(0, -5), entries)).toThrow("truncated");
  expect(parseQueues("<job_info><queue_info/></job_info>", new EntryReader())).toEqual({ nodes: [], jobs: [] });
});

/** Formats an accounting line as the master writes it, with the fields that matter here. */
function formatLine(fields: Partial<Record<"job" | "task" | "failed" | "exit" | "part" | "project", string>>): string {
  const { job = "4711", task = "0", failed = "0", exit = "0", part = "NONE", project = "NONE" } = fields;
  const usage = Array.from({ length: 18 }, () => "0.0").join(":");
  const times = "1766370000:1766371000:1766379000";
  return (
    `all.q:cn01.cluster.example:users:anna:cfd:${job}:sge:0:${times}:${failed}:${exit}:${usage}:` +
    `${project}:defaultdepartment:mpi:20:${task}:1.0:0.0:0.0:-l h_rt=86400:0.0:${part}:1000.0:0:0\n`
  );
}

describe("accounting file lines", () => {
  test.each([
    [{}, "4711 completed 0"],
    [{ task: "3", exit: "1" }, "4711.3 failed 1"],
    [{ failed: "100", exit: "137" }, "4711 ended 137"],
    [{ failed: "37", exit: "137" }, "4711 timed-out 137"],
    [{ failed: "21", exit: "0" }, "4711 node-failed 0"],
    [{ failed: "25" }, undefined],
    [{ part: "1.cn02" }, undefined],
  ])("parses a line with %j", (fields, ended) => {
    const [job] = parseAccounting(`# Version: 8.1.9\n${formatLine(fields)}`, new EntryReader());
    expect(job && `${job.id} ${job.state} ${job.exitCode}`).toBe(ended);
  });

  test("extracts the job's times, project and slots", () => {
    const [job] = parseAccounting(formatLine({ project: "climate" }), new EntryReader());
    expect(job).toMatchObject({
      account: "climate",
      cores: 20,
      nodes: ["cn01.cluster.example"],
      submitMs: 1_766_370_000_000,
      startMs: 1_766_371_000_000,
      endMs: 1_766_379_000_000,
    });
    const inMs = formatLine({}).replaceAll(/:(17663\d{5})(?=:)/g, ":$1000");
    expect(parseAccounting(inMs, new EntryReader())[0]?.endMs).toBe(1_766_379_000_000);
  });

  test("skips a truncated line without affecting other lines", () => {
    const entries = new EntryReader();
    expect(parseAccounting(`all.q:cn01\n${formatLine({})}`, entries)).toHaveLength(1);
    expect(entries.warning).toContain("2 fields, expected more than 35");
  });
});

describe("a growing file", () => {
  const path = () => join(folder, "accounting");

  test("yields each complete line once", async () => {
    writeFileSync(path(), "old\n");
    const readNew = tailFile(path());
    expect(await readNew()).toBe("");
    appendFileSync(path(), "a\nb\nhal");
    expect(await readNew()).toBe("a\nb\n");
    expect(await readNew()).toBe("");
    appendFileSync(path(), "f\n");
    expect(await readNew()).toBe("half\n");
  });

  test("is read from the start after being rotated, truncated or created", async () => {
    const readNew = tailFile(path());
    expect(await readNew()).toBe("");
    writeFileSync(path(), "made\n");
    expect(await readNew()).toBe("made\n");
    writeFileSync(path(), "new\n");
    expect(await readNew()).toBe("new\n");
    renameSync(path(), `${path()}.0`);
    writeFileSync(path(), "rotated\n");
    expect(await readNew()).toBe("rotated\n");
  });

  test("yields only the newest lines if there are too many", async () => {
    writeFileSync(path(), "");
    const readNew = tailFile(path(), 8);
    await readNew();
    appendFileSync(path(), "first\nsecond\nx\n");
    expect(await readNew()).toBe("x\n");
  });
});

test.each([
  [{}, "/var/lib/gridengine/default/common/accounting"],
  [{ SGE_ROOT: "/opt/sge", SGE_CELL: "hpc" }, "/opt/sge/hpc/common/accounting"],
])("finds the accounting file for %j", (env, path) => {
  expect(getAccountingPath(env)).toBe(path);
});

test("reports a finished job with its exit code and all its hosts", async () => {
  mkdirSync(join(folder, "default/common"), { recursive: true });
  const accounting = join(folder, "default/common/accounting");
  writeFileSync(accounting, formatLine({ job: "1" }));
  const commands = new FakeCommands();
  const deps = { run: commands.run, clock: new VirtualClock() };
  const reader = createGridEngineReader(parseSchedulerConfig({ scheduler: "grid-engine" }), deps, { SGE_ROOT: folder });
  const read = () => reader.read(new AbortController().signal);
  commands.responses = { [QSTAT]: readFixture("grid-engine.xml") };
  expect((await read()).jobs.map(({ id }) => id)).toEqual(["4711", "4712.3"]);
  expect(commands.environments[0]).toMatchObject({ SGE_ROOT: folder, TZ: "UTC" });
  // An accounting record for a job that is still listed as running covers only part of the job.
  appendFileSync(accounting, formatLine({ job: "4711" }));
  expect((await read()).jobs).toHaveLength(2);
  commands.responses = { [QSTAT]: "<job_info><queue_info/><job_info/></job_info>" };
  appendFileSync(accounting, formatLine({ job: "4711", exit: "2" }) + formatLine({ job: "4713" }));
  expect((await read()).jobs).toMatchObject([
    { id: "4711", state: "failed", exitCode: 2, nodes: ["cn01.cluster.example", "cn02.cluster.example"], gpus: 2 },
    { id: "4713", state: "completed", nodes: ["cn01.cluster.example"] },
  ]);
});

test("still reads nodes and jobs when the accounting file is unreadable", async () => {
  // Replace the accounting file with a directory.
  mkdirSync(join(folder, "default/common/accounting"), { recursive: true });
  const commands = new FakeCommands();
  commands.responses = { [QSTAT]: readFixture("grid-engine.xml") };
  const deps = { run: commands.run, clock: new VirtualClock() };
  const reader = createGridEngineReader(parseSchedulerConfig({ scheduler: "grid-engine" }), deps, { SGE_ROOT: folder });
  const { nodes, jobs, warning } = await reader.read(new AbortController().signal);
  expect([nodes.length, jobs.length, warning]).toEqual([3, 2, ""]);
});
