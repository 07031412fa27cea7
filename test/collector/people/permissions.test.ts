/**
 * Tests the permissions of every role for every action and read request, with every authentication method. The tests
 * use a real collector, and every endpoint it serves must be listed in this handwritten table.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningCollector, startCollector } from "../../../app/collector/collector.js";
import { configurationSchema } from "../../../app/config/configuration.js";
import { readListenAddresses } from "../../../app/state/listening.js";
import { readToken } from "../../../collector/people/token.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { fetchControl } from "../../support/control-socket.js";
import { MemoryArchive } from "../../support/memory-archive.js";

/**
 * Expected result by endpoint and caller. A status code means that the request is rejected with that code. "ok" means
 * that it is permitted, although an empty body is then usually invalid. The columns are: browser (anonymous, user,
 * operator, admin) | API token (user, operator, admin) | shell.
 */
const PERMISSION_TABLE: Readonly<Record<string, string>> = {
  "GET /me                ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /readyz            ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /metrics           ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /status            ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /jobs              ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /scheduler         ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /processes         ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /idle              ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /explain           ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /explain-job       ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /notes             ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /duty              ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "GET /commands          ": "401 403 ok  ok | 403 ok  ok | ok",
  "GET /runs              ": "401 403 ok  ok | 403 ok  ok | ok",
  "GET /alerts            ": "401 403 ok  ok | 403 ok  ok | ok",
  "GET /forgery           ": "401 403 ok  ok | 403 ok  ok | ok",
  "GET /people/sessions   ": "401 ok  ok  ok | ok  ok  ok | ok",
  "GET /people/tokens     ": "401 ok  ok  ok | ok  ok  ok | ok",
  "GET /people/audit      ": "401 403 403 ok | 403 403 ok | ok",
  "GET /notify-test       ": "401 403 403 ok | 403 403 ok | ok",
  "POST /notify-test      ": "401 403 403 ok | 403 403 ok | ok",
  "POST /acknowledge      ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /acknowledge/end  ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /note             ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /note/end         ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /run/preview      ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /run              ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /run/undo         ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /silence/preview  ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /silence          ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /silence/end      ": "401 403 ok  ok | 403 ok  ok | ok",
  "POST /command/resume   ": "401 403 403 ok | 403 403 ok | ok",
  "POST /forget           ": "401 403 403 ok | 403 403 ok | ok",
  "POST /jobs/erase-user  ": "401 403 403 ok | 403 403 ok | ok",
  // An API token cannot make changes that would outlive it, such as creating or revoking credentials.
  "POST /token            ": "401 ok  ok  ok | 403 403 403 | ok",
  "POST /token/end        ": "401 ok  ok  ok | 403 403 403 | ok",
  "POST /session/end      ": "401 ok  ok  ok | 403 403 403 | ok",
  "POST /session/keep     ": "401 403 ok  ok | 403 403 403 | ok",
  "POST /people/revoke    ": "401 403 403 ok | 403 403 403 | ok",
  "POST /sign-in/create   ": "401 403 403 ok | 403 403 403 | ok",
  "POST /sign-in/link     ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "POST /sign-in/munge    ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "POST /sign-in/password ": "ok  ok  ok  ok | ok  ok  ok | ok",
};

const directory = mkdtempSync(join(tmpdir(), "grate-permissions-"));
const ROLES = ["user", "operator", "admin"] as const;

let collector: RunningCollector;
let port = 0;
/** The request headers for each column. */
let callers: Record<string, string>[];

beforeAll(async () => {
  const ephemeralAddress = "127.0.0.1:0";
  const config = configurationSchema.parse({
    serve: { dump: ephemeralAddress, query: ephemeralAddress, control: ephemeralAddress },
  });
  const [clock, logger] = [systemClock, silentLogger];
  const storage = {
    archive: new MemoryArchive(),
    health: () => [],
    close: async () => {},
    events: { append: async () => {}, read: async () => [] },
  };
  collector = await startCollector({ config, file: "", stateDir: directory, storage, clock, logger });
  port = readListenAddresses(directory)?.control.port ?? 0;
  const shell = {
    authorization: `Bearer ${await readToken(join(directory, "control.token"))}`,
    "x-grate-user": "root",
  };
  const page = { authorization: `Bearer ${await readToken(join(directory, "viewer.token"))}` };
  const post = async (path: string, body: object, headers: Record<string, string>) =>
    (await sendRequest("POST", path, headers, body)).json() as Promise<Record<string, string>>;
  const sessions = [];
  const tokens = [];
  for (const role of ROLES) {
    const { secret: code } = await post("/sign-in/create", { name: `${role}1`, role }, shell);
    const { session = "" } = await post("/sign-in/link", { code }, page);
    sessions.push({ ...page, "x-grate-session": session });
    const { secret = "" } = await post("/token", { title: "test", role }, { ...shell, "x-grate-user": `${role}1` });
    tokens.push({ ...page, "x-grate-token": secret });
  }
  callers = [page, ...sessions, ...tokens, shell];
});

afterAll(async () => {
  await collector?.stop();
  rmSync(directory, { recursive: true });
});

function sendRequest(
  method: string,
  path: string,
  headers: Record<string, string>,
  body: object = {},
): Promise<Response> {
  const json = method === "POST" && { body: JSON.stringify(body) };
  const requestHeaders = { "content-type": "application/json", ...headers };
  return fetchControl(`http://127.0.0.1:${port}${path}`, { method, headers: requestHeaders, ...json });
}

const expected = new Map(Object.entries(PERMISSION_TABLE).map(([name, row]) => [name.trim(), row.match(/\w+/g) ?? []]));

test("the table covers all of the collector's actions and read requests", async () => {
  const servedEndpoints = [];
  for (const method of ["GET", "POST"]) {
    // The response for an unknown endpoint lists all existing endpoints.
    const text = await (await sendRequest(method, "/nosuch", callers.at(-1) ?? {})).text();
    servedEndpoints.push(...(text.match(/\/[a-z/-]+/g) ?? []).map((path) => `${method} ${path}`));
  }
  // These two endpoints need no permission and are not in the table: /livez is public, and calling /sign-out would end
  // the test sessions.
  const others = ["GET /livez", "POST /sign-out"];
  expect([...expected.keys(), ...others].sort()).toEqual(servedEndpoints.sort());
});

test.each([...expected])("each role gets the expected status for %s", async (name, row) => {
  const [method = "", path = ""] = name.split(" ");
  const results = [];
  for (const headers of callers) {
    const { status } = await sendRequest(method, path, headers);
    // Sign-in also returns 401 when credentials are missing, but a request with an empty body is rejected before that
    // check.
    results.push([401, 403].includes(status) ? String(status) : "ok");
  }
  expect(results).toEqual(row);
});

test.each([...expected.keys()])("rejects %s without a collector token", async (name) => {
  const [method = "", path = ""] = name.split(" ");
  const headers = { authorization: "Bearer wrong", "x-grate-user": "root" };
  expect((await sendRequest(method, path, headers)).status).toBe(401);
});
