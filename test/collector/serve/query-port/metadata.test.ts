import { beforeEach, describe, expect, test } from "vitest";
import { metadataResponse, readChanges } from "../../../../core/wire/query-port/index.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { createQueryPort } from "../../../support/query-port-server.js";

const load = createMeta("load_one", {
  units: " ",
  tmaxS: 70,
  dmaxS: 0,
  extra: [
    ["GROUP", "load"],
    ["DESC", "One minute load average"],
    ["TITLE", "One Minute Load Average"],
  ],
});

let fixture: ReturnType<typeof createQueryPort>;
let khab: FakeCluster;
beforeEach(() => {
  fixture = createQueryPort();
  khab = new FakeCluster("khab").frame(1, fixture.clock.nowMs());
  for (const host of ["a", "b", "c"]) khab.host(host);
  khab.set("a", load, 1);
  khab.set("b", load, 2);
  khab.set("c", load, 3);
  khab.set("a", createMeta("os", { type: "string", slope: "zero" }), "Linux");
  khab.index.column("named only", "number");
  fixture.current.clusters.push(khab, new FakeCluster("other"));
});

const fetchMetadata = async (line = "grate:2/metadata") => metadataResponse.read((await fixture.sendLine(line)).text);

test("lists every metric with its description and host count", async () => {
  khab.set("b", load, undefined);
  const { clusters } = await fetchMetadata();
  expect(clusters).toEqual([
    {
      name: "khab",
      hosts: 3,
      hostNames: [],
      metrics: [
        { name: "load_one", kind: "number", meta: load, hosts: 2 },
        { name: "os", kind: "text", meta: createMeta("os", { type: "string", slope: "zero" }), hosts: 1 },
      ],
    },
    { name: "other", hosts: 0, hostNames: [], metrics: [] },
  ]);
});

test("stops counting a removed host but still lists its metrics", async () => {
  khab.leave("a");
  const [cluster] = (await fetchMetadata()).clusters;
  expect(cluster?.hosts).toBe(2);
  expect(cluster?.metrics.map(({ name, hosts }) => [name, hosts])).toEqual([
    ["load_one", 2],
    ["os", 0],
  ]);
});

test("lists the metadata and hosts of a single cluster", async () => {
  const { clusters } = await fetchMetadata("grate:2/metadata?cluster=khab&hosts=yes");
  expect(clusters.map(({ name, hostNames }) => [name, hostNames])).toEqual([["khab", ["a", "b", "c"]]]);
});

test("returns nothing for an unknown cluster", async () => {
  expect((await fetchMetadata("grate:2/metadata?cluster=nosuch")).clusters).toEqual([]);
});

describe("source-reported summaries in the changes response", () => {
  const createSummaries = (name: string, kind: "grid" | "cluster", sum = 1) => ({
    kind,
    name,
    source: "child",
    authority: "http://child/",
    facts: { owner: "unspecified", latlong: "unspecified", url: "unspecified" },
    timeMs: fixture.clock.nowMs(),
    tmaxS: 15,
    summary: { hostsUp: 3, hostsDown: 1, metrics: [{ meta: createMeta("load_one"), sum, num: 3, decimals: 2 }] },
  });
  const fetchSummaries = async (line: string) =>
    readChanges((await fixture.sendLine(line)).text).summaries?.map(({ name, kind, full, metrics }) => [
      kind,
      name,
      full,
      metrics.map(({ sum }) => sum),
    ]);

  test("sends all summaries to a new reader, and only new summaries afterwards", async () => {
    fixture.current.reported.push(createSummaries("far", "grid", 1.5), createSummaries("near", "cluster", 7));
    fixture.current.emitFrame(khab);
    const allSummaries = [
      ["grid", "far", true, [1.5]],
      ["cluster", "near", true, [7]],
    ];
    expect(await fetchSummaries("grate:2/changes")).toEqual(allSummaries);
    fixture.current.emitFrame(khab.frame(2, fixture.clock.nowMs()));
    fixture.current.emitFrame(khab.frame(3, fixture.clock.nowMs()));
    fixture.current.reported[0] = createSummaries("far", "grid", 2.5);
    expect(await fetchSummaries("grate:2/changes?since=i1-2")).toEqual([
      ["grid", "far", true, [2.5]],
      ["cluster", "near", false, []],
    ]);
    expect(await fetchSummaries("grate:2/changes?since=other-3")).toEqual([
      ["grid", "far", true, [2.5]],
      ["cluster", "near", true, [7]],
    ]);
  });

  test("omits summaries for a cluster whose hosts are known", async () => {
    fixture.current.reported.push(createSummaries("khab", "cluster"), createSummaries("khab", "grid"));
    expect(await fetchSummaries("grate:2/changes")).toEqual([["grid", "khab", true, [1]]]);
  });

  test("omits summaries when a single cluster is requested", async () => {
    fixture.current.reported.push(createSummaries("far", "grid"));
    expect(await fetchSummaries("grate:2/changes?cluster=khab")).toBeUndefined();
  });
});

test.each([
  ["dtd", /^<!-- GRATE_XML, version 2.*<!ELEMENT CHANGES/s],
  ["schema", /^\{\s*"alerts": \{.*"status": \{/s],
])("the %s verb returns a description of the response format", async (verb, expected) => {
  expect((await fixture.sendLine(`grate:2/${verb}`)).text).toMatch(expected);
});
