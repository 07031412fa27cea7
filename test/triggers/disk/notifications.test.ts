import { expect, test } from "vitest";
import { withDiskEstimates } from "../../../triggers/disk/disk-estimates.js";
import { NOTHING_SENT } from "../../../triggers/notify/receiver.js";
import { formatNotification } from "../../../triggers/notify/text.js";
import type { IncidentReport } from "../../../triggers/state/incident.js";
import { createNotification, report, SITE } from "../notify/notifications.js";
import { Harness, TestReceiver } from "../support/harness.js";

const SAMPLE_INTERVAL_S = 180;

async function runDisks(h: Harness, hours: number, usedPercent: (hours: number) => number): Promise<void> {
  const startS = h.nowS;
  for (let atS = SAMPLE_INTERVAL_S; atS <= hours * 3_600; atS += SAMPLE_INTERVAL_S) {
    const values = { "head1:part_max_used": usedPercent(atS / 3_600), "head2:part_max_used": 89 };
    await h.frame(startS + atS, values);
  }
}

test("sends one warning with the estimated time until a disk is full, and a recovery after cleanup", async () => {
  const h = await Harness.started({ triggers: [{ name: "infra-disk-filling", on: { host: "head*" } }] });
  await runDisks(h, 8, (hours) => 70 + 3 * hours);
  expect(h.ops.notified).toEqual(["firing infra-disk-filling head1"]);
  const [{ reports = [] } = {}] = h.ops.attempts;
  expect(reports[0]?.items[0]?.description).toBe("At this rate the fullest disk will be full in 2 to 6 h");
  expect(formatNotification(createNotification(...reports), SITE).body).toContain(
    " = 88.9, disk_full_seconds = 2 to 6 h\n",
  );
  await runDisks(h, 0.2, () => 40);
  expect(h.ops.notified.slice(1)).toEqual(["ended infra-disk-filling head1"]);
  expect(h.ops.attempts[1]?.reports[0]?.items[0]?.description).not.toContain("At this rate");
});

test("includes the estimate in other disk alerts when it is available", async () => {
  const customTrigger = {
    name: "own",
    when: "part_max_used > 88",
    for: "1m",
    severity: "critical",
    description: "Ask eva",
  };
  const h = await Harness.started({ triggers: [customTrigger] });
  await runDisks(h, 7, (hours) => 70 + 3 * hours);
  const texts = h.ops.attempts.flatMap(({ reports }) =>
    reports.flatMap(({ items }) => items.map(({ labels, description }) => [labels["host"], description])),
  );
  expect(texts).toEqual([
    ["head2", "Ask eva"],
    ["head1", "Ask eva. At this rate the fullest disk will be full in 2 to 6 h"],
  ]);
});

test("includes the latest estimate in repeated Alertmanager notifications", async () => {
  let seconds = 3_600;
  const repeated: string[] = [];
  const repeat = async (firing: () => readonly IncidentReport[]) => {
    repeated.push(...firing().flatMap(({ items }) => items.map(({ description }) => description)));
    return NOTHING_SENT;
  };
  const receiver = withDiskEstimates(Object.assign(new TestReceiver(), { repeat }), () => seconds);
  const { signal } = new AbortController();
  const firing = () => [{ ...report, condition: "part_max_used > 90" }, report];
  await receiver.repeat?.(firing, signal);
  seconds = 1_800;
  await receiver.repeat?.(firing, signal);
  const estimate = "At this rate the fullest disk will be full in";
  expect(repeated).toEqual([`${estimate} 40 to 90 min`, "", `${estimate} 20 to 50 min`, ""]);
});
