/** Documents that are truncated or damaged. */
import { describe, expect, it } from "vitest";
import type { Frame } from "../../../../core/model/hosts/frame.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { cluster, document, fixture, grid, host, LOCALTIME_S, metric } from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";
import { SeededRandom } from "../../../support/seeded-random.js";
import { shortened } from "../../../support/thorough.js";

const NOW_MS = LOCALTIME_S * 1_000;

/** All cells as a flat list, with the end of each host. */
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

/** Positions after every "</HOST>", with the number of cells before them. */
function hostEnds(bytes: Buffer): { at: number; cells: number }[] {
  const ends: { at: number; cells: number }[] = [];
  for (let at = bytes.indexOf("</HOST>"); at >= 0; at = bytes.indexOf("</HOST>", at + 1)) {
    const before = bytes.toString("latin1", 0, at);
    ends.push({ at: at + "</HOST>".length, cells: before.split("<METRIC ").length - 1 });
  }
  return ends;
}

const NASTY = Buffer.from(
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

/** All others are in xml-cut.test.ts, with fewer checks for each. */
const DOCUMENTS: [string, Buffer][] = [
  ["nasty", NASTY],
  ["gmetad-8652-cluster-host.xml", fixture("gmetad-8652-cluster-host.xml")],
];

describe.each(DOCUMENTS)("GangliaXmlReader, %s truncated", (name, bytes) => {
  const ends = hostEnds(bytes);
  const whole = readFresh(bytes);

  function check(length: number, cut: ReturnType<typeof readFresh>): void {
    const last = ends.findLast(({ at }) => at <= length);
    const cells = (last?.cells ?? 0) * CELL_FIELDS;
    const { report, sink } = cut;
    const found = {
      length,
      hosts: report.hosts,
      malformed: report.malformed,
      complete: report.complete,
      cells: sink.cells,
      seen: sink.seen,
      texts: sink.texts,
    };
    const hosts = ends.filter(({ at }) => at <= length).length;
    expect(found).toEqual({
      length,
      hosts,
      malformed: 0,
      complete: length >= bytes.lastIndexOf(">") + 1,
      cells: whole.sink.cells.slice(0, cells),
      seen: whole.sink.seen.slice(0, hosts * 2),
      texts: whole.sink.texts.slice(0, sink.texts.length),
    });
  }

  it("reads the complete document, with which the other tests compare", () => {
    expect([whole.report.hosts, whole.sink.cells.length]).toEqual([
      ends.length,
      (ends.at(-1)?.cells ?? 0) * CELL_FIELDS,
    ]);
    expect(whole.report.complete).toBe(true);
  });

  // Hosts in the fixtures are similar, so all positions around the first one are tested, and one in 97 afterwards.
  const step = name === "nasty" ? 1 : 97;
  const dense = name === "nasty" ? bytes.length : 0;
  it("returns exactly the hosts before the end", () => {
    for (let length = 0; length <= bytes.length; length += length < dense ? 1 : step)
      check(length, readFresh(bytes.subarray(0, length)));
  });

  it("does so if it already knows the document", () => {
    const sink = new FlatSink();
    const reader = new GangliaXmlReader({ source: "test", sink });
    reader.read(bytes, NOW_MS);
    const found: number[] = [];
    const expected: number[] = [];
    for (let length = 0; length <= bytes.length; length++) {
      // Metrics are similar: all positions at the beginning and around the ends of hosts are tested, and one in seven
      // elsewhere.
      const near = ends.some(({ at }) => Math.abs(at - length) < 50);
      if (length > 6_000 && !near && length % 7 !== 0) continue;
      sink.cells = [];
      const report = reader.read(bytes.subarray(0, length), NOW_MS);
      const before = ends.filter(({ at }) => at <= length);
      expected.push(length, before.length, (before.at(-1)?.cells ?? 0) * CELL_FIELDS);
      found.push(length, report.hosts, sink.cells.length);
      if (near) expect(sink.cells).toEqual(whole.sink.cells.slice(0, sink.cells.length));
    }
    expect(found).toEqual(expected);
  });
});

describe("GangliaXmlReader, mutations", () => {
  const palette = Buffer.from(
    "<>/\"'&;#=!?-[] \n\0\u00ff<HOST </HOST></CLUSTER><METRIC <EXTRA_DATA>NAMEVALTN0123456789",
  );

  it("handles them with a new reader, and with one that has read all others (seed 5)", () => {
    const count = shortened(6_000);
    const random = new SeededRandom(5);
    const sink = new RecordingSink();
    const seasoned = new GangliaXmlReader({ source: "test", sink });
    let malformed = 0;
    let complete = 0;
    for (let i = 0; i < count; i++) {
      const bytes = random.mutated(NASTY, palette);
      const fresh = readFresh(bytes).report;
      const again = seasoned.read(bytes, NOW_MS);
      expect(again).toEqual(fresh);
      malformed += fresh.malformed;
      if (fresh.complete) complete++;
    }
    // The test is only meaningful if both occur often.
    expect(malformed).toBeGreaterThan(count / 6);
    expect(complete).toBeGreaterThan(count / 6);
  });

  it("recognizes a host after any mutation (seed 6)", () => {
    const random = new SeededRandom(6);
    for (let i = 0; i < shortened(2_000); i++) {
      const sink = new RecordingSink();
      const reader = new GangliaXmlReader({ source: "test", sink });
      reader.read(NASTY, NOW_MS);
      reader.read(random.mutated(NASTY, palette), NOW_MS);
      sink.clearCells();
      const report = reader.read(NASTY, NOW_MS);
      expect(report).toMatchObject({ hosts: 3, metrics: 5, malformed: 0, complete: true });
      expect(sink.recorded("c1").hosts["a"]).toEqual(reference("c1", "a"));
      expect(sink.recorded("c1").hosts["b"]).toEqual(reference("c1", "b"));
    }
  });

  it("needs linear time for invalid content", () => {
    // Anything scanned once per host would need quadratic time here.
    const parts = ["<HOST ", '<HOST NAME="', "<METRIC ", "<CLUSTER ", "<!--", "<GRID ", '" ', "]", "<HOST NAME='a'>"];
    for (const part of parts) {
      const xml = document(`<CLUSTER NAME="c">${part.repeat(1_000_000 / part.length)}`);
      const { report } = readFresh(Buffer.from(xml));
      expect(report.hosts).toBeLessThanOrEqual(1);
    }
  });
});

function reference(clusterName: string, hostName: string) {
  const sink = new RecordingSink();
  new GangliaXmlReader({ source: "test", sink }).read(NASTY, NOW_MS);
  return sink.recorded(clusterName).hosts[hostName];
}
