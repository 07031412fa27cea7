/** Tests the limits on password guessing against an attacker who can claim any address. */
import { expect, test } from "vitest";
import { Attempts, FAILURES_MAX } from "../../../../collector/people/sign-in/attempts.js";
import { Rejection } from "../../../../core/base/rejection.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const toAddress = (i: number) => `10.1.${i >> 8}.${i & 255}`;

function setUp() {
  const attempts = new Attempts(new VirtualClock());
  /** Makes 300 guesses, and returns how many of them were checked. */
  const guess = async (getAttempt: (i: number) => readonly [name: string, from: string]) => {
    let checked = 0;
    const verify = async () => {
      checked++;
      throw new Rejection("unknown", "wrong");
    };
    for (let i = 0; i < 300; i++) await attempts.limit(...getAttempt(i), verify).catch(() => {});
    return checked;
  };
  const signIn = (name: string, from: string, isOperator = false) =>
    attempts.limit(name, from, async () => "ok", isOperator).catch(({ kind }) => kind);
  return { guess, signIn };
}

test.each<[what: string, getAttempt: (i: number) => [string, string], checked: number]>([
  ["one name from one address", () => ["eva", toAddress(0)], FAILURES_MAX.nameAndAddress],
  ["many spellings of one name", (i) => [`\uff25va${" ".repeat(i)}`, toAddress(0)], FAILURES_MAX.nameAndAddress],
  ["one name from many addresses", (i) => ["eva", toAddress(i)], FAILURES_MAX.name],
  ["many names from one address", (i) => [`user${i}`, toAddress(0)], FAILURES_MAX.address],
  ["many names from many addresses", (i) => [`user${i}`, toAddress(i)], FAILURES_MAX.all],
])("limits guesses for %s", async (_what, getAttempt, checked) => {
  expect(await setUp().guess(getAttempt)).toBe(checked);
});

test("guesses lock out neither people at their usual address nor other operators", async () => {
  const { guess, signIn } = setUp();
  await signIn("eva", "10.9.9.9");
  await guess((i) => ["eva", toAddress(i)]);
  await guess((i) => [`user${i}`, toAddress(i)]);
  expect(await signIn("eva", "10.9.9.9")).toBe("ok");
  expect(await signIn("max", toAddress(0), true)).toBe("ok");
  expect(await signIn("eva", "10.9.9.8")).toBe("excessive");
});

test("a successful sign-in does not lift the limit on its address", async () => {
  const { guess, signIn } = setUp();
  await signIn("student", toAddress(0));
  await guess((i) => [`user${i}`, toAddress(0)]);
  expect(await signIn("student", toAddress(0))).toBe("ok");
  expect(await guess((i) => [`other${i}`, toAddress(0)])).toBe(0);
});
