import { existsSync } from "node:fs";
import { createRrdFile } from "../file/create-file.js";
import { RrdError } from "../rrd-error.js";
import { parseDefinitions } from "../text/definitions.js";
import { parseCount } from "../text/duration.js";
import { withErrorPrefix } from "../text/error-prefix.js";
import { EPOCH_MIN_S, parseTimeExpression } from "../text/moment.js";
import { getOption, parseOptions } from "../text/options.js";
import type { Command } from "./command.js";

const DEFAULT_STEP_S = 300;
/**
 * Default start time of a new file, in seconds before now. Starting slightly in the past allows the file to be updated
 * immediately.
 */
const DEFAULT_START_AGO_S = 10;

const RULES = {
  start: { short: "b", takesValue: true },
  step: { short: "s", takesValue: true },
  template: { short: "t", takesValue: true },
  source: { short: "r", takesValue: true },
  "no-overwrite": { short: "O", takesValue: false },
  daemon: { short: "d", takesValue: true },
};

/** Creates an RRD file: `create FILE [--start T] [--step S] [--no-overwrite] DS:... RRA:...`. */
export const create: Command = (args, context) => {
  const parsed = parseOptions(args, RULES);
  for (const name of ["template", "source"] as const) {
    if (getOption(parsed, name) !== undefined)
      throw new RrdError(`--${name} is not supported: expected DS: and RRA: definitions`);
  }
  const [path, ...definitions] = parsed.operands;
  if (path === undefined) throw new RrdError("missing file name");
  const stepS = withErrorPrefix("step size: ", () =>
    parseCount(getOption(parsed, "step") ?? String(DEFAULT_STEP_S), 1),
  );
  const nowS = Math.floor(context.nowMs() / 1_000);
  const startText = getOption(parsed, "start");
  const startS =
    startText === undefined
      ? nowS - DEFAULT_START_AGO_S
      : withErrorPrefix("start time: ", () => parseTimeExpression(startText, { nowS }));
  if (startS < EPOCH_MIN_S) throw new RrdError("the first entry to the RRD should be after 1980");
  const { dataSources, archives } = parseDefinitions(definitions, stepS);
  const file = context.resolvePath(path);
  if (getOption(parsed, "no-overwrite") !== undefined && existsSync(file)) {
    throw new RrdError(`creating '${path}': File exists`);
  }
  createRrdFile(file, { stepS, dataSources, archives }, startS, context.random);
  return "";
};
