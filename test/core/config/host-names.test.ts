import { describe, expect, test } from "vitest";
import { findNearestHost, HostNames, hostNamesSchema } from "../../../core/config/host-names.js";

const IB = hostNamesSchema.parse({ endings: ["-ib", "-gpu-ib"] });
const createHostNames = (hosts: readonly string[], config: object = { endings: ["-ib"] }) =>
  new HostNames(hosts, hostNamesSchema.parse(config));

/** 500 plain host names, starting with cn001. */
const PLAIN_NAMES = Array.from({ length: 500 }, (_, i) => `cn${String(i + 1).padStart(3, "0")}`);
const SPELLINGS: readonly (readonly [string, (name: string) => string])[] = [
  ["plain", (name) => name],
  ["upper-case, fully qualified", (name) => `${name.toUpperCase()}.cluster.local`],
  ["network-suffixed", (name) => `${name}-ib`],
  ["host:port", (name) => `${name}:9100`],
];

describe("name matching across 500 hosts", () => {
  test.each(
    SPELLINGS.flatMap(([gangliaSpelling, spellForGanglia]) =>
      SPELLINGS.map(([otherSpelling, spell]) => [gangliaSpelling, otherSpelling, spellForGanglia, spell] as const),
    ),
  )(
    "matches %s names in Ganglia with %s names from other sources",
    (_gangliaSpelling, _otherSpelling, spellForGanglia, spell) => {
      const names = new HostNames(PLAIN_NAMES.map(spellForGanglia), IB);
      expect(PLAIN_NAMES.map((name) => names.find(spell(name)))).toEqual(PLAIN_NAMES.map(spellForGanglia));
    },
  );
});

test.each<[string, readonly string[], string, string | undefined]>([
  ["does not find an unknown name", ["cn1"], "cn2", undefined],
  ["does not match a prefix of a name", ["cn17"], "cn1", undefined],
  ["does not match a short name that exists in two domains", ["cn1.a.org", "cn1.b.org"], "cn1", undefined],
  ["does not match a name in a third domain", ["cn1.a.org", "cn1.b.org"], "cn1.c.org", undefined],
  ["picks the host in the given domain", ["cn1.a.org", "cn1.b.org"], "CN1.b.org.", "cn1.b.org"],
  ["prefers an exact match to a shortened name", ["cn1.a.org", "cn1"], "cn1", "cn1"],
  ["prefers stripping a domain to stripping a suffix", ["cn1-ib", "cn1.a.org"], "cn1", "cn1.a.org"],
  ["finds a separate host whose name has the suffix", ["cn1", "cn1-ib"], "cn1-ib", "cn1-ib"],
  ["distinguishes names that differ only in case", ["CN1", "cn1"], "cn1", "cn1"],
  ["does not match an ambiguous name", ["CN1", "cn1"], "Cn1", undefined],
  ["does not strip a domain from an address", ["10.0.0.1"], "10.0.0.2", undefined],
  ["ignores the port of an IPv4 address", ["10.0.0.1"], "10.0.0.1:9100", "10.0.0.1"],
  ["ignores the port of an IPv6 address", ["fd00::1"], "[fd00::1]:9100", "fd00::1"],
  ["does not match a bare suffix", ["cn1"], "-ib", undefined],
  ["does not match a JavaScript property name", ["cn1"], "constructor", undefined],
  ["does not match an empty name", ["cn1"], "", undefined],
])("%s", (_name, hosts, spelling, expectedHost) => {
  expect(createHostNames(hosts).find(spelling)).toBe(expectedHost);
});

test("removes the longest matching suffix", () => {
  expect(new HostNames(["cn1"], IB).find("cn1-gpu-ib")).toBe("cn1");
});

describe("aliases", () => {
  test.each<[string, Record<string, string[]>, string, string | undefined]>([
    ["an alias resolves an otherwise unknown name", { cn1: ["blade-7"] }, "BLADE-7.cluster", "cn1"],
    ["an alias takes precedence over a host with the same name", { cn1: ["cn2"] }, "cn2", "cn1"],
    ["an exact, fully qualified name takes precedence over an alias", { cn1: ["cn3"] }, "cn3.a.org", "cn3.a.org"],
    ["an alias of an unknown host is ignored", { other: ["cn2"] }, "cn2", "cn2"],
    ["an alias applies even if its host name is spelled differently", { "CN1.a.org": ["blade-7"] }, "blade-7", "cn1"],
    ["an alias shared by two hosts matches neither", { cn1: ["blade-7"], cn2: ["blade-7"] }, "blade-7", undefined],
  ])("%s", (_name, aliases, spelling, expectedHost) => {
    expect(createHostNames(["cn1", "cn2", "cn3.a.org"], { aliases }).find(spelling)).toBe(expectedHost);
  });
});

test.each<[string, string, string]>([
  ["an alias", "blade-7", "cn1"],
  ["the identical name", "cn1", "CN1"],
  ["a name without domain", "cn1", "cn1.a.org"],
])("%s takes precedence over the next weaker kind of match", (_name, strongerMatch, weakerMatch) => {
  const getMatchDistance = (spelling: string) =>
    createHostNames(["cn1"], { aliases: { cn1: ["blade-7"] } }).match(spelling)?.distance;
  expect(getMatchDistance(strongerMatch)).toBeLessThan(getMatchDistance(weakerMatch) as number);
});

describe("choosing the closest match", () => {
  /**
   * Returns the hosts in forward and reverse order, because the result must not depend on which host or cluster is
   * known first.
   */
  const listBothOrders = (hosts: readonly string[]) => [hosts, [...hosts].reverse()];

  /** Looks up a name with each host placed in a separate cluster. */
  function findAmongClusters(hosts: readonly string[], spelling: string): string | undefined {
    const clusters = hosts.map((host, i) => ({ cluster: `c${i}`, names: createHostNames([host]) }));
    return findNearestHost(clusters, spelling)?.host;
  }

  describe.each<[string, string, string[], string | undefined]>([
    ["prefers an exact match to a case-insensitive match", "cn1", ["cn1", "CN1"], "cn1"],
    ["prefers a full match to a match with the domain stripped", "CN1", ["cn1", "cn1.a.org"], "cn1"],
    ["prefers a stripped domain to a stripped suffix", "cn1", ["cn1.a.org", "cn1-ib"], "cn1.a.org"],
    ["prefers one close match to two weaker matches", "CN1", ["cn1.a.org", "cn1.b.org", "cn1"], "cn1"],
    ["prefers the host with the requested domain", "CN1.a.org", ["cn1.a.org", "cn1"], "cn1.a.org"],
    ["prefers the host with the requested suffix", "cn1-ib.a.org", ["cn1-ib.b.org", "cn1"], "cn1-ib.b.org"],
    ["finds no host if two matches are equally close", "cn1", ["cn1.a.org", "cn1.b.org", "cn1-ib"], undefined],
  ])("%s", (_name, spelling, hosts, expected) => {
    test("within a cluster", () => {
      expect(listBothOrders(hosts).map((order) => createHostNames(order).find(spelling))).toEqual([expected, expected]);
    });

    test("across clusters", () => {
      expect(listBothOrders(hosts).map((order) => findAmongClusters(order, spelling))).toEqual([expected, expected]);
    });
  });

  test("does not resolve an ambiguous match to a weaker match in another cluster", () => {
    const ambiguous = { cluster: "a", names: createHostNames(["cn1.a.org", "cn1.b.org"]) };
    const weakerMatch = { cluster: "b", names: createHostNames(["cn1-ib"]) };
    expect(findNearestHost([ambiguous, weakerMatch], "cn1")).toBeUndefined();
    expect(findNearestHost([weakerMatch, ambiguous], "cn1")).toBeUndefined();
    expect(findNearestHost([weakerMatch], "cn1")).toEqual({ cluster: "b", host: "cn1-ib" });
  });
});
