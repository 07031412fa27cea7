/** Parses data source and archive arguments: DS:name:TYPE:heartbeat:min:max and RRA:CF:xff:steps:rows. */
import { parseNumber } from "../arithmetic/number-text.js";
import {
  type DataSource,
  DS_NAME_LENGTH_MAX,
  isCf,
  isDsType,
  isPlainCf,
  type RoundRobinArchive,
} from "../format/definition.js";
import { RrdError } from "../rrd-error.js";
import { parseCount } from "./duration.js";
import { withErrorPrefix } from "./error-prefix.js";

/**
 * Parses DS:... and RRA:... arguments. At least one of each is required.
 * @throws RrdError
 */
export function parseDefinitions(
  texts: readonly string[],
  stepS: number,
): { dataSources: DataSource[]; archives: RoundRobinArchive[] } {
  const dataSources: DataSource[] = [];
  const archives: RoundRobinArchive[] = [];
  for (const text of texts) {
    if (text.startsWith("DS:")) {
      const source = parseDataSource(text.slice(3));
      if (dataSources.some(({ name }) => name === source.name)) throw new RrdError(`Duplicate DS name: ${source.name}`);
      dataSources.push(source);
    } else if (text.startsWith("RRA:")) archives.push(parseArchive(text.slice(4), stepS));
    else throw new RrdError(`can't parse argument '${text}'`);
  }
  if (archives.length === 0) throw new RrdError("you must define at least one Round Robin Archive");
  if (dataSources.length === 0) throw new RrdError("you must define at least one Data Source");
  return { dataSources, archives };
}

/** Parses a data source of the form name:TYPE:heartbeat:min:max. */
function parseDataSource(text: string): DataSource {
  // The name may be followed by a mapping to a name in a source file. The mapping is ignored because source files are
  // not supported.
  const match = /^([A-Za-z0-9_-]+)(?:=[A-Za-z0-9_-]+(?:\[\d+\])?)?:([A-Z]+):(.*)$/s.exec(text);
  const [, name = "", type = "", rest = ""] = match ?? [];
  if (match === null || name.length > DS_NAME_LENGTH_MAX) throw new RrdError("invalid DS format");
  if (!isDsType(type)) throw new RrdError(`invalid DS type specified (${type})`);
  if (type === "COMPUTE") throw new RrdError("COMPUTE data sources can be read but not created: expected another type");
  const separator = rest.indexOf(":");
  const createError = (problem: string) => new RrdError(`failed to parse data source ${rest}: ${problem}`);
  if (separator < 0) throw createError("missing separator");
  const heartbeatS = withErrorPrefix(`failed to parse data source ${rest}: `, () =>
    parseCount(rest.slice(0, separator), 1),
  );
  // As in rrdtool, anything after the first 18 characters of the second limit is ignored.
  const limits = /^([^:]{1,18}):([^:]{1,18})/s.exec(rest.slice(separator + 1));
  const [, minText = "", maxText = ""] = limits ?? [];
  if (limits === null) throw createError("failed to extract min:max");
  const min = minText === "U" ? Number.NaN : parseNumber(minText, "parsing min val");
  const max = maxText === "U" ? Number.NaN : parseNumber(maxText, "parsing max val");
  if (min >= max) throw createError("min must be less than max in DS definition");
  return { name, type, heartbeatS, min, max };
}

/**
 * Parses an archive of the form CF:xff:steps:rows.
 * @throws RrdError
 */
export function parseArchive(text: string, stepS: number): RoundRobinArchive {
  const parts = text === "" ? [] : text.split(":");
  const [cf = "", xffText = "", stepsText = "", rowsText = "", ...extra] = parts;
  if (parts.length > 0 && !isCf(cf))
    throw new RrdError(`Unrecognized consolidation function ${/^[A-Z]*/.exec(cf)?.[0]}`);
  if (parts.length > 0 && !isPlainCf(cf)) {
    throw new RrdError(`${cf} archives can be read but not created: expected AVERAGE, MIN, MAX or LAST`);
  }
  if (parts.length < 4) throw new RrdError(`Expected at least 4 arguments for RRA but got ${parts.length}`);
  if (extra.length > 0) throw new RrdError(`Unexpected extra argument for consolidation function ${cf}`);
  const xff = parseXff(xffText);
  const pdpCount = withErrorPrefix(`Invalid step ${stepsText}: `, () => parseCount(stepsText, stepS));
  const rowCount = withErrorPrefix(`Invalid row count ${rowsText}: `, () => parseCount(rowsText, stepS * pdpCount));
  if (!isPlainCf(cf)) throw new RrdError(`Unrecognized consolidation function ${cf}`);
  return { cf, rowCount, pdpCount, xff };
}

function parseXff(text: string): number {
  const invalidXff = new RrdError("Invalid xff: must be between 0 and 1");
  let xff: number;
  try {
    xff = parseNumber(text, "");
  } catch {
    throw invalidXff;
  }
  if (xff < 0 || xff >= 1) throw invalidXff;
  return xff;
}
