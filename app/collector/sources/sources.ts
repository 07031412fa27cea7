/** The part of the collector that polls and listens to its sources. */
import type { Component } from "../../../core/base/component.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { SourceConfig } from "../../../sensors/config.js";
import { createSource } from "../../../sensors/list.js";
import type { CollectorContext } from "../context.js";
import type { Jobs } from "../jobs.js";
import type { Samples } from "../samples.js";
import { claimsOf } from "./source-claims.js";
import { SourceSet } from "./source-set.js";

/** The running sources, and what other parts need to know about them. */
export interface Sources {
  /** When it starts, removes the clusters that no source lists any more. */
  readonly claims: Component;
  readonly running: SourceSet;
  /** Lists the sources that are schedulers. */
  readonly listSchedulers: () => Extract<SourceConfig, { type: "scheduler" }>[];
  /** Returns the health of each source, with the number of hosts that it reports. */
  readonly health: () => SourceHealth[];
  /** Switches to the sources of a new configuration, and returns one line for each change. */
  readonly replace: (configs: readonly SourceConfig[]) => Promise<string[]>;
}

/** Creates the sources, which send frames to `samples` and scheduler reports to `jobs`. */
export function createSources(context: CollectorContext, samples: Samples, jobs: Jobs): Sources {
  const { config, clock, logger } = context;
  const { collector } = samples;
  const { scheduler, history } = jobs;
  const hostNames = config["host-names"];
  const running = new SourceSet({
    configs: config.sources,
    create: (source, onStateChange) =>
      createSource(source, { sink: collector, scheduler, hostNames, clock, logger, onStateChange }),
    clock,
    logger,
  });
  const countHosts = (source: string) => {
    const summaries = collector.clustersOf(source).map((cluster) => collector.summary(cluster));
    return summaries.reduce((sum, summary) => sum + (summary?.hostsUp ?? 0) + (summary?.hostsDown ?? 0), 0);
  };
  return {
    claims: { start: async () => collector.setSources(claimsOf(config.sources)), stop: async () => {} },
    running,
    listSchedulers: () => running.configs.filter((source) => source.type === "scheduler"),
    health: () => running.health().map((health) => ({ ...health, hosts: countHosts(health.name) })),
    async replace(configs) {
      const changes = await running.replace(configs);
      const names = configs.map(({ name }) => name);
      collector.setSources(claimsOf(configs));
      scheduler.setSources(names);
      history.setSources(names);
      return changes;
    },
  };
}
