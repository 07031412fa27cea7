import { type RrdFile, withRrdFile } from "../file/rrd-file.js";
import type { Cf } from "../format/definition.js";
import { getArchiveParameters, getFormulaBytes, type RrdHeader } from "../format/header.js";
import { getCdpOffset, getPdpOffset, LAST_DS_BYTES } from "../format/layout.js";
import { formatFormula } from "../format/rpn.js";
import { createSlotReaders, getCount, getDouble, getText } from "../format/words.js";
import { RrdError } from "../rrd-error.js";
import { formatDouble } from "../text/number-format.js";
import { parseOptions } from "../text/options.js";
import type { Command } from "./command.js";
import { formatFailureHistory } from "./failures.js";
import { getCurrentRow, getLastUpdateS, type LiveView, readLiveView } from "./times.js";

const RULES = {
  daemon: { short: "d", takesValue: true },
  noflush: { short: "F", takesValue: false },
};

/** Maps keys to values, in output order. */
type Fields = Readonly<Record<string, string>>;

/** Prints the definition and state of a file, one value per line: `info FILE`. */
export const info: Command = (args, context) => {
  const parsed = parseOptions(args, RULES);
  const [path, ...extra] = parsed.operands;
  if (path === undefined || extra.length > 0) {
    throw new RrdError("Usage: rrdtool info [--daemon |-d <addr> [--noflush|-F]] <file>");
  }
  return withRrdFile(context.resolvePath(path), "r", path, (file) => {
    const live = readLiveView(file);
    const { definition, layout, version } = file.header;
    const summary = {
      filename: quote(path),
      rrd_version: quote(version),
      step: String(definition.stepS),
      last_update: String(getLastUpdateS(live)),
      header_size: String(layout.liveOffset + layout.liveBytes),
    };
    return [
      formatFields("", summary),
      ...definition.dataSources.map(({ name }, ds) => formatFields(`ds[${name}].`, getSourceFields(file, live, ds))),
      ...definition.archives.map((_, rra) => formatArchive(file, live, rra)),
    ].join("");
  });
};

function formatFields(prefix: string, fields: Fields): string {
  return Object.entries(fields)
    .map(([key, text]) => `${prefix}${key} = ${text}\n`)
    .join("");
}

function getSourceFields({ header }: RrdFile, { bytes, view, layout }: LiveView, ds: number): Fields {
  const { dataSources } = header.definition;
  const { type, heartbeatS, min, max } = dataSources[ds] as (typeof dataSources)[number];
  const names = dataSources.map(({ name }) => name);
  const offset = getPdpOffset(layout, ds);
  return {
    index: String(ds),
    type: quote(type),
    ...(type === "COMPUTE"
      ? { cdef: quote(formatFormula(getFormulaBytes(header, ds), names)) }
      : { minimal_heartbeat: String(heartbeatS), min: formatValue(min), max: formatValue(max) }),
    last_ds: quote(getText(bytes, offset, LAST_DS_BYTES)),
    value: formatValue(getDouble(view, offset + 40)),
    unknown_sec: String(getCount(view, offset + 32)),
  };
}

function formatArchive({ header }: RrdFile, live: LiveView, rra: number): string {
  const { archives, dataSources } = header.definition;
  const { cf, rowCount, pdpCount } = archives[rra] as (typeof archives)[number];
  const summary = {
    cf: quote(cf),
    rows: String(rowCount),
    cur_row: String(getCurrentRow(live, rra)),
    pdp_per_row: String(pdpCount),
    ...getParameterFields(header, rra, cf),
  };
  const cells = dataSources.map((_, ds) =>
    formatFields(`rra[${rra}].cdp_prep[${ds}].`, getCellFields(header, live, rra, ds, cf)),
  );
  return formatFields(`rra[${rra}].`, summary) + cells.join("");
}

function getParameterFields(header: RrdHeader, rra: number, cf: Cf): Fields {
  const { double: readDouble, count } = createSlotReaders(getArchiveParameters(header, rra), 0, formatValue);
  switch (cf) {
    case "HWPREDICT":
    case "MHWPREDICT":
      return { alpha: readDouble(1), beta: readDouble(2) };
    case "SEASONAL":
    case "DEVSEASONAL":
      return { gamma: readDouble(1), ...(header.version >= "0004" && { smoothing_window: readDouble(2) }) };
    case "FAILURES":
      return {
        delta_pos: readDouble(1),
        delta_neg: readDouble(2),
        failure_threshold: count(5),
        window_length: count(4),
      };
    case "DEVPREDICT":
      return {};
    default:
      return { xff: readDouble(0) };
  }
}

function getCellFields(header: RrdHeader, live: LiveView, rra: number, ds: number, cf: Cf): Fields {
  const { double: readDouble, count } = createSlotReaders(
    live.view,
    getCdpOffset(live.layout, rra, ds, 0),
    formatValue,
  );
  switch (cf) {
    case "HWPREDICT":
    case "MHWPREDICT":
      return { intercept: readDouble(2), slope: readDouble(4), NaN_count: count(6) };
    case "SEASONAL":
      return { seasonal: readDouble(2) };
    case "DEVSEASONAL":
      return { deviation: readDouble(2) };
    case "DEVPREDICT":
      return {};
    case "FAILURES":
      return { history: quote(formatFailureHistory(header, live, rra, ds)) };
    default:
      return { value: readDouble(0), unknown_datapoints: count(1) };
  }
}

function formatValue(value: number): string {
  return formatDouble(value, "NaN");
}

function quote(text: string): string {
  return `"${text}"`;
}
