/** Tests navigation from an alert to its runbook, whose commands have the host filled in. */
import { expect, test } from "vitest";
import { makeAlert, makeIncident } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import { describeInChromium, openPages } from "../support/browser-pages.js";

const WIKI = "https://wiki.example.org/fans";
const runbookByTrigger = { "cpu-too-hot": "/runbooks/cpu-too-hot", fans: WIKI, load: undefined };

describeInChromium("a runbook", () => {
  const pages = openPages([{ name: "khab", hosts: generateHostNames(4, "cn") }], (shown) => {
    const { collector } = shown;
    const nowMs = shown.nowMs();
    const triggers = Object.entries(runbookByTrigger);
    collector.inForce = {
      triggers: triggers.map(([name, runbook]) => {
        return { name, severity: "critical", condition: "", recover: "", forMs: 0, ...(runbook && { runbook }) };
      }),
      receivers: 1,
    };
    collector.alertList = triggers.map(([trigger]) => {
      const times = { activeAtMs: nowMs - 900_000, firedAtMs: nowMs - 600_000 };
      return { ...makeAlert({ labels: { cluster: "khab", host: "cn002" }, incident: trigger, ...times }), trigger };
    });
    collector.incidentList = triggers.map(([trigger]) => makeIncident({ id: trigger, trigger }));
  });
  const getRunbookLink = () => pages.page.locator("main").getByRole("link", { name: "Runbook" });

  test("is linked from its incident, and has the host name filled into its commands", async () => {
    await pages.goto("/alerts?id=cpu-too-hot");
    await getRunbookLink().click();
    const page = pages.page.getByTestId("runbook");
    await page.waitFor();
    expect(new URL(pages.page.url()).pathname).toBe("/runbooks/cpu-too-hot");
    expect(await page.locator("h1").textContent()).toBe("cpu-too-hot");
    expect(await page.getByTestId("copyable").nth(1).textContent()).toBe("ssh cn002 ipmitool sdr type Fan");
    expect(await pages.page.title()).toBe("cpu-too-hot · Grate");
  });

  test("is linked from the host page if it is site-specific, and no link appears without a runbook", async () => {
    await pages.goto("/host/khab/cn002");
    const getAlert = (trigger: string) => pages.page.locator(`[data-testid=host-alert][data-trigger=${trigger}]`);
    await getAlert("load").waitFor();
    expect(await getAlert("fans").getByRole("link", { name: "Runbook" }).getAttribute("href")).toBe(WIKI);
    expect(await getAlert("load").getByRole("link", { name: "Runbook" }).count()).toBe(0);
  });

  test("appears in the runbook index, and an unknown runbook is reported", async () => {
    await pages.goto("/runbooks");
    await pages.page.getByRole("link", { name: "host-down", exact: true }).click();
    await pages.page.getByRole("heading", { name: "host-down" }).waitFor();
    await pages.goto("/runbooks/nothing");
    await pages.page.getByTestId("not-found").waitFor();
  });
});
