import { expect, test } from "vitest";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import {
  buildHostPatterns,
  formatHosts,
  parseHostSelection,
} from "../../../../viewer/web/pages/compare/chosen-hosts.js";
import { listHostExamples } from "../../../../viewer/web/text/shown-hosts.js";

const HOSTILE = ["a,b", "x[1-2]", "c*", "50%25", "<b>", "it's (a) \\ host"];
const hosts = ["cn1", "cn2", "cn3", "cn10", "cn19", "login1", ...HOSTILE];
const racks = new Map([["2", ["cn2", "cn3"]]]);

test.each<[string, string[], string[]]>([
  ["cn[1-3]", ["cn1", "cn2", "cn3"], []],
  ["cn1*, login1", ["cn1", "cn10", "cn19", "login1"], []],
  ["cn?", ["c*", "cn1", "cn2", "cn3"].filter((host) => host !== "c*"), []],
  ["cn[1-2],cn99", ["cn1", "cn2"], ["cn99"]],
  ["cn[3-5]", ["cn3"], ["cn4", "cn5"]],
  ["gpu*", [], ["gpu*"]],
  ["rack 2", ["cn2", "cn3"], []],
  ["rack 9", [], ["rack 9"]],
  ["a,b", ["a,b"], []],
  ["", [], []],
])("resolves the selection %j", (text, known, unknown) => {
  expect(parseHostSelection(text, hosts, racks)).toEqual({ known, unknown });
});

test.each<[string, string[], string[], string[]]>([
  ["cn[01-02]", ["cn001", "cn002", "cn003", "cn101"], ["cn001", "cn002"], []],
  ["cn[09-11]", ["cn9", "cn10"], ["cn9", "cn10"], ["cn11"]],
  ["cn1[01-02]", ["cn011", "cn0101"], ["cn0101"], ["cn102"]],
  ["cn[01-02]", ["cn1", "cn01", "cn02"], ["cn01", "cn02"], []],
  ["r1n7", ["r01n007.a.org", "r10n007.a.org"], ["r01n007.a.org"], []],
])("matches %j among %j, regardless of the number of digits", (text, all, known, unknown) => {
  expect(parseHostSelection(text, all)).toEqual({ known, unknown });
});

test.each([
  [["n3", "n1", "n2"], ["n[1-3]"]],
  [Array.from({ length: 200 }, (_, i) => `cn${String(i + 1).padStart(3, "0")}`), ["cn[001-006]", "cn*0"]],
  [Array.from({ length: 9 }, (_, i) => `c-0-${i}.example.org`), ["c-0-[0-5].example.org"]],
  [[], []],
])("examples match existing hosts (case %#)", (all, written) => {
  expect(listHostExamples(all)).toEqual(written);
  for (const text of written) expect(parseHostSelection(text, all).unknown).toEqual([]);
});

test.each<[string, string[], string[]]>([
  ["n1", ["n1.a.org"], []],
  ["n[1-3]", ["n1.a.org", "n2.a.org"], ["n3"]],
  ["n*, m1", ["n1.a.org", "n2.a.org"], ["m1"]],
])("resolves %j without a domain", (text, known, unknown) => {
  expect(parseHostSelection(text, ["n1.a.org", "n2.a.org"])).toEqual({ known, unknown });
});

test("hosts survive a round trip through the URL", () => {
  for (const host of hosts) expect(parseHostSelection(formatHosts([host]), hosts).known).toEqual([host]);
  expect(new Set(parseHostSelection(formatHosts(hosts), hosts).known)).toEqual(new Set(hosts));
  expect(formatHosts(["cn1", "cn2", "cn3", "login1"])).toBe("cn[1-3],login1");
});

test("query patterns match exactly the selected hosts, and are never too long", () => {
  const findMatchingHosts = (names: readonly string[]) => {
    const patterns = buildHostPatterns(names).map((pattern) => {
      const query = parseQuery(`x{host=~${JSON.stringify(pattern)}}`);
      return query.kind === "selector" ? query.matchers[1] : undefined;
    });
    return hosts.filter((host) => patterns.some((matcher) => matcher?.test?.(host)));
  };
  for (const host of hosts) expect(findMatchingHosts([host])).toEqual([host]);
  expect(findMatchingHosts(hosts)).toEqual(hosts);
  const numbered = Array.from({ length: 200 }, (_, i) => `other${i}`);
  expect(findMatchingHosts([...hosts.slice(1), ...numbered])).toEqual(hosts.slice(1));
  expect(buildHostPatterns([])).toEqual([]);
  // The pattern must be a plain list of names. Otherwise, the collector has to read all hosts.
  expect(buildHostPatterns(["cn1", "cn2", "nfs.lab"])).toEqual(["cn1|cn2|nfs\\.lab"]);
  const many = Array.from({ length: 400 }, (_, i) => `host-${"x".repeat(i % 7)}-with-a-long-name-${i}.example.org`);
  const expressions = buildHostPatterns(many);
  expect(expressions.every((entry) => entry.length <= 3_000)).toBe(true);
});
