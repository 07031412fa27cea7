/** Tests how callers are identified: links, the proxy, tokens, and roles that change over time. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { AuditRecord } from "../../../collector/people/audit-log.js";
import { People } from "../../../collector/people/people.js";
import type { SignInMethods } from "../../../collector/people/sign-in/method.js";
import { USER_SIGN_INS_PER_HOUR } from "../../../collector/people/sign-in/sign-in.js";
import { createLogger } from "../../../core/base/log.js";
import { Rejection } from "../../../core/base/rejection.js";
import type { Role } from "../../../core/model/people/people.js";
import { DAY_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { createFakePeople, MemoryCredentials } from "../../support/fake-people.js";
import { VirtualClock } from "../../support/virtual-clock.js";

const SHELL = { authorization: `Bearer ${"c".repeat(43)}`, "x-grate-user": "root" };
const PAGE = { authorization: `Bearer ${"v".repeat(43)}`, "x-grate-client": "10.1.2.3" };

type Headers = Readonly<Record<string, string>>;
type ActionResponse = Readonly<Record<string, string>>;

let directory: string;
let clock: VirtualClock;
let store: MemoryCredentials;
let log: string[];
let audit: AuditRecord[];
let people: People;
/** Settings that may change while the collector runs. */
let config: Readonly<Record<string, unknown>>;
let groups: Record<string, readonly string[]>;
let methods: SignInMethods;
let pages: string[];

function start(): void {
  people = new People({
    ...createFakePeople({ config: () => config, groups, store, methods: () => methods, pages: () => pages }),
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

/** Returns the name and role of the user identified by these headers. */
async function identify(headers: Headers, method = "GET"): Promise<string> {
  const caller = await people.callers.authenticate({ headers, method });
  return caller === undefined ? "rejected" : `${caller.name || "nobody"} ${caller.role} ${caller.via}`;
}

let requests = 0;
async function post(
  path: string,
  body: object,
  headers: Headers,
  id = `request-${++requests}`,
): Promise<ActionResponse> {
  const caller = await people.callers.authenticate({ headers, method: "POST" });
  const action = people.actions[path];
  if (caller === undefined || action === undefined) throw new Error(`BUG: ${path}`);
  return (await action.run(body, caller, id)) as ActionResponse;
}

async function createSession(name: string, role?: Role): Promise<Headers> {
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
    // Only a shell request may specify a user name.
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-user": "root" }],
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-session": "x".repeat(43) }],
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-session": "__proto__" }],
    ["nobody anonymous anonymous", { ...PAGE, "x-grate-proxy-user": "root", "x-grate-proxy": "" }],
  ])("identifies the caller as %s for %o", async (expected, headers) => {
    expect(await identify(headers)).toBe(expected);
  });

  test("requires a user name for changes made from a shell", async () => {
    await expect(identify({ authorization: SHELL.authorization }, "POST")).rejects.toThrow(
      "the x-grate-user header with the requester's name is required",
    );
  });

  test.each([
    ["127.0.0.1", "http://127.0.0.1:8660", "all"],
    ["::1", "http://grate.localhost:8660", "all"],
    ["10.1.2.3", "http://head1:8660", "none"],
    // This is a local proxy that does not forward the original client's address.
    ["127.0.0.1", "https://grate.example.org", "none"],
    ["", "", "none"],
  ])("an anonymous user at address %j with origin %j gets the job scope %s", async (client, origin, jobs) => {
    const headers = { ...PAGE, "x-grate-client": client, "x-grate-origin": encodeURIComponent(origin) };
    const caller = await people.callers.authenticate({ headers, method: "GET" });
    expect(caller?.jobs).toBe(jobs);
    // Behind an HTTPS proxy, every client may appear to be local.
    pages = ["https://grate.example.org/", ...pages];
    expect((await people.callers.authenticate({ headers, method: "GET" }))?.jobs).toBe("none");
  });
});

describe("a kept device", () => {
  const EVA = "eva operator session";
  const NOBODY = "nobody anonymous anonymous";
  async function createKeptSession(): Promise<Headers> {
    const session = await createSession("eva");
    await post("/session/keep", {}, session);
    return session;
  }
  beforeEach(() => {
    config = { access: { operators: ["eva"] } };
  });

  test("stays signed in without being used, even after a restart, but for no more than 30 days", async () => {
    const [phone, desktop] = [await createKeptSession(), await createSession("eva")];
    await clock.advance(30 * DAY_MS - 1);
    start();
    expect([await identify(phone), await identify(desktop)]).toEqual([EVA, NOBODY]);
    await clock.advance(1);
    expect(await identify(phone)).toBe(NOBODY);
  });

  test("replaces the user's previous one", async () => {
    const [previous, phone] = [await createKeptSession(), await createKeptSession()];
    await clock.advance(DAY_MS);
    expect([await identify(previous), await identify(phone)]).toEqual([NOBODY, EVA]);
  });

  test("is not evicted by newer sessions", async () => {
    const phone = await createKeptSession();
    await clock.advance(MINUTE_MS);
    for (let i = 0; i < 25; i++) await createSession("eva");
    expect(await identify(phone)).toBe(EVA);
  });

  test("gets the idle timeout back when its owner is no longer an operator", async () => {
    const phone = await createKeptSession();
    config = {};
    expect(await identify(phone)).toBe("eva user session");
    await clock.advance(DAY_MS);
    expect(await identify(phone)).toBe(NOBODY);
  });
});

describe("sign-in links", () => {
  test("grant the admin role to anyone who can read the control token", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const { session = "" } = await post("/sign-in/link", { code }, PAGE);
    expect(await identify({ ...PAGE, "x-grate-session": session })).toBe("root admin session");
    expect(audit).toEqual([
      {
        role: "admin",
        by: "root",
        via: "session",
        from: "10.1.2.3",
        action: "/sign-in/link",
        asked: { role: "admin" },
      },
    ]);
  });

  test("are single-use, but a retried request gets the same session, even after a restart", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const first = await post("/sign-in/link", { code }, PAGE, "the-request");
    start();
    expect(await post("/sign-in/link", { code }, PAGE, "the-request")).toEqual(first);
    await expect(post("/sign-in/link", { code }, PAGE, "another-request")).rejects.toThrow(
      "has been used or has expired",
    );
    expect(store.load().filter(({ kind }) => kind === "session")).toHaveLength(1);
  });

  test("create only one session when two users open the same link concurrently", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const outcomes = await Promise.allSettled([
      post("/sign-in/link", { code }, PAGE),
      post("/sign-in/link", { code }, PAGE),
    ]);
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected"]);
  });

  test("are not consumed when the session cannot be stored", async () => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    store.error = new Error("the disk is full");
    await expect(post("/sign-in/link", { code }, PAGE)).rejects.toThrow("nothing was changed: the disk is full");
    store.error = undefined;
    start();
    await expect(post("/sign-in/link", { code }, PAGE)).resolves.toHaveProperty("session");
  });

  test("expire after five minutes", async () => {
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
  ])("are accepted only on a secure origin (%s: %s)", async (origin, isSafe) => {
    const { secret: code } = await post("/sign-in/create", {}, SHELL);
    const response = post("/sign-in/link", { code }, { ...PAGE, "x-grate-origin": encodeURIComponent(origin) });
    if (isSafe) await expect(response).resolves.toHaveProperty("session");
    else await expect(response).rejects.toThrow("signing in requires HTTPS");
  });

  test("are not interchangeable with sessions", async () => {
    const { secret: code = "" } = await post("/sign-in/create", {}, SHELL);
    expect(await identify({ ...PAGE, "x-grate-session": code })).toBe("nobody anonymous anonymous");
    const { session: other } = await post("/sign-in/link", { code }, PAGE);
    await expect(post("/sign-in/link", { code: other }, PAGE)).rejects.toThrow("has been used");
  });
});

test("signing out revokes the session and is idempotent", async () => {
  const [eva, other] = [await createSession("eva", "operator"), await createSession("eva", "operator")];
  await post("/sign-out", {}, eva);
  await post("/sign-out", {}, eva);
  expect([await identify(eva), await identify(other)]).toEqual(["nobody anonymous anonymous", "eva operator session"]);
});

describe("roles follow the configuration", () => {
  const access = { admins: ["root", "%hpc-admin"], operators: ["%support", "max"], users: ["%staff"] };

  test("a session gains and loses roles as names and groups change", async () => {
    config = { access };
    groups["eva"] = ["staff", "support"];
    const eva = await createSession("eva");
    expect(await identify(eva)).toBe("eva operator session");
    groups["eva"] = ["staff", "hpc-admin"];
    expect(await identify(eva)).toBe("eva admin session");
    groups["eva"] = ["staff"];
    expect(await identify(eva)).toBe("eva user session");
    config = { access: { ...access, operators: ["eva"] } };
    expect(await identify(eva)).toBe("eva operator session");
    config = { access: { users: [] } };
    expect(await identify(eva)).toBe("nobody anonymous anonymous");
  });

  test("a session expires when the account is removed, even if the configuration lists the name", async () => {
    config = { access };
    groups["max"] = ["max"];
    const max = await createSession("max");
    expect(await identify(max)).toBe("max operator session");
    groups["max"] = [];
    expect(await identify(max)).toBe("nobody anonymous anonymous");
  });

  test("a role granted through the control token lasts for the whole session", async () => {
    config = { access };
    const guest = await createSession("guest", "operator");
    expect(await identify(guest)).toBe("guest operator session");
    await expect(post("/token", { title: "bot", role: "operator" }, guest)).rejects.toThrow(
      'this action requires the role operator, but "access" in the configuration gives guest the role anonymous',
    );
  });

  test("a configured admin cannot grant roles beyond those in the configuration", async () => {
    config = { access };
    const root = await createSession("root");
    await expect(post("/sign-in/create", { name: "guest", role: "admin" }, root)).rejects.toThrow(
      "gives guest the role",
    );
    await expect(post("/sign-in/create", { name: "max", role: "operator" }, root)).resolves.toHaveProperty("secret");
  });

  test("reading requires sign-in when anonymous is set to none", async () => {
    config = { access: { anonymous: "none" } };
    expect((await people.callers.authenticate({ headers: PAGE, method: "GET" }))?.permissions).toEqual([]);
  });
});

describe("proxy authentication", () => {
  const getSecretPath = () => join(directory, "secret");
  const createProxyHeaders = (user: string, extraHeaders: Headers = {}) => ({
    ...PAGE,
    "x-grate-proxy": "s3cret",
    "x-grate-proxy-user": encodeURIComponent(user),
    ...extraHeaders,
  });
  beforeEach(() => {
    writeFileSync(getSecretPath(), "s3cret\n");
    const proxy = { secret: { file: getSecretPath() }, groups: "X-Remote-Groups" };
    config = { access: { admins: ["%hpc admin"], operators: ["%support"] }, proxy };
  });

  test.each<[who: string, user: string, extraHeaders?: Headers]>([
    ["eva user proxy", "eva"],
    ["eva admin proxy", "eva", { "x-grate-proxy-groups": "staff%2C%20hpc%20admin" }],
    ["eva operator proxy", "eva", { "x-grate-proxy-groups": "staff;support" }],
    ["max operator proxy", "max"],
    // The groups sent by the proxy override the local groups.
    ["max user proxy", "max", { "x-grate-proxy-groups": "" }],
    ["%support user proxy", "%support"],
    ["__proto__ user proxy", "__proto__"],
    ["nobody anonymous anonymous", "eva", { "x-grate-proxy": "guessed" }],
    ["nobody anonymous anonymous", "eva", { "x-grate-proxy": "" }],
  ])("identifies the caller as %s for user %j with headers %o", async (expected, user, extraHeaders) => {
    groups["max"] = ["support"];
    expect(await identify(createProxyHeaders(user, extraHeaders))).toBe(expected);
  });

  test("ignores the groups header unless configured to use it, because a browser could have sent it", async () => {
    config = { ...config, proxy: { secret: { file: getSecretPath() } } };
    expect(await identify(createProxyHeaders("eva", { "x-grate-proxy-groups": "hpc%20admin" }))).toBe("eva user proxy");
  });

  test.each(["x".repeat(10_000), "eva\nroot"])("rejects the invalid user name %.20j", async (user) => {
    await expect(identify(createProxyHeaders(user))).rejects.toThrow("the proxy sent an invalid user name");
  });

  test("logs forged headers at a limited rate", async () => {
    for (let i = 0; i < 100; i++) await identify(createProxyHeaders("root", { "x-grate-proxy": "guessed" }));
    expect(
      log.join().match(/a request has a user header but lacks the proxy's secret; treating the request as anonymous/g),
    ).toHaveLength(1);
    expect(log.join()).toContain('"from":"10.1.2.3"');
  });

  test("does not sign anyone in while the proxy secret is unreadable", async () => {
    rmSync(getSecretPath());
    expect(await identify(createProxyHeaders("eva"))).toBe("nobody anonymous anonymous");
    expect(log.join()).toContain("cannot read the proxy's secret");
  });
});

describe("an API token", () => {
  const withToken = (secret = "") => ({ ...PAGE, "x-grate-token": secret });

  test("is limited by both its own role and its owner's role", async () => {
    config = { access: { operators: ["%support"] } };
    groups["eva"] = ["support"];
    const eva = await createSession("eva");
    const { secret: reader } = await post("/token", { title: "grafana" }, eva);
    const { secret: bot } = await post("/token", { title: "chat", role: "operator" }, eva);
    await expect(post("/token", { title: "x", role: "admin" }, eva)).rejects.toThrow("eva has the role operator");
    expect([await identify(withToken(reader)), await identify(withToken(bot))]).toEqual([
      "eva user token",
      "eva operator token",
    ]);
    groups["eva"] = ["staff"];
    expect(await identify(withToken(bot))).toBe("eva user token");
  });

  test("keeps its role when created with the control token, even if no access rules are configured", async () => {
    const { secret } = await post("/token", { title: "bot", role: "operator", forMs: 60 * MINUTE_MS }, SHELL);
    expect(await identify(withToken(secret))).toBe("root operator token");
    clock.skip(60 * MINUTE_MS);
    await expect(identify(withToken(secret))).rejects.toThrow("the token is invalid or has expired");
  });

  test("is created only once when the request is retried, and can be revoked only by its owner or an admin", async () => {
    const [eva, max] = [await createSession("eva"), await createSession("max")];
    const first = await post("/token", { title: "grafana" }, eva, "the-request");
    expect(await post("/token", { title: "grafana" }, eva, "the-request")).toEqual(first);
    const read = async (headers: Headers) => {
      const caller = await people.callers.authenticate({ headers, method: "GET" });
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
    await expect(identify(withToken(first["secret"]))).rejects.toThrow("invalid or has expired");
  });
});

describe("password sign-in", () => {
  const validCredentials = { name: "eva", password: "right" };
  beforeEach(() => {
    groups["eva"] = ["support"];
    methods = {
      password: {
        highestRole: "admin",
        async verify({ body }) {
          const { name, password } = body as typeof validCredentials;
          if (password === "broken") throw new Rejection("unavailable", "signing in by password does not work now");
          if (password !== "right") throw new Rejection("unknown", "wrong name or password");
          return name;
        },
      },
    };
  });
  const signIn = (body: object, from = "10.1.2.3") =>
    post("/sign-in/password", body, { ...PAGE, "x-grate-client": from });

  test("signs a user in when configured, capping the role at the method's maximum", async () => {
    config = { access: { operators: ["eva"] } };
    const { session = "" } = await signIn(validCredentials);
    const eva = { ...PAGE, "x-grate-session": session };
    expect(await identify(eva)).toBe("eva operator session");
    const { password } = methods;
    methods = { password: password && { ...password, highestRole: "user" } } as SignInMethods;
    expect(await identify(eva)).toBe("eva user session");
    methods = {};
    expect(await identify(eva)).toBe("nobody anonymous anonymous");
    await expect(signIn(validCredentials)).rejects.toThrow("password sign-in is not configured");
  });

  test("allows five attempts per name and address, even when they are concurrent", async () => {
    const guesses = Array.from({ length: 9 }, () =>
      signIn({ ...validCredentials, password: "x" }).catch(({ kind }) => kind),
    );
    expect(await Promise.all(guesses)).toEqual([...Array(5).fill("unknown"), ...Array(4).fill("excessive")]);
    await expect(signIn(validCredentials)).rejects.toMatchObject({ kind: "excessive", retryAfterMs: 15 * MINUTE_MS });
    await expect(signIn(validCredentials, "10.9.9.9")).resolves.toHaveProperty("session");
    await expect(signIn({ ...validCredentials, name: "max" })).resolves.toHaveProperty("session");
    clock.skip(15 * MINUTE_MS);
    await expect(signIn(validCredentials)).resolves.toHaveProperty("session");
  });

  test("ignores case in user names when counting attempts", async () => {
    for (const name of ["eva", "Eva", "eVa", "evA", "EVA"]) await signIn({ name, password: "x" }).catch(() => {});
    await expect(signIn(validCredentials)).rejects.toMatchObject({ kind: "excessive" });
    expect(audit.filter(({ rejected }) => rejected === "wrong name or password")).toHaveLength(5);
  });

  test("does not count attempts or fill the audit log while the service is down", async () => {
    for (let i = 0; i < 9; i++)
      await expect(signIn({ ...validCredentials, password: "broken" })).rejects.toThrow("does not work now");
    expect(audit).toEqual([]);
    await expect(signIn(validCredentials)).resolves.toHaveProperty("session");
  });

  test.each([{ name: "x".repeat(10_000) }, { name: 7 }, { name: "a\nb" }, [], null, "eva"])(
    "does not check the password for the invalid name %.30j",
    async (body) => {
      await expect(signIn(body as object)).rejects.toMatchObject({ kind: "invalid" });
    },
  );

  test("limits how often a user can sign in, because each sign-in is written to disk", async () => {
    for (let i = 0; i < USER_SIGN_INS_PER_HOUR; i++) await signIn(validCredentials);
    await expect(signIn(validCredentials)).rejects.toThrow("too many sign-ins; try again in 60 min");
    config = { access: { operators: ["eva"] } };
    await expect(signIn(validCredentials)).resolves.toHaveProperty("session");
  });

  test("does not sign in users without a role", async () => {
    config = { access: { users: ["max"] } };
    await expect(signIn(validCredentials)).rejects.toThrow(
      'eva may not sign in: "access" in the configuration does not assign a role',
    );
  });
});

describe("revocation", () => {
  const getId = async (headers: Headers) => (await people.callers.authenticate({ headers }))?.credential;
  const listOwners = () =>
    (["link", "session", "token"] as const).flatMap((kind) =>
      people.credentials.list(kind).map(({ name }) => `${kind} ${name}`),
    );

  /** Lets eva's session create a token, an unused link, and a session for max that has a token of its own. */
  async function deriveFromEva(): Promise<Headers> {
    const eva = await createSession("eva", "admin");
    await createSession("bob");
    await post("/token", { title: "hers" }, eva);
    await post("/sign-in/create", { name: "kim" }, eva);
    const { secret: code } = await post("/sign-in/create", { name: "max" }, eva);
    const { session = "" } = await post("/sign-in/link", { code }, PAGE);
    await post("/token", { title: "his" }, { ...PAGE, "x-grate-session": session });
    return eva;
  }

  test("of a session reaches everything derived from it", async () => {
    await post("/session/end", { id: await getId(await deriveFromEva()) }, SHELL);
    expect(listOwners()).toEqual(["session bob"]);
  });

  test("of a user reaches what a session has created before it was signed out and deleted", async () => {
    await post("/sign-out", {}, await deriveFromEva());
    clock.skip(20 * MINUTE_MS);
    await createSession("ann");
    start();
    const response = await post("/people/revoke", { name: "eva" }, SHELL);
    expect(response).toEqual({ sessions: 1, tokens: 2, links: 0, owners: ["eva", "max"] });
    expect(listOwners()).toEqual(["session ann", "session bob"]);
  });

  test("of everybody leaves nothing, and must be requested explicitly", async () => {
    await deriveFromEva();
    await expect(post("/people/revoke", {}, SHELL)).rejects.toThrow("expected either name or isEverybody");
    await post("/people/revoke", { isEverybody: true }, SHELL);
    expect(listOwners()).toEqual([]);
  });

  test("stops a request for a token that is already under way", async () => {
    const caller = await people.callers.authenticate({ headers: await createSession("eva"), method: "POST" });
    await post("/people/revoke", { name: "eva" }, SHELL);
    await expect(caller && people.actions["/token"]?.run({ title: "late" }, caller, "late")).rejects.toThrow("sign in");
  });

  describe("by a munge session", () => {
    const trustMunge = (highestRole: Role) => {
      methods = { munge: { highestRole, isInTerminal: true, verify: async () => "eva" } };
    };
    async function signInWithMunge(): Promise<Headers> {
      const { secret: code } = await post("/sign-in/munge", {}, PAGE);
      return { ...PAGE, "x-grate-session": (await post("/sign-in/link", { code }, PAGE))["session"] ?? "" };
    }
    let admin: Headers;
    beforeEach(async () => {
      config = { access: { admins: ["eva"] } };
      trustMunge("user");
      admin = await createSession("eva");
    });

    test("is refused for a session or token with a higher role, but not for an equal one", async () => {
      const { id } = await post("/token", { title: "bot", role: "operator" }, admin);
      const munge = await signInWithMunge();
      await expect(post("/session/end", { id: await getId(admin) }, munge)).rejects.toThrow("has the role admin");
      await expect(post("/token/end", { id }, munge)).rejects.toThrow("has the role operator");
      await post("/session/end", { id: await getId(await signInWithMunge()) }, munge);
      expect(listOwners()).toEqual(["session eva", "session eva", "token eva"]);
    });

    test("cannot be forced by signing in many times", async () => {
      for (let i = 0; i < 30; i++) await signInWithMunge();
      expect(await identify(admin)).toBe("eva admin session");
    });

    test("is no way to a stronger token, by its request ID or after munge has lost its roles", async () => {
      const { secret } = await post("/token", { title: "bot", role: "admin" }, admin, "guessed");
      expect((await post("/token", { title: "bot" }, await signInWithMunge(), "guessed"))["secret"]).not.toBe(secret);
      trustMunge("admin");
      const created = await post("/token", { title: "bot", role: "admin" }, await signInWithMunge());
      trustMunge("user");
      expect(await identify({ ...PAGE, "x-grate-token": created["secret"] ?? "" })).toBe("eva user token");
    });
  });
});
