/**
 * Finds hosts in one location (a rack, a switch, a room) that went silent within a minute of each other, whatever the
 * cause.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { getAlertHost, hostKey, SCHEDULER_LABELS } from "../../core/model/alerts/alert-location.js";
import { isHostUp } from "../../core/model/hosts/liveness.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import type { Expression } from "../../core/promql/ast.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { RecordedSample } from "../rules/recorder.js";
import type { KnownHost } from "../series/universe.js";

/** Name of the Grate-generated series that is 1 for each host that went silent together with others. */
export const SILENT_TOGETHER = "silent_together" satisfies OwnMetric;

const SILENT = parseQuery("up == 0");
const SILENT_BEFORE = parseQuery(`${SILENT_TOGETHER} == 1`);
/** Additional time to wait after a host is considered down, in case a switch is only restarting. */
const GRACE_MS = 45_000;

export interface SilentTogetherInputs {
  readonly hosts: Iterable<KnownHost>;
  /** Returns the series for which a condition holds. */
  readonly find: (condition: Expression) => readonly Labels[];
  /** Returns false for hosts that are intentionally absent. */
  readonly isExpected: (cluster: string, host: string) => boolean;
  readonly nowMs: number;
}

/**
 * Yields a sample of 1 for each host that went silent together with others, and 0 for hosts where that is no longer the
 * case.
 */
export function* generateSilentTogetherSamples(inputs: SilentTogetherInputs): Generator<RecordedSample> {
  const { hosts, find, isExpected, nowMs } = inputs;
  const silent = new Set(find(SILENT));
  const before = find(SILENT_BEFORE);
  if (silent.size === 0 && before.length === 0) return;
  const knownHosts = [...hosts];
  const seenMs = knownHosts.flatMap((host) => (silent.has(host.labels) ? [host.seenMs] : []));
  if (before.length === 0 && !mayHaveGoneSilentTogether(seenMs)) return;
  const expected = knownHosts.flatMap(({ labels, facts: { tmaxS }, seenMs }) => {
    if (!isExpected(labels.get("cluster"), labels.get("host"))) return [];
    const isSilent = silent.has(labels) && !isHostUp((nowMs - seenMs - GRACE_MS) / 1_000, tmaxS);
    return [{ labels: labels.toObject(), seenMs, isSilent }];
  });
  const found = new Map([...findSilentTogether(expected)].map(({ labels }) => [hostKey(labels), labels]));
  for (const labels of [...found.values(), ...before.map((series) => series.toObject())]) {
    yield { labels: getAlertHost(labels), metric: SILENT_TOGETHER, value: Number(found.has(hostKey(labels))) };
  }
}

export interface SeenHost {
  /** The host's labels, including those that describe its location. */
  readonly labels: AlertLabels;
  /** When the host was last seen, in epoch ms. */
  readonly seenMs: number;
  /** Whether the host has been silent for long enough to rule out a transient problem. */
  readonly isSilent: boolean;
}

/** Maximum time between the first and the last host going silent. */
const SPREAD_MS_MAX = 60_000;

/** Minimum number of silent hosts in a location, and minimum fraction of the hosts that were up. */
const LOCATION_THRESHOLD = { hosts: 4, share: 0.8 };
/** The equivalent threshold for a whole cluster, used if its hosts have no location. */
const CLUSTER_THRESHOLD = { hosts: 10, share: 0.02 };

/**
 * Performs a cheap pre-check to decide whether a full scan is needed. The mere presence of silent hosts is not enough,
 * because some clusters always have dead hosts.
 * @param seenMs when each silent host was last seen
 */
export function mayHaveGoneSilentTogether(seenMs: readonly number[]): boolean {
  const sorted = seenMs.toSorted((a, b) => a - b);
  return sorted.some(
    (firstMs, i) => (sorted[i + LOCATION_THRESHOLD.hosts - 1] ?? Number.POSITIVE_INFINITY) - firstMs <= SPREAD_MS_MAX,
  );
}

/**
 * Finds the hosts that went silent together with others in the same location.
 * @param hosts all hosts that are expected to be up, excluding planned absences
 */
export function findSilentTogether(hosts: Iterable<SeenHost>): Set<SeenHost> {
  const all = [...hosts];
  const isDistinguishing = findDistinguishingLabels(all);
  const locations = new Map<string, { hosts: SeenHost[]; limit: typeof LOCATION_THRESHOLD }>();
  const add = (key: string, limit: typeof LOCATION_THRESHOLD, host: SeenHost) =>
    getOrInsert(locations, key, () => ({ hosts: [], limit })).hosts.push(host);
  for (const host of all) {
    const { cluster = "" } = host.labels;
    const labels = listLocations(host);
    for (const [name, value] of labels) add(JSON.stringify([cluster, name, value]), LOCATION_THRESHOLD, host);
    if (!labels.some(([name]) => isDistinguishing(cluster, name)))
      add(JSON.stringify([cluster]), CLUSTER_THRESHOLD, host);
  }
  const found = new Set<SeenHost>();
  for (const { hosts: members, limit } of locations.values())
    for (const host of findLostTogether(members, limit)) found.add(host);
  return found;
}

function listLocations({ labels: { cluster: _, host: __, ...others } }: SeenHost): [name: string, value: string][] {
  return Object.entries(others).filter(([name, value]) => value !== "" && !SCHEDULER_LABELS.has(name));
}

/**
 * Returns a predicate for labels whose value varies within a cluster. A label with the same value on all hosts says
 * nothing about their location.
 */
function findDistinguishingLabels(hosts: readonly SeenHost[]): (cluster: string, name: string) => boolean {
  const first = new Map<string, string>();
  const distinguishing = new Set<string>();
  for (const host of hosts) {
    for (const [name, value] of listLocations(host)) {
      const key = JSON.stringify([host.labels["cluster"], name]);
      if ((first.get(key) ?? value) !== value) distinguishing.add(key);
      first.set(key, value);
    }
  }
  return (cluster, name) => distinguishing.has(JSON.stringify([cluster, name]));
}

function* findLostTogether(
  members: readonly SeenHost[],
  { hosts, share }: typeof LOCATION_THRESHOLD,
): Generator<SeenHost> {
  const silent = members.filter(({ isSilent }) => isSilent).sort((a, b) => a.seenMs - b.seenMs);
  let end = 0;
  let yieldedCount = 0;
  for (let first = 0; first < silent.length; first++) {
    const untilMs = (silent[first] as SeenHost).seenMs + SPREAD_MS_MAX;
    while (end < silent.length && (silent[end] as SeenHost).seenMs <= untilMs) end++;
    // Hosts before `first` were already down, so they are excluded from the total.
    if (end - first < hosts || end - first < share * (members.length - first)) continue;
    yield* silent.slice(Math.max(first, yieldedCount), end);
    yieldedCount = end;
  }
}
