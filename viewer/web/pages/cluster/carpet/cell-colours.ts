/** Colours the cells beside the carpet without rendering them again, since there are thousands of them. */
import { effect } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { formatValue } from "../../../../../core/chart/units.js";
import { ALERT_LETTER } from "../../../../api/responses.js";
import { severitiesAt } from "../../../data/spans-at.js";
import { timeline } from "../../../data/timeline.js";
import { readingMs } from "../../../time/time.js";
import { AWAY, BLANK, DOWN, UNKNOWN } from "./codes.js";
import type { Colours } from "./colours.js";
import { collected } from "./pointed.js";
import { codesNow, valueAt } from "./reading.js";
import type { Carpet } from "./use-carpet.js";

/** States shown by a pattern as well as a colour. */
const LOOKS: Readonly<Record<number, string>> = {
  [DOWN]: "down",
  [AWAY]: "away",
  [UNKNOWN]: "unknown",
  [BLANK]: "blank",
};
const ALERTS: Readonly<Record<string, string>> = {
  [ALERT_LETTER.critical]: "critical",
  [ALERT_LETTER.warning]: "warning",
};

interface Drawn {
  readonly cells: readonly HTMLElement[];
  /** Position of the host of each cell. */
  readonly hosts: readonly number[];
  /** Code that each cell shows; -1 before the first one. */
  readonly shown: Int16Array;
}

/** Follows the cursor and the live values; only cells that change are touched. */
export function useCellColours(
  box: { readonly current: HTMLElement | null },
  carpet: Carpet,
  { css, ink }: Colours,
): void {
  const { hosts, layout, live, units } = carpet;
  const drawn = useRef<Drawn>({ cells: [], hosts: [], shown: new Int16Array(0) });
  useLayoutEffect(() => {
    const cells = [...(box.current?.querySelectorAll<HTMLElement>("a[data-at]") ?? [])];
    const positions = cells.map((cell) => Number(cell.dataset["at"]));
    drawn.current = { cells, hosts: positions, shown: new Int16Array(cells.length).fill(-1) };
  }, [hosts, layout, css]);
  useEffect(
    () =>
      effect(() => {
        const { cells, shown, hosts: positions } = drawn.current;
        const codes = codesNow(carpet);
        for (let i = 0; i < cells.length; i++) {
          const code = codes(positions[i] as number);
          const cell = cells[i];
          if (shown[i] === code || cell === undefined) continue;
          shown[i] = code;
          cell.style.backgroundColor = css[code] ?? "";
          cell.style.color = ink[code] ?? "";
          setLook(cell, "look", LOOKS[code] ?? "");
        }
      }),
    [carpet.codes, hosts, layout, live, css],
  );
  useEffect(
    () =>
      effect(() => {
        const alertOf = alertsNow(carpet);
        const chosen = collected.value;
        for (const [i, cell] of drawn.current.cells.entries()) {
          const host = drawn.current.hosts[i] ?? -1;
          setLook(cell, "alert", alertOf(host));
          setLook(cell, "collected", chosen.size > 0 && chosen.has(hosts[host] ?? "") ? "yes" : "");
        }
      }),
    [hosts, layout, live],
  );
  useEffect(
    () =>
      effect(() => {
        if (layout.columns > 1) return;
        for (const [i, cell] of drawn.current.cells.entries()) {
          setLook(cell, "value", formatValue(valueAt(carpet, drawn.current.hosts[i] ?? -1), units));
        }
      }),
    [carpet.codes, hosts, layout, live],
  );
}

/** @returns the most severe alert of each host at the selected time */
function alertsNow({ hosts, live }: Carpet): (host: number) => string {
  const timeMs = readingMs.value;
  if (timeMs === undefined) {
    const letters = live.value.columns?.alerts ?? "";
    return (host) => ALERTS[letters[host] ?? ""] ?? "";
  }
  const severities = severitiesAt(timeline.value.spans, timeMs);
  return (host) => severities.get(hosts[host] ?? "") ?? "";
}

/** Writing an unchanged value would cost as much as a change. */
function setLook(cell: HTMLElement, name: string, value: string): void {
  if ((cell.dataset[name] ?? "") !== value) cell.dataset[name] = value;
}
