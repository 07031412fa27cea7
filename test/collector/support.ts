/** Helpers for collector tests: concise frame builders, and a collector with a disk that can fail. */
import { Collector } from "../../collector/collector.js";
import { collectorSchema } from "../../collector/config.js";
import { Queries } from "../../collector/history/queries.js";
import type { HostProber } from "../../collector/ingest/silent-hosts.js";
import type { Clock } from "../../core/base/clock.js";
import { silentLogger } from "../../core/base/log.js";
import type { Archive } from "../../core/model/history/archive.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import type { MetricMeta, MetricType } from "../../core/model/hosts/metric.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";

/** A cell in a frame. A string value makes the metric a text metric. */
export type Cell = readonly [host: string, metric: string, value: number | string, timeMs: number];

export interface FrameSpec {
  readonly timeMs: number;
  readonly cells?: readonly Cell[];
  readonly seen?: readonly (readonly [host: string, timeMs: number])[];
  readonly source?: string;
}

/** Builds a frame, looking up the names as a source does. */
export function makeFrame(index: ClusterIndex, spec: FrameSpec): Frame {
  const frame = new Frame(index, spec.source ?? "test");
  frame.timeMs = spec.timeMs;
  for (const [host, timeMs] of spec.seen ?? []) frame.markSeen(index.row(host), timeMs);
  for (const [host, metric, value, timeMs] of spec.cells ?? []) {
    const row = index.row(host);
    if (typeof value === "string") frame.pushText(row, index.column(metric, "text"), value, timeMs);
    else frame.pushNumber(row, index.column(metric, "number"), value, timeMs, 2);
  }
  return frame;
}

/** Creates the metadata of a float metric with a TMAX of 60 s and no DMAX, unless overridden. */
export function meta(name: string, overrides: Partial<MetricMeta> = {}): MetricMeta {
  return { name, type: "float" as MetricType, units: "", slope: "both", tmaxS: 60, dmaxS: 0, extra: [], ...overrides };
}

export interface TestCollectorOptions {
  readonly clock: Clock;
  readonly files?: MemoryLogFiles;
  readonly archive?: Archive;
  readonly config?: Record<string, unknown>;
  readonly spillAtStop?: boolean;
  readonly tuning?: { readonly samplesPerPart?: number; readonly segmentBytesMax?: number };
  readonly probeHost?: HostProber;
}

/** Creates a collector with a silent logger and, by default, an in-memory log. It is not started. */
export function makeCollector({
  clock,
  files = new MemoryLogFiles(),
  archive,
  config = {},
  spillAtStop = false,
  tuning = {},
  probeHost,
}: TestCollectorOptions): Collector {
  return new Collector({
    config: collectorSchema.parse(config),
    instance: "i1",
    clock,
    logger: silentLogger,
    files,
    archive,
    spillAtStop,
    tuning,
    createProber: probeHost && (() => probeHost),
  });
}

/** Creates an in-process PromQL engine over all of a collector's data. */
export function createQueries(collector: Collector, clock: Clock): Queries {
  return new Queries(collector.series, clock);
}

/** Returns the index of a cluster. The collector must not have rejected the cluster. */
export function getIndex(collector: Collector, cluster = "c"): ClusterIndex {
  const index = collector.index(cluster);
  if (index === undefined) throw new Error(`the collector rejects cluster ${cluster}`);
  return index;
}
