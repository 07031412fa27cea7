/**
 * Tests sign-in, changes and read access with a fake control port. The viewer only forwards requests and does not make
 * access decisions.
 */
import { connect, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { Me } from "../../../core/control-port/people-response.js";
import { getRolePermissions } from "../../../core/model/people/people.js";
import { CollectorNotConnected, CollectorRejected, CollectorUnreachable } from "../../../viewer/client/client.js";
import { CHANGE_BYTES_MAX, CONCURRENT_CHANGES_MAX, SIGN_IN_BYTES_MAX } from "../../../viewer/http/routes/people.js";
import { CACHE_TTL_MS, OUTAGE_GRACE_MS } from "../../../viewer/http/visitors.js";
import { FakeControl, READER } from "../support/fake-control.js";
import { createSessionRequestHeaders } from "../support/session.js";
import { makeViewerApp, type ViewerApp } from "../support/viewer-app.js";

const OPERATOR: Me = {
  name: "op1",
  role: "operator",
  via: "session",
  permissions: getRolePermissions("operator"),
  jobs: "all",
  signInMethods: ["link"],
};
const SECRET = "s".repeat(43);
const COOKIE = createSessionRequestHeaders(SECRET);
const HOST = "monitor.example.org";
const POST = { host: HOST, "content-type": "application/json", "x-grate-request": "click-0001" };

let viewer: ViewerApp;
/** Requests forwarded to the control port. */
let forwarded: { path: string; body?: string | undefined; headers: Readonly<Record<string, string>> }[];

beforeEach(async () => {
  viewer = await makeViewerApp(undefined, {}, { proxy: { user: "X-Remote-User", groups: "X-Remote-Groups" } });
  await viewer.pull();
  forwarded = [];
  viewer.control.identify = (headers) => (headers["x-grate-session"] === SECRET ? OPERATOR : READER);
  viewer.control.respond = (request, headers) => {
    forwarded.push({ ...request, headers });
    return { status: 200, text: '{"id":"s1"}' };
  };
});
afterEach(() => viewer.close());

const get = (url: string, headers: Readonly<Record<string, string>> = {}) =>
  viewer.app.inject({ url: `/api/v1${url}`, headers: { host: HOST, ...headers } });
const post = (url: string, headers: Readonly<Record<string, string | undefined>> = {}, body = '{"a":1}') => {
  const supplied = Object.entries({ ...POST, ...headers }).filter((entry): entry is [string, string] => !!entry[1]);
  return viewer.app.inject({
    method: "POST",
    url: `/api/v1${url}`,
    payload: body,
    headers: Object.fromEntries(supplied),
  });
};
const countLookups = () => viewer.control.requests.filter((request) => request.startsWith("/me")).length;

describe("a change", () => {
  test("reaches the collector unchanged, with headers that identify the sender", async () => {
    const response = await post("/do/silence/end", { ...COOKIE, origin: `https://${HOST}` }, '{"id": "s1"}');
    expect([response.statusCode, response.json()]).toEqual([200, { id: "s1" }]);
    expect(forwarded).toEqual([
      {
        path: "/silence/end",
        body: '{"id": "s1"}',
        headers: {
          "x-grate-session": SECRET,
          "x-grate-request": "click-0001",
          "x-grate-client": "127.0.0.1",
          "x-grate-origin": encodeURIComponent(`https://${HOST}`),
        },
      },
    ]);
  });

  test.each([
    [400, "hosts: expected at least one", ""],
    [401, "sign in to do this", ""],
    [403, "this action requires the role operator; eva has the role user", ""],
    [409, "acknowledged by op1 at 14:02: fan ordered", ""],
    [422, "this covers 40 hosts", ""],
    [429, "too many failed attempts; try again in 3 min", "180"],
    [503, "nothing was changed: the audit log cannot be written", ""],
  ])("returns status %i with the collector's message", async (status, messageText, retryAfter) => {
    viewer.control.respond = () => ({ status, text: `${messageText}\n`, retryAfter });
    const response = await post("/do/acknowledge", COOKIE);
    expect([response.statusCode, response.headers["content-type"], response.headers["retry-after"] ?? ""]).toEqual([
      status,
      "application/problem+json; charset=utf-8",
      retryAfter,
    ]);
    expect(response.json()).toMatchObject({ status, detail: messageText });
  });

  test.each([
    ["nothing is listening", new CollectorNotConnected("gone"), 503, "nothing was changed: gone"],
    [
      "the collector does not respond",
      new CollectorUnreachable("late"),
      504,
      "the collector has not responded yet; you can safely try again",
    ],
  ])("returns an error when %s", async (_label, error, status, detail) => {
    viewer.control.respond = () => {
      throw error;
    };
    expect((await post("/do/acknowledge", COOKIE)).json()).toMatchObject({ status, detail });
  });

  test("is refused if the viewer has no token", async () => {
    viewer.control.isOpen = false;
    expect((await post("/do/acknowledge")).statusCode).toBe(503);
  });

  test.each([
    ["a request from another site", { origin: "https://evil.example" }, 403],
    ["a request from another port on this host", { origin: `https://${HOST}:8443` }, 403],
    ["a page without an origin, such as a sandbox", { origin: "null" }, 403],
    ["a request that the browser marks as cross-site", { "sec-fetch-site": "cross-site" }, 403],
    ["a request from another host in this domain", { "sec-fetch-site": "same-site" }, 403],
    ["a request without the header that a form cannot send", { "x-grate-request": undefined }, 403],
    ["a form", { "content-type": "application/x-www-form-urlencoded" }, 415],
    ["a form that looks like JSON", { "content-type": "text/plain" }, 415],
    ["another host", { host: "evil.example", origin: "https://evil.example" }, 421],
  ])("rejects %s", async (_label, headers, status) => {
    for (const path of ["/do/acknowledge", "/sign-in/link", "/sign-in/password", "/sign-out"]) {
      expect((await post(path, { ...COOKIE, ...headers })).statusCode, path).toBe(status);
    }
    expect(forwarded).toEqual([]);
  });

  test.each([{ origin: `https://${HOST}:443` }, { origin: `http://${HOST}`, host: `${HOST}:80` }, {}])(
    "treats %j as same-site",
    async (headers) => {
      expect((await post("/do/acknowledge", { ...COOKIE, ...headers })).statusCode).toBe(200);
    },
  );

  test.each([
    "sign-in/link",
    "sign-out",
    "..%2Fsign-out",
    "__proto__",
    "a/b/c",
    "silence?x",
    "Silence",
    "silence%00",
    "x".repeat(10_000),
  ])("is rejected for the unknown action %s", async (action) => {
    expect((await post(`/do/${action.replace("?", "%3F")}`, COOKIE)).statusCode).toBeGreaterThanOrEqual(400);
    expect(forwarded).toEqual([]);
  });

  test.each([
    ["/do/silence", CHANGE_BYTES_MAX],
    ["/sign-in/password", SIGN_IN_BYTES_MAX],
  ])("%s has a body size limit", async (path, bytesMax) => {
    expect((await post(path, COOKIE, " ".repeat(bytesMax + 1))).statusCode).toBe(413);
    expect(forwarded).toEqual([]);
  });

  test("slow uploads from many addresses hold no slots", async () => {
    await viewer.app.listen({ port: 0, host: "127.0.0.1" });
    const { port } = viewer.app.server.address() as { port: number };
    const head = Object.entries({ ...POST, "content-length": "100" }).map(([name, value]) => `${name}: ${value}\r\n`);
    let requests = 0;
    viewer.app.server.on("request", () => requests++);
    const open = (path: string, i: number) =>
      connect(port, "127.0.0.1", function (this: Socket) {
        this.write(`POST /api/v1${path} HTTP/1.1\r\n${head.join("")}x-forwarded-for: 10.0.0.${i}\r\n\r\n{`);
      }).on("error", () => {});
    const slow = Array.from({ length: 2 * CONCURRENT_CHANGES_MAX }, (_, i) =>
      ["/do/note", "/sign-in/password"].map((path) => open(path, i)),
    ).flat();
    onTestFinished(() => slow.forEach((socket) => void socket.destroy()));
    await expect.poll(() => requests).toBe(slow.length);
    expect((await post("/do/acknowledge", COOKIE)).statusCode).toBe(200);
    viewer.control.respond = () => ({ status: 401, text: "sign in to do this" });
    expect((await post("/do/acknowledge")).json().detail).toBe("sign in to do this");
  });

  test.each([
    [403, 403],
    [400, 413],
  ])("a large body from a non-operator is not read: the collector's %i becomes %i", async (status, expected) => {
    const bodies: unknown[] = [];
    viewer.control.respond = ({ body }) => {
      bodies.push(body);
      return { status };
    };
    const request = { method: "POST", url: "/api/v1/do/silence", headers: POST, payload: "1".repeat(5_000) } as const;
    expect([(await viewer.app.inject(request)).statusCode, bodies]).toEqual([expected, [""]]);
  });

  test.each(["GET", "HEAD", "PUT", "DELETE"] as const)("a %s request cannot make changes", async (method) => {
    for (const path of ["/do/acknowledge", "/sign-in/link", "/sign-out"]) {
      const response = await viewer.app.inject({ method, url: `/api/v1${path}`, headers: { ...POST, ...COOKIE } });
      expect(response.statusCode, path).toBeGreaterThanOrEqual(400);
    }
    expect(forwarded).toEqual([]);
  });
});

describe("signing in", () => {
  test.each(["link", "password"])("with %s splits the session between an HttpOnly cookie and a key", async (method) => {
    viewer.control.respond = () => ({ status: 200, text: JSON.stringify({ session: SECRET, me: OPERATOR }) });
    const response = await post(`/sign-in/${method}`, { origin: `https://${HOST}` });
    const [cookie = "", ...attributes] = String(response.headers["set-cookie"]).split("; ");
    expect(attributes).toEqual(["Path=/", "Max-Age=2592000", "Secure", "HttpOnly", "SameSite=Strict"]);
    const key = String(response.headers["x-grate-key"]);
    expect((await get("/me", { cookie, "x-grate-key": key })).json()).toEqual(OPERATOR);
    expect(JSON.stringify(response.headers)).not.toContain(SECRET);
    expect(response.json()).toEqual(OPERATOR);
    expect(response.body).not.toContain(SECRET);
  });

  test("with munge accepts munge's output and returns a link for the terminal", async () => {
    const link = { secret: SECRET, name: "eva", role: "user", expiresMs: 1, pages: ["https://grate.example.org/"] };
    viewer.control.respond = (request, headers) => {
      forwarded.push({ ...request, headers });
      return { status: 200, text: JSON.stringify(link) };
    };
    // A site that obtained the credential must not be able to impersonate the intended site.
    const headers = { host: HOST, "content-type": "application/x-www-form-urlencoded", origin: "https://evil.example" };
    const payload = "MUNGE:Aw+/=:\n";
    const response = await viewer.app.inject({ method: "POST", url: "/api/v1/sign-in/munge", headers, payload });
    expect(forwarded.at(-1)).toMatchObject({
      path: "/sign-in/munge",
      body: '{"credential":"MUNGE:Aw+/=:"}',
      headers: { "x-grate-origin": encodeURIComponent(`http://${HOST}`) },
    });
    expect(response.body).toContain(`sign in as eva:\nhttps://grate.example.org/sign-in#${SECRET}\n`);
    expect(response.headers["set-cookie"]).toBeUndefined();
  });

  test.each([200, 503])("signing out removes the cookie, even if the collector responds with %i", async (status) => {
    viewer.control.respond = () => ({ status, text: "{}" });
    const response = await post("/sign-out", COOKIE);
    expect(response.statusCode).toBe(status);
    expect(response.headers["set-cookie"]).toMatch(/^__Host-grate-0=; Path=\/; Max-Age=0; /);
    expect(response.headers["x-grate-key"]).toBe("");
  });
});

describe("the sender of a request", () => {
  const getForwardedCredentials = async (headers: Readonly<Record<string, string>>) => {
    await get("/runs", headers);
    const { "x-grate-client": _, "x-grate-origin": __, ...rest } = forwarded.at(-1)?.headers ?? {};
    return rest;
  };

  test.each<[string, Record<string, string>, Record<string, string>]>([
    ["nobody", {}, {}],
    ["a session", COOKIE, { "x-grate-session": SECRET }],
    ["a session among other cookies", { ...COOKIE, cookie: `a=1; ${COOKIE.cookie}; b` }, { "x-grate-session": SECRET }],
    [
      "two sessions, one of them planted by an attacker",
      { ...COOKIE, cookie: `${COOKIE.cookie}; __Host-grate-0=other` },
      {},
    ],
    ["a session for another port", createSessionRequestHeaders(SECRET, 8_660), {}],
    ["a cookie without its key", { cookie: COOKIE.cookie }, {}],
    ["a key without its cookie", { "x-grate-key": COOKIE["x-grate-key"] }, {}],
    ["a cookie that another port has replaced", { ...COOKIE, cookie: createSessionRequestHeaders(SECRET).cookie }, {}],
    ["a planted cookie with a whole session", { cookie: `__Host-grate-0=${btoa(SECRET).replaceAll("=", "")}` }, {}],
    ["no session", { cookie: "__Host-grate-0=a b; __proto__=1" }, {}],
    ["a script", { authorization: "Bearer grate_abc-1" }, { "x-grate-token": "grate_abc-1" }],
    ["a password for the site's proxy", { authorization: "Basic YTpi" }, {}],
    ["a client's self-reported identity", { "x-grate-session": "a", "x-grate-user": "root", "x-grate-token": "b" }, {}],
    ["a proxy secret without a user name", { "x-grate-proxy": "secret" }, {}],
    [
      "a user name without a proxy secret (forwarded only for logging)",
      { "x-remote-user": "root" },
      { "x-grate-proxy": "", "x-grate-proxy-user": "root" },
    ],
    [
      "a proxy-authenticated user",
      { "x-grate-proxy": "a b", "x-remote-user": Buffer.from("Жанна").toString("latin1"), "x-remote-groups": "a, b" },
      {
        "x-grate-proxy": "a%20b",
        "x-grate-proxy-user": encodeURIComponent("Жанна"),
        "x-grate-proxy-groups": "a%2C%20b",
      },
    ],
  ])("handles %s", async (_label, headers, expected) => {
    expect(await getForwardedCredentials(headers)).toEqual(expected);
  });

  test.each([{ origin: "http://localhost" }, { "x-forwarded-host": "localhost" }])(
    "a read-only client cannot claim to be on this machine: %j",
    async (headers) => {
      await get("/runs", headers);
      expect(forwarded.at(-1)?.headers["x-grate-origin"]).toBe(encodeURIComponent(`http://${HOST}`));
    },
  );

  test("is looked up once every ten seconds, with one lookup shared by all anonymous readers", async () => {
    for (const path of ["/overview", "/alerts", "/me", "/overview"]) expect((await get(path)).statusCode).toBe(200);
    expect(countLookups()).toBe(1);
    await Promise.all([get("/me", COOKIE), get("/overview", COOKIE)]);
    expect(countLookups()).toBe(2);
    await viewer.clock.advance(CACHE_TTL_MS);
    await get("/overview");
    expect(countLookups()).toBe(3);
  });

  test.each(["/sign-out", "/do/session/end", "/do/token/end", "/do/people/revoke"])(
    "is looked up again immediately after %s",
    async (path) => {
      expect((await get("/me", COOKIE)).json()).toEqual(OPERATOR);
      viewer.control.identify = () => READER;
      await post(path, COOKIE);
      expect((await get("/me", COOKIE)).json()).toEqual(READER);
    },
  );

  test("stays cached for ten minutes while the collector is not responding", async () => {
    expect((await get("/me", COOKIE)).json()).toEqual(OPERATOR);
    viewer.control.identify = () => {
      throw new CollectorUnreachable("gone");
    };
    await get("/me");
    await viewer.clock.advance(OUTAGE_GRACE_MS - 1);
    expect((await get("/me", COOKIE)).json()).toEqual(OPERATOR);
    await viewer.clock.advance(CACHE_TTL_MS);
    expect((await get("/me", COOKIE)).statusCode).toBe(504);
    viewer.control.identify = () => READER;
    expect((await get("/me", COOKIE)).json()).toEqual(READER);
  });

  test("is identified within two seconds if the collector hangs but has responded before", async () => {
    await get("/me", COOKIE);
    await viewer.clock.advance(CACHE_TTL_MS);
    vi.spyOn(FakeControl.prototype, "read").mockReturnValue(new Promise(() => {}));
    const pending = get("/me", COOKIE);
    await expect.poll(() => vi.mocked(FakeControl.prototype.read).mock.calls.length).toBe(1);
    await viewer.clock.advance(2_000);
    expect((await pending).json()).toEqual(OPERATOR);
    vi.restoreAllMocks();
  });

  test("a script with a wrong token gets an error rather than the public data", async () => {
    viewer.control.identify = () => {
      throw new CollectorRejected("unknown", "the token is invalid or has expired");
    };
    const response = await get("/overview", { authorization: "Bearer grate_old" });
    expect([response.statusCode, response.json().detail]).toEqual([401, expect.stringMatching(/has expired$/)]);
  });

  test("allows everyone to read if the collector is an older version or has no control port", async () => {
    viewer.control.isOpen = false;
    expect((await get("/me")).json()).toMatchObject({ name: "", permissions: ["read"], signInMethods: [] });
    expect((await get("/overview")).statusCode).toBe(200);
  });
});

test.each(["read", "none"] as const)(
  "a viewer without a token uses its own anonymous access setting: %s",
  async (anonymous) => {
    const { app, control, close } = await makeViewerApp(undefined, {}, { access: { anonymous } });
    control.isOpen = false;
    const { statusCode } = await app.inject({ url: "/api/v1/alerts", headers: { host: HOST } });
    expect(statusCode).toBe(anonymous === "read" ? 200 : 401);
    await close();
  },
);

describe("anonymous: none", () => {
  beforeEach(() => {
    viewer.control.identify = ({ "x-grate-session": session, "x-grate-token": token }) =>
      session === SECRET || token === "grate_grafana" ? OPERATOR : { ...READER, permissions: [] };
  });

  test("only pages without data and routes that the collector checks itself are accessible", async () => {
    const open: string[] = [];
    for (const [route, methods] of viewer.routes) {
      if (!methods.includes("GET")) continue;
      const url = route.replaceAll(/:\w+|\*/g, "x");
      const { body } = await viewer.app.inject({ url, headers: { host: HOST, accept: "text/event-stream, */*" } });
      if (!body.includes("sign in to see this")) open.push(route);
    }
    const pages = ["/", "/host/:cluster/:host", "/jobs", "/alerts", "/compare", "/explore", "/view", "/status"];
    const people = ["me", "people/sessions", "people/tokens", "people/audit", "runs", "commands", "notes", "processes"];
    expect(open.sort()).toEqual(
      [
        ...pages,
        "/runbooks",
        "/runbooks/:trigger",
        "/run",
        "/people",
        "/sign-in",
        "/assets/*",
        "/job/:id",
        "/job/:cluster/:id",
        ...people.map((path) => `/api/v1/${path}`),
      ].sort(),
    );
  });

  test("no route uses the session of a cookie that comes without its key", async () => {
    const identify = vi.spyOn(viewer.control, "identify");
    const headers = { ...POST, cookie: COOKIE.cookie, "x-forwarded-proto": "https", accept: "text/event-stream, */*" };
    for (const [route, methods] of viewer.routes) {
      const url = route.replaceAll(/:\w+|\*/g, "x");
      await viewer.app.inject(
        methods.includes("GET") ? { url, headers } : { method: "POST", url, headers, body: "{}" },
      );
    }
    const sent = [...forwarded.map((request) => request.headers), ...identify.mock.calls.flat()];
    expect(new Set(sent.map((each) => each["x-grate-session"]))).toEqual(new Set([undefined]));
  });

  test("Grafana can read using a token", async () => {
    const headers = { host: HOST, authorization: "Bearer grate_grafana" };
    const response = await viewer.app.inject({ url: "/prometheus/api/v1/query?query=up", headers });
    expect(response.statusCode).toBe(200);
  });
});

test("closes the live stream within ten seconds after its session is revoked", async () => {
  await viewer.app.listen({ port: 0, host: "127.0.0.1" });
  const { port } = viewer.app.server.address() as { port: number };
  const open = (headers: Record<string, string>) =>
    fetch(`http://127.0.0.1:${port}/api/v1/events`, { headers: { accept: "text/event-stream", ...headers } });
  const [mine, others] = [await open(createSessionRequestHeaders(SECRET, port)), await open({})];
  const ended = mine.text().then(
    () => "ended",
    () => "ended",
  );
  await viewer.clock.advance(CACHE_TTL_MS);
  expect(viewer.hub.size).toBe(2);
  viewer.control.identify = () => READER;
  await viewer.clock.advance(CACHE_TTL_MS);
  expect(await ended).toBe("ended");
  await others.body?.cancel();
});
