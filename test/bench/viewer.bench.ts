/**
 * Measures the page of a cluster in Chromium, and opens all other pages, with 1,000 hosts and a day of history with 10,000 jobs
 * from `grate demo`. HOSTS=200 takes fewer; ADDRESS=http://127.0.0.1:8660/ uses pages that are already served; PICTURES=directory
 * keeps screenshots.
 * Budgets: interactive within 1 s, no task above 50 ms, less
 * than 8 ms of script for a tick, the carpet on the screen within 500 ms. Tasks and script are measured in CPU time, the others
 * in real time, which means nothing on a busy machine. Run `npm run build` first.
 */

import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { thisMorningMs } from "../../sensors/emulated/scenario.js";
import type { JobsAnswer } from "../../viewer/api/jobs.js";
import { CHROMIUM_FLAGS } from "../setup/peers.mjs";
import { eventually } from "../support/rig/eventually.js";
import { startGrate } from "../support/rig/grate.js";
import type { Running } from "../support/rig/process.js";
import { isBusy } from "../viewer/support/page-states.js";

const HOSTS = Number(process.env["HOSTS"] ?? 1_000);
const VISITS = 5;
/** The trace category of performance.mark(). */
const MARKS = "blink.user_timing";
const START = "start";
const TICK = "tick";
const MOVE = "move";

let demo: Running | undefined;
let browser: Browser;
/** One for all tests, because Chromium loads hundreds of its own files for each window. */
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
  await page.addInitScript(takeNotes);
  const session = await page.context().newCDPSession(page);
  await session.send("Network.setCacheDisabled", { cacheDisabled: true });
  await visit();
}, 11 * MINUTE_MS);

afterAll(async () => {
  await browser?.close();
  await demo?.end();
});

/** Recorded by the page itself, ms since the start of its navigation. */
interface Noted {
  /** When the hosts are visible and can be clicked. */
  cellsMs: number;
  /** From the request for the carpet's values to the first picture with them. */
  carpetMs: number;
}

/** Runs in the page before our own scripts. */
function takeNotes(): void {
  const noted: Noted = { cellsMs: 0, carpetMs: 0 };
  Object.assign(window, { noted });
  const listen = EventSource.prototype.addEventListener;
  EventSource.prototype.addEventListener = function (this: EventSource, type: string, listener: unknown) {
    listen.call(this, type, (event: Event) => {
      performance.mark(type);
      (listener as (event: Event) => void)(event);
    });
  };
  addEventListener("pointermove", () => performance.mark("move"), { capture: true });
  const look = () => {
    performance.mark("start");
    if (noted.cellsMs === 0 && document.querySelector("[data-testid=host-cell][data-look]") !== null) {
      noted.cellsMs = performance.now();
    }
    if (document.querySelector("canvas[data-painted]") === null) requestAnimationFrame(look);
    else {
      // The next frame shows the picture on the screen.
      requestAnimationFrame(() => {
        const asked = performance.getEntriesByType("resource").find(({ name }) => name.includes("/api/v1/chart"));
        noted.carpetMs = performance.now() - (asked?.startTime ?? 0);
      });
    }
  };
  requestAnimationFrame(look);
}

async function visit(): Promise<Noted> {
  await page.goto("about:blank");
  await page.goto(address);
  const read = () => page.evaluate(() => (window as unknown as { noted: Noted }).noted);
  await eventually("the carpet", async () => expect((await read()).carpetMs).toBeGreaterThan(0));
  await page.locator("[data-testid=strip] svg.strip").last().waitFor({ timeout: MINUTE_MS });
  return read();
}

/** As Chromium writes them: times in us, tdur is CPU time. */
interface TraceEvent {
  readonly name: string;
  readonly cat: string;
  readonly pid: number;
  readonly tid: number;
  readonly ts: number;
  readonly dur?: number;
  readonly tdur?: number;
}

/** @returns tasks of the page, ms of CPU, the longest first @param mark only those in which it was set */
async function tasksOf(mark: string, act: () => Promise<unknown>): Promise<number[]> {
  await browser.startTracing(page, { categories: ["disabled-by-default-devtools.timeline", MARKS] });
  await act();
  const trace = await browser.stopTracing();
  const { traceEvents } = JSON.parse(trace.toString()) as { traceEvents: TraceEvent[] };
  const marks = traceEvents.filter(({ name, cat }) => cat === MARKS && name === mark);
  // The browser has internal pages, too.
  const own = marks.at(-1);
  const ours = traceEvents.filter(({ name, pid, tid }) => name === "RunTask" && pid === own?.pid && tid === own.tid);
  const tasks = mark === START ? ours : ours.filter((task) => marks.some((one) => isWithin(one, task)));
  return tasks.map(({ tdur = 0 }) => tdur / 1_000).sort((a, b) => b - a);
}

const isWithin = ({ ts }: TraceEvent, task: TraceEvent) => ts >= task.ts && ts <= task.ts + (task.dur ?? 0);

test("the first view", { timeout: 10 * MINUTE_MS }, async () => {
  tell("visit", "hosts shown", "carpet", "longest tasks");
  for (let i = 1; i <= VISITS; i++) {
    const noted = await visit();
    // A separate visit, because tracing slows it down.
    const tasks = await tasksOf(START, visit);
    tell(i, ms(noted.cellsMs), ms(noted.carpetMs), tasks.slice(0, 5).map(ms).join(", "));
  }
  tell("budget", ms(1_000), ms(500), ms(50));
});

test("an open page", { timeout: 10 * MINUTE_MS }, async () => {
  await visit();
  const ticks = await tasksOf(TICK, () => setTimeout(MINUTE_MS));
  tell("a tick", `${ticks.map(ms).join(", ")}, budget 8 ms`);
  const { x, y, width } = (await page.locator("[data-testid=carpet]").boundingBox()) ?? expect.fail();
  const moves = await tasksOf(MOVE, async () => {
    await page.mouse.move(x + 10, y + 20);
    await page.mouse.move(x + width - 10, y + 200, { steps: 60 });
  });
  tell("a movement of the cursor", `${ms(moves[moves.length >> 1])} mostly, ${ms(moves[0])} at most`);
});

/** Name, address, and what shows that the page is complete. */
const SLOW_S = Math.round(thisMorningMs(systemClock.nowMs()) / 1_000);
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
const LOOKS = [
  { viewport: { width: 1_440, height: 900 }, colorScheme: "dark" },
  { viewport: { width: 390, height: 844 }, colorScheme: "light" },
] as const;

/** @returns a function that tells how many bytes the page has received, as they were sent */
async function trafficOf(watched: Page): Promise<() => number> {
  const session = await watched.context().newCDPSession(watched);
  const bytes = new Map<string, number>();
  session.on("Network.dataReceived", ({ requestId, encodedDataLength }) => {
    bytes.set(requestId, (bytes.get(requestId) ?? 0) + encodedDataLength);
  });
  session.on("Network.loadingFinished", ({ requestId, encodedDataLength }) => bytes.set(requestId, encodedDataLength));
  await session.send("Network.enable");
  return () => [...bytes.values()].reduce((sum, one) => sum + one, 0);
}

async function largestJob(): Promise<string> {
  const { jobs } = (await (await fetch(`${address}api/v1/jobs?from=-1m`)).json()) as JobsAnswer;
  return `job/${jobs.toSorted((a, b) => b.hosts.length - a.hosts.length)[0]?.run}`;
}

test.each(PAGES)("every page: %s", { timeout: 5 * MINUTE_MS }, async (name, path, ready) => {
  await page.goto("about:blank");
  for (const look of LOOKS) {
    const opened = await browser.newPage({ ...look, locale: "en-GB" });
    const errors: Error[] = [];
    opened.on("pageerror", (error) => errors.push(error));
    const received = await trafficOf(opened);
    await opened.goto(address + (path === "JOB" ? await largestJob() : path));
    await opened.locator(ready).first().waitFor({ state: "attached", timeout: MINUTE_MS });
    tell(`${name}, ${look.viewport.width} px`, ms(await opened.evaluate(() => performance.now())), kb(received()));
    await expect.poll(() => isBusy(opened), { timeout: MINUTE_MS }).toBe(false);
    const pictures = process.env["PICTURES"];
    if (pictures)
      await opened.screenshot({ path: join(pictures, `${name}-${look.viewport.width}.png`), fullPage: true });
    const overflowPx = await opened.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    await opened.close();
    expect({ errors, overflowPx }).toEqual({ errors: [], overflowPx: 0 });
  }
});

test("traffic of an open jobs page", { timeout: 5 * MINUTE_MS }, async () => {
  await page.goto("about:blank");
  const opened = await browser.newPage(LOOKS[0]);
  const received = await trafficOf(opened);
  await opened.goto(`${address}jobs`);
  await opened.getByTestId("job-block").first().waitFor({ timeout: MINUTE_MS });
  await setTimeout(10_000);
  const before = received();
  await setTimeout(2 * MINUTE_MS);
  tell("an open jobs page", `${kb((received() - before) / 4)} in 30 s`);
  await opened.close();
});

const kb = (bytes: number) => `${Math.round(bytes / 1_000)} kB`;
const ms = (value = Number.NaN) => `${value < 100 ? value.toFixed(1) : Math.round(value)} ms`;

function tell(what: string | number, ...cells: string[]): void {
  process.stdout.write(`${String(what).padEnd(26)}${cells.map((cell) => cell.padEnd(14)).join("")}\n`);
}
