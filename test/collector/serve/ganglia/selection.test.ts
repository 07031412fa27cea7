import { describe, expect, test } from "vitest";
import { EVERY } from "../../../../collector/serve/ganglia/path.js";
import {
  type ExactSelection,
  type Selection,
  selectExact,
  selectPath,
  servedSummaries,
} from "../../../../collector/serve/ganglia/selection.js";
import { NONE } from "../../../../core/model/hosts/cluster-index.js";
import { MadeCluster, metaOf } from "../../../support/fake-cluster.js";
import { madeSummaries } from "../../../support/fake-summaries.js";

const khab = new MadeCluster("khab").frame(1, 1_000_000);
for (const host of ["n1", "n2", "left", "silent"]) khab.host(host);
khab.set("n1", metaOf("load_one"), 0.5);
khab.set("n1", metaOf("os_name", { type: "string" }), "Linux");
khab.set("n2", metaOf("load_one"), Number.NaN);
khab.leave("left");
khab.host("silent", {}, 0);
const other = new MadeCluster("other");

function words(selection: Selection): string {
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
  expect(words(selectPath([khab, other], path))).toBe(expected);
});

describe("summaries without hosts", () => {
  const views = [khab, other];
  const reported = [
    madeSummaries("grid", "far"),
    madeSummaries("cluster", "khab"),
    madeSummaries("grid", "other"),
    madeSummaries("grid", "two"),
  ];
  const summaries = servedSummaries(views, [...reported, madeSummaries("cluster", "two")]);

  test("are omitted for clusters known with their hosts, but not for a grid with the same name", () => {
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
    expect(words(selectPath(views, path, summaries))).toBe(expected);
  });

  test.each<[string[], string[]]>([
    [["far"], ["grid far"]],
    [["far", "x"], ["grid far, empty"]],
    [["other"], ["other"]],
    [["nosuch"], []],
    [[""], []],
    [["*"], []],
    [[EVERY], ["khab", "other", "grid far", "grid other", "grid two", "cluster two"]],
    [["khab", EVERY], ["khab: every host"]],
    [["khab", "n1"], ["khab: n1"]],
    [["khab", "nosuch"], ["khab: none"]],
    [["khab", "left"], ["khab: none"]],
    [["khab", "n1", "load_one"], ["khab: n1 load_one"]],
    [["khab", EVERY, "load_one"], ["khab: every host load_one"]],
    [["khab", "n1", EVERY], ["khab: n1"]],
    [
      [EVERY, "n1"],
      ["khab: n1", "other: none", "grid far, empty", "grid other, empty", "grid two, empty", "cluster two, empty"],
    ],
  ])("an exact %j selects %j", (path, expected) => {
    expect([...selectExact(views, path, summaries)].map(exactWords)).toEqual(expected);
  });

  function exactWords(selected: ExactSelection): string {
    if (selected.kind === "summaries")
      return `${selected.summaries.kind} ${selected.summaries.name}${selected.found ? "" : ", empty"}`;
    const { view, row, metric, whole } = selected;
    if (whole) return view.index.name;
    const host = row === undefined ? "every host" : row === NONE ? "none" : view.index.host(row)?.name;
    return `${view.index.name}: ${host}${metric === undefined ? "" : ` ${metric}`}`;
  }
});
