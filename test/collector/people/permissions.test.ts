/**
 * What each role gets for each action and question of a collector, by each way to ask. The collector is the real one; what
 * it offers must be in this table, written by hand.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningCollector, startCollector } from "../../../app/collector/collector.js";
import { configurationSchema } from "../../../app/config/configuration.js";
import { whereListening } from "../../../app/state/listening.js";
import { readToken } from "../../../collector/people/token.js";
import { systemClock } from "../../../core/base/clock.js";
import { silentLogger } from "../../../core/base/log.js";
import { MemoryArchive } from "../../support/memory-archive.js";

/**
 * A status: rejected with it. ok: permitted; an empty body is then usually invalid.
 * Columns: in a page not signed in, as user, operator, admin | a token of a user, operator, admin | a shell.
 */
const TABLE: Readonly<Record<string, string>> = {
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
  "GET /events            ": "401 403 ok  ok | 403 ok  ok | ok",
  "GET /forgery           ": "401 403 ok  ok | 403 ok  ok | ok",
  "GET /people/sessions   ": "401 ok  ok  ok | ok  ok  ok | ok",
  "GET /people/tokens     ": "401 ok  ok  ok | ok  ok  ok | ok",
  "GET /people/audit      ": "401 403 403 ok | 403 403 ok | ok",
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
  // A token cannot create or end what would outlast it.
  "POST /token            ": "401 ok  ok  ok | 403 403 403 | ok",
  "POST /token/end        ": "401 ok  ok  ok | 403 403 403 | ok",
  "POST /session/end      ": "401 ok  ok  ok | 403 403 403 | ok",
  "POST /sign-in/create   ": "401 403 403 ok | 403 403 403 | ok",
  "POST /sign-in/link     ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "POST /sign-in/munge    ": "ok  ok  ok  ok | ok  ok  ok | ok",
  "POST /sign-in/password ": "ok  ok  ok  ok | ok  ok  ok | ok",
};

const directory = mkdtempSync(join(tmpdir(), "grate-permissions-"));
const ROLES = ["user", "operator", "admin"] as const;

let collector: RunningCollector;
let port = 0;
/** Headers of each column. */
let askers: Record<string, string>[];

beforeAll(async () => {
  const anywhere = "127.0.0.1:0";
  const config = configurationSchema.parse({ serve: { dump: anywhere, query: anywhere, control: anywhere } });
  const [clock, logger] = [systemClock, silentLogger];
  const storage = {
    archive: new MemoryArchive(),
    health: () => [],
    close: async () => {},
    events: { append: async () => {}, read: async () => [] },
  };
  collector = await startCollector({ config, file: "", stateDir: directory, storage, clock, logger });
  port = whereListening(directory)?.control.port ?? 0;
  const shell = {
    authorization: `Bearer ${await readToken(join(directory, "control.token"))}`,
    "x-grate-user": "root",
  };
  const page = { authorization: `Bearer ${await readToken(join(directory, "viewer.token"))}` };
  const post = async (path: string, body: object, headers: Record<string, string>) =>
    (await ask("POST", path, headers, body)).json() as Promise<Record<string, string>>;
  const sessions = [];
  const tokens = [];
  for (const role of ROLES) {
    const { secret: code } = await post("/sign-in/create", { name: `${role}1`, role }, shell);
    const { session = "" } = await post("/sign-in/link", { code }, page);
    sessions.push({ ...page, "x-grate-session": session });
    const { secret = "" } = await post("/token", { title: "test", role }, { ...shell, "x-grate-user": `${role}1` });
    tokens.push({ ...page, "x-grate-token": secret });
  }
  askers = [page, ...sessions, ...tokens, shell];
});

afterAll(async () => {
  await collector?.stop();
  rmSync(directory, { recursive: true });
});

function ask(method: string, path: string, headers: Record<string, string>, body: object = {}): Promise<Response> {
  const json = method === "POST" && { body: JSON.stringify(body) };
  const sent = { "content-type": "application/json", ...headers };
  return fetch(`http://127.0.0.1:${port}${path}`, { method, headers: sent, ...json });
}

const expected = new Map(Object.entries(TABLE).map(([name, row]) => [name.trim(), row.match(/\w+/g) ?? []]));

test("the table has every action and every question of the collector", async () => {
  const offered = [];
  for (const method of ["GET", "POST"]) {
    // The answer for an unknown name lists those that exist.
    const text = await (await ask(method, "/nosuch", askers.at(-1) ?? {})).text();
    offered.push(...(text.match(/\/[a-z/-]+/g) ?? []).map((path) => `${method} ${path}`));
  }
  // Neither needs permission: the first is open, and the other would sign the askers out.
  const others = ["GET /livez", "POST /sign-out"];
  expect([...expected.keys(), ...others].sort()).toEqual(offered.sort());
});

test.each([...expected])("%s", async (name, row) => {
  const [method = "", path = ""] = name.split(" ");
  const found = [];
  for (const headers of askers) {
    const { status } = await ask(method, path, headers);
    // Signing in also answers 401 if the proof is missing; with an empty body, it does not get that far.
    found.push([401, 403].includes(status) ? String(status) : "ok");
  }
  expect(found).toEqual(row);
});

test.each([...expected.keys()])("without a token of the collector, nobody gets %s", async (name) => {
  const [method = "", path = ""] = name.split(" ");
  const headers = { authorization: "Bearer wrong", "x-grate-user": "root" };
  expect((await ask(method, path, headers)).status).toBe(401);
});
