/**
 * Measures the cluster page in Chromium, and opens all other pages, using `grate demo` with 1,000 hosts and a day of
 * history with 10,000 jobs. HOSTS=200 uses fewer hosts; ADDRESS=http://127.0.0.1:8660/ uses pages that are already
 * being served; SCREENSHOT_DIR=directory saves screenshots.
 *
 * Budgets: interactive within 1 s, no task above 50 ms, less than 8 ms of script per tick, and the carpet on the screen
 * within 500 ms. Tasks and script are measured in CPU time, the others in wall time, which is meaningless on a busy
 * machine. Run `npm run build` first.
 */

import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { getThisMorningMs } from "../../sensors/emulated/scenario.js";
import type { JobsResponse } from "../../viewer/api/jobs.js";
import { CHROMIUM_FLAGS } from "../setup/peers.mjs";
import { eventually } from "../support/rig/eventually.js";
import { startGrate } from "../support/rig/grate.js";
import type { RunningProcess } from "../support/rig/process.js";
import { isBusy } from "../viewer/support/page-states.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const VISITS = 5;
/** The trace category of performance.mark(). */
const MARKS = "blink.user_timing";
const START = "start";
const TICK = "tick";
const MOVE = "move";

let demo: RunningProcess | undefined;
let browser: Browser;
/** All tests share one page, because Chromium loads hundreds of its own files for each window. */
let page: Page;
let address = process.env["ADDRESS"] ?? "";

beforeAll(async () => {
  if (address === "") {
    const started = startGrate(["demo", "--hosts", String(HOSTS), "--short-jobs", "--listen", "127.0.0.1:0"]);
    demo = started;
    await eventually("the address of the demo", () => expect(started.stdout()).toContain("http://"), 200, 10 * 60_000);
    address = started.stdout().trim();
  }
  browser = await chromium.launch({ executablePath: "/usr/bin/chromium-headless-shell", args: CHROMIUM_FLAGS });
  page = await browser.newPage({ viewport: { width: 1_440, height: 900 } });
  await page.addInitScript(recordTimings);
  const session = await page.context().newCDPSession(page);
  await session.send("Network.setCacheDisabled", { cacheDisabled: true });
  await visit();
}, 11 * MINUTE_MS);

afterAll(async () => {
  await browser?.close();
  await demo?.stop();
});

/** Timings recorded by the page itself, in ms since the start of its navigation. */
interface Timings {
  /** The time at which the hosts become visible and clickable. */
  cellsMs: number;
  /** Time from requesting the carpet's data until the carpet is first drawn. */
  carpetMs: number;
}

/** Runs in the page before our own scripts. */
function recordTimings(): void {
  const timings: Timings = { cellsMs: 0, carpetMs: 0 };
  Object.assign(window, { timings });
  // The page parses each event's data just before it handles the event, and uses JSON.parse for little else.
  const { parse } = JSON;
  JSON.parse = (text: string) => {
    if (text.includes('"nowMs"')) performance.mark("tick");
    return parse(text);
  };
  addEventListener("pointermove", () => performance.mark("move"), { capture: true });
  const check = () => {
    performance.mark("start");
    if (timings.cellsMs === 0 && document.querySelector("[data-testid=host-cell][data-look]") !== null) {
      timings.cellsMs = performance.now();
    }
    if (document.querySelector("canvas[data-painted]") === null) requestAnimationFrame(check);
    else {
      // The next frame shows the image on the screen.
      requestAnimationFrame(() => {
        const chartRequest = performance
          .getEntriesByType("resource")
          .find(({ name }) => name.includes("/api/v1/chart"));
        timings.carpetMs = performance.now() - (chartRequest?.startTime ?? 0);
      });
    }
  };
  requestAnimationFrame(check);
}

async function visit(): Promise<Timings> {
  await page.goto("about:blank");
  await page.goto(address);
  const read = () => page.evaluate(() => (window as unknown as { timings: Timings }).timings);
  await eventually("the carpet", async () => expect((await read()).carpetMs).toBeGreaterThan(0));
  await page.locator("[data-testid=strip] svg.strip").last().waitFor({ timeout: MINUTE_MS });
  return read();
}

/** A Chromium trace event. Times are in microseconds, and `tdur` is CPU time. */
interface TraceEvent {
  readonly name: string;
  readonly cat: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  readonly dur?: number;
  readonly tdur?: number;
}

/**
 * Returns the CPU times of the page's tasks in ms, longest first.
 * @param mark only tasks that set this performance mark are included
 */
async function traceTasks(mark: string, action: () => Promise<unknown>): Promise<number[]> {
  await browser.startTracing(page, { categories: ["disabled-by-default-devtools.timeline", MARKS] });
  await action();
  const trace = await browser.stopTracing();
  const { traceEvents } = JSON.parse(trace.toString()) as { traceEvents: TraceEvent[] };
  const marks = traceEvents.filter(({ name, cat }) => cat === MARKS && name === mark);
  // The trace also includes the browser's internal pages.
  const lastMark = marks.at(-1);
  const pageTasks = traceEvents.filter(
    ({ name, pid, tid }) => name === "RunTask" && pid === lastMark?.pid && tid === lastMark.tid,
  );
  const tasks = mark === START ? pageTasks : pageTasks.filter((task) => marks.some((item) => isWithin(item, task)));
  return tasks.map(({ tdur = 0 }) => tdur / 1_000).sort((a, b) => b - a);
}

const isWithin = ({ ts }: TraceEvent, task: TraceEvent) => ts >= task.ts && ts <= task.ts + (task.dur ?? 0);

test("measures the first view", { timeout: 10 * MINUTE_MS }, async () => {
  printRow("visit", "hosts shown", "carpet", "longest tasks");
  for (let i = 1; i <= VISITS; i++) {
    const timings = await visit();
    // Tracing slows down the page, so it is done in a separate page load.
    const tasks = await traceTasks(START, visit);
    printRow(i, formatMs(timings.cellsMs), formatMs(timings.carpetMs), tasks.slice(0, 5).map(formatMs).join(", "));
  }
  printRow("budget", formatMs(1_000), formatMs(500), formatMs(50));
});

test("measures ticks and cursor movements on an open page", { timeout: 10 * MINUTE_MS }, async () => {
  await visit();
  const ticks = await traceTasks(TICK, () => setTimeout(MINUTE_MS));
  printRow("a tick", `${ticks.map(formatMs).join(", ")}, budget 8 ms`);
  const { x, y, width } = (await page.locator("[data-testid=carpet]").boundingBox()) ?? expect.fail();
  const moves = await traceTasks(MOVE, async () => {
    await page.mouse.move(x + 10, y + 20);
    await page.mouse.move(x + width - 10, y + 200, { steps: 60 });
  });
  printRow("a cursor movement", `${formatMs(moves[moves.length >> 1])} median, ${formatMs(moves[0])} max`);
});

/** Start of the demo's hour-long slowdown, in Unix seconds. */
const SLOW_S = Math.round(getThisMorningMs(systemClock.nowMs()) / 1_000);
/** The name and URL of each page, and a selector that matches once it has fully loaded. */
const PAGES = [
  ["cluster", "", "[data-testid=held-counts]"],
  ["why", `?from=${SLOW_S}&to=${SLOW_S + 3_600}&why=1`, "[data-testid=why-hosts] canvas[data-painted]"],
  ["cluster-week", "?range=7d", "[data-look=idle]"],
  ["wall", "?wall=1", "canvas[data-painted]"],
  ["host", `host/khab/cn${"1".padStart(Math.max(3, String(HOSTS).length), "0")}`, "[data-testid=host-jobs] a"],
  ["jobs", "jobs", "[data-testid=job-block]"],
  ["jobs-week", "jobs?range=7d", "[data-testid=job-block]"],
  ["job", "JOB", "[data-testid=job-host]"],
  ["alerts", "alerts", "svg.strip"],
  ["compare", "compare?cluster=khab&hosts=cn*&metric=cpu_temp", "svg.strip"],
  ["explore", "explore?query=avg by (rack) (cpu_temp)", "svg.strip"],
  ["status", "status", "table"],
] as const;
const DISPLAYS = [
  { viewport: { width: 1_440, height: 900 }, colorScheme: "dark" },
  { viewport: { width: 390, height: 844 }, colorScheme: "light" },
] as const;

/** Returns a function that reports how many bytes the page has received over the wire. */
async function trackTraffic(targetPage: Page): Promise<() => number> {
  const session = await targetPage.context().newCDPSession(targetPage);
  const bytes = new Map<string, number>();
  session.on("Network.dataReceived", ({ requestId, encodedDataLength }) => {
    bytes.set(requestId, (bytes.get(requestId) ?? 0) + encodedDataLength);
  });
  session.on("Network.loadingFinished", ({ requestId, encodedDataLength }) => bytes.set(requestId, encodedDataLength));
  await session.send("Network.enable");
  return () => [...bytes.values()].reduce((sum, item) => sum + item, 0);
}

async function findLargestJob(): Promise<string> {
  const { jobs } = (await (await fetch(`${address}api/v1/jobs?from=-1m`)).json()) as JobsResponse;
  return `job/${jobs.toSorted((a, b) => b.hosts.length - a.hosts.length)[0]?.run}`;
}

test.each(PAGES)(
  "loads without errors or horizontal overflow: %s",
  { timeout: 5 * MINUTE_MS },
  async (name, path, ready) => {
    await page.goto("about:blank");
    for (const display of DISPLAYS) {
      const newPage = await browser.newPage({ ...display, locale: "en-GB" });
      const errors: Error[] = [];
      newPage.on("pageerror", (error) => errors.push(error));
      const received = await trackTraffic(newPage);
      await newPage.goto(address + (path === "JOB" ? await findLargestJob() : path));
      await newPage.locator(ready).first().waitFor({ state: "attached", timeout: MINUTE_MS });
      printRow(
        `${name}, ${display.viewport.width} px`,
        formatMs(await newPage.evaluate(() => performance.now())),
        formatKb(received()),
      );
      await expect.poll(() => isBusy(newPage), { timeout: MINUTE_MS }).toBe(false);
      const screenshotDir = process.env["SCREENSHOT_DIR"];
      if (screenshotDir)
        await newPage.screenshot({
          path: join(screenshotDir, `${name}-${display.viewport.width}.png`),
          fullPage: true,
        });
      const overflowPx = await newPage.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      await newPage.close();
      expect({ errors, overflowPx }).toEqual({ errors: [], overflowPx: 0 });
    }
  },
);

test("measures the traffic of an open jobs page", { timeout: 5 * MINUTE_MS }, async () => {
  await page.goto("about:blank");
  const newPage = await browser.newPage(DISPLAYS[0]);
  const received = await trackTraffic(newPage);
  await newPage.goto(`${address}jobs`);
  await newPage.getByTestId("job-block").first().waitFor({ timeout: MINUTE_MS });
  await setTimeout(10_000);
  const before = received();
  await setTimeout(2 * MINUTE_MS);
  printRow("an open jobs page", `${formatKb((received() - before) / 4)} in 30 s`);
  await newPage.close();
});

const formatKb = (bytes: number) => `${Math.round(bytes / 1_000)} kB`;
const formatMs = (value = Number.NaN) => `${value < 100 ? value.toFixed(1) : Math.round(value)} ms`;

function printRow(label: string | number, ...cells: string[]): void {
  process.stdout.write(`${String(label).padEnd(26)}${cells.map((cell) => cell.padEnd(14)).join("")}\n`);
}
