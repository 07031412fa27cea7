/** Compares the size of `changes` with Ganglia's document for the same cluster. The sizes are machine-independent. */
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "vitest";
import { ChangeTracker } from "../../../collector/serve/query-port/change-tracker.js";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { DTD, readChanges, writeChanges } from "../../../core/wire/query-port/index.js";
import { ChangesMirror, snapshotCluster } from "../../support/changes-mirror.js";
import { FakeCurrentState } from "../../support/fake-current-state.js";

const SEED = 20_260;
const START_MS = 1_795_289_045_000;
const POLL_MS = 15_000;
/**
 * Maximum size as a fraction of Ganglia's document. The protocol's goal is 15%; this tighter limit catches regressions.
 * The actual fraction is printed.
 */
const SIZE_FRACTION_MAX = 0.05;
/** Maximum size of our gzipped document as a fraction of Ganglia's uncompressed document. The goal is 5%. */
const GZIP_SIZE_FRACTION_MAX = 0.015;

/** Creates a Mulberry32 generator, which is small and produces the same sequence on every platform. */
function createRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const captured = readFileSync("test/fixtures/ganglia-3.7.2/gmond-8649.xml", "latin1");
const HEAD = captured.slice(0, captured.indexOf("<HOST "));
const HOST = captured.slice(captured.indexOf("<HOST "), captured.indexOf("</HOST>") + "</HOST>\n".length);

/**
 * Builds a document with many copies of one real host. Each copy has its own metric ages, and a third of the values
 * change with each poll.
 */
function poll(
  count: number,
  next: () => number,
  timeMs: number,
  last: string[],
): { document: string; hosts: string[] } {
  const hosts = Array.from({ length: count }, (_, i) => {
    const before = last[i] ?? HOST.replaceAll("10.77.0.11", `node${String(i).padStart(4, "0")}`);
    return before
      .replace(/(<METRIC NAME="\w+" VAL=")(-?[\d.]+)(" TYPE="(?!string))/g, (match, open, value, close) => {
        if (next() >= 1 / 3) return match;
        const decimals = value.split(".")[1]?.length ?? 0;
        return `${open}${(Number(value) * (0.5 + next()) + next()).toFixed(decimals)}${close}`;
      })
      .replace(/( TN=")\d+(" TMAX=")(\d+)/g, (_, open, middle, tmax) => {
        // Every metric has been resent since the last poll; otherwise some timestamps would not change.
        return `${open}${Math.floor(next() * Math.min(POLL_MS / 1_000, tmax))}${middle}${tmax}`;
      });
  });
  const head = HEAD.replace(/LOCALTIME="\d+"/, `LOCALTIME="${timeMs / 1_000}"`);
  return { document: `${head}${hosts.join("")}</CLUSTER>\n</GANGLIA_XML>\n`, hosts };
}

/** Polls a cluster twice and returns what a `changes` reader receives. */
function pollTwice(count: number) {
  const current = new FakeCurrentState();
  const table = new ClusterTable(new ClusterIndex("probe"));
  current.clusters.push(table);
  const tracker = new ChangeTracker(current);
  let newCells = 0;
  const reader = new GangliaXmlReader({
    source: "clone",
    sink: {
      index: () => table.index,
      accept(frame: Frame) {
        newCells = table.apply(frame, current.frameNumber + 1, frame.timeMs);
        current.emitFrame(table);
      },
      acceptSummary: () => {},
    },
  });
  const renderChanges = (sinceFrame: number | undefined) => {
    const delta = tracker.collectChanges(sinceFrame, undefined, () => 0);
    return [...writeChanges({ instance: "i1", nowMs: START_MS }, delta)].join("");
  };
  const next = createRandom(SEED);
  const first = poll(count, next, START_MS, []);
  reader.read(Buffer.from(first.document), START_MS);
  const full = renderChanges(undefined);
  const second = poll(count, next, START_MS + POLL_MS, first.hosts);
  reader.read(Buffer.from(second.document), START_MS + POLL_MS);
  return { table, newCells, ganglia: second.document, full, delta: renderChanges(1) };
}

/** Returns the size as received over a compressed connection. */
const getGzipSize = (text: string) => gzipSync(text, { level: 6 }).length;

const formatPercent = (fraction: number) => `${(fraction * 100).toFixed(2)} %`;

describe.each([1_000, 100])("%i hosts", (count) => {
  let fixture: ReturnType<typeof pollTwice>;
  let gangliaGzip: number;
  beforeAll(() => {
    fixture = pollTwice(count);
    gangliaGzip = getGzipSize(fixture.ganglia);
  });

  test("the cluster has the expected size", () => {
    expect(fixture.ganglia.length).toBeGreaterThan(10_000 * count);
    expect(fixture.table.rowCount).toBe(count);
    expect(fixture.newCells).toBeGreaterThan(count * 35);
  });

  test.each([
    ["everything", "full"],
    ["what changed in a poll", "delta"],
  ] as const)(
    "%s is less than 5% of the size of Ganglia's document, and less than 1.5% when gzipped",
    (what, documentKind) => {
      const text = fixture[documentKind];
      const plainSize = fixture.ganglia.length;
      const gzip = getGzipSize(text);
      process.stderr.write(
        `seed ${SEED}, ${count} hosts: ${what} ${text.length} of ${plainSize} bytes, ${formatPercent(text.length / plainSize)}; ` +
          `gzipped ${gzip}, ${formatPercent(gzip / plainSize)} of the plain document, ` +
          `${formatPercent(gzip / gangliaGzip)} of the gzipped one (${gangliaGzip})\n`,
      );
      expect(text.length / plainSize).toBeLessThan(SIZE_FRACTION_MAX);
      expect(gzip / plainSize).toBeLessThan(GZIP_SIZE_FRACTION_MAX);
      // It is also smaller than Ganglia's gzipped document.
      expect(gzip).toBeLessThan(gangliaGzip);
    },
  );

  test("the full document and the delta together reproduce the current state", () => {
    const mirror = new ChangesMirror();
    mirror.apply(readChanges(fixture.full));
    mirror.apply(readChanges(fixture.delta));
    expect(mirror.getSnapshot().get("probe")).toEqual(snapshotCluster(fixture.table));
  });
});

test("sends the DTD only on request, because it adds significant overhead for a small cluster", () => {
  const { delta } = pollTwice(8);
  process.stderr.write(`the DTD has ${DTD.length} bytes, what changed in a poll of 8 hosts ${delta.length}\n`);
  expect(DTD.length).toBeGreaterThan(delta.length / 2);
});
