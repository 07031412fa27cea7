/** Grids and clusters known only by summaries, as the pages get them. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { OverviewAnswer, StatusAnswer, SummariesAnswer, TickEvent } from "../../../viewer/api/responses.js";
import { hostNames } from "../../support/emulated-collector.js";
import { madeSum, madeSummaries } from "../../support/fake-summaries.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
afterEach(() => viewer.close());

async function ok<T>(url: string): Promise<T> {
  const response = await viewer.app.inject({ url, headers: { host: "localhost" } });
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

const overview = (query = "") => ok<OverviewAnswer>(`/api/v1/overview${query}`);

/** Reports the summaries again, as of now. */
function tell(): void {
  const metrics = [madeSum("cpu_num", 64, 2, 0), madeSum("load_one", 12.5, 2), madeSum("only_there", 30, 1)];
  const facts = { owner: "o", latlong: "", url: "https://x/" };
  const timeMs = viewer.clock.nowMs();
  viewer.collector.summaries = [
    madeSummaries("grid", "<i>far</i>", { timeMs, summary: { hostsUp: 2, hostsDown: 1, metrics } }),
    madeSummaries("cluster", "bare", { timeMs, facts, summary: { hostsUp: 1, hostsDown: 0, metrics: [] } }),
  ];
}

function listen(version = viewer.current.store.version): { readonly texts: string[] } {
  const texts: string[] = [];
  const sink = { pendingBytes: 0, write: (text: string) => void texts.push(text), drop: () => {} };
  viewer.hub.add(sink, { metric: "load_one", version });
  return { texts };
}

function lastTick(texts: readonly string[]): TickEvent | undefined {
  const data = /event: tick\ndata: (.*)/.exec(texts.at(-1) ?? "")?.[1];
  return data === undefined ? undefined : JSON.parse(data);
}

describe("a site with nothing but summaries", () => {
  beforeEach(async () => {
    viewer = await makeViewerApp([]);
    tell();
    await viewer.pull();
  });

  test("has no hosts, but numbers, and metrics to choose from", async () => {
    const answer = await overview();
    expect(answer).toMatchObject({ clusters: [], metric: "load_one" });
    expect(answer.metrics.map(({ name, title }) => [name, title])).toEqual([
      ["cpu_num", "cpu_num"],
      ["load_one", "load_one"],
      ["only_there", "only_there"],
    ]);
    expect(answer.summaries).toEqual<SummariesAnswer[]>([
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

  test("reports the sum of the chosen metric", async () => {
    expect((await overview("?metric=only_there")).summaries[0]).toMatchObject({ sum: 30, num: 1 });
    expect((await overview("?metric=nobody")).summaries[0]).toMatchObject({ sum: null, num: 0 });
  });

  test("lists them in the status", async () => {
    const reported = { source: "above", timeMs: 1_700_000_000_000 };
    expect((await ok<StatusAnswer>("/api/v1/status")).summaries).toEqual([
      { kind: "grid", name: "<i>far</i>", live: true, up: 2, down: 1, ...reported },
      { kind: "cluster", name: "bare", live: true, up: 1, down: 0, ...reported },
    ]);
  });

  test("that is not renewed is silent: all its hosts are down and nothing else is known", async () => {
    await viewer.clock.advance(59_999);
    await viewer.pull();
    expect((await overview()).summaries[0]).toMatchObject({ live: true, up: 2 });
    await viewer.clock.advance(1);
    await viewer.pull();
    const silent = { live: false, up: 0, down: 3, cpus: null, load1: null, sum: null, num: 0 };
    expect((await overview()).summaries[0]).toMatchObject(silent);
  });

  test("is not silent just because time passes: the collector may have newer summaries", async () => {
    await viewer.clock.advance(120_000);
    expect((await overview()).summaries[0]).toMatchObject({ live: true, up: 2 });
    tell();
    await viewer.pull();
    expect((await overview()).summaries[0]).toMatchObject({ live: true, timeMs: viewer.clock.nowMs() });
  });

  test("updates open pages with each answer, even without frames", async () => {
    const { texts } = listen();
    await viewer.clock.advance(15_000);
    tell();
    await viewer.pull();
    expect(lastTick(texts)).toMatchObject({
      clusters: [],
      summaries: [{ name: "<i>far</i>", timeMs: viewer.clock.nowMs(), sum: 12.5 }, { name: "bare" }],
    });
  });
});

test("summaries that arrive between a page's first request and its event stream are sent at once", async () => {
  viewer = await makeViewerApp([]);
  await viewer.pull();
  const { version } = await overview();
  tell();
  await viewer.pull();
  expect(lastTick(listen(version).texts)?.summaries).toMatchObject([{ name: "<i>far</i>" }, { name: "bare" }]);
});

describe("next to clusters with hosts", () => {
  beforeEach(async () => {
    viewer = await makeViewerApp([{ name: "khab", hosts: hostNames(2) }]);
    tell();
    await viewer.pull();
  });

  test("a metric has the title that hosts report, and those that only summaries have can be chosen too", async () => {
    const { metrics, clusters } = await overview();
    expect(metrics.filter(({ name }) => name === "load_one")).toEqual([
      { name: "load_one", title: "One Minute Load Average", units: "", groups: ["load"] },
    ]);
    expect(metrics.map(({ name }) => name)).toContain("only_there");
    expect(clusters.map(({ name }) => name)).toEqual(["khab"]);
  });

  test("there are no pages for their hosts", async () => {
    const url = "/api/v1/hosts/bare/node001";
    expect((await viewer.app.inject({ url, headers: { host: "localhost" } })).statusCode).toBe(404);
  });

  test("summaries that the collector no longer reports are gone", async () => {
    viewer.collector.summaries = [];
    await viewer.pull();
    expect((await overview()).summaries).toEqual([]);
  });
});
