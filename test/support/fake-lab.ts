/** Fake hosts for the `pick` and pool tests. */

import type { PickSite } from "../../collector/pick/survey.js";
import type { StatePort } from "../../collector/serve/ports.js";
import type { Clock } from "../../core/base/clock.js";
import type { NamedHost } from "../../core/config/named-hosts.js";
import { createMeta, FakeCluster } from "./fake-cluster.js";
import { nameHosts } from "./named-hosts.js";

/** Creates a site that has no servers, schedulers, absences or alerts unless they are overridden. */
export function createFakePickSite(
  current: Pick<StatePort, "views" | "getReachability">,
  overrides: Partial<PickSite> = {},
): PickSite {
  const lookUp = ({ cluster, host }: NamedHost) => {
    const lab = current.views().find(({ index }) => index.name === cluster);
    return lab instanceof FakeLab ? lab.dns.get(host) : undefined;
  };
  return {
    views: () => current.views(),
    getReachability: (view) => current.getReachability(view),
    namedHosts: nameHosts(() => current.views()),
    addresses: { peek: (host) => ({ address: lookUp(host), isPending: false }), resolve: async (host) => lookUp(host) },
    infra: () => [],
    exclusions: () => [],
    alerts: () => [],
    ...overrides,
  };
}

/** Metric values by name; undefined removes a metric. */
export type LabValues = Readonly<Record<string, number | undefined>>;

export const GB_IN_KB = 2 ** 20;

/** A cluster whose hosts stay up and keep valid values no matter how much time passes. */
export class FakeLab extends FakeCluster {
  /** The hosts' addresses in the resolver. By default, the first host has the address 10.0.0.1. */
  readonly dns = new Map<string, string>();

  constructor(clock: Clock, hosts: Readonly<Record<string, LabValues>>, name = "lab") {
    super(name);
    this.frame(1, clock.nowMs());
    for (const [host, values] of Object.entries(hosts)) {
      this.revive(host);
      this.dns.set(host, `10.0.0.${this.index.row(host) + 1}`);
      this.report(host, { cpu_num: 8, load_one: 0, mem_available: 16 * GB_IN_KB, ...values });
    }
  }

  report(host: string, values: LabValues): void {
    for (const [metric, value] of Object.entries(values)) this.set(host, createMeta(metric, { tmaxS: 0 }), value);
  }

  /** Marks the host as up. The address in its reports is forged. */
  revive(host: string): void {
    this.host(host, { ip: "203.0.113.7", tmaxS: 1e9 });
  }

  kill(host: string): void {
    this.host(host, { ...this.index.host(this.index.findRow(host)), tmaxS: 20 }, 1);
  }
}
