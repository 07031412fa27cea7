/**
 * Tests processes and logins on the host page. They are requested only while the page is open and the host has a
 * sensor.
 */
import { beforeEach, expect, test } from "vitest";
import type { ProcessesResponse } from "../../../core/control-port/processes-response.js";
import { SENSOR_VERSION } from "../../../core/model/jobs/host-processes.js";
import { defineMetric, EMULATED_METRICS } from "../../support/emulated-collector.js";
import { describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";

const relaxProcess = { pid: 4_711, user: "gweber", name: "relax", state: "R", cores: 0.998, memoryMb: 2_048 };
const hidden = { pid: 0, user: "", name: "", state: "S", cores: 0.5, memoryMb: 90 };

describeInChromium("processes and logins of a host", () => {
  let response: ProcessesResponse;
  let requests: string[] = [];
  const pages = openPages([{ name: "khab", hosts: ["cn1"] }], ({ collector, control }) => {
    collector.metrics = [
      ...EMULATED_METRICS,
      defineMetric(SENSOR_VERSION, "core", "Sensor Version", "", () => "1.0", { type: "string" }),
    ];
    control.respond = ({ path }) => {
      if (!path.startsWith("/processes")) return {};
      requests.push(path);
      return { text: JSON.stringify(response) };
    };
  });
  const getSummaryLine = () => pages.page.locator("[data-testid=processes] summary");
  const readProcessesText = async () =>
    (await pages.page.locator("[data-testid=processes]").innerText()).replace(/\s+/g, " ");

  beforeEach(() => {
    requests = [];
    response = {
      isKnown: true,
      processes: [
        relaxProcess,
        { ...relaxProcess, pid: 4_712 },
        hidden,
        { ...relaxProcess, pid: 1, name: "systemd", user: "root", cores: 0 },
      ],
      logins: [{ user: "lchen", terminal: "pts/0", sinceMs: pages.nowMs() - 3_600_000 }],
    };
  });

  test("are shown in a line that expands into tables, and updated until the user leaves the page", async () => {
    await pages.goto("/host/khab/cn1");
    await getSummaryLine().waitFor();
    expect(await readProcessesText()).toBe("Processes relax (gweber) · private · 1 logged in");
    await getSummaryLine().click();
    expect(await readProcessesText()).toMatch(
      /Process User Cores Memory PID relax gweber 1 2 GiB 4711 .* private 0\.5 90 MiB systemd root 0 .* lchen pts\/0 \d\d:\d\d$/,
    );
    response = { ...response, processes: [], logins: [] };
    await expect.poll(readProcessesText).toMatch(/^Processes no busy processes .* None .* Nobody$/);
    expect(new Set(requests)).toEqual(new Set(["/processes?cluster=khab&host=cn1"]));
    await pages.page.getByRole("link", { name: "Alerts" }).first().click();
    await getSummaryLine().waitFor({ state: "detached" });
  });

  test("process names are shown as text, and fit on a phone", async () => {
    response = {
      ...response,
      processes: HOSTILE_NAMES.map((name, i) => ({ ...relaxProcess, pid: i + 1, name: name.repeat(3) })),
    };
    const page = await pages.newPage({ viewport: PHONE });
    await page.goto(`${pages.base}/host/khab/cn1`);
    await page.locator("[data-testid=processes] summary").click();
    expect(await page.locator("[data-testid=processes]").innerText()).toContain(HOSTILE_NAMES[0]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
    await page.close();
  });

  test("are hidden if no data is available", async () => {
    response = { isKnown: false, processes: [], logins: [] };
    await pages.goto("/host/khab/cn1");
    await expect.poll(() => requests.length).toBeGreaterThan(0);
    expect(await getSummaryLine().count()).toBe(0);
  });

  test("a host without a node sensor is not queried", async () => {
    pages.collector.metrics = EMULATED_METRICS;
    pages.collector.restart();
    const fetchHost = async () => (await fetch(`${pages.base}/api/v1/hosts/khab/cn1`)).text();
    await expect.poll(fetchHost).not.toContain(SENSOR_VERSION);
    requests = [];
    await pages.goto("/host/khab/cn1");
    await pages.page.locator("[data-kind=cpu] svg.strip").waitFor();
    expect([requests, await getSummaryLine().count()]).toEqual([[], 0]);
  });
});
