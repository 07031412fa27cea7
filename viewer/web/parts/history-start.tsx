import type { Steps } from "../../api/chart.js";
import type { Strip } from "../../chart/strips.js";
import { linkToCurrentPage } from "../frame/address.js";
import { px, timeToPx } from "../time/columns.jsx";
import { formatTime } from "../time/format.js";
import { view } from "../time/time.js";
import "./history-start.css";

/** Minimum width needed for the text. */
const WIDTH_PX_MIN = 220;

/**
 * Marks where the data begins within the visible range, and offers a link that zooms to the period with data. Use it
 * only on a page's first strip.
 */
export function HistoryStart({ strip, steps }: { strip: Strip | undefined; steps: Steps | undefined }) {
  const firstIndexes = strip?.layers.map((layer) => layer.values.findIndex((value) => value !== null)) ?? [];
  const first = Math.min(...firstIndexes.filter((index) => index >= 0));
  // Ignore data that starts at the first step. It may be left over from a shorter range while the new range is loading.
  if (steps === undefined || first === 0 || !Number.isFinite(first)) return null;
  const startMs = steps.startMs + first * steps.stepMs;
  const leftPx = timeToPx(startMs);
  if (leftPx < WIDTH_PX_MIN) return null;
  const from = String(Math.floor(startMs / 1_000));
  return (
    <p class="history-start" style={{ width: px(leftPx) }} data-testid="history-start">
      No data before {formatTime(startMs, view.value.toMs)}
      <a href={linkToCurrentPage({ from, to: undefined, range: undefined, at: undefined })}>Show available data</a>
    </p>
  );
}
