/** Tests names that Ganglia's grammar cannot express, and names that look like Grate request lines. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  formatRequest,
  metadataResponse,
  NOW,
  RejectedError,
  readChanges,
  readHistory,
  statusResponse,
} from "../../../../core/wire/query-port/index.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { sendRequest } from "../../../support/loopback.js";
import { startQueryPort } from "../../../support/query-port-server.js";

/** Each name is used for a cluster, a host and a metric. */
const NAMES = [
  "grate:2",
  "grate:2/changes",
  "grate:2/changes?since=x-1",
  "status",
  "changes",
  "a/b",
  "x y",
  "?filter=summary",
  "100%",
  "%41",
  "*",
  "..",
  "узел \u{1F525}",
  `<"'&>`,
  "a&cluster=b",
];

let served: Awaited<ReturnType<typeof startQueryPort>>;
beforeEach(async () => {
  served = await startQueryPort();
  for (const [i, name] of NAMES.entries()) {
    const cluster = new FakeCluster(name).frame(i + 1, served.clock.nowMs());
    for (const host of NAMES) {
      cluster.host(host);
      for (const metric of NAMES.slice(0, 4)) cluster.set(host, createMeta(metric), i);
    }
    cluster.set(name, createMeta(name), i);
    served.current.clusters.push(cluster);
    served.current.emitFrame(cluster);
  }
});
afterEach(() => served.stop());

const sendLine = (line: string) => sendRequest(served.port, `${line}\n`);
const extractClusterNames = (text: string) => [...text.matchAll(/<CLUSTER NAME="([^"]*)"/g)].map(([, name]) => name);
const countTags = (text: string, tag: string) => text.split(`<${tag} `).length - 1;
/** Escapes a name as in an XML attribute. */
const escapeAttribute = (name: string) =>
  [...name]
    .map((char) => {
      const entity = { "<": "&lt;", ">": "&gt;", '"': "&quot;", "'": "&apos;", "&": "&amp;" }[char];
      return entity ?? ((char.codePointAt(0) as number) > 126 ? `&#${char.codePointAt(0)};` : char);
    })
    .join("");

describe.each(NAMES)("%j", (name) => {
  test("works as a cluster, host and metric name in Ganglia's format", async () => {
    const clusterDocument = await sendLine(formatRequest({ verb: "ganglia", path: [name], summary: false }));
    expect(extractClusterNames(clusterDocument)).toEqual([escapeAttribute(name)]);
    expect(countTags(clusterDocument, "HOST")).toBe(NAMES.length);
    const host = await sendLine(formatRequest({ verb: "ganglia", path: [name, name], summary: false }));
    expect(host).toContain(`<HOST NAME="${escapeAttribute(name)}"`);
    expect(countTags(host, "HOST")).toBe(1);
    const metric = await sendLine(formatRequest({ verb: "ganglia", path: [name, name, name], summary: false }));
    expect([countTags(metric, "HOST"), countTags(metric, "METRIC")]).toEqual([1, 1]);
    expect(metric).toContain(`<METRIC NAME="${escapeAttribute(name)}"`);
  });

  test("works as a cluster name in Grate's format", async () => {
    const cluster = name;
    const changes = readChanges(
      await sendLine(formatRequest({ verb: "changes", since: undefined, waitMs: 0, cluster })),
    );
    expect(changes.clusters.map((entry) => entry.name)).toEqual([name]);
    expect(changes.clusters[0]?.hosts.map(({ facts }) => facts.name)).toEqual(NAMES);
    const metadata = metadataResponse.read(await sendLine(formatRequest({ verb: "metadata", cluster, hosts: true })));
    expect(metadata.clusters.map((entry) => [entry.name, entry.hostNames])).toEqual([[name, NAMES]]);
    const line = formatRequest({ verb: "history", cluster, host: name, metric: name, from: { agoMs: 1_000 }, to: NOW });
    expect(readHistory(await sendLine(line))).toMatchObject({ cluster: name, metric: name });
  });
});

describe("cluster names never conflict with Grate requests", () => {
  test.each(["grate:2", "status", "a/b", "x y"])("treats the path /%s as a cluster, as gmetad does", async (name) => {
    // gmetad's grammar splits names at slashes: it does not find "a", and returns everything.
    expect(extractClusterNames(await sendLine(`/${name}`)).length).toBe(name.includes("/") ? NAMES.length : 1);
  });

  test("treats the path /grate:2/changes as a host in the cluster grate:2", async () => {
    const text = await sendLine("/grate:2/changes");
    expect(extractClusterNames(text)).toEqual(["grate:2"]);
    expect(text).toContain('<HOST NAME="changes"');
    expect(countTags(text, "HOST")).toBe(1);
  });

  test("treats a line without a leading slash as a Grate request, regardless of cluster names", async () => {
    expect(readChanges(await sendLine("grate:2/changes")).clusters.length).toBe(NAMES.length);
    expect(statusResponse.read(await sendLine("grate:2/status")).clusters.length).toBe(NAMES.length);
  });
});

describe("a request by name returns the same response as a request by path", () => {
  test.each<[string, string]>([
    ["/", "grate:2/ganglia"],
    ["/?filter=summary", "grate:2/ganglia?filter=summary"],
    ["/status", "grate:2/ganglia?cluster=status"],
    ["/status?filter=summary", "grate:2/ganglia?cluster=status&filter=summary"],
    ["/status/changes", "grate:2/ganglia?cluster=status&host=changes"],
    ["/status/changes/status", "grate:2/ganglia?cluster=status&host=changes&metric=status"],
  ])("%s", async (path, line) => {
    const text = await sendLine(line);
    expect(text).toContain("<GANGLIA_XML");
    expect(text).toBe(await sendLine(path));
  });
});

describe("an unknown name is an error, unlike an unknown path", () => {
  test.each<[string, string]>([
    ["grate:2/ganglia?cluster=nosuch", 'no cluster "nosuch", expected a name listed by the metadata verb'],
    ["grate:2/ganglia?cluster=nosuch&host=status", 'no cluster "nosuch"'],
    ["grate:2/ganglia?cluster=status&host=no%2Fsuch", 'no host "no/such"'],
    ["grate:2/ganglia?cluster=status&host=status&metric=nosuch", 'no metric "nosuch"'],
    ["grate:2/ganglia?cluster=STATUS", 'no cluster "STATUS"'],
  ])("%s", async (line, message) => {
    const text = await sendLine(line);
    expect(() => statusResponse.read(text)).toThrow(RejectedError);
    expect(() => statusResponse.read(text)).toThrow(message);
    expect(text).toContain('"code":"not-found"');
  });

  test("rejects a host lookup in a cluster that is known only from summaries", async () => {
    served.current.reported.push({
      kind: "grid",
      name: "far away/grid",
      source: "s",
      authority: "http://far/",
      facts: { owner: "", latlong: "", url: "" },
      timeMs: served.clock.nowMs(),
      tmaxS: 15,
      summary: { hostsUp: 3, hostsDown: 1, metrics: [] },
    });
    expect(await sendLine("grate:2/ganglia?cluster=far%20away%2Fgrid")).toContain('<GRID NAME="far away/grid"');
    const text = await sendLine("grate:2/ganglia?cluster=far%20away%2Fgrid&host=h");
    expect(() => statusResponse.read(text)).toThrow('no host "h"');
  });
});
