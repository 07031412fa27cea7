/**
 * Loads every page and runs the main flows of `grate demo` over a 50 kB/s connection with 400 ms of latency, on a
 * desktop and a phone, in dark and light mode. Each page must finish loading without a spurious empty state, an error
 * or horizontal overflow. SCREENSHOT_DIR=directory saves screenshots. HOSTS=40 overrides the default of 200 hosts.
 * ADDRESS=http://127.0.0.1:8660/ uses a running demo without signing in.
 */
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually } from "../support/rig/eventually.js";
import { startGrate } from "../support/rig/grate.js";
import type { RunningProcess } from "../support/rig/process.js";
import { DESKTOP, openBrowser, PHONE } from "../viewer/support/browser-pages.js";
import { isBusy, recordEmptyStates, takeEmptyStates } from "../viewer/support/page-states.js";

const SLOW_NETWORK = { offline: false, latency: 400, downloadThroughput: 50_000, uploadThroughput: 50_000 };
const WAIT_MS = 180_000;
/**
 * Number of consecutive idle checks, 250 ms apart, after which a page counts as loaded. The checks must span more time
 * than the pause between two dependent requests.
 */
const QUIET_CHECKS = 6;

let demo: RunningProcess | undefined;
let browser: Browser;
let address = process.env["ADDRESS"] ?? "";
let storageState: Awaited<ReturnType<BrowserContext["storageState"]>> = { cookies: [], origins: [] };

beforeAll(async () => {
  browser = await openBrowser();
  if (address !== "") return;
  const started = startGrate(["demo", "--hosts", process.env["HOSTS"] ?? "200", "--listen", "127.0.0.1:0"]);
  demo = started;
  await eventually("the address of the demo", () => expect(started.stdout()).toContain("http://"), 200, 600_000);
  address = started.stdout().trim();
  const page = await browser.newPage();
  await page.goto(`${address}sign-in${/admin: +\S+(#\S+)/.exec(started.stderr())?.[1]}`);
  await page.getByTestId("user").waitFor();
  storageState = await page.context().storageState();
  await page.close();
}, 660_000);

afterAll(async () => {
  await browser?.close();
  await demo?.stop();
});

type Step = (page: Page) => Promise<unknown>;

const click =
  (selector: string): Step =>
  (page) =>
    page.locator(selector).first().click();
const search =
  (text: string): Step =>
  (page) =>
    page.getByTestId("search").fill(text);
const press =
  (key: string): Step =>
  (page) =>
    page.keyboard.press(key);

/** Drags across the first chart between the given fractions of its width. */
const drag =
  (from: number, to: number): Step =>
  async (page) => {
    const chart = page.locator("svg.strip").first();
    await chart.hover();
    const { x = 0, y = 0, width = 0 } = (await chart.boundingBox()) ?? {};
    await page.mouse.move(x + from * width, y + 20);
    await page.mouse.down();
    await page.mouse.move(x + to * width, y + 20, { steps: 3 });
    // Discard the empty states seen so far, because "No alerts" was correct for the time under the cursor.
    await takeEmptyStates(page);
    await page.mouse.up();
  };

const hasReadings: Step = async (page) => {
  const readings = await page.getByTestId("reading").allInnerTexts();
  expect(readings.length).toBeGreaterThan(0);
  expect(readings.filter((text) => text.startsWith("–"))).toEqual([]);
};

/** The pages to visit: a name, a URL and a list of actions, each of which is a step or a selector that must match. */
const VISITS: readonly (readonly [string, string, ...(Step | string)[]])[] = [
  ["cluster", "", "canvas[data-painted]", click("[data-testid=range-7d]"), "canvas[data-painted]"],
  ["why", "", drag(0.5, 0.65), "[data-testid=why-summary]", press("Enter"), hasReadings],
  ["wall", "?wall=1", "canvas[data-painted]"],
  [
    "host",
    "",
    click("[data-testid=alert-line][href*='metric=']"),
    "[data-testid=host-alert]",
    drag(0.2, 0.4),
    drag(0.5, 0.55),
    hasReadings,
  ],
  ["jobs", "jobs", "[data-testid=job-block]", click("[data-testid=waste]"), "[data-testid=job-host]"],
  ["alerts", "alerts", "[data-testid=incident]", click("[data-key=s]"), "[data-testid=silence-matches]"],
  ["compare", "status", "table", search("cn[1-16]"), press("Enter"), "[data-testid=figures]"],
  ["search", "runbooks", search("hot"), "[data-testid=found]", press("Enter"), "[data-testid=history]"],
  ["explore", "explore?query=avg by (rack) (cpu_temp)", "svg.strip"],
  ["view", "view", click("[data-testid=example-view]"), "svg.strip", press("?"), "dialog"],
  ["run", "run", "[data-testid=run-page]"],
  ["people", "people", "[data-testid=people-page]"],
  ["sign-in", "sign-in", "[data-testid=sign-in]"],
];

const DISPLAYS = (["wide", "phone"] as const).flatMap((size) =>
  (["dark", "light"] as const).map((colorScheme) => [size, colorScheme] as const),
);

/** Waits until the page has finished loading and returns the performance.now() time at which it finished. */
async function waitUntilSettled(page: Page): Promise<number> {
  const startMs = performance.now();
  let busyMs = startMs;
  for (let quiet = 0; quiet < QUIET_CHECKS; quiet++) {
    if (await isBusy(page)) [quiet, busyMs] = [-1, performance.now()];
    if (busyMs - startMs > WAIT_MS) throw new Error(`${page.url()} is still loading`);
    await setTimeout(250);
  }
  return busyMs;
}

describe.each(VISITS)("%s", (name, path, ...steps) => {
  test.concurrent.each(DISPLAYS)("loads correctly: %s, %s", async (size, colorScheme) => {
    const viewport = size === "wide" ? DESKTOP : PHONE;
    const page = await browser.newPage({ viewport, colorScheme, storageState, locale: "en-GB" });
    page.setDefaultTimeout(WAIT_MS);
    const problems: string[] = [];
    page.on("pageerror", (error) => problems.push(error.message));
    page.on("console", (message) => message.type() === "error" && problems.push(message.text()));
    await recordEmptyStates(page);
    const session = await page.context().newCDPSession(page);
    await session.send("Network.enable");
    await session.send("Network.emulateNetworkConditions", SLOW_NETWORK);
    const screenshotDir = process.env["SCREENSHOT_DIR"];
    const timesS: string[] = [];
    const takeScreenshot = async (label: string) => {
      if (screenshotDir)
        await page.screenshot({ path: join(screenshotDir, `${name}-${label}-${size}-${colorScheme}.png`) });
    };
    const open: Step = () => page.goto(address + path).then(() => takeScreenshot("loading"));
    try {
      for (const step of [open, ...steps]) {
        if (typeof step === "string") {
          await page.locator(step).first().waitFor({ state: "attached" });
          continue;
        }
        const startMs = performance.now();
        await step(page);
        timesS.push((((await waitUntilSettled(page)) - startMs) / 1_000).toFixed(1));
        await takeScreenshot(String(timesS.length));
        const { before, now } = await takeEmptyStates(page);
        expect({
          faults: problems,
          falseNones: before.filter((text) => !now.includes(text)),
          failed: await page.locator("[data-failed], [data-testid=load-fault]").allInnerTexts(),
          overflowPx: await page.evaluate(() => document.documentElement.scrollWidth - innerWidth),
        }).toEqual({ faults: [], falseNones: [], failed: [], overflowPx: 0 });
      }
      process.stdout.write(`${`${name}, ${size}, ${colorScheme}`.padEnd(24)}${timesS.join(" s, ")} s\n`);
    } finally {
      await page.close();
    }
  });
});
