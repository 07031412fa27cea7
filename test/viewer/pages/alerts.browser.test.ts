/** The alerts page: its order, filters, links to incidents, their history, and the forms with commands to copy. */

import { expect, test } from "vitest";
import type { Me } from "../../../core/control-port/people-response.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { permissionsOf } from "../../../core/model/people/people.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { makeAlert, makeEvent, makeIncident, makeSilence } from "../../support/alerts.js";
import { hostNames } from "../../support/emulated-collector.js";
import {
  type BrowserPages,
  DESKTOP,
  describeInChromium,
  HOSTILE_NAMES,
  openPages,
  PHONE,
} from "../support/browser-pages.js";
import { READER } from "../support/fake-control.js";

const HOSTS = [...hostNames(8, "cn"), ...HOSTILE_NAMES];
const [HOSTILE = ""] = HOSTILE_NAMES;
const on = (host: string) => ({ cluster: "khab", host });

const OPERATOR: Me = {
  name: "op1",
  role: "operator",
  via: "session",
  jobs: "all",
  permissions: permissionsOf("operator"),
  signInMethods: ["link"],
};

function somethingHappened(pages: BrowserPages): void {
  const { collector, control } = pages;
  control.who = (headers) => (headers["x-grate-token"] === undefined ? READER : OPERATOR);
  pages.links = { Inventory: "https://inventory.example/{{host}}" };
  const nowMs = pages.nowMs();
  const at = (minutesAgo: number) => nowMs - minutesAgo * MINUTE_MS;
  const alert = (incident: string, host: string, minutesAgo: number) => {
    const times = { activeAtMs: at(minutesAgo + 2), firedAtMs: at(minutesAgo) };
    return makeAlert({ incident, labels: on(host), condition: "cpu_temp > 60", ...times });
  };
  const next = { receiver: "ops", kind: "reminder", atMs: nowMs + 90 * MINUTE_MS } as const;
  collector.alertList = [
    alert("hot", "cn003", 64),
    { ...alert("disk", "cn004", 200), trigger: "disk-full", severity: "warning" },
    { ...alert("hostile", HOSTILE, 10), trigger: "load" },
  ];
  collector.incidentList = [
    makeIncident({ id: "hot", next }),
    makeIncident({
      id: "disk",
      acknowledgement: { by: "tom", note: "cleaning", atMs: at(100), untilMs: 0, covered: 1 },
    }),
    makeIncident({ id: "hostile" }),
  ];
  collector.silenceList = [
    makeSilence({
      id: "s1",
      kind: "maintenance",
      what: "cn[001-002]",
      fromMs: nowMs + MINUTE_MS,
      untilMs: nowMs + 9e6,
    }),
  ];
  const event = (minutesAgo: number, incident: string, host: string, fields: Partial<AlertEvent>) =>
    makeEvent({ timeMs: at(minutesAgo), incident, labels: on(host), ...fields });
  const rack = ["cn005", "cn006", "cn007"];
  const events = [
    event(60, "hot", "cn003", {
      kind: "command-finished",
      details: { command: "drain", exitCode: "1", durationMs: "900" },
    }),
    event(61, "hot", "cn003", { kind: "notification-failed", details: { receiver: "chat", error: "mailbox full" } }),
    event(62, "hot", "cn003", {
      kind: "notification-sent",
      details: { receiver: "ops", recipients: "ops@example.org" },
    }),
    event(64, "hot", "cn003", { details: { evidence: "cpu_temp = 61 Celsius" } }),
    ...rack.map((host) => event(600, "rack", host, { kind: "resolved", trigger: "host-down" })),
    ...rack.map((host) => event(645, "rack", host, { trigger: "host-down", details: { condition: "up == 0" } })),
  ];
  collector.eventList = events.map((one, i) => ({ ...one, sequence: events.length - i }));
}

describeInChromium("the alerts page", () => {
  const pages = openPages([{ name: "khab", hosts: HOSTS }], (made) => somethingHappened(made));
  const row = (id: string) => pages.page.locator(`[data-testid=incident][data-id=${id}]`);
  const shown = () =>
    pages.page
      .locator("[data-testid=incident]")
      .evaluateAll((all) => all.map((one) => (one as HTMLElement).dataset["id"]));
  const open = async (path: string) => {
    await pages.goto(path);
    await pages.page.locator("[data-testid=incident]").first().waitFor();
  };

  const openAsOperator = async () => {
    const page = await pages.newPage({ extraHTTPHeaders: { authorization: "Bearer grate_op1" } });
    await page.goto(`${pages.base}/alerts?id=hot&do=ack`);
    const form = page.getByTestId("acknowledge-form");
    return { page, form, button: form.getByRole("button", { name: "Acknowledge", exact: true }) };
  };

  test("lists firing incidents first, then handled ones, then resolved ones", async () => {
    await open("/alerts");
    expect(await shown()).toEqual(["hostile", "hot", "disk", "rack"]);
    expect(await pages.page.locator("h2.section").allTextContents()).toEqual([
      "Firing ",
      "Acknowledged and silenced ",
      "Silences and maintenance",
      expect.stringMatching(/^Resolved within 24/),
    ]);
  });

  test("warnings for the weekly report share one line, which a link to one of them unfolds", async () => {
    const { collector, page } = pages;
    const { alertList } = collector;
    collector.alertList = [...alertList, makeAlert({ incident: "swap", trigger: "swap", severity: "warning" })];
    pages.nextFrame();
    await open("/alerts");
    expect(await page.getByTestId("quiet-alerts").textContent()).toBe("1 non-urgent alert: swap");
    expect(await shown()).toEqual(["hostile", "hot", "disk", "rack"]);
    await open("/alerts?id=swap");
    await row("swap").waitFor();
    collector.alertList = alertList;
    pages.nextFrame();
    await row("swap").waitFor({ state: "detached" });
  });

  test("shows the value of an incident, who was notified, who was not, and what comes next", async () => {
    await open("/alerts");
    const text = await row("hot").textContent();
    for (const part of [
      "cpu-too-hot",
      "cn003",
      "cpu_temp over 60",
      "ops",
      "chat was not notified: mailbox full",
      "next at",
    ]) {
      expect(text).toContain(part);
    }
    await row("hot").locator("svg.strip").waitFor();
    expect(await row("hot").locator("svg.strip").getAttribute("aria-label")).toMatch(/^cpu-too-hot, cn003, .* from \d/);
    expect(await row("disk").textContent()).toContain("Acknowledged by tom");
    expect(await row("rack").textContent()).toContain("3 hosts: cn[005-007]");
  });

  test("filters by state, severity and host, and keeps the filter in the address", async () => {
    await open("/alerts");
    await pages.page.getByTestId("show-handled").click();
    await expect.poll(shown).toEqual(["disk"]);
    await pages.page.goBack();
    await pages.page.getByRole("searchbox", { name: "Filter by trigger or host" }).fill("cn00[5-9]");
    await expect.poll(shown).toEqual(["rack"]);
    await pages.page.reload();
    await expect.poll(shown).toEqual(["rack"]);
    await pages.page.getByRole("searchbox", { name: "Filter by trigger or host" }).fill("nowhere");
    await pages.page.getByText("Nothing matches the filter").waitFor();
  });

  test("a notification's link opens its incident at the top of the window, even if it is the last one", async () => {
    await open("/alerts?id=rack");
    await pages.page.getByTestId("history").waitFor();
    const axis = await pages.page.getByTestId("axis").boundingBox();
    await expect.poll(async () => (await row("rack").boundingBox())?.y).toBeLessThan((axis?.height ?? 0) + 10);
  });

  test("colours a value only if the alert was firing at that time", async () => {
    const reading = row("hot").getByTestId("reading");
    const secondsAgo = (minutes: number) => Math.round(pages.nowMs() / 1_000 - minutes * 60);
    await open("/alerts");
    await reading.and(pages.page.locator("[data-fires]")).waitFor();
    await open(`/alerts?from=${secondsAgo(180)}&to=${secondsAgo(90)}`);
    await reading.and(pages.page.locator(":not([data-fires])")).waitFor();
    expect(await row("hot").locator(".incident-head").textContent()).toMatch(/at \d\d:\d\d$/);
  });

  test("unfolds the history of the incident that a notification links to", async () => {
    await open("/alerts?id=hot");
    const history = pages.page.getByTestId("history");
    await history.waitFor();
    expect(await history.locator(".entry-kind").allTextContents()).toEqual([
      "fired",
      "notified",
      "not notified",
      "command ended",
    ]);
    await row("hot").getByRole("link", { name: "cpu-too-hot" }).click();
    await history.waitFor({ state: "detached" });
  });

  test("links to other systems", async () => {
    await open("/alerts?id=hot");
    const link = pages.page.getByTestId("outside-links").getByText("Inventory");
    expect(await link.getAttribute("href")).toBe("https://inventory.example/cn003");
  });

  test("says so if the linked incident is not in the shown time range", async () => {
    await open("/alerts?id=long-ago");
    expect(await pages.page.getByTestId("missing-incident").textContent()).toContain("outside the shown range");
  });

  test("shows the commands that acknowledge and silence", async () => {
    await open("/alerts");
    await row("hot").getByRole("link", { name: "Acknowledge" }).click();
    const panel = pages.page.getByTestId("incident-panel");
    await panel.getByRole("textbox", { name: "Note" }).fill("fan ordered");
    expect(await panel.getByTestId("copyable").textContent()).toBe("grate ack hot:1 --note 'fan ordered'");
    await panel.getByRole("link", { name: "Silence" }).click();
    await panel.getByLabel("Hosts").fill("cn00[3-5]");
    await panel.getByRole("button", { name: "8h" }).click();
    await panel.getByLabel("Reason").fill("new fan");
    expect(await pages.page.getByTestId("silence-matches").textContent()).toBe("3 of 12 hosts, 1 alert firing now");
    expect(await panel.getByTestId("copyable").textContent()).toBe(
      "grate silence 'cn00[3-5]' --cluster khab --trigger cpu-too-hot --for 8h --why 'new fan'",
    );
  });

  test("keys act on the focused alert, else on the first, and Escape closes the form", async () => {
    await open("/alerts");
    const opened = () => new URL(pages.page.url()).search;
    await pages.page.keyboard.press("a");
    await expect.poll(opened).toBe("?id=hostile&do=ack");
    await row("hot").locator("h2 a").focus();
    await pages.page.keyboard.press("s");
    await expect.poll(opened).toBe("?id=hot&do=silence");
    await pages.page.getByTestId("incident-panel").getByLabel("Reason").press("Escape");
    await expect.poll(opened).toBe("");
  });

  test("treats names as text, in rows and in commands", async () => {
    await open("/alerts?id=hostile&do=silence");
    expect(await row("hostile").locator(".row-name").textContent()).toContain(HOSTILE);
    expect(await pages.page.getByTestId("silence-matches").textContent()).toContain("1 of 12 hosts");
    const href = await row("hostile").locator(".row-name p a").getAttribute("href");
    expect(href).toContain(`/host/khab/${encodeURIComponent(HOSTILE)}`);
    expect(await pages.page.title()).not.toBe("hacked");
  });

  test("fits on a phone with everything unfolded", async () => {
    await pages.page.setViewportSize(PHONE);
    for (const path of ["/alerts?id=hot&range=66m", "/alerts?id=hostile&do=silence", "/alerts?do=new"]) {
      await open(path);
      await expect.poll(() => pages.overflowPx()).toBeLessThanOrEqual(0);
    }
    await pages.page.setViewportSize(DESKTOP);
  });

  test("updates itself when alerts clear and fire", async () => {
    await open("/alerts");
    const before = pages.collector.alertList;
    pages.collector.alertList = [];
    pages.nextFrame();
    await pages.page.getByTestId("all-quiet").waitFor();
    expect(await pages.page.getByTestId("all-quiet").textContent()).toMatch(
      /No alerts for .*last: host-down on 3 hosts/s,
    );
    pages.collector.alertList = before;
    pages.nextFrame();
    await expect.poll(shown).toContain("hot");
  });

  test("a form keeps its text and the cursor while others acknowledge, alerts fire, and the incident clears", async () => {
    const { collector } = pages;
    const { alertList, incidentList, eventList } = collector;
    const { page, form, button } = await openAsOperator();
    await button.waitFor();
    await form.getByRole("textbox").focus();
    await page.keyboard.type("fan ");

    const acknowledgement = { by: "op2", note: "", atMs: pages.nowMs(), untilMs: 0, covered: 1 };
    const times = { activeAtMs: pages.nowMs(), firedAtMs: pages.nowMs() };
    collector.alertList = [makeAlert({ incident: "new", labels: on("cn007"), ...times }), ...alertList];
    collector.incidentList = [makeIncident({ id: "hot", acknowledgement }), ...incidentList.slice(1)];
    pages.nextFrame();
    await form.getByText("Acknowledged by op2").waitFor();
    await page.locator("[data-id=new]").waitFor();
    await page.keyboard.type("ordered");

    const ended = { sequence: 99, timeMs: pages.nowMs() };
    collector.alertList = alertList.slice(1);
    collector.incidentList = incidentList.slice(1);
    collector.eventList = [
      makeEvent({ kind: "resolved", incident: "hot", labels: on("cn003"), ...ended }),
      ...eventList,
    ];
    pages.nextFrame();
    await form.getByText("nothing left to acknowledge").waitFor();
    await page.keyboard.type(", Thursday");
    expect(await form.getByRole("textbox").inputValue()).toBe("fan ordered, Thursday");
    Object.assign(collector, { alertList, incidentList, eventList });
    pages.nextFrame();
    await page.context().close();
  });

  test("without a collector nothing can be changed, and the form explains why", async () => {
    const { collector } = pages;
    const { page, form, button } = await openAsOperator();
    await expect.poll(() => button.isDisabled()).toBe(false);
    pages.expectFaults(/status of 50\d/);
    collector.broken = "connect ECONNREFUSED 127.0.0.1:8662";
    collector.release();
    await form.getByText("nothing can be changed now").waitFor();
    expect(await button.isDisabled()).toBe(true);
    collector.broken = "";
    await expect.poll(() => button.isDisabled()).toBe(false);
    await page.context().close();
  });

  test("folds hundreds of incidents, and only requests the charts in view", async () => {
    const { eventList } = pages.collector;
    const nowMs = pages.nowMs();
    const many = Array.from({ length: 400 }, (_, i) =>
      (["resolved", "fired"] as const).map((kind, later) =>
        makeEvent({
          kind,
          sequence: 10_000 - 2 * i - later,
          timeMs: nowMs - MINUTE_MS * (later + 1),
          incident: `storm${i}`,
          labels: on("cn001"),
          details: { condition: "cpu_temp > 60" },
        }),
      ),
    ).flat();
    pages.collector.eventList = [...many.sort((a, b) => b.sequence - a.sequence), ...eventList];
    pages.nextFrame();
    const asked: string[] = [];
    pages.page.on("request", (request) => request.url().includes("/chart?") && asked.push(request.url()));
    await open("/alerts?state=over");
    const rows = pages.page.locator("[data-testid=incident]");
    await rows.nth(29).waitFor();
    expect(await rows.count()).toBe(30);
    await pages.page.getByTestId("more").click();
    await rows.nth(119).waitFor();
    expect(new Set(asked).size).toBeLessThan(30);
    pages.collector.eventList = eventList;
  });
});
