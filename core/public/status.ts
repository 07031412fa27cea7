/** What everybody with read access may see of the collector's own state. */
import type { DutyResponse, Shift } from "../control-port/duty-response.js";
import type { ReceiverStatus, SourceHealth, StoreStatus } from "../model/hosts/source.js";
import type { ClusterStatus, Status, SummariesStatus } from "../wire/query-port/json-responses.js";
import { toPublicError, WITHHELD } from "./errors.js";
import { definePublicFields } from "./fields.js";

/**
 * The types of sources whose errors are public. They involve neither programs nor credentials, and whatever they quote
 * from their peers is public too.
 */
const OPEN_SOURCE_TYPES: ReadonlySet<string> = new Set([
  "ganglia-xml",
  "ganglia-udp",
  "ganglia-files",
  "sensor",
  "emulated",
]);

/** Returns the public version of a source's error. */
export function toPublicSourceError(message: string, { type }: Pick<SourceHealth, "type">): string {
  return OPEN_SOURCE_TYPES.has(type) ? message : toPublicError(message);
}

/** Replaces each of the collector's problems, so that only their number is public. */
export function toPublicProblems(problems: readonly string[]): string[] {
  return problems.map(() => WITHHELD);
}

const toPublicSource = definePublicFields<SourceHealth>({
  name: "public",
  type: "public",
  state: "public",
  message: toPublicSourceError,
  lastFrameMs: "public",
  frames: "public",
  failures: "public",
  malformed: "public",
  skewMs: "public",
  address: (address, { type }) => (OPEN_SOURCE_TYPES.has(type) ? address : ""),
  hosts: "public",
  receivedBytes: "public",
});

const toPublicCluster = definePublicFields<ClusterStatus>({
  name: "public",
  hostsUp: "public",
  hostsDown: "public",
  hostsUnknown: "public",
  metrics: "public",
  frame: "public",
  frameTimeMs: "public",
  answeredMs: "public",
  silentSources: "public",
});

const toPublicSummaries = definePublicFields<SummariesStatus>({
  kind: "public",
  name: "public",
  source: "public",
  hostsUp: "public",
  hostsDown: "public",
  metrics: "public",
  timeMs: "public",
});

const toPublicStore = definePublicFields<StoreStatus>({ name: "public", isFailing: "public", behindMs: "public" });
const toPublicReceiver = definePublicFields<ReceiverStatus>({
  name: "public",
  isFailing: "public",
  isUntested: "public",
  queued: "public",
});

/** Returns the public version of the collector's status. */
export const toPublicStatus = definePublicFields<Status>({
  version: "public",
  startedMs: "public",
  uptimeMs: "public",
  frame: "public",
  sources: (sources) => sources.map(toPublicSource),
  clusters: (clusters) => clusters.map(toPublicCluster),
  summaries: (summaries) => summaries.map(toPublicSummaries),
  stores: (stores) => stores.map(toPublicStore),
  receivers: (receivers) => receivers.map(toPublicReceiver),
  faultCount: "public",
  noteCount: "public",
  triggersWithoutData: "public",
});

const toPublicShift = definePublicFields<Shift>({
  receivers: "public",
  fromMs: "public",
  untilMs: "public",
  isGap: "public",
});

// A problem can quote the URL of the calendar or the title of an appointment.
const toPublicRoster = definePublicFields<DutyResponse["rosters"][number]>({
  name: "public",
  turns: (turns) => turns.map(toPublicShift),
  faults: (faults) => faults.map(() => `the calendar has a problem; ${WITHHELD}`),
});

/** Returns the public version of the duty rosters. */
export const toPublicDuty = definePublicFields<DutyResponse>({ rosters: (rosters) => rosters.map(toPublicRoster) });
