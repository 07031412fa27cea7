import { expect, test } from "vitest";
import { type AttemptResult, ReceiverQueue } from "../../../triggers/notify/queue.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { deferAll, TestReceiver } from "../support/harness.js";
import { createNotification, fired } from "./notifications.js";

test.each([
  ["longer than the default", 600_000, 600_000],
  ["shorter than the default", 10, 1_000],
])("handles a retry delay requested by the server: %s", async (_what, retryAfterMs, expectedMs) => {
  const clock = new VirtualClock(fired.createdMs);
  const receiver = new TestReceiver();
  receiver.respond = (_notification, recipients) => ({
    delivered: [],
    rejected: [],
    deferred: recipients.map((recipient) => ({ recipient, reason: "429", retryAfterMs })),
  });
  const queue = new ReceiverQueue({
    name: "ops",
    receiver,
    clock,
    lookUp: () => fired,
    onSettled: () => {},
    deferred: () => {},
  });
  queue.push(fired);
  await clock.advance(expectedMs - 1);
  expect(receiver.attempts.length).toBe(1);
  await clock.advance(1);
  expect(receiver.attempts.length).toBe(2);
  await queue.stop(0);
});

test("retries every 30 s for an hour, then every 2 minutes, and gives up after a week", async () => {
  const weekS = 7 * 86_400;
  const clock = new VirtualClock(fired.createdMs);
  const receiver = new TestReceiver();
  const timesS: number[] = [];
  receiver.respond = (notification, recipients) => {
    timesS.push((clock.nowMs() - fired.createdMs) / 1_000);
    return deferAll(notification, recipients);
  };
  const results: AttemptResult[] = [];
  const onSettled = (_notification: unknown, result: AttemptResult) => void results.push(result);
  const queue = new ReceiverQueue({ name: "ops", receiver, clock, lookUp: () => fired, onSettled, deferred: () => {} });
  queue.push(fired);
  await clock.advance((weekS + 3_600) * 1_000);
  expect(timesS.slice(0, 9)).toEqual([0, 1, 3, 7, 15, 31, 61, 91, 121]);
  const delaysS = timesS.slice(1).map((timeS, i) => timeS - (timesS[i] ?? 0));
  expect(Math.max(...delaysS.filter((_, i) => (timesS[i] ?? 0) < 3_400))).toBe(30);
  expect(delaysS.at(-1)).toBe(120);
  expect(timesS.filter((timeS) => timeS >= weekS)).toHaveLength(1);
  expect(results).toMatchObject([{ isDropped: true, isLast: true, rejected: [{ reason: "451 later" }] }]);
  expect(queue.length).toBe(0);
});

test("does not send the end of an incident before a start that the server refuses, but sends other incidents", async () => {
  const clock = new VirtualClock(fired.createdMs);
  const queued = [
    { ...fired, id: "start" },
    { ...createNotification({ kind: "ended" }), id: "end" },
    { ...createNotification({ incident: "other" }), id: "other" },
  ];
  const receiver = new TestReceiver();
  receiver.respond = (notification, recipients) => ({
    ...deferAll(notification, recipients),
    isNotificationRejected: true,
  });
  const lookUp = (id: string) => queued.find((notification) => notification.id === id);
  const queue = new ReceiverQueue({ name: "ops", receiver, clock, lookUp, onSettled: () => {}, deferred: () => {} });
  queue.push(...queued);
  await clock.advance(1_000);
  expect(receiver.attempts.map(({ id }) => id)).toEqual(["start", "other", "start", "other"]);
  await queue.stop(0);
});
