/** Tests that `npm start` shows the machine's own metrics in the browser when Ganglia is not installed. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithPeers } from "../support/peer-test.js";
import { launchBrowser } from "../support/rig/browser.js";
import { eventually } from "../support/rig/eventually.js";
import { parseGangliaHosts } from "../support/rig/ganglia-document.js";
import { makeEmptyNamespace } from "../support/rig/namespaces.js";
import { type RunningProcess, runProcess, startProcess } from "../support/rig/process.js";
import { sendRequestIn, stopRequester } from "../support/rig/request.js";

const ROOT = resolve(import.meta.dirname, "../..");

describeWithPeers("npm start on a bare machine", ["ip", "chromium-headless-shell"], () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-alone-"));
  const screenshots = join(ROOT, "test-results/screenshots");
  const env = { XDG_STATE_HOME: folder, STATE_DIRECTORY: "" };
  let machine: ReturnType<typeof makeEmptyNamespace>;
  let grate: RunningProcess;
  let browser: Browser;

  beforeAll(async () => {
    mkdirSync(screenshots, { recursive: true });
    machine = makeEmptyNamespace();
    grate = startProcess("npm", ["start", "--silent"], { namespace: machine.namespace, env, cwd: ROOT });
    browser = await launchBrowser(machine.namespace, folder);
  });

  afterAll(async () => {
    await browser?.close();
    await grate?.stop();
    machine?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test("prints the viewer URL", async () => {
    await eventually("the address on stdout", () => expect(grate.stdout()).toContain("http://127.0.0.1:8660"));
  });

  test("the browser shows this machine and its load", async () => {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.goto("http://127.0.0.1:8660/");
    const reading = page.locator("[data-testid=machine-page] [data-testid=reading]", { hasText: /\d/ });
    await reading.first().waitFor();
    expect(await page.locator("[data-testid=machine-state]").count()).toBe(1);
    await page.screenshot({ path: join(screenshots, "standalone-wide.png") });
    await page.close();
  });

  test("serves the machine's own metrics under gmond's metric names", async () => {
    const hosts = parseGangliaHosts(await sendRequestIn(machine.namespace, "127.0.0.1", 8661));
    const [host] = [...hosts.values()];
    const cpus = (await runProcess("nproc", ["--all"])).stdout.trim();
    expect(host?.metrics.get("cpu_num")).toMatchObject({ VAL: cpus, TYPE: "uint16", UNITS: "CPUs" });
    for (const name of ["load_one", "mem_total", "mem_free", "disk_total", "proc_total", "boottime"]) {
      expect(host?.metrics.has(name), name).toBe(true);
    }
  });

  test("SIGTERM stops the collector and the viewer", async () => {
    const listPids = async () => (await runProcess("ip", ["netns", "pids", machine.namespace])).stdout;
    await browser.close();
    await stopRequester(machine.namespace);
    await grate.stop("SIGTERM");
    await eventually("no process of ours is left", async () => expect(await listPids()).toBe(""));
  });

  test("prints a sign-in link when run in a terminal", async () => {
    const args = ["--quiet", "--command", "npm start --silent", "/dev/null"];
    grate = startProcess("script", args, { namespace: machine.namespace, env, cwd: ROOT });
    await eventually("the link", () => expect(grate.stdout()).toMatch(/http:\/\/127\.0\.0\.1:8660\/sign-in#\S{43}/));
    expect(grate.stdout()).toContain("No local gmond is running, so Grate is monitoring only this machine.");
  });
});
