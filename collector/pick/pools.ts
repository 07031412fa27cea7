/** Keeps each pool's DNS name pointing to its best hosts, with nsupdate. A server that hangs delays only its own pools. */
import type { Clock, Timer } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import type { Logger } from "../../core/base/log.js";
import { getOrInsert } from "../../core/base/maps.js";
import { printable } from "../../core/base/printable.js";
import { formatDuration } from "../../core/model/util/duration.js";
import { ipVersion } from "../../core/net/access-list.js";
import { formatAddress } from "../../core/net/address.js";
import type { ProcessResult, RunningProcess, RunProcess } from "../../core/process/process-runner.js";
import type { OwnSample } from "../ingest/own-series.js";
import { type PoolConfig, takenNameFault } from "./config.js";
import { Ranking } from "./ranking.js";
import { summaryOf } from "./reasons.js";
import { type Candidate, copyOf, freeCores, type PickSite, selectionOf, survey } from "./survey.js";

/** How often the hosts are ranked again, and a failed update is repeated. */
const ROUND_MS = 30_000;
/** How soon a host that is no longer suitable is noticed. */
const CHECK_MS = 5_000;
export const UPDATE_LIMIT_MS = 10_000;
/** After a start, sources get this long to report their hosts before a name is removed. */
const SETTLED_MS = 45_000;
/** Busy hosts are suitable, or the name of a busy lab would disappear. */
const NO_NEEDS = { cores: 0, memoryMb: 0, gpus: 0 };

export interface PoolsOptions {
  /** As currently configured. */
  readonly pools: () => readonly PoolConfig[];
  readonly site: PickSite;
  /** Names of all known hosts. */
  readonly hosts: () => Iterable<string>;
  readonly runProcess: RunProcess;
  /** Where nsupdate is searched. */
  readonly path: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Pool {
  /** Those of the last attempt, sorted. */
  addresses?: readonly string[];
  /** The script whose result the server is known to have. */
  confirmed?: string | undefined;
  /** Monotonic time of the next round. */
  dueMs: number;
  /** "" if the last attempt succeeded; undefined before the first one. */
  fault?: string;
  process?: RunningProcess | undefined;
}

export class Pools implements Component {
  readonly #options: PoolsOptions;
  /** By name. */
  readonly #pools = new Map<string, Pool>();
  #settledMs = 0;
  #timer: Timer | undefined;

  constructor(options: PoolsOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    this.#settledMs = this.#options.clock.monotonicMs() + SETTLED_MS;
    this.#schedule();
  }

  /** The records stay, so that a restart locks nobody out. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    for (const { process } of this.#pools.values()) process?.terminate(0);
  }

  /** Failing pools, one line each. */
  messages(): string[] {
    return [...this.#pools].flatMap(([name, { fault }]) => (fault ? [`pool ${name}: ${fault}`] : []));
  }

  samples(): OwnSample[] {
    return this.#options.pools().map(({ name }) => {
      const fault = this.#pools.get(name)?.fault;
      return { labels: { pool: name }, metric: "pool_failing", value: fault ? 1 : 0, isAssumed: fault === undefined };
    });
  }

  #schedule(): void {
    this.#timer = this.#options.clock.setTimer(() => {
      this.#schedule();
      const configs = this.#options.pools();
      for (const name of this.#pools.keys()) if (!configs.some((one) => one.name === name)) this.#pools.delete(name);
      for (const config of configs) {
        const pool = getOrInsert(this.#pools, config.name, (): Pool => ({ dueMs: 0 }));
        if (pool.process === undefined) this.#check(config, pool);
      }
    }, CHECK_MS);
  }

  #check(config: PoolConfig, pool: Pool): void {
    const { site, hosts, clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    const suitable: Candidate[] = [];
    const found = survey(site, selectionOf(config.hosts), NO_NEEDS, clock.nowMs(), (host) => {
      if (ipVersion(host.facts.ip) !== 0) suitable.push(copyOf(host));
    });
    const { addresses: before } = pool;
    const isIntact = before?.every((address) => suitable.some(({ facts }) => facts.ip === address));
    const isRecovered = before?.length === 0 && suitable.length > 0;
    if (nowMs < pool.dueMs && isIntact !== false && !isRecovered) return;
    if (suitable.length === 0 && before === undefined && nowMs < this.#settledMs) return;
    pool.dueMs = nowMs + ROUND_MS;
    const taken = takenNameFault(config, hosts());
    if (taken !== undefined) {
      this.#report(config, pool, taken);
      return;
    }
    pool.addresses = addressesOf(suitable, config.best, before ?? []);
    if (suitable.length === 0 && before?.length !== 0) {
      const excluded = new Map(found.excluded);
      if (found.suitable > 0) excluded.set("address-unknown", found.suitable);
      logger.warn(`pool ${config.name}: no host is suitable, removing the name. ${summaryOf(0, excluded)}`);
    }
    void this.#update(config, pool, pool.addresses);
  }

  async #update(config: PoolConfig, pool: Pool, addresses: readonly string[]): Promise<void> {
    const { runProcess, path, logger } = this.#options;
    const input = scriptOf(config, addresses);
    if (input === pool.confirmed) return this.#report(config, pool, "");
    // -v: over TCP, so that a server that is not running is noticed at once.
    const argv = ["nsupdate", "-v", "-k", config.key.file];
    pool.process = runProcess({ argv, env: { PATH: path }, input, timeoutMs: UPDATE_LIMIT_MS });
    const result = await pool.process.result;
    pool.process = undefined;
    if (result.stopped) return;
    const fault = faultOf(result, config);
    // A server that was frozen may apply an old update after this one, so the first success is repeated.
    pool.confirmed = fault || pool.fault ? undefined : input;
    if (fault === "") logger.debug({ pool: config.name, addresses }, "pool updated");
    this.#report(config, pool, fault);
  }

  #report({ name }: PoolConfig, pool: Pool, fault: string): void {
    const { logger } = this.#options;
    if (fault !== "" && fault !== pool.fault) logger.warn(`pool ${name}: ${fault}`);
    if (fault === "" && pool.fault) logger.info(`pool ${name}: updates work again`);
    pool.fault = fault;
  }
}

/** @param current they stay unless other hosts are clearly better */
function addressesOf(suitable: readonly Candidate[], count: number, current: readonly string[]): string[] {
  const free = suitable.filter((host) => freeCores(host) > 0);
  const tieBreak = ({ facts }: Candidate) => (current.includes(facts.ip) ? 0 : (1 + Math.random()) / 2);
  const ranking = new Ranking({ needs: { ...NO_NEEDS, cores: 1 }, by: "cores", count, tieBreak });
  for (const host of free.length > 0 ? free : suitable) ranking.offer(host);
  return [...new Set(ranking.best().map(({ facts }) => facts.ip))].sort();
}

/** One transaction, so that the name is never empty in between. */
function scriptOf({ name, server, ttl }: PoolConfig, addresses: readonly string[]): string {
  const record = (address: string) =>
    `${Math.round(ttl / 1_000)} ${ipVersion(address) === 4 ? "A" : "AAAA"} ${address}`;
  return [
    `server ${server.host} ${server.port}`,
    ...["A", "AAAA"].map((type) => `update delete ${name}. ${type}`),
    ...addresses.map((address) => `update add ${name}. ${record(address)}`),
    "send\n",
  ].join("\n");
}

/** @returns "" if the server has accepted the update */
function faultOf({ error, timedOut, exitCode, stdout, stderr }: ProcessResult, { server, key }: PoolConfig): string {
  if (error.includes("ENOENT")) return "nsupdate is not installed; it is in the package bind9-dnsutils or bind-utils";
  // nsupdate also exits with 0 when it is terminated.
  if (exitCode === 0 && !timedOut) return "";
  // Its complaint about a file in the wrong format quotes the secret.
  if (stderr.includes(key.file) || stderr.includes("could not read key"))
    return `cannot read a key from ${key.file}, expected the output of tsig-keygen`;
  const said = printable((error || stderr || stdout).trim().split("\n").at(-1) ?? "", 200);
  const why = timedOut ? `timed out after ${formatDuration(UPDATE_LIMIT_MS)}` : said || "nsupdate failed";
  return `cannot update the name at ${formatAddress(server)}: ${why}`;
}
