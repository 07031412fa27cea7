/** Extracts the settings relevant to a collector from gmetad.conf. */
import { isIP } from "node:net";
import { type Address, parseAddress } from "../../../core/net/address.js";
import { findSetting, formatLocation, type LocatedSetting, type SkippedLine } from "../setting.js";

export interface DataSource {
  /** The data source's name in gmetad.conf. */
  readonly label: string;
  /** The addresses in the order that gmetad tries them. Never empty. */
  readonly addresses: readonly Address[];
  readonly everyS: number;
  /** The file and line where the data source is defined. */
  readonly location: string;
}

export interface GmetadFacts {
  readonly dataSources: readonly DataSource[];
  readonly grid: string | undefined;
  readonly authority: string | undefined;
  /** The RRD directory; undefined if gmetad uses its default. */
  readonly rrdDir: string | undefined;
  readonly rrdcached: string | undefined;
  readonly isCaseSensitive: boolean;
  /** Ports on which gmetad listens. */
  readonly ports: readonly number[];
  readonly skipped: readonly SkippedLine[];
}

const GMOND_PORT = 8649;
const STEP_S = 15;
/** Maximum number of addresses that a source accepts. */
const ADDRESSES_MAX = 16;

const USED_SETTINGS = new Set([
  "data_source",
  "gridname",
  "authority",
  "rrd_rootdir",
  "rrdcached_address",
  "case_sensitive_hostnames",
  "xml_port",
  "interactive_port",
]);
/** Settings that can be ignored because they concern only gmetad's own process, files and clients. */
const GMETAD_ONLY_SETTINGS = new Set([
  "debug_level",
  "setuid",
  "setuid_username",
  "umask",
  "server_threads",
  "trusted_hosts",
  "all_trusted",
  "scalable",
  "write_rrds",
  "rras",
  "unsummarized_metrics",
  "unsummarized_sflow_vm_metrics",
  "summarized_metrics",
]);

/** Extracts data sources, grid, RRD settings and ports, and lists the lines that had to be skipped. */
export function extractGmetadFacts(settings: readonly LocatedSetting[]): GmetadFacts {
  const skipped = settings
    .filter(({ name }) => !USED_SETTINGS.has(name) && !GMETAD_ONLY_SETTINGS.has(name))
    .map(({ file, line, name }): SkippedLine => ({ file, line, why: `${name} has no equivalent in Grate` }));
  const dataSources: DataSource[] = [];
  for (const setting of settings) {
    if (setting.name !== "data_source") continue;
    const { source, problems } = parseDataSource(setting);
    if (source !== undefined) dataSources.push(source);
    skipped.push(...problems.map((why) => ({ file: setting.file, line: setting.line, why })));
  }
  const getPort = (name: string, fallback: number) => Number(findSetting(settings, name)) || fallback;
  return {
    dataSources,
    grid: findSetting(settings, "gridname"),
    authority: findSetting(settings, "authority"),
    rrdDir: findSetting(settings, "rrd_rootdir"),
    rrdcached: findSetting(settings, "rrdcached_address"),
    isCaseSensitive: findSetting(settings, "case_sensitive_hostnames") !== "0",
    ports: [getPort("xml_port", 8651), getPort("interactive_port", 8652)],
    skipped,
  };
}

/** Parses a data_source setting, which has the form `"label" [seconds] host[:port] ...`. */
function parseDataSource(setting: LocatedSetting): { source?: DataSource; problems: string[] } {
  const [label = "", ...words] = setting.values;
  const hasStep = /^\d+$/.test(words[0] ?? "");
  const everyS = hasStep ? Number(words.shift()) : STEP_S;
  const problems: string[] = [];
  const addresses = words.flatMap((word) => {
    const address = parseSourceAddress(word);
    if (address === undefined) problems.push(`${word} is not a valid address`);
    return address ?? [];
  });
  if (addresses.length > ADDRESSES_MAX)
    problems.push(`only the first ${ADDRESSES_MAX} of ${addresses.length} addresses are used`);
  if (addresses.length === 0) return { problems: [...problems, `the data source ${label} has no address`] };
  return {
    source: { label, addresses: addresses.slice(0, ADDRESSES_MAX), everyS, location: formatLocation(setting) },
    problems,
  };
}

function parseSourceAddress(word: string): Address | undefined {
  if (isIP(word) !== 0) return { host: word, port: GMOND_PORT };
  const address = parseAddress(/:\d+$/.test(word) ? word : `${word}:${GMOND_PORT}`);
  return address !== undefined && address.port > 0 ? address : undefined;
}
