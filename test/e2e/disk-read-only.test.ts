/**
 * Tests that the collector keeps running and reports the problem when its file system becomes read-only, and catches up
 * once it can write again.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { parseHistorySamples } from "../support/rig/history.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { makeReadOnly, READ_ONLY_PROGRAMS } from "../support/rig/read-only.js";
import { get, sendRequestIn } from "../support/rig/request.js";

const CONFIG = `
spill-every: 10s
sources:
  - { name: self, type: sensor, cluster: disk, every: 1s, host: probe }
`;

describeWithPeers("a read-only file system", ["ip", READ_ONLY_PROGRAMS], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-read-only-"));
  const state = join(folder, "state");
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let collector: RunningProcess;

  const query = (line: string) => sendRequestIn(machine.namespace, "127.0.0.1", 8662, line);
  const start = () =>
    startGrate(["collector", "-c", join(folder, "grate.yaml"), "--state", state], { namespace: machine.namespace });
  const httpGet = (path: string) => {
    const token = readFileSync(join(state, "control.token"), "utf8").trim();
    return get(machine.namespace, `http://127.0.0.1:8663${path}`, token);
  };
  const history = (seconds: number) =>
    query(`grate:2/history?cluster=disk&host=probe&metric=proc_total&from=-${seconds}s`);

  /** Lists all files that the collector writes to, including segments that it has not created yet. */
  function listStateFiles(): string[] {
    const listSegments = (prefix: string) => {
      const numbers = readdirSync(join(state, prefix)).map((name) => Number(name.match(/\d+/)?.[0]));
      const newest = Math.max(...numbers);
      const names = Array.from({ length: newest + 40 }, (_, i) => `${prefix}-${String(i + 1).padStart(8, "0")}.log`);
      return names.map((name) => join(state, prefix, name));
    };
    const history = ["history.db", "history.db-wal", "history.db-shm"].map((name) => join(state, name));
    return [...history, ...listSegments("frames"), ...listSegments("triggers")];
  }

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

  test("reports a read-only disk in /readyz, /metrics and alerts, keeps collecting, and stores all data later", async () => {
    await eventually("ready", async () => expect((await httpGet("/readyz")).status).toBe(200));
    await eventually("a spill", async () =>
      expect((await httpGet("/metrics")).body).toMatch(/grate_spills_total [1-9]/),
    );
    // Open the history for reading first. A read-only file system would allow this later too, but strace cannot
    // distinguish read opens from write opens.
    await history(600);
    const disk = await makeReadOnly(Number(collector.child.pid), listStateFiles());

    const readyz = await eventually("not ready any more", async () => {
      const response = await httpGet("/readyz");
      expect(response.status).toBe(503);
      return response.body;
    });
    expect(readyz).toContain("EROFS: read-only file system");
    await eventually("the archive fails too, and reports it", async () => {
      const { body } = await httpGet("/metrics");
      expect(body).toMatch(/grate_log_failing 1/);
      expect(body).toMatch(/grate_archive_failing 1/);
    });
    const createAlertPattern = (name: string, state: string) => new RegExp(`"trigger":"${name}".*"state":"${state}"`);
    await eventually("alerts of its own", async () => {
      const alerts = await query("grate:2/alerts");
      expect(alerts).toMatch(createAlertPattern("collector-log", "firing"));
      expect(alerts).toMatch(createAlertPattern("collector-journal", "firing"));
      expect(alerts).toMatch(createAlertPattern("collector-archive", "(pending|firing)"));
    });
    const during = await eventually("samples meanwhile", async () => {
      const recentSamples = parseHistorySamples(await history(10));
      expect(recentSamples.length).toBeGreaterThan(3);
      return recentSamples;
    });

    await disk.restore();
    await eventually("ready again", async () => expect((await httpGet("/readyz")).status).toBe(200));
    await eventually("archived again", async () => {
      const { body } = await httpGet("/metrics");
      expect(body).toMatch(/grate_log_failing 0/);
      expect(body).toMatch(/grate_archive_failing 0/);
    });
    await eventually("no alert any more", async () => expect(await query("grate:2/alerts")).toContain('"alerts":[]'));

    await collector.stop("SIGKILL");
    collector = start();
    await eventually("the same samples after a restart", async () => {
      const after = parseHistorySamples(await history(600));
      expect(after).toEqual(expect.arrayContaining(during));
    });
  });
});
