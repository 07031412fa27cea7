/** Silences and acknowledgements made by people, in a complete engine. */

import { describe, expect, test } from "vitest";
import { Rejection } from "../../../core/base/rejection.js";
import type { IncidentStatus } from "../../../core/model/alerts/incident.js";
import { HOUR_MS } from "../../../core/model/util/duration.js";
import { Harness, type HarnessOptions, START_MS } from "../support/harness.js";

const MINUTE = 60;
const HOT = { name: "hot", when: "x > 70", severity: "critical", notify: ["ops"] };
const NODES = ["node1", "node2", "node3"];

const all = (value: number) => Object.fromEntries(NODES.map((node) => [node, value]));

async function harness(options: Partial<HarnessOptions> = {}): Promise<Harness> {
  return Harness.started({ triggers: [HOT], notifications: {}, ...options });
}

const silenced = { hosts: ["node[1-2]"], forMs: HOUR_MS, why: "BIOS update" };

function rejection(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    if (error instanceof Rejection) return `${error.kind}: ${error.message}`;
    throw error;
  }
  return "done";
}

const incident = ({ alerting }: Harness): IncidentStatus => alerting.reporting.incidents()[0] as IncidentStatus;
const subjects = ({ ops }: Harness) => ops.attempts.map(({ reports }) => reports[0]?.kind);

describe("a silence", () => {
  test("shows what it matches and suppresses, and suppresses that until it ends", async () => {
    const world = await harness();
    await world.frame(0, { ...all(20), node1: 90 });
    const preview = world.alerting.reporting.operations.preview(silenced, "eva");
    expect(preview).toEqual({
      hosts: [{ cluster: "khab", count: 2, hosts: "node[1-2]" }],
      alerts: [{ trigger: "hot", severity: "critical", place: "node1" }],
      held: [{ trigger: "hot", place: "node1", receiver: "ops", atMs: START_MS + 30_000 }],
      others: [],
      doubt: "",
    });
    expect(world.alerting.reporting.silences()).toEqual([]);
    const { silence } = world.alerting.reporting.operations.silence(silenced, "eva");
    const covered = { hosts: "node[1-2]", clusters: "*" };
    expect(silence).toMatchObject({ what: "node[1-2]", by: "eva", why: "BIOS update", firing: 1, ...covered });
    await world.frame(59 * MINUTE, { ...all(20), node1: 90 });
    expect(subjects(world)).toEqual([]);
    expect(incident(world).suppressed).toEqual([{ reason: "silenced by eva: BIOS update", count: 1 }]);
    await world.frame(61 * MINUTE, { ...all(20), node1: 90 });
    expect(subjects(world)).toEqual(["firing"]);
  });

  test("that is ended early no longer suppresses anything", async () => {
    const world = await harness();
    await world.frame(0, all(90));
    const { silence } = world.alerting.reporting.operations.silence({ ...silenced, hosts: ["node*"] }, "eva");
    await world.frame(10 * MINUTE, all(90));
    const { ended, again } = world.alerting.reporting.operations.endSilence({ id: silence.id }, "ben");
    expect(ended).toBe("node*");
    await world.frame(11 * MINUTE, all(90));
    expect(subjects(world)).toEqual(["firing"]);
    expect(rejection(() => world.alerting.reporting.operations.endSilence({ id: silence.id }, "ben"))).toContain(
      "conflict: there is no",
    );
    const events = world.allEvents.filter(({ kind }) => kind.startsWith("silence")).map(({ message }) => message);
    expect(events).toEqual([
      expect.stringMatching(/^eva silenced node\* until .*: BIOS update$/),
      "ben ended the silence for node*",
    ]);
    // Somebody ended the wrong one.
    const restored = world.alerting.reporting.operations.silence(again, "ben").silence;
    expect(restored).toMatchObject({ what: "node*", why: "BIOS update", untilMs: silence.untilMs });
  });

  test("survives a crash", async () => {
    const world = await harness();
    await world.frame(0, all(90));
    world.alerting.reporting.operations.silence({ ...silenced, hosts: ["node*"] }, "eva");
    const next = await world.killed();
    await next.frame(10 * MINUTE, all(90));
    expect(next.alerting.reporting.silences()).toHaveLength(1);
    expect(subjects(next)).toEqual([]);
  });

  test("for maintenance begins at the announced time", async () => {
    const world = await harness();
    await world.frame(0, all(20));
    const fromMs = START_MS + 30 * MINUTE * 1_000;
    world.alerting.reporting.operations.silence({ ...silenced, kind: "maintenance", hosts: ["node*"], fromMs }, "eva");
    await world.frame(10 * MINUTE, { ...all(20), node1: 90 });
    await world.frame(11 * MINUTE, { ...all(20), node1: 90 });
    expect(subjects(world)).toEqual(["firing"]);
    await world.frame(31 * MINUTE, { ...all(20), node1: 90, node2: 90 });
    await world.frame(50 * MINUTE, { ...all(20), node1: 90, node2: 90 });
    expect(subjects(world)).toEqual(["firing"]);
  });

  test("that starts in the past does not last any longer", async () => {
    const world = await harness();
    await world.frame(0, all(20));
    const { silence } = world.alerting.reporting.operations.silence(
      { ...silenced, fromMs: START_MS - HOUR_MS / 2 },
      "eva",
    );
    expect(silence).toMatchObject({ fromMs: START_MS, untilMs: START_MS + HOUR_MS / 2 });
  });

  test.each<[string, object]>([
    [
      "invalid: expected hosts, a cluster, a trigger or a label: a silence needs at least one of them",
      { hosts: undefined },
    ],
    ["invalid: a silence can last at most 30d", { forMs: 31 * 24 * HOUR_MS }],
    ["invalid: its end is in the past", { fromMs: START_MS - HOUR_MS }],
    ["done", { fromMs: START_MS - HOUR_MS + 1_000 }],
    ["invalid: forMs: expected at least 60000", { forMs: 1 }],
    ["invalid: why: expected a reason", { why: " " }],
    ["invalid: why: expected one line without control characters", { why: "a\u001b[2Jb" }],
    ["invalid: Unrecognized key", { host: "node1" }],
    ["invalid: hosts: expected at most 500 lists", { hosts: Array.from({ length: 501 }, () => "node[1-2]") }],
    ["invalid: hosts: expected at most 500 lists such as node[01-04], and 50 patterns", { hosts: ["n*,".repeat(51)] }],
    ["unconfirmed: gpu1 matches no host", { hosts: ["gpu1"] }],
    ["unconfirmed: no known host matches node1 on host node2", { hosts: ["node1"], labels: { host: "node2" } }],
    ["unconfirmed: gpu1 matches no host", { hosts: ["node1,gpu1"] }],
    ["unconfirmed: gpu[1-3] matches no host", { hosts: ["gpu1", "node1", "gpu[2-3]"] }],
    ["done", { hosts: ["node1,gpu1"], isConfirmed: true }],
    ["done", { hosts: ["node[2-9]"] }],
    ["unconfirmed: 3 hosts match, more than 2", { hosts: ["node*"] }],
    ["unconfirmed: everything matches", { hosts: ["*"] }],
    ["unconfirmed: everything matches", { hosts: undefined, clusters: ["*"] }],
    ["unconfirmed: everything matches", { hosts: undefined, triggers: ["**"] }],
    ["done", { hosts: ["*"], isConfirmed: true }],
    ["done", { hosts: undefined, triggers: ["hot"] }],
    ["unconfirmed: hit matches no trigger (did you mean hot?)", { triggers: ["hot", "hit"] }],
    ["unconfirmed: swap* matches no trigger", { hosts: undefined, triggers: ["swap*"] }],
  ])("%s", async (answer, changes) => {
    const world = await harness({ notifications: { "largest-silence": 2 } });
    await world.frame(0, all(20));
    const body = JSON.parse(JSON.stringify({ ...silenced, ...changes }));
    expect(rejection(() => world.alerting.reporting.operations.silence(body, "eva"))).toContain(answer);
    expect(world.alerting.reporting.silences()).toHaveLength(answer === "done" ? 1 : 0);
  });
});

test("hosts can be given without their domain", async () => {
  const world = await harness();
  await world.frame(0, { "node1.cluster": 20, "node2.cluster": 20, "node3.cluster": 20 });
  const { hosts } = world.alerting.reporting.operations.silence(silenced, "eva");
  expect(hosts).toEqual([{ cluster: "khab", count: 2, hosts: "node[1-2].cluster" }]);
});

describe("an acknowledgement", () => {
  const DAY = 24 * 60 * MINUTE;

  test("of a warning stops the reminders until the incident has cleared", async () => {
    const world = await harness({ triggers: [{ ...HOT, severity: "warning" }] });
    await world.frame(0, all(90));
    await world.frame(MINUTE, all(90));
    const { id, version } = incident(world);
    const done = world.alerting.reporting.operations.acknowledge({ incident: id, version, note: "fan ordered" }, "eva");
    expect(done.incident.acknowledgement).toMatchObject({ by: "eva", note: "fan ordered", untilMs: 0 });
    await world.later(3 * DAY, all(90));
    expect(subjects(world)).toEqual(["firing"]);
    await world.frame(3 * DAY + MINUTE, all(20));
    await world.frame(3 * DAY + 20 * MINUTE, all(20));
    expect(subjects(world)).toEqual(["firing", "ended"]);
  });

  test("for a limited time lets reminders resume afterwards, and so does one that is withdrawn", async () => {
    const world = await harness();
    await world.frame(0, all(90));
    await world.frame(MINUTE, all(90));
    const { id, version } = incident(world);
    const { operations } = world.alerting.reporting;
    operations.acknowledge({ incident: id, version, forMs: 36 * HOUR_MS }, "eva");
    await world.later(1.4 * DAY, all(90));
    expect(subjects(world)).toEqual(["firing"]);
    await world.later(1.6 * DAY, all(90));
    expect(subjects(world)).toEqual(["firing", "reminder"]);
    operations.acknowledge({ incident: id, version: incident(world).version }, "eva");
    operations.endAcknowledgement({ incident: id }, "eva");
    await world.later(3 * DAY, all(90));
    expect(subjects(world)).toEqual(["firing", "reminder", "reminder"]);
  });

  test("is shown together with a silence, and outlasts it", async () => {
    const world = await harness();
    await world.frame(0, { ...all(20), node1: 90 });
    const { reporting } = world.alerting;
    const { id, version } = incident(world);
    reporting.operations.acknowledge({ incident: id, version, note: "fan ordered" }, "eva");
    expect(incident(world).acknowledgement?.silenced).toBeUndefined();
    reporting.operations.silence(silenced, "ben");
    expect(incident(world).acknowledgement?.silenced).toBe("silenced by ben: BIOS update");
    expect(world.alerting.alerts()[0]?.audience?.held).toBe(
      "silenced by ben: BIOS update; acknowledged by eva: fan ordered",
    );
    await world.frame(61 * MINUTE, { ...all(20), node1: 90 });
    expect(world.alerting.alerts()[0]?.audience?.held).toBe("acknowledged by eva: fan ordered");
  });

  test("keeps its note until it gets another one", async () => {
    const world = await harness();
    await world.frame(0, all(90));
    const notes = [{ note: "fan ordered" }, { forMs: HOUR_MS }, { note: "" }, {}].map((changes) => {
      const { id, version } = incident(world);
      const done = world.alerting.reporting.operations.acknowledge({ incident: id, version, ...changes }, "eva");
      return done.incident.acknowledgement?.note;
    });
    expect(notes).toEqual(["fan ordered", "fan ordered", "", ""]);
  });

  test("of a critical incident lasts a day, so that nobody forgets it forever", async () => {
    const world = await harness();
    await world.frame(0, all(90));
    await world.frame(MINUTE, all(90));
    const { id, version } = incident(world);
    const { incident: done } = world.alerting.reporting.operations.acknowledge({ incident: id, version }, "eva");
    expect(done.acknowledgement?.untilMs).toBe(START_MS + MINUTE * 1_000 + 24 * HOUR_MS);
    await world.later(DAY, all(90));
    expect(subjects(world)).toEqual(["firing"]);
    await world.frame(DAY + 2 * MINUTE, all(90));
    expect(subjects(world)).toEqual(["firing", "reminder"]);
  });

  test("covers the alerts that the person saw, even if they come back; later ones are news", async () => {
    const world = await harness();
    await world.frame(0, { ...all(20), node1: 90 });
    const { id, version } = incident(world);
    const { operations } = world.alerting.reporting;
    await world.frame(MINUTE, { ...all(20), node1: 90, node2: 90 });
    const { incident: done, joined } = operations.acknowledge({ incident: id, version }, "eva");
    expect([done.firing, done.acknowledgement?.covered, joined]).toEqual([2, 1, 1]);
    const heldOn = (host: string) =>
      world.alerting.alerts().find(({ labels }) => labels["host"] === host)?.audience?.held;
    expect([heldOn("node1"), heldOn("node2")]).toEqual(["acknowledged by eva", undefined]);
    await world.frame(2 * MINUTE, { ...all(20), node2: 90 });
    await world.frame(3 * MINUTE, { ...all(20), node1: 90, node2: 90 });
    expect([heldOn("node1"), heldOn("node2")]).toEqual(["acknowledged by eva", undefined]);
    await world.frame(10 * MINUTE, { ...all(20), node1: 90, node2: 90 });
    expect(subjects(world)).toEqual(["firing", "growing"]);
    expect(rejection(() => operations.acknowledge({ incident: "none", version }, "eva"))).toContain(
      "there is no incident",
    );
    await world.frame(11 * MINUTE, all(20));
    const over = rejection(() => operations.acknowledge({ incident: id, version: incident(world).version }, "eva"));
    expect(over).toBe("conflict: resolved at 22:24");
  });

  test("by a second person replaces the first one only knowingly", async () => {
    const world = await harness();
    await world.frame(0, all(90));
    const { operations } = world.alerting.reporting;
    const { id, version } = incident(world);
    const seen = { incident: id, version };
    const { acknowledgement } = operations.acknowledge({ ...seen, note: "fan ordered" }, "op1").incident;
    const first = "conflict: acknowledged by op1 at 22:13: fan ordered";
    expect(rejection(() => operations.acknowledge({ ...seen, note: "mine" }, "op2"))).toBe(first);
    expect(incident(world).acknowledgement?.by).toBe("op1");
    await world.frame(MINUTE, all(90));
    const acknowledgedMs = acknowledgement?.atMs;
    const { incident: done } = operations.acknowledge({ ...seen, acknowledgedMs, note: "mine" }, "op2");
    expect(done.acknowledgement).toMatchObject({ by: "op2", note: "mine", covered: 3 });
    // The first person's page still has an undo button.
    const undo = () => operations.endAcknowledgement({ incident: id, acknowledgedMs }, "op1");
    expect(rejection(undo)).toBe("conflict: acknowledged by op2 at 22:14: mine");
    operations.endAcknowledgement({ incident: id }, "op1");
    expect(rejection(undo)).toBe("conflict: hot is not acknowledged");
  });
});

test("a preview lists other silences for the same hosts and time", async () => {
  const world = await harness();
  await world.frame(0, all(20));
  const { operations } = world.alerting.reporting;
  const others = (changes: object) => operations.preview({ ...silenced, ...changes }, "eva").others.map(({ by }) => by);
  operations.silence({ ...silenced, hosts: ["node[2-3]"] }, "op2");
  operations.silence({ ...silenced, hosts: ["node1"], triggers: ["other"], isConfirmed: true }, "op3");
  expect(others({})).toEqual(["op2"]);
  expect(others({ hosts: ["node1"] })).toEqual([]);
  expect(others({ hosts: undefined, triggers: ["hot"] })).toEqual(["op2"]);
  expect(others({ fromMs: START_MS + HOUR_MS })).toEqual([]);
});

test("nothing is changed while the journal cannot be written", async () => {
  const world = await harness();
  await world.frame(0, all(90));
  const { id, version } = incident(world);
  world.files.freeBytes = 0;
  const { operations } = world.alerting.reporting;
  expect(rejection(() => operations.silence(silenced, "eva"))).toContain("unavailable: nothing was changed");
  expect(rejection(() => operations.acknowledge({ incident: id, version }, "eva"))).toContain("unavailable");
  expect([world.alerting.reporting.silences(), incident(world).acknowledgement]).toEqual([[], undefined]);
});
