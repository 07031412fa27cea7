/** Sessions, tokens and links: how long they last, how many there may be, and repeated requests. */

import { beforeEach, describe, expect, test } from "vitest";
import type { Credential } from "../../../collector/people/credential.js";
import { Credentials, LIMITS, type NewCredential } from "../../../collector/people/credentials.js";
import { silentLogger } from "../../../core/base/log.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../core/model/util/duration.js";
import { MemoryCredentials } from "../../support/fake-people.js";
import { VirtualClock } from "../../support/virtual-clock.js";

let clock: VirtualClock;
let store: MemoryCredentials;
let credentials: Credentials;
const open = () => new Credentials({ store, key: "k".repeat(43), clock, logger: silentLogger });
beforeEach(() => {
  clock = new VirtualClock();
  store = new MemoryCredentials();
  credentials = open();
});

const wanted = (kind: Credential["kind"], name = "eva", forMs = 30 * DAY_MS): NewCredential => ({
  kind,
  name,
  title: "",
  method: "link",
  role: "admin",
  lastRole: "user",
  grant: "anonymous",
  hasAccount: true,
  from: "",
  expiresMs: clock.nowMs() + forMs,
});

let requests = 0;
const create = (...given: Parameters<typeof wanted>) => credentials.create(wanted(...given), `request-${++requests}`);

describe("a session ends", () => {
  const isValid = (secret: string) => credentials.find("session", secret) !== undefined;

  test("after 12 hours without use", () => {
    const { secret } = create("session");
    clock.skip(12 * HOUR_MS - 1);
    expect(isValid(secret)).toBe(true);
    clock.skip(1);
    expect(isValid(secret)).toBe(false);
  });

  test("after 30 days, however often it is used", () => {
    const { secret } = create("session");
    for (let hours = 0; hours < 30 * 24; hours += 10) {
      credentials.use(credentials.find("session", secret) as Credential, "user");
      clock.skip(10 * HOUR_MS);
    }
    expect(isValid(secret)).toBe(false);
  });

  test("when somebody ends it while another request uses it", () => {
    const { secret, credential } = create("session");
    credentials.end([credential]);
    clock.skip(HOUR_MS);
    credentials.use(credential, "user");
    expect(isValid(secret)).toBe(false);
  });

  test("when somebody ends it, even after a restart", () => {
    const { secret, credential } = create("session");
    credentials.end([credential]);
    expect(credentials.find("session", secret)).toBeUndefined();
    credentials = open();
    expect(credentials.find("session", secret)).toBeUndefined();
  });
});

test("only hashes are stored, and a restart signs nobody out", () => {
  const { secret } = create("session");
  expect(JSON.stringify(store.load())).not.toContain(secret);
  credentials = open();
  expect(credentials.find("session", secret)?.name).toBe("eva");
});

test("one kind cannot be used as another, and wrong or very long secrets are rejected", () => {
  const { secret } = create("token");
  expect(secret).toMatch(/^grate_[\w-]{43}$/);
  for (const other of [secret.slice(6), `${secret}x`, "", "x".repeat(10_000), "__proto__"]) {
    expect(credentials.find("token", other)).toBeUndefined();
  }
  expect(credentials.find("session", secret)).toBeUndefined();
  expect(credentials.find("token", secret)?.name).toBe("eva");
});

test("a repeated request gets the same token, even after a restart; one that has ended stays ended", () => {
  const first = credentials.create(wanted("token"), "the-request");
  credentials = open();
  expect(credentials.create(wanted("token"), "the-request")).toEqual(first);
  expect(credentials.create(wanted("token", "bob"), "the-request").secret).not.toBe(first.secret);
  expect(credentials.list("token")).toHaveLength(2);
  credentials.end([first.credential]);
  expect(() => credentials.create(wanted("token"), "the-request")).toThrow("has ended");
});

test("the next session of a person with many replaces the one unused for longest", () => {
  const secrets = Array.from({ length: LIMITS.session.each }, () => create("session").secret);
  clock.skip(HOUR_MS);
  const [first = "", second = ""] = secrets;
  const oldest = credentials.find("session", first) as Credential;
  credentials.use(oldest, "user");
  const other = create("session", "bob").secret;
  const newest = create("session").secret;
  expect(credentials.find("session", second)).toBeUndefined();
  for (const secret of [first, other, newest]) expect(credentials.find("session", secret)).toBeDefined();
  expect(credentials.list("session")).toHaveLength(LIMITS.session.each + 1);
});

test("a token is never replaced: a program may need it", () => {
  for (let i = 0; i < LIMITS.token.each; i++) create("token");
  expect(() => create("token")).toThrow("there are 20 tokens of eva; end one first");
  for (let i = LIMITS.token.each; i < LIMITS.token.all; i++) create("token", `user${i}`);
  expect(() => create("token", "bob")).toThrow("there are 200 tokens; end one first");
});

test("credentials that have ended are deleted when the next one is created", () => {
  create("link", "eva", 5 * MINUTE_MS);
  create("session");
  clock.skip(13 * HOUR_MS);
  create("link", "bob", 5 * MINUTE_MS);
  expect(store.load().map(({ name }) => name)).toEqual(["bob"]);
});

test("while the disk is full, nobody can sign in or be signed out, and those who are signed in stay so", () => {
  const { secret, credential } = create("session");
  store.fault = new Error("the disk is full");
  expect(() => create("session", "bob")).toThrow("nothing was changed: the disk is full");
  expect(() => credentials.end([credential])).toThrow("nothing was changed: the disk is full");
  clock.skip(11 * HOUR_MS);
  credentials.use(credentials.find("session", secret) as Credential, "user");
  clock.skip(11 * HOUR_MS);
  expect(credentials.find("session", secret)).toBeDefined();
});
