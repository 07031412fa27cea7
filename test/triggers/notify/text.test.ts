import { describe, expect, test } from "vitest";
import type { Site } from "../../../triggers/notify/facts.js";
import { notificationText } from "../../../triggers/notify/text.js";
import type { IncidentReport, Notification } from "../../../triggers/state/incident.js";
import { AT, ended, fired, HOSTILE, item, notificationOf, SITE } from "./notifications.js";

const textOf = (notification: Notification, site: Site = SITE) => notificationText(notification, site);
const about = (changes: Partial<IncidentReport>) => textOf(notificationOf(changes));

test("a problem on one host", () => {
  expect(textOf(fired)).toEqual({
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

test("without an address for the pages, there are only commands", () => {
  expect(textOf(fired, { ...SITE, link: "" }).body).toMatch(/--note "..."\nSilence for 2 hours: .*--why "..."\n$/);
});

test("open notes are in the text, but not in the subject", () => {
  const notes = ["node3: dead since Tuesday, vendor case 4711 (op1, Tue 14:02)"];
  const { subject, body } = about({ notes });
  expect([subject, body]).toEqual([textOf(fired).subject, expect.stringContaining(`85 °C.\n\n${notes[0]}\n\n`)]);
});

test("its end", () => {
  const { subject, body } = about(ended);
  expect(subject).toBe("[grate] RESOLVED critical: cpu-too-hot on node3 (khab)");
  expect(body).toContain("cpu-too-hot has cleared on node3 in cluster khab.");
  expect(body).toContain("Value:     60 °C\n");
  expect(body).toContain("Ended:     2026-11-21 21:06:40 CET, after 6m 40s\n");
  expect(body).not.toContain("grate ack");
});

test.each([
  ["expired", "EXPIRED", "ended without recovery on node3", "the host was deleted"],
  ["closed", "CLOSED", "is no longer monitored on node3", "the trigger was removed from the configuration"],
] as const)("%s is not called a recovery", (ending, word, sentence, reason) => {
  const { subject, body } = about({ ...ended, items: [{ ...item, endedAtMs: AT + 400_000, ending, reason }] });
  expect(subject).toBe(`[grate] ${word} critical: cpu-too-hot on node3 (khab)`);
  expect(body).toContain(sentence);
  expect(body).toContain(`Reason:    ${reason}\n`);
  expect(body).not.toMatch(/recovered|RESOLVED/);
});

test.each<[string, Partial<IncidentReport>, string, string]>([
  [
    "more alerts, the new ones first",
    { kind: "growing", total: 7, count: 5, joined: { count: 1, place: "node9" } },
    "FIRING ON MORE critical: cpu-too-hot on node9 (khab), 5 alerts in all",
    "is now also firing on node9 in cluster khab: 85 °C, 5 alerts in all.\n\nThis incident has had 7 alerts so far; 5 are firing now.\n",
  ],
  ["a reminder", { kind: "reminder" }, "STILL FIRING critical", "cpu-too-hot is still firing on node3"],
  [
    "an escalation, to the person who has to get up",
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
    "an escalation, to people who already know",
    { kind: "escalated", escalatedTo: ["second"] },
    "ESCALATED critical: cpu-too-hot on node3 (khab)",
    "Nobody has acknowledged it, so second was notified as well.\n",
  ],
  ["flapping", { kind: "flapping", returns: 3 }, "FLAPPING critical", "cleared and fired again 3 times: the value may"],
  [
    "an alert that is back",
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
    "a problem, with the command that failed",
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
])("%s", (_what, changes, subject, body) => {
  const text = about(changes);
  expect(text.subject).toContain(subject);
  expect(text.body).toContain(body);
});

describe("several hosts", () => {
  const many = (count: number, one = item) => ({
    count,
    place: `${count} hosts`,
    items: Array.from({ length: count }, (_, i) => ({ ...one, labels: { host: `node${i}` } })),
  });

  test("are listed", () => {
    const { subject, body } = about(many(2));
    expect(subject).toBe("[grate] FIRING critical: cpu-too-hot on 2 hosts (khab)");
    expect(body).toContain("\n  node1: 85 °C\n\nSince:     2026-11-21 21:00:00 CET\n");
    expect(body).not.toContain("more\n");
  });

  test("are summed up in one sentence if there are many", () => {
    const { items, ...others } = many(30);
    const hot = items.map((one, i) => ({ ...one, evidence: `cpu_temp = ${94 + (i % 2)} Celsius` }));
    const { body } = about({ ...others, items: hot });
    expect(body.split("\n")[0]).toBe(
      "cpu-too-hot is firing in cluster khab: 94 to 95 °C on node[0-29], first at 21:00.",
    );
    expect(body).not.toContain("  node1");
  });

  test("are grouped by what they have in common if values differ", () => {
    const { items, ...others } = many(30);
    const mixed = items.map((one, i) => (i < 10 ? { ...one, evidence: "up = 0, silent for 5m" } : one));
    const { body } = about({ ...others, items: mixed });
    expect(body).toContain("  node[10-29]: 85 °C, first at 21:00\n  node[0-9]: silent for 5m, first at 21:00\n");
  });

  test("with irregular names are counted in the subject, and listed below", () => {
    const place = `20 hosts: n[${Array.from({ length: 20 }, (_, i) => 100 + i * 7).join(",")}]`;
    const { subject, body } = about({ ...many(2), place });
    expect(subject).toBe("[grate] FIRING critical: cpu-too-hot on 20 hosts (khab)");
    expect(body).toContain(place);
  });

  test("that went silent together are described by their place", () => {
    const silent = { ...many(40), trigger: "place-silent", place: "40 hosts in rack 2: cn[1-40]", silent: "rack 2" };
    const { subject, body } = about(silent);
    expect(subject).toBe("[grate] FIRING critical: rack 2 (khab) silent, 40 hosts");
    expect(body).toContain("Rack 2 in cluster khab is silent: node[0-39], first at 21:00.\n");
  });

  test("that recovered, each with its duration", () => {
    const [end = item] = ended.items;
    expect(about({ ...ended, ...many(2, end) }).body).toContain("60 °C, ended after 6m 40s\n");
  });

  test("that began at different times, each with its start", () => {
    const items = [item, { ...item, activeAtMs: AT + 60_000 }];
    expect(about({ count: 2, items }).body).toContain("85 °C, since 21:01\n");
  });
});

test("several incidents: the worst is in the subject, and ended ones take one line", () => {
  const worst = { severity: "critical", place: "node5", count: 3 } as const;
  const { subject, body } = textOf(notificationOf(ended, { severity: "warning", place: "node4" }, worst));
  expect(subject).toBe("[grate] FIRING critical: cpu-too-hot on node5 (khab), and 1 more");
  expect(body.match(/^-{70}$/gm)?.length).toBe(2);
  expect(body.indexOf("firing on node5")).toBeLessThan(body.indexOf("firing on node4"));
  expect(body).toMatch(/\nResolved: cpu-too-hot on node3 \(khab\)\.\n$/);
});

test("several incidents that have ended", () => {
  const { subject, body } = textOf(notificationOf(ended, { ...ended, place: "node4" }));
  expect(subject).toBe("[grate] RESOLVED critical: cpu-too-hot on node3 (khab), and 1 more");
  expect(body).toBe("Resolved: cpu-too-hot on node3 (khab); cpu-too-hot on node4 (khab).\n");
});

test("only the first of hundreds of incidents", () => {
  const { body } = textOf(notificationOf(...Array(100).fill({})));
  expect(body.match(/is firing on/g)?.length).toBe(30);
  expect(body).toContain("\n70 more incidents are not shown here.\n");
});

test("a letter is passed on unchanged", () => {
  const letter = { subject: "The week", body: "Nothing happened.\n" };
  expect(textOf({ ...notificationOf(), letter })).toEqual(letter);
});

test("names from the network cannot break a line or a header, or look like a command", () => {
  const labels = { cluster: HOSTILE, host: HOSTILE };
  const { subject, body } = about({ cluster: HOSTILE, items: [{ ...item, labels }] });
  expect(subject).toContain("(a??Bcc: x@y?");
  expect(body).not.toMatch(/[\r\u202e]|^Bcc/m);
  expect(body).toContain("grate silence --trigger cpu-too-hot");
  expect(about({ cluster: "c".repeat(512) }).subject.length).toBeLessThan(200);
});

test("the text says if the journal could not be written", () => {
  expect(textOf({ ...fired, unrecorded: true }).body).toContain("could not write its journal");
});

describe("the condition", () => {
  const described = { ...item, description: "Its fan has failed" };
  const silent = { ...item, evidence: "up = 0, silent for 2m" };
  const COMPLEX = "cpu_temp > board_temp";

  test.each<[string, Partial<IncidentReport>, string | undefined]>([
    ["is shown in words if it is a simple comparison", {}, "cpu_temp over 70 °C for 1m"],
    ["is shown in words even with a description", { items: [described] }, "cpu_temp over 70 °C for 1m"],
    ["is shown in words for a lower limit", { condition: "cpu_temp < 90" }, "cpu_temp below 90 °C for 1m"],
    ["is shown in words without a duration of zero", { forMs: 0 }, "cpu_temp over 70 °C"],
    ["is shown as PromQL if nothing else explains the alert", { condition: COMPLEX }, `${COMPLEX} for 1m`],
    ["is shown as PromQL without a duration of zero", { condition: COMPLEX, forMs: 0 }, COMPLEX],
    ["is shown as PromQL if it has further parts", { condition: "a > 1 and b > 2" }, "a > 1 and b > 2 for 1m"],
    ["is shown as PromQL if it tests for equality", { condition: "cpu_temp == 85" }, "cpu_temp == 85 for 1m"],
    ["is omitted if it needs PromQL and there is a description", { condition: COMPLEX, items: [described] }, undefined],
    ["is omitted if it needs PromQL and the host is silent", { condition: "up == 0", items: [silent] }, undefined],
    [
      "is omitted if it needs PromQL and one of several alerts has a description",
      { condition: COMPLEX, items: [item, described], count: 2, total: 2 },
      undefined,
    ],
  ])("%s", (_what, changes, expected) => {
    expect(/^Condition: +(.*)$/m.exec(about(changes).body)?.[1]).toBe(expected);
  });
});
