/** Tests one reader with consecutive documents: its cache must never affect the results. */
import { describe, expect, it } from "vitest";
import { GangliaXmlReader, type ReaderLimits } from "../../../../core/wire/ganglia/xml-reader.js";
import { cluster, document, grid, host, LOCALTIME_S, metric } from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";
import { SeededRandom } from "../../../support/seeded-random.js";

/** A source that is polled every 15 s. */
class PolledSource {
  readonly sink = new RecordingSink();
  readonly #reader: GangliaXmlReader;
  #polls = 0;

  constructor(limits: Partial<ReaderLimits> = {}) {
    this.#reader = new GangliaXmlReader({ source: "test", sink: this.sink, limits });
  }

  read(hosts: string) {
    const nowS = LOCALTIME_S + 15 * this.#polls++;
    return this.#reader.read(Buffer.from(document(cluster("c", hosts, { LOCALTIME: nowS }))), nowS * 1_000);
  }

  /** Reads a document and returns its values by host and metric. */
  poll(hosts: string) {
    this.sink.clearCells();
    this.read(hosts);
    const entries = Object.entries(this.sink.recorded("c").hosts).map(([name, { cells }]) => [
      name,
      Object.fromEntries(Object.entries(cells).map(([key, cell]) => [key, cell.value])),
    ]);
    return Object.fromEntries(entries) as Record<string, Record<string, number | string>>;
  }
}

const formatMetricElements = (...names: string[]) => names.map((name, i) => metric(name, i)).join("");

describe("GangliaXmlReader with consecutive documents", () => {
  it.each([
    [
      "a metric was inserted",
      formatMetricElements("a", "b", "c"),
      formatMetricElements("a", "x", "b", "c"),
      ["a", "x", "b", "c"],
    ],
    ["a metric was removed", formatMetricElements("a", "b", "c"), formatMetricElements("a", "c"), ["a", "c"]],
    ["the last metric was removed", formatMetricElements("a", "b"), formatMetricElements("a"), ["a"]],
    ["all metrics were removed", formatMetricElements("a", "b"), "", []],
    [
      "the order was reversed",
      formatMetricElements("a", "b", "c"),
      formatMetricElements("c", "b", "a"),
      ["c", "b", "a"],
    ],
    ["a metric was repeated", formatMetricElements("a", "b"), formatMetricElements("a", "a", "b"), ["a", "b"]],
  ])("reads correctly after %s", (_name, first, second, names) => {
    const source = new PolledSource();
    source.read(host("h", first));
    for (let i = 0; i < 3; i++) expect(Object.keys(source.poll(host("h", second))["h"] ?? {})).toEqual(names);
  });

  it("handles hosts that appear, disappear and change position", () => {
    const source = new PolledSource();
    const rounds = ["abc", "abxc", "ac", "cab", "b", "abcxyz", "zyxcba", "", "abc"];
    for (const round of rounds) {
      const values = source.poll([...round].map((name) => host(name, metric("m", name.charCodeAt(0)))).join(""));
      const seen = Object.entries(values).filter(([, cells]) => "m" in cells);
      expect(seen.map(([name, cells]) => [name, cells["m"]]).sort()).toEqual(
        [...round].sort().map((name) => [name, name.charCodeAt(0)]),
      );
    }
  });

  it("reports changed host attributes and metadata", () => {
    const source = new PolledSource();
    source.read(host("h", metric("m", 1, { UNITS: "C" })));
    source.read(host("h", metric("m", 1, { UNITS: "F" }), { GMOND_STARTED: 1_700_000_001, LOCATION: "1,2,3" }));
    const { facts, metas } = source.sink.recorded("c").hosts["h"] ?? {};
    expect([facts?.startedS, facts?.location, metas?.["m"]?.units]).toEqual([1_700_000_001, "1,2,3", "F"]);
  });

  it("reports changed cluster attributes", () => {
    const sink = new RecordingSink();
    const reader = new GangliaXmlReader({ source: "test", sink });
    for (const URL of ["http://a/", "http://b/"]) {
      reader.read(Buffer.from(document(cluster("c", host("h"), { URL }))), LOCALTIME_S * 1_000);
    }
    expect(sink.recorded("c").facts.url).toBe("http://b/");
  });

  it.each([
    ["is unchanged", "up", "up"],
    ["changes", "up", "down"],
    ["changes its length", "up", "upper"],
    ["gains characters that must be escaped", "a&amp;b", "a&b"],
    ["looks like the previous escaped text", "a&amp;amp;b", "a&amp;b"],
    ["changes from UTF-8 to ASCII", "é", "e"],
  ])("reads a text value that %s", (_name, first, second) => {
    const text = (value: string) =>
      host("h", metric("t", value, { TYPE: "string" }) + metric("u", "same", { TYPE: "string" }));
    const source = new PolledSource();
    source.read(text(first));
    const reread = source.poll(text(second))["h"];
    const fresh = new PolledSource().poll(text(second))["h"];
    expect(reread).toEqual(fresh);
  });

  it("does not change the index if names and metadata are unchanged", () => {
    const source = new PolledSource();
    const hosts = (value: number) => host("a", metric("m", value)) + host("b", metric("m", -value));
    source.read(hosts(1));
    const version = source.sink.index("c")?.version;
    for (let i = 2; i < 9; i++) source.read(hosts(i));
    expect(source.sink.index("c")?.version).toBe(version);
  });

  it("finds a host's new row after its old one was freed and reused", () => {
    const source = new PolledSource();
    const hosts = host("a", metric("m", 1)) + host("b", metric("m", 2));
    source.read(hosts);
    const index = source.sink.index("c");
    index?.freeRow(index.findRow("a"));
    index?.row("intruder");
    const values = source.poll(hosts);
    expect(values).toEqual({ intruder: {}, a: { m: 1 }, b: { m: 2 } });
    expect(index?.host(index.findRow("a"))?.ip).toBe("10.0.0.1");
  });

  it("restores a host's attributes and metadata after its row is freed and reused for the same host", () => {
    const source = new PolledSource();
    const hosts = host("a", metric("m", 1, { UNITS: "C" })) + host("b", metric("m", 1, { UNITS: "F" }));
    source.read(hosts);
    const index = source.sink.index("c");
    index?.freeRow(index.findRow("b"));
    index?.row("b");
    source.read(hosts);
    expect(source.sink.recorded("c").hosts["b"]).toMatchObject({
      facts: { ip: "10.0.0.1" },
      metas: { m: { units: "F" } },
    });
  });

  it("discards its cache for a cluster that was removed and recreated", () => {
    const source = new PolledSource();
    source.read(host("a", metric("m", 1)) + host("b", metric("n", 2)));
    source.sink.drop("c");
    expect(source.poll(host("b", metric("n", 3)))).toEqual({ b: { n: 3 } });
  });

  it("evicts unused strings and keeps working", () => {
    const source = new PolledSource();
    for (let i = 0; i < 300; i++) {
      // Each of the 300 documents has a unique 16 KB unit string.
      const units = `${i}`.padEnd(16_000, "u");
      const values = source.poll(host("h", metric("m", i, { UNITS: units }) + metric("n", i + 0.5)));
      expect(values).toEqual({ h: { m: i, n: i + 0.5 } });
    }
  });

  it.each([
    ["by default", {}],
    ["without memory", { rememberedBytesMax: 0 }],
    ["with little memory", { rememberedBytesMax: 3_000 }],
  ])("produces the same results as a new reader %s for 400 documents (seed 9)", (_name, limits) => {
    const random = new SeededRandom(9);
    const reusedSink = new RecordingSink();
    const reusedReader = new GangliaXmlReader({ source: "test", sink: reusedSink, limits });
    const freshSink = new RecordingSink();
    let hosts = 0;
    for (let i = 0; i < 400; i++) {
      const nowS = LOCALTIME_S + i * 15;
      const bytes = Buffer.from(generateDocument(random, nowS));
      const fresh = new GangliaXmlReader({ source: "test", sink: freshSink }).read(bytes, nowS * 1_000);
      expect(reusedReader.read(bytes, nowS * 1_000)).toEqual(fresh);
      expect(reusedSink.clusterNames).toEqual(freshSink.clusterNames);
      for (const name of freshSink.clusterNames) expect(reusedSink.recorded(name)).toEqual(freshSink.recorded(name));
      hosts += fresh.hosts;
      if (random.chance(0.05)) {
        const removedHost = random.pick(["a", "b", "c"]);
        for (const sink of [reusedSink, freshSink]) {
          const index = sink.index("x");
          const row = index?.findRow(removedHost) ?? -1;
          if (row >= 0) index?.freeRow(row);
        }
      }
    }
    expect(hosts).toBeGreaterThan(500);
  });
});

const VALUES = ["0", "1.50", "-3", "nan", "1e9", "12345678901234567890", " 7", "&#52;", "0.1234567"];
const TEXTS = ["", "up", "down", "a&amp;b", "a&amp;amp;b", "é", "&#C5;&#@9;", "1 < 2", 'a "b" c', "up"];

function generateDocument(random: SeededRandom, nowS: number): string {
  const clusters = random.chance(0.3) ? ["x", "y"] : ["x"];
  const content = clusters.map((name) => cluster(name, generateHosts(random, nowS), { LOCALTIME: nowS })).join("");
  return document(random.chance(0.2) ? grid("g", content, { LOCALTIME: nowS }) : content);
}

function generateHosts(random: SeededRandom, nowS: number): string {
  const names = ["a", "b", "c", "d"].filter(() => random.chance(0.9));
  if (random.chance(0.1)) names.reverse();
  if (random.chance(0.05)) names.push("a");
  const hosts = names.map((name) => {
    const tn = random.below(30);
    const attributes = { REPORTED: nowS - tn, TN: tn, LOCATION: random.chance(0.05) ? "1,2,3" : "unspecified" };
    const text = host(name, generateMetrics(random), attributes);
    return random.chance(0.02) ? text.slice(0, random.below(text.length)) : text;
  });
  return hosts.join("");
}

function generateMetrics(random: SeededRandom): string {
  const metrics = ["load", "temp", "os", "mem"].filter(() => random.chance(0.95));
  if (random.chance(0.1)) metrics.reverse();
  return metrics
    .map((name) => {
      const isText = name === "os" || random.chance(0.02);
      const value = isText || random.chance(0.01) ? random.pick(TEXTS) : random.pick(VALUES);
      const TYPE = isText ? "string" : random.chance(0.01) ? "weird" : "float";
      const text = metric(name, value, { TYPE, TN: random.below(90), UNITS: random.chance(0.03) ? "other" : "" });
      // Sometimes the attributes are in an unexpected order.
      return random.chance(0.03) ? text.replace(/ (VAL="\d*") (.*) (TN="\d+")/, " $3 $2 $1") : text;
    })
    .join("");
}
