/** Converts the readings of an update command from strings to the amounts that RrdMachine consumes. */
import { DS_TYPES } from "../format/definition.js";
import { LAST_DS_BYTES } from "../format/layout.js";
import { RrdError } from "../rrd-error.js";
import { subtractCounters } from "./counter-text.js";
import type { RrdMachine } from "./machine.js";
import { parseNumber } from "./number-text.js";
import type { RrdState } from "./state.js";

/** Offset added when a 32-bit counter wraps around. It is not 2^32, to match rrdtool's behavior since 2014. */
const WRAP_32 = 4294967295;
const WRAP_64 = 2 ** 64 - 2 ** 32;

/**
 * Converts readings to machine.amounts and stores them in the state as the last readings. If a reading is invalid, the
 * readings before it remain in the state and are still written to the file.
 * @param texts one reading per data source; readings that begin with "U" are unknown
 * @throws RrdError
 */
export function applyReadings(machine: RrdMachine, state: RrdState, texts: readonly string[], intervalS: number): void {
  for (let ds = 0; ds < machine.dsCount; ds++) {
    const text = texts[ds] as string;
    const isStale = (machine.heartbeatsS[ds] as number) < intervalS;
    if (isStale) state.lastDs[ds] = "U";
    machine.amounts[ds] =
      isStale || text.startsWith("U")
        ? Number.NaN
        : computeAmount(machine, ds, text, state.lastDs[ds] as string, intervalS);
    state.lastDs[ds] = text.slice(0, LAST_DS_BYTES - 1);
  }
}

/**
 * Computes a reading's rate multiplied by the interval in seconds. Returns NaN if the rate is unknown or out of range.
 */
function computeAmount(machine: RrdMachine, ds: number, text: string, previous: string, intervalS: number): number {
  let amount: number;
  let rate: number;
  const type = DS_TYPES[machine.types[ds] as number];
  switch (type) {
    case "GAUGE":
      rate = parseNumber(text, "Function update_pdp_prep, case DST_GAUGE");
      amount = rate * intervalS;
      break;
    case "ABSOLUTE":
      amount = parseNumber(text, "Function update_pdp_prep, case DST_ABSOLUTE");
      rate = amount / intervalS;
      break;
    case "COUNTER":
      if (!/^\d*$/.test(text)) throw new RrdError(`not a simple unsigned integer: '${text}'`);
      amount = previous.startsWith("U") ? Number.NaN : correctWraparound(subtractCounters(text, previous));
      rate = amount / intervalS;
      break;
    case "DERIVE":
      if (!/^-?\d*$/.test(text)) throw new RrdError(`not a simple signed integer: '${text}'`);
      amount = previous.startsWith("U") ? Number.NaN : subtractCounters(text, previous);
      rate = amount / intervalS;
      break;
    case "DCOUNTER":
    case "DDERIVE":
      amount = previous.startsWith("U") ? Number.NaN : subtractDoubles(type, text, previous);
      rate = amount / intervalS;
      break;
    default:
      throw new RrdError(`BUG: no rule for data sources of type ${type}`);
  }
  return isOutOfRange(rate, machine.mins[ds] as number, machine.maxs[ds] as number) ? Number.NaN : amount;
}

/**
 * Whether a rate is outside the limits. Comparisons with NaN are false, so the result is false if the rate or limit is
 * unknown.
 */
export function isOutOfRange(rate: number, min: number, max: number): boolean {
  return rate > max || rate < min;
}

/** Corrects the difference between two readings of a counter if the counter wrapped around. */
export function correctWraparound(difference: number): number {
  let value = difference;
  if (value < 0) value += WRAP_32;
  if (value < 0) value += WRAP_64;
  return value;
}

function subtractDoubles(type: "DCOUNTER" | "DDERIVE", text: string, previous: string): number {
  const errorPrefix = `Function update_pdp_prep, case DST_${type}`;
  const value = parseNumber(text, errorPrefix);
  const before = parseNumber(previous, errorPrefix);
  const isReset = type === "DCOUNTER" && ((value > 0 && before > value) || (value < 0 && value > before));
  return isReset ? Number.NaN : value - before;
}
