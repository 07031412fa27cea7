/** Tests the release builds of the node sensor for both architectures. The non-native build runs under emulation. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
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

  test.each([
    // These instructions load the stack protector's canary. The C library alone accounts for about half of the minimum.
    ["x86_64", "objdump", /%fs:0x28/g, 200],
    ["aarch64", "aarch64-linux-gnu-objdump", /subs\s+(x\d+), \1, x\d+\n.*mov\s+x\d+, #0x0\b/g, 100],
  ])("the %s build is a static PIE with RELRO and a stack protector", (architecture, objdump, canary, min) => {
    const file = join(folder, `grate-sensor-${architecture}`);
    const headers = execFileSync("readelf", ["--wide", "--file-header", "--segments", "--dynamic", file]).toString();
    for (const expected of [/Type:\s+DYN/, /GNU_RELRO/, /GNU_STACK.* RW /, /NOW/]) expect(headers).toMatch(expected);
    expect(headers).not.toMatch(/INTERP|NEEDED|TEXTREL/);
    const code = execFileSync(objdump, ["--disassemble", file], { maxBuffer: 2 ** 26 }).toString();
    expect(code.match(canary)?.length).toBeGreaterThan(min);
  });

  test("pick waits for the response inside the sandbox, and with read-only relocations", async () => {
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const [program = ""] = commands["x86-64"]();
    const collector = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const parent = spawn(program, ["pick", "--collector", collector], { stdio: "ignore" });
    const [socket] = await once(server, "connection");
    onTestFinished(() => socket.destroy());
    await once(socket, "data");
    const child = readFileSync(`/proc/${parent.pid}/task/${parent.pid}/children`, "utf8").trim();
    // The test itself may run under a filter, as in a container.
    const countFilters = (pid: string) =>
      Number(/Seccomp_filters:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
    expect(countFilters(child)).toBe(countFilters("self") + 1);
    const mappings = readFileSync(`/proc/${child}/maps`, "utf8").split("\n");
    const modes = mappings.filter((line) => line.endsWith(program)).map((line) => line.split(" ")[1]);
    expect(modes).toEqual(["r-xp", "r--p", "rw-p"]);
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
