import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import type { NamedHosts } from "../../core/config/named-hosts.js";
import { hostKey } from "../../core/model/alerts/alert-location.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import type { CommandJob, CommandRun, CommandStates } from "../state/command-states.js";
import type { CommandConfig, CommandsConfig } from "./config.js";

/** Capacity, in hosts, for a command without `needs`. */
const DEFAULT_CAPACITY = 5;

const HOSTS_SHOWN_MAX = 200;

export interface ExhaustedResource {
  readonly resource: string;
  /** Human-readable explanation, such as "limit of 2 % of the hosts reached". */
  readonly reason: string;
}

export interface ResourcesOptions extends CommandsConfig {
  /** Returns the named hosts. Commands run only on those, and percentages refer to their number. */
  readonly namedHosts: () => NamedHosts;
}

type ResourceUser = Pick<CommandJob, "command" | "hand">;

interface Usage {
  /** Host names by hostKey. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly capacity: number;
}

/**
 * Limits how many hosts commands may affect at the same time. This prevents a single root cause (a cooling failure, a
 * broken sensor, a wrong threshold) from draining all hosts.
 */
export class Resources {
  readonly #options: ResourcesOptions;
  /** Usage by resource, cached for a single timestamp, because thousands of jobs may be checked in one evaluation. */
  readonly #usages = new Map<string, Usage>();
  #usagesKey = "";

  constructor(options: ResourcesOptions) {
    this.#options = options;
  }

  /**
   * Returns the names of the resources that the command needs. Without `needs`, only triggered runs are limited,
   * because the user reviews the host list before a manual run.
   */
  listRequired({ command, hand }: ResourceUser): readonly string[] {
    return this.#options.commands[command]?.needs ?? (hand === undefined ? [command] : []);
  }

  /**
   * Returns the first required resource that has no capacity left for the host, or undefined.
   * @param planned the number of additional hosts about to be used, keyed by resource
   */
  findExhausted(
    job: ResourceUser & Pick<CommandJob, "labels">,
    states: CommandStates,
    nowMs: number,
    planned?: ReadonlyMap<string, number>,
  ): ExhaustedResource | undefined {
    for (const resource of this.listRequired(job)) {
      const { hosts, capacity } = this.#getUsage(resource, states, nowMs);
      // A host that is already in use needs no extra capacity.
      if (hosts.has(hostKey(job.labels)) || hosts.size + (planned?.get(resource) ?? 0) < capacity) continue;
      return { resource, reason: `limit of ${this.#formatCapacity(resource)} reached` };
    }
    return undefined;
  }

  hasCapacity(resource: string, states: CommandStates, nowMs: number): boolean {
    return this.getAvailability(resource, states, nowMs).free > 0;
  }

  /** Returns the free and total capacity of a resource, in hosts. */
  getAvailability(
    resource: string,
    states: CommandStates,
    nowMs: number,
  ): { readonly free: number; readonly total: number } {
    const { hosts, capacity } = this.#getUsage(resource, states, nowMs);
    return { free: Math.max(0, capacity - hosts.size), total: capacity };
  }

  /** Describes each exhausted resource in one sentence. */
  messages(states: CommandStates, nowMs: number): string[] {
    const names = new Set([...states.runs.values()].flatMap(({ job }) => this.listRequired(job)));
    return [...names].flatMap((resource) => {
      if (this.hasCapacity(resource, states, nowMs)) return [];
      const { hosts } = this.#getUsage(resource, states, nowMs);
      const folded = foldHosts([...hosts.values()].map(printableName));
      return [
        `resource ${resource}: limit of ${this.#formatCapacity(resource)} reached, in use: ${printable(folded, HOSTS_SHOWN_MAX)}`,
      ];
    });
  }

  #getUsage(resource: string, states: CommandStates, nowMs: number): Usage {
    const cacheKey = `${nowMs} ${states.version}`;
    if (this.#usagesKey !== cacheKey) this.#usages.clear();
    this.#usagesKey = cacheKey;
    return getOrInsert(this.#usages, resource, () => {
      const activeRuns = [...states.runs.values()].filter(
        (run) =>
          this.listRequired(run.job).includes(resource) && isInUse(run, this.#options.commands[run.job.command], nowMs),
      );
      const hosts = new Map(activeRuns.map(({ job }) => [hostKey(job.labels), job.labels["host"] ?? ""]));
      return { hosts, capacity: this.#getCapacity(resource) };
    });
  }

  /** Formats the capacity of a resource, such as "5 hosts" or "2 % of the hosts". */
  #formatCapacity(resource: string): string {
    const capacity = this.#options.resources[resource] ?? DEFAULT_CAPACITY;
    return typeof capacity === "string" ? `${capacity.replace("%", " %")} of the hosts` : `${capacity} hosts`;
  }

  #getCapacity(resource: string): number {
    const capacity = this.#options.resources[resource] ?? DEFAULT_CAPACITY;
    if (typeof capacity === "number") return capacity;
    const count = this.#options.namedHosts().count(getResourceCluster(resource));
    return Math.max(1, Math.floor((count * Number.parseFloat(capacity)) / 100));
  }
}

/** Returns the cluster that a resource is restricted to, or undefined if it applies to all clusters. */
export function getResourceCluster(resource: string): string | undefined {
  const at = resource.indexOf("@");
  return at < 0 ? undefined : resource.slice(at + 1);
}

/**
 * Whether the run still counts against its resources.
 * @param command undefined if it is no longer in the configuration
 */
export function isInUse(run: CommandRun, command: CommandConfig | undefined, nowMs: number): boolean {
  if (command === undefined) return false;
  const { phase, endedMs } = run;
  if (phase !== "worked" && phase !== "failed") return true;
  return (phase === "worked" && command.undo !== undefined) || nowMs - endedMs < command["in-use-for"];
}

/** Returns the key that identifies a command on a host. A command and its undo share the same key. */
export function taskKey(job: Pick<CommandJob, "command" | "labels">): string {
  return `${job.command} ${hostKey(job.labels)}`;
}
