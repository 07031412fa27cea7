import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { compile, describeCompiled } from "./compile.js";

/** Compilers to test with. gcc with glibc is the fallback on machines without musl. */
const COMPILERS = ["musl-gcc", "gcc"] as const;

describeCompiled("the node sensor's sandbox", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-sandbox-"));
  beforeAll(() => {
    // Make the directory world-writable, so that only the sandbox can stop "nobody" from writing to it.
    chmodSync(folder, 0o777);
    writeFileSync(join(folder, "old"), "text");
    chmodSync(join(folder, "old"), 0o666);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(COMPILERS)(
    "allows only reading files and using sockets that are already open (built with %s)",
    (compiler) => {
      const program = compile({ program: "sandbox-calls", compiler, flags: ["-static"] });
      const lines = execFileSync(program, [folder], { encoding: "utf8" }).trim().split("\n");
      const findCallsWithResult = (result: string) =>
        lines.filter((line) => line.endsWith(`: ${result}`)).map((line) => line.slice(0, line.lastIndexOf(":")));
      expect(findCallsWithResult("works")).toEqual([
        "open for reading",
        "list a directory",
        "statfs",
        "send",
        "poll",
        "recv",
        "child",
        "kill a child",
      ]);
      expect(findCallsWithResult("denied")).toEqual([
        "open for writing",
        "open for reading and writing",
        "openat for writing",
        "create",
        "truncate on opening",
        "truncate",
        "remove",
        "rename",
        "create a directory",
        "change the mode",
        "new socket",
        "new local socket",
        "connect elsewhere",
        "send elsewhere",
        "executable memory",
        "trace a process",
        "new namespace",
        "child in a new namespace",
        "become root",
        "start a program",
      ]);
      expect(lines.length).toBe(28);
    },
  );
});
