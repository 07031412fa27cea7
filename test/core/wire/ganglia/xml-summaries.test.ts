/** Tests grids and clusters that appear in a document only as summaries. */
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
  readVersionFixture,
} from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";

const NOW_MS = LOCALTIME_S * 1_000;

function createReader(overrides: Partial<GangliaXmlReaderOptions> = {}) {
  const sink = new RecordingSink();
  const xmlReader = new GangliaXmlReader({ source: "test", sink, everyS: 15, ...overrides });
  const read = (content: string | Buffer, receivedMs = NOW_MS) =>
    xmlReader.read(typeof content === "string" ? Buffer.from(document(content, "gmetad")) : content, receivedMs);
  return { read, sink };
}

/** Formats each summary, in order: "grid north 40+2". */
const formatSummaries = (sink: RecordingSink) =>
  sink.summaries.map(({ kind, name, summary }) => `${kind} ${name} ${summary.hostsUp}+${summary.hostsDown}`);

function readSummaries(content: string, overrides?: Partial<GangliaXmlReaderOptions>) {
  const { read, sink } = createReader(overrides);
  return { report: read(content), reported: formatSummaries(sink), sink };
}

const formatSummaryElements = (up: number) => hostCounts(up, 0) + metricSum("m", up * 2, up);

/** Reads a grid with one METRICS element. */
function readSum(element: string) {
  const { report, sink } = readSummaries(grid("g", hostCounts(1, 0) + element));
  return { report, sum: sink.summaries[0]?.summary.metrics[0] };
}

describe("GangliaXmlReader summary selection", () => {
  it.each([
    ["a child grid", grid("self", grid("child", formatSummaryElements(3))), ["grid child 3+0"]],
    ["a cluster without hosts", grid("self", cluster("c", formatSummaryElements(3))), ["cluster c 3+0"]],
    [
      "the grid itself, but nothing inside it",
      grid(
        "self",
        formatSummaryElements(5) + cluster("c", formatSummaryElements(3)) + grid("child", formatSummaryElements(2)),
      ),
      ["grid self 5+0"],
    ],
    [
      "several siblings",
      grid(
        "self",
        grid("a", formatSummaryElements(1)) +
          cluster("b", formatSummaryElements(2)) +
          grid("c", formatSummaryElements(3)),
      ),
      ["grid a 1+0", "cluster b 2+0", "grid c 3+0"],
    ],
    [
      "a grandchild whose parent has no summaries",
      grid("self", grid("child", grid("grandchild", formatSummaryElements(4)))),
      ["grid grandchild 4+0"],
    ],
    [
      "a child, but not the grandchild inside it",
      grid("self", grid("child", formatSummaryElements(6) + grid("grandchild", formatSummaryElements(4)))),
      ["grid child 6+0"],
    ],
    [
      "a child whose summaries follow the grandchild",
      grid("self", grid("child", grid("grandchild", formatSummaryElements(4)) + formatSummaryElements(6))),
      ["grid child 6+0"],
    ],
    [
      "two outermost grids",
      grid("one", formatSummaryElements(1)) + grid("two", formatSummaryElements(2)),
      ["grid one 1+0", "grid two 2+0"],
    ],
    ["a cluster outside any grid", cluster("c", formatSummaryElements(3)), ["cluster c 3+0"]],
    ["a cluster with only METRICS", cluster("c", metricSum("m", 1, 1)), ["cluster c 0+0"]],
    [
      "a grid's contents rather than its summaries when it contains hosts",
      grid("self", formatSummaryElements(9) + cluster("c", host("h")) + grid("child", formatSummaryElements(2))),
      ["grid child 2+0"],
    ],
    [
      "nothing for a cluster that has hosts",
      grid("self", cluster("c", formatSummaryElements(3) + host("h", metric("m", 1)))),
      [],
    ],
    ["nothing for an empty grid", grid("self", grid("child", "")), []],
  ])("reports %s", (_name, content, expected) => {
    const { report, reported } = readSummaries(content);
    expect(reported).toEqual(expected);
    expect(report).toMatchObject({ summaries: expected.length, malformed: 0, complete: true });
  });

  it("uses only the gmetad's own clusters and its direct child in a three-level federation", () => {
    const { read, sink } = createReader();
    const report = read(readVersionFixture("federation-3.7.xml"));
    expect(report).toMatchObject({ clusters: 1, hosts: 1, summaries: 2, malformed: 0 });
    expect(formatSummaries(sink)).toEqual(["cluster quiet 2+3", "grid middle 10+1"]);
    const middle = sink.summaries[1]?.summary.metrics.map(({ meta, sum, num }) => [meta.name, sum, num]);
    // The middle grid has 6 hosts of its own and 4 from the bottom grid. Counting the bottom grid's hosts twice would
    // yield 14.
    expect(middle).toEqual([
      ["load_one", 7.25, 10],
      ["cpu_num", 56, 10],
    ]);
  });

  it("uses only the outermost summary in a three-level federation", () => {
    const { read, sink } = createReader();
    read(readVersionFixture("federation-summary-3.7.xml"));
    expect(formatSummaries(sink)).toEqual(["grid top 13+4"]);
    expect(sink.clusterNames).toEqual([]);
  });

  it("returns a captured child grid's summaries as is, even though gmetad dropped the grandchild's metrics", () => {
    const { read, sink } = createReader();
    const bytes = readFileSync("test/fixtures/ganglia-3.7.2/gmetad-8651-federation.xml");
    const report = read(bytes, 1_795_309_159_000);
    expect(report).toMatchObject({ clusters: 1, hosts: 3, summaries: 1, malformed: 0, skewMs: 0, complete: true });
    expect([sink.clusterNames, formatSummaries(sink)]).toEqual([["gamma"], ["grid level2 6+0"]]);
    const cpus = sink.summaries[0]?.summary.metrics.find(({ meta }) => meta.name === "cpu_num");
    expect([cpus?.sum, cpus?.num]).toEqual([6, 3]);
  });

  it("returns the same summary for a grid regardless of the federation level it is read from", () => {
    const whole = readVersionFixture("federation-3.7.xml").toString();
    const middle = /<GRID NAME="middle"[\s\S]*<\/GRID>\n(?=<\/GRID>)/.exec(whole)?.[0] ?? "";
    const bottom = /<GRID NAME="bottom"[\s\S]*?<\/GRID>\n/.exec(middle)?.[0] ?? "";
    expect(readSummaries(middle).sink.summaries).toEqual(readSummaries(grid("top", middle)).sink.summaries);
    expect(readSummaries(bottom).reported).toEqual(["grid bottom 4+1"]);
    expect(readSummaries(grid("top", grid("between", bottom))).reported).toEqual(["grid bottom 4+1"]);
  });

  it("includes the source, time and validity of summaries", () => {
    const facts = { OWNER: "physics", LATLONG: "N1", URL: "http://c/" };
    const { sink } = readSummaries(
      grid(
        "self",
        grid("child", formatSummaryElements(3), { AUTHORITY: "http://x/?a&amp;b" }) +
          cluster("c", formatSummaryElements(2), facts),
      ),
      { everyS: 60 },
    );
    const unspecified = { owner: "unspecified", latlong: "unspecified", url: "unspecified" };
    const common = { source: "test", timeMs: NOW_MS, tmaxS: 60 };
    expect(sink.summaries).toMatchObject([
      { kind: "grid", name: "child", authority: "http://x/?a&b", facts: unspecified, ...common },
      {
        kind: "cluster",
        name: "c",
        authority: "",
        facts: { owner: "physics", latlong: "N1", url: "http://c/" },
        ...common,
      },
    ]);
  });

  it("keeps the first of two grids with the same name and reports the conflict", () => {
    const { reported, report } = readSummaries(
      grid(
        "self",
        grid("x", formatSummaryElements(1)) +
          grid("x", formatSummaryElements(2)) +
          cluster("x", formatSummaryElements(3)),
      ),
    );
    expect(reported).toEqual(["grid x 1+0", "cluster x 3+0"]);
    expect(report.errors).toEqual([
      'the summaries of grid "x" were rejected: duplicate name; keeping the first occurrence (grid and cluster names must be unique)',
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
      grid("b", formatSummaryElements(1)) +
      grid("g", cluster("unspecified", formatSummaryElements(2)));
    const { reported, sink, report } = readSummaries(content, { rename });
    expect([sink.clusterNames, reported, report.malformed]).toEqual([
      ["gpu", "b"],
      ["grid a 1+0", "cluster gpu 2+0"],
      0,
    ]);
    const bare = createReader({ rename });
    bare.read(host("h"));
    expect(bare.sink.clusterNames).toEqual(["gpu"]);
  });

  it("skips clusters with hosts if only summaries are wanted", () => {
    const content = grid("self", cluster("c", host("h", metric("m", 1))) + grid("child", formatSummaryElements(2)));
    const { reported, sink, report } = readSummaries(content, { detail: false });
    expect([reported, sink.clusterNames, sink.frames]).toEqual([["grid child 2+0"], [], 0]);
    expect(report).toMatchObject({ hosts: 0, clusters: 0, summaries: 1, malformed: 0, complete: true });
  });

  it("measures the clock skew of a document with only summaries", () => {
    const { read } = createReader();
    expect(read(grid("self", formatSummaryElements(1)), NOW_MS + 7_200_000).skewMs).toBe(-7_200_000);
    expect(read(grid("self", formatSummaryElements(1)), NOW_MS + 1_000).skewMs).toBe(0);
  });
});

describe("GangliaXmlReader with stale summaries", () => {
  it("expires a dead child grid's summaries after ten minutes, even though gmetad keeps repeating them", () => {
    const { read, sink } = createReader();
    const live = [];
    for (let minute = 0; minute <= 14; minute++) {
      const nowMs = NOW_MS + minute * 60_000;
      const createChildGrid = (name: string, diedAfter: number) =>
        grid(name, formatSummaryElements(1), { LOCALTIME: LOCALTIME_S - 500 + Math.min(minute, diedAfter) * 60 });
      read(
        grid("self", createChildGrid("lives", 99) + createChildGrid("dies", 2), {
          LOCALTIME: LOCALTIME_S + minute * 60,
        }),
        nowMs,
      );
      live.push(sink.summaries.splice(0).map((reported) => isSummaryLive(reported, nowMs)));
    }
    expect(live.map(([lives]) => lives)).toEqual(Array(15).fill(true));
    expect(live.map(([, dies]) => dies)).toEqual([...Array(13).fill(true), false, false]);
  });

  it("treats summaries as new if the grid has no LOCALTIME", () => {
    const { read, sink } = createReader();
    for (const minute of [0, 30]) {
      read(grid("self", `<GRID NAME="x" AUTHORITY="">${formatSummaryElements(1)}</GRID>`), NOW_MS + minute * 60_000);
    }
    expect(sink.summaries.map(({ timeMs }) => timeMs - NOW_MS)).toEqual([0, 1_800_000]);
  });
});

describe("GangliaXmlReader METRICS elements", () => {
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
    ["no NUM", '<METRICS NAME="m" SUM="1" TYPE="double"/>', 'NUM is "", expected a host count'],
    ["a negative NUM", metricSum("m", 1, -1), 'NUM is "-1", expected a host count'],
    [
      "a type that cannot be summed",
      metricSum("m", 1, 1, { TYPE: "string" }),
      'TYPE is "string", expected a type that can be summed',
    ],
    ["an invalid name", metricSum("m&#7;", 1, 1), "it has a control character (code 7) at position 1"],
    ["a truncated line", '<METRICS NAME="m" SUM="1" NUM="1" UNITS="b\n', "unterminated attribute value"],
    ["a duplicate attribute", metricSum("m", 1, 1).replace("NUM=", 'SUM="3" NUM='), "duplicate attribute SUM"],
    [
      "unexpected text content",
      metricSum("m", 1, 1).replace("<EXTRA_DATA>", "oops<EXTRA_DATA>"),
      "unexpected text inside a METRIC element",
    ],
    ["a missing end tag", '<METRICS NAME="m" SUM="1" NUM="1" TYPE="double">\n', "unclosed METRIC element"],
    ["a repeated name", metricSum("first", 5, 1), "duplicate metric; keeping the first occurrence"],
  ])("skips a sum with %s, and reads the others", (_name, bad, expectedError) => {
    const content = grid("g", hostCounts(2, 1) + metricSum("first", 1, 2) + bad + metricSum("last", 3, 2));
    const { report, sink } = readSummaries(content);
    expect(sink.summaries[0]?.summary.metrics.map(({ meta, sum }) => [meta.name, sum])).toEqual([
      ["first", 1],
      ["last", 3],
    ]);
    expect(report).toMatchObject({ summaries: 1, malformed: 1, complete: true });
    expect(report.errors[0]).toContain('grid "g": sum "');
    expect(report.errors[0]).toContain(expectedError);
  });

  it.each([
    ["no UP", '<HOSTS DOWN="1" SOURCE="gmetad"/>'],
    ["a malformed tag", "<HOSTS UP=3>"],
  ])("reports a HOSTS element with %s, and reads the summaries", (_name, hosts) => {
    const { report, sink } = readSummaries(grid("g", hosts + metricSum("m", 1, 1)));
    expect(report.errors).toEqual(['grid "g": its HOSTS element lacks a valid UP or DOWN count']);
    expect(sink.summaries[0]?.summary.metrics).toHaveLength(1);
  });

  it.each([
    [
      "without a name",
      `<GRID AUTHORITY="">${formatSummaryElements(1)}</GRID>`,
      'the summaries of grid "" were rejected: it is empty',
    ],
    [
      "with a malformed tag",
      `<GRID NAME="x" LOCALTIME>${formatSummaryElements(1)}</GRID>`,
      "GRID tag: attribute value is missing or unquoted",
    ],
  ])("skips only the grid %s", (_name, bad, expectedError) => {
    const { reported, report } = readSummaries(grid("self", bad + grid("good", formatSummaryElements(2))));
    expect(reported).toEqual(["grid good 2+0"]);
    expect(report.errors).toEqual([expectedError]);
  });

  it("enforces the limits on depth, summaries and metrics per summary", () => {
    const deep = readSummaries(
      `${'<GRID NAME="g">'.repeat(5)}${formatSummaryElements(1)}${"</GRID>".repeat(5)}${grid("after", formatSummaryElements(2))}`,
      {
        limits: { gridDepthMax: 4 },
      },
    );
    expect([deep.reported, deep.report.errors]).toEqual([
      ["grid after 2+0"],
      ["grids are nested more than 4 levels deep"],
    ]);
    const many = readSummaries(
      grid("a", formatSummaryElements(1)) + grid("b", formatSummaryElements(2)) + grid("c", formatSummaryElements(3)),
      {
        limits: { summariesMax: 2 },
      },
    );
    expect([many.reported, many.report.errors]).toEqual([
      ["grid a 1+0", "grid b 2+0"],
      ["the number of grid and cluster summaries exceeds the limit of 2 by 1"],
    ]);
    const metrics = readSummaries(grid("a", hostCounts(1, 0) + metricSum("x", 1, 1) + metricSum("y", 1, 1)), {
      limits: { summaryMetricsMax: 1 },
    });
    expect(metrics.report.errors).toEqual(['grid "a": sum "y": too many summaries']);
  });

  it("ignores an incomplete grid or cluster", () => {
    const text = document(
      grid(
        "self",
        grid("whole", formatSummaryElements(1)) +
          cluster("whole", formatSummaryElements(2)) +
          grid("cut", formatSummaryElements(3)),
      ),
      "gmetad",
    );
    const end = text.indexOf('<GRID NAME="cut"');
    for (let length = end; length < text.lastIndexOf("</GRID>\n</GRID>"); length++) {
      const { read, sink } = createReader();
      expect(read(Buffer.from(text.slice(0, length)))).toMatchObject({ malformed: 0, complete: false });
      expect(formatSummaries(sink)).toEqual(["grid whole 1+0", "cluster whole 2+0"]);
    }
  });
});
