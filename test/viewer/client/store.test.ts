import { describe, expect, test } from "vitest";
import { createHostFacts } from "../../../core/model/hosts/host.js";
import type { MetricMeta } from "../../../core/model/hosts/metric.js";
import type { ChangesDocument, ClusterDelta } from "../../../core/wire/query-port/changes.js";
import { MalformedResponse } from "../../../viewer/client/client.js";
import { Store } from "../../../viewer/client/store.js";

const NO_ROWS = new Uint32Array(0);
const META: MetricMeta = {
  name: "load_one",
  type: "float",
  units: " ",
  slope: "both",
  tmaxS: 70,
  dmaxS: 0,
  extra: [["GROUP", "load"]],
};
const OS: MetricMeta = { ...META, name: "os_name", type: "string", extra: [] };

function createDelta(fields: Partial<ClusterDelta> = {}): ClusterDelta {
  return {
    name: "khab",
    full: false,
    frame: 1,
    frameTimeMs: 1_000,
    facts: { owner: "o", latlong: "l", url: "u" },
    rowCount: 10,
    columnCount: 10,
    firing: 0,
    hosts: [],
    seenRows: NO_ROWS,
    seenMs: new Float64Array(0),
    metrics: [],
    numbers: [],
    texts: [],
    ...fields,
  };
}

function createDocument(fields: Partial<ChangesDocument> = {}): ChangesDocument {
  return { instance: "i1", frame: 1, nowMs: 5_000, full: false, clusters: [createDelta()], ...fields };
}

function createNumbers(column: number, cells: readonly (readonly [row: number, value: number])[], timeMs = 900) {
  return {
    column,
    rows: Uint32Array.from(cells, ([row]) => row),
    values: Float64Array.from(cells, ([, value]) => value),
    decimals: new Uint8Array(cells.length),
    timesMs: new Float64Array(cells.length).fill(timeMs),
  };
}

/** Creates a store with two hosts in rows 0 and 2, a number in column 0 and a string in column 3. */
function createFilledStore(): Store {
  const store = new Store();
  store.apply(
    createDocument({
      full: true,
      clusters: [
        createDelta({
          full: true,
          hosts: [
            { row: 0, facts: createHostFacts("a") },
            { row: 2, facts: createHostFacts("b") },
          ],
          seenRows: Uint32Array.of(0, 2),
          seenMs: Float64Array.of(800, 801),
          metrics: [
            { column: 0, name: "load_one", kind: "number", meta: META, own: [] },
            { column: 3, name: "os_name", kind: "text", meta: OS, own: [] },
          ],
          numbers: [
            createNumbers(0, [
              [0, 0.5],
              [2, 1.5],
            ]),
          ],
          texts: [{ column: 3, rows: Uint32Array.of(2), texts: ["Linux"], timesMs: Float64Array.of(900) }],
        }),
      ],
    }),
  );
  return store;
}

/** Serializes the whole store, to check whether anything changed. */
function serializeStore(store: Store): string {
  const clusters = [...store.clusters.values()].map((cluster) => ({
    ...cluster,
    rows: cluster.hosts.map((host) => host && cluster.findRow(host.facts.name)),
  }));
  return JSON.stringify([store.since, store.nowMs, clusters], (_key, value) =>
    value instanceof Map ? [...value] : Number.isNaN(value) ? "NaN" : value,
  );
}

describe("a full response", () => {
  test("fills the columns using the collector's numbering", () => {
    const store = createFilledStore();
    const khab = store.clusters.get("khab");
    expect(khab?.findRow("b")).toBe(2);
    expect(khab?.hosts[2]?.reportedMs).toBe(801);
    expect(khab?.hosts[1]).toBeUndefined();
    expect(khab?.findColumn("load_one", "number")?.values.get(2)).toBe(1.5);
    expect(khab?.findColumn("os_name", "text")?.values.get(2)).toBe("Linux");
    expect(store.version).toBe("i1-1");
  });

  test("replaces all data and invalidates earlier host positions", () => {
    const store = createFilledStore();
    const layout = store.clusters.get("khab")?.layout ?? 0;
    store.apply(createDocument({ instance: "i2", full: true, clusters: [createDelta({ full: true })] }));
    expect(store.clusters.get("khab")?.findRow("a")).toBe(-1);
    expect(store.clusters.get("khab")?.layout).toBeGreaterThan(layout);
    expect(store.since).toEqual({ instance: "i2", frame: 1 });
  });

  test("assigns a new layout version to a cluster that disappears and returns", () => {
    const store = createFilledStore();
    const layout = store.clusters.get("khab")?.layout ?? 0;
    store.apply(createDocument({ frame: 2, clusters: [] }));
    expect(store.clusters.size).toBe(0);
    store.apply(createDocument({ frame: 3, clusters: [createDelta({ full: true })] }));
    expect(store.clusters.get("khab")?.layout).toBeGreaterThan(layout);
  });
});

describe("incremental changes", () => {
  test("leave all other data unchanged", () => {
    const store = createFilledStore();
    const layout = store.clusters.get("khab")?.layout;
    store.apply(
      createDocument({
        frame: 2,
        nowMs: 6_000,
        clusters: [createDelta({ frameTimeMs: 2_000, numbers: [createNumbers(0, [[2, 7]], 1_900)] })],
      }),
    );
    const khab = store.clusters.get("khab");
    expect([0, 1, 2].map((row) => khab?.columns[0]?.values.get(row))).toEqual([0.5, undefined, 7]);
    expect(khab?.columns[0]?.timesMs.get(0)).toBe(900);
    expect(khab?.columns[0]?.timesMs.get(2)).toBe(1_900);
    expect(khab?.layout).toBe(layout);
    expect(store.nowMs).toBe(6_000);
  });

  test("a new metric can replace another one, and hosts keep their positions", () => {
    const store = createFilledStore();
    const { layout = 0 } = store.clusters.get("khab") ?? {};
    const metrics = [{ column: 0, name: 'bytes{device="veth1"}', kind: "number" as const, meta: undefined, own: [] }];
    store.apply(
      createDocument({ frame: 2, clusters: [createDelta({ metrics, numbers: [createNumbers(0, [[2, 7]])] })] }),
    );
    const khab = store.clusters.get("khab");
    expect(khab?.findColumn("load_one", "number")).toBeUndefined();
    const column = khab?.findColumn('bytes{device="veth1"}', "number");
    expect([0, 2].map((row) => column?.values.get(row))).toEqual([undefined, 7]);
    expect(khab?.layout).toBe(layout);
    expect(khab?.metricsLayout).toBeGreaterThan(layout);
  });

  test("a host's own metadata takes precedence over the shared metadata", () => {
    const store = new Store();
    const hosts = ["a", "b"].map((name, row) => ({ row, facts: createHostFacts(name) }));
    const own = [{ rows: Uint32Array.of(1), meta: { ...META, units: "loads" } }];
    const metrics = [{ column: 0, name: "load_one", kind: "number", meta: META, own } as const];
    store.apply(createDocument({ full: true, clusters: [createDelta({ full: true, hosts, metrics })] }));
    const khab = store.clusters.get("khab");
    const column = khab?.findColumn("load_one", "number");
    expect(column && khab?.getMeta(column, 0)?.units).toBe(" ");
    expect(column && khab?.getMeta(column, 1)?.units).toBe("loads");
  });
});

describe("invalid changes", () => {
  test.each<[string, ChangesDocument, RegExp]>([
    ["changes from another run", createDocument({ instance: "i2", frame: 2 }), /instance/],
    [
      "a value in a row without a host",
      createDocument({ clusters: [createDelta({ numbers: [createNumbers(0, [[1, 1]])] })] }),
      /row 1/,
    ],
    [
      "a value in a column that was never announced",
      createDocument({ clusters: [createDelta({ numbers: [createNumbers(5, [[0, 1]])] })] }),
      /column 5/,
    ],
    [
      "numbers in a text column",
      createDocument({ clusters: [createDelta({ numbers: [createNumbers(3, [[0, 1]])] })] }),
      /column 3/,
    ],
    [
      "a time for a row without a host",
      createDocument({ clusters: [createDelta({ seenRows: Uint32Array.of(7), seenMs: Float64Array.of(1) })] }),
      /row 7/,
    ],
    ["a duplicate cluster", createDocument({ clusters: [createDelta(), createDelta()] }), /twice/],
    [
      "a valid cluster followed by an invalid one",
      createDocument({
        clusters: [
          createDelta({ numbers: [createNumbers(0, [[0, 9]])] }),
          createDelta({ name: "other", full: true, numbers: [createNumbers(0, [[0, 9]])] }),
        ],
      }),
      /other/,
    ],
  ])("rejects %s without modifying the store", (_label, changes, message) => {
    const store = createFilledStore();
    const before = serializeStore(store);
    expect(() => store.apply(changes)).toThrow(MalformedResponse);
    expect(() => store.apply(changes)).toThrow(message);
    expect(serializeStore(store)).toBe(before);
  });
});
