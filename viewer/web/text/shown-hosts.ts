/**
 * Shortens host names: compute-0-7 instead of compute-0-7.hpc.example.org. Short names are for display and search only;
 * URLs, queries and commands use full names.
 */
import { computed, signal } from "@preact/signals";
import { getDomain } from "../../../core/config/host-pattern.js";
import { compareHosts, foldHosts } from "../../../core/model/hosts/host-list.js";
import { abbreviateNames } from "./abbreviations.js";

/** Maximum number of domains to omit. If there are more, full names are shown. */
const DOMAINS_MAX = 20;

/**
 * Finds the domains that can be omitted, such as ".example.org". Returns an empty list if two hosts would end up with
 * the same name. This function is pure.
 */
export function findOmittableDomains(hosts: Iterable<string>): readonly string[] {
  const domains = new Set<string>();
  const fullNames = new Map<string, string>();
  for (const host of hosts) {
    const domain = getDomain(host);
    const name = host.slice(0, host.length - domain.length);
    if ((fullNames.get(name) ?? host) !== host) return [];
    fullNames.set(name, host);
    if (domain !== "") domains.add(domain);
  }
  return domains.size > DOMAINS_MAX ? [] : [...domains];
}

/** The names of all hosts, kept up to date by the application. */
export const knownHosts = signal<readonly string[]>([]);

const domains = computed(() => findOmittableDomains(knownHosts.value));

const domainSuffix = computed(() => {
  if (domains.value.length === 0) return undefined;
  const escaped = domains.value.map((domain) => domain.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  return new RegExp(`(?:${escaped.sort((a, b) => b.length - a.length).join("|")})(?![\\w.-])`, "g");
});

/** Strips the omitted domains from a host name, a host list, or any text that contains host names. */
export function shortenHosts(text: string): string {
  return domainSuffix.value === undefined ? text : text.replace(domainSuffix.value, "");
}

/**
 * Names longer than KEPT_LENGTH are abbreviated to BRIEF_LENGTH characters. That is short enough for a name and a value
 * to fit in half the width of a phone screen.
 */
const [KEPT_LENGTH, BRIEF_LENGTH] = [18, 13];
const abbreviatedNames = computed(() => {
  const long = knownHosts.value.map(shortenHosts).filter(({ length }) => length > KEPT_LENGTH);
  return abbreviateNames(long, BRIEF_LENGTH);
});

/**
 * Like `shortenHosts`, but also removes the parts that long names have in common. Use it where text would be truncated.
 */
export function abbreviateHosts(text: string): string {
  return shortenHosts(text).replace(/[\w.-]+/g, (name) => abbreviatedNames.value.get(name) ?? name);
}

/** Number of hosts in an example. */
export const EXAMPLE_HOST_COUNT = 6;

/** Returns examples of the host syntax: a list of the first few hosts, and a pattern if there are many. */
export function listHostExamples(hosts: readonly string[]): string[] {
  const sorted = [...hosts].sort(compareHosts);
  const [, start = "", last = ""] = /^(.*?)\d*(\d)$/.exec(sorted.at(-1) ?? "") ?? [];
  const pattern = hosts.length > EXAMPLE_HOST_COUNT && start !== "" ? [`${start}*${last}`] : [];
  return [foldHosts(sorted.slice(0, EXAMPLE_HOST_COUNT)), ...pattern].filter((text) => text !== "");
}
