import { describe, expect, test } from "vitest";
import { hostNamesSchema } from "../../../core/config/host-names.js";
import { type HostList, NamedHosts } from "../../../core/config/named-hosts.js";

const expected = (name: string, ...clusters: string[]): HostList => ({ names: [name], clusters, isExpected: true });
const node = (name: string, clusters?: string[]): HostList => ({ names: [name], clusters, scheduler: "slurm" });

/** Matches lists with hosts that are given as "cluster/host", separated by spaces. */
function match(lists: readonly HostList[], hosts: string, rules = {}) {
  const pairs = hosts.split(" ").map((text) => text.split("/") as [string, string]);
  const listHosts = (cluster: string) => pairs.flatMap(([name, host]) => (name === cluster ? [host] : []));
  const reported = new Map(pairs.map(([cluster]) => [cluster, listHosts(cluster)]));
  const named = new NamedHosts(lists, reported, hostNamesSchema.parse(rules));
  return { named, found: pairs.flatMap((pair) => (named.find(...pair) ? [pair.join("/")] : [])) };
}

const SITE = { domains: ["site.org"] };

describe("the named hosts", () => {
  test.each<[string, HostList[], string, string[], object?]>([
    ["are none without a list", [], "a/n1", []],
    ["match an expected name in full", [expected("n1", "a")], "a/n1 a/n1.evil.org a/N1 a/n10", ["a/n1"]],
    ["do not lose their expected domain", [expected("n1.site.org", "a")], "a/n1", [], SITE],
    ["are only in their source's clusters", [expected("n1", "a")], "a/n1 b/n1", ["a/n1"]],
    ["exclude a name that is in two of a source's clusters", [expected("n1", "a", "b")], "a/n1 b/n1", []],
    [
      "can share a name if each cluster lists it",
      [expected("n1", "a"), expected("n1", "b")],
      "a/n1 b/n1",
      ["a/n1", "b/n1"],
    ],
    ["include a scheduler's node", [node("n1")], "a/n1 a/n1.evil.org", ["a/n1"]],
    ["exclude a node's name in a foreign domain", [node("n1")], "a/n1.evil.org", [], SITE],
    ["include a node in the site's domain", [node("n1")], "a/n1.site.org a/n1.evil.org", ["a/n1.site.org"], SITE],
    ["have one host per node", [node("n1")], "a/n1.site.org a/n1", ["a/n1"], SITE],
    ["include a node without its domain", [node("n1.site.org")], "a/n1", ["a/n1"]],
    ["include a node's alias", [node("n1")], "a/10.0.0.1", ["a/10.0.0.1"], { aliases: { "10.0.0.1": ["n1"] } }],
    ["include a node with a configured ending", [node("n1")], "a/n1-ib a/n1-x", ["a/n1-ib"], { endings: ["-ib"] }],
    ["exclude a node's name outside the scheduler's clusters", [node("n1", ["a"])], "a/n1 b/n1", ["a/n1"]],
    ["exclude a node whose cluster is ambiguous", [node("n1")], "a/n1 b/n1", []],
    [
      "prefer an expected host as a node",
      [node("n1"), expected("n1.x.org", "a")],
      "a/n1.x.org a/n1 b/n1",
      ["a/n1.x.org"],
    ],
  ])("%s", (_, lists, hosts, names, rules = {}) => {
    const { named, found } = match(lists, hosts, rules);
    expect([found, named.count()]).toEqual([names, names.length]);
  });
});

test("a host that has never reported is named but not counted", () => {
  const { named } = match([expected("n1", "a"), expected("n2", "a")], "a/n1 b/ghost");
  expect([named.find("a", "n2")?.host, named.count("a"), named.count("b")]).toEqual(["n2", 1, 0]);
});

test("an alert without a cluster can refer to any named host", () => {
  const { named } = match([expected("n1", "a")], "a/n1 a/ghost");
  expect([named.find("", "n1")?.host, named.find("", "ghost")]).toEqual(["n1", undefined]);
});

test("a host is unexpected only in a cluster with an expected list", () => {
  const { named } = match([expected("n1", "a"), node("n2")], "a/n1 a/ghost b/n2 b/other");
  const results = [named.isUnexpected("a", "n1"), named.isUnexpected("a", "ghost"), named.isUnexpected("b", "other")];
  expect(results).toEqual([false, true, false]);
});

test("a forged host does not make a node ambiguous", () => {
  const { named } = match([node("n1")], "a/n1.site.org a/n1.evil.org", SITE);
  expect(named.findNode("slurm", "n1")).toEqual({ cluster: "a", host: "n1.site.org", listedAs: "n1" });
});
