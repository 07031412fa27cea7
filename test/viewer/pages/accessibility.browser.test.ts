/**
 * Checks two things on every page: axe finds no violations, and data that has not loaded is never shown as an empty
 * state.
 */
import type { Route } from "playwright-core";
import { expect, test } from "vitest";
import { PERMISSIONS } from "../../../core/model/people/people.js";
import { PAGES as ROUTES } from "../../../viewer/http/routes/pages.js";
import { makeAlert, makeEvent } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { findAxeViolations } from "../support/axe.js";
import { describeInChromium, openPages, PHONE } from "../support/browser-pages.js";
import { makeJob, READER } from "../support/fake-control.js";
import { isBusy, recordEmptyStates, takeEmptyStates } from "../support/page-states.js";

const PAGES = [
  ["/", "canvas[data-painted]"],
  ["/host/khab/cn002", "svg.strip"],
  ["/jobs", "[data-testid=job-block]"],
  ["/job/khab/48213", "[data-testid=job-host]"],
  ["/alerts", "[data-testid=incident]"],
  ["/compare?cluster=khab&hosts=cn[001-003]&metric=cpu_temp", "svg.strip"],
  ["/explore?query=load_one", "svg.strip"],
  ["/runbooks/host-down?host=cn002", "[data-testid=runbook]"],
  ["/status", "table"],
] as const;

const ADMIN = { ...READER, name: "root", role: "admin", permissions: PERMISSIONS };
const EXAMPLES: Readonly<Record<string, string>> = { cluster: "khab", host: "cn002", trigger: "host-down" };
/** Runbooks are omitted because their text often contains the word "no". */
const URLS = [
  ...ROUTES.map((route) => route.replace(/:(\w+)/g, (_, name: string) => EXAMPLES[name] ?? "48213")),
  ...PAGES.map(([path]) => path),
  "/?wall=1",
  "/?from=1700000000&to=1700003600&why=1",
].filter((path, i, all) => !path.startsWith("/runbooks") && all.indexOf(path) === i);

describeInChromium("every page", () => {
  // With more than 32 hosts, cells show numbers instead of names.
  const pages = openPages([{ name: "khab", hosts: generateHostNames(33, "cn") }], (shown) => {
    const { collector, control } = shown;
    const nowMs = shown.nowMs();
    control.jobs = [
      makeJob({ id: "48213", hosts: ["cn002", "cn003"], startMs: nowMs - 9e6, usedShares: [0.9, 0.02] }),
      makeJob({ id: "48214", hosts: ["cn004"], startMs: nowMs - 9e6, endMs: nowMs - 5e6, usedShares: [0.02] }),
      makeJob({ id: "48000", hosts: ["cn005", "cn006"], startMs: nowMs - 2e8, endMs: nowMs - 1e8 }),
    ];
    const labels = { cluster: "khab", host: "cn002" };
    const times = { activeAtMs: nowMs - 900_000, firedAtMs: nowMs - 600_000 };
    collector.alertList = [makeAlert({ labels, incident: "i1", ...times })];
    collector.eventList = [makeEvent({ labels, incident: "i1", timeMs: nowMs - 600_000 })];
    collector.inForce = { triggers: [], receivers: 1 };
  });

  test.each(PAGES)("axe finds no serious violations on %s in light or dark mode", async (path, ready) => {
    const { page } = pages;
    await page.emulateMedia({ colorScheme: "light" });
    await pages.goto(path);
    await page.locator(ready).first().waitFor();
    expect(await findAxeViolations(page)).toEqual([]);
    // Dark mode changes only the colours. A script updates the host cell colours a moment after the switch.
    await page.emulateMedia({ colorScheme: "dark" });
    await expect.poll(() => findAxeViolations(page, { runOnly: ["color-contrast"] })).toEqual([]);
  });

  test("axe finds no serious violations on a phone", async () => {
    const page = await pages.newPage({ viewport: PHONE, hasTouch: true, isMobile: true });
    await page.goto(pages.base);
    await page.locator("svg.strip").first().waitFor();
    expect(await findAxeViolations(page)).toEqual([]);
    await page.context().close();
  });

  test.each([
    ["all responses", /./],
    ["all responses except the overview", /^(?!overview$|me$)/],
    ["charts, events and tables", /chart|totals|history|timeline|places|people|commands|runs|status|difference/],
  ])("no page shows an empty state while %s are delayed or failing", async (_, missing) => {
    pages.expectProblems(/status of 500/);
    const page = await pages.newPage();
    await recordEmptyStates(page);
    await page.route("**/me", (route) => route.fulfill({ json: ADMIN }));
    const held: Route[] = [];
    let isFailing = false;
    const fail = (route: Route) => route.fulfill({ status: 500, json: { detail: "out of order" } });
    await page.route(
      ({ pathname }) => pathname.startsWith("/api/v1/") && missing.test(pathname.slice("/api/v1/".length)),
      (route) => (isFailing ? fail(route) : held.push(route)),
    );
    await page.goto(`${pages.base}/runbooks`);
    for (const address of URLS) {
      isFailing = false;
      await page.evaluate((href) => {
        history.pushState(null, "", href);
        dispatchEvent(new PopStateEvent("popstate"));
      }, address);
      await expect.poll(async () => !(await isBusy(page)) || held.length > 0, { interval: 10 }).toBe(true);
      isFailing = true;
      await Promise.all(held.splice(0).map(fail));
      const countLoadingElements = async () => [address, await page.locator("[aria-busy], [data-waiting]").count()];
      await expect.poll(countLoadingElements, { interval: 10 }).toEqual([address, 0]);
      expect([address, (await takeEmptyStates(page)).before]).toEqual([address, []]);
    }
    await page.locator("[data-failed]").first().waitFor();
    await page.context().close();
  });
});
