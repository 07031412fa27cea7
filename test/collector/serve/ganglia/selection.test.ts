import { describe, expect, test } from "vitest";
import { WILDCARD } from "../../../../collector/serve/ganglia/path.js";
import {
  type ExactSelection,
  type Selection,
  selectExact,
  selectPath,
  selectServedSummaries,
} from "../../../../collector/serve/ganglia/selection.js";
import { NONE } from "../../../../core/model/hosts/cluster-index.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { createFakeSummaries } from "../../../support/fake-summaries.js";

const khab = new FakeCluster("khab").frame(1, 1_000_000);
for (const host of ["n1", "n2", "left", "silent"]) khab.host(host);
khab.set("n1", createMeta("load_one"), 0.5);
khab.set("n1", createMeta("os_name", { type: "string" }), "Linux");
khab.set("n2", createMeta("load_one"), Number.NaN);
khab.leave("left");
khab.host("silent", {}, 0);
const other = new FakeCluster("other");

function formatSelection(selection: Selection): string {
  if (selection.kind === "all") return "all";
  if (selection.kind === "summaries") return `summaries of ${selection.summaries.kind} ${selection.summaries.name}`;
  const { name } = selection.view.index;
  if (selection.kind === "cluster") return name;
  const host = selection.view.index.host(selection.row)?.name;
  return selection.kind === "host" ? `${name} > ${host}` : `${name} > ${host} > ${selection.metric}`;
}

test.each<[string[], string]>([
  [[], "all"],
  [["khab"], "khab"],
  [["other"], "other"],
  [["khab", "n1"], "khab > n1"],
  [["khab", "n1", "load_one"], "khab > n1 > load_one"],
  [["khab", "n1", "os_name"], "khab > n1 > os_name"],
  [["khab", "n1", "load_one", "deeper"], "khab > n1 > load_one"],
  [["nosuch"], "all"],
  [["nosuch", "n1"], "all"],
  [[""], "all"],
  [["", "khab"], "all"],
  [["Khab"], "all"],
  [["khab "], "all"],
  [["khab", "nosuch"], "khab"],
  [["khab", "nosuch", "load_one"], "khab"],
  [["khab", "", "load_one"], "khab"],
  [["khab", "N1"], "khab"],
  [["khab", "left"], "khab"],
  [["khab", "silent"], "khab"],
  [["khab", "n1", "nosuch"], "khab > n1"],
  [["khab", "n1", ""], "khab > n1"],
  [["khab", "n1", "LOAD_ONE"], "khab > n1"],
  [["khab", "n2", "load_one"], "khab > n2 > load_one"],
  [["khab", "n2", "os_name"], "khab > n2"],
  [["other", "n1"], "other"],
])("%j selects %s", (path, expected) => {
  expect(formatSelection(selectPath([khab, other], path))).toBe(expected);
});

describe("summaries without hosts", () => {
  const views = [khab, other];
  const reported = [
    createFakeSummaries("grid", "far"),
    createFakeSummaries("cluster", "khab"),
    createFakeSummaries("grid", "other"),
    createFakeSummaries("grid", "two"),
  ];
  const summaries = selectServedSummaries(views, [...reported, createFakeSummaries("cluster", "two")]);

  test("are omitted for clusters whose hosts are known, but not for a grid with the same name", () => {
    expect(summaries.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
      "grid far",
      "grid other",
      "grid two",
      "cluster two",
    ]);
  });

  test.each<[string[], string]>([
    [["far"], "summaries of grid far"],
    [["far", "khab"], "summaries of grid far"],
    [["far", ""], "summaries of grid far"],
    [["Far"], "all"],
    [["khab"], "khab"],
    [["other"], "other"],
    [["two"], "summaries of cluster two"],
  ])("%j selects %s", (path, expected) => {
    expect(formatSelection(selectPath(views, path, summaries))).toBe(expected);
  });

  test.each<[string[], string[]]>([
    [["far"], ["grid far"]],
    [["far", "x"], ["grid far, empty"]],
    [["other"], ["other"]],
    [["nosuch"], []],
    [[""], []],
    [["*"], []],
    [[WILDCARD], ["khab", "other", "grid far", "grid other", "grid two", "cluster two"]],
    [["khab", WILDCARD], ["khab: every host"]],
    [["khab", "n1"], ["khab: n1"]],
    [["khab", "nosuch"], ["khab: none"]],
    [["khab", "left"], ["khab: none"]],
    [["khab", "n1", "load_one"], ["khab: n1 load_one"]],
    [["khab", WILDCARD, "load_one"], ["khab: every host load_one"]],
    [["khab", "n1", WILDCARD], ["khab: n1"]],
    [
      [WILDCARD, "n1"],
      ["khab: n1", "other: none", "grid far, empty", "grid other, empty", "grid two, empty", "cluster two, empty"],
    ],
  ])("with exact matching, %j selects %j", (path, expected) => {
    expect([...selectExact(views, path, summaries)].map(formatExactSelection)).toEqual(expected);
  });

  function formatExactSelection(selected: ExactSelection): string {
    if (selected.kind === "summaries")
      return `${selected.summaries.kind} ${selected.summaries.name}${selected.found ? "" : ", empty"}`;
    const { view, row, metric, whole } = selected;
    if (whole) return view.index.name;
    const host = row === undefined ? "every host" : row === NONE ? "none" : view.index.host(row)?.name;
    return `${view.index.name}: ${host}${metric === undefined ? "" : ` ${metric}`}`;
  }
});
