import type { Clock, Timer } from "../../core/base/clock.js";
import { getOrInsert } from "../../core/base/maps.js";
import type { ClusterHost } from "../../core/config/host-names.js";
import type { ClusterView } from "../../core/model/hosts/columns.js";
import { DEFAULT_HOST_TMAX_S, type HostFacts } from "../../core/model/hosts/host.js";
import type { ClusterReachability } from "../../core/model/hosts/liveness.js";
import { normalizeAddress } from "../../core/net/access-list.js";

/**
 * Probes a host. Never rejects, and resolves within two seconds.
 * @param address the address as reported by a source, which may be an arbitrary string
 * @returns true only if the host is definitely running; false otherwise, including for addresses that must not be
 *   contacted
 */
export type HostProber = (address: string, host: ClusterHost) => Promise<boolean>;

export interface SilentHostsOptions {
  readonly views: () => readonly ClusterView[];
  /** Returns whether the cluster's sources are responding. */
  readonly getReachability: (view: ClusterView) => ClusterReachability;
  /** Returns false for clusters of recorded or emulated hosts. */
  readonly isReal: (cluster: string) => boolean;
  /** Creates the probe function. Called once per round, because this machine's networks may change. */
  readonly createProber: () => HostProber;
  readonly clock: Clock;
}

const SCAN_INTERVAL_MS = 10_000;
/** Number of missed heartbeats after which a host is probed. */
const TMAX_FACTOR = 2;

/**
 * Number of probes per batch. This allows 200 probes per second, so 10,000 hosts that fall silent together are probed
 * within 50 s.
 */
export const PROBE_BATCH_SIZE = 100;
const BATCH_PAUSE_MS = 500;

/** Delay before a running host is probed again. */
const REPROBE_MS = 60_000;
/** Maximum delay between probes. Hosts that have been silent for a long time are probed less often. */
const REPROBE_MS_MAX = 600_000;
/**
 * Number of failed probes after which a running host is considered down. Several attempts are needed because a datagram
 * may be lost.
 */
const MISSES_MAX = 3;

interface SilentHost extends ClusterHost {
  /** Whether the host is running; undefined until the first probe has finished. */
  isRunning: boolean | undefined;
  misses: number;
  /** Time of the next probe, in monotonic ms. */
  dueMs: number;
}

interface Probe {
  readonly host: SilentHost;
  readonly address: string;
  readonly silenceMs: number;
}

/**
 * Probes silent hosts to check whether they are still running before they are reported as down. A running kernel
 * rejects a datagram sent to a closed port even if gmond has died. Hosts are probed after two missed heartbeats and are
 * considered silent after four.
 */
export class SilentHosts {
  readonly #options: SilentHostsOptions;
  /** The silent hosts, by cluster and row. */
  readonly #silentHosts = new Map<string, Map<number, SilentHost>>();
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

  /** Returns the rows of silent hosts that are running, or undefined if there are none. */
  getRunningRows(cluster: string): ReadonlySet<number> | undefined {
    const rows = [...(this.#silentHosts.get(cluster) ?? [])].flatMap(([row, { isRunning }]) =>
      isRunning ? [row] : [],
    );
    return rows.length === 0 ? undefined : new Set(rows);
  }

  /** Whether the host is silent and has not been probed yet. */
  isAwaitingProbe(cluster: string, row: number): boolean {
    const host = this.#silentHosts.get(cluster)?.get(row);
    return host !== undefined && host.isRunning === undefined;
  }

  #check(): void {
    const views = this.#options.views();
    for (const name of this.#silentHosts.keys())
      if (!views.some(({ index }) => index.name === name)) this.#silentHosts.delete(name);
    const due = views.flatMap((view) => [...this.#findDueProbes(view)]);
    const shared = due.length === 0 ? new Set() : findSharedAddresses(views);
    // If several hosts share an address, a response could come from any of them.
    this.#sendProbes(due.map((probe) => (shared.has(probe.address) ? { ...probe, address: "" } : probe)));
  }

  *#findDueProbes(view: ClusterView): Generator<Probe> {
    const { getReachability, isReal, clock } = this.#options;
    const { index, rowCount, reportedMs } = view;
    if (!isReal(index.name)) return;
    const { answeredMs = clock.nowMs(), silentSources } = getReachability(view);
    const silent = getOrInsert(this.#silentHosts, index.name, () => new Map<number, SilentHost>());
    for (let row = 0; row < rowCount; row++) {
      const facts = index.host(row);
      const seenMs = reportedMs[row] as number;
      const silenceMs = answeredMs - seenMs;
      if (facts === undefined || seenMs === 0 || silenceMs < getThresholdMs(facts)) {
        silent.delete(row);
        continue;
      }
      if (silent.get(row)?.host !== facts.name) silent.delete(row);
      const host = getOrInsert(silent, row, () => ({
        cluster: index.name,
        host: facts.name,
        isRunning: undefined,
        misses: 0,
        dueMs: 0,
      }));
      // While no source is responding, the host may have resumed reporting without our knowledge.
      if (silentSources === undefined && host.dueMs <= clock.monotonicMs())
        yield { host, address: normalizeAddress(facts.ip), silenceMs };
    }
  }

  /** Probes the first batch now and the rest after a pause. */
  #sendProbes(probes: readonly Probe[]): void {
    const { createProber, clock } = this.#options;
    const batch = probes.slice(0, PROBE_BATCH_SIZE);
    const prober = batch.length > 0 ? createProber() : undefined;
    for (const probe of batch)
      void prober?.(probe.address, probe.host).then((isRunning) => this.#recordResult(probe, isRunning));
    const remaining = probes.slice(PROBE_BATCH_SIZE);
    const [next, pauseMs] =
      remaining.length === 0
        ? [() => this.#check(), SCAN_INTERVAL_MS]
        : [() => this.#sendProbes(remaining), BATCH_PAUSE_MS];
    this.#timer = clock.setTimer(next, pauseMs);
  }

  #recordResult({ host, silenceMs }: Probe, isRunning: boolean): void {
    host.misses = isRunning ? 0 : host.misses + 1;
    const isDoubtful = host.isRunning === true && !isRunning && host.misses < MISSES_MAX;
    if (!isDoubtful) host.isRunning = isRunning;
    const pauseMs = isRunning ? REPROBE_MS : Math.min(Math.max(silenceMs, REPROBE_MS), REPROBE_MS_MAX);
    host.dueMs = isDoubtful ? 0 : this.#options.clock.monotonicMs() + pauseMs;
  }
}

const getThresholdMs = ({ tmaxS }: HostFacts) => (tmaxS || DEFAULT_HOST_TMAX_S) * 1_000 * TMAX_FACTOR;

function findSharedAddresses(views: readonly ClusterView[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const shared = new Set<string>();
  for (const { index, rowCount } of views) {
    for (let row = 0; row < rowCount; row++) {
      const ip = normalizeAddress(index.host(row)?.ip ?? "");
      if (seen.has(ip)) shared.add(ip);
      seen.add(ip);
    }
  }
  return shared;
}
