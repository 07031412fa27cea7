/** Checks what pages and commands show for a site whose only source is a gmetad that is queried for summaries. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findElements, parseTree } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { launchBrowser } from "../support/rig/browser.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { startGmond, writeGmondConfig } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { RunningProcess } from "../support/rig/process.js";
import { sendRequestIn } from "../support/rig/request.js";

const SCREENSHOTS = resolve(import.meta.dirname, "../../test-results/screenshots");

describeWithPeers(
  "a gmetad that is queried only for summaries",
  ["gmond", "gmetad", "ip", "chromium-headless-shell"],
  () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-summaries-"));
    const state = join(folder, "state");
    const running: RunningProcess[] = [];
    let rig: Rig;
    let gmetad: RunningProcess;
    let browser: Browser;
    let page: Page;

    const locateSummaryRow = () => page.locator("[data-testid=summary]", { hasText: "Saransk" });
    const runCli = async (...args: string[]) => {
      const run = await runGrate([...args, "--state", state], { namespace: rig.bridge });
      expect([run.code, run.stderr]).toEqual([0, ""]);
      return run.stdout;
    };

    beforeAll(async () => {
      mkdirSync(SCREENSHOTS, { recursive: true });
      rig = makeRig(2);
      const [host, above] = rig.hosts as [Rig["hosts"][number], Rig["hosts"][number]];
      running.push(startGmond(host.namespace, writeGmondConfig(folder, "alpha")));
      gmetad = startGmetad(above.namespace, folder, { grid: "Saransk", sources: { alpha: `${host.address}:8649` } });
      running.push(gmetad);
      await eventually("gmetad has the CPUs", async () => {
        const [grid] = parseTree(await sendRequestIn(rig.bridge, above.address, 8652, "/?filter=summary")).children;
        expect([...findElements(grid ?? { name: "", attributes: {}, children: [] }, "METRICS")].length).toBeGreaterThan(
          20,
        );
      });
      const file = writeConfig(
        folder,
        `sources: [{ name: far, type: ganglia-xml, address: "${above.address}:8652", every: 1s, take: summary }]\n`,
      );
      running.push(startGrate(["start", "-c", file, "--state", state], { namespace: rig.bridge }));
      browser = await launchBrowser(rig.bridge, folder);
      page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      await eventually("the viewer responds", () => page.goto("http://127.0.0.1:8660/"));
    });

    afterAll(async () => {
      await browser?.close();
      for (const process of running.reverse()) await process.stop();
      rig?.remove();
      rmSync(folder, { recursive: true, force: true });
    });

    test("the page shows the grid as a single row with gmetad's totals and no hosts", async () => {
      await locateSummaryRow().waitFor();
      const summaries = parseTree(
        await sendRequestIn(rig.bridge, rig.hosts[1]?.address ?? "", 8652, "/?filter=summary"),
      ).children[0];
      const cpus = summaries?.children.find(({ attributes }) => attributes.NAME === "cpu_num")?.attributes.SUM;
      const text = await locateSummaryRow().textContent();
      expect(text).toContain("1 of 1 host up");
      expect(text).toContain("only a summary is available, from far");
      expect(text).toContain(`of ${cpus} cores`);
      const link = locateSummaryRow().locator("a");
      expect(await link.getAttribute("href")).toBe("http://saransk.example.org/ganglia/");
      expect(await page.locator("[data-testid=host-cell]").count()).toBe(0);
      await page.screenshot({ path: join(SCREENSHOTS, "summaries-only-wide.png") });
    });

    test("lets the user select a different metric", async () => {
      await page.goto("http://127.0.0.1:8660/?metric=cpu_idle");
      await expect.poll(() => locateSummaryRow().textContent()).toMatch(/average cpu_idle: [\d.]+\s%/);
    });

    test("grate hosts and grate status list the grid", async () => {
      expect(await runCli("hosts")).toMatch(/^Saransk \(grid, summaries only\): 1 of 1 hosts up, \d+ CPUs, load /);
      expect(JSON.parse(await runCli("hosts", "--json"))).toMatchObject({
        hosts: [],
        summaries: [{ kind: "grid", name: "Saransk", source: "far", state: "up", hostsUp: 1, hostsDown: 0 }],
      });
      expect(await runCli("status")).toMatch(
        /\nSUMMARIES ONLY +KIND +UP +DOWN.*\nSaransk +grid +1 +0 +\d+ +\d+s +far\n/,
      );
    });

    test("when gmetad dies, the grid's row turns silent and its totals are cleared without a page reload", async () => {
      await gmetad.stop("SIGKILL");
      await expect.poll(() => locateSummaryRow().textContent()).toContain("Silent: far last reported it");
      expect(await locateSummaryRow().textContent()).toMatch(/^Saransk0 of 1 host up/);
      expect(await runCli("hosts")).toMatch(/^Saransk \(grid, summaries only\): 0 of 1 hosts up, silent for \d+s\n/);
    });
  },
);
