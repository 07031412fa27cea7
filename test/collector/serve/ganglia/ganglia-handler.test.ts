/** Tests summary-only grids and clusters alongside clusters with full host data. */
import { describe, expect, test } from "vitest";
import { GangliaHandler } from "../../../../collector/serve/ganglia/ganglia-handler.js";
import { parseGangliaQuery, parseHttpQuery } from "../../../../collector/serve/ganglia/path.js";
import { summarize } from "../../../../collector/state/summary.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { FakeCurrentState } from "../../../support/fake-current-state.js";
import { createFakeSummaries, createMetricSum } from "../../../support/fake-summaries.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

/** Matches the timestamp in the fake summaries. */
const T = 1_000_000;

function setUp() {
  const clock = new VirtualClock(T);
  const current = new FakeCurrentState();
  const khab = new FakeCluster("khab").frame(1, T);
  khab.host("n1");
  khab.host("n2");
  khab.set("n1", createMeta("load_one", { units: " " }), 0.25, T, 2);
  khab.set("n2", createMeta("load_one", { units: " " }), 0.5, T, 2);
  current.clusters.push(khab);
  const handler = new GangliaHandler(current, { name: "Top", authority: "http://top/" }, clock);
  const renderDocument = (line: string): string => {
    current.summaries.set("khab", summarize(khab, clock.nowMs()));
    const query = line.startsWith("GET ") ? parseHttpQuery(line.slice(4)) : parseGangliaQuery(line);
    if (query === undefined) throw new Error(`${line} is no query`);
    return [...handler.handle(query).build()].join("");
  };
  return { clock, current, khab, handler, document: renderDocument };
}

/** Outlines the tags inside the outer GRID, indenting children and showing each tag's most important attributes. */
function formatOutline(document: string): string[] {
  const lines: string[] = [];
  let depth = 0;
  for (const [, close, name = "", attributes = "", empty] of document
    .slice(document.indexOf("<GANGLIA_XML"))
    .matchAll(/<(\/?)([A-Z_]+)((?: [A-Z_]+="[^"]*")*)(\/?)>/g)) {
    if (name === "GANGLIA_XML" || name === "EXTRA_DATA") continue;
    if (close === "/") {
      depth--;
      continue;
    }
    const getAttribute = (key: string) => new RegExp(` ${key}="([^"]*)"`).exec(attributes)?.[1];
    const fields = ["NAME", "UP", "DOWN", "SUM", "NUM", "VAL"].flatMap((key) => getAttribute(key) ?? []);
    lines.push(`${"  ".repeat(depth)}${[name, ...fields].join(" ")}`);
    if (empty !== "/") depth++;
  }
  if (depth !== 0) throw new Error("not well-formed");
  return lines.slice(1).map((line) => line.slice(2));
}

describe("a grid that is reported only as summaries", () => {
  const KHAB = ["CLUSTER khab", "  HOST n1", "    METRIC load_one 0.25", "  HOST n2", "    METRIC load_one 0.50"];
  const KHAB_SUMMARY = ["CLUSTER khab", "  HOSTS 2 0", "  METRICS load_one 0.75 2"];
  const FAR = ["GRID far", "  HOSTS 2 1", "  METRICS load_one 1.50 2"];
  const NEAR = ["CLUSTER near", "  HOSTS 5 0", "  METRICS cpu_num 40 5"];

  function withSummaries() {
    const all = setUp();
    all.current.reported.push(
      createFakeSummaries("grid", "far"),
      createFakeSummaries("cluster", "near", {
        summary: { hostsUp: 5, hostsDown: 0, metrics: [createMetricSum("cpu_num", 40, 5, 0)] },
        facts: { owner: "o", latlong: "l", url: "u" },
      }),
    );
    return all;
  }

  test.each<[string, string[]]>([
    ["/", [...KHAB, ...FAR, ...NEAR]],
    [
      "/?filter=summary",
      ["HOSTS 9 1", "METRICS load_one 2.25 4", "METRICS cpu_num 40 5", ...KHAB_SUMMARY, ...FAR, ...NEAR],
    ],
    ["/far", FAR],
    ["/far?filter=summary", FAR],
    ["/far/nosuch", FAR],
    ["/near", NEAR],
    ["/near?filter=summary", NEAR],
    ["/khab?filter=summary", KHAB_SUMMARY],
    ["/nosuch", [...KHAB, ...FAR, ...NEAR]],
    ["GET /far", FAR],
    ["GET /far/nosuch", ["GRID far"]],
    ["GET /near/nosuch", ["CLUSTER near"]],
    ["GET /nosuch", []],
    ["GET //far", []],
    ["GET /*?filter=summary", [...KHAB_SUMMARY, ...FAR, ...NEAR]],
    ["GET /khab/nosuch", ["CLUSTER khab"]],
    ["GET /khab/n1/nosuch", ["CLUSTER khab", "  HOST n1"]],
    ["GET /khab/n1?filter=summary", KHAB.slice(0, 3)],
    ["GET /*/*/load_one", [...KHAB, "GRID far", "CLUSTER near"]],
  ])("is served for %s", (line, expected) => {
    expect(formatOutline(withSummaries().document(line))).toEqual(expected);
  });

  test("keeps the attributes and timestamps reported by its own front-end", () => {
    const { document: renderDocument, clock } = withSummaries();
    clock.jumpWall(7_000);
    const text = renderDocument("/");
    expect(text).toContain('<GRID NAME="Top" AUTHORITY="http://top/" LOCALTIME="1007">');
    expect(text).toContain('<GRID NAME="far" AUTHORITY="http://3.example.org/ganglia/" LOCALTIME="1000">');
    expect(text).toContain('<CLUSTER NAME="near" LOCALTIME="1000" OWNER="o" LATLONG="l" URL="u">');
    expect(text).toContain(
      '<METRICS NAME="load_one" SUM="1.50" NUM="2" TYPE="double" UNITS=" " SLOPE="both" SOURCE="gmond">',
    );
  });

  test("is listed with all hosts down and excluded from all sums once its source is dead", () => {
    const { document: renderDocument, clock, khab } = withSummaries();
    clock.jumpWall(4 * 15_000);
    khab.frame(2, clock.nowMs());
    for (const host of ["n1", "n2"]) khab.host(host);
    const farOutline = ["GRID far", "  HOSTS 0 3", "  METRICS load_one 0 0"];
    const dead = [...farOutline, "CLUSTER near", "  HOSTS 0 5", "  METRICS cpu_num 0 0"];
    expect(formatOutline(renderDocument("/?filter=summary"))).toEqual([
      "HOSTS 2 0",
      "METRICS load_one 0.75 2",
      ...KHAB_SUMMARY,
      ...dead,
    ]);
    expect(formatOutline(renderDocument("/far"))).toEqual(farOutline);
  });

  test("is still counted one millisecond before its source is considered dead", () => {
    const { document: renderDocument, clock } = withSummaries();
    clock.jumpWall(4 * 15_000 - 1);
    expect(formatOutline(renderDocument("/?filter=summary"))[0]).toBe("HOSTS 9 1");
  });

  test("is not double-counted when a cluster with hosts has the same name as reported summaries", () => {
    const { document: renderDocument, current } = withSummaries();
    current.reported.push(createFakeSummaries("cluster", "khab"));
    expect(formatOutline(renderDocument("/khab"))).toEqual(KHAB);
    expect(formatOutline(renderDocument("/?filter=summary"))[0]).toBe("HOSTS 9 1");
    expect(formatOutline(renderDocument("/")).filter((line) => line === "CLUSTER khab")).toHaveLength(1);
  });

  test("is updated immediately by new summaries, even within the same frame and second", () => {
    const { handler, current } = withSummaries();
    const key = () => handler.handle({ path: [], summary: false }).key;
    const before = key();
    expect(key()).toBe(before);
    current.reported[0] = createFakeSummaries("grid", "far", { timeMs: T + 1 });
    expect(key()).not.toBe(before);
  });
});

describe("hosts of a dead source", () => {
  test("stay in the tree with a growing TN, and are marked down and excluded from sums after 4 x TMAX", () => {
    const { document: renderDocument, clock } = setUp();
    expect(formatOutline(renderDocument("/?filter=summary")).slice(0, 2)).toEqual([
      "HOSTS 2 0",
      "METRICS load_one 0.75 2",
    ]);
    clock.jumpWall(79_000);
    expect(renderDocument("/khab/n1")).toContain('REPORTED="1000" TN="79" TMAX="20"');
    expect(formatOutline(renderDocument("/?filter=summary"))[0]).toBe("HOSTS 2 0");
    clock.jumpWall(1_000);
    expect(formatOutline(renderDocument("/?filter=summary"))).toEqual([
      "HOSTS 0 2",
      "METRICS load_one 0 0",
      "CLUSTER khab",
      "  HOSTS 0 2",
      "  METRICS load_one 0 0",
    ]);
    expect(renderDocument("/khab/n1")).toContain('REPORTED="1000" TN="80" TMAX="20"');
    expect(formatOutline(renderDocument("/khab"))).toHaveLength(5);
  });
});

test('keeps a grid and a cluster separate when they have the same name, such as "unspecified"', () => {
  const { document: renderDocument, current } = setUp();
  const unnamed = new FakeCluster("unspecified").frame(1, T);
  unnamed.host("m1");
  current.clusters.push(unnamed);
  current.summaries.set("unspecified", summarize(unnamed, T));
  current.reported.push(createFakeSummaries("grid", "unspecified"));
  expect(formatOutline(renderDocument("/unspecified"))).toEqual(["CLUSTER unspecified", "  HOST m1"]);
  expect(formatOutline(renderDocument("/?filter=summary"))[0]).toBe("HOSTS 5 1");
});
