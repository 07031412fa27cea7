/** The pages in a real Chromium, with an emulated collector, for all browser tests. */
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
import { zoneWhereItIsAfternoon } from "../../support/afternoon.js";
import { type EmulatedCluster, EmulatedCollector, FRAME_EVERY_MS } from "../../support/emulated-collector.js";
import { patient } from "../../support/rig/browser.js";
import { FakeControl } from "./fake-control.js";

const CHROMIUM = "/usr/bin/chromium-headless-shell";

/** Use it instead of `describe`: it skips the tests if there is no Chromium. */
export const describeInChromium: ReturnType<typeof describe.runIf> = describe.runIf(existsSync(CHROMIUM));

/** Names that do harm unless they are treated as text. */
export const HOSTILE_NAMES = ['"><img src=x onerror=document.title="hacked">', "a/b?c=%41#d", "<b>bold</b>", "ünï 😀"];

export const DESKTOP = { width: 1_440, height: 900 };
export const PHONE = { width: 390, height: 844 };

/** `npm run torture -- late-answers` sets it, to find tests that pass only if the collector is faster than they are. */
const DELAY_MS = Number(process.env["ANSWER_DELAY_MS"] ?? 0);

function delayed<T extends object>(client: T): T {
  if (DELAY_MS === 0) return client;
  const late = (answer: unknown) =>
    answer instanceof Promise ? answer.finally(() => sleep(systemClock, DELAY_MS)) : answer;
  return new Proxy(client, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      return typeof member === "function" ? (...args: unknown[]) => late(member.apply(target, args)) : member;
    },
  });
}

/** Start it with openPages. */
export class BrowserPages {
  page!: Page;
  browser!: Browser;
  collector!: EmulatedCollector;
  /** Without a scheduler, unless a test adds one. */
  readonly control = new FakeControl();
  /** Links to other systems, as in the configuration. */
  links: LinkTemplates = {};
  /** "http://127.0.0.1:12345", without a slash at the end. */
  base = "";
  /** Errors, violations of the security policy, and requests to other servers. A test that provokes some empties the list. */
  readonly faults: string[] = [];
  readonly #expected: RegExp[] = [];
  readonly #publicDir = mkdtempSync(join(tmpdir(), "grate-pages-"));
  #viewer: Viewer | undefined;
  /** How far the emulated time is ahead. */
  #skippedMs = 0;

  /** @param prepare called when there is a collector, before it gets any requests */
  async start(clusters: readonly EmulatedCluster[], prepare: (pages: BrowserPages) => void): Promise<void> {
    this.#publish(await builtPages());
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

  /** Replaces the viewer by a new one at the same address. @param update a word to add to the names of its files */
  async restart(update = ""): Promise<void> {
    await this.#viewer?.stop();
    if (update !== "") this.#publish(renamed(await builtPages(), update));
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
      client: delayed(this.collector),
      control: delayed(this.control),
      links: this.links,
      infra: ["nfs*"],
    });
    await viewer.start();
    return viewer;
  }

  /** The collector's clock, epoch ms. */
  nowMs(): number {
    return systemClock.nowMs() + this.#skippedMs;
  }

  /** Moves the collector's clock forward by fifteen seconds. */
  nextFrame(): void {
    this.#skippedMs += FRAME_EVERY_MS;
    this.collector.frame();
  }

  /** In a context of its own; its faults are recorded too. */
  async newPage(options: Parameters<Browser["newPage"]>[0] = {}): Promise<Page> {
    const page = await this.browser.newPage({
      viewport: DESKTOP,
      reducedMotion: "reduce",
      locale: "en-GB",
      timezoneId: zoneWhereItIsAfternoon(systemClock.nowMs()),
      ...options,
    });
    page.on("pageerror", (error) => this.faults.push(`error: ${error.message}`));
    page.on("console", (message) => {
      if (message.type() === "error" || message.type() === "warning")
        this.faults.push(`console: ${message.text()} ${message.location().url}`);
    });
    page.on("request", (request) => {
      const url = request.url();
      if (!url.startsWith(this.base) && !/^(data|blob):/.test(url)) this.faults.push(`asks ${url}`);
    });
    return page;
  }

  /**
   * Such faults are no failure for the rest of the file: the browser may report one only after the test that caused it.
   * @param fault "status of 404"
   */
  expectFaults(fault: RegExp): void {
    this.#expected.push(fault);
  }

  /** Those since the last call. */
  unexpectedFaults(): string[] {
    return this.faults.splice(0).filter((fault) => !this.#expected.some((expected) => expected.test(fault)));
  }

  /** @param path "/alerts?range=6h" */
  async goto(path: string): Promise<void> {
    await this.page.goto(this.base + path);
  }

  /** @returns how many pixels the page is wider than its window */
  overflowPx(): Promise<number> {
    return this.page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  }
}

/** `npm test` starts one for all files; closing it only closes what was opened here. */
export async function openBrowser(): Promise<Browser> {
  const endpoint = process.env["GRATE_BROWSER"];
  if (endpoint !== undefined) return patient(await chromium.connect(endpoint));
  return patient(await chromium.launch({ executablePath: CHROMIUM, args: CHROMIUM_FLAGS }));
}

/**
 * Call it at the top of a `describe`: it starts everything before its tests and stops it after them. Each test fails if there
 * are faults.
 * @param prepare sets up the cluster; called when there is a collector, but no page yet
 */
export function openPages(
  clusters: readonly EmulatedCluster[],
  prepare: (pages: BrowserPages) => void = () => {},
): BrowserPages {
  const pages = new BrowserPages();
  beforeAll(async () => {
    await pages.start(clusters, prepare);
  });
  // Hosts are down 80 s after their last frame, which earlier tests on a slow machine may have taken.
  beforeEach(() => pages.collector.frame());
  afterEach(() => {
    expect(pages.unexpectedFaults()).toEqual([]);
  });
  afterAll(() => pages.stop());
  return pages;
}

type Files = ReadonlyMap<string, Buffer>;
/** Test files of one worker share it. */
let built: Promise<Files> | undefined;

function builtPages(): Promise<Files> {
  built ??= buildPages();
  return built;
}

/** Like a build of another version: assets have other names, also where they refer to each other. */
function renamed(files: Files, word: string): Files {
  const rename = (text: string) => text.replace(/([\w-]+-[\w-]{8})\.(js|css)\b/g, `$1-${word}.$2`);
  const plain = [...files].filter(([name]) => !/\.(gz|br)$/.test(name));
  return new Map(plain.map(([name, content]) => [rename(name), Buffer.from(rename(content.toString()))]));
}

async function buildPages(): Promise<Files> {
  // `npm test` has already built them.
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
