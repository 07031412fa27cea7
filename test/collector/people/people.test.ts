/** Who is asking: links, the proxy, tokens, and roles that change meanwhile. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { AuditRecord } from "../../../collector/people/audit-log.js";
import { People } from "../../../collector/people/people.js";
import type { SignInMethods } from "../../../collector/people/sign-in/method.js";
import { createLogger } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Role } from "../../../core/model/people/people.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { MemoryCredentials, madePeople } from "../../support/fake-people.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const SHELL = { authorization: `Bearer ${"c".repeat(43)}`, "x-grate-user": "root" };
const PAGE = { authorization: `Bearer ${"v".repeat(43)}`, "x-grate-client": "10.1.2.3" };

type Headers = Readonly<Record<string, string>>;
type Answer = Readonly<Record<string, string>>;

let directory: string;
let clock: VirtualClock;
let store: MemoryCredentials;
let log: string[];
let audit: AuditRecord[];
let people: People;
/** What may change while the collector runs. */
let config: Readonly<Record<string, unknown>>;
let groups: Record<string, readonly string[]>;
let methods: SignInMethods;
let pages: string[];

function start(): void {
  people = new People({
    ...madePeople({ config: () => config, groups, store, methods: () => methods, pages: () => pages }),
    controlToken: "c".repeat(43),
    viewerToken: "v".repeat(43),
    clock,
    audit: { path: "", write: (record) => void audit.push(record) },
    logger: createLogger("test", "warn", { write: (line) => void log.push(line) }),
  });
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-people-"));
  clock = new VirtualClock();
  store = new MemoryCredentials();
  [log, audit, config, groups, methods] = [[], [], {}, {}, {}];
  pages = ["http://grate.localhost:8660/"];
  start();
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Name and role of the person identified by these headers. */
async function who(headers: Headers, method = "GET"): Promise<string> {
  const caller = await people.callers.callerOf({ headers, method });
  return caller === undefined ? "rejected" : `${caller.name || "nobody"} ${caller.role} ${caller.via}`;
}

let requests = 0;
async function post(path: string, body: object, headers: Headers, id = `request-${++requests}`): Promise<Answer> {
  const caller = await people.callers.callerOf({ headers, method: "POST" });
  const action = people.actions[path];
  if (caller === undefined || action === undefined) throw new Error(`BUG: ${path}`);
  return (await action.run(body, caller, id)) as Answer;
}

async function signedIn(name: string, role?: Role): Promise<Headers> {
  const { secret: code } = await post("/sign-in/create", { name, role }, SHELL);
  const { session = "" } = await post("/sign-in/link", { code }, PAGE);
  return { ...PAGE, "x-grate-session": session };
}

describe("without configuration", () => {
  test.each<[who: string, headers: Headers, method?: string]>([
    ["rejected", {}],
    ["rejected", { authorization: "Bearer x" }],
    ["root admin shell", SHELL],
    ["nobody admin shell", { authorization: SHELL.authorization }],
    ["__proto__ admin shell", { ...SHELL, "x-grate-user": "__proto__" }],
    ["nobody admin shell", { ...SHELL, "x-grate-user": "x".repeat(10_000) }],
    ["nobody anonymous anonymous", PAGE],
    // Only a shell may state a name.
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-user": "root" }],
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-session": "x".repeat(43) }],
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-session": "__proto__" }],
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-proxy-user": "root", "x-grate-proxy": "" }],
  ])("it is %s for %o", async (expected, headers) => {
    expect(await who(headers)).toBe(expected);
  });

  test("a shell must say who makes a change", async () => {
    await expect(who({ authorization: SHELL.authorization }, "POST")).rejects.toThrow(
      "expected the header x-grate-user",
    );
  });

  test.each([
    ["127.0.0.1", "http://127.0.0.1:8660", "all"],
    ["::1", "http://grate.localhost:8660", "all"],
    ["10.1.2.3", "http://head1:8660", "none"],
    // A proxy on this machine that does not say for whom it asks.
    ["127.0.0.1", "https://grate.example.org", "none"],
    ["", "", "none"],
  ])("somebody at %j who has opened %j and has not signed in sees names of jobs: %s", async (client, origin, jobs) => {
    const headers = { ...PAGE, "x-grate-client": client, "x-grate-origin": encodeURIComponent(origin) };
    const caller = await people.callers.callerOf({ headers, method: "GET" });
    expect(caller?.jobs).toBe(jobs);
    // Behind a proxy for HTTPS, everybody may seem to be at this machine.
    pages = ["https://grate.example.org/", ...pages];
    expect((await people.callers.callerOf({ headers, method: "GET" }))?.jobs).toBe("none");
  });
});

describe("a link", () => {
  test("signs in anyone who can read the control token as an admin", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const { session = "" } = await post("/sign-in/link", { code }, PAGE);
    expect(await who({ ...PAGE, "x-grate-session": session })).toBe("root admin session");
    expect(audit).toEqual([
      { by: "root", via: "session", from: "10.1.2.3", action: "/sign-in/link", asked: { role: "admin" } },
    ]);
  });

  test("works once; a repeated request gets the same session, even after a restart", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const first = await post("/sign-in/link", { code }, PAGE, "the-request");
    start();
    expect(await post("/sign-in/link", { code }, PAGE, "the-request")).toEqual(first);
    await expect(post("/sign-in/link", { code }, PAGE, "another-request")).rejects.toThrow(
      "has been used or has expired",
    );
    expect(store.load().filter(({ kind }) => kind === "session")).toHaveLength(1);
  });

  test("signs in only one of two people who open it at once", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const both = await Promise.allSettled([
      post("/sign-in/link", { code }, PAGE),
      post("/sign-in/link", { code }, PAGE),
    ]);
    expect(both.map(({ status }) => status)).toEqual(["fulfilled", "rejected"]);
  });

  test("is not used up while sessions cannot be stored", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    store.fault = new Error("the disk is full");
    await expect(post("/sign-in/link", { code }, PAGE)).rejects.toThrow("nothing was changed: the disk is full");
    store.fault = undefined;
    start();
    await expect(post("/sign-in/link", { code }, PAGE)).resolves.toHaveProperty("session");
  });

  test("works for five minutes", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    clock.skip(5 * MINUTE_MS);
    await expect(post("/sign-in/link", { code }, PAGE)).rejects.toThrow("has been used or has expired");
  });

  test.each([
    ["https://grate.example.org", true],
    ["http://grate.localhost:8660", true],
    ["http://127.0.0.1:8660", true],
    ["http://[::1]:8660", true],
    ["http://grate.example.org", false],
    ["http://localhost.example.org", false],
  ])("opened at %s: %s", async (origin, isSafe) => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const answer = post("/sign-in/link", { code }, { ...PAGE, "x-grate-origin": encodeURIComponent(origin) });
    if (isSafe) await expect(answer).resolves.toHaveProperty("session");
    else await expect(answer).rejects.toThrow("signing in needs HTTPS");
  });

  test("is not a session, and a session is not a link", async () => {
    const { secret: code = "" } = await post("/sign-in/create", {}, SHELL);
    expect(await who({ ...PAGE, "x-grate-session": code })).toBe("nobody anonymous anonymous");
    const { session: other } = await post("/sign-in/link", { code }, PAGE);
    await expect(post("/sign-in/link", { code: other }, PAGE)).rejects.toThrow("has been used");
  });
});

test("signing out ends the session, and repeating it does no harm", async () => {
  const [eva, other] = [await signedIn("eva", "operator"), await signedIn("eva", "operator")];
  await post("/sign-out", {}, eva);
  await post("/sign-out", {}, eva);
  expect([await who(eva), await who(other)]).toEqual(["nobody anonymous anonymous", "eva operator session"]);
});

describe("roles follow the configuration", () => {
  const access = { admins: ["root", "%hpc-admin"], operators: ["%support", "max"], users: ["%staff"] };

  test("a session gets and loses them with names and groups", async () => {
    config = { access };
    groups["eva"] = ["staff", "support"];
    const eva = await signedIn("eva");
    expect(await who(eva)).toBe("eva operator session");
    groups["eva"] = ["staff", "hpc-admin"];
    expect(await who(eva)).toBe("eva admin session");
    groups["eva"] = ["staff"];
    expect(await who(eva)).toBe("eva user session");
    config = { access: { ...access, operators: ["eva"] } };
    expect(await who(eva)).toBe("eva operator session");
    config = { access: { users: [] } };
    expect(await who(eva)).toBe("nobody anonymous anonymous");
  });

  test("a session ends with the account, even if the configuration has the name", async () => {
    config = { access };
    groups["max"] = ["max"];
    const max = await signedIn("max");
    expect(await who(max)).toBe("max operator session");
    groups["max"] = [];
    expect(await who(max)).toBe("nobody anonymous anonymous");
  });

  test("a role from the control token lasts as long as the session", async () => {
    config = { access };
    const guest = await signedIn("guest", "operator");
    expect(await who(guest)).toBe("guest operator session");
    await expect(post("/token", { title: "bot", role: "operator" }, guest)).rejects.toThrow(
      'this needs the role operator, but "access" in the configuration gives guest the role anonymous',
    );
  });

  test("an admin by configuration cannot give roles that the configuration does not", async () => {
    config = { access };
    const root = await signedIn("root");
    await expect(post("/sign-in/create", { name: "guest", role: "admin" }, root)).rejects.toThrow(
      "gives guest the role",
    );
    await expect(post("/sign-in/create", { name: "max", role: "operator" }, root)).resolves.toHaveProperty("secret");
  });

  test("nobody can read without signing in if anonymous is none", async () => {
    config = { access: { anonymous: "none" } };
    expect((await people.callers.callerOf({ headers: PAGE, method: "GET" }))?.permissions).toEqual([]);
  });
});

describe("the proxy", () => {
  const secretFile = () => join(directory, "secret");
  const proxied = (user: string, more: Headers = {}) => ({
    ...PAGE,
    "x-grate-proxy": "s3cret",
    "x-grate-proxy-user": encodeURIComponent(user),
    ...more,
  });
  beforeEach(() => {
    writeFileSync(secretFile(), "s3cret\n");
    const proxy = { secret: { file: secretFile() }, groups: "X-Remote-Groups" };
    config = { access: { admins: ["%hpc admin"], operators: ["%support"] }, proxy };
  });

  test.each<[who: string, user: string, more?: Headers]>([
    ["eva user proxy", "eva"],
    ["eva admin proxy", "eva", { "x-grate-proxy-groups": "staff%2C%20hpc%20admin" }],
    ["eva operator proxy", "eva", { "x-grate-proxy-groups": "staff;support" }],
    ["max operator proxy", "max"],
    // What the proxy says about groups counts, not the machine.
    ["max user proxy", "max", { "x-grate-proxy-groups": "" }],
    ["%support user proxy", "%support"],
    ["__proto__ user proxy", "__proto__"],
    ["nobody anonymous anonymous", "eva", { "x-grate-proxy": "guessed" }],
    ["nobody anonymous anonymous", "eva", { "x-grate-proxy": "" }],
  ])("makes it %s for %j with %o", async (expected, user, more) => {
    groups["max"] = ["support"];
    expect(await who(proxied(user, more))).toBe(expected);
  });

  test("passes on groups that a browser has sent, unless it is configured to set them", async () => {
    config = { ...config, proxy: { secret: { file: secretFile() } } };
    expect(await who(proxied("eva", { "x-grate-proxy-groups": "hpc%20admin" }))).toBe("eva user proxy");
  });

  test.each(["x".repeat(10_000), "eva\nroot"])("sends a name that cannot be one: %.20j", async (user) => {
    await expect(who(proxied(user))).rejects.toThrow("the proxy sends an invalid user name");
  });

  test("a forged header is logged, though not each time", async () => {
    for (let i = 0; i < 100; i++) await who(proxied("root", { "x-grate-proxy": "guessed" }));
    expect(log.join().match(/without the proxy's secret/g)).toHaveLength(1);
    expect(log.join()).toContain('"from":"10.1.2.3"');
  });

  test("signs nobody in while its secret cannot be read", async () => {
    rmSync(secretFile());
    expect(await who(proxied("eva"))).toBe("nobody anonymous anonymous");
    expect(log.join()).toContain("cannot read the proxy's secret");
  });
});

describe("a token", () => {
  const withToken = (secret = "") => ({ ...PAGE, "x-grate-token": secret });

  test("has no more than its role, and no more than its owner", async () => {
    config = { access: { operators: ["%support"] } };
    groups["eva"] = ["support"];
    const eva = await signedIn("eva");
    const { secret: reader } = await post("/token", { title: "grafana" }, eva);
    const { secret: bot } = await post("/token", { title: "chat", role: "operator" }, eva);
    await expect(post("/token", { title: "x", role: "admin" }, eva)).rejects.toThrow("eva has the role operator");
    expect([await who(withToken(reader)), await who(withToken(bot))]).toEqual(["eva user token", "eva operator token"]);
    groups["eva"] = ["staff"];
    expect(await who(withToken(bot))).toBe("eva user token");
  });

  test("from an admin by the control token keeps its role without configuration", async () => {
    const { secret } = await post("/token", { title: "bot", role: "operator", forMs: 60 * MINUTE_MS }, SHELL);
    expect(await who(withToken(secret))).toBe("root operator token");
    clock.skip(60 * MINUTE_MS);
    await expect(who(withToken(secret))).rejects.toThrow("the token is wrong or has expired");
  });

  test("is created once by a repeated request, and can only be ended by its owner or an admin", async () => {
    const [eva, max] = [await signedIn("eva"), await signedIn("max")];
    const first = await post("/token", { title: "grafana" }, eva, "the-request");
    expect(await post("/token", { title: "grafana" }, eva, "the-request")).toEqual(first);
    const read = async (headers: Headers) => {
      const caller = await people.callers.callerOf({ headers, method: "GET" });
      return caller && people.reads["/people/tokens"]?.read(new URLSearchParams(), caller);
    };
    const { secret: _, ...shown } = first;
    expect([await read(eva), await read(max), await read(SHELL)]).toEqual([
      { tokens: [shown] },
      { tokens: [] },
      { tokens: [shown] },
    ]);
    const { id } = first;
    await expect(post("/token/end", { id }, max)).rejects.toThrow("there is no token");
    expect(await post("/token/end", { id }, eva)).toEqual({ id });
    expect(await post("/token/end", { id }, SHELL)).toEqual({ id });
    await expect(who(withToken(first["secret"]))).rejects.toThrow("wrong or has expired");
  });
});

describe("a password", () => {
  const right = { name: "eva", password: "right" };
  beforeEach(() => {
    groups["eva"] = ["support"];
    methods = {
      password: {
        highestRole: "admin",
        async verify({ body }) {
          const { name, password } = body as typeof right;
          if (password === "broken") throw new Rejection("unavailable", "signing in by password does not work now");
          if (password !== "right") throw new Rejection("unknown", "wrong name or password");
          return name;
        },
      },
    };
  });
  const signIn = (body: object, from = "10.1.2.3") =>
    post("/sign-in/password", body, { ...PAGE, "x-grate-client": from });

  test("signs in if the method is configured, with no higher role than the method allows", async () => {
    config = { access: { operators: ["eva"] } };
    const { session = "" } = await signIn(right);
    const eva = { ...PAGE, "x-grate-session": session };
    expect(await who(eva)).toBe("eva operator session");
    const { password } = methods;
    methods = { password: password && { ...password, highestRole: "user" } } as SignInMethods;
    expect(await who(eva)).toBe("eva user session");
    methods = {};
    expect(await who(eva)).toBe("nobody anonymous anonymous");
    await expect(signIn(right)).rejects.toThrow("signing in by password is not configured here");
  });

  test("can be guessed five times for each name and address, even in parallel", async () => {
    const guesses = Array.from({ length: 9 }, () => signIn({ ...right, password: "x" }).catch(({ kind }) => kind));
    expect(await Promise.all(guesses)).toEqual([...Array(5).fill("unknown"), ...Array(4).fill("excessive")]);
    await expect(signIn(right)).rejects.toMatchObject({ kind: "excessive", retryAfterMs: 15 * MINUTE_MS });
    await expect(signIn(right, "10.9.9.9")).resolves.toHaveProperty("session");
    await expect(signIn({ ...right, name: "max" })).resolves.toHaveProperty("session");
    clock.skip(15 * MINUTE_MS);
    await expect(signIn(right)).resolves.toHaveProperty("session");
  });

  test("counts for a name however it is written", async () => {
    for (const name of ["eva", "Eva", "eVa", "evA", "EVA"]) await signIn({ name, password: "x" }).catch(() => {});
    await expect(signIn(right)).rejects.toMatchObject({ kind: "excessive" });
    expect(audit.filter(({ rejected }) => rejected === "wrong name or password")).toHaveLength(5);
  });

  test("does not count against anybody while the service is broken, nor fill the audit log", async () => {
    for (let i = 0; i < 9; i++)
      await expect(signIn({ ...right, password: "broken" })).rejects.toThrow("does not work now");
    expect(audit).toEqual([]);
    await expect(signIn(right)).resolves.toHaveProperty("session");
  });

  test.each([{ name: "x".repeat(10_000) }, { name: 7 }, { name: "a\nb" }, [], null, "eva"])(
    "%.30j is not a name, and nothing is asked",
    async (body) => {
      await expect(signIn(body as object)).rejects.toMatchObject({ kind: "invalid" });
    },
  );

  test("does not sign in people without a role", async () => {
    config = { access: { users: ["max"] } };
    await expect(signIn(right)).rejects.toThrow('eva may not sign in: "access" in the configuration gives no role');
  });
});
