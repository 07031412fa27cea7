/**
 * Checks whether a host is running before it is reported as down: its kernel refuses a datagram to a closed port even if gmond has
 * died. Hosts are checked after two missed heartbeats; after four, they count as silent.
 */
import type { Clock, Timer } from "../../core/base/clock.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import { DEFAULT_HOST_TMAX_S, type HostFacts } from "../../core/model/hosts/host.js";
import type { ClusterAnswer } from "../../core/model/hosts/liveness.js";
import { normalAddress } from "../../core/net/access-list.js";

/**
 * Checks one host. Never rejects, and resolves within half a second.
 * @param address as reported by sources, so it may be any text
 * @returns true only if the host is certainly running; false also for addresses that must not be contacted
 */
export type AskHost = (address: string) => Promise<boolean>;

export interface SilentHostsOptions {
  readonly views: () => readonly ClusterView[];
  /** Whether the sources of the cluster answer. */
  readonly answerOf: (view: ClusterView) => ClusterAnswer;
  /** False for clusters of recorded or emulated hosts. */
  readonly isReal: (cluster: string) => boolean;
  /** Called for each round, because the networks of this machine may change. */
  readonly asker: () => AskHost;
  readonly clock: Clock;
}

const LOOK_MS = 10_000;
/** Missed heartbeats. */
const TMAX_FACTOR = 2;

/** 200 a second: 10,000 hosts that fall silent together are checked within 50 s. */
export const AT_ONCE = 100;
const PAUSE_MS = 500;

/** How soon a running host is checked again. */
const AGAIN_MS = 60_000;
/** Hosts that have been silent for a long time are checked less often. */
const AGAIN_MS_MAX = 600_000;
/** Unanswered checks after which a running host counts as down; a single datagram may get lost. */
const MISSES_MAX = 3;

interface SilentHost {
  readonly name: string;
  /** Undefined until the first check is finished. */
  isRunning: boolean | undefined;
  misses: number;
  /** Time of the next check, monotonic ms. */
  dueMs: number;
}

interface Question {
  readonly host: SilentHost;
  readonly address: string;
  readonly silenceMs: number;
}

export class SilentHosts {
  readonly #options: SilentHostsOptions;
  /** By cluster and row. */
  readonly #silent = new Map<string, Map<number, SilentHost>>();
  #timer: Timer | undefined;

  constructor(options: SilentHostsOptions) {
    this.#options = options;
  }

  start(): void {
    this.#check();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** @returns rows of silent hosts that are running; undefined if there are none */
  runningRows(cluster: string): ReadonlySet<number> | undefined {
    const rows = [...(this.#silent.get(cluster) ?? [])].flatMap(([row, { isRunning }]) => (isRunning ? [row] : []));
    return rows.length === 0 ? undefined : new Set(rows);
  }

  /** Whether the host is silent and has not been checked yet. */
  isWaiting(cluster: string, row: number): boolean {
    const host = this.#silent.get(cluster)?.get(row);
    return host !== undefined && host.isRunning === undefined;
  }

  #check(): void {
    const all = this.#options.views();
    for (const name of this.#silent.keys())
      if (!all.some(({ index }) => index.name === name)) this.#silent.delete(name);
    const due = all.flatMap((view) => [...this.#dueIn(view)]);
    const shared = due.length === 0 ? new Set() : sharedAddresses(all);
    // If several hosts have the same address, an answer could come from any of them.
    this.#ask(due.map((question) => (shared.has(question.address) ? { ...question, address: "" } : question)));
  }

  *#dueIn(view: ClusterView): Generator<Question> {
    const { answerOf, isReal, clock } = this.#options;
    const { index, rowCount, reportedMs } = view;
    if (!isReal(index.name)) return;
    const { answeredMs = clock.nowMs(), silentSources } = answerOf(view);
    const silent = getOrInsert(this.#silent, index.name, () => new Map<number, SilentHost>());
    for (let row = 0; row < rowCount; row++) {
      const facts = index.host(row);
      const seenMs = reportedMs[row] as number;
      const silenceMs = answeredMs - seenMs;
      if (facts === undefined || seenMs === 0 || silenceMs < missedMs(facts)) {
        silent.delete(row);
        continue;
      }
      if (silent.get(row)?.name !== facts.name) silent.delete(row);
      const host = getOrInsert(silent, row, () => ({ name: facts.name, isRunning: undefined, misses: 0, dueMs: 0 }));
      // While no source answers, the host may be reporting again.
      if (silentSources === undefined && host.dueMs <= clock.monotonicMs())
        yield { host, address: normalAddress(facts.ip), silenceMs };
    }
  }

  /** Checks the first ones now and the others after a pause. */
  #ask(questions: readonly Question[]): void {
    const { asker, clock } = this.#options;
    const first = questions.slice(0, AT_ONCE);
    const ask = first.length > 0 ? asker() : undefined;
    for (const question of first) void ask?.(question.address).then((isRunning) => this.#learn(question, isRunning));
    const others = questions.slice(AT_ONCE);
    const [next, pauseMs] = others.length === 0 ? [() => this.#check(), LOOK_MS] : [() => this.#ask(others), PAUSE_MS];
    this.#timer = clock.setTimer(next, pauseMs);
  }

  #learn({ host, silenceMs }: Question, isRunning: boolean): void {
    host.misses = isRunning ? 0 : host.misses + 1;
    const isDoubtful = host.isRunning === true && !isRunning && host.misses < MISSES_MAX;
    if (!isDoubtful) host.isRunning = isRunning;
    const pauseMs = isRunning ? AGAIN_MS : Math.min(Math.max(silenceMs, AGAIN_MS), AGAIN_MS_MAX);
    host.dueMs = isDoubtful ? 0 : this.#options.clock.monotonicMs() + pauseMs;
  }
}

const missedMs = ({ tmaxS }: HostFacts) => (tmaxS || DEFAULT_HOST_TMAX_S) * 1_000 * TMAX_FACTOR;

function sharedAddresses(views: readonly ClusterView[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const shared = new Set<string>();
  for (const { index, rowCount } of views) {
    for (let row = 0; row < rowCount; row++) {
      const ip = normalAddress(index.host(row)?.ip ?? "");
      if (seen.has(ip)) shared.add(ip);
      seen.add(ip);
    }
  }
  return shared;
}
