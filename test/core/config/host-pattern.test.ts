import fc from "fast-check";
import { expect, test } from "vitest";
import { compileHostPatterns, expandHosts } from "../../../core/config/host-pattern.js";

test.each<[pattern: string, names: string, others: string]>([
  ["node7", "node7", "node07 node70 xnode7"],
  ["node[1-3]", "node1 node3", "node0 node4 node01 node10 node node1x"],
  ["node[01-40]", "node01 node40", "node1 node00 node41 node001"],
  ["node[08-11]", "node08 node10", "node8 node010"],
  ["node[098-101]", "node098 node100", "node98 node0100"],
  ["node[9-11]", "node9 node10", "node09 node010"],
  ["node[1-3,07,12]", "node2 node07 node12", "node7 node4"],
  ["node[3-1]", "", "node1 node2 node3"],
  ["head1,node[01-03,05]", "head1 node05", "node04 head1,node01"],
  [" head1 , ,node1", "head1 node1", " "],
  ["r[1-2]n[01-10].khab", "r1n01.khab r2n10.khab", "r3n01.khab r1n1.khab r1n01"],
  ["r[1-2][0-9]", "r10 r29", "r1 r30 r1[0-9]"],
  ["node[1-3]0", "node10 node30", "node1 node40"],
  ["node[01-04]*", "node01 node04-ib node011", "node05 node1"],
  ["*[1-3]", "node1 3", "node4 node"],
  ["*-[1-3].?", "a-b-3.x", "a-4.x a-1.xy"],
  ["node[1-9]", "node5 node[1-9]", "node[1-8]"],
  ["node[a-c]", "node[a-c]", "nodea"],
  ["node[1-3", "node[1-3", "node1"],
  ["n1", "n1.hpc.example.org n1", "n10.hpc.example.org n1.7 x.n1.org"],
  ["n[1-2]", "n1.a.org n2.a.org", "n3.a.org"],
  ["?[1-2],*9", "n1.a.org n19.a.org", "nn1.a.org x.n9.org"],
  ["n1.a", "n1.a", "n1.a.org n1"],
  ["10", "10", "10.0.0.1"],
  ["node[99999999999999999999]", "node[99999999999999999999]", "node100000000000000000000"],
])("%j matches %j but not %j", (pattern, names, others) => {
  const split = (text: string) => text.split(" ").filter((name) => name !== "");
  expect([...split(names), ...split(others)].filter(compileHostPatterns([pattern]))).toEqual(split(names));
});

test("matches if any pattern matches", () => {
  expect(["a1", "b2", "c3", "d4"].filter(compileHostPatterns(["a*", "b[1-2]", "c3"]))).toEqual(["a1", "b2", "c3"]);
});

test.each<[list: string, names: string | undefined]>([
  ["node1", "node1"],
  ["node[08-11],head1", "node08 node09 node10 node11 head1"],
  ["r[1-2]n[1,3]", "r1n1 r1n3 r2n1 r2n3"],
  ["node[3-1]", ""],
  ["node*", undefined],
  ["node[1-2]?", undefined],
  ["node[1-12]", "node1 node2 node3 node4 node5 node6 node7 node8 node9 node10 node11 node12"],
  ["node[1-13]", undefined],
  ["node[1-12],head1", undefined],
  ["r[1-4]n[1-4]", undefined],
  ["node[1-999999999999999]", undefined],
  [`node[${new Array(5_000).fill("1-999999999").join()}]`, undefined],
])("expands %j to %j with a limit of 12 names", (list, names) => {
  expect(expandHosts(list, 12)?.join(" ")).toBe(names);
});

test("a list matches each of its names", () => {
  const number = fc.integer({ min: 0, max: 120 }).chain((n) => fc.constantFrom(`${n}`, `0${n}`, `00${n}`));
  const range = fc.oneof(
    number,
    fc.tuple(number, number).map(([first, last]) => `${first}-${last}`),
  );
  const numbers = fc.array(range, { minLength: 1, maxLength: 3 }).map((ranges) => `[${ranges.join(",")}]`);
  const text = fc.string({ unit: fc.constantFrom("a", "0", "1", "-", "."), maxLength: 3 });
  const pattern = fc.array(fc.oneof(numbers, text), { minLength: 1, maxLength: 4 }).map((parts) => parts.join(""));
  const lists = fc.array(pattern, { minLength: 1, maxLength: 3 }).map((patterns) => patterns.join(","));
  fc.assert(
    fc.property(lists, (list) => {
      const isNamed = compileHostPatterns([list]);
      expect(expandHosts(list, 2_000)?.filter((name) => !isNamed(name)) ?? []).toEqual([]);
    }),
  );
});

test.each([
  [`*${"[0-9]*".repeat(30)}x`, "1".repeat(60)],
  [`${"[0-999999999]".repeat(30)}x`, "1".repeat(250)],
])("%.20s does not cause catastrophic backtracking", (pattern, name) => {
  const isNamed = compileHostPatterns([pattern]);
  expect([isNamed(name), isNamed(`${name}x`)]).toEqual([false, true]);
});
