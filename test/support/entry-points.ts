/**
 * Lists Grate's entry points from the code that registers them, each with a valid sample request. Tests of rules that
 * must hold everywhere iterate over these lists, so they cover a new entry point automatically. An entry point that
 * needs parameters or a body and has no sample is a compile error (verbs and ports) or fails the tests.
 */
import type { ServedPorts } from "../../collector/serve/servers.js";
import type { QueryPortRequest } from "../../core/wire/query-port/request.js";
import { makeViewerApp } from "../viewer/support/viewer-app.js";

/** Names in the cluster under test, which the sample requests refer to. */
export interface SampleNames {
  readonly cluster: string;
  readonly host: string;
  readonly job: string;
  readonly incident: string;
  /** A command with `by-hand`. */
  readonly command: string;
  readonly receiver: string;
}

export interface HttpEntryPoint {
  /** The registered route or path, such as "/api/v1/hosts/:cluster/:host". */
  readonly route: string;
  readonly method: "GET" | "POST";
  /** The path and query of the sample request. */
  readonly url: string;
  /** The body of a POST request, and its content type. */
  readonly body?: { readonly type: string; readonly text: string };
}

/** The route whose response never ends. */
export const STREAM_ROUTE = "/api/v1/events";
const API = "/api/v1";
const RANGE = "from=-1h&step=1m";

/** Returns the query parameters of each viewer route and control port read that needs any. */
export function getSampleParameters({ cluster, host, job }: SampleNames): Readonly<Record<string, string>> {
  return {
    "/api/v1/alerts": "before=1000",
    "/api/v1/chart": `query=load_one&${RANGE}`,
    "/api/v1/chart.png": "query=load_one",
    "/api/v1/chart.svg": "query=load_one",
    "/api/v1/clusters/:cluster/totals": RANGE,
    "/api/v1/difference": `cluster=${cluster}`,
    "/api/v1/history": `cluster=${cluster}&host=${host}&metric=load_one&from=-1h`,
    "/api/v1/hosts/:cluster/:host/history": RANGE,
    "/api/v1/incidents": "from=-1h",
    "/api/v1/incidents/:id/history": "from=-1h",
    "/api/v1/job": `id=${job}`,
    "/api/v1/jobs": "from=-1h",
    "/api/v1/processes": `cluster=${cluster}&host=${host}`,
    "/api/v1/timeline": "from=-1h",
    "/ganglia/graph.php": `c=${cluster}&m=load_one`,
    "/graph.php": `c=${cluster}&m=load_one`,
    "/prometheus/api/v1/format_query": "query=up",
    "/prometheus/api/v1/query": "query=up",
    "/prometheus/api/v1/query_range": "query=up&start=0&end=60&step=60",
    "/prometheus/api/v1/series": "match[]=up",
    "/explain": `host=${host}`,
    "/explain-job": `id=${job}`,
    "/processes": `cluster=${cluster}&host=${host}`,
  };
}

/** Returns a well-formed body for each action. IDs and secrets match nothing, so those requests change nothing. */
function getSampleBodies({ host, incident, command, receiver }: SampleNames): Readonly<Record<string, object>> {
  const silence = { hosts: [host], forMs: 60_000, why: "sample" };
  return {
    "/acknowledge": { incident, version: 0 },
    "/acknowledge/end": { incident },
    "/command/resume": { command },
    "/forget": { hosts: [host], isPreview: true },
    "/jobs/erase-user": { user: "nobody-sample" },
    "/note": { host, text: "sample" },
    "/note/end": { id: "n0" },
    "/notify-test": { receiver },
    "/run": { command, hosts: [host], confirmedHosts: 1 },
    "/run/preview": { command, hosts: [host] },
    "/run/undo": { id: "r0" },
    "/people/revoke": { name: "no-such-user" },
    "/session/end": { id: "0" },
    "/session/keep": {},
    "/sign-in/create": { name: "sample", role: "user" },
    "/sign-in/link": { code: "sample" },
    "/sign-in/munge": { credential: "MUNGE:sample:" },
    "/sign-in/password": { name: "sample", password: "sample" },
    "/sign-out": {},
    "/silence": silence,
    "/silence/end": { id: "s0" },
    "/silence/preview": silence,
    "/token": { title: "sample" },
    "/token/end": { id: "0" },
  };
}

/** Returns a request line for each verb of the query port. */
export function listVerbs({ cluster, host }: SampleNames): Readonly<Record<QueryPortRequest["verb"], string>> {
  return {
    changes: "grate:2/changes",
    history: `grate:2/history?cluster=${cluster}&host=${host}&${RANGE}`,
    metadata: "grate:2/metadata?hosts=yes",
    query: "grate:2/query?expr=load_one",
    series: "grate:2/series",
    difference: `grate:2/difference?cluster=${cluster}&from=-35m`,
    pick: "grate:2/pick?hosts=*",
    alerts: "grate:2/alerts?events=1000",
    triggers: "grate:2/triggers?nearest=yes",
    status: "grate:2/status",
    ganglia: `grate:2/ganglia?cluster=${cluster}`,
    dtd: "grate:2/dtd",
    schema: "grate:2/schema",
  };
}

/** What a client sends to each of the collector's ports, apart from the verbs and paths that are listed separately. */
export const PORT_REQUESTS: Readonly<Record<keyof ServedPorts, readonly string[]>> = {
  dump: [""],
  query: ["/\n", "/?filter=summary\n", "GET / HTTP/1.0\r\n\r\n"],
  control: ["GET /livez HTTP/1.0\r\n\r\n"],
};

/**
 * Lists the reads and actions of a running collector, which names them in its response to an unknown path.
 * @param sendRequest sends a request with the control token to the control port, and returns the response body
 * @throws if an action has no sample body
 */
export async function listControlEntryPoints(
  names: SampleNames,
  sendRequest: (method: "GET" | "POST", path: string) => Promise<string>,
): Promise<HttpEntryPoint[]> {
  const listPaths = async (method: "GET" | "POST") => {
    const response = await sendRequest(method, "/nosuch");
    const paths = response.match(/(?<= )\/[\w/-]+/g);
    if (paths === null) throw new Error(`expected a list of paths from the control port, got: ${response}`);
    return paths;
  };
  return [
    ...(await listPaths("GET")).map((path) => createRead(path, names)),
    ...(await listPaths("POST")).map((path) => createAction(path, path, names)),
  ];
}

/**
 * Lists the viewer's routes as Fastify registers them. The route that forwards actions is listed once for each action.
 * @param control the result of listControlEntryPoints
 * @throws if a route that accepts only POST has no sample body
 */
export async function listViewerEntryPoints(
  names: SampleNames,
  control: readonly HttpEntryPoint[],
): Promise<HttpEntryPoint[]> {
  const { routes, close } = await makeViewerApp();
  await close();
  const actions = control.filter(({ method, route }) => method === "POST" && !route.startsWith("/sign-"));
  return [...routes].flatMap(([route, methods]): HttpEntryPoint[] => {
    if (route === `${API}/do/*`) return actions.map((action) => ({ ...action, route, url: `${API}/do${action.url}` }));
    if (methods.trim() === "POST") return [createAction(route, route.replace(API, ""), names)];
    const read = createRead(route, names);
    if (!methods.includes("POST")) return [read];
    const [url = "", text = ""] = read.url.split("?");
    return [read, { route, method: "POST", url, body: { type: "application/x-www-form-urlencoded", text } }];
  });
}

function createRead(route: string, names: SampleNames): HttpEntryPoint {
  const path = route
    .replace(":cluster", names.cluster)
    .replace(":host", names.host)
    .replace(":id", route.includes("/incidents/") ? names.incident : names.job)
    .replace(":name", "host")
    .replace(":trigger", "host-down")
    .replace(/:\w+|\*$/, "x");
  const parameters = getSampleParameters(names)[route];
  return { route, method: "GET", url: parameters === undefined ? path : `${path}?${parameters}` };
}

function createAction(route: string, action: string, names: SampleNames): HttpEntryPoint {
  const body = getSampleBodies(names)[action];
  if (body === undefined) throw new Error(`${route} needs a sample body in test/support/entry-points.ts`);
  return { route, method: "POST", url: route, body: { type: "application/json", text: JSON.stringify(body) } };
}
