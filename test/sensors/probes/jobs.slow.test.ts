import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { describeNodeProbe } from "./support.js";

describeNodeProbe("jobs", (read) => {
  it.each([
    ["normal", "10002 0.0 0;4711 83.7 16384;"],
    ["version-1", "4713 0.0 0;4712 7200.0 1;4711 83.7 1682;"],
    ["no-job", ""],
    ["no-memory", "4711 83.7 -;"],
    ["just-ended", "4713 1.0 -;"],
  ])("reads the %s fixture", async (tree, jobs) => {
    expect(await read([`jobs/${tree}`])).toEqual([{ jobs }]);
  });

  it("reports only the newest jobs when there are many, keeping the string short enough for gmond", async () => {
    const tree = mkdtempSync(join(tmpdir(), "grate-jobs-"));
    for (let number = 100_001; number <= 100_120; number++) {
      const folder = join(tree, `sys/fs/cgroup/system.slice/slurmstepd.scope/job_${number}`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "cpu.stat"), `usage_usec ${number}000000\n`);
    }
    const [values] = await read([tree]);
    rmSync(tree, { recursive: true });
    const jobs = String(values?.["jobs"]);
    expect(jobs).toMatch(/^100120 100120\.0 -;100119 100119\.0 -;(?:\d+ \d+\.0 -;)+$/);
    expect(jobs.length).toBeGreaterThan(780);
    expect(jobs.length).toBeLessThanOrEqual(800);
  });

  it("reports nothing on a machine without Slurm", async () => {
    expect(await read(["jobs/without-slurm"])).toEqual([{}]);
  });
});
