import { expect, test } from "vitest";
import { abbreviateNames } from "../../../../viewer/web/text/abbreviations.js";
import {
  abbreviateHosts,
  findOmittableDomains,
  knownHosts,
  shortenHosts,
} from "../../../../viewer/web/text/shown-hosts.js";

test.each<[string, string[], string[]]>([
  ["hosts of one site", ["n1.hpc.example.org", "n2.hpc.example.org"], [".hpc.example.org"]],
  ["of several", ["n1.a.org", "n2.b.org", "n3"], [".a.org", ".b.org"]],
  ["a host in two clusters", ["n1.a.org", "n1.a.org"], [".a.org"]],
  ["two hosts with the same name", ["n1.a.org", "n1.b.org"], []],
  ["hosts with and without a domain", ["n1.a.org", "n1"], []],
  ["IP addresses", ["10.0.0.1", "10.0.0.2"], []],
  ["names that are not host names", ["a b.c", "<i>.d", "x=y.e"], []],
  ["hosts without a domain", ["n1", "n2"], []],
  ["names with a leading dot", [".a.org"], []],
  ["very many domains", Array.from({ length: 21 }, (_, i) => `n${i}.d${i}.org`), []],
])("finds the domain to omit for %s", (_label, hosts, expected) => {
  expect(findOmittableDomains(hosts)).toEqual(expected);
});

test.each([
  ["n1.a.org", "n1"],
  ["n[1-3,7].a.org, m1.b.org", "n[1-3,7], m1"],
  ["8 hosts: n[1-8].a.org (khab)", "8 hosts: n[1-8] (khab)"],
  ["n1.a.org.uk", "n1.a.org.uk"],
  ["n1.b.org", "n1"],
])("%s is shown as %s", (text, expected) => {
  knownHosts.value = ["n1.a.org", "m1.b.org"];
  expect(shortenHosts(text)).toBe(expected);
  knownHosts.value = [];
  expect(shortenHosts(text)).toBe(text);
});

test.each([
  ["keeps short names", ["cn001", "login1"], [undefined, undefined]],
  [
    "handles numbers in the middle",
    ["physics-node-0041-infiniband", "physics-node-0042-infiniband"],
    ["physics…0041…", "physics…0042…"],
  ],
  [
    "handles words in the middle",
    ["physics-node-east-infiniband", "physics-node-west-infiniband"],
    ["physics…east…", "physics…west…"],
  ],
  ["no separators", ["physicsnodeproduction1ib", "physicsnodeproduction2ib"], ["…1…", "…2…"]],
  [
    "keeps names that would become identical",
    ["1-aaaaaaaaaaaaaaaa-x", "1-aaaaaaaaaaaaaaaa-aaaaaaaaaaaaaaaa-x"],
    [undefined, undefined],
  ],
])("abbreviation %s", (_label, names, expected) => {
  const found = abbreviateNames(names, 16);
  expect(names.map((name) => found.get(name))).toEqual(expected);
});

test("abbreviates long host names within a string", () => {
  knownHosts.value = ["physics-production-0041-infiniband.a.org", "physics-production-0042-infiniband.a.org"];
  expect(abbreviateHosts("physics-production-0042-infiniband.a.org (2 alerts)")).toBe("physics…0042… (2 alerts)");
  knownHosts.value = [];
});
