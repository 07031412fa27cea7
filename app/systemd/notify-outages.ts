/** Sends the messages about outages that are due. This runs as the collector's user, but without the collector. */
import type { Clock } from "../../core/base/clock.js";
import type { Logger } from "../../core/base/log.js";
import { DAY_MS } from "../../core/model/util/duration.js";
import type { ReceiverConfig } from "../../triggers/notify/list.js";
import type { Receiver } from "../../triggers/notify/receiver.js";
import { createRouter } from "../../triggers/policy/routes.js";
import type { Notification } from "../../triggers/state/incident.js";
import { formatOutage, type MessageContext, toAlert, toReport } from "./outage-message.js";
import type { Notice, Outage } from "./outages.js";
import type { ReceiverSettings } from "./saved-receivers.js";

export interface NotifyContext extends MessageContext {
  readonly settings: ReceiverSettings;
  /** Returns the people on duty for a roster, otherwise the receiver itself. */
  readonly resolveReceiver: (name: string) => readonly string[];
  readonly createReceiver: (config: ReceiverConfig) => Receiver;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** These types would pass on a preformatted message with the severity "info", so they get only the incident. */
const TYPES_WITHOUT_TEXT: readonly ReceiverConfig["type"][] = ["alertmanager", "syslog"];

/**
 * Sends each receiver the message that it is due, if any. What cannot be delivered is retried by the next call.
 * @returns the outages with their updated notices, except for those whose end has been reported to everybody
 */
export async function notifyOutages(outages: readonly Outage[], context: NotifyContext): Promise<Outage[]> {
  const updated = await Promise.all(
    outages.map(async (outage): Promise<Outage> => {
      if (outage.isPaused) return outage;
      const entries = listReceivers(outage, context).map(async ([name, config]) => [
        name,
        await notify(outage, name, config, context),
      ]);
      return { ...outage, notices: Object.fromEntries(await Promise.all(entries)) };
    }),
  );
  return updated.filter(({ endedMs, notices }) => !endedMs || Object.values(notices).some((n) => !n.isComplete));
}

/** Lists the receivers that the routes select by now, and those that earlier messages were meant for. */
function listReceivers(outage: Outage, context: NotifyContext): (readonly [string, ReceiverConfig])[] {
  const { settings, host, resolveReceiver, clock } = context;
  const { receivers, routes } = settings;
  const alert = toAlert(outage, host);
  const { sending, escalations } = createRouter(routes, Object.keys(receivers))(alert, alert.severity, undefined);
  // Without a collector, there is no weekly report to wait for, and nobody can acknowledge.
  const ageMs = (outage.endedMs ?? clock.nowMs()) - outage.sinceMs;
  const routed = [
    ...[...sending].flatMap(([name, mode]) => (mode === "never" ? [] : [name])),
    ...escalations.flatMap(({ steps }) => steps.flatMap(({ after, notify }) => (after <= ageMs ? notify : []))),
  ];
  const earlier = Object.keys(outage.notices);
  const isClosed = outage.endedMs !== undefined && earlier.length > 0;
  const names = new Set([...earlier, ...(isClosed ? [] : routed.flatMap(resolveReceiver))]);
  return Object.entries(receivers).flatMap(([name, config]) =>
    names.has(name) && config.type !== "duty" ? [[name, config] as const] : [],
  );
}

async function notify(outage: Outage, name: string, config: ReceiverConfig, context: NotifyContext): Promise<Notice> {
  const { host, signal, clock, logger } = context;
  const notice = findDueNotice(outage, Object.hasOwn(outage.notices, name) ? outage.notices[name] : undefined, clock);
  const receiver = context.createReceiver(config);
  if (notice.isComplete) {
    if (notice.topic !== "ended") await receiver.repeat?.(() => [toReport(outage, "firing", host)], signal);
    return notice;
  }
  const isReminder = notice.createdMs - notice.firstMs >= DAY_MS;
  const kind = notice.topic === "ended" ? "ended" : isReminder ? "reminder" : "firing";
  const report = toReport(outage, kind, host);
  const formatId = (timeMs: number) => `${report.incident}-${timeMs.toString(36)}-${name}`;
  const notification: Notification = {
    id: formatId(notice.createdMs),
    thread: formatId(notice.firstMs),
    receiver: name,
    createdMs: notice.createdMs,
    reports: [report],
    ...(!TYPES_WITHOUT_TEXT.includes(config.type) && { letter: formatOutage(outage, kind, context) }),
    unrecorded: false,
  };
  const waiting = receiver.recipients.filter((recipient) => !notice.settled.includes(recipient));
  if (waiting.length === 0) return { ...notice, isComplete: true };
  const { delivered, rejected, deferred } = await receiver.deliver(notification, waiting, signal);
  const about = { receiver: name, trigger: report.trigger, kind };
  if (delivered.length > 0) logger.warn({ ...about, delivered }, `notified ${name}`);
  for (const failure of rejected) logger.error({ ...about, ...failure }, `${name} rejected the notification`);
  for (const failure of deferred) logger.error({ ...about, ...failure }, `cannot notify ${name}, will retry`);
  const settled = [...notice.settled, ...delivered, ...rejected.map(({ recipient }) => recipient)];
  return { ...notice, settled, isComplete: deferred.length === 0 };
}

/** Returns the latest notice while it is current, otherwise a new one. */
function findDueNotice(outage: Outage, latest: Notice | undefined, clock: Clock): Notice {
  const nowMs = clock.nowMs();
  const topic = outage.endedMs === undefined ? outage.problem : "ended";
  if (latest?.topic === topic && (topic === "ended" || nowMs - latest.createdMs < DAY_MS)) return latest;
  return { topic, createdMs: nowMs, firstMs: latest?.firstMs ?? nowMs, settled: [], isComplete: false };
}
