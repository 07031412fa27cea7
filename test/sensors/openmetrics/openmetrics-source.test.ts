/** Exporters with scripted answers, on a virtual clock. */
import { beforeEach, describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import type { IndexLimits } from "../../../core/model/hosts/cluster-index.js";
import { newHostFacts } from "../../../core/model/hosts/host.js";
import { sourcesSchema } from "../../../sensors/config.js";
import type { OpenMetricsConfig } from "../../../sensors/openmetrics/config.js";
import { OpenMetricsSource } from "../../../sensors/openmetrics/openmetrics-source.js";
import { ScrapeError, SILENT, statusFault } from "../../../sensors/openmetrics/scrape.js";
import { RecordingSink } from "../../support/recording-sink.js";
import { VirtualClock } from "../../support/virtual-clock.js";

/** Answers by URL; all other URLs are silent. */
let answers: Map<string, string | Error | Promise<string>>;
let clock: VirtualClock;
let sink: RecordingSink;
let asked: string[];

beforeEach(() => {
  answers = new Map();
  clock = new VirtualClock();
  sink = new RecordingSink();
  asked = [];
});

async function started(more: object, hostNames: object = {}): Promise<OpenMetricsSource> {
  const [config] = sourcesSchema.parse([{ name: "nodes", type: "openmetrics", cluster: "khab", ...more }]);
  const deps = { sink, hostNames: hostNamesSchema.parse(hostNames), clock, logger: silentLogger };
  const source = new OpenMetricsSource(config as OpenMetricsConfig, deps, async (url) => {
    asked.push(url);
    const answer = (await answers.get(url)) ?? new ScrapeError(SILENT, "connection refused");
    if (answer instanceof Error) throw answer;
    const bytes = Buffer.from(answer);
    const common = { receivedBytes: bytes.length, receivedMs: clock.nowMs(), ip: "10.0.0.9" };
    return { ...common, bytes, isOpenMetrics: false };
  });
  await source.start();
  await clock.advance(1_000);
  return source;
}

const at = (host: string) => `http://${host}:9100/metrics`;
/** Two intervals and the time of a frame. */
const poll = () => clock.advance(31_000);
const cellsOf = (host: string) =>
  Object.fromEntries(
    Object.entries(sink.recorded("khab").hosts[host]?.cells ?? {}).map(([name, { value }]) => [name, value]),
  );

test("metrics of a target belong to its host, with labels in the names of columns", async () => {
  answers.set(
    at("n1"),
    '# HELP t_celsius How warm\nt_celsius{name="CPU1 Temp"} 41\nload 0.5\ngo_x 1\nh_bucket{le="1"} 2\n',
  );
  const source = await started({ targets: "n1:9100" });
  expect(cellsOf("n1")).toEqual({ 't_celsius{name="CPU1 Temp"}': 41, load: 0.5 });
  const { facts, metas, reportedMs } = sink.recorded("khab").hosts["n1"] ?? {};
  expect(facts).toEqual({ ...newHostFacts("n1"), ip: "10.0.0.9" });
  expect(reportedMs).toBeGreaterThan(0);
  expect(metas?.['t_celsius{name="CPU1 Temp"}']).toMatchObject({ units: "Celsius", slope: "both", tmaxS: 15 });
  expect(metas?.['t_celsius{name="CPU1 Temp"}']?.extra).toContainEqual(["DESC", "How warm"]);
  expect(source.health()).toMatchObject({ state: "ok", message: "" });
  await source.stop();
});

test("a bad target affects only itself, and one line lists all of them", async () => {
  for (let i = 1; i <= 6; i++) answers.set(at(`n${i}`), "a 1\n");
  for (const host of ["n3", "n5"]) answers.delete(at(host));
  answers.set(at("n6"), new ScrapeError(statusFault(503), "HTTP 503"));
  const source = await started({ targets: ["n[1-6]:9100"] });
  expect(Object.keys(sink.recorded("khab").hosts)).toEqual(["n1", "n2", "n4"]);
  expect(source.health()).toMatchObject({
    state: "ok",
    message: "2 of 6 targets do not answer: n[3,5]; 1 of 6 targets answers HTTP 503: n6",
  });
  for (const host of ["n3", "n5", "n6"]) answers.set(at(host), "a 1\n");
  await poll();
  expect(source.health()).toMatchObject({ state: "ok", message: "" });
  expect(Object.keys(sink.recorded("khab").hosts)).toHaveLength(6);
  answers.clear();
  await poll();
  expect(source.health()).toMatchObject({ state: "failing", message: "6 of 6 targets do not answer: n[1-6]" });
  await source.stop();
});

test("a slow target delays only itself", async () => {
  let answer = (_text: string) => {};
  answers.set(at("n1"), new Promise<string>((resolve) => (answer = resolve)));
  answers.set(at("n2"), "load 1\n");
  const source = await started({ targets: ["n1:9100", "n2:9100"] });
  await poll();
  expect(asked.filter((url) => url === at("n1"))).toHaveLength(1);
  expect(asked.filter((url) => url === at("n2")).length).toBeGreaterThanOrEqual(3);
  expect(cellsOf("n2")).toEqual({ load: 1 });
  answer("load 2\n");
  await poll();
  expect(cellsOf("n1")).toEqual({ load: 2 });
  expect(asked.filter((url) => url === at("n1")).length).toBeGreaterThanOrEqual(2);
  await source.stop();
});

test.each([
  [401, "2 of 2 targets require a valid password or token (HTTP 401), see basic-auth and bearer-token: n[1-2]"],
  [403, "2 of 2 targets refuse access to metrics (HTTP 403): n[1-2]"],
])("the health explains HTTP %i", async (status, message) => {
  for (const host of ["n1", "n2"]) answers.set(at(host), new ScrapeError(statusFault(status), `HTTP ${status}`));
  const source = await started({ targets: "n[1-2]:9100" });
  expect(source.health()).toMatchObject({ state: "failing", message });
  await source.stop();
});

describe("hosts", () => {
  const known = (name: string, ip = "") => {
    const index = sink.index("khab");
    index?.describeHost(index.row(name), { ...newHostFacts(name), ip, startedS: 1 });
  };

  test.each<[string, string, string, object]>([
    ["a short name", "n1", "n1.khab.local", {}],
    ["another ending", "n1-ib", "n1", { endings: ["-ib"] }],
    ["an alias", "storage", "n1", { aliases: { n1: ["storage"] } }],
    ["an address", "10.0.0.1", "n1", {}],
    ["the address that answers", "storage", "10.0.0.9", {}],
  ])("are found by %s", async (_what, target, host, hostNames) => {
    const ip = host.startsWith("10.") ? host : "10.0.0.1";
    known(host, ip);
    answers.set(at(target), "a 1\n");
    const source = await started({ targets: [`${target}:9100`] }, hostNames);
    expect(Object.keys(sink.recorded("khab").hosts)).toEqual([host]);
    expect(sink.recorded("khab").hosts[host]?.facts).toMatchObject({ ip, startedS: 1 });
    expect(cellsOf(host)).toEqual({ a: 1 });
    await source.stop();
  });

  test("that get another name from another source later do not appear twice", async () => {
    answers.set(at("n1"), "a 1\n");
    const source = await started({ targets: "n1:9100" });
    known("n1.khab.local");
    sink.clearCells();
    await poll();
    expect(cellsOf("n1")).toEqual({});
    expect(cellsOf("n1.khab.local")).toEqual({ a: 1 });
    // It disappears when the cluster next looks for expired hosts.
    expect(sink.recorded("khab").hosts["n1"]?.facts.dmaxS).toBe(1);
    await source.stop();
  });

  test("are not up because their BMC answers, and none are made up", async () => {
    known("n1");
    const url = "http://gw:9290/ipmi?target={{ host }}-bmc";
    for (const host of ["n1", "n2"]) answers.set(`http://gw:9290/ipmi?target=${host}-bmc`, "t 40\n");
    const source = await started({ url, hosts: "n[1-2]" });
    expect(Object.keys(sink.recorded("khab").hosts)).toEqual(["n1"]);
    expect(sink.recorded("khab").hosts["n1"]).toMatchObject({ reportedMs: 0, cells: { t: { value: 40 } } });
    expect(source.health().message).toMatch(/^1 of 2 targets is for a host that nobody else reports; .*: n2$/);
    await source.stop();
  });
});

test("switches are up while a gateway answers for them, each with its own metrics", async () => {
  for (const host of ["s1", "s2"]) answers.set(`http://gw/snmp?target=${host}`, `if_up{port="${host}"} 1\n`);
  const source = await started({ url: "http://gw/snmp?target={{host}}", hosts: "s[1-2]", "up-while-answering": true });
  expect([cellsOf("s1"), cellsOf("s2")]).toEqual([{ 'if_up{port="s1"}': 1 }, { 'if_up{port="s2"}': 1 }]);
  expect(sink.recorded("khab").hosts["s1"]?.facts.ip).toBe("");
  expect(sink.recorded("khab").hosts["s1"]?.reportedMs).toBeGreaterThan(0);
  await source.stop();
});

test("a series that is no longer sent ends, unless the answer was cut off", async () => {
  answers.set(at("n1"), 'a{x="1"} 1\na{x="2"} 1\nb 1\n');
  const source = await started({ targets: "n1:9100", "sample-limit": 3 });
  answers.set(at("n1"), 'a{x="1"} 1\nb NaN\n');
  await poll();
  expect(cellsOf("n1")).toEqual({ 'a{x="1"}': 1, 'a{x="2"}': Number.NaN, b: Number.NaN });
  answers.set(at("n1"), "c 1\nd 1\ne 1\nf 1\n");
  await poll();
  expect(cellsOf("n1")).toMatchObject({ 'a{x="1"}': 1, c: 1, e: 1 });
  expect(source.health().message).toBe("1 of 1 targets has more samples than sample-limit, the rest is left out: n1");
  await source.stop();
});

test("series for which the cluster has no room are reported, and the others are kept", async () => {
  const limits: IndexLimits = { hostsMax: 1, columnsMax: 1 };
  sink = new RecordingSink(limits);
  answers.set(at("n1"), "a 1\nb 1\n");
  answers.set(at("n2"), "a 1\n");
  const source = await started({ targets: "n[1-2]:9100" });
  expect(cellsOf("n1")).toEqual({ a: 1 });
  expect(source.health().message).toMatch(/1 of 2 targets has series beyond a limit .*: n1; 1 of 2 .*host.*: n2$/);
  await source.stop();
});

test("a timestamp is used if it can be that of the scrape", async () => {
  const nowMs = clock.nowMs() + 1_000;
  const times = {
    now: nowMs - 2_000,
    rested: nowMs - 3_600_000,
    seconds: Math.floor(nowMs / 1_000),
    future: nowMs * 1_000,
  };
  answers.set(
    at("n1"),
    Object.entries(times)
      .map(([name, timeMs]) => `${name} 1 ${timeMs}\n`)
      .join(""),
  );
  const source = await started({ targets: "n1:9100" });
  const cells = Object.entries(sink.recorded("khab").hosts["n1"]?.cells ?? {});
  const recent = cells.filter(([, { timeMs }]) => timeMs > nowMs - 15_000).map(([name]) => name);
  expect(recent.sort()).toEqual(Object.keys(times).sort());
  expect(cells.find(([name]) => name === "now")?.[1].timeMs).toBe(times.now);
  await source.stop();
});

test("two sources that send the same series for a host report this, until one of them stops", async () => {
  for (const host of ["n1", "n2"]) answers.set(at(host), "load 1\ngo_goroutines 7\n");
  answers.set("http://n1:9400/metrics", "load 2\ngo_goroutines 9\n");
  const nodes = await started({ targets: "n[1-2]:9100", drop: [] });
  const gpus = await started({ name: "gpus", targets: "n1:9400", drop: [] });
  await poll();
  const message = expect.stringMatching(/^1 of \d targets sends the same series for a host as another exporter.*: n1$/);
  for (const source of [nodes, gpus]) expect(source.health()).toMatchObject({ state: "ok", message });
  expect(cellsOf("n1")).toMatchObject({ 'go_goroutines{job="nodes"}': 7, 'go_goroutines{job="gpus"}': 9 });
  answers.set("http://n1:9400/metrics", "go_goroutines 9\n");
  await poll();
  for (const source of [nodes, gpus]) expect(source.health()).toMatchObject({ state: "ok", message: "" });
  await Promise.all([nodes.stop(), gpus.stop()]);
});

test("invalid lines are reported", async () => {
  answers.set(at("n1"), "a 1\nload 95,5\n");
  const source = await started({ targets: "n1:9100" });
  expect(cellsOf("n1")).toEqual({ a: 1 });
  expect(source.health()).toMatchObject({
    malformed: 1,
    message: expect.stringContaining("has invalid lines"),
  });
  expect(sink.index("khab")?.discarded).toBe(1);
  await source.stop();
});

test("labels that identify the sender of a series keep their meaning", async () => {
  answers.set(at("n1"), 'a{host="x",cluster="y"} 1\n');
  const source = await started({ targets: "n1:9100" });
  expect(cellsOf("n1")).toEqual({ 'a{exported_cluster="y",exported_host="x"}': 1 });
  await source.stop();
});
