/** Compares our responses with those of a real gmetad 3.7.2 for the same hosts. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Collector } from "../../../collector/collector.js";
import type { CollectorServers } from "../../../collector/serve/servers.js";
import { GangliaXmlReader } from "../../../core/wire/ganglia/xml-reader.js";
import { readChanges } from "../../../core/wire/query-port/index.js";
import { fetchControl } from "../../support/control-socket.js";
import { makeServers } from "../../support/fake-servers.js";
import { type Element, parseTree, toComparable } from "../../support/ganglia-tree.js";
import { sendRequest } from "../../support/loopback.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { makeCollector } from "../support.js";

const FIXTURES = "test/fixtures/ganglia-3.7.2";
/** The LOCALTIME in gmetad's responses. */
const NOW_MS = 1_795_291_102_000;

function readFixture(name: string): Element {
  return parseTree(readFileSync(join(FIXTURES, name), "latin1"));
}

const stateDir = mkdtempSync(join(tmpdir(), "grate-peer-"));
const clock = new VirtualClock(NOW_MS);
let collector: Collector;
let servers: CollectorServers;

beforeAll(async () => {
  const serve = { grid: "Test", authority: "http://vm/ganglia/" };
  collector = makeCollector({ clock, config: { serve } });
  servers = makeServers({ serve, stateDir, current: collector, self: { health: () => collector.health() }, clock });
  await collector.start();
  await servers.start();
  const reader = new GangliaXmlReader({ source: "peer", sink: collector });
  const report = reader.read(readFileSync(join(FIXTURES, "gmetad-8651.xml")), NOW_MS);
  expect(report).toMatchObject({ hosts: 3, metrics: 117, malformed: 0 });
});

afterAll(async () => {
  await servers.stop();
  await collector.stop();
  rmSync(stateDir, { recursive: true });
});

async function query(line: string): Promise<Element> {
  return parseTree(await sendRequest(servers.ports.query, line));
}

describe("our responses match gmetad's", () => {
  test("on port 8651, regardless of what the client sends", async () => {
    const dump = parseTree(await sendRequest(servers.ports.dump, "/nosuch\n"));
    expect(toComparable(dump)).toEqual(toComparable(readFixture("gmetad-8651.xml")));
  });

  test.each([
    ["/", "gmetad-8651.xml"],
    ["/nosuch", "gmetad-8651.xml"],
    ["/?filter=summary", "gmetad-8652-filter-summary.xml"],
    ["/nosuch?filter=summary", "gmetad-8652-filter-summary.xml"],
    ["/probe/10.77.0.11", "gmetad-8652-cluster-host.xml"],
    ["/probe/10.77.0.11/", "gmetad-8652-cluster-host.xml"],
    ["/probe/10.77.0.11/nosuch", "gmetad-8652-cluster-host.xml"],
    ["/probe/10.77.0.11?filter=summary", "gmetad-8652-cluster-host.xml"],
  ])("%s", async (line, file) => {
    expect(toComparable(await query(`${line}\n`))).toEqual(toComparable(readFixture(file)));
  });

  test("in the document preamble", async () => {
    const document = await sendRequest(servers.ports.query, "/\n");
    expect(
      document.startsWith('<?xml version="1.0" encoding="ISO-8859-1" standalone="yes"?>\n<!DOCTYPE GANGLIA_XML ['),
    ).toBe(true);
    expect(document.endsWith("</GRID>\n</GANGLIA_XML>\n")).toBe(true);
    expect(parseTree(document).attributes).toEqual({ VERSION: "3.7.2", SOURCE: "gmetad" });
    expect(parseTree(document).children[0]?.attributes).toEqual({
      NAME: "Test",
      AUTHORITY: "http://vm/ganglia/",
      LOCALTIME: "1795291102",
    });
  });
});

/**
 * Summarizes the element tree from the outer GRID down to the deepest requested level, with a count for each element
 * type.
 */
function formatOutline(element: Element): string {
  const counts = new Map<string, number>();
  const walk = (at: Element, path: string) => {
    for (const child of at.children) {
      if (child.name === "EXTRA_DATA") continue;
      const label = child.name === "CLUSTER" ? `CLUSTER ${child.attributes.NAME}` : child.name;
      const childPath = path === "" ? label : `${path} > ${label}`;
      counts.set(childPath, (counts.get(childPath) ?? 0) + 1);
      walk(child, childPath);
    }
  };
  walk(element.children[0] as Element, "");
  return [...counts].map(([path, count]) => (count === 1 ? path : `${path} x${count}`)).join(", ");
}

const CLUSTER = "CLUSTER probe";
const FULL_OUTLINE = `${CLUSTER}, ${CLUSTER} > HOST x3, ${CLUSTER} > HOST > METRIC x117`;
const HOST = `${CLUSTER}, ${CLUSTER} > HOST, ${CLUSTER} > HOST > METRIC x39`;
const METRIC = `${CLUSTER}, ${CLUSTER} > HOST, ${CLUSTER} > HOST > METRIC`;
const SUMMARY = `${CLUSTER}, ${CLUSTER} > HOSTS, ${CLUSTER} > METRICS x35`;
const ALL_SUMMARIES = `HOSTS, METRICS x35, ${SUMMARY}`;

describe("every kind of request", () => {
  test.each([
    ["/", FULL_OUTLINE],
    ["//", FULL_OUTLINE],
    ["/nosuch", FULL_OUTLINE],
    ["/nosuch/10.77.0.11", FULL_OUTLINE],
    ["/Probe", FULL_OUTLINE],
    ["//probe", FULL_OUTLINE],
    ["/?filter=other", FULL_OUTLINE],
    ["/probe", FULL_OUTLINE],
    ["/probe/", FULL_OUTLINE],
    ["/probe//", FULL_OUTLINE],
    ["/probe/nosuch", FULL_OUTLINE],
    ["/probe//load_one", FULL_OUTLINE],
    ["/probe/10.77.0.11", HOST],
    ["/probe/10.77.0.11/", HOST],
    ["/probe/10.77.0.11/nosuch", HOST],
    ["/probe/10.77.0.11/?filter=summary", HOST],
    ["/probe/10.77.0.11/load_one", METRIC],
    ["/probe/10.77.0.11/load_one/", METRIC],
    ["/probe/10.77.0.11/load_one/deeper", METRIC],
    ["/probe/10.77.0.11/os_name", METRIC],
    ["/?filter=summary", ALL_SUMMARIES],
    ["/nosuch?filter=summary", ALL_SUMMARIES],
    ["/probe?filter=summary", SUMMARY],
    ["/probe/?filter=summary", SUMMARY],
    ["/probe/nosuch?filter=summary", SUMMARY],
  ])("%s", async (line, expected) => {
    expect(formatOutline(await query(`${line}\n`))).toBe(expected);
  });

  test("returns the requested host and metric", async () => {
    const [cluster] = (await query("/probe/10.77.0.12/load_one\n")).children[0]?.children ?? [];
    expect(cluster?.children[0]?.attributes.NAME).toBe("10.77.0.12");
    expect(cluster?.children[0]?.children[0]?.attributes.NAME).toBe("load_one");
  });
});

test("returns the same state in columnar form", async () => {
  const { clusters, frame } = readChanges(await sendRequest(servers.ports.query, "grate:2/changes\n"));
  expect(frame).toBe(collector.frameNumber);
  expect(clusters.map(({ name, hosts, numbers, texts }) => [name, hosts.length, numbers.length, texts.length])).toEqual(
    [["probe", 3, 35, 4]],
  );
});

test("the control port reports the same state", async () => {
  const token = readFileSync(join(stateDir, "control.token"), "utf8").trim();
  const get = (path: string) =>
    fetchControl(`http://127.0.0.1:${servers.ports.control}${path}`, { headers: { authorization: `Bearer ${token}` } });
  expect(await (await get("/status")).json()).toMatchObject({
    instance: "i1",
    frame: 1,
    clusters: [{ name: "probe", hostsUp: 3, hostsDown: 0, metrics: 39 }],
  });
  const metrics = await (await get("/metrics")).text();
  expect(metrics).toContain('grate_hosts{cluster="probe",state="up"} 3\n');
  expect(metrics).toContain("grate_new_values_total 117\n");
  expect((await get("/readyz")).status).toBe(200);
});

// This test comes last because it changes the current state.
test("a removed host no longer appears in any document", async () => {
  const index = collector.index("probe");
  const row = index?.findRow("10.77.0.12") ?? -1;
  const facts = index?.host(row);
  if (facts === undefined) throw new Error("the host is not there");
  index?.setHostFacts(row, { ...facts, dmaxS: 60 });
  const before = readChanges(await sendRequest(servers.ports.query, "grate:2/changes\n"));
  await clock.advance(15_000);
  clock.jumpWall(700_000);
  await clock.advance(700_000);
  expect(formatOutline(await query("/\n"))).toBe(`${CLUSTER}, ${CLUSTER} > HOST x2, ${CLUSTER} > HOST > METRIC x78`);
  expect(formatOutline(await query("/probe/10.77.0.12\n"))).toBe(formatOutline(await query("/probe\n")));
  const changes = readChanges(await sendRequest(servers.ports.query, `grate:2/changes?since=i1-${before.frame}\n`));
  const [cluster] = changes.clusters;
  expect([cluster?.full, cluster?.hosts.length, cluster?.hosts.some((host) => host.row === row)]).toEqual([
    true,
    2,
    false,
  ]);
});
