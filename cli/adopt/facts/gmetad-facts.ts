/** Settings of gmetad.conf that a collector can use. */
import { isIP } from "node:net";
import { type Address, parseAddress } from "../../../core/net/address.js";
import { type PassedOver, type PlacedSetting, placeOf, settingOf } from "../setting.js";

export interface DataSource {
  /** Its name in gmetad.conf. */
  readonly label: string;
  /** In the order in which gmetad tries them; at least one. */
  readonly addresses: readonly Address[];
  readonly everyS: number;
  /** File and line that name it. */
  readonly place: string;
}

export interface GmetadFacts {
  readonly dataSources: readonly DataSource[];
  readonly grid: string | undefined;
  readonly authority: string | undefined;
  /** undefined: gmetad's own default. */
  readonly rrdDir: string | undefined;
  readonly rrdcached: string | undefined;
  readonly isCaseSensitive: boolean;
  /** Ports on which gmetad listens. */
  readonly ports: readonly number[];
  readonly passedOver: readonly PassedOver[];
}

const GMOND_PORT = 8649;
const STEP_S = 15;
/** Limit of a source. */
const ADDRESSES_MAX = 16;

const USED = new Set([
  "data_source",
  "gridname",
  "authority",
  "rrd_rootdir",
  "rrdcached_address",
  "case_sensitive_hostnames",
  "xml_port",
  "interactive_port",
]);
/** Settings about gmetad's own process, files and clients, which do not change. */
const GMETADS_OWN = new Set([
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

export function gmetadFacts(settings: readonly PlacedSetting[]): GmetadFacts {
  const passedOver = settings
    .filter(({ name }) => !USED.has(name) && !GMETADS_OWN.has(name))
    .map(({ file, line, name }): PassedOver => ({ file, line, why: `${name} has no counterpart` }));
  const dataSources: DataSource[] = [];
  for (const setting of settings) {
    if (setting.name !== "data_source") continue;
    const { source, faults } = dataSourceOf(setting);
    if (source !== undefined) dataSources.push(source);
    passedOver.push(...faults.map((why) => ({ file: setting.file, line: setting.line, why })));
  }
  const port = (name: string, standard: number) => Number(settingOf(settings, name)) || standard;
  return {
    dataSources,
    grid: settingOf(settings, "gridname"),
    authority: settingOf(settings, "authority"),
    rrdDir: settingOf(settings, "rrd_rootdir"),
    rrdcached: settingOf(settings, "rrdcached_address"),
    isCaseSensitive: settingOf(settings, "case_sensitive_hostnames") !== "0",
    ports: [port("xml_port", 8651), port("interactive_port", 8652)],
    passedOver,
  };
}

/** "label" [seconds] host[:port] ... */
function dataSourceOf(setting: PlacedSetting): { source?: DataSource; faults: string[] } {
  const [label = "", ...words] = setting.values;
  const hasStep = /^\d+$/.test(words[0] ?? "");
  const everyS = hasStep ? Number(words.shift()) : STEP_S;
  const faults: string[] = [];
  const addresses = words.flatMap((word) => {
    const address = addressOf(word);
    if (address === undefined) faults.push(`${word} is not an address`);
    return address ?? [];
  });
  if (addresses.length > ADDRESSES_MAX)
    faults.push(`of ${addresses.length} addresses the first ${ADDRESSES_MAX} are used`);
  if (addresses.length === 0) return { faults: [...faults, `the data source ${label} has no address`] };
  return { source: { label, addresses: addresses.slice(0, ADDRESSES_MAX), everyS, place: placeOf(setting) }, faults };
}

function addressOf(word: string): Address | undefined {
  if (isIP(word) !== 0) return { host: word, port: GMOND_PORT };
  const address = parseAddress(/:\d+$/.test(word) ? word : `${word}:${GMOND_PORT}`);
  return address !== undefined && address.port > 0 ? address : undefined;
}
