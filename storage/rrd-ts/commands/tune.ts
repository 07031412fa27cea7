import { parseNumber } from "../arithmetic/number-text.js";
import { type RrdFile, withRrdFile } from "../file/rrd-file.js";
import { isDsType } from "../format/definition.js";
import { DS_DEF_BYTES, getPdpOffset, STAT_HEAD_BYTES } from "../format/layout.js";
import { getText, putCount, putDouble, putText } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { parseOptions } from "../text/options.js";
import type { Command } from "./command.js";
import { type LiveView, readLiveView } from "./times.js";

const createValueRule = (short: string) => ({ short, takesValue: true });
const RULES = {
  heartbeat: createValueRule("h"),
  minimum: createValueRule("i"),
  maximum: createValueRule("a"),
  "data-source-type": createValueRule("d"),
  "data-source-rename": createValueRule("r"),
  deltapos: createValueRule("p"),
  deltaneg: createValueRule("n"),
  "window-length": createValueRule("w"),
  "failure-threshold": createValueRule("f"),
  alpha: createValueRule("x"),
  beta: createValueRule("y"),
  gamma: createValueRule("z"),
  "gamma-deviation": createValueRule("v"),
  "smoothing-window": createValueRule("s"),
  "smoothing-window-deviation": createValueRule("S"),
  aberrant: createValueRule("b"),
  daemon: createValueRule("D"),
};

/**
 * Placeholder that replaces the last reading when the type changes, so that no difference is computed from the old
 * reading.
 */
const NO_READING = "UNKN\0";

interface TuneTarget {
  readonly file: RrdFile;
  /** A copy of the header up to the live part. Options modify this copy, which is written back at the end. */
  readonly head: Uint8Array;
  readonly headView: DataView;
  readonly live: LiveView;
}

/**
 * Changes the data sources of a file: `tune FILE [--heartbeat NAME:S] [--minimum NAME:V] [--maximum NAME:V]
 * [--data-source-type NAME:T] [--data-source-rename OLD:NEW]`.
 */
export const tune: Command = (args, context) => {
  const parsed = parseOptions(args, RULES);
  const [path, ...extra] = parsed.operands;
  if (path === undefined) throw new RrdError("missing file name");
  if (extra.length > 0)
    throw new RrdError(`adding and removing data sources and archives is not supported: '${extra[0]}'`);
  withRrdFile(context.resolvePath(path), "r+", path, (file) => {
    const head = file.header.bytes.slice();
    const target: TuneTarget = { file, head, headView: new DataView(head.buffer), live: readLiveView(file) };
    try {
      for (const { name, value } of parsed.options) apply(target, name, value);
    } finally {
      // This also runs after an error, so that the options applied before the error remain in effect.
      if (parsed.options.length > 0) file.writeHeader(head);
      if (parsed.options.some(({ name }) => name === "data-source-type")) file.writeLive(target.live.bytes);
    }
  });
  return "";
};

function apply(target: TuneTarget, option: string, value: string): void {
  const { head, headView } = target;
  switch (option) {
    case "heartbeat": {
      const [offset, text] = parseSourceOption(target, value, /^\s*\+?(\d{1,15})/, "heartbeat");
      putCount(headView, offset + 40, Number(text));
      return;
    }
    case "minimum":
    case "maximum": {
      const description = `${option} ds value`;
      const [offset, text] = parseSourceOption(target, value, /^(.*)$/s, description);
      putDouble(headView, offset + (option === "minimum" ? 48 : 56), parseLimit(text, description));
      return;
    }
    case "data-source-type": {
      const [offset, text, ds] = parseSourceOption(target, value, /^([A-Z]+)/, "data source type");
      if (text === "COMPUTE")
        throw new RrdError("COMPUTE data sources can be read but not created: expected another type");
      if (!isDsType(text)) throw new RrdError(`unknown data acquisition function '${text}'`);
      if (getText(head, offset + 20, 20) === text) return;
      putText(head, offset + 20, 20, text);
      for (let i = 0; i < NO_READING.length; i++) {
        target.live.bytes[getPdpOffset(target.live.layout, ds) + i] = NO_READING.charCodeAt(i);
      }
      return;
    }
    case "data-source-rename": {
      const [offset, text] = parseSourceOption(target, value, /^([A-Za-z0-9_-]{1,19})/, "data source type");
      putText(head, offset, 20, text);
      return;
    }
    default:
      throw new RrdError(`--${option} is not supported: forecast archives can be read but not changed`);
  }
}

/**
 * Splits an option value of the form name:rest and finds the named data source.
 * @param pattern the pattern that the rest must match
 * @param description describes the value in error messages
 * @returns the offset of the definition, the pattern's first capture group, and the index of the data source
 */
function parseSourceOption(
  { file, head }: TuneTarget,
  value: string,
  pattern: RegExp,
  description: string,
): [number, string, number] {
  const match = /^([A-Za-z0-9_-]{1,19}):(.*)$/s.exec(value);
  const text = pattern.exec(match?.[2] ?? "")?.[1];
  if (match === null || text === undefined || text === "") throw new RrdError(`invalid arguments for ${description}`);
  for (let ds = 0; ds < file.header.layout.dsCount; ds++) {
    const offset = STAT_HEAD_BYTES + DS_DEF_BYTES * ds;
    // The data source may have been renamed by an earlier option.
    if (getText(head, offset, 20) === match[1]) return [offset, text, ds];
  }
  throw new RrdError(`unknown data source name '${match[1]}'`);
}

function parseLimit(text: string, description: string): number {
  if (text.startsWith("U")) return Number.NaN;
  try {
    const limit = parseNumber(text, "");
    if (!Number.isNaN(limit)) return limit;
  } catch {
    // The error is reported below.
  }
  throw new RrdError(`invalid arguments for ${description}`);
}
