/**
 * Matches different names of the same host: node01, NODE01.cluster.local, node01:9100, node01-ib. Ganglia's names are used as
 * they are, and names from schedulers and exporters are mapped to them.
 */
import { isIP } from "node:net";
import { z } from "zod";

const ALIASES_MAX = 65_536;

export const hostNamesSchema = z
  .strictObject({
    endings: z
      .array(z.string().min(1).max(64))
      .max(100)
      .default([])
      .describe('Suffixes that do not make a name another host: ["-ib", "-bmc"]'),
    aliases: z
      .record(z.string().min(1), z.array(z.string().min(1)).max(100))
      .refine((all) => Object.keys(all).length <= ALIASES_MAX, `expected at most ${ALIASES_MAX} hosts`)
      .default({})
      .describe("What schedulers and exporters call a host, by its name in Ganglia"),
  })
  .prefault({})
  .describe("How to recognize a host that schedulers and exporters call by another name");

export type HostNamesConfig = z.output<typeof hostNamesSchema>;

export const PLAIN_HOST_NAMES: HostNamesConfig = Object.freeze({ endings: [], aliases: {} });

interface HostMatch {
  /** undefined if the name is ambiguous. */
  readonly host: string | undefined;
  /** With several lists of hosts, the match with the lowest distance is used; 0 is an alias. */
  readonly distance: number;
}

interface Known {
  readonly host: string | undefined;
  /** Index of the form, see #formsOf; 0 is the whole name. */
  readonly cut: number;
}

/** Greater than the number of forms. */
const FORM_DISTANCE = 10;

export class HostNames {
  /** In lower case, longest first. */
  readonly #endings: readonly string[];
  readonly #exact: ReadonlySet<string>;
  /** Hosts by each form of their names; created when a name is not identical to one of Ganglia's. */
  #known: Map<string, Known> | undefined;
  #aliases: ReadonlyMap<string, string | undefined> = new Map();

  /** @param hosts Ganglia's names */
  constructor(hosts: Iterable<string>, { endings, aliases }: HostNamesConfig = PLAIN_HOST_NAMES) {
    this.#endings = endings.map((ending) => ending.toLowerCase()).sort((a, b) => b.length - a.length);
    this.#exact = new Set(hosts);
    this.#aliases = this.#aliasesOf(aliases);
  }

  /** @returns Ganglia's name; undefined if no host matches, or several do */
  find(spelling: string): string | undefined {
    return this.match(spelling)?.host;
  }

  /** Like find, to compare several lists of hosts. @returns undefined if no host matches */
  match(spelling: string): HostMatch | undefined {
    if (this.#aliases.size === 0 && this.#exact.has(spelling)) return { host: spelling, distance: 1 };
    for (const [level, form] of this.#formsOf(spelling).entries()) {
      const distance = level * FORM_DISTANCE;
      // Aliases are configured, so they have precedence.
      if (this.#aliases.has(form)) return { host: this.#aliases.get(form), distance };
      if (level === 0 && this.#exact.has(spelling)) return { host: spelling, distance: 1 };
      this.#known ??= this.#allForms();
      const known = this.#known.get(form);
      if (known !== undefined) return { host: known.host, distance: distance + 2 + known.cut };
    }
    return undefined;
  }

  /** @returns the forms of a name, most specific first: the whole name, without domain, without ending */
  #formsOf(spelling: string): string[] {
    const whole = wholeName(spelling);
    if (isIP(whole) !== 0) return [whole];
    const dot = whole.indexOf(".");
    const short = dot > 0 ? whole.slice(0, dot) : whole;
    const ending = this.#endings.find((one) => short.length > one.length && short.endsWith(one));
    return [whole, short, ending === undefined ? short : short.slice(0, -ending.length)];
  }

  #allForms(): Map<string, Known> {
    const all = new Map<string, Known>();
    for (const host of this.#exact) {
      for (const [cut, form] of this.#formsOf(host).entries()) {
        const known = all.get(form);
        if (known === undefined || cut < known.cut) all.set(form, { host, cut });
        else if (cut === known.cut && known.host !== host) all.set(form, { host: undefined, cut });
      }
    }
    return all;
  }

  /** Ignores aliases of hosts that are not in this list, because they belong to another cluster. */
  #aliasesOf(configured: HostNamesConfig["aliases"]): ReadonlyMap<string, string | undefined> {
    const found = new Map<string, string | undefined>();
    for (const [name, aliases] of Object.entries(configured)) {
      const host = this.find(name);
      if (host === undefined) continue;
      for (const alias of aliases.map(wholeName)) {
        found.set(alias, found.has(alias) && found.get(alias) !== host ? undefined : host);
      }
    }
    return found;
  }
}

/** @returns the name in lower case, without port and trailing dot */
function wholeName(spelling: string): string {
  const bracketed = /^\[([^\]]+)\](?::\d+)?$/.exec(spelling)?.[1];
  const name = bracketed ?? (isIP(spelling) === 0 ? spelling.replace(/:\d+$/, "") : spelling);
  return name.toLowerCase().replace(/\.$/, "");
}

export interface ClusterHost {
  readonly cluster: string;
  readonly host: string;
}

/** @returns undefined if no host matches, or several do, because a wrong guess could hide a host that is down */
export function nearestHost(
  clusters: readonly { readonly cluster: string; readonly names: HostNames }[],
  spelling: string,
): ClusterHost | undefined {
  let least = Number.POSITIVE_INFINITY;
  let nearest: ClusterHost | undefined;
  for (const { cluster, names } of clusters) {
    const match = names.match(spelling);
    if (match === undefined || match.distance > least) continue;
    nearest = match.host === undefined || match.distance === least ? undefined : { cluster, host: match.host };
    least = match.distance;
  }
  return nearest;
}
