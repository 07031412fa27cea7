import { useMemo } from "preact/hooks";
import type { TimelineSpan } from "../../../api/timeline.js";
import { findSpansAt } from "../../data/spans-at.js";
import { timeline, timelineRequest } from "../../data/timeline.js";
import { linkTo } from "../../frame/address.js";
import { Pending } from "../../parts/pending.jsx";
import { useTextWidth } from "../../parts/use-text-width.js";
import { formatCount } from "../../text/numbers.js";
import { abbreviateHosts } from "../../text/shown-hosts.js";
import { plotArea, px, Row, timeToPx } from "../../time/columns.jsx";
import { formatTime } from "../../time/format.js";
import { isLive, nowMs, readingMs, view } from "../../time/time.js";
import { countIncidents, type PlacedEvent, placeEvents } from "./event-lanes.js";

const LANES = 2;
const LANE_PX = 20;
/** Maximum length of an event's location label. Longer labels are truncated. */
const LOCATION_LENGTH_MAX = 32;

/** Shows labelled events on the time axis, as a reference for everything else on the page. */
export function EventsRow() {
  const { spans } = timeline.value;
  const { response, isLoading, error = "", retry } = timelineRequest.value ?? {};
  // Events loaded for the previous range do not apply to this one.
  const isLoaded = response !== undefined && !isLoading && error === "";
  const { widthPx } = plotArea.value;
  const { fromMs, toMs } = view.value;
  const shown = spans.filter(({ kind, isHandled }) => kind === "maintenance" || !isHandled);
  const handled = countIncidents(spans.filter(({ kind, isHandled }) => kind === "alert" && isHandled));
  const measureText = useTextWidth();
  const { placed, hidden } = useMemo(
    () =>
      placeEvents(shown, {
        lanes: LANES,
        widthPx,
        isLive: isLive.value,
        getLeftPx: timeToPx,
        measureLabel: (span) => measureText(formatEventLabel(span).join(" ")) + 6,
      }),
    [spans, widthPx, fromMs, toMs, isLive.value],
  );
  const omittedTexts = [
    ...(hidden > 0 ? [`${formatCount(hidden)} more`] : []),
    ...(handled > 0 ? [`${formatCount(handled)} handled`] : []),
  ];
  return (
    <Row
      title="Events"
      detail={omittedTexts.length === 0 ? undefined : <a href={linkTo("/alerts")}>{omittedTexts.join(", ")}</a>}
      heightPx={LANES * LANE_PX}
      testId="events"
      reading={<EventsAtCursor spans={shown} isKnown={isLoaded} />}
    >
      {placed.map((event) => (
        <EventBar key={`${event.span.id} ${event.span.fromMs}`} {...event} />
      ))}
      {shown.length + handled === 0 &&
        (isLoaded ? (
          <p class="strip-note quiet">No events in this range</p>
        ) : (
          <Pending class="strip-note" error={error} retry={retry} />
        ))}
    </Row>
  );
}

function EventBar({ span, lane, leftPx, widthPx, side }: PlacedEvent) {
  const { kind, id, severity, toMs, fromMs } = span;
  const [name, place] = formatEventLabel(span);
  const appearance = kind === "maintenance" ? "maintenance" : toMs === 0 && !span.isQuiet ? severity : "over";
  const time = toMs === 0 ? `since ${formatTime(fromMs)}` : `${formatTime(fromMs)} – ${formatTime(toMs, fromMs)}`;
  return (
    <a
      class="event"
      data-look={appearance}
      data-side={side}
      data-testid="event"
      href={linkTo("/alerts", { id })}
      title={`${name} ${span.place}, ${time}`}
      style={{ left: px(leftPx), width: px(widthPx), top: px(lane * LANE_PX) }}
    >
      <span>
        <b>{name}</b> {place}
      </span>
    </a>
  );
}

/** Returns an event's name and location, short enough to fit beside its bar. */
function formatEventLabel({ kind, trigger, place }: TimelineSpan): [string, string] {
  const name = kind === "maintenance" ? "Maintenance" : trigger;
  const where = abbreviateHosts(place);
  return [name, where.length > LOCATION_LENGTH_MAX ? `${where.slice(0, LOCATION_LENGTH_MAX)}…` : where];
}

function EventsAtCursor({ spans, isKnown: isLoaded }: { spans: readonly TimelineSpan[]; isKnown: boolean }) {
  const timeMs = readingMs.value ?? nowMs();
  const [first, ...others] = findSpansAt(spans, timeMs);
  if (first === undefined) return <p class="quiet">{isLoaded && "No alerts"}</p>;
  const [name, place] = formatEventLabel(first);
  return (
    // Each paragraph takes one line, so that the row keeps its height.
    <>
      <p class="cut">
        <b>{name}</b> {place}
      </p>
      <p class="quiet cut">
        since {formatTime(first.fromMs, timeMs)}
        {others.length > 0 && `, and ${formatCount(others.length)} more`}
      </p>
    </>
  );
}
