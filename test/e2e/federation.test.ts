/**
 * Three levels of federation with real programs. gmetad loses the summaries of a grid that it reaches through another gmetad.
 * Grate does not, whether it replaces a gmetad or is above or below it.
 *
 *   gmond, gmond          gmond
 *    cluster alpha       cluster beta
 *         └──── gmetad C ────┘
 *          ┌────────┴─────────────┐
 *      gmetad B                 grate M            in detail
 *    ┌─────┼──────────┐        ┌──┴──────────┐
 * gmetad A  grate B1   grate B2  gmetad AM    grate M1
 *   lost    in detail  summary   in detail    summary
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Element, findElements, parseTree, toComparable } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { startGmond, startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { BRIDGE_ADDRESS, makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

/** Constant gmond metrics, whose sums are known in advance. */
const CONSTANT_METRICS = ["cpu_num", "mem_total", "boottime"];

describeWithPeers("three levels of federation", ["gmond", "gmetad", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-federation-"));
  const running: RunningProcess[] = [];
  let rig: Rig;
  let gmetadB: RunningProcess;

  const getRigHost = (number: number) => rig.hosts[number] as Rig["hosts"][number];
  const requestAt = async (host: string, port: number, line?: string) =>
    parseTree(await sendRequestIn(rig.bridge, host, port, line));
  /** Requests the summary of a whole level along with the summaries of its children. */
  const requestSummary = (host: string, port: number) => requestAt(host, port, "/?filter=summary");
  const start = (process: RunningProcess) => {
    running.push(process);
    return process;
  };

  function startCollector(name: string, firstPort: number, source: string): void {
    const formatListenAddress = (offset: number) => `"0.0.0.0:${firstPort + offset}"`;
    const text = `
sources:
  - { name: below, type: ganglia-xml, every: 1s, ${source} }
serve: { dump: ${formatListenAddress(0)}, query: ${formatListenAddress(1)}, control: "127.0.0.1:${firstPort + 2}", allow: ["10.77.0.0/24"], grid: ${name} }
`;
    const file = writeConfig(folder, text, `${name}.yaml`);
    const args = ["collector", "-c", file, "--state", join(folder, `state-${name}`)];
    start(startGrate(args, { namespace: rig.bridge }));
  }

  beforeAll(async () => {
    rig = makeRig(7);
    const [alpha1, alpha2, beta, c] = [getRigHost(0), getRigHost(1), getRigHost(2), getRigHost(3)];
    const [b, a, am] = [getRigHost(4), getRigHost(5), getRigHost(6)];
    const gmondFile = writeGmondConfig(folder, "alpha");
    running.push(...(await startGmondGroup(rig, [alpha1, alpha2], gmondFile)));
    const otherGroup = readFileSync(gmondFile, "utf8")
      .replaceAll("239.2.11.71", "239.2.11.72")
      .replace('"alpha"', '"beta"');
    start(startGmond(beta.namespace, writeConfig(folder, otherGroup, "beta.conf")));
    const startLevelGmetad = (at: Rig["hosts"][number], grid: string, sources: Record<string, string>) =>
      start(startGmetad(at.namespace, folder, { grid, sources }));
    startLevelGmetad(c, "C", { alpha: `${alpha1.address}:8649`, beta: `${beta.address}:8649` });
    gmetadB = startLevelGmetad(b, "B", { C: `${c.address}:8651` });
    startLevelGmetad(a, "A", { B: `${b.address}:8651` });
    startLevelGmetad(am, "AM", { M: `${BRIDGE_ADDRESS}:8661` });
    startCollector("M", 8661, `address: "${c.address}:8651"`);
    startCollector("B1", 8671, `address: "${b.address}:8651"`);
    startCollector("B2", 8681, `address: "${b.address}:8652", take: summary`);
    startCollector("M1", 8691, `address: "127.0.0.1:8662", take: summary`);
    await eventually("three hosts with their CPUs at gmetad C", async () => {
      const [hosts, summaries] = getGridSummary((await requestSummary(c.address, 8652)).children[0]);
      expect(hosts).toEqual({ UP: "3", DOWN: "0", SOURCE: "gmetad" });
      for (const name of CONSTANT_METRICS) expect(summaries.get(name)?.NUM, name).toBe("3");
    });
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Fetches the host counts, and the sums and counts of the constant metrics, from the lowest gmetad. */
  async function fetchExpectedSums() {
    return getConstantSums((await requestSummary(getRigHost(3).address, 8652)).children[0]);
  }

  test("a gmetad two levels above the lowest gmetad lists the hosts but loses all sums", async () => {
    await eventually("gmetad A has its hosts", async () => {
      const [hosts, summaries] = getGridSummary((await requestSummary(getRigHost(5).address, 8652)).children[0]);
      expect(hosts).toEqual({ UP: "3", DOWN: "0", SOURCE: "gmetad" });
      expect(summaries.size).toBeGreaterThan(20);
      for (const [name, { SUM, NUM }] of summaries) expect([name, Number(SUM), NUM]).toEqual([name, 0, "0"]);
    });
  });

  test("the middle gmetad has the sums of a grid that it shows only as a summary", async () => {
    await eventually("gmetad B has its summaries", async () => {
      expect(getConstantSums((await requestSummary(getRigHost(4).address, 8652)).children[0])).toEqual(
        await fetchExpectedSums(),
      );
    });
  });

  describe.each([
    ["a collector above two gmetads, in detail mode", 8671, "C"],
    ["a collector above two gmetads, in summary mode", 8681, "B"],
    ["two levels of collectors above a gmetad, in summary mode", 8691, "M"],
  ])("%s", (_name, dumpPort, child) => {
    test("reports the same sums as the lowest gmetad, both for itself and for its child grid", async () => {
      await eventually("the summaries", async () => {
        const [whole] = (await requestSummary(BRIDGE_ADDRESS, dumpPort + 1)).children;
        expect(getConstantSums(whole)).toEqual(await fetchExpectedSums());
        const grids = [...findElements(whole as Element, "GRID")];
        expect(grids.map(({ attributes }) => attributes.NAME)).toEqual([child]);
        expect(getConstantSums(grids[0])).toEqual(await fetchExpectedSums());
      });
    });

    test("returns the same child grid in the dump and in queries by name", async () => {
      await eventually("the same", async () => {
        const grid = async (port: number, line?: string) =>
          toComparable([...findElements(await requestAt(BRIDGE_ADDRESS, port, line), "GRID")][1] as Element);
        // Send the requests together, because values change every second.
        const [dumped, byName, summary] = await Promise.all([
          grid(dumpPort),
          grid(dumpPort + 1, `/${child}`),
          grid(dumpPort + 1, `/${child}?filter=summary`),
        ]);
        expect(dumped.attributes.NAME).toBe(child);
        expect(byName).toEqual(dumped);
        expect(summary).toEqual(dumped);
      });
    });
  });

  test("a grid's sums, units, slope and groups read through two gmetads match those of the middle gmetad", async () => {
    await eventually("equal summaries", async () => {
      // gmond's disk I/O module initially reports "nan", which gmetad includes in its sums but Grate does not.
      const grid = async (host: string, port: number) =>
        toComparable([...findElements(await requestSummary(host, port), "GRID")][1] as Element).children.filter(
          ({ attributes }) => attributes.SUM !== "nan",
        );
      const before = await grid(getRigHost(4).address, 8652);
      const ours = await grid(BRIDGE_ADDRESS, 8672);
      expect(ours.length).toBeGreaterThan(25);
      if (isDeepStrictEqual(ours, before)) return;
      expect(ours).toEqual(await grid(getRigHost(4).address, 8652));
    });
  });

  test("the child grid keeps its own front-end URL", async () => {
    const [, grid] = [...findElements(await requestAt(BRIDGE_ADDRESS, 8671), "GRID")];
    expect(grid?.attributes.AUTHORITY).toBe("http://C.example.org/ganglia/");
  });

  test("in detail mode, the middle collector has the hosts, and a gmetad above it has the correct summaries", async () => {
    await eventually("the hosts at grate M", async () => {
      const names = [...findElements(await requestAt(BRIDGE_ADDRESS, 8661), "HOST")].map(
        ({ attributes }) => attributes.NAME,
      );
      expect(names.sort()).toEqual(["10.77.0.11", "10.77.0.12", "10.77.0.13"]);
    });
    await eventually("the summaries at gmetad AM", async () => {
      const [whole] = (await requestSummary(getRigHost(6).address, 8652)).children;
      expect(getConstantSums(whole)).toEqual(await fetchExpectedSums());
      const grid = [...findElements(whole as Element, "GRID")][0];
      expect(grid?.attributes.NAME).toBe("M");
      expect(getConstantSums(grid)).toEqual(await fetchExpectedSums());
    });
  });

  test("lists a dead source with its hosts down and excludes it from sums", async () => {
    await gmetadB.stop("SIGKILL");
    await eventually("the dead grid", async () => {
      const [whole] = (await requestSummary(BRIDGE_ADDRESS, 8672)).children;
      const [hosts, summaries] = getGridSummary(whole);
      expect(hosts).toMatchObject({ UP: "0" });
      expect(summaries.size).toBe(0);
      const [grid] = [...findElements(whole as Element, "GRID")];
      expect(grid?.attributes.NAME).toBe("C");
      expect(getGridSummary(grid)[0]).toEqual({ UP: "0", DOWN: "3", SOURCE: "gmetad" });
    });
  });
});

/** Returns the HOSTS and METRICS elements directly inside a GRID. */
function getGridSummary(
  grid: Element | undefined,
): [hosts: Element["attributes"], summaries: Map<string, Element["attributes"]>] {
  const findChildren = (name: string) => grid?.children.filter((child) => child.name === name) ?? [];
  const summaries = findChildren("METRICS").map(({ attributes }) => [attributes.NAME ?? "", attributes] as const);
  return [findChildren("HOSTS")[0]?.attributes ?? {}, new Map(summaries)];
}

function getConstantSums(grid: Element | undefined): unknown {
  const [{ UP, DOWN }, summaries] = getGridSummary(grid);
  const reported = CONSTANT_METRICS.map((name) => [name, Number(summaries.get(name)?.SUM), summaries.get(name)?.NUM]);
  return { UP, DOWN, reported };
}
