/** Tests the state directory lock with real processes. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, expect, test } from "vitest";
import { lockStateDir } from "../../../app/state/state-lock.js";
import { compile } from "../../storage/support/compiled.js";

const MODULE = "app/state/state-lock.ts";
const compiled = await compile(MODULE);
afterAll(() => compiled.remove());
const PROCESSES = 8;

let directory: string;
const contenders: ChildProcess[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-lock-"));
});
afterEach(async () => {
  for (const contender of contenders.splice(0)) if (contender.kill("SIGKILL")) await once(contender, "close");
  rmSync(directory, { recursive: true });
});

/** A script that tries to acquire the lock once, prints the result, and waits to be killed. */
const SCRIPT = `
  const { lockStateDir } = await import(process.argv[1]);
  try {
    globalThis.lock = lockStateDir(process.argv[2], "racer", 0);
    process.stdout.write("got it");
  } catch (error) {
    process.stdout.write(error.message);
  }
  setInterval(() => {}, 1_000);
`;

async function startContender(script = SCRIPT): Promise<{ racer: ChildProcess; output: string }> {
  const contender = spawn(
    process.execPath,
    ["--input-type=module", "-e", script, compiled.url(MODULE).href, directory],
    {
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  contenders.push(contender);
  return { racer: contender, output: String((await once(contender.stdout, "data"))[0]) };
}

test(`after kill -9, exactly one of ${PROCESSES} processes acquires the lock, and the others identify the new holder`, async () => {
  const first = await startContender();
  expect(first.output).toBe("got it");
  first.racer.kill("SIGKILL");
  await once(first.racer, "close");
  const all = await Promise.all(Array.from({ length: PROCESSES }, () => startContender()));
  const winners = all.filter(({ output }) => output === "got it");
  expect(winners).toHaveLength(1);
  const rejected = `the state directory ${directory} is in use by process ${winners[0]?.racer.pid} (racer), since 1970-01-01T00:00:00.000Z; stop that process, or choose another directory with --state`;
  expect(all.filter(({ output }) => output === rejected)).toHaveLength(PROCESSES - 1);
});

test("another process can acquire the lock once it has been released", () => {
  const first = lockStateDir(directory, "first", 0);
  expect(() => lockStateDir(directory, "second", 0)).toThrow("(first)");
  first.release();
  const second = lockStateDir(directory, "second", 0);
  first.release();
  expect(() => lockStateDir(directory, "third", 0)).toThrow("(second)");
  second.release();
});

test("reports a missing directory in a one-line error", () => {
  expect(() => lockStateDir(join(directory, "gone"), "grate", 0)).toThrow(
    /^cannot lock the state directory .*gone: .+$/,
  );
});

test("does not report a lock conflict when the SQLite module fails to load, as during npm ci", async () => {
  const { output } = await startContender(`
    const { dlopen } = process;
    process.dlopen = (module) => dlopen(module, "/dev/null");
    ${SCRIPT}`);
  expect(output).toMatch(
    /^cannot load the SQLite module: .+; run npm ci with this Node.js version, or wait for a running npm ci to finish$/,
  );
});
