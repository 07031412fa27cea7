import { effect } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { formatValue } from "../../../../../core/chart/units.js";
import { ALERT_LETTER } from "../../../../api/responses.js";
import { getSeveritiesAt } from "../../../data/spans-at.js";
import { timeline } from "../../../data/timeline.js";
import { readingMs } from "../../../time/time.js";
import { BLANK, DOWN, PLANNED_DOWN, UNKNOWN } from "./codes.js";
import type { Colours } from "./colours.js";
import { selectedHosts } from "./hover.js";
import { getCodesAtCursor, getSelectedValue } from "./reading.js";
import type { Carpet } from "./use-carpet.js";

/** States shown by a pattern as well as a colour. */
const PATTERNS: Readonly<Record<number, string>> = {
  [DOWN]: "down",
  [PLANNED_DOWN]: "away",
  [UNKNOWN]: "unknown",
  [BLANK]: "blank",
};
const ALERTS: Readonly<Record<string, string>> = {
  [ALERT_LETTER.critical]: "critical",
  [ALERT_LETTER.warning]: "warning",
};

interface RenderedCells {
  readonly cells: readonly HTMLElement[];
  /** The host index for each cell. */
  readonly hosts: readonly number[];
  /** The code that each cell shows; -1 until it is first painted. */
  readonly shown: Int16Array;
}

/**
 * Colours the cells beside the carpet without re-rendering them, since there may be thousands. It tracks the cursor and
 * the live values, and updates only the cells that change.
 */
export function useCellColours(
  box: { readonly current: HTMLElement | null },
  carpet: Carpet,
  { css, ink }: Colours,
): void {
  const { hosts, layout, live, units } = carpet;
  const drawn = useRef<RenderedCells>({ cells: [], hosts: [], shown: new Int16Array(0) });
  useLayoutEffect(() => {
    const cells = [...(box.current?.querySelectorAll<HTMLElement>("a[data-at]") ?? [])];
    const positions = cells.map((cell) => Number(cell.dataset["at"]));
    drawn.current = { cells, hosts: positions, shown: new Int16Array(cells.length).fill(-1) };
  }, [hosts, layout, css]);
  useEffect(
    () =>
      effect(() => {
        const { cells, shown, hosts: positions } = drawn.current;
        const codes = getCodesAtCursor(carpet);
        for (let i = 0; i < cells.length; i++) {
          const code = codes(positions[i] as number);
          const cell = cells[i];
          if (shown[i] === code || cell === undefined) continue;
          shown[i] = code;
          cell.style.backgroundColor = css[code] ?? "";
          cell.style.color = ink[code] ?? "";
          setDataAttribute(cell, "look", PATTERNS[code] ?? "");
        }
      }),
    [carpet.codes, hosts, layout, live, css],
  );
  useEffect(
    () =>
      effect(() => {
        const getAlert = createAlertLookup(carpet);
        const chosen = selectedHosts.value;
        for (const [i, cell] of drawn.current.cells.entries()) {
          const host = drawn.current.hosts[i] ?? -1;
          setDataAttribute(cell, "alert", getAlert(host));
          setDataAttribute(cell, "collected", chosen.size > 0 && chosen.has(hosts[host] ?? "") ? "yes" : "");
        }
      }),
    [hosts, layout, live],
  );
  useEffect(
    () =>
      effect(() => {
        if (layout.columns > 1) return;
        for (const [i, cell] of drawn.current.cells.entries()) {
          setDataAttribute(cell, "value", formatValue(getSelectedValue(carpet, drawn.current.hosts[i] ?? -1), units));
        }
      }),
    [carpet.codes, hosts, layout, live],
  );
}

/** Returns a function that looks up a host's most severe alert at the selected time. */
function createAlertLookup({ hosts, live }: Carpet): (host: number) => string {
  const timeMs = readingMs.value;
  if (timeMs === undefined) {
    const letters = live.value.columns?.alerts ?? "";
    return (host) => ALERTS[letters[host] ?? ""] ?? "";
  }
  const severities = getSeveritiesAt(timeline.value.spans, timeMs);
  return (host) => severities.get(hosts[host] ?? "") ?? "";
}

/**
 * Sets a data attribute only if its value has changed, because a redundant DOM write costs as much as a real change.
 */
function setDataAttribute(cell: HTMLElement, name: string, value: string): void {
  if ((cell.dataset[name] ?? "") !== value) cell.dataset[name] = value;
}
