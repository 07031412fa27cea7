/**
 * Serves a single request from all stores: the window, SQLite, RRD files and a real VictoriaMetrics. Each store holds
 * part of a four-hour range and overlaps the next by ten minutes, so that any gap or duplicate at a boundary is
 * detected.
 */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Collector } from "../../../collector/collector.js";
import { collectorSchema } from "../../../collector/config.js";
import { type Clock, systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { storageSchema } from "../../../storage/config.js";
import { openStorage, type Storage } from "../../../storage/open.js";
import { makeFrame } from "../../collector/support.js";
import { openRemote, parseRemoteConfig } from "../../storage/remote/support/remote.js";
import { getSkipReason, type Server, startVictoriaMetrics } from "../../storage/remote/support/servers.js";
import { type CompiledBundle, compile } from "../../storage/support/compiled.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";
import { MemoryLogFiles } from "../../support/memory-log-files.js";

/** A time on 2023-11-14 that is aligned to the RRD step. */
const START_MS = 1_700_000_100_000;
const STEP_MS = 15_000;
const KEY = { cluster: "khab", host: "n1", metric: "load_one" };
const LAST_MINUTE = 240;

const valueAt = (timeMs: number) => ((timeMs - START_MS) / STEP_MS) % 97;
const listTimes = (fromMinute: number, toMinute: number) =>
  Array.from({ length: (toMinute - fromMinute) * 4 }, (_, i) => START_MS + fromMinute * MINUTE_MS + i * STEP_MS);

function createBatch(fromMinute: number, toMinute: number): SeriesBatch {
  const timesMs = Float64Array.from(listTimes(fromMinute, toMinute));
  return { key: KEY, type: "double", units: "", series: { kind: "number", timesMs, values: timesMs.map(valueAt) } };
}

const skipReason = getSkipReason("victoria-metrics");
describe.skipIf(skipReason !== undefined)(
  `a metric spread across the window, SQLite, RRD files and VictoriaMetrics${skipReason === undefined ? "" : ` (${skipReason})`}`,
  () => {
    let compiled: CompiledBundle;
    const index = createTemporaryDirectory();
    const rrds = join(index.path, "rrds");
    let server: Server;
    let storage: Storage;
    let collector: Collector;
    let nowMs = START_MS;

    const open = (name: string, config: object) =>
      openStorage({
        stateDir: join(index.path, name),
        config: storageSchema.parse(config),
        logger: silentLogger,
        clock: systemClock,
        workerUrl: compiled.url("storage/worker/worker.ts"),
      });

    beforeAll(async () => {
      compiled = await compile("storage/worker/worker.ts");
      server = await startVictoriaMetrics(join(index.path, "vm"));
      const remote = { write: `${server.url}/api/v1/write`, query: server.url };
      const sender = openRemote(parseRemoteConfig(remote));
      await sender.append([createBatch(0, 70)]);
      await sender.close();
      await fetch(`${server.url}/internal/force_flush`);

      const gmetads = await open("gmetads", { sqlite: {}, rrd: { dir: rrds } });
      await gmetads.archive.append([createBatch(60, 130)]);
      await gmetads.close();

      storage = await open("ours", {
        sqlite: {},
        rrd: { dir: rrds, mode: "read" },
        remote: { ...remote, since: "2023-11-14" },
      });
      await storage.archive.append([createBatch(120, 190)]);
      const clock: Clock = { ...systemClock, nowMs: () => nowMs };
      collector = new Collector({
        config: collectorSchema.parse({}),
        instance: "all",
        clock,
        logger: silentLogger,
        files: new MemoryLogFiles(),
        archive: storage.archive,
      });
      await collector.start();
      const clusterDirectory = collector.index(KEY.cluster);
      if (clusterDirectory === undefined) throw new Error("BUG: the cluster is rejected");
      for (const timeMs of listTimes(180, LAST_MINUTE)) {
        nowMs = timeMs;
        const cells: [string, string, number, number][] = [[KEY.host, KEY.metric, valueAt(timeMs), timeMs]];
        collector.accept(makeFrame(clusterDirectory, { timeMs, cells }));
      }
    });

    afterAll(async () => {
      await collector?.stop();
      await storage?.close();
      await server?.stop();
      compiled.remove();
      index.remove();
    });

    test.each([
      ["the whole range", 0, LAST_MINUTE],
      ["a range spanning VictoriaMetrics and RRD", 50, 100],
      ["a range within the overlap of VictoriaMetrics and RRD", 62, 68],
      ["a range spanning RRD and SQLite", 100, 150],
      ["a range spanning SQLite and the window", 150, 220],
      ["all but the newest", 10, 185],
    ])("returns each sample exactly once: %s", async (_name, fromMinute, toMinute) => {
      const range = { fromMs: START_MS + fromMinute * MINUTE_MS, toMs: START_MS + toMinute * MINUTE_MS };
      const history = await collector.series.history.read({ key: KEY, ...range });
      expect(history?.kind).toBe("number");
      if (history?.kind !== "number") return;
      const times = listTimes(fromMinute, toMinute);
      expect([...history.timesMs]).toEqual(times);
      for (const [i, timeMs] of times.entries()) expect(history.values[i]).toBeCloseTo(valueAt(timeMs), 9);
    });

    test("returns the average, minimum and maximum of every ten-minute step", async () => {
      const stepMs = 10 * MINUTE_MS;
      const history = await collector.series.history.read({
        key: KEY,
        fromMs: START_MS,
        toMs: START_MS + 24 * stepMs,
        stepMs,
      });
      if (history?.kind !== "buckets") throw new Error(`expected buckets, got ${history?.kind}`);
      const times = listTimes(0, LAST_MINUTE);
      let checkedSteps = 0;
      for (const [i, average] of history.avg.entries()) {
        const startMs = history.startMs + i * stepMs;
        const values = times.filter((timeMs) => timeMs >= startMs && timeMs < startMs + stepMs).map(valueAt);
        if (values.length === 0) continue;
        checkedSteps++;
        expect(average, `from ${startMs}`).toBeCloseTo(values.reduce((sum, value) => sum + value) / values.length, 6);
        expect([history.min[i], history.max[i]]).toEqual([
          expect.closeTo(Math.min(...values), 9),
          expect.closeTo(Math.max(...values), 9),
        ]);
      }
      expect(checkedSteps).toBeGreaterThanOrEqual(24);
    });
  },
);
