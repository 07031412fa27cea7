/** A strip chart with its scale on the left and the values at the cursor on the right. */

import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { type MetricColumn, newestOf } from "../../../core/chart/column.js";
import { formatValue, NO_VALUE, readingOf, SPACE } from "../../../core/chart/units.js";
import type { ValueAxis } from "../../../core/chart/value-axis.js";
import type { Severity } from "../../../core/model/alerts/alert.js";
import type { Steps } from "../../api/chart.js";
import { type Drawing, drawLayers } from "../../chart/draw.js";
import { mostDifferent } from "../../chart/outliers.js";
import type { Strip } from "../../chart/strips.js";
import { now } from "../data/clock.js";
import { figuresOf, valueNear } from "../data/figures.js";
import { ChartTools } from "../pins/pin-button.jsx";
import { formatCount } from "../text/numbers.js";
import { edgesOf, past, Row, tickLines, timeAt } from "../time/columns.jsx";
import { formatAge, formatTime } from "../time/format.js";
import type { Span } from "../time/range.js";
import { cursorMs, isLive, marked, selection, view } from "../time/time.js";
import { Key, seriesStyle } from "./key.jsx";
import { Pending } from "./pending.jsx";

/** A trigger's limit, or when something fired. */
export interface Mark {
  readonly label?: string;
  readonly tone: "critical" | "warning" | "quiet";
}

export function toneOf(alert: { readonly severity: Severity; readonly state?: string }): Mark["tone"] {
  return alert.state === "pending" || alert.severity === "info" ? "quiet" : alert.severity;
}

export interface MarkedSpan extends Mark, Span {
  /** The span is about the values of the lines, so they take its colour. */
  readonly isOfLines?: boolean;
}

export interface StripRowProps {
  /** undefined while loading; the row has its final height from the start. */
  readonly strip: Strip | undefined;
  readonly steps: Steps | undefined;
  readonly title: ComponentChildren;
  readonly detail?: ComponentChildren;
  readonly units: string;
  readonly heightPx?: number;
  /** Why there is no chart although nothing has failed. */
  readonly note?: string | undefined;
  /** Why the chart could not be loaded; `retry` requests it again. */
  readonly error?: string;
  readonly retry?: () => void;
  /** Dashed lines across, in the strip's unit. */
  readonly limits?: readonly (Mark & { readonly value: number })[];
  /** Times to highlight behind the lines. */
  readonly spans?: readonly MarkedSpan[];
  /** In place of the value at the cursor. */
  readonly reading?: ComponentChildren;
  /** Below the reading; may contain blocks. */
  readonly below?: ComponentChildren;
  /** Below the chart, on the same time axis. */
  readonly foot?: ComponentChildren;
  /** As plain text, if the title is more than that. */
  readonly name?: string;
  readonly kind?: string;
  /** PromQL for the same chart, so that it can be explored and pinned. */
  readonly queries?: readonly string[];
  /** In place of the value at the cursor, but placed beside the lines. */
  readonly beside?: (drawing: Drawing | undefined) => ComponentChildren;
  /** Lines that stand out, by label. */
  readonly tones?: ReadonlyMap<string, Mark["tone"]> | undefined;
  /** Label of the line under the pointer: the others fade. */
  readonly pointed?: string | undefined;
  /** Values that the scale must include, so that several rows can have the same one. */
  readonly reach?: readonly number[];
}

export const STRIP_PX = 56;
/** The same array each time, so that it causes no new rendering. */
const NONE: readonly never[] = [];
/** Room for "firing since 14:31". */
const LABEL_PX = 130;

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
  const { widthPx } = past.value;
  const note = props.note ?? (steps !== undefined && strip === undefined ? "no values" : undefined);
  const { fromMs, toMs } = view.value;
  const drawing = useMemo(() => {
    if (strip === undefined || steps === undefined || widthPx === 0) return undefined;
    const time = { steps, fromMs, toMs, nowMs: now.peek() };
    const bounds = { whole: strip.whole, limits: [...limits.map(({ value }) => value), ...(props.reach ?? [])] };
    return drawLayers(strip.layers, { ...time, ...bounds, widthPx, heightPx, units });
  }, [strip, steps, widthPx, heightPx, fromMs, toMs, units, limits, props.reach]);
  /** Labels are placed where the line is not. */
  const isHighAt = (leftPx: number): boolean => {
    const [line] = strip?.layers ?? [];
    if (line === undefined || steps === undefined || drawing === undefined) return false;
    const at = Math.round((timeAt(leftPx) - steps.startMs) / steps.stepMs);
    const value = line.values[at] ?? newestOf(line);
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
          aria-label={summaryText(props.name ?? title, strip, units)}
        >
          {spans.map((span) => {
            const { leftPx: left, widthPx: spanPx } = edgesOf(span);
            // A label that begins near the right edge would be cut off.
            const isLate = left > widthPx - LABEL_PX;
            const isHigh = isHighAt(isLate ? left - LABEL_PX / 2 : left + LABEL_PX / 2);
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
                    x={isLate ? left - 4 : left + 4}
                    y={isHigh ? heightPx - 6 : 12}
                    text-anchor={isLate ? "end" : undefined}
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
              style={seriesStyle(colour)}
              data-shape={shape}
              data-tone={props.tones?.get(label)}
              data-faded={props.pointed === undefined || props.pointed === label || shape === "band" ? undefined : ""}
            >
              {area !== "" && <path class="area" d={area} />}
              {line !== "" && <path class="line" d={line} />}
            </g>
          ))}
          {spans.map((span) => {
            const { leftPx: left, widthPx: spanPx } = edgesOf(span);
            // An inner <svg> cuts off what is outside of it.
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
                // The lower of two limits is labelled below its line, as is a limit without room above.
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
 * The prefix of kB, GHz and TiB. A phone omits the rest of the unit, which is shown with the value, where the prefix may
 * differ.
 */
const MULTIPLE = /^[kMGTP](?=$|i?B|Hz$|W$|[a-z]+\/s$)/;
/** "5 000 rpm": the same space separates thousands. */
const NUMBER_AND_UNIT = new RegExp(`^(.*\\d)(?:${SPACE}?(\\D+))?$`);
/** Closer numbers would touch. */
const NUMBER_PX = 12;

export function Scale({ axis, heightPx }: { axis: ValueAxis | undefined; heightPx: number }) {
  let belowPx = Number.POSITIVE_INFINITY;
  return (
    <svg class="scale" width={60} height={heightPx} aria-hidden="true">
      {axis?.ticks.map(({ value, label }) => {
        // Labels at the edges stay inside.
        const y = Math.min(heightPx - 1, Math.max(9, ((axis.max - value) / (axis.max - axis.min)) * heightPx + 4));
        if (belowPx - y < NUMBER_PX) return null;
        belowPx = y;
        const [, number = label, unit = ""] = NUMBER_AND_UNIT.exec(label) ?? [];
        const [multiple = ""] = MULTIPLE.exec(unit) ?? [];
        return (
          <text key={value} x={54} y={y}>
            {number}
            {multiple !== "" && SPACE + multiple}
            {unit !== multiple && (
              <tspan class="unit">{multiple === "" ? label.slice(number.length) : unit.slice(multiple.length)}</tspan>
            )}
          </text>
        );
      })}
    </svg>
  );
}

/** @returns the value at the cursor, the average of a selected or marked time, else the newest */
export function valueAt(layer: MetricColumn, steps: Steps | undefined): number | undefined {
  if (steps === undefined) return newestOf(layer);
  const timeMs = cursorMs.value;
  const span = selection.value ?? (timeMs === undefined ? marked.value : undefined);
  // A short selection may lie between two steps.
  if (span !== undefined)
    return figuresOf(layer.values, steps, span).average ?? valueNear(layer.values, steps, span.toMs);
  if (timeMs === undefined) return newestOf(layer);
  const at = Math.round((timeMs - steps.startMs) / steps.stepMs);
  // The end of the shown time lies between two steps.
  if (at >= layer.values.length && isLive.value) return newestOf(layer);
  return valueNear(layer.values, steps, timeMs);
}

interface ReadingProps {
  readonly strip: Strip;
  /** undefined while the past is loading; current values are known earlier. */
  readonly steps: Steps | undefined;
}

/** A component of its own, so that the lines are not drawn again when the cursor moves. */
function Reading({ strip, steps }: ReadingProps) {
  const values = useMemo(
    () => computed(() => strip.layers.map((layer) => valueAt(layer, steps))),
    [strip, steps],
  ).value;
  const { kind, layers } = strip;
  const isSingle = layers.filter(({ shape }) => shape !== "band").length === 1;
  const areas = values.filter((_, i) => layers[i]?.shape === "area");
  const isKnown = kind.reading === undefined ? values[0] !== undefined : areas.some((value) => value !== undefined);
  const total = kind.reading === undefined ? values[0] : areas.reduce<number>((sum, value) => sum + (value ?? 0), 0);
  // The sum of rounded parts may be larger than the whole.
  const shown = isKnown && total !== undefined ? Math.min(total, strip.whole ?? total) : undefined;
  const { number, units } = readingOf(shown, kind.units);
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
              <Key colour={colour} shape={shape} /> {label} <b>{shortValue(values[i], kind.units, units)}</b>
            </span>
          ),
        )}
      </p>
    </>
  );
}

/** Omits the unit if the large number already has it. */
function shortValue(value: number | undefined, units: string, shown: string): string {
  if (value === undefined) return NO_VALUE;
  const reading = readingOf(value, units);
  return reading.units === shown ? reading.number : formatValue(value, units);
}

/** Lines that the description for screen readers covers; the others are only counted. */
const SPOKEN_MAX = 12;

function summaryText(title: ComponentChildren, strip: Strip | undefined, units: string): string {
  const lines = strip?.layers.filter(({ shape }) => shape !== "band") ?? [];
  const spoken = lines.length > SPOKEN_MAX ? mostDifferent(lines, SPOKEN_MAX)[0] : lines;
  const parts = spoken.map(({ label, values }) => {
    const known = values.filter((value) => value !== null);
    if (known.length === 0) return `${label}: no values`;
    const show = (value: number) => formatValue(value, units);
    const average = known.reduce((sum, value) => sum + value, 0) / known.length;
    return `${label} from ${show(Math.min(...known))} to ${show(Math.max(...known))}, average ${show(average)}`;
  });
  if (lines.length > SPOKEN_MAX) parts.push(`and ${formatCount(lines.length - SPOKEN_MAX)} more`);
  const { fromMs, toMs } = view.peek();
  return `${typeof title === "string" ? title : ""}, ${formatTime(fromMs)} – ${formatTime(toMs)}: ${parts.join("; ")}`;
}
