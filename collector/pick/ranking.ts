/** Orders suitable hosts, counting recent recommendations: a load average shows a new process only after a minute. */
import { getOrInsert } from "../../core/base/maps.js";
import type { PickOrder } from "../../core/wire/query-port/request.js";
import { type Candidate, copyOf, type Needs } from "./survey.js";

/** Hosts within this share of each other are equally good, and are shuffled. */
const STEP = 0.05;
/** Hosts beyond this many steps are equally bad. */
const STEPS = 1_000;
/** The time constant of load_one: a recommendation fades as the process that it led to appears there. */
const DECAY_MS = 60_000;
export const REMEMBERED_MS = 120_000;
/** Beyond these limits, the oldest recommendations of the client are forgotten, or else those of all clients. */
export const PER_CLIENT_MAX = 1_000;
export const RECOMMENDATIONS_MAX = 10_000;

const NOTHING: Needs = { cores: 0, memoryMb: 0, gpus: 0 };

interface Recommendation extends Needs {
  readonly host: string;
  readonly client: string;
  /** Monotonic. */
  readonly atMs: number;
}

/** They only change the order of hosts, so nobody can block a host by asking. */
export class Recommendations {
  #all: readonly Recommendation[] = [];

  /** @param nowMs monotonic */
  add(client: string, hosts: readonly (Needs & { readonly host: string })[], nowMs: number): void {
    const recent = this.#recent(nowMs);
    const own = [
      ...recent.filter((one) => one.client === client),
      ...hosts.map((one) => ({ ...one, client, atMs: nowMs })),
    ];
    const others = recent.filter((one) => one.client !== client);
    this.#all = [...others, ...own.slice(-PER_CLIENT_MAX)].slice(-RECOMMENDATIONS_MAX);
  }

  /** @returns what is probably about to be used, by host name */
  expected(nowMs: number): ReadonlyMap<string, Needs> {
    const sums = new Map<string, { cores: number; memoryMb: number; gpus: number }>();
    for (const { host, cores, memoryMb, gpus, atMs } of this.#recent(nowMs)) {
      const sum = getOrInsert(sums, host, () => ({ ...NOTHING }));
      sum.cores += cores * Math.exp((atMs - nowMs) / DECAY_MS);
      sum.memoryMb += memoryMb;
      sum.gpus += gpus;
    }
    return sums;
  }

  #recent(nowMs: number): Recommendation[] {
    return this.#all.filter(({ atMs }) => nowMs - atMs < REMEMBERED_MS);
  }
}

export interface RankOptions {
  readonly needs: Needs;
  readonly by: PickOrder;
  readonly count: number;
  /** See Recommendations. */
  readonly expected?: ReadonlyMap<string, Needs>;
  /** Orders equally good hosts: 0 to below 1, lowest first. */
  readonly tieBreak: (host: Candidate) => number;
}

/** Keeps the best of the hosts that it is offered. */
export class Ranking {
  readonly #options: RankOptions;
  #leaders: { readonly host: Candidate; readonly rank: number }[] = [];
  #rankToBeat = Number.POSITIVE_INFINITY;

  constructor(options: RankOptions) {
    this.#options = options;
  }

  /** @param host is copied if it is kept */
  offer(host: Candidate): void {
    const { needs, by, count, expected, tieBreak } = this.#options;
    const tie = tieBreak(host);
    // Recommendations only make a host worse, so most hosts drop out before theirs are looked up.
    if (wholeStepOf(host, needs, NOTHING, by) + tie > this.#rankToBeat) return;
    const taken = expected?.get(host.facts.name) ?? NOTHING;
    const overbooked =
      overbooking(needs.gpus, host.freeGpus - taken.gpus) +
      overbooking(needs.memoryMb, host.freeMemoryMb - taken.memoryMb);
    // Any overbooking is worse than the highest load.
    const rank = overbooked * STEPS + wholeStepOf(host, needs, taken, by) + tie;
    if (this.#leaders.push({ host: copyOf(host), rank }) > 2 * count) this.#trim();
  }

  /** @returns best first. A name appears only once, even if several clusters have it */
  best(): Candidate[] {
    this.#trim();
    return this.#leaders.map(({ host }) => host);
  }

  #trim(): void {
    const { count } = this.#options;
    const names = new Set<string>();
    this.#leaders = this.#leaders
      .sort((a, b) => a.rank - b.rank)
      .filter(({ host: { facts } }) => names.size < count && !names.has(facts.name) && names.add(facts.name));
    this.#rankToBeat = this.#leaders[count - 1]?.rank ?? this.#rankToBeat;
  }
}

function wholeStepOf(host: Candidate, needs: Needs, taken: Needs, by: PickOrder): number {
  return Math.max(0, Math.min(STEPS - 1, Math.floor(stepOf(host, needs, taken, by))));
}

/** @returns by how many requests of this size the host is overbooked, including this one */
const overbooking = (needed: number, left: number) => (needed > 0 && left < needed ? Math.ceil(1 - left / needed) : 0);

/** Lower is better. */
function stepOf(host: Candidate, needs: Needs, taken: Needs, by: PickOrder): number {
  if (by === "random") return 0;
  if (by === "cores") return (host.load + needs.cores + taken.cores) / host.cores / STEP;
  // Those who were sent to a host will share its memory. Hosts with unknown memory come last.
  const shareMb = (host.freeMemoryMb || 0) / (1 + taken.cores / Math.max(1, needs.cores));
  return STEPS - Math.log1p(Math.max(0, shareMb)) / STEP;
}
