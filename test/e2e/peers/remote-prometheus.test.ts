/** Writes to a real Prometheus and reads back; the same with a real VictoriaMetrics, which is restarted in between. */
import { afterAll, describe, expect, test } from "vitest";
import type { SeriesBatch } from "../../../core/model/history/archive.js";
import type { Series } from "../../../core/model/history/series.js";
import type { RemoteArchive } from "../../../storage/remote/remote-archive.js";
import { openRemote, remoteConfig } from "../../storage/remote/support/remote.js";
import { missing, type Server, startPrometheus, startVictoriaMetrics } from "../../storage/remote/support/servers.js";
import { temporaryDirectory } from "../../storage/support/temporary.js";

/** Prometheus accepts only samples within an hour of the newest. */
const START_MS = 1_700_000_000_000;
const SINCE = { since: "2023-11-01" };
const KEYS = ["load_one", "disk/part max", "é"].flatMap((metric) =>
  ["n1", 'n"2\\', "узел"].map((host) => ({ cluster: "<khab>", host, metric })),
);
const VALUES = [0.1, 97.3, 123456.789, 0, 3, 3, 1e-3, 42];

function batches(from: number, count: number): SeriesBatch[] {
  return KEYS.map((key, k) => {
    const timesMs = Float64Array.from({ length: count }, (_, i) => START_MS + k + (from + i) * 15_000);
    const values = timesMs.map((_, i) => k + (VALUES[(from + i) % VALUES.length] as number));
    return { key, type: "double", units: "", series: { kind: "number", timesMs, values } };
  });
}

const whole = { fromMs: START_MS - 3_600_000, toMs: START_MS + 3_600_000 };
const pairsOf = (series: Series | undefined) =>
  series?.kind === "number" ? [...series.timesMs].map((timeMs, i) => [timeMs, series.values[i]]) : series;

/** One sample every 15 s, beginning at second `from`. */
function load(host: string, from: number, count: number, tmaxS?: number): SeriesBatch {
  const timesMs = Float64Array.from({ length: count }, (_, i) => START_MS + from * 1_000 + i * 15_000);
  const series = { kind: "number" as const, timesMs, values: timesMs.map(() => 1) };
  return { key: { cluster: "khab", host, metric: "load_ends" }, type: "double", units: "", tmaxS, series };
}

/**
 * Host "gone" sends until second 150, and so does "quiet", whose TMAX is unknown. "back" is silent from second 150 to 600, and
 * ends at 660.
 * @returns a function that returns the hosts shown by the server at a second
 */
async function archiveUntilEnd(server: Server, archive: RemoteArchive): Promise<(second: number) => Promise<string[]>> {
  const spill = async (...batches: SeriesBatch[]) => {
    await archive.append(batches);
    await archive.endSpill();
  };
  await spill(load("gone", 0, 11, 20), load("back", 0, 11, 20), load("quiet", 0, 11), load("here", 0, 11, 20));
  await spill(load("here", 165, 20, 20));
  await spill(load("here", 465, 20, 20), load("back", 600, 5, 20));
  return async (second) => {
    const parameters = new URLSearchParams({ query: "ganglia_load_ends", time: String(START_MS / 1_000 + second) });
    const answer = await fetch(`${server.url}/api/v1/query?${parameters}`);
    const { data } = (await answer.json()) as { data: { result: { metric: { host: string } }[] } };
    return data.result.map(({ metric }) => metric.host).sort();
  };
}

const ENDS: [second: number, hosts: string[]][] = [
  [150, ["back", "gone", "here", "quiet"]],
  [229, ["back", "gone", "here", "quiet"]],
  // Four times 20 s after its last sample. Without a marker, it would be shown for five minutes.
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

function directory(): string {
  const made = temporaryDirectory();
  directories.push(made);
  return made.path;
}

const noPrometheus = missing("prometheus");
describe.skipIf(noPrometheus !== undefined)(
  `Prometheus${noPrometheus === undefined ? "" : ` (${noPrometheus})`}`,
  () => {
    test("every series is returned bit for bit, and repeated samples are stored once", async () => {
      const server = await startPrometheus(directory());
      servers.push(server);
      const config = remoteConfig({
        ...SINCE,
        write: `${server.url}/api/v1/write`,
        query: server.url,
        labels: { site: "north" },
        "samples-per-request": 25,
      });
      const archive = openRemote(config);
      await archive.append(batches(0, 40));
      await archive.append(batches(30, 30));
      expect(archive.health()).toMatchObject({
        message: "",
        counters: { sentSamplesTotal: 540, rejectedSamplesTotal: 0 },
      });
      for (const [k, key] of KEYS.entries()) {
        expect(pairsOf(await archive.read({ key, ...whole }))).toEqual(pairsOf(batches(0, 60)[k]?.series));
      }
      // A gap: Prometheus accepts the marker, and omits it from answers.
      const [first] = batches(60, 2) as [SeriesBatch];
      if (first.series.kind === "number") first.series.values[0] = Number.NaN;
      await archive.append([first]);
      expect(pairsOf(await archive.read({ key: first.key, ...whole }))).toHaveLength(61);
      await archive.close();

      // After a kill, the new process does not know what the previous one has sent.
      const needingResume = openRemote(config);
      await needingResume.append(batches(20, 90).slice(1));
      for (const [k, key] of KEYS.entries()) {
        if (k === 0) continue;
        expect(pairsOf(await needingResume.read({ key, ...whole }))).toEqual(pairsOf(batches(0, 110)[k]?.series));
      }
      // Prometheus accepts the newest sample again.
      expect(needingResume.health().counters["rejectedSamplesTotal"]).toBe(8 * 39);
      await needingResume.close();
    });

    test("a series is not shown after its end", async () => {
      const server = await startPrometheus(directory());
      servers.push(server);
      const archive = openRemote(remoteConfig({ ...SINCE, write: `${server.url}/api/v1/write`, query: server.url }));
      const hostsAt = await archiveUntilEnd(server, archive);
      for (const [second, hosts] of ENDS) expect([second, await hostsAt(second)]).toEqual([second, hosts]);
      expect(archive.health()).toMatchObject({
        message: "",
        counters: { endedSeriesTotal: 3, rejectedSamplesTotal: 0, sentSamplesTotal: 4 * 11 + 40 + 5 + 3 },
      });
      // The marker is not read back as a sample.
      const key = { cluster: "khab", host: "gone", metric: "load_ends" };
      expect(pairsOf(await archive.read({ key, ...whole }))).toHaveLength(11);
      await archive.close();
    });
  },
);

const noVictoria = missing("victoria-metrics");
describe.skipIf(noVictoria !== undefined)(
  `VictoriaMetrics${noVictoria === undefined ? "" : ` (${noVictoria})`}`,
  () => {
    test("while the server is stopped, calls reject; repeated samples are stored once", async () => {
      const data = directory();
      const first = await startVictoriaMetrics(data);
      const config = remoteConfig({ ...SINCE, write: `${first.url}/api/v1/write`, query: first.url });
      const archive = openRemote(config);
      await archive.append(batches(0, 10));
      // Flushes samples to the disk before the server is stopped.
      await fetch(`${first.url}/internal/force_flush`);
      await first.stop();
      const away = { code: "storage-remote" };
      await expect(archive.append(batches(10, 10))).rejects.toMatchObject(away);
      await expect(archive.read({ key: KEYS[0] as (typeof KEYS)[number], ...whole })).rejects.toMatchObject(away);
      servers.push(await startVictoriaMetrics(data, Number(new URL(first.url).port)));
      await archive.append(batches(5, 20));
      await fetch(`${first.url}/internal/force_flush`);
      for (const [k, key] of KEYS.entries()) {
        expect(pairsOf(await archive.read({ key, ...whole }))).toEqual(pairsOf(batches(0, 25)[k]?.series));
      }
      await archive.close();
    });

    test("a series is not shown after its end", async () => {
      const server = await startVictoriaMetrics(directory());
      servers.push(server);
      const archive = openRemote(remoteConfig({ ...SINCE, write: `${server.url}/api/v1/write`, query: server.url }));
      const hostsAt = await archiveUntilEnd(server, archive);
      await fetch(`${server.url}/internal/force_flush`);
      for (const [second, hosts] of ENDS) expect([second, await hostsAt(second)]).toEqual([second, hosts]);
      expect(archive.health().counters).toMatchObject({ endedSeriesTotal: 3, rejectedSamplesTotal: 0 });
      await archive.close();
    });
  },
);
