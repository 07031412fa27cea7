/**
 * Tests truncated documents from all Ganglia versions. Small documents are truncated at every byte. Large documents are
 * truncated at every byte only with THOROUGH=1, as in `npm run torture -- wire`.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { DigestSink } from "../../../support/digest-sink.js";
import {
  FIXTURES,
  LOCALTIME_S,
  readFixture,
  readVersionFixture,
  VERSION_FIXTURES,
} from "../../../support/ganglia-documents.js";
import { IS_THOROUGH } from "../../../support/thorough.js";

const NOW_MS = LOCALTIME_S * 1_000;

const DOCUMENTS: [string, Buffer][] = [
  ...VERSION_FIXTURES.map((name): [string, Buffer] => [name, readVersionFixture(name)]),
  ...FIXTURES.map((name): [string, Buffer] => [name, readFixture(name)]),
  ...["gmond-8649-odd.xml", "gmetad-8651-federation.xml"].map((name): [string, Buffer] => [
    name,
    readFileSync(join("test/fixtures/ganglia-3.7.2", name)),
  ]),
];

/**
 * Size above which a document counts as large. Large documents are repetitive, so the complete document is reread only
 * after a batch of truncated ones.
 */
const SMALL_BYTES = 8_000;
const FULL_READ_INTERVAL = 61;
/**
 * Distance between truncation points in large documents. It is prime so that elements are truncated at different
 * positions.
 */
const LARGE_STEP = IS_THOROUGH ? 1 : 37;

function createReader() {
  const sink = new DigestSink();
  const reader = new GangliaXmlReader({ source: "test", sink });
  const read = (bytes: Uint8Array) => {
    sink.begin();
    const report = reader.read(bytes, NOW_MS);
    const summaries = sink.summaries.map(({ kind, name, summary }) => `${kind} ${name} ${summary.metrics.length}`);
    return { report, digest: sink.digest, cells: sink.cells, summaries };
  };
  return { read, sink };
}

const findEndPositions = (text: string, word: string) =>
  [...text.matchAll(new RegExp(word, "g"))].map(({ index }) => index + word.length);

describe.each(DOCUMENTS)("%s, truncated at many positions", (name, bytes) => {
  const text = bytes.toString("latin1");
  const whole = createReader().read(bytes);
  /** The positions after each host, cluster or grid. The result does not change between these positions. */
  const ends = [
    0,
    ...findEndPositions(text, "</HOST>"),
    ...findEndPositions(text, "</CLUSTER>"),
    ...findEndPositions(text, "</GRID>"),
    bytes.length - 1,
  ].sort((a, b) => a - b);

  it("returns all complete elements without throwing, and still reads the full document correctly afterwards", () => {
    const isSmall = bytes.length < SMALL_BYTES;
    const reusedReader = createReader();
    reusedReader.read(bytes);
    const mismatches: string[] = [];
    for (let i = 0; i + 1 < ends.length; i++) {
      const [from = 0, to = 0] = [ends[i], ends[i + 1]];
      if (from === to) continue;
      const expected = createReader().read(bytes.subarray(0, from));
      const hosts = findEndPositions(text.slice(0, from), "</HOST>").length;
      if (expected.report.hosts !== hosts)
        mismatches.push(`${expected.report.hosts} hosts before ${from}, not ${hosts}`);
      for (let length = from; length < to; length += isSmall ? 1 : LARGE_STEP) {
        const truncated = (isSmall ? createReader() : reusedReader).read(bytes.subarray(0, length));
        if (truncated.digest !== expected.digest) mismatches.push(`cut at ${length}`);
        if (truncated.report.complete || truncated.report.malformed > whole.report.malformed)
          mismatches.push(`${length}: ${truncated.report.errors}`);
        if (!truncated.summaries.every((entry, position) => entry === whole.summaries[position]))
          mismatches.push(`summaries at ${length}: ${truncated.summaries}`);
        if (!isSmall && length % FULL_READ_INTERVAL !== 0) continue;
        const { digest, report } = reusedReader.read(bytes);
        if (digest !== whole.digest || report.malformed !== whole.report.malformed)
          mismatches.push(`whole after ${length}`);
        if (isSmall) reusedReader.read(bytes.subarray(0, length));
      }
    }
    expect(mismatches.slice(0, 5)).toEqual([]);
    expect(reusedReader.sink.violations).toEqual([]);
    expect(reusedReader.read(bytes).report).toEqual(whole.report);
  });

  it("the original document is complete and not empty", () => {
    expect([whole.report.complete, whole.cells + whole.summaries.length > 0]).toEqual([true, true]);
    if (name === "gmetad-8651.xml") expect(whole.cells).toBe(117);
  });
});
