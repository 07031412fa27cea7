/** Whether Slurm shows jobs only to their users, and who coordinates accounts. */

import { describe, expect, test } from "vitest";
import { HOUR_MS } from "../../../../core/model/util/duration.js";
import { Privacy, parseCoordinators, parseSettings } from "../../../../sensors/scheduler/slurm/privacy.js";
import { VirtualClock } from "../../../support/virtual-clock.js";

const { signal } = new AbortController();
const settingsOf = (privateData: string, storage = "accounting_storage/none") =>
  `Configuration data as of 2026-12-22T10:00:00\nAccountingStorageType   = ${storage}\nPrivateData             = ${privateData}\n`;

function made(answers: { scontrol: string | Error; sacctmgr?: string | Error }) {
  const asked: string[] = [];
  const clock = new VirtualClock();
  const privacy = new Privacy(async ([program = ""]) => {
    asked.push(program);
    const answer = answers[program as "scontrol"];
    if (typeof answer !== "string") throw answer;
    return answer;
  }, clock);
  return { privacy, answers, asked, clock };
}

test.each([
  ["none", false],
  ["jobs", true],
  ["accounts,jobs,usage", true],
  ["usage,users", false],
  ["", false],
])("PrivateData = %s", async (value, isPrivate) => {
  expect(await made({ scontrol: settingsOf(value) }).privacy.read(signal)).toMatchObject({ isPrivate });
});

describe("queries", () => {
  test("once an hour, and to the database only if there is one", async () => {
    const { privacy, answers, asked, clock } = made({ scontrol: settingsOf("none") });
    await privacy.read(signal);
    await privacy.read(signal);
    expect(asked).toEqual(["scontrol"]);
    Object.assign(answers, { scontrol: settingsOf("jobs", "accounting_storage/slurmdbd"), sacctmgr: "bio|ann\n" });
    await clock.advance(HOUR_MS);
    expect(await privacy.read(signal)).toEqual({ isPrivate: true, coordinators: new Map([["ann", ["bio"]]]) });
    expect(asked).toEqual(["scontrol", "scontrol", "sacctmgr"]);
  });

  test("without an answer jobs stay private or as they were; there is a warning, and another attempt soon", async () => {
    const { privacy, answers, clock } = made({ scontrol: new Error("scontrol did not answer") });
    expect(await privacy.read(signal)).toMatchObject({ isPrivate: true });
    expect(privacy.warning).toBe("cannot determine who may see which jobs: scontrol did not answer");
    answers.scontrol = settingsOf("none");
    await clock.advance(HOUR_MS / 12);
    expect(await privacy.read(signal)).toMatchObject({ isPrivate: false });
    expect(privacy.warning).toBe("");
    answers.scontrol = new Error("gone");
    await clock.advance(HOUR_MS);
    expect(await privacy.read(signal)).toMatchObject({ isPrivate: false });
  });
});

test("coordinators by person, whatever they are called", () => {
  const text = "root|\nphysics|ann,__proto__\nbio|ann\n\n";
  const expected = [
    ["ann", ["physics", "bio"]],
    ["__proto__", ["physics"]],
  ];
  expect([...parseCoordinators(text)]).toEqual(expected);
});

test("settings in upper or lower case, also without a value", () => {
  const settings = parseSettings("PrivateData = Jobs\nPrologFlags             = \nnonsense\n");
  expect([...settings]).toEqual([
    ["privatedata", "jobs"],
    ["prologflags", ""],
  ]);
});
