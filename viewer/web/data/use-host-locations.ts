/** Racks and core counts of a cluster's hosts. */
import { computed, signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { HostLocationsResponse } from "../../api/responses.js";
import { getHostLocations } from "./api.js";
import { useRequest } from "./use-request.js";

export interface HostLocations {
  /** The rack of each host; "" if unknown. */
  readonly racks: readonly string[];
  readonly cores: readonly (number | null)[];
}

const NO_LOCATIONS: HostLocationsResponse = { hosts: [], racks: [], cores: [] };
const cache = signal<ReadonlyMap<string, HostLocationsResponse>>(new Map());

/** Hosts by rack, for each cluster whose racks have been loaded. */
export const racks = computed(
  () => new Map([...cache.value].map(([cluster, response]) => [cluster, groupByRack(response)])),
);

/**
 * Loads the rack and core count of each host. Returns undefined until the first response.
 * @param layout changes when hosts are added or removed
 */
export function useHostLocations(cluster: string, hosts: readonly string[], layout: number): HostLocations | undefined {
  const load = async (signal: AbortSignal) => {
    const locations = await getHostLocations(cluster, signal);
    cache.value = new Map(cache.peek()).set(cluster, locations);
  };
  const { error } = useRequest(cluster, load, { refreshKey: layout });
  // If the request failed, the hosts can still be shown without racks.
  const response = cache.value.get(cluster) ?? (error === "" ? undefined : NO_LOCATIONS);
  return useMemo(() => {
    if (response === undefined) return undefined;
    const rowByHost = new Map(response.hosts.map((host, i) => [host, i]));
    const rows = hosts.map((host) => rowByHost.get(host) ?? -1);
    return {
      racks: rows.map((row) => response.racks[row] ?? ""),
      cores: rows.map((row) => response.cores[row] ?? null),
    };
  }, [response, hosts]);
}

function groupByRack({ hosts, racks }: HostLocationsResponse): ReadonlyMap<string, readonly string[]> {
  const hostsByRack = new Map<string, string[]>();
  for (const [i, rack] of racks.entries()) {
    if (rack !== "") hostsByRack.set(rack, [...(hostsByRack.get(rack) ?? []), hosts[i] ?? ""]);
  }
  return hostsByRack;
}
