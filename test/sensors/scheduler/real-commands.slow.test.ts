/** Tests readers created the same way as in a collector, with stub scripts in place of the scheduler commands. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { systemClock } from "../../../core/base/clock.js";
import { createReader } from "../../../sensors/scheduler/scheduler-source.js";
import { parseSchedulerConfig, readFixture } from "./fake-commands.js";

let folder: string;
let commands: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "grate-scheduler-commands-"));
  commands = join(folder, "bin/lx-amd64");
  mkdirSync(commands, { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true }));

/**
 * Installs a fake program.
 * @param responses the program's output, keyed by its arguments; any other arguments make it exit with an error
 */
function install(program: string, responses: Readonly<Record<string, string>>): void {
  const cases = Object.entries(responses).map(([args, name], i) => {
    writeFileSync(join(folder, `${program}-${i}`), readFixture(name));
    return `'${args}') exec cat '${join(folder, `${program}-${i}`)}' ;;`;
  });
  const script = `#!/bin/sh\ncase "$*" in\n${cases.join("\n")}\n*) echo "${program}: invalid option" >&2; exit 2 ;;\nesac\n`;
  writeFileSync(join(commands, program), script, { mode: 0o755 });
}

test.each<[string, "pbs" | "grid-engine", Readonly<Record<string, Readonly<Record<string, string>>>>, string[]]>([
  [
    "OpenPBS",
    "pbs",
    {
      pbsnodes: { "-a -F json": "openpbs-nodes.json" },
      qstat: { "-t -f -F json": "openpbs-jobs.json" },
    },
    ["4711.pbs01", "4712[3].pbs01"],
  ],
  [
    "Torque",
    "pbs",
    { pbsnodes: { "-x": "torque-nodes.xml" }, qstat: { "-t -x": "torque-jobs.xml" } },
    ["88.torque01", "90[7].torque01", "91.torque01", "85.torque01", "86.torque01"],
  ],
  [
    "Grid Engine",
    "grid-engine",
    { qstat: { "-f -F num_proc -explain E -r -s prs -u * -xml": "grid-engine.xml" } },
    ["4711", "4712.3"],
  ],
])("reads jobs from %s", async (_name, scheduler, programs, ids) => {
  for (const [program, responses] of Object.entries(programs)) install(program, responses);
  const reader = createReader(parseSchedulerConfig({ scheduler, commands }), systemClock);
  const { nodes, jobs, warning } = await reader.read(new AbortController().signal);
  expect(jobs.map(({ id }) => id)).toEqual(ids);
  expect(nodes.length).toBeGreaterThan(2);
  expect(warning).toBe("");
});
