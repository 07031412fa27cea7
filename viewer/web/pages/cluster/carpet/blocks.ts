/** The order and grouping of hosts in the carpet. */

import { compareHosts } from "../../../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../../../core/model/util/group-by.js";
import type { ChartResponse } from "../../../../api/chart.js";
import { DOWN, IDLE, LOWEST_LEVEL } from "./codes.js";

export const SORTS = ["rack", "name", "value", "similarity"] as const;
export type Sort = (typeof SORTS)[number];

export interface Block {
  /** The rack; undefined if hosts are not grouped. */
  readonly rack: string | undefined;
  /** Indices of the hosts in the cluster. */
  readonly hosts: readonly number[];
}

/** Returns the hosts in the response that are no longer in the cluster. */
export function findFormerHosts({ results }: ChartResponse, current: readonly string[]): string[] {
  const known = new Set(current);
  return (
    results[0]?.series.flatMap(({ labels: { host = "" } }) => (host === "" || known.has(host) ? [] : [host])) ?? []
  );
}

/** Returns the hosts' indices, sorted by name. */
export function sortByName(hosts: readonly string[]): number[] {
  return hosts.map((_, i) => i).sort((a, b) => compareHosts(hosts[a] ?? "", hosts[b] ?? ""));
}

/**
 * Groups hosts into one block per rack, or a single block if no host has a rack.
 * @param racks the rack of each host; "" if unknown
 */
export function groupByRack(hosts: readonly string[], racks: readonly string[]): Block[] {
  const blocks = groupBy(sortByName(hosts), (host) => racks[host] ?? "");
  if (blocks.size === 1 && blocks.has("")) return [{ rack: undefined, hosts: blocks.get("") ?? [] }];
  // Hosts without a rack come last.
  const order = [...blocks.keys()].sort((a, b) => Number(a === "") - Number(b === "") || compareHosts(a, b));
  return order.map((rack) => ({ rack, hosts: blocks.get(rack) ?? [] }));
}

/**
 * Removes servers from the blocks, because they have their own rows. If all hosts are servers, the blocks are returned
 * unchanged.
 */
export function withoutServers(servers: readonly string[], hosts: readonly string[], blocks: Block[]): Block[] {
  const rest = blocks
    .map((block) => ({ ...block, hosts: block.hosts.filter((host) => !servers.includes(hosts[host] ?? "")) }))
    .filter((block) => block.hosts.length > 0);
  if (rest.length === 1 && rest[0]?.rack === "") return [{ ...rest[0], rack: undefined }];
  return rest.length === 0 ? blocks : rest;
}

/**
 * Sorts host indices by average value, highest first; hosts without values come last.
 * @param codes `width` codes per host
 */
export function sortByValue(order: readonly number[], codes: Uint8Array, width: number): number[] {
  const averages = new Map(order.map((host) => [host, computeAverage(codes, host * width, width)]));
  return [...order].sort((a, b) => (averages.get(b) ?? 0) - (averages.get(a) ?? 0));
}

function computeAverage(codes: Uint8Array, from: number, width: number): number {
  let sum = 0;
  for (let i = from; i < from + width; i++) {
    const code = codes[i] ?? 0;
    sum += code === DOWN ? 0 : code === IDLE ? LOWEST_LEVEL : code;
  }
  return sum / width;
}

/** Number of points in time at which hosts are compared when sorting by similarity. */
const PROFILE_POINTS = 24;
/**
 * Number of candidates to compare for each host. Similar hosts have similar averages, so only those with the closest
 * averages are considered.
 */
const NEIGHBOURS_MAX = 200;

/**
 * Sorts host indices so that the busiest host comes first and each host is followed by the one most similar to it.
 * @param codes `width` codes per host
 */
export function sortBySimilarity(order: readonly number[], codes: Uint8Array, width: number): number[] {
  const rest = sortByValue(order, codes, width);
  const profiles = new Map(rest.map((host) => [host, computeProfile(codes, host * width, width)]));
  const sorted: number[] = [];
  let index = 0;
  while (rest.length > 0) {
    const [host = 0] = rest.splice(index, 1);
    sorted.push(host);
    const profile = profiles.get(host);
    if (profile === undefined) break;
    const first = Math.max(0, index - NEIGHBOURS_MAX);
    let minDistance = Number.POSITIVE_INFINITY;
    for (let i = first; i < Math.min(rest.length, index + NEIGHBOURS_MAX); i++) {
      const distance = computeDistance(profile, profiles.get(rest[i] ?? 0) ?? profile, minDistance);
      if (distance < minDistance) [minDistance, index] = [distance, i];
    }
  }
  return sorted;
}

function computeProfile(codes: Uint8Array, from: number, width: number): Float32Array {
  const profile = new Float32Array(PROFILE_POINTS);
  for (let i = 0; i < width; i++) {
    const point = Math.floor((i * PROFILE_POINTS) / width);
    profile[point] = (profile[point] ?? 0) + (codes[from + i] ?? 0);
  }
  return profile;
}

/** Computes the squared distance between two profiles, stopping early once it reaches `max`. */
function computeDistance(a: Float32Array, b: Float32Array, max: number): number {
  let sum = 0;
  for (let i = 0; i < PROFILE_POINTS && sum < max; i++) sum += ((a[i] ?? 0) - (b[i] ?? 0)) ** 2;
  return sum;
}

/**
 * Returns the heading for a block of hosts.
 * @param rack undefined if hosts are not grouped; "" for hosts without a rack
 */
export function formatRackTitle(rack: string | undefined): string {
  if (rack === undefined) return "All hosts";
  if (rack === "") return "No rack";
  // Avoids "Rack rack-7".
  return /rack/i.test(rack) ? rack : `Rack ${rack}`;
}
