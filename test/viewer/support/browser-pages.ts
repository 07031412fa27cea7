/** Runs the pages in a real Chromium with an emulated collector. Shared by all browser tests. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { type Browser, chromium, type Page } from "playwright-core";
import { build } from "vite";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect } from "vitest";
import { sleep, systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import type { LinkTemplates } from "../../../core/model/alerts/links.js";
import { viewerSchema } from "../../../viewer/config.js";
import { Viewer } from "../../../viewer/viewer.js";
import { CHROMIUM_FLAGS } from "../../setup/peers.mjs";
import { findAfternoonZone } from "../../support/afternoon.js";
import { type EmulatedCluster, EmulatedCollector, FRAME_EVERY_MS } from "../../support/emulated-collector.js";
import { withLongTimeout } from "../../support/rig/browser.js";
import { FakeControl } from "./fake-control.js";

const CHROMIUM = "/usr/bin/chromium-headless-shell";

/** A replacement for `describe` that skips the tests if Chromium is not installed. */
export const describeInChromium: ReturnType<typeof describe.runIf> = describe.runIf(existsSync(CHROMIUM));

/** Names that are dangerous unless they are treated as text. */
export const HOSTILE_NAMES = ['"><img src=x onerror=document.title="hacked">', "a/b?c=%41#d", "<b>bold</b>", "ünï 😀"];

export const DESKTOP = { width: 1_440, height: 900 };
export const PHONE = { width: 390, height: 844 };

/**
 * Artificial response delay. Set by `npm run torture -- late-responses` to find tests that pass only if the collector
 * responds quickly.
 */
const DELAY_MS = Number(process.env["RESPONSE_DELAY_MS"] ?? 0);

function withDelay<T extends object>(client: T): T {
  if (DELAY_MS === 0) return client;
  const callLater = (result: unknown) =>
    result instanceof Promise ? result.finally(() => sleep(systemClock, DELAY_MS)) : result;
  return new Proxy(client, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      return typeof member === "function" ? (...args: unknown[]) => callLater(member.apply(target, args)) : member;
    },
  });
}

/** A viewer, an emulated collector and a browser page for a test suite. Start it with `openPages`. */
export class BrowserPages {
  page!: Page;
  browser!: Browser;
  collector!: EmulatedCollector;
  /** The control port, which has no scheduler unless a test adds one. */
  readonly control = new FakeControl();
  /** Links to other systems, as in the configuration. */
  links: LinkTemplates = {};
  /** The viewer's base URL without a trailing slash, such as "http://127.0.0.1:12345". */
  base = "";
  /**
   * Errors, security policy violations, and requests to other servers. A test that deliberately causes such a problem
   * must clear this list.
   */
  readonly problems: string[] = [];
  readonly #expected: RegExp[] = [];
  readonly #publicDir = mkdtempSync(join(tmpdir(), "grate-pages-"));
  #viewer: Viewer | undefined;
  /** How far the emulated time is ahead of real time. */
  #skippedMs = 0;

  /**
   * Starts the collector, the viewer and the browser.
   * @param prepare called once the collector exists, before it gets any requests
   */
  async start(clusters: readonly EmulatedCluster[], prepare: (pages: BrowserPages) => void): Promise<void> {
    this.#publish(await getBuiltPages());
    this.collector = new EmulatedCollector({ ...systemClock, nowMs: () => this.nowMs() }, clusters);
    prepare(this);
    this.#viewer = await this.#serve(0);
    this.base = `http://127.0.0.1:${this.#viewer.address.port}`;
    this.browser = await openBrowser();
    this.page = await this.newPage();
  }

  async stop(): Promise<void> {
    await this.browser?.close();
    this.collector?.stop();
    await this.#viewer?.stop();
    rmSync(this.#publicDir, { recursive: true, force: true });
  }

  /**
   * Replaces the viewer with a new one at the same address.
   * @param update a suffix for the asset file names, to simulate a new build
   */
  async restart(update = ""): Promise<void> {
    await this.#viewer?.stop();
    if (update !== "") this.#publish(renameAssets(await getBuiltPages(), update));
    this.#viewer = await this.#serve(Number(new URL(this.base).port));
  }

  #publish(files: Files): void {
    rmSync(this.#publicDir, { recursive: true });
    for (const [name, content] of files) {
      const path = join(this.#publicDir, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
  }

  async #serve(port: number): Promise<Viewer> {
    const viewer = new Viewer(viewerSchema.parse({ listen: `127.0.0.1:${port}` }), {
      clock: systemClock,
      logger: silentLogger,
      publicDir: this.#publicDir,
      client: withDelay(this.collector),
      control: withDelay(this.control),
      links: this.links,
      infra: ["nfs*"],
    });
    await viewer.start();
    return viewer;
  }

  /** Returns the collector's time as Unix time in milliseconds. */
  nowMs(): number {
    return systemClock.nowMs() + this.#skippedMs;
  }

  /** Moves the collector's clock forward by fifteen seconds. */
  nextFrame(): void {
    this.#skippedMs += FRAME_EVERY_MS;
    this.collector.frame();
  }

  /** Opens a page in a new browser context. Problems on that page are also recorded in `problems`. */
  async newPage(options: Parameters<Browser["newPage"]>[0] = {}): Promise<Page> {
    const page = await this.browser.newPage({
      viewport: DESKTOP,
      reducedMotion: "reduce",
      locale: "en-GB",
      timezoneId: findAfternoonZone(systemClock.nowMs()),
      ...options,
    });
    page.on("pageerror", (error) => this.problems.push(`error: ${error.message}`));
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning")
        this.problems.push(`console: ${message.text()} ${message.location().url}`);
    });
    page.on("request", (request) => {
      const url = request.url();
      if (!url.startsWith(this.base) && !/^(data|blob):/.test(url)) this.problems.push(`request to ${url}`);
    });
    return page;
  }

  /**
   * Ignores matching problems for the rest of the test file. The browser may report a problem after the test that
   * caused it has ended.
   * @param problem a pattern such as /status of 404/
   */
  expectProblems(problem: RegExp): void {
    this.#expected.push(problem);
  }

  /** Returns the unexpected problems recorded since the last call. */
  takeUnexpectedProblems(): string[] {
    return this.problems.splice(0).filter((problem) => !this.#expected.some((expected) => expected.test(problem)));
  }

  /** Navigates to a path such as "/alerts?range=6h". */
  async goto(path: string): Promise<void> {
    await this.page.goto(this.base + path);
  }

  /** Returns how many pixels wider the page is than its window. */
  measureOverflowPx(): Promise<number> {
    return this.page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  }
}

/**
 * Opens a browser. Under `npm test`, all test files share one browser, and closing the returned handle closes only the
 * pages opened through that handle.
 */
export async function openBrowser(): Promise<Browser> {
  const endpoint = process.env["GRATE_BROWSER"];
  if (endpoint !== undefined) return withLongTimeout(await chromium.connect(endpoint));
  return withLongTimeout(await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS }));
}

/**
 * Starts the collector, viewer and browser before a suite's tests, and stops them afterwards. Call this at the top of a
 * `describe`. A test fails if the page reports any problems.
 * @param prepare sets up the cluster; called after the collector is created and before the page is opened
 */
export function openPages(
  clusters: readonly EmulatedCluster[],
  prepare: (pages: BrowserPages) => void = () => {},
): BrowserPages {
  const pages = new BrowserPages();
  beforeAll(async () => {
    await pages.start(clusters, prepare);
  });
  // Send a frame before each test. Hosts are marked down 80 s after their last frame, and earlier tests may take that
  // long on a slow machine.
  beforeEach(() => pages.collector.frame());
  afterEach(() => {
    expect(pages.takeUnexpectedProblems()).toEqual([]);
  });
  afterAll(() => pages.stop());
  return pages;
}

type Files = ReadonlyMap<string, Buffer>;
/** The built pages, shared by all test files in a worker. */
let builtPages: Promise<Files> | undefined;

function getBuiltPages(): Promise<Files> {
  builtPages ??= buildPages();
  return builtPages;
}

/** Simulates a different build by renaming the assets and updating their references to each other. */
function renameAssets(files: Files, suffix: string): Files {
  const rename = (text: string) => text.replace(/([\w-]+-[\w-]{8})\.(js|css)\b/g, `$1-${suffix}.$2`);
  const plain = [...files].filter(([name]) => !/\.(gz|br)$/.test(name));
  return new Map(plain.map(([name, content]) => [rename(name), Buffer.from(rename(content.toString()))]));
}

async function buildPages(): Promise<Files> {
  // Reuse the pages that `npm test` has already built.
  const builtDir = process.env["GRATE_PAGES"];
  if (builtDir !== undefined) return readFiles(builtDir);
  const outDir = mkdtempSync(join(tmpdir(), "grate-build-"));
  try {
    const configFile = join(import.meta.dirname, "../../../scripts/vite.pages.config.ts");
    await build({ configFile, logLevel: "error", build: { outDir, emptyOutDir: true } });
    return readFiles(outDir);
  } finally {
    rmSync(outDir, { recursive: true, force: true });
  }
}

function readFiles(directory: string): Files {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return new Map(paths.map((path) => [relative(directory, path), readFileSync(path)]));
}
