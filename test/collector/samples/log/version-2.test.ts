/**
 * The log in test/fixtures/frame-log was left by a program of December 2026 that was killed. It has eight frames, two of which
 * had to wait because the disk was full.
 */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { MemoryLogFiles } from "../../../support/memory-log-files.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { type Cell, directoryOf, makeCollector } from "../../support.js";

const FOLDER = "test/fixtures/frame-log";
const FIRST_MS = 1_767_225_600_000;
const S = 1_000;
const HOSTS = 130;
const FRAMES = 8;

/** Whole and decimal numbers, large ones and none; some stay the same, some are missing. Ages in seconds, ms and fractions. */
function cellsOf(frame: number, timeMs: number): Cell[] {
  return Array.from({ length: HOSTS }, (_, h) => h).flatMap((h): Cell[] => {
    const host = `h${h}`;
    const cells: Cell[] = [
      [host, "load", ((h * frame) % 97) / 4, timeMs - (h % 3) * S],
      [host, "bytes", h === 5 ? Number.NaN : 2 ** 50 * (h - 64) + frame, timeMs - h],
      [host, "os", h % 7 === frame % 7 ? "Linux ä" : `Linux ${h % 5}`, timeMs - 0.5],
    ];
    if ((h + frame) % 11 === 0) cells.push([host, "rare", Math.sin(h + frame), timeMs - 2 * 86_400 * S]);
    if (h === 100) cells.push([host, "load", -frame, timeMs + 1]);
    return cells;
  });
}

it("has every sample, and the current state", async () => {
  const files = new MemoryLogFiles();
  for (const name of readdirSync(FOLDER)) files.put(name, readFileSync(`${FOLDER}/${name}`));
  const clock = new VirtualClock(FIRST_MS + FRAMES * 15 * S);
  const collector = makeCollector({ clock, files });
  await collector.start();
  expect(collector.health()).toMatchObject({ ready: true, counters: { replayedFrames: FRAMES, logTornBytes: 0 } });

  const expected = new Map<string, [timeMs: number, value: number | string][]>();
  for (let frame = 0; frame < FRAMES; frame++) {
    for (const [host, metric, value, timeMs] of cellsOf(frame, FIRST_MS + (frame + 1) * 15 * S)) {
      const name = `${host}/${metric}`;
      expected.set(name, [...(expected.get(name) ?? []), [timeMs, value]]);
    }
  }
  const index = directoryOf(collector);
  const view = collector.view("c");
  for (const [name, samples] of expected) {
    const [host = "", metric = ""] = name.split("/");
    const answer = await collector.series.history.read({
      key: { cluster: "c", host, metric },
      fromMs: 0,
      toMs: clock.nowMs() + 2,
    });
    if (answer === undefined || answer.kind === "buckets") throw new Error(`no samples of ${name}`);
    const values = answer.kind === "text" ? answer.texts : answer.values;
    expect(
      Array.from(answer.timesMs, (timeMs, i) => [timeMs, values[i]]),
      name,
    ).toEqual(samples);
    const column = view?.column(index.findColumn(metric, answer.kind));
    const current = column?.kind === "text" ? column.texts : column?.values;
    expect(current?.[index.findRow(host)], name).toEqual(samples.at(-1)?.[1]);
  }
  await collector.stop();

  const next = makeCollector({ clock, files: files.afterKill() });
  await next.start();
  expect(next.health().counters, "in the log of this version").toMatchObject({ replayedFrames: FRAMES });
});
