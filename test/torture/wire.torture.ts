/**
 * npm run torture -- wire: feeds a million mutated documents and a million mutated packets to long-lived readers.
 * COUNT=100000 uses fewer inputs, and SEED=17 replays the same inputs.
 *
 * For each document, the reader must return the same result as a fresh reader, must still handle earlier documents
 * correctly, and must run in time proportional to the document's length.
 */
import { randomInt } from "node:crypto";
import { describe, expect, it } from "vitest";
import { PacketDecoder } from "../../core/wire/ganglia/packets/packet-decoder.js";
import { GangliaXmlReader } from "../../core/wire/ganglia/xml-reader.js";
import { DigestSink } from "../support/digest-sink.js";
import {
  FIXTURES,
  LOCALTIME_S,
  readFixture,
  readVersionFixture,
  VERSION_FIXTURES,
} from "../support/ganglia-documents.js";
import { mutateDocument } from "../support/mutate-document.js";
import { mutatePacket } from "../support/mutations.js";
import { PACKET_EXAMPLES } from "../support/packet-examples.js";
import { SeededRandom } from "../support/seeded-random.js";

const NOW_MS = LOCALTIME_S * 1_000;
const COUNT = Number(process.env["COUNT"] ?? 1_000_000);
const SEED = Number(process.env["SEED"] ?? randomInt(2 ** 31));

const PROGRESS_EVERY = 50_000;
/**
 * Number of documents between comparisons with a fresh reader. A fresh reader starts with empty caches and takes ten
 * times as long.
 */
const FRESH_CHECK_INTERVAL = 8;
const ORIGINAL_CHECK_INTERVAL = 50;
/**
 * The fraction of inputs that are based on a captured document. Captured documents are ten times as long as the others.
 */
const LARGE_FRACTION = 0.02;

/**
 * The CPU time limit per document, including garbage collection. A fresh reader needs a few milliseconds for 60 KB,
 * whereas quadratic behavior would take minutes.
 */
const CPU_MS_MAX = 2_000;

const printLine = (line: string) => process.stdout.write(`${line}\n`);

function createReader() {
  const sink = new DigestSink();
  const reader = new GangliaXmlReader({ source: "torture", sink });
  const read = (bytes: Uint8Array) => {
    sink.begin();
    const { skewMs, clusters, ...report } = reader.read(bytes, NOW_MS);
    return { report, values: sink.values };
  };
  return { read, sink };
}

class PeakTracker {
  heapMb = 0;
  cpuMs = 0;

  sample(): void {
    this.heapMb = Math.max(this.heapMb, process.memoryUsage().heapUsed / 2 ** 20);
  }

  measure<T>(run: () => T): T {
    // Use the CPU time of the process, so that other load on the machine does not matter.
    const before = process.cpuUsage();
    const result = run();
    const { user, system } = process.cpuUsage(before);
    this.cpuMs = Math.max(this.cpuMs, (user + system) / 1_000);
    return result;
  }

  toString(): string {
    return `peak heap ${this.heapMb.toFixed(0)} MB, slowest ${this.cpuMs.toFixed(1)} ms of CPU`;
  }
}

describe(`mutated network input (SEED=${SEED}, COUNT=${COUNT})`, () => {
  it("reads mutated documents consistently and in linear time", () => {
    const random = new SeededRandom(SEED);
    const small = VERSION_FIXTURES.map((name) => readVersionFixture(name));
    const large = FIXTURES.map((name) => readFixture(name));
    const originalResults = new Map([...small, ...large].map((bytes) => [bytes, createReader().read(bytes)]));
    const reused = createReader();
    const peaks = new PeakTracker();
    const counts = { complete: 0, malformed: 0, rejected: 0 };
    for (let i = 1; i <= COUNT; i++) {
      const original = random.pick(random.chance(LARGE_FRACTION) ? large : small);
      const mutated = mutateDocument(random, original);
      const reusedResult = peaks.measure(() => reused.read(mutated));
      if (i % FRESH_CHECK_INTERVAL === 0) {
        const fresh = createReader();
        const { report, values } = peaks.measure(() => fresh.read(mutated));
        if (values !== reusedResult.values || JSON.stringify(report) !== JSON.stringify(reusedResult.report)) {
          expect({ SEED, i, ...reusedResult }).toEqual({ SEED, i, report, values });
        }
      }
      if (i % ORIGINAL_CHECK_INTERVAL === 0) {
        const { report, values } = reused.read(original);
        if (values !== originalResults.get(original)?.values)
          expect({ SEED, i, report }).toEqual({ SEED, i, ...originalResults.get(original) });
      }
      if (reusedResult.report.complete) counts.complete++;
      if (reusedResult.report.malformed > 0) counts.malformed++;
      if (reusedResult.report.error !== undefined) counts.rejected++;
      if (i % 1_000 === 0) peaks.sample();
      if (i % PROGRESS_EVERY === 0) printLine(`documents: ${i} of ${COUNT}; ${peaks}`);
      if (reused.sink.violations.length > 0)
        expect({ SEED, i, faults: reused.sink.violations }).toEqual({ SEED, i, faults: [] });
    }
    printLine(`documents: ${COUNT} done, SEED=${SEED}: ${JSON.stringify(counts)}; ${peaks}`);
    expect(peaks.cpuMs).toBeLessThan(CPU_MS_MAX);
    // If any of these outcomes never occurs, the mutations are ineffective.
    expect(Math.min(counts.complete, counts.malformed, counts.rejected)).toBeGreaterThan(COUNT / 100);
  });

  it("decodes mutated packets consistently", () => {
    const random = new SeededRandom(SEED);
    const reused = new PacketDecoder();
    const peaks = new PeakTracker();
    const kinds = new Map<string, number>();
    for (let i = 1; i <= COUNT; i++) {
      const datagram = mutatePacket(random, random.pick(PACKET_EXAMPLES));
      const { kind, reason } = peaks.measure(() => reused.decode(datagram));
      if (i % FRESH_CHECK_INTERVAL === 0) {
        const fresh = new PacketDecoder().decode(datagram);
        if (fresh.kind !== kind || fresh.reason !== reason)
          expect({ SEED, i, kind, reason }).toEqual({ SEED, i, ...fresh });
      }
      kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
      if (i % 1_000 === 0) peaks.sample();
      if (i % PROGRESS_EVERY === 0) printLine(`packets: ${i} of ${COUNT}; ${peaks}`);
    }
    printLine(`packets: ${COUNT} done, SEED=${SEED}: ${JSON.stringify(Object.fromEntries(kinds))}; ${peaks}`);
    expect(peaks.cpuMs).toBeLessThan(CPU_MS_MAX);
    for (const kind of ["value", "malformed", "junk"]) expect([kind, (kinds.get(kind) ?? 0) > 0]).toEqual([kind, true]);
  });
});
