import { describe, expect, test } from "vitest";
import { silentLogger } from "../../../core/base/log.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { type ChartData, chartSvg, chartsOf } from "../../../triggers/notify/chart/charts.js";
import { type RecentValues, recentValues } from "../../../triggers/notify/chart/recent-values.js";
import { madeSeries, memoryQueryData } from "../../support/memory-query-data.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { AT, fired, item, notificationOf, SITE } from "./notifications.js";

describe("a chart", () => {
  const svgOf = (values: number[], changes: Partial<ChartData> = {}, stepMs = 60_000) => {
    const timesMs = Float64Array.from(values, (_, i) => AT + i * stepMs);
    return chartSvg({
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
  const textsOf = (svg = "") => [...svg.matchAll(/>([^<>]+)<\/text>/g)].map(([, text]) => text);

  test.each<[string, number[], string, string[]]>([
    ["a temperature", [51, 88], "Celsius", ["50°", "60°", "70°", "80°", "90°"]],
    ["bytes", [1e9, 2.6e9], "bytes", ["0", "0.5 GiB", "1 GiB", "1.5 GiB", "2 GiB", "2.5 GiB"]],
  ])("of %s", (_what, values, units, expected) => {
    const texts = textsOf(svgOf(values, { units })).map((text) =>
      text?.replaceAll("&#8239;", " ").replaceAll("&#176;", "°"),
    );
    expect(texts).toEqual([...expected, "21:00", "21:10", "21:20", "21:30", "21:40", "21:50", "22:00"]);
  });

  test("includes its limit, even if no value is close to it", () => {
    expect(textsOf(svgOf([10, 20], { limits: [90] }))).toContain("80");
    expect(svgOf([10, 20], { limits: [90] })).toContain("stroke-dasharray");
  });

  test("is interrupted where values were overdue or missing", () => {
    const pieces = (svg = "") => /d="([^"]*)" fill="none"/.exec(svg)?.[1]?.split("M").length;
    expect(pieces(svgOf([1, 2, 3]))).toBe(2);
    expect(pieces(svgOf([1, Number.NaN, 3]))).toBe(3);
    expect(pieces(svgOf([1, 2, 3], {}, 120_000))).toBe(4);
  });

  test("needs at least one value", () => {
    expect(svgOf([])).toBeUndefined();
    expect(svgOf([Number.NaN])).toBeUndefined();
  });
});

describe("charts of a notification", () => {
  const recent: RecentValues = async (_labels, _metric, sinceMs) => ({
    timesMs: Float64Array.of(sinceMs),
    values: Float64Array.of(85),
    holdMs: 3_600_000,
  });
  const contextOf = (values: RecentValues | undefined, clock = new VirtualClock(AT)) => ({
    logger: silentLogger,
    clock,
    site: SITE,
    recent: values,
  });

  test("are images for the first incidents and hosts", async () => {
    const items = Array.from({ length: 20 }, () => item);
    const digest = notificationOf(...["a", "b", "c", "d"].map((incident) => ({ incident, items, count: 40 })));
    const charts = await chartsOf(digest, contextOf(recent));
    expect([...charts.keys()]).toEqual(["a", "b", "c"]);
    expect(charts.get("a")?.title).toBe("cpu_temp of 8 hosts, limit 70");
    expect(charts.get("a")?.png.subarray(1, 4).toString()).toBe("PNG");
  });

  test.each<[limits: number[], title: string]>([
    [[88, 88], "cpu_temp, limit 88"],
    [[88, 80], "cpu_temp, limits 80 and 88"],
  ])("show the limits %j of their hosts", async (limits, title) => {
    const items = limits.map((limit) => ({ ...item, evidence: `cpu_temp = 95 Celsius (limit ${limit})` }));
    const notification = notificationOf({ condition: "cpu_temp > $limit", items, count: items.length });
    expect((await chartsOf(notification, contextOf(recent))).get("1f-9a3b")?.title).toBe(title);
  });

  test.each<[string, RecentValues | undefined]>([
    ["values are not available", undefined],
    ["there are none", async () => undefined],
    ["history cannot be read", () => Promise.reject(new Error("disk"))],
  ])("are left out if %s", async (_what, values) => {
    expect(await chartsOf(fired, contextOf(values))).toEqual(new Map());
  });

  test("delay the notification by at most 5 s", async () => {
    const clock = new VirtualClock(AT);
    const charts = chartsOf(
      fired,
      contextOf(() => new Promise(() => {}), clock),
    );
    await clock.advance(5_000);
    expect(await charts).toEqual(new Map());
  });
});

test("values of one host are read from history", async () => {
  const labels = { cluster: "khab", host: "node3" };
  const values = recentValues(
    memoryQueryData([
      madeSeries("cpu_temp", { ...labels, host: "node4" }, [1]),
      madeSeries("cpu_temp", labels, [2, 3]),
    ]),
  );
  expect((await values({ ...labels, rack: "r1" }, "cpu_temp", 0, 60_000))?.values).toEqual(Float64Array.of(2, 3));
  expect(await values({ cluster: "khab" }, "cpu_temp", 0, 60_000)).toBeUndefined();
});
