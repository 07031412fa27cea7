import { withRrdFile } from "../file/rrd-file.js";
import { RrdError } from "../rrd-error.js";
import { parseLeadingInteger } from "../text/leading-integer.js";
import { getOption, parseOptions } from "../text/options.js";
import { type Command, type CommandContext, joinLines, withMinusOneOnError } from "./command.js";
import { getNewestRowS, readLiveView } from "./times.js";

const RULES = { rraindex: { short: "r", takesValue: true }, daemon: { short: "d", takesValue: true } };

/** Prints the time of an archive's oldest row, whether or not it has data: `first FILE [--rraindex N]`. */
export const first: Command = (args, context) => withMinusOneOnError(() => formatFirstTime(args, context));

function formatFirstTime(args: readonly string[], context: CommandContext): string {
  const parsed = parseOptions(args, RULES);
  const index = getOption(parsed, "rraindex") ?? "0";
  const [path] = parsed.operands;
  if (path === undefined) throw new RrdError("Usage: rrdtool first [--rraindex number] [--daemon|-d <addr>] <file>");
  return withRrdFile(context.resolvePath(path), "r", path, (file) => {
    const { archives, stepS } = file.header.definition;
    const archive = archives[parseLeadingInteger(index)];
    if (archive === undefined) throw new RrdError("invalid rraindex number");
    const widthS = stepS * archive.pdpCount;
    return joinLines(String(getNewestRowS(readLiveView(file), widthS) - (archive.rowCount - 1) * widthS));
  });
}
