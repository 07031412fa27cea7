/** Tests the host page, which leads users from an alert to its cause. */

import { text } from "node:stream/consumers";
import { beforeAll, describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { makeAlert, makeEvent, makeIncident } from "../../support/alerts.js";
import { defineMetric, EMULATED_METRICS, generateHostNames } from "../../support/emulated-collector.js";
import { DESKTOP, describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";

const HOSTS = generateHostNames(6, "cn");
const [HOT = "", , , DEAD = "", COOLED = "", LEFT = ""] = HOSTS;

describeInChromium("the host page", () => {
  const pages = openPages([{ name: "khab", hosts: [...HOSTS, ...HOSTILE_NAMES] }], (opened) => {
    const { collector } = opened;
    opened.links = { Logs: "https://logs.example/?q={{host}}&from={{from-s}}&to={{to-s}}" };
    const nowMs = opened.nowMs();
    const firedAtMs = nowMs - HOUR_MS / 2;
    const hot = { condition: "cpu_temp > 30", evidence: "cpu_temp = 50 Celsius", firedAtMs, activeAtMs: firedAtMs };
    const audience = { notices: [{ receiver: "ops", state: "sent", atMs: firedAtMs } as const] };
    collector.alertList = [makeAlert({ labels: { cluster: "khab", host: HOT }, incident: "i1", audience, ...hot })];
    const next = { receiver: "ops", kind: "reminder", atMs: nowMs + HOUR_MS } as const;
    const notified = [{ receiver: "ops", lastMs: firedAtMs, isEnded: false }];
    collector.incidentList = [makeIncident({ id: "i1", notified, next })];
    collector.inForce = {
      triggers: [
        {
          name: "cpu-too-hot",
          severity: "critical",
          condition: "cpu_temp > 30",
          recover: "cpu_temp < 25",
          forMs: 300_000,
        },
      ],
      receivers: 1,
    };
    const cooled = { labels: { cluster: "khab", host: COOLED }, incident: "i2" };
    const details = { condition: "cpu_temp > 30", evidence: "cpu_temp = 50 Celsius" };
    collector.eventList = [
      makeEvent({ ...cooled, kind: "resolved", timeMs: nowMs - 2 * HOUR_MS, sequence: 2 }),
      makeEvent({ ...cooled, details, timeMs: nowMs - 2.5 * HOUR_MS, sequence: 1 }),
    ];
    collector.silence(DEAD, nowMs - 3 * HOUR_MS);
    collector.metrics = [...EMULATED_METRICS, defineMetric("disk_full_seconds", "", "", "s", () => 5 * 3_600)];
    collector.restart();
  });
  const locate = (selector: string) => pages.page.locator(selector);
  const getByTestId = (name: string) => locate(`[data-testid=${name}]`);
  const readText = async (selector: string) => (await locate(selector).innerText()).replace(/\s+/g, " ");
  const getStrip = (kind: string) => locate(`[data-kind=${kind}] svg.strip`);
  const open = async (host: string, query = "?range=6h") => {
    await pages.goto(`/host/khab/${encodeURIComponent(host)}${query}`);
    await getStrip("cpu").waitFor();
  };

  describe("for an overheating host", () => {
    beforeAll(() => open(HOT));

    test("links to other systems with the displayed time range", async () => {
      const href = (await getByTestId("outside-links").getByText("Logs").getAttribute("href")) ?? "";
      const { searchParams: values } = new URL(href);
      expect([values.get("q"), Number(values.get("to")) - Number(values.get("from"))]).toEqual([HOT, 6 * 3_600]);
    });

    test("shows the alert with its value, threshold and who was notified, and links to its forms", async () => {
      const alert = await readText("[data-testid=host-alert]");
      expect(alert).toMatch(/cpu-too-hot critical · cpu_temp is [\d.]+ °C, limit 30 °C, firing for 30 min/);
      expect(alert).toMatch(/Notified: ops \d\d:\d\d/);
      const getHref = (name: string) =>
        getByTestId("host-alert").getByRole("link", { name, exact: true }).getAttribute("href");
      expect(await getHref("Acknowledge")).toMatch(/^\/alerts\?.*id=i1&do=ack$/);
      expect(await getHref("Silence")).toMatch(new RegExp(`^/alerts\\?.*id=i1&do=silence&hosts=${HOT}$`));
    });

    test("predicts when its disk will be full", async () => {
      await getByTestId("disk-full").waitFor();
      expect(await readText("[data-testid=disk-full]")).toBe("At this rate the fullest disk will be full in 3 to 8 h");
    });

    test("shows the firing metric first, with its thresholds, the alert's start time and the other hosts", async () => {
      const row = locate(".row[data-kind]").first();
      expect(await row.locator("h2").innerText()).toBe("cpu_temp");
      const words = await row.locator("svg.strip text").allTextContents();
      expect(words.join("|").replace(/\s+/g, " ")).toMatch(
        /^firing since \d\d:\d\d\|limit 30 °C for 5 min\|recovers below 25 °C$/,
      );
      await row.locator("[data-shape=band] .area").waitFor();
      expect(await row.innerText()).toMatch(/others [\d.]+ to [\d.]+\s°C/);
      // The same metric is not shown twice.
      expect(await getStrip("temperature").count()).toBe(0);
    });

    test("updates values from the stream", async () => {
      const readLoadValue = () => locate("[data-kind=load] [data-testid=reading]").innerText();
      const before = await readLoadValue();
      pages.nextFrame();
      await expect.poll(readLoadValue).not.toBe(before);
    });
  });

  test("a notification's link shows the alert that was firing at that time, even if it has since cleared", async () => {
    const secondsAgo = (hours: number) => Math.round((pages.nowMs() - hours * HOUR_MS) / 1_000);
    await open(COOLED, `?from=${secondsAgo(3.5)}&to=${secondsAgo(1.5)}`);
    await locate("[data-testid=metric-row][data-metric=cpu_temp] svg.strip").waitFor();
    const words = await locate(".row[data-kind]").first().locator("svg.strip text").allTextContents();
    expect(words.join("|").replace(/\s+/g, " ")).toMatch(/^fired .*\d\d:\d\d – .*\d\d:\d\d\|limit 30 °C$/);
    expect(await readText(".host-alerts")).toMatch(/^No current alerts cpu-too-hot fired /);
    expect(await getByTestId("fired-then").getByRole("link").getAttribute("href")).toContain("id=i2");
    expect(await locate("[data-testid=axis] [data-look=over]").count()).toBe(1);
  });

  test("a small chart opens as a strip, and the back button closes it", async () => {
    await open("cn002");
    await locate("[data-testid=small-chart][data-metric=pkts_in]").click();
    await locate("[data-testid=metric-row][data-metric=pkts_in] svg.strip").waitFor();
    expect(new URL(pages.page.url()).searchParams.get("metric")).toBe("pkts_in");
    await pages.page.goBack();
    await getByTestId("metric-row").waitFor({ state: "detached" });
  });

  test("switching to the next host preserves the time range and scroll position", async () => {
    await pages.page.setViewportSize({ ...DESKTOP, height: 500 });
    await open("cn002", "?range=6h&tz=UTC");
    await getByTestId("constants").waitFor();
    await pages.page.evaluate(() => scrollTo(0, 150));
    await pages.page.keyboard.press("n");
    await locate("[data-host=cn003]").waitFor();
    await getStrip("cpu").waitFor();
    expect(pages.page.url()).toMatch(/cn003\?range=6h&tz=UTC$/);
    expect(await pages.page.evaluate(() => scrollY)).toBe(150);
    await pages.page.keyboard.press("p");
    await locate("[data-host=cn002]").waitFor();
    await pages.page.setViewportSize(DESKTOP);
  });

  test.each([
    ["the hours around its recent alert", 0, "3h"],
    ["a range that also covers the time pinned by the link", 5, "12h"],
  ])("the host page opens showing %s", async (_, pinnedHours, label) => {
    await open(HOT, `?at=${Math.floor((pages.nowMs() - pinnedHours * HOUR_MS) / 1_000)}`);
    expect(await readText(".time-bar [aria-current]")).toBe(label);
  });

  test("a dead host's page opens showing its last hour of data", async () => {
    await open(DEAD, "");
    expect(await readText("[data-testid=host-state]")).toMatch(/^down silent since .*, 3 h/);
    expect(await locate("[data-testid=range-default][aria-current]").innerText()).toBe("Last hour");
    expect(await readText("[data-testid=axis] .reading")).toBe("End of range");
    expect(await readText("[data-kind=load] [data-testid=reading]")).toMatch(/^[\d.]+$/);
    await getByTestId("range-6h").click();
    expect(await readText("[data-testid=axis] .reading")).toBe("Now");
  });

  test("shows a host without gmond as up, and opens its page at its last hour of data", async () => {
    pages.collector.reachability = { runningRows: new Set(Array(100).keys()) };
    pages.collector.frame();
    await open(DEAD, "");
    const readHostState = () => readText("[data-testid=host-state]");
    await expect.poll(readHostState).toMatch(/^up, but not measuring silent since .*, 3 h/);
    expect(await locate("[data-testid=range-default][aria-current]").innerText()).toBe("Last hour");
    pages.collector.reachability = {};
    pages.collector.frame();
  });

  test("draws the previous day as a dashed line", async () => {
    await open("cn002");
    const before = locate("[data-kind=cpu] [data-shape=most] .line");
    expect(await before.count()).toBe(0);
    await locate(".compare select").selectOption("1d");
    await before.waitFor();
    expect(await readText("[data-kind=cpu] .legend")).toMatch(/before [\d.]+/);
  });

  test("the displayed values can be downloaded as CSV", async () => {
    await open("cn002", "?range=1h");
    const [download] = await Promise.all([
      pages.page.waitForEvent("download"),
      locate("[data-testid=all-metrics] button").filter({ hasText: "CSV" }).click(),
    ]);
    expect(download.suggestedFilename()).toBe("cn002.csv");
    const stream = await download.createReadStream();
    const [head = "", first = ""] = (await text(stream)).split("\r\n");
    const names = head.split(",");
    expect(names[0]).toBe("time");
    expect(names).toContain("load_one");
    expect(first.split(",")).toHaveLength(names.length);
    expect(first).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.000Z,/);
  });

  test("shows a few host details on one line, and all details when expanded", async () => {
    await open("cn002");
    expect(await readText("[data-testid=facts] summary")).toContain("32 cores at 2.6 GHz · 125 GiB memory");
    await locate("[data-testid=facts] summary").click();
    expect(await readText("[data-metric=os_name] dd")).toBe("Linux");
  });

  test.each(HOSTILE_NAMES)("the name %s is shown as text", async (name) => {
    await pages.goto(`/host/khab/${encodeURIComponent(name)}`);
    await getByTestId("all-metrics").waitFor();
    expect(await locate("h1").innerText()).toBe(name);
    expect(await locate("main img, main script, main b > b").count()).toBe(0);
    expect(await pages.page.title()).toBe(`${name} · khab · Grate`);
  });

  test("shows a host that has left the cluster, with its history", async () => {
    pages.collector.leave(LEFT);
    await open(LEFT);
    await expect.poll(() => readText("[data-testid=host-state]")).toBe("left no longer in this cluster");
    await locate("[data-kind=load] .line").first().waitFor();
  });

  test("reports an unknown host", async () => {
    pages.expectProblems(/status of 404 .*nobody/);
    await pages.goto("/host/khab/nobody");
    await getByTestId("not-found").waitFor();
    expect(await readText("[data-testid=not-found]")).toContain("Host not found");
  });

  test("fits on a phone, where small charts are shown only on request", async () => {
    await pages.page.setViewportSize(PHONE);
    await open(HOT);
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    expect(await getByTestId("small-chart").count()).toBe(0);
    await locate("[data-testid=all-metrics] .fold").click();
    await expect.poll(() => getByTestId("small-chart").count()).toBeGreaterThan(10);
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    await pages.page.setViewportSize(DESKTOP);
  });
});
