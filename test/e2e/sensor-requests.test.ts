/** A real node sensor and a collector that starts later: it asks for what it has missed, and who uses the host. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readToken } from "../../collector/people/token.js";
import { processesAnswerSchema } from "../../core/control-port/processes-response.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { hostsOf } from "../support/rig/ganglia-document.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { type Running, startProcess } from "../support/rig/process.js";
import { ask, get, stopAsking } from "../support/rig/request.js";
import { sensorProgram } from "../support/rig/sensor.js";

const EVERY_S = 2;
/** Measured and sent in the sensor's first rounds, and then once a minute. */
const ROUNDS_MISSED = 5;

describeWithPeers("requests to a node sensor", ["ip", "gcc"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-requests-"));
  const state = join(folder, "state");
  const running: Running[] = [];
  let rig: ReturnType<typeof makeEmptyNamespace>;

  beforeAll(async () => {
    rig = makeEmptyNamespace();
    const { namespace } = rig;
    running.push(startProcess(sensorProgram(), ["--send", "127.0.0.1", "--every", `${EVERY_S}s`], { namespace }));
    await new Promise((resolve) => setTimeout(resolve, ROUNDS_MISSED * EVERY_S * 1_000));
    const config =
      'sources: [{ name: nodes, type: ganglia-udp, cluster: nodes, listen: "127.0.0.1:8649", resolve: false }]\n';
    running.push(startGrate(["collector", "-c", writeConfig(folder, config), "--state", state], { namespace }));
  });
  afterAll(async () => {
    await Promise.all(running.map((process) => process.end()));
    await stopAsking(rig.namespace);
    rig.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("the collector knows at once what the sensor sends only now and then", async () => {
    await eventually("the machine's data", async () => {
      const [host] = hostsOf(await ask(rig.namespace, "127.0.0.1", 8661)).values();
      expect([...(host?.metrics.keys() ?? [])]).toEqual(expect.arrayContaining(["load_one", "os_name", "mem_total"]));
    });
  });

  test("it says which processes use the host, with names of their users", async () => {
    const url = "http://127.0.0.1:8663/processes?cluster=nodes&host=127.0.0.1";
    const { status, body } = await get(rig.namespace, url, await readToken(join(state, "control.token")));
    expect([status, body]).toEqual([200, expect.any(String)]);
    const { isKnown, processes } = processesAnswerSchema.parse(JSON.parse(body));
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
