import { describe, expect, test } from "vitest";
import type { Site } from "../../../triggers/notify/facts.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import type { IncidentReport, Notification } from "../../../triggers/state/incident.js";
import { AT, createNotification, ended, fired, HOSTILE, item, SITE } from "./notifications.js";

const renderText = (notification: Notification, site: Site = SITE) => formatNotification(notification, site);
const renderReport = (changes: Partial<IncidentReport>) => renderText(createNotification(changes));

test("describes a problem on one host", () => {
  expect(renderText(fired)).toEqual({
    subject: "[grate] FIRING critical: cpu-too-hot on node3 (khab)",
    body: `cpu-too-hot is firing on node3 in cluster khab: 85 °C.

Since:     2026-11-21 21:00:00 CET, fired 1m 30s later
Condition: cpu_temp over 70 °C for 1m
Page:      https://monitor.example/host/khab/node3?from=${AT / 1_000 - 3_600}&to=${AT / 1_000 + 3_600}

Stop reminders:        grate ack 1f-9a3b:1 --note "..."
                       https://monitor.example/alerts?id=1f-9a3b&do=ack
Silence for 2 hours:   grate silence node3 --trigger cpu-too-hot --for 2h --why "..."
                       https://monitor.example/alerts?id=1f-9a3b&do=silence
`,
  });
});

test("shows only commands if no web URL is configured", () => {
  expect(renderText(fired, { ...SITE, link: "" }).body).toMatch(/--note "..."\nSilence for 2 hours: .*--why "..."\n$/);
});

test("includes open notes in the body but not in the subject", () => {
  const notes = ["node3: dead since Tuesday, vendor case 4711 (op1, Tue 14:02)"];
  const { subject, body } = renderReport({ notes });
  expect([subject, body]).toEqual([renderText(fired).subject, expect.stringContaining(`85 °C.\n\n${notes[0]}\n\n`)]);
});

test("describes a resolved problem", () => {
  const { subject, body } = renderReport(ended);
  expect(subject).toBe("[grate] RESOLVED critical: cpu-too-hot on node3 (khab)");
  expect(body).toContain("cpu-too-hot has cleared on node3 in cluster khab.");
  expect(body).toContain("Value:     60 °C\n");
  expect(body).toContain("Ended:     2026-11-21 21:06:40 CET, after 6m 40s\n");
  expect(body).not.toContain("grate ack");
});

test.each([
  ["expired", "EXPIRED", "ended without recovery on node3", "the host was deleted"],
  ["closed", "CLOSED", "is no longer monitored on node3", "the trigger was removed from the configuration"],
] as const)("does not describe an incident that ended as %s as a recovery", (ending, word, sentence, reason) => {
  const { subject, body } = renderReport({ ...ended, items: [{ ...item, endedAtMs: AT + 400_000, ending, reason }] });
  expect(subject).toBe(`[grate] ${word} critical: cpu-too-hot on node3 (khab)`);
  expect(body).toContain(sentence);
  expect(body).toContain(`Reason:    ${reason}\n`);
  expect(body).not.toMatch(/recovered|RESOLVED/);
});

test.each<[string, Partial<IncidentReport>, string, string]>([
  [
    "additional alerts, listing the new ones first",
    { kind: "growing", total: 7, count: 5, joined: { count: 1, place: "node9" } },
    "FIRING ON MORE critical: cpu-too-hot on node9 (khab), 5 alerts in total",
    "is now also firing on node9 in cluster khab: 85 °C, 5 alerts in total.\n\nThis incident has had 7 alerts so far; 5 are firing now.\n",
  ],
  ["a reminder", { kind: "reminder" }, "STILL FIRING critical", "cpu-too-hot is still firing on node3"],
  [
    "an escalation to the person being paged",
    {
      kind: "escalated",
      before: [
        { receiver: "eva", agoMs: 15 * 60_000 + 400, isReached: true },
        { receiver: "tom", agoMs: 125_000, isReached: false },
      ],
    },
    "ESCALATED critical: cpu-too-hot on node3 (khab)",
    "cpu-too-hot is firing on node3 in cluster khab: 85 °C.\n\nNobody has acknowledged it: eva was notified 15m ago and tom could not be reached for 2m.\n",
  ],
  [
    "an escalation to people who were already notified",
    { kind: "escalated", escalatedTo: ["second"] },
    "ESCALATED critical: cpu-too-hot on node3 (khab)",
    "Nobody has acknowledged it, so second was notified as well.\n",
  ],
  ["flapping", { kind: "flapping", returns: 3 }, "FLAPPING critical", "cleared and fired again 3 times: the value may"],
  [
    "an alert that has fired again",
    { kind: "flapping", returns: 1 },
    "FIRING AGAIN critical",
    "cleared and fired again once.\n",
  ],
  [
    "a failed command",
    { kind: "command", problems: [{ command: "drain", hosts: "node3", reason: "it exited with code 1" }] },
    "COMMAND FAILED critical: drain for cpu-too-hot on node3",
    "The command drain did not succeed on node3: it exited with code 1.\n",
  ],
  [
    "a problem along with its failed command",
    { problems: [{ command: "drain", hosts: "node3", reason: "it exited with code 1" }] },
    "FIRING critical: cpu-too-hot on node3",
    "is firing on node3 in cluster khab: 85 °C.\n\nThe command drain did not succeed on node3",
  ],
  [
    "the trigger's description",
    { items: [{ ...item, description: "check the fan" }] },
    "FIRING",
    "\n\ncheck the fan\n\n",
  ],
  ["silenced alerts", { suppressed: ["3 more (silence: BIOS)"] }, "FIRING", "Others:    3 more (silence: BIOS)\n"],
  ["commands", { commands: ["drain exited with code 0"] }, "FIRING", "Command:   drain exited with code 0\n"],
  ["a runbook", { runbook: "https://wiki/hot" }, "FIRING", "Runbook:   https://wiki/hot\n"],
  ["a whole cluster", { place: "cluster khab" }, "cpu-too-hot on cluster khab", "is firing on cluster khab: 85 °C.\n"],
  ["no cluster", { cluster: "", place: "source khab" }, "on source khab", "is firing on source khab: 85 °C.\n"],
])("describes %s", (_what, changes, subject, body) => {
  const text = renderReport(changes);
  expect(text.subject).toContain(subject);
  expect(text.body).toContain(body);
});

describe("several hosts", () => {
  const createMultiHostReport = (count: number, single = item) => ({
    count,
    place: `${count} hosts`,
    items: Array.from({ length: count }, (_, i) => ({ ...single, labels: { host: `node${i}` } })),
  });

  test("are listed separately if their values differ", () => {
    const items = [85, 90].map((value, i) => ({
      ...item,
      labels: { host: `node${i}` },
      evidence: `cpu_temp = ${value} Celsius`,
    }));
    expect(renderReport({ ...createMultiHostReport(2), items }).body).toContain("\n  node0: 85 °C\n  node1: 90 °C\n");
  });

  test("are not offered a silence if they are collectors", () => {
    const items = ["head1", "head2"].map((collector) => ({ ...item, labels: { collector } }));
    const { body } = renderReport({ ...createMultiHostReport(2), items });
    expect([body.includes("grate ack"), body.includes("grate silence")]).toEqual([true, false]);
  });

  test("share a line if their values are equal", () => {
    const { subject, body } = renderReport(createMultiHostReport(2));
    expect(subject).toBe("[grate] FIRING critical: cpu-too-hot on 2 hosts (khab)");
    expect(body).toContain("\n\n  node[0-1]: 85 °C\n\nSince:     2026-11-21 21:00:00 CET\n");
    expect(body).not.toContain("more\n");
  });

  test("are summarized in one sentence if there are many", () => {
    const { items, ...others } = createMultiHostReport(30);
    const hot = items.map((single, i) => ({ ...single, evidence: `cpu_temp = ${94 + (i % 2)} Celsius` }));
    const { body } = renderReport({ ...others, items: hot });
    expect(body.split("\n")[0]).toBe(
      "cpu-too-hot is firing in cluster khab: 94 to 95 °C on node[0-29], first at 21:00.",
    );
    expect(body).not.toContain("  node1");
  });

  test("are grouped by what they have in common if their values differ", () => {
    const { items, ...others } = createMultiHostReport(30);
    const mixed = items.map((single, i) => (i < 10 ? { ...single, evidence: "up = 0, silent for 5m" } : single));
    const { body } = renderReport({ ...others, items: mixed });
    expect(body).toContain("  node[10-29]: 85 °C, first at 21:00\n  node[0-9]: silent for 5m, first at 21:00\n");
  });

  test("with irregular names are counted in the subject and listed in the body", () => {
    const place = `20 hosts: n[${Array.from({ length: 20 }, (_, i) => 100 + i * 7).join(",")}]`;
    const { subject, body } = renderReport({ ...createMultiHostReport(2), place });
    expect(subject).toBe("[grate] FIRING critical: cpu-too-hot on 20 hosts (khab)");
    expect(body).toContain(place);
  });

  test("that went silent together are described by their location", () => {
    const silent = {
      ...createMultiHostReport(40),
      trigger: "place-silent",
      place: "40 hosts in rack 2: cn[1-40]",
      outage: {
        where: "rack 2",
        isPlural: false,
        isWhole: true,
        count: 40,
        size: 40,
        elsewhere: 0,
        hosts: "node[0-39]",
        shares: [],
        heardMs: [item.activeAtMs - 120_000, item.activeAtMs - 120_000] as const,
      },
    };
    const { subject, body } = renderReport(silent);
    expect(subject).toBe("[grate] FIRING critical: rack 2 (khab) silent, 40 of 40 hosts");
    expect(body).toContain("Rack 2 in cluster khab is silent, 40 of 40 hosts: node[0-39], last heard at 20:58.\n");
  });

  test("that recovered are each shown with their duration", () => {
    const [end = item] = ended.items;
    expect(renderReport({ ...ended, ...createMultiHostReport(2, end) }).body).toContain("60 °C, ended after 6m 40s\n");
  });

  test("that started firing at different times are each shown with their start time", () => {
    const items = [item, { ...item, activeAtMs: AT + 60_000 }];
    expect(renderReport({ count: 2, items }).body).toContain("85 °C, since 21:01\n");
  });
});

test("puts the most severe of several incidents in the subject, and gives resolved incidents one line each", () => {
  const worst = { severity: "critical", place: "node5", count: 3 } as const;
  const { subject, body } = renderText(createNotification(ended, { severity: "warning", place: "node4" }, worst));
  expect(subject).toBe("[grate] FIRING critical: cpu-too-hot on node5 (khab), and 1 more");
  expect(body.match(/^-{70}$/gm)?.length).toBe(2);
  expect(body.indexOf("firing on node5")).toBeLessThan(body.indexOf("firing on node4"));
  expect(body).toMatch(/\nResolved: cpu-too-hot on node3 \(khab\)\.\n$/);
});

test("describes several resolved incidents", () => {
  const { subject, body } = renderText(createNotification(ended, { ...ended, place: "node4" }));
  expect(subject).toBe("[grate] RESOLVED critical: cpu-too-hot on node3 (khab), and 1 more");
  expect(body).toBe("Resolved: cpu-too-hot on node3 (khab); cpu-too-hot on node4 (khab).\n");
});

test("shows only the first few incidents when there are hundreds", () => {
  const { body } = renderText(createNotification(...Array(100).fill({})));
  expect(body.match(/is firing on/g)?.length).toBe(30);
  expect(body).toContain("\n70 more incidents are not shown here.\n");
});

test("passes a preformatted message through unchanged", () => {
  const letter = { subject: "The week", body: "Nothing happened.\n" };
  expect(renderText({ ...createNotification(), letter })).toEqual(letter);
});

test("untrusted names cannot inject a line break or a header, or pose as a command", () => {
  const labels = { cluster: HOSTILE, host: HOSTILE };
  const { subject, body } = renderReport({ cluster: HOSTILE, items: [{ ...item, labels }] });
  expect(subject).toContain("(a??Bcc: x@y?");
  expect(body).not.toMatch(/[\r\u202e]|^Bcc/m);
  expect(body).toContain("grate silence --trigger cpu-too-hot");
  expect(renderReport({ cluster: "c".repeat(512) }).subject.length).toBeLessThan(200);
});

test("mentions when the journal could not be written", () => {
  expect(renderText({ ...fired, unrecorded: true }).body).toContain("could not write its journal");
});

describe("the condition", () => {
  const described = { ...item, description: "Its fan has failed" };
  const silent = { ...item, evidence: "up = 0, silent for 2m" };
  const COMPLEX_CONDITION = "cpu_temp > board_temp";

  test.each<[string, Partial<IncidentReport>, string | undefined]>([
    ["is shown in words if it is a simple comparison", {}, "cpu_temp over 70 °C for 1m"],
    ["is shown in words even with a description", { items: [described] }, "cpu_temp over 70 °C for 1m"],
    ["is shown in words for a lower limit", { condition: "cpu_temp < 90" }, "cpu_temp below 90 °C for 1m"],
    ["is shown in words, omitting a zero duration", { forMs: 0 }, "cpu_temp over 70 °C"],
    [
      "is shown as PromQL if nothing else explains the alert",
      { condition: COMPLEX_CONDITION },
      `${COMPLEX_CONDITION} for 1m`,
    ],
    ["is shown as PromQL, omitting a zero duration", { condition: COMPLEX_CONDITION, forMs: 0 }, COMPLEX_CONDITION],
    ["is shown as PromQL if it has additional clauses", { condition: "a > 1 and b > 2" }, "a > 1 and b > 2 for 1m"],
    ["is shown as PromQL if it tests for equality", { condition: "cpu_temp == 85" }, "cpu_temp == 85 for 1m"],
    [
      "is omitted if it needs PromQL and there is a description",
      { condition: COMPLEX_CONDITION, items: [described] },
      undefined,
    ],
    ["is omitted if it needs PromQL and the host is silent", { condition: "up == 0", items: [silent] }, undefined],
    [
      "is omitted if it needs PromQL and one of several alerts has a description",
      { condition: COMPLEX_CONDITION, items: [item, described], count: 2, total: 2 },
      undefined,
    ],
  ])("%s", (_what, changes, expected) => {
    expect(/^Condition: +(.*)$/m.exec(renderReport(changes).body)?.[1]).toBe(expected);
  });
});
