/** Finds hosts in one place (a rack, a switch, a room) that went silent within a minute, whatever the cause. */
import { getOrInsert } from "../../core/base/maps.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { hostKey, hostOf, SCHEDULER_LABELS } from "../../core/model/alerts/alert-place.js";
import { isHostUp } from "../../core/model/hosts/liveness.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import type { Expression } from "../../core/promql/ast.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { RecordedSample } from "../rules/recorder.js";
import type { KnownHost } from "../series/universe.js";

/** Grate's own series, with the value 1 for each of these hosts. */
export const SILENT_TOGETHER = "silent_together" satisfies OwnMetric;

const SILENT = parseQuery("up == 0");
const SILENT_BEFORE = parseQuery(`${SILENT_TOGETHER} == 1`);
/** Additional time after a host counts as down, because a switch may be restarting. */
const SILENT_FOR_MS = 45_000;

export interface SilentTogetherInputs {
  readonly hosts: Iterable<KnownHost>;
  /** @returns the series for which a condition holds */
  readonly find: (condition: Expression) => readonly Labels[];
  /** False for hosts that are absent on purpose. */
  readonly isExpected: (cluster: string, host: string) => boolean;
  readonly nowMs: number;
}

/** @returns 1 for each of these hosts, and 0 for those that no longer belong to them */
export function* silentTogetherSamples(inputs: SilentTogetherInputs): Generator<RecordedSample> {
  const { hosts, find, isExpected, nowMs } = inputs;
  const silent = new Set(find(SILENT));
  const before = find(SILENT_BEFORE);
  if (silent.size === 0 && before.length === 0) return;
  const known = [...hosts];
  const seenMs = known.flatMap((host) => (silent.has(host.labels) ? [host.seenMs] : []));
  if (before.length === 0 && !fellSilentTogether(seenMs)) return;
  const expected = known.flatMap(({ labels, facts: { tmaxS }, seenMs }) => {
    if (!isExpected(labels.get("cluster"), labels.get("host"))) return [];
    const isSilent = silent.has(labels) && !isHostUp((nowMs - seenMs - SILENT_FOR_MS) / 1_000, tmaxS);
    return [{ labels: labels.toObject(), seenMs, isSilent }];
  });
  const found = new Map([...silentTogether(expected)].map(({ labels }) => [hostKey(labels), labels]));
  for (const labels of [...found.values(), ...before.map((one) => one.toObject())]) {
    yield { labels: hostOf(labels), metric: SILENT_TOGETHER, value: Number(found.has(hostKey(labels))) };
  }
}

export interface SeenHost {
  /** Includes the places where the host is. */
  readonly labels: AlertLabels;
  /** Epoch ms. */
  readonly seenMs: number;
  /** Whether it has been silent for long enough not to be a hiccup. */
  readonly isSilent: boolean;
}

/** Maximum time between the first and the last host to fall silent. */
const WITHIN_MS = 60_000;

/** Minimum for a place: a number of hosts, and a share of those that were up. */
const IN_PLACE = { hosts: 4, share: 0.8 };
/** The same for a whole cluster whose hosts have no place. */
const IN_CLUSTER = { hosts: 10, share: 0.02 };

/**
 * A cheap check whether a closer look is worthwhile, because some clusters always have dead hosts.
 * @param seenMs of silent hosts
 */
export function fellSilentTogether(seenMs: readonly number[]): boolean {
  const sorted = seenMs.toSorted((a, b) => a - b);
  return sorted.some(
    (firstMs, i) => (sorted[i + IN_PLACE.hosts - 1] ?? Number.POSITIVE_INFINITY) - firstMs <= WITHIN_MS,
  );
}

/**
 * @param hosts all hosts that are expected to be up, without planned absences
 * @returns those that fell silent together
 */
export function silentTogether(hosts: Iterable<SeenHost>): Set<SeenHost> {
  const all = [...hosts];
  const isDistinguishing = distinguishingLabels(all);
  const places = new Map<string, { hosts: SeenHost[]; limit: typeof IN_PLACE }>();
  const add = (key: string, limit: typeof IN_PLACE, host: SeenHost) =>
    getOrInsert(places, key, () => ({ hosts: [], limit })).hosts.push(host);
  for (const host of all) {
    const { cluster = "" } = host.labels;
    const labels = placesOf(host);
    for (const [name, value] of labels) add(JSON.stringify([cluster, name, value]), IN_PLACE, host);
    if (!labels.some(([name]) => isDistinguishing(cluster, name))) add(JSON.stringify([cluster]), IN_CLUSTER, host);
  }
  const found = new Set<SeenHost>();
  for (const { hosts: members, limit } of places.values())
    for (const host of lostTogether(members, limit)) found.add(host);
  return found;
}

function placesOf({ labels: { cluster: _, host: __, ...others } }: SeenHost): [name: string, value: string][] {
  return Object.entries(others).filter(([name, value]) => value !== "" && !SCHEDULER_LABELS.has(name));
}

/** A label with the same value on all hosts of a cluster says nothing about where they are. */
function distinguishingLabels(hosts: readonly SeenHost[]): (cluster: string, name: string) => boolean {
  const first = new Map<string, string>();
  const distinguishing = new Set<string>();
  for (const host of hosts) {
    for (const [name, value] of placesOf(host)) {
      const key = JSON.stringify([host.labels["cluster"], name]);
      if ((first.get(key) ?? value) !== value) distinguishing.add(key);
      first.set(key, value);
    }
  }
  return (cluster, name) => distinguishing.has(JSON.stringify([cluster, name]));
}

function* lostTogether(members: readonly SeenHost[], { hosts, share }: typeof IN_PLACE): Generator<SeenHost> {
  const silent = members.filter(({ isSilent }) => isSilent).sort((a, b) => a.seenMs - b.seenMs);
  let end = 0;
  let taken = 0;
  for (let first = 0; first < silent.length; first++) {
    const untilMs = (silent[first] as SeenHost).seenMs + WITHIN_MS;
    while (end < silent.length && (silent[end] as SeenHost).seenMs <= untilMs) end++;
    // Earlier ones were already down.
    if (end - first < hosts || end - first < share * (members.length - first)) continue;
    yield* silent.slice(Math.max(first, taken), end);
    taken = end;
  }
}
