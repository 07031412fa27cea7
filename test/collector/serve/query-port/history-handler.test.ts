/** From request to document: the history of a host in the window, as a client gets it. */
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { History, type HistoryPort } from "../../../../collector/history/history.js";
import { RecentWindow } from "../../../../collector/samples/window/recent-window.js";
import { BucketGrid } from "../../../../core/model/history/bucket-table.js";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { parseRequest, readHistory } from "../../../../core/wire/query-port/index.js";
import { madeHistory } from "../../../support/fake-current-state.js";
import { madeQuestions } from "../../../support/fake-handlers.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { type Cell, makeFrame } from "../../support.js";

const NOW_MS = 1_795_291_200_000;
const S = 1_000;

/** A frame for each time, in seconds before now; its cells have the same time. */
function windowOf(index: ClusterIndex, frames: Readonly<Record<number, readonly [string, string, number | string][]>>) {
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

function setUp(given: Partial<HistoryPort> = {}) {
  const clock = new VirtualClock(NOW_MS);
  const index = new ClusterIndex("khab");
  const window = windowOf(index, {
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
  const made = new History({ ...options, limits: { samplesMax: 5, bucketsMax: 10_000, cellsMax: 1_000 } });
  const history = madeHistory({
    read: (...query) => made.read(...query),
    readMany: (...query) => made.readMany(...query),
    bucketMany: (...query) => made.bucketMany(...query),
    ...given,
  });
  const questions = madeQuestions({ history, clock });
  const text = async (query: string, asker = "") => {
    const request = parseRequest(`grate:2/history?cluster=khab&${query}`);
    if (request.verb !== "history") throw new Error(JSON.stringify(request));
    const { error, build } = await questions.answer(request, new AbortController().signal, asker);
    const document = [...build()].join("");
    if (error !== undefined) readHistory(document);
    return document;
  };
  return { clock, text, ask: async (query: string) => readHistory(await text(query)) };
}

test("all numbers of a host in steps: minimum, average and maximum, gaps as gaps, texts skipped", async () => {
  const { ask } = setUp();
  const answer = await ask("host=a&from=-120s&step=30s");
  expect(answer).toMatchObject({ fromMs: NOW_MS - 120 * S, toMs: NOW_MS });
  const steps = { kind: "buckets", startMs: NOW_MS - 120 * S, stepMs: 30 * S };
  const load = Float64Array.of(8, 6, Number.NaN, 2);
  const temp = Float64Array.of(Number.NaN, Number.NaN, 40, Number.NaN);
  expect(answer.series).toEqual([
    { host: "a", metric: "load", data: { ...steps, min: load, avg: load, max: load } },
    { host: "a", metric: "temp", data: { ...steps, min: temp, avg: temp, max: temp } },
  ]);
  const [{ data } = {}] = (await ask("host=a&from=-120s&step=60s")).series;
  expect(data).toMatchObject({ min: Float64Array.of(6, 2), avg: Float64Array.of(7, 2), max: Float64Array.of(8, 2) });
});

describe("limits", () => {
  test("more buckets than are read at once", async () => {
    await expect(setUp().ask("host=a&from=-1h&step=5s")).rejects.toThrow(
      "at most 1000 buckets are read for one answer, ask for longer steps or a shorter range",
    );
  });

  test("a text that is too long to send", async () => {
    const grid = new BucketGrid(0, 1_000, 1);
    const names = Array.from({ length: 1_500 }, (_, i) => `metric${i}`);
    for (const row of names.keys()) {
      grid.addRow();
      for (let s = 0; s < 1_000; s++) grid.add(row, s, Math.PI * (s + row));
    }
    const table = grid.table();
    const { text } = setUp({ bucketMany: async () => ({ names, table }) });
    const asked = text("host=a&from=0&to=1&step=1ms");
    await expect(asked).rejects.toMatchObject({ code: "bad-request", fault: undefined });
    await expect(asked).rejects.toThrow(/more than 33554432 bytes; ask for a shorter range, a larger step/);
  });

  test("a question that takes too long gets an error, and reading stops", async () => {
    let signal: AbortSignal | undefined;
    const { text, clock } = setUp({
      bucketMany: (_names, _range, given) => {
        signal = given;
        return new Promise(() => {});
      },
    });
    const asked = text("host=a&from=-1h&step=1m");
    const failed = expect(asked).rejects.toMatchObject({ code: "unavailable", fault: undefined });
    await turn();
    await clock.advance(30_000);
    await failed;
    await expect(asked).rejects.toThrow("took longer than 30 s");
    expect(signal?.aborted).toBe(true);
  });

  test("a client with too many questions at once is turned away, but not others", async () => {
    const { text } = setUp({ bucketMany: () => new Promise(() => {}) });
    for (let i = 0; i < 202; i++) text("host=a&from=-1h&step=1m", "10.0.0.1").catch(() => {});
    await expect(text("host=a&from=-1h&step=1m", "10.0.0.1")).rejects.toThrow(
      "200 of your requests are already waiting",
    );
    expect(readHistory(await text("host=a&metric=load&from=-1h", "10.0.0.2")).series.length).toBe(1);
  });

  test("a long answer is written in pieces, so that others have their turn", async () => {
    const grid = new BucketGrid(0, 100, 1);
    const names = Array.from({ length: 1_000 }, (_, i) => `metric${i}`);
    for (const row of names.keys()) {
      grid.addRow();
      for (let s = 0; s < 100; s++) grid.add(row, s, s + 1 / 3);
    }
    const table = grid.table();
    const { text } = setUp({ bucketMany: async () => ({ names, table }) });
    let turns = 0;
    let isDone = false;
    const asked = text("host=a&from=0&to=0.1&step=1ms").finally(() => (isDone = true));
    while (!isDone) {
      await turn();
      turns++;
    }
    expect((await asked).length).toBeGreaterThan(5_000_000);
    expect(turns).toBeGreaterThan(10);
  });
});
