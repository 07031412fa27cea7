import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { Steps } from "../../api/chart.js";
import type { FiringSpan } from "../../api/incidents.js";
import { isFiringAt } from "../data/spans-at.js";
import { nowMs, readingMs, selection } from "../time/time.js";

/**
 * Returns whether an alert is firing at the time shown in the right column, which determines the colour of the value
 * there. The hook tracks the cursor, but triggers a re-render only when the result changes.
 */
export function useIsFiring(spans: readonly FiringSpan[] | undefined, steps: Steps | undefined): boolean {
  const stepMs = steps?.stepMs ?? 0;
  return useMemo(
    () => computed(() => selection.value === undefined && isFiringAt(spans ?? [], readingMs.value ?? nowMs(), stepMs)),
    [spans, stepMs],
  ).value;
}
