/** Tests that our XML output does not have the known bugs of gmond and gmetad. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { CollectorServers } from "../../../collector/serve/servers.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { writeCluster } from "../../../core/wire/ganglia/xml-writer.js";
import { makeServers } from "../../support/fake-servers.js";
import { type Element, findElements, parseTree, toComparable } from "../../support/ganglia-tree.js";
import { openConnection, sendRequest, waitUntil } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { makeCollector } from "../support.js";

const NOW_MS = 1_795_291_000_000;
const NOW_S = NOW_MS / 1_000;

const metric = (name: string, value: string, attributes = 'TYPE="string" DMAX="0" SLOPE="both"', extra = "") =>
  `<METRIC NAME="${name}" VAL="${value}" UNITS="" TN="3" TMAX="60" ${attributes} SOURCE="gmond">` +
  `<EXTRA_DATA>${extra}</EXTRA_DATA></METRIC>`;
const extra = (name: string, value: string) => `<EXTRA_ELEMENT NAME="${name}" VAL="${value}"/>`;

const LONG_STRING = "0123456789".repeat(500);
const HOST = `
${metric("long", LONG_STRING)}
${metric("with much around", "1", 'TYPE="float" DMAX="0" SLOPE="both"', extra("DESC", LONG_STRING) + extra("GROUP", "a"))}
${metric("escaped", "a&amp;b &lt;c&gt; &quot;d&quot; &#233;&#x96C6;")}
${metric("control", "a&#9;b")}
${metric("a&amp;b", "1", 'TYPE="float" DMAX="0" SLOPE="both"', extra("GROUP", "R&amp;D"))}
${metric("counts", "1.00", 'TYPE="float" DMAX="0" SLOPE="derivative"')}
${metric("short-lived", "5", 'TYPE="uint32" DMAX="60" SLOPE="both"')}
${metric("whole", "7", 'TYPE="uint32" DMAX="0" SLOPE="both"')}
${metric("fine", "7.125", 'TYPE="double" DMAX="0" SLOPE="both"')}
`;
const host = (name: string) =>
  `<HOST NAME="${name}" IP="10.0.0.1" TAGS="" REPORTED="${NOW_S - 2}" TN="2" TMAX="20" DMAX="0" LOCATION="" GMOND_STARTED="0">${HOST}</HOST>`;
const DOCUMENT = `<?xml version="1.0" encoding="ISO-8859-1"?>
<GANGLIA_XML VERSION="3.7.2" SOURCE="gmond">
<CLUSTER NAME="status &amp; co" LOCALTIME="${NOW_S}" OWNER="o&amp;o" LATLONG="" URL="">${host("a&amp;1")}${host("b2")}</CLUSTER>
</GANGLIA_XML>`;

const stateDir = mkdtempSync(join(tmpdir(), "grate-faults-"));
const clock = new VirtualClock(NOW_MS);
const collector = makeCollector({ clock });
let servers: CollectorServers;

beforeAll(async () => {
  servers = makeServers({
    serve: { grid: "R&D", authority: "http://x/?a=1&b=2" },
    stateDir,
    current: collector,
    clock,
  });
  await collector.start();
  await servers.start();
  const report = new GangliaXmlReader({ source: "test", sink: collector }).read(Buffer.from(DOCUMENT), NOW_MS);
  expect(report).toMatchObject({ hosts: 2, metrics: 18, malformed: 0 });
});
afterAll(async () => {
  await servers.stop();
  await collector.stop();
  rmSync(stateDir, { recursive: true });
});

const query = (line: string) => sendRequest(servers.ports.query, `${line}\n`);
const CLUSTER = "/status & co";

async function fetchMetrics(line: string): Promise<Map<string | undefined, Element>> {
  return new Map(
    [...findElements(parseTree(await query(line)), "METRIC")].map((element) => [element.attributes.NAME, element]),
  );
}

describe("path segments are literal names, not regular expressions", () => {
  test.each([
    ["/.*", "/nosuch"],
    ["/st.tus & co", "/nosuch"],
    [`${CLUSTER}/.*`, `${CLUSTER}/nosuch`],
    [`${CLUSTER}/b.`, `${CLUSTER}/nosuch`],
    [`${CLUSTER}/[ab]2`, `${CLUSTER}/nosuch`],
    [`${CLUSTER}/b2/who.e`, `${CLUSTER}/b2/nosuch`],
    [`${CLUSTER}/b2/wh.*`, `${CLUSTER}/b2/nosuch`],
  ])("%s is treated like any unknown name", async (line, unknownPath) => {
    expect(await query(line)).toBe(await query(unknownPath));
    expect(await query(`${CLUSTER}/b2/whole`)).not.toBe(await query(`${CLUSTER}/b2/nosuch`));
  });
});

describe("long strings that gmond truncates", () => {
  test("serves a 5,000-character string in full (gmond truncates the line at 1,024 bytes)", async () => {
    expect((await fetchMetrics(`${CLUSTER}/b2`)).get("long")?.attributes.VAL).toBe(LONG_STRING);
  });

  test("serves 5,000 characters of extra data in full (gmetad truncates at 4,095)", async () => {
    const [first, second] = [
      ...findElements((await fetchMetrics(`${CLUSTER}/b2`)).get("with much around") as Element, "EXTRA_ELEMENT"),
    ];
    expect([first?.attributes.VAL, second?.attributes.VAL]).toEqual([LONG_STRING, "a"]);
  });
});

describe("escaped text that gmetad decodes and writes without escaping", () => {
  test("re-escapes names, strings, extra data and facts on output", async () => {
    const text = await query("/");
    expect(text).toContain('<CLUSTER NAME="status &amp; co"');
    expect(text).toContain('OWNER="o&amp;o"');
    expect(text).toContain('<HOST NAME="a&amp;1"');
    expect(text).toContain('<METRIC NAME="a&amp;b"');
    expect(text).toContain('VAL="R&amp;D"');
    expect(text).toContain('<GRID NAME="R&amp;D" AUTHORITY="http://x/?a=1&amp;b=2"');
    expect(text).toContain('VAL="a&amp;b &lt;c&gt; &quot;d&quot; &#233;&#38598;"');
    expect(text).toContain('VAL="a&#9;b"');
  });

  test("a document is byte-identical after a second round trip", async () => {
    const again = makeCollector({ clock });
    await again.start();
    const text = await query("/");
    const report = new GangliaXmlReader({ source: "again", sink: again }).read(Buffer.from(text, "latin1"), NOW_MS);
    expect(report).toMatchObject({ hosts: 2, metrics: 18, malformed: 0 });
    const writeDocument = (from: typeof again) => {
      const view = from.view("status & co");
      return view === undefined ? "" : [...writeCluster(view, NOW_MS)].join("");
    };
    expect(writeDocument(again)).toContain('<HOST NAME="a&amp;1"');
    expect(writeDocument(again)).toBe(writeDocument(collector));
    await again.stop();
  });

  test("non-ASCII characters are written as character references, which is correct for ISO-8859-1", async () => {
    expect(await query("/")).toMatch(/^<\?xml version="1\.0" encoding="ISO-8859-1"[\n\x20-\x7e]*$/);
  });
});

describe("quirks in gmetad's output that clients must handle", () => {
  test('every response type includes a DTD that declares the "derivative" slope', async () => {
    for (const line of ["/", "/?filter=summary", CLUSTER, `${CLUSTER}/b2/counts`, "/nosuch"]) {
      const text = await query(line);
      expect(text, line).toContain("<!DOCTYPE GANGLIA_XML [");
      expect(text, line).toMatch(/SLOPE \([^)]*derivative[^)]*\)/);
    }
    expect(await query(`${CLUSTER}/b2/counts`)).toContain('SLOPE="derivative"');
  });

  test("UNITS and SOURCE are written even if the sender omitted them", async () => {
    expect((await fetchMetrics(`${CLUSTER}/b2`)).get("whole")?.attributes).toMatchObject({
      UNITS: "",
      SOURCE: "gmond",
    });
  });

  test("host attributes are in gmond's order, because gstat reads them by position", async () => {
    const tag = /<HOST ([^>]*)>/.exec(await query(CLUSTER))?.[1] ?? "";
    expect(Array.from(tag.matchAll(/([A-Z_]+)="/g), ([, name]) => name)).toEqual([
      "NAME",
      "IP",
      "TAGS",
      "REPORTED",
      "TN",
      "TMAX",
      "DMAX",
      "LOCATION",
      "GMOND_STARTED",
    ]);
  });
});

describe("names", () => {
  test('serves a cluster whose name begins with "status" (gmetad returns its own status instead)', async () => {
    expect(await query(CLUSTER)).toContain('<CLUSTER NAME="status &amp; co"');
    expect(await sendRequest(servers.ports.query, "GET /status%20%26%20co/b2/whole HTTP/1.0\r\n\r\n")).toContain(
      'VAL="7"',
    );
  });

  test("handles arbitrarily long paths (gmetad used to overflow its stack)", async () => {
    const fullDocument = toComparable(parseTree(await query("/")));
    for (const line of [`/${"x".repeat(2_000)}`, `/${"x/".repeat(1_000)}`, `${CLUSTER}/${"y".repeat(2_000)}`]) {
      expect(toComparable(parseTree(await query(line)))).toEqual(fullDocument);
    }
  });
});

describe("connections", () => {
  test("does not leave sockets in CLOSE_WAIT when fifty clients half-close without sending anything", async () => {
    for (let i = 0; i < 50; i++) {
      const socket = await openConnection(servers.ports.query);
      socket.end();
      socket.resume();
    }
    await waitUntil(() => servers.counters.query.clients === 0);
    expect(servers.counters.query.connections.left).toBe(50);
  });

  test("idle clients do not block other clients", async () => {
    const hanging = [];
    for (let i = 0; i < 20; i++) hanging.push(await openConnection(servers.ports.query));
    await waitUntil(() => servers.counters.query.clients >= 20);
    expect(await query(CLUSTER)).toContain("</GANGLIA_XML>");
    const advanced = clock.advance(10_000);
    await advanced;
    await waitUntil(() => servers.counters.query.clients === 0);
    for (const socket of hanging) socket.destroy();
  });

  test("headers after the request line do not cause a reset that truncates the response", async () => {
    const text = await sendRequest(servers.ports.query, `GET ${CLUSTER} HTTP/1.1\r\n${"X-A: b\r\n".repeat(8_000)}\r\n`);
    expect(text.endsWith("</GANGLIA_XML>\n")).toBe(true);
  });
});

// These tests come last because they advance the clock.
describe("summaries and ages", () => {
  test("formats integer sums without decimals, and other sums with the precision of the first value", async () => {
    const summaries = new Map(
      [...findElements(parseTree(await query(`${CLUSTER}?filter=summary`)), "METRICS")].map(({ attributes }) => [
        attributes.NAME,
        attributes,
      ]),
    );
    expect(summaries.get("whole")).toMatchObject({ SUM: "14", NUM: "2", TYPE: "double" });
    expect(summaries.get("fine")).toMatchObject({ SUM: "14.250", NUM: "2", TYPE: "double" });
    expect(summaries.get("counts")).toMatchObject({ SUM: "2.00", SLOPE: "derivative" });
  });

  test("a metric's age continues from the age reported by its source", async () => {
    clock.jumpWall(NOW_MS + 30_000 - clock.nowMs());
    const attributes = (await fetchMetrics(`${CLUSTER}/b2`)).get("whole")?.attributes;
    expect(attributes).toMatchObject({ TN: "33", TMAX: "60" });
  });

  test("a metric past its DMAX is omitted from its host and the summaries, even with SUM 0 NUM 0", async () => {
    const checkPresence = async () => [
      (await fetchMetrics(`${CLUSTER}/b2`)).has("short-lived"),
      (await query(`${CLUSTER}?filter=summary`)).includes('NAME="short-lived"'),
      (await query("/?filter=summary")).includes('NAME="short-lived"'),
    ];
    expect(await checkPresence()).toEqual([true, true, true]);
    clock.jumpWall(28_000);
    expect(await checkPresence()).toEqual([false, false, false]);
  });

  test("metrics of down hosts are excluded from all sums, but their last values are still listed per host", async () => {
    clock.jumpWall(60_000);
    const summary = await query(`${CLUSTER}?filter=summary`);
    expect(summary).toContain('<HOSTS UP="0" DOWN="2" SOURCE="gmetad"/>');
    // This matches gmetad.
    expect(new Set(summary.match(/SUM="\S+" NUM="\S+"/g))).toEqual(new Set(['SUM="0" NUM="0"']));
    expect((await fetchMetrics(`${CLUSTER}/b2`)).get("whole")?.attributes.VAL).toBe("7");
  });
});
