import type { RefObject } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Incident, IncidentsResponse } from "../../../api/incidents.js";
import { overview } from "../../data/live.js";
import { useChart } from "../../data/use-steps.js";
import { linkTo, linkToCurrentPage, linkToHost } from "../../frame/address.js";
import { getAlertTone, StripRow } from "../../parts/strip-row.jsx";
import { shortenHosts } from "../../text/shown-hosts.js";
import { computeEdges, type Edges, plotArea, px } from "../../time/columns.jsx";
import { formatAge, formatNear } from "../../time/format.js";
import { view } from "../../time/time.js";
import { formatCondition } from "./entry-text.js";
import { createIncidentStrip, listChartQueries } from "./incident-chart.js";
import { IncidentPanel } from "./incident-panel.jsx";
import { getLastStartMs, IncidentReading } from "./incident-reading.jsx";

const CHART_PX = { firing: 58, handled: 44, over: 34 } as const;

interface Props {
  readonly incident: Incident;
  /** The response that contains the incident. */
  readonly response: IncidentsResponse;
  /** Whether the incident's panel is expanded. */
  readonly isOpen: boolean;
}

/** An incident row: its description, a chart of its metric with the limit and firing periods, and who was notified. */
export function IncidentRow({ incident, response, isOpen }: Props) {
  const { id, state, trigger, chart } = incident;
  const row = useRef<HTMLDivElement>(null);
  const isSeen = useHasBeenVisible(row);
  const show = useScrollIntoView(row, isOpen);
  const { data, error, retry } = useChart(chart === undefined ? [] : listChartQueries(chart), {
    isEnabled: isSeen && chart !== undefined,
  });
  const units = overview.value?.metrics.find(({ name }) => name === chart?.metric)?.units ?? "";
  const isResolved = state === "over";
  const tone = isResolved ? "quiet" : getAlertTone(incident);
  const strip = useMemo(
    () => (chart === undefined || data === undefined ? undefined : createIncidentStrip(chart, data, units, isResolved)),
    [data, units, isResolved],
  );
  const limits = useMemo(
    () => (typeof chart?.limit === "number" ? [{ value: chart.limit, tone: "critical" as const }] : []),
    [chart?.limit],
  );
  const spans = incident.spans.map(({ fromMs, toMs }) => {
    return { tone, fromMs, toMs: toMs || view.value.toMs, isOfLines: !isResolved } as const;
  });
  return (
    <div
      ref={row}
      class="incident"
      data-testid="incident"
      data-id={id}
      data-state={state}
      data-trigger={trigger}
      data-tone={tone}
      data-open={isOpen ? "" : undefined}
    >
      <StripRow
        kind="incident"
        name={`${trigger}, ${incident.place}`}
        title={<Title incident={incident} isOpen={isOpen} />}
        detail={<IncidentLocation incident={incident} units={units} />}
        units={units}
        heightPx={CHART_PX[state]}
        strip={strip}
        steps={data}
        note={chart === undefined ? "No chart for this condition" : undefined}
        error={error}
        retry={retry}
        limits={limits}
        spans={spans}
        foot={<FiringBar spans={incident.spans} />}
        reading={
          <IncidentReading
            incident={incident}
            strip={strip}
            units={units}
            steps={data}
            hasNoReceivers={response.hasNoReceivers}
          />
        }
      />
      {isOpen && <IncidentPanel incident={incident} response={response} onHistoryLoad={show} />}
    </div>
  );
}

/**
 * Scrolls an incident to the top of the window if it was opened from a link. If the user expanded the row, scrolls only
 * far enough to make it visible.
 * @returns a function to call when the row has grown
 */
function useScrollIntoView(row: RefObject<HTMLElement | null>, isOpen: boolean): () => void {
  const block = useRef<ScrollLogicalPosition>(isOpen ? "start" : "nearest");
  const show = () => row.current?.scrollIntoView({ block: block.current });
  useEffect(() => {
    if (isOpen) show();
    else block.current = "nearest";
  }, [isOpen]);
  return show;
}

const SEVERITY_SYMBOLS = { critical: "▲", warning: "◆", info: "●" } as const;

function Title({ incident: { id, state, trigger, severity, chart }, isOpen }: { incident: Incident; isOpen: boolean }) {
  return (
    <>
      <span class="incident-sign" aria-hidden="true">
        {state === "over" ? "✓" : chart?.shows === "compared" ? SEVERITY_SYMBOLS[severity] : "✕"}
      </span>
      <a href={linkToCurrentPage({ id: isOpen ? undefined : id, do: undefined })} aria-expanded={isOpen}>
        {trigger}
      </a>
      <span class="hidden">, {state === "over" ? "over" : severity}</span>
    </>
  );
}

/**
 * Shows the incident's location and condition. The link opens the host's current state or, for a resolved incident, its
 * state during the incident.
 */
function IncidentLocation({ incident, units }: { incident: Incident; units: string }) {
  const { state, cluster, hosts, place, condition, forMs, chart } = incident;
  const where = shortenHosts(place);
  const [host] = hosts;
  const index = state === "over" ? String(Math.round(getLastStartMs(incident) / 1_000)) : undefined;
  const href =
    cluster === ""
      ? undefined
      : hosts.length === 1 && host !== undefined
        ? linkToHost(cluster, host, { at: index })
        : linkTo("/", { cluster, at: index });
  return (
    <>
      {href === undefined ? <b>{where}</b> : <a href={href}>{where}</a>}
      <span class="condition" title={condition}>
        {formatCondition(condition, units)}
        {forMs > 0 && ` for ${formatAge(forMs)}`}
      </span>
      {chart?.shows === "load" && <span class="quiet">chart: host load</span>}
      {chart?.shows === "down" && <span class="quiet">chart: hosts that are down</span>}
    </>
  );
}

/**
 * Draws a bar for each firing period. The most recent bar that has room for a label is labelled with its start time.
 */
function FiringBar({ spans }: Pick<Incident, "spans">) {
  const plotWidthPx = plotArea.value.widthPx;
  const shown = spans
    .map((span) => ({ ...computeEdges(span), fromMs: span.fromMs }))
    .filter(({ widthPx }) => widthPx >= 0);
  const getRightPx = (span: Edges | undefined) => (span ? span.leftPx + span.widthPx : Number.NEGATIVE_INFINITY);
  // The label must not cover other bars of a flapping alert.
  const index = shown.findLastIndex(({ leftPx }, i) => leftPx - getRightPx(shown[i - 1]) >= LABEL_PX);
  const last = shown[index];
  if (plotWidthPx === 0 || last === undefined) return null;
  const { fromMs, leftPx, widthPx } = last;
  const isAtStart = leftPx < LABEL_PX;
  const hasRoom = !isAtStart || getRightPx(last) < (shown[index + 1]?.leftPx ?? plotWidthPx) - LABEL_PX;
  return (
    <div class="firing-bar">
      {shown.map((span) => (
        <i key={span.fromMs} style={{ left: px(span.leftPx), width: px(Math.max(4, span.widthPx)) }} />
      ))}
      {hasRoom && fromMs >= view.value.fromMs && (
        <span
          style={isAtStart ? { left: px(leftPx + Math.max(4, widthPx) + 6) } : { right: px(plotWidthPx - leftPx + 6) }}
        >
          {formatNear(fromMs, view.value.toMs)}
        </span>
      )}
    </div>
  );
}

/** Label width, enough for "Thu 17 Dec 14:31". */
const LABEL_PX = 100;

/** Distance from the viewport at which loading starts, so that the data arrives in time. */
const PRELOAD_MARGIN = "700px";

/** Returns whether an element has come into view, so that data far down a page is loaded only when needed. */
function useHasBeenVisible(element: RefObject<Element | null>): boolean {
  const [isSeen, setSeen] = useState(false);
  useEffect(() => {
    if (isSeen || element.current === null) return;
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some(({ isIntersecting }) => isIntersecting)) setSeen(true);
      },
      { rootMargin: PRELOAD_MARGIN },
    );
    observer.observe(element.current);
    return () => observer.disconnect();
  }, [isSeen]);
  return isSeen;
}
