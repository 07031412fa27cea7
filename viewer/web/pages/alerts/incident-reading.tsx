import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { toReading } from "../../../../core/chart/units.js";
import { formatUndelivered } from "../../../../core/model/alerts/alert.js";
import type { Steps } from "../../../api/chart.js";
import type { Incident, NotifiedReceiver } from "../../../api/incidents.js";
import type { Strip } from "../../../chart/strips.js";
import { now } from "../../data/clock.js";
import { WithdrawButton } from "../../forms/withdraw-button.jsx";
import { linkToCurrentPage } from "../../frame/address.js";
import { getReadingValue } from "../../parts/strip-row.jsx";
import { useIsFiring } from "../../parts/use-is-firing.js";
import { formatCount, plural } from "../../text/numbers.js";
import { formatAge, formatNear, formatTime } from "../../time/format.js";
import { cursorMs, isPast, readingMs, selection } from "../../time/time.js";
import { parseEvidenceValue } from "./incident-chart.js";

/** The current time, rounded down to the minute. Only a firing incident's age needs to update every second. */
const currentMinuteMs = computed(() => Math.floor(now.value / 60_000) * 60_000);

interface Props {
  readonly incident: Incident;
  readonly strip: Strip | undefined;
  readonly steps: Steps | undefined;
  /** Units of the incident's value. */
  readonly units: string;
  /** True if no receivers are configured. */
  readonly hasNoReceivers: boolean;
}

/** The right column of an incident row: the value at the cursor, the duration, and sent and upcoming notifications. */
export function IncidentReading(props: Props) {
  const { incident, hasNoReceivers } = props;
  const { id, state, notified, status } = incident;
  const isOngoing = state !== "over";
  const startMs = getLastStartMs(incident);
  const { acknowledgement } = status ?? {};
  const isAcknowledged = acknowledgement !== undefined && acknowledgement.silenced === undefined;
  const canSilence = status !== undefined && (state === "firing" || (state === "handled" && isAcknowledged));
  return (
    <>
      <p class="incident-head">
        <Value {...props} />
        {isOngoing && (isPast.value ? <ReadingTime /> : <span class="quiet">{formatAge(now.value - startMs)}</span>)}
      </p>
      {isOngoing && isPast.value && <p class="quiet">firing since {formatNear(startMs, currentMinuteMs.value)}</p>}
      {isOngoing && <SuppressionNote incident={incident} />}
      {notified.map((notification) => (
        <Receiver key={notification.receiver} notified={notification} />
      ))}
      {status?.undelivered?.map((notice) => (
        <p key={notice.receiver} class="delivery-failed" data-testid="undelivered">
          {formatUndelivered(notice, (timeMs) => formatNear(timeMs, currentMinuteMs.value))}
        </p>
      ))}
      {isOngoing && <p class="quiet">{describeNextNotification(incident, hasNoReceivers)}</p>}
      {canSilence && status?.sending !== "never" && (
        <p class="incident-actions">
          {state === "firing" && status?.sending === "at-once" && (
            <a class="button main" href={linkToCurrentPage({ id, do: "ack" })} data-key="a" title="a">
              Acknowledge
            </a>
          )}
          <a class="button" href={linkToCurrentPage({ id, do: "silence" })} data-key="s" title="s">
            Silence
          </a>
        </p>
      )}
    </>
  );
}

/** Returns the time at which the incident last started firing; earlier starts are visible in the chart. */
export function getLastStartMs({ fromMs, spans }: Incident): number {
  return spans.at(-1)?.fromMs ?? fromMs;
}

/**
 * Shows the timestamp of a past value, which would otherwise look current. This is a separate component because it
 * re-renders as the cursor moves.
 */
function ReadingTime() {
  return <span class="quiet">at {formatNear(readingMs.value ?? currentMinuteMs.value, currentMinuteMs.value)}</span>;
}

/** Shows the incident's value. This is a separate component because it re-renders as the cursor moves. */
function Value({ incident, strip, steps, units }: Props) {
  const { state, count, chart, evidence, toMs } = incident;
  const atCursor = useMemo(
    () => computed(() => (strip?.layers[0] === undefined ? undefined : getReadingValue(strip.layers[0], steps))),
    [strip, steps],
  ).value;
  const firingAttribute = useIsFiring(incident.spans, steps) ? "" : undefined;
  const hasCursor = cursorMs.value !== undefined || selection.value !== undefined;
  if (!hasCursor && state === "over") {
    return (
      <span>
        <b>{formatAge(toMs - getLastStartMs(incident))}</b> until {formatNear(toMs, currentMinuteMs.value)}
      </span>
    );
  }
  const isNow = !hasCursor && !isPast.value;
  if (isNow && chart?.shows === "load")
    return (
      <b class="reading-value" data-fires={firingAttribute}>
        down
      </b>
    );
  const down = isNow ? count : atCursor;
  if (chart?.shows === "down" && down !== undefined) {
    return (
      <b class="reading-value" data-fires={firingAttribute}>
        {formatCount(Math.round(down))} down
      </b>
    );
  }
  const value = atCursor ?? (isNow ? parseEvidenceValue(evidence, chart?.metric ?? "") : undefined);
  // If the value is not a single number, show the alert's own text.
  if (value === undefined && isNow && evidence !== "") return <b>{evidence}</b>;
  const reading = toReading(value, units);
  return (
    <b class="reading-value" data-testid="reading" data-fires={firingAttribute}>
      {strip === undefined && value === undefined ? "" : reading.number}
      <small> {reading.units}</small>
    </b>
  );
}

/** Shows when a receiver was notified, newest last: "ops 14:31, 15:01". */
function Receiver({ notified: { receiver, timesMs, error } }: { notified: NotifiedReceiver }) {
  const times = timesMs.toReversed().map((timeMs) => formatNear(timeMs, currentMinuteMs.value));
  return (
    <p>
      {times.length > 0 && (
        <>
          <span aria-hidden="true">✉</span> <b>{receiver}</b> {times.join(", ")}
        </>
      )}
      {error !== "" && (
        <span class="delivery-failed" data-testid="delivery-failed">
          <span aria-hidden="true">✕</span> {receiver} was not notified: {error}
        </span>
      )}
    </p>
  );
}

/**
 * Shows who acknowledged the incident and how many alerts have joined it since, or why notifications are suppressed.
 */
function SuppressionNote({ incident: { state, status } }: Pick<Props, "incident">) {
  const { acknowledgement, suppressed = [], firing = 0 } = status ?? {};
  if (status === undefined || acknowledgement === undefined) {
    return state === "handled" ? <p>{suppressed.map(({ reason }) => reason).join("; ")}</p> : null;
  }
  const { by, note, atMs, untilMs, covered, silenced } = acknowledgement;
  const newAlerts = firing - covered;
  const formatMoment = (timeMs: number) => formatNear(timeMs, currentMinuteMs.value);
  return (
    <>
      {silenced !== undefined && <p>{silenced}</p>}
      <p>
        Acknowledged by {by} at {formatMoment(atMs)}
        {untilMs > 0 && `, until ${formatTime(untilMs, currentMinuteMs.value)}`}
        {note !== "" && (
          <>
            : <q>{note}</q>
          </>
        )}
        {newAlerts > 0 && <b>, {plural(newAlerts, "alert")} since</b>} <WithdrawButton status={status} />
      </p>
    </>
  );
}

/** Describes the notification that will be sent next if nothing changes. */
function describeNextNotification({ state, status, notified }: Incident, hasNoReceivers: boolean): string {
  if (status === undefined) return "";
  const { next, sending, acknowledgement } = status;
  if (next !== undefined) {
    const time = formatTime(next.atMs, now.value);
    if (next.atMs <= now.value) return "notifying now";
    if (next.kind !== "escalated") return `next at ${time}, in ${formatAge(next.atMs - now.value)}`;
    return `next: ${next.receiver} at ${time} (escalation)`;
  }
  if (acknowledgement !== undefined) {
    const { untilMs } = acknowledgement;
    if (untilMs > 0) return `no reminders until ${formatTime(untilMs, now.value)}`;
    return "no reminders until it clears";
  }
  if (state === "handled") return "";
  if (sending === "weekly") return hasNoReceivers ? "" : "included in the weekly report";
  if (sending === "never") return "no notifications";
  return notified.length === 0 && state === "firing" ? "nobody notified yet" : "";
}
