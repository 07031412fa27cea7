import { expect, test } from "vitest";
import { JobVisibility } from "../../../../collector/jobs/job-visibility.js";
import type { KnownJob } from "../../../../collector/jobs/scheduler-state.js";
import { processReads } from "../../../../collector/serve/control-port/process-reads.js";
import type { ProcessesAnswer } from "../../../../core/control-port/processes-response.js";
import type { HostProcesses } from "../../../../core/model/jobs/host-processes.js";
import type { JobScope, Role } from "../../../../core/model/people/people.js";
import { caller } from "../../../support/callers.js";
import { madeJob } from "../../../support/fake-job.js";

const USERS = ["root", "eva", "tom"];
const process = (uid: number) => ({ pid: uid + 7, uid, state: "R", cores: 1, memoryMb: 20, name: `of-${USERS[uid]}` });
const FOUND: HostProcesses = {
  processes: [process(1), process(2), process(0)],
  logins: USERS.map((user) => ({ user, terminal: "pts/0", sinceMs: 1 })),
};

function ask(name: string, jobs: JobScope, role: Role = "user", found: Promise<HostProcesses> | undefined = undefined) {
  // Ann coordinates the account of one of Tom's jobs.
  const scheduler = {
    accountsLedBy: (leader: string) => (leader === "ann" ? ["biology"] : []),
    jobsOf: (): KnownJob[] => [
      madeJob({ user: "tom", account: "biology" }),
      madeJob({ user: "eva", account: "physics" }),
    ],
  };
  const reads = processReads({
    processesOf: () => found,
    visibility: new JobVisibility(scheduler, { find: () => [] }),
    scheduler,
    names: async () => (uid) => USERS[uid] ?? "",
  });
  const parameters = new URLSearchParams({ cluster: "khab", host: "cn1" });
  return reads["/processes"].read(parameters, caller(name, role, jobs)) as Promise<ProcessesAnswer>;
}

test.each<[name: string, jobs: JobScope, role: Role, seen: string[]]>([
  ["", "none", "anonymous", []],
  ["", "all", "anonymous", ["eva", "tom", "root"]],
  ["eva", "own", "user", ["eva"]],
  ["ann", "own", "user", ["tom"]],
  ["eva", "all", "user", ["eva", "tom", "root"]],
  ["op1", "all", "operator", ["eva", "tom", "root"]],
])("%j, who sees jobs of %s, sees processes and logins of these users", async (name, jobs, role, seen) => {
  const { processes, logins } = await ask(name, jobs, role, Promise.resolve(FOUND));
  expect(processes.map(({ user }) => user).filter((user) => user !== "")).toEqual(seen);
  expect(logins.map(({ user }) => user).sort()).toEqual([...seen].sort());
  // Other processes are still listed with their usage.
  expect(processes.map(({ cores }) => cores)).toEqual([1, 1, 1]);
  for (const { user, pid, name: program } of processes) {
    if (user === "") expect([pid, program]).toEqual([0, ""]);
    else expect(program).toBe(`of-${user}`);
  }
});

test("a host without a sensor", async () => {
  expect(await ask("op1", "all")).toEqual({ isKnown: false, processes: [], logins: [] });
});

test("a host that does not answer", async () => {
  await expect(ask("op1", "all", "operator", Promise.reject(new Error("no answer")))).rejects.toMatchObject({
    kind: "unavailable",
    message: "no answer",
  });
});
