import { expect, test } from "vitest";
import {
  createServerLines,
  selectMostImportant,
} from "../../../../../viewer/web/pages/cluster/servers/server-lines.js";

const createSeries = (host: string, metrics: Record<string, number[]>) =>
  Object.entries(metrics).map(([__name__, values]) => ({ labels: { __name__, host }, values }));

const lines = createServerLines(
  ["head", "login", "nfs1", "nfs2"],
  [
    ...createSeries("head", { load_one: [2, 2], cpu_num: [64, 64], bytes_in: [1, 1], bytes_out: [2, 2] }),
    ...createSeries("login", { load_one: [1, 3], cpu_num: [4, 4] }),
    ...createSeries("nfs1", { io_busymax: [98, 20], bytes_in: [700, 100] }),
  ],
);

test("scales load to a server's cores, disk to 100 %, and network to the busiest server", () => {
  const no = undefined;
  expect(lines.map(({ measures }) => measures.map((entry) => entry?.whole))).toEqual([
    [64, no, 700],
    [4, no, no],
    [no, 100, 700],
    [no, no, no],
  ]);
  expect(lines[0]?.measures[2]?.layer.values).toEqual([3, 3]);
});

test.each([
  [[], ["login", "nfs1"]],
  [["nfs2"], ["nfs1", "nfs2"]],
])("with room for two servers and %j down, shows %j", (down, shown) => {
  expect(selectMostImportant(lines, down, 2).map(({ host }) => host)).toEqual(shown);
});
