/** The page of a cluster: its hosts now and over time, and its links to other pages. */

import { expect, test } from "vitest";
import type { Change, DifferenceAnswer } from "../../../core/model/history/difference.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { makeAlert, makeEvent, makeSilence } from "../../support/alerts.js";
import { hostNames } from "../../support/emulated-collector.js";
import { faultsOf } from "../support/axe.js";
import { DESKTOP, describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";
import { isBusy } from "../support/page-states.js";

describeInChromium("a cluster", () => {
  const pages = openPages([{ name: "khab", hosts: hostNames(12), rackSize: 6 }], (started) => {
    const { collector } = started;
    const timeMs = started.nowMs();
    const down = { cluster: "khab", host: "node007" };
    collector.silence("node007", timeMs - 20 * MINUTE_MS);
    collector.silence("node009", timeMs - 20 * MINUTE_MS, true);
    const begun = { firedAtMs: timeMs - 18 * MINUTE_MS, activeAtMs: timeMs - 19 * MINUTE_MS };
    collector.alertList = [makeAlert({ trigger: "host-down", condition: "up == 0", labels: down, ...begun })];
    collector.eventList = [makeEvent({ trigger: "host-down", labels: down, timeMs: begun.firedAtMs })];
    const times = { fromMs: timeMs - 30 * MINUTE_MS, untilMs: timeMs + 30 * MINUTE_MS };
    collector.silenceList = [makeSilence({ kind: "maintenance", hosts: "node009", clusters: "*", ...times })];
  });
  const cell = (host: string) => pages.page.locator(`[data-testid=host-cell][aria-label$="${host}"]`);
  const look = (host: string) => cell(host).getAttribute("data-look");
  const carpet = () => pages.page.locator("[data-testid=carpet]");
  /** Opens the page and waits until the past is painted. */
  const open = async (query = "?range=1h") => {
    await pages.goto(`/${query}`);
    await carpet().locator("canvas[data-painted]").waitFor();
  };
  /** Position of a host's line in the carpet, by default in the middle of the shown time. */
  const lineOf = async (host: string, part = 0.5) => {
    const [line, past] = [await cell(host).boundingBox(), await carpet().boundingBox()];
    if (line === null || past === null) throw new Error("the page has no carpet");
    return { x: past.x + past.width * part, y: line.y + line.height / 2 };
  };

  test("shows its current state: hosts up, alerts, and which hosts are down, planned or not", async () => {
    await open();
    expect(await pages.page.locator("[data-testid=hosts-up]").textContent()).toBe("10 of 12 hosts up");
    const alert = pages.page.locator("[data-testid=alert-line]");
    expect(await alert.textContent()).toMatch(/^node007 host-down\s+1[89]\smin$/);
    expect(await alert.getAttribute("href")).toContain("/host/khab/node007");
    await expect.poll(async () => [await look("node007"), await look("node009")]).toEqual(["down", "away"]);
    expect(await pages.page.locator(".carpet-legend").innerText()).toMatch(/down\s+planned downtime/);
    expect(await pages.page.locator("[data-testid=event]").count()).toBe(2);
  });

  /** A single frame may bring the same value again. */
  const later = (host: string) => {
    pages.nextFrame();
    return cell(host).getAttribute("data-value");
  };

  test("a frame changes values and an alert marks its host, without a reload", async () => {
    const before = await cell("node003").getAttribute("data-value");
    const labels = { cluster: "khab", host: "node005" };
    const { alertList } = pages.collector;
    pages.collector.alertList = [...alertList, makeAlert({ labels, severity: "warning", incident: "e2" })];
    await expect.poll(() => later("node003")).not.toBe(before);
    await expect.poll(() => cell("node005").getAttribute("data-alert")).toBe("warning");
    // The warning can wait, so it is neither a box nor counted.
    expect(await pages.page.getByTestId("quiet-alerts").textContent()).toBe("1 non-urgent alert: cpu-too-hot");
    expect(await pages.page.getByTestId("alert-line").count()).toBe(1);
    expect(await pages.page.getByTestId("firing-count").textContent()).toBe("1 firing");
    pages.collector.alertList = alertList;
  });

  test("pointing at the carpet moves the cursor of the whole page, and the cells show that time", async () => {
    await open();
    const { x, y } = await lineOf("node007");
    await pages.page.mouse.move(x, y);
    await expect.poll(() => look("node007")).not.toBe("down");
    expect(await pages.page.locator("[data-testid=host-card]").textContent()).toMatch(
      /^node007 load_one [\d.]+ of 32 cores/,
    );
    await pages.page.mouse.move(0, 0);
    await expect.poll(() => look("node007")).toBe("down");
  });

  test("a past time range shows hosts and alerts as they were at its end", async () => {
    const marked = () => pages.page.locator(".firing-marks > div, [data-alert=critical]").count();
    const endingAgo = (minutes: number) => {
      const toS = Math.round(pages.nowMs() / 1_000) - minutes * 60;
      return `?from=${toS - 1_200}&to=${toS}`;
    };
    await open(endingAgo(10));
    await expect.poll(marked).toBe(2);
    await open(endingAgo(25));
    await expect.poll(marked).toBe(0);
    expect(await pages.page.locator(".carpet-head h2").textContent()).toMatch(/^All hosts at \d\d:\d\d$/);
    expect(await pages.page.locator(".band-name [data-tone=critical]").count()).toBe(0);
  });

  test("a click opens the host at that time, a drag marks a time in one step", async () => {
    await open();
    // The answers that are still missing move the lines slightly.
    await pages.page.locator(".firing-marks > div").first().waitFor({ state: "attached" });
    await expect.poll(() => isBusy(pages.page)).toBe(false);
    const [from, to] = [await lineOf("node002", 0.25), await lineOf("node005", 0.5)];
    const steps = await pages.page.evaluate(() => history.length);
    await pages.page.mouse.move(from.x, from.y);
    await pages.page.mouse.down();
    await pages.page.mouse.move(to.x, to.y, { steps: 4 });
    await pages.page.mouse.up();
    await pages.page.waitForURL(/from=\d+&to=\d+&why=1/);
    expect(await pages.page.evaluate(() => history.length)).toBe(steps + 1);
    await pages.page.goBack();
    await carpet().locator("canvas[data-painted]").waitFor();
    await expect.poll(() => lineOf("node002", 0.25)).toEqual(from);
    await pages.page.mouse.click(from.x, from.y);
    await pages.page.waitForURL(/\/host\/khab\/node002\?.*at=\d+/);
    const atMs = Number(new URL(pages.page.url()).searchParams.get("at")) * 1_000;
    expect(Math.abs(pages.nowMs() - atMs - 45 * MINUTE_MS)).toBeLessThan(2 * MINUTE_MS);
    await pages.page.waitForLoadState("networkidle").catch(() => {});
  });

  test("Shift + click selects hosts for Compare, in the carpet and its cells", async () => {
    await open();
    const { x, y } = await lineOf("node002");
    await pages.page.keyboard.down("Shift");
    await pages.page.mouse.click(x, y);
    await cell("node003").click();
    await cell("node012").click();
    await cell("node012").click();
    await pages.page.keyboard.up("Shift");
    const bar = pages.page.locator("[data-testid=collected]");
    expect(await bar.textContent()).toContain("2 hosts node[002-003]");
    expect(await bar.locator("a").getAttribute("href")).toContain(`hosts=${encodeURIComponent("node[002-003]")}`);
    expect(pages.page.context().pages().length).toBe(1);
  });

  test("metric and order are kept in the address and survive a reload", async () => {
    await open();
    await pages.page.locator("[data-testid=metric]").selectOption("cpu_num");
    await pages.page.locator("[data-testid=sort]").selectOption("value");
    await pages.page.waitForURL(/metric=cpu_num.*sort=value/);
    await pages.page.reload();
    await carpet().locator("canvas[data-painted]").waitFor();
    await expect.poll(() => cell("node003").getAttribute("data-value")).toMatch(/^32/);
    expect(await pages.page.locator(".cells").count()).toBe(1);
  });

  test("keys: the cells are one tab stop, arrows move, Enter opens; in the carpet arrows read single values", async () => {
    await open();
    expect(await pages.page.locator("[data-testid=host-cell][tabindex='0']").count()).toBe(1);
    await cell("node001").focus();
    await pages.page.keyboard.press("ArrowDown");
    await pages.page.keyboard.press("Control+End");
    await pages.page.keyboard.press("ArrowUp");
    expect(await pages.page.evaluate(() => document.activeElement?.getAttribute("aria-label"))).toBe("node011");
    const said = pages.page.locator(".carpet-body > [aria-live]");
    await expect.poll(() => said.textContent()).toMatch(/^node011, load_one .* of 32 cores, now$/);
    await carpet().focus();
    await pages.page.keyboard.press("ArrowDown");
    await pages.page.keyboard.press("ArrowLeft");
    await expect.poll(() => said.textContent()).toMatch(/^node001, load_one .* of 32 cores, at \d\d:\d\d$/);
    await pages.page.keyboard.press("Enter");
    await pages.page.waitForURL(/\/host\/khab\/node001/);
  });

  test("the carpet has a description for screen readers", async () => {
    await open();
    await expect
      .poll(() => carpet().getAttribute("aria-label"))
      .toMatch(
        /^load_one of 12 hosts, .*: average [\d.]+, highest [\d.]+ on node\d+; 1 host was down; 1 host was in planned downtime$/,
      );
  });

  test("on a phone a tap shows the card of a host, which links to its page", async () => {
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

  test("polls if there is no stream", async () => {
    pages.expectFaults(/status of 503 .*events/);
    await pages.page.route("**/api/v1/events*", (route) => route.fulfill({ status: 503 }));
    await open();
    const before = await cell("node002").getAttribute("data-value");
    await expect.poll(() => later("node002"), { interval: 1_000 }).not.toBe(before);
    expect(await pages.page.locator("[data-testid=freshness]").getAttribute("data-live")).toBe("polling");
    await pages.page.unrouteAll();
  });
});

describeInChromium("a cluster with servers", () => {
  const pages = openPages([{ name: "khab", hosts: [...hostNames(4), ...hostNames(8, "nfs")] }], (started) => {
    started.collector.silence("nfs008", started.nowMs() - 20 * MINUTE_MS);
  });

  test("six have a line with their values, first of all one that is down; none is in the carpet", async () => {
    await pages.goto("/?range=1h");
    const lines = pages.page.locator("[data-testid=server]");
    await expect
      .poll(() => lines.first().textContent())
      .toMatch(/^nfs00\dload [\d.]+disk busy –network [\d.]+\s\w?B\/s$/);
    expect([await lines.count(), await lines.last().textContent()]).toEqual([6, "nfs008down"]);
    await pages.page.getByRole("button", { name: "The busiest of 8: show all" }).click();
    await expect.poll(() => lines.count()).toBe(8);
    await expect.poll(() => pages.page.locator("[data-testid=host-cell]").count()).toBe(4);
  });

  const DIFFERENCE = /\/api\/v1\/difference/;
  const summary = () => pages.page.locator("[data-testid=why-summary]").innerText();

  /** nfs001 and two hosts changed, and so did job 7; job 8 is somebody else's. */
  function slowHour(fromMs: number): DifferenceAnswer {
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

  test("what was different: neither loading nor a failure looks quiet; the answer has charts, jobs and hosts", async () => {
    const { page } = pages;
    pages.expectFaults(/status of 500/);
    const fromS = Math.round(pages.nowMs() / 1_000) - 3 * 3_600;
    await page.route(DIFFERENCE, () => {});
    await pages.goto(`/?from=${fromS}&to=${fromS + 3_600}&why=1`);
    expect(await summary()).toBe("Comparing all metrics of all hosts …");
    await page.route(DIFFERENCE, (route) => route.fulfill({ status: 500, json: { detail: "out of order" } }));
    const asked = page.waitForRequest(/difference.*cmp=week/);
    await page.locator(".compare select").selectOption("7d");
    await asked;
    await expect.poll(summary).toBe("Could not be loaded: out of order Try again");
    await page.route(DIFFERENCE, (route) => route.fulfill({ json: slowHour(fromS * 1_000) }));
    await page.locator(".compare select").selectOption("none");
    await page.locator("[data-testid=why-hosts] canvas[data-painted]").waitFor();
    await expect.poll(() => page.locator("[data-kind=change] svg.strip").count()).toBe(2);
    expect(await page.locator("[data-kind=change] h2").allInnerTexts()).toEqual([
      "1 nfs001: Received",
      "2 CPUs waiting for I/O",
    ]);
    const jobLinks = page.locator("[data-testid=why-summary] a, .why-job a");
    expect(await jobLinks.evaluateAll((all) => all.map((one) => new URL(String(one)).pathname))).toEqual([
      "/job/khab/7",
      "/job/khab/7",
    ]);
    expect(await page.locator("[data-testid=write-to]").getAttribute("href")).toMatch(/^mailto:tlind\?.*nfs001/);
    expect(await page.locator("[data-testid=why-list]").allTextContents()).toEqual([
      "Not differentcpu_temp ",
      "Not measuredio_busymax (nfs001) ",
    ]);
    expect(await faultsOf(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await page.locator("[data-testid=carpet]").waitFor();
    await page.unrouteAll();
  });

  test("keys alone mark a time; Esc returns to the range before, Enter zooms", async () => {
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
      all.map((one) => [one.textContent ?? "", decodeURIComponent(new URL(String(one)).pathname.split("/")[3] ?? "")]),
    );
    expect(found.sort()).toEqual(HOSTILE_NAMES.map((host) => [host, host]).sort());
    await cells.first().hover();
    await pages.page.locator("[data-testid=host-card]").waitFor();
    expect(await pages.page.locator("main img, main script, main u, h1 i").count()).toBe(0);
    expect(await pages.page.title()).not.toBe("hacked");
  });
});
