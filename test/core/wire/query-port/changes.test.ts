import { describe, expect, test } from "vitest";
import { getValueKind } from "../../../../core/model/hosts/metric.js";
import {
  type Changes,
  type ClusterChanges,
  ProtocolError,
  RejectedError,
  readChanges,
  writeChanges,
  writeError,
} from "../../../../core/wire/query-port/index.js";
import { ChangesMirror, type ClusterSnapshot, snapshotCluster } from "../../../support/changes-mirror.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";

const NOW_MS = 1_795_291_102_123;
const FACTS = { instance: "4f1c", nowMs: NOW_MS };

const REACHABILITY = { answeredMs: 1_795_291_100_250, silentSources: ["gmond-1", "gmond_2"] };

/** Returns the complete current state of a cluster. */
function getFullState(view: FakeCluster): ClusterChanges {
  const rows = Array.from({ length: view.rowCount }, (_, row) => row);
  const servedRows = rows.filter((row) => (view.reportedMs[row] as number) > 0 && view.index.host(row) !== undefined);
  return {
    view,
    full: true,
    newColumns: new Set(),
    sinceFrame: -1,
    seenRows: servedRows,
    firing: 0,
    ...REACHABILITY,
    runningRows: new Set(servedRows),
  };
}

function writeFullDocument(...views: FakeCluster[]): string {
  const changes: Changes = { full: true, frame: 7, clusters: views.map(getFullState), summaries: [] };
  return [...writeChanges(FACTS, changes)].join("");
}

function roundTrip(view: FakeCluster): ClusterSnapshot | undefined {
  const mirror = new ChangesMirror();
  mirror.apply(readChanges(writeFullDocument(view)));
  return mirror.getSnapshot().get(view.index.name);
}

const cpu = createMeta("cpu_user", {
  units: "%",
  tmaxS: 90,
  extra: [
    ["GROUP", "cpu"],
    ["GROUP", "core"],
    ["DESC", ""],
  ],
});
const os = createMeta("os_name", { type: "string", slope: "zero" });

test("omits the job IDs that a sensor reports, because they may be private", () => {
  const view = new FakeCluster("khab").frame(1, 1_000_000);
  view.host("node1");
  view.set("node1", createMeta("jobs", { type: "string" }), "4711 83.7 512;");
  view.set("node1", os, "Linux");
  expect(writeFullDocument(view).match(/4711|Linux/g)).toEqual(["Linux"]);
});

describe("a full document", () => {
  test("preserves hosts, values, strings, timestamps and metadata", () => {
    const view = new FakeCluster("khab").frame(7, 1_795_291_100_500);
    view.index.setFacts({ owner: "o", latlong: "N1 E2", url: "http://x/?a&b" });
    view.host("node1", {
      ip: "10.0.0.1",
      tags: "a,b",
      location: "1,2,3",
      tmaxS: 20,
      dmaxS: 86_400,
      startedS: 1_795_000_000,
    });
    view.host("node2", { ip: "10.0.0.2", dmaxS: 0.5 }, 1_795_291_099_001);
    view.set("node1", cpu, 12.5, 1_795_291_090_000, 2);
    view.set("node2", cpu, 99, 1_795_291_100_321, 0);
    view.set("node1", os, "Linux");
    view.set("node2", os, "Linux");
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
    const [cluster] = readChanges(writeFullDocument(view)).clusters;
    expect(cluster).toMatchObject({
      name: "khab",
      full: true,
      frame: 7,
      frameTimeMs: 1_795_291_100_500,
      ...REACHABILITY,
      rowCount: 2,
      columnCount: 2,
      facts: { owner: "o", latlong: "N1 E2", url: "http://x/?a&b" },
    });
  });

  test("preserves the document attributes", () => {
    expect(readChanges(writeFullDocument())).toEqual({
      instance: "4f1c",
      nowMs: NOW_MS,
      full: true,
      frame: 7,
      clusters: [],
    });
  });

  test("preserves an empty cluster", () => {
    const view = new FakeCluster("empty");
    expect(roundTrip(view)).toEqual(new Map());
    expect(readChanges(writeFullDocument(view)).clusters[0]).toMatchObject({ frame: 0, frameTimeMs: 0, rowCount: 0 });
  });

  test("preserves gaps for free rows and removed hosts", () => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    for (const name of ["a", "b", "c", "d"]) view.host(name);
    for (const name of ["a", "b", "c", "d"]) view.set(name, cpu, 1);
    view.leave("b");
    view.index.freeRow(view.index.findRow("c"));
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
    expect([...(roundTrip(view)?.keys() ?? [])]).toEqual(["a", "d"]);
  });

  test("preserves a metric that is numeric on one host and text on another", () => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    view.host("a");
    view.host("b");
    view.set("a", createMeta("version"), 3);
    view.set("b", createMeta("version", { type: "string" }), "three");
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
  });

  test("preserves metadata that differs between hosts", () => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    for (const name of ["a", "b", "c", "d"]) view.host(name);
    view.set("a", createMeta("temp", { units: "C" }), 1);
    view.set("b", createMeta("temp", { units: "F", slope: "derivative" }), 2);
    view.set("c", createMeta("temp", { units: "F", slope: "derivative" }), 3);
    view.set("d", createMeta("temp", { units: "C", extra: [["TITLE", "own"]] }), 4);
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
    expect(writeFullDocument(view).match(/<OWN /g)?.length).toBe(2);
  });

  test("preserves missing values", () => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    view.host("a");
    view.set("a", cpu, Number.NaN);
    view.set("a", os, undefined);
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
    expect(readChanges(writeFullDocument(view)).clusters[0]).toMatchObject({ numbers: [], texts: [] });
  });

  test.each<[number, number]>([
    [1e300, 255],
    [-1e300, 2],
    [5e-324, 255],
    [-0, 1],
    [0.1, 1],
    [Math.fround(0.89), 2],
    [2 ** 53, 0],
    [1_795_291_102, 0],
  ])("preserves the exact number %d with %i decimals", (value, decimals) => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    view.host("a");
    view.set("a", cpu, value, 999_000, decimals);
    const read = readChanges(writeFullDocument(view)).clusters[0]?.numbers[0];
    expect(Object.is(read?.values[0], value)).toBe(true);
    expect(read?.timesMs[0]).toBe(999_000);
  });

  test.each([
    `<b>"&'</b>`,
    "../../etc/passwd",
    "]]>",
    "&#0;&amp;",
    "пример 集群 \u{1F525}",
    " leading and trailing ",
    "__proto__",
    "-",
    "1*2",
    "x".repeat(512),
  ])("preserves the name %j wherever it is used", (name) => {
    const view = new FakeCluster(name).frame(1, 1_000_000);
    view.host(name, { ip: name, tags: name, location: name });
    view.host("other");
    for (const type of ["float", "string"] as const) {
      const meta = createMeta(name, { type, units: name, extra: [[name, name]] });
      view.set(name, meta, getValueKind(type) === "text" ? name : 1);
      view.set("other", { ...meta, units: `${name}!` }, getValueKind(type) === "text" ? `${name}\n\t` : 2);
    }
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
  });

  test("distinguishes empty strings from missing strings", () => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    view.host("a");
    view.set("a", os, "");
    expect(roundTrip(view)).toEqual(snapshotCluster(view));
  });

  test("preserves a host whose attributes contain invalid numbers", () => {
    const view = new FakeCluster("khab").frame(1, 1_000_000);
    view.host("a", { tmaxS: Number.NaN, dmaxS: Number.POSITIVE_INFINITY });
    expect(readChanges(writeFullDocument(view)).clusters[0]?.hosts[0]?.facts).toMatchObject({ tmaxS: 0, dmaxS: 0 });
  });
});

test("an incremental document contains only what has changed", () => {
  const view = new FakeCluster("khab").frame(1, 1_000_000);
  for (const name of ["a", "b", "c"]) view.host(name);
  for (const name of ["a", "b", "c"]) view.set(name, cpu, 1);
  for (const name of ["a", "b", "c"]) view.set(name, os, "Linux");
  view.frame(2, 1_015_000);
  view.set("b", cpu, 2, 1_014_000);
  view.set("c", cpu, Number.NaN, 1_015_000);
  view.set("a", os, undefined, 1_015_000);
  const clusters = [{ ...getFullState(view), full: false, sinceFrame: 1, seenRows: [1] }];
  const text = [...writeChanges(FACTS, { full: false, frame: 2, clusters, summaries: [] })].join("");
  const [cluster] = readChanges(text).clusters;
  expect(cluster?.hosts).toEqual([]);
  expect(cluster?.metrics).toEqual([]);
  expect(cluster?.numbers).toEqual([
    {
      column: 0,
      rows: Uint32Array.of(1, 2),
      values: Float64Array.of(2, Number.NaN),
      decimals: Uint8Array.of(0, 0),
      timesMs: Float64Array.of(1_014_000, 1_015_000),
    },
  ]);
  expect(cluster?.texts).toEqual([
    { column: 1, rows: Uint32Array.of(0), texts: [undefined], timesMs: Float64Array.of(1_015_000) },
  ]);
});

describe("the reader", () => {
  const createSample = () => {
    const view = new FakeCluster("khab").frame(7, 1_795_291_100_500);
    for (const name of ["a", "b", "c"]) view.host(name);
    view.set("a", cpu, 1.5, 1_795_291_090_000, 1);
    view.set("b", cpu, 2, 1_795_291_090_000);
    view.set("a", os, "Linux");
    return writeFullDocument(view);
  };

  test("rejects a document truncated at any position", () => {
    const whole = createSample().trimEnd();
    for (let end = 0; end < whole.length; end++)
      expect(() => readChanges(whole.slice(0, end))).toThrow("truncated or malformed");
    expect(readChanges(whole).clusters.length).toBe(1);
  });

  test("throws the server's error, with its code", () => {
    const readError = () => readChanges(writeError("bad-request", 'no "such" thing'));
    expect(readError).toThrow(RejectedError);
    expect(readError).toThrow('no "such" thing');
    try {
      readError();
    } catch (error) {
      expect((error as RejectedError).code).toBe("bad-request");
    }
  });

  test.each<[string, (text: string) => string]>([
    ["another root", (text) => text.replaceAll("GRATE_XML", "GANGLIA_XML")],
    ["another version", (text) => text.replace('VERSION="2"', 'VERSION="3"')],
    ["another answer", (text) => text.replaceAll("CHANGES", "STATUS")],
    ["no instance", (text) => text.replace(/ INSTANCE="\w+"/, "")],
    ["an invalid time", (text) => text.replace(/ NOW="[\d.]+"/, ' NOW="now"')],
    ["an invalid flag", (text) => text.replace('FULL="yes"', 'FULL="true"')],
    ["an invalid frame", (text) => text.replace('FRAME="7"', 'FRAME="-7"')],
    ["a cluster without a name", (text) => text.replace('NAME="khab"', 'NAME=""')],
    ["a host without a name", (text) => text.replace('NAME="a"', 'NAME=""')],
    ["a host with a control character", (text) => text.replace('NAME="a"', 'NAME="a&#10;"')],
    ["a host whose row is out of range", (text) => text.replace('<HOST ROW="2"', '<HOST ROW="3"')],
    ["too many rows", (text) => text.replace('ROWS="3"', 'ROWS="99999999"')],
    ["cells whose rows are out of range", (text) => text.replace('<SEEN ROWS="0-2"', '<SEEN ROWS="0-3"')],
    ["too few times", (text) => text.replace("<AGE>10*2</AGE>", "<AGE>10</AGE>")],
    ["too many times", (text) => text.replace("<AGE>10*2</AGE>", "<AGE>10*3</AGE>")],
    ["too few values", (text) => text.replace("<V>1.5 2</V>", "<V>1.5</V>")],
    ["too many values", (text) => text.replace("<V>1.5 2</V>", "<V>1.5 2 3</V>")],
    ["an invalid value", (text) => text.replace("<V>1.5 2</V>", "<V>1.5 two</V>")],
    ["no values", (text) => text.replace("<V>1.5 2</V>", "")],
    ["no times", (text) => text.replace("<AGE>10*2</AGE>", "")],
    ["a column that is out of range", (text) => text.replace('<NUMBERS COL="0"', '<NUMBERS COL="9"')],
    ["an unknown kind", (text) => text.replace('KIND="number"', 'KIND="blob"')],
    ["a type that does not match the kind", (text) => text.replace('TYPE="float"', 'TYPE="string"')],
    ["an unknown type", (text) => text.replace('TYPE="float"', 'TYPE="int64"')],
    ["an unknown slope", (text) => text.replace('SLOPE="both"', 'SLOPE="up"')],
  ])("rejects %s", (_name, corrupt) => {
    const broken = corrupt(createSample());
    expect(broken).not.toBe(createSample());
    expect(() => readChanges(broken)).toThrow(ProtocolError);
  });

  test("rejects a short document that declares a huge cell count", () => {
    const cells = '<NUMBERS COL="0" ROWS="0-1048575"><V>1*1048576</V><AGE>0*1048576</AGE></NUMBERS>';
    const text = createSample()
      .replace('ROWS="3"', 'ROWS="1048576"')
      .replace(/<NUMBERS.*<\/NUMBERS>/, cells.repeat(17));
    expect(() => readChanges(text)).toThrow(/more than 16777216 cells/);
  });

  test("ignores additions from later protocol versions", () => {
    const text = createSample()
      .replace("<CHANGES ", '<CHANGES NEW="1" ')
      .replace('<HOST ROW="0"', '<NEW/><HOST NEW="x" ROW="0"')
      .replace("</CHANGES>", "<NEWER>text</NEWER></CHANGES>");
    expect(readChanges(text)).toEqual(readChanges(createSample()));
  });
});
