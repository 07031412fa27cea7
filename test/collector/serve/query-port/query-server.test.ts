import { once } from "node:events";
import { setImmediate as turn } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import { HistoryError } from "../../../../collector/history/history.js";
import { StatusReporter } from "../../../../collector/serve/control-port/status-reporter.js";
import { Documents } from "../../../../collector/serve/ganglia/documents.js";
import type { GangliaPort } from "../../../../collector/serve/ports.js";
import { WAITERS_MAX } from "../../../../collector/serve/query-port/frame-waiters.js";
import { createQueryServer, type QueryOptions } from "../../../../collector/serve/query-port/query-server.js";
import { RequestRouter } from "../../../../collector/serve/query-port/request-router.js";
import { silentLogger } from "../../../../core/base/log.js";
import type { Alert, AlertEvent } from "../../../../core/model/alerts/alert.js";
import {
  alertsResponse,
  formatRequest,
  NOW,
  type RejectedError,
  readChanges,
  readHistory,
  readQuery,
  statusResponse,
} from "../../../../core/wire/query-port/index.js";
import { NO_ALERTS } from "../../../support/alerts.js";
import { createMeta, FakeCluster } from "../../../support/fake-cluster.js";
import { createFakeHistory, FakeCurrentState } from "../../../support/fake-current-state.js";
import { createFakeHandlers } from "../../../support/fake-handlers.js";
import { createFakePickSite } from "../../../support/fake-lab.js";
import { openConnection, sendRequest, waitForClose, waitUntil } from "../../../support/loopback.js";
import { type QueryPortFixtureOptions, startQueryPort } from "../../../support/query-port-server.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const ZERO_COUNTS = { answered: 0, refused: 0, busy: 0, rejected: 0, slow: 0, left: 0 };
const START_MS = 1_795_291_000_000;

const alert: Alert = {
  trigger: "hot",
  labels: { cluster: "khab", host: "a" },
  severity: "critical",
  state: "firing",
  condition: "temp > 70",
  evidence: "temp = 85",
  activeAtMs: START_MS,
  firedAtMs: START_MS,
  incident: "e1",
};

const event: AlertEvent = {
  sequence: 7,
  timeMs: START_MS,
  kind: "fired",
  trigger: "hot",
  labels: { cluster: "khab", host: "a" },
  severity: "critical",
  incident: "e1",
  message: "hot on a",
  details: {},
};

/** A fake port that echoes the query as its response. */
const ECHO_PORT: GangliaPort = {
  handle: (query) => ({ key: JSON.stringify(query), build: () => [JSON.stringify(query)] }),
};

let stop: (() => Promise<void>) | undefined;
afterEach(() => stop?.());

async function startServer(
  options: Partial<QueryOptions> = {},
  { history = createFakeHistory(), ...extensionOptions }: QueryPortFixtureOptions = {},
) {
  const clock = new VirtualClock(START_MS);
  const current = new FakeCurrentState();
  const khab = new FakeCluster("khab");
  current.clusters.push(khab);
  const next = (change: () => void = () => {}) => {
    khab.frame(current.frameNumber + 1, clock.nowMs());
    change();
    current.emitFrame(khab);
  };
  const health = () => ({ ready: true, messages: [], counters: {} });
  const self = { version: "1.2.3", sources: () => [], health, families: () => [] };
  const handler = new RequestRouter({
    current,
    dataRequests: createFakeHandlers({ clock, history }),
    pickSite: createFakePickSite(current),
    ganglia: ECHO_PORT,
    alerts: { ...NO_ALERTS, alerts: () => [alert], events: () => [event] },
    reporter: new StatusReporter(current, self, clock),
    clock,
    logger: silentLogger,
    ...extensionOptions,
  });
  next(() => {
    khab.host("a");
    khab.set("a", createMeta("temp"), 20);
  });
  const documents = options.documents ?? new Documents(clock);
  const server = createQueryServer({
    address: { host: "127.0.0.1", port: 0 },
    ganglia: ECHO_PORT,
    router: handler,
    clock,
    logger: silentLogger,
    ...options,
    documents,
  });
  await server.start();
  stop = () => server.stop();
  const since = () => ({ instance: current.instance, frame: current.frameNumber });
  return { clock, current, khab, next, server, extension: handler, documents, since, port: server.port };
}

function getErrorCode(read: () => unknown): string {
  try {
    read();
  } catch (error) {
    return (error as RejectedError).code;
  }
  return "answered";
}

describe("request lines in gmetad's grammar", () => {
  const EXPECTED = '{"path":["c","h"],"summary":false}';

  test.each<[string, string | Buffer, string]>([
    ["terminated by LF", "/c/h\n", EXPECTED],
    ["terminated by CR", "/c/h\r", EXPECTED],
    ["terminated by CR LF", "/c/h\r\n", EXPECTED],
    ["terminated by closing the connection", "/c/h", EXPECTED],
    ["followed by another line", "/c/h\n/other\n", EXPECTED],
    ["followed by a large amount of data", `/c/h\n${"x".repeat(500_000)}`, EXPECTED],
    ["with a filter", "/c/h?filter=summary\n", '{"path":["c","h"],"summary":true}'],
    ["in UTF-8", "/узел\n", '{"path":["узел"],"summary":false}'],
    ["in Latin-1", Buffer.from("/caf\u00e9\n", "latin1"), '{"path":["café"],"summary":false}'],
    ["of the maximum length", `/${"c".repeat(2_047)}\n`, `{"path":["${"c".repeat(2_047)}"],"summary":false}`],
  ])("serves a line %s", async (_what, request, expected) => {
    const { server, port } = await startServer();
    expect(await sendRequest(port, request)).toBe(expected);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, answered: 1 });
  });

  test("serves a line that is split at any position", async () => {
    const { port } = await startServer();
    const line = Buffer.from("/c/h\r\n");
    for (let splitAt = 1; splitAt < line.length; splitAt++) {
      const socket = await openConnection(port);
      const text = once(socket, "data");
      socket.write(line.subarray(0, splitAt));
      await turn();
      socket.end(line.subarray(splitAt));
      expect(String(await text)).toBe(EXPECTED);
      await waitForClose(socket);
    }
  });

  test("eventually disconnects a client that keeps the connection open after the response", async () => {
    const { server, port, clock } = await startServer();
    const socket = await openConnection(port);
    socket.write("/c/h\n");
    await waitForClose(socket.resume());
    await clock.advance(5_000);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections.answered).toBe(1);
  });
});

describe("overlong request lines", () => {
  test.each<[string, string]>([
    ["a terminated GET", `GET /${"c".repeat(20_000)} HTTP/1.0\r\n\r\n`],
    ["an unterminated GET", `GET /${"c".repeat(20_000)}`],
    ["a one-megabyte GET", `GET /${"c".repeat(1_000_000)} HTTP/1.1\r\nHost: a\r\n\r\n`],
    ["POST", `POST /${"c".repeat(3_000)} HTTP/1.0\r\n\r\n`],
  ])("responds to %s with HTTP 414", async (_what, request) => {
    const { server, port } = await startServer();
    const [head = "", body] = (await sendRequest(port, request)).split("\r\n\r\n");
    expect(head.split("\r\n")[0]).toBe("HTTP/1.0 414 URI Too Long");
    expect(body).toBe("the request line is too long, expected a GET of at most 16384 bytes\n");
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, rejected: 1 });
  });

  test("omits the response body for a HEAD request", async () => {
    const { port } = await startServer();
    expect(await sendRequest(port, `HEAD /${"c".repeat(3_000)} HTTP/1.0\r\n\r\n`)).toMatch(
      /^HTTP\/1\.0 414 [\s\S]*\r\n\r\n$/,
    );
  });

  test("serves the longest valid HTTP request line", async () => {
    const { port } = await startServer();
    const line = `GET /${"c".repeat(16_384 - "GET / HTTP/1.0".length)} HTTP/1.0`;
    expect(line.length).toBe(16_384);
    expect(await sendRequest(port, `${line}\r\n\r\n`)).toMatch(/^HTTP\/1\.0 200 OK/);
  });

  test.each([
    ["with a terminator", "\n"],
    ["without a terminator", ""],
  ])("rejects an overlong Grate request %s", async (_what, end) => {
    const { server, port } = await startServer();
    const reply = await sendRequest(port, `grate:2/changes?cluster=${"c".repeat(200_000)}${end}`);
    expect(getErrorCode(() => statusResponse.read(reply))).toBe("bad-request");
    expect(reply).toContain("the line is too long, expected at most 131072 bytes");
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, rejected: 1 });
  });
});

test("a query that names 10,000 hosts is served", async () => {
  const collector = await startQueryPort();
  const hosts = Array.from({ length: 10_000 }, (_, i) => `n${10_000 + i}`);
  const query = `count(load_one{host=~"node1|${hosts.join("|")}"})`;
  const reply = await sendRequest(collector.port, `grate:2/query?expr=${encodeURIComponent(query)}\n`);
  expect(readQuery(reply).value).toMatchObject({ series: [{ values: Float64Array.of(1) }] });
  await collector.stop();
});

describe("silently closes the connection on invalid input", () => {
  test.each<[string, string | Buffer]>([
    ["an empty line", "\n"],
    ["a path without a slash", "c/h\n"],
    ["HTTP without a version", "GET /\r\n\r\n"],
    ["the preface of HTTP/2", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"],
    ["a forbidden character", "/c;rm\n"],
    ["a filter without =", "/c?summary\n"],
    ["a line with a NUL", "/c\u0000h\n"],
    ["10,000 characters", `/${"c".repeat(10_000)}\n`],
    ["10,000 characters without a terminator", `/${"c".repeat(10_000)}`],
    ["one character too many", `/${"c".repeat(2_048)}\n`],
    ["binary junk", Buffer.from(Array.from({ length: 5_000 }, (_, i) => (i * 197 + 13) % 256))],
    ["a TLS hello", Buffer.from("16030100c8010000c40303", "hex")],
  ])("%s", async (_what, request) => {
    const { server, port } = await startServer();
    expect(await sendRequest(port, request)).toBe("");
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, rejected: 1 });
    expect(await sendRequest(port, "/\n")).toBe('{"path":[],"summary":false}');
  });

  test("disconnects as soon as an unterminated line exceeds gmetad's limit", async () => {
    const { server, port } = await startServer();
    const socket = await openConnection(port);
    socket.write(`/${"c".repeat(2_047)}`);
    await waitUntil(() => server.counters.clients === 1);
    expect(server.counters.connections).toEqual(ZERO_COUNTS);
    socket.write("c");
    await waitForClose(socket);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, rejected: 1 });
  });

  test("disconnects a client that is idle for ten seconds", async () => {
    const { server, port, clock } = await startServer();
    const silent = await openConnection(port);
    await waitUntil(() => server.counters.clients === 1);
    const closed = waitForClose(silent);
    await clock.advance(9_999);
    expect(server.counters.clients).toBe(1);
    await clock.advance(1);
    await closed;
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, slow: 1 });
  });

  test("disconnects a client that sends one character per second for ten seconds", async () => {
    const { server, port, clock } = await startServer();
    const slowClient = await openConnection(port);
    await waitUntil(() => server.counters.clients === 1);
    for (let second = 0; second < 10; second++) {
      slowClient.write("/");
      await clock.advance(1_000);
    }
    await waitUntil(() => server.counters.connections.slow === 1);
    slowClient.destroy();
  });

  test("handles a client that disconnects without sending a request", async () => {
    const { server, port, clock } = await startServer();
    (await openConnection(port)).destroy();
    await waitUntil(() => server.counters.connections.left === 1);
    expect(clock.pendingTimers).toBe(0);
  });
});

describe("gmetad-style requests over HTTP", () => {
  const HEAD =
    "HTTP/1.0 200 OK\r\nServer: grate\r\nContent-Type: application/xml\r\n" +
    "X-Content-Type-Options: nosniff\r\nConnection: close\r\n\r\n";
  const formatExactReply = (path: string[], summary = false) =>
    `${HEAD}${JSON.stringify({ path, summary, exact: true })}`;

  test.each<[string, string, string]>([
    ["GET of the whole grid", "GET / HTTP/1.0\r\n\r\n", `${HEAD}{"path":[],"summary":false}`],
    [
      "HTTP/1.1 with headers",
      "GET /c/h HTTP/1.1\r\nHost: localhost\r\nAccept: */*\r\n\r\n",
      formatExactReply(["c", "h"]),
    ],
    ["lines terminated by a bare LF", "GET /c HTTP/1.0\n\n", formatExactReply(["c"])],
    ["no headers and no empty line", "GET /c HTTP/1.0\r\n", formatExactReply(["c"])],
    ["a filter", "GET /c?filter=summary HTTP/1.0\r\n\r\n", formatExactReply(["c"], true)],
    ["a name with a percent-encoded space", "GET /probe%20c HTTP/1.1\r\n\r\n", formatExactReply(["probe c"])],
    ["a name with an unencoded space", "GET /probe c HTTP/1.1\r\n\r\n", formatExactReply(["probe c"])],
    [
      "three names of 512 non-ASCII letters",
      `GET /${Array(3).fill("%E9%9B%86".repeat(512)).join("/")} HTTP/1.1\r\n\r\n`,
      formatExactReply(Array(3).fill("集".repeat(512))),
    ],
  ])("%s", async (_what, request, expected) => {
    const { server, port } = await startServer();
    expect(await sendRequest(port, request)).toBe(expected);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, answered: 1 });
    expect(server.counters.sentBytes).toBe(Buffer.byteLength(expected));
  });

  test("half a megabyte of headers is rejected with a message", async () => {
    const { port } = await startServer();
    const headers = `X-Filler: ${"x".repeat(1_000)}\r\n`.repeat(500);
    expect(await sendRequest(port, `GET / HTTP/1.1\r\n${headers}\r\n`)).toMatch(
      /^HTTP\/1\.0 431 [\s\S]*not received in time\n$/,
    );
  });

  test.each([
    ["Host: evil.test", 421],
    ["Host: 127.0.0.1\r\nhost: evil.test", 421],
    ["Host: 127.0.0.1:8662\r\nSec-Fetch-Site: cross-site", 403],
    ["sec-fetch-site:same-site", 403],
    ["Host: monitor:8662\r\nSec-Fetch-Site: same-origin", 200],
    ["Host: [::1]:8662\r\nSec-Fetch-Site: none", 200],
  ])("a browser that sends %j gets %i, even if the request arrives in chunks", async (headers, status) => {
    const { port } = await startServer({ names: new Set(["monitor"]) });
    const socket = await openConnection(port);
    const reply = once(socket, "data");
    for (const chunk of `GET / HTTP/1.1\r\nAccept: */*\r\n${headers}\r\n\r\n`.match(/[\s\S]{1,9}/g) ?? []) {
      await new Promise((written) => socket.write(chunk, written));
    }
    expect(String(await reply)).toMatch(new RegExp(`^HTTP/1.0 ${status} `));
    socket.destroy();
  });

  test("fetch() receives the status, headers and body", async () => {
    const { port } = await startServer();
    const response = await fetch(`http://127.0.0.1:${port}/c d/*`);
    expect(response.status).toBe(200);
    expect(response.headers.get("access-control-allow-origin")).toBeNull();
    expect(response.headers.get("content-type")).toBe("application/xml");
    expect(await response.text()).toBe(JSON.stringify({ path: ["c d", "\u0000*"], summary: false, exact: true }));
  });

  test.each(["HEAD", "POST", "PUT", "DELETE", "OPTIONS", "CONNECT"])(
    "rejects %s with an error stating that only GET is allowed",
    async (m) => {
      const { server, port } = await startServer();
      const reply = await sendRequest(port, `${m} / HTTP/1.1\r\nContent-Length: 9\r\n\r\nsome=body`);
      expect(reply).toMatch(/^HTTP\/1\.0 405 Method Not Allowed\r\n[\s\S]*\r\nAllow: GET\r\n/);
      expect(reply.endsWith("\r\n\r\n")).toBe(m === "HEAD");
      await waitUntil(() => server.counters.clients === 0);
      expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, rejected: 1 });
    },
  );

  test.each(["/c;rm", "/c<", "/c%zz", "c", "http://127.0.0.1/c", "/c?filter"])(
    "rejects %s as a bad request",
    async (target) => {
      const { server, port } = await startServer();
      const reply = await sendRequest(port, `GET ${target} HTTP/1.0\r\n\r\n`);
      expect(reply).toMatch(/^HTTP\/1\.0 400 Bad Request\r\n[\s\S]*\r\n\r\nexpected \/CLUSTER\/HOST\/METRIC/);
      await waitUntil(() => server.counters.clients === 0);
      expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, rejected: 1 });
    },
  );

  test("tells the client to retry when too much output is pending", async () => {
    const documents = new Documents(new VirtualClock(), 10);
    documents.open(undefined, () => ["x".repeat(10)], "loopback");
    const { server, port } = await startServer({ documents });
    expect(await sendRequest(port, "GET / HTTP/1.0\r\n\r\n")).toMatch(/^HTTP\/1\.0 503 Service Unavailable\r\n/);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, busy: 1 });
  });
});

describe("Grate requests", () => {
  test("a changes request returns the full state first, then only deltas", async () => {
    const { port, next, khab, current, clock } = await startServer();
    const fullState = readChanges(await sendRequest(port, "grate:2/changes\n"));
    expect(fullState).toMatchObject({ full: true, frame: 1, instance: current.instance, nowMs: clock.nowMs() });
    expect(fullState.clusters[0]).toMatchObject({ name: "khab", full: true, firing: 1 });
    next(() => khab.set("a", createMeta("temp"), 21));
    const changes = readChanges(await sendRequest(port, `grate:2/changes?since=${current.instance}-1\n`));
    expect(changes).toMatchObject({ full: false, frame: 2 });
    expect(changes.clusters[0]?.hosts).toEqual([]);
    expect([...(changes.clusters[0]?.numbers[0]?.values ?? [])]).toEqual([21]);
  });

  test("a changes response counts firing alerts per cluster", async () => {
    const ofLabels = [{ cluster: "khab" }, { cluster: "khab", rack: "r1" }, { cluster: "other" }, { source: "khab" }];
    const alerts = [...ofLabels.map((labels) => ({ ...alert, labels })), { ...alert, state: "pending" as const }];
    const { port } = await startServer({}, { alerts: { ...NO_ALERTS, alerts: () => alerts } });
    expect(readChanges(await sendRequest(port, "grate:2/changes\n")).clusters[0]?.firing).toBe(2);
  });

  test.each<[string, string]>([
    ["from another run", "since=other-1"],
    ["that does not exist yet", "since=i1-99"],
  ])("a changes request returns the full state immediately for a frame %s", async (_what, since) => {
    const { port } = await startServer();
    expect(readChanges(await sendRequest(port, `grate:2/changes?${since}&wait=30s\n`)).full).toBe(true);
  });

  test("a changes request can be limited to one cluster", async () => {
    const { port } = await startServer();
    expect(readChanges(await sendRequest(port, "grate:2/changes?cluster=khab\n")).clusters.length).toBe(1);
    expect(readChanges(await sendRequest(port, "grate:2/changes?cluster=nosuch\n")).clusters).toEqual([]);
  });

  test("a status response describes the collector", async () => {
    const { port, clock } = await startServer();
    await clock.advance(5_000);
    expect(statusResponse.read(await sendRequest(port, "grate:2/status\n"))).toMatchObject({
      version: "1.2.3",
      startedMs: START_MS,
      uptimeMs: 5_000,
      frame: 1,
      clusters: [{ name: "khab", hostsUp: 1, hostsDown: 0, metrics: 1 }],
    });
  });

  test("a status response shows silent hosts as down", async () => {
    const { port, clock } = await startServer();
    await clock.advance(80_000);
    expect(statusResponse.read(await sendRequest(port, "grate:2/status\n")).clusters[0]).toMatchObject({
      hostsUp: 0,
      hostsDown: 1,
    });
  });

  test("an alerts response includes events", async () => {
    const requests: unknown[] = [];
    const events = (...query: unknown[]) => {
      requests.push(query);
      return Promise.resolve([event]);
    };
    const { port } = await startServer({}, { alerts: { ...NO_ALERTS, alerts: () => [alert], events } });
    expect(alertsResponse.read(await sendRequest(port, "grate:2/alerts?events=3&before=9\n"))).toMatchObject({
      alerts: [alert],
      events: [event],
    });
    expect(alertsResponse.read(await sendRequest(port, "grate:2/alerts?events=0\n")).events).toEqual([]);
    expect(requests).toEqual([[3, 9]]);
  });

  test("a history request accepts times relative to the collector's clock", async () => {
    const requests: unknown[] = [];
    const samples = { kind: "number", timesMs: Float64Array.of(1_000), values: Float64Array.of(0.5) } as const;
    const history = async (query: unknown) => {
      requests.push(query);
      return samples;
    };
    const { port } = await startServer({}, { history: createFakeHistory({ read: history }) });
    const key = { cluster: "khab", host: "a", metric: "temp" };
    const line = formatRequest({ verb: "history", ...key, from: { agoMs: 3_600_000 }, to: NOW, stepMs: 15_000 });
    const read = readHistory(await sendRequest(port, `${line}\n`));
    expect(read.series).toEqual([{ host: "a", data: samples }]);
    expect(requests).toEqual([{ key, fromMs: START_MS - 3_600_000, toMs: START_MS, stepMs: 15_000 }]);
  });

  test("accepts long and non-Latin names", async () => {
    const { port, khab } = await startServer();
    const host = "\u{96c6}".repeat(512);
    const request = { verb: "history", cluster: host, host, metric: host, from: { agoMs: 1 }, to: NOW } as const;
    expect(khab.index.name).toBe("khab");
    expect(readHistory(await sendRequest(port, `${formatRequest(request)}\n`)).cluster).toBe(host);
  });

  const KEY = "cluster=khab&host=a&metric=temp";
  test.each<[string, string, QueryPortFixtureOptions, string]>([
    ["an unknown verb", "grate:2/nosuch", {}, "bad-request"],
    ["an unknown version", "grate:9/status", {}, "bad-request"],
    ["an invalid value", "grate:2/changes?wait=forever", {}, "bad-request"],
    [
      "a request that the history cannot serve",
      `grate:2/history?${KEY}&from=0`,
      { history: createFakeHistory({ read: () => Promise.reject(new HistoryError("ask for longer steps")) }) },
      "bad-request",
    ],
    [
      "a failing store",
      `grate:2/history?${KEY}&from=0`,
      { history: createFakeHistory({ read: () => Promise.reject(new Error("disk")) }) },
      "internal",
    ],
  ])("returns an error document for %s", async (_what, line, options, code) => {
    const { port, server } = await startServer({}, options);
    const text = await sendRequest(port, `${line}\n`);
    expect(getErrorCode(() => statusResponse.read(text))).toBe(code);
    await waitUntil(() => server.counters.clients === 0);
    expect(server.counters.connections).toEqual({
      ...ZERO_COUNTS,
      [code === "bad-request" ? "rejected" : "answered"]: 1,
    });
  });

  test("returns an error after 30 s if a store does not respond", async () => {
    let hasStarted = false;
    const history = () => {
      hasStarted = true;
      return new Promise<undefined>(() => {});
    };
    const { port, clock } = await startServer({}, { history: createFakeHistory({ read: history }) });
    const requests = sendRequest(port, `grate:2/history?${KEY}&from=0\n`);
    await waitUntil(() => hasStarted);
    await clock.advance(30_000);
    const text = await requests;
    expect(getErrorCode(() => readHistory(text))).toBe("unavailable");
  });

  test("still sends short responses when too much output is pending", async () => {
    const documents = new Documents(new VirtualClock(), 10);
    documents.open(undefined, () => ["x".repeat(10)], "loopback");
    const { port } = await startServer({ documents });
    const text = await sendRequest(port, "grate:2/status\n");
    expect(getErrorCode(() => statusResponse.read(text))).toBe("unavailable");
    expect(await sendRequest(port, "/\n")).toBe("");
  });
});

describe("a long poll", () => {
  /** Sends the line and keeps the connection open, as a long-polling client must. */
  async function startLongPoll(port: number, line: string) {
    const socket = await openConnection(port);
    const chunks: Buffer[] = [];
    socket.on("data", (chunk) => chunks.push(chunk));
    socket.write(`${line}\n`);
    const reply = once(socket, "end").then(() => {
      socket.end();
      return Buffer.concat(chunks).toString();
    });
    return { socket, reply };
  }

  test("returns the next frame as soon as it arrives", async () => {
    const { port, extension: handler, next, khab } = await startServer();
    const { reply } = await startLongPoll(port, "grate:2/changes?since=i1-1&wait=30s");
    await waitUntil(() => handler.waiting === 1);
    next(() => khab.set("a", createMeta("temp"), 99));
    const changes = readChanges(await reply);
    expect(changes).toMatchObject({ full: false, frame: 2 });
    expect([...(changes.clusters[0]?.numbers[0]?.values ?? [])]).toEqual([99]);
  });

  test("returns immediately if changes are already available", async () => {
    const { port, next, extension: handler } = await startServer();
    next();
    const { reply } = await startLongPoll(port, "grate:2/changes?since=i1-1&wait=30s");
    expect(readChanges(await reply).frame).toBe(2);
    expect(handler.waiting).toBe(0);
  });

  test("returns without changes when the wait times out", async () => {
    const { port, clock, extension: handler } = await startServer();
    const { reply } = await startLongPoll(port, "grate:2/changes?since=i1-1&wait=20s");
    await waitUntil(() => handler.waiting === 1);
    await clock.advance(20_000);
    const changes = readChanges(await reply);
    expect(changes).toMatchObject({ full: false, frame: 1, nowMs: START_MS + 20_000 });
    expect(changes.clusters[0]?.numbers).toEqual([]);
  });

  test("ignores frames from other clusters when limited to one cluster", async () => {
    const { port, current, extension: handler, next } = await startServer();
    const other = new FakeCluster("other");
    current.clusters.push(other);
    const { reply } = await startLongPoll(port, "grate:2/changes?since=i1-1&wait=30s&cluster=khab");
    await waitUntil(() => handler.waiting === 1);
    current.emitFrame(other.frame(2, START_MS));
    await turn();
    expect(handler.waiting).toBe(1);
    next();
    expect(readChanges(await reply).frame).toBe(3);
  });

  test("returns the current state early if the client half-closes the connection", async () => {
    const { port, extension: handler } = await startServer();
    const text = await sendRequest(port, "grate:2/changes?since=i1-1&wait=30s\n");
    expect(readChanges(text).frame).toBe(1);
    expect(handler.waiting).toBe(0);
  });

  test("releases its resources if the connection is reset", async () => {
    const { port, extension: handler, clock, server } = await startServer();
    const { socket, reply } = await startLongPoll(port, "grate:2/changes?since=i1-1&wait=30s");
    reply.catch(() => {});
    await waitUntil(() => handler.waiting === 1);
    socket.resetAndDestroy();
    await waitUntil(() => server.counters.clients === 0 && handler.waiting === 0);
    await waitUntil(() => clock.pendingTimers === 0);
    expect(server.counters.connections).toEqual({ ...ZERO_COUNTS, left: 1 });
  });

  test("ends when the port is closed", async () => {
    const { port, extension: handler, clock, server } = await startServer();
    const { reply } = await startLongPoll(port, "grate:2/changes?since=i1-1&wait=30s");
    reply.catch(() => {});
    await waitUntil(() => handler.waiting === 1);
    await server.stop();
    await waitUntil(() => handler.waiting === 0);
    expect(clock.pendingTimers).toBe(0);
  });

  test("responds to all clients when the maximum number are waiting", async () => {
    const { port, extension: handler, next } = await startServer();
    const clients = await Promise.all(
      Array.from({ length: WAITERS_MAX }, () => startLongPoll(port, "grate:2/changes?since=i1-1&wait=30s")),
    );
    await waitUntil(() => handler.waiting === WAITERS_MAX);
    next();
    const frames = await Promise.all(clients.map(async ({ reply }) => readChanges(await reply).frame));
    expect(frames).toEqual(Array.from({ length: WAITERS_MAX }, () => 2));
  });
});
