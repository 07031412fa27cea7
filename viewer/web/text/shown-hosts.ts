/**
 * Short names of hosts: compute-0-7 instead of compute-0-7.hpc.example.org. For display and search; addresses, queries and
 * commands have full names.
 */
import { computed, signal } from "@preact/signals";
import { domainOf } from "../../../core/config/host-pattern.js";
import { compareHosts, foldHosts } from "../../../core/model/hosts/host-list.js";
import { abbreviations } from "./abbreviations.js";

/** With more domains, full names are shown. */
const DOMAINS_MAX = 20;

/** @returns domains that can be omitted, such as ".example.org"; none if two hosts would have the same name. Pure. */
export function domainsOf(hosts: Iterable<string>): readonly string[] {
  const domains = new Set<string>();
  const whole = new Map<string, string>();
  for (const host of hosts) {
    const domain = domainOf(host);
    const name = host.slice(0, host.length - domain.length);
    if ((whole.get(name) ?? host) !== host) return [];
    whole.set(name, host);
    if (domain !== "") domains.add(domain);
  }
  return domains.size > DOMAINS_MAX ? [] : [...domains];
}

/** The application keeps them up to date. */
export const knownHosts = signal<readonly string[]>([]);

const domains = computed(() => domainsOf(knownHosts.value));

const ending = computed(() => {
  if (domains.value.length === 0) return undefined;
  const escaped = domains.value.map((domain) => domain.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  return new RegExp(`(?:${escaped.sort((a, b) => b.length - a.length).join("|")})(?![\\w.-])`, "g");
});

/** @param text a host, a list of hosts, or a text that contains hosts */
export function shownHosts(text: string): string {
  return ending.value === undefined ? text : text.replace(ending.value, "");
}

/** Names up to the first length are kept. The second one fits beside a value in half the width of a phone. */
const [KEPT_LENGTH, BRIEF_LENGTH] = [18, 13];
const brief = computed(() => {
  const long = knownHosts.value.map(shownHosts).filter(({ length }) => length > KEPT_LENGTH);
  return abbreviations(long, BRIEF_LENGTH);
});

/** Like shownHosts, for places where text is cut off: long names lose the parts that they have in common. */
export function briefHosts(text: string): string {
  return shownHosts(text).replace(/[\w.-]+/g, (name) => brief.value.get(name) ?? name);
}

/** Number of hosts in an example. */
export const FEW = 6;

/** @returns the first hosts as a list, and a pattern if there are many */
export function writtenHosts(hosts: readonly string[]): string[] {
  const sorted = [...hosts].sort(compareHosts);
  const [, start = "", last = ""] = /^(.*?)\d*(\d)$/.exec(sorted.at(-1) ?? "") ?? [];
  const pattern = hosts.length > FEW && start !== "" ? [`${start}*${last}`] : [];
  return [foldHosts(sorted.slice(0, FEW)), ...pattern].filter((text) => text !== "");
}
