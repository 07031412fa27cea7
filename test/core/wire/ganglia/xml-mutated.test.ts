/** Tests randomly corrupted documents. `npm run torture -- wire` reads more than a million of them. */
import { describe, expect, it } from "vitest";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { DigestSink } from "../../../support/digest-sink.js";
import {
  cluster,
  document,
  host,
  LOCALTIME_S,
  metric,
  readVersionFixture,
  VERSION_FIXTURES,
} from "../../../support/ganglia-documents.js";
import { mutateDocument } from "../../../support/mutate-document.js";
import { RecordingSink } from "../../../support/recording-sink.js";
import { SeededRandom } from "../../../support/seeded-random.js";
import { scaleIterations } from "../../../support/thorough.js";

const NOW_MS = LOCALTIME_S * 1_000;

function createReader() {
  const sink = new DigestSink();
  const reader = new GangliaXmlReader({ source: "test", sink });
  const read = (bytes: Uint8Array) => {
    sink.begin();
    const { skewMs, clusters, ...report } = reader.read(bytes, NOW_MS);
    return { report, values: sink.values, digest: sink.digest };
  };
  return { read, sink };
}

describe("GangliaXmlReader with mutated documents of all versions", () => {
  const originals = VERSION_FIXTURES.map((name) => ({ name, bytes: readVersionFixture(name) }));

  it("a reused reader produces the same results as a new one and still recognizes the originals (seed 11)", () => {
    const count = scaleIterations(10_000);
    const random = new SeededRandom(11);
    const reusedReader = createReader();
    const counts = { complete: 0, malformed: 0, rejected: 0 };
    const whole = new Map(originals.map(({ name, bytes }) => [name, createReader().read(bytes)]));
    for (let i = 0; i < count; i++) {
      const { name, bytes } = random.pick(originals);
      const mutated = mutateDocument(random, bytes);
      const fresh = createReader();
      const { report, values } = fresh.read(mutated);
      // Timestamps may differ, because the reused reader distrusts a skewed source clock until the skew is almost zero.
      // Also, a known but malformed host still counts as seen, which can cause an additional frame.
      const reusedResult = reusedReader.read(mutated);
      if (values !== reusedResult.values || JSON.stringify(report) !== JSON.stringify(reusedResult.report)) {
        expect({ i, report: reusedResult.report, values: reusedResult.values }).toEqual({ i, report, values });
      }
      expect(fresh.sink.violations).toEqual([]);
      if (i % 10 === 0) expect({ i, name, ...reusedReader.read(bytes) }).toEqual({ i, name, ...whole.get(name) });
      if (report.complete) counts.complete++;
      if (report.malformed > 0) counts.malformed++;
      if (report.error !== undefined) counts.rejected++;
    }
    // The test is only meaningful if all of these outcomes are common.
    expect(Math.min(counts.complete, counts.malformed, counts.rejected * 10)).toBeGreaterThan(count / 10);
  });

  it("corruption in one host does not affect other hosts (seed 12)", () => {
    const count = scaleIterations(3_000);
    const random = new SeededRandom(12);
    const first = host("first", metric("m", 1) + metric("t", "x", { TYPE: "string" }));
    const last = host("last", metric("m", 2) + metric("n", 3));
    const middle = Buffer.from(
      host("middle", metric("m", 7) + metric("t", "y & z", { TYPE: "string" }) + metric("z", 8)),
    );
    const [before, behind] = document(cluster("c", `${first}|${last}`)).split("|") as [string, string];
    let broken = 0;
    for (let i = 0; i < count; i++) {
      const corrupted = random.mutate(middle, Buffer.from("<>/\"'&;=! \n\0\u00ff0123456789NAMEVALT", "latin1"));
      const sink = new RecordingSink();
      const reader = new GangliaXmlReader({ source: "test", sink });
      const report = reader.read(Buffer.concat([Buffer.from(before), corrupted, Buffer.from(behind)]), NOW_MS);
      const { hosts } = sink.recorded("c");
      const values = ["first", "last"].map((name) =>
        Object.entries(hosts[name]?.cells ?? {}).map(([key, { value }]) => [key, value]),
      );
      expect({ i, values, complete: report.complete }).toEqual({
        i,
        values: [
          [
            ["m", 1],
            ["t", "x"],
          ],
          [
            ["m", 2],
            ["n", 3],
          ],
        ],
        complete: true,
      });
      if (report.malformed > 0) broken++;
    }
    expect(broken).toBeGreaterThan(count / 6);
  });
});
