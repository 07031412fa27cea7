/** Helpers for tests of the collector: frames in a few words, a collector on a broken disk. */
import { Collector } from "../../collector/collector.js";
import { collectorSchema } from "../../collector/config.js";
import { Queries } from "../../collector/history/queries.js";
import type { AskHost } from "../../collector/ingest/silent-hosts.js";
import type { Clock } from "../../core/base/clock.js";
import { silentLogger } from "../../core/base/log.js";
import type { Archive } from "../../core/model/history/archive.js";
import type { ClusterIndex } from "../../core/model/hosts/cluster-index.js";
import { Frame } from "../../core/model/hosts/frame.js";
import type { MetricMeta, MetricType } from "../../core/model/hosts/metric.js";
import { MemoryLogFiles } from "../support/memory-log-files.js";

/** A cell; its metric is a text if the value is one. */
export type Cell = readonly [host: string, metric: string, value: number | string, timeMs: number];

export interface FrameWords {
  readonly timeMs: number;
  readonly cells?: readonly Cell[];
  readonly seen?: readonly (readonly [host: string, timeMs: number])[];
  readonly source?: string;
}

/** Looks the names up, as a source does. */
export function makeFrame(index: ClusterIndex, words: FrameWords): Frame {
  const frame = new Frame(index, words.source ?? "test");
  frame.timeMs = words.timeMs;
  for (const [host, timeMs] of words.seen ?? []) frame.seen(index.row(host), timeMs);
  for (const [host, metric, value, timeMs] of words.cells ?? []) {
    const row = index.row(host);
    if (typeof value === "string") frame.pushText(row, index.column(metric, "text"), value, timeMs);
    else frame.pushNumber(row, index.column(metric, "number"), value, timeMs, 2);
  }
  return frame;
}

export function meta(name: string, more: Partial<MetricMeta> = {}): MetricMeta {
  return { name, type: "float" as MetricType, units: "", slope: "both", tmaxS: 60, dmaxS: 0, extra: [], ...more };
}

export interface CollectorWords {
  readonly clock: Clock;
  readonly files?: MemoryLogFiles;
  readonly archive?: Archive;
  readonly config?: Record<string, unknown>;
  readonly spillAtStop?: boolean;
  readonly tuning?: { readonly samplesPerPart?: number; readonly segmentBytesMax?: number };
  readonly askHost?: AskHost;
}

export function makeCollector({
  clock,
  files = new MemoryLogFiles(),
  archive,
  config = {},
  spillAtStop = false,
  tuning = {},
  askHost,
}: CollectorWords): Collector {
  return new Collector({
    config: collectorSchema.parse(config),
    instance: "i1",
    clock,
    logger: silentLogger,
    files,
    archive,
    spillAtStop,
    tuning,
    hostAsker: askHost && (() => askHost),
  });
}

/** PromQL over all data of a collector, in this process. */
export function queriesOf(collector: Collector, clock: Clock): Queries {
  return new Queries(collector.series, clock);
}

/** The index of a cluster, which must not be rejected. */
export function directoryOf(collector: Collector, cluster = "c"): ClusterIndex {
  const index = collector.index(cluster);
  if (index === undefined) throw new Error(`the collector rejects cluster ${cluster}`);
  return index;
}
