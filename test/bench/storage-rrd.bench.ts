/**
 * Measures the cost of RRD files, alternating between our engine, rrdtool's pipe and rrdcached. It covers updates in a
 * spill of 40 samples per file (budget: 0.5 us each), file creation, and memory per file. Run it with `npm run bench --
 * storage`.
 *
 * - HOSTS=30: the number of hosts, each with three copies of 35 files in gmetad's layout (630,760 bytes per file)
 * - ROUNDS=9: the number of spills of 40 samples; the results are the median of all but the first
 * - DIR=/dev/shm: the directory for the files; a tmpfs by default
 */
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { getLastUpdateS, readLiveView, withRrdFile } from "rrd-ts";
import { expect, test } from "vitest";
import { findProgram } from "../setup/peers.mjs";
import { compile } from "../storage/support/compiled.js";
import { type Cost, formatUsPerItem } from "./storage-rrd/cost.js";
import type { EngineRequest, MemoryUse } from "./storage-rrd/ours.js";
import { formatCreateLines, formatUpdateLines, measureRrdtool, Rrdcached } from "./storage-rrd/peers.js";
import { GMETAD_DEFINITION, generateTimes, listPaths, METRICS, SPILL_SAMPLES } from "./storage-rrd/samples.js";

const HOSTS = Number(process.env["HOSTS"] ?? 30);
const ROUNDS = Number(process.env["ROUNDS"] ?? 9);
const FILES = HOSTS * METRICS;
const UPDATES = FILES * SPILL_SAMPLES;
/** Number of hosts in the memory measurement. */
const MEMORY_HOSTS = 500;
const ENGINE_SCRIPT = "test/bench/storage-rrd/ours.ts";

const print = (text: string) => process.stdout.write(`${text}\n`);

test("measures RRD updates in spills, file creation and memory", { timeout: 1_800_000 }, async () => {
  const root = mkdtempSync(
    join(process.env["DIR"] ?? (existsSync("/dev/shm") ? "/dev/shm" : tmpdir()), "grate-bench-rrd-"),
  );
  const compiled = await compile(ENGINE_SCRIPT);
  const ours = startEngine(compiled.url(ENGINE_SCRIPT).pathname);
  const getDirectory = (name: string) => join(root, name);
  const send = (op: EngineRequest["op"], name: string, spill = 0, hosts = HOSTS) =>
    ours.send({ op, directory: getDirectory(name), hosts, spill });
  let daemon: Rrdcached | undefined;
  const costs = new Map<string, Cost[]>();
  const add = (name: string, cost: Cost) => costs.set(name, [...(costs.get(name) ?? []), cost]);
  try {
    print(
      `\n${FILES} files of ${GMETAD_DEFINITION.archives.length} archives in ${root}, us each: median and best of the rounds`,
    );
    const hasPeers = findProgram("rrdtool") !== undefined && findProgram("rrdcached") !== undefined;
    const ourPaths = listPaths(getDirectory("ours"), HOSTS);
    const pipePaths = listPaths(getDirectory("rrdtool"), HOSTS);
    const daemonPaths = listPaths(getDirectory("rrdcached"), HOSTS);
    // The programs take turns creating files, so that memory and disk conditions are the same for all.
    for (let host = 0; host < HOSTS; host += 5) {
      const hosts = Math.min(5, HOSTS - host);
      add("new files, ours", (await send("create", `new${host}`, 0, hosts)) as Cost);
      const paths = listPaths(getDirectory(`new${host}`), hosts);
      rmSync(getDirectory(`new${host}`), { recursive: true });
      if (hasPeers) add("new files, rrdtool's pipe", await measureRrdtool(formatCreateLines(paths)));
      rmSync(getDirectory(`new${host}`), { recursive: true, force: true });
    }
    for (const [name, cost] of costs) print(`${name}: ${formatUsPerItem(cost, Math.min(5, HOSTS) * METRICS)} per file`);
    costs.clear();
    await send("create", "ours");
    await send("store", "store", 0);
    if (hasPeers) {
      await measureRrdtool(formatCreateLines([...pipePaths, ...daemonPaths]));
      daemon = await Rrdcached.start();
    }
    for (let round = 0; round < ROUNDS; round++) {
      const contenders = [
        ["ours, files only", () => send("spill", "ours", round)],
        ["ours, the whole store", () => send("store", "store", round + 1)],
        [
          "rrdtool's pipe, 40 samples per command",
          () => measureRrdtool(formatUpdateLines(pipePaths, round, SPILL_SAMPLES)),
        ],
        [
          "rrdcached BATCH, 40 samples per line, memory",
          () => daemon?.batch(formatUpdateLines(daemonPaths, round, 40)),
        ],
        ["rrdcached FLUSH afterwards, files", () => daemon?.flush(daemonPaths)],
      ] as const;
      for (const [name, run] of hasPeers ? contenders : contenders.slice(0, 2)) {
        const cost = (await run()) as Cost | undefined;
        // Skip the first round, because the code has not been compiled yet.
        if (cost !== undefined && round > 0) add(name, cost);
      }
    }
    for (const [name, cost] of costs) print(`${name}: ${formatUsPerItem(cost, UPDATES)} per update`);
    if (hasPeers) {
      // Send one sample per command, as gmetad does, to files that are up to date.
      const lines = formatUpdateLines(pipePaths, ROUNDS, 1).slice(0, UPDATES / 10);
      print(
        `rrdtool's pipe, 1 sample per command: ${formatUsPerItem([await measureRrdtool(lines)], lines.length)} per update`,
      );
      const singles = formatUpdateLines(daemonPaths, ROUNDS, 1);
      const cost = await daemon?.batch(singles);
      if (cost !== undefined)
        print(`rrdcached BATCH, 1 sample per line, memory: ${formatUsPerItem([cost], singles.length)} per update`);
    } else print("rrdtool or rrdcached is not installed");
    const { bytesPerFile } = (await send("held", "held", 0, MEMORY_HOSTS)) as MemoryUse;
    print(
      `held in memory by the store: ${bytesPerFile.toFixed(0)} bytes per file, with ${MEMORY_HOSTS * METRICS} files`,
    );
    const last = ourPaths.at(-1) as string;
    const lastS = withRrdFile(last, "r", last, (file) => getLastUpdateS(readLiveView(file)));
    expect(lastS).toBe(generateTimes(ROUNDS - 1).at(-1));
    expect(bytesPerFile).toBeGreaterThan(0);
  } finally {
    await daemon?.end();
    await ours.end();
    compiled.remove();
    rmSync(root, { recursive: true, force: true });
  }
});

/** Starts the process that runs our engine, which handles one request at a time. */
function startEngine(script: string) {
  const child = spawn(process.execPath, ["--expose-gc", script], { stdio: ["pipe", "pipe", "inherit"] });
  const responses = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  return {
    async send(request: EngineRequest): Promise<Cost | MemoryUse> {
      child.stdin.write(`${JSON.stringify(request)}\n`);
      const { value, done } = await responses.next();
      if (done === true) throw new Error(`our engine exited without responding to ${JSON.stringify(request)}`);
      return JSON.parse(value) as Cost | MemoryUse;
    },
    end(): Promise<void> {
      child.stdin.end();
      return ended;
    },
  };
}
