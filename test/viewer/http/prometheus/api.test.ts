/** Tests responses and errors in Prometheus's JSON format, using an emulated collector. */
import type { AddressInfo } from "node:net";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { QueryError } from "../../../../core/promql/error.js";
import { CollectorRejected, CollectorUnreachable } from "../../../../viewer/client/client.js";
import { makeAlert } from "../../../support/alerts.js";
import { openConnection, waitUntil } from "../../../support/loopback.js";
import { makeViewerApp, type ViewerApp } from "../../support/viewer-app.js";

const BASE = "/prometheus/api/v1";
const HOSTS = ["node001", 'a/b "c"'];
const HEADERS = { host: "127.0.0.1:8660" };

let viewer: ViewerApp;
let nowS: number;
beforeAll(async () => {
  viewer = await makeViewerApp([{ name: "khab", hosts: HOSTS }]);
  viewer.collector.alertList = [
    makeAlert({
      trigger: "hot",
      labels: { cluster: "khab", host: "node001" },
      condition: "cpu_temp > 70",
      evidence: "cpu_temp = 85",
      description: "check its fan",
      added: { team: "hpc" },
    }),
    makeAlert({ trigger: "hot", labels: { cluster: "khab", host: 'a/b "c"' }, state: "unknown" }),
    makeAlert({ trigger: "full", state: "pending" }),
  ];
  const trigger = { severity: "critical", recover: "" } as const;
  viewer.collector.inForce = {
    triggers: [
      { ...trigger, name: "hot", condition: "cpu_temp > 70", forMs: 120_000, group: "nodes" },
      { ...trigger, name: "full", condition: "part_max_used > 95", forMs: 0 },
      { ...trigger, name: "host-down", condition: "up == 0", forMs: 900_000 },
    ],
    receivers: 0,
    recordings: [{ name: "load:sum", expression: "sum(x)", group: "nodes", intervalMs: 30_000, labels: { a: "b" } }],
  };
  const counts = { frames: 1, failures: 1, malformed: 0, skewMs: 0 };
  const health = { type: "ganglia-xml", state: "failing", message: "no answer", address: "10.0.0.1:8649" } as const;
  viewer.collector.statusFields = { sources: [{ name: "khab", ...health, ...counts, lastFrameMs: 1_700_000_000_000 }] };
  await viewer.pull();
  nowS = viewer.clock.nowMs() / 1_000;
});
afterAll(() => viewer.close());

const get = (path: string) => viewer.app.inject({ method: "GET", url: `${BASE}${path}`, headers: HEADERS });
const post = (path: string, form: string) =>
  viewer.app.inject({
    method: "POST",
    url: `${BASE}${path}`,
    headers: { ...HEADERS, "content-type": "application/x-www-form-urlencoded" },
    payload: form,
  });
const getData = async (path: string) => (await get(path)).json().data;
const query = (expression: string, extra = "") => `/query?query=${encodeURIComponent(expression)}${extra}`;

describe("an instant query", () => {
  const host = { cluster: "khab", host: "node001" };
  const cpus = { metric: { __name__: "cpu_num", ...host }, value: [1_700_000_000, "32"] };

  test.each<[string, string, unknown]>([
    ["a series", 'cpu_num{host="node001"}', { resultType: "vector", result: [cpus] }],
    ["no series", "nosuch", { resultType: "vector", result: [] }],
    [
      "samples",
      "vector(time() - 1700000000)[1m:30s]",
      {
        resultType: "matrix",
        result: [
          {
            metric: {},
            values: [
              [1_699_999_950, "-50"],
              [1_699_999_980, "-20"],
            ],
          },
        ],
      },
    ],
    ["a number", "-1 / 0", { resultType: "scalar", result: [1_700_000_000, "-Inf"] }],
    ["a small number", "1 / 8e6", { resultType: "scalar", result: [1_700_000_000, "1.25e-7"] }],
    ["a text", '"a\\n<"', { resultType: "string", result: [1_700_000_000, "a\n<"] }],
    [
      "a text metric",
      'os_name{host="node001"}',
      {
        resultType: "vector",
        result: [{ metric: { __name__: "os_name", ...host, value: "Linux" }, value: [1_700_000_000, "1"] }],
      },
    ],
    [
      "a result without a name",
      "count(cpu_num) * NaN",
      {
        resultType: "vector",
        result: [{ metric: {}, value: [1_700_000_000, "NaN"] }],
      },
    ],
  ])("returns %s", async (_label, expression, expected) => {
    expect((await get(query(expression))).json()).toEqual({ status: "success", data: expected });
  });

  test.each([
    ["1700000000.5", 1_700_000_000.5],
    ["2023-11-14T22:13:20Z", 1_700_000_000],
    ["2023-11-14T23:13:20.250+01:00", 1_700_000_000.25],
    ["1.7e9", 1_700_000_000],
  ])("is evaluated at time=%s", async (time, seconds) => {
    const { result } = await getData(query("time()", `&time=${encodeURIComponent(time)}`));
    expect(result).toEqual([seconds, String(seconds)]);
  });
});

describe("a range query", () => {
  const buildRangeUrl = (expression: string, start = nowS - 120, step = "60") =>
    `/query_range?query=${encodeURIComponent(expression)}&start=${start}&end=${nowS}&step=${step}`;

  test.each<[string, string, string, unknown]>([
    [
      "a number",
      "1",
      "60",
      [
        [offsetNowS(-120), "1"],
        [offsetNowS(-60), "1"],
        [offsetNowS(0), "1"],
      ],
    ],
    [
      "a query with a duration as its step",
      "1",
      "1m30s",
      [
        [offsetNowS(-120), "1"],
        [offsetNowS(-30), "1"],
      ],
    ],
    [
      "a series with gaps",
      "vector(time()) < 1699999950",
      "60",
      [
        [offsetNowS(-120), "1699999880"],
        [offsetNowS(-60), "1699999940"],
      ],
    ],
  ])("evaluates %s", async (_label, expression, step, values) => {
    expect((await get(buildRangeUrl(expression, nowS - 120, step))).json()).toEqual({
      status: "success",
      data: { resultType: "matrix", result: [{ metric: {}, values }] },
    });
  });

  test("sorts its series by labels, not by values", async () => {
    const { result } = await getData(
      buildRangeUrl('-cpu_num{host="node001"} or cpu_num{host!="node001"} or vector(1)'),
    );
    expect(result.map(({ metric }: { metric: object }) => Object.values(metric))).toEqual([
      [],
      ["khab", "node001"],
      ["cpu_num", "khab", 'a/b "c"'],
    ]);
  });

  test("compresses a response with many series", async () => {
    const url = `${BASE}${buildRangeUrl('{host!=""}', nowS - 3_600, "15")}`;
    const response = await viewer.app.inject({ url, headers: { ...HEADERS, "accept-encoding": "gzip" } });
    expect(response.headers["content-encoding"]).toBe("gzip");
    const { data } = JSON.parse(gunzipSync(response.rawPayload).toString());
    expect(data.result.length).toBe(56);
  });
});

/** Returns the emulated collector's time plus `shiftS`, in seconds. */
function offsetNowS(shiftS: number): number {
  return 1_700_000_000 + shiftS;
}

describe("POST requests", () => {
  test.each([
    ["/query", "query=1%2B1&time=5"],
    ["/query_range", "query=time()&start=5&end=7&step=1"],
    ["/series", "match[]=cpu_num&match[]=os_name"],
    ["/labels", "match[]=os_name"],
    ["/format_query", "query=up"],
  ])("return the same response as GET for %s", async (path, form) => {
    const byGet = await get(`${path}?${form}`);
    const byPost = await post(path, form);
    expect([byPost.statusCode, byPost.json()]).toEqual([200, byGet.json()]);
  });

  test("accept a 15 kB query", async () => {
    const hosts = Array.from({ length: 1_000 }, (_, i) => `node${i}`).join("|");
    const expression = `count(cpu_num{host=~"node001|${hosts}"})`;
    const { data } = (await post("/query", `query=${encodeURIComponent(expression)}`)).json();
    expect(data.result[0].value[1]).toBe("1");
  });

  test("are rejected by the rest of the viewer", async () => {
    const response = await viewer.app.inject({ method: "POST", url: "/api/v1/overview", headers: HEADERS });
    expect(response.statusCode).toBe(405);
  });
});

describe("series, labels and values", () => {
  test.each<[string, unknown]>([
    ["/series?match[]=cpu_num", HOSTS.map((host) => ({ __name__: "cpu_num", cluster: "khab", host }))],
    ["/labels", ["__name__", "cluster", "host", "value"]],
    ["/labels?match[]=cpu_num", ["__name__", "cluster", "host"]],
    ["/label/host/values", ['a/b "c"', "node001"]],
    ["/label/__name__/values?match[]=%7B__name__%3D~%22cpu_(num%7Cidle)%22%7D", ["cpu_idle", "cpu_num"]],
    ["/label/nosuch/values", []],
  ])("serves %s", async (path, expected) => {
    expect(await getData(path)).toEqual(expected);
  });

  test.each(["/series?match[]=cpu_num&", "/label/host/values?", `${query("cpu_num")}&`])(
    "truncates %s to the limit and reports the truncation",
    async (path) => {
      const { data, warnings } = (await get(`${path}limit=1`)).json();
      expect((data.result ?? data).length).toBe(1);
      expect(warnings).toEqual(["results truncated due to limit"]);
      expect((await get(`${path}limit=2`)).json().warnings).toBeUndefined();
    },
  );
});

describe("responses from the viewer's own data", () => {
  test("returns metric metadata", async () => {
    const { boottime, os_name, ...rest } = await getData("/metadata");
    expect(Object.keys(rest).length).toBe(25);
    expect([boottime, os_name]).toEqual([
      [{ type: "gauge", help: "Last Boot Time, emulated", unit: "s" }],
      [{ type: "info", help: "Operating System, emulated", unit: "" }],
    ]);
    expect(Object.keys(await getData("/metadata?metric=os_name"))).toEqual(["os_name"]);
    expect(Object.keys(await getData("/metadata?limit=3")).length).toBe(3);
  });

  test("an alert whose data is missing is still firing", async () => {
    const { alerts } = await getData("/alerts");
    expect(
      alerts.map(({ labels, state }: Record<string, Record<string, string>>) => [labels?.["host"], state]),
    ).toEqual([
      ["node001", "firing"],
      ['a/b "c"', "firing"],
      [makeAlert({}).labels["host"], "pending"],
    ]);
    expect(alerts[0]).toMatchObject({
      labels: { alertname: "hot", team: "hpc", severity: "critical" },
      annotations: { description: "check its fan", evidence: "cpu_temp = 85" },
      value: "85",
      activeAt: expect.stringMatching(/Z$/),
    });
  });

  test("lists all active rules, with or without alerts", async () => {
    const { groups } = await getData("/rules");
    const summarizeRule = (rule: Record<string, unknown>) => [
      rule["name"],
      rule["query"],
      rule["duration"],
      rule["state"],
    ];
    expect(groups.map(({ rules, ...group }: { rules: [] }) => [group, rules.map(summarizeRule)])).toMatchObject([
      [
        { name: "nodes", interval: 30 },
        [
          ["hot", "cpu_temp > 70", 120, "firing"],
          ["load:sum", "sum(x)", undefined, undefined],
        ],
      ],
      [
        { name: "triggers", interval: 0 },
        [
          ["full", "part_max_used > 95", 0, "pending"],
          ["host-down", "up == 0", 900, "inactive"],
        ],
      ],
    ]);
    expect(groups[0].rules[1]).toMatchObject({ type: "recording", labels: { a: "b" }, health: "ok" });
  });

  test.each([
    ["type=alert", ["hot", "full", "host-down"]],
    ["type=record", ["load:sum"]],
    ["rule_name[]=full&rule_name[]=load:sum", ["full", "load:sum"]],
    ["rule_group[]=nodes", ["hot", "load:sum"]],
    ["rule_group[]=nodes&type=alert", ["hot"]],
    ["file[]=grate&rule_name[]=hot", ["hot"]],
    ["file[]=nosuch", []],
  ])("filters rules by %s", async (filter, names) => {
    const { groups } = await getData(`/rules?${filter}`);
    const found = groups.flatMap(({ rules }: { rules: { name: string }[] }) => rules.map(({ name }) => name));
    expect(found).toEqual(names);
  });

  test("lists the collector's sources as targets", async () => {
    const { activeTargets, droppedTargets } = await getData("/targets");
    expect([activeTargets, droppedTargets]).toMatchObject([
      [
        {
          scrapePool: "khab",
          scrapeUrl: "10.0.0.1:8649",
          health: "down",
          lastError: "no answer",
          lastScrape: "2023-11-14T22:13:20.000Z",
        },
      ],
      [],
    ]);
    expect(await getData("/targets?scrapePool=nosuch")).toEqual({ activeTargets: [], droppedTargets: [] });
  });

  test("build info reports a version that clients recognise, along with the real application name", async () => {
    expect(await getData("/status/buildinfo")).toMatchObject({ version: "3.0.0", application: "grate" });
  });

  test("returns no exemplars", async () => {
    expect(await getData("/query_exemplars?query=cpu_num&start=0&end=1")).toEqual([]);
  });

  test("format_query formats queries as Prometheus does", async () => {
    expect((await get("/format_query?query=a%2Bb")).json()).toEqual({ status: "success", data: "a + b" });
  });
});

describe("routes outside the API", () => {
  const probe = async ({ app }: ViewerApp, path: string) => {
    const { statusCode, headers } = await app.inject({ url: `/prometheus${path}`, headers: HEADERS });
    return [statusCode, headers.location];
  };

  test.each([
    ["/-/healthy", 200, undefined],
    ["/-/ready", 200, undefined],
    ["", 302, "explore"],
    ["/", 302, "../explore"],
    ["/graph?g0.expr=up%20%3D%3D%200&g0.tab=1&g1.expr=b", 302, "../explore?query=up+%3D%3D+0&query=b"],
  ])('handles the path "%s"', async (path, status, location) => {
    expect(await probe(viewer, path)).toEqual([status, location]);
  });

  test("is healthy but not ready without a collector", async () => {
    const standalone = await makeViewerApp();
    expect([await probe(standalone, "/-/healthy"), await probe(standalone, "/-/ready")]).toEqual([
      [200, undefined],
      [503, undefined],
    ]);
    await standalone.close();
  });
});

describe("errors", () => {
  test.each<[string, number, string, string | RegExp]>([
    ["/query", 400, "bad_data", 'invalid parameter "query": a value is required'],
    [query("1 +\n rat(a[1m])"), 400, "bad_data", /^invalid parameter "query": 2:2: parse error: unknown function rat/],
    [
      query("1", "&time=yesterday"),
      400,
      "bad_data",
      'invalid parameter "time": cannot parse "yesterday" to a valid timestamp',
    ],
    [
      query("1", "&timeout=soon"),
      400,
      "bad_data",
      'invalid parameter "timeout": cannot parse "soon" to a valid duration',
    ],
    [query("1", "&limit=-1"), 400, "bad_data", 'invalid parameter "limit": expected a non-negative integer'],
    [query("cpu_num + on(cluster) cpu_num"), 422, "execution", /./],
    ["/query_range?query=1&start=5&end=4&step=1", 400, "bad_data", /end timestamp must not be before start time/],
    ["/query_range?query=1&start=5&end=9&step=0", 400, "bad_data", /"step": must be a positive duration/],
    ["/query_range?query=1&start=0&end=99999&step=1", 400, "bad_data", /more than 11000 points/],
    [
      "/query_range?query=%22a%22&start=0&end=1&step=1",
      400,
      "bad_data",
      /a string expression cannot be used in a range query/,
    ],
    [
      "/query_range?query=cpu_num%5B1m%5D&start=0&end=1&step=1",
      400,
      "bad_data",
      /a range has no single value per step/,
    ],
    [
      "/query_range?query=cpu_num%5B1m%5D&start=0&end=0&step=1",
      400,
      "bad_data",
      /a range has no single value per step/,
    ],
    ["/rules?type=x", 400, "bad_data", 'invalid parameter "type": expected one of alert, record'],
    ["/series", 400, "bad_data", 'invalid parameter "match[]": a value is required'],
    ["/series?match[]=sum(a)", 400, "bad_data", /"match\[\]": 1:1: parse error: expected a series selector/],
    ["/format_query?query=(", 400, "bad_data", /parse error/],
    ["/nosuch", 404, "not_found", "not found"],
  ])("returns the right error for %s", async (path, status, errorType, error) => {
    const response = await get(path);
    expect([response.statusCode, response.json()]).toEqual([
      status,
      { status: "error", errorType, error: typeof error === "string" ? error : expect.stringMatching(error) },
    ]);
  });

  test.each<[Error, number, string]>([
    [new QueryError("timeout", "too late"), 503, "timeout"],
    [new QueryError("canceled", "given up"), 503, "canceled"],
    [new QueryError("limit", "too much"), 422, "execution"],
    [new CollectorUnreachable("refused"), 503, "unavailable"],
    [new CollectorRejected("unavailable", "busy"), 503, "unavailable"],
    [new CollectorRejected("bad-request", "the line is too long"), 400, "bad_data"],
    [new Error("secret"), 500, "internal"],
  ])("maps the collector error %s to a Prometheus error", async (error, status, errorType) => {
    const failing = await makeViewerApp(undefined, { query: () => Promise.reject(error) });
    const response = await failing.app.inject({ url: `${BASE}/query?query=1`, headers: HEADERS });
    expect([response.statusCode, response.json().errorType]).toEqual([status, errorType]);
    expect(response.body).not.toContain("secret");
    await failing.close();
  });

  test("rejects an unrecognized host name, as the other routes do", async () => {
    const response = await viewer.app.inject({ url: `${BASE}/alerts`, headers: { host: "evil.example" } });
    expect([response.statusCode, response.json().status]).toEqual([421, "error"]);
    expect((await get("/alerts")).headers["content-security-policy"]).toContain("default-src 'self'");
  });
});

describe("a request to the collector is aborted", () => {
  const startHangingViewer = async () => {
    const signals: AbortSignal[] = [];
    const query = (_query: unknown, signal: AbortSignal) => {
      signals.push(signal);
      return new Promise<never>(() => {});
    };
    return { signals, slow: await makeViewerApp(undefined, { query }) };
  };

  test("when the query times out", async () => {
    const { signals, slow } = await startHangingViewer();
    const response = slow.app.inject({ url: `${BASE}/query?query=1&timeout=2s`, headers: HEADERS });
    const outcome = response.then(({ statusCode, body }) => [statusCode, JSON.parse(body).errorType]);
    await waitUntil(() => signals.length === 1);
    expect(signals[0]?.aborted).toBe(false);
    await slow.clock.advance(2_000);
    expect(await outcome).toEqual([503, "timeout"]);
    expect(signals[0]?.aborted).toBe(true);
    await slow.close();
  });

  test("when the client disconnects", async () => {
    const { signals, slow } = await startHangingViewer();
    await slow.app.listen({ host: "127.0.0.1", port: 0 });
    const client = await openConnection((slow.app.server.address() as AddressInfo).port);
    client.write(`GET ${BASE}/query?query=1 HTTP/1.1\r\nHost: localhost\r\n\r\n`);
    await waitUntil(() => signals.length === 1);
    expect(signals[0]?.aborted).toBe(false);
    client.destroy();
    await waitUntil(() => signals[0]?.aborted === true);
    await slow.close();
  });
});
