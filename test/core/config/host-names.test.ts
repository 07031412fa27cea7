import { describe, expect, test } from "vitest";
import { HostNames, hostNamesSchema, nearestHost } from "../../../core/config/host-names.js";

const IB = hostNamesSchema.parse({ endings: ["-ib", "-gpu-ib"] });
const namesOf = (hosts: readonly string[], config: object = { endings: ["-ib"] }) =>
  new HostNames(hosts, hostNamesSchema.parse(config));

/** 500 names: cn001 ... */
const PLAIN = Array.from({ length: 500 }, (_, i) => `cn${String(i + 1).padStart(3, "0")}`);
const SPELLINGS: readonly (readonly [string, (name: string) => string])[] = [
  ["as it is", (name) => name],
  ["upper case with domain", (name) => `${name.toUpperCase()}.cluster.local`],
  ["of another network", (name) => `${name}-ib`],
  ["with port", (name) => `${name}:9100`],
];

describe("500 hosts are found", () => {
  test.each(
    SPELLINGS.flatMap(([known, ofGanglia]) =>
      SPELLINGS.map(([asked, spell]) => [known, asked, ofGanglia, spell] as const),
    ),
  )("if Ganglia's names are %s and the others are %s", (_known, _asked, ofGanglia, spell) => {
    const names = new HostNames(PLAIN.map(ofGanglia), IB);
    expect(PLAIN.map((name) => names.find(spell(name)))).toEqual(PLAIN.map(ofGanglia));
  });
});

test.each<[string, readonly string[], string, string | undefined]>([
  ["an unknown name", ["cn1"], "cn2", undefined],
  ["the beginning of a name", ["cn17"], "cn1", undefined],
  ["two domains, name without one", ["cn1.a.org", "cn1.b.org"], "cn1", undefined],
  ["two domains, name with another one", ["cn1.a.org", "cn1.b.org"], "cn1.c.org", undefined],
  ["two domains, name with one of them", ["cn1.a.org", "cn1.b.org"], "CN1.b.org.", "cn1.b.org"],
  ["the whole name has precedence over the short one", ["cn1.a.org", "cn1"], "cn1", "cn1"],
  ["a missing domain is preferred to a missing ending", ["cn1-ib", "cn1.a.org"], "cn1", "cn1.a.org"],
  ["a separate host, although its name has the ending", ["cn1", "cn1-ib"], "cn1-ib", "cn1-ib"],
  ["names that differ only in case", ["CN1", "cn1"], "cn1", "cn1"],
  ["an ambiguous name", ["CN1", "cn1"], "Cn1", undefined],
  ["addresses have no domain", ["10.0.0.1"], "10.0.0.2", undefined],
  ["an address with port", ["10.0.0.1"], "10.0.0.1:9100", "10.0.0.1"],
  ["an IPv6 address with port", ["fd00::1"], "[fd00::1]:9100", "fd00::1"],
  ["only an ending", ["cn1"], "-ib", undefined],
  ["names of JavaScript properties", ["cn1"], "constructor", undefined],
  ["an empty name", ["cn1"], "", undefined],
])("%s", (_what, hosts, spelling, found) => {
  expect(namesOf(hosts).find(spelling)).toBe(found);
});

test("the longest matching ending is removed", () => {
  expect(new HostNames(["cn1"], IB).find("cn1-gpu-ib")).toBe("cn1");
});

describe("aliases have precedence", () => {
  test.each<[string, Record<string, string[]>, string, string | undefined]>([
    ["over unknown names", { cn1: ["blade-7"] }, "BLADE-7.cluster", "cn1"],
    ["over a host of that name", { cn1: ["cn2"] }, "cn2", "cn1"],
    ["not over a longer name", { cn1: ["cn3"] }, "cn3.a.org", "cn3.a.org"],
    ["unless their host is unknown", { other: ["cn2"] }, "cn2", "cn2"],
    ["even if the host is written differently", { "CN1.a.org": ["blade-7"] }, "blade-7", "cn1"],
    ["unless two hosts have the same", { cn1: ["blade-7"], cn2: ["blade-7"] }, "blade-7", undefined],
  ])("%s", (_what, aliases, spelling, found) => {
    expect(namesOf(["cn1", "cn2", "cn3.a.org"], { aliases }).find(spelling)).toBe(found);
  });
});

test.each<[string, string, string]>([
  ["an alias", "blade-7", "cn1"],
  ["the identical name", "cn1", "CN1"],
  ["a name without domain", "cn1", "cn1.a.org"],
])("%s has precedence over the next entry", (_what, nearer, farther) => {
  const distance = (spelling: string) => namesOf(["cn1"], { aliases: { cn1: ["blade-7"] } }).match(spelling)?.distance;
  expect(distance(nearer)).toBeLessThan(distance(farther) as number);
});

describe("the less shortened host name wins", () => {
  /** Both orders, because the result must not depend on which host or cluster is known first. */
  const bothOrders = (hosts: readonly string[]) => [hosts, [...hosts].reverse()];

  /** Puts each host into a cluster of its own. */
  function findAmongClusters(hosts: readonly string[], spelling: string): string | undefined {
    const clusters = hosts.map((host, i) => ({ cluster: `c${i}`, names: namesOf([host]) }));
    return nearestHost(clusters, spelling)?.host;
  }

  describe.each<[string, string, string[], string | undefined]>([
    ["the identical name over another case", "cn1", ["cn1", "CN1"], "cn1"],
    ["the whole name over one without its domain", "CN1", ["cn1", "cn1.a.org"], "cn1"],
    ["a name without its domain over one without its ending", "cn1", ["cn1.a.org", "cn1-ib"], "cn1.a.org"],
    ["one name over two that are shortened more", "CN1", ["cn1.a.org", "cn1.b.org", "cn1"], "cn1"],
    ["the requested name with its domain", "CN1.a.org", ["cn1.a.org", "cn1"], "cn1.a.org"],
    ["the requested name with its ending", "cn1-ib.a.org", ["cn1-ib.b.org", "cn1"], "cn1-ib.b.org"],
    ["none of two that are shortened equally", "cn1", ["cn1.a.org", "cn1.b.org", "cn1-ib"], undefined],
  ])("%s", (_what, spelling, hosts, expected) => {
    test("within a cluster", () => {
      expect(bothOrders(hosts).map((order) => namesOf(order).find(spelling))).toEqual([expected, expected]);
    });

    test("among clusters", () => {
      expect(bothOrders(hosts).map((order) => findAmongClusters(order, spelling))).toEqual([expected, expected]);
    });
  });

  test("an ambiguous match is not replaced by a more shortened one in another cluster", () => {
    const ambiguous = { cluster: "a", names: namesOf(["cn1.a.org", "cn1.b.org"]) };
    const farther = { cluster: "b", names: namesOf(["cn1-ib"]) };
    expect(nearestHost([ambiguous, farther], "cn1")).toBeUndefined();
    expect(nearestHost([farther, ambiguous], "cn1")).toBeUndefined();
    expect(nearestHost([farther], "cn1")).toEqual({ cluster: "b", host: "cn1-ib" });
  });
});
