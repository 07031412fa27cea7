/** Tests what all pages have in common: the time range, the cursor, shortcuts, search, and base path support. */
import { createServer, request as httpRequest, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Route } from "playwright-core";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { makeAlert } from "../../support/alerts.js";
import { generateHostNames, HISTORY_MS } from "../../support/emulated-collector.js";
import { describeInChromium, openPages, PHONE } from "../support/browser-pages.js";
import { isBusy } from "../support/page-states.js";

const HOUR_S = 3_600;

describeInChromium("every page", () => {
  const pages = openPages([{ name: "khab", hosts: generateHostNames(9, "cn"), rackSize: 3 }]);
  const query = () => new URL(pages.page.url()).searchParams;
  const getPath = () => new URL(pages.page.url()).pathname;
  const getHistoryLength = () => pages.page.evaluate(() => history.length);
  /** Returns an element's text with its whitespace normalized. */
  const readText = async (selector: string) => (await pages.page.locator(selector).innerText()).replace(/\s+/g, " ");
  const readAxisText = () => readText("[data-testid=axis] .reading");

  /**
   * Moves the pointer over the first chart.
   * @param fraction the horizontal position, from 0 (left edge) to 1 (right edge)
   */
  async function pointAt(fraction: number): Promise<{ x: number; y: number }> {
    const box = await pages.page.locator("[data-kind=cpu] svg.strip").boundingBox();
    if (box === null) throw new Error("there is no chart");
    return { x: box.x + fraction * box.width, y: box.y + 20 };
  }

  async function showSixHours(): Promise<void> {
    await pages.goto("/?range=6h");
    await pages.page.locator("[data-kind=cpu] svg.strip").waitFor();
  }

  test.each([
    ["/", "khab · Grate"],
    ["/host/khab/cn001", "cn001 · khab · Grate"],
    ["/alerts", "Alerts · khab · Grate"],
    ["/status", "Grate status"],
  ])("%s has the title %s", async (address, title) => {
    await pages.goto(address);
    await expect.poll(() => pages.page.title()).toBe(title);
  });

  describe("the cursor", () => {
    beforeEach(showSixHours);

    test("shows the values at the cursor's time, and current values when the pointer leaves", async () => {
      const { x, y } = await pointAt(0.5);
      expect(await readAxisText()).toContain("Now");
      await pages.page.mouse.move(x, y);
      expect(await readAxisText()).toMatch(/^At \d\d:\d\d 3 h ago/);
      expect(await readText("[data-kind=cpu] [data-testid=reading]")).toMatch(/^\d+(\.\d+)? %$/);
      await pages.page.mouse.move(x, 10);
      expect(await readAxisText()).toContain("Now");
    });

    test("a click pins its time in the URL, and Escape removes it", async () => {
      const { x, y } = await pointAt(0.25);
      await pages.page.mouse.click(x, y);
      await pages.page.mouse.move(x, 10);
      expect(Number(query().get("at"))).toBeCloseTo(pages.nowMs() / 1_000 - 4.5 * HOUR_S, -3);
      expect(await readAxisText()).toContain("4 h 30 min ago");
      await pages.page.keyboard.press("Escape");
      expect(query().get("at")).toBeNull();
    });

    test("moves with the arrow keys, in larger steps with Shift", async () => {
      await pages.page.keyboard.press("ArrowLeft");
      const first = Number(query().get("at"));
      await pages.page.keyboard.press("Shift+ArrowLeft");
      expect(Number(query().get("at"))).toBeLessThan(first - 300);
    });
  });

  describe("the range", () => {
    beforeEach(showSixHours);

    test("dragging selects a range on all charts and adds a single browser history entry", async () => {
      const before = await getHistoryLength();
      const [from, to] = [await pointAt(0.25), await pointAt(0.5)];
      await pages.page.mouse.move(from.x, from.y);
      await pages.page.mouse.down();
      await pages.page.mouse.move(to.x, to.y, { steps: 5 });
      expect(await readAxisText()).toMatch(/^9\d min/);
      await pages.page.mouse.up();
      expect(Number(query().get("to")) - Number(query().get("from"))).toBeCloseTo(1.5 * HOUR_S, -2);
      expect(await getHistoryLength()).toBe(before + 1);
      await expect.poll(() => isBusy(pages.page)).toBe(false);
      expect(await readText("[data-kind=cpu] [data-testid=reading]")).toMatch(/^\d+(\.\d+)? %$/);
      await pages.page.goBack();
      expect(pages.page.url()).toBe(`${pages.base}/?range=6h`);
    });

    test("keeps a pinned time while it is in the range, and unpins it otherwise", async () => {
      const { x, y } = await pointAt(0.7);
      await pages.page.mouse.click(x, y);
      await pages.page.keyboard.press("+");
      expect(await readAxisText()).toMatch(/^At /);
      await pages.page.keyboard.press("+");
      await expect.poll(() => query().get("at")).toBeNull();
      await expect.poll(readAxisText).toBe("Now");
    });

    test("double-clicking doubles the range", async () => {
      const { x, y } = await pointAt(0.5);
      await pages.page.mouse.dblclick(x, y);
      await expect.poll(() => query().get("range")).toBe("12h");
      expect(query().get("at")).toBeNull();
    });

    test.each([
      ["+", "3h"],
      ["-", "12h"],
      ["0", "24h"],
    ])("pressing %s changes the range to %s", async (key, range) => {
      await pages.page.keyboard.press(key);
      expect(query().get("range")).toBe(range);
    });

    test("keyboard shortcuts move the range backward and forward", async () => {
      await pages.page.keyboard.press("[");
      expect(Number(query().get("to"))).toBeCloseTo(pages.nowMs() / 1_000 - 3 * HOUR_S, -2);
      await pages.page.keyboard.press("]");
      expect(query().get("range")).toBe("6h");
    });
  });

  describe("a URL with a range", () => {
    test.each([
      ["range=30d", "30d"],
      ["range=2h", "2h"],
      ["from=1700000000&to=1700090000", "Custom"],
    ])("%s is shown as %s", async (text, label) => {
      await pages.goto(`/?${text}`);
      expect(await pages.page.locator(".time-bar [aria-current]").innerText()).toBe(label);
    });

    test.each(["/", "/host/khab/cn001"])("%s shows a new cluster's data without an explicit range", async (path) => {
      pages.collector.historyMs = 20 * 60_000;
      onTestFinished(() => {
        pages.collector.historyMs = HISTORY_MS;
      });
      await pages.goto(path);
      await pages.page.locator("[data-testid=range-default][aria-current]", { hasText: "Since start" }).waitFor();
      await expect.poll(() => isBusy(pages.page)).toBe(false);
      await expect.poll(() => pages.page.getByTestId("history-start").count()).toBe(0);
    });

    test("every link keeps the range and the time zone", async () => {
      await pages.goto("/?range=7d&tz=Asia%2FKolkata&metric=cpu_user");
      const links = await pages.page
        .locator(".pages a")
        .evaluateAll((all) => all.map((link) => link.getAttribute("href")));
      expect(links.length).toBeGreaterThan(3);
      for (const link of links) expect(link).toMatch(/\?range=7d&tz=Asia%2FKolkata$/);
    });
  });

  describe("search", () => {
    beforeEach(showSixHours);

    test.each([
      ["cn007", "/host/khab/cn007", ""],
      ["cn*9", "/host/khab/cn009", ""],
      ["cn0[01-03]", "/compare", "cn0[01-03]"],
      ["cn[1-3]", "/compare", "cn[1-3]"],
      ["bytes_in", "/", ""],
      ["runbooks", "/runbooks", ""],
    ])("searching for %s opens %s %s", async (text, wantedPath, hosts) => {
      await pages.page.keyboard.press("/");
      await pages.page.keyboard.type(text);
      await pages.page.keyboard.press("Enter");
      await expect.poll(getPath).toBe(wantedPath);
      expect(query().get("hosts") ?? "").toBe(hosts);
      expect(query().get("range")).toBe("6h");
    });

    test("finds a rack from any page", async () => {
      await pages.goto("/alerts");
      await pages.page.locator("[data-testid=search]").fill("rack 2");
      await pages.page.getByTestId("found").first().click();
      expect([getPath(), query().get("hosts")]).toEqual(["/compare", "cn[004-006]"]);
    });

    test("reports when nothing is found", async () => {
      await pages.page.locator("[data-testid=search]").fill("<b>nobody</b>");
      await expect.poll(() => pages.page.locator("#search-found").innerText()).toBe("Nothing found");
    });

    test("Ctrl-K finds views, triggers and alerts; Enter waits for a match", async () => {
      const { page, collector } = pages;
      const readOptions = () => page.getByTestId("found").allInnerTexts();
      const trigger = { name: "too-hot", severity: "critical", condition: "up", recover: "", forMs: 0 } as const;
      collector.inForce = { triggers: [trigger], receivers: 1 };
      collector.alertList = [
        makeAlert({ trigger: "too-hot", labels: { cluster: "khab", host: "cn002" }, incident: "i2" }),
      ];
      pages.nextFrame();
      await page.getByTestId("firing-count").waitFor();
      await page.evaluate(() => localStorage.setItem("grate-views", '["title=Hot+racks&q1=up"]'));
      await showSixHours();
      const held: Route[] = [];
      await page.route(/\/triggers$/, (route) => held.push(route), { times: 1 });
      await page.keyboard.press("Control+k");
      await page.keyboard.type("too-hot");
      await page.keyboard.press("Enter");
      await expect.poll(() => held.length).toBe(1);
      expect(await page.locator("#search-found").innerText()).toBe("Loading");
      await held[0]?.continue();
      await expect.poll(() => query().get("id")).toBe("i2");
      await page.getByTestId("search").fill("hot");
      await expect.poll(readOptions).toEqual(["too-hot cn002, alert", "Hot racks view", "too-hot trigger"]);
      collector.alertList = [];
      pages.nextFrame();
      await page.getByTestId("firing-count").waitFor({ state: "detached" });
    });

    test("? lists the shortcuts, and Escape closes the list", async () => {
      await pages.page.keyboard.press("?");
      await pages.page.getByRole("dialog", { name: "Keyboard shortcuts" }).waitFor();
      await pages.page.keyboard.press("Escape");
      await expect.poll(() => pages.page.url()).toBe(`${pages.base}/?range=6h`);
    });
  });

  test("a slow response is not cancelled by newer ticks, and a failure is reported until a retry succeeds", async () => {
    pages.expectProblems(/status of 500/);
    const page = await pages.newPage();
    const held: Route[] = [];
    await page.route(/\/incidents\?/, (route) => held.push(route));
    await page.goto(`${pages.base}/alerts`);
    await page.locator("[data-testid=freshness][data-live=live]").waitFor();
    await expect.poll(() => held.length).toBe(1);
    pages.collector.alertList = [makeAlert({ labels: { cluster: "khab", host: "cn002" }, incident: "i1" })];
    pages.nextFrame();
    await page.getByTestId("firing-count").waitFor();
    expect(held.map((route) => route.request().failure())).toEqual([null]);
    await held[0]?.fulfill({ status: 500, json: { detail: "out of order" } });
    expect(await page.getByTestId("load-fault").innerText()).toContain("out of order");
    await expect.poll(() => held.length).toBe(2);
    await held[1]?.continue();
    await page.getByTestId("incident").waitFor();
    await page.getByTestId("load-fault").waitFor({ state: "detached" });
    await page.context().close();
    pages.collector.alertList = [];
    pages.nextFrame();
  });

  test("g followed by a letter opens a page", async () => {
    await showSixHours();
    await pages.page.keyboard.press("g");
    await pages.page.keyboard.press("a");
    expect(getPath()).toBe("/alerts");
  });

  test("fits on a phone", async () => {
    const page = await pages.newPage({ viewport: PHONE, hasTouch: true, isMobile: true });
    await page.goto(pages.base);
    await page.locator("[data-kind=cpu] svg.strip").waitFor();
    await expect
      .poll(() => page.evaluate(() => document.documentElement.scrollWidth - innerWidth))
      .toBeLessThanOrEqual(0);
    await page.getByRole("button", { name: "Custom" }).click();
    const form = await page.locator(".custom-range").boundingBox();
    expect(form?.x).toBeGreaterThanOrEqual(0);
    expect((form?.x ?? 0) + (form?.width ?? 0)).toBeLessThanOrEqual(PHONE.width);
    await page.context().close();
  });

  test("hosts whose source has stopped responding keep their last state instead of being shown as down", async () => {
    await showSixHours();
    const respondedMs = pages.nowMs() - 240_000;
    pages.collector.reachability = { answeredMs: respondedMs, silentSources: ["gmond1"] };
    pages.collector.frame();
    await pages.page
      .locator("[data-testid=banner]", { hasText: "No response from gmond1 for 4 min; showing hosts as of" })
      .waitFor();
    const hostsUp = pages.page.locator("[data-testid=hosts-up]");
    expect(await hostsUp.innerText()).toMatch(/^(\d+) of \1 hosts up at \d\d:\d\d$/);
    expect(await pages.page.getByTestId("freshness").innerText()).toContain("Stale data");
    pages.collector.reachability = {};
    pages.collector.frame();
    await pages.page.locator("[data-testid=banner]").waitFor({ state: "detached" });
    expect(await hostsUp.innerText()).toMatch(/^(\d+) of \1 hosts up$/);
    expect(await pages.page.getByTestId("freshness").innerText()).toContain("Live");
  });

  test("reports a missing collector, and recovers when it returns", async () => {
    await showSixHours();
    pages.expectProblems(/status of 50\d/);
    pages.collector.failureMessage = "connection refused";
    pages.collector.release();
    await pages.page.locator("[data-testid=banner]", { hasText: "No response from the collector since" }).waitFor();
    await pages.page.keyboard.press("0");
    await pages.page.locator("[data-kind=cpu] [data-testid=reading]").waitFor();
    expect(await readAxisText()).toMatch(/^At \d\d:\d\d$/);
    expect(await pages.page.locator(".unknown-time").count()).toBe(1);
    pages.collector.failureMessage = "";
    await pages.page.locator("[data-testid=banner]").waitFor({ state: "detached" });
    await pages.page.locator("[data-kind=cpu] svg.strip").waitFor();
  });

  test("an open page survives a viewer restart, and reloads itself after an update", async () => {
    const page = await pages.newPage();
    let loads = 0;
    page.on("load", () => loads++);
    const address = `${pages.base}/?range=6h&metric=cpu_user`;
    const isLive = () => page.locator("[data-testid=freshness][data-live=live]").waitFor();
    const getScriptUrl = () => page.locator("script[type=module]").getAttribute("src");
    await page.goto(address);
    await isLive();
    pages.expectProblems(/net::ERR_/);
    await pages.restart();
    await page.locator("[data-testid=freshness]:not([data-live=live])").waitFor();
    await isLive();
    expect(loads).toBe(1);
    await pages.restart("new");
    await expect.poll(getScriptUrl).toContain("-new.js");
    await isLive();
    expect([loads, page.url()]).toEqual([2, address]);
    await page.context().close();
  });

  test("does not reload in a loop if the server keeps returning the old page", async () => {
    const page = await pages.newPage();
    await page.clock.install();
    let [loads, looks] = [0, 0];
    page.on("load", () => loads++);
    await page.route(`${pages.base}/`, (route) => {
      if (route.request().resourceType() !== "fetch") return route.continue();
      looks++;
      return route.fulfill({
        contentType: "text/html",
        body: '<script type="module" src="/assets/newer.js"></script>',
      });
    });
    await page.goto(pages.base);
    await page.clock.fastForward("10:00");
    await expect.poll(() => loads).toBe(2);
    await page.clock.fastForward("10:00");
    await expect.poll(() => looks).toBe(2);
    expect(loads).toBe(2);
    await page.context().close();
  });

  describe("under a base path", () => {
    let proxy: Server;
    let site: string;

    beforeAll(async () => {
      // This works like `location /grate/ { proxy_pass http://viewer/; }` in nginx.
      proxy = createServer((incoming, outgoing) => {
        if (incoming.url?.startsWith("/grate/") !== true) return void outgoing.writeHead(404).end();
        const { headers, method, url } = incoming;
        const options = { headers: { ...headers, host: "localhost" }, method };
        const upstreamRequest = httpRequest(pages.base + url.slice("/grate".length), options, (upstreamResponse) => {
          outgoing.writeHead(upstreamResponse.statusCode ?? 500, upstreamResponse.headers);
          upstreamResponse.pipe(outgoing);
        });
        upstreamRequest.on("error", () => outgoing.destroy());
        outgoing.on("close", () => upstreamRequest.destroy());
        upstreamRequest.end();
      });
      await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
      site = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    });
    afterAll(() => {
      proxy.closeAllConnections();
      proxy.close();
    });

    test("pages, assets and links work", async () => {
      const missing: string[] = [];
      const page = await pages.newPage();
      page.on("response", (response) => {
        if (response.status() >= 400) missing.push(response.url());
      });
      await page.goto(`${site}/grate/host/khab/cn001?range=1h`);
      await page.getByRole("link", { name: "Cluster", exact: true }).click();
      await page.locator("[data-kind=cpu] svg.strip").waitFor();
      expect(page.url()).toBe(`${site}/grate/?range=1h`);
      await page.reload();
      await page.locator("[data-kind=cpu] svg.strip").waitFor();
      expect(missing).toEqual([]);
      await page.context().close();
      // The test harness flags requests to the proxy as problems, because they do not go directly to the viewer.
      expect(pages.problems.splice(0).every((problem) => problem.startsWith(`request to ${site}/grate/`))).toBe(true);
    });
  });
});
