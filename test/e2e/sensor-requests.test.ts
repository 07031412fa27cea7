/**
 * Runs a real node sensor and a collector that starts later. The collector requests the metrics that it missed and the
 * list of processes on the host.
 */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readToken } from "../../collector/people/token.js";
import { processesResponseSchema } from "../../core/control-port/processes-response.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { type RunningProcess, startProcess } from "../support/rig/process.js";
import { get, sendRequestIn, stopRequester } from "../support/rig/request.js";
import { ensureSensorBinary } from "../support/rig/sensor.js";

const EVERY_S = 2;
/**
 * Number of collection rounds that the collector misses. Some metrics are sent in the sensor's first rounds, and then
 * only once a minute.
 */
const ROUNDS_MISSED = 5;

describeWithPeers("requests to a node sensor", ["ip", "gcc"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-requests-"));
  const state = join(folder, "state");
  const running: RunningProcess[] = [];
  let rig: ReturnType<typeof makeEmptyNamespace>;

  beforeAll(async () => {
    rig = makeEmptyNamespace();
    const { namespace } = rig;
    running.push(startProcess(ensureSensorBinary(), ["--send", "127.0.0.1", "--every", `${EVERY_S}s`], { namespace }));
    await new Promise((resolve) => setTimeout(resolve, ROUNDS_MISSED * EVERY_S * 1_000));
    const config =
      'sources: [{ name: nodes, type: ganglia-udp, cluster: nodes, listen: "127.0.0.1:8649", resolve: false }]\n';
    running.push(startGrate(["collector", "-c", writeConfig(folder, config), "--state", state], { namespace }));
  });
  afterAll(async () => {
    await Promise.all(running.map((process) => process.stop()));
    await stopRequester(rig.namespace);
    rig.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("the collector immediately receives metrics that the sensor sends only occasionally", async () => {
    await eventually("the machine's data", async () => {
      const [host] = parseGangliaHosts(await sendRequestIn(rig.namespace, "127.0.0.1", 8661)).values();
      expect([...(host?.metrics.keys() ?? [])]).toEqual(expect.arrayContaining(["load_one", "os_name", "mem_total"]));
    });
  });

  test("the sensor reports the processes on the host with their user names", async () => {
    const url = "http://127.0.0.1:8663/processes?cluster=nodes&host=127.0.0.1";
    const socket = readdirSync(join(state, "sockets")).find((name) => name.includes(":8663-")) ?? "";
    const token = await readToken(join(state, "control.token"));
    const { status, body } = await get(rig.namespace, url, token, join(state, "sockets", socket));
    expect([status, body]).toEqual([200, expect.any(String)]);
    const { isKnown, processes } = processesResponseSchema.parse(JSON.parse(body));
    expect([isKnown, processes.length]).toEqual([true, 10]);
    for (const { name, user, cores, pid } of processes) {
      expect([name, user, cores, pid]).toEqual([
        expect.stringMatching(/./),
        expect.stringMatching(/./),
        expect.any(Number),
        expect.any(Number),
      ]);
    }
    expect(processes.map(({ user }) => user)).toContain("root");
  });
});
