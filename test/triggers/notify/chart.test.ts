import { describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { type ChartData, drawCharts, renderChartSvg } from "../../../triggers/notify/chart/charts.js";
import { createRecentValuesReader, type RecentValues } from "../../../triggers/notify/chart/recent-values.js";
import { createFakeSeries, createMemoryQueryData } from "../../support/memory-query-data.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { AT, createNotification, fired, item, SITE } from "./notifications.js";

describe("a chart", () => {
  const renderSvg = (values: number[], changes: Partial<ChartData> = {}, stepMs = 60_000) => {
    const timesMs = Float64Array.from(values, (_, i) => AT + i * stepMs);
    return renderChartSvg({
      lines: [{ timesMs, values: Float64Array.from(values), holdMs: 80_000 }],
      limits: [],
      units: "",
      fromMs: AT,
      toMs: AT + HOUR_MS,
      firing: { fromMs: AT + HOUR_MS / 2, toMs: AT + HOUR_MS },
      timezone: "Europe/Berlin",
      ...changes,
    });
  };
  const extractTexts = (svg = "") => [...svg.matchAll(/>([^<>]+)<\/text>/g)].map(([, text]) => text);

  test.each<[string, number[], string, string[]]>([
    ["a temperature", [51, 88], "Celsius", ["50°", "60°", "70°", "80°", "90°"]],
    ["bytes", [1e9, 2.6e9], "bytes", ["0", "0.5 GiB", "1 GiB", "1.5 GiB", "2 GiB", "2.5 GiB"]],
  ])("is drawn for %s", (_what, values, units, expected) => {
    const texts = extractTexts(renderSvg(values, { units })).map((text) =>
      text?.replaceAll("&#8239;", " ").replaceAll("&#176;", "°"),
    );
    expect(texts).toEqual([...expected, "21:00", "21:10", "21:20", "21:30", "21:40", "21:50", "22:00"]);
  });

  test("shows the limit line even if all values are far below it", () => {
    expect(extractTexts(renderSvg([10, 20], { limits: [90] }))).toContain("80");
    expect(renderSvg([10, 20], { limits: [90] })).toContain("stroke-dasharray");
  });

  test("has gaps where values were overdue or missing", () => {
    const countSegments = (svg = "") => /d="([^"]*)" fill="none"/.exec(svg)?.[1]?.split("M").length;
    expect(countSegments(renderSvg([1, 2, 3]))).toBe(2);
    expect(countSegments(renderSvg([1, Number.NaN, 3]))).toBe(3);
    expect(countSegments(renderSvg([1, 2, 3], {}, 120_000))).toBe(4);
  });

  test("is not drawn if there are no values", () => {
    expect(renderSvg([])).toBeUndefined();
    expect(renderSvg([Number.NaN])).toBeUndefined();
  });
});

describe("notification charts", () => {
  const readRecentValues: RecentValues = async (_labels, _metric, sinceMs) => ({
    timesMs: Float64Array.of(sinceMs),
    values: Float64Array.of(85),
    holdMs: 3_600_000,
  });
  const createContext = (values: RecentValues | undefined, clock = new VirtualClock(AT)) => ({
    logger: silentLogger,
    clock,
    site: SITE,
    recent: values,
  });

  test("are rendered as images for the first few incidents and hosts", async () => {
    const items = Array.from({ length: 20 }, () => item);
    const digest = createNotification(...["a", "b", "c", "d"].map((incident) => ({ incident, items, count: 40 })));
    const charts = await drawCharts(digest, createContext(readRecentValues));
    expect([...charts.keys()]).toEqual(["a", "b", "c"]);
    expect(charts.get("a")?.title).toBe("cpu_temp of 8 hosts, limit 70");
    expect(charts.get("a")?.png.subarray(1, 4).toString()).toBe("PNG");
  });

  test.each<[limits: number[], title: string]>([
    [[88, 88], "cpu_temp, limit 88"],
    [[88, 80], "cpu_temp, limits 80 and 88"],
  ])("show the per-host limits %j", async (limits, title) => {
    const items = limits.map((limit) => ({ ...item, evidence: `cpu_temp = 95 Celsius (limit ${limit})` }));
    const notification = createNotification({ condition: "cpu_temp > $limit", items, count: items.length });
    expect((await drawCharts(notification, createContext(readRecentValues))).get("1f-9a3b")?.title).toBe(title);
  });

  test.each<[string, RecentValues | undefined]>([
    ["values are not available", undefined],
    ["there are no values", async () => undefined],
    ["history cannot be read", () => Promise.reject(new Error("disk"))],
  ])("are omitted if %s", async (_what, values) => {
    expect(await drawCharts(fired, createContext(values))).toEqual(new Map());
  });

  test("delay the notification by at most 5 s", async () => {
    const clock = new VirtualClock(AT);
    const charts = drawCharts(
      fired,
      createContext(() => new Promise(() => {}), clock),
    );
    await clock.advance(5_000);
    expect(await charts).toEqual(new Map());
  });
});

test("reads a single host's values from history", async () => {
  const labels = { cluster: "khab", host: "node3" };
  const values = createRecentValuesReader(
    createMemoryQueryData([
      createFakeSeries("cpu_temp", { ...labels, host: "node4" }, [1]),
      createFakeSeries("cpu_temp", labels, [2, 3]),
    ]),
  );
  expect((await values({ ...labels, rack: "r1" }, "cpu_temp", 0, 60_000))?.values).toEqual(Float64Array.of(2, 3));
  expect(await values({ cluster: "khab" }, "cpu_temp", 0, 60_000)).toBeUndefined();
});
