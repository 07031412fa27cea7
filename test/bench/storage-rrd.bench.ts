/**
 * The cost of RRD files, with alternating rounds of ours, rrdtool's pipe and rrdcached: updates in a spill of 40 samples per
 * file (budget: 0.5 us each), new files, and memory per file. npm run bench -- storage
 *
 * HOSTS=30           of 35 files of gmetad's layout each, 630,760 bytes a file, three times
 * ROUNDS=9           spills of 40 samples; figures are the median of all but the first
 * DIR=/dev/shm       directory for the files; a tmpfs by default
 */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { lastUpdateS, liveView, withRrdFile } from "rrd-ts";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { compile } from "../storage/support/compiled.js";
import { type Cost, usEach } from "./storage-rrd/cost.js";
import type { Held, Question } from "./storage-rrd/ours.js";
import { createLines, Rrdcached, rrdtoolCost, updateLines } from "./storage-rrd/peers.js";
import { GMETAD, METRICS, pathsIn, SPILL_SAMPLES, sampleTimes } from "./storage-rrd/samples.js";

const HOSTS = Number(process.env["HOSTS"] ?? 30);
const ROUNDS = Number(process.env["ROUNDS"] ?? 9);
const FILES = HOSTS * METRICS;
const UPDATES = FILES * SPILL_SAMPLES;
/** Number of hosts with which memory is measured. */
const HELD_HOSTS = 500;
const OURS = "test/bench/storage-rrd/ours.ts";

const print = (text: string) => process.stdout.write(`${text}\n`);

test("updates in spills, new files, memory", { timeout: 1_800_000 }, async () => {
  const root = mkdtempSync(
    join(process.env["DIR"] ?? (existsSync("/dev/shm") ? "/dev/shm" : tmpdir()), "grate-bench-rrd-"),
  );
  const compiled = await compile(OURS);
  const ours = startOurs(compiled.url(OURS).pathname);
  const directory = (name: string) => join(root, name);
  const ask = (op: Question["op"], name: string, spill = 0, hosts = HOSTS) =>
    ours.ask({ op, directory: directory(name), hosts, spill });
  let daemon: Rrdcached | undefined;
  const costs = new Map<string, Cost[]>();
  const add = (name: string, cost: Cost) => costs.set(name, [...(costs.get(name) ?? []), cost]);
  try {
    print(`\n${FILES} files of ${GMETAD.archives.length} archives in ${root}, us each: median of the rounds, and best`);
    const hasPeers = findProgram("rrdtool") !== undefined && findProgram("rrdcached") !== undefined;
    const ourPaths = pathsIn(directory("ours"), HOSTS);
    const pipePaths = pathsIn(directory("rrdtool"), HOSTS);
    const daemonPaths = pathsIn(directory("rrdcached"), HOSTS);
    // Each program creates some files in turn, so that memory and disk are the same for all.
    for (let host = 0; host < HOSTS; host += 5) {
      const hosts = Math.min(5, HOSTS - host);
      add("new files, ours", (await ask("create", `new${host}`, 0, hosts)) as Cost);
      const paths = pathsIn(directory(`new${host}`), hosts);
      rmSync(directory(`new${host}`), { recursive: true });
      if (hasPeers) add("new files, rrdtool's pipe", await rrdtoolCost(createLines(paths)));
      rmSync(directory(`new${host}`), { recursive: true, force: true });
    }
    for (const [name, cost] of costs) print(`${name}: ${usEach(cost, Math.min(5, HOSTS) * METRICS)} a file`);
    costs.clear();
    await ask("create", "ours");
    await ask("store", "store", 0);
    if (hasPeers) {
      await rrdtoolCost(createLines([...pipePaths, ...daemonPaths]));
      daemon = await Rrdcached.start();
    }
    for (let round = 0; round < ROUNDS; round++) {
      const round40 = [
        ["ours, files alone", () => ask("spill", "ours", round)],
        ["ours, the whole store", () => ask("store", "store", round + 1)],
        ["rrdtool's pipe, 40 samples a command", () => rrdtoolCost(updateLines(pipePaths, round, SPILL_SAMPLES))],
        ["rrdcached BATCH, 40 samples a line, memory", () => daemon?.batch(updateLines(daemonPaths, round, 40))],
        ["rrdcached FLUSH after it, files", () => daemon?.flush(daemonPaths)],
      ] as const;
      for (const [name, run] of hasPeers ? round40 : round40.slice(0, 2)) {
        const cost = (await run()) as Cost | undefined;
        // The first round does not count, because no code is compiled yet.
        if (cost !== undefined && round > 0) add(name, cost);
      }
    }
    for (const [name, cost] of costs) print(`${name}: ${usEach(cost, UPDATES)} an update`);
    if (hasPeers) {
      // One sample per command, as gmetad does, for files that are up to date.
      const lines = updateLines(pipePaths, ROUNDS, 1).slice(0, UPDATES / 10);
      print(`rrdtool's pipe, 1 sample a command: ${usEach([await rrdtoolCost(lines)], lines.length)} an update`);
      const singles = updateLines(daemonPaths, ROUNDS, 1);
      const cost = await daemon?.batch(singles);
      if (cost !== undefined)
        print(`rrdcached BATCH, 1 sample a line, memory: ${usEach([cost], singles.length)} an update`);
    } else print("rrdtool or rrdcached is not installed");
    const { bytesPerFile } = (await ask("held", "held", 0, HELD_HOSTS)) as Held;
    print(`held in memory by the store: ${bytesPerFile.toFixed(0)} bytes a file, of ${HELD_HOSTS * METRICS} files`);
    const last = ourPaths.at(-1) as string;
    const lastS = withRrdFile(last, "r", last, (file) => lastUpdateS(liveView(file)));
    expect(lastS).toBe(sampleTimes(ROUNDS - 1).at(-1));
    expect(bytesPerFile).toBeGreaterThan(0);
  } finally {
    await daemon?.end();
    await ours.end();
    compiled.remove();
    rmSync(root, { recursive: true, force: true });
  }
});

/** Starts our process, which answers requests. */
function startOurs(script: string) {
  const child = spawn(process.execPath, ["--expose-gc", script], { stdio: ["pipe", "pipe", "inherit"] });
  const answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  return {
    async ask(question: Question): Promise<Cost | Held> {
      child.stdin.write(`${JSON.stringify(question)}\n`);
      const { value, done } = await answers.next();
      if (done === true) throw new Error(`ours ended: ${JSON.stringify(question)} was not answered`);
      return JSON.parse(value) as Cost | Held;
    },
    end(): Promise<void> {
      child.stdin.end();
      return ended;
    },
  };
}
