/** Tests the status page, which shows whether everything is working and what to do if it is not. */
import { expect, test } from "vitest";
import { makeEvent } from "../../support/alerts.js";
import { DESKTOP, describeInChromium, HOSTILE_NAMES, openPages, PHONE } from "../support/browser-pages.js";
import { makeNode } from "../support/fake-control.js";

const [HOSTILE = ""] = HOSTILE_NAMES;
const SOURCE = { type: "ganglia-xml", lastFrameMs: 0, frames: 0, failures: 3, malformed: 0, skewMs: 0, address: "" };

describeInChromium("the status page", () => {
  const pages = openPages([{ name: "khab", hosts: ["cn1", "cn2"] }], ({ collector, control }) => {
    control.nodes = [makeNode("cn1"), makeNode("cn2", { state: "down" })];
    collector.statusFields = {
      sources: [
        { ...SOURCE, name: "khab", state: "ok", message: "", hosts: 2 },
        { ...SOURCE, name: HOSTILE, state: "failing", message: "connection refused" },
      ],
      stores: [{ name: "sqlite", isFailing: false, behindMs: 300_000 }],
      receivers: [{ name: "ops", isFailing: true, queued: 3 }],
      noteCount: 1,
    };
    collector.eventList = [
      makeEvent({ kind: "notification-failed", incident: "i1", details: { receiver: "ops", error: "mailbox full" } }),
    ];
  });

  test("lists problems, with commands that help to fix them", async () => {
    await pages.goto("/status");
    const problems = pages.page.getByTestId("problem");
    await problems.filter({ hasText: "slurm" }).waitFor();
    const texts = await problems.allTextContents();
    expect(texts).toEqual([
      expect.stringContaining(`${HOSTILE}: connection refused`),
      expect.stringContaining("grate notify-test ops"),
      expect.stringContaining("no receivers"),
      expect.stringContaining("grate status"),
      expect.stringContaining("slurm lists a host as down, but it reports to Ganglia: cn2"),
    ]);
  });

  test("lists sources, clusters, stores, receivers and programs", async () => {
    await pages.goto("/status");
    await pages.page.getByTestId("status-page").waitFor();
    const rows = await pages.page.locator("tbody th").allTextContents();
    expect(rows).toEqual(["khab", HOSTILE, "khab", "sqlite", "ops", "Collector", "Viewer"]);
    expect(await pages.page.getByTestId("undelivered").textContent()).toContain("ops: mailbox full");
  });

  test("fits on a phone", async () => {
    await pages.page.setViewportSize(PHONE);
    await pages.goto("/status");
    await pages.page.getByTestId("status-page").waitFor();
    await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    await pages.page.setViewportSize(DESKTOP);
  });
});
