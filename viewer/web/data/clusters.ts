/** The clusters of the latest overview, and the one that the page shows. */
import { computed, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { hostTest } from "../../../core/config/host-pattern.js";
import { compareHosts } from "../../../core/model/hosts/host-list.js";
import { chosenCluster } from "../frame/address.js";
import { overview } from "./live.js";

export const clusters = computed(() => overview.value?.clusters ?? []);

/** undefined if there are several and none is chosen. */
export const shownCluster = computed(() => {
  const all = clusters.value;
  const chosen = chosenCluster.value;
  return chosen === undefined && all.length === 1 ? all[0] : all.find(({ name }) => name === chosen);
});

/** Time of the latest data of any cluster, epoch ms; 0 before there is any. */
export const newestMs = computed(() => {
  const frames = clusters.value.map(({ frameTimeMs }) => frameTimeMs);
  const summaries = overview.value?.summaries.map(({ timeMs }) => timeMs) ?? [];
  return Math.max(0, ...frames, ...summaries);
});

/** Changes only when hosts come and go. */
const layouts = computed(() => clusters.value.map(({ name, layout }) => `${name} ${layout}`).join("\n"));

/** The hosts of all clusters. */
export const allHosts = computed(() => {
  void layouts.value;
  return clusters.peek().flatMap(({ hosts }) => hosts);
});

/** Further hosts that `infra` names stay in the carpet. */
const SERVERS_MAX = 64;

/** @returns the cluster's head, login and file servers, by name; the same array until they change */
export function useServers(cluster: string): readonly string[] {
  const infra = useComputed(() => overview.value?.infra).value;
  return useMemo(() => {
    const hosts = clusters.peek().find(({ name }) => name === cluster)?.hosts ?? [];
    return hosts
      .filter(hostTest(infra ?? []))
      .sort(compareHosts)
      .slice(0, SERVERS_MAX);
  }, [cluster, infra?.join(), layouts.value]);
}

export interface Machine {
  readonly cluster: string;
  readonly host: string;
}

/** Metrics in which a sensor reports on its probes. */
const OF_SENSOR = /^grate_probe_ok_/;

// Split into steps whose results rarely change, so that a tick does not render everything again.
const metrics = computed(() => overview.value?.metrics);
const hasSensor = computed(() => metrics.value?.some(({ name }) => OF_SENSOR.test(name)) ?? false);
const hasSummaries = computed(() => (overview.value?.summaries.length ?? 0) > 0);
const onlyCluster = computed(() => (clusters.value.length === 1 ? clusters.value[0]?.name : undefined));
const onlyHost = computed(() => (clusters.value[0]?.hosts.length === 1 ? clusters.value[0].hosts[0] : undefined));

export const machine = computed((): Machine | undefined => {
  const [cluster, host] = [onlyCluster.value, onlyHost.value];
  if (cluster === undefined || host === undefined || !hasSensor.value || hasSummaries.value) return undefined;
  return { cluster, host };
});
