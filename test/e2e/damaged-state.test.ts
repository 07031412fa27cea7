/**
 * Tests that the collector keeps working and reports the problem when its state is damaged or missing after a crash.
 */
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "better-sqlite3";
import { afterAll, beforeAll, expect, test } from "vitest";
import { alertsResponse } from "../../core/wire/query-port/index.js";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { get, sendRequestIn } from "../support/rig/request.js";

const CONFIG = `
spill-every: 10s
sources:
  - { name: self, type: sensor, cluster: disk, every: 1s, host: probe }
triggers:
  - { name: alive, when: proc_total > 0 }
`;

describeWithPeers("after a crash that lost or damaged files", ["ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-damaged-"));
  const state = join(folder, "state");
  const history = join(state, "history.db");
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let collector: RunningProcess;

  const start = () =>
    startGrate(["collector", "-c", join(folder, "grate.yaml"), "--state", state], { namespace: machine.namespace });
  const httpGet = (path: string) => {
    const token = readFileSync(join(state, "control.token"), "utf8").trim();
    return get(machine.namespace, `http://127.0.0.1:8663${path}`, token);
  };
  const fetchResponse = async () =>
    alertsResponse.read(await sendRequestIn(machine.namespace, "127.0.0.1", 8662, "grate:2/alerts?events=9"));
  const fetchAlerts = async () => (await fetchResponse()).alerts;
  const waitForFiring = (trigger: string) =>
    eventually(`${trigger} fires`, async () => {
      const found = (await fetchAlerts()).find((alert) => alert.trigger === trigger);
      if (found?.state !== "firing") throw new Error("it does not");
      return found;
    });

  beforeAll(() => {
    machine = makeEmptyNamespace();
    writeConfig(folder, CONFIG);
    collector = start();
  });
  afterAll(async () => {
    await collector?.stop();
    machine?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("refires an alert after the journal is lost and continues the event sequence from the history", async () => {
    await waitForFiring("alive");
    // Events are stored immediately. A completed spill proves that the history thread is working.
    await eventually("the history has a spill", async () =>
      expect((await httpGet("/metrics")).body).toMatch(/grate_spills_total [1-9]/),
    );
    await collector.stop("SIGKILL");
    rmSync(join(state, "triggers"), { recursive: true });
    collector = start();
    await waitForFiring("alive");
    const { events } = await fetchResponse();
    expect(events.filter(({ trigger }) => trigger === "alive").map(({ sequence }) => sequence)).toEqual([2, 1]);
    expect(collector.stderr()).toContain("the alert journal is missing");
  });

  test("reports a damaged history database in /readyz, in /metrics and as an alert until the file is removed", async () => {
    await collector.stop();
    // Damage the file as a power failure might.
    const db = new Database(history);
    db.prepare("UPDATE meta SET value = 'no' WHERE key = 'clean'").run();
    db.close();
    const bytes = readFileSync(history);
    expect(bytes.length).toBeGreaterThan(6 * 8_192);
    writeFileSync(history, bytes.fill(0x5a, 4 * 8_192));
    collector = start();

    const alert = await waitForFiring("collector-history");
    expect(alert).toMatchObject({ labels: { collector: expect.any(String) }, severity: "warning" });
    const { status, body } = await httpGet("/readyz");
    expect(status).toBe(200);
    expect(body).toMatch(/storage sqlite: .*history\.db\.damaged-\d{8}T\d{6}Z: this file is damaged/);
    const metrics = (await httpGet("/metrics")).body;
    expect(metrics).toMatch(/grate_storage_damaged_files\{store="sqlite"\} 1/);
    expect(metrics).toMatch(/grate_storage_up\{store="sqlite"\} 0/);
    // The earlier alert is restored from the journal.
    expect((await waitForFiring("alive")).state).toBe("firing");

    const damagedFiles = readdirSync(state).filter((name) => name.startsWith("history.db.damaged-"));
    for (const name of damagedFiles) renameSync(join(state, name), join(folder, name));
    await eventually("all is well again", async () => {
      expect((await fetchAlerts()).map(({ trigger }) => trigger)).not.toContain("collector-history");
      expect((await httpGet("/metrics")).body).toMatch(/grate_storage_damaged_files\{store="sqlite"\} 0/);
    });
  });
});
