/**
 * Checks scripts/reference/entry-points.ts, the source of docs/reference/limits.md, against the code. The test fails if
 * an entry point has no row in that table.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { FairLimit } from "../../core/base/fair-limit.js";
import * as request from "../../core/wire/query-port/request.js";
import {
  CONTROL,
  FILES,
  PORTS,
  PROCESSES,
  RESPONSES,
  type RequestRow,
  ROUTES,
  type Row,
  SOURCES,
  VERBS,
} from "../../scripts/reference/entry-points.js";
import { SOURCE_TYPES } from "../../sensors/list.js";
import { startGrate } from "../cli/entry-point.js";
import { makeEvent } from "../support/alerts.js";
import { fetchControl } from "../support/control-socket.js";
import { EmulatedCollector, generateHostNames } from "../support/emulated-collector.js";
import { getSampleParameters, listControlEntryPoints } from "../support/entry-points.js";
import { createQueryPort } from "../support/query-port-server.js";
import { FakeControl, makeJob, READER } from "../viewer/support/fake-control.js";
import { makeViewerApp } from "../viewer/support/viewer-app.js";

afterEach(() => vi.restoreAllMocks());

const NAMES = { cluster: "khab", host: "node001", job: "7", incident: "x", command: "x", receiver: "x" };
const PARAMETERS = getSampleParameters(NAMES);

/** Returns the viewer's routes, grouped by the limits that apply to a request. */
async function groupRoutesByLimit(): Promise<Map<string, string[]>> {
  const { app, routes, clock, collector, control, pull, close } = await makeViewerApp([
    { name: "khab", hosts: generateHostNames(3) },
  ]);
  const limiterSpy = vi.spyOn(FairLimit.prototype, "run");
  const requestNames = [
    ...(["history", "query", "series", "difference", "alerts", "triggers"] as const).map((name) =>
      vi.spyOn(EmulatedCollector.prototype, name),
    ),
    ...(["read", "forward"] as const).map((name) => vi.spyOn(FakeControl.prototype, name)),
  ];
  const link = { secret: "s", name: "eva", role: "user", expiresMs: 1, pages: ["/"] };
  control.respond = () => ({ text: JSON.stringify({ session: "s", me: READER, ...link }) });
  // Sign in, because anonymous requests never reach the limiter for write operations.
  control.identify = () => ({ ...READER, name: "eva" });
  control.jobs = [makeJob({ id: "7", hosts: ["node001"], startMs: 1 })];
  const names = new Map<unknown, string>();
  const found = new Map<string, string[]>();
  let sequence = 0;
  const requestRoute = async (route: string) => {
    // Create a gap in the sequence numbers, because the viewer otherwise requests events only once.
    sequence += 10;
    collector.eventList = [makeEvent({ sequence, timeMs: clock.nowMs() })];
    await pull();
    for (const spy of [limiterSpy, ...requestNames]) spy.mockClear();
    const path = route
      .replace(":cluster", "khab")
      .replace(":host", "node001")
      .replace(/:\w+|\*$/, "x");
    const url = `${path}?${PARAMETERS[route] ?? ""}`;
    const isPost = routes.get(route) === " POST";
    const headers = { host: "localhost", "x-grate-request": "click-0001", "content-type": "application/json" };
    const { statusCode, body } = await app.inject(
      isPost ? { method: "POST", url, headers, payload: "{}" } : { url, headers: { host: "localhost" } },
    );
    if (!route.endsWith("*")) expect(statusCode, `${url}: ${body}`).toBeLessThan(400);
    const limits = [...new Set(limiterSpy.mock.contexts)];
    const isLimited = limits.length > 0 || requestNames.every((spy) => spy.mock.calls.length === 0);
    expect(
      isLimited,
      `${route} queries the collector without acquiring a slot; see viewer/http/request-limiter.ts`,
    ).toBe(true);
    return limits;
  };
  // Identify each limiter by sending a request that is known to use it.
  for (const [name, route] of [
    // This route looks up the signed-in user, which is only rarely necessary.
    ["", "/api/v1/me"],
    ["questions", "/api/v1/history"],
    // This route is limited by the collector, not by the viewer.
    ["", "/api/v1/chart"],
    ["alerts", "/api/v1/triggers"],
    ["drawing", "/api/v1/chart.png"],
    ["changes", "/api/v1/runs"],
    // Each method has a limiter of its own.
    ["signing in", "/api/v1/sign-in/link"],
    ["signing in", "/api/v1/sign-in/munge"],
    ["signing in", "/api/v1/sign-in/password"],
    ["signing in", "/api/v1/sign-out"],
  ] as const) {
    for (const limit of await requestRoute(route)) if (!names.has(limit)) names.set(limit, name);
  }
  for (const route of [...routes.keys()].sort()) {
    const isStream = route === "/api/v1/events";
    const limits = isStream ? ["stream"] : (await requestRoute(route)).map((limit) => names.get(limit) ?? "unknown");
    const key = limits.filter((name) => name !== "").join(", ") || "none";
    found.set(key, [...(found.get(key) ?? []), route]);
  }
  await close();
  return found;
}

/** Returns the verbs of the query port, grouped by the limits that apply to a request. */
async function groupVerbsByLimit(): Promise<Map<string, string[]>> {
  const limiterSpy = vi.spyOn(FairLimit.prototype, "run");
  const page = readFileSync("core/wire/query-port/FORMAT.md", "utf8");
  const { sendLine } = createQueryPort();
  const found = new Map<string, string[]>();
  for (const verb of request.VERBS) {
    limiterSpy.mockClear();
    await sendLine(new RegExp(`^grate:2/${verb}\\b.*$`, "m").exec(page)?.[0] ?? "");
    const key = limiterSpy.mock.calls.length > 0 ? "questions" : verb === "pick" ? verb : "none";
    found.set(key, [...(found.get(key) ?? []), verb]);
  }
  return found;
}

/** Returns the reads of a collector's control port, as listed in its response to an unknown path. */
async function listControlPaths(): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), "grate-limits-"));
  const file = join(directory, "grate.yaml");
  const anywhere = '"127.0.0.1:0"';
  const serve = `{ dump: ${anywhere}, query: ${anywhere}, control: ${anywhere} }`;
  writeFileSync(file, `sources: [{ name: self, type: sensor, cluster: khab }]\nserve: ${serve}\n`);
  const collector = startGrate(["collector", "-c", file, "--state", directory]);
  try {
    await collector.until(() => /"msg":"serving"/.test(collector.stderr()));
    const port = /"control":(\d+)/.exec(collector.stderr())?.[1];
    const headers = { authorization: `Bearer ${readFileSync(join(directory, "control.token"), "utf8").trim()}` };
    const entryPoints = await listControlEntryPoints(NAMES, async (method, path) => {
      const named = { ...headers, "x-grate-user": "eva" };
      return (await fetchControl(`http://127.0.0.1:${port}${path}`, { method, headers: named })).text();
    });
    return entryPoints.filter(({ method }) => method === "GET").map(({ route }) => route);
  } finally {
    await collector.kill();
    rmSync(directory, { recursive: true });
  }
}

/** Code that opens a port, a connection, a file, a process or a thread imports one of these modules. */
const IO_MODULES =
  /^node:(?:net|tls|https?|dgram|child_process|worker_threads|fs|fs\/promises|dns\/promises)$|^fastify$|\/(?:outgoing|tcp-server|control-server|process-runner|read-text-file|config-files)\.js$/;
const IO_FUNCTIONS =
  /\b(?:createServer|createSocket|connect|lookup|request|openRequest|TcpServer|ControlServer|spawn|execFile|fork|createProcessRunner|Worker|open|openSync|readFile|readFileSync|createReadStream|readTextFile|nodeConfigFiles|Fastify)\b|\* as fs/;

function findFilesThatOpenResources(): string[] {
  return ["core", "sensors", "collector", "viewer", "triggers", "storage", "app", "cli"]
    .flatMap((tier) => readdirSync(tier, { encoding: "utf8", recursive: true }).map((file) => join(tier, file)))
    .filter(
      (file) => file.endsWith(".ts") && !/^(?:viewer\/web|sensors\/node|storage\/rrd-ts\/(?:test|dist))\//.test(file),
    )
    .filter((file) => {
      const text = readFileSync(file, "utf8");
      const imports = [...text.matchAll(/^import (?!type\b)([^;]*?) from "([^"]+)";/gm)];
      const isOpener = ([, names = "", from = ""]: readonly string[]) =>
        IO_MODULES.test(from) && IO_FUNCTIONS.test(names.replaceAll(/\btype \w+/g, ""));
      return imports.some(isOpener) || /\bimport\("(?:node:|nodemailer")/.test(text);
    })
    .sort();
}

function groupNamesByLimit(rows: Readonly<Record<string, RequestRow>>): Map<string, readonly string[]> {
  return new Map(Object.entries(rows).map(([limit, { names }]) => [limit, names]));
}

test("every entry point is documented with its limits", async () => {
  expect(await groupRoutesByLimit()).toEqual(groupNamesByLimit(ROUTES));
  expect(await groupVerbsByLimit()).toEqual(groupNamesByLimit(VERBS));
  expect(await listControlPaths()).toEqual(CONTROL.all.names);
  expect(Object.keys(SOURCES).sort()).toEqual(Object.keys(SOURCE_TYPES).sort());
  const rows: readonly Row[] = [
    ...PORTS,
    ...Object.values(ROUTES),
    ...Object.values(SOURCES),
    ...FILES,
    ...PROCESSES,
    ...RESPONSES,
  ];
  const advice = "what opens a port, a connection, a file, a process or a thread is named by a row of entry-points.ts";
  expect(findFilesThatOpenResources(), advice).toEqual(rows.flatMap(({ code = [] }) => code).sort());
});
