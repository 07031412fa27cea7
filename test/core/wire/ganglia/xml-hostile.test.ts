/**
 * Tests documents corrupted by gmond, gmetad or an attacker. Only the invalid part must be skipped, counted and
 * reported.
 */
import { describe, expect, it } from "vitest";
import { isHostUp } from "../../../../core/model/hosts/liveness.js";
import { GangliaXmlReader } from "../../../../core/wire/ganglia/xml-reader.js";
import { cluster, document, grid, host, LOCALTIME_S, metric } from "../../../support/ganglia-documents.js";
import { RecordingSink } from "../../../support/recording-sink.js";

const NOW_MS = LOCALTIME_S * 1_000;

function read(content: string, encoding: "utf8" | "latin1" = "utf8") {
  const sink = new RecordingSink();
  const reader = new GangliaXmlReader({ source: "test", sink });
  const bytes = Buffer.from(document(content), encoding);
  // The document is read twice, because the second pass uses the reader's cache.
  reader.read(bytes, NOW_MS);
  return { report: reader.read(bytes, NOW_MS), sink };
}

const getValues = (sink: RecordingSink, name: string) =>
  Object.fromEntries(
    Object.entries(sink.recorded("c").hosts[name]?.cells ?? {}).map(([key, { value }]) => [key, value]),
  );

const formatExtraElement = (name: string, value: string) => `<EXTRA_ELEMENT NAME="${name}" VAL="${value}"/>\n`;
const good = host("good", metric("m", 1));
const after = host("after", metric("m", 2));

/** Truncates a line as gmond does: its buffer has 1,024 bytes, so the rest is lost, including the newline. */
const truncateLine = (line: string) => line.slice(0, 1_023);

describe("GangliaXmlReader with gmond's 1,024-byte line limit", () => {
  it("a truncated METRIC line invalidates only that metric", () => {
    const element = metric("long", "L".repeat(1_023), { TYPE: "string" });
    const line = element.slice(0, element.indexOf("<EXTRA_DATA>"));
    const broken = truncateLine(line) + element.slice(line.length);
    const { report, sink } = read(cluster("c", good + host("h", metric("a", 1) + broken + metric("z", 2)) + after));
    expect(getValues(sink, "h")).toEqual({ a: 1, z: 2 });
    expect(report).toMatchObject({ hosts: 3, malformed: 1, complete: true });
    expect(report.errors).toEqual(['host "h": metric "long": unterminated attribute value']);
  });

  it("a truncated HOST line invalidates only that host", () => {
    const element = host("h", metric("m", 9), { LOCATION: "L".repeat(1_023) });
    const line = element.slice(0, element.indexOf("<METRIC"));
    const { report, sink } = read(cluster("c", good + truncateLine(line) + element.slice(line.length) + after));
    expect(Object.keys(sink.recorded("c").hosts)).toEqual(["good", "after"]);
    expect(report.errors).toEqual(['host "h": unterminated attribute value']);
  });

  it("a truncated EXTRA_ELEMENT line invalidates only its metric", () => {
    const pair = truncateLine(formatExtraElement("DESC", "D".repeat(1_023)));
    const { report, sink } = read(cluster("c", host("h", metric("a", 1, {}, pair) + metric("z", 2)) + after));
    expect(getValues(sink, "h")).toEqual({ z: 2 });
    expect(report.errors).toEqual(['host "h": metric "a": unterminated attribute value']);
  });

  it("a value of exactly the maximum size is accepted", () => {
    const text = "v".repeat(1_023);
    const { report, sink } = read(cluster("c", host("h", metric("m", text, { TYPE: "string" }))));
    expect([getValues(sink, "h")["m"], report.malformed]).toEqual([text, 0]);
  });
});

describe("GangliaXmlReader with gmetad's unescaped text", () => {
  it("a METRIC truncated with its extra data at 4,095 bytes invalidates only that metric", () => {
    const pairs = Array.from({ length: 12 }, (_, i) => formatExtraElement("DESC", `${i}`.padEnd(400, "d"))).join("");
    const broken = metric("big", 1, {}, pairs).slice(0, 4_095);
    const { report, sink } = read(cluster("c", host("h", metric("a", 1) + broken + metric("z", 2)) + after));
    expect(getValues(sink, "h")).toEqual({ a: 1, z: 2 });
    expect(report).toMatchObject({ hosts: 2, malformed: 1, complete: true });
  });

  it.each([
    ["&", "a & b", "a & b"],
    ["&amp; decoded once and written unescaped", "a &b;", "a &b;"],
    ["<", "1 < 2", "1 < 2"],
    [">", "2 > 1", "2 > 1"],
    ['"', 'say "x" now', 'say "x" now'],
    ["'", "it's", "it's"],
    ["an unterminated reference", "a &amp b &#65 c", "a &amp b &#65 c"],
    ["an empty reference", "&; &#; &#x;", "&; &#; &#x;"],
    ["a reference beyond Unicode", "&#1114112; &#x110000;", "&#1114112; &#x110000;"],
    ["a reference with letters", "&#12a; &#xyz;", "&#12a; &#xyz;"],
  ])("%s in a value, in units and in extra data is read as text", (_name, raw, text) => {
    const element = metric("m", raw, { TYPE: "string", UNITS: raw }, formatExtraElement("DESC", raw));
    const { report, sink } = read(cluster("c", host("h", element + metric("z", 2))));
    expect(getValues(sink, "h")).toEqual({ m: text, z: 2 });
    expect(sink.recorded("c").hosts["h"]?.metas["m"]).toMatchObject({ units: text, extra: [["DESC", text]] });
    expect(report).toMatchObject({ malformed: 0, complete: true });
  });

  it.each(["a & b", "a<b", "a>b", 'a "b" c', "it's", "a&b;c"])(
    "the name %j is accepted for a cluster, a host and a metric",
    (name) => {
      const { report, sink } = read(cluster(name, host(name, metric(name, 5)) + after));
      expect(sink.clusterNames).toEqual([name]);
      expect(sink.recorded(name).hosts[name]?.cells[name]?.value).toBe(5);
      expect(report).toMatchObject({ hosts: 2, malformed: 0, complete: true });
    },
  );

  it("a name that looks like one of Ganglia's tags invalidates only its metric", () => {
    const { report, sink } = read(
      cluster("c", host("h", metric("a", 1) + metric("<HOST x", 5) + metric("z", 2)) + after),
    );
    expect(Object.keys(sink.recorded("c").hosts)).toContain("after");
    expect(report.malformed).toBeGreaterThanOrEqual(1);
    expect(report.complete).toBe(true);
  });
});

describe("GangliaXmlReader encodings", () => {
  const createContent = (text: string) =>
    cluster(
      "c",
      host(
        `host-${text}`,
        metric(`m-${text}`, text, { TYPE: "string", UNITS: text }, formatExtraElement("DESC", text)),
      ),
    );

  it.each([
    ["UTF-8 under the ISO-8859-1 label", "utf8"],
    ["ISO-8859-1 under its own label", "latin1"],
  ] as const)("reads %s", (_name, encoding) => {
    const { report, sink } = read(createContent("grün"), encoding);
    const recorded = sink.recorded("c").hosts["host-grün"];
    expect(recorded?.cells["m-grün"]?.value).toBe("grün");
    expect(recorded?.metas["m-grün"]).toMatchObject({ units: "grün", extra: [["DESC", "grün"]] });
    expect(report.malformed).toBe(0);
  });

  it("reads ISO-8859-1 in a document declared as UTF-8", () => {
    const sink = new RecordingSink();
    const text = document(createContent("grün")).replace("ISO-8859-1", "UTF-8");
    new GangliaXmlReader({ source: "test", sink }).read(Buffer.from(text, "latin1"), NOW_MS);
    expect(Object.keys(sink.recorded("c").hosts)).toEqual(["host-grün"]);
  });

  it("decodes each string separately, because hosts may use different encodings", () => {
    const sink = new RecordingSink();
    const parts = [Buffer.from('<GANGLIA_XML VERSION="3" SOURCE="gmond"><CLUSTER NAME="c" LOCALTIME="0">')];
    for (const encoding of ["utf8", "latin1"] as const) parts.push(Buffer.from(host(`${encoding}-é`), encoding));
    parts.push(Buffer.from("</CLUSTER></GANGLIA_XML>"));
    new GangliaXmlReader({ source: "test", sink }).read(Buffer.concat(parts), NOW_MS);
    expect(Object.keys(sink.recorded("c").hosts)).toEqual(["utf8-é", "latin1-é"]);
  });

  it.each([
    ["an overlong form", [0xc0, 0xaf]],
    ["a lone surrogate", [0xed, 0xa0, 0x80]],
    ["a truncated sequence", [0xe4, 0xb8]],
    ["a lone continuation byte", [0xbf]],
  ])("reads %s as ISO-8859-1", (_name, bytes) => {
    const raw = Buffer.from(bytes).toString("latin1");
    const { report, sink } = read(cluster("c", host("h", metric("m", raw, { TYPE: "string" }))), "latin1");
    expect([getValues(sink, "h")["m"], report.malformed]).toEqual([raw, 0]);
  });
});

describe("GangliaXmlReader with control characters", () => {
  it.each([0, 1, 7, 10, 27, 127])(
    "skips and reports only the affected host when its name contains character %d",
    (code) => {
      const { report, sink } = read(
        cluster("c", good + host(`h${String.fromCharCode(code)}x`, metric("m", 9)) + after),
      );
      expect(Object.keys(sink.recorded("c").hosts)).toEqual(["good", "after"]);
      expect(report.errors).toEqual([expect.stringMatching(/^host "h.*x": it has a control character/)]);
    },
  );

  it.each([0, 1, 10, 127])("skips and reports only the affected metric when its name contains character %d", (code) => {
    const { report, sink } = read(cluster("c", host("h", metric(`b${String.fromCharCode(code)}`, 9) + metric("z", 2))));
    expect(getValues(sink, "h")).toEqual({ z: 2 });
    expect(report.errors).toEqual([expect.stringMatching(/^host "h": invalid metric name "b.*":/)]);
  });

  it("treats NUL bytes in values, units and extra data as text rather than the end of the document", () => {
    const element = metric("m", "a\0b", { TYPE: "string", UNITS: "\0" }, formatExtraElement("DESC", "\0\0"));
    const { report, sink } = read(cluster("c", host("h", element) + after));
    expect(getValues(sink, "h")).toEqual({ m: "a\0b" });
    expect(report).toMatchObject({ hosts: 2, malformed: 0, complete: true });
  });

  it.each([
    ["in a METRIC tag", metric("bad", 1).replace(" TYPE", "\0 TYPE")],
    ["between METRIC tag and extra data", metric("bad", 1).replace("<EXTRA_DATA>", "\0<EXTRA_DATA>")],
  ])("a NUL byte %s invalidates only that metric", (_name, bad) => {
    const { report, sink } = read(cluster("c", host("h", metric("a", 1) + bad + metric("z", 2)) + after));
    expect(getValues(sink, "h")).toEqual({ a: 1, z: 2 });
    expect(report).toMatchObject({ hosts: 2, malformed: 1, complete: true });
  });

  it("NUL bytes between hosts are ignored", () => {
    expect(read(cluster("c", `\0\0${good}\0${after}\0`)).report).toMatchObject({
      hosts: 2,
      malformed: 0,
      complete: true,
    });
  });
});

describe("GangliaXmlReader with duplicate attributes", () => {
  it.each([
    [
      "a HOST",
      good + host("bad", metric("m", 1)).replace("IP=", 'TN="9" IP=') + after,
      ["good", "after"],
      "duplicate attribute TN",
    ],
    [
      "a METRIC",
      good + host("h", metric("bad", 1).replace("TYPE=", 'TYPE="x" TYPE=')) + after,
      ["good", "h", "after"],
      "duplicate attribute TYPE",
    ],
  ])("skips the element when an attribute is duplicated in %s", (_name, content, hosts, expectedError) => {
    const { report, sink } = read(cluster("c", content));
    expect(Object.keys(sink.recorded("c").hosts)).toEqual(hosts);
    expect(report).toMatchObject({ malformed: 1, complete: true });
    expect(report.errors[0]).toContain(expectedError);
  });

  it("skips a CLUSTER with a duplicate attribute and reads the next cluster", () => {
    const { report, sink } = read(cluster("bad", good).replace("OWNER=", 'NAME="c" OWNER=') + cluster("c", after));
    expect(Object.keys(sink.recorded("c").hosts)).toEqual(["after"]);
    expect(report.errors).toEqual(['invalid tag for cluster "bad": duplicate attribute NAME']);
  });
});

describe("GangliaXmlReader with duplicate cluster names in a document", () => {
  const createDuplicateClusters = (first: string, second: string) =>
    grid("self", grid("a", cluster("c", first)) + grid("b", cluster("c", second)));

  it("merges the hosts into one cluster and reports a single warning with advice", () => {
    const { report, sink } = read(
      createDuplicateClusters(host("a1", metric("m", 1)), host("b1", metric("m", 2)) + host("b2")),
    );
    expect(Object.keys(sink.recorded("c").hosts)).toEqual(["a1", "b1", "b2"]);
    expect(report).toMatchObject({ hosts: 3, malformed: 1 });
    expect(report.errors).toEqual([
      'cluster "c" appears in the document more than once and is treated as a single cluster; if these are different clusters, give each its own name in gmond.conf, or poll each with its own source and "rename"',
    ]);
  });

  it("reports only one warning for three clusters with the same name", () => {
    expect(read(cluster("c", good) + cluster("c", after) + cluster("c", host("third"))).report).toMatchObject({
      hosts: 3,
      malformed: 1,
    });
  });

  it("keeps the most recently seen of two hosts with the same name and reports the conflict", () => {
    const { report, sink } = read(
      createDuplicateClusters(host("h", metric("m", 1), { TN: 9 }), host("h", metric("m", 2), { TN: 2 })),
    );
    expect(getValues(sink, "h")).toEqual({ m: 2 });
    expect(report.errors[1]).toBe('host "h" appears twice; keeping the most recently seen entry');
  });

  it("keeps the first cluster's attributes so that they stay stable across documents", () => {
    const sink = new RecordingSink();
    const reader = new GangliaXmlReader({ source: "test", sink });
    const bytes = Buffer.from(document(cluster("c", good, { OWNER: "one" }) + cluster("c", after, { OWNER: "two" })));
    reader.read(bytes, NOW_MS);
    const version = sink.index("c")?.version;
    reader.read(bytes, NOW_MS);
    expect([sink.recorded("c").facts.owner, sink.index("c")?.version]).toEqual(["one", version]);
  });

  it("also reports a cluster renamed to an existing name", () => {
    const sink = new RecordingSink();
    const reader = new GangliaXmlReader({ source: "test", sink, rename: new Map([["unspecified", "c"]]) });
    const report = reader.read(Buffer.from(document(cluster("unspecified", good) + cluster("c", after))), NOW_MS);
    expect(report.errors).toEqual([expect.stringContaining('cluster "c" appears in the document more than once')]);
  });
});

describe("GangliaXmlReader with a wrong source clock", () => {
  const createDocumentAt = (localtimeS: number | string) => {
    const hosts = host("h", metric("m", 1, { TN: 5 }), { TN: 5 }).replace("REPORTED", "IGNORED");
    return Buffer.from(document(cluster("c", hosts, { LOCALTIME: localtimeS })));
  };

  it.each([
    ["hours ahead", LOCALTIME_S + 7 * 3_600, 7 * 3_600_000],
    ["years behind, like a machine without a battery", 86_400, 86_400_000 - NOW_MS],
    ["missing", "", 0],
    ["zero", 0, 0],
    ["not a number", "now", 0],
    ["beyond 32 bits", "99999999999", 0],
    ["negative", "-5", (2 ** 32 - 5) * 1_000 - NOW_MS],
  ])("uses the local clock and reports the skew when LOCALTIME is %s", (_name, localtimeS, skewMs) => {
    const sink = new RecordingSink();
    const reader = new GangliaXmlReader({ source: "test", sink });
    const report = reader.read(createDocumentAt(localtimeS), NOW_MS);
    const { cells, reportedMs } = sink.recorded("c").hosts["h"] ?? {};
    expect([report.skewMs, cells?.["m"]?.timeMs, reportedMs]).toEqual([skewMs, NOW_MS - 5_000, NOW_MS - 5_000]);
  });

  it("timestamps are unaffected when the skew changes between documents", () => {
    const sink = new RecordingSink();
    const reader = new GangliaXmlReader({ source: "test", sink });
    const results = [0, 3 * 3_600, -86_400, 0, 10].map((skewS, poll) => {
      const nowMs = NOW_MS + poll * 15_000;
      const { skewMs } = reader.read(createDocumentAt(nowMs / 1_000 + skewS), nowMs);
      const { cells, reportedMs = 0 } = sink.recorded("c").hosts["h"] ?? {};
      return [skewMs / 1_000, ((cells?.["m"]?.timeMs ?? 0) - nowMs) / 1_000, (reportedMs - nowMs) / 1_000];
    });
    expect(results).toEqual([
      [0, -5, -5],
      [3 * 3_600, -5, -5],
      [-86_400, -5, -5],
      [0, -5, -5],
      [10, -5, -5],
    ]);
  });

  it("uses the local clock to measure a host's silence when TN and LOCALTIME are both missing", () => {
    const { sink } = read(`<CLUSTER NAME="c"><HOST NAME="h" IP="1" REPORTED="${LOCALTIME_S - 600}"></HOST></CLUSTER>`);
    expect(sink.recorded("c").hosts["h"]?.reportedMs).toBe(NOW_MS - 600_000);
    expect(isHostUp(600, 0)).toBe(false);
  });
});
