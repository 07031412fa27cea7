/** Tests how the pages receive summary-only grids and clusters. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { OverviewResponse, StatusResponse, SummariesResponse, TickEvent } from "../../../viewer/api/responses.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { createFakeSummaries, createMetricSum } from "../../support/fake-summaries.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
afterEach(() => viewer.close());

async function getJson<T>(url: string): Promise<T> {
  const response = await viewer.app.inject({ url, headers: { host: "localhost" } });
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

const getOverview = (query = "") => getJson<OverviewResponse>(`/api/v1/overview${query}`);

/** Reports the summaries again with the current time. */
function reportSummaries(): void {
  const metrics = [
    createMetricSum("cpu_num", 64, 2, 0),
    createMetricSum("load_one", 12.5, 2),
    createMetricSum("only_there", 30, 1),
  ];
  const facts = { owner: "o", latlong: "", url: "https://x/" };
  const timeMs = viewer.clock.nowMs();
  viewer.collector.summaries = [
    createFakeSummaries("grid", "<i>far</i>", { timeMs, summary: { hostsUp: 2, hostsDown: 1, metrics } }),
    createFakeSummaries("cluster", "bare", { timeMs, facts, summary: { hostsUp: 1, hostsDown: 0, metrics: [] } }),
  ];
}

function listen(version = viewer.current.store.version): { readonly texts: string[] } {
  const texts: string[] = [];
  const sink = {
    sender: { role: "anonymous", key: "loopback" } as const,
    pendingBytes: 0,
    write: (text: string) => void texts.push(text),
    drop: () => {},
  };
  viewer.hub.add(sink, { metric: "load_one", version });
  return { texts };
}

function findLastTick(texts: readonly string[]): TickEvent | undefined {
  const data = /event: tick\ndata: (.*)/.exec(texts.at(-1) ?? "")?.[1];
  return data === undefined ? undefined : JSON.parse(data);
}

describe("a summary-only site", () => {
  beforeEach(async () => {
    viewer = await makeViewerApp([]);
    reportSummaries();
    await viewer.pull();
  });

  test("has no hosts, but has totals and selectable metrics", async () => {
    const result = await getOverview();
    expect(result).toMatchObject({ clusters: [], metric: "load_one" });
    expect(result.metrics.map(({ name, title }) => [name, title])).toEqual([
      ["cpu_num", "cpu_num"],
      ["load_one", "load_one"],
      ["only_there", "only_there"],
    ]);
    expect(result.summaries).toEqual<SummariesResponse[]>([
      {
        kind: "grid",
        name: "<i>far</i>",
        source: "above",
        url: "http://10.example.org/ganglia/",
        layout: expect.any(Number),
        timeMs: viewer.clock.nowMs(),
        live: true,
        up: 2,
        down: 1,
        cpus: 64,
        load1: 12.5,
        sum: 12.5,
        num: 2,
      },
      {
        kind: "cluster",
        name: "bare",
        source: "above",
        url: "https://x/",
        layout: expect.any(Number),
        timeMs: viewer.clock.nowMs(),
        live: true,
        up: 1,
        down: 0,
        cpus: null,
        load1: null,
        sum: null,
        num: 0,
      },
    ]);
  });

  test("reports the sum of the selected metric", async () => {
    expect((await getOverview("?metric=only_there")).summaries[0]).toMatchObject({ sum: 30, num: 1 });
    expect((await getOverview("?metric=nobody")).summaries[0]).toMatchObject({ sum: null, num: 0 });
  });

  test("lists its summaries in the status", async () => {
    const reported = { source: "above", timeMs: 1_700_000_000_000 };
    expect((await getJson<StatusResponse>("/api/v1/status")).summaries).toEqual([
      { kind: "grid", name: "<i>far</i>", live: true, up: 2, down: 1, ...reported },
      { kind: "cluster", name: "bare", live: true, up: 1, down: 0, ...reported },
    ]);
  });

  test("is marked silent when its summaries are no longer updated, and then shows only that all hosts are down", async () => {
    await viewer.clock.advance(59_999);
    await viewer.pull();
    expect((await getOverview()).summaries[0]).toMatchObject({ live: true, up: 2 });
    await viewer.clock.advance(1);
    await viewer.pull();
    const silent = { live: false, up: 0, down: 3, cpus: null, load1: null, sum: null, num: 0 };
    expect((await getOverview()).summaries[0]).toMatchObject(silent);
  });

  test("is not marked silent based on elapsed time alone, since the collector may have newer summaries", async () => {
    await viewer.clock.advance(120_000);
    expect((await getOverview()).summaries[0]).toMatchObject({ live: true, up: 2 });
    reportSummaries();
    await viewer.pull();
    expect((await getOverview()).summaries[0]).toMatchObject({ live: true, timeMs: viewer.clock.nowMs() });
  });

  test("updates open pages with each response, even without frames", async () => {
    const { texts } = listen();
    await viewer.clock.advance(15_000);
    reportSummaries();
    await viewer.pull();
    expect(findLastTick(texts)).toMatchObject({
      clusters: [],
      summaries: [{ name: "<i>far</i>", timeMs: viewer.clock.nowMs(), sum: 12.5 }, { name: "bare" }],
    });
  });
});

test("summaries that arrive between a page's first request and its event stream are sent immediately", async () => {
  viewer = await makeViewerApp([]);
  await viewer.pull();
  const { version } = await getOverview();
  reportSummaries();
  await viewer.pull();
  expect(findLastTick(listen(version).texts)?.summaries).toMatchObject([{ name: "<i>far</i>" }, { name: "bare" }]);
});

describe("alongside clusters with hosts", () => {
  beforeEach(async () => {
    viewer = await makeViewerApp([{ name: "khab", hosts: generateHostNames(2) }]);
    reportSummaries();
    await viewer.pull();
  });

  test("a metric uses the title that hosts report, and summary-only metrics can be selected too", async () => {
    const { metrics, clusters } = await getOverview();
    expect(metrics.filter(({ name }) => name === "load_one")).toEqual([
      { name: "load_one", title: "One Minute Load Average", units: "", groups: ["load"] },
    ]);
    expect(metrics.map(({ name }) => name)).toContain("only_there");
    expect(clusters.map(({ name }) => name)).toEqual(["khab"]);
  });

  test("summarized hosts have no pages", async () => {
    const url = "/api/v1/hosts/bare/node001";
    expect((await viewer.app.inject({ url, headers: { host: "localhost" } })).statusCode).toBe(404);
  });

  test("removes summaries that the collector no longer reports", async () => {
    viewer.collector.summaries = [];
    await viewer.pull();
    expect((await getOverview()).summaries).toEqual([]);
  });
});
