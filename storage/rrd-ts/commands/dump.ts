import { type RrdFile, withRrdFile } from "../file/rrd-file.js";
import type { DataSource, RoundRobinArchive } from "../format/definition.js";
import { getArchiveParameters, getFormulaBytes } from "../format/header.js";
import { getCdpOffset, getPdpOffset, LAST_DS_BYTES } from "../format/layout.js";
import { formatFormula } from "../format/rpn.js";
import { createSlotReaders, getCount, getDouble, getText } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { formatLocalTime } from "../text/local-time.js";
import { formatForDump } from "../text/number-format.js";
import { getOption, parseOptions } from "../text/options.js";
import type { Command } from "./command.js";
import { formatFailureHistory } from "./failures.js";
import { getCurrentRow, getLastUpdateS, getNewestRowS, type LiveView, readLiveView } from "./times.js";

const RULES = {
  header: { short: "h", takesValue: true },
  "no-header": { short: "n", takesValue: false },
  daemon: { short: "d", takesValue: true },
};

const XML = '<?xml version="1.0" encoding="utf-8"?>\n';
const DTD = `${XML}<!DOCTYPE rrd SYSTEM "https://oss.oetiker.ch/rrdtool/rrdtool.dtd">\n`;
/** Prints an entire file as XML, in the format that `rrdtool restore` reads: `dump FILE`. */
export const dump: Command = (args, context) => {
  const parsed = parseOptions(args, RULES);
  const style = getOption(parsed, "no-header") !== undefined ? "none" : (getOption(parsed, "header") ?? "dtd");
  if (style !== "dtd" && style !== "none") {
    throw new RrdError(`a dump with the header '${style}' is not supported: expected dtd or none`);
  }
  const [path, ...extra] = parsed.operands;
  if (path === undefined || extra.length > 0)
    throw new RrdError("expected exactly one file name; the dump is written to standard output");
  return withRrdFile(
    context.resolvePath(path),
    "r",
    path,
    (file) => (style === "dtd" ? DTD : "") + formatDocument(file),
  );
};

function formatDocument(file: RrdFile): string {
  const live = readLiveView(file);
  const { definition, version } = file.header;
  const lastS = getLastUpdateS(live);
  return [
    "<!-- Round Robin Database Dump -->\n<rrd>\n",
    `\t<version>${version}</version>\n`,
    `\t<step>${definition.stepS}</step> <!-- Seconds -->\n`,
    `\t<lastupdate>${lastS}</lastupdate> <!-- ${formatLocalTime(lastS)} -->\n\n`,
    ...definition.dataSources.map((source, ds) => formatDataSource(file, live, source, ds)),
    "\t<!-- Round Robin Archives -->\n",
    ...definition.archives.map((archive, rra) => formatArchive(file, live, archive, rra)),
    "</rrd>\n",
  ].join("");
}

function formatDataSource(
  { header }: RrdFile,
  { bytes, view, layout }: LiveView,
  source: DataSource,
  ds: number,
): string {
  const offset = getPdpOffset(layout, ds);
  const names = header.definition.dataSources.map(({ name }) => name);
  const limits =
    source.type === "COMPUTE"
      ? `\t\t<cdef> ${formatFormula(getFormulaBytes(header, ds), names)} </cdef>\n\n`
      : `\t\t<minimal_heartbeat>${source.heartbeatS}</minimal_heartbeat>\n` +
        `\t\t<min>${formatForDump(source.min)}</min>\n\t\t<max>${formatForDump(source.max)}</max>\n\n`;
  return (
    `\t<ds>\n\t\t<name> ${source.name} </name>\n\t\t<type> ${source.type} </type>\n${limits}` +
    `\t\t<!-- PDP Status -->\n\t\t<last_ds>${getText(bytes, offset, LAST_DS_BYTES)}</last_ds>\n` +
    `\t\t<value>${formatForDump(getDouble(view, offset + 40))}</value>\n` +
    `\t\t<unknown_sec> ${getCount(view, offset + 32)} </unknown_sec>\n\t</ds>\n\n`
  );
}

function formatArchive(file: RrdFile, live: LiveView, archive: RoundRobinArchive, rra: number): string {
  const { dsCount } = live.layout;
  const widthS = file.header.definition.stepS * archive.pdpCount;
  const cells = Array.from(
    { length: dsCount },
    (_, ds) => `\t\t\t<ds>\n${formatElements("\t\t\t", getCellFields(file, live, rra, ds))}\t\t\t</ds>\n`,
  );
  return [
    `\t<rra>\n\t\t<cf>${archive.cf}</cf>\n`,
    `\t\t<pdp_per_row>${archive.pdpCount}</pdp_per_row> <!-- ${widthS} seconds -->\n\n`,
    `\t\t<params>\n${formatElements("\t\t", getParameterFields(file, rra))}\t\t</params>\n`,
    `\t\t<cdp_prep>\n${cells.join("")}\t\t</cdp_prep>\n`,
    `\t\t<database>\n${formatRows(file, live, archive, rra)}\t\t</database>\n\t</rra>\n`,
  ].join("");
}

/** Maps element names to their text content, in output order. */
type Fields = Readonly<Record<string, string>>;

function formatElements(indent: string, fields: Fields): string {
  return Object.entries(fields)
    .map(([name, text]) => `${indent}<${name}>${text}</${name}>\n`)
    .join("");
}

function getParameterFields({ header }: RrdFile, rra: number): Fields {
  const { double, count } = createSlotReaders(getArchiveParameters(header, rra), 0, formatForDump);
  const dependencyFields = { dependent_rra_idx: count(3) };
  switch (header.definition.archives[rra]?.cf) {
    case "HWPREDICT":
    case "MHWPREDICT":
      return { hw_alpha: double(1), hw_beta: double(2), ...dependencyFields };
    case "SEASONAL":
    case "DEVSEASONAL": {
      const smoothing = header.version >= "0004" && { smoothing_window: double(2) };
      return { seasonal_gamma: double(1), seasonal_smooth_idx: count(4), ...smoothing, ...dependencyFields };
    }
    case "FAILURES": {
      const window = { window_len: count(4), failure_threshold: count(5) };
      return { delta_pos: double(1), delta_neg: double(2), ...window, ...dependencyFields };
    }
    case "DEVPREDICT":
      return dependencyFields;
    default:
      return { xff: double(0) };
  }
}

function getCellFields({ header }: RrdFile, live: LiveView, rra: number, ds: number): Fields {
  const { double, count } = createSlotReaders(live.view, getCdpOffset(live.layout, rra, ds, 0), formatForDump);
  const rowValues = { primary_value: double(8), secondary_value: double(9) };
  switch (header.definition.archives[rra]?.cf) {
    case "HWPREDICT":
    case "MHWPREDICT": {
      const slopes = { slope: double(4), last_slope: double(5), nan_count: count(6), last_nan_count: count(7) };
      return { ...rowValues, intercept: double(2), last_intercept: double(3), ...slopes };
    }
    case "SEASONAL":
    case "DEVSEASONAL":
      return { ...rowValues, seasonal: double(2), last_seasonal: double(3), init_flag: count(6) };
    case "DEVPREDICT":
      return rowValues;
    case "FAILURES":
      return { ...rowValues, history: formatFailureHistory(header, live, rra, ds) };
    default:
      return { ...rowValues, value: double(0), unknown_datapoints: count(1) };
  }
}

/** Formats the rows of an archive, oldest first. */
function formatRows(file: RrdFile, live: LiveView, { rowCount, pdpCount }: RoundRobinArchive, rra: number): string {
  const widthS = file.header.definition.stepS * pdpCount;
  const { dsCount } = live.layout;
  const values = file.readRows(rra, 0, rowCount);
  const oldest = getCurrentRow(live, rra) + 1;
  const firstS = getNewestRowS(live, widthS) - (rowCount - 1) * widthS;
  return Array.from({ length: rowCount }, (_, i) => {
    const row = (oldest + i) % rowCount;
    const timeS = firstS + i * widthS;
    const cells = Array.from(
      { length: dsCount },
      (_, ds) => `<v>${formatForDump(values[row * dsCount + ds] as number)}</v>`,
    );
    return `\t\t\t<!-- ${formatLocalTime(timeS)} / ${timeS} --> <row>${cells.join("")}</row>\n`;
  }).join("");
}
