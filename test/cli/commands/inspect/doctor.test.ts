/** Tests `grate doctor` against a collector's ports. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SchedulerState } from "../../../../collector/jobs/scheduler-state.js";
import { systemClock } from "../../../../core/base/clock.js";
import { PLAIN_HOST_NAMES } from "../../../../core/config/host-names.js";
import type { SchedulerNode } from "../../../../core/model/jobs/scheduler.js";
import { FakeCurrentState } from "../../../support/fake-current-state.js";
import { makeServers } from "../../../support/fake-servers.js";
import { createMemoryQueryPort, createSeriesUntil } from "../../../support/memory-query-port.js";
import { grate } from "../../in-process.js";

const UP: Readonly<Record<string, number>> = { n1: 1, n2: 0, n3: 1 };
const stateDir = mkdtempSync(join(tmpdir(), "grate-doctor-"));
const scheduler = new SchedulerState({
  hosts: () => new Map([["khab", Object.keys(UP)]]),
  names: PLAIN_HOST_NAMES,
  clock: systemClock,
});
const nowMs = systemClock.nowMs();
const up = Object.entries(UP).map(([host, value]) =>
  createSeriesUntil(nowMs, "up", { cluster: "khab", host }, [value]),
);
const servers = makeServers({
  stateDir,
  current: new FakeCurrentState(),
  queries: createMemoryQueryPort(up, systemClock),
  reads: { "/scheduler": { permission: "read", read: () => ({ schedulers: scheduler.views() }) } },
  clock: systemClock,
});
beforeAll(() => servers.start());
afterAll(async () => {
  await servers.stop();
  rmSync(stateDir, { recursive: true });
});

function reportNodes(nodes: Readonly<Record<string, Partial<SchedulerNode>>>): void {
  const defaults = { state: "available", reason: "", reasonSinceMs: 0, cores: 8, allocatedCores: 0 } as const;
  scheduler.accept({
    source: "slurm",
    clusters: [],
    timeMs: systemClock.nowMs(),
    everyMs: 3_600_000,
    nodes: Object.entries(nodes).map(([name, node]) => ({ ...defaults, partitions: [], features: [], name, ...node })),
    jobs: [],
  });
}

function runDoctor(control = servers.ports.control) {
  const ports = ["--query", `127.0.0.1:${servers.ports.query}`, "--control", `127.0.0.1:${control}`];
  return grate(["doctor", "--state", stateDir, ...ports]);
}

test("exits with code 0 when there are no disagreements", async () => {
  reportNodes({ n1: {}, n2: { state: "drained" }, n3: {} });
  expect(await runDoctor()).toEqual({
    code: 0,
    stdout: "Grate is working, and Ganglia agrees with slurm (3 nodes).\n",
    stderr: "",
  });
});

test("exits with code 1 and describes each disagreement, most serious first", async () => {
  reportNodes({ n1: { state: "down" }, n2: { allocatedCores: 8 }, n7: {}, n8: {} });
  const { code, stdout } = await runDoctor();
  expect([code, stdout.split("\n").filter((line) => /^\S/.test(line))]).toEqual([
    1,
    [
      "slurm has jobs on a host that does not report to Ganglia: n2",
      "slurm lists a host as down, but it reports to Ganglia: n1",
      "2 nodes of slurm match no host in Ganglia: n[7-8]",
      "1 host is named like a slurm node, but the scheduler does not list it: n3",
    ],
  ]);
});

test("does not report an unreachable collector as healthy", async () => {
  const { code, stderr } = await runDoctor(1);
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/^grate: doctor: request to 127\.0\.0\.1:1: the collector's Unix socket is missing/),
  ]);
});
