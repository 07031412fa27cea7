/**
 * Tests every kind of Ganglia-format response with worst-case names and strings. Each response must validate against
 * its own DTD with xmllint, and an independent parser must recover the original names and strings.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { CollectorServers } from "../../../collector/serve/servers.js";
import { summarize } from "../../../collector/state/summary.js";
import { METRIC_TYPES, SLOPES } from "../../../core/model/hosts/metric.js";
import { findProgram } from "../../setup/peers.mjs";
import { createMeta, FakeCluster } from "../../support/fake-cluster.js";
import { FakeCurrentState } from "../../support/fake-current-state.js";
import { makeServers } from "../../support/fake-servers.js";
import { createFakeSummaries } from "../../support/fake-summaries.js";
import { sendRequest } from "../../support/loopback.js";
import { parseGangliaHosts } from "../../support/rig/ganglia-document.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const NOW_MS = 1_795_291_000_000;

/** Worst-case names. They contain no control characters, because those are rejected on input. */
const NAMES = [
  "plain",
  `<b>&amp;"quoted"'`,
  "]]> <!-- --> <?pi?> %s%n",
  "t\u00e9mp\u00e9rature \u0443\u0437\u0435\u043b \u96c6\u7fa4",
  "\u{1f5a5}\ufe0f\u{1f468}\u200d\u{1f469}\u200d\u{1f467}",
  "../../etc/passwd",
  "\ufffe\uffff\u2028\u00a0",
  "x".repeat(512),
  "\u{1f5a5}".repeat(256),
  "&".repeat(512),
];
/** Worst-case string. String values, units, extra data, and host and cluster facts can contain any character. */
const TEXT = `<&>"' ]]> \u0000\u0001\u0007\u001b\u007f\u0085\ud800\udfff\ufffe\uffff\t\r\n \u00e9 \u96c6 \u{1f5a5} &#1; &nope;`;

/** Shortens a name to leave room for a prefix. */
const shorten = (name: string) => [...name].slice(5).join("");

/** Builds an HTTP request. Bare lines cannot express many of these names, but HTTP can express all of them. */
const get = (...path: string[]) => `GET /${path.map(encodeURIComponent).join("/")} HTTP/1.0\r\n\r\n`;

const REQUESTS: readonly string[] = [
  "/\n",
  "/?filter=summary\n",
  "/plain\n",
  "/plain?filter=summary\n",
  "/plain/plain\n",
  "/plain/plain/plain\n",
  "/nosuch\n",
  "/grid of summaries\n",
  "/grid of summaries?filter=summary\n",
  "/status is a cluster\n",
  "GET / HTTP/1.0\r\n\r\n",
  "GET /?filter=summary HTTP/1.0\r\n\r\n",
  "GET /nosuch HTTP/1.0\r\n\r\n",
  "GET /* HTTP/1.0\r\n\r\n",
  "GET /*/* HTTP/1.0\r\n\r\n",
  "GET /*/*/plain HTTP/1.0\r\n\r\n",
  "GET /*?filter=summary HTTP/1.0\r\n\r\n",
  "GET /plain/nosuch HTTP/1.0\r\n\r\n",
  ...NAMES.flatMap((name) => [get(name), get(name, name), get(name, name, name), get(`grid ${shorten(name)}`)]),
];

describe.skipIf(findProgram("xmllint") === undefined)("validation with xmllint --valid", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-valid-"));
  const current = new FakeCurrentState();
  const clock = new VirtualClock(NOW_MS);
  let servers: CollectorServers;

  beforeAll(async () => {
    for (const name of [...NAMES, "status is a cluster"]) current.clusters.push(createHostileCluster(name));
    for (const cluster of current.clusters) current.summaries.set(cluster.index.name, summarize(cluster, NOW_MS));
    current.reported.push(...createHostileSummaries());
    servers = makeServers({
      serve: { grid: NAMES[1], authority: `http://x/?a=1&b="2"'<3>\u00e9` },
      stateDir: folder,
      current,
      clock,
    });
    await servers.start();
  });
  afterAll(async () => {
    await servers.stop();
    rmSync(folder, { recursive: true });
  });

  async function fetchDocument(request: string): Promise<string> {
    const port = request === "" ? servers.ports.dump : servers.ports.query;
    const response = await sendRequest(port, request === "" ? "\n" : request);
    return request.startsWith("GET ") ? response.slice(response.indexOf("\r\n\r\n") + 4) : response;
  }

  /** Returns the errors that xmllint finds in the documents, by file. */
  function runXmllint(documents: readonly string[]): string {
    const files = documents.map((document, i) => {
      const file = join(folder, `${i}.xml`);
      writeFileSync(file, document, "latin1");
      return file;
    });
    const run = spawnSync(findProgram("xmllint") ?? "", ["--valid", "--noout", "--huge", ...files], {
      encoding: "utf8",
    });
    expect(run.error).toBeUndefined();
    return run.stderr.slice(0, 2_000);
  }

  test("accepts the dump and every kind of response with worst-case names", async () => {
    const documents = [await fetchDocument("")];
    for (const request of REQUESTS) documents.push(await fetchDocument(request));
    for (const [i, document] of documents.entries()) {
      expect(document, REQUESTS[i - 1]).toMatch(/^<\?xml[\n\x20-\x7e]*<\/GANGLIA_XML>\n$/);
    }
    expect(runXmllint(documents)).toBe("");
  });

  test("rejects invalid documents, confirming that validation is effective", async () => {
    const document = await fetchDocument("/plain\n");
    expect(runXmllint([document.replace("</GANGLIA_XML>", "<NOPE/></GANGLIA_XML>")])).toContain("NOPE");
    expect(runXmllint([document.replace('SLOPE="both"', 'SLOPE="sideways"')])).toContain("sideways");
    expect(runXmllint([document.replace('NAME="plain"', 'NAME="pl&ain"')])).not.toBe("");
  });

  test.each(NAMES)("round-trips the name %j unchanged", async (name) => {
    const hosts = parseGangliaHosts(await fetchDocument(get(name, name)));
    // Two of Unicode's noncharacters are omitted, because XML does not allow them.
    const expectedName = name.replaceAll(/[\ufffe\uffff]/g, "");
    expect([...hosts.keys()]).toEqual([expectedName]);
    const metric = hosts.get(expectedName)?.metrics.get(expectedName);
    expect(metric?.VAL).toBe("0.50");
  });
});

function createHostileCluster(name: string): FakeCluster {
  const cluster = new FakeCluster(name).frame(1, NOW_MS);
  cluster.index.setFacts({ owner: TEXT, latlong: TEXT, url: TEXT });
  for (const host of name === "plain" ? NAMES : [name]) {
    cluster.host(host, { ip: TEXT, tags: TEXT, location: TEXT, dmaxS: 0, startedS: 7 });
    const extra = [
      [TEXT, TEXT],
      ["GROUP", "a"],
      ["GROUP", "b"],
    ] as const;
    cluster.set(host, createMeta(name, { units: TEXT, extra }), 0.5, NOW_MS, 2);
    cluster.set(host, createMeta("text", { type: "string", units: TEXT }), TEXT.repeat(50));
    cluster.set(host, createMeta("nan"), Number.NaN);
    for (const type of METRIC_TYPES) if (type !== "string") cluster.set(host, createMeta(`of ${type}`, { type }), 1);
    for (const slope of SLOPES) cluster.set(host, createMeta(`slope ${slope}`, { slope }), 1);
  }
  return cluster;
}

function createHostileSummaries() {
  const metrics = [...NAMES, TEXT].map((name) => ({
    meta: createMeta(name, { units: TEXT, slope: "derivative", extra: [[TEXT, TEXT]] }),
    sum: 1e300,
    num: 1,
    decimals: 2,
  }));
  const summary = { hostsUp: 1, hostsDown: 0, metrics };
  const facts = { owner: TEXT, latlong: TEXT, url: TEXT };
  const live = { timeMs: NOW_MS, facts, authority: TEXT, summary };
  return [
    createFakeSummaries("grid", "grid of summaries", live),
    createFakeSummaries("grid", "dead grid", { ...live, timeMs: NOW_MS - 3_600_000 }),
    ...NAMES.map((name) => createFakeSummaries("grid", `grid ${shorten(name)}`, live)),
    ...NAMES.map((name) => createFakeSummaries("cluster", `summaries ${shorten(name)}`, live)),
  ];
}
