/** Tests how `npm run build` handles the node sensor. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { findProgram } from "../../setup/peers.mjs";
import { describeCompiled } from "./compile.js";

const SOURCES = resolve(import.meta.dirname, "../../../sensors/node");
const folder = mkdtempSync(join(tmpdir(), "grate-build-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("the build only prints a one-line notice when there is no C compiler", () => {
  const output = join(folder, "sensor");
  const build = spawnSync(process.execPath, [join(SOURCES, "build.mjs"), output], {
    env: { PATH: folder },
    encoding: "utf8",
  });
  expect(build).toMatchObject({
    status: 0,
    stderr: "",
    stdout: expect.stringMatching(/^No C compiler: .*musl-tools.*\n$/),
  });
  expect(existsSync(output)).toBe(false);
});

describeCompiled("without musl", () => {
  /** Builds the sensor with a `cc` that runs gcc with additional options. */
  function buildWithGcc(options: string) {
    const bin = mkdtempSync(join(folder, "bin-"));
    for (const name of ["as", "ld", "uname"]) symlinkSync(findProgram(name) ?? name, join(bin, name));
    writeFileSync(join(bin, "cc"), `#!/bin/sh\nexec ${findProgram("gcc")} "$@" ${options}\n`, { mode: 0o755 });
    const args = [join(SOURCES, "build.mjs"), join(bin, "sensor")];
    return spawnSync(process.execPath, args, { env: { PATH: bin }, encoding: "utf8" });
  }

  test("the build reports the larger binary size without printing a linker warning", () => {
    expect(buildWithGcc("")).toMatchObject({
      status: 0,
      stderr: "",
      stdout: expect.stringMatching(/^grate-sensor was built without musl, so it is \d\.\d MB .*musl-tools.*\n$/),
    });
  });

  test("other warnings are still printed", () => {
    expect(buildWithGcc("-O0 -DTWICE=1 -DTWICE=2").stderr).toMatch(/warning: .TWICE. redefined/);
  });
});

describe.runIf(spawnSync("systemd-analyze", ["--version"]).status === 0)("the sensor's systemd services", () => {
  test("pass systemd's verification", () => {
    const names = readdirSync(SOURCES).filter((name) => /\.(service|socket)$/.test(name));
    // The sensor is not installed on the test machine.
    const readUnit = (name: string) =>
      readFileSync(join(SOURCES, name), "utf8").replace("/usr/sbin/grate-sensor", "/bin/true");
    for (const name of names) writeFileSync(join(folder, name), readUnit(name));
    const args = ["verify", "--man=no", ...names.map((name) => join(folder, name))];
    const { status, stdout, stderr } = spawnSync("systemd-analyze", args, { encoding: "utf8" });
    expect(stdout + stderr).toBe("");
    expect(status).toBe(0);
  });
});
