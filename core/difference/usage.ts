/** Adds up the metrics of compute hosts to what each of them used, for comparing jobs. */
import { getOrInsert } from "../base/maps.js";
import { type HostUsage, RESOURCES, type Resource } from "../model/history/difference.js";
import { meanOf, type Values } from "./departure.js";
import type { Table } from "./findings.js";
import { type Metric, termOf, USAGE_UNITS } from "./metrics.js";
import type { Plan } from "./plan.js";

interface Sum {
  readonly values: Values;
  /** Sent counts 1, received -1. */
  balance: number;
}

export class Usage {
  readonly #plan: Plan;
  readonly #sums = new Map<Resource, Map<string, Sum>>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  add(metric: Metric, table: Table): void {
    const term = termOf(metric);
    if (term === undefined) return;
    const [resource, sign] = term;
    const sums = getOrInsert(this.#sums, resource, () => new Map());
    for (const [host, values] of table) {
      const sum: Sum = getOrInsert(sums, host, () => ({ values: new Float64Array(values.length), balance: 0 }));
      sum.balance += sign;
      for (let i = 0; i < values.length; i++) sum.values[i] = (sum.values[i] as number) + sign * (values[i] as number);
    }
  }

  /** @param capacitiesOf by host, see CAPACITIES; undefined for resources without one */
  async finish(
    capacitiesOf: (resource: Resource) => Promise<ReadonlyMap<string, number> | undefined>,
  ): Promise<HostUsage[]> {
    const { first } = this.#plan;
    const usage: HostUsage[] = [];
    for (const resource of RESOURCES) {
      const sums = this.#sums.get(resource);
      if (sums === undefined) continue;
      const capacities = await capacitiesOf(resource);
      const hosts = [...sums].flatMap(([host, { values, balance }]) => {
        const capacity = capacities === undefined ? 0 : capacities.get(host);
        // With only one direction, traffic between a job's hosts cannot be told from the rest.
        if (capacity === undefined || (isExchange(resource) && balance !== 0)) return [];
        const used = (sum: number) => {
          const value = resource === "cpu" ? Math.round(sum * capacity) / 100 : Math.round(sum + capacity);
          return Number.isFinite(value) ? value : null;
        };
        const during: (number | null)[] = [];
        for (let step = first; step < values.length; step++) during.push(used(values[step] as number));
        return [{ host, before: used(meanOf(values, 0, first)), during }];
      });
      if (hosts.length > 0) usage.push({ resource, units: USAGE_UNITS[resource], hosts });
    }
    return usage;
  }
}

export const isExchange = (resource: Resource) => resource === "network" || resource === "rdma";
