import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { compile, describeCompiled } from "./compile.js";

/** glibc is for machines without musl. */
const COMPILERS = ["musl-gcc", "gcc"] as const;

describeCompiled("the node sensor's sandbox", () => {
  const folder = mkdtempSync(join(tmpdir(), "grate-sandbox-"));
  beforeAll(() => {
    // Every user may write here, even "nobody", so only the sandbox can prevent it.
    chmodSync(folder, 0o777);
    writeFileSync(join(folder, "old"), "text");
    chmodSync(join(folder, "old"), 0o666);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each(COMPILERS)("allows reading files and using the open sockets, and nothing else: %s", (compiler) => {
    const program = compile({ program: "sandbox-calls", compiler, flags: ["-static"] });
    const lines = execFileSync(program, [folder], { encoding: "utf8" }).trim().split("\n");
    const ending = (result: string) =>
      lines.filter((line) => line.endsWith(`: ${result}`)).map((line) => line.slice(0, line.lastIndexOf(":")));
    expect(ending("works")).toEqual([
      "open for reading",
      "list a folder",
      "statfs",
      "send",
      "poll",
      "recv",
      "child",
      "end a child",
    ]);
    expect(ending("denied")).toEqual([
      "open for writing",
      "open for reading and writing",
      "openat for writing",
      "create",
      "truncate on opening",
      "truncate",
      "remove",
      "rename",
      "create a folder",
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
  });
});
