/** Tests user-created silences and acknowledgements in a complete engine. */

import { describe, expect, test } from "vitest";
import { Rejection } from "../../../core/base/rejection.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";

const MINUTE = 60;
const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const NODES = ["node1", "node2", "node3"];

const setAllHosts = (value: number) => Object.fromEntries(NODES.map((node) => [node, value]));

async function setUp(options: Partial<HarnessOptions> = {}): Promise<Harness> {
  return Harness.started({ triggers: [HOT], notifications: {}, ...options });
}

const silenced = { hosts: ["node[1-2]"], forMs: HOUR_MS, why: "BIOS update" };

function captureRejection(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof Rejection) return `${error.kind}: ${error.message}`;
    throw error;
  }
  return "done";
}

const getIncident = ({ alerting }: Harness): IncidentStatus => alerting.reporting.incidents()[0] as IncidentStatus;
const getReportKinds = ({ ops }: Harness) => ops.attempts.map(({ reports }) => reports[0]?.kind);

describe("a silence", () => {
  test("reports which alerts it matches, and suppresses them until it expires", async () => {
    const harness = await setUp();
    await harness.frame(0, { ...setAllHosts(20), node1: 90 });
    const preview = harness.alerting.reporting.operations.preview(silenced, "eva");
    expect(preview).toEqual({
      hosts: [{ cluster: "khab", count: 2, hosts: "node[1-2]" }],
      alerts: [{ trigger: "hot", severity: "critical", place: "node1" }],
      held: [{ trigger: "hot", place: "node1", receiver: "ops", atMs: START_MS + 30_000 }],
      others: [],
      doubt: "",
    });
    expect(harness.alerting.reporting.silences()).toEqual([]);
    const { silence } = harness.alerting.reporting.operations.silence(silenced, "eva");
    const covered = { hosts: "node[1-2]", clusters: "*" };
    expect(silence).toMatchObject({ what: "node[1-2]", by: "eva", why: "BIOS update", firing: 1, ...covered });
    await harness.frame(59 * MINUTE, { ...setAllHosts(20), node1: 90 });
    expect(getReportKinds(harness)).toEqual([]);
    expect(getIncident(harness).suppressed).toEqual([{ reason: "silenced by eva: BIOS update", count: 1 }]);
    await harness.frame(61 * MINUTE, { ...setAllHosts(20), node1: 90 });
    expect(getReportKinds(harness)).toEqual(["firing"]);
  });

  test("stops suppressing alerts when cancelled early", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(90));
    const { silence } = harness.alerting.reporting.operations.silence({ ...silenced, hosts: ["node*"] }, "eva");
    await harness.frame(10 * MINUTE, setAllHosts(90));
    const { ended, again } = harness.alerting.reporting.operations.cancelSilence({ id: silence.id }, "ben");
    expect(ended).toBe("node*");
    await harness.frame(11 * MINUTE, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing"]);
    expect(
      captureRejection(() => harness.alerting.reporting.operations.cancelSilence({ id: silence.id }, "ben")),
    ).toContain("conflict: there is no");
    const events = harness.allEvents.filter(({ kind }) => kind.startsWith("silence")).map(({ message }) => message);
    expect(events).toEqual([
      expect.stringMatching(/^eva silenced node\* until .*: BIOS update$/),
      "ben cancelled the silence for node*",
    ]);
    // Someone cancelled the wrong silence.
    const restored = harness.alerting.reporting.operations.silence(again, "ben").silence;
    expect(restored).toMatchObject({ what: "node*", why: "BIOS update", untilMs: silence.untilMs });
  });

  test("survives a crash", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(90));
    harness.alerting.reporting.operations.silence({ ...silenced, hosts: ["node*"] }, "eva");
    const next = await harness.crashAndRestart();
    await next.frame(10 * MINUTE, setAllHosts(90));
    expect(next.alerting.reporting.silences()).toHaveLength(1);
    expect(getReportKinds(next)).toEqual([]);
  });

  test("for maintenance begins at the announced time", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(20));
    const fromMs = START_MS + 30 * MINUTE * 1_000;
    harness.alerting.reporting.operations.silence(
      { ...silenced, kind: "maintenance", hosts: ["node*"], fromMs },
      "eva",
    );
    await harness.frame(10 * MINUTE, { ...setAllHosts(20), node1: 90 });
    await harness.frame(11 * MINUTE, { ...setAllHosts(20), node1: 90 });
    expect(getReportKinds(harness)).toEqual(["firing"]);
    await harness.frame(31 * MINUTE, { ...setAllHosts(20), node1: 90, node2: 90 });
    await harness.frame(50 * MINUTE, { ...setAllHosts(20), node1: 90, node2: 90 });
    expect(getReportKinds(harness)).toEqual(["firing"]);
  });

  test("that starts in the past is not extended", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(20));
    const { silence } = harness.alerting.reporting.operations.silence(
      { ...silenced, fromMs: START_MS - HOUR_MS / 2 },
      "eva",
    );
    expect(silence).toMatchObject({ fromMs: START_MS, untilMs: START_MS + HOUR_MS / 2 });
  });

  test.each<[string, object]>([
    ["invalid: a silence must specify at least one host, cluster, trigger or label", { hosts: undefined }],
    ["invalid: a silence can last at most 30d", { forMs: 31 * 24 * HOUR_MS }],
    ["invalid: the end time is in the past", { fromMs: START_MS - HOUR_MS }],
    ["done", { fromMs: START_MS - HOUR_MS + 1_000 }],
    ["invalid: forMs: expected at least 60000", { forMs: 1 }],
    ["invalid: why: a reason is required", { why: " " }],
    ["invalid: why: expected one line without control characters", { why: "a\u001b[2Jb" }],
    ["invalid: Unrecognized key", { host: "node1" }],
    ["done", { hosts: Array.from({ length: 501 }, () => "node[1-2]") }],
    ["invalid: hosts: the patterns would take too long", { hosts: ["n*,".repeat(51)] }],
    ["invalid: hosts: the patterns would take too long", { hosts: [`${"*".repeat(500)}[5000]`] }],
    ["invalid: hosts: the patterns would take too long", { hosts: Array(51).fill("node[1-99999]") }],
    ["invalid: hosts: the patterns would take too long", { hosts: Array(50).fill("a,".repeat(250)) }],
    ["invalid: labels: the patterns would take too long", { labels: { host: "*?,".repeat(51) } }],
    ["invalid: labels: expected at most 20", { labels: { ...Array(21).fill("x") } }],
    ["unconfirmed: gpu1 matches no host", { hosts: ["gpu1", `${"[1-99999]".repeat(9)}[2-1]`] }],
    ["unconfirmed: gpu1 matches no host", { hosts: ["gpu1"] }],
    ["unconfirmed: no known host matches node1 on host node2", { hosts: ["node1"], labels: { host: "node2" } }],
    ["unconfirmed: gpu1 matches no host", { hosts: ["node1,gpu1"] }],
    ["unconfirmed: gpu[1-3] matches no host", { hosts: ["gpu1", "node1", "gpu[2-3]"] }],
    ["done", { hosts: ["node1,gpu1"], isConfirmed: true }],
    ["done", { hosts: ["node[2-9]"] }],
    ["unconfirmed: 3 hosts match, more than 2", { hosts: ["node*"] }],
    ["unconfirmed: the silence matches all alerts", { hosts: ["*"] }],
    ["unconfirmed: the silence matches all alerts", { hosts: undefined, clusters: ["*"] }],
    ["unconfirmed: the silence matches all alerts", { hosts: undefined, triggers: ["**"] }],
    ["done", { hosts: ["*"], isConfirmed: true }],
    ["done", { hosts: undefined, triggers: ["hot"] }],
    ["unconfirmed: hit matches no trigger (did you mean hot?)", { triggers: ["hot", "hit"] }],
    ["unconfirmed: swap* matches no trigger", { hosts: undefined, triggers: ["swap*"] }],
  ])("%s", async (expectedError, changes) => {
    const harness = await setUp({ notifications: { "largest-silence": 2 } });
    await harness.frame(0, setAllHosts(20));
    const body = JSON.parse(JSON.stringify({ ...silenced, ...changes }));
    expect(captureRejection(() => harness.alerting.reporting.operations.silence(body, "eva"))).toContain(expectedError);
    expect(harness.alerting.reporting.silences()).toHaveLength(expectedError === "done" ? 1 : 0);
  });
});

test("limits the total cost of all silences, but still accepts plain names", async () => {
  const harness = await setUp();
  await harness.frame(0, setAllHosts(20));
  const silence = (hosts: string[]) =>
    captureRejection(() =>
      harness.alerting.reporting.operations.silence({ hosts, forMs: 60_000, why: "x", isConfirmed: true }, "eva"),
    );
  for (let i = 0; i < 20; i++) expect(silence(["*1,".repeat(50)])).toBe("done");
  expect(silence(["node*"])).toContain("conflict: too many silences have wildcards or host lists");
  expect(silence(["node1"])).toBe("done");
});

test("accepts host names without their domain", async () => {
  const harness = await setUp();
  await harness.frame(0, { "node1.cluster": 20, "node2.cluster": 20, "node3.cluster": 20 });
  const { hosts } = harness.alerting.reporting.operations.silence(silenced, "eva");
  expect(hosts).toEqual([{ cluster: "khab", count: 2, hosts: "node[1-2].cluster" }]);
});

describe("an acknowledgement", () => {
  const DAY = 24 * 60 * MINUTE;

  test("of a warning stops the reminders until the incident has cleared", async () => {
    const harness = await setUp({ triggers: [{ ...HOT, severity: "warning" }] });
    await harness.frame(0, setAllHosts(90));
    await harness.frame(MINUTE, setAllHosts(90));
    const { id, version } = getIncident(harness);
    const done = harness.alerting.reporting.operations.acknowledge(
      { incident: id, version, note: "fan ordered" },
      "eva",
    );
    expect(done.incident.acknowledgement).toMatchObject({ by: "eva", note: "fan ordered", untilMs: 0 });
    await harness.frameAfterPause(3 * DAY, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing"]);
    await harness.frame(3 * DAY + MINUTE, setAllHosts(20));
    await harness.frame(3 * DAY + 20 * MINUTE, setAllHosts(20));
    expect(getReportKinds(harness)).toEqual(["firing", "ended"]);
  });

  test("lets reminders resume once it expires or is withdrawn", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(90));
    await harness.frame(MINUTE, setAllHosts(90));
    const { id, version } = getIncident(harness);
    const { operations } = harness.alerting.reporting;
    operations.acknowledge({ incident: id, version, forMs: 36 * HOUR_MS }, "eva");
    await harness.frameAfterPause(1.4 * DAY, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing"]);
    await harness.frameAfterPause(1.6 * DAY, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing", "reminder"]);
    operations.acknowledge({ incident: id, version: getIncident(harness).version }, "eva");
    operations.withdrawAcknowledgement({ incident: id }, "eva");
    await harness.frameAfterPause(3 * DAY, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing", "reminder", "reminder"]);
  });

  test("is shown alongside a silence, and remains after the silence ends", async () => {
    const harness = await setUp();
    await harness.frame(0, { ...setAllHosts(20), node1: 90 });
    const { reporting } = harness.alerting;
    const { id, version } = getIncident(harness);
    reporting.operations.acknowledge({ incident: id, version, note: "fan ordered" }, "eva");
    expect(getIncident(harness).acknowledgement?.silenced).toBeUndefined();
    reporting.operations.silence(silenced, "ben");
    expect(getIncident(harness).acknowledgement?.silenced).toBe("silenced by ben: BIOS update");
    expect(harness.alerting.alerts()[0]?.audience?.held).toBe(
      "silenced by ben: BIOS update; acknowledged by eva: fan ordered",
    );
    await harness.frame(61 * MINUTE, { ...setAllHosts(20), node1: 90 });
    expect(harness.alerting.alerts()[0]?.audience?.held).toBe("acknowledged by eva: fan ordered");
  });

  test("keeps its note until a new note replaces it", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(90));
    const notes = [{ note: "fan ordered" }, { forMs: HOUR_MS }, { note: "" }, {}].map((changes) => {
      const { id, version } = getIncident(harness);
      const done = harness.alerting.reporting.operations.acknowledge({ incident: id, version, ...changes }, "eva");
      return done.incident.acknowledgement?.note;
    });
    expect(notes).toEqual(["fan ordered", "fan ordered", "", ""]);
  });

  test("of a critical incident expires after a day, so that the incident is not forgotten", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(90));
    await harness.frame(MINUTE, setAllHosts(90));
    const { id, version } = getIncident(harness);
    const { incident: done } = harness.alerting.reporting.operations.acknowledge({ incident: id, version }, "eva");
    expect(done.acknowledgement?.untilMs).toBe(START_MS + MINUTE * 1_000 + 24 * HOUR_MS);
    await harness.frameAfterPause(DAY, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing"]);
    await harness.frame(DAY + 2 * MINUTE, setAllHosts(90));
    expect(getReportKinds(harness)).toEqual(["firing", "reminder"]);
  });

  test("covers the alerts that the user saw, even if they fire again, but not newer alerts", async () => {
    const harness = await setUp();
    await harness.frame(0, { ...setAllHosts(20), node1: 90 });
    const { id, version } = getIncident(harness);
    const { operations } = harness.alerting.reporting;
    await harness.frame(MINUTE, { ...setAllHosts(20), node1: 90, node2: 90 });
    const { incident: done, joined } = operations.acknowledge({ incident: id, version }, "eva");
    expect([done.firing, done.acknowledgement?.covered, joined]).toEqual([2, 1, 1]);
    const getHoldReason = (host: string) =>
      harness.alerting.alerts().find(({ labels }) => labels["host"] === host)?.audience?.held;
    expect([getHoldReason("node1"), getHoldReason("node2")]).toEqual(["acknowledged by eva", undefined]);
    await harness.frame(2 * MINUTE, { ...setAllHosts(20), node2: 90 });
    await harness.frame(3 * MINUTE, { ...setAllHosts(20), node1: 90, node2: 90 });
    expect([getHoldReason("node1"), getHoldReason("node2")]).toEqual(["acknowledged by eva", undefined]);
    await harness.frame(10 * MINUTE, { ...setAllHosts(20), node1: 90, node2: 90 });
    expect(getReportKinds(harness)).toEqual(["firing", "growing"]);
    expect(captureRejection(() => operations.acknowledge({ incident: "none", version }, "eva"))).toContain(
      "there is no incident",
    );
    await harness.frame(11 * MINUTE, setAllHosts(20));
    const over = captureRejection(() =>
      operations.acknowledge({ incident: id, version: getIncident(harness).version }, "eva"),
    );
    expect(over).toBe("conflict: resolved at 22:24");
  });

  test("by a second user replaces the first only when explicitly requested", async () => {
    const harness = await setUp();
    await harness.frame(0, setAllHosts(90));
    const { operations } = harness.alerting.reporting;
    const { id, version } = getIncident(harness);
    const seen = { incident: id, version };
    const { acknowledgement } = operations.acknowledge({ ...seen, note: "fan ordered" }, "op1").incident;
    const first = "conflict: acknowledged by op1 at 22:13: fan ordered";
    expect(captureRejection(() => operations.acknowledge({ ...seen, note: "mine" }, "op2"))).toBe(first);
    expect(getIncident(harness).acknowledgement?.by).toBe("op1");
    await harness.frame(MINUTE, setAllHosts(90));
    const acknowledgedMs = acknowledgement?.atMs;
    const { incident: done } = operations.acknowledge({ ...seen, acknowledgedMs, note: "mine" }, "op2");
    expect(done.acknowledgement).toMatchObject({ by: "op2", note: "mine", covered: 3 });
    // The first user's page still shows an undo button.
    const undo = () => operations.withdrawAcknowledgement({ incident: id, acknowledgedMs }, "op1");
    expect(captureRejection(undo)).toBe("conflict: acknowledged by op2 at 22:14: mine");
    operations.withdrawAcknowledgement({ incident: id }, "op1");
    expect(captureRejection(undo)).toBe("conflict: hot is not acknowledged");
  });
});

test("a preview lists other silences for the same hosts and time", async () => {
  const harness = await setUp();
  await harness.frame(0, setAllHosts(20));
  const { operations } = harness.alerting.reporting;
  const listOtherAuthors = (changes: object) =>
    operations.preview({ ...silenced, ...changes }, "eva").others.map(({ by }) => by);
  operations.silence({ ...silenced, hosts: ["node[2-3]"] }, "op2");
  operations.silence({ ...silenced, hosts: ["node1"], triggers: ["other"], isConfirmed: true }, "op3");
  expect(listOtherAuthors({})).toEqual(["op2"]);
  expect(listOtherAuthors({ hosts: ["node1"] })).toEqual([]);
  expect(listOtherAuthors({ hosts: undefined, triggers: ["hot"] })).toEqual(["op2"]);
  expect(listOtherAuthors({ fromMs: START_MS + HOUR_MS })).toEqual([]);
});

test("rejects changes while the journal cannot be written", async () => {
  const harness = await setUp();
  await harness.frame(0, setAllHosts(90));
  const { id, version } = getIncident(harness);
  harness.files.freeBytes = 0;
  const { operations } = harness.alerting.reporting;
  expect(captureRejection(() => operations.silence(silenced, "eva"))).toContain("unavailable: nothing was changed");
  expect(captureRejection(() => operations.acknowledge({ incident: id, version }, "eva"))).toContain("unavailable");
  expect([harness.alerting.reporting.silences(), getIncident(harness).acknowledgement]).toEqual([[], undefined]);
});
