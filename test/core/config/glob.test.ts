import { expect, test } from "vitest";
import { expandGlob } from "../../../core/config/config-files.js";
import { compileGlobs } from "../../../core/config/glob.js";

test.each<[string, string, boolean]>([
  ["*", "", true],
  ["*", "anything", true],
  ["node1", "node1", true],
  ["node1", "node10", false],
  ["node1", "Node1", false],
  ["node*", "node", true],
  ["node*", "node12", true],
  ["node*", "xnode", false],
  ["*node", "mynode", true],
  ["*node", "node1", false],
  ["n*e*2", "node12", true],
  ["n*e*2", "node13", false],
  ["a*b*c", "abbbc", true],
  ["a*b*c", "acb", false],
  ["**", "x", true],
  ["a**b", "ab", true],
  ["node?", "node1", true],
  ["node?", "node", false],
  ["node?", "node12", false],
  ["???", "abc", true],
  ["?*?", "a", false],
  ["?*?", "ab", true],
  ["node?", "node🔥", true],
  ["node[1-9]", "node[1-9]", true],
  ["node[1-9]", "node5", false],
  ["a.c", "abc", false],
  ["a.c", "a.c", true],
  ["a*", "a\nb", true],
  ["(a|b)+$", "(a|b)+$", true],
  ["node\\*", "node\\x", true],
  ["*?", "", false],
])("matching pattern %s against %s returns %s", (pattern, name, expected) => {
  expect(compileGlobs([pattern])(name)).toBe(expected);
});

test("matches if any pattern matches", () => {
  const test = compileGlobs(["node*", "head?"]);
  expect(["node1", "head1", "head10", "login"].map(test)).toEqual([true, true, false, false]);
});

test("matches hostile patterns quickly", () => {
  expect(compileGlobs([`${"*a".repeat(255)}b`])("a".repeat(512))).toBe(false);
});

test("agrees with an exhaustive search for all short strings", () => {
  const generateWords = (letters: string, lengthMax: number): string[] => {
    const all = [""];
    for (let from = 0, length = 1; length <= lengthMax; length++) {
      const to = all.length;
      for (; from < to; from++) for (const letter of letters) all.push(all[from] + letter);
    }
    return all;
  };
  const matchNaively = (pattern: string, name: string): boolean => {
    if (pattern === "") return name === "";
    const rest = pattern.slice(1);
    if (pattern[0] === "*") return matchNaively(rest, name) || (name !== "" && matchNaively(pattern, name.slice(1)));
    return name !== "" && (pattern[0] === "?" || pattern[0] === name[0]) && matchNaively(rest, name.slice(1));
  };
  let comparisons = 0;
  for (const pattern of generateWords("ab*?", 4)) {
    const matcher = compileGlobs([pattern]);
    for (const name of generateWords("ab", 5)) {
      if (matcher(name) !== matchNaively(pattern, name))
        throw new Error(`${pattern} on ${name} should be ${matchNaively(pattern, name)}`);
      comparisons++;
    }
  }
  expect(comparisons).toBeGreaterThan(20_000);
});

test.each([
  ["t/*.yaml", ["/etc/t/a.yaml", "/etc/t/b.yaml"]],
  ["*/a.yaml", ["/etc/s/a.yaml", "/etc/t/a.yaml"]],
  ["/srv/x.yaml", ["/srv/x.yaml"]],
  ["../x.yaml", ["/x.yaml"]],
  ["t/.*", ["/etc/t/.a.yaml"]],
])("glob %j finds %j", (pattern, expected) => {
  const tree: Record<string, string[]> = {
    "/etc": ["t", "s"],
    "/etc/t": ["b.yaml", "a.yaml", ".a.yaml", "c.txt"],
    "/etc/s": [],
  };
  expect(expandGlob("/etc", pattern, (directory) => tree[directory] ?? [])).toEqual(expected);
});
