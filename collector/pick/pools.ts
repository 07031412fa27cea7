import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import { printable } from "../../core/base/printable.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { getIpVersion } from "../../core/net/access-list.js";
import { formatAddress } from "../../core/net/address.js";
import type { ProcessResult, RunningProcess, RunProcess } from "../../core/process/process-runner.js";
import type { OwnSample } from "../ingest/own-series.js";
import { findNameConflict, type PoolConfig } from "./config.js";
import { Ranking } from "./ranking.js";
import { summarizeExclusions } from "./reasons.js";
import {
  type Candidate,
  copyCandidate,
  countFreeCores,
  createSelection,
  type PickSite,
  surveyHosts,
} from "./survey.js";

/** How often the hosts are ranked and a failed update is retried. */
const RANK_INTERVAL_MS = 30_000;
/** How often to check for hosts that are no longer suitable. */
const CHECK_INTERVAL_MS = 5_000;
export const UPDATE_TIMEOUT_MS = 10_000;
/**
 * Grace period after startup during which DNS names are not removed, so that sources have time to report their hosts.
 */
const STARTUP_GRACE_MS = 45_000;
/**
 * Pools have no resource requirements, so busy hosts still qualify. Otherwise, a busy lab's DNS name would disappear.
 */
const NO_REQUIREMENTS = { cores: 0, memoryMb: 0, gpus: 0 };

export interface PoolsOptions {
  /** Returns the currently configured pools. */
  readonly pools: () => readonly PoolConfig[];
  readonly site: PickSite;
  /** Returns the names of all known hosts. */
  readonly hosts: () => Iterable<string>;
  readonly runProcess: RunProcess;
  /** The search path for nsupdate. */
  readonly path: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Pool {
  /** The sorted addresses from the last update attempt. */
  addresses?: readonly string[];
  /** The last script that the server is known to have applied. */
  confirmed?: string | undefined;
  /** Monotonic time at which the hosts are next ranked. */
  dueMs: number;
  /** The error from the last attempt; "" if it succeeded, or undefined before the first attempt. */
  failure?: string;
  process?: RunningProcess | undefined;
}

/**
 * Uses nsupdate to keep each pool's DNS name pointing to its best hosts. A hung DNS server delays only the pools that
 * use it.
 */
export class Pools implements Component {
  readonly #options: PoolsOptions;
  /** The state of each pool, keyed by name. */
  readonly #pools = new Map<string, Pool>();
  #graceEndMs = 0;
  #timer: Timer | undefined;

  constructor(options: PoolsOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    this.#graceEndMs = this.#options.clock.monotonicMs() + STARTUP_GRACE_MS;
    this.#schedule();
  }

  /** Stops updating DNS. The records are left in place so that a restart does not lock anyone out. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    for (const { process } of this.#pools.values()) process?.terminate(0);
  }

  /** Returns one line for each failing pool. */
  messages(): string[] {
    return [...this.#pools].flatMap(([name, { failure }]) => (failure ? [`pool ${name}: ${failure}`] : []));
  }

  samples(): OwnSample[] {
    return this.#options.pools().map(({ name }) => {
      const failure = this.#pools.get(name)?.failure;
      return {
        labels: { pool: name },
        metric: "pool_failing",
        value: failure ? 1 : 0,
        isAssumed: failure === undefined,
      };
    });
  }

  #schedule(): void {
    this.#timer = this.#options.clock.setTimer(() => {
      this.#schedule();
      const configs = this.#options.pools();
      for (const name of this.#pools.keys())
        if (!configs.some((config) => config.name === name)) this.#pools.delete(name);
      for (const config of configs) {
        const pool = getOrInsert(this.#pools, config.name, (): Pool => ({ dueMs: 0 }));
        if (pool.process === undefined) this.#check(config, pool);
      }
    }, CHECK_INTERVAL_MS);
  }

  #check(config: PoolConfig, pool: Pool): void {
    const { site, hosts, clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    const suitable = new Map<Candidate, string>();
    let isResolving = false;
    const surveyResult = surveyHosts(site, createSelection(config.hosts), NO_REQUIREMENTS, clock.nowMs(), (host) => {
      const { address, isPending } = site.addresses.peek(host.target);
      if (address !== undefined) suitable.set(copyCandidate(host), address);
      isResolving ||= isPending;
    });
    const { addresses: previous } = pool;
    if (suitable.size === 0 && isResolving && previous === undefined) return;
    const available = new Set(suitable.values());
    const isIntact = previous?.every((address) => available.has(address));
    const isRecovered = previous?.length === 0 && suitable.size > 0;
    if (nowMs < pool.dueMs && isIntact !== false && !isRecovered) return;
    if (suitable.size === 0 && previous === undefined && nowMs < this.#graceEndMs) return;
    pool.dueMs = nowMs + RANK_INTERVAL_MS;
    const conflict = findNameConflict(config, hosts());
    if (conflict !== undefined) {
      this.#report(config, pool, conflict);
      return;
    }
    pool.addresses = chooseAddresses(suitable, config.best, previous ?? []);
    if (suitable.size === 0 && previous?.length !== 0) {
      const excluded = new Map(surveyResult.excluded);
      if (surveyResult.suitable > 0) excluded.set("address-unknown", surveyResult.suitable);
      logger.warn(
        `pool ${config.name}: no host is suitable, removing the DNS records. ${summarizeExclusions(0, excluded)}`,
      );
    }
    void this.#update(config, pool, pool.addresses);
  }

  async #update(config: PoolConfig, pool: Pool, addresses: readonly string[]): Promise<void> {
    const { runProcess, path, logger } = this.#options;
    const input = buildScript(config, addresses);
    if (input === pool.confirmed) return this.#report(config, pool, "");
    // -v selects TCP, so that a stopped server is detected immediately.
    const argv = ["nsupdate", "-v", "-k", config.key.file];
    pool.process = runProcess({ argv, env: { PATH: path }, input, timeoutMs: UPDATE_TIMEOUT_MS });
    const result = await pool.process.result;
    pool.process = undefined;
    if (result.stopped) return;
    const failure = describeFailure(result, config);
    // Send the first successful update after a failure twice, because a server that was hung may still apply an older
    // update afterwards.
    pool.confirmed = failure || pool.failure ? undefined : input;
    if (failure === "") logger.debug({ pool: config.name, addresses }, "pool updated");
    this.#report(config, pool, failure);
  }

  #report({ name }: PoolConfig, pool: Pool, failure: string): void {
    const { logger } = this.#options;
    if (failure !== "" && failure !== pool.failure) logger.warn(`pool ${name}: ${failure}`);
    if (failure === "" && pool.failure) logger.info(`pool ${name}: updates are working again`);
    pool.failure = failure;
  }
}

/**
 * Chooses the addresses of the best hosts.
 * @param suitable the hosts, each with its address
 * @param current the current addresses, which are retained unless other hosts are clearly better
 */
function chooseAddresses(
  suitable: ReadonlyMap<Candidate, string>,
  count: number,
  current: readonly string[],
): string[] {
  const addresses = new Map([...suitable].map(([{ target }, address]) => [target, address]));
  const getAddress = ({ target }: Candidate) => addresses.get(target) as string;
  const free = [...suitable.keys()].filter((host) => countFreeCores(host) > 0);
  const tieBreak = (host: Candidate) => (current.includes(getAddress(host)) ? 0 : (1 + Math.random()) / 2);
  const ranking = new Ranking({ needs: { ...NO_REQUIREMENTS, cores: 1 }, by: "cores", count, tieBreak });
  for (const host of free.length > 0 ? free : suitable.keys()) ranking.offer(host);
  return [...new Set(ranking.best().map(getAddress))].sort();
}

/** Builds the nsupdate script. It uses a single transaction so that the name never temporarily resolves to nothing. */
function buildScript({ name, server, ttl }: PoolConfig, addresses: readonly string[]): string {
  const formatRecord = (address: string) =>
    `${Math.round(ttl / 1_000)} ${getIpVersion(address) === 4 ? "A" : "AAAA"} ${address}`;
  return [
    `server ${server.host} ${server.port}`,
    ...["A", "AAAA"].map((type) => `update delete ${name}. ${type}`),
    ...addresses.map((address) => `update add ${name}. ${formatRecord(address)}`),
    "send\n",
  ].join("\n");
}

/** Describes why an update failed, or returns "" if the server accepted it. */
function describeFailure(
  { error, timedOut, exitCode, stdout, stderr }: ProcessResult,
  { server, key }: PoolConfig,
): string {
  if (error.includes("ENOENT")) return "nsupdate is not installed; install the bind9-dnsutils or bind-utils package";
  // Check for a timeout too, because nsupdate exits with code 0 even when it is terminated.
  if (exitCode === 0 && !timedOut) return "";
  // Do not pass on nsupdate's error message for a malformed key file, because the message would reveal the secret.
  if (stderr.includes(key.file) || stderr.includes("could not read key"))
    return `cannot read a key from ${key.file}, expected the output of tsig-keygen`;
  const output = printable((error || stderr || stdout).trim().split("\n").at(-1) ?? "", 200);
  const reason = timedOut ? `timed out after ${formatDuration(UPDATE_TIMEOUT_MS)}` : output || "nsupdate failed";
  return `cannot update the DNS records on ${formatAddress(server)}: ${reason}`;
}
