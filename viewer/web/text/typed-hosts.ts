/**
 * Pure functions that match user-entered host names leniently, for read-only pages. Commands and silences require exact
 * names.
 */
import { compileHostPatterns, expandHosts, getDomain } from "../../../core/config/host-pattern.js";

/** Maximum list size for lenient matching. Longer lists must match exactly. */
const NAMES_MAX = 20_000;

const stripZeros = (name: string) => name.replace(/(?<!\d)0+(?=\d)/g, "");
const listNames = (host: string) => [host, host.slice(0, host.length - getDomain(host).length)];

/**
 * Returns the hosts that match a pattern, in the order of `hosts`. It works like compileHostPatterns, but a name that matches no
 * host is also tried with more or fewer leading zeros: cn[01-16] finds cn001 to cn016.
 */
export function findMatchingHosts(pattern: string, hosts: readonly string[]): string[] {
  const exact = new Set(hosts.filter(compileHostPatterns([pattern])));
  const found = new Set([...exact].flatMap(listNames));
  const missing = new Set(
    expandHosts(pattern, NAMES_MAX)
      ?.filter((name) => !found.has(name))
      .map(stripZeros),
  );
  return hosts.filter((host) => exact.has(host) || listNames(host).some((name) => missing.has(stripZeros(name))));
}
