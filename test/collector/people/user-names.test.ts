import { expect, test } from "vitest";
import { UserNames } from "../../../collector/people/user-names.js";
import type { ProcessJob, ProcessResult } from "../../../core/process/process-runner.js";
import { VirtualClock } from "../../support/virtual-clock.js";

function setUp(outcome: () => Partial<ProcessResult>) {
  const clock = new VirtualClock();
  const lookups: string[] = [];
  const run = ({ argv }: ProcessJob) => {
    lookups.push(argv.join(" "));
    return { result: Promise.resolve({ exitCode: 0, stdout: "", ...outcome() } as ProcessResult), terminate: () => {} };
  };
  const users = new UserNames(clock, run);
  const lookUpNames = async (...uids: number[]) => {
    const getName = await users.resolve(uids);
    return uids.map(getName);
  };
  return { clock, asked: lookups, names: lookUpNames };
}

const EVA = "eva:x:1001:100:Eva:/home/eva:/bin/bash\n";

test("looks up names in a single batch and caches them for an hour", async () => {
  const { clock, asked: lookups, names: lookUpNames } = setUp(() => ({ exitCode: 2, stdout: EVA }));
  expect(await Promise.all([lookUpNames(1001, 1002), lookUpNames(1001)])).toEqual([["eva", "1002"], ["eva"]]);
  await clock.advance(3_599_000);
  await lookUpNames(1001, 1002);
  expect(lookups).toEqual(["getent passwd 1001 1002"]);
  await clock.advance(1_000);
  await lookUpNames(1001);
  expect(lookups).toHaveLength(2);
});

test("keeps cached names and retries after a minute when the directory service does not respond", async () => {
  let outcome: Partial<ProcessResult> = { stdout: EVA };
  const { clock, asked: lookups, names: lookUpNames } = setUp(() => outcome);
  await lookUpNames(1001);
  outcome = { exitCode: undefined, timedOut: true };
  await clock.advance(3_600_000);
  expect(await lookUpNames(1001, 1002)).toEqual(["eva", "1002"]);
  await lookUpNames(1001, 1002);
  expect(lookups).toHaveLength(2);
  await clock.advance(60_000);
  outcome = { stdout: "tom:x:1002:::\n", exitCode: 2 };
  expect(await lookUpNames(1002)).toEqual(["tom"]);
});

test("resolves user names on this machine", async () => {
  const getName = await new UserNames(new VirtualClock()).resolve([0, 4_294_000_000]);
  expect([getName(0), getName(4_294_000_000)]).toEqual(["root", "4294000000"]);
});
