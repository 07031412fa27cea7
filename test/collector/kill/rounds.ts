import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { createNodeLogFiles } from "../../../core/record-log/record-log-files.js";
import { closeDatabase } from "../../../storage/sqlite/database.js";
import { SqliteArchive } from "../../../storage/sqlite/sqlite-archive.js";
import { compile } from "../../storage/support/compiled.js";
import { openTestDatabase } from "../../storage/support/sqlite.js";
import { SeededRandom } from "../../support/seeded-random.js";
import type { FeederOptions } from "./feeder.js";
import { checkRrdFiles } from "./rrd-files.js";
import { computeNumber, computeText, getFrameNumber, getFrameTimeMs, SERIES } from "./samples.js";

/** Number of frames from earlier rounds that are rechecked after each kill. */
const LOOKBACK_FRAMES = 50;
/** Number of rounds between checks of all frames. */
const FULL_CHECK_EVERY = 100;

export interface KillReport {
  readonly kills: number;
  /** Number of samples that were acknowledged and found. */
  readonly samples: number;
  /** Number of RRD rows that were compared, many of them repeatedly. */
  readonly rows: number;
  /** Number of kills after which the in-flight frame was present even though it had not been acknowledged. */
  readonly unacknowledged: number;
}

/**
 * Repeatedly kills a collector under load (kill -9), reusing the same state directory. After each kill, every
 * acknowledged sample must be present, and the in-flight frame must be either complete or absent. No sample may be
 * duplicated and no file may be corrupt.
 */
export async function runKillRounds(rounds: number, seed: number, log = (_line: string) => {}): Promise<KillReport> {
  const random = new SeededRandom(seed);
  const stateDir = mkdtempSync(join(tmpdir(), "grate-kill-"));
  const compiled = await compile("test/collector/kill/feeder.ts", "storage/worker/worker.ts");
  const feeder = fileURLToPath(compiled.url("test/collector/kill/feeder.ts"));
  let [frames, unacknowledged, samples, rows] = [1, 0, 0, 0];
  try {
    for (let round = 0; round < rounds; round++) {
      const firstFrame = frames;
      const options: FeederOptions = {
        stateDir,
        firstFrame,
        spillEvery: 5 + random.below(60),
        segmentBytesMax: 10_000 + random.below(400_000),
        pauseMs: 1 + random.below(8),
      };
      // The kill usually comes while the collector is working, and sometimes during startup, before the first frame.
      const isLast = round === rounds - 1;
      const acknowledgements = random.chance(0.1) && !isLast ? 0 : 1 + random.below(150);
      // Delay the last kill until a spill has finished. Otherwise, on a slow machine, there might be no RRD files to
      // check.
      const mayKill = () => !isLast || existsSync(join(stateDir, "rrds/.grate-coverage.json"));
      const acknowledged = await feedAndKill(feeder, options, acknowledgements, random.below(30), mayKill);
      const from =
        round % FULL_CHECK_EVERY === FULL_CHECK_EVERY - 1 || round === rounds - 1 ? 1 : firstFrame - LOOKBACK_FRAMES;
      frames = await checkState(stateDir, Math.max(1, from), acknowledged);
      rows += checkRrdFiles(join(stateDir, "rrds"), frames);
      unacknowledged += frames - acknowledged;
      samples += (acknowledged - firstFrame) * SERIES.length;
      log(`round ${round}: ${acknowledged - firstFrame} frames acknowledged, ${frames - 1} in all`);
    }
    return { kills: rounds, samples, rows, unacknowledged };
  } finally {
    compiled.remove();
    rmSync(stateDir, { recursive: true, force: true });
  }
}

/** Runs the feeder, kills it, and returns the number of the first unacknowledged frame. */
async function feedAndKill(
  feeder: string,
  options: FeederOptions,
  acknowledgements: number,
  delayMs: number,
  mayKill: () => boolean,
): Promise<number> {
  const child = spawn(process.execPath, [feeder, JSON.stringify(options)], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  let next = options.firstFrame;
  // Startup takes a few hundred milliseconds.
  if (acknowledgements === 0) setTimeout(() => child.kill("SIGKILL"), delayMs * 30);
  for await (const line of createInterface({ input: child.stdout })) {
    expect(Number(line)).toBe(next);
    next++;
    if (acknowledgements > 0 && next >= options.firstFrame + acknowledgements && mayKill())
      setTimeout(() => child.kill("SIGKILL"), delayMs);
  }
  expect((await exited)[1], "how the process ended").toBe("SIGKILL");
  return next;
}

/** Checks the state after a kill and returns the last frame number found plus one. */
async function checkState(stateDir: string, from: number, acknowledged: number): Promise<number> {
  const file = join(stateDir, "history.db");
  const db = openTestDatabase(file);
  expect(db.pragma("integrity_check", { simple: true })).toBe("ok");
  const warnings: string[] = [];
  const logger = Object.assign(Object.create(silentLogger), {
    warn: (fields: object) => warnings.push(JSON.stringify(fields)),
  });
  const collector = new Collector({
    config: collectorSchema.parse({ window: "3m" }),
    instance: "check",
    clock: { ...systemClock, nowMs: () => getFrameTimeMs(acknowledged) },
    logger,
    files: createNodeLogFiles(join(stateDir, "frames")),
    archive: new SqliteArchive(db, file),
  });
  await collector.start();
  // A kill may leave a torn write at the end, but must not corrupt a complete record.
  expect(
    warnings.filter((line) => !/has a truncated header|bytes shorter than its declared length/.test(line)),
  ).toEqual([]);
  let frames = -1;
  for (const [series, { key, isText }] of SERIES.entries()) {
    const found = await collector.series.history.read({
      key,
      fromMs: getFrameTimeMs(from),
      toMs: getFrameTimeMs(acknowledged + 10),
    });
    if (found?.kind === "buckets") throw new Error("BUG: buckets without a step");
    const timesMs = found?.timesMs ?? new Float64Array(0);
    const values = found === undefined ? [] : found.kind === "text" ? found.texts : found.values;
    const end = timesMs.length === 0 ? from : getFrameNumber(timesMs.at(-1) as number) + 1;
    if (frames < 0) frames = end;
    const name = `${key.host}/${key.metric}`;
    expect(end, `frames of ${name}`).toBe(frames);
    expect([acknowledged, acknowledged + 1]).toContain(end);
    expect(timesMs.length, `samples of ${name}`).toBe(end - from);
    const getExpected = isText ? computeText : computeNumber;
    // A torture run makes half a million comparisons, so matchers are called only on a mismatch.
    for (let i = 0; i < end - from; i++) {
      const [value, wanted, frame] = [values[i], getExpected(series, from + i), getFrameNumber(timesMs[i] as number)];
      if (value !== wanted || frame !== from + i) expect([frame, value], name).toEqual([from + i, wanted]);
    }
  }
  await collector.stop();
  closeDatabase(db);
  return frames;
}
