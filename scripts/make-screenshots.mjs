/**
 * Takes the screenshots for docs/tour.md from a running demo. Run it with `npm run build && node
 * scripts/make-screenshots.mjs`. It requires Debian's Chromium; set CHROMIUM to use a different binary.
 */
import { spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";

const OUTPUT_DIR = join(import.meta.dirname, "../docs/images");
const GRATE = join(import.meta.dirname, "../dist/cli/grate.js");

const DESKTOP = { width: 1_440, height: 900 };
const PHONE = { width: 390, height: 844 };

/**
 * For each screenshot: the file name, the path, the selector to wait for, and options for the viewport and what to
 * click first.
 */
const SCREENSHOTS = [
  ["cluster", "/", "[data-kind=cpu] svg.strip", { scheme: "dark", height: 1_530 }],
  ["why", "/?SLOW_HOUR&why=1", "[data-testid=why-hosts] canvas[data-painted]", { scheme: "light", height: 1_100 }],
  ["host", "/host/khab/cn116", "[data-kind=cpu] svg.strip", { scheme: "light", height: 1_180 }],
  ["jobs", "/jobs", "[data-testid=job-block]", { scheme: "light", height: 1_180 }],
  ["job", "/host/khab/cn116?range=1h", "[data-testid=outlier]", { scheme: "dark", height: 1_150, click: ".host-job" }],
  ["alerts", "/alerts", "svg.strip", { scheme: "dark" }],
  ["compare", "/compare?cluster=khab&hosts=cn[113-118]&metric=cpu_temp&range=6h", "svg.strip", { scheme: "light" }],
  ["explore", '/explore?query=avg by (rack) (cpu_temp{rack!=""})', "svg.strip", { scheme: "light" }],
  ["phone", "/", "[data-kind=cpu] svg.strip", { scheme: "dark", isPhone: true }],
];
/** How long to wait for the remaining charts, which load after the first one. */
const SETTLE_MS = 2_500;

/** Starts the demo, and resolves with its process and the URL of its pages. */
function startDemo() {
  const demo = spawn(process.execPath, [GRATE, "demo", "--listen", "127.0.0.1:0"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  return new Promise((resolve, reject) => {
    createInterface({ input: demo.stdout }).on("line", (line) => {
      if (line.startsWith("http")) resolve({ demo, base: line.trim().replace(/\/$/, "") });
    });
    demo.once("exit", (code) => reject(new Error(`the demo exited with code ${code}`)));
  });
}

mkdirSync(OUTPUT_DIR, { recursive: true });
const { demo, base } = await startDemo();
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: ["--no-sandbox"],
});
try {
  const [slow] = (await (await fetch(`${base}/api/v1/jobs?from=-24h&find=blast-db`)).json()).jobs;
  const slowHour = `from=${Math.floor(slow.startMs / 1_000)}&to=${Math.floor(slow.endMs / 1_000)}`;
  for (const [name, path, ready, { scheme, height, click, isPhone = false }] of SCREENSHOTS) {
    const viewport = isPhone ? PHONE : { ...DESKTOP, ...(height && { height }) };
    const options = { viewport, isMobile: isPhone, hasTouch: isPhone, deviceScaleFactor: isPhone ? 2 : 1 };
    const page = await browser.newPage({ ...options, colorScheme: scheme, locale: "en-GB", timezoneId: "UTC" });
    await page.goto(base + path.replace("SLOW_HOUR", slowHour));
    if (click !== undefined) await page.locator(click).first().click();
    await page.locator(ready).first().waitFor();
    await page.waitForTimeout(SETTLE_MS);
    await page.screenshot({ path: join(OUTPUT_DIR, `${name}.png`) });
    await page.close();
    process.stdout.write(`docs/images/${name}.png\n`);
  }
} finally {
  await browser.close();
  demo.kill("SIGTERM");
}
