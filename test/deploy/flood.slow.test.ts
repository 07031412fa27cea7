/**
 * Floods every entry point of a real collector and viewer from many senders, while an operator acts and an alert fires.
 * The entry points come from the code that registers them, so a new one is flooded automatically.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { CONNECTIONS_MAX as CONTROL_CONNECTIONS_MAX } from "../../collector/serve/control-port/control-server.js";
import type { ServedPorts } from "../../collector/serve/servers.js";
import { systemClock } from "../../core/base/clock.js";
import { SESSION_KEY_HEADER } from "../../viewer/api/responses.js";
import { ControlClient } from "../../viewer/client/control-client.js";
import { CONNECTIONS_MAX } from "../../viewer/http/app.js";
import { LISTENERS_MAX } from "../../viewer/http/hub.js";
import { startGrate } from "../cli/entry-point.js";
import {
  type HttpEntryPoint,
  listControlEntryPoints,
  listVerbs,
  listViewerEntryPoints,
  PORT_REQUESTS,
  STREAM_ROUTE,
} from "../support/entry-points.js";
import { Flood, formatHttpRequest, type Headers } from "../support/flood.js";
import { startHttpServer } from "../support/http-server.js";
import { eventually } from "../support/rig/eventually.js";

const NAMES = { cluster: "lab", host: "node1", job: "7", incident: "none", command: "check", receiver: "default" };
const ANY_PORT = "127.0.0.1:0";

/** Starts a gmond with 20 hosts. Returns its port, and a function that makes node2 report a high load. */
async function startGmond() {
  let load = 0;
  const server = createServer((socket) => {
    const nowS = Math.floor(systemClock.nowMs() / 1_000);
    const hosts = Array.from({ length: 20 }, (_, i) => {
      const metric = `<METRIC NAME="load_one" VAL="${i === 2 ? load : 0}" TYPE="float" TN="0" TMAX="600" DMAX="0"/>`;
      return `<HOST NAME="node${i}" REPORTED="${nowS}" TN="0" TMAX="600" DMAX="0">${metric}</HOST>`;
    });
    const cluster = `<CLUSTER NAME="lab" LOCALTIME="${nowS}">${hosts.join("")}</CLUSTER>`;
    socket.on("error", () => {}).end(`<GANGLIA_XML VERSION="3.7.2" SOURCE="gmond">${cluster}</GANGLIA_XML>`);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const overload = () => {
    load = 99;
  };
  return { port: (server.address() as AddressInfo).port, overload };
}

/** Starts a collector and a viewer, which are killed when the test ends. */
async function startServices(gmondPort: number, webhookUrl: string) {
  const directory = mkdtempSync(join(tmpdir(), "grate-flood-"));
  onTestFinished(() => rmSync(directory, { recursive: true, maxRetries: 5 }));
  const settings = {
    sources: [
      { name: "lab", type: "ganglia-xml", address: `127.0.0.1:${gmondPort}`, every: "1s", expected: "node[0-19]" },
    ],
    serve: { dump: ANY_PORT, query: ANY_PORT, control: ANY_PORT },
    triggers: [{ name: "flood-test", when: "load_one > 50", severity: "critical" }],
    receivers: { default: { type: "webhook", url: webhookUrl } },
    commands: { check: { run: ["/bin/true"], "by-hand": "operators" } },
    notifications: { "group-wait": "1s" },
  };
  const start = async (service: string, config: object, ready: RegExp) => {
    const file = join(directory, `${service}.yaml`);
    writeFileSync(file, JSON.stringify(config));
    const running = startGrate([service, "-c", file, "--state", directory]);
    onTestFinished(async () => void (await running.kill("SIGKILL")));
    await running.until(() => ready.test(running.stderr()));
    return { running, line: JSON.parse(ready.exec(running.stderr())?.[0] ?? "") };
  };
  const collector = await start("collector", settings, /^.*"msg":"serving".*\n/m);
  const ports: ServedPorts = collector.line;
  const addresses = { listen: ANY_PORT, collector: `127.0.0.1:${ports.query}`, control: `127.0.0.1:${ports.control}` };
  const viewer = await start("viewer", { ...settings, viewer: addresses }, /^.*"msg":"viewer listening".*\n/m);
  const tokenFile = join(directory, "control.token");
  const readToken = async () => readFileSync(tokenFile, "utf8").trim();
  const control = new ControlClient({ host: "127.0.0.1", port: ports.control, tokenFile }, readToken, systemClock);
  /** Sends a request to the control port, as an administrator's command does. */
  const sendAsRoot = (path: string, body?: string) =>
    control.withHeaders({ "x-grate-user": "root" }).forward({ path, body });
  const readLogs = () => collector.running.stderr() + viewer.running.stderr();
  return { ports, viewerPort: Number(viewer.line.address.split(":").at(-1)), sendAsRoot, readLogs };
}

type Services = Awaited<ReturnType<typeof startServices>>;

/** Sends a request to the viewer on a new connection. */
async function open(port: number, path: string, headers: Headers, body?: object): Promise<IncomingMessage> {
  const change = body && { "content-type": "application/json", "x-grate-request": randomUUID() };
  const options = { host: "127.0.0.1", port, path, method: body ? "POST" : "GET", agent: false };
  const sent = request({ ...options, headers: { ...headers, ...change } }).end(JSON.stringify(body));
  return (await once(sent, "response"))[0];
}

/** Signs a person in, and returns the headers that their browser would send. */
async function signIn({ sendAsRoot, viewerPort }: Services, name: string, role: string): Promise<Headers> {
  const link = await sendAsRoot("/sign-in/create", JSON.stringify({ name, role }));
  const response = await open(viewerPort, "/api/v1/sign-in/link", {}, { code: JSON.parse(link?.text ?? "").secret });
  expect(response.statusCode, await readText(response)).toBe(200);
  const [cookie = ""] = String(response.headers["set-cookie"]).split(";");
  return { cookie, [SESSION_KEY_HEADER]: String(response.headers[SESSION_KEY_HEADER]) };
}

/** Floods each route as an anonymous visitor, with made-up tokens, and as users, each time from another address. */
function floodViewer(flood: Flood, port: number, routes: readonly HttpEntryPoint[], users: readonly Headers[]): void {
  for (const [index, route] of routes.entries()) {
    let count = index;
    const createHeaders = () => {
      const madeUp = { authorization: `Bearer grate_${randomBytes(32).toString("base64url")}` };
      // A user who signed out would stop being one.
      const senders = [{}, madeUp, ...(route.url.endsWith("/sign-out") ? [] : users)];
      const address = count++ % 7 === 0 ? "127.0.0.1" : `10.${[...randomBytes(3)].join(".")}`;
      return { ...senders[count % senders.length], "x-forwarded-for": address, "x-grate-request": randomUUID() };
    };
    flood.repeat(`viewer ${route.method} ${route.url}`, port, () => formatHttpRequest(route, createHeaders()));
  }
}

function floodCollector(flood: Flood, ports: ServedPorts, control: readonly HttpEntryPoint[]): void {
  for (const [name, texts] of Object.entries(PORT_REQUESTS)) {
    for (const text of texts) flood.repeat(`${name} ${text}`, ports[name as keyof ServedPorts], () => text);
  }
  for (const line of Object.values(listVerbs(NAMES))) flood.repeat(line, ports.query, () => `${line}\n`);
  for (const entryPoint of control) {
    const text = formatHttpRequest(entryPoint, { authorization: "Bearer guess" });
    flood.repeat(`control ${entryPoint.method} ${entryPoint.url}`, ports.control, () => text);
  }
}

/** Opens more connections than a port has room for, and waits until the server has closed one of them. */
async function fill(flood: Flood, port: number, countMax: number, createText: (i: number) => string): Promise<void> {
  const sockets: Awaited<ReturnType<Flood["hold"]>>[] = [];
  // Connecting in batches keeps the kernel's queue from overflowing.
  while (sockets.length <= countMax) {
    const batch = Array.from({ length: 64 }, (_, i) => flood.hold(port, createText(sockets.length + i)));
    sockets.push(...(await Promise.all(batch)).map((socket) => socket.resume()));
  }
  await eventually(`port ${port} is full`, () => expect(sockets.some(({ destroyed }) => destroyed)).toBe(true));
}

test("an operator acts and an alert is delivered while every entry point is flooded", {
  timeout: 600_000,
}, async () => {
  const [gmond, webhook] = [await startGmond(), await startHttpServer()];
  const services = await startServices(gmond.port, webhook.url);
  const { ports, viewerPort, sendAsRoot } = services;
  await eventually("the viewer knows the hosts", async () => {
    expect(await readText(await open(viewerPort, "/api/v1/overview", {}))).toContain("node1");
  });
  const control = await listControlEntryPoints(
    NAMES,
    async (method, path) => (await sendAsRoot(path, method === "POST" ? "{}" : undefined))?.text ?? "",
  );
  const routes = await listViewerEntryPoints(NAMES, control);
  // A flood of invalid requests would prove little.
  for (const { url, body } of control)
    expect(await sendAsRoot(url, body?.text), url).not.toMatchObject({ status: 400 });
  const users = [await signIn(services, "student1", "user"), await signIn(services, "student2", "user")];
  const page = await open(viewerPort, STREAM_ROUTE, await signIn(services, "max", "operator"));
  let events = "";
  page.on("data", (bytes) => (events += bytes)).on("error", () => {});

  const flood = new Flood();
  onTestFinished(() => flood.stop());
  const getHeaders = (i: number) => ({
    ...[{}, ...users][i % 3],
    "x-forwarded-for": `10.0.${i >> 8}.${i & 255}`,
    "x-grate-request": randomUUID(),
  });
  const stream = { route: STREAM_ROUTE, method: "GET", url: STREAM_ROUTE } as const;
  await fill(flood, viewerPort, LISTENERS_MAX, (i) => formatHttpRequest(stream, getHeaders(i)));
  // These uploads lack their last byte, so each one keeps its connection busy.
  const uploads = routes.filter(({ body }) => (body?.text ?? "") !== "");
  const createUpload = (i: number) =>
    formatHttpRequest(uploads[i % uploads.length] as HttpEntryPoint, getHeaders(i)).slice(0, -1);
  await fill(flood, viewerPort, CONNECTIONS_MAX, createUpload);
  for (const name of Object.keys(PORT_REQUESTS) as (keyof ServedPorts)[])
    await fill(flood, ports[name], CONTROL_CONNECTIONS_MAX, () => "");
  floodViewer(flood, viewerPort, routes, users);
  floodCollector(flood, ports, control);
  await eventually("every entry point has been flooded", () => {
    expect([...flood.rounds].filter(([, rounds]) => rounds === 0)).toEqual([]);
  });
  // The flood has evicted some uploads, so these fill the port again.
  await Promise.all(Array.from({ length: 256 }, (_, i) => flood.hold(viewerPort, createUpload(i))));

  gmond.overload();
  // The operator is new to the viewer, has the attackers' address, and tries everything only once.
  const eva = await signIn(services, "eva", "operator");
  const silence = { hosts: ["node3"], forMs: 3_600_000, why: "broken fan" };
  for (const [path, body] of [
    ["/api/v1/do/silence/preview", silence],
    ["/api/v1/do/silence", silence],
    ["/api/v1/do/run", { command: "check", hosts: ["node3"] }],
    ["/api/v1/runs", undefined],
    ["/api/v1/alerts", undefined],
  ] as const) {
    const response = await open(viewerPort, path, eva, body);
    expect(response.statusCode, `${path}: ${await readText(response)}`).toBe(200);
  }
  expect(await sendAsRoot("/note", JSON.stringify({ text: "under attack" }))).toMatchObject({ status: 200 });
  await eventually("the receiver is notified", () => expect(JSON.stringify(webhook.received)).toContain("flood-test"));
  await eventually("the operator's open page shows the alert", () => expect(events).toContain("flood-test"));
  const readAudit = async (by: string) => (await sendAsRoot(`/people/audit?by=${by}`))?.text;
  expect(await readAudit("eva")).toContain("broken fan");
  expect(await readAudit("student1")).toContain("requires the role operator");
  expect([...flood.failures]).toEqual([]);
  expect(services.readLogs()).not.toMatch(/BUG|a (control )?request failed|Warning/);
});
