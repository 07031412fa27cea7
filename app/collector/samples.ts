/** The part of the collector that receives samples, keeps them and reads them back. */
import { randomBytes } from "node:crypto";
import { Collector } from "../../collector/collector.js";
import { Queries } from "../../collector/history/queries.js";
import { GangliaAnswers } from "../../collector/serve/ganglia/responses.js";
import { systemClock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { hostAsker } from "../../core/net/probe-host.js";
import { HostLabels } from "../../core/promql/host-labels.js";
import { spillEveryMs } from "../../storage/config.js";
import { DocumentRecorder } from "../../storage/xml/document-recorder.js";
import { isReservedForRule } from "../../triggers/rules/recorder.js";
import type { CollectorContext } from "./context.js";
import { currentHosts } from "./health/own-samples.js";

/** The components that hold samples. */
export interface Samples {
  /** Closes the stores when it stops. */
  readonly stores: Component;
  readonly collector: Collector;
  /** Records what the dump port serves; absent unless `storage.xml` is set. */
  readonly recorder: DocumentRecorder | undefined;
  readonly labels: HostLabels;
  /** Runs PromQL in this process. */
  readonly queries: Queries;
  /** Lists the names of the hosts of each cluster. */
  readonly listHosts: () => Map<string, string[]>;
}

/** Creates the components that hold samples. They depend on no other part. */
export function createSamples(context: CollectorContext): Samples {
  const { config, live, storage, stateFile, clock, logger } = context;
  const labels = new HostLabels(config.labels);
  const collector = new Collector({
    config: { ...config, "spill-every": spillEveryMs(config["spill-every"], config.storage) },
    labels,
    isReservedForRule: (metric) => isReservedForRule(metric, live.config.groups),
    instance: randomBytes(8).toString("hex"),
    clock,
    logger,
    files: context.openLogFiles("frames"),
    archive: storage.archive,
    claims: stateFile.part("cluster-sources"),
    forgotten: stateFile.part("forgotten-hosts"),
    hostAsker: config["ask-silent-hosts"] ? () => hostAsker(clock) : undefined,
    // A gmetad that takes over the files continues from the newest value.
    spillAtStop: config.storage.rrd?.mode === "write",
  });
  return {
    stores: { start: async () => {}, stop: () => storage.close() },
    collector,
    recorder: createRecorder(context, collector),
    labels,
    // In the demo, a day passes within seconds, but time limits of queries need the real clock.
    queries: new Queries(collector.series, systemClock),
    listHosts: () => new Map(collector.views().map((view) => [view.index.name, currentHosts(view)])),
  };
}

function createRecorder(context: CollectorContext, collector: Collector): DocumentRecorder | undefined {
  const { config, stateDir, clock, logger } = context;
  if (config.storage.xml === undefined) return undefined;
  const { grid, authority = "" } = config.serve;
  const ganglia = new GangliaAnswers(collector, { name: grid, authority }, clock);
  const document = () => ganglia.answer({ path: [], summary: false }).build();
  return new DocumentRecorder({ config: config.storage.xml, stateDir, document, clock, logger });
}
