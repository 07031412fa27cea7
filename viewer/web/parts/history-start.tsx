/** Marks where the data begins within the shown time, with a link that shows only the time since then. */
import type { Steps } from "../../api/chart.js";
import type { Strip } from "../../chart/strips.js";
import { linkHere } from "../frame/address.js";
import { leftOf, px } from "../time/columns.jsx";
import { formatTime } from "../time/format.js";
import { view } from "../time/time.js";
import "./history-start.css";

/** Room for the text. */
const WIDTH_PX_MIN = 220;

/** For the first strip of a page: once is enough. */
export function HistoryStart({ strip, steps }: { strip: Strip | undefined; steps: Steps | undefined }) {
  const values = strip?.layers.map((layer) => layer.values.findIndex((value) => value !== null)) ?? [];
  const first = Math.min(...values.filter((at) => at >= 0));
  // Values from the first step on may belong to a shorter range, while this one is loading.
  if (steps === undefined || first === 0 || !Number.isFinite(first)) return null;
  const startMs = steps.startMs + first * steps.stepMs;
  const leftPx = leftOf(startMs);
  if (leftPx < WIDTH_PX_MIN) return null;
  const from = String(Math.floor(startMs / 1_000));
  return (
    <p class="history-start" style={{ width: px(leftPx) }} data-testid="history-start">
      No data before {formatTime(startMs, view.value.toMs)}
      <a href={linkHere({ from, to: undefined, range: undefined, at: undefined })}>Show since then</a>
    </p>
  );
}
