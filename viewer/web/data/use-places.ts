/** Racks and core counts of a cluster's hosts. */
import { computed, signal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { PlacesAnswer } from "../../api/responses.js";
import { getPlaces } from "./api.js";
import { useRequest } from "./use-request.js";

export interface Places {
  /** For each host; "" if unknown. */
  readonly racks: readonly string[];
  readonly cores: readonly (number | null)[];
}

const NOWHERE: PlacesAnswer = { hosts: [], racks: [], cores: [] };
const held = signal<ReadonlyMap<string, PlacesAnswer>>(new Map());

/** Hosts by rack, for each cluster whose racks have been loaded. */
export const racks = computed(() => new Map([...held.value].map(([cluster, answer]) => [cluster, byRack(answer)])));

/**
 * @param layout changes when hosts come or go
 * @returns undefined until the first answer
 */
export function usePlaces(cluster: string, hosts: readonly string[], layout: number): Places | undefined {
  const load = async (signal: AbortSignal) => {
    const places = await getPlaces(cluster, signal);
    held.value = new Map(held.peek()).set(cluster, places);
  };
  const { error } = useRequest(cluster, load, { news: layout });
  // Hosts can be shown without their racks.
  const answer = held.value.get(cluster) ?? (error === "" ? undefined : NOWHERE);
  return useMemo(() => {
    if (answer === undefined) return undefined;
    const at = new Map(answer.hosts.map((host, i) => [host, i]));
    const rows = hosts.map((host) => at.get(host) ?? -1);
    return { racks: rows.map((row) => answer.racks[row] ?? ""), cores: rows.map((row) => answer.cores[row] ?? null) };
  }, [answer, hosts]);
}

function byRack({ hosts, racks }: PlacesAnswer): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, string[]>();
  for (const [i, rack] of racks.entries()) {
    if (rack !== "") found.set(rack, [...(found.get(rack) ?? []), hosts[i] ?? ""]);
  }
  return found;
}
