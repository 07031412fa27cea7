/** Notification fixtures for delivery tests, in the form that the policy creates them. */

import { silentLogger } from "../../../core/base/log.js";
import { receiversSchema } from "../../../triggers/config.js";
import { createReceiver } from "../../../triggers/notify/list.js";
import type { Delivery, Receiver, ReceiverContext } from "../../../triggers/notify/receiver.js";
import { withStepListener } from "../../../triggers/notify/steps.js";
import type { IncidentReport, Notification, NotificationItem } from "../../../triggers/state/incident.js";

export const AT = Date.UTC(2026, 10, 21, 20, 0, 0);

export const SITE = { timezone: "Europe/Berlin", link: "https://monitor.example" };

export const item: NotificationItem = {
  labels: { cluster: "khab", host: "node3" },
  evidence: "cpu_temp = 85 Celsius",
  description: "",
  activeAtMs: AT,
  firedAtMs: AT + 90_500,
  endedAtMs: 0,
};

export const report: IncidentReport = {
  kind: "firing",
  incident: "1f-9a3b",
  version: 1,
  trigger: "cpu-too-hot",
  severity: "critical",
  condition: "cpu_temp > 70",
  forMs: 60_000,
  cluster: "khab",
  place: "node3",
  count: 1,
  total: 1,
  openedMs: AT + 90_500,
  returns: 0,
  items: [item],
  alerts: [1],
  suppressed: [],
};

export const ended: IncidentReport = {
  ...report,
  kind: "ended",
  items: [{ ...item, evidence: "cpu_temp = 60 Celsius", endedAtMs: AT + 400_000, ending: "resolved" }],
};

/**
 * Creates a notification with one report per argument.
 * @param reports overrides of the default report, one per incident
 */
export function createNotification(...reports: readonly Partial<IncidentReport>[]): Notification {
  return {
    id: "1f-9a3b-firing-ops",
    thread: "1f-9a3b-firing-ops",
    receiver: "ops",
    createdMs: AT + 120_000,
    reports: reports.map((changes) => ({ ...report, ...changes })),
    unrecorded: false,
  };
}

export const fired = createNotification({});

/** A name that a malicious host might send. */
export const HOSTILE = "a\r\nBcc: x@y\u202e<b>&[c](http://d) @channel `*_";

/**
 * Creates a receiver named "ops".
 * @param config the receiver's settings, as written in the YAML file
 */
export function createTestReceiver(config: object, context: Partial<ReceiverContext> = {}): Receiver {
  const parsed = receiversSchema.parse({ ops: config })["ops"];
  if (parsed === undefined || parsed.type === "duty") throw new Error("no receiver");
  return createReceiver(parsed, { logger: silentLogger, site: SITE, ...context });
}

/** Delivers a notification to all recipients of a receiver, and collects the steps in `steps` if it is given. */
export function deliver(to: Receiver, notification = fired, steps?: string[]): Promise<Delivery> {
  const { signal } = new AbortController();
  const onStep = (step: string) => steps?.push(step);
  return to.deliver(notification, to.recipients, steps === undefined ? signal : withStepListener(signal, onStep));
}
