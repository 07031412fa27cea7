/** The size of `changes` compared with Ganglia's document of the same cluster. Sizes are the same on any machine. */
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { beforeAll, describe, expect, test } from "vitest";
import { ChangeTracker } from "../../../collector/serve/query-port/change-tracker.js";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { ClusterIndex } from "../../../core/model/hosts/cluster-index.js";
import type { Frame } from "../../../core/model/hosts/frame.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { DTD, readChanges, writeChanges } from "../../../core/wire/query-port/index.js";
import { ChangesMirror, knownOf } from "../../support/changes-mirror.js";
import { MadeCurrentState } from "../../support/fake-current-state.js";

const SEED = 20_260;
const START_MS = 1_795_289_045_000;
const POLL_MS = 15_000;
/** The protocol's goal is 15 %. The actual share is printed; this limit prevents regressions. */
const SHARE_MAX = 0.05;
/** The goal is 5 %: our gzipped document compared with Ganglia's plain one. */
const GZIP_SHARE_MAX = 0.015;

/** Mulberry32: small and the same everywhere. */
function random(seed: number): () => number {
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

/** Many copies of one real host; each has its own ages, and one number in three changes with each poll. */
function poll(
  count: number,
  next: () => number,
  timeMs: number,
  last: string[],
): { document: string; hosts: string[] } {
  const hosts = Array.from({ length: count }, (_, i) => {
    const before = last[i] ?? HOST.replaceAll("10.77.0.11", `node${String(i).padStart(4, "0")}`);
    return before
      .replace(/(<METRIC NAME="\w+" VAL=")(-?[\d.]+)(" TYPE="(?!string))/g, (whole, open, value, close) => {
        if (next() >= 1 / 3) return whole;
        const decimals = value.split(".")[1]?.length ?? 0;
        return `${open}${(Number(value) * (0.5 + next()) + next()).toFixed(decimals)}${close}`;
      })
      .replace(/( TN=")\d+(" TMAX=")(\d+)/g, (_, open, middle, tmax) => {
        // All metrics were sent again since the last poll, otherwise not all times would change.
        return `${open}${Math.floor(next() * Math.min(POLL_MS / 1_000, tmax))}${middle}${tmax}`;
      });
  });
  const head = HEAD.replace(/LOCALTIME="\d+"/, `LOCALTIME="${timeMs / 1_000}"`);
  return { document: `${head}${hosts.join("")}</CLUSTER>\n</GANGLIA_XML>\n`, hosts };
}

/** Two polls of a cluster, and what a reader of `changes` gets for them. */
function twoPolls(count: number) {
  const current = new MadeCurrentState();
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
        current.taken(table);
      },
      acceptSummary: () => {},
    },
  });
  const changes = (sinceFrame: number | undefined) => {
    const asked = tracker.changes(sinceFrame, undefined, () => 0);
    return [...writeChanges({ instance: "i1", nowMs: START_MS }, asked)].join("");
  };
  const next = random(SEED);
  const first = poll(count, next, START_MS, []);
  reader.read(Buffer.from(first.document), START_MS);
  const full = changes(undefined);
  const second = poll(count, next, START_MS + POLL_MS, first.hosts);
  reader.read(Buffer.from(second.document), START_MS + POLL_MS);
  return { table, newCells, ganglia: second.document, full, delta: changes(1) };
}

/** As received over a compressed connection. */
const gzipped = (text: string) => gzipSync(text, { level: 6 }).length;

const percent = (share: number) => `${(share * 100).toFixed(2)} %`;

describe.each([1_000, 100])("%i hosts", (count) => {
  let made: ReturnType<typeof twoPolls>;
  let gangliaGzip: number;
  beforeAll(() => {
    made = twoPolls(count);
    gangliaGzip = gzipped(made.ganglia);
  });

  test("the cluster has the expected size", () => {
    expect(made.ganglia.length).toBeGreaterThan(10_000 * count);
    expect(made.table.rowCount).toBe(count);
    expect(made.newCells).toBeGreaterThan(count * 35);
  });

  test.each([
    ["everything", "full"],
    ["what changed in a poll", "delta"],
  ] as const)("%s takes less than 5 % of Ganglia's document, and gzipped less than 1.5 % of it", (what, which) => {
    const text = made[which];
    const plain = made.ganglia.length;
    const gzip = gzipped(text);
    process.stderr.write(
      `seed ${SEED}, ${count} hosts: ${what} ${text.length} of ${plain} bytes, ${percent(text.length / plain)}; ` +
        `gzipped ${gzip}, ${percent(gzip / plain)} of the plain document, ` +
        `${percent(gzip / gangliaGzip)} of the gzipped one (${gangliaGzip})\n`,
    );
    expect(text.length / plain).toBeLessThan(SHARE_MAX);
    expect(gzip / plain).toBeLessThan(GZIP_SHARE_MAX);
    // Also less than Ganglia's document when only gzipped.
    expect(gzip).toBeLessThan(gangliaGzip);
  });

  test("and both together are the current state", () => {
    const mirror = new ChangesMirror();
    mirror.apply(readChanges(made.full));
    mirror.apply(readChanges(made.delta));
    expect(mirror.known().get("probe")).toEqual(knownOf(made.table));
  });
});

test("a DTD in each document would be expensive for a small cluster, so it is sent only on request", () => {
  const { delta } = twoPolls(8);
  process.stderr.write(`the DTD has ${DTD.length} bytes, what changed in a poll of 8 hosts ${delta.length}\n`);
  expect(DTD.length).toBeGreaterThan(delta.length / 2);
});
