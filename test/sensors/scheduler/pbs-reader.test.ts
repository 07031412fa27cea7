import { describe, expect, test } from "vitest";
import { createPbsReader } from "../../../sensors/scheduler/pbs/index.js";
import { VirtualClock } from "../../support/virtual-clock.js";
import { FakeCommands, parseSchedulerConfig, readFixture } from "./fake-commands.js";

const OPENPBS = {
  "pbsnodes -a -F json": readFixture("openpbs-nodes.json"),
  "qstat -t -f -F json": readFixture("openpbs-jobs.json"),
};
const TORQUE = { "pbsnodes -x": readFixture("torque-nodes.xml"), "qstat -t -x": readFixture("torque-jobs.xml") };

function createReader(source: object = {}) {
  const commands = new FakeCommands();
  const clock = new VirtualClock();
  const reader = createPbsReader(parseSchedulerConfig({ scheduler: "pbs", ...source }), { run: commands.run, clock });
  return { commands, clock, read: () => reader.read(new AbortController().signal) };
}

test.each([
  ["OpenPBS", OPENPBS, 4, 2, Object.keys(OPENPBS)],
  ["Torque", TORQUE, 5, 5, ["pbsnodes -a -F json", ...Object.keys(TORQUE)]],
])("detects %s from the server's first response", async (_name, responses, nodeCount, jobCount, first) => {
  const { commands, read } = createReader();
  commands.responses = responses;
  const { nodes, jobs, warning } = await read();
  expect([nodes.length, jobs.length, warning]).toEqual([nodeCount, jobCount, ""]);
  expect(commands.calls).toEqual(first);
  await read();
  expect(commands.calls).toEqual([...first, ...Object.keys(responses)]);
});

test("runs commands from the configured directory", async () => {
  const { commands, read } = createReader({ commands: "/opt/pbs/bin" });
  await expect(read()).rejects.toThrow("pbsnodes exited with code 1");
  expect(commands.calls).toEqual(["/opt/pbs/bin/pbsnodes -a -F json", "/opt/pbs/bin/pbsnodes -x"]);
});

test.each<[string, Readonly<Record<string, string | Error>>, string]>([
  [
    "an OpenPBS server that is down",
    { "pbsnodes -a -F json": new Error("pbsnodes: cannot connect to server pbs01, error=111") },
    "pbsnodes exited with code 1: pbsnodes: cannot connect to server pbs01, error=111",
  ],
  [
    "a Torque server that is down",
    { "pbsnodes -x": new Error("pbsnodes: cannot connect to server torque01, error=111") },
    "pbsnodes exited with code 1: pbsnodes: cannot connect to server torque01, error=111",
  ],
  [
    "a truncated response",
    { ...OPENPBS, "qstat -t -f -F json": readFixture("openpbs-jobs.json").slice(0, 500) },
    "qstat: the output is truncated or not JSON",
  ],
])("reports one clear error for %s", async (_what, responses, message) => {
  const { commands, read } = createReader();
  commands.responses = responses;
  await expect(read()).rejects.toThrow(message);
});

describe("jobs that have disappeared from the OpenPBS list", () => {
  const NONE = '{"pbs_server":"pbs01"}';
  const HISTORY = "qstat -x -f -F json 4711.pbs01 4712[3].pbs01";
  const ENDED = JSON.stringify({
    Jobs: { "4711.pbs01": { job_state: "F", exec_host: "cn01/0", Exit_status: 0, obittime: 1_766_380_000 } },
  });
  const jobs = (response: string) => ({ ...OPENPBS, "qstat -t -f -F json": response });

  test("are queried by ID", async () => {
    const { commands, read } = createReader();
    commands.responses = OPENPBS;
    await read();
    commands.responses = { ...jobs(NONE), [HISTORY]: ENDED };
    expect((await read()).jobs).toMatchObject([{ id: "4711.pbs01", state: "completed", exitCode: 0 }]);
    expect(commands.calls.at(-1)).toBe(HISTORY);
    expect((await read()).jobs).toEqual([]);
    expect(commands.calls.at(-1)).toBe("qstat -t -f -F json");
  });

  test.each<[string, string | Error]>([
    ["does not keep job history", NONE],
    ["fails", new Error("qstat: Unknown Job Id")],
  ])("are not queried again for ten minutes if the server %s", async (_what, response) => {
    const { commands, clock, read } = createReader();
    const endJobsAndCountQueries = async () => {
      commands.responses = OPENPBS;
      await read();
      commands.responses = { ...jobs(NONE), [HISTORY]: response };
      expect((await read()).jobs).toEqual([]);
      return commands.calls.filter((command) => command === HISTORY).length;
    };
    expect(await endJobsAndCountQueries()).toBe(1);
    expect(await endJobsAndCountQueries()).toBe(1);
    await clock.advance(10 * 60_000);
    expect(await endJobsAndCountQueries()).toBe(2);
  });
});
