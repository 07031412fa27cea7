import { describe, expect, it } from "vitest";
import { ClusterIndex } from "../../../../core/model/hosts/cluster-index.js";
import { createHostFacts } from "../../../../core/model/hosts/host.js";
import { DECIMALS_SHORTEST } from "../../../../core/model/hosts/number-text.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import {
  formatGridOpen,
  GRID_CLOSE,
  writeCluster,
  writeSummaryBody,
} from "../../../../core/wire/ganglia/xml-writer.js";
import { RecordingSink } from "../../../support/recording-sink.js";
import {
  createHostileView,
  createMeta,
  createView,
  documents,
  HOSTILE_TEXT,
  NOW_MS,
  recordFixture,
  renderCluster,
  SUMMARY,
  wrapInDocument,
} from "./xml-writer-support.js";

const getMetricLines = (text: string) => text.split("\n").filter((line) => line.startsWith("<METRIC "));

describe("writeCluster", () => {
  it("writes one tag per line, with attributes in gmond's order", () => {
    const index = new ClusterIndex("khab");
    index.setFacts({ owner: "o", latlong: "N1 E2", url: "http://u/" });
    const facts = { ...createHostFacts("n1"), ip: "10.0.0.1", tags: "t", location: "1,2,3", dmaxS: 600, startedS: 77 };
    index.setHostFacts(index.row("n1"), facts);
    const meta = createMeta("load_one", "float", {
      units: " ",
      tmaxS: 70,
      extra: [
        ["GROUP", "load"],
        ["TITLE", "One"],
      ],
    });
    const view = createView([{ host: "n1", meta, value: 0.5, ageS: 12, decimals: 2 }], index);
    expect(
      renderCluster(view),
    ).toBe(`<CLUSTER NAME="khab" LOCALTIME="1700000000" OWNER="o" LATLONG="N1 E2" URL="http://u/">
<HOST NAME="n1" IP="10.0.0.1" TAGS="t" REPORTED="1699999997" TN="2" TMAX="20" DMAX="600" LOCATION="1,2,3" GMOND_STARTED="77">
<METRIC NAME="load_one" VAL="0.50" TYPE="float" UNITS=" " TN="12" TMAX="70" DMAX="0" SLOPE="both" SOURCE="gmond">
<EXTRA_DATA>
<EXTRA_ELEMENT NAME="GROUP" VAL="load"/>
<EXTRA_ELEMENT NAME="TITLE" VAL="One"/>
</EXTRA_DATA>
</METRIC>
</HOST>
</CLUSTER>
`);
  });

  it.each([
    ["0.50", 0.5, 2],
    ["1795288274", 1_795_288_274, 0],
    ["-3.000", -3, 3],
    ["0.1", 0.1, DECIMALS_SHORTEST],
    ["1e+300", 1e300, 0],
    ["nan", Number.NaN, 2],
    ["inf", Number.POSITIVE_INFINITY, 2],
    ["-inf", Number.NEGATIVE_INFINITY, 2],
  ])("writes VAL=%j", (text, value, decimals) => {
    const view = createView([{ host: "h", meta: createMeta("m", "double"), value, decimals }]);
    expect(getMetricLines(renderCluster(view))[0]).toContain(` VAL="${text}" `);
  });

  it("escapes text", () => {
    const view = createView([{ host: "h", meta: createMeta("m", "string"), value: `a&<>"'é` }]);
    expect(getMetricLines(renderCluster(view))[0]).toContain(' VAL="a&amp;&lt;&gt;&quot;&apos;&#233;" TYPE="string" ');
  });

  it("omits free rows and cells without a value", () => {
    const view = createView([
      { host: "a", meta: createMeta("m", "float"), value: 1 },
      { host: "b", meta: createMeta("n", "float"), value: 2 },
      { host: "c", meta: createMeta("m", "float"), value: 3 },
    ]);
    view.index.freeRow(view.index.findRow("b"));
    const text = renderCluster(view);
    expect(text.match(/<HOST NAME="\w"|<METRIC NAME="\w" VAL="\d"/g)).toEqual([
      '<HOST NAME="a"',
      '<METRIC NAME="m" VAL="1"',
      '<HOST NAME="c"',
      '<METRIC NAME="m" VAL="3"',
    ]);
  });

  it.each([
    [0, 1_000, 1],
    [600, 600, 1],
    [600, 601, 0],
  ])("with DMAX %d, a metric of age %d is written %d times", (dmaxS, ageS, count) => {
    const view = createView([{ host: "h", meta: createMeta("m", "float", { dmaxS }), value: 1, ageS }]);
    expect(getMetricLines(renderCluster(view))).toHaveLength(count);
  });

  it("never writes a negative age", () => {
    const view = createView([{ host: "h", meta: createMeta("m", "float"), value: 1, ageS: -30 }]);
    expect(getMetricLines(renderCluster(view))[0]).toContain(' TN="0" ');
  });

  it("writes the newer value of a metric that is both text and numeric on one host", () => {
    const text = createMeta("m", "string");
    const number = createMeta("m", "float");
    const view = createView([
      { host: "a", meta: text, value: "old", ageS: 9 },
      { host: "a", meta: number, value: 1, ageS: 3 },
      { host: "b", meta: text, value: "new", ageS: 3 },
      { host: "b", meta: number, value: 2, ageS: 9 },
      { host: "c", meta: text, value: "same", ageS: 3 },
      { host: "c", meta: number, value: 3, ageS: 3 },
    ]);
    expect(getMetricLines(renderCluster(view)).map((line) => /VAL="(\w+)"/.exec(line)?.[1])).toEqual(["1", "new", "3"]);
  });

  it("writes a metric without metadata", () => {
    const cells = [
      { host: "h", meta: createMeta("m", "float"), value: 1 },
      { host: "h", meta: createMeta("t", "string"), value: "x" },
    ];
    expect(getMetricLines(renderCluster(createView(cells, new ClusterIndex("c"), false)))).toEqual([
      '<METRIC NAME="m" VAL="1" TYPE="double" UNITS="" TN="0" TMAX="0" DMAX="0" SLOPE="unspecified" SOURCE="gmond">',
      '<METRIC NAME="t" VAL="x" TYPE="string" UNITS="" TN="0" TMAX="0" DMAX="0" SLOPE="unspecified" SOURCE="gmond">',
    ]);
  });

  it.each([
    [{}, "a:m a:n b:m b:n"],
    [{ row: 1 }, "b:m b:n"],
    [{ row: 1, metric: "n" }, "b:n"],
    [{ metric: "m" }, "a:m b:m"],
    [{ metric: "nosuch" }, ""],
    [{ row: 7 }, ""],
  ])("writes only the cells that match the selection %j", (select, expected) => {
    const cells = ["a", "b"].flatMap((host) =>
      ["m", "n"].map((name) => ({ host, meta: createMeta(name, "float"), value: 1 })),
    );
    const view = createView(cells);
    const found: string[] = [];
    let host = "";
    for (const [, tag, name] of renderCluster(view, select).matchAll(/<(HOST|METRIC) NAME="(\w+)"/g)) {
      if (tag === "HOST") host = name as string;
      else found.push(`${host}:${name}`);
    }
    expect(found.join(" ")).toBe(expected);
  });

  it("returns one chunk per host, plus chunks for the start and end tags", () => {
    const view = createView(["a", "b", "c"].map((host) => ({ host, meta: createMeta("m", "float"), value: 1 })));
    expect([...writeCluster(view, NOW_MS)]).toHaveLength(5);
  });
});

describe("writeSummaryBody", () => {
  it("writes HOSTS and METRICS like gmetad", () => {
    expect([...writeSummaryBody(SUMMARY)].join("")).toBe(`<HOSTS UP="2" DOWN="1" SOURCE="gmetad"/>
<METRICS NAME="load_one" SUM="1.25" NUM="2" TYPE="double" UNITS=" " SLOPE="both" SOURCE="gmond">
<EXTRA_DATA>
<EXTRA_ELEMENT NAME="GROUP" VAL="load"/>
</EXTRA_DATA>
</METRICS>
<METRICS NAME="bytes" SUM="7" NUM="1" TYPE="double" UNITS="" SLOPE="derivative" SOURCE="gmond">
<EXTRA_DATA>
</EXTRA_DATA>
</METRICS>
`);
  });

  it("writes a summary of 1,000 metrics in chunks", () => {
    const metrics = Array.from({ length: 1_000 }, (_, i) => ({
      meta: createMeta(`m${i}`, "float"),
      sum: i,
      num: 1,
      decimals: 0,
    }));
    const chunks = [...writeSummaryBody({ hostsUp: 1, hostsDown: 0, metrics })];
    expect(Math.max(...chunks.map((chunk) => chunk.length))).toBeLessThan(16_384);
    expect(chunks.join("").split("<METRICS ")).toHaveLength(1_001);
  });
});

describe("whole documents", () => {
  it.each(documents)("are pure ASCII: %s", (_name, render) => {
    expect(render()).toMatch(/^[\n\x20-\x7e]*$/);
  });

  it.each([
    ["gmond-8649.xml", 1_795_289_045],
    ["gmetad-8651.xml", 1_795_291_102],
    ["gmetad-8652-cluster-host.xml", 1_795_291_102],
  ] as const)("survive a read-write round trip: %s", (name, nowS) => {
    const { sink } = recordFixture(name, nowS);
    const text = wrapInDocument(
      formatGridOpen("g", "a", nowS * 1_000) +
        [...writeCluster(sink.view("probe"), nowS * 1_000)].join("") +
        GRID_CLOSE,
    );
    const rereadSink = new RecordingSink();
    const report = new GangliaXmlReader({ source: "test", sink: rereadSink }).read(Buffer.from(text), nowS * 1_000);
    expect(report).toMatchObject({ malformed: 0, complete: true, version: "1.0", sourceKind: "gmetad" });
    expect(rereadSink.recorded("probe")).toEqual(sink.recorded("probe"));
  });

  it("preserve hostile names and strings, except for characters that XML does not allow", () => {
    const view = createHostileView();
    const sink = new RecordingSink();
    new GangliaXmlReader({ source: "test", sink }).read(Buffer.from(wrapInDocument(renderCluster(view))), NOW_MS);
    // XML does not allow most control characters, lone surrogates or U+FFFF.
    const sanitized = HOSTILE_TEXT.replaceAll(/[\u0000\u0007\uffff]|\ud800/g, "");
    const recorded = sink.recorded(view.index.name);
    const host = recorded.hosts[`h <&>"' é 🖥`];
    expect(recorded.facts.owner).toBe(sanitized);
    expect(host?.facts.ip).toBe(sanitized);
    expect(host?.cells[`m <&>"' é 🖥`]?.value).toBe(sanitized);
    expect(host?.metas[`m <&>"' é 🖥`]).toMatchObject({
      units: sanitized,
      slope: "derivative",
      extra: [[sanitized, sanitized]],
    });
  });
});
