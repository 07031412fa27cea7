/** The part of the collector that finds free hosts, for `grate pick` and for DNS pools. */
import { Pools } from "../../collector/pick/pools.js";
import { createSchedulerExclusions } from "../../collector/pick/scheduler-exclusions.js";
import type { PickSite } from "../../collector/pick/survey.js";
import { createProcessRunner } from "../../core/process/process-runner.js";
import { getNsupdatePath } from "../config/pool-warnings.js";
import type { CollectorContext } from "./context.js";
import type { Jobs } from "./jobs.js";
import type { Samples } from "./samples.js";
import type { Sources } from "./sources/sources.js";
import type { TriggerHost } from "./trigger-host.js";

/** The components that determine whether a host is free and usable. */
export interface PickerDependencies {
  readonly samples: Samples;
  readonly jobs: Jobs;
  readonly sources: Sources;
  readonly alerting: TriggerHost;
}

/** The candidate hosts and the component that keeps DNS pools up to date. */
export interface Picker {
  readonly site: PickSite;
  readonly pools: Pools;
}

/** Creates the components that find free hosts. */
export function createPicker(context: CollectorContext, dependencies: PickerDependencies): Picker {
  const { live, clock, logger } = context;
  const { samples, jobs, sources, alerting } = dependencies;
  const { collector } = samples;
  const site: PickSite = {
    views: () => collector.views(),
    getReachability: (view) => collector.getReachability(view),
    namedHosts: samples.namedHosts.get,
    addresses: samples.addresses,
    infra: () => live.config.infra ?? [],
    exclusions: (cluster) => [
      ...createSchedulerExclusions(jobs.scheduler, sources.listSchedulers(), cluster),
      alerting.current.createOutOfServiceCheck(cluster),
    ],
    alerts: () => alerting.current.engine.alerts(),
  };
  const pools = new Pools({
    pools: () => live.config.pools,
    // An invented host with the pool's name must not stop the updates.
    hosts: () => {
      const named = samples.namedHosts.get();
      return [...samples.listHosts()].flatMap(([cluster, hosts]) =>
        hosts.filter((host) => !named.isUnexpected(cluster, host)),
      );
    },
    site,
    runProcess: createProcessRunner(clock),
    path: getNsupdatePath(),
    clock,
    logger,
  });
  return { site, pools };
}
