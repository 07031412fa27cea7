import { expect, test } from "vitest";
import { JobVisibility } from "../../../../collector/jobs/job-visibility.js";
import type { KnownJob } from "../../../../collector/jobs/scheduler-state.js";
import { createProcessReads } from "../../../../collector/serve/control-port/process-reads.js";
import type { ProcessesResponse } from "../../../../core/control-port/processes-response.js";
import type { HostProcesses } from "../../../../core/model/jobs/host-processes.js";
import type { JobScope, Role } from "../../../../core/model/people/people.js";
import { createCaller } from "../../../support/callers.js";
import { createFakeJob } from "../../../support/fake-job.js";

const USERS = ["root", "eva", "tom"];
const createProcess = (uid: number) => ({
  pid: uid + 7,
  uid,
  state: "R",
  cores: 1,
  memoryMb: 20,
  name: `of-${USERS[uid]}`,
});
const HOST_PROCESSES: HostProcesses = {
  processes: [createProcess(1), createProcess(2), createProcess(0)],
  logins: USERS.map((user) => ({ user, terminal: "pts/0", sinceMs: 1 })),
};

function readProcesses(
  name: string,
  jobs: JobScope,
  role: Role = "user",
  found: Promise<HostProcesses> | undefined = undefined,
) {
  // Ann coordinates the account used by one of Tom's jobs.
  const scheduler = {
    getCoordinatedAccounts: (leader: string) => (leader === "ann" ? ["biology"] : []),
    getJobs: (): KnownJob[] => [
      createFakeJob({ user: "tom", account: "biology" }),
      createFakeJob({ user: "eva", account: "physics" }),
    ],
  };
  const reads = createProcessReads({
    fetchProcesses: () => found,
    visibility: new JobVisibility(scheduler, { find: () => [] }),
    scheduler,
    names: async () => (uid) => USERS[uid] ?? "",
  });
  const parameters = new URLSearchParams({ cluster: "khab", host: "cn1" });
  return reads["/processes"].read(parameters, createCaller(name, role, jobs)) as Promise<ProcessesResponse>;
}

test.each<[name: string, jobs: JobScope, role: Role, visibleUsers: string[]]>([
  ["", "none", "anonymous", []],
  ["", "all", "anonymous", ["eva", "tom", "root"]],
  ["eva", "own", "user", ["eva"]],
  ["ann", "own", "user", ["tom"]],
  ["eva", "all", "user", ["eva", "tom", "root"]],
  ["op1", "all", "operator", ["eva", "tom", "root"]],
])("user %j with job scope %s sees only the permitted processes and logins", async (name, jobs, role, visibleUsers) => {
  const { processes, logins } = await readProcesses(name, jobs, role, Promise.resolve(HOST_PROCESSES));
  expect(processes.map(({ user }) => user).filter((user) => user !== "")).toEqual(visibleUsers);
  expect(logins.map(({ user }) => user).sort()).toEqual([...visibleUsers].sort());
  // Other processes are still listed with their usage.
  expect(processes.map(({ cores }) => cores)).toEqual([1, 1, 1]);
  for (const { user, pid, name: program } of processes) {
    if (user === "") expect([pid, program]).toEqual([0, ""]);
    else expect(program).toBe(`of-${user}`);
  }
});

test("reports that the processes are unknown for a host without a sensor", async () => {
  expect(await readProcesses("op1", "all")).toEqual({ isKnown: false, processes: [], logins: [] });
});

test("fails if the host does not respond", async () => {
  await expect(readProcesses("op1", "all", "operator", Promise.reject(new Error("no answer")))).rejects.toMatchObject({
    kind: "unavailable",
    message: "no answer",
  });
});
