/** Reads hosts from the address or the input field: names, lists, patterns, racks. Pure. */

import { expandHosts, nameExpression, splitList } from "../../../../core/config/host-pattern.js";
import { compareHosts, foldHosts } from "../../../../core/model/hosts/host-list.js";
import { hostsMatching } from "../../text/typed-hosts.js";

export interface ChosenHosts {
  /** In natural order. */
  readonly known: readonly string[];
  /** Names that match no host of the cluster, as written or one by one. */
  readonly unknown: readonly string[];
}

export type Racks = ReadonlyMap<string, readonly string[]>;

/** Unknown hosts beyond this number get no chip. */
const UNKNOWN_MAX = 20;
/** Special characters of lists and patterns. */
const SIGNS = /[[\],*?%]/g;

/** @param text "cn[113-118]", "cn*9, login1", "rack 2" */
export function chosenHosts(text: string, hosts: readonly string[], racks: Racks = new Map()): ChosenHosts {
  const all = new Set(hosts);
  const known = new Set<string>();
  const unknown = new Set<string>();
  for (const item of all.has(text) ? [text] : splitList(text)) {
    const name = decoded(item);
    const inRack = racks.get(/^rack\s+(.+)$/i.exec(item)?.[1] ?? "");
    const found = all.has(name) ? [name] : (inRack ?? hostsMatching(item, hosts));
    for (const host of found) known.add(host);
    const named = all.has(name) ? [] : (expandHosts(item, UNKNOWN_MAX) ?? []);
    const isMissing = (one: string) => hostsMatching(one, found).length === 0;
    const missing = named.length > 1 ? named.filter(isMissing) : found.length === 0 ? [name] : [];
    for (const one of missing) unknown.add(one);
  }
  return { known: [...known].sort(compareHosts), unknown: [...unknown].slice(0, UNKNOWN_MAX) };
}

/** @returns a text that chosenHosts reads as the same hosts */
export function formatHosts(names: readonly string[]): string {
  const isPlain = (name: string) => name.search(SIGNS) < 0 && name.trim() === name;
  const others = names.filter((name) => !isPlain(name)).map(encoded);
  return [foldHosts(names.filter(isPlain)), ...others].filter((part) => part !== "").join(",");
}

function encoded(name: string): string {
  return name.replace(SIGNS, (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`);
}

function decoded(text: string): string {
  return text.replace(/%(5B|5D|2C|2A|3F|25)/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

/** The server accepts queries of up to 4,096 characters. */
const EXPRESSION_MAX = 3_000;
/** For a plain list of names the collector reads only these hosts; for any other pattern, all hosts of the cluster. */
const LIST_MAX = 500;

/** @returns patterns for =~ that match these hosts together; several if one would be too long */
export function hostExpressions(names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const escaped = (name: string) => name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const list = names.map(escaped).join("|");
  if (list.length <= LIST_MAX) return [list];
  const plain = names.filter((name) => /^[\w.-]+$/.test(name));
  const others = names.filter((name) => !plain.includes(name)).map(escaped);
  const expression = [nameExpression([foldHosts(plain)]), ...others].filter((part) => part !== "").join("|");
  if (expression.length <= EXPRESSION_MAX || names.length === 1) return [expression];
  const half = Math.ceil(names.length / 2);
  return [...hostExpressions(names.slice(0, half)), ...hostExpressions(names.slice(half))];
}
