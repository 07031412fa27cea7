/** The clusters in the latest overview, and the cluster currently shown. */
import { computed, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { compileHostPatterns } from "../../../core/config/host-pattern.js";
import { compareHosts } from "../../../core/model/hosts/host-list.js";
import { selectedCluster } from "../frame/address.js";
import { overview } from "./live.js";

export const clusters = computed(() => overview.value?.clusters ?? []);

/** The cluster that the page shows; undefined if there are several and none is selected. */
export const shownCluster = computed(() => {
  const all = clusters.value;
  const chosen = selectedCluster.value;
  return chosen === undefined && all.length === 1 ? all[0] : all.find(({ name }) => name === chosen);
});

/** Timestamp of the newest data in any cluster, in epoch ms; 0 if there is no data yet. */
export const newestMs = computed(() => {
  const frames = clusters.value.map(({ frameTimeMs }) => frameTimeMs);
  const summaries = overview.value?.summaries.map(({ timeMs }) => timeMs) ?? [];
  return Math.max(0, ...frames, ...summaries);
});

/** A key that changes only when hosts are added or removed. */
const layoutKey = computed(() => clusters.value.map(({ name, layout }) => `${name} ${layout}`).join("\n"));

/** The hosts of all clusters. */
export const allHosts = computed(() => {
  void layoutKey.value;
  return clusters.peek().flatMap(({ hosts }) => hosts);
});

/**
 * Maximum number of hosts to treat as servers. Any additional hosts that match `infra` are shown in the carpet chart as
 * usual.
 */
const SERVERS_MAX = 64;

/** Returns the cluster's head, login and file servers, sorted by name. The array is reused until they change. */
export function useServers(cluster: string): readonly string[] {
  const infra = useComputed(() => overview.value?.infra).value;
  return useMemo(() => {
    const hosts = clusters.peek().find(({ name }) => name === cluster)?.hosts ?? [];
    return hosts
      .filter(compileHostPatterns(infra ?? []))
      .sort(compareHosts)
      .slice(0, SERVERS_MAX);
  }, [cluster, infra?.join(), layoutKey.value]);
}

export interface Machine {
  readonly cluster: string;
  readonly host: string;
}

/** Matches the metrics that report the status of a sensor's probes. */
const SENSOR_METRIC_PATTERN = /^grate_probe_ok_/;

// These intermediate signals rarely change, so they keep ticks from re-rendering the whole page.
const metrics = computed(() => overview.value?.metrics);
const hasSensor = computed(() => metrics.value?.some(({ name }) => SENSOR_METRIC_PATTERN.test(name)) ?? false);
const hasSummaries = computed(() => (overview.value?.summaries.length ?? 0) > 0);
const onlyCluster = computed(() => (clusters.value.length === 1 ? clusters.value[0]?.name : undefined));
const onlyHost = computed(() => (clusters.value[0]?.hosts.length === 1 ? clusters.value[0].hosts[0] : undefined));

export const machine = computed((): Machine | undefined => {
  const [cluster, host] = [onlyCluster.value, onlyHost.value];
  if (cluster === undefined || host === undefined || !hasSensor.value || hasSummaries.value) return undefined;
  return { cluster, host };
});
