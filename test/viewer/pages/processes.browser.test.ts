/** Processes and logins on the page of a host: requested while somebody looks, and only if the host has a sensor. */
import { beforeEach, expect, test } from "vitest";
import type { ProcessesAnswer } from "../../../core/control-port/processes-response.js";
import { SENSOR_VERSION } from "../../../core/model/jobs/host-processes.js";
import { EMULATED_METRICS, metric } from "../../support/emulated-collector.js";
import { describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";

const relax = { pid: 4_711, user: "gweber", name: "relax", state: "R", cores: 0.998, memoryMb: 2_048 };
const hidden = { pid: 0, user: "", name: "", state: "S", cores: 0.5, memoryMb: 90 };

describeInChromium("processes and logins of a host", () => {
  let answer: ProcessesAnswer;
  let asked: string[] = [];
  const pages = openPages([{ name: "khab", hosts: ["cn1"] }], ({ collector, control }) => {
    collector.metrics = [
      ...EMULATED_METRICS,
      metric(SENSOR_VERSION, "core", "Sensor Version", "", () => "1.0", { type: "string" }),
    ];
    control.answer = ({ path }) => {
      if (!path.startsWith("/processes")) return {};
      asked.push(path);
      return { text: JSON.stringify(answer) };
    };
  });
  const line = () => pages.page.locator("[data-testid=processes] summary");
  const shown = async () => (await pages.page.locator("[data-testid=processes]").innerText()).replace(/\s+/g, " ");

  beforeEach(() => {
    asked = [];
    answer = {
      isKnown: true,
      processes: [
        relax,
        { ...relax, pid: 4_712 },
        hidden,
        { ...relax, pid: 1, name: "systemd", user: "root", cores: 0 },
      ],
      logins: [{ user: "lchen", terminal: "pts/0", sinceMs: pages.nowMs() - 3_600_000 }],
    };
  });

  test("are shown in a line that unfolds to tables, and updated until the page is left", async () => {
    await pages.goto("/host/khab/cn1");
    await line().waitFor();
    expect(await shown()).toBe("Processes relax (gweber) · private · 1 logged in");
    await line().click();
    expect(await shown()).toMatch(
      /Program User Cores Memory PID relax gweber 1 2 GiB 4711 .* private 0\.5 90 MiB systemd root 0 .* lchen pts\/0 \d\d:\d\d$/,
    );
    answer = { ...answer, processes: [], logins: [] };
    await expect.poll(shown).toMatch(/^Processes no program is working .* None .* Nobody$/);
    expect(new Set(asked)).toEqual(new Set(["/processes?cluster=khab&host=cn1"]));
    await pages.page.getByRole("link", { name: "Alerts" }).first().click();
    await line().waitFor({ state: "detached" });
  });

  test("names of programs are shown as text, and fit on a phone", async () => {
    answer = { ...answer, processes: HOSTILE_NAMES.map((name, i) => ({ ...relax, pid: i + 1, name: name.repeat(3) })) };
    const page = await pages.newPage({ viewport: PHONE });
    await page.goto(`${pages.base}/host/khab/cn1`);
    await page.locator("[data-testid=processes] summary").click();
    expect(await page.locator("[data-testid=processes]").innerText()).toContain(HOSTILE_NAMES[0]);
    expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBe(0);
    await page.close();
  });

  test("nothing is shown if they are not known", async () => {
    answer = { isKnown: false, processes: [], logins: [] };
    await pages.goto("/host/khab/cn1");
    await expect.poll(() => asked.length).toBeGreaterThan(0);
    expect(await line().count()).toBe(0);
  });

  test("a host without a node sensor is not asked", async () => {
    pages.collector.metrics = EMULATED_METRICS;
    pages.collector.restart();
    const host = async () => (await fetch(`${pages.base}/api/v1/hosts/khab/cn1`)).text();
    await expect.poll(host).not.toContain(SENSOR_VERSION);
    asked = [];
    await pages.goto("/host/khab/cn1");
    await pages.page.locator("[data-kind=cpu] svg.strip").waitFor();
    expect([asked, await line().count()]).toEqual([[], 0]);
  });
});
