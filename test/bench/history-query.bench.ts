/**
 * Measures the collector's cost of serving a host's charts. There are 1,000 hosts with one sample every 15 s; the last
 * hour is in the window and the preceding day is in SQLite, all in one thread. The results are medians of the process's
 * CPU time over several runs, so they are comparable only on the same machine.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { History } from "../../collector/history/history.js";
import { RecentWindow } from "../../collector/samples/window/recent-window.js";
import { SampleMemory } from "../../collector/samples/window/sample-memory.js";
import { systemClock } from "../../core/base/clock.js";
import { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import { parseRequest, readHistory } from "../../core/wire/query-port/index.js";
import { SqliteArchive } from "../../storage/sqlite/sqlite-archive.js";
import { openTestDatabase } from "../storage/support/sqlite.js";
import { createFakeHandlers } from "../support/fake-handlers.js";
import { SeededRandom } from "../support/seeded-random.js";

const HOSTS = 1_000;
const METRICS = Number(process.env["METRICS"] ?? 2);
const STEP_MS = 15_000;
const HOUR_FRAMES = 240;
const DAY_FRAMES = 24 * HOUR_FRAMES;
const SEED = 20_261;
const START_MS = 1_795_219_200_000;
const END_MS = START_MS + DAY_FRAMES * STEP_MS;
const RUNS = 9;

const directoryPath = mkdtempSync(join(tmpdir(), "grate-history-bench-"));
const database = openTestDatabase(join(directoryPath, "history.db"));
const archive = new SqliteArchive(database, "history.db");
const window = new RecentWindow({ windowMs: 3_600_000, bytesMax: 1e9, archiving: true });
const index = new ClusterIndex("khab");
const options = { window, archive, lastReplayed: () => 0, index: () => index };
const history = new History(options);
const clock = { ...systemClock, nowMs: () => END_MS };
const handlers = createFakeHandlers({ clock, history });

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

beforeAll(async () => {
  const random = new SeededRandom(SEED);
  const frame = new Frame(index, "bench");
  const rows = Array.from({ length: HOSTS }, (_, i) => index.row(`node${String(i).padStart(4, "0")}`));
  const memory = new SampleMemory();
  const columns = Array.from({ length: METRICS }, (_, i) => index.column(`metric_${i}`, "number"));
  const values = new Float64Array(HOSTS * METRICS);
  const newCells = Uint32Array.from({ length: HOSTS * METRICS }, (_, i) => i);
  for (let number = 1; number <= DAY_FRAMES; number++) {
    frame.clear();
    frame.timeMs = START_MS + number * STEP_MS - 1_000;
    for (const row of rows) {
      for (const column of columns) {
        const at = row * METRICS + column;
        // One value in three changes, as with a load average.
        if (random.chance(1 / 3)) values[at] = Math.round(random.next() * 3_200) / 100;
        frame.pushNumber(row, column, values[at] as number, frame.timeMs - random.below(5) * 1_000, 2);
      }
    }
    const changes = { newCells, newCount: frame.count, newSeen: new Uint32Array(0), newSeenCount: 0 };
    window.add(frame, changes, number);
    if (number % 40 > 0) continue;
    for (const part of window.batches(number, 20_000, memory)) {
      await archive.append(part);
      memory.markReturned();
    }
    window.markArchived(number);
    window.trim(frame.timeMs);
  }
}, 600_000);

afterAll(() => {
  database.close();
  rmSync(directoryPath, { recursive: true });
});

test.each([
  ["all metrics of a host x 50 min, 240 steps, from the window", "host=node0500&from=-50m&step=12500ms"],
  ["all metrics of a host x 1 h, 240 steps, across the boundary", "host=node0500&from=-1h&step=15s"],
  ["all metrics of a host x 23 h, 240 steps", "host=node0500&from=-23h&step=345s"],
  ["1 metric of a host x 1 h, samples", "host=node0500&metric=metric_0&from=-1h"],
])(
  "%s",
  async (label, query) => {
    const request = parseRequest(`grate:2/history?cluster=khab&${query}`);
    if (request.verb !== "history") throw new Error(JSON.stringify(request));
    const names = { cluster: "khab", host: request.host };
    const range = { fromMs: END_MS - ("agoMs" in request.from ? request.from.agoMs : 0), toMs: END_MS };
    const [total, read]: number[][] = [[], []];
    let text = "";
    for (let run = 0; run < RUNS; run++) {
      const before = readCpuMs();
      if (request.stepMs !== undefined) {
        await history.bucketMany(names, { ...range, stepMs: request.stepMs });
      }
      read?.push(readCpuMs() - before);
      const startMs = readCpuMs();
      text = [...(await handlers.handle(request, new AbortController().signal, "")).build()].join("");
      total?.push(readCpuMs() - startMs);
    }
    const document = readHistory(text);
    expect(document.series.length).toBeGreaterThan(0);
    const median = (times: number[] = []) => (times.sort((a, b) => a - b)[RUNS >> 1] ?? 0).toFixed(1);
    process.stderr.write(
      `${label}: ${median(total)} ms of CPU, of which ${median(read)} ms for reading; ${text.length} bytes\n`,
    );
  },
  120_000,
);
