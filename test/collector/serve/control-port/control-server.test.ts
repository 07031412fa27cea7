import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, onTestFinished, test } from "vitest";
import { AuditLog, type AuditRecord } from "../../../../collector/people/audit-log.js";
import { createActions } from "../../../../collector/serve/control-port/actions.js";
import {
  type ControlOptions,
  ControlServer,
  USER_BODY_BYTES_MAX,
  USER_CHANGES_PER_MINUTE,
} from "../../../../collector/serve/control-port/control-server.js";
import { writeMetrics } from "../../../../collector/serve/control-port/prometheus.js";
import { checkReadiness } from "../../../../collector/serve/control-port/readiness.js";
import { collectSelfMetrics } from "../../../../collector/serve/control-port/self-metrics.js";
import type { OperationsPort } from "../../../../collector/serve/ports.js";
import { silentLogger } from "../../../../core/base/log.js";
import { Rejection, type RejectionKind } from "../../../../core/base/rejection.js";
import type { SourceHealth } from "../../../../core/model/hosts/source.js";
import { getRolePermissions } from "../../../../core/model/people/people.js";
import { createPortCounters } from "../../../../core/net/counters.js";
import { listenOnPrivateSockets } from "../../../../core/net/private-socket.js";
import { NO_ALERTS } from "../../../support/alerts.js";
import { fetchControl } from "../../../support/control-socket.js";
import { createFakeCallers } from "../../../support/fake-people.js";
import { openConnection, sendRequest } from "../../../support/loopback.js";
import { makeStatus } from "../../../support/make-status.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const TOKEN = "t".repeat(43);
const READY = { ready: true, reasons: [], notes: [], sources: [] };
const NOT_READY = { ready: false, reasons: ["the log cannot be written: ENOSPC"], notes: [], sources: [] };

let stop: (() => Promise<void>) | undefined;
afterEach(() => stop?.());

async function startServer(options: Partial<ControlOptions> = {}): Promise<ControlServer> {
  const server = new ControlServer({
    address: { host: "127.0.0.1", port: 0 },
    callers: createFakeCallers(TOKEN),
    readiness: () => READY,
    metrics: () => "grate_x 1\n",
    status: () => ({ frame: 7 }),
    audit: { write: () => {} },
    clock: new VirtualClock(),
    logger: silentLogger,
    ...options,
  });
  await server.start();
  const address = { host: "127.0.0.1", port: server.port };
  const sockets = await listenOnPrivateSockets(address, undefined, (socket) => server.serve(socket));
  stop = () => {
    for (const socket of sockets) socket.close();
    return server.stop();
  };
  return server;
}

function get(server: ControlServer, path: string, token?: string, method = "GET"): Promise<Response> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return fetchControl(`http://127.0.0.1:${server.port}${path}`, { method, headers });
}

test.each<[method: string, path: string, status: number]>([
  ["GET", "/livez", 200],
  ["GET", "/readyz", 200],
  ["GET", "/metrics?a=b", 200],
  ["GET", "/status", 403],
  ["GET", "/metrics/../status", 403],
  ["POST", "/forget", 403],
  ["POST", "/metrics", 404],
])("over plain TCP, %s %s with the control token returns %i", async (method, path, status) => {
  const { port } = await startServer({ actions: createActions({ forget: () => ({ forgotten: [], up: [] }) }) });
  const headers = `host: a\r\nauthorization: Bearer ${TOKEN}\r\nx-grate-user: eva\r\nconnection: close`;
  expect(await sendRequest(port, `${method} ${path} HTTP/1.1\r\n${headers}\r\n\r\n`)).toContain(`HTTP/1.1 ${status} `);
});

describe("without a token", () => {
  test.each<[string, number, string]>([
    ["/livez", 200, "ok\n"],
    ["/livez?verbose", 200, "ok\n"],
    ["/readyz", 200, "ready\n"],
    ["/metrics", 401, "the control token is missing or invalid\n"],
    ["/status", 401, "the control token is missing or invalid\n"],
    ["/", 401, "the control token is missing or invalid\n"],
    ["/nosuch", 401, "the control token is missing or invalid\n"],
    ["/livez/", 401, "the control token is missing or invalid\n"],
    ["//livez", 401, "the control token is missing or invalid\n"],
  ])("%s returns %i", async (path, status, body) => {
    const response = await get(await startServer(), path);
    expect(response.status).toBe(status);
    expect(await response.text()).toBe(body);
    expect(response.headers.get("cache-control")).toBe("no-store");
  });

  test("does not reveal why the collector is not ready", async () => {
    const response = await get(await startServer({ readiness: () => NOT_READY }), "/readyz");
    expect(response.status).toBe(503);
    expect(await response.text()).toBe("not ready\n");
  });
});

describe("a wrong token is rejected everywhere except at /livez", () => {
  test.each(["wrong", "", TOKEN.slice(1), `${TOKEN}t`, "\u00fc"])("%j", async (token) => {
    const server = await startServer();
    for (const path of ["/readyz", "/metrics", "/status"]) {
      const response = await get(server, path, token);
      expect(response.status).toBe(401);
      expect(response.headers.get("www-authenticate")).toBe("Bearer");
    }
    expect((await get(server, "/livez", token)).status).toBe(200);
  });

  test("a different authorization scheme is rejected too", async () => {
    const server = await startServer();
    const authorization = `Basic ${Buffer.from(`grate:${TOKEN}`).toString("base64")}`;
    const response = await fetchControl(`http://127.0.0.1:${server.port}/status`, { headers: { authorization } });
    expect(response.status).toBe(401);
  });
});

describe("with the token", () => {
  test.each<[string, number, string, string]>([
    ["/readyz", 200, "application/json", '{"ready":true,"reasons":[],"notes":[],"sources":[]}\n'],
    ["/metrics", 200, "text/plain; version=0.0.4; charset=utf-8", "grate_x 1\n"],
    ["/status", 200, "application/json", '{"frame":7}\n'],
    ["/nosuch", 404, "text/plain; charset=utf-8", "not found, expected one of /livez, /readyz, /metrics, /status\n"],
  ])("%s returns %i", async (path, status, type, body) => {
    const response = await get(await startServer(), path, TOKEN);
    expect(response.status).toBe(status);
    expect(response.headers.get("content-type")).toBe(type);
    expect(await response.text()).toBe(body);
  });

  test("reports why the collector is not ready", async () => {
    const response = await get(await startServer({ readiness: () => NOT_READY }), "/readyz", TOKEN);
    expect(response.status).toBe(503);
    expect(await response.json()).toEqual(NOT_READY);
  });
});

describe("POST", () => {
  const forget = (isNamed: (cluster: string, host: string) => boolean) => ({
    forgotten: ["c n1", "c n2", "d n1"]
      .map((name) => name.split(" ") as [string, string])
      .filter(([cluster, host]) => isNamed(cluster, host))
      .map(([cluster, host]) => ({ cluster, host })),
    up: [],
  });
  const kinds: Readonly<Record<string, RejectionKind>> = { a: "conflict", b: "unconfirmed", c: "unavailable" };
  const operations: OperationsPort = {
    preview: () => ({ hosts: [] }),
    silence: (body, by) => ({ body, by }),
    cancelSilence: (body) => {
      throw new Rejection(kinds[String(body)] ?? "invalid", `not ${body}`);
    },
    acknowledge: () => {
      throw new Error("BUG");
    },
    withdrawAcknowledgement: (body) => body,
    resume: (body, by) => ({ body, by }),
    notes: { add: (_body, _by, requestId) => requestId, end: (body) => body },
  };
  const actions = createActions({ forget, operations: () => operations });
  const post = (server: ControlServer, path: string, body: string, headers: Record<string, string> = {}) =>
    fetchControl(`http://127.0.0.1:${server.port}${path}`, {
      method: "POST",
      headers: { authorization: `Bearer ${TOKEN}`, "content-type": TYPE, "x-grate-user": "eva", ...headers },
      body,
    });
  const TYPE = "application/json";

  test.each<[status: number, expectedText: string, body: string, path?: string, type?: string, token?: string]>([
    [200, '{"forgotten":[{"cluster":"c","host":"n1"},{"cluster":"d","host":"n1"}],"up":[]}', '{"hosts":["n1","n3"]}'],
    [
      200,
      '{"forgotten":[{"cluster":"c","host":"n1"},{"cluster":"c","host":"n2"}]',
      '{"hosts":["n[1-2]"],"cluster":"c"}',
    ],
    [200, '{"forgotten":[]', '{"hosts":["n3"]}', "/forget", `${TYPE}; charset=utf-8`],
    [400, "the request body is not valid JSON", '{"hosts":'],
    [400, "the request body is not valid JSON", ""],
    [400, "hosts: expected at least 1 entry", '{"hosts":[]}'],
    [400, "hosts: expected a list", '{"cluster":"c"}'],
    [400, 'Unrecognized key: "host"', '{"hosts":["n1"],"host":"n1"}'],
    [401, "the control token is missing or invalid", "{}", "/forget", TYPE, "wrong"],
    [401, "the control token is missing or invalid", "{}", "/nosuch", TYPE, "wrong"],
    [404, "unknown action", "{}", "/status"],
    [404, "unknown action", "{}", "/toString"],
    [413, "the request body is too large", JSON.stringify({ hosts: ["n".repeat(5_000_000)] })],
    [415, "expected content-type: application/json", '{"hosts":["n1"]}', "/forget", "text/plain"],
    [415, "expected content-type: application/json", "hosts=n1", "/forget", "application/x-www-form-urlencoded"],
  ])(
    "returns %i %j for %.40j sent to %s as %s",
    async (status, expectedText, body, path = "/forget", type = TYPE, token = TOKEN) => {
      const server = await startServer({ actions });
      const response = await post(server, path, body, { authorization: `Bearer ${token}`, "content-type": type });
      expect(response.status).toBe(status);
      expect(await response.text()).toContain(expectedText);
    },
  );

  test.each<[status: number, header: string, by?: string]>([
    [200, "eva", "eva"],
    [200, "%C3%89va%20Nov%C3%A1k", "\u00c9va Nov\u00e1k"],
    [400, ""],
    [400, "%"],
    [400, "eva%0Aroot"],
    [400, "eva%E2%80%AE"],
    [400, "e".repeat(101)],
  ])("returns %i for a change made by user %j", async (status, header, by) => {
    const server = await startServer({ actions });
    const response = await post(server, "/silence", "7", { "x-grate-user": header });
    expect(response.status).toBe(status);
    if (by !== undefined) expect(await response.json()).toEqual({ body: 7, by });
    else expect(await response.text()).toContain("the x-grate-user header with the requester's name is required");
  });

  test.each([
    ["request-1", 200, '"request-1"\n'],
    ["short", 400, "expected 8 to 64 letters and digits in x-grate-request\n"],
  ])("forwards the request ID to the action: %s returns %i", async (id, status, expectedText) => {
    const response = await post(await startServer({ actions }), "/note", "{}", { "x-grate-request": id });
    expect([response.status, await response.text()]).toEqual([status, expectedText]);
  });

  test.each([
    [409, "a"],
    [422, "b"],
    [503, "c"],
    [400, "d"],
  ])("returns %i with the reason if an action cannot be performed", async (status, body) => {
    const response = await post(await startServer({ actions }), "/silence/end", JSON.stringify(body));
    expect([response.status, await response.text()]).toEqual([status, `not ${body}\n`]);
  });

  test("writes the request to the audit log before the change, and the result after it", async () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-audit-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, "audit.log");
    const readLines = () => readFileSync(path, "utf8").trim().split("\n");
    const before: string[][] = [];
    const silence = () => {
      before.push(readLines());
      return "done";
    };
    const audit = new AuditLog(path, new VirtualClock(0));
    const server = await startServer({
      actions: createActions({ operations: () => ({ ...operations, silence }) }),
      audit,
    });
    await post(server, "/silence/preview", "{}");
    await post(server, "/silence", '{"why":"x\\ny"}');
    await post(server, "/acknowledge", "{}");
    const common = '{"time":"1970-01-01T00:00:00.000Z","role":"admin","by":"eva","via":"shell","from":"",';
    const requestLine = `${common}"action":"/silence","asked":{"why":"x\\ny"}}`;
    expect(before).toEqual([[requestLine]]);
    expect(readLines()).toEqual([
      requestLine,
      `${common}"action":"/silence","done":"done"}`,
      `${common}"action":"/acknowledge","asked":{}}`,
      `${common}"action":"/acknowledge","rejected":"BUG"}`,
    ]);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  test("non-operators cannot fill the disk through the audit log", async () => {
    const user = {
      name: "max",
      role: "user",
      via: "session",
      permissions: getRolePermissions("user"),
      jobs: "own",
    } as const;
    const server = await startServer({
      callers: { authenticate: async () => user },
      actions: { "/token": { permission: "tokens", run: () => "done" } },
    });
    expect((await post(server, "/token", JSON.stringify("x".repeat(USER_BODY_BYTES_MAX)))).status).toBe(413);
    const statuses = [];
    for (let i = 0; i <= USER_CHANGES_PER_MINUTE; i++) statuses.push((await post(server, "/token", "{}")).status);
    expect(statuses).toEqual([...Array(USER_CHANGES_PER_MINUTE).fill(200), 429]);
  });

  test("records reads, actions and previews that are refused for lack of permission", async () => {
    const records: AuditRecord[] = [];
    const refuse = () => {
      throw new Rejection("forbidden", "only for admins");
    };
    const user = { name: "max", role: "user", via: "session", permissions: ["tokens"], jobs: "own" } as const;
    const server = await startServer({
      callers: { authenticate: async () => user },
      actions: { ...actions, "/preview": { permission: "tokens", isPreview: true, run: refuse } },
      reads: { "/runs": { permission: "run", read: () => [] } },
      audit: { write: (record) => void records.push(record) },
    });
    const responses = [
      await post(server, "/silence", ""),
      await post(server, "/preview", "{}"),
      await get(server, "/runs"),
    ];
    expect(responses.map(({ status }) => status)).toEqual([403, 403, 403]);
    expect(records.map(({ by, action, rejected }) => `${by} ${action}: ${rejected}`)).toEqual([
      "max /silence: this action requires the role operator; max has the role user",
      "max /preview: only for admins",
      "max /runs: this action requires the role operator; max has the role user",
    ]);
  });

  test("an audit log line truncated by a full disk does not corrupt the next one", async () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-audit-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, "audit.log");
    writeFileSync(path, '{"time":"19');
    const record = { role: "admin", by: "eva", via: "shell", from: "", action: "/note" } as const;
    for (let i = 0; i < 2; i++) new AuditLog(path, new VirtualClock(0)).write(record);
    const line = JSON.stringify({ time: "1970-01-01T00:00:00.000Z", ...record });
    expect(readFileSync(path, "utf8")).toBe(`{"time":"19\n${line}\n${line}\n`);
  });

  test("rejects changes while the audit log is not writable", async () => {
    const audit = new AuditLog("/proc/none/audit.log", new VirtualClock());
    const changes: unknown[] = [];
    const silence = (body: unknown) => changes.push(body);
    const server = await startServer({
      actions: createActions({ operations: () => ({ ...operations, silence }) }),
      audit,
    });
    const response = await post(server, "/silence", "{}");
    expect(response.status).toBe(503);
    expect(await response.text()).toContain("nothing was changed: the audit log cannot be written: ENOENT");
    expect([changes, (await post(server, "/silence/preview", "{}")).status]).toEqual([[], 200]);
  });
});

test.each(["PUT", "DELETE", "OPTIONS"])("%s is not supported", async (method) => {
  const response = await get(await startServer(), "/livez", TOKEN, method);
  expect(response.status).toBe(405);
  expect(response.headers.get("allow")).toBe("GET, HEAD, POST");
});

test("HEAD returns only the headers", async () => {
  const response = await get(await startServer(), "/status", TOKEN, "HEAD");
  expect(response.status).toBe(200);
  expect(await response.text()).toBe("");
});

test("returns an error response on an internal error and keeps serving requests", async () => {
  let broken = true;
  const status = () => {
    if (broken) throw new Error("BUG");
    return {};
  };
  const server = await startServer({ status });
  expect((await get(server, "/status", TOKEN)).status).toBe(500);
  broken = false;
  expect((await get(server, "/status", TOKEN)).status).toBe(200);
});

test.each<[string, string | Buffer]>([
  ["junk", Buffer.from([0, 1, 2, 3, 255, 10, 10])],
  ["an endless header", `GET /livez HTTP/1.1\r\nX: ${"x".repeat(100_000)}`],
  ["a line in gmetad's grammar", "/\n"],
])("rejects %s without affecting other requests", async (_what, request) => {
  const server = await startServer();
  expect(await sendRequest(server.port, request)).toMatch(/^(HTTP\/1\.1 4\d\d |$)/);
  expect((await get(server, "/livez")).status).toBe(200);
});

test("stop() disconnects clients immediately and is idempotent", async () => {
  const server = await startServer();
  const idle = await openConnection(server.port);
  const closed = once(idle, "close");
  idle.resume().on("end", () => idle.end());
  await server.stop();
  await closed;
  await server.stop();
  await expect(openConnection(server.port)).rejects.toThrow("ECONNREFUSED");
});

test("fails with a one-line error when the port is in use", async () => {
  const portHolder = createServer().listen(0, "127.0.0.1");
  await once(portHolder, "listening");
  const { port } = portHolder.address() as AddressInfo;
  await expect(startServer({ address: { host: "127.0.0.1", port } })).rejects.toThrow(
    `cannot listen on 127.0.0.1:${port} (serve.control): the port is in use`,
  );
  portHolder.close();
});

const source: SourceHealth = {
  name: "khab",
  type: "ganglia-xml",
  state: "ok",
  message: "",
  lastFrameMs: 10_000,
  frames: 12,
  failures: 3,
  malformed: 1,
  skewMs: -1_500,
  address: "10.0.0.1:8649",
};

describe("readiness", () => {
  const getReadiness = (sources: SourceHealth[], problems: string[] = []) => {
    const health = () => ({ ready: problems.length === 0, messages: ["a word", ...problems], counters: {} });
    return checkReadiness({ version: "", sources: () => sources, health, families: () => [] }, 25_000);
  };

  test.each<[string, SourceHealth[], string[], string[]]>([
    ["everything works", [source], [], []],
    ["nothing is configured", [], [], []],
    ["one of two sources fails", [source, { ...source, name: "b", state: "failing" }], [], []],
    ["all fail", [{ ...source, state: "failing" }], [], ["no source is working: khab is failing"]],
    ["nothing has arrived yet", [{ ...source, state: "starting" }], [], ["no source is working: khab is starting"]],
    ["the log is full", [source], ["ENOSPC"], ["a word", "ENOSPC"]],
  ])("is reported correctly when %s", (_what, sources, problems, reasons) => {
    const notes = problems.length === 0 ? ["a word"] : [];
    expect(getReadiness(sources, problems)).toMatchObject({ ready: reasons.length === 0, reasons, notes });
  });

  test("reports the age of each source", () => {
    const { sources } = getReadiness([source, { ...source, name: "new", lastFrameMs: 0 }]);
    expect(sources.map(({ name, ageSeconds }) => [name, ageSeconds])).toEqual([
      ["khab", 15],
      ["new", null],
    ]);
  });
});

test("the collector's own metrics conform to the exposition format", () => {
  const clusters = Array.from({ length: 150 }, (_, i) => ({
    name: i === 0 ? 'a"\\\n' : `c${i}`,
    hostsUp: 3,
    hostsDown: 1,
    hostsUnknown: 2,
    metrics: 39,
    frame: 1,
    frameTimeMs: 1,
  }));
  const text = writeMetrics(
    "grate_",
    collectSelfMetrics({
      status: makeStatus({ version: "1.2.3", startedMs: 1_500, frame: 9, sources: [source], clusters }),
      counters: { frames: 12, windowBytes: 5, nobodyKnows: 1 },
      alerts: NO_ALERTS,
      ports: { dump: createPortCounters(), query: createPortCounters() },
      waiting: 2,
      documentBytes: 10,
      usage: { residentBytes: 1_000, cpuS: 0.25 },
    }),
  );
  expect(text).toContain('grate_build_info{version="1.2.3"} 1\n');
  expect(text).toContain("grate_start_time_seconds 1.5\n");
  expect(text).toContain('grate_source_frames_total{source="khab",type="ganglia-xml"} 12\n');
  expect(text).toContain('grate_source_clock_skew_seconds{source="khab",type="ganglia-xml"} -1.5\n');
  expect(text).toContain('grate_hosts{cluster="a\\"\\\\\\n",state="up"} 3\n');
  expect(text).toContain('grate_hosts{cluster="c1",state="unknown"} 2\n');
  expect(text).toContain('grate_serve_connections_total{port="query",outcome="slow"} 0\n');
  expect(text).toContain("grate_clusters 150\n");
  expect(text).toContain("grate_frames_total 12\n");
  expect(text).toContain("grate_window_bytes 5\n");
  expect(text).not.toContain("nobody");
  // Label cardinality is bounded: 100 clusters with three states each.
  expect(text.match(/^grate_hosts\{/gm)?.length).toBe(300);
  const names = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)];
  expect(new Set(names.map(([, name]) => name)).size).toBe(names.length);
  for (const [, name, type] of names) expect(name?.endsWith("_total"), name).toBe(type === "counter");
  const sample = /^grate_[a-z_]+(\{[a-z]+="([^"\\\n]|\\["\\n])*"(,[a-z]+="([^"\\\n]|\\["\\n])*")*\})? \S+$/;
  for (const line of text.trimEnd().split("\n"))
    expect(line).toMatch(line.startsWith("#") ? /^# (HELP|TYPE) / : sample);
});
