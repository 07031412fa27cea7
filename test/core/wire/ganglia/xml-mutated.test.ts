/** Randomly damaged documents. `npm run torture -- wire` reads more than a million. */
import { describe, expect, it } from "vitest";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { DigestSink } from "../../../support/digest-sink.js";
import {
  cluster,
  document,
  host,
  LOCALTIME_S,
  metric,
  VERSION_FIXTURES,
  versionFixture,
} from "../../../support/ganglia-documents.js";
import { mutateDocument } from "../../../support/mutate-document.js";
import { RecordingSink } from "../../../support/recording-sink.js";
import { SeededRandom } from "../../../support/seeded-random.js";
import { shortened } from "../../../support/thorough.js";

const NOW_MS = LOCALTIME_S * 1_000;

function readerOf() {
  const sink = new DigestSink();
  const reader = new GangliaXmlReader({ source: "test", sink });
  const read = (bytes: Uint8Array) => {
    sink.begin();
    const { skewMs, clusters, ...report } = reader.read(bytes, NOW_MS);
    return { report, values: sink.values, digest: sink.digest };
  };
  return { read, sink };
}

describe("GangliaXmlReader, mutated documents of all versions", () => {
  const originals = VERSION_FIXTURES.map((name) => ({ name, bytes: versionFixture(name) }));

  it("a reader that has read all others gives the results of a new one, and still recognizes the originals (seed 11)", () => {
    const count = shortened(10_000);
    const random = new SeededRandom(11);
    const seasoned = readerOf();
    const counts = { complete: 0, malformed: 0, rejected: 0 };
    const whole = new Map(originals.map(({ name, bytes }) => [name, readerOf().read(bytes)]));
    for (let i = 0; i < count; i++) {
      const { name, bytes } = random.pick(originals);
      const mutated = mutateDocument(random, bytes);
      const fresh = readerOf();
      const { report, values } = fresh.read(mutated);
      // Times may differ, because a clock found wrong is only trusted again after it is nearly exact. Also, a known but
      // malformed host still counts as seen, which can cause an additional frame.
      const again = seasoned.read(mutated);
      if (values !== again.values || JSON.stringify(report) !== JSON.stringify(again.report)) {
        expect({ i, report: again.report, values: again.values }).toEqual({ i, report, values });
      }
      expect(fresh.sink.faults).toEqual([]);
      if (i % 10 === 0) expect({ i, name, ...seasoned.read(bytes) }).toEqual({ i, name, ...whole.get(name) });
      if (report.complete) counts.complete++;
      if (report.malformed > 0) counts.malformed++;
      if (report.fault !== undefined) counts.rejected++;
    }
    // The test is only meaningful if all of these occur often.
    expect(Math.min(counts.complete, counts.malformed, counts.rejected * 10)).toBeGreaterThan(count / 10);
  });

  it("damage in one host does not affect others (seed 12)", () => {
    const count = shortened(3_000);
    const random = new SeededRandom(12);
    const first = host("first", metric("m", 1) + metric("t", "x", { TYPE: "string" }));
    const last = host("last", metric("m", 2) + metric("n", 3));
    const middle = Buffer.from(
      host("middle", metric("m", 7) + metric("t", "y & z", { TYPE: "string" }) + metric("z", 8)),
    );
    const [before, behind] = document(cluster("c", `${first}|${last}`)).split("|") as [string, string];
    let broken = 0;
    for (let i = 0; i < count; i++) {
      const spoilt = random.mutated(middle, Buffer.from("<>/\"'&;=! \n\0\u00ff0123456789NAMEVALT", "latin1"));
      const sink = new RecordingSink();
      const reader = new GangliaXmlReader({ source: "test", sink });
      const report = reader.read(Buffer.concat([Buffer.from(before), spoilt, Buffer.from(behind)]), NOW_MS);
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
