import { withRrdFile } from "../file/rrd-file.js";
import { isCf, type RrdDefinition } from "../format/definition.js";
import { RrdError } from "../rrd-error.js";
import { parseCount } from "../text/duration.js";
import { withErrorPrefix } from "../text/error-prefix.js";
import { EPOCH_MIN_S, isRelativeTo, parseTimeExpression } from "../text/moment.js";
import { formatDouble } from "../text/number-format.js";
import { type Arguments, getOption, parseOptions } from "../text/options.js";
import type { Command } from "./command.js";
import { fetchRows } from "./fetch-rows.js";

const RULES = {
  start: { short: "s", takesValue: true },
  end: { short: "e", takesValue: true },
  resolution: { short: "r", takesValue: true },
  "align-start": { short: "a", takesValue: false },
  daemon: { short: "d", takesValue: true },
};

/** Prints the rows in a time range: `fetch FILE CF [-r RESOLUTION] [-s START] [-e END] [-a]`. */
export const fetch: Command = (args, context) => {
  const parsed = parseOptions(args, RULES);
  const resolutionS = withErrorPrefix("resolution: ", () => parseCount(getOption(parsed, "resolution") ?? "1", 1));
  let { startS, endS } = parseRange(parsed, Math.floor(context.nowMs() / 1_000));
  if (getOption(parsed, "align-start") !== undefined) {
    const offsetS = startS % resolutionS;
    startS -= offsetS;
    endS -= offsetS;
  }
  if (startS < EPOCH_MIN_S) throw new RrdError("the first entry to fetch should be after 1980");
  if (endS < startS) throw new RrdError(`start (${startS}) should be less than end (${endS})`);
  const [path, cf] = parsed.operands;
  if (path === undefined || cf === undefined) throw new RrdError("Usage: rrdtool fetch <file> <CF> [options]");
  if (!isCf(cf)) throw new RrdError(`unknown consolidation function '${cf}'`);
  return withRrdFile(context.resolvePath(path), "r", path, (file) => {
    const { timesS, values } = fetchRows(file, cf, startS, endS, resolutionS);
    return formatHeader(file.header.definition) + formatRows(timesS, values, file.header.layout.dsCount);
  });
};

function formatHeader({ dataSources }: RrdDefinition): string {
  return `${" ".repeat(11)}${dataSources.map(({ name }) => name.padStart(20)).join("")}\n\n`;
}

function formatRows(timesS: Float64Array, values: Float64Array, dsCount: number): string {
  const parts: string[] = [];
  timesS.forEach((timeS, row) => {
    parts.push(`${String(timeS).padStart(10)}:`);
    for (let ds = 0; ds < dsCount; ds++) parts.push(" ", formatDouble(values[row * dsCount + ds] as number, "-nan"));
    parts.push("\n");
  });
  return parts.join("");
}

/** Parses the start and end times. If one is relative to the other, the absolute time is parsed first. */
function parseRange(parsed: Arguments, nowS: number): { startS: number; endS: number } {
  const startText = getOption(parsed, "start") ?? "end-24h";
  const endText = getOption(parsed, "end") ?? "now";
  const isEndRelative = isRelativeTo(endText, "start");
  if (isEndRelative && isRelativeTo(startText, "end")) {
    throw new RrdError("the start and end times cannot be specified relative to each other");
  }
  const parseStart = (end?: number) =>
    withErrorPrefix("start time: ", () => parseTimeExpression(startText, { nowS, ...(end !== undefined && { end }) }));
  const parseEnd = (start?: number) =>
    withErrorPrefix("end time: ", () => parseTimeExpression(endText, { nowS, ...(start !== undefined && { start }) }));
  if (isEndRelative) {
    const startS = parseStart();
    return { startS, endS: parseEnd(startS) };
  }
  const endS = parseEnd();
  return { startS: parseStart(endS), endS };
}
