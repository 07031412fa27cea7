/**
 * Runs Debian's node exporter and a real gmond on the same machine. The machine must appear as one host with both sets
 * of metrics.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGmondGroup, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import { type RunningProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const CONFIG = `
sources:
  - { name: gmond, type: ganglia-xml, address: "10.77.0.11:8649", every: 2s }
  - { name: nodes, type: openmetrics, cluster: rig, targets: "10.77.0.[11-12]:9100", every: 2s }
triggers:
  - { name: many-cpus, when: 'count by (host) (node_cpu_seconds_total{mode="idle"}) > 0' }
`;
const HOST = "10.77.0.11";

describeWithPeers("exporters", ["gmond", "prometheus-node-exporter", "ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-e2e-"));
  const running: RunningProcess[] = [];
  let rig: Rig;

  const query = async (expression: string) => {
    const args = ["query", expression, "--json", "-c", join(folder, "grate.yaml")];
    const { code, stdout, stderr } = await runGrate(args, { namespace: rig.bridge });
    expect(stderr).toBe("");
    expect(code).toBe(0);
    return stdout;
  };

  beforeAll(async () => {
    rig = makeRig(1);
    const namespace = rig.hosts[0]?.namespace ?? "";
    running.push(...(await startGmondGroup(rig, rig.hosts, writeGmondConfig(folder, "rig"))));
    const exporter = findProgram("prometheus-node-exporter") ?? "";
    running.push(startProcess(exporter, ["--web.listen-address=:9100"], { namespace }));
    const config = writeConfig(folder, CONFIG);
    const args = ["collector", "-c", config, "--state", join(folder, "state")];
    running.push(startGrate(args, { namespace: rig.bridge }));
  });

  afterAll(async () => {
    for (const process of running.reverse()) await process.stop();
    rig?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("merges exporter and gmond metrics into one host, and serves only unlabelled metrics to Ganglia clients", async () => {
    await eventually("both sets of metrics", async () => {
      const hosts = parseGangliaHosts(await sendRequestIn(rig.bridge, "127.0.0.1", 8661));
      expect([...hosts.keys()]).toEqual([HOST]);
      const names = [...(hosts.get(HOST)?.metrics.keys() ?? [])];
      expect(names).toEqual(expect.arrayContaining(["load_one", "node_load1", "node_memory_MemTotal_bytes"]));
      expect(names.filter((name) => name.includes("{") || name.startsWith("go_"))).toEqual([]);
    });
  });

  test("supports labels in queries, including range functions", async () => {
    expect(await query('count by (host) (node_cpu_seconds_total{mode="idle"})')).toContain(HOST);
    await eventually("a rate", async () => {
      // Idle time is not used here, because it may be zero on a busy machine.
      expect(await query('sum by (host) (rate(node_cpu_seconds_total{mode=~"user|nice|system"}[1m])) > 0')).toContain(
        HOST,
      );
    });
  });

  test("supports exporter metrics in triggers", async () => {
    await eventually("the alert", async () => {
      const { stdout } = await runGrate(["alerts", "-c", join(folder, "grate.yaml")], { namespace: rig.bridge });
      expect(stdout).toMatch(/many-cpus/);
    });
  });

  test("names the unresponsive target in the status", async () => {
    const { stdout } = await runGrate(["status", "-c", join(folder, "grate.yaml"), "--state", join(folder, "state")], {
      namespace: rig.bridge,
    });
    expect(stdout).toMatch(/1 of 2 targets is not responding:\s+10\.77\.0\.12/);
  });
});
