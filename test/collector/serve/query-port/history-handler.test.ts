/** Tests the full request path for host history that is served from the window. */
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { History, type HistoryPort } from "../../../../collector/history/history.js";
import { RecentWindow } from "../../../../collector/samples/window/recent-window.js";
import { BucketGrid } from "../../../../core/model/history/bucket-table.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { parseRequest, readHistory } from "../../../../core/wire/query-port/index.js";
import { createFakeHistory } from "../../../support/fake-current-state.js";
import { createFakeHandlers } from "../../../support/fake-handlers.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { type Cell, makeFrame } from "../../support.js";

const NOW_MS = 1_795_291_200_000;
const S = 1_000;

/** Creates a window with a frame for each time, given in seconds before now. Each cell uses its frame's timestamp. */
function createWindow(
  index: ClusterIndex,
  frames: Readonly<Record<number, readonly [string, string, number | string][]>>,
) {
  const window = new RecentWindow({ windowMs: 86_400_000, bytesMax: 1e9, archiving: false });
  const before = Object.keys(frames).map(Number);
  for (const [i, ago] of before.sort((a, b) => b - a).entries()) {
    const timeMs = NOW_MS - ago * S;
    const cells = (frames[ago] ?? []).map(([host, metric, value]): Cell => [host, metric, value, timeMs]);
    const newCells = Uint32Array.from(cells, (_, cell) => cell);
    const changes = { newCells, newCount: cells.length, newSeen: new Uint32Array(0), newSeenCount: 0 };
    window.add(makeFrame(index, { timeMs, cells }), changes, i + 1);
  }
  return window;
}

function setUp(overrides: Partial<HistoryPort> = {}) {
  const clock = new VirtualClock(NOW_MS);
  const index = new ClusterIndex("khab");
  const window = createWindow(index, {
    175: [["a", "load", 4]],
    115: [
      ["a", "load", 8],
      ["b", "load", 2],
      ["b", "os", "Linux"],
    ],
    85: [["a", "load", 6]],
    55: [
      ["a", "temp", 40],
      ["b", "load", 4],
    ],
    5: [
      ["a", "load", 2],
      ["a", "os", "Linux"],
    ],
  });
  const options = { window, archive: undefined, lastReplayed: () => 0, index: () => index };
  const realHistory = new History({ ...options, limits: { samplesMax: 5, bucketsMax: 10_000, cellsMax: 1_000 } });
  const history = createFakeHistory({
    read: (...query) => realHistory.read(...query),
    readMany: (...query) => realHistory.readMany(...query),
    bucketMany: (...query) => realHistory.bucketMany(...query),
    ...overrides,
  });
  const handlers = createFakeHandlers({ history, clock });
  const fetchDocument = async (query: string, client = "") => {
    const request = parseRequest(`grate:2/history?cluster=khab&${query}`);
    if (request.verb !== "history") throw new Error(JSON.stringify(request));
    const { error, build } = await handlers.handle(request, new AbortController().signal, client);
    const document = [...build()].join("");
    if (error !== undefined) readHistory(document);
    return document;
  };
  return { clock, text: fetchDocument, ask: async (query: string) => readHistory(await fetchDocument(query)) };
}

test("returns per-step minimum, average and maximum for each numeric metric, preserving gaps", async () => {
  const { ask } = setUp();
  const response = await ask("host=a&from=-120s&step=30s");
  expect(response).toMatchObject({ fromMs: NOW_MS - 120 * S, toMs: NOW_MS });
  const steps = { kind: "buckets", startMs: NOW_MS - 120 * S, stepMs: 30 * S };
  const load = Float64Array.of(8, 6, Number.NaN, 2);
  const temp = Float64Array.of(Number.NaN, Number.NaN, 40, Number.NaN);
  expect(response.series).toEqual([
    { host: "a", metric: "load", data: { ...steps, min: load, avg: load, max: load } },
    { host: "a", metric: "temp", data: { ...steps, min: temp, avg: temp, max: temp } },
  ]);
  const [{ data } = {}] = (await ask("host=a&from=-120s&step=60s")).series;
  expect(data).toMatchObject({ min: Float64Array.of(6, 2), avg: Float64Array.of(7, 2), max: Float64Array.of(8, 2) });
});

describe("limits", () => {
  test("rejects a request for more buckets than can be read at once", async () => {
    await expect(setUp().ask("host=a&from=-1h&step=5s")).rejects.toThrow(
      "at most 1000 buckets can be read per request; use a larger step or a shorter range",
    );
  });

  test("rejects a response that is too long to send", async () => {
    const grid = new BucketGrid(0, 1_000, 1);
    const names = Array.from({ length: 1_500 }, (_, i) => `metric${i}`);
    for (const row of names.keys()) {
      grid.addRow();
      for (let s = 0; s < 1_000; s++) grid.add(row, s, Math.PI * (s + row));
    }
    const table = grid.table();
    const { text: fetchDocument } = setUp({ bucketMany: async () => ({ names, table }) });
    const pending = fetchDocument("host=a&from=0&to=1&step=1ms");
    await expect(pending).rejects.toMatchObject({ code: "bad-request", problem: undefined });
    await expect(pending).rejects.toThrow(/exceeds 33554432 bytes; request a shorter range, a larger step/);
  });

  test("returns an error and stops reading when a request takes too long", async () => {
    let signal: AbortSignal | undefined;
    const { text: fetchDocument, clock } = setUp({
      bucketMany: (_names, _range, overrides) => {
        signal = overrides;
        return new Promise(() => {});
      },
    });
    const pending = fetchDocument("host=a&from=-1h&step=1m");
    const failed = expect(pending).rejects.toMatchObject({ code: "unavailable", problem: undefined });
    await turn();
    await clock.advance(30_000);
    await failed;
    await expect(pending).rejects.toThrow("took longer than 30 s");
    expect(signal?.aborted).toBe(true);
  });

  test("a client with too many concurrent requests is rejected, but other clients are not", async () => {
    const { text: fetchDocument } = setUp({ bucketMany: () => new Promise(() => {}) });
    for (let i = 0; i < 202; i++) fetchDocument("host=a&from=-1h&step=1m", "10.0.0.1").catch(() => {});
    await expect(fetchDocument("host=a&from=-1h&step=1m", "10.0.0.1")).rejects.toThrow(
      "200 requests are already waiting",
    );
    expect(readHistory(await fetchDocument("host=a&metric=load&from=-1h", "10.0.0.2")).series.length).toBe(1);
  });

  test("writes a long response in chunks, yielding to the event loop between chunks", async () => {
    const grid = new BucketGrid(0, 100, 1);
    const names = Array.from({ length: 1_000 }, (_, i) => `metric${i}`);
    for (const row of names.keys()) {
      grid.addRow();
      for (let s = 0; s < 100; s++) grid.add(row, s, s + 1 / 3);
    }
    const table = grid.table();
    const { text: fetchDocument } = setUp({ bucketMany: async () => ({ names, table }) });
    let turns = 0;
    let isDone = false;
    const pending = fetchDocument("host=a&from=0&to=0.1&step=1ms").finally(() => (isDone = true));
    while (!isDone) {
      await turn();
      turns++;
    }
    expect((await pending).length).toBeGreaterThan(5_000_000);
    expect(turns).toBeGreaterThan(10);
  });
});
