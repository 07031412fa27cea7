import { expect, it } from "vitest";
import { createProcessesProbe } from "../../../sensors/probes/processes/index.js";
import { describeProbe, measureOnce } from "./support.js";

describeProbe(createProcessesProbe, (read) => {
  it.each([
    ["processes/normal", { proc_run: 3, proc_total: 96 }],
    ["processes/nothing-counted", { proc_run: 0, proc_total: 96 }],
    ["load/busy", { proc_run: 96, proc_total: 18231 }],
  ])("reads the %s fixture", async (tree, expected) => {
    expect(await read([tree])).toEqual([expected]);
  });

  it.each(["processes/short", "processes/no-slash", "load/empty"])("fails on %s", async (tree) => {
    expect(await read([tree])).toEqual([null]);
  });
});

it("describes the expected format when the input is malformed", async () => {
  await expect(measureOnce(createProcessesProbe, "load/empty")).rejects.toThrow(
    'expected a fourth field such as "1/80"',
  );
});
