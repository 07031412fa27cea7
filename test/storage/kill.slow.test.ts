/**
 * Tests durability under kill -9. A child process appends batches 0, 1, 2 ... and acknowledges each saved batch. It is
 * killed mid-write several times, always using the same file. Every acknowledged batch must be present, the next batch
 * must be either complete or absent, and the file must be valid.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { joinSeries } from "../../core/model/history/join-series.js";
import { closeDatabase } from "../../storage/sqlite/database.js";
import { SqliteArchive } from "../../storage/sqlite/sqlite-archive.js";
import { appendAndKill } from "./support/append-and-kill.js";
import { compile } from "./support/compiled.js";
import { createKey, createNumberedBatch, SAMPLES, SERIES } from "./support/numbered-batch.js";
import { openTestDatabase } from "./support/sqlite.js";
import { createTemporaryDirectory } from "./support/temporary.js";

/** Number of times the child is killed. `npm run torture -- storage` kills the whole collector a thousand times. */
const ROUNDS = 4;

const directory = createTemporaryDirectory();
const SOURCES = [
  "storage/open.ts",
  "storage/config.ts",
  "core/base/clock.ts",
  "core/base/log.ts",
  "test/storage/support/numbered-batch.ts",
];
const compiled = await compile(...SOURCES, "storage/worker/worker.ts");
afterAll(() => {
  compiled.remove();
  directory.remove();
});

/** The child program. It uses the worker thread, like the collector. */
const CHILD = join(directory.path, "child.mjs");
writeFileSync(
  CHILD,
  `
  const [{ openStorage }, { storageSchema }, { systemClock }, { silentLogger }, { createNumberedBatch }] = await Promise.all(
    ${JSON.stringify(SOURCES.map((source) => compiled.url(source).href))}.map((url) => import(url)),
  );
  const storage = await openStorage({
    stateDir: ${JSON.stringify(directory.path)}, config: storageSchema.parse({}), clock: systemClock, logger: silentLogger,
  });
  for (let number = Number(process.env.FIRST); ; number++) {
    await storage.archive.append(createNumberedBatch(number));
    process.stdout.write(number + "\\n");
  }
`,
);

test("keeps every acknowledged batch when the process is killed four times", async () => {
  const seed = Number(process.env["GRATE_SEED"] ?? process.hrtime.bigint() % 1_000_000n);
  process.stderr.write(`kill test: GRATE_SEED=${seed}\n`);
  const random = createRandom(seed);
  let savedCount = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const acknowledged = await appendAndKill({
      child: CHILD,
      first: savedCount,
      acknowledgements: 1 + Math.floor(random() * 40),
      delayMs: Math.floor(random() * 8),
    });
    expect(acknowledged, `round ${round}`).toBeGreaterThan(savedCount);
    savedCount = await checkFile(acknowledged);
  }
});

/**
 * Verifies the file and returns its batch count. The count includes all acknowledged batches and possibly the one that
 * was in progress.
 */
async function checkFile(acknowledged: number): Promise<number> {
  const file = join(directory.path, "history.db");
  const db = openTestDatabase(file);
  expect(db.pragma("integrity_check", { simple: true })).toBe("ok");
  const archive = new SqliteArchive(db, file);
  const read = (series: number) => archive.read({ key: createKey(series), fromMs: 0, toMs: 9e12 });
  const batches = ((await read(0))?.timesMs.length ?? 0) / SAMPLES;
  expect([acknowledged, acknowledged + 1]).toContain(batches);
  for (let series = 0; series < SERIES; series++) {
    const parts = Array.from({ length: batches }, (_, number) => createNumberedBatch(number)[series]?.series);
    expect(await read(series)).toEqual(joinSeries(parts.filter((part) => part !== undefined)));
  }
  closeDatabase(db);
  return batches;
}

/** Creates a pseudo-random number generator (mulberry32) that returns values in [0, 1). */
function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
