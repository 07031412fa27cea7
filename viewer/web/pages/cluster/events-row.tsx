/** Events by name, to compare everything else on the page with. */

import { useMemo } from "preact/hooks";
import type { TimelineSpan } from "../../../api/timeline.js";
import { spansAt } from "../../data/spans-at.js";
import { timeline, timelineRequest } from "../../data/timeline.js";
import { linkTo } from "../../frame/address.js";
import { Pending } from "../../parts/pending.jsx";
import { useTextWidth } from "../../parts/use-text-width.js";
import { formatCount } from "../../text/numbers.js";
import { briefHosts } from "../../text/shown-hosts.js";
import { leftOf, past, px, Row } from "../../time/columns.jsx";
import { formatTime } from "../../time/format.js";
import { isLive, nowMs, readingMs, view } from "../../time/time.js";
import { incidentsIn, type PlacedEvent, placeEvents } from "./event-lanes.js";

const LANES = 2;
const LANE_PX = 20;
/** Longer places are cut off. */
const PLACE_LENGTH_MAX = 32;

export function EventsRow() {
  const { spans } = timeline.value;
  const { answer, isLoading, error = "", retry } = timelineRequest.value ?? {};
  // The events of the previous range say nothing about this one.
  const isKnown = answer !== undefined && !isLoading && error === "";
  const { widthPx } = past.value;
  const { fromMs, toMs } = view.value;
  const shown = spans.filter(({ kind, isHandled }) => kind === "maintenance" || !isHandled);
  const handled = incidentsIn(spans.filter(({ kind, isHandled }) => kind === "alert" && isHandled));
  const textPxOf = useTextWidth();
  const { placed, hidden } = useMemo(
    () =>
      placeEvents(shown, {
        lanes: LANES,
        widthPx,
        isLive: isLive.value,
        leftOf,
        textPxOf: (span) => textPxOf(textOf(span).join(" ")) + 6,
      }),
    [spans, widthPx, fromMs, toMs, isLive.value],
  );
  const left = [
    ...(hidden > 0 ? [`${formatCount(hidden)} more`] : []),
    ...(handled > 0 ? [`${formatCount(handled)} handled`] : []),
  ];
  return (
    <Row
      title="Events"
      detail={left.length === 0 ? undefined : <a href={linkTo("/alerts")}>{left.join(", ")}</a>}
      heightPx={LANES * LANE_PX}
      testId="events"
      reading={<EventsAtCursor spans={shown} isKnown={isKnown} />}
    >
      {placed.map((event) => (
        <EventBar key={`${event.span.id} ${event.span.fromMs}`} {...event} />
      ))}
      {shown.length + handled === 0 &&
        (isKnown ? (
          <p class="strip-note quiet">No events in this range</p>
        ) : (
          <Pending class="strip-note" error={error} retry={retry} />
        ))}
    </Row>
  );
}

function EventBar({ span, lane, leftPx, widthPx, side }: PlacedEvent) {
  const { kind, id, severity, toMs, fromMs } = span;
  const [what, place] = textOf(span);
  const look = kind === "maintenance" ? "maintenance" : toMs === 0 && !span.isQuiet ? severity : "over";
  const time = toMs === 0 ? `since ${formatTime(fromMs)}` : `${formatTime(fromMs)} – ${formatTime(toMs, fromMs)}`;
  return (
    <a
      class="event"
      data-look={look}
      data-side={side}
      data-testid="event"
      href={linkTo("/alerts", { id })}
      title={`${what} ${span.place}, ${time}`}
      style={{ left: px(leftPx), width: px(widthPx), top: px(lane * LANE_PX) }}
    >
      <span>
        <b>{what}</b> {place}
      </span>
    </a>
  );
}

/** Name and place, short enough to fit beside the bar. */
function textOf({ kind, trigger, place }: TimelineSpan): [string, string] {
  const what = kind === "maintenance" ? "Maintenance" : trigger;
  const where = briefHosts(place);
  return [what, where.length > PLACE_LENGTH_MAX ? `${where.slice(0, PLACE_LENGTH_MAX)}…` : where];
}

function EventsAtCursor({ spans, isKnown }: { spans: readonly TimelineSpan[]; isKnown: boolean }) {
  const timeMs = readingMs.value ?? nowMs();
  const [first, ...others] = spansAt(spans, timeMs);
  if (first === undefined) return <p class="quiet">{isKnown && "No alerts"}</p>;
  const [what, place] = textOf(first);
  return (
    // One line each, so that the row keeps its height.
    <>
      <p class="cut">
        <b>{what}</b> {place}
      </p>
      <p class="quiet cut">
        since {formatTime(first.fromMs, timeMs)}
        {others.length > 0 && `, and ${formatCount(others.length)} more`}
      </p>
    </>
  );
}
