import { gunzipSync } from "node:zlib";
import type { LightMyRequestResponse } from "fastify";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type {
  AlertsAnswer,
  HistoryAnswer,
  HostAnswer,
  OverviewAnswer,
  StatusAnswer,
} from "../../../viewer/api/responses.js";
import { CollectorRejected, CollectorUnreachable, MalformedAnswer } from "../../../viewer/client/client.js";
import { makeAlert, makeEvent, makeIncident } from "../../support/alerts.js";
import { hostNames } from "../../support/emulated-collector.js";
import { makeStatus } from "../../support/make-status.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
const hosts = [...hostNames(3), "a/b?c=%41", "<b>", "ünï 😀"];

beforeEach(async () => {
  viewer = await makeViewerApp([
    { name: "khab", hosts },
    { name: "we/ird %2F", hosts: hostNames(1, "x") },
  ]);
  await viewer.pull();
});
afterEach(() => viewer.close());

function get(url: string, headers: Record<string, string> = {}): Promise<LightMyRequestResponse> {
  return viewer.app.inject({ method: "GET", url, headers: { host: "127.0.0.1:8660", ...headers } });
}

async function ok<T>(url: string): Promise<T> {
  const response = await get(url);
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

describe("overview", () => {
  test("columns of one metric, with each host at the same position", async () => {
    const overview = await ok<OverviewAnswer>("/api/v1/overview");
    expect(overview.metric).toBe("load_one");
    const [khab, weird] = overview.clusters;
    expect(khab?.hosts).toEqual(hosts);
    expect(khab?.values.length).toBe(hosts.length);
    expect(khab?.values.every((value) => typeof value === "number")).toBe(true);
    expect(khab?.states).toBe("uuuuuu");
    expect(khab?.alerts).toBe("------");
    expect(weird?.name).toBe("we/ird %2F");
    expect(overview.version).toBe("emul1-1");
    expect(overview.collector.connected).toBe(true);
  });

  test("another metric by its name; one that no host has stays chosen, without values", async () => {
    const cpu = await ok<OverviewAnswer>("/api/v1/overview?metric=cpu_num");
    expect(cpu.clusters[0]?.values).toEqual([32, 32, 32, 32, 32, 32]);
    const none = await ok<OverviewAnswer>("/api/v1/overview?metric=no%20such");
    expect(none.metric).toBe("no such");
    expect(none.clusters[0]?.values).toEqual([null, null, null, null, null, null]);
    expect(none.clusters[0]?.states).toBe("nnnnnn");
  });

  test("metrics to choose from: numbers only, each once, with group and units", async () => {
    const { metrics } = await ok<OverviewAnswer>("/api/v1/overview");
    expect(metrics.find((metric) => metric.name === "os_name")).toBeUndefined();
    expect(metrics.filter((metric) => metric.name === "mem_free")).toEqual([
      { name: "mem_free", title: "Free Memory", units: "KB", groups: ["memory"] },
    ]);
  });

  test("a silent host is down after 4 x TMAX, and keeps its last value", async () => {
    viewer.collector.silence("node002");
    await viewer.clock.advance(75_000);
    viewer.collector.frame();
    await viewer.pull();
    // 75 s of silence are less than 4 x TMAX (20 s); load_one is overdue only after 4 x 70 s.
    expect((await ok<OverviewAnswer>("/api/v1/overview")).clusters[0]?.states).toBe("uuuuuu");
    await viewer.clock.advance(10_000);
    viewer.collector.frame();
    await viewer.pull();
    const { clusters } = await ok<OverviewAnswer>("/api/v1/overview");
    expect(clusters[0]?.states).toBe("uduuuu");
    expect(clusters[0]).toMatchObject({ up: 5, down: 1 });
    expect(clusters[0]?.values[1]).toEqual(expect.any(Number));
  });

  test("while no source answers, hosts that were up are unknown, not down", async () => {
    viewer.collector.silence("node002");
    await viewer.clock.advance(90_000);
    viewer.collector.frame();
    const answeredMs = viewer.clock.nowMs();
    await viewer.clock.advance(240_000);
    viewer.collector.answer = { answeredMs, silentSources: ["gmond1"] };
    await viewer.pull();
    const unanswered = { sources: ["gmond1"], sinceMs: answeredMs, up: 5 };
    const { clusters } = await ok<OverviewAnswer>("/api/v1/overview");
    expect(clusters[0]).toMatchObject({ states: "sdssss", up: 0, down: 1, unanswered });
    expect((await ok<StatusAnswer>("/api/v1/status")).clusters[0]).toMatchObject({ up: 0, down: 1, unanswered });
    const states = await Promise.all(
      ["node002", "node003"].map((host) => ok<HostAnswer>(`/api/v1/hosts/khab/${host}`)),
    );
    expect(states.map(({ state }) => state)).toEqual(["down", "unknown"]);
  });

  test("a silent host that is running is up, but its values are old", async () => {
    for (const host of ["node002", "node003"]) viewer.collector.silence(host);
    await viewer.clock.advance(90_000);
    viewer.collector.frame();
    viewer.collector.answer = { runningRows: new Set([2]) };
    await viewer.pull();
    const { clusters } = await ok<OverviewAnswer>("/api/v1/overview");
    expect(clusters[0]).toMatchObject({ up: 5, down: 1 });
    const states = await Promise.all(
      ["node002", "node003"].map((host) => ok<HostAnswer>(`/api/v1/hosts/khab/${host}`)),
    );
    expect(states.map(({ state }) => state).sort()).toEqual(["down", "unmeasured"]);
  });

  test("alerts: one letter per host, counts, and the most severe ones in detail", async () => {
    viewer.collector.alertList = [
      makeAlert({ labels: { cluster: "khab", host: "<b>" } }),
      makeAlert({ severity: "info", incident: "e2", condition: "load_one > 8" }),
      makeAlert({ severity: "info", incident: "e3", labels: { source: "s" }, firedAtMs: 1 }),
      makeAlert({ severity: "critical", incident: "e4" }),
    ];
    // Somebody has taken care of the last one.
    const acknowledgement = { by: "eva", note: "", atMs: 1, untilMs: 0, covered: 1 };
    viewer.collector.incidentList = [makeIncident({ id: "e4", acknowledgement })];
    await viewer.pull();
    const overview = await ok<OverviewAnswer>("/api/v1/overview");
    expect(overview.clusters[0]?.alerts).toBe("c---c-");
    expect(overview.counts).toMatchObject({ firing: 4, critical: 2, info: 2 });
    const reading = { metric: "load_one", units: " ", value: overview.clusters[0]?.values[0], limit: 8 };
    expect(overview.firing).toMatchObject([
      { id: "e1", cluster: "khab", host: "<b>", reading: { metric: "cpu_temp", units: "Celsius", limit: 70 } },
      { id: "e2", cluster: "khab", host: "node001", reading },
      { id: "e3", cluster: "", host: "", place: "source s" },
    ]);
  });

  test("a failing source is reported", async () => {
    const source = { name: "khab", type: "ganglia-xml", state: "failing", message: "connection refused" } as const;
    viewer.current.status = {
      ...makeStatus({}),
      instance: "i",
      sources: [{ ...source, lastFrameMs: 0, frames: 0, failures: 1, malformed: 0, skewMs: 0, address: "" }],
    };
    expect((await ok<OverviewAnswer>("/api/v1/overview")).faults).toEqual(["khab: connection refused"]);
  });

  test("before the first answer there is an empty overview, not an error", async () => {
    const fresh = await makeViewerApp();
    const response = await fresh.app.inject({ url: "/api/v1/overview", headers: { host: "localhost" } });
    expect(response.json()).toMatchObject({
      version: "0-0",
      metric: null,
      clusters: [],
      collector: { connected: false },
    });
    await fresh.close();
  });
});

describe("host", () => {
  test.each(hosts)("%s is found by its encoded name", async (host) => {
    const answer = await ok<HostAnswer>(`/api/v1/hosts/khab/${encodeURIComponent(host)}`);
    expect(answer.facts.name).toBe(host);
    expect(answer.state).toBe("up");
  });

  test("metrics with units, group and title; text and numbers", async () => {
    const { metrics } = await ok<HostAnswer>(`/api/v1/hosts/${encodeURIComponent("we/ird %2F")}/x001`);
    expect(metrics.find((metric) => metric.name === "os_name")).toMatchObject({ type: "string", value: "Linux" });
    expect(metrics.find((metric) => metric.name === "cpu_num")).toMatchObject({
      value: 32,
      units: "CPUs",
      slope: "zero",
      groups: ["cpu"],
      title: "CPU Count",
      stale: false,
    });
  });

  test("one that has left the cluster still has the metrics of the requested time", async () => {
    const app = await makeViewerApp();
    const [, left = ""] = hostNames(3);
    app.collector.leave(left);
    await app.pull();
    const ask = async (range: string) =>
      app.app.inject({ url: `/api/v1/hosts/khab/${left}?${range}`, headers: { host: "localhost" } });
    const answer = (await ask("from=-2d&to=-1d")).json() as HostAnswer;
    expect(answer).toMatchObject({ state: "left", facts: { name: left }, alerts: [] });
    expect(answer.metrics.find(({ name }) => name === "cpu_temp")).toMatchObject({ units: "Celsius", value: null });
    expect((await ask("from=-30d&to=-29d")).statusCode).toBe(404);
    await app.close();
  });

  test("an unknown one gives a 404, in JSON, so that its name is not markup", async () => {
    const response = await get("/api/v1/hosts/khab/%3Cscript%3E");
    expect(response.statusCode).toBe(404);
    expect(response.headers["content-type"]).toContain("application/problem+json");
    expect(response.json()).toMatchObject({ status: 404, title: "Not Found" });
  });

  test("the longest possible name, with three bytes per character", async () => {
    const response = await get(`/api/v1/hosts/khab/${encodeURIComponent("€".repeat(512))}`);
    expect(response.statusCode).toBe(404);
    expect((await get(`/api/v1/hosts/khab/${encodeURIComponent("€".repeat(513))}`)).statusCode).toBe(400);
  });
});

describe("history", () => {
  const base = "/api/v1/history?cluster=khab&host=node001&metric=load_one";

  test("all samples, not aggregated", async () => {
    const history = await ok<HistoryAnswer>(`${base}&from=-2m`);
    if (history.kind !== "number") throw new Error(`kind ${history.kind}`);
    expect(history.timesMs.length).toBe(8);
    expect(history.values.length).toBe(8);
    expect(history).toMatchObject({ cluster: "khab", host: "node001", metric: "load_one" });
    expect(history.toMs - history.fromMs).toBe(120_000);
  });

  test("buckets: a gap is null, not zero", async () => {
    const history = await ok<HistoryAnswer>(`${base}&from=-3h&step=10m`);
    if (history.kind !== "buckets") throw new Error(`kind ${history.kind}`);
    expect(history.stepMs).toBe(600_000);
    expect(history.avg.length).toBe(history.min.length);
    // Half an hour is missing from the emulated history.
    expect(history.avg.filter((value) => value === null).length).toBeGreaterThanOrEqual(2);
    expect(history.max.every((value, i) => value === null || value >= Number(history.avg[i]))).toBe(true);
  });

  test("that does not exist is empty, not an error", async () => {
    const other = await makeViewerApp(undefined, { history: async () => [] });
    const response = await other.app.inject({ url: base, headers: { host: "localhost" } });
    expect(response.json()).toMatchObject({ kind: "number", timesMs: [], values: [] });
    await other.close();
  });

  test("text metrics have their texts", async () => {
    const history = await ok<HistoryAnswer>("/api/v1/history?cluster=khab&host=node001&metric=os_name&from=-2h");
    expect(history).toMatchObject({ kind: "text" });
  });

  test.each([
    ["no host", "/api/v1/history?cluster=khab&metric=x", /host/],
    ["an invalid time", `${base}&from=yesterday`, /from/],
    ["a reversed range", `${base}&from=200&to=100`, /not before/],
    ["an invalid step", `${base}&step=10`, /step/],
    ["too many buckets", `${base}&from=-7d&step=1s`, /more than 4000/],
    ["too long without a step", `${base}&from=-30d`, /step/],
    ["more than twenty years", `${base}&from=0&step=30d`, /20 years/],
    ["an unknown key", `${base}&limit=1`, /limit/],
    ["a key twice", `${base}&host=b`, /host/],
  ])("rejected: %s", async (_what, url, detail) => {
    const response = await get(url);
    expect(response.statusCode).toBe(400);
    expect(response.json()).toMatchObject({ title: "Bad Request", detail: expect.stringMatching(detail) });
  });

  test.each([
    ["is unreachable", new CollectorUnreachable("asking 127.0.0.1:8662: ECONNREFUSED"), 504],
    ["sends nonsense", new MalformedAnswer("cut"), 502],
    ["does not understand", new CollectorRejected("bad-request", "no such verb"), 400],
    ["is not ready", new CollectorRejected("unavailable", "starting"), 503],
    ["rejects", new CollectorRejected("internal", "broken"), 502],
    ["makes the viewer fail", new TypeError("secret path /etc"), 500],
  ])("the collector %s", async (_what, error, status) => {
    const other = await makeViewerApp(undefined, { history: () => Promise.reject(error) });
    const response = await other.app.inject({ url: base, headers: { host: "localhost" } });
    expect(response.statusCode).toBe(status);
    expect(response.headers["content-type"]).toContain("problem+json");
    expect(response.body).not.toContain("secret");
    await other.close();
  });
});

describe("alerts and status", () => {
  test("current alerts and events, newest first; older ones on request", async () => {
    viewer.collector.alertList = [makeAlert()];
    viewer.collector.eventList = Array.from({ length: 250 }, (_, i) => makeEvent({ sequence: 250 - i }));
    await viewer.pull();
    const answer = await ok<AlertsAnswer>("/api/v1/alerts");
    expect(answer.alerts.length).toBe(1);
    expect(answer.events.length).toBe(200);
    expect(answer.events[0]?.sequence).toBe(250);
    expect(answer.more).toBe(true);
    const older = await ok<AlertsAnswer>("/api/v1/alerts?before=51");
    expect(older.events.map((event) => event.sequence)).toEqual(Array.from({ length: 50 }, (_, i) => 50 - i));
    expect(older.more).toBe(false);
    expect((await get("/api/v1/alerts?before=-1")).statusCode).toBe(400);
  });

  test("status includes the viewer's own counters", async () => {
    const status = await ok<StatusAnswer>("/api/v1/status");
    expect(status.collector).toMatchObject({ connected: true, version: "0.1.0", frame: 1 });
    expect(status.viewer).toMatchObject({ listeners: 0, answers: 1, failures: 0, malformed: 0 });
    expect(status.clusters[0]).toMatchObject({ name: "khab", up: 6, down: 0 });
  });
});

describe("caching and compression", () => {
  test("nothing new: 304 without a body, but with the time", async () => {
    const first = await get("/api/v1/overview");
    const etag = String(first.headers["etag"]);
    const again = await get("/api/v1/overview", { "if-none-match": `"other", ${etag}` });
    expect(again.statusCode).toBe(304);
    expect(again.body).toBe("");
    expect(again.headers["grate-time"]).toBe(String(viewer.clock.nowMs()));
    viewer.collector.frame();
    await viewer.pull();
    expect((await get("/api/v1/overview", { "if-none-match": etag })).statusCode).toBe(200);
  });

  test.each([
    ["gzip, br", "gzip"],
    ["br, gzip;q=0.5", "gzip"],
    ["gzip;q=0", undefined],
    ["br", undefined],
    ["", undefined],
  ])("accept-encoding %j", async (accepted, encoding) => {
    const response = await get("/api/v1/overview", { "accept-encoding": accepted });
    expect(response.headers["content-encoding"]).toBe(encoding);
    expect(response.headers["vary"]).toContain("accept-encoding");
    const text = encoding === "gzip" ? gunzipSync(response.rawPayload).toString() : response.body;
    expect(JSON.parse(text)).toMatchObject({ metric: "load_one" });
  });
});
