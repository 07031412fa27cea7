/** One incident: what it is, its metric over time with limit and firing times, and who was notified. */
import type { RefObject } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Incident, IncidentsAnswer } from "../../../api/incidents.js";
import { overview } from "../../data/live.js";
import { useChart } from "../../data/use-steps.js";
import { linkHere, linkTo, linkToHost } from "../../frame/address.js";
import { StripRow, toneOf } from "../../parts/strip-row.jsx";
import { shownHosts } from "../../text/shown-hosts.js";
import { type Edges, edgesOf, past, px } from "../../time/columns.jsx";
import { formatAge, formatNear } from "../../time/format.js";
import { view } from "../../time/time.js";
import { conditionText } from "./entry-text.js";
import { incidentStrip, queriesOf } from "./incident-chart.js";
import { IncidentPanel } from "./incident-panel.jsx";
import { IncidentReading, lastBegunMs } from "./incident-reading.jsx";

const CHART_PX = { firing: 58, handled: 44, over: 34 } as const;

interface Props {
  readonly incident: Incident;
  /** The answer that the incident comes from. */
  readonly answer: IncidentsAnswer;
  /** Whether its panel is shown below. */
  readonly isOpen: boolean;
}

export function IncidentRow({ incident, answer, isOpen }: Props) {
  const { id, state, trigger, chart } = incident;
  const row = useRef<HTMLDivElement>(null);
  const isSeen = useSeen(row);
  const show = useInView(row, isOpen);
  const { data, error, retry } = useChart(chart === undefined ? [] : queriesOf(chart), {
    isWanted: isSeen && chart !== undefined,
  });
  const units = overview.value?.metrics.find(({ name }) => name === chart?.metric)?.units ?? "";
  const isOver = state === "over";
  const tone = isOver ? "quiet" : toneOf(incident);
  const strip = useMemo(
    () => (chart === undefined || data === undefined ? undefined : incidentStrip(chart, data, units, isOver)),
    [data, units, isOver],
  );
  const limits = useMemo(
    () => (typeof chart?.limit === "number" ? [{ value: chart.limit, tone: "critical" as const }] : []),
    [chart?.limit],
  );
  const spans = incident.spans.map(({ fromMs, toMs }) => {
    return { tone, fromMs, toMs: toMs || view.value.toMs, isOfLines: !isOver } as const;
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
        detail={<Where incident={incident} units={units} />}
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
          <IncidentReading {...{ incident, strip, units }} steps={data} hasNoReceivers={answer.hasNoReceivers} />
        }
      />
      {isOpen && <IncidentPanel incident={incident} answer={answer} onHistory={show} />}
    </div>
  );
}

/**
 * An incident opened by a link is scrolled to the top of the window; one that is unfolded is scrolled into view.
 * @returns call it when the row has grown
 */
function useInView(row: RefObject<HTMLElement | null>, isOpen: boolean): () => void {
  const block = useRef<ScrollLogicalPosition>(isOpen ? "start" : "nearest");
  const show = () => row.current?.scrollIntoView({ block: block.current });
  useEffect(() => {
    if (isOpen) show();
    else block.current = "nearest";
  }, [isOpen]);
  return show;
}

const SIGNS = { critical: "▲", warning: "◆", info: "●" } as const;

function Title({ incident: { id, state, trigger, severity, chart }, isOpen }: { incident: Incident; isOpen: boolean }) {
  return (
    <>
      <span class="incident-sign" aria-hidden="true">
        {state === "over" ? "✓" : chart?.shows === "compared" ? SIGNS[severity] : "✕"}
      </span>
      <a href={linkHere({ id: isOpen ? undefined : id, do: undefined })} aria-expanded={isOpen}>
        {trigger}
      </a>
      <span class="hidden">, {state === "over" ? "over" : severity}</span>
    </>
  );
}

/** Links to the host: as it is now, or at the time of an incident that is over. */
function Where({ incident, units }: { incident: Incident; units: string }) {
  const { state, cluster, hosts, place, condition, forMs, chart } = incident;
  const where = shownHosts(place);
  const [host] = hosts;
  const at = state === "over" ? String(Math.round(lastBegunMs(incident) / 1_000)) : undefined;
  const href =
    cluster === ""
      ? undefined
      : hosts.length === 1 && host !== undefined
        ? linkToHost(cluster, host, { at })
        : linkTo("/", { cluster, at });
  return (
    <>
      {href === undefined ? <b>{where}</b> : <a href={href}>{where}</a>}
      <span class="condition" title={condition}>
        {conditionText(condition, units)}
        {forMs > 0 && ` for ${formatAge(forMs)}`}
      </span>
      {chart?.shows === "load" && <span class="quiet">chart: its load</span>}
      {chart?.shows === "down" && <span class="quiet">chart: hosts that are down</span>}
    </>
  );
}

/** Shows when it fired, with the latest start time for which there is room. */
function FiringBar({ spans }: Pick<Incident, "spans">) {
  const pastPx = past.value.widthPx;
  const shown = spans.map((span) => ({ ...edgesOf(span), fromMs: span.fromMs })).filter(({ widthPx }) => widthPx >= 0);
  const endOf = (span: Edges | undefined) => (span ? span.leftPx + span.widthPx : Number.NEGATIVE_INFINITY);
  // The time must not cover other bars of a flapping alert.
  const at = shown.findLastIndex(({ leftPx }, i) => leftPx - endOf(shown[i - 1]) >= LABEL_PX);
  const last = shown[at];
  if (pastPx === 0 || last === undefined) return null;
  const { fromMs, leftPx, widthPx } = last;
  const isAtStart = leftPx < LABEL_PX;
  const hasRoom = !isAtStart || endOf(last) < (shown[at + 1]?.leftPx ?? pastPx) - LABEL_PX;
  return (
    <div class="firing-bar">
      {shown.map((span) => (
        <i key={span.fromMs} style={{ left: px(span.leftPx), width: px(Math.max(4, span.widthPx)) }} />
      ))}
      {hasRoom && fromMs >= view.value.fromMs && (
        <span style={isAtStart ? { left: px(leftPx + Math.max(4, widthPx) + 6) } : { right: px(pastPx - leftPx + 6) }}>
          {formatNear(fromMs, view.value.toMs)}
        </span>
      )}
    </div>
  );
}

/** Room for "Thu 17 Dec 14:31". */
const LABEL_PX = 100;

/** Loading starts this far outside the window, so that the data arrives in time. */
const SEEN_MARGIN = "700px";

/** Whether an element has come into view; data far down a page is loaded only then. */
function useSeen(element: RefObject<Element | null>): boolean {
  const [isSeen, setSeen] = useState(false);
  useEffect(() => {
    if (isSeen || element.current === null) return;
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some(({ isIntersecting }) => isIntersecting)) setSeen(true);
      },
      { rootMargin: SEEN_MARGIN },
    );
    observer.observe(element.current);
    return () => observer.disconnect();
  }, [isSeen]);
  return isSeen;
}
