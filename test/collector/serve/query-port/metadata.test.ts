import { beforeEach, describe, expect, test } from "vitest";
import { metadataAnswer, readChanges } from "../../../../core/wire/query-port/index.js";
import { makeExtension } from "../../../support/extension-server.js";
import { MadeCluster, metaOf } from "../../../support/fake-cluster.js";

const load = metaOf("load_one", {
  units: " ",
  tmaxS: 70,
  dmaxS: 0,
  extra: [
    ["GROUP", "load"],
    ["DESC", "One minute load average"],
    ["TITLE", "One Minute Load Average"],
  ],
});

let made: ReturnType<typeof makeExtension>;
let khab: MadeCluster;
beforeEach(() => {
  made = makeExtension();
  khab = new MadeCluster("khab").frame(1, made.clock.nowMs());
  for (const host of ["a", "b", "c"]) khab.host(host);
  khab.set("a", load, 1);
  khab.set("b", load, 2);
  khab.set("c", load, 3);
  khab.set("a", metaOf("os", { type: "string", slope: "zero" }), "Linux");
  khab.index.column("named only", "number");
  made.current.clusters.push(khab, new MadeCluster("other"));
});

const metadata = async (line = "grate:2/metadata") => metadataAnswer.read((await made.answer(line)).text);

test("every metric with its description and number of hosts", async () => {
  khab.set("b", load, undefined);
  const { clusters } = await metadata();
  expect(clusters).toEqual([
    {
      name: "khab",
      hosts: 3,
      hostNames: [],
      metrics: [
        { name: "load_one", kind: "number", meta: load, hosts: 2 },
        { name: "os", kind: "text", meta: metaOf("os", { type: "string", slope: "zero" }), hosts: 1 },
      ],
    },
    { name: "other", hosts: 0, hostNames: [], metrics: [] },
  ]);
});

test("a host that has left no longer counts, but its metrics are still listed", async () => {
  khab.leave("a");
  const [cluster] = (await metadata()).clusters;
  expect(cluster?.hosts).toBe(2);
  expect(cluster?.metrics.map(({ name, hosts }) => [name, hosts])).toEqual([
    ["load_one", 2],
    ["os", 0],
  ]);
});

test("of one cluster, with its hosts", async () => {
  const { clusters } = await metadata("grate:2/metadata?cluster=khab&hosts=yes");
  expect(clusters.map(({ name, hostNames }) => [name, hostNames])).toEqual([["khab", ["a", "b", "c"]]]);
});

test("of an unknown cluster: nothing", async () => {
  expect((await metadata("grate:2/metadata?cluster=nosuch")).clusters).toEqual([]);
});

describe("changes include the summaries that sources report", () => {
  const summaries = (name: string, kind: "grid" | "cluster", sum = 1) => ({
    kind,
    name,
    source: "child",
    authority: "http://child/",
    facts: { owner: "unspecified", latlong: "unspecified", url: "unspecified" },
    timeMs: made.clock.nowMs(),
    tmaxS: 15,
    summary: { hostsUp: 3, hostsDown: 1, metrics: [{ meta: metaOf("load_one"), sum, num: 3, decimals: 2 }] },
  });
  const summariesIn = async (line: string) =>
    readChanges((await made.answer(line)).text).summaries?.map(({ name, kind, full, metrics }) => [
      kind,
      name,
      full,
      metrics.map(({ sum }) => sum),
    ]);

  test("all of them for a reader that has nothing, then only new ones", async () => {
    made.current.reported.push(summaries("far", "grid", 1.5), summaries("near", "cluster", 7));
    made.current.taken(khab);
    const whole = [
      ["grid", "far", true, [1.5]],
      ["cluster", "near", true, [7]],
    ];
    expect(await summariesIn("grate:2/changes")).toEqual(whole);
    made.current.taken(khab.frame(2, made.clock.nowMs()));
    made.current.taken(khab.frame(3, made.clock.nowMs()));
    made.current.reported[0] = summaries("far", "grid", 2.5);
    expect(await summariesIn("grate:2/changes?since=i1-2")).toEqual([
      ["grid", "far", true, [2.5]],
      ["cluster", "near", false, []],
    ]);
    expect(await summariesIn("grate:2/changes?since=other-3")).toEqual([
      ["grid", "far", true, [2.5]],
      ["cluster", "near", true, [7]],
    ]);
  });

  test("but not those of a cluster known with its hosts", async () => {
    made.current.reported.push(summaries("khab", "cluster"), summaries("khab", "grid"));
    expect(await summariesIn("grate:2/changes")).toEqual([["grid", "khab", true, [1]]]);
  });

  test("but not for a reader of one cluster", async () => {
    made.current.reported.push(summaries("far", "grid"));
    expect(await summariesIn("grate:2/changes?cluster=khab")).toBeUndefined();
  });
});

test.each([
  ["dtd", /^<!-- GRATE_XML, version 2.*<!ELEMENT CHANGES/s],
  ["schema", /^\{\s*"alerts": \{.*"status": \{/s],
])("the verb %s describes the answers", async (verb, expected) => {
  expect((await made.answer(`grate:2/${verb}`)).text).toMatch(expected);
});
