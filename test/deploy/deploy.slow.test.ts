/** Checks the files in deploy/ with the programs that read them: systemd, the shell and Python. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { read, UNITS } from "./deploy-support.js";
import { readFullSample } from "./full-sample.js";

const hasAnalyze = spawnSync("systemd-analyze", ["--version"]).status === 0;

describe.runIf(hasAnalyze)("unit files checked by systemd", () => {
  let directory: string;
  let files: string[];
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "grate-units-"));
    files = UNITS.map((name) => {
      const file = join(directory, name);
      // Grate is not installed on this machine, so only the path to the executable is replaced.
      writeFileSync(file, read(name).replaceAll("/usr/local/bin/grate", "/bin/true"));
      return file;
    });
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  test("have no unknown or misplaced settings", () => {
    const result = spawnSync("systemd-analyze", ["verify", "--man=no", ...files], { encoding: "utf8" });
    expect(result.stdout + result.stderr).toBe("");
    expect(result.status).toBe(0);
  });

  test("have an exposure score below the limit stated in the manual", () => {
    for (const file of files) {
      const text = execFileSync("systemd-analyze", ["security", "--offline=true", "--no-pager", file], {
        encoding: "utf8",
      });
      const exposure = Number(/Overall exposure level for \S+: ([\d.]+)/.exec(text)?.[1]);
      expect(exposure).toBeLessThan(2.5);
    }
  });
});

/** Reads the sample commands from the documentation. */
function readDocumentedCommands(): unknown {
  const page = readFileSync("docs/alerting/commands.md", "utf8");
  const sample = /^```yaml\n(resources:.*?)^```$/ms.exec(page)?.[1] ?? "";
  return parse(sample).commands;
}

describe("the only-if check in the sample commands", () => {
  const uncommented = parse(readFullSample()).commands;
  const directory = mkdtempSync(join(tmpdir(), "grate-only-if-"));
  afterAll(() => rmSync(directory, { recursive: true }));

  test.each([
    ["run", "echo none", 0],
    ["undo", "echo none", 1],
    ["run", "echo 'grate: cpu-too-hot'", 0],
    ["undo", "echo 'grate: cpu-too-hot'", 0],
    ["undo", "echo 'fan of cn07 ordered'", 1],
    ["run", "echo 'slurm.conf not found' >&2; exit 1", 2],
    ["run", "exit 0 # knows no such node", 2],
    ["run", undefined, 2],
  ])("exits with the expected status for the %s step when the sinfo stub is %s", (step, script, expected) => {
    const program = join(directory, "sinfo");
    rmSync(program, { force: true });
    if (script !== undefined) writeFileSync(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    for (const commands of [uncommented, readDocumentedCommands()] as { drain: { "only-if": string[] } }[]) {
      const [shell = "", ...args] = commands.drain["only-if"];
      const { status } = spawnSync(shell, args, { env: { PATH: directory, GRATE_NODE: "cn07", GRATE_STEP: step } });
      expect(status).toBe(expected);
    }
  });
});

describe("socket-activated Slurm commands", () => {
  const directory = mkdtempSync(join(tmpdir(), "grate-slurm-"));
  afterAll(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "scontrol"), '#!/bin/sh\nprintf "%s|" "$@" >&2; test "$4" != x\n', { mode: 0o755 });

  test.each([
    [["drain", "cn07"], true, "update|NodeName=cn07|State=DRAIN|Reason=grate: fan; $(id) (op1)|"],
    [["resume", "cn07"], true, "update|NodeName=cn07|State=RESUME|"],
    [["reboot", "x"], false, "reboot|ASAP|nextstate=RESUME|x|"],
    [["drain", "cn07 State=DOWN"], false, "expected drain, resume or reboot, and the name of a node"],
    [["reboot", "all"], false, "expected drain, resume or reboot, and the name of a node"],
    [["delete", "cn07"], false, "expected drain, resume or reboot, and the name of a node"],
  ])("handles the request %j", (request, ok, message) => {
    const input = `${JSON.stringify({ arguments: request, environment: { GRATE_REASON: "fan; $(id)", GRATE_USER: "op1" } })}\n`;
    const env = { PATH: `${directory}:/usr/bin:/bin` };
    const { stdout } = spawnSync("python3", ["deploy/slurm/grate-slurm"], { input, env, encoding: "utf8" });
    expect(JSON.parse(stdout)).toEqual({ ok, message });
  });
});
