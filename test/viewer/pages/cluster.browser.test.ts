/** Tests the cluster page: its hosts' current and past states, and its links to other pages. */

import { expect, test } from "vitest";
import type { Change, DifferenceResponse } from "../../../core/model/history/difference.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { makeAlert, makeEvent, makeSilence } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { findAxeViolations } from "../support/axe.js";
import { DESKTOP, describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";
import { isBusy } from "../support/page-states.js";

describeInChromium("a cluster", () => {
  const pages = openPages([{ name: "khab", hosts: generateHostNames(12), rackSize: 6 }], (started) => {
    const { collector } = started;
    const timeMs = started.nowMs();
    const down = { cluster: "khab", host: "node007" };
    collector.silence("node007", timeMs - 20 * MINUTE_MS);
    collector.silence("node009", timeMs - 20 * MINUTE_MS, true);
    const startTimes = { firedAtMs: timeMs - 18 * MINUTE_MS, activeAtMs: timeMs - 19 * MINUTE_MS };
    collector.alertList = [makeAlert({ trigger: "host-down", condition: "up == 0", labels: down, ...startTimes })];
    collector.eventList = [makeEvent({ trigger: "host-down", labels: down, timeMs: startTimes.firedAtMs })];
    const times = { fromMs: timeMs - 30 * MINUTE_MS, untilMs: timeMs + 30 * MINUTE_MS };
    collector.silenceList = [makeSilence({ kind: "maintenance", hosts: "node009", clusters: "*", ...times })];
  });
  const getCell = (host: string) => pages.page.locator(`[data-testid=host-cell][aria-label$="${host}"]`);
  const getCellLook = (host: string) => getCell(host).getAttribute("data-look");
  const getCarpet = () => pages.page.locator("[data-testid=carpet]");
  /** Opens the page and waits until the history is painted. */
  const open = async (query = "?range=1h") => {
    await pages.goto(`/${query}`);
    await getCarpet().locator("canvas[data-painted]").waitFor();
  };
  /** Returns the position of a host's line in the carpet, by default in the middle of the displayed range. */
  const locateLine = async (host: string, fraction = 0.5) => {
    const [line, past] = [await getCell(host).boundingBox(), await getCarpet().boundingBox()];
    if (line === null || past === null) throw new Error("the page has no carpet");
    return { x: past.x + past.width * fraction, y: line.y + line.height / 2 };
  };

  test("shows the hosts that are up, the alerts, and planned and unplanned outages", async () => {
    await open();
    expect(await pages.page.locator("[data-testid=hosts-up]").textContent()).toBe("10 of 12 hosts up");
    const alert = pages.page.locator("[data-testid=alert-line]");
    expect(await alert.textContent()).toMatch(/^node007 host-down\s+1[89]\smin$/);
    expect(await alert.getAttribute("href")).toContain("/host/khab/node007");
    await expect
      .poll(async () => [await getCellLook("node007"), await getCellLook("node009")])
      .toEqual(["down", "away"]);
    expect(await pages.page.locator(".carpet-legend").innerText()).toMatch(/down\s+planned downtime/);
    expect(await pages.page.locator("[data-testid=event]").count()).toBe(2);
  });

  /** Advances one frame and reads the host's value. A single frame does not always change the value. */
  const readNextValue = (host: string) => {
    pages.nextFrame();
    return getCell(host).getAttribute("data-value");
  };

  test("updates values on a new frame and marks alerting hosts without a reload", async () => {
    const before = await getCell("node003").getAttribute("data-value");
    const labels = { cluster: "khab", host: "node005" };
    const { alertList } = pages.collector;
    pages.collector.alertList = [...alertList, makeAlert({ labels, severity: "warning", incident: "e2" })];
    await expect.poll(() => readNextValue("node003")).not.toBe(before);
    await expect.poll(() => getCell("node005").getAttribute("data-alert")).toBe("warning");
    // The warning is not urgent, so it has no alert box and is excluded from the alert count.
    expect(await pages.page.getByTestId("quiet-alerts").textContent()).toBe("1 non-urgent alert: cpu-too-hot");
    expect(await pages.page.getByTestId("alert-line").count()).toBe(1);
    expect(await pages.page.getByTestId("firing-count").textContent()).toBe("1 firing");
    pages.collector.alertList = alertList;
  });

  test("hovering over the carpet moves the page-wide cursor, and the cells show that time", async () => {
    await open();
    const { x, y } = await locateLine("node007");
    await pages.page.mouse.move(x, y);
    await expect.poll(() => getCellLook("node007")).not.toBe("down");
    expect(await pages.page.locator("[data-testid=host-card]").textContent()).toMatch(
      /^node007 load_one [\d.]+ of 32 cores/,
    );
    await pages.page.mouse.move(0, 0);
    await expect.poll(() => getCellLook("node007")).toBe("down");
  });

  test("a past time range shows hosts and alerts as they were at its end", async () => {
    const countMarks = () => pages.page.locator(".firing-marks > div, [data-alert=critical]").count();
    const buildPastRange = (minutes: number) => {
      const toS = Math.round(pages.nowMs() / 1_000) - minutes * 60;
      return `?from=${toS - 1_200}&to=${toS}`;
    };
    await open(buildPastRange(10));
    await expect.poll(countMarks).toBe(2);
    await open(buildPastRange(25));
    await expect.poll(countMarks).toBe(0);
    expect(await pages.page.locator(".carpet-head h2").textContent()).toMatch(/^All hosts at \d\d:\d\d$/);
    expect(await pages.page.locator(".band-name [data-tone=critical]").count()).toBe(0);
  });

  test("clicking the carpet opens the host at that time, and dragging selects a range with a single browser history entry", async () => {
    await open();
    // Wait for pending responses, because they shift the lines slightly when they arrive.
    await pages.page.locator(".firing-marks > div").first().waitFor({ state: "attached" });
    await expect.poll(() => isBusy(pages.page)).toBe(false);
    const [from, to] = [await locateLine("node002", 0.25), await locateLine("node005", 0.5)];
    const steps = await pages.page.evaluate(() => history.length);
    await pages.page.mouse.move(from.x, from.y);
    await pages.page.mouse.down();
    await pages.page.mouse.move(to.x, to.y, { steps: 4 });
    await pages.page.mouse.up();
    await pages.page.waitForURL(/from=\d+&to=\d+&why=1/);
    expect(await pages.page.evaluate(() => history.length)).toBe(steps + 1);
    await pages.page.goBack();
    await getCarpet().locator("canvas[data-painted]").waitFor();
    await expect.poll(() => locateLine("node002", 0.25)).toEqual(from);
    await pages.page.mouse.click(from.x, from.y);
    await pages.page.waitForURL(/\/host\/khab\/node002\?.*at=\d+/);
    const atMs = Number(new URL(pages.page.url()).searchParams.get("at")) * 1_000;
    expect(Math.abs(pages.nowMs() - atMs - 45 * MINUTE_MS)).toBeLessThan(2 * MINUTE_MS);
    await pages.page.waitForLoadState("networkidle").catch(() => {});
  });

  test("Shift+click in the carpet or its cells selects hosts for Compare", async () => {
    await open();
    const { x, y } = await locateLine("node002");
    await pages.page.keyboard.down("Shift");
    await pages.page.mouse.click(x, y);
    await getCell("node003").click();
    await getCell("node012").click();
    await getCell("node012").click();
    await pages.page.keyboard.up("Shift");
    const bar = pages.page.locator("[data-testid=collected]");
    expect(await bar.textContent()).toContain("2 hosts node[002-003]");
    expect(await bar.locator("a").getAttribute("href")).toContain(`hosts=${encodeURIComponent("node[002-003]")}`);
    expect(pages.page.context().pages().length).toBe(1);
  });

  test("the metric and order are kept in the URL and survive a reload", async () => {
    await open();
    await pages.page.locator("[data-testid=metric]").selectOption("cpu_num");
    await pages.page.locator("[data-testid=sort]").selectOption("value");
    await pages.page.waitForURL(/metric=cpu_num.*sort=value/);
    await pages.page.reload();
    await getCarpet().locator("canvas[data-painted]").waitFor();
    await expect.poll(() => getCell("node003").getAttribute("data-value")).toMatch(/^32/);
    expect(await pages.page.locator(".cells").count()).toBe(1);
  });

  test("supports keyboard navigation in the cells and the carpet", async () => {
    await open();
    expect(await pages.page.locator("[data-testid=host-cell][tabindex='0']").count()).toBe(1);
    await getCell("node001").focus();
    await pages.page.keyboard.press("ArrowDown");
    await pages.page.keyboard.press("Control+End");
    await pages.page.keyboard.press("ArrowUp");
    expect(await pages.page.evaluate(() => document.activeElement?.getAttribute("aria-label"))).toBe("node011");
    const liveRegion = pages.page.locator(".carpet-body > [aria-live]");
    await expect.poll(() => liveRegion.textContent()).toMatch(/^node011, load_one .* of 32 cores, now$/);
    await getCarpet().focus();
    await pages.page.keyboard.press("ArrowDown");
    await pages.page.keyboard.press("ArrowLeft");
    await expect.poll(() => liveRegion.textContent()).toMatch(/^node001, load_one .* of 32 cores, at \d\d:\d\d$/);
    await pages.page.keyboard.press("Enter");
    await pages.page.waitForURL(/\/host\/khab\/node001/);
  });

  test("the carpet has a description for screen readers", async () => {
    await open();
    await expect
      .poll(() => getCarpet().getAttribute("aria-label"))
      .toMatch(
        /^load_one of 12 hosts, .*: average [\d.]+, highest [\d.]+ on node\d+; 1 host was down; 1 host was in planned downtime$/,
      );
  });

  test("on a phone, a tap shows a host's card, which links to its page", async () => {
    const phone = await pages.newPage({ viewport: PHONE, hasTouch: true });
    await phone.goto(`${pages.base}/?range=1h`);
    await phone.locator("canvas[data-painted]").waitFor();
    await expect
      .poll(() => phone.evaluate(() => document.documentElement.scrollWidth - innerWidth))
      .toBeLessThanOrEqual(0);
    await phone.locator("[data-testid=carpet]").tap({ position: { x: 100, y: 30 } });
    await phone.locator("[data-testid=host-card] a", { hasText: "Open node002" }).tap();
    await phone.waitForURL(/\/host\/khab\/node002\?.*at=\d+/);
    await phone.close();
  });

  test("falls back to polling if the event stream is unavailable", async () => {
    pages.expectProblems(/status of 503 .*events/);
    await pages.page.route("**/api/v1/events*", (route) => route.fulfill({ status: 503 }));
    await open();
    const before = await getCell("node002").getAttribute("data-value");
    await expect.poll(() => readNextValue("node002"), { interval: 1_000 }).not.toBe(before);
    expect(await pages.page.locator("[data-testid=freshness]").getAttribute("data-live")).toBe("polling");
    await pages.page.unrouteAll();
  });
});

describeInChromium("a cluster with servers", () => {
  const pages = openPages(
    [{ name: "khab", hosts: [...generateHostNames(4), ...generateHostNames(8, "nfs")] }],
    (started) => {
      started.collector.silence("nfs008", started.nowMs() - 20 * MINUTE_MS);
    },
  );

  test("lists six servers with their values outside the carpet, including one that is down", async () => {
    await pages.goto("/?range=1h");
    const lines = pages.page.locator("[data-testid=server]");
    await expect
      .poll(() => lines.first().textContent())
      .toMatch(/^nfs00\dload [\d.]+disk busy –network [\d.]+\s\w?B\/s$/);
    expect([await lines.count(), await lines.last().textContent()]).toEqual([6, "nfs008down"]);
    await pages.page.getByRole("button", { name: "Show all 8 servers" }).click();
    await expect.poll(() => lines.count()).toBe(8);
    await expect.poll(() => pages.page.locator("[data-testid=host-cell]").count()).toBe(4);
  });

  const DIFFERENCE = /\/api\/v1\/difference/;
  const readSummary = () => pages.page.locator("[data-testid=why-summary]").innerText();

  /** Creates a response in which nfs001, two hosts and job 7 changed. Job 8 belongs to another user. */
  function createSlowHour(fromMs: number): DifferenceResponse {
    const toMs = fromMs + 60 * MINUTE_MS;
    const change: Change = {
      of: "server",
      cluster: "khab",
      metric: "bytes_in",
      units: "bytes/sec",
      isRate: false,
      also: [],
      hosts: ["nfs001"],
      measured: 1,
      during: 36,
      before: 10,
      usual: [9, 11],
      days: 1,
      sameDays: 0,
      sinceMs: fromMs,
      untilMs: toMs,
      intervalMs: MINUTE_MS,
    };
    const waiting: Change = { ...change, of: "hosts", metric: "cpu_wio", hosts: ["node003", "node002"], measured: 4 };
    const job = { id: "7", run: "7", name: "blast-db", user: "tlind", startMs: fromMs };
    const share = { jobs: [job], hosts: ["node001"], during: 26, before: 1, isReceived: false, isDifferent: true };
    const hidden = { ...share, jobs: [{ ...job, run: "8", isHidden: true as const }], isDifferent: false };
    return {
      cluster: "khab",
      fromMs,
      toMs,
      stepMs: MINUTE_MS,
      comparison: "before",
      hosts: 4,
      servers: 8,
      gapMs: 0,
      baseline: { fromMs: fromMs - 120 * MINUTE_MS, toMs: fromMs },
      omitted: { changes: 0, metrics: 0 },
      changes: [change, waiting],
      asUsual: [],
      slight: [],
      unchanged: ["cpu_temp"],
      unmeasured: [{ metric: "io_busymax", hosts: ["nfs001"] }],
      jobs: [{ resource: "network", units: "bytes/sec", top: [share, hidden], rest: { jobs: 0, during: 0 } }],
    };
  }

  test('the "what was different" panel shows its loading and error states, then charts, jobs and hosts', async () => {
    const { page } = pages;
    pages.expectProblems(/status of 500/);
    const fromS = Math.round(pages.nowMs() / 1_000) - 3 * 3_600;
    await page.route(DIFFERENCE, () => {});
    await pages.goto(`/?from=${fromS}&to=${fromS + 3_600}&why=1`);
    expect(await readSummary()).toBe("Comparing all metrics of all hosts …");
    await page.route(DIFFERENCE, (route) => route.fulfill({ status: 500, json: { detail: "out of order" } }));
    const weekRequest = page.waitForRequest(/difference.*cmp=week/);
    await page.locator(".compare select").selectOption("7d");
    await weekRequest;
    await expect.poll(readSummary).toBe("Could not be loaded: out of order Try again");
    await page.route(DIFFERENCE, (route) => route.fulfill({ json: createSlowHour(fromS * 1_000) }));
    await page.locator(".compare select").selectOption("none");
    await page.locator("[data-testid=why-hosts] canvas[data-painted]").waitFor();
    await expect.poll(() => page.locator("[data-kind=change] svg.strip").count()).toBe(2);
    expect(await page.locator("[data-kind=change] h2").allInnerTexts()).toEqual([
      "1 nfs001: Received",
      "2 CPUs waiting for I/O",
    ]);
    const jobLinks = page.locator("[data-testid=why-summary] a, .why-job a");
    expect(await jobLinks.evaluateAll((all) => all.map((entry) => new URL(String(entry)).pathname))).toEqual([
      "/job/khab/7",
      "/job/khab/7",
    ]);
    expect(await page.locator("[data-testid=write-to]").getAttribute("href")).toMatch(/^mailto:tlind\?.*nfs001/);
    expect(await page.locator("[data-testid=why-list]").allTextContents()).toEqual([
      "Not differentcpu_temp ",
      "Not measuredio_busymax (nfs001) ",
    ]);
    expect(await findAxeViolations(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await page.locator("[data-testid=carpet]").waitFor();
    await page.unrouteAll();
  });

  test("a time range can be selected with the keyboard, zoomed with Enter and reverted with Escape", async () => {
    const { page } = pages;
    const markLastHour = async () => {
      await page.locator("[data-testid=carpet]").waitFor();
      await page.keyboard.press("w");
      await page.getByLabel("From", { exact: true }).press("Enter");
      await page.locator(".why-band:focus [data-testid=why-summary]").waitFor();
    };
    await pages.goto("/?range=6h");
    await markLastHour();
    await page.keyboard.press("Escape");
    await page.waitForURL(`${pages.base}/?range=6h`);
    await markLastHour();
    const marked = page.url();
    await page.keyboard.press("Enter");
    await page.waitForURL(marked.replace("&why=1", ""));
  });
});

describeInChromium("hosts with hostile names", () => {
  const name = "we/ird <i>%2F";
  const pages = openPages([{ name, hosts: HOSTILE_NAMES }], (started) => {
    const labels = { cluster: name, host: HOSTILE_NAMES[0] ?? "" };
    started.collector.alertList = [makeAlert({ labels, trigger: "<u>t</u>", firedAtMs: started.nowMs() - MINUTE_MS })];
  });

  test("are shown as text, and each links to its own page", async () => {
    await pages.page.setViewportSize(DESKTOP);
    await pages.goto("/?range=15m");
    await pages.page.locator("canvas[data-painted]").waitFor();
    const cells = pages.page.locator("[data-testid=host-cell]");
    const found = await cells.evaluateAll((all) =>
      all.map((entry) => [
        entry.textContent ?? "",
        decodeURIComponent(new URL(String(entry)).pathname.split("/")[3] ?? ""),
      ]),
    );
    expect(found.sort()).toEqual(HOSTILE_NAMES.map((host) => [host, host]).sort());
    await cells.first().hover();
    await pages.page.locator("[data-testid=host-card]").waitFor();
    expect(await pages.page.locator("main img, main script, main u, h1 i").count()).toBe(0);
    expect(await pages.page.title()).not.toBe("hacked");
  });
});
