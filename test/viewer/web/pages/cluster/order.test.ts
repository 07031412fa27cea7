import { expect, test } from "vitest";
import {
  formatRackTitle,
  groupByRack,
  sortByName,
  sortBySimilarity,
  sortByValue,
  withoutServers,
} from "../../../../../viewer/web/pages/cluster/carpet/blocks.js";
import { DOWN } from "../../../../../viewer/web/pages/cluster/carpet/codes.js";
import { shortenNames } from "../../../../../viewer/web/pages/cluster/carpet/layout.js";

const hosts = ["n10", "n2", "n1", "login"];

test("ordering by rack sorts racks and hosts naturally, with rackless hosts last", () => {
  expect(groupByRack(hosts, ["r10", "r9", "r10", ""])).toEqual([
    { rack: "r9", hosts: [1] },
    { rack: "r10", hosts: [2, 0] },
    { rack: "", hosts: [3] },
  ]);
  expect(groupByRack(hosts, ["", "", "", ""])).toEqual([{ rack: undefined, hosts: [3, 2, 1, 0] }]);
});

test.each([
  ["a block left empty is removed too", ["login"], ["1", "1", "1", ""], [{ rack: "1", hosts: [2, 1, 0] }]],
  [
    "the remaining hosts form one block if only servers have a rack",
    ["login"],
    ["", "", "", "1"],
    [{ rack: undefined, hosts: [2, 1, 0] }],
  ],
  ["servers stay if there are no other hosts", hosts, ["", "", "", ""], [{ rack: undefined, hosts: [3, 2, 1, 0] }]],
])("removes servers from the carpet: %s", (_, servers, racks, blocks) => {
  expect(withoutServers(servers, hosts, groupByRack(hosts, racks))).toEqual(blocks);
});

test("ordering by value puts the busiest hosts first and down hosts last", () => {
  const codes = Uint8Array.from([5, 5, 9, 9, DOWN, DOWN, 9, 8]);
  expect(sortByValue(sortByName(hosts), codes, 2)).toEqual([1, 3, 0, 2]);
});

test("ordering by similarity groups hosts that were busy at the same time", () => {
  const width = 48;
  const jobs = [0, 1, 0, 2, 1, 2, 0, 1, 2];
  const codes = new Uint8Array(jobs.length * width);
  for (const [host, job] of jobs.entries()) codes.fill(60, host * width + job * 16, host * width + (job + 1) * 16);
  const order = sortBySimilarity(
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
])("shortens the names %j", (names, short) => {
  expect(shortenNames(names)).toEqual(short);
});

test('does not repeat the word "rack" in a rack\'s label', () => {
  expect(["1", "rack-7", "", undefined].map(formatRackTitle)).toEqual(["Rack 1", "rack-7", "No rack", "All hosts"]);
});
