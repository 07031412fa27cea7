import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { compile, describeCompiled } from "../../sensors/node/compile.js";
import { getRoots } from "../../sensors/probes/support.js";

const canMount = process.getuid?.() === 0 && existsSync("/dev/fuse");

describeCompiled("shared file systems", () => {
  it.skipIf(!canMount)("reports an unresponsive file system without blocking or using more than one process", () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-silent-"));
    try {
      const program = compile({ program: "silent-server", compiler: "gcc", flags: [] });
      const output = execFileSync(program, [folder], { encoding: "utf8", timeout: 30_000 });
      const expected = ["fs_responding 0", `fs_silent ${join(folder, "silent")}`];
      expect(output.trim().split("\n")).toEqual([...expected, ...expected, "processes 1"]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("does not report a file system when the process that queries it cannot be started", () => {
    const program = compile({ program: "no-process", compiler: "musl-gcc", flags: ["-static"] });
    expect(execFileSync(program, [getRoots("mounts/no-table").procfs], { encoding: "utf8" })).toBe("");
  });
});
