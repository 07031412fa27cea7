/** Tests exporters with scripted responses, on a virtual clock. */
import { beforeEach, describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import type { IndexLimits } from "../../../core/model/hosts/cluster-index.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { sourcesSchema } from "../../../sensors/config.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { describeStatus, NO_RESPONSE, ScrapeError } from "../../../sensors/openmetrics/scrape.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** Responses by URL. All other URLs are unreachable. */
let responses: Map<string, string | Error | Promise<string>>;
let clock: VirtualClock;
let sink: RecordingSink;
let requestedUrls: string[];

beforeEach(() => {
  responses = new Map();
  clock = new VirtualClock();
  sink = new RecordingSink();
  requestedUrls = [];
});

async function startSource(overrides: object, hostNames: object = {}): Promise<OpenMetricsSource> {
  const [config] = sourcesSchema.parse([{ name: "nodes", type: "openmetrics", cluster: "khab", ...overrides }]);
  const deps = { sink, hostNames: hostNamesSchema.parse(hostNames), clock, logger: silentLogger };
  const source = new OpenMetricsSource(config as OpenMetricsConfig, deps, async (url) => {
    requestedUrls.push(url);
    const response = (await responses.get(url)) ?? new ScrapeError(NO_RESPONSE, "connection refused");
    if (response instanceof Error) throw response;
    const bytes = Buffer.from(response);
    const common = { receivedBytes: bytes.length, receivedMs: clock.nowMs(), ip: "10.0.0.9" };
    return { ...common, bytes, isOpenMetrics: false };
  });
  await source.start();
  await clock.advance(1_000);
  return source;
}

const getMetricsUrl = (host: string) => `http://${host}:9100/metrics`;
/** Advances the clock by two scrape intervals, plus one second for the frame to be emitted. */
const poll = () => clock.advance(31_000);
const getCells = (host: string) =>
  Object.fromEntries(
    Object.entries(sink.recorded("khab").hosts[host]?.cells ?? {}).map(([name, { value }]) => [name, value]),
  );

test("assigns a target's metrics to its host and includes labels in the column names", async () => {
  responses.set(
    getMetricsUrl("n1"),
    '# HELP t_celsius How warm\nt_celsius{name="CPU1 Temp"} 41\nload 0.5\ngo_x 1\nh_bucket{le="1"} 2\n',
  );
  const source = await startSource({ targets: "n1:9100" });
  expect(getCells("n1")).toEqual({ 't_celsius{name="CPU1 Temp"}': 41, load: 0.5 });
  const { facts, metas, reportedMs } = sink.recorded("khab").hosts["n1"] ?? {};
  expect(facts).toEqual({ ...createHostFacts("n1"), ip: "10.0.0.9" });
  expect(reportedMs).toBeGreaterThan(0);
  expect(metas?.['t_celsius{name="CPU1 Temp"}']).toMatchObject({ units: "Celsius", slope: "both", tmaxS: 15 });
  expect(metas?.['t_celsius{name="CPU1 Temp"}']?.extra).toContainEqual(["DESC", "How warm"]);
  expect(source.health()).toMatchObject({ state: "ok", message: "" });
  await source.stop();
});

test("a failing target does not affect other targets, and all failures are listed on one line", async () => {
  for (let i = 1; i <= 6; i++) responses.set(getMetricsUrl(`n${i}`), "a 1\n");
  for (const host of ["n3", "n5"]) responses.delete(getMetricsUrl(host));
  responses.set(getMetricsUrl("n6"), new ScrapeError(describeStatus(503), "HTTP 503"));
  const source = await startSource({ targets: ["n[1-6]:9100"] });
  expect(Object.keys(sink.recorded("khab").hosts)).toEqual(["n1", "n2", "n4"]);
  expect(source.health()).toMatchObject({
    state: "ok",
    message: "2 of 6 targets are not responding: n[3,5]; 1 of 6 targets returns HTTP 503: n6",
  });
  for (const host of ["n3", "n5", "n6"]) responses.set(getMetricsUrl(host), "a 1\n");
  await poll();
  expect(source.health()).toMatchObject({ state: "ok", message: "" });
  expect(Object.keys(sink.recorded("khab").hosts)).toHaveLength(6);
  responses.clear();
  await poll();
  expect(source.health()).toMatchObject({ state: "failing", message: "6 of 6 targets are not responding: n[1-6]" });
  await source.stop();
});

test("a slow target does not delay other targets", async () => {
  let respond = (_text: string) => {};
  responses.set(getMetricsUrl("n1"), new Promise<string>((resolve) => (respond = resolve)));
  responses.set(getMetricsUrl("n2"), "load 1\n");
  const source = await startSource({ targets: ["n1:9100", "n2:9100"] });
  await poll();
  expect(requestedUrls.filter((url) => url === getMetricsUrl("n1"))).toHaveLength(1);
  expect(requestedUrls.filter((url) => url === getMetricsUrl("n2")).length).toBeGreaterThanOrEqual(3);
  expect(getCells("n2")).toEqual({ load: 1 });
  respond("load 2\n");
  await poll();
  expect(getCells("n1")).toEqual({ load: 2 });
  expect(requestedUrls.filter((url) => url === getMetricsUrl("n1")).length).toBeGreaterThanOrEqual(2);
  await source.stop();
});

test.each([
  [401, "2 of 2 targets require a valid password or token (HTTP 401); see basic-auth and bearer-token: n[1-2]"],
  [403, "2 of 2 targets refuse access to the metrics (HTTP 403): n[1-2]"],
])("explains HTTP status %i in the health message", async (status, message) => {
  for (const host of ["n1", "n2"])
    responses.set(getMetricsUrl(host), new ScrapeError(describeStatus(status), `HTTP ${status}`));
  const source = await startSource({ targets: "n[1-2]:9100" });
  expect(source.health()).toMatchObject({ state: "failing", message });
  await source.stop();
});

describe("hosts", () => {
  const addKnownHost = (name: string, ip = "") => {
    const index = sink.index("khab");
    index?.setHostFacts(index.row(name), { ...createHostFacts(name), ip, startedS: 1 });
  };

  test.each<[string, string, string, object]>([
    ["a short name", "n1", "n1.khab.local", {}],
    ["a different suffix", "n1-ib", "n1", { endings: ["-ib"] }],
    ["an alias", "storage", "n1", { aliases: { n1: ["storage"] } }],
    ["an address", "10.0.0.1", "n1", {}],
    ["the responding address", "storage", "10.0.0.9", {}],
  ])("matches a target to its host by %s", async (_what, target, host, hostNames) => {
    const ip = host.startsWith("10.") ? host : "10.0.0.1";
    addKnownHost(host, ip);
    responses.set(getMetricsUrl(target), "a 1\n");
    const source = await startSource({ targets: [`${target}:9100`] }, hostNames);
    expect(Object.keys(sink.recorded("khab").hosts)).toEqual([host]);
    expect(sink.recorded("khab").hosts[host]?.facts).toMatchObject({ ip, startedS: 1 });
    expect(getCells(host)).toEqual({ a: 1 });
    await source.stop();
  });

  test("does not duplicate a host that another source later renames", async () => {
    responses.set(getMetricsUrl("n1"), "a 1\n");
    const source = await startSource({ targets: "n1:9100" });
    addKnownHost("n1.khab.local");
    sink.clearCells();
    await poll();
    expect(getCells("n1")).toEqual({});
    expect(getCells("n1.khab.local")).toEqual({ a: 1 });
    // The host is removed when the cluster next checks for expired hosts.
    expect(sink.recorded("khab").hosts["n1"]?.facts.dmaxS).toBe(1);
    await source.stop();
  });

  test("does not create a host or mark it as up just because its BMC responds", async () => {
    addKnownHost("n1");
    const url = "http://gw:9290/ipmi?target={{ host }}-bmc";
    for (const host of ["n1", "n2"]) responses.set(`http://gw:9290/ipmi?target=${host}-bmc`, "t 40\n");
    const source = await startSource({ url, hosts: "n[1-2]" });
    expect(Object.keys(sink.recorded("khab").hosts)).toEqual(["n1"]);
    expect(sink.recorded("khab").hosts["n1"]).toMatchObject({ reportedMs: 0, cells: { t: { value: 40 } } });
    expect(source.health().message).toMatch(/^1 of 2 targets is for a host that no other source reports; .*: n2$/);
    await source.stop();
  });
});

test("marks switches scraped through a gateway as up and keeps their metrics separate", async () => {
  for (const host of ["s1", "s2"]) responses.set(`http://gw/snmp?target=${host}`, `if_up{port="${host}"} 1\n`);
  const source = await startSource({
    url: "http://gw/snmp?target={{host}}",
    hosts: "s[1-2]",
    "up-while-answering": true,
  });
  expect([getCells("s1"), getCells("s2")]).toEqual([{ 'if_up{port="s1"}': 1 }, { 'if_up{port="s2"}': 1 }]);
  expect(sink.recorded("khab").hosts["s1"]?.facts.ip).toBe("");
  expect(sink.recorded("khab").hosts["s1"]?.reportedMs).toBeGreaterThan(0);
  await source.stop();
});

test("marks a series as stale when it disappears, unless the response was truncated by the sample limit", async () => {
  responses.set(getMetricsUrl("n1"), 'a{x="1"} 1\na{x="2"} 1\nb 1\n');
  const source = await startSource({ targets: "n1:9100", "sample-limit": 3 });
  responses.set(getMetricsUrl("n1"), 'a{x="1"} 1\nb NaN\n');
  await poll();
  expect(getCells("n1")).toEqual({ 'a{x="1"}': 1, 'a{x="2"}': Number.NaN, b: Number.NaN });
  responses.set(getMetricsUrl("n1"), "c 1\nd 1\ne 1\nf 1\n");
  await poll();
  expect(getCells("n1")).toMatchObject({ 'a{x="1"}': 1, c: 1, e: 1 });
  expect(source.health().message).toBe(
    "1 of 1 targets has more samples than sample-limit, so the rest are dropped: n1",
  );
  await source.stop();
});

test("reports series that exceed the cluster's capacity and keeps the rest", async () => {
  const limits: IndexLimits = { hostsMax: 1, columnsMax: 1 };
  sink = new RecordingSink(limits);
  responses.set(getMetricsUrl("n1"), "a 1\nb 1\n");
  responses.set(getMetricsUrl("n2"), "a 1\n");
  const source = await startSource({ targets: "n[1-2]:9100" });
  expect(getCells("n1")).toEqual({ a: 1 });
  expect(source.health().message).toMatch(/1 of 2 targets has series that exceed a limit .*: n1; 1 of 2 .*host.*: n2$/);
  await source.stop();
});

test("uses a sample's own timestamp only when it is plausible", async () => {
  const nowMs = clock.nowMs() + 1_000;
  const times = {
    now: nowMs - 2_000,
    rested: nowMs - 3_600_000,
    seconds: Math.floor(nowMs / 1_000),
    future: nowMs * 1_000,
  };
  responses.set(
    getMetricsUrl("n1"),
    Object.entries(times)
      .map(([name, timeMs]) => `${name} 1 ${timeMs}\n`)
      .join(""),
  );
  const source = await startSource({ targets: "n1:9100" });
  const cells = Object.entries(sink.recorded("khab").hosts["n1"]?.cells ?? {});
  const recent = cells.filter(([, { timeMs }]) => timeMs > nowMs - 15_000).map(([name]) => name);
  expect(recent.sort()).toEqual(Object.keys(times).sort());
  expect(cells.find(([name]) => name === "now")?.[1].timeMs).toBe(times.now);
  await source.stop();
});

test("reports a conflict while two sources send the same series for a host", async () => {
  for (const host of ["n1", "n2"]) responses.set(getMetricsUrl(host), "load 1\ngo_goroutines 7\n");
  responses.set("http://n1:9400/metrics", "load 2\ngo_goroutines 9\n");
  const nodes = await startSource({ targets: "n[1-2]:9100", drop: [] });
  const gpus = await startSource({ name: "gpus", targets: "n1:9400", drop: [] });
  await poll();
  const message = expect.stringMatching(/^1 of \d targets sends the same series for a host as another exporter.*: n1$/);
  for (const source of [nodes, gpus]) expect(source.health()).toMatchObject({ state: "ok", message });
  expect(getCells("n1")).toMatchObject({ 'go_goroutines{job="nodes"}': 7, 'go_goroutines{job="gpus"}': 9 });
  responses.set("http://n1:9400/metrics", "go_goroutines 9\n");
  await poll();
  for (const source of [nodes, gpus]) expect(source.health()).toMatchObject({ state: "ok", message: "" });
  await Promise.all([nodes.stop(), gpus.stop()]);
});

test("reports invalid lines", async () => {
  responses.set(getMetricsUrl("n1"), "a 1\nload 95,5\n");
  const source = await startSource({ targets: "n1:9100" });
  expect(getCells("n1")).toEqual({ a: 1 });
  expect(source.health()).toMatchObject({
    malformed: 1,
    message: expect.stringContaining("has invalid lines"),
  });
  expect(sink.index("khab")?.discarded).toBe(1);
  await source.stop();
});

test("prefixes an exporter's host and cluster labels with exported_", async () => {
  responses.set(getMetricsUrl("n1"), 'a{host="x",cluster="y"} 1\n');
  const source = await startSource({ targets: "n1:9100" });
  expect(getCells("n1")).toEqual({ 'a{exported_cluster="y",exported_host="x"}': 1 });
  await source.stop();
});
