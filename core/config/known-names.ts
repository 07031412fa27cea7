import { getOrInsert } from "../base/maps.js";
import { printable } from "../base/printable.js";
import type { AlertLabels } from "../model/alerts/alert.js";
import { foldHostGroups } from "../model/hosts/host-list.js";
import { hasWildcard } from "./glob.js";
import { compileNamePatterns, EXPANDED_NAMES_MAX, expandLists, getDomain, splitList } from "./host-pattern.js";
import { findClosest } from "./suggest.js";

export interface NamePatterns {
  /**
   * What the patterns match: "trigger", a host label such as "cluster", "host" or "rack", or "label" for label names.
   */
  readonly of: string;
  readonly patterns: readonly string[];
  /** Patterns for the clusters that the hosts are in. If absent, any cluster qualifies. */
  readonly clusters?: readonly string[] | undefined;
}

/**
 * Maximum number of wildcard patterns to which host lists are expanded in one check. Longer lists are matched without
 * expansion. It is lower than the limit for names, because each wildcard pattern is compared with every name.
 */
const WILDCARDS_MAX = 100;

/** How many more names and wildcard patterns the host lists of one check may be expanded to. */
interface ExpansionBudget {
  names: number;
  wildcards: number;
}

const createBudget = (): ExpansionBudget => ({ names: EXPANDED_NAMES_MAX, wildcards: WILDCARDS_MAX });

/** Maximum number of unmatched patterns listed in a message. The message gives only a count for the rest. */
const PARTS_SHOWN_MAX = 5;
/** A longer list without any match is reported as written, instead of being merged with other unmatched names. */
const REFOLDED_NAMES_MAX = 100;
const PART_LENGTH_MAX = 100;

/**
 * Finds patterns that do not match any name, and suggests corrections. Used to validate the configuration and new
 * silences.
 */
export class KnownNames {
  /** Known names, keyed by NamePatterns.of. */
  readonly #names = new Map<string, Names>();
  readonly #hosts = new Map<string, string[]>();
  readonly #namesByClusters = new Map<string, Names>();

  /**
   * Indexes the known names.
   * @param others names that are not host labels, keyed by NamePatterns.of
   * @param hosts the labels of each host; if absent, host patterns are not checked
   */
  constructor(others: Readonly<Record<string, Iterable<string>>>, hosts?: Iterable<AlertLabels>) {
    const values = new Map(Object.entries(others).map(([of, names]) => [of, new Set(names)]));
    for (const labels of hosts ?? []) {
      for (const [label, value] of Object.entries(labels)) {
        getOrInsert(values, label, () => new Set<string>()).add(value);
      }
      const { cluster = "", host } = labels;
      if (host === undefined) continue;
      getOrInsert(this.#hosts, cluster, () => []).push(host);
    }
    if (hosts !== undefined) values.set("label", new Set([...(others["label"] ?? []), ...values.keys()]));
    for (const [of, names] of values) this.#names.set(of, new Names(of === "host" ? withShortNames(names) : names));
  }

  /**
   * Describes the patterns that do not match any name.
   * @param allowPartial whether a list is accepted if only some of its hosts exist
   * @returns one line, such as "gup* matches no host (did you mean gpu*?)"; undefined if every pattern has a match or
   *   cannot be checked
   */
  findProblem({ of, patterns, clusters }: NamePatterns, allowPartial = false): string | undefined {
    const isClusterScoped = of === "host" && clusters !== undefined && !clusters.includes("*");
    const names = isClusterScoped ? this.#getClusterNames(clusters) : this.#names.get(of);
    const budget = createBudget();
    const unmatched = foldHostGroups(
      patterns.flatMap((candidate) => names?.findUnmatched(candidate, allowPartial, budget) ?? []),
    );
    const suggestions = unmatched.slice(0, PARTS_SHOWN_MAX).flatMap((part) => names?.suggest(part) ?? []);
    // An unknown label may be a metric label rather than a host label, so report it only if it looks like a typo.
    if (unmatched.length === 0 || (of === "label" && suggestions.length === 0)) return undefined;
    const shown = unmatched.slice(0, PARTS_SHOWN_MAX).map((part) => printable(part, PART_LENGTH_MAX));
    const more = unmatched.length > shown.length ? ` and ${unmatched.length - shown.length} more` : "";
    const scope = isClusterScoped ? ` of cluster ${printable(clusters.join(), PART_LENGTH_MAX)}` : "";
    const hint =
      suggestions.length === 0 ? "" : ` (did you mean ${printable(suggestions.join(", "), PART_LENGTH_MAX)}?)`;
    return `${shown.join(", ")}${more} ${unmatched.length === 1 ? "matches" : "match"} no ${of}${scope}${hint}`;
  }

  /**
   * Returns the host names in the matching clusters, or undefined if no cluster matches. An unmatched cluster pattern
   * is reported separately.
   */
  #getClusterNames(clusters: readonly string[]): Names | undefined {
    const key = clusters.join("\0");
    const known = this.#namesByClusters.get(key);
    if (known !== undefined) return known;
    const matches = compileNamePatterns(clusters);
    const hosts = [...this.#hosts].flatMap(([cluster, clusterHosts]) => (matches(cluster) ? clusterHosts : []));
    if (hosts.length === 0) return undefined;
    const names = new Names(withShortNames(hosts));
    this.#namesByClusters.set(key, names);
    return names;
  }
}

/** Adds each host's name without its domain, because patterns may omit it, as in compileHostPatterns. */
function withShortNames(hosts: Iterable<string>): string[] {
  return [...hosts].flatMap((host) => {
    const domain = getDomain(host);
    return domain === "" ? [host] : [host, host.slice(0, -domain.length)];
  });
}

/** Matches numbers, number lists and wildcards, which are ignored when looking for a similar name. */
const VARIABLE_PART = /\[[\d,-]+\]|\d+|[*?]+/g;

class Names {
  readonly #names: ReadonlySet<string>;
  #shapes: ReadonlySet<string> | undefined;

  constructor(names: Iterable<string>) {
    this.#names = new Set(names);
  }

  /** Returns the names in the pattern that have no match. */
  findUnmatched(pattern: string, allowPartial: boolean, budget: ExpansionBudget): string[] {
    if (pattern === "*" || this.#names.has(pattern)) return [];
    return splitList(pattern).flatMap((part) => {
      const all = expandPart(part, budget);
      if (!allowPartial) return all.filter((candidate) => !this.#has(candidate));
      if (all.some((candidate) => this.#has(candidate))) return [];
      return all.length > REFOLDED_NAMES_MAX ? [part] : all;
    });
  }

  /** Returns the pattern, rewritten to match the most similar names. */
  suggest(pattern: string): string | undefined {
    this.#shapes ??= new Set(Array.from(this.#names, toShape));
    const shape = findClosest(toShape(pattern), this.#shapes);
    const numbers = pattern.match(VARIABLE_PART) ?? [];
    // The user may have written node[1-40] but meant node[01-40].
    const variants = [undefined, 1, 2, 3, 4, 5].flatMap((width) => {
      const remaining = numbers.map((text) =>
        width === undefined ? text : text.replace(/\d+/g, (digits) => String(Number(digits)).padStart(width, "0")),
      );
      const candidate = shape?.replaceAll("#", () => remaining.shift() ?? "*") ?? "";
      const count = expandPart(candidate, createBudget()).filter((name) => this.#has(name)).length;
      return count === 0 ? [] : [{ one: candidate, count }];
    });
    return variants.sort((a, b) => b.count - a.count)[0]?.one;
  }

  #has(name: string): boolean {
    if (this.#names.has(name)) return true;
    // Any list that remains at this point was too long to expand.
    if (!hasWildcard(name) && !name.includes("[")) return false;
    const matches = compileNamePatterns([name]);
    for (const known of this.#names) if (matches(known)) return true;
    return false;
  }
}

function expandPart(part: string, budget: ExpansionBudget): string[] {
  if (!part.includes("[")) return [part];
  const kind = hasWildcard(part) ? "wildcards" : "names";
  const expanded = expandLists(part, budget[kind]);
  budget[kind] -= expanded?.length ?? 0;
  return expanded ?? [part];
}

const toShape = (name: string) => name.replace(VARIABLE_PART, "#");
