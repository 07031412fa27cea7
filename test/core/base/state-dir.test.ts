import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { GrateError } from "../../../core/base/errors.js";
import { claimStateDir, makeStateDir, resolveStateDir } from "../../../core/base/state-dir.js";
import { createTestDirectory } from "./state-dir-support.js";

let directory: string;
beforeEach(() => {
  directory = createTestDirectory();
});

test.each([
  ["/opt/s", { STATE_DIRECTORY: "/var/lib/grate", XDG_STATE_HOME: "/x" }, "/opt/s"],
  [undefined, { STATE_DIRECTORY: "/var/lib/grate", XDG_STATE_HOME: "/x" }, "/var/lib/grate"],
  [undefined, { STATE_DIRECTORY: "/var/lib/grate:/var/lib/other" }, "/var/lib/grate"],
  [undefined, { STATE_DIRECTORY: "", XDG_STATE_HOME: "/x" }, "/x/grate"],
  [undefined, { XDG_STATE_HOME: "relative" }, "/home/me/.local/state/grate"],
  ["", {}, "/home/me/.local/state/grate"],
  ["relative", {}, join(process.cwd(), "relative")],
])("resolves option %j and environment %j to the state directory %s", (option, env, expected) => {
  expect(resolveStateDir(option, env, "/home/me")).toBe(expected);
});

describe("creating the state directory", () => {
  test("makes it accessible only to its owner, regardless of the umask", () => {
    const path = join(directory, "a", "b", "state");
    const before = process.umask(0o277);
    try {
      // The umask does apply to the parent directories.
      process.umask(0o022);
      mkdirSync(join(directory, "a", "b"), { recursive: true });
      process.umask(0o277);
      makeStateDir(path);
    } finally {
      process.umask(before);
    }
    expect(statSync(path).mode & 0o777).toBe(0o700);
  });

  test("creates missing parents, and does not modify an existing directory", () => {
    const path = join(directory, "a", "state");
    makeStateDir(path);
    chmodSync(path, 0o750);
    makeStateDir(path);
    expect(statSync(path).mode & 0o777).toBe(0o750);
  });

  test.each([
    ["file", "cannot use the state directory PATH: it is not a directory"],
    ["file/below", "cannot use the state directory PATH: a path component is not a directory"],
    ["dangling", "cannot use the state directory PATH: no such directory"],
  ])("rejects %s with a one-line message", (name, expected) => {
    const path = join(directory, name);
    writeFileSync(join(directory, "file"), "");
    if (name === "dangling") symlinkSync("nowhere", path);
    const error = catchError(() => makeStateDir(path));
    expect(error).toBeInstanceOf(GrateError);
    expect((error as Error).message).toContain(expected.replace("PATH", path));
    expect((error as Error).message).not.toContain("\n");
  });

  // Root bypasses file permissions, so this test uses a file system that even root cannot write to.
  test("rejects an unwritable file system with a one-line message", () => {
    const error = catchError(() => makeStateDir("/proc/grate-state"));
    expect(error).toBeInstanceOf(GrateError);
    expect((error as Error).message).toMatch(/^cannot create the state directory \/proc\/grate-state: /);
  });
});

describe("claiming the state directory", () => {
  const umask = process.umask();
  afterEach(() => void process.umask(umask));

  test("makes new files private, even if the directory is not", () => {
    chmodSync(directory, 0o755);
    process.umask(0o022);
    claimStateDir(directory);
    writeFileSync(join(directory, "file"), "");
    expect(statSync(join(directory, "file")).mode & 0o777).toBe(0o600);
  });

  test.each([0o720, 0o1777])("makes an empty directory with mode %o private, but rejects a non-empty one", (mode) => {
    chmodSync(directory, mode);
    claimStateDir(directory);
    expect(statSync(directory).mode & 0o7777).toBe(0o700);
    writeFileSync(join(directory, "file"), "");
    chmodSync(directory, mode);
    expect(() => claimStateDir(directory)).toThrow(`chmod go-w ${directory}`);
    expect(statSync(directory).mode & 0o7777).toBe(mode);
  });
});

function catchError(action: () => unknown): unknown {
  try {
    action();
  } catch (error) {
    return error;
  }
  return undefined;
}
