/**
 * Tests `grate demo` as a process. The demo must provide a day of history that includes incidents, and must clean up on
 * exit.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import type { DifferenceResponse } from "../../../core/model/history/difference.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { listen } from "../../../core/net/listening.js";
import { type RunningGrate, startGrate } from "../../cli/entry-point.js";
import { grate } from "../../cli/in-process.js";
import { findAfternoonZone } from "../../support/afternoon.js";
import { eventually } from "../../support/rig/eventually.js";

let tempDirectory: string;
beforeAll(() => {
  tempDirectory = mkdtempSync(join(tmpdir(), "grate-demo-test-"));
});
afterAll(() => rmSync(tempDirectory, { recursive: true }));

const start = (...extraArgs: string[]) =>
  startGrate(["demo", "--listen", "127.0.0.1:0", ...extraArgs], {
    TMPDIR: tempDirectory,
    STATE_DIRECTORY: "/nonexistent",
    TZ: findAfternoonZone(systemClock.nowMs()),
  });

describe("a simulated day with 80 hosts", () => {
  let demo: RunningGrate;
  let directory: string;
  beforeAll(async () => {
    demo = start("--hosts", "80");
    await demo.until(({ stdout }) => stdout().endsWith("\n"));
    directory = join(tempDirectory, readdirSync(tempDirectory)[0] ?? "");
  });
  afterAll(() => demo.kill("SIGKILL"));

  /** Runs a PromQL query over the last day and returns the values of each series in 10-minute steps. */
  async function query(expression: string): Promise<number[][]> {
    const nowMs = systemClock.nowMs();
    const parameters = new URLSearchParams({
      query: expression,
      step: "600",
      start: String((nowMs - 23.5 * HOUR_MS) / 1_000),
      end: String(nowMs / 1_000),
    });
    const response = await fetch(`${demo.stdout().trim()}prometheus/api/v1/query_range?${parameters}`);
    const { data } = (await response.json()) as { data: { result: { values: [number, string][] }[] } };
    return data.result.map(({ values }) => values.map(([, value]) => Number(value)));
  }

  test("prints only the address to standard output, and serves a page there", async () => {
    expect(demo.stdout()).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/\n$/);
    expect((await fetch(demo.stdout().trim())).status).toBe(200);
  });

  test("offers a sign-in link for each role", () => {
    const roles = [...demo.stderr().matchAll(/^Sign in as (\w+): +http\S+\/sign-in#\S{43}$/gm)].map(([, role]) => role);
    expect(roles).toEqual(["admin", "operator", "user"]);
  });

  test("has history for the whole day, including a rack outage", async () => {
    const [load] = await query("avg(load_one)");
    expect(load).toHaveLength(142);
    const [down = []] = await query("count(up == 0) or vector(0)");
    expect(Math.max(...down)).toBe(16);
    // The outage lasts 45 minutes, plus the boot time.
    expect(down.filter((hosts) => hosts === 16).length).toBeGreaterThanOrEqual(4);
    expect(down.at(-1)).toBe(1);
  });

  test("has firing, acknowledged, silenced and resolved alerts", async () => {
    const { stdout } = await grate(["alerts", "--json", "--events", "1000", "-c", join(directory, "grate.yaml")]);
    const { alerts, incidents, silences, events } = JSON.parse(stdout) as Record<string, Record<string, unknown>[]>;
    const firing = alerts?.filter(({ state }) => state === "firing").map(({ trigger }) => trigger);
    expect(firing).toEqual(expect.arrayContaining(["cpu-too-hot", "host-down", "fan-stopped", "scratch-filling"]));
    const fillingIncident = incidents?.find(({ trigger }) => trigger === "scratch-filling");
    expect(fillingIncident).toMatchObject({ acknowledgement: { by: "tom", note: "asked rcosta to clean up" } });
    expect(silences).toEqual([expect.objectContaining({ by: "eva", kind: "silence", firing: 1 })]);
    const resolved = events?.filter(({ kind }) => kind === "resolved").map(({ trigger }) => trigger);
    expect(resolved).toEqual(expect.arrayContaining(["place-silent", "scratch-filling", "thrashing"]));
  });

  test("has jobs for the whole day, with their CPU usage", async () => {
    const args = ["--json", "--limit", "1000", "-c", join(directory, "grate.yaml"), "--state", directory];
    const { jobs } = JSON.parse((await grate(["jobs", ...args])).stdout) as { jobs: Record<string, unknown>[] };
    expect(new Set(jobs.map(({ state }) => state))).toEqual(new Set(["running", "completed", "node-failed"]));
    const idle = jobs.find(({ name }) => name === "relax.py") as { usedShares: number[] };
    expect(idle.usedShares.map((fraction) => fraction > 0.5)).toEqual([
      true,
      ...idle.usedShares.slice(1).map(() => false),
    ]);
    // The usage of a job that has just started is not known yet.
    const getRuntimeMs = ({ start, end }: Record<string, unknown>) => {
      const [startMs, endMs] = [Date.parse(String(start)), Date.parse(String(end))];
      return (endMs > startMs ? endMs : systemClock.nowMs()) - startMs;
    };
    const longJobs = jobs.filter((job) => getRuntimeMs(job) > 20 * 60_000);
    expect(longJobs.length).toBeGreaterThan(jobs.length / 2);
    expect(longJobs.filter(({ usedShares }) => (usedShares as unknown[]).includes(null))).toEqual([]);
  });

  test("prints a line for each notification and writes the full text to a file", () => {
    const lines = demo.stderr().split("\n");
    expect(
      lines.filter((line) =>
        /FIRING critical: rack \d+ \(khab\) silent, 16 of 16 hosts( and \d+ elsewhere)?$/.test(line),
      ),
    ).toHaveLength(1);
    expect(lines.filter((line) => /FIRING critical: cpu-too-hot on cn\d+ \(khab\)$/.test(line))).toHaveLength(1);
    const fullText = readFileSync(join(directory, "notifications.txt"), "utf8");
    expect(fullText).toMatch(/^cpu-too-hot is firing on cn\d+ in cluster khab: [\d.]+ °C\.$/m);
  });

  test("diagnoses a job that uses only one of its hosts and a job that is swapping", async () => {
    const peer = ["-c", join(directory, "grate.yaml"), "--state", directory];
    const { idle } = JSON.parse((await grate(["jobs", "--idle", "--json", ...peer])).stdout) as {
      idle: Record<string, unknown>[];
    };
    const listSummaries = (wantedCause: string) =>
      idle.filter(({ cause }) => cause === wantedCause).map(({ summary }) => summary);
    expect(listSummaries("unused-host")).toEqual(Array(2).fill("is unused: the job is active on 1 of its 3 hosts"));
    expect(listSummaries("paging")).toEqual(["needs more memory than the host has and is swapping"]);
    const swapping = idle.find(({ cause }) => cause === "paging");
    const explained = (await grate(["explain", String(swapping?.["host"]), ...peer])).stdout;
    expect(explained).toMatch(/^Job \d+ \(matlab\) by rcosta, on 1 host/m);
    expect(explained).toMatch(/^Idle for .*: needs more memory than the host has and is swapping\.$/m);
  });

  test("attributes the hour-long slowdown to the file server's disks and the job with the most network traffic", async () => {
    const slowS =
      Date.parse(/slow-at: "(.+)"/.exec(readFileSync(join(directory, "grate.yaml"), "utf8"))?.[1] ?? "") / 1_000;
    const response = await fetch(
      `${demo.stdout().trim()}api/v1/difference?cluster=khab&from=${slowS}&to=${slowS + 3_600}`,
    );
    const { changes, jobs } = (await response.json()) as DifferenceResponse;
    // The other running jobs, and therefore the number of waiting hosts, differ from day to day.
    expect(changes.map(({ metric, hosts }) => `${hosts} ${metric}`)).toContain("nfs1 io_busymax");
    expect(jobs?.find(({ resource }) => resource === "network")?.top[0]).toMatchObject({
      jobs: [{ name: "blast-db" }],
      isDifferent: true,
    });
  });

  test("the scheduler shows that twelve hosts were manually drained and resumed", async () => {
    const run = async (...args: string[]) => {
      const { code, stdout } = await grate(["run", "-c", join(directory, "grate.yaml"), "--state", directory, ...args]);
      return [code, stdout];
    };
    const countStates = async () => {
      const { stdout } = await grate(["query", "count by (state) (node_state)", "-c", join(directory, "grate.yaml")]);
      return stdout;
    };
    expect(await run("drain", "cn[001-012]", "--why", "new firmware", "--yes")).toEqual([0, "cn[001-012]: done\n"]);
    await eventually("they are drained", async () => expect(await countStates()).toMatch(/drain(?:ed|ing).* \d+/));
    expect(await run("resume", "cn[001-012]", "--why", "done", "--yes")).toEqual([0, "cn[001-012]: done\n"]);
    await eventually("they are not", async () => expect(await countStates()).not.toContain("drain"));
  });

  test("cleans up and exits on Ctrl-C", async () => {
    expect(await demo.kill("SIGINT")).toMatchObject({ code: 0 });
    expect(readdirSync(tempDirectory)).toEqual([]);
  });
});

describe("when interrupted or unable to start", () => {
  let demo: RunningGrate;
  // This does nothing if the test has already stopped the demo.
  afterEach(() => demo.kill("SIGKILL"));

  test.each<NodeJS.Signals>(["SIGTERM", "SIGHUP"])("exits on %s while still simulating the day", async (signal) => {
    demo = start("--hosts", "400");
    await eventually("its directory is there", () => expect(readdirSync(tempDirectory)).toHaveLength(1));
    expect(await demo.kill(signal)).toMatchObject({ code: 0, stdout: "" });
    expect(readdirSync(tempDirectory)).toEqual([]);
  });

  test("fails immediately when the address is in use", async () => {
    const server = createServer();
    const port = await listen(server, { host: "127.0.0.1", port: 0 }, "test");
    demo = startGrate(["demo", "--listen", `127.0.0.1:${port}`], { TMPDIR: tempDirectory });
    const { code, stdout, stderr } = await demo.ended;
    await new Promise((resolve) => server.close(resolve));
    expect([code, stdout, readdirSync(tempDirectory)]).toEqual([1, "", []]);
    expect(stderr).toContain(`grate: cannot listen on 127.0.0.1:${port} (--listen): the port is in use`);
  });
});

test.each(["7", "2001", "many"])("rejects --hosts %s and reports the valid range", async (hosts) => {
  const { code, stderr } = await grate(["demo", "--hosts", hosts]);
  expect(code).toBe(2);
  expect(stderr).toContain("Expected a number from 8 to 2000.");
});
