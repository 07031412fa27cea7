import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { fromZoned, toZonedDate } from "../../../core/chart/time-zone.js";
import { bySeverity } from "../../../core/model/alerts/alert.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { TimelineSpan } from "../../api/timeline.js";
import { timeline } from "../data/timeline.js";
import { address, getParameter, linkToCurrentPage, selectedCluster, setParameters } from "../frame/address.js";
import { AddNote } from "../notes/add-note.jsx";
import { NoteFlags } from "../notes/note-flags.jsx";
import { Select } from "../parts/select.jsx";
import { computeEdges, plotArea, px, staleSinceMs, ticks, timeToPx } from "./columns.jsx";
import { formatAge, formatClock, formatDay, formatTime } from "./format.js";
import {
  formatRange,
  formatRangeDuration,
  NO_RANGE,
  PRESETS,
  type Range,
  type Span,
  shiftRange,
  zoomRange,
} from "./range.js";
import {
  chooseRange,
  cursorMs,
  defaultRange,
  getBrowserZone,
  isDefaultRange,
  isLive,
  markedSpan,
  nowMs,
  pinMs,
  pinTime,
  range,
  selection,
  view,
  zone,
} from "./time.js";

const SHORT_MS = 10 * 60_000;
/** The presets that fit on a phone. The others appear in the custom range form. */
const COMMON_PRESETS = new Set<string>(["1h", "6h", "24h", "7d"]);

interface TimeBarProps {
  /** Content for the right end of the bar, such as the comparison selector. */
  readonly children?: ComponentChildren;
  /** Content for the left column of the axis, which stays in view. */
  readonly hint?: ComponentChildren;
}

/** The controls that select the visible range, followed by the page's time axis. */
export function TimeBar({ children, hint }: TimeBarProps) {
  const { fromMs, toMs } = view.value;
  // Without seconds, times within a few minutes would look the same.
  const isShort = toMs - fromMs < SHORT_MS;
  return (
    <>
      <div class="flow time-bar">
        <Presets />
        <RangeButtons />
        {toMs > 0 && (
          <p class="shown-time" data-testid="shown-time">
            <b>{formatTime(fromMs, undefined, isShort)}</b> to <b>{formatTime(toMs, fromMs, isShort)}</b> <ZoneChoice />
          </p>
        )}
        {children}
      </div>
      <Axis hint={hint} />
    </>
  );
}

function Presets() {
  const chosen = range.value;
  const lastMs = "lastMs" in chosen ? chosen.lastMs : undefined;
  const { label } = defaultRange.value;
  const isDefault = isDefaultRange.value && label !== "";
  const isOther = lastMs !== undefined && !isDefault && !PRESETS.some((preset) => preset.lastMs === lastMs);
  const [isOpen, setOpen] = useState(false);
  return (
    <nav class="choices" aria-label="Time range">
      {label !== "" && (
        <a
          href={linkToCurrentPage({ ...NO_RANGE, at: undefined })}
          aria-current={isDefault ? "true" : undefined}
          data-testid="range-default"
        >
          {label}
        </a>
      )}
      {PRESETS.map((preset) => (
        <a
          key={preset.label}
          href={linkToCurrentPage({ ...formatRange(preset), at: undefined })}
          aria-current={lastMs === preset.lastMs && !isDefault ? "true" : undefined}
          data-common={COMMON_PRESETS.has(preset.label) ? "" : undefined}
          data-testid={`range-${preset.label}`}
        >
          {preset.label}
        </a>
      ))}
      {isOther && (
        <a href={linkToCurrentPage({})} aria-current="true">
          {formatRangeDuration(lastMs)}
        </a>
      )}
      <button
        type="button"
        aria-expanded={isOpen}
        aria-current={lastMs === undefined && !isDefault ? "true" : undefined}
        onClick={() => setOpen(!isOpen)}
      >
        Custom
      </button>
      {isOpen && <CustomRange onDone={() => setOpen(false)} />}
    </nav>
  );
}

function CustomRange({ onDone }: { onDone: () => void }) {
  return (
    <RangeForm class="popup custom-range" span={view.peek()} onChoose={chooseRange} onDone={onDone}>
      <p class="on-phone choices">
        {PRESETS.map((preset) => (
          <a key={preset.label} href={linkToCurrentPage({ ...formatRange(preset), at: undefined })}>
            {preset.label}
          </a>
        ))}
      </p>
      <p class="on-phone">
        <ZoneChoice />
      </p>
    </RangeForm>
  );
}

interface RangeFormProps {
  readonly class: string;
  /** The initial values of the fields. */
  readonly span: Span;
  readonly onChoose: (span: Span) => void;
  readonly onDone: () => void;
  /** Content shown before the fields. */
  readonly children: ComponentChildren;
}

/** A form for entering the start and end of a range, in the page's time zone. */
export function RangeForm({ class: className, span, onChoose, onDone, children }: RangeFormProps) {
  const [error, setError] = useState("");
  const [{ fromMs, toMs }] = useState(span);
  const onSubmit = (event: SubmitEvent) => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const [from, to] = ["from", "to"].map((name) => fromZoned(Date.parse(`${fields.get(name)}Z`), zone.peek()));
    if (from === undefined || to === undefined || !(from < to)) {
      setError("The start must be before the end.");
      return;
    }
    onChoose({ fromMs: from, toMs: to });
    onDone();
  };
  const toInputValue = (timeMs: number) => toZonedDate(timeMs, zone.peek()).toISOString().slice(0, 16);
  return (
    <form class={className} onSubmit={onSubmit} onKeyDown={(event) => event.key === "Escape" && onDone()}>
      {children}
      <label>
        From <input type="datetime-local" name="from" required defaultValue={toInputValue(fromMs)} />
      </label>
      <label>
        To <input type="datetime-local" name="to" required defaultValue={toInputValue(toMs)} />
      </label>
      {error !== "" && (
        <p role="alert" data-tone="critical">
          {error}
        </p>
      )}
      <button type="submit" class="main">
        Show
      </button>
    </form>
  );
}

function RangeButtons() {
  const { fromMs, toMs } = view.value;
  const middleMs = (fromMs + toMs) / 2;
  const renderButton = (label: string, title: string, next: Range, isDisabled = false) => (
    <button
      type="button"
      title={title}
      aria-label={title}
      data-label={label}
      disabled={isDisabled}
      onClick={() => chooseRange(next)}
    >
      {label}
    </button>
  );
  return (
    <div class="choices">
      {renderButton("‹", "Earlier", shiftRange(view.value, -0.5, nowMs()))}
      {renderButton("−", "Zoom out", zoomRange(view.value, 2, isLive.value ? toMs : middleMs, nowMs()))}
      {renderButton("+", "Zoom in", zoomRange(view.value, 0.5, isLive.value ? toMs : middleMs, nowMs()))}
      {renderButton("›", "Later", shiftRange(view.value, 0.5, nowMs()), isLive.value)}
    </div>
  );
}

function ZoneChoice() {
  const shown = zone.value;
  const zones = [...new Set([getBrowserZone(), "UTC", "site"])];
  return (
    <Select
      class="plain"
      label="Time zone"
      value={zones.includes(shown) ? shown : "site"}
      options={zones.map((name) => [name, name === "site" ? "Site time" : name])}
      onChoose={(selected) => setParameters({ tz: selected === getBrowserZone() ? undefined : selected }, false)}
    />
  );
}

/**
 * Selects an earlier period to compare with: a day or a week before.
 * @param usual the default selection
 */
export function CompareChoice({ usual = "none" }: { usual?: "none" | "1d" }) {
  const choices = [
    ["none", markedSpan.value === undefined ? "nothing" : "previous period"],
    ["1d", "previous day"],
    ["7d", "previous week"],
  ] as const;
  const chosen: string = getParameter("cmp") ?? usual;
  return (
    <label class="field compare" data-idle={chosen === "none" && usual === "none" ? "" : undefined}>
      Compare with{" "}
      <Select
        value={chosen}
        options={choices}
        onChoose={(value) => setParameters({ cmp: value === usual ? undefined : value }, false)}
      />
    </label>
  );
}

/** The time axis, which sticks to the top of the window as the page scrolls. */
export function Axis({ hint }: Pick<TimeBarProps, "hint">) {
  const { widthPx } = plotArea.value;
  const spans = listAxisSpans();
  return (
    <div class="row axis" data-testid="axis">
      <div class="row-name">{hint ?? (spans.length > 0 && <p class="marks-name on-desk">Events</p>)}</div>
      <div class="past" data-past="">
        <Marks spans={spans} />
        {ticks.value.map(({ timeMs, label, isDay }) => {
          const left = timeToPx(timeMs);
          // There must be room for half a label.
          return left < 16 || left > widthPx - 16 ? null : (
            <span key={timeMs} class="tick" data-day={isDay ? "" : undefined} style={{ left: px(left) }}>
              {label}
            </span>
          );
        })}
        <NoteFlags />
        <CursorLabel />
      </div>
      <p class="reading">
        <CursorTime />
      </p>
    </div>
  );
}

/**
 * Returns the alerts and maintenance windows for the axis. The most severe come last, so that they are drawn on top.
 */
function listAxisSpans(): TimelineSpan[] {
  // Hide these lines while a span is marked, because they are unlabelled and would look like part of the analysis.
  if (markedSpan.value !== undefined) return [];
  // Handled and non-urgent alerts are hidden in a live view, but are shown for a past range because they are part of
  // its history.
  const shown = timeline.value.spans.filter(
    ({ kind, severity, isHandled, isQuiet }) =>
      kind === "maintenance" || (severity !== "info" && !((isHandled || isQuiet) && isLive.value)),
  );
  return shown.filter((span) => computeEdges(span).widthPx >= 0).sort((a, b) => bySeverity(b, a));
}

function Marks({ spans }: { spans: readonly TimelineSpan[] }) {
  const { widthPx } = plotArea.value;
  return (
    <svg class="marks" width={widthPx} height={10} aria-hidden="true">
      <pattern id="hatched" width="4" height="4" patternUnits="userSpaceOnUse">
        <path d="M-1 5L5 -1M-1 1L1 -1M3 5L5 3" />
      </pattern>
      {spans.map((span) => {
        const edges = computeEdges(span);
        const look = span.kind === "maintenance" ? "maintenance" : span.toMs === 0 ? span.severity : "over";
        const [y, height] = span.kind === "maintenance" ? [5, 5] : [0, 3];
        return (
          <rect
            key={`${span.id} ${span.fromMs}`}
            data-look={look}
            x={edges.leftPx}
            y={y}
            width={Math.max(3, edges.widthPx)}
            height={height}
            rx={1}
          >
            <title>
              {span.kind === "maintenance" ? "Maintenance" : span.trigger} {span.place}
            </title>
          </rect>
        );
      })}
    </svg>
  );
}

function CursorLabel() {
  const timeMs = cursorMs.value;
  const { fromMs, toMs } = view.value;
  if (timeMs === undefined || timeMs < fromMs || timeMs > toMs || selection.value !== undefined) return null;
  const left = Math.min(plotArea.value.widthPx - 24, Math.max(24, timeToPx(timeMs)));
  return (
    <span class="cursor-time" style={{ left: px(left) }}>
      {formatClock(timeMs, toMs - fromMs <= DAY_MS / 96)}
    </span>
  );
}

/** Adds a note for the given time to the host or cluster that the page shows. */
function AddNoteAtTime({ atMs }: { atMs: number }) {
  const [page, , host = ""] = address.value.path;
  return <AddNote cluster={selectedCluster.value ?? ""} host={page === "host" ? host : ""} atMs={atMs} />;
}

/** The heading of the right column, which shows the time that its values refer to. */
function CursorTime() {
  const chosen = selection.value ?? (cursorMs.value === undefined ? markedSpan.value : undefined);
  if (chosen !== undefined) {
    const { fromMs, toMs } = chosen;
    return (
      <>
        <b>{formatAge(toMs - fromMs)}</b>{" "}
        <span class="quiet">
          {formatClock(fromMs)} to {formatClock(toMs)}
        </span>
      </>
    );
  }
  const timeMs = cursorMs.value;
  const staleMs = staleSinceMs.value;
  if (timeMs === undefined && staleMs !== undefined) {
    return <b>At {formatTime(staleMs, nowMs())}</b>;
  }
  if (timeMs === undefined) return <b>{isLive.value ? "Now" : "End of range"}</b>;
  const ageMs = nowMs() - timeMs;
  return (
    <>
      <b>At {formatClock(timeMs)}</b>{" "}
      <span class="quiet">{ageMs < DAY_MS ? `${formatAge(ageMs)} ago` : formatDay(timeMs)}</span>{" "}
      {pinMs.value !== undefined && <AddNoteAtTime atMs={pinMs.value} />}{" "}
      <button type="button" class="link now" onClick={() => pinTime(undefined)}>
        Now
      </button>
    </>
  );
}
