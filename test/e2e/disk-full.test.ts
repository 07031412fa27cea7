/**
 * Tests that the collector keeps running and reports the problem when its state directory is full, and that all data is
 * stored once space is available.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { eventually } from "../support/rig/eventually.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { parseHistorySamples } from "../support/rig/history.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { get, sendRequestIn } from "../support/rig/request.js";

const CONFIG = `
sources:
  - { name: self, type: sensor, cluster: disk, every: 1s, host: probe }
`;

const DISK_BYTES = 16 * 1024 * 1024;

describeWithPeers("a full disk", ["ip"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-full-"));
  const disk = join(folder, "disk");
  const filler = join(disk, "filler");
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let collector: RunningProcess;

  const query = (line: string) => sendRequestIn(machine.namespace, "127.0.0.1", 8662, line);
  const start = () =>
    startGrate(["collector", "-c", join(folder, "grate.yaml"), "--state", join(disk, "state")], {
      namespace: machine.namespace,
    });
  const fetchReadyStatus = async () => (await get(machine.namespace, "http://127.0.0.1:8663/readyz")).status;

  beforeAll(() => {
    mkdirSync(disk);
    const mounted = spawnSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_BYTES}`, "tmpfs", disk], {
      encoding: "utf8",
    });
    if (mounted.status !== 0) throw new Error(`mount: ${mounted.stderr}`);
    machine = makeEmptyNamespace();
    writeConfig(folder, CONFIG);
    collector = start();
  });

  afterAll(async () => {
    await collector?.stop();
    machine?.remove();
    spawnSync("umount", [disk]);
    rmSync(folder, { recursive: true, force: true });
  });

  test("reports a full disk in /readyz, keeps collecting, and stores every sample once space is available", async () => {
    await eventually("ready", async () => expect(await fetchReadyStatus()).toBe(200));
    // Write more than the disk's capacity, because the collector is writing concurrently and the free space keeps
    // changing.
    expect(() => writeFileSync(filler, Buffer.alloc(DISK_BYTES))).toThrow("ENOSPC");
    await eventually("not ready any more", async () => expect(await fetchReadyStatus()).toBe(503));
    const firing = /"trigger":"collector-log".*"severity":"critical","state":"firing"/;
    await eventually("an alert of its own", async () => expect(await query("grate:2/alerts")).toMatch(firing));
    const during = await eventually("samples while the disk is full", async () => {
      const recentSamples = parseHistorySamples(
        await query("grate:2/history?cluster=disk&host=probe&metric=proc_total&from=-60s"),
      );
      expect(recentSamples.length).toBeGreaterThan(3);
      return recentSamples;
    });
    rmSync(filler);
    await eventually("ready again", async () => expect(await fetchReadyStatus()).toBe(200));
    await eventually("no alert any more", async () => expect(await query("grate:2/alerts")).not.toMatch(firing));

    await collector.stop("SIGKILL");
    collector = start();
    await eventually("the same samples after a restart", async () => {
      const after = parseHistorySamples(
        await query("grate:2/history?cluster=disk&host=probe&metric=proc_total&from=-120s"),
      );
      expect(after).toEqual(expect.arrayContaining(during));
    });
  });
});
