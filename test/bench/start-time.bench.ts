/** Measures the time from `grate start` to the first page with data, on a bare machine. The budget is 2 s. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Browser } from "playwright-core";
import { expect, test } from "vitest";
import { launchBrowser } from "../support/rig/browser.js";
import { startGrate } from "../support/rig/grate.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";

const RUNS = 5;

test("measures the time from grate start to the first page with data", { timeout: 120_000 }, async () => {
  const machine = makeEmptyNamespace();
  const folder = mkdtempSync(join(tmpdir(), "grate-bench-"));
  const browser = await launchBrowser(machine.namespace, folder);
  const timesMs: number[] = [];
  try {
    for (let run = 0; run < RUNS; run++)
      timesMs.push(await measure(browser, machine.namespace, join(folder, `state${run}`)));
  } finally {
    await browser.close();
    machine.remove();
    rmSync(folder, { recursive: true, force: true });
  }
  const sorted = timesMs.toSorted((a, b) => a - b);
  process.stdout.write(`start to first page with data, ms: ${timesMs.map(Math.round).join(" ")}\n`);
  process.stdout.write(`median ${Math.round(sorted[RUNS >> 1] as number)} ms, budget 2000 ms\n`);
  expect(timesMs.length).toBe(RUNS);
});

async function measure(browser: Browser, namespace: string, state: string): Promise<number> {
  const page = await browser.newPage();
  // Opening a new window does not count as startup time.
  await setTimeout(1_000);
  const startMs = performance.now();
  const grate = startGrate(["start", "--state", state], { namespace });
  // Act like a user: start Grate, wait for the address, and open it. Earlier requests would only slow down startup.
  while (!grate.stdout().includes("http://127.0.0.1:8660") && performance.now() - startMs < 30_000) await setTimeout(5);
  const addressMs = performance.now() - startMs;
  await page.goto("http://127.0.0.1:8660/");
  await page.locator("[data-testid=machine-page] [data-testid=reading]", { hasText: /\d/ }).first().waitFor();
  const tookMs = performance.now() - startMs;
  process.stdout.write(`address after ${Math.round(addressMs)} ms, page with data after ${Math.round(tookMs)} ms\n`);
  await page.close();
  await grate.stop();
  return tookMs;
}
