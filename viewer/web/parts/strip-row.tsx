import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { findNewest, type MetricColumn } from "../../../core/chart/column.js";
import { formatValue, NO_VALUE, SPACE, toReading } from "../../../core/chart/units.js";
import type { ValueAxis } from "../../../core/chart/value-axis.js";
import type { Severity } from "../../../core/model/alerts/alert.js";
import type { Steps } from "../../api/chart.js";
import { type Drawing, drawLayers } from "../../chart/draw.js";
import { splitByDifference } from "../../chart/outliers.js";
import type { Strip } from "../../chart/strips.js";
import { now } from "../data/clock.js";
import { computeSeriesStats, getNearestValue } from "../data/figures.js";
import { ChartTools } from "../pins/pin-button.jsx";
import { formatCount } from "../text/numbers.js";
import { computeEdges, plotArea, pxToTime, Row, tickLines } from "../time/columns.jsx";
import { formatAge, formatTime } from "../time/format.js";
import type { Span } from "../time/range.js";
import { cursorMs, isLive, markedSpan, selection, view } from "../time/time.js";
import { getSeriesStyle, LegendSwatch } from "./legend-swatch.jsx";
import { Pending } from "./pending.jsx";

/** A chart annotation: a trigger's limit or a firing period. */
export interface Mark {
  readonly label?: string;
  readonly tone: "critical" | "warning" | "quiet";
}

/** Returns the tone in which an alert is drawn: its severity, or "quiet" if it is pending or informational. */
export function getAlertTone(alert: { readonly severity: Severity; readonly state?: string }): Mark["tone"] {
  return alert.state === "pending" || alert.severity === "info" ? "quiet" : alert.severity;
}

export interface MarkedSpan extends Mark, Span {
  /**
   * Whether the span applies to the plotted values. If so, the lines are drawn in the span's colour within the span.
   */
  readonly isOfLines?: boolean;
}

export interface StripRowProps {
  /** The strip; undefined while loading. The row has its final height from the start. */
  readonly strip: Strip | undefined;
  readonly steps: Steps | undefined;
  readonly title: ComponentChildren;
  readonly detail?: ComponentChildren;
  readonly units: string;
  readonly heightPx?: number;
  /** A message shown instead of the chart when there is no chart but no error either. */
  readonly note?: string | undefined;
  /** The error message if the chart failed to load. Call `retry` to try again. */
  readonly error?: string;
  readonly retry?: () => void;
  /** Horizontal dashed lines, in the strip's unit. */
  readonly limits?: readonly (Mark & { readonly value: number })[];
  /** Time spans to highlight behind the lines. */
  readonly spans?: readonly MarkedSpan[];
  /** Content shown instead of the value at the cursor. */
  readonly reading?: ComponentChildren;
  /** Content shown below the reading. It may contain block elements. */
  readonly below?: ComponentChildren;
  /** Content shown below the chart, on the same time axis. */
  readonly foot?: ComponentChildren;
  /** The title as plain text, if `title` contains markup. */
  readonly name?: string;
  readonly kind?: string;
  /** The PromQL queries that reproduce this chart, used by the Explore link and the Pin button. */
  readonly queries?: readonly string[];
  /** Renders content instead of the value at the cursor, aligned with the lines. */
  readonly beside?: (drawing: Drawing | undefined) => ComponentChildren;
  /** Tones of the highlighted lines, keyed by label. */
  readonly tones?: ReadonlyMap<string, Mark["tone"]> | undefined;
  /** Label of the hovered line. The other lines are dimmed. */
  readonly pointed?: string | undefined;
  /** Values that the scale must include, so that several rows can share the same scale. */
  readonly reach?: readonly number[];
}

export const STRIP_PX = 56;
/** A shared empty array, so that the default does not cause a re-render. */
const NONE: readonly never[] = [];
/** Label width, enough for "firing since 14:31". */
const LABEL_PX = 130;

/** A strip chart with its scale on the left and the values at the cursor on the right. */
export function StripRow(props: StripRowProps) {
  const {
    strip,
    steps,
    title,
    detail,
    units,
    heightPx = STRIP_PX,
    error,
    retry,
    limits = NONE,
    spans = [],
    queries,
  } = props;
  const { widthPx } = plotArea.value;
  const note = props.note ?? (steps !== undefined && strip === undefined ? "no values" : undefined);
  const { fromMs, toMs } = view.value;
  const drawing = useMemo(() => {
    if (strip === undefined || steps === undefined || widthPx === 0) return undefined;
    const time = { steps, fromMs, toMs, nowMs: now.peek() };
    const bounds = { whole: strip.whole, limits: [...limits.map(({ value }) => value), ...(props.reach ?? [])] };
    return drawLayers(strip.layers, { ...time, ...bounds, widthPx, heightPx, units });
  }, [strip, steps, widthPx, heightPx, fromMs, toMs, units, limits, props.reach]);
  /** Whether the line is in the upper half of the chart at this position. Labels go in the opposite half. */
  const isHighAt = (leftPx: number): boolean => {
    const [line] = strip?.layers ?? [];
    if (line === undefined || steps === undefined || drawing === undefined) return false;
    const index = Math.round((pxToTime(leftPx) - steps.startMs) / steps.stepMs);
    const value = line.values[index] ?? findNewest(line);
    return value !== undefined && drawing.y(value) < heightPx / 2;
  };
  return (
    <Row
      title={title}
      detail={
        queries === undefined ? (
          detail
        ) : (
          <>
            {detail}
            <ChartTools title={props.name ?? (typeof title === "string" ? title : "")} queries={queries} />
          </>
        )
      }
      heightPx={heightPx}
      testId="strip"
      {...(props.kind === undefined ? {} : { kind: props.kind })}
      scale={<Scale axis={drawing?.axis} heightPx={heightPx} />}
      reading={
        <>
          {props.reading}
          {props.beside?.(drawing)}
          {props.reading === undefined && props.beside === undefined && strip !== undefined && (
            <Reading strip={strip} steps={steps} />
          )}
          {props.below}
        </>
      }
    >
      {drawing !== undefined ? (
        <svg
          class="strip"
          width={widthPx}
          height={heightPx}
          role="img"
          aria-label={describeChart(props.name ?? title, strip, units)}
        >
          {spans.map((span) => {
            const { leftPx: left, widthPx: spanPx } = computeEdges(span);
            // A label that begins near the right edge would be cut off.
            const isNearRightEdge = left > widthPx - LABEL_PX;
            const isHigh = isHighAt(isNearRightEdge ? left - LABEL_PX / 2 : left + LABEL_PX / 2);
            return spanPx <= 0 ? null : (
              <g key={span.fromMs} data-tone={span.tone}>
                <rect
                  class="span"
                  data-own={span.isOfLines ? "" : undefined}
                  x={left}
                  y={0}
                  width={spanPx}
                  height={heightPx}
                />
                {span.label !== undefined && (
                  <text
                    class="span-label"
                    x={isNearRightEdge ? left - 4 : left + 4}
                    y={isHigh ? heightPx - 6 : 12}
                    text-anchor={isNearRightEdge ? "end" : undefined}
                  >
                    {span.label}
                  </text>
                )}
              </g>
            );
          })}
          <path class="grid" d={tickLines.value} />
          {drawing.axis.ticks.map(({ value }) => (
            <path key={value} class="grid" d={`M0 ${Math.round(drawing.y(value)) + 0.5}H${widthPx}`} />
          ))}
          {drawing.layers.map(({ label, colour, shape, area, line }) => (
            <g
              key={label}
              style={getSeriesStyle(colour)}
              data-shape={shape}
              data-tone={props.tones?.get(label)}
              data-faded={props.pointed === undefined || props.pointed === label || shape === "band" ? undefined : ""}
            >
              {area !== "" && <path class="area" d={area} />}
              {line !== "" && <path class="line" d={line} />}
            </g>
          ))}
          {spans.map((span) => {
            const { leftPx: left, widthPx: spanPx } = computeEdges(span);
            // A nested <svg> clips whatever lies outside it.
            return span.isOfLines !== true || spanPx <= 0 ? null : (
              <svg
                key={span.fromMs}
                data-tone={span.tone}
                x={left}
                width={spanPx}
                height={heightPx}
                viewBox={`${left} 0 ${spanPx} ${heightPx}`}
                aria-hidden="true"
              >
                {drawing.layers.map(({ label, shape, line }) =>
                  shape === "line" ? <path key={label} class="line within" d={line} /> : null,
                )}
              </svg>
            );
          })}
          {limits.map(({ value, label, tone }) => (
            <g key={value} data-tone={tone}>
              <path class="limit" d={`M0 ${drawing.y(value)}H${widthPx}`} />
              {label !== undefined && (
                // The label goes below the line for the lower of two limits, and for any limit that has no room above
                // it.
                <text
                  class="limit-label"
                  x={4}
                  y={
                    drawing.y(value) + (limits.some((other) => other.value > value) || drawing.y(value) < 14 ? 12 : -4)
                  }
                >
                  {label}
                </text>
              )}
            </g>
          ))}
        </svg>
      ) : note === undefined ? (
        <Pending class="strip-note" error={error} retry={retry}>
          Loading {formatAge(toMs - fromMs)}
        </Pending>
      ) : (
        <p class="strip-note quiet">{note}</p>
      )}
      {props.foot}
    </Row>
  );
}

/**
 * Matches the prefix of units such as kB, GHz and TiB. On phones, the axis shows only the prefix, because the base unit
 * already appears next to the value.
 */
const UNIT_PREFIX_PATTERN = /^[kMGTP](?=$|i?B|Hz$|W$|[a-z]+\/s$)/;
/**
 * Splits a label such as "5 000 rpm" into number and unit. The same space character is also the thousands separator.
 */
const NUMBER_AND_UNIT = new RegExp(`^(.*\\d)(?:${SPACE}?(\\D+))?$`);
/** Minimum distance between numbers, so that they do not touch. */
const NUMBER_SPACING_PX = 12;

/** Draws the labels of a value axis, skipping those that would overlap. */
export function Scale({ axis, heightPx }: { axis: ValueAxis | undefined; heightPx: number }) {
  let belowPx = Number.POSITIVE_INFINITY;
  return (
    <svg class="scale" width={60} height={heightPx} aria-hidden="true">
      {axis?.ticks.map(({ value, label }) => {
        // Keep labels at the edges inside the chart.
        const y = Math.min(heightPx - 1, Math.max(9, ((axis.max - value) / (axis.max - axis.min)) * heightPx + 4));
        if (belowPx - y < NUMBER_SPACING_PX) return null;
        belowPx = y;
        const [, number = label, unit = ""] = NUMBER_AND_UNIT.exec(label) ?? [];
        const [prefix = ""] = UNIT_PREFIX_PATTERN.exec(unit) ?? [];
        return (
          <text key={value} x={54} y={y}>
            {number}
            {prefix !== "" && SPACE + prefix}
            {unit !== prefix && (
              <tspan class="unit">{prefix === "" ? label.slice(number.length) : unit.slice(prefix.length)}</tspan>
            )}
          </text>
        );
      })}
    </svg>
  );
}

/**
 * Returns the value to display for a line: the average over a selected or marked span, the value at the cursor, or else
 * the latest value.
 */
export function getReadingValue(layer: MetricColumn, steps: Steps | undefined): number | undefined {
  if (steps === undefined) return findNewest(layer);
  const timeMs = cursorMs.value;
  const span = selection.value ?? (timeMs === undefined ? markedSpan.value : undefined);
  // A short selection may lie between two steps.
  if (span !== undefined)
    return computeSeriesStats(layer.values, steps, span).average ?? getNearestValue(layer.values, steps, span.toMs);
  if (timeMs === undefined) return findNewest(layer);
  const index = Math.round((timeMs - steps.startMs) / steps.stepMs);
  // The end of the visible range may lie between two steps.
  if (index >= layer.values.length && isLive.value) return findNewest(layer);
  return getNearestValue(layer.values, steps, timeMs);
}

interface ReadingProps {
  readonly strip: Strip;
  /** The time steps; undefined while the history is loading. Current values are available earlier. */
  readonly steps: Steps | undefined;
}

/**
 * Shows the values at the cursor. It is a separate component so that the lines are not redrawn when the cursor moves.
 */
function Reading({ strip, steps }: ReadingProps) {
  const values = useMemo(
    () => computed(() => strip.layers.map((layer) => getReadingValue(layer, steps))),
    [strip, steps],
  ).value;
  const { kind, layers } = strip;
  const isSingle = layers.filter(({ shape }) => shape !== "band").length === 1;
  const areas = values.filter((_, i) => layers[i]?.shape === "area");
  const isKnown = kind.reading === undefined ? values[0] !== undefined : areas.some((value) => value !== undefined);
  const total = kind.reading === undefined ? values[0] : areas.reduce<number>((sum, value) => sum + (value ?? 0), 0);
  // The sum of rounded parts may be larger than the whole.
  const shown = isKnown && total !== undefined ? Math.min(total, strip.whole ?? total) : undefined;
  const { number, units } = toReading(shown, kind.units);
  return (
    <>
      <p class="reading-value" data-testid="reading">
        {number}
        <small> {units}</small>
      </p>
      <p class="flow legend">
        {layers.map(({ label, colour, shape }, i) =>
          shape === "band" || isSingle ? null : (
            <span key={label}>
              <LegendSwatch colour={colour} shape={shape} /> {label}{" "}
              <b>{formatShortValue(values[i], kind.units, units)}</b>
            </span>
          ),
        )}
      </p>
    </>
  );
}

/** Formats a value, omitting the unit if the headline number already shows it. */
function formatShortValue(value: number | undefined, units: string, shown: string): string {
  if (value === undefined) return NO_VALUE;
  const reading = toReading(value, units);
  return reading.units === shown ? reading.number : formatValue(value, units);
}

/** Maximum number of lines to describe for screen readers. Any additional lines are reported as a count. */
const DESCRIBED_LINES_MAX = 12;

function describeChart(title: ComponentChildren, strip: Strip | undefined, units: string): string {
  const lines = strip?.layers.filter(({ shape }) => shape !== "band") ?? [];
  const described = lines.length > DESCRIBED_LINES_MAX ? splitByDifference(lines, DESCRIBED_LINES_MAX)[0] : lines;
  const parts = described.map(({ label, values }) => {
    const known = values.filter((value) => value !== null);
    if (known.length === 0) return `${label}: no values`;
    const format = (value: number) => formatValue(value, units);
    const average = known.reduce((sum, value) => sum + value, 0) / known.length;
    return `${label} from ${format(Math.min(...known))} to ${format(Math.max(...known))}, average ${format(average)}`;
  });
  if (lines.length > DESCRIBED_LINES_MAX) parts.push(`and ${formatCount(lines.length - DESCRIBED_LINES_MAX)} more`);
  const { fromMs, toMs } = view.peek();
  return `${typeof title === "string" ? title : ""}, ${formatTime(fromMs)} – ${formatTime(toMs)}: ${parts.join("; ")}`;
}
