/** `grate doctor` against the ports of a collector. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SchedulerState } from "../../../../collector/jobs/scheduler-state.js";
import { systemClock } from "../../../../core/base/clock.js";
import { PLAIN_HOST_NAMES } from "../../../../core/config/host-names.js";
import type { SchedulerNode } from "../../../../core/model/jobs/scheduler.js";
import { MadeCurrentState } from "../../../support/fake-current-state.js";
import { makeServers } from "../../../support/fake-servers.js";
import { memoryQueryPort, seriesUntil } from "../../../support/memory-query-port.js";
import { grate } from "../../in-process.js";

const UP: Readonly<Record<string, number>> = { n1: 1, n2: 0, n3: 1 };
const stateDir = mkdtempSync(join(tmpdir(), "grate-doctor-"));
const scheduler = new SchedulerState({
  hosts: () => new Map([["khab", Object.keys(UP)]]),
  names: PLAIN_HOST_NAMES,
  clock: systemClock,
});
const nowMs = systemClock.nowMs();
const up = Object.entries(UP).map(([host, value]) => seriesUntil(nowMs, "up", { cluster: "khab", host }, [value]));
const servers = makeServers({
  stateDir,
  current: new MadeCurrentState(),
  queries: memoryQueryPort(up, systemClock),
  reads: { "/scheduler": { permission: "read", read: () => ({ schedulers: scheduler.views() }) } },
  clock: systemClock,
});
beforeAll(() => servers.start());
afterAll(async () => {
  await servers.stop();
  rmSync(stateDir, { recursive: true });
});

function says(nodes: Readonly<Record<string, Partial<SchedulerNode>>>): void {
  const plain = { state: "available", reason: "", reasonSinceMs: 0, cores: 8, allocatedCores: 0 } as const;
  scheduler.accept({
    source: "slurm",
    clusters: [],
    timeMs: systemClock.nowMs(),
    everyMs: 3_600_000,
    nodes: Object.entries(nodes).map(([name, node]) => ({ ...plain, partitions: [], features: [], name, ...node })),
    jobs: [],
  });
}

function doctor(control = servers.ports.control) {
  const ports = ["--query", `127.0.0.1:${servers.ports.query}`, "--control", `127.0.0.1:${control}`];
  return grate(["doctor", "--state", stateDir, ...ports]);
}

test("exits with 0 if everything agrees", async () => {
  says({ n1: {}, n2: { state: "drained" }, n3: {} });
  expect(await doctor()).toEqual({
    code: 0,
    stdout: "Grate works, and Ganglia agrees with slurm (3 nodes).\n",
    stderr: "",
  });
});

test("otherwise exits with 1, with a sentence for each disagreement, the most serious first", async () => {
  says({ n1: { state: "down" }, n2: { allocatedCores: 8 }, n7: {}, n8: {} });
  const { code, stdout } = await doctor();
  expect([code, stdout.split("\n").filter((line) => /^\S/.test(line))]).toEqual([
    1,
    [
      "slurm has jobs on a host that does not report to Ganglia: n2",
      "slurm considers a host down that reports to Ganglia: n1",
      "2 nodes of slurm match no host in Ganglia: n[7-8]",
      "1 host is named like the nodes of slurm, which does not know it: n3",
    ],
  ]);
});

test("an unreachable collector does not look healthy", async () => {
  const { code, stderr } = await doctor(1);
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/^grate: doctor: asking 127\.0\.0\.1:1: connection refused/),
  ]);
});
