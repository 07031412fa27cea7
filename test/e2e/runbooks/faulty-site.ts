/** A site with every problem that the built-in triggers detect, represented by gmond documents and a scheduler file. */
import { randomBytes } from "node:crypto";
import { cluster, document, host, metric } from "../../support/ganglia-documents.js";

type Values = Readonly<Record<string, number | undefined>>;
type HostStates = Readonly<Record<string, Values | "down">>;

/** TMAX for the metrics. It is longer than the test run so that values do not expire. */
const TMAX_S = 3_600;
const HOUR_S = 3_600;
const SILENT_S = 600;
const DOCUMENT_COUNT = 6;

const RACK_SIZE = 16;
const HOST_COUNT = 5 * RACK_SIZE;
/** The rack that loses power before the last document. */
const SILENT_RACK = 3;

const BOOTED_S = 1_780_000_000;

const HEALTHY: Values = {
  cpu_num: 32,
  load_one: 16,
  load_five: 16,
  load_fifteen: 16,
  cpu_user: 50,
  cpu_nice: 0,
  cpu_system: 1,
  cpu_wio: 0,
  cpu_idle: 49,
  cpu_temp: 61,
  mem_total: 131_892_736,
  mem_free: 6e7,
  mem_available: 6e7,
  swap_total: 8_388_604,
  swap_free: 8_388_604,
  part_max_used: 41,
  boottime: BOOTED_S,
  cpu_clock: 3100,
  cpu_throttled: 0,
  net_speed: 225,
  net_errors: 0,
  net_lost: 0,
  ecc_corrected: 0,
  ecc_uncorrected: 0,
  oom_kills: 0,
};
const IDLE: Values = { cpu_user: 0.1, cpu_idle: 99.9, load_one: 0.01, load_five: 0.01, load_fifteen: 0.01 };
const WAITING: Values = { cpu_user: 0, cpu_idle: 100, load_one: 40 };

/**
 * Returns the state of all clusters in a document.
 * @param at the document index
 */
const getClustersAt = (at: number): Readonly<Record<string, HostStates>> => ({
  khab: {
    ...Object.fromEntries(Array.from({ length: HOST_COUNT }, (_, i) => [formatNodeName(i + 1), {}])),
    ...(at === DOCUMENT_COUNT - 1 && createRackStates(SILENT_RACK, "down")),
    cn007: "down",
    cn010: { cpu_temp: 97 },
    ...Object.fromEntries([11, 12, 13, 14, 15, 16].map((number) => [formatNodeName(number), WAITING])),
    cn012: { ...WAITING, DCGM_FI_DEV_GPU_TEMP: 92 },
    cn020: { boottime: BOOTED_S + at * HOUR_S },
    cn021: { load_one: undefined },
    cn022: { cpu_user: 5, cpu_wio: 61, swap_free: 81_000 },
    cn023: { part_max_used: 99 },
    cn024: { load_one: 214, load_five: 210, load_fifteen: 210 },
    cn025: IDLE,
    cn026: { cpu_user: 97 },
    cn027: IDLE,
    cn028: { fs_mounted: 0 },
    cn029: { gpu_throttled: 2 },
    cn001: { cpu_clock: 1200 },
    cn002: { cpu_throttled: 12 * at },
    cn003: { net_speed: at === DOCUMENT_COUNT - 1 ? 25 : 225 },
    cn004: { net_speed: 75 },
    cn005: { net_errors: 4.2 },
    cn006: { ecc_uncorrected: 1 },
    cn008: { ecc_corrected: 400 * at },
    cn009: { oom_kills: at },
    cn017: { net_lost: 4 * at },
    head1: "down",
    nfs1: { part_max_used: 72 + 5 * at },
  },
  // This cluster has no scheduler.
  lab: { ws1: IDLE, ws2: { load_five: 140, mem_available: 2e6, swap_free: 4e5, part_max_used: 96 } },
  old: { old1: "down", old2: "down" },
});

/** Creates one document for each hour up to now. */
export function createDocuments(nowS: number): string[] {
  return Array.from({ length: DOCUMENT_COUNT }, (_, at) => {
    const timeS = nowS - (DOCUMENT_COUNT - 1 - at) * HOUR_S;
    const clusters = Object.entries(getClustersAt(at)).map(([name, hosts]) => {
      const elements = Object.entries(hosts).map(([host, state]) => createHost(host, state, timeS));
      return cluster(name, elements.join(""), { LOCALTIME: timeS });
    });
    return document(clusters.join(""));
  });
}

function createHost(name: string, state: Values | "down", timeS: number): string {
  const silentS = state === "down" ? SILENT_S : 1;
  const values = Object.entries({ ...HEALTHY, ...(state === "down" ? {} : state) }).flatMap(([key, value]) =>
    value === undefined ? [] : [metric(key, value, { TYPE: "double", TN: silentS, TMAX: TMAX_S })],
  );
  const number = Number(/^cn(\d+)$/.exec(name)?.[1] ?? 0) - 1;
  const location = number < 0 ? {} : { LOCATION: `${1 + Math.floor(number / RACK_SIZE)},${number % RACK_SIZE},0` };
  const tmaxS = state === "down" ? 20 : TMAX_S;
  return host(name, values.join(""), { REPORTED: timeS - silentS, TN: silentS, TMAX: tmaxS, ...location });
}

/** Creates a document in which web1's gmond has stopped, although its kernel shows that the host is running. */
export function createUnmeasuredDocument(nowS: number): string {
  const attributes = { IP: "10.0.0.9", REPORTED: nowS - SILENT_S, TN: SILENT_S, TMAX: 20 };
  const hosts = host("web1", "", attributes) + host("web2", "", { IP: "10.0.0.10", REPORTED: nowS });
  return document(cluster("web", hosts, { LOCALTIME: nowS }));
}

function createRackStates(rack: number, state: "down"): HostStates {
  const first = (rack - 1) * RACK_SIZE + 1;
  return Object.fromEntries(Array.from({ length: RACK_SIZE }, (_, i) => [formatNodeName(first + i), state]));
}

function formatNodeName(number: number): string {
  return `cn${String(number).padStart(3, "0")}`;
}

/**
 * Duration of the data flood, at one document per second. It must keep memory full while the runbooks are being tested.
 */
const FLOOD_S = 80;

/** Creates more data than fits in 16 MB, no matter how well it is compressed. */
export function createFlood(nowS: number): string {
  return Array.from({ length: FLOOD_S }, (_, at) => {
    const timeS = nowS - FLOOD_S + at;
    const createNoteMetric = () => metric("note", randomBytes(900).toString("base64"), { TYPE: "string" });
    const hosts = Array.from({ length: 1_000 }, (_, i) => host(`n${i}`, createNoteMetric(), { REPORTED: timeS }));
    return document(cluster("more", hosts.join(""), { LOCALTIME: timeS }));
  }).join("");
}

/** Creates the scheduler data for a source with `scheduler: file`. */
export function createSchedulerData(nowS: number): string {
  const job = { start: nowS - 5 * HOUR_S, limit: "24h" };
  return JSON.stringify({
    time: nowS,
    nodes: [
      { name: "cn[001-024,026-080]", cores: 32 },
      { name: "cn025", cores: 32, state: "drained", reason: "bad DIMM", since: nowS - 63 * 24 * HOUR_S },
    ],
    jobs: [
      { id: 48210, nodes: "cn[001-024]", user: "eva", name: "cfd", cores: 768, ...job },
      { id: 48213, nodes: "cn027", user: "nobody", name: "relax.py", cores: 32, ...job },
      { id: 48199, nodes: "cn026", user: "nobody", name: "scan", ...job, state: "cancelled", end: nowS - HOUR_S },
    ],
  });
}
