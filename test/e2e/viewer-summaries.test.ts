/** What pages and commands show for a site whose only source is a gmetad that is queried for summaries. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { elements, tree } from "../support/ganglia-tree.js";
import { describeWithPeers } from "../support/peer-test.js";
import { launchBrowser } from "../support/rig/browser.js";
import { eventually } from "../support/rig/eventually.js";
import { startGmetad } from "../support/rig/gmetad.js";
import { gmondConfig, startGmond } from "../support/rig/gmond.js";
import { runGrate, startGrate, writeConfig } from "../support/rig/grate.js";
import { makeRig, type Rig } from "../support/rig/namespaces.js";
import type { Running } from "../support/rig/process.js";
import { ask } from "../support/rig/request.js";

const SCREENSHOTS = resolve(import.meta.dirname, "../../test-results/screenshots");

describeWithPeers(
  "a gmetad from which only summaries are taken",
  ["gmond", "gmetad", "ip", "chromium-headless-shell"],
  () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-summaries-"));
    const state = join(folder, "state");
    const running: Running[] = [];
    let rig: Rig;
    let gmetad: Running;
    let browser: Browser;
    let page: Page;

    const line = () => page.locator("[data-testid=summary]", { hasText: "Saransk" });
    const command = async (...args: string[]) => {
      const run = await runGrate([...args, "--state", state], { namespace: rig.bridge });
      expect([run.code, run.stderr]).toEqual([0, ""]);
      return run.stdout;
    };

    beforeAll(async () => {
      mkdirSync(SCREENSHOTS, { recursive: true });
      rig = makeRig(2);
      const [host, above] = rig.hosts as [Rig["hosts"][number], Rig["hosts"][number]];
      running.push(startGmond(host.namespace, gmondConfig(folder, "alpha")));
      gmetad = startGmetad(above.namespace, folder, { grid: "Saransk", sources: { alpha: `${host.address}:8649` } });
      running.push(gmetad);
      await eventually("gmetad has the CPUs", async () => {
        const [grid] = tree(await ask(rig.bridge, above.address, 8652, "/?filter=summary")).children;
        expect([...elements(grid ?? { name: "", attributes: {}, children: [] }, "METRICS")].length).toBeGreaterThan(20);
      });
      const file = writeConfig(
        folder,
        `sources: [{ name: far, type: ganglia-xml, address: "${above.address}:8652", every: 1s, take: summary }]\n`,
      );
      running.push(startGrate(["start", "-c", file, "--state", state], { namespace: rig.bridge }));
      browser = await launchBrowser(rig.bridge, folder);
      page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      await eventually("the viewer answers", () => page.goto("http://127.0.0.1:8660/"));
    });

    afterAll(async () => {
      await browser?.close();
      for (const process of running.reverse()) await process.end();
      rig?.remove();
      rmSync(folder, { recursive: true, force: true });
    });

    test("the page shows the grid as a line with gmetad's numbers, and no host", async () => {
      await line().waitFor();
      const summaries = tree(await ask(rig.bridge, rig.hosts[1]?.address ?? "", 8652, "/?filter=summary")).children[0];
      const cpus = summaries?.children.find(({ attributes }) => attributes.NAME === "cpu_num")?.attributes.SUM;
      const text = await line().textContent();
      expect(text).toContain("1 of 1 host up");
      expect(text).toContain("only its summary is known, from far");
      expect(text).toContain(`of ${cpus} cores`);
      const link = line().locator("a");
      expect(await link.getAttribute("href")).toBe("http://saransk.example.org/ganglia/");
      expect(await page.locator("[data-testid=host-cell]").count()).toBe(0);
      await page.screenshot({ path: join(SCREENSHOTS, "summaries-only-wide.png") });
    });

    test("a different metric can be chosen", async () => {
      await page.goto("http://127.0.0.1:8660/?metric=cpu_idle");
      await expect.poll(() => line().textContent()).toMatch(/average cpu_idle: [\d.]+\s%/);
    });

    test("grate hosts and grate status list it", async () => {
      expect(await command("hosts")).toMatch(
        /^Saransk \(grid, only summaries are known\): 1 of 1 hosts up, \d+ CPUs, load /,
      );
      expect(JSON.parse(await command("hosts", "--json"))).toMatchObject({
        hosts: [],
        summaries: [{ kind: "grid", name: "Saransk", source: "far", state: "up", hostsUp: 1, hostsDown: 0 }],
      });
      expect(await command("status")).toMatch(
        /\nONLY SUMMARIES +KIND +UP +DOWN.*\nSaransk +grid +1 +0 +\d+ +\d+s +far\n/,
      );
    });

    test("when gmetad dies, the line shows that it is silent, without numbers and without a reload", async () => {
      await gmetad.end("SIGKILL");
      await expect.poll(() => line().textContent()).toContain("Silent: far last reported it");
      expect(await line().textContent()).toMatch(/^Saransk0 of 1 host up/);
      expect(await command("hosts")).toMatch(
        /^Saransk \(grid, only summaries are known\): 0 of 1 hosts up, silent for \d+s\n/,
      );
    });
  },
);
