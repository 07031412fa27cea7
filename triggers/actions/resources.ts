/**
 * Limits how many hosts commands may use at the same time. A common cause (cooling, a broken sensor, a wrong limit) must not
 * drain all hosts.
 */
import { getOrInsert } from "../../core/base/maps.js";
import { printable, printableName } from "../../core/base/printable.js";
import { hostKey } from "../../core/model/alerts/alert-place.js";
import { foldHosts } from "../../core/model/hosts/host-list.js";
import type { CommandJob, CommandRun, CommandStates } from "../state/command-states.js";
import type { CommandConfig, CommandsConfig } from "./config.js";

/** Number of hosts for a command without `needs`. */
const OWN_CAPACITY = 5;

const HOSTS_SHOWN_MAX = 200;

export interface UsedUp {
  readonly resource: string;
  /** Such as "limit of 2 % of the hosts reached". */
  readonly reason: string;
}

export interface ResourcesOptions extends CommandsConfig {
  /** Number of known hosts, in one cluster or in all. */
  readonly hostCount: (cluster?: string) => number;
}

type NeededFor = Pick<CommandJob, "command" | "hand">;

interface Usage {
  /** Host names by hostKey. */
  readonly hosts: ReadonlyMap<string, string>;
  readonly capacity: number;
}

export class Resources {
  readonly #options: ResourcesOptions;
  /** By resource, cached for one moment: thousands of hosts may need it at once. */
  readonly #usages = new Map<string, Usage>();
  #usagesOf = "";

  constructor(options: ResourcesOptions) {
    this.#options = options;
  }

  /**
   * Names of the resources that the command needs. Without `needs`, only triggers are limited: a person has seen the list of
   * hosts.
   */
  neededBy({ command, hand }: NeededFor): readonly string[] {
    return this.#options.commands[command]?.needs ?? (hand === undefined ? [command] : []);
  }

  /**
   * @param planned how many more hosts are about to be used, by resource
   * @returns the first needed resource that has no room for the host, or undefined
   */
  usedUp(
    job: NeededFor & Pick<CommandJob, "labels">,
    states: CommandStates,
    nowMs: number,
    planned?: ReadonlyMap<string, number>,
  ): UsedUp | undefined {
    for (const resource of this.neededBy(job)) {
      const { hosts, capacity } = this.#usageOf(resource, states, nowMs);
      // A host that is already in use needs no more room.
      if (hosts.has(hostKey(job.labels)) || hosts.size + (planned?.get(resource) ?? 0) < capacity) continue;
      return { resource, reason: `limit of ${this.#capacityText(resource)} reached` };
    }
    return undefined;
  }

  hasRoom(resource: string, states: CommandStates, nowMs: number): boolean {
    return this.roomOf(resource, states, nowMs).free > 0;
  }

  /** In hosts. */
  roomOf(resource: string, states: CommandStates, nowMs: number): { readonly free: number; readonly total: number } {
    const { hosts, capacity } = this.#usageOf(resource, states, nowMs);
    return { free: Math.max(0, capacity - hosts.size), total: capacity };
  }

  /** One sentence for each resource that has no room for another host. */
  messages(states: CommandStates, nowMs: number): string[] {
    const names = new Set([...states.runs.values()].flatMap(({ job }) => this.neededBy(job)));
    return [...names].flatMap((resource) => {
      if (this.hasRoom(resource, states, nowMs)) return [];
      const { hosts } = this.#usageOf(resource, states, nowMs);
      const folded = foldHosts([...hosts.values()].map(printableName));
      return [
        `resource ${resource}: ${this.#capacityText(resource)} at a time, all in use: ${printable(folded, HOSTS_SHOWN_MAX)}`,
      ];
    });
  }

  #usageOf(resource: string, states: CommandStates, nowMs: number): Usage {
    const moment = `${nowMs} ${states.version}`;
    if (this.#usagesOf !== moment) this.#usages.clear();
    this.#usagesOf = moment;
    return getOrInsert(this.#usages, resource, () => {
      const using = [...states.runs.values()].filter(
        (run) =>
          this.neededBy(run.job).includes(resource) && isInUse(run, this.#options.commands[run.job.command], nowMs),
      );
      const hosts = new Map(using.map(({ job }) => [hostKey(job.labels), job.labels["host"] ?? ""]));
      return { hosts, capacity: this.#capacityOf(resource) };
    });
  }

  /** "5 hosts", "2 % of the hosts" */
  #capacityText(resource: string): string {
    const capacity = this.#options.resources[resource] ?? OWN_CAPACITY;
    return typeof capacity === "string" ? `${capacity.replace("%", " %")} of the hosts` : `${capacity} hosts`;
  }

  #capacityOf(resource: string): number {
    const capacity = this.#options.resources[resource] ?? OWN_CAPACITY;
    if (typeof capacity === "number") return capacity;
    const count = this.#options.hostCount(clusterOf(resource));
    return Math.max(1, Math.floor((count * Number.parseFloat(capacity)) / 100));
  }
}

/** @returns the cluster whose hosts the resource is for; undefined if it is for all clusters */
export function clusterOf(resource: string): string | undefined {
  const at = resource.indexOf("@");
  return at < 0 ? undefined : resource.slice(at + 1);
}

/** @param command undefined if it is no longer in the configuration */
export function isInUse(run: CommandRun, command: CommandConfig | undefined, nowMs: number): boolean {
  if (command === undefined) return false;
  const { phase, endedMs } = run;
  if (phase !== "worked" && phase !== "failed") return true;
  return (phase === "worked" && command.undo !== undefined) || nowMs - endedMs < command["in-use-for"];
}

/** Identifies a command on a host, together with its undo. */
export function taskKey(job: Pick<CommandJob, "command" | "labels">): string {
  return `${job.command} ${hostKey(job.labels)}`;
}
