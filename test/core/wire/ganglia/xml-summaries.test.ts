/** Grids and clusters for which a document contains only summaries. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { DECIMALS_SHORTEST } from "../../../../core/model/hosts/number-text.js";
import { isSummaryLive } from "../../../../core/model/hosts/summary.js";
import { GangliaXmlReader, type GangliaXmlReaderOptions } from "../../../../core/wire/ganglia/xml-reader.js";
import {
  cluster,
  document,
  grid,
  host,
  hostCounts,
  LOCALTIME_S,
  metric,
  metricSum,
  versionFixture,
} from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";

const NOW_MS = LOCALTIME_S * 1_000;

function reader(more: Partial<GangliaXmlReaderOptions> = {}) {
  const sink = new RecordingSink();
  const made = new GangliaXmlReader({ source: "test", sink, everyS: 15, ...more });
  const read = (content: string | Buffer, receivedMs = NOW_MS) =>
    made.read(typeof content === "string" ? Buffer.from(document(content, "gmetad")) : content, receivedMs);
  return { read, sink };
}

/** Formats each summary, in order: "grid north 40+2". */
const reportedBy = (sink: RecordingSink) =>
  sink.summaries.map(({ kind, name, summary }) => `${kind} ${name} ${summary.hostsUp}+${summary.hostsDown}`);

function readSummaries(content: string, more?: Partial<GangliaXmlReaderOptions>) {
  const { read, sink } = reader(more);
  return { report: read(content), reported: reportedBy(sink), sink };
}

const summaries = (up: number) => hostCounts(up, 0) + metricSum("m", up * 2, up);

/** Reads a grid with one METRICS element. */
function readSum(element: string) {
  const { report, sink } = readSummaries(grid("g", hostCounts(1, 0) + element));
  return { report, sum: sink.summaries[0]?.summary.metrics[0] };
}

describe("GangliaXmlReader, which summaries are passed on", () => {
  it.each([
    ["a child grid", grid("self", grid("child", summaries(3))), ["grid child 3+0"]],
    ["a cluster without hosts", grid("self", cluster("c", summaries(3))), ["cluster c 3+0"]],
    [
      "the grid itself, but nothing inside it",
      grid("self", summaries(5) + cluster("c", summaries(3)) + grid("child", summaries(2))),
      ["grid self 5+0"],
    ],
    [
      "several side by side",
      grid("self", grid("a", summaries(1)) + cluster("b", summaries(2)) + grid("c", summaries(3))),
      ["grid a 1+0", "cluster b 2+0", "grid c 3+0"],
    ],
    [
      "a grandchild whose parent has no summaries",
      grid("self", grid("child", grid("grandchild", summaries(4)))),
      ["grid grandchild 4+0"],
    ],
    [
      "a child, but not the grandchild inside it",
      grid("self", grid("child", summaries(6) + grid("grandchild", summaries(4)))),
      ["grid child 6+0"],
    ],
    [
      "a child whose summaries follow the grandchild",
      grid("self", grid("child", grid("grandchild", summaries(4)) + summaries(6))),
      ["grid child 6+0"],
    ],
    ["two outermost grids", grid("one", summaries(1)) + grid("two", summaries(2)), ["grid one 1+0", "grid two 2+0"]],
    ["a cluster outside any grid", cluster("c", summaries(3)), ["cluster c 3+0"]],
    ["a cluster with only METRICS", cluster("c", metricSum("m", 1, 1)), ["cluster c 0+0"]],
    [
      "the contents of a grid with hosts instead of the grid, whose summaries include these hosts",
      grid("self", summaries(9) + cluster("c", host("h")) + grid("child", summaries(2))),
      ["grid child 2+0"],
    ],
    ["nothing of a cluster that has hosts", grid("self", cluster("c", summaries(3) + host("h", metric("m", 1)))), []],
    ["nothing of an empty grid", grid("self", grid("child", "")), []],
  ])("reports %s", (_name, content, expected) => {
    const { report, reported } = readSummaries(content);
    expect(reported).toEqual(expected);
    expect(report).toMatchObject({ summaries: expected.length, malformed: 0, complete: true });
  });

  it("uses the gmetad's own clusters and its child, but nothing below, of three levels of federation", () => {
    const { read, sink } = reader();
    const report = read(versionFixture("federation-3.7.xml"));
    expect(report).toMatchObject({ clusters: 1, hosts: 1, summaries: 2, malformed: 0 });
    expect(reportedBy(sink)).toEqual(["cluster quiet 2+3", "grid middle 10+1"]);
    const middle = sink.summaries[1]?.summary.metrics.map(({ meta, sum, num }) => [meta.name, sum, num]);
    // 6 hosts of its own and 4 of bottom, each counted once; 14 if those of bottom were counted twice.
    expect(middle).toEqual([
      ["load_one", 7.25, 10],
      ["cpu_num", 56, 10],
    ]);
  });

  it("uses only the outermost summary of three levels of federation", () => {
    const { read, sink } = reader();
    read(versionFixture("federation-summary-3.7.xml"));
    expect(reportedBy(sink)).toEqual(["grid top 13+4"]);
    expect(sink.clusterNames).toEqual([]);
  });

  it("returns a real child's summaries unchanged, although gmetad has lost the metrics of the grandchild's hosts", () => {
    const { read, sink } = reader();
    const bytes = readFileSync("test/fixtures/ganglia-3.7.2/gmetad-8651-federation.xml");
    const report = read(bytes, 1_795_309_159_000);
    expect(report).toMatchObject({ clusters: 1, hosts: 3, summaries: 1, malformed: 0, skewMs: 0, complete: true });
    expect([sink.clusterNames, reportedBy(sink)]).toEqual([["gamma"], ["grid level2 6+0"]]);
    const cpus = sink.summaries[0]?.summary.metrics.find(({ meta }) => meta.name === "cpu_num");
    expect([cpus?.sum, cpus?.num]).toEqual([6, 3]);
  });

  it("returns the same summary of a grid from any level", () => {
    const whole = versionFixture("federation-3.7.xml").toString();
    const middle = /<GRID NAME="middle"[\s\S]*<\/GRID>\n(?=<\/GRID>)/.exec(whole)?.[0] ?? "";
    const bottom = /<GRID NAME="bottom"[\s\S]*?<\/GRID>\n/.exec(middle)?.[0] ?? "";
    expect(readSummaries(middle).sink.summaries).toEqual(readSummaries(grid("top", middle)).sink.summaries);
    expect(readSummaries(bottom).reported).toEqual(["grid bottom 4+1"]);
    expect(readSummaries(grid("top", grid("between", bottom))).reported).toEqual(["grid bottom 4+1"]);
  });

  it("contains the source, time and validity of summaries", () => {
    const facts = { OWNER: "physics", LATLONG: "N1", URL: "http://c/" };
    const { sink } = readSummaries(
      grid("self", grid("child", summaries(3), { AUTHORITY: "http://x/?a&amp;b" }) + cluster("c", summaries(2), facts)),
      { everyS: 60 },
    );
    const none = { owner: "unspecified", latlong: "unspecified", url: "unspecified" };
    const common = { source: "test", timeMs: NOW_MS, tmaxS: 60 };
    expect(sink.summaries).toMatchObject([
      { kind: "grid", name: "child", authority: "http://x/?a&b", facts: none, ...common },
      {
        kind: "cluster",
        name: "c",
        authority: "",
        facts: { owner: "physics", latlong: "N1", url: "http://c/" },
        ...common,
      },
    ]);
  });

  it("keeps the first of two grids with the same name, and reports this", () => {
    const { reported, report } = readSummaries(
      grid("self", grid("x", summaries(1)) + grid("x", summaries(2)) + cluster("x", summaries(3))),
    );
    expect(reported).toEqual(["grid x 1+0", "cluster x 3+0"]);
    expect(report.faults).toEqual([
      'the summaries of grid "x" are rejected: they appear twice, the first ones are kept; give grids and clusters different names',
    ]);
  });

  it("renames clusters and grids, with and without hosts", () => {
    const rename = new Map([
      ["unspecified", "gpu"],
      ["a", "b"],
      ["b", "a"],
    ]);
    const content =
      cluster("unspecified", host("h")) +
      cluster("a", host("h1")) +
      grid("b", summaries(1)) +
      grid("g", cluster("unspecified", summaries(2)));
    const { reported, sink, report } = readSummaries(content, { rename });
    expect([sink.clusterNames, reported, report.malformed]).toEqual([
      ["gpu", "b"],
      ["grid a 1+0", "cluster gpu 2+0"],
      0,
    ]);
    const bare = reader({ rename });
    bare.read(host("h"));
    expect(bare.sink.clusterNames).toEqual(["gpu"]);
  });

  it("skips clusters with hosts if only summaries are wanted", () => {
    const content = grid("self", cluster("c", host("h", metric("m", 1))) + grid("child", summaries(2)));
    const { reported, sink, report } = readSummaries(content, { detail: false });
    expect([reported, sink.clusterNames, sink.frames]).toEqual([["grid child 2+0"], [], 0]);
    expect(report).toMatchObject({ hosts: 0, clusters: 0, summaries: 1, malformed: 0, complete: true });
  });

  it("measures the clock skew of a document with only summaries", () => {
    const { read } = reader();
    expect(read(grid("self", summaries(1)), NOW_MS + 7_200_000).skewMs).toBe(-7_200_000);
    expect(read(grid("self", summaries(1)), NOW_MS + 1_000).skewMs).toBe(0);
  });
});

describe("GangliaXmlReader, summaries that are no longer updated", () => {
  it("treats the summaries of a dead child, which its gmetad repeats forever, as valid for only ten more minutes", () => {
    const { read, sink } = reader();
    const live = [];
    for (let minute = 0; minute <= 14; minute++) {
      const nowMs = NOW_MS + minute * 60_000;
      const child = (name: string, diedAfter: number) =>
        grid(name, summaries(1), { LOCALTIME: LOCALTIME_S - 500 + Math.min(minute, diedAfter) * 60 });
      read(grid("self", child("lives", 99) + child("dies", 2), { LOCALTIME: LOCALTIME_S + minute * 60 }), nowMs);
      live.push(sink.summaries.splice(0).map((reported) => isSummaryLive(reported, nowMs)));
    }
    expect(live.map(([lives]) => lives)).toEqual(Array(15).fill(true));
    expect(live.map(([, dies]) => dies)).toEqual([...Array(13).fill(true), false, false]);
  });

  it("treats them as new if the grid has no LOCALTIME", () => {
    const { read, sink } = reader();
    for (const minute of [0, 30]) {
      read(grid("self", `<GRID NAME="x" AUTHORITY="">${summaries(1)}</GRID>`), NOW_MS + minute * 60_000);
    }
    expect(sink.summaries.map(({ timeMs }) => timeMs - NOW_MS)).toEqual([0, 1_800_000]);
  });
});

describe("GangliaXmlReader, METRICS", () => {
  it("reads name, sum, count, units, slope and extra data", () => {
    const { sum } = readSum(
      '<METRICS NAME="jobs" SUM="17" NUM="3" TYPE="double" UNITS="jobs" SLOPE="positive" SOURCE="gmond"><EXTRA_DATA><EXTRA_ELEMENT NAME="GROUP" VAL="batch"/></EXTRA_DATA></METRICS>',
    );
    expect(sum).toEqual({
      meta: {
        name: "jobs",
        type: "double",
        units: "jobs",
        slope: "positive",
        tmaxS: 0,
        dmaxS: 0,
        extra: [["GROUP", "batch"]],
      },
      sum: 17,
      num: 3,
      decimals: 0,
    });
  });

  it.each([
    ["0", 0, 0],
    ["-12.50", -12.5, 2],
    ["0.000000", 0, 6],
    ["9007199254740993", 9_007_199_254_740_992, 0],
    ["123456789012345680000", 123_456_789_012_345_680_000, 0],
    ["250000000000000000000000000.0", 2.5e26, 1],
    ["1e+300", 1e300, DECIMALS_SHORTEST],
  ])("reads SUM=%j as the double %d", (text, value, decimals) => {
    const { sum, report } = readSum(metricSum("m", text, 2));
    expect([sum?.sum, sum?.decimals, report.malformed]).toEqual([value, decimals, 0]);
  });

  it("accepts a sum without hosts: SUM 0 NUM 0", () => {
    expect(readSum(metricSum("m", 0, 0)).sum).toMatchObject({ sum: 0, num: 0 });
  });

  it.each([
    ["no SUM", '<METRICS NAME="m" NUM="1" TYPE="double"/>', 'SUM is "", expected a number'],
    ["an invalid SUM", metricSum("m", "nan", 1), 'SUM is "nan", expected a number'],
    ["no NUM", '<METRICS NAME="m" SUM="1" TYPE="double"/>', 'NUM is "", expected a count of hosts'],
    ["a negative NUM", metricSum("m", 1, -1), 'NUM is "-1", expected a count of hosts'],
    [
      "a type that cannot be summed",
      metricSum("m", 1, 1, { TYPE: "string" }),
      'TYPE is "string", expected a type that can be summed',
    ],
    ["an invalid name", metricSum("m&#7;", 1, 1), "it has a control character (code 7) at position 1"],
    ["a truncated line", '<METRICS NAME="m" SUM="1" NUM="1" UNITS="b\n', "a value that is cut off by the next tag"],
    ["a duplicate attribute", metricSum("m", 1, 1).replace("NUM=", 'SUM="3" NUM='), "attribute SUM twice"],
    [
      "text in it",
      metricSum("m", 1, 1).replace("<EXTRA_DATA>", "oops<EXTRA_DATA>"),
      "text between the tags of a metric",
    ],
    ["a missing end tag", '<METRICS NAME="m" SUM="1" NUM="1" TYPE="double">\n', "a metric is not closed"],
    ["a repeated name", metricSum("first", 5, 1), "it appears twice, the first one is kept"],
  ])("skips a sum with %s, and reads the others", (_name, bad, fault) => {
    const content = grid("g", hostCounts(2, 1) + metricSum("first", 1, 2) + bad + metricSum("last", 3, 2));
    const { report, sink } = readSummaries(content);
    expect(sink.summaries[0]?.summary.metrics.map(({ meta, sum }) => [meta.name, sum])).toEqual([
      ["first", 1],
      ["last", 3],
    ]);
    expect(report).toMatchObject({ summaries: 1, malformed: 1, complete: true });
    expect(report.faults[0]).toContain('grid "g": sum "');
    expect(report.faults[0]).toContain(fault);
  });

  it.each([
    ["no UP", '<HOSTS DOWN="1" SOURCE="gmetad"/>'],
    ["a malformed tag", "<HOSTS UP=3>"],
  ])("reports a HOSTS element with %s, and reads the summaries", (_name, hosts) => {
    const { report, sink } = readSummaries(grid("g", hosts + metricSum("m", 1, 1)));
    expect(report.faults).toEqual(['grid "g": its HOSTS has no count of UP and DOWN']);
    expect(sink.summaries[0]?.summary.metrics).toHaveLength(1);
  });

  it.each([
    [
      "without a name",
      `<GRID AUTHORITY="">${summaries(1)}</GRID>`,
      'the summaries of grid "" are rejected: it is empty',
    ],
    [
      "with a malformed tag",
      `<GRID NAME="x" LOCALTIME>${summaries(1)}</GRID>`,
      "a tag GRID: an attribute without a quoted value",
    ],
  ])("skips only the grid %s", (_name, bad, fault) => {
    const { reported, report } = readSummaries(grid("self", bad + grid("good", summaries(2))));
    expect(reported).toEqual(["grid good 2+0"]);
    expect(report.faults).toEqual([fault]);
  });

  it("respects its limits for depth, summaries and their metrics", () => {
    const deep = readSummaries(
      `${'<GRID NAME="g">'.repeat(5)}${summaries(1)}${"</GRID>".repeat(5)}${grid("after", summaries(2))}`,
      {
        limits: { gridDepthMax: 4 },
      },
    );
    expect([deep.reported, deep.report.faults]).toEqual([["grid after 2+0"], ["grids are nested deeper than 4"]]);
    const many = readSummaries(grid("a", summaries(1)) + grid("b", summaries(2)) + grid("c", summaries(3)), {
      limits: { summariesMax: 2 },
    });
    expect([many.reported, many.report.faults]).toEqual([
      ["grid a 1+0", "grid b 2+0"],
      ["more than 2 summaries of grids and clusters, 1 too many"],
    ]);
    const metrics = readSummaries(grid("a", hostCounts(1, 0) + metricSum("x", 1, 1) + metricSum("y", 1, 1)), {
      limits: { summaryMetricsMax: 1 },
    });
    expect(metrics.report.faults).toEqual(['grid "a": sum "y": there are too many summaries']);
  });

  it("ignores a grid or cluster that is incomplete", () => {
    const text = document(
      grid("self", grid("whole", summaries(1)) + cluster("whole", summaries(2)) + grid("cut", summaries(3))),
      "gmetad",
    );
    const end = text.indexOf('<GRID NAME="cut"');
    for (let length = end; length < text.lastIndexOf("</GRID>\n</GRID>"); length++) {
      const { read, sink } = reader();
      expect(read(Buffer.from(text.slice(0, length)))).toMatchObject({ malformed: 0, complete: false });
      expect(reportedBy(sink)).toEqual(["grid whole 1+0", "cluster whole 2+0"]);
    }
  });
});
