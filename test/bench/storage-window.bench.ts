/**
 * Measures the window and its log: bytes and time per sample, reads, main-loop pauses, and the memory of a whole
 * collector. Times are the CPU time of all threads of the process, so other load on the machine has little effect.
 *
 * - HOSTS=1000: the size of the emulated cluster
 * - POLLS=240: the number of polls, which is an hour at 15 s
 * - EVERY=3: seconds between polls in the whole-collector test, which runs for POLLS polls; 0 skips that test
 * - SEED: the seed for the values
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setImmediate, setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { ALLOCATOR_ENVIRONMENT } from "../../app/process/allocator.js";
import { Collector } from "../../collector/collector.js";
import { collectorSchema } from "../../collector/config.js";
import { TOKEN_FILE } from "../../collector/people/token.js";
import { SAMPLES_PER_SLICE } from "../../collector/samples/spill/spill.js";
import { RecentWindow } from "../../collector/samples/window/recent-window.js";
import { SampleMemory } from "../../collector/samples/window/sample-memory.js";
import { AllChanges } from "../../collector/state/frame-changes.js";
import type { Clock } from "../../core/base/clock.js";
import { systemClock } from "../../core/base/clock.js";
import { silentLogger } from "../../core/base/log.js";
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { createNodeLogFiles } from "../../core/record-log/record-log-files.js";
import { compile } from "../storage/support/compiled.js";
import { EmulatedHosts, POLL_MS } from "../support/emulated-hosts.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { runProcess } from "../support/rig/process.js";
import { get } from "../support/rig/request.js";
import { readProcessUsage } from "../support/rig/usage.js";
import { RRAS } from "./collector/peers.js";
import { createTriggersYaml, TRIGGER_COUNT } from "./collector/triggers.js";
import { SEED, startEmulator } from "./emulator/start.js";
import type { Pauses } from "./loop-turns.js";
import type { Settings as PausesSettings, SpillPauses } from "./storage-window/pauses.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const POLLS = Number(process.env["POLLS"] ?? 240);
const EVERY_S = Number(process.env["EVERY"] ?? 3);
const MIB = 2 ** 20;
const T = 1_795_289_045_000;
/** Number of warm-up polls needed for the JIT compiler to optimize the code. */
const WARM_UP = 10;

const folder = mkdtempSync(join(tmpdir(), "grate-bench-window-"));
// Cleanup needs a long timeout because there are tens of thousands of files.
afterAll(() => rmSync(folder, { recursive: true, force: true }), 300_000);

const printLine = (line: string) => process.stdout.write(`${line}\n`);

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Returns the CPU time of one call in ms, after a warm-up call. */
function measureCall(calls: number, action: () => void): number {
  action();
  const begin = readCpuMs();
  for (let i = 0; i < calls; i++) action();
  return (readCpuMs() - begin) / calls;
}

test.each(["groups", "each"] as const)(
  "measures the window's memory and time, with ages set to %s",
  { timeout: 0 },
  async (ages) => {
    const hosts = new EmulatedHosts({ hosts: HOSTS, seed: SEED, ages });
    const directory = new ClusterIndex("c");
    hosts.registerHostsAndMetrics(directory);
    const frame = new Frame(directory, "bench");
    const window = new RecentWindow({ windowMs: POLLS * POLL_MS, bytesMax: 2 ** 30, archiving: true });
    const all = new AllChanges();
    const times: number[] = [];
    for (let poll = 0; poll < POLLS; poll++) {
      hosts.fill(frame, T + poll * POLL_MS);
      const begin = readCpuMs();
      window.add(frame, all.forFrame(frame), poll + 1);
      if (poll >= WARM_UP) times.push(readCpuMs() - begin);
    }
    const bytes = window.bytes / window.samples;
    const sum = times.reduce((a, b) => a + b, 0);
    times.sort((a, b) => a - b);
    const formatQuantile = (part: number) => (times[Math.floor((times.length - 1) * part)] as number).toFixed(1);
    const encodeNs = (sum / times.length / hosts.cells) * 1e6;
    printLine(`seed ${SEED}, ${HOSTS} hosts x ${hosts.cells / HOSTS} metrics x ${POLLS} polls, ages by ${ages}:`);
    printLine(`  ${bytes.toFixed(3)} bytes per sample (budget 8), ${(window.bytes / MIB).toFixed(1)} MiB`);
    printLine(
      `  adding a poll: ${encodeNs.toFixed(0)} ns per sample; median ${formatQuantile(0.5)} ms, 99 % ${formatQuantile(0.99)} ms, worst ${formatQuantile(1)} ms`,
    );
    const column = directory.findColumn("mem_free", "number");
    const read = (rows?: ReadonlySet<number>) =>
      window.readColumn(directory, column, 0, Number.MAX_SAFE_INTEGER, () => {}, rows);
    const row = directory.findRow(hosts.hostName(HOSTS >> 1));
    printLine(`  one series over an hour: ${measureCall(200, () => read(new Set([row]))).toFixed(2)} ms`);
    const columnMs = measureCall(20, () => read());
    printLine(
      `  one metric of all hosts: ${columnMs.toFixed(1)} ms, ${((columnMs * 1e6) / HOSTS / POLLS).toFixed(0)} ns per sample`,
    );
    const memory = new SampleMemory();
    const slices = window.batches(Number.MAX_SAFE_INTEGER, SAMPLES_PER_SLICE, memory);
    const delay = monitorEventLoopDelay({ resolution: 1 });
    delay.enable();
    const begin = readCpuMs();
    let [parts, samples, worstMs] = [0, 0, 0];
    for (let before = performance.now(); ; before = performance.now()) {
      const part = slices.next();
      if (part.done === true) break;
      memory.markReturned();
      worstMs = Math.max(worstMs, performance.now() - before);
      parts++;
      for (const { series } of part.value) samples += series.timesMs.length;
      await setImmediate();
    }
    delay.disable();
    const readNs = ((readCpuMs() - begin) / samples) * 1e6;
    printLine(
      `  all series for the archive: ${parts} parts, ${readNs.toFixed(0)} ns per sample, worst part ${worstMs.toFixed(1)} ms`,
    );
    printLine(
      `  event loop meanwhile: 99 % ${(delay.percentile(99) / 1e6).toFixed(1)} ms, worst ${(delay.max / 1e6).toFixed(1)} ms`,
    );
    expect(bytes).toBeLessThanOrEqual(8);
  },
);

test("measures the log's bytes per sample and the time to read it back", { timeout: 0 }, async () => {
  let nowMs = T;
  const clock: Clock = {
    ...systemClock,
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer: () => ({ cancel() {} }),
  };
  const createCollector = () =>
    new Collector({
      config: collectorSchema.parse({}),
      instance: "bench",
      clock,
      logger: silentLogger,
      files: createNodeLogFiles(join(folder, "frames")),
    });
  const hosts = new EmulatedHosts({ hosts: HOSTS, seed: SEED });
  const collector = createCollector();
  await collector.start();
  const directory = collector.index("c") as ClusterIndex;
  hosts.registerHostsAndMetrics(directory);
  const frame = new Frame(directory, "bench");
  const polls = Math.min(POLLS, 120);
  let acceptMs = 0;
  for (let poll = 0; poll < polls; poll++, nowMs += POLL_MS) {
    hosts.fill(frame, nowMs);
    const begin = readCpuMs();
    collector.accept(frame);
    if (poll >= WARM_UP) acceptMs += readCpuMs() - begin;
  }
  const samples = polls * hosts.cells;
  const { logBytes = 0, newCells } = collector.health().counters;
  expect(newCells).toBe(samples);
  await collector.stop();
  const [begin, beginWall] = [readCpuMs(), performance.now()];
  const next = createCollector();
  await next.start();
  const [readMs, wallMs] = [readCpuMs() - begin, performance.now() - beginWall];
  expect(next.health().counters).toMatchObject({ replayedFrames: polls, windowFrames: polls });
  await next.stop();
  printLine(`seed ${SEED}, the log of ${polls} polls of ${HOSTS} hosts:`);
  printLine(`  ${(logBytes / samples).toFixed(2)} bytes per sample including names and checkpoint`);
  const acceptNs = (acceptMs / (polls - WARM_UP) / hosts.cells) * 1e6;
  printLine(`  adding a frame to table, log and window: ${acceptNs.toFixed(0)} ns per sample`);
  const formatRate = (ms: number) => (samples / ms / 1_000).toFixed(1);
  printLine(
    `  read back: ${formatRate(readMs)} million samples per CPU second (budget 2), ${formatRate(wallMs)} in wall time`,
  );
});

/** Number of spills to SQLite and RRD files, with forty frames each. The first spill creates the files. */
const SPILLS = 4;
const FRAMES_PER_SPILL = 40;
const PAUSE_MS_MAX = 5;

test("measures main-loop pauses while a collector spills", { timeout: 0 }, async () => {
  const settings: PausesSettings = {
    directory: join(folder, "pauses"),
    hosts: HOSTS,
    seed: SEED,
    rras: RRAS.small,
    spills: SPILLS,
    framesPerSpill: FRAMES_PER_SPILL,
  };
  const compiled = await compile("test/bench/storage-window/pauses.ts", "storage/worker/worker.ts");
  try {
    const main = fileURLToPath(compiled.url("test/bench/storage-window/pauses.ts"));
    const result = await runProcess(process.execPath, [main, JSON.stringify(settings)], { env: ALLOCATOR_ENVIRONMENT });
    const spills = result.stdout.split("\n").flatMap((line) => (line === "" ? [] : (JSON.parse(line) as SpillPauses)));
    printLine(`seed ${SEED}, spills of ${FRAMES_PER_SPILL} polls of ${HOSTS} hosts into SQLite and RRD files.`);
    printLine(
      `Main-loop turns as duration/CPU, excluding waits for a core (budget ${PAUSE_MS_MAX} ms); idle loop in brackets:`,
    );
    for (const [i, { cells, samples, seconds, spill, idle }] of spills.entries()) {
      const formatTurns = (all: Pauses["longest"]) =>
        all.map(({ ms, cpuMs }) => `${ms.toFixed(1)}/${cpuMs.toFixed(1)}`).join(", ");
      const list = (all: readonly number[]) => all.map((ms) => ms.toFixed(1)).join(", ") || "none";
      printLine(
        `  spill ${i + 1}: ${(samples / 1e6).toFixed(2)} million samples in ${seconds.toFixed(1)} s; longest ` +
          `${formatTurns(spill.longest)} (${formatTurns(idle.longest)}) ms; 99 % ${spill.p99Ms.toFixed(1)} (${idle.p99Ms.toFixed(1)}) ms; ` +
          `garbage collections ${list(spill.collectionsMs)} ms; waited for a core ${spill.waitedMs.toFixed(0)} ms in total`,
      );
      expect(samples).toBeGreaterThan(0.8 * cells);
    }
    expect(spills.length, result.stderr).toBe(SPILLS);
  } finally {
    compiled.remove();
  }
});

test.runIf(EVERY_S > 0)("measures the memory of a whole collector", { timeout: 0 }, async () => {
  const machine = makeEmptyNamespace();
  const state = join(folder, "state");
  mkdirSync(state);
  // The ages of values vary within one interval, so that every value is new at every poll.
  const settings = { hosts: HOSTS, address: "127.0.0.1", ports: [18_649], intervalS: EVERY_S };
  const emulator = await startEmulator(settings, { namespace: machine.namespace });
  // Spill after the same number of polls as a collector that polls every 15 s and spills every ten minutes.
  const config = [
    "sources:",
    `  - { name: all, type: ganglia-xml, address: ["127.0.0.1:18649"], every: ${EVERY_S}s }`,
    `spill-every: ${40 * EVERY_S}s`,
    "storage:",
    `  rrd: { dir: rrds, rras: [${RRAS.small.map((rra) => `"${rra}"`).join(", ")}] }`,
    "  sqlite: {}",
    createTriggersYaml(),
    "",
  ].join("\n");
  const grate = startGrate(["collector", "-c", writeConfig(folder, config), "--state", state], {
    namespace: machine.namespace,
    env: ALLOCATOR_ENVIRONMENT,
  });
  try {
    const fetchMetric = async (name: string) => {
      const token = readFileSync(join(state, TOKEN_FILE), "utf8").trim();
      const { body } = await get(machine.namespace, "http://127.0.0.1:8663/metrics", token);
      return Number(new RegExp(`^grate_${name} (\\S+)$`, "m").exec(body)?.[1] ?? 0);
    };
    for (let polls = 0; polls < POLLS; polls = await fetchMetric("window_frames")) {
      await setTimeout(Math.min(60, POLLS - polls) * EVERY_S * 1_000);
      if (grate.child.exitCode !== null) throw new Error(grate.stderr());
    }
    const [frames, bytes] = [await fetchMetric("window_frames"), await fetchMetric("window_bytes")];
    const { rssBytes, pssBytes } = readProcessUsage(grate.child.pid as number);
    const changes = await fetchMetric("new_values_total");
    printLine(
      `seed ${SEED}, grate collector with SQLite, RRD files and ${TRIGGER_COUNT} triggers, ` +
        `${frames} polls of ${HOSTS} hosts, ${changes} new values:`,
    );
    printLine(`  ${(rssBytes / MIB).toFixed(0)} MiB RSS (budget 150), ${(pssBytes / MIB).toFixed(0)} MiB PSS`);
    printLine(`  window ${(bytes / MIB).toFixed(1)} MiB, ${await fetchMetric("spills_total")} spills`);
    expect(changes).toBeGreaterThan(0.9 * POLLS * HOSTS * 39);
  } finally {
    await grate.stop();
    await emulator.stop();
    machine.remove();
  }
});
