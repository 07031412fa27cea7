/** Tests how each result of unmunge is handled; test/e2e/sign-in/sign-in.test.ts uses the real program. */
import { describe, expect, test } from "vitest";
import type { SignInConfig } from "../../../../collector/people/sign-in/config.js";
import { createSignInMethods } from "../../../../collector/people/sign-in/methods.js";
import { MungeSignIn } from "../../../../collector/people/sign-in/munge.js";
import { silentLogger } from "../../../../core/base/log.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { createFakeProgram, type Outcome } from "./fake-program.js";

const ORIGIN = "https://grate.example.org";
const CREDENTIAL = "MUNGE:AwQFAAB+/w==:";

interface Fields {
  readonly user?: string;
  readonly ageS?: number;
  readonly restriction?: string;
  readonly payload?: string;
}

function createUnmungeOutput({ user = "eva (1000)", ageS = 1, restriction, payload = ORIGIN }: Fields = {}) {
  const formatTime = (seconds: number) => `2026-12-23 03:28:34 +0000 (${seconds})`;
  return {
    stdout: [
      `ENCODE_TIME:     ${formatTime(1_000)}`,
      `DECODE_TIME:     ${formatTime(1_000 + ageS)}`,
      `UID:             ${user}`,
      ...(restriction === "" ? [] : [`UID_RESTRICTION: ${restriction ?? "grate (64213)"}`]),
      `\n${payload}`,
    ].join("\n"),
  };
}

function signIn(...outcomes: readonly Outcome[]) {
  const remaining = [...outcomes];
  const { run, jobs } = createFakeProgram(() => remaining.shift() ?? createUnmungeOutput());
  const method = new MungeSignIn({
    config: () => ({ socket: "/run/m", roles: false }),
    pages: () => [`${ORIGIN}/grate/`, "http://127.0.0.1:8660/"],
    uid: 64213,
    run,
    clock: new VirtualClock(),
    logger: silentLogger,
  });
  const verify = (body: unknown = { credential: CREDENTIAL }, origin = ORIGIN) =>
    method.verify({ body, from: "10.0.0.7", origin });
  return { verify, jobs };
}

test("signs in the user reported by unmunge, without passing the credential on the command line", async () => {
  const { verify, jobs } = signIn();
  expect(await verify({ credential: `${CREDENTIAL}\n` })).toBe("eva");
  expect(jobs).toMatchObject([{ input: `${CREDENTIAL}\n`, env: { LC_ALL: "C" } }]);
  expect(jobs[0]?.argv).toEqual(["unmunge", "--keys=ENCODE_TIME,DECODE_TIME,UID,UID_RESTRICTION", "--socket=/run/m"]);
});

test.each<[what: string, outcome: Outcome, message: string]>([
  ["expired", { exitCode: 15 }, "has expired; run the command again"],
  ["created on a host whose clock is ahead", { exitCode: 16 }, "is dated in the future"],
  ["that was replayed", { exitCode: 17, ...createUnmungeOutput() }, "has already been used"],
  ["for another user ID", { exitCode: 18 }, "create it with --restrict-uid=64213"],
  ["that was modified", { exitCode: 14 }, "was modified or comes from another cluster"],
  ["that is ten minutes old despite a one-hour lifetime", createUnmungeOutput({ ageS: 600 }), "has expired"],
  ["without a user restriction", createUnmungeOutput({ restriction: "" }), "create it with --restrict-uid=64213"],
  ["without an origin", createUnmungeOutput({ payload: "" }), `is for no address, expected ${ORIGIN}`],
  ["for another origin", createUnmungeOutput({ payload: "https://evil.test" }), "is for https://evil.test, expected"],
  [
    "with a header in its payload",
    createUnmungeOutput({ restriction: "", payload: "\nUID_RESTRICTION: a (1)" }),
    "--restrict-uid",
  ],
  ["for root", createUnmungeOutput({ user: "root (0)" }), "root cannot sign in with munge"],
  ["for a user without a local account", createUnmungeOutput({ user: "??? (4711)" }), "has no user with UID 4711"],
])("rejects a credential %s", async (_what, outcome, message) => {
  const rejected = signIn(outcome).verify();
  await expect(rejected).rejects.toMatchObject({ name: "Rejection", kind: "unknown" });
  await expect(rejected).rejects.toThrow(message);
});

test.each(["http://localhost:8660", "http://[::1]:8660"])("accepts %s as a name of the viewer", async (origin) => {
  expect(await signIn(createUnmungeOutput({ payload: origin })).verify(undefined, origin)).toBe("eva");
});

test.each(["https://evil.test", `${ORIGIN}:4443`, "http://localhost:8670", "http://127.0.0.2:8660", ""])(
  "rejects a credential for %j even if the request claims that origin",
  async (origin) => {
    const rejected = signIn(createUnmungeOutput({ payload: origin })).verify(undefined, origin);
    await expect(rejected).rejects.toThrow(`is not the address in notifications.link or viewer.listen; use ${ORIGIN}`);
  },
);

test("rejects a used credential even if munged has restarted and forgotten it", async () => {
  const { verify } = signIn();
  expect(await verify()).toBe("eva");
  // Some bits of the last base64 digit before the padding are ignored when decoding.
  for (const equivalentCredential of [CREDENTIAL, CREDENTIAL.replace("/w==", "/z==")]) {
    await expect(verify({ credential: equivalentCredential })).rejects.toThrow("has already been used");
  }
  expect(await verify({ credential: "MUNGE:AwQFAAB+/g==:" })).toBe("eva");
});

test("offers munge sign-in only while munged is running, but keeps existing sessions valid", () => {
  const getOffer = (munge: SignInConfig["munge"]) => {
    const method = createSignInMethods(
      () => ({ munge }),
      () => [],
      new VirtualClock(),
      silentLogger,
    )().munge;
    return method && [method.isAvailable, method.highestRole];
  };
  // The socket only has to exist.
  expect(getOffer({ socket: import.meta.filename, roles: false })).toEqual([true, "user"]);
  expect(getOffer({ socket: "/nowhere/munge", roles: true })).toEqual([false, "admin"]);
  expect(getOffer(false)).toBeUndefined();
});

describe("does not start unmunge for invalid input", () => {
  test.each([null, {}, { credential: "" }, { credential: "-k" }, { credential: `MUNGE:${"A".repeat(10_000)}:` }])(
    "%.40j",
    async (body) => {
      const { verify, jobs } = signIn();
      await expect(verify(body)).rejects.toMatchObject({ kind: "invalid" });
      expect(jobs).toEqual([]);
    },
  );
});

test.each<[what: string, outcome: Outcome]>([
  ["is not installed", { exitCode: -2, error: "spawn unmunge ENOENT" }],
  ["cannot reach munged", { exitCode: 6, stderr: "unmunge: Error: Failed to access" }],
  ["hangs", { exitCode: undefined, timedOut: true }],
  ["prints unexpected output", { stdout: "hello" }],
])("reports munge as unavailable if unmunge %s", async (_what, outcome) => {
  await expect(signIn(outcome).verify()).rejects.toMatchObject({
    kind: "unavailable",
    message: "signing in with munge is currently unavailable; try another method",
  });
});
