/** Tests that users can find every metric on the page of a host with a thousand exporter metrics. */
import { expect, test } from "vitest";
import { computeNoise, defineMetric, EMULATED_METRICS } from "../../support/emulated-collector.js";
import { describeInChromium, openPages } from "../support/browser-pages.js";

const METRIC_COUNT = 1_000;
const FAN_SPEED_METRIC = 'ipmi_fan_speed_rpm{name="FAN 7"}';

describeInChromium("a host with a thousand metrics", () => {
  const pages = openPages([{ name: "khab", hosts: ["cn1"] }], ({ collector }) => {
    const cores = Array.from({ length: METRIC_COUNT }, (_, cpu) =>
      defineMetric(
        `node_cpu_seconds_total{cpu="${cpu}"}`,
        "node",
        "",
        "s",
        (_seed, timeMs) => (timeMs * (cpu + 1)) / 1e6,
        {
          slope: "positive",
        },
      ),
    );
    const fan = defineMetric(
      FAN_SPEED_METRIC,
      "ipmi",
      "",
      "rpm",
      (seed, timeMs) => 8_000 + 100 * computeNoise(seed, timeMs),
    );
    collector.metrics = [...EMULATED_METRICS, ...cores, fan];
  });
  const getCharts = () => pages.page.locator("[data-testid=small-chart]");

  test("shows the first few metrics, and more on request", async () => {
    await pages.goto("/host/khab/cn1?range=1h");
    await pages.page.locator("[data-testid=more-metrics]").waitFor();
    const before = await getCharts().count();
    expect(before).toBeLessThanOrEqual(60);
    await pages.page.locator("[data-testid=more-metrics]").click();
    await expect.poll(() => getCharts().count()).toBeGreaterThan(before);
  });

  test("finds a metric by keywords, and shows its labels", async () => {
    await pages.page.locator("[data-testid=all-metrics] input[type=search]").fill("fan 7");
    await expect.poll(() => getCharts().count()).toBe(1);
    await getCharts().click();
    await pages.page.locator("[data-testid=metric-row] svg.strip").waitFor();
    expect(await pages.page.locator("[data-testid=metric-row] h2").innerText()).toBe(FAN_SPEED_METRIC);
    expect(await pages.page.locator("[data-testid=metric-row] [data-testid=reading]").innerText()).toMatch(/8\s\d\d\d/);
  });
});
