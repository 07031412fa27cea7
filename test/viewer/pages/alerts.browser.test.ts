/**
 * Tests the alerts page: sort order, filters, incident links, incident history, and the forms with copyable commands.
 */

import { expect, test } from "vitest";
import type { Me } from "../../../core/control-port/people-response.js";
import type { AlertEvent } from "../../../core/model/alerts/alert.js";
import { getRolePermissions } from "../../../core/model/people/people.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { makeAlert, makeEvent, makeIncident, makeSilence } from "../../support/alerts.js";
import { generateHostNames } from "../../support/emulated-collector.js";
import {
  type BrowserPages,
  DESKTOP,
  describeInChromium,
  HOSTILE_NAMES,
  openPages,
  PHONE,
} from "../support/browser-pages.js";
import { READER } from "../support/fake-control.js";

const HOSTS = [...generateHostNames(8, "cn"), ...HOSTILE_NAMES];
const [HOSTILE = ""] = HOSTILE_NAMES;
const createHostLabels = (host: string) => ({ cluster: "khab", host });

const OPERATOR: Me = {
  name: "op1",
  role: "operator",
  via: "session",
  jobs: "all",
  permissions: getRolePermissions("operator"),
  signInMethods: ["link"],
};

function seedIncidents(pages: BrowserPages): void {
  const { collector, control } = pages;
  control.identify = (headers) => (headers["x-grate-token"] === undefined ? READER : OPERATOR);
  pages.links = { Inventory: "https://inventory.example/{{host}}" };
  const nowMs = pages.nowMs();
  const toTimeMs = (minutesAgo: number) => nowMs - minutesAgo * MINUTE_MS;
  const createAlert = (incident: string, host: string, minutesAgo: number) => {
    const times = { activeAtMs: toTimeMs(minutesAgo + 2), firedAtMs: toTimeMs(minutesAgo) };
    return makeAlert({ incident, labels: createHostLabels(host), condition: "cpu_temp > 60", ...times });
  };
  const next = { receiver: "ops", kind: "reminder", atMs: nowMs + 90 * MINUTE_MS } as const;
  collector.alertList = [
    createAlert("hot", "cn003", 64),
    { ...createAlert("disk", "cn004", 200), trigger: "disk-full", severity: "warning" },
    { ...createAlert("hostile", HOSTILE, 10), trigger: "load" },
  ];
  collector.incidentList = [
    makeIncident({ id: "hot", next }),
    makeIncident({
      id: "disk",
      acknowledgement: { by: "tom", note: "cleaning", atMs: toTimeMs(100), untilMs: 0, covered: 1 },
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
  const createEvent = (minutesAgo: number, incident: string, host: string, fields: Partial<AlertEvent>) =>
    makeEvent({ timeMs: toTimeMs(minutesAgo), incident, labels: createHostLabels(host), ...fields });
  const rack = ["cn005", "cn006", "cn007"];
  const events = [
    createEvent(60, "hot", "cn003", {
      kind: "command-finished",
      details: { command: "drain", exitCode: "1", durationMs: "900" },
    }),
    createEvent(61, "hot", "cn003", {
      kind: "notification-failed",
      details: { receiver: "chat", error: "mailbox full" },
    }),
    createEvent(62, "hot", "cn003", {
      kind: "notification-sent",
      details: { receiver: "ops", recipients: "ops@example.org" },
    }),
    createEvent(64, "hot", "cn003", { details: { evidence: "cpu_temp = 61 Celsius" } }),
    ...rack.map((host) => createEvent(600, "rack", host, { kind: "resolved", trigger: "host-down" })),
    ...rack.map((host) => createEvent(645, "rack", host, { trigger: "host-down", details: { condition: "up == 0" } })),
  ];
  collector.eventList = events.map((entry, i) => ({ ...entry, sequence: events.length - i }));
}

describeInChromium("the alerts page", () => {
  const pages = openPages([{ name: "khab", hosts: HOSTS }], (suite) => seedIncidents(suite));
  const getRow = (id: string) => pages.page.locator(`[data-testid=incident][data-id=${id}]`);
  const listShownIncidents = () =>
    pages.page
      .locator("[data-testid=incident]")
      .evaluateAll((all) => all.map((entry) => (entry as HTMLElement).dataset["id"]));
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
    expect(await listShownIncidents()).toEqual(["hostile", "hot", "disk", "rack"]);
    expect(await pages.page.locator("h2.section").allTextContents()).toEqual([
      "Firing ",
      "Acknowledged and silenced ",
      "Silences and maintenance",
      expect.stringMatching(/^Resolved within 24/),
    ]);
  });

  test("collapses weekly-report warnings into one line, and expands the line when a link targets one of the warnings", async () => {
    const { collector, page } = pages;
    const { alertList } = collector;
    collector.alertList = [...alertList, makeAlert({ incident: "swap", trigger: "swap", severity: "warning" })];
    pages.nextFrame();
    await open("/alerts");
    expect(await page.getByTestId("quiet-alerts").textContent()).toBe("1 non-urgent alert: swap");
    expect(await listShownIncidents()).toEqual(["hostile", "hot", "disk", "rack"]);
    await open("/alerts?id=swap");
    await getRow("swap").waitFor();
    collector.alertList = alertList;
    pages.nextFrame();
    await getRow("swap").waitFor({ state: "detached" });
  });

  test("shows an incident's value, who was and was not notified, and what happens next", async () => {
    await open("/alerts");
    const text = await getRow("hot").textContent();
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
    await getRow("hot").locator("svg.strip").waitFor();
    expect(await getRow("hot").locator("svg.strip").getAttribute("aria-label")).toMatch(
      /^cpu-too-hot, cn003, .* from \d/,
    );
    expect(await getRow("disk").textContent()).toContain("Acknowledged by tom");
    expect(await getRow("rack").textContent()).toContain("3 hosts: cn[005-007]");
  });

  test("filters by state, severity and host, and keeps the filter in the URL", async () => {
    await open("/alerts");
    await pages.page.getByTestId("show-handled").click();
    await expect.poll(listShownIncidents).toEqual(["disk"]);
    await pages.page.goBack();
    await pages.page.getByRole("searchbox", { name: "Filter by trigger or host" }).fill("cn00[5-9]");
    await expect.poll(listShownIncidents).toEqual(["rack"]);
    await pages.page.reload();
    await expect.poll(listShownIncidents).toEqual(["rack"]);
    await pages.page.getByRole("searchbox", { name: "Filter by trigger or host" }).fill("nowhere");
    await pages.page.getByText("Nothing matches the filter").waitFor();
  });

  test("a notification link scrolls its incident to the top of the window, even if it is last in the list", async () => {
    await open("/alerts?id=rack");
    await pages.page.getByTestId("history").waitFor();
    const axis = await pages.page.getByTestId("axis").boundingBox();
    await expect.poll(async () => (await getRow("rack").boundingBox())?.y).toBeLessThan((axis?.height ?? 0) + 10);
  });

  test("colours a value only if the alert was firing at that time", async () => {
    const reading = getRow("hot").getByTestId("reading");
    const secondsAgo = (minutes: number) => Math.round(pages.nowMs() / 1_000 - minutes * 60);
    await open("/alerts");
    await reading.and(pages.page.locator("[data-fires]")).waitFor();
    await open(`/alerts?from=${secondsAgo(180)}&to=${secondsAgo(90)}`);
    await reading.and(pages.page.locator(":not([data-fires])")).waitFor();
    expect(await getRow("hot").locator(".incident-head").textContent()).toMatch(/at \d\d:\d\d$/);
  });

  test("expands the history of the incident that a notification links to", async () => {
    await open("/alerts?id=hot");
    const history = pages.page.getByTestId("history");
    await history.waitFor();
    expect(await history.locator(".entry-kind").allTextContents()).toEqual([
      "fired",
      "notified",
      "not notified",
      "command ended",
    ]);
    await getRow("hot").getByRole("link", { name: "cpu-too-hot" }).click();
    await history.waitFor({ state: "detached" });
  });

  test("links to other systems", async () => {
    await open("/alerts?id=hot");
    const link = pages.page.getByTestId("outside-links").getByText("Inventory");
    expect(await link.getAttribute("href")).toBe("https://inventory.example/cn003");
  });

  test("reports when the linked incident is outside the displayed time range", async () => {
    await open("/alerts?id=long-ago");
    expect(await pages.page.getByTestId("missing-incident").textContent()).toContain("outside the selected time range");
  });

  test("shows the commands for acknowledging and silencing", async () => {
    await open("/alerts");
    await getRow("hot").getByRole("link", { name: "Acknowledge" }).click();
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

  test("shortcuts act on the focused alert or, failing that, the first alert, and Escape closes the form", async () => {
    await open("/alerts");
    const getQueryString = () => new URL(pages.page.url()).search;
    await pages.page.keyboard.press("a");
    await expect.poll(getQueryString).toBe("?id=hostile&do=ack");
    await getRow("hot").locator("h2 a").focus();
    await pages.page.keyboard.press("s");
    await expect.poll(getQueryString).toBe("?id=hot&do=silence");
    await pages.page.getByTestId("incident-panel").getByLabel("Reason").press("Escape");
    await expect.poll(getQueryString).toBe("");
  });

  test("renders names as plain text in rows and commands", async () => {
    await open("/alerts?id=hostile&do=silence");
    expect(await getRow("hostile").locator(".row-name").textContent()).toContain(HOSTILE);
    expect(await pages.page.getByTestId("silence-matches").textContent()).toContain("1 of 12 hosts");
    const href = await getRow("hostile").locator(".row-name p a").getAttribute("href");
    expect(href).toContain(`/host/khab/${encodeURIComponent(HOSTILE)}`);
    expect(await pages.page.title()).not.toBe("hacked");
  });

  test("fits on a phone with everything expanded", async () => {
    await pages.page.setViewportSize(PHONE);
    for (const path of ["/alerts?id=hot&range=66m", "/alerts?id=hostile&do=silence", "/alerts?do=new"]) {
      await open(path);
      await expect.poll(() => pages.measureOverflowPx()).toBeLessThanOrEqual(0);
    }
    await pages.page.setViewportSize(DESKTOP);
  });

  test("updates automatically when alerts clear and fire", async () => {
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
    await expect.poll(listShownIncidents).toContain("hot");
  });

  test("a form keeps its text and cursor position while other users acknowledge and alerts fire or clear", async () => {
    const { collector } = pages;
    const { alertList, incidentList, eventList } = collector;
    const { page, form, button } = await openAsOperator();
    await button.waitFor();
    await form.getByRole("textbox").focus();
    await page.keyboard.type("fan ");

    const acknowledgement = { by: "op2", note: "", atMs: pages.nowMs(), untilMs: 0, covered: 1 };
    const times = { activeAtMs: pages.nowMs(), firedAtMs: pages.nowMs() };
    collector.alertList = [makeAlert({ incident: "new", labels: createHostLabels("cn007"), ...times }), ...alertList];
    collector.incidentList = [makeIncident({ id: "hot", acknowledgement }), ...incidentList.slice(1)];
    pages.nextFrame();
    await form.getByText("Acknowledged by op2").waitFor();
    await page.locator("[data-id=new]").waitFor();
    await page.keyboard.type("ordered");

    const ended = { sequence: 99, timeMs: pages.nowMs() };
    collector.alertList = alertList.slice(1);
    collector.incidentList = incidentList.slice(1);
    collector.eventList = [
      makeEvent({ kind: "resolved", incident: "hot", labels: createHostLabels("cn003"), ...ended }),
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

  test("disables changes and explains why when the collector is unavailable", async () => {
    const { collector } = pages;
    const { page, form, button } = await openAsOperator();
    await expect.poll(() => button.isDisabled()).toBe(false);
    pages.expectProblems(/status of 50\d/);
    collector.failureMessage = "connect ECONNREFUSED 127.0.0.1:8662";
    collector.release();
    await form.getByText("changes cannot be made right now").waitFor();
    expect(await button.isDisabled()).toBe(true);
    collector.failureMessage = "";
    await expect.poll(() => button.isDisabled()).toBe(false);
    await page.context().close();
  });

  test("collapses hundreds of incidents, and requests only the charts in view", async () => {
    const { eventList } = pages.collector;
    const nowMs = pages.nowMs();
    const many = Array.from({ length: 400 }, (_, i) =>
      (["resolved", "fired"] as const).map((kind, later) =>
        makeEvent({
          kind,
          sequence: 10_000 - 2 * i - later,
          timeMs: nowMs - MINUTE_MS * (later + 1),
          incident: `storm${i}`,
          labels: createHostLabels("cn001"),
          details: { condition: "cpu_temp > 60" },
        }),
      ),
    ).flat();
    pages.collector.eventList = [...many.sort((a, b) => b.sequence - a.sequence), ...eventList];
    pages.nextFrame();
    const requests: string[] = [];
    pages.page.on("request", (request) => request.url().includes("/chart?") && requests.push(request.url()));
    await open("/alerts?state=over");
    const rows = pages.page.locator("[data-testid=incident]");
    await rows.nth(29).waitFor();
    expect(await rows.count()).toBe(30);
    await pages.page.getByTestId("more").click();
    await rows.nth(119).waitFor();
    expect(new Set(requests).size).toBeLessThan(30);
    pages.collector.eventList = eventList;
  });
});
