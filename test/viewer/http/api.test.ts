import { gunzipSync } from "node:zlib";
import type { LightMyRequestResponse } from "fastify";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type {
  AlertsResponse,
  HistoryResponse,
  HostResponse,
  OverviewResponse,
  StatusResponse,
} from "../../../viewer/api/responses.js";
import { CollectorRejected, CollectorUnreachable, MalformedResponse } from "../../../viewer/client/client.js";
import { makeAlert, makeEvent, makeIncident } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { makeStatus } from "../../support/make-status.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

let viewer: ViewerApp;
const hosts = [...generateHostNames(3), "a/b?c=%41", "<b>", "ünï 😀"];

beforeEach(async () => {
  viewer = await makeViewerApp([
    { name: "khab", hosts },
    { name: "we/ird %2F", hosts: generateHostNames(1, "x") },
  ]);
  await viewer.pull();
});
afterEach(() => viewer.close());

function get(url: string, headers: Record<string, string> = {}): Promise<LightMyRequestResponse> {
  return viewer.app.inject({ method: "GET", url, headers: { host: "127.0.0.1:8660", ...headers } });
}

async function getJson<T>(url: string): Promise<T> {
  const response = await get(url);
  expect(response.statusCode, response.body).toBe(200);
  return response.json() as T;
}

describe("overview", () => {
  test("returns parallel arrays for one metric, in the same host order", async () => {
    const overview = await getJson<OverviewResponse>("/api/v1/overview");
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

  test("selects a metric by name, and returns null values for a metric that no host reports", async () => {
    const cpu = await getJson<OverviewResponse>("/api/v1/overview?metric=cpu_num");
    expect(cpu.clusters[0]?.values).toEqual([32, 32, 32, 32, 32, 32]);
    const none = await getJson<OverviewResponse>("/api/v1/overview?metric=no%20such");
    expect(none.metric).toBe("no such");
    expect(none.clusters[0]?.values).toEqual([null, null, null, null, null, null]);
    expect(none.clusters[0]?.states).toBe("nnnnnn");
  });

  test("lists each numeric metric once, with its group and units", async () => {
    const { metrics } = await getJson<OverviewResponse>("/api/v1/overview");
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
    // After 75 s, the host is still up because the limit is 4 x TMAX (4 x 20 s). load_one is overdue only after 4 x 70
    // s.
    expect((await getJson<OverviewResponse>("/api/v1/overview")).clusters[0]?.states).toBe("uuuuuu");
    await viewer.clock.advance(10_000);
    viewer.collector.frame();
    await viewer.pull();
    const { clusters } = await getJson<OverviewResponse>("/api/v1/overview");
    expect(clusters[0]?.states).toBe("uduuuu");
    expect(clusters[0]).toMatchObject({ up: 5, down: 1 });
    expect(clusters[0]?.values[1]).toEqual(expect.any(Number));
  });

  test("hosts that were up are unknown rather than down while no source is responding", async () => {
    viewer.collector.silence("node002");
    await viewer.clock.advance(90_000);
    viewer.collector.frame();
    const respondedMs = viewer.clock.nowMs();
    await viewer.clock.advance(240_000);
    viewer.collector.reachability = { answeredMs: respondedMs, silentSources: ["gmond1"] };
    await viewer.pull();
    const outage = { sources: ["gmond1"], sinceMs: respondedMs, up: 5 };
    const { clusters } = await getJson<OverviewResponse>("/api/v1/overview");
    expect(clusters[0]).toMatchObject({ states: "sdssss", up: 0, down: 1, unanswered: outage });
    expect((await getJson<StatusResponse>("/api/v1/status")).clusters[0]).toMatchObject({
      up: 0,
      down: 1,
      unanswered: outage,
    });
    const states = await Promise.all(
      ["node002", "node003"].map((host) => getJson<HostResponse>(`/api/v1/hosts/khab/${host}`)),
    );
    expect(states.map(({ state }) => state)).toEqual(["down", "unknown"]);
  });

  test("a silent host that is known to be running is up, but its values are stale", async () => {
    for (const host of ["node002", "node003"]) viewer.collector.silence(host);
    await viewer.clock.advance(90_000);
    viewer.collector.frame();
    viewer.collector.reachability = { runningRows: new Set([2]) };
    await viewer.pull();
    const { clusters } = await getJson<OverviewResponse>("/api/v1/overview");
    expect(clusters[0]).toMatchObject({ up: 5, down: 1 });
    const states = await Promise.all(
      ["node002", "node003"].map((host) => getJson<HostResponse>(`/api/v1/hosts/khab/${host}`)),
    );
    expect(states.map(({ state }) => state).sort()).toEqual(["down", "unmeasured"]);
  });

  test("reports a one-character alert state per host, alert counts, and details of the most severe alerts", async () => {
    viewer.collector.alertList = [
      makeAlert({ labels: { cluster: "khab", host: "<b>" } }),
      makeAlert({ severity: "info", incident: "e2", condition: "load_one > 8" }),
      makeAlert({ severity: "info", incident: "e3", labels: { source: "s" }, firedAtMs: 1 }),
      makeAlert({ severity: "critical", incident: "e4" }),
    ];
    // The last alert has been acknowledged.
    const acknowledgement = { by: "eva", note: "", atMs: 1, untilMs: 0, covered: 1 };
    viewer.collector.incidentList = [makeIncident({ id: "e4", acknowledgement })];
    await viewer.pull();
    const overview = await getJson<OverviewResponse>("/api/v1/overview");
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
    expect((await getJson<OverviewResponse>("/api/v1/overview")).faults).toEqual(["khab: connection refused"]);
  });

  test("returns an empty overview, not an error, before the first response", async () => {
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
  test.each(hosts)("finds host %s by its URL-encoded name", async (host) => {
    const result = await getJson<HostResponse>(`/api/v1/hosts/khab/${encodeURIComponent(host)}`);
    expect(result.facts.name).toBe(host);
    expect(result.state).toBe("up");
  });

  test("returns text and numeric metrics with their units, group and title", async () => {
    const { metrics } = await getJson<HostResponse>(`/api/v1/hosts/${encodeURIComponent("we/ird %2F")}/x001`);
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

  test("a host that has left the cluster still has its metrics for the requested time", async () => {
    const app = await makeViewerApp();
    const [, left = ""] = generateHostNames(3);
    app.collector.leave(left);
    await app.pull();
    const requestHost = async (range: string) =>
      app.app.inject({ url: `/api/v1/hosts/khab/${left}?${range}`, headers: { host: "localhost" } });
    const result = (await requestHost("from=-2d&to=-1d")).json() as HostResponse;
    expect(result).toMatchObject({ state: "left", facts: { name: left }, alerts: [] });
    expect(result.metrics.find(({ name }) => name === "cpu_temp")).toMatchObject({ units: "Celsius", value: null });
    expect((await requestHost("from=-30d&to=-29d")).statusCode).toBe(404);
    await app.close();
  });

  test("returns a JSON 404 for an unknown host, so that the name is not interpreted as markup", async () => {
    const response = await get("/api/v1/hosts/khab/%3Cscript%3E");
    expect(response.statusCode).toBe(404);
    expect(response.headers["content-type"]).toContain("application/problem+json");
    expect(response.json()).toMatchObject({ status: 404, title: "Not Found" });
  });

  test("accepts the longest possible name, with three bytes per character", async () => {
    const response = await get(`/api/v1/hosts/khab/${encodeURIComponent("€".repeat(512))}`);
    expect(response.statusCode).toBe(404);
    expect((await get(`/api/v1/hosts/khab/${encodeURIComponent("€".repeat(513))}`)).statusCode).toBe(400);
  });
});

describe("history", () => {
  const base = "/api/v1/history?cluster=khab&host=node001&metric=load_one";

  test("returns all samples without aggregating them", async () => {
    const history = await getJson<HistoryResponse>(`${base}&from=-2m`);
    if (history.kind !== "number") throw new Error(`kind ${history.kind}`);
    expect(history.timesMs.length).toBe(8);
    expect(history.values.length).toBe(8);
    expect(history).toMatchObject({ cluster: "khab", host: "node001", metric: "load_one" });
    expect(history.toMs - history.fromMs).toBe(120_000);
  });

  test("reports a gap in the buckets as null, not zero", async () => {
    const history = await getJson<HistoryResponse>(`${base}&from=-3h&step=10m`);
    if (history.kind !== "buckets") throw new Error(`kind ${history.kind}`);
    expect(history.stepMs).toBe(600_000);
    expect(history.avg.length).toBe(history.min.length);
    // Half an hour is missing from the emulated history.
    expect(history.avg.filter((value) => value === null).length).toBeGreaterThanOrEqual(2);
    expect(history.max.every((value, i) => value === null || value >= Number(history.avg[i]))).toBe(true);
  });

  test("returns an empty result, not an error, for a series that does not exist", async () => {
    const other = await makeViewerApp(undefined, { history: async () => [] });
    const response = await other.app.inject({ url: base, headers: { host: "localhost" } });
    expect(response.json()).toMatchObject({ kind: "number", timesMs: [], values: [] });
    await other.close();
  });

  test("returns the values of text metrics", async () => {
    const history = await getJson<HistoryResponse>("/api/v1/history?cluster=khab&host=node001&metric=os_name&from=-2h");
    expect(history).toMatchObject({ kind: "text" });
  });

  test.each([
    ["no host", "/api/v1/history?cluster=khab&metric=x", /host/],
    ["an invalid time", `${base}&from=yesterday`, /from/],
    ["a reversed range", `${base}&from=200&to=100`, /must be before/],
    ["an invalid step", `${base}&step=10`, /step/],
    ["too many buckets", `${base}&from=-7d&step=1s`, /more than 4000/],
    ["a long range without a step", `${base}&from=-30d`, /step/],
    ["more than twenty years", `${base}&from=0&step=30d`, /20 years/],
    ["an unknown key", `${base}&limit=1`, /limit/],
    ["a duplicate key", `${base}&host=b`, /host/],
  ])("rejects %s", async (_label, url, detail) => {
    const response = await get(url);
    expect(response.statusCode).toBe(400);
    expect(response.json()).toMatchObject({ title: "Bad Request", detail: expect.stringMatching(detail) });
  });

  test.each([
    ["is unreachable", new CollectorUnreachable("request to 127.0.0.1:8662: ECONNREFUSED"), 504],
    ["sends a malformed response", new MalformedResponse("cut"), 502],
    ["does not understand the request", new CollectorRejected("bad-request", "no such verb"), 400],
    ["is not ready", new CollectorRejected("unavailable", "starting"), 503],
    ["rejects the request", new CollectorRejected("internal", "broken"), 502],
    ["makes the viewer fail", new TypeError("secret path /etc"), 500],
  ])("responds with the appropriate status when the collector %s", async (_label, error, status) => {
    const other = await makeViewerApp(undefined, { history: () => Promise.reject(error) });
    const response = await other.app.inject({ url: base, headers: { host: "localhost" } });
    expect(response.statusCode).toBe(status);
    expect(response.headers["content-type"]).toContain("problem+json");
    expect(response.body).not.toContain("secret");
    await other.close();
  });
});

describe("alerts and status", () => {
  test("returns current alerts and events newest first, and older events on request", async () => {
    viewer.collector.alertList = [makeAlert()];
    viewer.collector.eventList = Array.from({ length: 250 }, (_, i) => makeEvent({ sequence: 250 - i }));
    await viewer.pull();
    const result = await getJson<AlertsResponse>("/api/v1/alerts");
    expect(result.alerts.length).toBe(1);
    expect(result.events.length).toBe(200);
    expect(result.events[0]?.sequence).toBe(250);
    expect(result.more).toBe(true);
    const older = await getJson<AlertsResponse>("/api/v1/alerts?before=51");
    expect(older.events.map((event) => event.sequence)).toEqual(Array.from({ length: 50 }, (_, i) => 50 - i));
    expect(older.more).toBe(false);
    expect((await get("/api/v1/alerts?before=-1")).statusCode).toBe(400);
  });

  test("status includes the viewer's own counters", async () => {
    const status = await getJson<StatusResponse>("/api/v1/status");
    expect(status.collector).toMatchObject({ connected: true, version: "0.1.0", frame: 1 });
    expect(status.viewer).toMatchObject({ listeners: 0, answers: 1, failures: 0, malformed: 0 });
    expect(status.clusters[0]).toMatchObject({ name: "khab", up: 6, down: 0 });
  });
});

describe("caching and compression", () => {
  test("returns a 304 with the time but no body when nothing has changed", async () => {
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
  ])("chooses the encoding for accept-encoding %j", async (accepted, encoding) => {
    const response = await get("/api/v1/overview", { "accept-encoding": accepted });
    expect(response.headers["content-encoding"]).toBe(encoding);
    expect(response.headers["vary"]).toContain("accept-encoding");
    const text = encoding === "gzip" ? gunzipSync(response.rawPayload).toString() : response.body;
    expect(JSON.parse(text)).toMatchObject({ metric: "load_one" });
  });
});
