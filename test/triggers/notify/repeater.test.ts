import { expect, test } from "vitest";
import type { Receiver } from "../../../triggers/notify/receiver.js";
import { Harness, TestReceiver } from "../support/harness.js";

class RepeatingReceiver extends TestReceiver {
  /** One entry per repeated notification, such as "hot node1,node2". */
  repeats: string[] = [];

  readonly repeat: NonNullable<Receiver["repeat"]> = async (firing) => {
    const reports = firing();
    this.repeats.push(
      reports.map(({ trigger, items }) => `${trigger} ${items.map(({ labels }) => labels["host"])}`).join(";"),
    );
  };

  takeRepeats(): string[] {
    return this.repeats.splice(0);
  }
}

test("resends firing alerts every minute until they are reported as resolved, even after a crash", async () => {
  const ops = new RepeatingReceiver();
  const notifications = { "group-wait": "0s", "cleared-for": "1m" };
  const triggers = [{ name: "hot", when: "x > 70", notify: ["ops"] }];
  const h = await Harness.started({ triggers, notifications, receivers: new Map([["ops", ops]]) });
  await h.frame(0, { node1: 90 });
  await h.frame(15, { node2: 90 });
  await h.frame(61, { node1: 90, node2: 90 });
  expect(ops.takeRepeats()).toEqual(["", "hot node1"]);

  const after = await h.crashAndRestart();
  expect(ops.takeRepeats()).toEqual(["hot node1"]);
  await after.frame(0, { node1: 20, node2: 20 });
  await after.clock.advance(180_000);
  expect(ops.takeRepeats().at(-1)).toEqual("");
  await after.alerting.stop();
  expect(after.clock.pendingTimers).toBe(0);
});
