/** The right column of an incident: value at the cursor, duration, notifications sent and due. */
import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { readingOf } from "../../../../core/chart/units.js";
import type { Steps } from "../../../api/chart.js";
import type { Incident, Notified } from "../../../api/incidents.js";
import type { Strip } from "../../../chart/strips.js";
import { now } from "../../data/clock.js";
import { Withdraw } from "../../forms/withdraw.jsx";
import { linkHere } from "../../frame/address.js";
import { valueAt } from "../../parts/strip-row.jsx";
import { useFires } from "../../parts/use-fires.js";
import { formatCount, plural } from "../../text/numbers.js";
import { formatAge, formatNear, formatTime } from "../../time/format.js";
import { cursorMs, isPast, readingMs, selection } from "../../time/time.js";
import { valueIn } from "./incident-chart.js";

/** Only the age of what is firing changes every second; minutes are enough for everything else. */
const minute = computed(() => Math.floor(now.value / 60_000) * 60_000);

interface Props {
  readonly incident: Incident;
  readonly strip: Strip | undefined;
  readonly steps: Steps | undefined;
  /** Units of its value. */
  readonly units: string;
  /** No receivers are configured. */
  readonly hasNoReceivers: boolean;
}

export function IncidentReading(props: Props) {
  const { incident, hasNoReceivers } = props;
  const { id, state, notified, status } = incident;
  const isLasting = state !== "over";
  const begunMs = lastBegunMs(incident);
  const { acknowledgement } = status ?? {};
  const isAcknowledged = acknowledgement !== undefined && acknowledgement.silenced === undefined;
  const canSilence = status !== undefined && (state === "firing" || (state === "handled" && isAcknowledged));
  return (
    <>
      <p class="incident-head">
        <Value {...props} />
        {isLasting && (isPast.value ? <ReadingTime /> : <span class="quiet">{formatAge(now.value - begunMs)}</span>)}
      </p>
      {isLasting && isPast.value && <p class="quiet">firing since {formatNear(begunMs, minute.value)}</p>}
      {isLasting && <Held incident={incident} />}
      {notified.map((one) => (
        <Receiver key={one.receiver} notified={one} />
      ))}
      {isLasting && <p class="quiet">{nextText(incident, hasNoReceivers)}</p>}
      {canSilence && status?.sending !== "never" && (
        <p class="incident-actions">
          {state === "firing" && status?.sending === "at-once" && (
            <a class="button main" href={linkHere({ id, do: "ack" })} data-key="a" title="a">
              Acknowledge
            </a>
          )}
          <a class="button" href={linkHere({ id, do: "silence" })} data-key="s" title="s">
            Silence
          </a>
        </p>
      )}
    </>
  );
}

/** When it last began to fire; earlier times are visible in the chart. */
export function lastBegunMs({ fromMs, spans }: Incident): number {
  return spans.at(-1)?.fromMs ?? fromMs;
}

/** The time of a past value, which would otherwise look current. A component of its own, since it follows the cursor. */
function ReadingTime() {
  return <span class="quiet">at {formatNear(readingMs.value ?? minute.value, minute.value)}</span>;
}

/** A component of its own, since it follows the cursor. */
function Value({ incident, strip, steps, units }: Props) {
  const { state, count, chart, evidence, toMs } = incident;
  const atCursor = useMemo(
    () => computed(() => (strip?.layers[0] === undefined ? undefined : valueAt(strip.layers[0], steps))),
    [strip, steps],
  ).value;
  const fires = useFires(incident.spans, steps) ? "" : undefined;
  const hasCursor = cursorMs.value !== undefined || selection.value !== undefined;
  if (!hasCursor && state === "over") {
    return (
      <span>
        <b>{formatAge(toMs - lastBegunMs(incident))}</b> until {formatNear(toMs, minute.value)}
      </span>
    );
  }
  const isNow = !hasCursor && !isPast.value;
  if (isNow && chart?.shows === "load")
    return (
      <b class="reading-value" data-fires={fires}>
        down
      </b>
    );
  const down = isNow ? count : atCursor;
  if (chart?.shows === "down" && down !== undefined) {
    return (
      <b class="reading-value" data-fires={fires}>
        {formatCount(Math.round(down))} down
      </b>
    );
  }
  const value = atCursor ?? (isNow ? valueIn(evidence, chart?.metric ?? "") : undefined);
  // If it is not a single number, the alert's own text is shown.
  if (value === undefined && isNow && evidence !== "") return <b>{evidence}</b>;
  const reading = readingOf(value, units);
  return (
    <b class="reading-value" data-testid="reading" data-fires={fires}>
      {strip === undefined && value === undefined ? "" : reading.number}
      <small> {reading.units}</small>
    </b>
  );
}

/** "ops 14:31, 15:01", newest last. */
function Receiver({ notified: { receiver, timesMs, error } }: { notified: Notified }) {
  const times = timesMs.toReversed().map((timeMs) => formatNear(timeMs, minute.value));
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

/** Who acknowledged it, and how many alerts have joined since; or why nobody is notified. */
function Held({ incident: { state, status } }: Pick<Props, "incident">) {
  const { acknowledgement, suppressed = [], firing = 0 } = status ?? {};
  if (status === undefined || acknowledgement === undefined) {
    return state === "handled" ? <p>{suppressed.map(({ reason }) => reason).join("; ")}</p> : null;
  }
  const { by, note, atMs, untilMs, covered, silenced } = acknowledgement;
  const since = firing - covered;
  const time = (timeMs: number) => formatNear(timeMs, minute.value);
  return (
    <>
      {silenced !== undefined && <p>{silenced}</p>}
      <p>
        Acknowledged by {by} at {time(atMs)}
        {untilMs > 0 && `, until ${formatTime(untilMs, minute.value)}`}
        {note !== "" && (
          <>
            : <q>{note}</q>
          </>
        )}
        {since > 0 && <b>, {plural(since, "alert")} since</b>} <Withdraw status={status} />
      </p>
    </>
  );
}

/** What is sent next if nothing changes. */
function nextText({ state, status, notified }: Incident, hasNoReceivers: boolean): string {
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
    return "no reminders until it has cleared";
  }
  if (state === "handled") return "";
  if (sending === "weekly") return hasNoReceivers ? "" : "part of the weekly report";
  if (sending === "never") return "no notifications";
  return notified.length === 0 && state === "firing" ? "nobody notified yet" : "";
}
