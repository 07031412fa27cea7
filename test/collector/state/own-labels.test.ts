/**
 * Tests metrics whose labels exist on only a few hosts. The columns of these metrics allocate cells only for those
 * hosts.
 */
import { expect, test } from "vitest";
import { SeriesSource } from "../../../collector/history/series-source.js";
import { ChangeTracker } from "../../../collector/serve/query-port/change-tracker.js";
import { ClusterTable } from "../../../collector/state/cluster-table.js";
import { ClusterIndex, NARROW_COLUMN_ROWS } from "../../../core/model/hosts/cluster-index.js";
import { findSlot, hasSample, listColumnRows } from "../../../core/model/hosts/columns.js";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import { readChanges, writeChanges } from "../../../core/wire/query-port/index.js";
import { MetricReader } from "../../../triggers/series/metric-values.js";
import { Universe } from "../../../triggers/series/universe.js";
import { ChangesMirror, snapshotCluster } from "../../support/changes-mirror.js";
import { createFakeHistory, FakeCurrentState } from "../../support/fake-current-state.js";
import { SeededRandom } from "../../support/seeded-random.js";
import { makeFrame, meta } from "../support.js";

const T = 1_700_000_000_000;
const S = 1_000;

function createTable(hosts: number): { index: ClusterIndex; table: ClusterTable } {
  const index = new ClusterIndex("c");
  for (let host = 0; host < hosts; host++) index.row(`h${host}`);
  return { index, table: new ClusterTable(index) };
}

test("a label that exists on one host does not use memory for other hosts", () => {
  const { index, table } = createTable(1_000);
  const cells = Array.from({ length: 1_000 }, (_, i) => [`h${i}`, `bytes{device="veth${i}"}`, i, T] as const);
  expect(table.apply(makeFrame(index, { timeMs: T, cells }), 1, T)).toBe(1_000);
  const columns = [...table.columns()];
  expect(columns.reduce((sum, { timesMs }) => sum + timesMs.length, 0)).toBe(1_000);
  for (const column of columns)
    expect([...listColumnRows(column, 1_000)]).toEqual([index.findRow(`h${column.column}`)]);
});

test.each([1, 2, 3])(
  "a labelled metric behaves like an unlabelled one regardless of how many hosts have it (seed %i)",
  (seed) => {
    const random = new SeededRandom(seed);
    const { index, table } = createTable(2 * NARROW_COLUMN_ROWS);
    const metrics = ["bytes", 'bytes{device="eth0"}'];
    const columns = metrics.map((metric) => index.column(metric, "number"));
    for (const [i, column] of columns.entries())
      index.setDefaultMeta(column, meta(metrics[i] as string, { dmaxS: 90 }));
    for (let row = 0; row < index.rowCount; row++) {
      index.setHostFacts(row, { ...createHostFacts(`h${row}`), dmaxS: 300 });
    }
    const current = new FakeCurrentState();
    current.clusters.push(table);
    const tracker = new ChangeTracker(current);
    const mirror = new ChangesMirror();
    const hosts: string[] = [];
    let narrow = 0;
    for (let number = 1; number < 300; number++) {
      const timeMs = T + number * 15 * S;
      if (random.chance(0.3)) hosts.push(`h${random.below(2 * NARROW_COLUMN_ROWS)}`);
      const sending = hosts.filter(() => random.chance(0.2));
      const cells = sending.flatMap((host) => {
        const value = random.below(5);
        return metrics.map((metric) => [host, metric, value, timeMs] as const);
      });
      table.apply(makeFrame(index, { timeMs, cells }), number, timeMs);
      if (random.chance(0.2)) table.expire(timeMs, number);
      const [plain, labelled] = columns.map((column) =>
        Array.from({ length: table.rowCount }, (_, row) => {
          const cells = table.column(column);
          if (cells?.kind !== "number") throw new Error("no column");
          const slot = findSlot(cells, row);
          const held = [cells.values[slot] ?? Number.NaN, cells.timesMs[slot] ?? 0, cells.changedFrames[slot] ?? 0];
          return [hasSample(cells, row), ...held];
        }),
      );
      expect(labelled).toEqual(plain);
      if (index.isNarrow(columns[1] as number)) narrow++;
      current.emitFrame(table);
      const changes = tracker.collectChanges(mirror.frame, undefined, () => 0);
      mirror.apply(readChanges([...writeChanges({ instance: "i", nowMs: timeMs }, changes)].join("")));
      expect(mirror.getSnapshot().get("c")).toEqual(snapshotCluster(table));
    }
    expect(narrow).toBeGreaterThan(20);
    expect(index.isNarrow(columns[1] as number)).toBe(false);
  },
);

test("a list of series includes only hosts that have the labels", () => {
  const { index, table } = createTable(100);
  const cells = [["h7", 'bytes{device="veth1"}', 1, T] as const, ["h90", 'bytes{device="veth2"}', 2, T] as const];
  table.apply(makeFrame(index, { timeMs: T, cells }), 1, T);
  const source = new SeriesSource({ history: createFakeHistory(), views: () => [table], labels: new HostLabels() });
  const found = [...source.names([{ label: METRIC_NAME, operator: "=", value: "bytes" }])].filter(
    (entry) => entry !== undefined,
  );
  expect(found.map(({ labels }) => `${labels.get("host")} ${labels.get("device")}`)).toEqual(["h7 veth1", "h90 veth2"]);
});

test("triggers see one series per labelled host, including hosts that gain the labels later", () => {
  const { index, table } = createTable(100);
  const seen = Array.from({ length: 100 }, (_, host) => [`h${host}`, T] as const);
  const send = (number: number, hosts: readonly string[]) => {
    const cells = hosts.map((host) => [host, 'bytes{device="veth1"}', number, T + number] as const);
    table.apply(makeFrame(index, { timeMs: T + number, seen, cells }), number, T + number);
  };
  send(1, ["h7"]);
  const universe = new Universe([table], new HostLabels());
  const reader = new MetricReader({ key: "bytes", metric: "bytes", matchers: [] }, universe);
  const liveness = { up: new Uint8Array(100).fill(1), resumedMs: new Float64Array(100) };
  const read = () => {
    const { rows, values, held } = reader.read(T + 10, liveness);
    const found = rows.labels.flatMap((labels, row) =>
      held[row] === 1 ? [`${labels.get("host")} ${values[row]}`] : [],
    );
    return { found, count: rows.count };
  };
  expect(read()).toEqual({ found: ["h7 1"], count: 101 });
  send(2, ["h7", "h90"]);
  expect(read()).toEqual({ found: ["h7 2", "h90 2"], count: 102 });
  send(
    3,
    Array.from({ length: 50 }, (_, host) => `h${host}`),
  );
  expect(read().found).toHaveLength(51);
  expect(read().found).toContain("h90 2");
});
