import { expect, test } from "vitest";
import { NOTHING_SENT, type Receiver } from "../../../triggers/notify/receiver.js";
import { Harness, TestReceiver } from "../support/harness.js";

class RepeatingReceiver extends TestReceiver {
  /** One entry per repeated notification, such as "hot node1,node2". */
  repeats: string[] = [];
  isDown = false;

  readonly repeat: NonNullable<Receiver["repeat"]> = async (firing) => {
    const reports = firing();
    this.repeats.push(
      reports.map(({ trigger, items }) => `${trigger} ${items.map(({ labels }) => labels["host"])}`).join(";"),
    );
    const deferred = this.recipients.map((recipient) => ({ recipient, reason: "451 later" }));
    return this.isDown ? { ...NOTHING_SENT, deferred } : { ...NOTHING_SENT, delivered: this.recipients };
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

test("reports a receiver that fails while alerts are only being resent, until a resend arrives", async () => {
  const ops = new RepeatingReceiver();
  const triggers = [{ name: "hot", when: "x > 70", notify: ["ops"] }];
  const receivers = new Map([["ops", ops]]);
  const h = await Harness.started({ triggers, notifications: { "group-wait": "0s" }, receivers });
  await h.frame(0, { node1: 90 });
  ops.isDown = true;
  await h.frame(61, { node1: 90 });
  expect(h.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 0, message: "451 later" }]);
  ops.isDown = false;
  await h.frame(122, { node1: 90 });
  expect(h.alerting.health().receivers).toEqual([{ receiver: "ops", queued: 0, message: "" }]);
});
