/** Builds documents as a collector would send them, from a table of hosts. */
import { createHostFacts } from "../../../core/model/hosts/host.js";
import type { ClusterReachability } from "../../../core/model/hosts/liveness.js";
import type { MetricMeta } from "../../../core/model/hosts/metric.js";
import type { ReportedSummary } from "../../../core/model/hosts/summary.js";
import type { ChangesDocument, ClusterDelta } from "../../../core/wire/query-port/changes.js";
import { Store } from "../../../viewer/client/store.js";

export const NOW_MS = 1_700_000_000_000;

export interface HostSpec {
  readonly name: string;
  /** Seconds since the host was last seen; 3 by default. */
  readonly silenceS?: number;
  /** Values by metric. A pair holds a value and its age in seconds. */
  readonly values?: Readonly<Record<string, number | readonly [value: number, ageS: number]>>;
}

/** Creates a store that holds the given clusters and summaries, as after a full response. */
export function buildStore(
  clusters: Readonly<Record<string, readonly HostSpec[]>>,
  units: Readonly<Record<string, string>> = {},
  summaries: readonly ReportedSummary[] = [],
  reachability: ClusterReachability = {},
): Store {
  const store = new Store();
  const document: ChangesDocument = {
    instance: "i",
    nowMs: NOW_MS,
    full: true,
    frame: 1,
    clusters: Object.entries(clusters).map(([name, hosts]) => ({ ...buildDelta(name, hosts, units), ...reachability })),
    summaries: summaries.map(({ summary, ...reported }) => ({ ...reported, ...summary, full: true })),
  };
  store.apply(document);
  return store;
}

function buildDelta(name: string, hosts: readonly HostSpec[], units: Readonly<Record<string, string>>): ClusterDelta {
  const metrics = [...new Set(hosts.flatMap((host) => Object.keys(host.values ?? {})))];
  const buildMeta = (metric: string): MetricMeta => ({
    name: metric,
    type: "double",
    units: units[metric] ?? "",
    slope: "both",
    tmaxS: 60,
    dmaxS: 0,
    extra: [],
  });
  return {
    name,
    full: true,
    frame: 1,
    frameTimeMs: NOW_MS,
    facts: { owner: "", latlong: "", url: "" },
    rowCount: hosts.length,
    columnCount: metrics.length,
    firing: 0,
    hosts: hosts.map((host, row) => ({ row, facts: createHostFacts(host.name) })),
    seenRows: Uint32Array.from(hosts.keys()),
    seenMs: Float64Array.from(hosts, (host) => NOW_MS - (host.silenceS ?? 3) * 1_000),
    metrics: metrics.map((metric, column) => ({
      column,
      name: metric,
      kind: "number",
      meta: buildMeta(metric),
      own: [],
    })),
    numbers: metrics.map((metric, column) => {
      const reported = [...hosts.entries()].filter(([, host]) => host.values?.[metric] !== undefined);
      const pairs = reported.map(([, host]) => [host.values?.[metric]].flat() as number[]);
      return {
        column,
        rows: Uint32Array.from(reported, ([row]) => row),
        values: Float64Array.from(pairs, ([value]) => value ?? Number.NaN),
        decimals: new Uint8Array(reported.length),
        timesMs: Float64Array.from(pairs, ([, ageS]) => NOW_MS - (ageS ?? 3) * 1_000),
      };
    }),
    texts: [],
  };
}
