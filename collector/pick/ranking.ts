/**
 * Ranks suitable hosts. Recent recommendations are taken into account, because a new process takes a minute to show up
 * in the load average.
 */
import { getOrInsert } from "../../core/base/maps.js";
import type { PickOrder } from "../../core/wire/query-port/request.js";
import { type Candidate, copyCandidate, type Requirements } from "./survey.js";

/** Granularity of scores. Hosts whose scores fall in the same step are treated as tied and are ordered randomly. */
const SCORE_STEP = 0.05;
/** Number of score steps. Scores are capped at the last step. */
const SCORE_STEP_COUNT = 1_000;
/**
 * Time constant for the decay of a recommendation's weight. It matches that of load_one, so the weight fades as the new
 * process shows up in the load average.
 */
const DECAY_MS = 60_000;
export const RETENTION_MS = 120_000;
/**
 * Limits on the number of tracked recommendations, per client and in total. When a limit is exceeded, the oldest
 * recommendations are dropped.
 */
export const PER_CLIENT_MAX = 1_000;
export const RECOMMENDATIONS_MAX = 10_000;

/**
 * Limits on the influence of recommendations. Anyone can request them from any address, so they must never outweigh the
 * measurements: they count for at most this fraction of a host's free cores or memory, and GPUs count as overbooked at
 * most this many times.
 */
const INFLUENCE_MAX = 0.5;
const OVERBOOKING_MAX = 2;

const NO_RESOURCES: Requirements = { cores: 0, memoryMb: 0, gpus: 0 };

interface Recommendation extends Requirements {
  readonly host: string;
  readonly client: string;
  /** Monotonic time at which the recommendation was made. */
  readonly atMs: number;
}

/**
 * Tracks recent recommendations. Recommendations affect only the ranking, so a client cannot make a host unavailable by
 * flooding the collector with requests.
 */
export class Recommendations {
  #recommendations: readonly Recommendation[] = [];

  /**
   * Records the hosts that were recommended to a client.
   * @param nowMs monotonic time
   */
  add(client: string, hosts: readonly (Requirements & { readonly host: string })[], nowMs: number): void {
    const recent = this.#recent(nowMs);
    const own = [
      ...recent.filter((entry) => entry.client === client),
      ...hosts.map((entry) => ({ ...entry, client, atMs: nowMs })),
    ];
    const others = recent.filter((entry) => entry.client !== client);
    this.#recommendations = [...others, ...own.slice(-PER_CLIENT_MAX)].slice(-RECOMMENDATIONS_MAX);
  }

  /** Returns the resources that are expected to be used soon, keyed by host name. */
  expected(nowMs: number): ReadonlyMap<string, Requirements> {
    const sums = new Map<string, { cores: number; memoryMb: number; gpus: number }>();
    for (const { host, cores, memoryMb, gpus, atMs } of this.#recent(nowMs)) {
      const sum = getOrInsert(sums, host, () => ({ ...NO_RESOURCES }));
      sum.cores += cores * Math.exp((atMs - nowMs) / DECAY_MS);
      sum.memoryMb += memoryMb;
      sum.gpus += gpus;
    }
    return sums;
  }

  #recent(nowMs: number): Recommendation[] {
    return this.#recommendations.filter(({ atMs }) => nowMs - atMs < RETENTION_MS);
  }
}

export interface RankOptions {
  readonly needs: Requirements;
  readonly by: PickOrder;
  readonly count: number;
  /** The resources expected to be used soon on each host; see Recommendations. */
  readonly expected?: ReadonlyMap<string, Requirements>;
  /** Breaks ties between equally good hosts. Returns a number in [0, 1); lower values rank first. */
  readonly tieBreak: (host: Candidate) => number;
}

/** Selects the top-ranked hosts from a stream of candidates. */
export class Ranking {
  readonly #options: RankOptions;
  #topHosts: { readonly host: Candidate; readonly rank: number }[] = [];
  #rankToBeat = Number.POSITIVE_INFINITY;

  constructor(options: RankOptions) {
    this.#options = options;
  }

  /** Considers a host for the ranking. The object is copied if it is retained. */
  offer(host: Candidate): void {
    const { needs, by, count, expected, tieBreak } = this.#options;
    const tie = tieBreak(host);
    // Recommendations can only worsen a host's rank, so most hosts can be ruled out without looking up their
    // recommendations.
    if (computeWholeScore(host, needs, NO_RESOURCES, by) + tie > this.#rankToBeat) return;
    const reserved = expected?.get(host.target.host) ?? NO_RESOURCES;
    const overbooked = countOverbooking(needs.gpus, host.freeGpus - reserved.gpus);
    // A host whose GPUs are overbooked always ranks below one whose GPUs are not, regardless of load.
    const rank = overbooked * SCORE_STEP_COUNT + computeWholeScore(host, needs, reserved, by) + tie;
    if (this.#topHosts.push({ host: copyCandidate(host), rank }) > 2 * count) this.#trim();
  }

  /** Returns the best hosts, best first. A name appears only once, even if it exists in several clusters. */
  best(): Candidate[] {
    this.#trim();
    return this.#topHosts.map(({ host }) => host);
  }

  #trim(): void {
    const { count } = this.#options;
    const names = new Set<string>();
    this.#topHosts = this.#topHosts
      .sort((a, b) => a.rank - b.rank)
      .filter(({ host: { target } }) => names.size < count && !names.has(target.host) && names.add(target.host));
    this.#rankToBeat = this.#topHosts[count - 1]?.rank ?? this.#rankToBeat;
  }
}

function computeWholeScore(host: Candidate, needs: Requirements, reserved: Requirements, by: PickOrder): number {
  return Math.max(0, Math.min(SCORE_STEP_COUNT - 1, Math.floor(computeScore(host, needs, reserved, by))));
}

/** Returns the number of requests of this size that exceed the host's capacity, including the current request. */
const countOverbooking = (needed: number, available: number) =>
  needed > 0 && available < needed ? Math.min(OVERBOOKING_MAX, Math.ceil(1 - available / needed)) : 0;

/** Computes a host's score, measured in steps. Lower is better. */
function computeScore(host: Candidate, needs: Requirements, reserved: Requirements, by: PickOrder): number {
  if (by === "random") return 0;
  // A host whose free memory has already been recommended to others counts as fully booked.
  const isBooked = countOverbooking(needs.memoryMb, host.freeMemoryMb - reserved.memoryMb) > 0;
  const bookedCores = isBooked ? Number.POSITIVE_INFINITY : reserved.cores;
  if (by === "cores") {
    const expectedCores = Math.min(bookedCores, Math.max(0, host.cores - host.load) * INFLUENCE_MAX);
    return (host.load + needs.cores + expectedCores) / host.cores / SCORE_STEP;
  }
  // Divide the host's free memory among the clients that were recently directed to it. Hosts with unknown memory rank
  // last.
  const shareMb =
    (host.freeMemoryMb || 0) * Math.max(1 - INFLUENCE_MAX, 1 / (1 + bookedCores / Math.max(1, needs.cores)));
  return SCORE_STEP_COUNT - Math.log1p(Math.max(0, shareMb)) / SCORE_STEP;
}
