/** The registry of probes and source types. To add one, create its own directory or file and add a line here. */
import type { SourceConfig } from "./config.js";
import { EmulatedSource } from "./emulated/emulated-source.js";
import { GangliaMulticastListener } from "./ganglia/listener/multicast-listener.js";
import { GangliaXmlPoller } from "./ganglia/xml-poller.js";
import { OpenMetricsSource } from "./openmetrics/openmetrics-source.js";
import { createCoresProbe, createCpuProbe } from "./probes/cpu/index.js";
import { createDiskProbe } from "./probes/disk/index.js";
import { createIoProbe } from "./probes/io/index.js";
import { createLoadProbe } from "./probes/load/index.js";
import { createMemoryProbe } from "./probes/memory/index.js";
import { createMountsProbe } from "./probes/mounts/index.js";
import { createNetworkProbe } from "./probes/network/index.js";
import { createPartitionsProbe } from "./probes/partitions/index.js";
import type { ProbeFactory } from "./probes/probe.js";
import { createProcessesProbe } from "./probes/processes/index.js";
import { createSystemProbe } from "./probes/system/index.js";
import { createTemperatureProbe } from "./probes/temperature/index.js";
import { RecordedSource } from "./replay/recorded-source.js";
import { getLocalMachine, SensorSource } from "./runner.js";
import { SchedulerSource } from "./scheduler/scheduler-source.js";
import type { Source, SourceDeps } from "./source.js";

/** The probes of a source of type `sensor`, in frame order. The node sensor has more; see probes/node-only-specs.ts. */
export const PROBES: readonly ProbeFactory[] = [
  createLoadProbe,
  createCpuProbe,
  createMemoryProbe,
  createDiskProbe,
  createPartitionsProbe,
  createMountsProbe,
  createIoProbe,
  createNetworkProbe,
  createProcessesProbe,
  createTemperatureProbe,
  createSystemProbe,
];

type SourceTypes = {
  readonly [Type in SourceConfig["type"]]: (config: Extract<SourceConfig, { type: Type }>, deps: SourceDeps) => Source;
};

export const SOURCE_TYPES: SourceTypes = {
  "ganglia-xml": (config, deps) => new GangliaXmlPoller(config, deps),
  "ganglia-udp": (config, deps) => new GangliaMulticastListener(config, deps),
  "ganglia-files": (config, deps) => new RecordedSource(config, deps),
  sensor: (config, deps) => {
    const roots = { procfs: config.procfs, sysfs: config.sysfs };
    const withCores = (create: ProbeFactory) => (create === createCpuProbe ? createCoresProbe : create);
    const factories = config["each-core"] ? PROBES.map(withCores) : PROBES;
    const probes = factories.map((create) => create(roots, deps.clock));
    return new SensorSource(config, deps, probes, getLocalMachine());
  },
  openmetrics: (config, deps) => new OpenMetricsSource(config, deps),
  scheduler: (config, deps) => new SchedulerSource(config, deps),
  emulated: (config, deps) => new EmulatedSource(config, deps),
};

/** Creates a source of the configured type, without starting it. */
export function createSource(config: SourceConfig, deps: SourceDeps): Source {
  // The function matches the configuration's type, but the compiler cannot infer that.
  const create = SOURCE_TYPES[config.type] as (config: SourceConfig, deps: SourceDeps) => Source;
  return create(config, deps);
}
