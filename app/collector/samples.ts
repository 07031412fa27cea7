/** The part of the collector that receives samples, stores them and reads them back. */

import { randomBytes } from "node:crypto";
import { Collector } from "../../collector/collector.js";
import { Queries } from "../../collector/history/queries.js";
import { GangliaHandler } from "../../collector/serve/ganglia/ganglia-handler.js";
import { systemClock } from "../../core/base/clock.js";
import type { Component } from "../../core/base/component.js";
import { HostAddresses } from "../../core/net/host-addresses.js";
import { createHostProber } from "../../core/net/probe-host.js";
import { HostLabels } from "../../core/promql/host-labels.js";
import { getSpillIntervalMs } from "../../storage/config.js";
import { DocumentRecorder } from "../../storage/xml/document-recorder.js";
import { isReservedForRule } from "../../triggers/rules/recorder.js";
import type { CollectorContext } from "./context.js";
import { listCurrentHosts } from "./health/own-samples.js";
import { HostRegistry } from "./named-hosts.js";

/** The components that hold samples. */
export interface Samples {
  /** Closes the stores on shutdown. */
  readonly stores: Component;
  readonly collector: Collector;
  /** Records the documents served on the dump port; undefined unless `storage.xml` is set. */
  readonly recorder: DocumentRecorder | undefined;
  readonly labels: HostLabels;
  /** Evaluates PromQL queries in this process. */
  readonly queries: Queries;
  /** Lists the host names in each cluster. */
  readonly listHosts: () => Map<string, string[]>;
  readonly namedHosts: HostRegistry;
  readonly addresses: HostAddresses;
}

/** Creates the components that hold samples. They do not depend on any other part of the collector. */
export function createSamples(context: CollectorContext): Samples {
  const { config, live, storage, stateFile, clock, logger } = context;
  const labels = new HostLabels(config.labels);
  const addresses = new HostAddresses(clock);
  const collector: Collector = new Collector({
    config: { ...config, "spill-every": getSpillIntervalMs(config["spill-every"], config.storage) },
    labels,
    isReservedForRule: (metric) => isReservedForRule(metric, live.config.groups),
    instance: randomBytes(8).toString("hex"),
    clock,
    logger,
    files: context.openLogFiles("frames"),
    onReplayProgress: context.onReplayProgress,
    archive: storage.archive,
    claims: stateFile.part("cluster-sources"),
    forgotten: stateFile.part("forgotten-hosts"),
    createProber: config["ask-silent-hosts"] ? () => createHostProber(clock, namedHosts.get(), addresses) : undefined,
    // Spill on shutdown so that a gmetad that takes over the files can continue from the newest value.
    spillAtStop: config.storage.rrd?.mode === "write",
  });
  const namedHosts = new HostRegistry(context, collector);
  return {
    stores: { start: async () => {}, stop: () => storage.close() },
    collector,
    namedHosts,
    addresses,
    recorder: createRecorder(context, collector),
    labels,
    // The demo's clock runs through a day in seconds, so query timeouts must use the real clock.
    queries: new Queries(collector.series, systemClock),
    listHosts: () => new Map(collector.views().map((view) => [view.index.name, listCurrentHosts(view)])),
  };
}

function createRecorder(context: CollectorContext, collector: Collector): DocumentRecorder | undefined {
  const { config, stateDir, clock, logger } = context;
  if (config.storage.xml === undefined) return undefined;
  const { grid, authority = "" } = config.serve;
  const ganglia = new GangliaHandler(collector, { name: grid, authority }, clock);
  const document = () => ganglia.handle({ path: [], summary: false }).build();
  return new DocumentRecorder({ config: config.storage.xml, stateDir, document, clock, logger });
}
