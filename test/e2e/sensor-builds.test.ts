/** Tests the release builds of the node sensor for both architectures. The non-native build runs under emulation. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { readListenerReport, startListener } from "../support/rig/channel-listener.js";
import { eventually } from "../support/rig/eventually.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { runProcess, startProcess } from "../support/rig/process.js";

const BUILD = resolve(import.meta.dirname, "../../sensors/node/build.mjs");
const FILE_BYTES_MAX = 200_000;

describeWithPeers("builds of the node sensor", ["musl-gcc", "aarch64-linux-gnu-gcc", "qemu-aarch64-static"], () => {
  let folder: string;
  const commands = {
    "x86-64": () => [join(folder, "grate-sensor-x86_64")],
    aarch64: () => ["qemu-aarch64-static", join(folder, "grate-sensor-aarch64")],
  } as const;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), "grate-builds-"));
    execFileSync(process.execPath, [BUILD, "--all", folder], { stdio: "inherit" });
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /**
   * Starts a sensor and a collector for it.
   * @returns a function that lists the sorted names of all metrics received so far
   */
  async function listenTo(command: readonly string[]): Promise<() => Promise<string[]>> {
    const { namespace, remove } = makeEmptyNamespace();
    onTestFinished(remove);
    const listener = startListener({ cluster: "khab", listen: "127.0.0.1:8649" }, namespace);
    await listener.line("ready");
    const [program = "", ...args] = [...command, "--send", "127.0.0.1", "--every", "1s"];
    startProcess(program, args, { namespace });
    return async () => [...(await readListenerReport(listener)).metrics].sort();
  }

  test.each(["x86-64", "aarch64"] as const)("the %s build is small and prints its help", async (architecture) => {
    const [program = "", ...args] = commands[architecture]();
    expect(statSync([program, ...args].at(-1) ?? "").size).toBeLessThan(FILE_BYTES_MAX);
    expect(await runProcess(program, [...args, "--help"])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^usage: grate-sensor/),
    });
  });

  test("both builds send the same metrics", async () => {
    const [native, emulated] = [await listenTo(commands["x86-64"]()), await listenTo(commands.aarch64())];
    // Rate metrics appear only after the second collection round, and either sensor may be partway through a round.
    await eventually("the same metrics", async () => {
      const metrics = await native();
      expect(metrics).toEqual(expect.arrayContaining(["grate_sensor", "bytes_in", "cpu_idle", "io_nread", "proc_run"]));
      expect(metrics.length).toBeGreaterThan(30);
      expect(await emulated()).toEqual(metrics);
    });
  });
});
