/** Tests truncated and corrupted documents. */
import { describe, expect, it } from "vitest";
import type { Frame } from "../../../../core/model/hosts/frame.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { cluster, document, grid, host, LOCALTIME_S, metric, readFixture } from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";
import { SeededRandom } from "../../../support/seeded-random.js";
import { scaleIterations } from "../../../support/thorough.js";

const NOW_MS = LOCALTIME_S * 1_000;

/** A sink that records all cells in a flat list and tracks where each host ends. */
class FlatSink extends RecordingSink {
  cells: number[] = [];
  texts: string[] = [];
  seen: number[] = [];

  override accept(frame: Frame): void {
    for (let i = 0; i < frame.count; i++) {
      this.cells.push(frame.rows[i] as number, frame.columns[i] as number, frame.values[i] as number);
      this.cells.push(frame.timesMs[i] as number, frame.decimals[i] as number);
    }
    this.texts.push(...frame.texts);
    for (let i = 0; i < frame.seenCount; i++) {
      this.seen.push(frame.seenRows[i] as number, frame.seenTimesMs[i] as number);
    }
  }
}

const CELL_FIELDS = 5;

function readFresh(bytes: Uint8Array) {
  const sink = new FlatSink();
  return { report: new GangliaXmlReader({ source: "test", sink }).read(bytes, NOW_MS), sink };
}

/** Returns the offset after each "</HOST>" tag and the number of cells that precede it. */
function findHostEnds(bytes: Buffer): { at: number; cells: number }[] {
  const ends: { at: number; cells: number }[] = [];
  for (let at = bytes.indexOf("</HOST>"); at >= 0; at = bytes.indexOf("</HOST>", at + 1)) {
    const before = bytes.toString("latin1", 0, at);
    ends.push({ at: at + "</HOST>".length, cells: before.split("<METRIC ").length - 1 });
  }
  return ends;
}

const EDGE_CASE_DOCUMENT = Buffer.from(
  document(
    grid(
      "g",
      cluster(
        "c1",
        host("a", metric("m", "1.50") + metric("t", "x &amp; &#C5;&#@9; é", { TYPE: "string" })) +
          host(
            "b",
            metric("m", "nan") + metric("u", "-7", { TYPE: "int8" }, '<EXTRA_ELEMENT NAME="GROUP" VAL="g"/>\n'),
          ),
      ) + cluster("c2", host("a", metric("m", "2"))),
    ),
    "gmetad",
  ),
);

/** The documents tested here. All other documents are covered less thoroughly in xml-cut.test.ts. */
const DOCUMENTS: [string, Buffer][] = [
  ["nasty", EDGE_CASE_DOCUMENT],
  ["gmetad-8652-cluster-host.xml", readFixture("gmetad-8652-cluster-host.xml")],
];

describe.each(DOCUMENTS)("GangliaXmlReader with %s truncated", (name, bytes) => {
  const ends = findHostEnds(bytes);
  const whole = readFresh(bytes);

  function check(length: number, truncated: ReturnType<typeof readFresh>): void {
    const last = ends.findLast(({ at }) => at <= length);
    const cells = (last?.cells ?? 0) * CELL_FIELDS;
    const { report, sink } = truncated;
    const actual = {
      length,
      hosts: report.hosts,
      malformed: report.malformed,
      complete: report.complete,
      cells: sink.cells,
      seen: sink.seen,
      texts: sink.texts,
    };
    const hosts = ends.filter(({ at }) => at <= length).length;
    expect(actual).toEqual({
      length,
      hosts,
      malformed: 0,
      complete: length >= bytes.lastIndexOf(">") + 1,
      cells: whole.sink.cells.slice(0, cells),
      seen: whole.sink.seen.slice(0, hosts * 2),
      texts: whole.sink.texts.slice(0, sink.texts.length),
    });
  }

  it("reads the complete document, which is the baseline for the other tests", () => {
    expect([whole.report.hosts, whole.sink.cells.length]).toEqual([
      ends.length,
      (ends.at(-1)?.cells ?? 0) * CELL_FIELDS,
    ]);
    expect(whole.report.complete).toBe(true);
  });

  // The hosts in the fixtures are similar, so every offset around the first host is tested, but only every 97th offset
  // after it.
  const step = name === "nasty" ? 1 : 97;
  const denseLength = name === "nasty" ? bytes.length : 0;
  it("returns exactly the hosts before the truncation", () => {
    for (let length = 0; length <= bytes.length; length += length < denseLength ? 1 : step)
      check(length, readFresh(bytes.subarray(0, length)));
  });

  it("returns the same hosts when the document is already cached", () => {
    const sink = new FlatSink();
    const reader = new GangliaXmlReader({ source: "test", sink });
    reader.read(bytes, NOW_MS);
    const actual: number[] = [];
    const expected: number[] = [];
    for (let length = 0; length <= bytes.length; length++) {
      // The metrics are similar, so every offset near the start of the document or the end of a host is tested, but
      // only every seventh offset elsewhere.
      const isNearEnd = ends.some(({ at }) => Math.abs(at - length) < 50);
      if (length > 6_000 && !isNearEnd && length % 7 !== 0) continue;
      sink.cells = [];
      const report = reader.read(bytes.subarray(0, length), NOW_MS);
      const before = ends.filter(({ at }) => at <= length);
      expected.push(length, before.length, (before.at(-1)?.cells ?? 0) * CELL_FIELDS);
      actual.push(length, report.hosts, sink.cells.length);
      if (isNearEnd) expect(sink.cells).toEqual(whole.sink.cells.slice(0, sink.cells.length));
    }
    expect(actual).toEqual(expected);
  });
});

describe("GangliaXmlReader with mutated input", () => {
  const mutationAlphabet = Buffer.from(
    "<>/\"'&;#=!?-[] \n\0\u00ff<HOST </HOST></CLUSTER><METRIC <EXTRA_DATA>NAMEVALTN0123456789",
  );

  it("handles mutations with both a new and a reused reader (seed 5)", () => {
    const count = scaleIterations(6_000);
    const random = new SeededRandom(5);
    const sink = new RecordingSink();
    const reusedReader = new GangliaXmlReader({ source: "test", sink });
    let malformed = 0;
    let complete = 0;
    for (let i = 0; i < count; i++) {
      const bytes = random.mutate(EDGE_CASE_DOCUMENT, mutationAlphabet);
      const fresh = readFresh(bytes).report;
      const reusedResult = reusedReader.read(bytes, NOW_MS);
      expect(reusedResult).toEqual(fresh);
      malformed += fresh.malformed;
      if (fresh.complete) complete++;
    }
    // The test is only meaningful if both outcomes are common.
    expect(malformed).toBeGreaterThan(count / 6);
    expect(complete).toBeGreaterThan(count / 6);
  });

  it("recognizes a host after any mutation (seed 6)", () => {
    const random = new SeededRandom(6);
    for (let i = 0; i < scaleIterations(2_000); i++) {
      const sink = new RecordingSink();
      const reader = new GangliaXmlReader({ source: "test", sink });
      reader.read(EDGE_CASE_DOCUMENT, NOW_MS);
      reader.read(random.mutate(EDGE_CASE_DOCUMENT, mutationAlphabet), NOW_MS);
      sink.clearCells();
      const report = reader.read(EDGE_CASE_DOCUMENT, NOW_MS);
      expect(report).toMatchObject({ hosts: 3, metrics: 5, malformed: 0, complete: true });
      expect(sink.recorded("c1").hosts["a"]).toEqual(readReference("c1", "a"));
      expect(sink.recorded("c1").hosts["b"]).toEqual(readReference("c1", "b"));
    }
  });

  it("takes linear time on invalid content", () => {
    // Rescanning the input once per host would take quadratic time here.
    const parts = ["<HOST ", '<HOST NAME="', "<METRIC ", "<CLUSTER ", "<!--", "<GRID ", '" ', "]", "<HOST NAME='a'>"];
    for (const part of parts) {
      const xml = document(`<CLUSTER NAME="c">${part.repeat(1_000_000 / part.length)}`);
      const { report } = readFresh(Buffer.from(xml));
      expect(report.hosts).toBeLessThanOrEqual(1);
    }
  });
});

function readReference(clusterName: string, hostName: string) {
  const sink = new RecordingSink();
  new GangliaXmlReader({ source: "test", sink }).read(EDGE_CASE_DOCUMENT, NOW_MS);
  return sink.recorded(clusterName).hosts[hostName];
}
