/** Tests multiple clusters, summary-only grids, and the wall display. */
import { expect, test } from "vitest";
import { makeAlert } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { createFakeSummaries, createMetricSum } from "../../support/fake-summaries.js";
import { describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";
import { findTextProblems } from "../support/text-problems.js";

/** The hosts' common domain. The pages omit it from host names. */
const DOMAIN = ".hpc.example.org";

describeInChromium("several clusters", () => {
  const [hostile = ""] = HOSTILE_NAMES;
  const clusters = [
    { name: "khab", hosts: generateHostNames(4).map((name) => name + DOMAIN) },
    { name: hostile, hosts: generateHostNames(2, "t") },
  ];
  const pages = openPages(clusters, (started) => {
    const { collector } = started;
    const labels = { cluster: "khab", host: `node002${DOMAIN}` };
    collector.alertList = [makeAlert({ labels, firedAtMs: started.nowMs() - 60_000 })];
    const timeMs = started.nowMs() + 3_600_000;
    const metrics = [createMetricSum("cpu_num", 64, 2, 0), createMetricSum("load_one", 16, 2)];
    collector.summaries = [
      createFakeSummaries("grid", "far", { timeMs, summary: { hostsUp: 2, hostsDown: 1, metrics } }),
      createFakeSummaries("grid", hostile, {
        timeMs,
        source: hostile,
        authority: "javascript:document.title='hacked'",
      }),
      createFakeSummaries("cluster", "x".repeat(300), { timeMs: 1, source: "s".repeat(300) }),
    ];
    // Summaries do not interrupt the viewer's long poll, but a frame does.
    collector.frame();
  });
  const getClusterRows = () => pages.page.locator("[data-testid=strip]");
  const getSummaries = () => pages.page.locator("[data-testid=summary]");

  test("shows a row for each cluster with its hosts, usage and alerts", async () => {
    await pages.goto("/?range=1h");
    await getClusterRows().first().locator("svg.strip").waitFor();
    expect(await getClusterRows().count()).toBe(2);
    expect(await getClusterRows().first().textContent()).toMatch(/^khab4 of 4 hosts up.*%.*node002 cpu-too-hot/);
    expect(await getClusterRows().nth(1).locator("h2").textContent()).toBe(hostile);
    await getClusterRows().first().locator("h2 a").click();
    await pages.page.waitForURL(/cluster=khab/);
    await pages.page.locator("canvas[data-painted]").waitFor();
    expect(await pages.page.locator("h1").textContent()).toBe("khab");
  });

  test("hosts are found by their short names, and URLs use the full names", async () => {
    await pages.goto("/compare?cluster=khab&hosts=node00[1-2]");
    await expect.poll(() => pages.page.locator("[data-testid=chip] b").allInnerTexts()).toEqual(["node001", "node002"]);
    await pages.page.keyboard.press("/");
    await pages.page.keyboard.type("node003");
    await pages.page.keyboard.press("Enter");
    await pages.page.waitForURL(/\/host\/khab\/node003\.hpc\.example\.org/);
    await expect.poll(() => pages.page.locator("h1").innerText()).toBe("node003");
  });

  test("summary-only grids show their current state, and unsafe links are omitted", async () => {
    await pages.goto("/?range=1h");
    await getSummaries().first().waitFor();
    expect(await getSummaries().first().textContent()).toMatch(/^far2 of 3 hosts up.*from above.*25\s%.*of 64 cores$/);
    expect(await getSummaries().last().textContent()).toContain("Silent");
    expect(
      await getSummaries()
        .locator("a")
        .evaluateAll((all) => all.map(String)),
    ).toEqual(["http://3.example.org/ganglia/"]);
    expect(await pages.page.locator("main img, main script").count()).toBe(0);
    // A summary that is no longer updated is marked silent.
    const [far, ...others] = pages.collector.summaries;
    if (far === undefined) expect.fail();
    pages.collector.summaries = [{ ...far, timeMs: pages.nowMs() - 120_000 }, ...others];
    pages.collector.frame();
    await expect.poll(() => getSummaries().first().textContent()).toMatch(/^far0 of 3.*Silent/);
    await pages.page.setViewportSize(PHONE);
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
  });

  test.each([
    [1_920, 1_080],
    [1_024, 768],
    [1_080, 1_920],
  ])("the wall display fits on a screen of %i x %i, without controls", async (width, height) => {
    await pages.page.setViewportSize({ width, height });
    await pages.goto("/?wall=1&cluster=khab&range=1h");
    await pages.page.locator("canvas[data-painted]").waitFor();
    const outside = await pages.page.evaluate(() => {
      const boxes = [...document.querySelectorAll("h1, .host-cells a, canvas, [data-testid=clock]")].map((element) =>
        element.getBoundingClientRect(),
      );
      return boxes.filter(({ right, bottom }) => right > innerWidth + 1 || bottom > innerHeight + 1).length;
    });
    expect(outside).toBe(0);
    expect(await findTextProblems(pages.page)).toEqual([]);
    const [title, clock] = await Promise.all(
      ["h1", "[data-testid=clock]"].map((it) => pages.page.locator(it).boundingBox()),
    );
    expect(clock?.y).toBeLessThan((title?.y ?? 0) + (title?.height ?? 0));
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    await pages.page.keyboard.press("Tab");
    expect(await pages.page.evaluate(() => document.activeElement?.tagName)).toBe("BODY");
  });

  test("the wall display shows when data stopped arriving, and recovers when it resumes", async () => {
    await pages.goto("/?wall=1");
    const clock = pages.page.locator("[data-testid=clock]");
    await expect.poll(() => clock.textContent()).toMatch(/^\d\d:\d\d$/);
    pages.expectProblems(/status of 50\d/);
    pages.collector.failureMessage = "connect ECONNREFUSED 127.0.0.1:8662";
    pages.collector.release();
    await expect.poll(() => clock.textContent()).toMatch(/^no data since .*\d\d:\d\d$/);
    pages.collector.failureMessage = "";
    await expect.poll(() => clock.textContent()).toMatch(/^\d\d:\d\d$/);
  });

  test("the wall display reloads itself after a server update", async () => {
    const wall = await pages.newPage();
    await wall.clock.install();
    await wall.goto(`${pages.base}/?wall=1`);
    await wall.locator("[data-testid=clock]").waitFor();
    await wall.evaluate(() => Object.assign(window, { isOld: true }));
    // Simulate a server update by giving its script a different name.
    await wall.route(`${pages.base}/`, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replace(/index-[\w-]+\.js/, "index-other.js") });
    });
    await wall.clock.runFor(11 * 60_000);
    await expect.poll(() => wall.evaluate(() => "isOld" in window)).toBe(false);
    await wall.close();
  });
});
