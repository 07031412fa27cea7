import { RrdMachine } from "../arithmetic/machine.js";
import { parseNumber } from "../arithmetic/number-text.js";
import { PendingRows } from "../arithmetic/pending-rows.js";
import { applyReadings } from "../arithmetic/readings.js";
import { RrdState } from "../arithmetic/state.js";
import { withRrdFile } from "../file/rrd-file.js";
import { readLive, writeLive } from "../format/live.js";
import { RrdError } from "../rrd-error.js";
import { parseTimeExpression } from "../text/moment.js";
import { getOption, parseOptions } from "../text/options.js";
import type { Command } from "./command.js";

const RULES = {
  template: { short: "t", takesValue: true },
  "skip-past-updates": { short: "s", takesValue: false },
  daemon: { short: "d", takesValue: true },
};

/** Adds readings to a file: `update FILE [--template A:B] [--skip-past-updates] TIME:VALUE[:VALUE...] ...`. */
export const update: Command = (args, context) => {
  const parsed = parseOptions(args, RULES);
  const [path, ...texts] = parsed.operands;
  if (path === undefined || texts.length === 0) throw new RrdError("Not enough arguments");
  const template = getOption(parsed, "template");
  const skipPast = getOption(parsed, "skip-past-updates") !== undefined;
  withRrdFile(context.resolvePath(path), "r+", path, (file) => {
    const { definition, layout, version } = file.header;
    const machine = new RrdMachine(definition);
    const state = new RrdState(layout.dsCount, layout.rraCount);
    const live = file.readLive();
    const view = new DataView(live.buffer);
    readLive(layout, live, view, state);
    const names = definition.dataSources.map(({ name }) => name);
    const order = template === undefined ? undefined : parseTemplate(template, names);
    const rows = new PendingRows(definition);
    let isModified = false;
    try {
      for (const text of texts) {
        const reading = splitReading(text, layout.dsCount, order);
        const time = parseTime(reading, context.nowMs());
        // Files before version 0003 have no fractional seconds.
        const timeUs = version < "0003" ? 0 : time.timeUs;
        if (time.timeS < state.lastUpS || (time.timeS === state.lastUpS && timeUs <= state.lastUpUs)) {
          if (skipPast) continue;
          throw new RrdError(
            `illegal attempt to update using time ${time.timeS === MIN_TIME_S ? MIN_TIME_TEXT : time.timeS} when last update time is ${state.lastUpS} (minimum one second step)`,
          );
        }
        isModified = true;
        applyReadings(machine, state, reading.values, machine.intervalS(state, time.timeS, timeUs));
        machine.advance(state, time.timeS, timeUs, rows);
      }
    } catch (error) {
      throw error instanceof RrdError ? new RrdError(`${path}: ${error.message}`) : error;
    } finally {
      // This also runs after an error, so that the earlier updates are kept. Rows are written first; see README.md.
      if (isModified) {
        rows.drain((rra, row, bytes) => file.writeRows(rra, row, bytes));
        writeLive(layout, state, live, view);
        file.writeLive(live);
      }
    }
  });
  return "";
};

/** The smallest 64-bit integer, used in place of out-of-range times. */
const MIN_TIME_S = -(2 ** 63);
const MIN_TIME_TEXT = "-9223372036854775808";

interface Reading {
  readonly timeText: string;
  /** Whether the time is an expression, as in "end-1d@1:2". */
  readonly isTimeExpression: boolean;
  /** One value for each data source, in the file's order. */
  readonly values: readonly string[];
}

/**
 * Splits an argument into its time and values.
 * @param order the data source index of each value; undefined if all values are given in file order
 */
function splitReading(text: string, dsCount: number, order: readonly number[] | undefined): Reading {
  const isTimeExpression = text.includes("@");
  const separator = text.indexOf(isTimeExpression ? "@" : ":");
  if (separator < 0) throw new RrdError(`expected timestamp not found in data source from ${text}`);
  const timeText = text.slice(0, separator);
  const parsed = text.slice(separator + 1).split(":");
  const expected = order?.length ?? dsCount;
  if (parsed.length > expected) {
    throw new RrdError(`found extra data on update argument: ${parsed.slice(expected).join(":")}`);
  }
  if (parsed.length < expected) {
    throw new RrdError(`expected ${expected} data source readings (got ${parsed.length}) from ${timeText}`);
  }
  const values = new Array<string>(dsCount).fill("U");
  parsed.forEach((value, i) => {
    values[order?.[i] ?? i] = toByteString(value);
  });
  return { timeText, isTimeExpression, values };
}

/** Encodes a string as UTF-8 and returns one character per byte, which is how the file stores it. */
function toByteString(text: string): string {
  return Buffer.from(text, "utf8").toString("latin1");
}

function parseTime({ timeText, isTimeExpression }: Reading, nowMs: number): { timeS: number; timeUs: number } {
  if (isTimeExpression) {
    try {
      return { timeS: parseTimeExpression(timeText, { nowS: Math.floor(nowMs / 1_000) }), timeUs: 0 };
    } catch (error) {
      throw new RrdError(`ds time: ${timeText}: ${(error as Error).message}`);
    }
  }
  if (timeText === "N") return splitTime(nowMs / 1_000);
  const time = parseNumber(timeText, "error while parsing time in get_time_from_reading");
  if (!(Math.abs(time) < 2 ** 63)) return { timeS: MIN_TIME_S, timeUs: 0 };
  return splitTime(time < 0 ? nowMs / 1_000 + time : time);
}

function splitTime(time: number): { timeS: number; timeUs: number } {
  const timeS = Math.floor(time);
  // Truncate to microseconds, as precisely as a double allows.
  return { timeS, timeUs: Math.trunc((time - timeS) * 1e6) };
}

function parseTemplate(template: string, names: readonly string[]): number[] {
  return template.split(":").map((name, i) => {
    if (i >= names.length) throw new RrdError("tmplt contains more DS definitions than RRD");
    const position = names.indexOf(name);
    if (position < 0) throw new RrdError(`unknown DS name '${name}'`);
    return position;
  });
}
