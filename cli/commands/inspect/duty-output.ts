/** Output of `grate duty`. */
import type { DutyResponse, Shift } from "../../../core/control-port/duty-response.js";
import { type OutputOptions, withTimes } from "../../terminal/output.js";
import { printable, printableJson } from "../../terminal/printable.js";
import { formatTable, type TableColumn } from "../../terminal/table.js";

interface Line extends Shift {
  readonly roster: string;
}

/**
 * Formats who is on duty for each roster, now and in the coming days, followed by any roster problems.
 * @param nowMs epoch ms; times are shown in this machine's time zone
 */
export function formatDuty({ rosters }: DutyResponse, nowMs: number, options: OutputOptions): string[] {
  if (options.json) return [printableJson(withTimes({ rosters }))];
  if (rosters.length === 0)
    return options.header ? ["no duty roster is configured; add a receiver with type: duty"] : [];
  const format = new Intl.DateTimeFormat("en-GB", {
    weekday: "short",
    day: "2-digit",
    month: "short",
    hour: "2-digit",
    minute: "2-digit",
  });
  const lines = rosters.flatMap(({ name: roster, turns }) => turns.map((shift): Line => ({ ...shift, roster })));
  const columns: TableColumn<Line>[] = [
    { title: "ROSTER", of: ({ roster }) => roster },
    { title: "ON DUTY", of: ({ receivers, isGap }) => receivers.join(", ") + (isGap ? " (nobody is on duty)" : "") },
    { title: "FROM", of: ({ fromMs }) => (fromMs <= nowMs ? "now" : format.format(fromMs)) },
    { title: "UNTIL", of: ({ untilMs }) => format.format(untilMs) },
  ];
  const problems = rosters.flatMap(({ name, faults }) => faults.map((problem) => printable(`${name}: ${problem}`)));
  return [...formatTable(columns, lines, options), ...(problems.length === 0 ? [] : ["", ...problems])];
}
