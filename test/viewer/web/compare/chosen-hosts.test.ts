import { expect, test } from "vitest";
import { parseQuery } from "../../../../core/promql/parse/parse.js";
import { chosenHosts, formatHosts, hostExpressions } from "../../../../viewer/web/pages/compare/chosen-hosts.js";
import { writtenHosts } from "../../../../viewer/web/text/shown-hosts.js";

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
])("%j", (text, known, unknown) => {
  expect(chosenHosts(text, hosts, racks)).toEqual({ known, unknown });
});

test.each<[string, string[], string[], string[]]>([
  ["cn[01-02]", ["cn001", "cn002", "cn003", "cn101"], ["cn001", "cn002"], []],
  ["cn[09-11]", ["cn9", "cn10"], ["cn9", "cn10"], ["cn11"]],
  ["cn1[01-02]", ["cn011", "cn0101"], ["cn0101"], ["cn102"]],
  ["cn[01-02]", ["cn1", "cn01", "cn02"], ["cn01", "cn02"], []],
  ["r1n7", ["r01n007.a.org", "r10n007.a.org"], ["r01n007.a.org"], []],
])("%j among %j, whatever the number of digits", (text, all, known, unknown) => {
  expect(chosenHosts(text, all)).toEqual({ known, unknown });
});

test.each([
  [["n3", "n1", "n2"], ["n[1-3]"]],
  [Array.from({ length: 200 }, (_, i) => `cn${String(i + 1).padStart(3, "0")}`), ["cn[001-006]", "cn*0"]],
  [Array.from({ length: 9 }, (_, i) => `c-0-${i}.example.org`), ["c-0-[0-5].example.org"]],
  [[], []],
])("examples match existing hosts, %#", (all, written) => {
  expect(writtenHosts(all)).toEqual(written);
  for (const text of written) expect(chosenHosts(text, all).unknown).toEqual([]);
});

test.each<[string, string[], string[]]>([
  ["n1", ["n1.a.org"], []],
  ["n[1-3]", ["n1.a.org", "n2.a.org"], ["n3"]],
  ["n*, m1", ["n1.a.org", "n2.a.org"], ["m1"]],
])("%j without a domain", (text, known, unknown) => {
  expect(chosenHosts(text, ["n1.a.org", "n2.a.org"])).toEqual({ known, unknown });
});

test("hosts written to the address are read back as the same ones", () => {
  for (const host of hosts) expect(chosenHosts(formatHosts([host]), hosts).known).toEqual([host]);
  expect(new Set(chosenHosts(formatHosts(hosts), hosts).known)).toEqual(new Set(hosts));
  expect(formatHosts(["cn1", "cn2", "cn3", "login1"])).toBe("cn[1-3],login1");
});

test("the patterns for queries match exactly these hosts, and are never too long", () => {
  const matching = (names: readonly string[]) => {
    const patterns = hostExpressions(names).map((pattern) => {
      const query = parseQuery(`x{host=~${JSON.stringify(pattern)}}`);
      return query.kind === "selector" ? query.matchers[1] : undefined;
    });
    return hosts.filter((host) => patterns.some((matcher) => matcher?.test?.(host)));
  };
  for (const host of hosts) expect(matching([host])).toEqual([host]);
  expect(matching(hosts)).toEqual(hosts);
  const numbered = Array.from({ length: 200 }, (_, i) => `other${i}`);
  expect(matching([...hosts.slice(1), ...numbered])).toEqual(hosts.slice(1));
  expect(hostExpressions([])).toEqual([]);
  // Only a plain list keeps the collector from reading all hosts.
  expect(hostExpressions(["cn1", "cn2", "nfs.lab"])).toEqual(["cn1|cn2|nfs\\.lab"]);
  const many = Array.from({ length: 400 }, (_, i) => `host-${"x".repeat(i % 7)}-with-a-long-name-${i}.example.org`);
  const expressions = hostExpressions(many);
  expect(expressions.every((one) => one.length <= 3_000)).toBe(true);
});
