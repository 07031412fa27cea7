/**
 * Tests how the reader determines whether Slurm shows jobs only to their owners, and which users are account
 * coordinators.
 */

import { describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import { Privacy, parseCoordinators, parseSettings } from "../../../../sensors/scheduler/slurm/privacy.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const { signal } = new AbortController();
const formatSettings = (privateData: string, storage = "accounting_storage/none") =>
  `Configuration data as of 2026-12-22T10:00:00\nAccountingStorageType   = ${storage}\nPrivateData             = ${privateData}\n`;

function setUp(responses: { scontrol: string | Error; sacctmgr?: string | Error }) {
  const calls: string[] = [];
  const clock = new VirtualClock();
  const privacy = new Privacy(async ([program = ""]) => {
    calls.push(program);
    const response = responses[program as "scontrol"];
    if (typeof response !== "string") throw response;
    return response;
  }, clock);
  return { privacy, responses, calls, clock };
}

test.each([
  ["none", false],
  ["jobs", true],
  ["accounts,jobs,usage", true],
  ["usage,users", false],
  ["", false],
])("determines whether jobs are private when PrivateData = %s", async (value, isPrivate) => {
  expect(await setUp({ scontrol: formatSettings(value) }).privacy.read(signal)).toMatchObject({ isPrivate });
});

describe("privacy queries", () => {
  test("refreshes the settings once an hour and runs sacctmgr only if there is an accounting database", async () => {
    const { privacy, responses, calls, clock } = setUp({ scontrol: formatSettings("none") });
    await privacy.read(signal);
    await privacy.read(signal);
    expect(calls).toEqual(["scontrol"]);
    Object.assign(responses, {
      scontrol: formatSettings("jobs", "accounting_storage/slurmdbd"),
      sacctmgr: "bio|ann\n",
    });
    await clock.advance(HOUR_MS);
    expect(await privacy.read(signal)).toEqual({ isPrivate: true, coordinators: new Map([["ann", ["bio"]]]) });
    expect(calls).toEqual(["scontrol", "scontrol", "sacctmgr"]);
  });

  test("warns and retries early when scontrol fails, keeping the last known setting (private by default)", async () => {
    const { privacy, responses, clock } = setUp({ scontrol: new Error("scontrol did not answer") });
    expect(await privacy.read(signal)).toMatchObject({ isPrivate: true });
    expect(privacy.warning).toBe("cannot determine who may see which jobs: scontrol did not answer");
    responses.scontrol = formatSettings("none");
    await clock.advance(HOUR_MS / 12);
    expect(await privacy.read(signal)).toMatchObject({ isPrivate: false });
    expect(privacy.warning).toBe("");
    responses.scontrol = new Error("gone");
    await clock.advance(HOUR_MS);
    expect(await privacy.read(signal)).toMatchObject({ isPrivate: false });
  });
});

test("groups accounts by coordinator, even for a user named __proto__", () => {
  const text = "root|\nphysics|ann,__proto__\nbio|ann\n\n";
  const expected = [
    ["ann", ["physics", "bio"]],
    ["__proto__", ["physics"]],
  ];
  expect([...parseCoordinators(text)]).toEqual(expected);
});

test("parses settings case-insensitively and accepts empty values", () => {
  const settings = parseSettings("PrivateData = Jobs\nPrologFlags             = \nnonsense\n");
  expect([...settings]).toEqual([
    ["privatedata", "jobs"],
    ["prologflags", ""],
  ]);
});
