/** The part of the collector that polls and listens to its sources. */
import type { Component } from "../../../core/base/component.js";
import type { SourceHealth } from "../../../core/model/hosts/source.js";
import type { SourceConfig } from "../../../sensors/config.js";
import { createSource } from "../../../sensors/list.js";
import type { CollectorContext } from "../context.js";
import type { Jobs } from "../jobs.js";
import type { Samples } from "../samples.js";
import { toSourceClaims } from "./source-claims.js";
import { SourceSet } from "./source-set.js";

/** The running sources and the information that other components need about them. */
export interface Sources {
  /** On startup, removes clusters that are no longer listed by any source. */
  readonly claims: Component;
  readonly running: SourceSet;
  /** Lists the scheduler sources. */
  readonly listSchedulers: () => Extract<SourceConfig, { type: "scheduler" }>[];
  /** Returns the health and host count of each source. */
  readonly health: () => SourceHealth[];
  /** Applies new source configurations and returns one line describing each change. */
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
    const summaries = collector.listSourceClusters(source).map((cluster) => collector.summary(cluster));
    return summaries.reduce((sum, summary) => sum + (summary?.hostsUp ?? 0) + (summary?.hostsDown ?? 0), 0);
  };
  return {
    claims: { start: async () => collector.setSources(toSourceClaims(config.sources)), stop: async () => {} },
    running,
    listSchedulers: () => running.configs.filter((source) => source.type === "scheduler"),
    health: () => running.health().map((health) => ({ ...health, hosts: countHosts(health.name) })),
    async replace(configs) {
      const changes = await running.replace(configs);
      const names = configs.map(({ name }) => name);
      collector.setSources(toSourceClaims(configs));
      scheduler.setSources(names);
      history.setSources(names);
      return changes;
    },
  };
}
