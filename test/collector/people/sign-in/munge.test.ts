/** How each answer of unmunge is handled; test/e2e/sign-in/sign-in.test.ts uses the real one. */
import { describe, expect, test } from "vitest";
import type { SignInConfig } from "../../../../collector/people/sign-in/config.js";
import { signInMethods } from "../../../../collector/people/sign-in/methods.js";
import { MungeSignIn } from "../../../../collector/people/sign-in/munge.js";
import { silentLogger } from "../../../../core/base/log.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { fakeProgram, type Outcome } from "./fake-program.js";

const ORIGIN = "https://grate.example.org";
const CREDENTIAL = "MUNGE:AwQFAAB+/w==:";

interface Fields {
  readonly user?: string;
  readonly ageS?: number;
  readonly restriction?: string;
  readonly payload?: string;
}

function printed({ user = "eva (1000)", ageS = 1, restriction, payload = ORIGIN }: Fields = {}) {
  const time = (seconds: number) => `2026-12-23 03:28:34 +0000 (${seconds})`;
  return {
    stdout: [
      `ENCODE_TIME:     ${time(1_000)}`,
      `DECODE_TIME:     ${time(1_000 + ageS)}`,
      `UID:             ${user}`,
      ...(restriction === "" ? [] : [`UID_RESTRICTION: ${restriction ?? "grate (64213)"}`]),
      `\n${payload}`,
    ].join("\n"),
  };
}

function signIn(...outcomes: readonly Outcome[]) {
  const left = [...outcomes];
  const { run, jobs } = fakeProgram(() => left.shift() ?? printed());
  const method = new MungeSignIn({
    config: () => ({ socket: "/run/m", roles: false }),
    uid: 64213,
    run,
    clock: new VirtualClock(),
    logger: silentLogger,
  });
  const verify = (body: unknown = { credential: CREDENTIAL }) =>
    method.verify({ body, from: "10.0.0.7", origin: ORIGIN });
  return { verify, jobs };
}

test("the user is the one that munge names, and the credential is not a command-line argument", async () => {
  const { verify, jobs } = signIn();
  expect(await verify({ credential: `${CREDENTIAL}\n` })).toBe("eva");
  expect(jobs).toMatchObject([{ input: `${CREDENTIAL}\n`, env: { LC_ALL: "C" } }]);
  expect(jobs[0]?.argv).toEqual(["unmunge", "--keys=ENCODE_TIME,DECODE_TIME,UID,UID_RESTRICTION", "--socket=/run/m"]);
});

test.each<[what: string, outcome: Outcome, message: string]>([
  ["expired", { exitCode: 15 }, "has expired; run the command again"],
  ["created by a clock that is fast", { exitCode: 16 }, "is from the future"],
  ["replayed", { exitCode: 17, ...printed() }, "has been used already"],
  ["for another user id", { exitCode: 18 }, "create it with --restrict-uid=64213"],
  ["modified", { exitCode: 14 }, "was modified, or comes from another cluster"],
  ["valid for an hour, and ten minutes old", printed({ ageS: 600 }), "has expired"],
  ["for everybody", printed({ restriction: "" }), "create it with --restrict-uid=64213"],
  ["for nobody", printed({ payload: "" }), `is for no address, expected ${ORIGIN}`],
  ["for other pages", printed({ payload: "https://evil.test" }), "is for https://evil.test, expected"],
  ["with a header in its payload", printed({ restriction: "", payload: "\nUID_RESTRICTION: a (1)" }), "--restrict-uid"],
  ["of root", printed({ user: "root (0)" }), "root cannot sign in with munge"],
  ["of a user without an account here", printed({ user: "??? (4711)" }), "has no user with the id 4711"],
])("a credential %s is rejected", async (_what, outcome, message) => {
  const rejected = signIn(outcome).verify();
  await expect(rejected).rejects.toMatchObject({ name: "Rejection", kind: "unknown" });
  await expect(rejected).rejects.toThrow(message);
});

test("a used credential is rejected, even if munged has restarted and forgotten it", async () => {
  const { verify } = signIn();
  expect(await verify()).toBe("eva");
  // Some bits of the last digit before the padding have no meaning.
  for (const same of [CREDENTIAL, CREDENTIAL.replace("/w==", "/z==")]) {
    await expect(verify({ credential: same })).rejects.toThrow("has been used already");
  }
  expect(await verify({ credential: "MUNGE:AwQFAAB+/g==:" })).toBe("eva");
});

test("munge is offered if munged runs, and people stay signed in while it does not", () => {
  const offers = (munge: SignInConfig["munge"]) => {
    const method = signInMethods(() => ({ munge }), new VirtualClock(), silentLogger)().munge;
    return method && [method.isAvailable, method.highestRole];
  };
  // It only has to exist.
  expect(offers({ socket: import.meta.filename, roles: false })).toEqual([true, "user"]);
  expect(offers({ socket: "/nowhere/munge", roles: true })).toEqual([false, "admin"]);
  expect(offers(false)).toBeUndefined();
});

describe("nothing is started for", () => {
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
  ["does not reach munged", { exitCode: 6, stderr: "unmunge: Error: Failed to access" }],
  ["hangs", { exitCode: undefined, timedOut: true }],
  ["prints something else", { stdout: "hello" }],
])("unmunge %s: munge does not work at the moment", async (_what, outcome) => {
  await expect(signIn(outcome).verify()).rejects.toMatchObject({
    kind: "unavailable",
    message: "signing in with munge does not work at the moment; try another way",
  });
});
