import { fromZoned, toZonedDate } from "../../../core/chart/time-zone.js";
import { zone } from "../time/time.js";

interface Props {
  /** The time in epoch ms; undefined if the field is empty. */
  readonly timeMs: number | undefined;
  readonly onChange: (timeMs: number | undefined) => void;
}

/** A date and time input that uses the page's time zone. */
export function TimeField({ timeMs, onChange }: Props) {
  return (
    <input
      type="datetime-local"
      value={timeMs === undefined ? "" : toZonedDate(timeMs, zone.value).toISOString().slice(0, 16)}
      onChange={(event) => {
        const { value } = event.currentTarget;
        onChange(value === "" ? undefined : fromZoned(Date.parse(`${value}Z`), zone.peek()));
      }}
    />
  );
}
