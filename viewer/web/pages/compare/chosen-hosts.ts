/** Pure functions that parse and format the hosts in the URL or input field: names, lists, patterns and racks. */

import { expandHosts, splitList, toNameRegex } from "../../../../core/config/host-pattern.js";
import { compareHosts, foldHosts } from "../../../../core/model/hosts/host-list.js";
import { findMatchingHosts } from "../../text/typed-hosts.js";

export interface ChosenHosts {
  /** The matching hosts, in natural order. */
  readonly known: readonly string[];
  /** Names that do not match any host in the cluster, including names expanded from a host list. */
  readonly unknown: readonly string[];
}

export type Racks = ReadonlyMap<string, readonly string[]>;

/** Maximum number of unknown hosts that are shown as chips. */
const UNKNOWN_HOSTS_MAX = 20;
/** Characters that have a special meaning in lists and patterns. */
const SPECIAL_CHARACTERS = /[[\],*?%]/g;

/**
 * Resolves a host selection to the matching hosts and the names that match nothing.
 * @param text for example "cn[113-118]", "cn*9, login1" or "rack 2"
 */
export function parseHostSelection(text: string, hosts: readonly string[], racks: Racks = new Map()): ChosenHosts {
  const all = new Set(hosts);
  const known = new Set<string>();
  const unknown = new Set<string>();
  for (const item of all.has(text) ? [text] : splitList(text)) {
    const name = decodeName(item);
    const inRack = racks.get(/^rack\s+(.+)$/i.exec(item)?.[1] ?? "");
    const matches = all.has(name) ? [name] : (inRack ?? findMatchingHosts(item, hosts));
    for (const host of matches) known.add(host);
    const expanded = all.has(name) ? [] : (expandHosts(item, UNKNOWN_HOSTS_MAX) ?? []);
    const isMissing = (candidate: string) => findMatchingHosts(candidate, matches).length === 0;
    const missing = expanded.length > 1 ? expanded.filter(isMissing) : matches.length === 0 ? [name] : [];
    for (const candidate of missing) unknown.add(candidate);
  }
  return { known: [...known].sort(compareHosts), unknown: [...unknown].slice(0, UNKNOWN_HOSTS_MAX) };
}

/** Formats host names as text that parseHostSelection resolves to the same hosts. */
export function formatHosts(names: readonly string[]): string {
  const isPlain = (name: string) => name.search(SPECIAL_CHARACTERS) < 0 && name.trim() === name;
  const others = names.filter((name) => !isPlain(name)).map(encodeName);
  return [foldHosts(names.filter(isPlain)), ...others].filter((part) => part !== "").join(",");
}

function encodeName(name: string): string {
  return name.replace(SPECIAL_CHARACTERS, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);
}

function decodeName(text: string): string {
  return text.replace(/%(5B|5D|2C|2A|3F|25)/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

/** Maximum length of a host pattern. The server accepts queries of up to 4,096 characters. */
const EXPRESSION_LENGTH_MAX = 3_000;
/**
 * Maximum length of a plain list of names. For a plain list, the collector reads only the listed hosts; for any other
 * pattern, it reads all hosts in the cluster.
 */
const LIST_LENGTH_MAX = 500;

/**
 * Builds =~ patterns that together match the given hosts. Returns multiple patterns if a single pattern would be too
 * long.
 */
export function buildHostPatterns(names: readonly string[]): string[] {
  if (names.length === 0) return [];
  const escapeRegExp = (name: string) => name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  const list = names.map(escapeRegExp).join("|");
  if (list.length <= LIST_LENGTH_MAX) return [list];
  const plain = names.filter((name) => /^[\w.-]+$/.test(name));
  const others = names.filter((name) => !plain.includes(name)).map(escapeRegExp);
  const expression = [toNameRegex([foldHosts(plain)]), ...others].filter((part) => part !== "").join("|");
  if (expression.length <= EXPRESSION_LENGTH_MAX || names.length === 1) return [expression];
  const half = Math.ceil(names.length / 2);
  return [...buildHostPatterns(names.slice(0, half)), ...buildHostPatterns(names.slice(half))];
}
