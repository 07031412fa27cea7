import { describe, expect, test } from "vitest";
import { CACHE_TTL_MS, MachineGroups, STALE_MS_MAX } from "../../../../collector/people/sign-in/groups.js";
import { VirtualClock } from "../../../support/virtual-clock.js";
import { createFakeProgram, type Outcome } from "./fake-program.js";

function createGroups(...outcomes: readonly Outcome[]) {
  const remaining = [...outcomes];
  const { run, jobs } = createFakeProgram(() => remaining.shift() ?? "hangs");
  const clock = new VirtualClock();
  return { groups: new MachineGroups(clock, run), jobs, clock };
}

const LOOKUP_FAILURE = { exitCode: 1, stderr: "id: 'eva': no such user: Connection refused\n" };
const UNKNOWN_USER = { exitCode: 1, stderr: "id: 'eva': no such user\n" };

test.each<[what: string, outcome: Outcome, groups: string[]]>([
  ["may have spaces in their names", { stdout: "users\0domain users\0" }, ["users", "domain users"]],
  [
    "are listed by id when their names cannot be resolved",
    { exitCode: 1, stdout: "users\x005000\0", stderr: "id: cannot find name" },
    ["users", "5000"],
  ],
  ["are empty for users without an account", UNKNOWN_USER, []],
])("groups %s", async (_what, outcome, expected) => {
  expect(await createGroups(outcome).groups.of("eva")).toEqual(expected);
});

test("groups are looked up once every ten seconds, even for concurrent requests", async () => {
  const { groups, jobs, clock } = createGroups({ stdout: "a\0" }, { stdout: "b\0" });
  expect(await Promise.all([groups.of("eva"), groups.of("eva")])).toEqual([["a"], ["a"]]);
  await clock.advance(CACHE_TTL_MS - 1);
  expect(await groups.of("eva")).toEqual(["a"]);
  await clock.advance(1);
  expect(await groups.of("eva")).toEqual(["b"]);
  expect(jobs).toHaveLength(2);
});

describe("while the directory service is failing", () => {
  test("users keep their groups for a day", async () => {
    const { groups, clock } = createGroups({ stdout: "a\0" }, LOOKUP_FAILURE, LOOKUP_FAILURE, { stdout: "b\0" });
    await groups.of("eva");
    await clock.advance(STALE_MS_MAX - 1);
    expect(await groups.of("eva")).toEqual(["a"]);
    await clock.advance(CACHE_TTL_MS);
    await expect(groups.of("eva")).rejects.toThrow("Connection refused");
    await clock.advance(CACHE_TTL_MS);
    expect(await groups.of("eva")).toEqual(["b"]);
  });

  test("a removed account is not treated as a lookup failure", async () => {
    const { groups, clock } = createGroups({ stdout: "a\0" }, UNKNOWN_USER);
    await groups.of("eva");
    await clock.advance(CACHE_TTL_MS);
    expect(await groups.of("eva")).toEqual([]);
  });

  test.each<[outcome: Outcome, message: string]>([
    [{ exitCode: undefined, timedOut: true }, "id timed out"],
    [{ error: "spawn id ENOENT" }, "spawn id ENOENT"],
  ])("the lookup fails for uncached users: %j", async (outcome, message) => {
    await expect(createGroups(outcome).groups.of("eva")).rejects.toThrow(message);
  });
});

describe("the real id command", () => {
  const groups = () => new MachineGroups(new VirtualClock());

  test("finds the groups of root", async () => {
    expect(await groups().of("root")).toContain("root");
  });

  test.each([
    "0",
    "+0",
    "00",
    "-n",
    "--help",
    "-",
    "root:root",
    "root\0",
    "../x",
    "__proto__",
    "",
    " ",
    "a".repeat(10_000),
  ])("finds no groups for %.20j", async (name) => {
    expect(await groups().of(name)).toEqual([]);
  });
});
