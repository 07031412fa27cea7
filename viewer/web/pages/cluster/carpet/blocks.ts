/** The order and grouping of hosts in the carpet. */

import { compareHosts } from "../../../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../../../core/model/util/group-by.js";
import type { ChartAnswer } from "../../../../api/chart.js";
import { DOWN, IDLE, LOWEST } from "./codes.js";

export const SORTS = ["rack", "name", "value", "similarity"] as const;
export type Sort = (typeof SORTS)[number];

export interface Block {
  /** The rack; undefined if hosts are not grouped. */
  readonly rack: string | undefined;
  /** Positions in the cluster. */
  readonly hosts: readonly number[];
}

/** @returns hosts in the answer that are no longer in the cluster */
export function formerHosts({ results }: ChartAnswer, current: readonly string[]): string[] {
  const known = new Set(current);
  return (
    results[0]?.series.flatMap(({ labels: { host = "" } }) => (host === "" || known.has(host) ? [] : [host])) ?? []
  );
}

/** @returns positions, sorted by name */
export function byName(hosts: readonly string[]): number[] {
  return hosts.map((_, i) => i).sort((a, b) => compareHosts(hosts[a] ?? "", hosts[b] ?? ""));
}

/**
 * @param racks of each host; "" if unknown
 * @returns a single block if no host has a rack
 */
export function byRack(hosts: readonly string[], racks: readonly string[]): Block[] {
  const blocks = groupBy(byName(hosts), (host) => racks[host] ?? "");
  if (blocks.size === 1 && blocks.has("")) return [{ rack: undefined, hosts: blocks.get("") ?? [] }];
  // Hosts without a rack come last.
  const order = [...blocks.keys()].sort((a, b) => Number(a === "") - Number(b === "") || compareHosts(a, b));
  return order.map((rack) => ({ rack, hosts: blocks.get(rack) ?? [] }));
}

/** Servers have lines of their own. @returns the blocks unchanged if all hosts are servers */
export function without(servers: readonly string[], hosts: readonly string[], blocks: Block[]): Block[] {
  const rest = blocks
    .map((block) => ({ ...block, hosts: block.hosts.filter((host) => !servers.includes(hosts[host] ?? "")) }))
    .filter((block) => block.hosts.length > 0);
  if (rest.length === 1 && rest[0]?.rack === "") return [{ ...rest[0], rack: undefined }];
  return rest.length === 0 ? blocks : rest;
}

/** @param codes `width` for each host @returns positions, highest average first, hosts without values last */
export function byValue(order: readonly number[], codes: Uint8Array, width: number): number[] {
  const averages = new Map(order.map((host) => [host, averageOf(codes, host * width, width)]));
  return [...order].sort((a, b) => (averages.get(b) ?? 0) - (averages.get(a) ?? 0));
}

function averageOf(codes: Uint8Array, from: number, width: number): number {
  let sum = 0;
  for (let i = from; i < from + width; i++) {
    const code = codes[i] ?? 0;
    sum += code === DOWN ? 0 : code === IDLE ? LOWEST : code;
  }
  return sum / width;
}

/** Number of points in time that are compared. */
const POINTS = 24;
/** Similar hosts have similar averages, so only this many neighbours by average are compared. */
const NEIGHBOURS = 200;

/**
 * Starts with the busiest host; each host is followed by the one most similar to it.
 * @param codes `width` for each host
 */
export function bySimilarity(order: readonly number[], codes: Uint8Array, width: number): number[] {
  const rest = byValue(order, codes, width);
  const profiles = new Map(rest.map((host) => [host, profileOf(codes, host * width, width)]));
  const found: number[] = [];
  let at = 0;
  while (rest.length > 0) {
    const [host = 0] = rest.splice(at, 1);
    found.push(host);
    const profile = profiles.get(host);
    if (profile === undefined) break;
    const first = Math.max(0, at - NEIGHBOURS);
    let least = Number.POSITIVE_INFINITY;
    for (let i = first; i < Math.min(rest.length, at + NEIGHBOURS); i++) {
      const distance = distanceOf(profile, profiles.get(rest[i] ?? 0) ?? profile, least);
      if (distance < least) [least, at] = [distance, i];
    }
  }
  return found;
}

function profileOf(codes: Uint8Array, from: number, width: number): Float32Array {
  const profile = new Float32Array(POINTS);
  for (let i = 0; i < width; i++) {
    const point = Math.floor((i * POINTS) / width);
    profile[point] = (profile[point] ?? 0) + (codes[from + i] ?? 0);
  }
  return profile;
}

/** @param most stops once the distance is larger */
function distanceOf(a: Float32Array, b: Float32Array, most: number): number {
  let sum = 0;
  for (let i = 0; i < POINTS && sum < most; i++) sum += ((a[i] ?? 0) - (b[i] ?? 0)) ** 2;
  return sum;
}

/** @param rack undefined if hosts are not grouped; "" for those without one */
export function rackTitle(rack: string | undefined): string {
  if (rack === undefined) return "All hosts";
  if (rack === "") return "No rack";
  // Avoids "Rack rack-7".
  return /rack/i.test(rack) ? rack : `Rack ${rack}`;
}
