import { type RrdFile, withRrdFile } from "../file/rrd-file.js";
import { RrdError } from "../rrd-error.js";
import { parseOptions } from "../text/options.js";
import { type Command, type CommandContext, joinLines, withMinusOneOnError } from "./command.js";
import { getLastReading, getLastUpdateS, readLiveView } from "./times.js";

const RULES = { daemon: { short: "d", takesValue: true } };

/** Prints the time of the last update: `last FILE`. */
export const last: Command = (args, context) =>
  withMinusOneOnError(() =>
    withSingleFile("last", args, context, (file) => joinLines(String(getLastUpdateS(readLiveView(file))))),
  );

/** Prints the time and the readings of the last update: `lastupdate FILE`. */
export const lastupdate: Command = (args, context) =>
  withSingleFile("lastupdate", args, context, (file) => {
    const live = readLiveView(file);
    const { dataSources } = file.header.definition;
    const names = dataSources.map(({ name }) => ` ${name}`).join("");
    const texts = dataSources.map((_, ds) => ` ${getLastReading(live, ds)}`).join("");
    return joinLines(names, "", `${String(getLastUpdateS(live)).padStart(10)}:${texts}`);
  });

function withSingleFile<T>(
  name: string,
  args: readonly string[],
  context: CommandContext,
  work: (file: RrdFile) => T,
): T {
  const parsed = parseOptions(args, RULES);
  const [path, ...extra] = parsed.operands;
  if (path === undefined || extra.length > 0) throw new RrdError(`Usage: rrdtool ${name} [--daemon|-d <addr>] <file>`);
  return withRrdFile(context.resolvePath(path), "r", path, work);
}
