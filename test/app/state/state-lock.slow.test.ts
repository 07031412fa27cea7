/** The lock of the state directory between real processes. */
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
const racers: ChildProcess[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-lock-"));
});
afterEach(async () => {
  for (const racer of racers.splice(0)) if (racer.kill("SIGKILL")) await once(racer, "close");
  rmSync(directory, { recursive: true });
});

/** Tries to get the lock once, prints the result, and waits until it is killed. */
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

async function race(script = SCRIPT): Promise<{ racer: ChildProcess; said: string }> {
  const racer = spawn(process.execPath, ["--input-type=module", "-e", script, compiled.url(MODULE).href, directory], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  racers.push(racer);
  return { racer, said: String((await once(racer.stdout, "data"))[0]) };
}

test(`after a kill -9 one of ${PROCESSES} processes takes over, and the others name it`, async () => {
  const first = await race();
  expect(first.said).toBe("got it");
  first.racer.kill("SIGKILL");
  await once(first.racer, "close");
  const all = await Promise.all(Array.from({ length: PROCESSES }, () => race()));
  const winners = all.filter(({ said }) => said === "got it");
  expect(winners).toHaveLength(1);
  const rejected = `the state directory ${directory} is in use by process ${winners[0]?.racer.pid} (racer), since 1970-01-01T00:00:00.000Z; stop it, or choose another with --state`;
  expect(all.filter(({ said }) => said === rejected)).toHaveLength(PROCESSES - 1);
});

test("after a release, the next process gets it", () => {
  const first = lockStateDir(directory, "first", 0);
  expect(() => lockStateDir(directory, "second", 0)).toThrow("(first)");
  first.release();
  const second = lockStateDir(directory, "second", 0);
  first.release();
  expect(() => lockStateDir(directory, "third", 0)).toThrow("(second)");
  second.release();
});

test("a missing directory is reported in one line", () => {
  expect(() => lockStateDir(join(directory, "gone"), "grate", 0)).toThrow(
    /^cannot lock the state directory .*gone: .+$/,
  );
});

test("a SQLite module that cannot be loaded, as during npm ci, is not blamed on the lock", async () => {
  const { said } = await race(`
    const { dlopen } = process;
    process.dlopen = (module) => dlopen(module, "/dev/null");
    ${SCRIPT}`);
  expect(said).toMatch(/^cannot load the SQLite module: .+; run npm ci with this Node.js, or wait for it$/);
});
