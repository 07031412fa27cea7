/**
 * Writes to a real Prometheus and reads the data back. Does the same with a real VictoriaMetrics, which is restarted in
 * between.
 */
import { afterAll, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { Series } from "../../../core/model/history/series.js";
import type { RemoteArchive } from "../../../storage/remote/remote-archive.js";
import { openRemote, parseRemoteConfig } from "../../storage/remote/support/remote.js";
import {
  getSkipReason,
  type Server,
  startPrometheus,
  startVictoriaMetrics,
} from "../../storage/remote/support/servers.js";
import { createTemporaryDirectory } from "../../storage/support/temporary.js";

/** Start time of the test data. Prometheus accepts only samples within an hour of its newest sample. */
const START_MS = 1_700_000_000_000;
const SINCE = { since: "2023-11-01" };
const KEYS = ["load_one", "disk/part max", "é"].flatMap((metric) =>
  ["n1", 'n"2\\', "узел"].map((host) => ({ cluster: "<khab>", host, metric })),
);
const VALUES = [0.1, 97.3, 123456.789, 0, 3, 3, 1e-3, 42];

function createBatches(from: number, count: number): SeriesBatch[] {
  return KEYS.map((key, k) => {
    const timesMs = Float64Array.from({ length: count }, (_, i) => START_MS + k + (from + i) * 15_000);
    const values = timesMs.map((_, i) => k + (VALUES[(from + i) % VALUES.length] as number));
    return { key, type: "double", units: "", series: { kind: "number", timesMs, values } };
  });
}

const wholeRange = { fromMs: START_MS - 3_600_000, toMs: START_MS + 3_600_000 };
const toPairs = (series: Series | undefined) =>
  series?.kind === "number" ? [...series.timesMs].map((timeMs, i) => [timeMs, series.values[i]]) : series;

/** Creates a batch with one sample every 15 s, beginning at second `from`. */
function createLoadBatch(host: string, from: number, count: number, tmaxS?: number): SeriesBatch {
  const timesMs = Float64Array.from({ length: count }, (_, i) => START_MS + from * 1_000 + i * 15_000);
  const series = { kind: "number" as const, timesMs, values: timesMs.map(() => 1) };
  return { key: { cluster: "khab", host, metric: "load_ends" }, type: "double", units: "", tmaxS, series };
}

/**
 * Archives series that end at different times. Host "gone" sends until second 150, and so does "quiet", whose TMAX is
 * unknown. "back" is silent from second 150 to 600, and ends at 660.
 * @returns a function that lists the hosts shown by the server at a given second
 */
async function archiveUntilEnd(server: Server, archive: RemoteArchive): Promise<(second: number) => Promise<string[]>> {
  const spill = async (...batches: SeriesBatch[]) => {
    await archive.append(batches);
    await archive.endSpill();
  };
  await spill(
    createLoadBatch("gone", 0, 11, 20),
    createLoadBatch("back", 0, 11, 20),
    createLoadBatch("quiet", 0, 11),
    createLoadBatch("here", 0, 11, 20),
  );
  await spill(createLoadBatch("here", 165, 20, 20));
  await spill(createLoadBatch("here", 465, 20, 20), createLoadBatch("back", 600, 5, 20));
  return async (second) => {
    const parameters = new URLSearchParams({ query: "ganglia_load_ends", time: String(START_MS / 1_000 + second) });
    const response = await fetch(`${server.url}/api/v1/query?${parameters}`);
    const { data } = (await response.json()) as { data: { result: { metric: { host: string } }[] } };
    return data.result.map(({ metric }) => metric.host).sort();
  };
}

const ENDS: [second: number, hosts: string[]][] = [
  [150, ["back", "gone", "here", "quiet"]],
  [229, ["back", "gone", "here", "quiet"]],
  // This is 4 x 20 s after the host's last sample. Without a staleness marker, the host would be shown for five
  // minutes.
  [231, ["here", "quiet"]],
  [440, ["here", "quiet"]],
  [610, ["back", "here"]],
  [745, ["here"]],
];

const servers: Server[] = [];
const directories: { remove(): void }[] = [];
afterAll(async () => {
  for (const server of servers) await server.stop();
  for (const directory of directories) directory.remove();
});

function createDirectory(): string {
  const temporary = createTemporaryDirectory();
  directories.push(temporary);
  return temporary.path;
}

const noPrometheus = getSkipReason("prometheus");
describe.skipIf(noPrometheus !== undefined)(
  `Prometheus${noPrometheus === undefined ? "" : ` (${noPrometheus})`}`,
  () => {
    test("returns every series bit for bit and stores duplicate samples only once", async () => {
      const server = await startPrometheus(createDirectory());
      servers.push(server);
      const config = parseRemoteConfig({
        ...SINCE,
        write: `${server.url}/api/v1/write`,
        query: server.url,
        labels: { site: "north" },
        "samples-per-request": 25,
      });
      const archive = openRemote(config);
      await archive.append(createBatches(0, 40));
      await archive.append(createBatches(30, 30));
      expect(archive.health()).toMatchObject({
        message: "",
        counters: { sentSamplesTotal: 540, rejectedSamplesTotal: 0 },
      });
      for (const [k, key] of KEYS.entries()) {
        expect(toPairs(await archive.read({ key, ...wholeRange }))).toEqual(toPairs(createBatches(0, 60)[k]?.series));
      }
      // Write a gap. Prometheus accepts the marker, and omits it from responses.
      const [first] = createBatches(60, 2) as [SeriesBatch];
      if (first.series.kind === "number") first.series.values[0] = Number.NaN;
      await archive.append([first]);
      expect(toPairs(await archive.read({ key: first.key, ...wholeRange }))).toHaveLength(61);
      await archive.close();

      // After a kill, the new process does not know what the previous one has sent.
      const restarted = openRemote(config);
      await restarted.append(createBatches(20, 90).slice(1));
      for (const [k, key] of KEYS.entries()) {
        if (k === 0) continue;
        expect(toPairs(await restarted.read({ key, ...wholeRange }))).toEqual(
          toPairs(createBatches(0, 110)[k]?.series),
        );
      }
      // Prometheus accepts a duplicate of the newest sample, so that sample does not count as rejected.
      expect(restarted.health().counters["rejectedSamplesTotal"]).toBe(8 * 39);
      await restarted.close();
    });

    test("does not show a series after it has ended", async () => {
      const server = await startPrometheus(createDirectory());
      servers.push(server);
      const archive = openRemote(
        parseRemoteConfig({ ...SINCE, write: `${server.url}/api/v1/write`, query: server.url }),
      );
      const hostsAt = await archiveUntilEnd(server, archive);
      for (const [second, hosts] of ENDS) expect([second, await hostsAt(second)]).toEqual([second, hosts]);
      expect(archive.health()).toMatchObject({
        message: "",
        counters: { endedSeriesTotal: 3, rejectedSamplesTotal: 0, sentSamplesTotal: 4 * 11 + 40 + 5 + 3 },
      });
      // The marker is not read back as a sample.
      const key = { cluster: "khab", host: "gone", metric: "load_ends" };
      expect(toPairs(await archive.read({ key, ...wholeRange }))).toHaveLength(11);
      await archive.close();
    });
  },
);

const noVictoria = getSkipReason("victoria-metrics");
describe.skipIf(noVictoria !== undefined)(
  `VictoriaMetrics${noVictoria === undefined ? "" : ` (${noVictoria})`}`,
  () => {
    test("calls fail while the server is stopped, and duplicate samples are stored only once", async () => {
      const data = createDirectory();
      const first = await startVictoriaMetrics(data);
      const config = parseRemoteConfig({ ...SINCE, write: `${first.url}/api/v1/write`, query: first.url });
      const archive = openRemote(config);
      await archive.append(createBatches(0, 10));
      // Flush samples to disk before stopping the server.
      await fetch(`${first.url}/internal/force_flush`);
      await first.stop();
      const unreachableError = { code: "storage-remote" };
      await expect(archive.append(createBatches(10, 10))).rejects.toMatchObject(unreachableError);
      await expect(archive.read({ key: KEYS[0] as (typeof KEYS)[number], ...wholeRange })).rejects.toMatchObject(
        unreachableError,
      );
      servers.push(await startVictoriaMetrics(data, Number(new URL(first.url).port)));
      await archive.append(createBatches(5, 20));
      await fetch(`${first.url}/internal/force_flush`);
      for (const [k, key] of KEYS.entries()) {
        expect(toPairs(await archive.read({ key, ...wholeRange }))).toEqual(toPairs(createBatches(0, 25)[k]?.series));
      }
      await archive.close();
    });

    test("does not show a series after it has ended", async () => {
      const server = await startVictoriaMetrics(createDirectory());
      servers.push(server);
      const archive = openRemote(
        parseRemoteConfig({ ...SINCE, write: `${server.url}/api/v1/write`, query: server.url }),
      );
      const hostsAt = await archiveUntilEnd(server, archive);
      await fetch(`${server.url}/internal/force_flush`);
      for (const [second, hosts] of ENDS) expect([second, await hostsAt(second)]).toEqual([second, hosts]);
      expect(archive.health().counters).toMatchObject({ endedSeriesTotal: 3, rejectedSamplesTotal: 0 });
      await archive.close();
    });
  },
);
