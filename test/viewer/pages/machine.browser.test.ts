/** Tests the start page of a single machine that monitors itself. */
import { beforeAll, expect, test } from "vitest";
import { makeAlert } from "../../support/alerts.js";
import { defineMetric, EMULATED_METRICS } from "../../support/emulated-collector.js";
import { DESKTOP, describeInChromium, openPages, PHONE } from "../support/browser-pages.js";

const LABELS = { cluster: "local", host: "lab-01" };
const nearest = { measure: "part_max_used", units: "%", value: 58, limit: 95, share: 58 / 95, labels: LABELS };
const TRIGGER = { severity: "warning", condition: "part_max_used > 95", recover: "", forMs: 600_000 } as const;

describeInChromium("the start page of a single machine", () => {
  const pages = openPages([{ name: "local", hosts: ["lab-01"] }], ({ collector }) => {
    const cores = [5, 97, 30, 0].map((use, i) => defineMetric(`multicpu_idle${i}`, "cpu", "", "%", () => 100 - use));
    collector.metrics = [...EMULATED_METRICS, ...cores, defineMetric("grate_probe_ok_cpu", "grate", "", "", () => 1)];
    collector.agentStartedS = Math.floor(pages.nowMs() / 1_000) - 120;
    const hot = { ...nearest, measure: "x <b>1</b>", units: "", value: 2, limit: 4, share: 0.5 };
    collector.inForce = {
      triggers: [
        { ...TRIGGER, name: "disk-almost-full", nearest },
        { ...TRIGGER, name: "my-own", nearest: hot },
        { ...TRIGGER, name: "host-down", condition: "up == 0" },
      ],
      receivers: 0,
    };
    collector.restart();
  });
  const getByTestId = (name: string) => pages.page.locator(`[data-testid=${name}]`);
  const readText = async (name: string) => (await getByTestId(name).first().innerText()).replace(/\s+/g, " ");
  const readStepTitles = () => getByTestId("next-step").locator("h3").allInnerTexts();

  beforeAll(async () => {
    await pages.goto("/");
    await pages.page.locator("[data-kind=cpu] svg.strip").waitFor();
  });

  test("reports that all is well, and shows the triggers", async () => {
    expect(await readText("machine-state")).toBe("All is well 3 triggers watch this machine, and none are firing");
    expect(await pages.page.locator("h1").innerText()).toBe("lab-01");
    expect(
      await getByTestId("trigger-bar")
        .allInnerTexts()
        .then((all) => all.map((text) => text.replace(/\s+/g, " "))),
    ).toEqual(["disk-almost-full 58 % fullest disk limit 95 %", "my-own 2 x <b>1</b> limit 4"]);
    const width = await getByTestId("trigger-bar")
      .first()
      .locator("i")
      .evaluate((bar) => (bar as HTMLElement).style.width);
    expect(width).toBe("61.1%");
  });

  test("the axis starts where the data starts", async () => {
    expect(await pages.page.locator("[data-testid=range-default][aria-current]").innerText()).toBe("Since start");
    const times = (await readText("shown-time"))
      .match(/\d\d:\d\d:\d\d/g)
      ?.map((time) => Date.parse(`2026-01-01T${time}Z`));
    const [from = 0, to = 0] = times ?? [];
    expect((to - from + 86_400_000) % 86_400_000).toBeLessThan(300_000);
  });

  test("each core has a line and shows its current usage", async () => {
    expect(
      (await getByTestId("cores").locator("li").allInnerTexts()).map((text) => /(\d+)\s%/.exec(text)?.[1]),
    ).toEqual(["5", "97", "30", "0"]);
  });

  test("the next steps can be copied and permanently dismissed", async () => {
    // The browser runs on the same machine as Grate, so the page also offers the step for remote access.
    const all = ["Watch a whole cluster", "Get an email when an alert fires", "Access Grate from other machines"];
    await expect.poll(readStepTitles).toEqual(all);
    expect(await getByTestId("copyable").last().innerText()).toBe("grate start --listen 0.0.0.0:8660");
    await getByTestId("next-step").first().locator("button", { hasText: "×" }).click();
    await pages.page.reload();
    await expect.poll(readStepTitles).toEqual(all.slice(1));
  });

  test("shows active alerts first", async () => {
    const firedAtMs = pages.nowMs() - 60_000;
    const alert = { trigger: "my-own", severity: "warning", evidence: "x = 9", condition: "x > 4" } as const;
    pages.collector.alertList = [makeAlert({ ...alert, labels: LABELS, firedAtMs, activeAtMs: firedAtMs })];
    pages.nextFrame();
    // A warning is a single line without buttons until it is expanded.
    expect(await getByTestId("quiet-alerts").textContent()).toBe("1 non-urgent alert: my-own");
    expect(await getByTestId("machine-state").getByRole("link").count()).toBe(0);
    await getByTestId("quiet-alerts").click();
    await getByTestId("host-alert").waitFor();
    expect(await readText("host-alert")).toMatch(/^▲ my-own warning · x = 9, firing for/);
    expect(await getByTestId("trigger-bar").first().getAttribute("data-trigger")).toBe("my-own");
    expect(await readText("machine-state")).not.toContain("All is well");
  });

  test("a metric found by search opens as a chart", async () => {
    await getByTestId("search").fill("cpu_num");
    await getByTestId("search").press("Enter");
    await pages.page.locator("[data-testid=metric-row][data-metric=cpu_num]").waitFor();
    await pages.page.goBack();
    await getByTestId("machine-page").waitFor();
  });

  test("fits on a phone", async () => {
    await pages.page.setViewportSize(PHONE);
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    await pages.page.setViewportSize(DESKTOP);
  });
});
