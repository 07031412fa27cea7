/**
 * Compares scripts/reference/entry-points.ts, from which docs/reference/limits.md is generated, with the program. An entry point
 * without a row there fails here.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { FairLimit } from "../../core/base/fair-limit.js";
import * as request from "../../core/wire/query-port/request.js";
import {
  ANSWERS,
  CONTROL,
  FILES,
  PORTS,
  PROCESSES,
  type RequestRow,
  ROUTES,
  type Row,
  SOURCES,
  VERBS,
} from "../../scripts/reference/entry-points.js";
import { SOURCE_TYPES } from "../../sensors/list.js";
import { startGrate } from "../cli/entry-point.js";
import { makeEvent } from "../support/alerts.js";
import { EmulatedCollector, hostNames } from "../support/emulated-collector.js";
import { makeExtension } from "../support/extension-server.js";
import { FakeControl, makeJob, READER } from "../viewer/support/fake-control.js";
import { makeViewerApp } from "../viewer/support/viewer-app.js";

afterEach(() => vi.restoreAllMocks());

const RANGE = "from=-1h&step=1m";
/** What a request needs besides its path. */
const PARAMETERS: Readonly<Record<string, string>> = {
  "/api/v1/alerts": "before=1000",
  "/api/v1/chart": `query=load_one&${RANGE}`,
  "/api/v1/chart.png": "query=load_one",
  "/api/v1/chart.svg": "query=load_one",
  "/api/v1/clusters/:cluster/totals": RANGE,
  "/api/v1/history": "cluster=khab&host=node001&metric=load_one&from=-1h",
  "/api/v1/hosts/:cluster/:host/history": RANGE,
  "/api/v1/incidents": "from=-1h",
  "/api/v1/incidents/:id/history": "from=-1h",
  "/api/v1/job": "id=7",
  "/api/v1/jobs": "from=-1h",
  "/api/v1/timeline": "from=-1h",
  "/ganglia/graph.php": "c=khab&m=load_one",
  "/graph.php": "c=khab&m=load_one",
  "/api/v1/difference": "cluster=khab",
  "/prometheus/api/v1/format_query": "query=up",
  "/prometheus/api/v1/query": "query=up",
  "/prometheus/api/v1/query_range": "query=up&start=0&end=60&step=60",
  "/prometheus/api/v1/series": "match[]=up",
};

/** @returns routes of the viewer by the limits that apply to a request */
async function routesByLimit(): Promise<Map<string, string[]>> {
  const { app, routes, clock, collector, control, pull, close } = await makeViewerApp([
    { name: "khab", hosts: hostNames(3) },
  ]);
  const passed = vi.spyOn(FairLimit.prototype, "run");
  const asked = [
    ...(["history", "query", "series", "difference", "alerts", "triggers"] as const).map((name) =>
      vi.spyOn(EmulatedCollector.prototype, name),
    ),
    ...(["read", "pass"] as const).map((name) => vi.spyOn(FakeControl.prototype, name)),
  ];
  const link = { secret: "s", name: "eva", role: "user", expiresMs: 1, pages: ["/"] };
  control.answer = () => ({ text: JSON.stringify({ session: "s", me: READER, ...link }) });
  // Strangers get no place for changes.
  control.who = () => ({ ...READER, name: "eva" });
  control.jobs = [makeJob({ id: "7", hosts: ["node001"], startMs: 1 })];
  const names = new Map<unknown, string>();
  const found = new Map<string, string[]>();
  let sequence = 0;
  const ask = async (route: string) => {
    // Events are requested once, and again if there is a gap.
    sequence += 10;
    collector.eventList = [makeEvent({ sequence, timeMs: clock.nowMs() })];
    await pull();
    for (const spy of [passed, ...asked]) spy.mockClear();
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
    const limits = [...new Set(passed.mock.contexts)];
    const isLimited = limits.length > 0 || asked.every((spy) => spy.mock.calls.length === 0);
    expect(isLimited, `${route} asks the collector without a place, see viewer/http/request-limiter.ts`).toBe(true);
    return limits;
  };
  // Limits are identified by requests to which they are known to apply.
  for (const [name, route] of [
    // Asks who is signed in, which is rare.
    ["", "/api/v1/me"],
    ["questions", "/api/v1/history"],
    // Has a limit of the collector, not of the viewer.
    ["", "/api/v1/chart"],
    ["alerts", "/api/v1/triggers"],
    ["drawing", "/api/v1/chart.png"],
    ["changes", "/api/v1/runs"],
    ["signing in", "/api/v1/sign-out"],
  ] as const) {
    for (const limit of await ask(route)) if (!names.has(limit)) names.set(limit, name);
  }
  for (const route of [...routes.keys()].sort()) {
    const isStream = route === "/api/v1/events";
    const limits = isStream ? ["stream"] : (await ask(route)).map((limit) => names.get(limit) ?? "unknown");
    const key = limits.filter((name) => name !== "").join(", ") || "none";
    found.set(key, [...(found.get(key) ?? []), route]);
  }
  await close();
  return found;
}

/** @returns verbs of the query port by the limits that apply to a line */
async function verbsByLimit(): Promise<Map<string, string[]>> {
  const passed = vi.spyOn(FairLimit.prototype, "run");
  const page = readFileSync("core/wire/query-port/FORMAT.md", "utf8");
  const { answer } = makeExtension();
  const found = new Map<string, string[]>();
  for (const verb of request.VERBS) {
    passed.mockClear();
    await answer(new RegExp(`^grate:2/${verb}\\b.*$`, "m").exec(page)?.[0] ?? "");
    const key = passed.mock.calls.length > 0 ? "questions" : verb === "pick" ? verb : "none";
    found.set(key, [...(found.get(key) ?? []), verb]);
  }
  return found;
}

/** @returns the paths of a collector's control port, as listed in its answer to an unknown path */
async function controlPaths(): Promise<string[]> {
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
    const answers = ["GET", "POST"].map(async (method) => {
      const response = await fetch(`http://127.0.0.1:${port}/nosuch`, { method, headers });
      return (await response.text()).match(/(?<= )\/[\w/-]+/g) ?? [];
    });
    return (await Promise.all(answers)).flat();
  } finally {
    await collector.end();
    rmSync(directory, { recursive: true });
  }
}

/** Code that opens a port, a connection, a file, a process or a thread imports one of these modules. */
const MODULES =
  /^node:(?:net|tls|https?|dgram|child_process|worker_threads|fs|fs\/promises)$|^fastify$|\/(?:outgoing|tcp-server|control-server|process-runner|read-text-file|config-files)\.js$/;
const OPENERS =
  /\b(?:createServer|createSocket|connect|request|openRequest|TcpServer|ControlServer|spawn|execFile|fork|processRunner|Worker|open|openSync|readFile|readFileSync|createReadStream|readTextFile|nodeConfigFiles|Fastify)\b|\* as fs/;

function openingFiles(): string[] {
  return ["core", "sensors", "collector", "viewer", "triggers", "storage", "app", "cli"]
    .flatMap((tier) => readdirSync(tier, { encoding: "utf8", recursive: true }).map((file) => join(tier, file)))
    .filter(
      (file) => file.endsWith(".ts") && !/^(?:viewer\/web|sensors\/node|storage\/rrd-ts\/(?:test|dist))\//.test(file),
    )
    .filter((file) => {
      const text = readFileSync(file, "utf8");
      const imports = [...text.matchAll(/^import (?!type\b)([^;]*?) from "([^"]+)";/gm)];
      const isOpener = ([, names = "", from = ""]: readonly string[]) =>
        MODULES.test(from) && OPENERS.test(names.replaceAll(/\btype \w+/g, ""));
      return imports.some(isOpener) || /\bimport\("(?:node:|nodemailer")/.test(text);
    })
    .sort();
}

function namesByLimit(rows: Readonly<Record<string, RequestRow>>): Map<string, readonly string[]> {
  return new Map(Object.entries(rows).map(([limit, { names }]) => [limit, names]));
}

test("every entry point has a row with the limits that apply to it", async () => {
  expect(await routesByLimit()).toEqual(namesByLimit(ROUTES));
  expect(await verbsByLimit()).toEqual(namesByLimit(VERBS));
  expect(await controlPaths()).toEqual(CONTROL.all.names);
  expect(Object.keys(SOURCES).sort()).toEqual(Object.keys(SOURCE_TYPES).sort());
  const rows: readonly Row[] = [
    ...PORTS,
    ...Object.values(ROUTES),
    ...Object.values(SOURCES),
    ...FILES,
    ...PROCESSES,
    ...ANSWERS,
  ];
  const advice = "what opens a port, a connection, a file, a process or a thread is named by a row of entry-points.ts";
  expect(openingFiles(), advice).toEqual(rows.flatMap(({ code = [] }) => code).sort());
});
