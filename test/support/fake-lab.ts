/** Hosts for tests of `pick` and pools. */

import type { PickSite } from "../../collector/pick/survey.js";
import type { StatePort } from "../../collector/serve/ports.js";
import type { Clock } from "../../core/base/clock.js";
import { MadeCluster, metaOf } from "./fake-cluster.js";

/** Without servers, schedulers, absences or alerts, except those given. */
export function madePickSite(current: Pick<StatePort, "views" | "answerOf">, more: Partial<PickSite> = {}): PickSite {
  return {
    views: () => current.views(),
    answerOf: (view) => current.answerOf(view),
    infra: () => [],
    exclusions: () => [],
    alerts: () => [],
    ...more,
  };
}

/** Metrics by name; undefined removes one. */
export type LabValues = Readonly<Record<string, number | undefined>>;

export const GB_IN_KB = 2 ** 20;

/** Its hosts stay up and their values valid, however much time passes. */
export class MadeLab extends MadeCluster {
  constructor(clock: Clock, hosts: Readonly<Record<string, LabValues>>, name = "lab") {
    super(name);
    this.frame(1, clock.nowMs());
    for (const [host, values] of Object.entries(hosts)) {
      this.revive(host);
      this.report(host, { cpu_num: 8, load_one: 0, mem_available: 16 * GB_IN_KB, ...values });
    }
  }

  report(host: string, values: LabValues): void {
    for (const [metric, value] of Object.entries(values)) this.set(host, metaOf(metric, { tmaxS: 0 }), value);
  }

  /** The first host has the address 10.0.0.1. */
  revive(host: string, ip = `10.0.0.${this.index.row(host) + 1}`): void {
    this.host(host, { ip, tmaxS: 1e9 });
  }

  kill(host: string): void {
    this.host(host, { ...this.index.host(this.index.findRow(host)), tmaxS: 20 }, 1);
  }
}
