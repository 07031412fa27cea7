import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { generateHostNames } from "../../../support/emulated-collector.js";
import { makeViewerApp, type ViewerApp } from "../../support/viewer-app.js";

const HOSTILE = '"><script>alert(1)</script>';

let viewer: ViewerApp;
beforeAll(async () => {
  viewer = await makeViewerApp([
    { name: "khab", hosts: generateHostNames(12) },
    { name: HOSTILE, hosts: [HOSTILE, "ünï 😀"] },
  ]);
  await viewer.pull();
});
afterAll(() => viewer.close());

const get = (url: string, query: Record<string, string | string[]> = {}, headers = {}) =>
  viewer.app.inject({ url, query, headers });
const extractTexts = (svg: string) => [...svg.matchAll(/<text [^>]*>([^<]*)<\/text>/g)].map(([, text]) => text);
const countPaths = (svg: string) => [...svg.matchAll(/<path d="M[^"]*" fill="none"/g)].length;
/** Reads the image size from the PNG header. */
const readSize = (png: Buffer) => [png.readUInt32BE(16), png.readUInt32BE(20)];

describe("chart.svg", () => {
  const requestChart = (query: Record<string, string | string[]>) => get("/api/v1/chart.svg", query);

  test("a cluster strip shows its components, a value axis in their unit, and a time axis", async () => {
    const { statusCode, headers, body } = await requestChart({ strip: "cpu", cluster: "khab", from: "-6h", tz: "UTC" });
    expect(statusCode).toBe(200);
    expect(headers["content-type"]).toBe("image/svg+xml; charset=utf-8");
    const texts = extractTexts(body);
    expect(texts).toEqual(expect.arrayContaining(["khab CPU", "100&#8201;%", "50&#8201;%"]));
    expect(texts.filter((text) => /^\d\d:00$/.test(text ?? "")).length).toBeGreaterThan(3);
    expect(texts.filter((text) => /^(user|system|wait) /.test(text ?? ""))).toHaveLength(3);
  });

  test("a query draws one line per series, named by the labels that differ", async () => {
    const { body } = await requestChart({ query: 'load_one{host=~"node00[123]"}', cluster: [] });
    expect(countPaths(body)).toBe(3);
    expect(extractTexts(body).filter((text) => /^node00[123] [\d.]+$/.test(text ?? ""))).toHaveLength(3);
  });

  test("untrusted names are inserted as text", async () => {
    const { body } = await requestChart({ query: "load_one", title: HOSTILE, width: "900", height: "600" });
    expect(body).not.toContain("<script");
    expect(body).toContain("&quot;&gt;&lt;script&gt;");
    expect(body).not.toMatch(/ style=| on\w+=/);
  });

  test.each<[string, Record<string, string>, number, RegExp]>([
    ["an invalid query", { query: "load_one >" }, 400, /found the end of the query/],
    ["an empty chart", {}, 400, /either query=.* is required/],
    ["an unknown strip", { strip: "cpus" }, 400, /strip/],
    ["an unknown host", { strip: "cpu", host: "nobody" }, 200, /No values in this range/],
    ["a size that is too large", { strip: "cpu", width: "99999" }, 400, /width/],
  ])("shows the error for %s in the image", async (_label, query, status, message) => {
    const { statusCode, headers, body } = await requestChart(query);
    expect(statusCode).toBe(status);
    expect(headers["content-type"]).toContain("image/svg+xml");
    expect(extractTexts(body).join(" ")).toMatch(message);
  });

  test("can be embedded by other sites and cached by browsers", async () => {
    const query = { strip: "load", cluster: "khab" };
    const { headers } = await requestChart(query);
    expect(headers["cross-origin-resource-policy"]).toBe("cross-origin");
    expect(headers["cache-control"]).toBe("private, max-age=15");
    const again = await get("/api/v1/chart.svg", query, { "if-none-match": String(headers.etag) });
    expect(again.statusCode).toBe(304);
    expect((await requestChart({ ...query, from: "-3h", to: "-1h" })).headers["cache-control"]).toBe(
      "private, max-age=3600",
    );
    expect((await requestChart({ strip: "none" })).headers["cache-control"]).toBe("no-store");
  });
});

test("chart.png has the requested size at normal or double resolution", async () => {
  const query = { strip: "memory", cluster: "khab", width: "320", height: "140" };
  const png = await get("/api/v1/chart.png", query);
  expect(png.headers["content-type"]).toBe("image/png");
  expect(readSize(png.rawPayload)).toEqual([320, 140]);
  expect(readSize((await get("/api/v1/chart.png", { ...query, scale: "2" })).rawPayload)).toEqual([640, 280]);
});

describe("graph.php compatibility with ganglia-web", () => {
  test.each(["/graph.php", "/ganglia/graph.php"])("returns a PNG for %s, even on error", async (path) => {
    const png = await get(path, { c: "khab", h: "node001", m: "load_one", r: "day", z: "medium" });
    expect(png.statusCode).toBe(200);
    expect(png.headers["content-type"]).toBe("image/png");
    expect(readSize(png.rawPayload)).toEqual([370, 153]);
    const invalid = await get(path, { g: "nobodys_report" });
    expect([invalid.statusCode, invalid.headers["content-type"]]).toEqual([400, "image/png"]);
  });

  const requestGraph = (query: string) => viewer.app.inject({ url: `/graph.php?${query}` });

  // Open OnDemand's active jobs page requests the range since the job's start time. It sends 0 if the start time is
  // unknown.
  test.each(
    ["cpu_report", "load_report", "mem_report", "network_report"].flatMap((report) =>
      ["0", String(Math.floor(Date.UTC(2023, 0, 1) / 1_000))].map((start) => [report, start] as const),
    ),
  )("Open OnDemand gets an image of the %s since %s", async (report, start) => {
    for (const size of ["small", "large"]) {
      const { statusCode, headers } = await requestGraph(`c=khab&z=${size}&cs=${start}&g=${report}&h=node001`);
      expect([statusCode, headers["content-type"], headers["cross-origin-resource-policy"]]).toEqual([
        200,
        "image/png",
        "cross-origin",
      ]);
    }
  });

  test("csv=1 returns a row for each time and a column for each host", async () => {
    const { statusCode, headers, body } = await requestGraph(
      "aggregate=1&hreg[]=node00[12]&mreg[]=^load_one&r=hour&csv=1",
    );
    expect([statusCode, headers["content-type"]]).toEqual([200, "text/csv; charset=utf-8"]);
    const [head, ...rows] = body.trimEnd().split("\n");
    expect(head).toBe("Timestamp,node001,node002");
    expect(rows.length).toBeGreaterThan(200);
    expect(rows.at(-1)).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\+00:00,[\d.]+,[\d.]+$/);
  });

  test("json=1 and flot=1 return series with their points", async () => {
    const metric = (await requestGraph("c=khab&h=node001&m=load_one&json=1")).json();
    expect(metric).toHaveLength(1);
    expect(metric[0].datapoints.at(-1)).toEqual([expect.any(Number), expect.any(Number)]);
    expect(metric[0].metric_name).toBe("load_one   ");
    const [flot] = (await requestGraph("c=khab&h=node001&m=load_one&flot=1")).json();
    expect(flot.data).toEqual(metric[0].datapoints.map(([value, timeS]: [number, number]) => [timeS * 1_000, value]));
  });

  test("a report has the same columns as in ganglia-web, except those that the cluster lacks", async () => {
    const requestCsvHeader = async (query: string) => (await requestGraph(`c=khab&${query}&csv=1`)).body.split("\n")[0];
    expect(await requestCsvHeader("g=load_report")).toBe("Timestamp,1-min,Nodes,CPUs ,Procs");
    expect(await requestCsvHeader("g=load_report&h=node001")).toBe("Timestamp,1-min,CPUs ,Procs");
    expect(await requestCsvHeader("g=cpu_report")).toBe("Timestamp,User\\g,System\\g,Wait\\g,Idle\\g");
  });

  test("memory is in bytes, and its parts add up to the total", async () => {
    const series: { datapoints: [number, number][] }[] = (
      await requestGraph("c=khab&h=node001&g=mem_report&json=1")
    ).json();
    const newest = series.map(({ datapoints }) => datapoints.at(-1)?.[0] ?? Number.NaN);
    const total = newest.pop() ?? 0;
    expect(total).toBeGreaterThan(2 ** 30);
    // Each value has only five significant digits.
    expect(newest.reduce((sum, part) => sum + part, 0) / total).toBeCloseTo(1, 3);
  });

  test("unknown values are NaN in all formats, as in ganglia-web", async () => {
    const requestBody = async (format: string) =>
      (await requestGraph(`c=khab&h=node001&m=load_one&r=month&${format}=1`)).body;
    expect(JSON.parse(await requestBody("json"))[0].datapoints[0]).toEqual(["NaN", expect.any(Number)]);
    expect(JSON.parse(await requestBody("flot"))[0].data[0]).toEqual([expect.any(Number), "NaN"]);
    expect((await requestBody("csv")).split("\n")[1]).toMatch(/\+00:00,NaN$/);
  });

  test("data requests never return an image, and other sites cannot embed the data", async () => {
    for (const [query, status] of [
      ["m=load_one&h=nobody&csv=1", 404],
      ["g=nobodys_report&json", 400],
      ["m=load_one&graphlot=1", 400],
      ["m=load_one&json=1", 200],
    ] as const) {
      const { statusCode, headers } = await requestGraph(query);
      expect([query, statusCode]).toEqual([query, status]);
      expect(headers["content-type"]).not.toContain("image");
      expect(headers["cross-origin-resource-policy"]).toBe("same-origin");
    }
  });
});
