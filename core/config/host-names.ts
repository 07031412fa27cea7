import { isIP } from "node:net";
import { z } from "zod";

const ALIASES_MAX = 65_536;

export const hostNamesSchema = z
  .strictObject({
    domains: z
      .array(z.string().regex(/^[\w-]+(?:\.[\w-]+)*$/, 'expected a domain such as "cluster.example"'))
      .max(20)
      .default([])
      .describe("The site's own domains: a host that a scheduler calls node01 is also named as node01.DOMAIN"),
    endings: z
      .array(z.string().min(1).max(64))
      .max(100)
      .default([])
      .describe('Suffixes to ignore when matching host names, such as ["-ib", "-bmc"]'),
    aliases: z
      .record(z.string().min(1), z.array(z.string().min(1)).max(100))
      .refine((all) => Object.keys(all).length <= ALIASES_MAX, `expected at most ${ALIASES_MAX} hosts`)
      .default({})
      .describe("Maps each Ganglia host name to the names that schedulers and exporters use for that host"),
  })
  .prefault({})
  .describe("Rules for matching scheduler and exporter host names to Ganglia host names");

export type HostNamesConfig = z.output<typeof hostNamesSchema>;

export const PLAIN_HOST_NAMES: HostNamesConfig = Object.freeze({ domains: [], endings: [], aliases: {} });

interface HostMatch {
  /** The matching host, or undefined if the name is ambiguous. */
  readonly host: string | undefined;
  /**
   * Match distance: lower is closer, and an alias has distance 0. If there are several host lists, the lowest distance
   * wins.
   */
  readonly distance: number;
}

interface FormEntry {
  readonly host: string | undefined;
  /** Index of the name variant (see #listForms); 0 is the full name. */
  readonly formIndex: number;
}

/**
 * Multiplier for the variant index when computing the match distance. Must be greater than the number of name variants.
 */
const FORM_DISTANCE = 10;

/**
 * Matches different names of the same host: node01, NODE01.cluster.local, node01:9100, node01-ib. Ganglia's names are
 * canonical, and names from schedulers and exporters are mapped to them.
 */
export class HostNames {
  /** The configured name suffixes, in lower case and sorted longest first. */
  readonly #endings: readonly string[];
  readonly #exact: ReadonlySet<string>;
  /** Hosts, indexed by each form of their names. Built lazily, the first time a name has no exact match in Ganglia. */
  #hostsByForm: Map<string, FormEntry> | undefined;
  #aliases: ReadonlyMap<string, string | undefined> = new Map();

  /**
   * Creates a matcher for a list of hosts.
   * @param hosts the host names used by Ganglia
   */
  constructor(hosts: Iterable<string>, { endings, aliases }: HostNamesConfig = PLAIN_HOST_NAMES) {
    this.#endings = endings.map((ending) => ending.toLowerCase()).sort((a, b) => b.length - a.length);
    this.#exact = new Set(hosts);
    this.#aliases = this.#indexAliases(aliases);
  }

  /** Returns Ganglia's name for a host, or undefined if no host or more than one matches. */
  find(spelling: string): string | undefined {
    return this.match(spelling)?.host;
  }

  /**
   * Like find, but includes the distance, so that several lists of hosts can be compared.
   * @returns undefined if no host matches
   */
  match(spelling: string): HostMatch | undefined {
    if (this.#aliases.size === 0 && this.#exact.has(spelling)) return { host: spelling, distance: 1 };
    for (const [level, form] of this.#listForms(spelling).entries()) {
      const distance = level * FORM_DISTANCE;
      // Aliases are configured explicitly, so they take precedence.
      if (this.#aliases.has(form)) return { host: this.#aliases.get(form), distance };
      if (level === 0 && this.#exact.has(spelling)) return { host: spelling, distance: 1 };
      this.#hostsByForm ??= this.#indexForms();
      const entry = this.#hostsByForm.get(form);
      if (entry !== undefined) return { host: entry.host, distance: distance + 2 + entry.formIndex };
    }
    return undefined;
  }

  /** Returns the forms of a name, most specific first: the full name, without the domain, and without the suffix. */
  #listForms(spelling: string): string[] {
    const fullName = normalizeName(spelling);
    if (isIP(fullName) !== 0) return [fullName];
    const dot = fullName.indexOf(".");
    const short = dot > 0 ? fullName.slice(0, dot) : fullName;
    const ending = this.#endings.find((suffix) => short.length > suffix.length && short.endsWith(suffix));
    return [fullName, short, ending === undefined ? short : short.slice(0, -ending.length)];
  }

  #indexForms(): Map<string, FormEntry> {
    const all = new Map<string, FormEntry>();
    for (const host of this.#exact) {
      for (const [formIndex, form] of this.#listForms(host).entries()) {
        const entry = all.get(form);
        if (entry === undefined || formIndex < entry.formIndex) all.set(form, { host, formIndex });
        else if (formIndex === entry.formIndex && entry.host !== host) all.set(form, { host: undefined, formIndex });
      }
    }
    return all;
  }

  /**
   * Maps aliases to hosts. Ignores aliases of hosts that are not in this list, because they belong to another cluster.
   */
  #indexAliases(configured: HostNamesConfig["aliases"]): ReadonlyMap<string, string | undefined> {
    const hostsByAlias = new Map<string, string | undefined>();
    for (const [name, aliases] of Object.entries(configured)) {
      const host = this.find(name);
      if (host === undefined) continue;
      for (const alias of aliases.map(normalizeName)) {
        hostsByAlias.set(alias, hostsByAlias.has(alias) && hostsByAlias.get(alias) !== host ? undefined : host);
      }
    }
    return hostsByAlias;
  }
}

/** Returns the name in lower case, without a port or trailing dot. */
function normalizeName(spelling: string): string {
  const bracketed = /^\[([^\]]+)\](?::\d+)?$/.exec(spelling)?.[1];
  const name = bracketed ?? (isIP(spelling) === 0 ? spelling.replace(/:\d+$/, "") : spelling);
  return name.toLowerCase().replace(/\.$/, "");
}

export interface ClusterHost {
  readonly cluster: string;
  readonly host: string;
}

/**
 * Finds the best match for a name across clusters. Returns undefined if no host matches or several match equally well,
 * because a wrong guess could hide a host that is down.
 */
export function findNearestHost(
  clusters: readonly { readonly cluster: string; readonly names: HostNames }[],
  spelling: string,
): ClusterHost | undefined {
  let minDistance = Number.POSITIVE_INFINITY;
  let nearest: ClusterHost | undefined;
  for (const { cluster, names } of clusters) {
    const match = names.match(spelling);
    if (match === undefined || match.distance > minDistance) continue;
    nearest = match.host === undefined || match.distance === minDistance ? undefined : { cluster, host: match.host };
    minDistance = match.distance;
  }
  return nearest;
}
