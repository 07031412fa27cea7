/**
 * Plants marked secrets in a running Grate, and searches every route, verb and port for them in every role. The entry
 * points come from the code that registers them, so a new one is searched automatically.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { systemClock } from "../../core/base/clock.js";
import { ROLES, type Role } from "../../core/model/people/people.js";
import { fetchControl } from "../support/control-socket.js";
import {
  type HttpEntryPoint,
  listControlEntryPoints,
  listVerbs,
  listViewerEntryPoints,
  PORT_REQUESTS,
  STREAM_ROUTE,
} from "../support/entry-points.js";
import { metadataPacket, stringPacket } from "../support/ganglia-packets.js";
import { eventually } from "../support/rig/eventually.js";
import { startGrate, writeConfig } from "../support/rig/grate.js";

const SECRETS = {
  jobId: "48213770",
  jobName: "secretjobname",
  user: "secretowner",
  account: "secretaccount",
  address: "secretaddress@example.org",
  deliveryError: "secreterror",
  schedulerOutput: "secretscheduler",
  calendar: "secretcalendar",
  commandArgument: "secretargument",
  commandOutput: "secretoutput",
  note: "secretnote",
  /** Not a secret, but it shows whether a reader gets any data at all. */
  metricValue: "ordinaryvalue",
} as const;
type Secret = keyof typeof SECRETS;

const ALL = Object.keys(SECRETS) as Secret[];
const PUBLIC: Secret[] = ["note", "metricValue"];
const JOB: Secret[] = ["jobId", "jobName", "user", "account"];

const NAMES = { cluster: "lab", host: "node07", job: SECRETS.jobId, incident: "", command: "fix", receiver: "pager" };

/** Requests that name the secrets' places directly, in addition to the sample request of each entry point. */
const SELECTORS = ['{__name__=~".+"}', "jobs", "source_error", "receiver_error"].map(encodeURIComponent);
const PROBING_LINES = [
  "/lab/node07",
  "/lab/node07/jobs",
  "GET /*/*/jobs HTTP/1.0\r\n\r",
  "grate:2/history?cluster=lab&host=node07&metric=jobs&from=-1h",
  "grate:2/history?cluster=grate-collector&metric=source_error&from=-1h",
  "grate:2/changes?cluster=grate-collector",
  ...SELECTORS.flatMap((selector) => [`grate:2/query?expr=${selector}`, `grate:2/series?match=${selector}`]),
];
const PROBING_URLS = [
  "/api/v1/alerts",
  "/api/v1/history?cluster=lab&host=node07&metric=jobs&from=-1h",
  "/api/v1/jobs?from=-1h&find=secret",
  "/prometheus/api/v1/label/value/values",
  ...SELECTORS.flatMap((selector) => [
    `/prometheus/api/v1/query?query=${selector}`,
    `/api/v1/chart.svg?query=${selector}`,
  ]),
];

/** The responses of one reader, by entry point. */
type Responses = ReadonlyMap<string, string>;

const findSecrets = (text: string) => ALL.filter((secret) => text.includes(SECRETS[secret]));
const listSeen = (responses: Responses) => findSecrets([...responses.values()].join("\n"));

/** Lists each secret that is not allowed together with the entry point that revealed it. */
function listLeaks(responses: Responses, allowed: readonly Secret[]): string[] {
  return [...responses].flatMap(([where, text]) =>
    findSecrets(text).flatMap((secret) => (allowed.includes(secret) ? [] : [`${secret} in ${where}`])),
  );
}

/** Returns ports that are free on a loopback address that no other test uses. */
async function findFreePorts(host: string, count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, host));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

const HOST = "127.0.40.5";

/** Writes a configuration in which every secret is either in use or part of an error. */
function writeSite(directory: string, ports: readonly number[], access: object): string {
  const [udp, dump, query, control, viewer, webhook] = ports.map((port) => `${HOST}:${port}`);
  const writeScript = (name: string, text: string) => {
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o700 });
    return join(directory, name);
  };
  for (const name of ["sinfo", "squeue", "scontrol"]) writeScript(name, `echo ${SECRETS.schedulerOutput} >&2; exit 1`);
  const start = new Date(systemClock.nowMs() - 600_000).toISOString();
  const { jobId: id, jobName: name, user, account } = SECRETS;
  const jobs = [{ id, name, user, account, nodes: "node07", cores: 4, start }];
  writeFileSync(join(directory, "jobs.json"), JSON.stringify({ nodes: [{ name: "node07", cores: 4 }], jobs }));
  const createMailer = (to: string, program: string) => ({
    type: "sendmail",
    run: [program],
    from: "grate@example.org",
    to: [to],
  });
  const atOnce = { severity: "critical", send: "at-once" };
  const config = {
    sources: [
      { name: "nodes", type: "ganglia-udp", cluster: "lab", listen: udp },
      { name: "batch", type: "scheduler", scheduler: "file", file: join(directory, "jobs.json"), every: "5s" },
      { name: "slurm", type: "scheduler", scheduler: "slurm", commands: directory },
    ],
    serve: { dump, query, control },
    viewer: { listen: viewer, collector: query, control },
    access,
    munge: false,
    notifications: { "group-wait": "1s" },
    receivers: {
      pager: createMailer(SECRETS.address, writeScript("accept", "cat > /dev/null")),
      broken: createMailer(SECRETS.address, writeScript(SECRETS.deliveryError, "cat > /dev/null; exit 75")),
      refusing: { type: "webhook", url: `http://${webhook}/` },
      roster: { type: "duty", calendar: join(directory, `${SECRETS.calendar}.ics`) },
    },
    commands: {
      fix: {
        "by-hand": "operators",
        run: [writeScript("fix", `echo ${SECRETS.commandOutput}`), SECRETS.commandArgument],
      },
    },
    triggers: [
      { name: "loaded", when: "load_one > 0 and on (host) node_cores", run: ["fix"], ...atOnce },
      { name: "no-source", when: "source_up == 0", ...atOnce },
      { name: "no-receiver", when: "receiver_up == 0", ...atOnce },
    ],
  };
  return writeConfig(directory, JSON.stringify(config));
}

/** Reports a host with a job and an ordinary text metric every second. Returns a function that stops it. */
function startNode(port: number): () => void {
  const socket = createSocket("udp4").on("error", () => {});
  const values = { load_one: "1", jobs: `${SECRETS.jobId} 83.7 16384;`, motto: SECRETS.metricValue };
  const timer = setInterval(() => {
    for (const [metric, value] of Object.entries(values)) {
      const identity = { host: "10.0.0.7:node07", metric, spoof: true };
      const type = metric === "load_one" ? "float" : "string";
      socket.send(
        metadataPacket(identity, { type, units: "", slope: "both", tmaxS: 600, dmaxS: 0, extra: [] }),
        port,
        HOST,
      );
      socket.send(stringPacket(identity, value), port, HOST);
    }
  }, 1_000);
  return () => {
    clearInterval(timer);
    socket.close();
  };
}

async function sendToPort(port: number, request: string): Promise<string> {
  const socket = connect(port, HOST).on("error", () => {});
  let text = "";
  socket.on("data", (chunk) => (text += chunk)).write(request);
  await new Promise((resolve) => socket.once("close", resolve));
  return text;
}

/** Reads a response. The event stream never ends, so it is read up to its first event with data. */
async function readResponse(response: Response, route: string): Promise<string> {
  if (route !== STREAM_ROUTE || !response.ok) return response.text();
  let text = "";
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString();
    if (/^data:.*\n\n/m.test(text)) break;
  }
  return text;
}

/** Starts a collector and a viewer with the secrets, and returns functions that read everything from them. */
async function startSite(access: object, stops: (() => unknown)[]) {
  const directory = mkdtempSync(join(tmpdir(), "grate-secrets-"));
  stops.push(() => rmSync(directory, { recursive: true }));
  const ports = await findFreePorts(HOST, 6);
  const [udp = 0, dump = 0, query = 0, control = 0, viewer = 0, webhook = 0] = ports;
  const refusing = createHttpServer((_, response) => response.writeHead(400).end(SECRETS.deliveryError));
  refusing.listen(webhook, HOST);
  stops.push(() => refusing.close());
  const state = join(directory, "state");
  const file = writeSite(directory, ports, access);
  const start = (service: string) => {
    const running = startGrate([service, "-c", file, "--state", state]);
    stops.push(() => running.stop());
  };
  start("collector");
  stops.push(startNode(udp));

  const readToken = (name: string) => `Bearer ${readFileSync(join(state, name), "utf8").trim()}`;
  const toRequest = ({ method, body }: Pick<HttpEntryPoint, "method" | "body">, headers: Record<string, string>) => ({
    method,
    headers: { ...headers, ...(body && { "content-type": body.type }) },
    ...(body && { body: body.text }),
  });
  const sendAsRoot = async (method: "GET" | "POST", path: string, value: object = {}, name = "root") => {
    const body = method === "POST" && { body: { type: "application/json", text: JSON.stringify(value) } };
    const headers = { authorization: readToken("control.token"), "x-grate-user": name };
    return (await fetchControl(`http://${HOST}:${control}${path}`, toRequest({ method, ...body }, headers))).text();
  };
  await eventually("the host is known", async () =>
    expect(await sendAsRoot("POST", "/note", { host: "node07", text: SECRETS.note })).toContain('"id"'),
  );
  start("viewer");

  const tokens = new Map<string, string>();
  for (const [name, role] of [...ROLES.slice(1).map((role) => [role, role]), [SECRETS.user, "user"]] as const) {
    const created = await sendAsRoot("POST", "/token", { title: "test", role }, name);
    tokens.set(name as string, /grate_[\w-]+/.exec(created)?.[0] ?? created);
  }
  const incident = await eventually("all failures have happened", async () => {
    const text = await sendAsRoot("GET", "/alerts?events=1000");
    const { alerts } = JSON.parse(text) as { alerts: { trigger: string; incident: string }[] };
    expect(alerts.map(({ trigger }) => trigger)).toEqual(expect.arrayContaining(["no-source", "no-receiver"]));
    const expected: Secret[] = ["address", "deliveryError", "schedulerOutput", "commandOutput"];
    expect(findSecrets(text)).toEqual(expect.arrayContaining(expected));
    return alerts.find(({ trigger }) => trigger === "loaded")?.incident ?? "";
  });
  const names = { ...NAMES, incident };
  const controlEntries = await listControlEntryPoints(names, sendAsRoot);
  const toRead = (url: string): HttpEntryPoint => ({ route: url, method: "GET", url });
  const viewerEntries = [...(await listViewerEntryPoints(names, controlEntries)), ...PROBING_URLS.map(toRead)];

  const sendToViewer = (reader: string, entry: HttpEntryPoint) => {
    const token = tokens.get(reader);
    const headers = {
      accept: entry.route === STREAM_ROUTE ? "text/event-stream" : "*/*",
      ...(token && { authorization: `Bearer ${token}` }),
    };
    return fetch(`http://${HOST}:${viewer}${entry.url}`, toRequest(entry, headers));
  };
  const sendToControl = (reader: string, entry: HttpEntryPoint) => {
    const token = tokens.get(reader);
    const headers = { authorization: readToken("viewer.token"), ...(token && { "x-grate-token": token }) };
    return fetchControl(`http://${HOST}:${control}${entry.url}`, toRequest(entry, headers));
  };
  await eventually("the viewer has the alerts", async () => {
    const text = await (await sendToViewer("admin", toRead("/api/v1/alerts"))).text();
    for (const word of ["no-receiver", "part-failing", "command-finished", "notification-sent", "notification-failed"])
      expect(text).toContain(word);
  });

  /** Sends every sample request. Operators only read, because their changes would alter what the others see. */
  const readAll = async (entries: readonly HttpEntryPoint[], send: typeof sendToViewer, reader: string) => {
    const responses = new Map<string, string>();
    for (const entry of entries) {
      if (entry.method === "POST" && ["operator", "admin"].includes(reader)) continue;
      // Signing out would revoke the reader's credentials, and the remaining requests would prove nothing.
      if (entry.url.endsWith("/sign-out")) continue;
      responses.set(`${entry.method} ${entry.url}`, await readResponse(await send(reader, entry), entry.route));
    }
    return responses;
  };
  return {
    readViewer: (reader: string) => readAll(viewerEntries, sendToViewer, reader),
    readControl: (reader: string) => readAll([...controlEntries, toRead("/alerts?events=1000")], sendToControl, reader),
    async readPorts(): Promise<Responses> {
      const lines = [...Object.values(listVerbs(names)), ...PROBING_LINES].map((line) => `${line}\n`);
      const paths = controlEntries.map(({ method, url }) => `${method} ${url} HTTP/1.0\r\n\r\n`);
      const requests = {
        dump: [dump, PORT_REQUESTS.dump],
        query: [query, [...PORT_REQUESTS.query, ...lines]],
        control: [control, [...PORT_REQUESTS.control, ...paths]],
      } satisfies Record<keyof typeof PORT_REQUESTS, [number, readonly string[]]>;
      const responses = new Map<string, string>();
      for (const [name, [port, texts]] of Object.entries(requests))
        for (const text of texts) responses.set(`${name} ${text.trim()}`, await sendToPort(port, text));
      return responses;
    },
  };
}

/** Readers are named after their role, apart from the owner of the job. */
type Reader = Role | typeof SECRETS.user;

describe.each<[string, object, Secret[], Secret[]]>([
  ["jobs: own", { jobs: "own" }, PUBLIC, PUBLIC],
  ["anonymous: none and jobs: all", { anonymous: "none", jobs: "all" }, [], [...JOB, ...PUBLIC]],
])("with %s", (_, access, anonymousSees, userSees) => {
  const stops: (() => unknown)[] = [];
  let site: Awaited<ReturnType<typeof startSite>>;
  beforeAll(async () => {
    site = await startSite(access, stops);
  });
  afterAll(async () => {
    for (const stop of stops.reverse()) await stop();
  });

  test("the collector's TCP ports reveal exactly what anonymous readers may see", async () => {
    const responses = await site.readPorts();
    expect(listLeaks(responses, anonymousSees)).toEqual([]);
    expect(listSeen(responses)).toEqual(anonymousSees);
  });

  test.each<[Reader, Secret[]]>([
    ["anonymous", anonymousSees],
    ["user", userSees],
    [SECRETS.user, [...JOB, ...PUBLIC]],
    ["operator", ALL],
    ["admin", ALL],
  ])("the viewer and the control port reveal exactly what %s may see", async (reader, allowed) => {
    const [viewer, control] = [await site.readViewer(reader), await site.readControl(reader)];
    expect({ viewer: listLeaks(viewer, allowed), control: listLeaks(control, allowed) }).toEqual({
      viewer: [],
      control: [],
    });
    expect(listSeen(viewer)).toEqual(allowed);
    // The control port serves no metrics of hosts.
    expect(listSeen(control)).toEqual(allowed.filter((secret) => secret !== "metricValue"));
  });
});
