import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { machine, tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { describeCompiled } from "./compile.js";

const BUILD = join(import.meta.dirname, "../../../sensors/node/build.mjs");

describeCompiled("grate-sensor --once", () => {
  it("prints the names, values and units of this machine's metrics", () => {
    const folder = mkdtempSync(join(tmpdir(), "grate-once-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    execFileSync(process.execPath, [BUILD, folder]);
    const output = execFileSync(join(folder, `grate-sensor-${machine()}`), ["--once"], { encoding: "utf8" });
    const lines = output.split("\n");
    expect(lines).toContainEqual(expect.stringMatching(/^load_one +\d+\.\d\d$/));
    // Rates need two readings.
    expect(lines).toContainEqual(expect.stringMatching(/^bytes_in +\d+\.\d\d bytes\/sec$/));
    expect(lines).toContainEqual("os_name                          Linux");
  });
});
