/** Tests the lifetimes and limits of sessions, tokens and links, and the handling of repeated requests. */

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

const describeCredential = (kind: Credential["kind"], name = "eva", lifetimeMs = 30 * DAY_MS): NewCredential => ({
  kind,
  name,
  title: "",
  method: "link",
  role: "admin",
  lastRole: "user",
  grant: "anonymous",
  hasAccount: true,
  from: "",
  expiresMs: clock.nowMs() + lifetimeMs,
});

let requests = 0;
const create = (...args: Parameters<typeof describeCredential>) =>
  credentials.create(describeCredential(...args), `request-${++requests}`);

describe("session expiry", () => {
  const isValid = (secret: string) => credentials.find("session", secret) !== undefined;

  test("expires a session after 12 hours of inactivity", () => {
    const { secret } = create("session");
    clock.skip(12 * HOUR_MS - 1);
    expect(isValid(secret)).toBe(true);
    clock.skip(1);
    expect(isValid(secret)).toBe(false);
  });

  test("expires a session after 30 days regardless of activity", () => {
    const { secret } = create("session");
    for (let hours = 0; hours < 30 * 24; hours += 10) {
      credentials.use(credentials.find("session", secret) as Credential, "user");
      clock.skip(10 * HOUR_MS);
    }
    expect(isValid(secret)).toBe(false);
  });

  test("revokes a session while another request is using it", () => {
    const { secret, credential } = create("session");
    credentials.revoke([credential]);
    clock.skip(HOUR_MS);
    credentials.use(credential, "user");
    expect(isValid(secret)).toBe(false);
  });

  test("a revoked session stays revoked across a restart", () => {
    const { secret, credential } = create("session");
    credentials.revoke([credential]);
    expect(credentials.find("session", secret)).toBeUndefined();
    credentials = open();
    expect(credentials.find("session", secret)).toBeUndefined();
  });
});

test("stores only hashes, and keeps users signed in across a restart", () => {
  const { secret } = create("session");
  expect(JSON.stringify(store.load())).not.toContain(secret);
  credentials = open();
  expect(credentials.find("session", secret)?.name).toBe("eva");
});

test("rejects secrets that are incorrect, too long, or of the wrong kind", () => {
  const { secret } = create("token");
  expect(secret).toMatch(/^grate_[\w-]{43}$/);
  for (const other of [secret.slice(6), `${secret}x`, "", "x".repeat(10_000), "__proto__"]) {
    expect(credentials.find("token", other)).toBeUndefined();
  }
  expect(credentials.find("session", secret)).toBeUndefined();
  expect(credentials.find("token", secret)?.name).toBe("eva");
});

test("a retried request returns the same token even after a restart, but does not revive a revoked token", () => {
  const first = credentials.create(describeCredential("token"), "the-request");
  credentials = open();
  expect(credentials.create(describeCredential("token"), "the-request")).toEqual(first);
  expect(credentials.create(describeCredential("token", "bob"), "the-request").secret).not.toBe(first.secret);
  expect(credentials.list("token")).toHaveLength(2);
  credentials.revoke([first.credential]);
  expect(() => credentials.create(describeCredential("token"), "the-request")).toThrow("is no longer valid");
});

test("evicts the least recently used session when a user has too many", () => {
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

test("never evicts a token, because a program may depend on it", () => {
  for (let i = 0; i < LIMITS.token.each; i++) create("token");
  expect(() => create("token")).toThrow("there are already 20 tokens for eva; revoke one first");
  for (let i = LIMITS.token.each; i < LIMITS.token.all; i++) create("token", `user${i}`);
  expect(() => create("token", "bob")).toThrow(`there are already ${LIMITS.token.all} tokens; revoke one first`);
  expect(credentials.create({ ...describeCredential("token", "bob"), lastRole: "operator" }, "op").secret).toMatch(
    /^grate_/,
  );
});

test("users cannot evict an operator's link, even under the operator's name", () => {
  const { secret } = credentials.create({ ...describeCredential("link"), lastRole: "operator" }, "op");
  for (let i = 0; i <= LIMITS.link.each; i++) create("link");
  for (let i = 0; i <= LIMITS.link.all; i++) create("link", `user${i}`);
  expect(credentials.findLink(secret, "another")).toBeDefined();
});

test("deletes expired credentials when a new one is created", () => {
  create("link", "eva", 5 * MINUTE_MS);
  create("session");
  clock.skip(13 * HOUR_MS);
  create("link", "bob", 5 * MINUTE_MS);
  expect(store.load().map(({ name }) => name)).toEqual(["bob"]);
});

test("sign-in and sign-out fail while the disk is full, but existing sessions stay valid", () => {
  const { secret, credential } = create("session");
  store.error = new Error("the disk is full");
  expect(() => create("session", "bob")).toThrow("nothing was changed: the disk is full");
  expect(() => credentials.revoke([credential])).toThrow("nothing was changed: the disk is full");
  clock.skip(11 * HOUR_MS);
  credentials.use(credentials.find("session", secret) as Credential, "user");
  clock.skip(11 * HOUR_MS);
  expect(credentials.find("session", secret)).toBeDefined();
});

describe("when the clock is set back", () => {
  const countValid = () => (["link", "session", "token"] as const).flatMap((kind) => credentials.list(kind)).length;

  test.each<[what: string, invalidate: () => void]>([
    ["a revoked token", () => credentials.revoke([create("token").credential])],
    ["a revoked session", () => credentials.revoke([create("session").credential])],
    [
      "a used link",
      () => {
        const link = create("link").credential;
        credentials.revoke([credentials.create(describeCredential("session"), "use", { link }).credential]);
      },
    ],
    [
      "an expired token that nobody has tried",
      () => {
        create("token", "eva", MINUTE_MS);
        clock.jumpWall(2 * MINUTE_MS);
      },
    ],
    [
      "an idle session",
      () => {
        create("session");
        clock.jumpWall(13 * HOUR_MS);
      },
    ],
  ])("%s stays invalid, even after a restart", async (_, invalidate) => {
    credentials.start();
    invalidate();
    await clock.advance(1_000);
    credentials.stop();
    clock.jumpWall(-DAY_MS);
    expect(countValid()).toBe(0);
    credentials = open();
    expect(countValid()).toBe(0);
  });

  test("a link does not last longer", () => {
    create("link", "eva", 5 * MINUTE_MS);
    clock.jumpWall(-HOUR_MS);
    expect(countValid()).toBe(1);
    clock.skip(5 * MINUTE_MS);
    expect(countValid()).toBe(0);
  });
});

test("replacing the control token revokes everything, even if the previous token is put back", () => {
  const { secret } = create("token");
  const replaced = new Credentials({ store, key: "n".repeat(43), clock, logger: silentLogger });
  replaced.start();
  replaced.stop();
  expect([replaced.find("token", secret), open().find("token", secret)]).toEqual([undefined, undefined]);
});

test("a request that is repeated after the record was deleted does not revive a revoked secret", () => {
  const first = credentials.create(describeCredential("token"), "the-request");
  credentials.revoke([first.credential]);
  clock.skip(HOUR_MS);
  create("link");
  credentials.create(describeCredential("token"), "the-request");
  expect(credentials.find("token", first.secret)).toBeUndefined();
});
