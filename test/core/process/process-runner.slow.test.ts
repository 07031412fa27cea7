/** Runs real programs. The shell serves only as a test program; it is not used to launch other commands. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test, vi } from "vitest";
import { sleep, systemClock } from "../../../core/base/clock.js";
import { OUTPUT_BYTES_MAX, OutputHead } from "../../../core/process/output-head.js";
import { createProcessRunner, type RunProcess } from "../../../core/process/process-runner.js";
import { eventually } from "../../support/rig/eventually.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { Harness, TestPrograms } from "../../triggers/support/harness.js";

const run = createProcessRunner(systemClock);
const folder = mkdtempSync(join(tmpdir(), "grate-process-"));
afterAll(() => rmSync(folder, { recursive: true }));

const runShell = (script: string, { timeoutMs = 10_000, env = {} } = {}) =>
  run({ argv: ["/bin/sh", "-c", script], env, timeoutMs });

describe("a program", () => {
  test("that succeeds returns exit code 0 and its output", async () => {
    expect(await run({ argv: ["/bin/echo", "node1", "$HOME;`id`"], env: {}, timeoutMs: 10_000 }).result).toEqual({
      exitCode: 0,
      signal: undefined,
      isCut: false,
      error: "",
      timedOut: false,
      stopped: false,
      durationMs: expect.any(Number),
      stdout: "node1 $HOME;`id`\n",
      stderr: "",
    });
  });

  test.each<[string, string, object]>([
    [
      "returns its exit code, stdout and stderr",
      "echo out; echo err >&2; exit 3",
      { exitCode: 3, stdout: "out\n", stderr: "err\n" },
    ],
    ["that is killed reports the signal", "kill -SEGV $$", { exitCode: undefined, signal: "SIGSEGV" }],
    ["runs in /", "pwd", { stdout: "/\n" }],
    ["gets an empty stdin", "cat; echo end", { stdout: "end\n" }],
    ["has control characters removed from its output", "printf 'a\\033[2J\\000b\\r\\nc'", { stdout: "a?[2J?b\nc" }],
  ])("%s", async (_name, script, expected) => {
    expect(await runShell(script).result).toMatchObject(expected);
  });

  test("receives only the given environment variables", async () => {
    const { stdout } = await run({ argv: ["/usr/bin/env"], env: { A: "1", PATH: "/bin" }, timeoutMs: 10_000 }).result;
    expect(stdout.trim().split("\n").sort()).toEqual(["A=1", "PATH=/bin"]);
  });

  test("is found in the given PATH", async () => {
    const { stdout } = await run({ argv: ["echo", "x"], env: { PATH: "/bin:/usr/bin" }, timeoutMs: 10_000 }).result;
    expect(stdout).toBe("x\n");
  });

  test.each<[string, string[], string]>([
    ["that does not exist", ["/nowhere/program"], "ENOENT"],
    ["that is not executable", ["/etc/passwd"], "EACCES"],
    ["with arguments that are too long for the system", ["/bin/true", "x".repeat(3_000_000)], "E2BIG"],
  ])("%s fails to start", async (_name, argv, code) => {
    const result = await run({ argv, env: {}, timeoutMs: 10_000 }).result;
    expect(result).toMatchObject({ exitCode: undefined, signal: undefined, error: expect.stringContaining(code) });
  });

  test("with very large output runs to completion, but its output is truncated", async () => {
    const { stdout, exitCode } = await runShell("head -c 5000000 /dev/zero | tr '\\0' x").result;
    expect(exitCode).toBe(0);
    expect(stdout).toBe(`${"x".repeat(OUTPUT_BYTES_MAX)}\n(4995904 more bytes)`);
  });

  test("that exceeds the data limit is terminated before its timeout", async () => {
    const job = { argv: ["/bin/sh", "-c", "yes; sleep 1000"], env: {}, timeoutMs: 600_000, dataBytesMax: 100_000 };
    expect(await run(job).result).toMatchObject({ isCut: true, timedOut: false, stdout: "" });
  });

  test("that leaves a daemon behind does not delay the result", async () => {
    const result = await runShell("(sleep 20; echo late) & echo started").result;
    expect(result).toMatchObject({ exitCode: 0, stdout: "started\n" });
  });
});

describe("the time limit", () => {
  const isAlive = (pid: number) => {
    try {
      return readFileSync(`/proc/${pid}/stat`, "utf8").split(" ")[2] !== "Z";
    } catch {
      return false;
    }
  };

  test("terminates a program and its children", async () => {
    const file = join(folder, "child");
    const result = await runShell(`sleep 60 & echo $! > ${file}; wait`, { timeoutMs: 1_500 }).result;
    expect(result).toMatchObject({ timedOut: true, stopped: false, signal: "SIGTERM", exitCode: undefined });
    const child = Number(readFileSync(file, "utf8"));
    expect(child).toBeGreaterThan(1);
    expect(isAlive(child)).toBe(false);
  });

  test("kills a program that ignores SIGTERM", async () => {
    const file = join(folder, "deaf");
    const process = runShell(`trap '' TERM; echo deaf; touch ${file}; while :; do sleep 0.05; done`);
    while (!existsSync(file)) await sleep(systemClock, 10);
    process.terminate(100);
    expect(await process.result).toMatchObject({ stopped: true, timedOut: false, signal: "SIGKILL", stdout: "deaf\n" });
  });

  test("kills a program that is still running 5 s after SIGTERM", async () => {
    const clock = new VirtualClock();
    const file = join(folder, "asked");
    const script = `trap 'touch ${file}' TERM; touch ${file}; while :; do sleep 0.05; done`;
    const unresponsive = createProcessRunner(clock)({ argv: ["/bin/sh", "-c", script], env: {}, timeoutMs: 60_000 });
    const waitForTrap = () => eventually("the trap", () => expect(existsSync(file)).toBe(true), 10);
    await waitForTrap();
    rmSync(file);
    const signals = vi.spyOn(process, "kill");
    const listSentSignals = () => signals.mock.calls.map(([, signal]) => signal);
    await clock.advance(60_000);
    await waitForTrap();
    await clock.advance(4_999);
    expect(listSentSignals()).toEqual(["SIGTERM"]);
    await clock.advance(1);
    expect(listSentSignals()).toEqual(["SIGTERM", "SIGKILL"]);
    signals.mockRestore();
    expect(await unresponsive.result).toMatchObject({ timedOut: true, signal: "SIGKILL" });
  });

  test("gives a program time to clean up", async () => {
    const file = join(folder, "cleaned");
    const result = await runShell(`trap 'echo bye; touch ${file}; exit 7' TERM; while :; do sleep 0.05; done`, {
      timeoutMs: 300,
    }).result;
    expect(result).toMatchObject({ timedOut: true, exitCode: 7, stdout: "bye\n" });
    expect(existsSync(file)).toBe(true);
  });
});

test("a frame that fires a trigger runs the configured program", async () => {
  const programs = new TestPrograms();
  const started: Promise<unknown>[] = [];
  const runAndRecord: RunProcess = (job) => {
    const process = run(job);
    started.push(process.result);
    return process;
  };
  const h = await Harness.started({
    programs: Object.assign(programs, { run: runAndRecord }),
    triggers: [{ name: "hot", when: "x > 70", run: ["note"] }],
    commands: { note: { run: ["/bin/sh", "-c", 'echo "$1: $GRATE_VALUE in $GRATE_CLUSTER"', "-", "{{host}}"] } },
  });
  await h.frame(0, { node1: 90, "$(reboot)": 90 });
  await Promise.all(started);
  await h.clock.advance(0);
  expect(started.length).toBe(1);
  expect(h.event("command-finished").details).toMatchObject({ exitCode: "0", stdout: "node1: x = 90 in khab\n" });
  expect(h.event("command-rejected").labels["host"]).toBe("$(reboot)");
});

test("truncates output at a fixed size and reports the number of omitted bytes", () => {
  const output = new OutputHead();
  output.push(Buffer.from("a".repeat(OUTPUT_BYTES_MAX - 1)));
  expect(output.text()).toBe("a".repeat(OUTPUT_BYTES_MAX - 1));
  output.push(Buffer.from("ü"));
  output.push(Buffer.from("more"));
  expect(output.text()).toBe(`${"a".repeat(OUTPUT_BYTES_MAX - 1)}\ufffd\n(5 more bytes)`);
});
