/**
 * Finds outages: many hosts that went silent within minutes of each other, or half of a place (a rack, a switch, a
 * room), whatever the cause. An outage includes every silent host of the places that it affects.
 */

import { getOrInsert } from "../../core/base/maps.js";
import type { NamedHosts } from "../../core/config/named-hosts.js";
import type { AlertLabels } from "../../core/model/alerts/alert.js";
import { alertKey, getAlertHost, hostKey } from "../../core/model/alerts/alert-location.js";
import { isHostUp, TMAX_FACTOR } from "../../core/model/hosts/liveness.js";
import type { OwnMetric } from "../../core/model/hosts/own-metrics.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { groupBy } from "../../core/model/util/group-by.js";
import type { Expression } from "../../core/promql/ast.js";
import type { Labels } from "../../core/promql/labels.js";
import { parseQuery } from "../../core/promql/parse/parse.js";
import type { RecordedSample } from "../rules/recorder.js";
import type { KnownHost } from "../series/universe.js";
import type { AlertStates } from "../state/alert-states.js";
import {
  type HostPresence,
  listPlaces,
  OUTAGE_HOSTS_MIN,
  PLACE_HOSTS_MIN,
  PLACE_SILENT,
  selectPlaces,
} from "./places.js";

/** Name of the Grate-generated series that is 1 for each host that is part of an outage. */
export const SILENT_TOGETHER = "silent_together" satisfies OwnMetric;

const DOWN = parseQuery("up == 0");
const MARKED = parseQuery(`${SILENT_TOGETHER} == 1`);
const SILENT = parseQuery("up == 0 or host_silence_seconds > 0");
const RUNNING = parseQuery("host_silence_seconds > 0 and up == 1");

/** Number of heartbeats after which a host is overdue. A single one may have been dropped. */
const HEARTBEATS_MISSED = 2;
/** Additional time to wait after a host is considered down, in case a switch is only restarting. */
const GRACE_MS = 45_000;
/**
 * Maximum time between the last reports of hosts that were lost together: five minutes, plus the time by which a last
 * report can precede the failure.
 */
const SPREAD_MS_MAX = 5 * MINUTE_MS + 30_000;
/** A host that had been silent for this long when it joined an outage has a problem of its own. */
const UNRELATED_AFTER_MS = 30 * MINUTE_MS;

/** Minimum fraction of a place's hosts, and of a cluster's hosts, that count as an outage. */
const SHARE_MIN = { place: 0.5, cluster: 0.005 };

export interface SilentTogetherInputs {
  readonly hosts: () => readonly KnownHost[];
  readonly namedHosts: NamedHosts;
  /** Returns the series for which a condition holds. */
  readonly find: (condition: Expression) => readonly Labels[];
  /** Returns true for hosts that are intentionally absent. */
  readonly isPlanned: (labels: AlertLabels) => boolean;
  readonly nowMs: number;
}

interface SeenHost {
  readonly labels: AlertLabels;
  /** When the host was last seen, in epoch ms. */
  readonly seenMs: number;
  /**
   * A host is "overdue" after two missed heartbeats, "silent" once it counts as down, and "lost" when a transient
   * problem is ruled out. Only lost hosts start an outage. Overdue hosts join an outage of their place, so that the
   * first notification has the full extent of a rack that is still failing.
   */
  readonly state: "up" | "planned" | "overdue" | "silent" | "lost";
  /** When the host's place-silent alert fired; undefined if it has none, or is reporting again. */
  readonly firedAtMs?: number | undefined;
}

/** Determines which hosts are part of an outage. Its memory is the firing alerts, so it survives restarts. */
export class SilentTogether {
  readonly #states: AlertStates;
  readonly #objects = new WeakMap<Labels, AlertLabels>();
  /** The hosts whose incident each host of an outage should join, by hostKey. */
  readonly #peers = new Map<string, readonly SeenHost[]>();

  constructor(states: AlertStates) {
    this.#states = states;
  }

  /** Yields a sample of 1 for each host that is part of an outage, and 0 for hosts that no longer are. */
  *samples(inputs: SilentTogetherInputs): Generator<RecordedSample> {
    const down = new Set(inputs.find(DOWN));
    const marked = inputs.find(MARKED).map((labels) => this.#toObject(labels));
    this.#peers.clear();
    if (down.size < PLACE_HOSTS_MIN && marked.length + this.#states.getActive(PLACE_SILENT).size === 0) return;
    const hosts = this.#classify(inputs, down);
    // Unexpected hosts are assessed separately, because invented hosts would dilute the thresholds for the others.
    const isUnexpected = ({ labels: { cluster = "", host = "" } }: SeenHost) =>
      inputs.namedHosts.isUnexpected(cluster, host);
    const populations = [hosts.filter((host) => !isUnexpected(host)), hosts.filter(isUnexpected)];
    for (const group of populations.flatMap((population) => [...findOutageGroups(population)])) {
      // A few hosts that never came back must not turn a new outage into an update of an old incident.
      const firing = group.filter(isFiring);
      const peers = firing.length >= PLACE_HOSTS_MIN ? firing : group.filter((host) => !isFiring(host));
      for (const { labels } of group) {
        this.#peers.set(hostKey(labels), peers);
        yield { labels: getAlertHost(labels), metric: SILENT_TOGETHER, value: 1 };
      }
    }
    for (const labels of marked) {
      if (!this.#peers.has(hostKey(labels))) yield { labels: getAlertHost(labels), metric: SILENT_TOGETHER, value: 0 };
    }
  }

  /** Returns the ID of the incident that already covers the host's place, if there is one. */
  findIncident(labels: AlertLabels): string | undefined {
    const active = this.#states.getActive(PLACE_SILENT);
    for (const peer of this.#peers.get(hostKey(labels)) ?? []) {
      const found = active.get(alertKey(peer.labels));
      if (found?.state === "firing") return found.alert.incident;
    }
    return undefined;
  }

  /** Lists all hosts, and whether they are known to be silent. */
  listPresence({ hosts, find }: Pick<SilentTogetherInputs, "hosts" | "find">): HostPresence[] {
    const silent = new Set(find(SILENT));
    return hosts().flatMap(({ labels, seenMs }) =>
      seenMs === 0 ? [] : { labels: this.#toObject(labels), isSilent: silent.has(labels), seenMs },
    );
  }

  #classify({ hosts, find, isPlanned, nowMs }: SilentTogetherInputs, down: ReadonlySet<Labels>): SeenHost[] {
    const firedTimes = new Map<string, number>();
    for (const active of this.#states.getActive(PLACE_SILENT).values()) {
      if (active.state === "firing") firedTimes.set(hostKey(active.labels), active.alert.firedAtMs);
    }
    const running = new Set(find(RUNNING));
    const known = hosts().filter(({ seenMs }) => seenMs > 0);
    // Heartbeats are missed relative to the cluster's latest one, because a slow or failing source delays them all.
    const latest = new Map<string, number>();
    for (const { labels, seenMs } of known) {
      const cluster = labels.get("cluster");
      latest.set(cluster, Math.max(latest.get(cluster) ?? 0, seenMs));
    }
    return known.map(({ labels: series, facts: { tmaxS }, seenMs }): SeenHost => {
      const labels = this.#toObject(series);
      const isUpAt = (timeMs: number) => isHostUp((timeMs - seenMs) / 1_000, tmaxS);
      const behindS = (Math.min(nowMs, latest.get(series.get("cluster")) ?? 0) - seenMs) / 1_000;
      const isOverdue = !isHostUp(behindS * (TMAX_FACTOR / HEARTBEATS_MISSED), tmaxS);
      if ((!isOverdue && isUpAt(nowMs)) || running.has(series)) return { labels, seenMs, state: "up" };
      // After a restart, `up` may be missing, which is no evidence of a recovery.
      const firedAtMs = firedTimes.get(hostKey(labels));
      const isDown = down.has(series);
      if (!isOverdue && !isDown && firedAtMs === undefined) return { labels, seenMs, state: "up" };
      if (isPlanned(labels)) return { labels, seenMs, state: "planned", firedAtMs };
      const state = !isDown ? "overdue" : isUpAt(nowMs - GRACE_MS) ? "silent" : "lost";
      return { labels, seenMs, state, firedAtMs };
    });
  }

  #toObject(labels: Labels): AlertLabels {
    return getOrInsert(this.#objects, labels, () => labels.toObject());
  }
}

const isFiring = ({ firedAtMs }: SeenHost) => firedAtMs !== undefined;
const isLost = ({ state }: SeenHost) => state === "lost";
const isMissing = (host: SeenHost) => isLost(host) || host.state === "silent" || isFiring(host);

/** Whether the host stays in its outage until it reports again, even if the rest of its place recovers. */
const isCasualty = ({ firedAtMs, seenMs }: SeenHost) =>
  firedAtMs !== undefined && firedAtMs - seenMs <= UNRELATED_AFTER_MS;

/** Yields the hosts of all outages: one group for each affected place, and one for the rest of each cluster. */
function* findOutageGroups(all: readonly SeenHost[]): Generator<SeenHost[]> {
  const acrossClusters = findLostTogether(all);
  for (const hosts of groupBy(all, ({ labels }) => labels["cluster"]).values()) {
    const places = listPlaces(hosts);
    const outage = new Set([
      ...hosts.filter((host) => isCasualty(host) || acrossClusters.has(host)),
      ...findLostTogether(hosts),
      ...places.flatMap((place) => findLostHalf(place.hosts)),
    ]);
    if (outage.size === 0) continue;
    // Hosts that have been silenced since they were lost keep their alerts, but do not draw in any others.
    const unexplained = new Set([...outage].filter(({ state }) => state !== "planned"));
    // A place that contains the whole cluster would make a few remaining hosts draw in all others.
    const smaller = places.filter((place) => place.hosts.length < hosts.length);
    const groups = selectPlaces(smaller, unexplained).map((place) =>
      place.hosts.filter((host) => isMissing(host) || host.state === "overdue"),
    );
    yield* groups;
    const placed = new Set(groups.flat());
    const rest = hosts.filter((host) => isMissing(host) && !placed.has(host));
    const isScattered = rest.filter((host) => unexplained.has(host)).length >= getOutageSize(hosts);
    yield isScattered ? rest : rest.filter((host) => outage.has(host));
  }
}

function getOutageSize(hosts: readonly SeenHost[]): number {
  return Math.max(OUTAGE_HOSTS_MIN, Math.ceil(SHARE_MIN.cluster * hosts.length));
}

/** Returns the lost hosts of a place if they are at least half of those that should be up, however slowly they died. */
function findLostHalf(hosts: readonly SeenHost[]): SeenHost[] {
  const lost = hosts.filter(isLost);
  if (lost.length < PLACE_HOSTS_MIN) return [];
  return lost.length >= SHARE_MIN.place * hosts.filter(({ state }) => state !== "planned").length ? lost : [];
}

/** Finds the hosts that were lost within minutes of enough others. */
function findLostTogether(hosts: readonly SeenHost[]): Set<SeenHost> {
  const size = getOutageSize(hosts);
  const lost = hosts.filter(isLost).sort((a, b) => a.seenMs - b.seenMs);
  const found = new Set<SeenHost>();
  let end = 0;
  for (const [first, { seenMs }] of lost.entries()) {
    if ((lost[first + size - 1]?.seenMs ?? Number.POSITIVE_INFINITY) - seenMs > SPREAD_MS_MAX) continue;
    for (const host of lost.slice(Math.max(first, end), first + size)) found.add(host);
    end = first + size;
  }
  return found;
}
