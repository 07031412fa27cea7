/**
 * Finds patterns that match nothing, and suggests what was probably meant. Used for the configuration and for silences before
 * they are made.
 */
import { getOrInsert } from "../base/maps.js";
import { printable } from "../base/printable.js";
import type { AlertLabels } from "../model/alerts/alert.js";
import { foldedParts } from "../model/hosts/host-list.js";
import { hasWildcard } from "./glob.js";
import { domainOf, expandLists, nameTest, splitList } from "./host-pattern.js";
import { closest } from "./suggest.js";

export interface NamePatterns {
  /** What the patterns match: "trigger", a label of hosts such as "cluster", "host" or "rack", or "label" for label names. */
  readonly of: string;
  readonly patterns: readonly string[];
  /** Patterns of the clusters that the hosts are in; absent: any. */
  readonly clusters?: readonly string[] | undefined;
}

/**
 * Names in the lists of one question; longer lists are matched as a whole. With wildcards the limit is lower, because each pattern is
 * compared with each name.
 */
const LISTED_MAX = 10_000;
const WILDCARDS_MAX = 100;
/** The rest is only counted. */
const PARTS_SHOWN_MAX = 5;
const PART_LENGTH_MAX = 100;

export class KnownNames {
  /** By NamePatterns.of. */
  readonly #names = new Map<string, Names>();
  readonly #hosts = new Map<string, string[]>();
  readonly #ofClusters = new Map<string, Names>();

  /**
   * @param others names that are not labels of hosts, by NamePatterns.of
   * @param hosts the labels of each host; if absent, patterns of hosts are not checked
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
   * @param isPartEnough whether a list is good if some of its hosts exist
   * @returns one line, such as "gup* matches no host (did you mean gpu*?)"; undefined if every pattern matches something or
   * cannot be checked
   */
  fault({ of, patterns, clusters }: NamePatterns, isPartEnough = false): string | undefined {
    const isOfSome = of === "host" && clusters !== undefined && !clusters.includes("*");
    const names = isOfSome ? this.#namesIn(clusters) : this.#names.get(of);
    const share = 1 / patterns.flatMap(splitList).length;
    const unmatched = foldedParts(patterns.flatMap((one) => names?.unmatched(one, isPartEnough, share) ?? []));
    const near = unmatched.slice(0, PARTS_SHOWN_MAX).flatMap((part) => names?.near(part) ?? []);
    // A label that hosts do not have may belong to a metric, so only likely typos are reported.
    if (unmatched.length === 0 || (of === "label" && near.length === 0)) return undefined;
    const shown = unmatched.slice(0, PARTS_SHOWN_MAX).map((part) => printable(part, PART_LENGTH_MAX));
    const more = unmatched.length > shown.length ? ` and ${unmatched.length - shown.length} more` : "";
    const place = isOfSome ? ` of cluster ${printable(clusters.join(), PART_LENGTH_MAX)}` : "";
    const hint = near.length === 0 ? "" : ` (did you mean ${printable(near.join(", "), PART_LENGTH_MAX)}?)`;
    return `${shown.join(", ")}${more} ${unmatched.length === 1 ? "matches" : "match"} no ${of}${place}${hint}`;
  }

  /** @returns undefined if no such cluster exists, which is reported separately */
  #namesIn(clusters: readonly string[]): Names | undefined {
    const key = clusters.join("\0");
    const known = this.#ofClusters.get(key);
    if (known !== undefined) return known;
    const isMeant = nameTest(clusters);
    const hosts = [...this.#hosts].flatMap(([cluster, ofCluster]) => (isMeant(cluster) ? ofCluster : []));
    if (hosts.length === 0) return undefined;
    const names = new Names(withShortNames(hosts));
    this.#ofClusters.set(key, names);
    return names;
  }
}

/** Patterns may leave out the domain, as in hostTest. */
function withShortNames(hosts: Iterable<string>): string[] {
  return [...hosts].flatMap((host) => {
    const domain = domainOf(host);
    return domain === "" ? [host] : [host, host.slice(0, -domain.length)];
  });
}

/** Numbers, lists of numbers and wildcards, which are ignored when looking for a similar name. */
const VARIABLE = /\[[\d,-]+\]|\d+|[*?]+/g;

class Names {
  readonly #names: ReadonlySet<string>;
  #shapes: ReadonlySet<string> | undefined;

  constructor(names: Iterable<string>) {
    this.#names = new Set(names);
  }

  /** @param share of the limits for lists @returns the names in the pattern that match nothing */
  unmatched(pattern: string, isPartEnough: boolean, share: number): string[] {
    if (pattern === "*" || this.#names.has(pattern)) return [];
    return splitList(pattern).flatMap((part) => {
      const all = expanded(part, share);
      const missing = all.filter((one) => !this.#has(one));
      return isPartEnough && missing.length < all.length ? [] : missing;
    });
  }

  /** @returns the pattern, rewritten for the most similar names */
  near(pattern: string): string | undefined {
    this.#shapes ??= new Set(Array.from(this.#names, shapeOf));
    const shape = closest(shapeOf(pattern), this.#shapes);
    const numbers = pattern.match(VARIABLE) ?? [];
    // node[1-40] may be node[01-40].
    const written = [undefined, 1, 2, 3, 4, 5].flatMap((width) => {
      const left = numbers.map((text) =>
        width === undefined ? text : text.replace(/\d+/g, (digits) => String(Number(digits)).padStart(width, "0")),
      );
      const one = shape?.replaceAll("#", () => left.shift() ?? "*") ?? "";
      const count = expanded(one).filter((name) => this.#has(name)).length;
      return count === 0 ? [] : [{ one, count }];
    });
    return written.sort((a, b) => b.count - a.count)[0]?.one;
  }

  #has(name: string): boolean {
    if (this.#names.has(name)) return true;
    // A list that is still here was too long to expand.
    if (!hasWildcard(name) && !name.includes("[")) return false;
    const isMeant = nameTest([name]);
    for (const known of this.#names) if (isMeant(known)) return true;
    return false;
  }
}

const expanded = (part: string, share = 1) =>
  expandLists(part, share * (hasWildcard(part) ? WILDCARDS_MAX : LISTED_MAX)) ?? [part];

const shapeOf = (name: string) => name.replace(VARIABLE, "#");
