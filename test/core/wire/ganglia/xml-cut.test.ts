/** Truncates documents of all versions at every byte; large ones only with THOROUGH=1, as in `npm run torture -- wire`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { DigestSink } from "../../../support/digest-sink.js";
import {
  FIXTURES,
  fixture,
  LOCALTIME_S,
  VERSION_FIXTURES,
  versionFixture,
} from "../../../support/ganglia-documents.js";
import { IS_THOROUGH } from "../../../support/thorough.js";

const NOW_MS = LOCALTIME_S * 1_000;

const DOCUMENTS: [string, Buffer][] = [
  ...VERSION_FIXTURES.map((name): [string, Buffer] => [name, versionFixture(name)]),
  ...FIXTURES.map((name): [string, Buffer] => [name, fixture(name)]),
  ...["gmond-8649-odd.xml", "gmetad-8651-federation.xml"].map((name): [string, Buffer] => [
    name,
    readFileSync(join("test/fixtures/ganglia-3.7.2", name)),
  ]),
];

/** Larger documents are repetitive, so the complete document is read again only after this many truncated ones. */
const SMALL_BYTES = 8_000;
const FULL_AFTER = 61;
/** A prime number, so that elements are truncated at different positions. */
const LARGE_STEP = IS_THOROUGH ? 1 : 37;

function readerOf() {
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

const atEnds = (text: string, word: string) =>
  [...text.matchAll(new RegExp(word, "g"))].map(({ index }) => index + word.length);

describe.each(DOCUMENTS)("%s, truncated at many positions", (name, bytes) => {
  const text = bytes.toString("latin1");
  const whole = readerOf().read(bytes);
  /** Results for documents that end after a host, cluster or grid. The result does not change between these positions. */
  const ends = [
    0,
    ...atEnds(text, "</HOST>"),
    ...atEnds(text, "</CLUSTER>"),
    ...atEnds(text, "</GRID>"),
    bytes.length - 1,
  ].sort((a, b) => a - b);

  it("returns all complete elements, never throws, and afterwards still reads the complete document correctly", () => {
    const isSmall = bytes.length < SMALL_BYTES;
    const seasoned = readerOf();
    seasoned.read(bytes);
    const wrong: string[] = [];
    for (let i = 0; i + 1 < ends.length; i++) {
      const [from = 0, to = 0] = [ends[i], ends[i + 1]];
      if (from === to) continue;
      const expected = readerOf().read(bytes.subarray(0, from));
      const hosts = atEnds(text.slice(0, from), "</HOST>").length;
      if (expected.report.hosts !== hosts) wrong.push(`${expected.report.hosts} hosts before ${from}, not ${hosts}`);
      for (let length = from; length < to; length += isSmall ? 1 : LARGE_STEP) {
        const cut = (isSmall ? readerOf() : seasoned).read(bytes.subarray(0, length));
        if (cut.digest !== expected.digest) wrong.push(`cut at ${length}`);
        if (cut.report.complete || cut.report.malformed > whole.report.malformed)
          wrong.push(`${length}: ${cut.report.faults}`);
        if (!cut.summaries.every((one, place) => one === whole.summaries[place]))
          wrong.push(`summaries at ${length}: ${cut.summaries}`);
        if (!isSmall && length % FULL_AFTER !== 0) continue;
        const { digest, report } = seasoned.read(bytes);
        if (digest !== whole.digest || report.malformed !== whole.report.malformed) wrong.push(`whole after ${length}`);
        if (isSmall) seasoned.read(bytes.subarray(0, length));
      }
    }
    expect(wrong.slice(0, 5)).toEqual([]);
    expect(seasoned.sink.faults).toEqual([]);
    expect(seasoned.read(bytes).report).toEqual(whole.report);
  });

  it("is complete and not empty", () => {
    expect([whole.report.complete, whole.cells + whole.summaries.length > 0]).toEqual([true, true]);
    if (name === "gmetad-8651.xml") expect(whole.cells).toBe(117);
  });
});
