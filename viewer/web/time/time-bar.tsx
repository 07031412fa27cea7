/** Chooses the time that is shown; includes the time axis of the page. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { fromZoned, zonedDate } from "../../../core/chart/time-zone.js";
import { bySeverity } from "../../../core/model/alerts/alert.js";
import { DAY_MS } from "../../../core/model/util/duration.js";
import type { TimelineSpan } from "../../api/timeline.js";
import { timeline } from "../data/timeline.js";
import { address, choose, chosenCluster, linkHere, parameter } from "../frame/address.js";
import { AddNote } from "../notes/add-note.jsx";
import { NoteFlags } from "../notes/note-flags.jsx";
import { Select } from "../parts/select.jsx";
import { edgesOf, leftOf, past, px, staleSinceMs, ticks } from "./columns.jsx";
import { formatAge, formatClock, formatDay, formatTime } from "./format.js";
import { formatLength, formatRange, NO_RANGE, PRESETS, type Range, type Span, shifted, zoomed } from "./range.js";
import {
  browserZone,
  chooseRange,
  cursorMs,
  defaultRange,
  isDefaultRange,
  isLive,
  marked,
  nowMs,
  pin,
  pinMs,
  range,
  selection,
  view,
  zone,
} from "./time.js";

const SHORT_MS = 10 * 60_000;
/** A phone has room for these; the others are in the form for custom ranges. */
const COMMON = new Set<string>(["1h", "6h", "24h", "7d"]);

interface TimeBarProps {
  /** For the right end, for example what the chosen time is compared with. */
  readonly children?: ComponentChildren;
  /** For the left column of the axis, which stays in view. */
  readonly hint?: ComponentChildren;
}

export function TimeBar({ children, hint }: TimeBarProps) {
  const { fromMs, toMs } = view.value;
  // Without seconds, times within a few minutes would look the same.
  const isShort = toMs - fromMs < SHORT_MS;
  return (
    <>
      <div class="flow time-bar">
        <Presets />
        <Moves />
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
          href={linkHere({ ...NO_RANGE, at: undefined })}
          aria-current={isDefault ? "true" : undefined}
          data-testid="range-default"
        >
          {label}
        </a>
      )}
      {PRESETS.map((preset) => (
        <a
          key={preset.label}
          href={linkHere({ ...formatRange(preset), at: undefined })}
          aria-current={lastMs === preset.lastMs && !isDefault ? "true" : undefined}
          data-common={COMMON.has(preset.label) ? "" : undefined}
          data-testid={`range-${preset.label}`}
        >
          {preset.label}
        </a>
      ))}
      {isOther && (
        <a href={linkHere({})} aria-current="true">
          {formatLength(lastMs)}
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
          <a key={preset.label} href={linkHere({ ...formatRange(preset), at: undefined })}>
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
  /** What the fields start with. */
  readonly span: Span;
  readonly onChoose: (span: Span) => void;
  readonly onDone: () => void;
  /** Before the fields. */
  readonly children: ComponentChildren;
}

export function RangeForm({ class: look, span, onChoose, onDone, children }: RangeFormProps) {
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
  const shown = (timeMs: number) => zonedDate(timeMs, zone.peek()).toISOString().slice(0, 16);
  return (
    <form class={look} onSubmit={onSubmit} onKeyDown={(event) => event.key === "Escape" && onDone()}>
      {children}
      <label>
        From <input type="datetime-local" name="from" required defaultValue={shown(fromMs)} />
      </label>
      <label>
        To <input type="datetime-local" name="to" required defaultValue={shown(toMs)} />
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

function Moves() {
  const { fromMs, toMs } = view.value;
  const middleMs = (fromMs + toMs) / 2;
  const move = (label: string, title: string, next: Range, isOff = false) => (
    <button
      type="button"
      title={title}
      aria-label={title}
      data-label={label}
      disabled={isOff}
      onClick={() => chooseRange(next)}
    >
      {label}
    </button>
  );
  return (
    <div class="choices">
      {move("‹", "Earlier", shifted(view.value, -0.5, nowMs()))}
      {move("−", "More time", zoomed(view.value, 2, isLive.value ? toMs : middleMs, nowMs()))}
      {move("+", "Less time", zoomed(view.value, 0.5, isLive.value ? toMs : middleMs, nowMs()))}
      {move("›", "Later", shifted(view.value, 0.5, nowMs()), isLive.value)}
    </div>
  );
}

function ZoneChoice() {
  const shown = zone.value;
  const zones = [...new Set([browserZone(), "UTC", "site"])];
  return (
    <Select
      class="plain"
      label="Time zone"
      value={zones.includes(shown) ? shown : "site"}
      options={zones.map((name) => [name, name === "site" ? "Site time" : name])}
      onChoose={(wanted) => choose({ tz: wanted === browserZone() ? undefined : wanted }, false)}
    />
  );
}

/**
 * Chooses an earlier time to show for comparison: a day or a week before.
 * @param usual the default
 */
export function CompareChoice({ usual = "none" }: { usual?: "none" | "1d" }) {
  const choices = [
    ["none", marked.value === undefined ? "nothing" : "time before"],
    ["1d", "day before"],
    ["7d", "week before"],
  ] as const;
  const chosen: string = parameter("cmp") ?? usual;
  return (
    <label class="field compare" data-idle={chosen === "none" && usual === "none" ? "" : undefined}>
      Compare with{" "}
      <Select
        value={chosen}
        options={choices}
        onChoose={(value) => choose({ cmp: value === usual ? undefined : value }, false)}
      />
    </label>
  );
}

/** Sticks to the top while the page is scrolled. */
export function Axis({ hint }: Pick<TimeBarProps, "hint">) {
  const { widthPx } = past.value;
  const spans = markedSpans();
  return (
    <div class="row axis" data-testid="axis">
      <div class="row-name">{hint ?? (spans.length > 0 && <p class="marks-name on-desk">Events</p>)}</div>
      <div class="past" data-past="">
        <Marks spans={spans} />
        {ticks.value.map(({ timeMs, label, isDay }) => {
          const left = leftOf(timeMs);
          // There must be room for half of a label.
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

/** @returns alerts and maintenance for the axis, the most severe last, so that it is drawn on top */
function markedSpans(): TimelineSpan[] {
  // Above a marked time, a bare line would look like part of the answer.
  if (marked.value !== undefined) return [];
  // Handled and quiet alerts are not news, but they are part of what happened in the past.
  const shown = timeline.value.spans.filter(
    ({ kind, severity, isHandled, isQuiet }) =>
      kind === "maintenance" || (severity !== "info" && !((isHandled || isQuiet) && isLive.value)),
  );
  return shown.filter((span) => edgesOf(span).widthPx >= 0).sort((a, b) => bySeverity(b, a));
}

function Marks({ spans }: { spans: readonly TimelineSpan[] }) {
  const { widthPx } = past.value;
  return (
    <svg class="marks" width={widthPx} height={10} aria-hidden="true">
      <pattern id="hatched" width="4" height="4" patternUnits="userSpaceOnUse">
        <path d="M-1 5L5 -1M-1 1L1 -1M3 5L5 3" />
      </pattern>
      {spans.map((span) => {
        const edges = edgesOf(span);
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
  const left = Math.min(past.value.widthPx - 24, Math.max(24, leftOf(timeMs)));
  return (
    <span class="cursor-time" style={{ left: px(left) }}>
      {formatClock(timeMs, toMs - fromMs <= DAY_MS / 96)}
    </span>
  );
}

/** Adds a note about that time, for the host or cluster that the page shows. */
function NoteThen({ atMs }: { atMs: number }) {
  const [page, , host = ""] = address.value.path;
  return <AddNote cluster={chosenCluster.value ?? ""} host={page === "host" ? host : ""} atMs={atMs} />;
}

/** The head of the right column: which time its values are from. */
function CursorTime() {
  const chosen = selection.value ?? (cursorMs.value === undefined ? marked.value : undefined);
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
  if (timeMs === undefined) return <b>{isLive.value ? "Now" : "At the end"}</b>;
  const ageMs = nowMs() - timeMs;
  return (
    <>
      <b>At {formatClock(timeMs)}</b>{" "}
      <span class="quiet">{ageMs < DAY_MS ? `${formatAge(ageMs)} ago` : formatDay(timeMs)}</span>{" "}
      {pinMs.value !== undefined && <NoteThen atMs={pinMs.value} />}{" "}
      <button type="button" class="link now" onClick={() => pin(undefined)}>
        Now
      </button>
    </>
  );
}
