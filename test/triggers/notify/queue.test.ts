import { expect, test } from "vitest";
import { ReceiverQueue } from "../../../triggers/notify/queue.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { TestReceiver } from "../support/harness.js";
import { fired } from "./notifications.js";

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
