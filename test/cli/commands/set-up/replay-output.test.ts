import { describe, expect, test } from "vitest";
import { formatReplay } from "../../../../cli/commands/set-up/replay-output.js";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import { type TriggerConfig, triggersSchema } from "../../../../triggers/config.js";
import type { NotificationCounts } from "../../../../triggers/replay/notifications.js";
import type { ReplayedTrigger } from "../../../../triggers/replay/replay.js";

const START_MS = Date.UTC(2026, 10, 1);
const RANGE = { fromMs: START_MS, toMs: START_MS + 14 * 24 * HOUR_MS, stepMs: 60_000 };
const OPTIONS = { json: false, header: true, color: false, width: 80 };

/**
 * Creates the replay result of a trigger.
 * @param incidents the host, first hour and last hour of each incident
 */
function createReplayedTrigger(
  name: string,
  incidents: [string, number, number?][],
  knownFromMs?: number,
): ReplayedTrigger {
  const trigger = triggersSchema.parse([{ name, when: "x > 1", notify: ["ops"] }])[0] as TriggerConfig;
  return {
    trigger,
    incidents: incidents.map(([host, from, to]) => ({
      trigger: name,
      labels: { cluster: "khab", host },
      severity: "critical",
      fromMs: START_MS + from * HOUR_MS,
      toMs: to === undefined ? undefined : START_MS + to * HOUR_MS,
    })),
    knownFromMs,
  };
}

const createSentCounts = (total: number): NotificationCounts => ({ total, byTrigger: new Map([["hot", total]]) });

const hot = createReplayedTrigger("hot", [["n1", 1, 3], ["n2", 300]], START_MS); // biome-ignore format: easier to read on one line

describe("table output", () => {
  test("lists the incidents for a single configuration", () => {
    expect(
      formatReplay(
        { ...RANGE, triggers: [hot, createReplayedTrigger("blind", [])], sent: createSentCounts(3) },
        OPTIONS,
      ),
    ).toEqual([
      "TRIGGER  ABOUT      FROM                  TO                    LASTED",
      "hot      n1 (khab)  2026-11-01T01:00:00Z  2026-11-01T03:00:00Z      2h",
      "hot      n2 (khab)  2026-11-13T12:00:00Z  still firing          1d 12h",
      "",
      "TRIGGER  INCIDENTS  NOTIFICATIONS  DATA",
      "hot              2              3",
      "blind            0              0  not recorded",
      "",
      "3 notifications, 1.5 a week",
    ]);
  });

  test("lists the differences between two configurations", () => {
    const triggers = [createReplayedTrigger("hot", [["n1", 2, 5], ["n3", 7, 8]], START_MS)]; // biome-ignore format: easier to read on one line
    const against = { triggers, sent: createSentCounts(4) };
    expect(formatReplay({ ...RANGE, triggers: [hot], sent: createSentCounts(3), against }, OPTIONS)).toEqual([
      "   TRIGGER  ABOUT      FROM                  TO                    LASTED",
      "-  hot      n3 (khab)  2026-11-01T07:00:00Z  2026-11-01T08:00:00Z      1h",
      "+  hot      n2 (khab)  2026-11-13T12:00:00Z  still firing          1d 12h",
      "",
      "TRIGGER  INCIDENTS  NOTIFICATIONS  DATA",
      "hot              2         4 -> 3",
      "",
      "3 notifications, 1.5 a week; with the other file: 4 notifications, 2.0 a week",
    ]);
  });
});

test("prints JSON", () => {
  const triggers = [createReplayedTrigger("hot", [["n1", 1, 3]], START_MS)];
  expect(
    JSON.parse(formatReplay({ ...RANGE, triggers, sent: createSentCounts(2) }, { ...OPTIONS, json: true }).join("\n")),
  ).toEqual({
    from: "2026-11-01T00:00:00Z",
    to: "2026-11-15T00:00:00Z",
    stepMs: 60_000,
    incidents: [
      {
        trigger: "hot",
        labels: { cluster: "khab", host: "n1" },
        from: "2026-11-01T01:00:00Z",
        to: "2026-11-01T03:00:00Z",
      },
    ],
    triggers: [{ name: "hot", incidents: 1, notifications: 2, dataFrom: "2026-11-01T00:00:00Z" }],
  });
});
