import { getOrInsert } from "../base/maps.js";
import { type HostUsage, RESOURCES, type Resource } from "../model/history/difference.js";
import { computeMean, type Values } from "./departure.js";
import type { Table } from "./findings.js";
import { findUsageTerm, type Metric, USAGE_UNITS } from "./metrics.js";
import type { Plan } from "./plan.js";

interface Sum {
  readonly values: Values;
  /** Sum of the signs of the terms: 1 for sent traffic, -1 for received traffic. */
  balance: number;
}

/** Sums the metrics of compute hosts into the resource usage of each host, for comparing jobs. */
export class Usage {
  readonly #plan: Plan;
  readonly #sums = new Map<Resource, Map<string, Sum>>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  add(metric: Metric, table: Table): void {
    const term = findUsageTerm(metric);
    if (term === undefined) return;
    const [resource, sign] = term;
    const sums = getOrInsert(this.#sums, resource, () => new Map());
    for (const [host, values] of table) {
      const sum: Sum = getOrInsert(sums, host, () => ({ values: new Float64Array(values.length), balance: 0 }));
      sum.balance += sign;
      for (let i = 0; i < values.length; i++) sum.values[i] = (sum.values[i] as number) + sign * (values[i] as number);
    }
  }

  /**
   * Returns the usage of each resource by host.
   * @param readCapacities returns the capacities by host (see CAPACITIES), or undefined for resources without one
   */
  async finish(
    readCapacities: (resource: Resource) => Promise<ReadonlyMap<string, number> | undefined>,
  ): Promise<HostUsage[]> {
    const { first } = this.#plan;
    const usage: HostUsage[] = [];
    for (const resource of RESOURCES) {
      const sums = this.#sums.get(resource);
      if (sums === undefined) continue;
      const capacities = await readCapacities(resource);
      const hosts = [...sums].flatMap(([host, { values, balance }]) => {
        const capacity = capacities === undefined ? 0 : capacities.get(host);
        // If only one direction is measured, traffic between a job's hosts cannot be distinguished from other traffic.
        if (capacity === undefined || (isExchange(resource) && balance !== 0)) return [];
        const toUsage = (sum: number) => {
          const value = resource === "cpu" ? Math.round(sum * capacity) / 100 : Math.round(sum + capacity);
          return Number.isFinite(value) ? value : null;
        };
        const during: (number | null)[] = [];
        for (let step = first; step < values.length; step++) during.push(toUsage(values[step] as number));
        return [{ host, before: toUsage(computeMean(values, 0, first)), during }];
      });
      if (hosts.length > 0) usage.push({ resource, units: USAGE_UNITS[resource], hosts });
    }
    return usage;
  }
}

/** Returns whether a resource is traffic that hosts exchange with each other. */
export const isExchange = (resource: Resource) => resource === "network" || resource === "rdma";
