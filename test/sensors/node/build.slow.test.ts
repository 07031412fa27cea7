/** How `npm run build` handles the node sensor. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";

const SOURCES = resolve(import.meta.dirname, "../../../sensors/node");
const folder = mkdtempSync(join(tmpdir(), "grate-build-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("without a C compiler, there is only a line that says so", () => {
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

describe.runIf(spawnSync("systemd-analyze", ["--version"]).status === 0)("systemd accepts its services", () => {
  test("all units", () => {
    const names = readdirSync(SOURCES).filter((name) => /\.(service|socket)$/.test(name));
    // The program is not installed here.
    const textOf = (name: string) =>
      readFileSync(join(SOURCES, name), "utf8").replace("/usr/sbin/grate-sensor", "/bin/true");
    for (const name of names) writeFileSync(join(folder, name), textOf(name));
    const args = ["verify", "--man=no", ...names.map((name) => join(folder, name))];
    const { status, stdout, stderr } = spawnSync("systemd-analyze", args, { encoding: "utf8" });
    expect(stdout + stderr).toBe("");
    expect(status).toBe(0);
  });
});
