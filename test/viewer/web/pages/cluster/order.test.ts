import { expect, test } from "vitest";
import {
  byName,
  byRack,
  bySimilarity,
  byValue,
  rackTitle,
  without,
} from "../../../../../viewer/web/pages/cluster/carpet/blocks.js";
import { DOWN } from "../../../../../viewer/web/pages/cluster/carpet/codes.js";
import { shortNames } from "../../../../../viewer/web/pages/cluster/carpet/layout.js";

const hosts = ["n10", "n2", "n1", "login"];

test("by rack: racks and hosts in natural order, hosts without a rack last", () => {
  expect(byRack(hosts, ["r10", "r9", "r10", ""])).toEqual([
    { rack: "r9", hosts: [1] },
    { rack: "r10", hosts: [2, 0] },
    { rack: "", hosts: [3] },
  ]);
  expect(byRack(hosts, ["", "", "", ""])).toEqual([{ rack: undefined, hosts: [3, 2, 1, 0] }]);
});

test.each([
  ["their empty block goes too", ["login"], ["1", "1", "1", ""], [{ rack: "1", hosts: [2, 1, 0] }]],
  [
    "if only they have a rack, the rest is one block",
    ["login"],
    ["", "", "", "1"],
    [{ rack: undefined, hosts: [2, 1, 0] }],
  ],
  ["they stay if there are no other hosts", hosts, ["", "", "", ""], [{ rack: undefined, hosts: [3, 2, 1, 0] }]],
])("servers leave the carpet: %s", (_, servers, racks, blocks) => {
  expect(without(servers, hosts, byRack(hosts, racks))).toEqual(blocks);
});

test("by value: the busiest first, hosts that are down last", () => {
  const codes = Uint8Array.from([5, 5, 9, 9, DOWN, DOWN, 9, 8]);
  expect(byValue(byName(hosts), codes, 2)).toEqual([1, 3, 0, 2]);
});

test("by similarity: hosts that were busy at the same time are together", () => {
  const width = 48;
  const jobs = [0, 1, 0, 2, 1, 2, 0, 1, 2];
  const codes = new Uint8Array(jobs.length * width);
  for (const [host, job] of jobs.entries()) codes.fill(60, host * width + job * 16, host * width + (job + 1) * 16);
  const order = bySimilarity(
    jobs.map((_, i) => i),
    codes,
    width,
  );
  expect([...order].sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  expect(order.map((host) => jobs[host]).join("")).toMatch(/^(\d)\1\1(\d)\2\2(\d)\3\3$/);
});

test.each([
  [
    ["cn101", "cn102", "cn140"],
    ["101", "102", "140"],
  ],
  [
    ["n1.example.org", "n2.example.org"],
    ["1", "2"],
  ],
  [
    ["cn01", "gpu01"],
    ["01", "01"],
  ],
  [
    ["login", "cn01"],
    ["login", "cn01"],
  ],
  [["alone7"], ["7"]],
  [[], []],
])("short names of %j", (names, short) => {
  expect(shortNames(names)).toEqual(short);
});

test("a rack is not called a rack twice", () => {
  expect(["1", "rack-7", "", undefined].map(rackTitle)).toEqual(["Rack 1", "rack-7", "No rack", "All hosts"]);
});
