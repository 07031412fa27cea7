import type { FiringSpan } from "../../../api/incidents.js";
import { formatCount } from "../../text/numbers.js";
import { formatTime } from "../../time/format.js";

/**
 * Describes when an alert fired: "firing since 14:31", "fired 14:31 – 14:40" or "fired 3 times, 14:31 – 15:40".
 * @param spans at least one span, oldest first
 * @param nearMs reference time; times on the same day are shown without a date
 */
export function formatFiringPeriods(spans: readonly FiringSpan[], nearMs: number): string {
  const [fromMs, toMs] = [spans[0]?.fromMs ?? 0, spans.at(-1)?.toMs ?? 0];
  const from = formatTime(fromMs, nearMs);
  if (toMs === 0) return `firing since ${from}`;
  const to = formatTime(toMs, fromMs);
  return spans.length === 1 ? `fired ${from} – ${to}` : `fired ${formatCount(spans.length)} times, ${from} – ${to}`;
}
