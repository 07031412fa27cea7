import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { isSameToken, readOrCreateToken, readToken, TOKEN_FILE } from "../../../collector/people/token.js";

let dir: string;
let file: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "grate-token-"));
  file = join(dir, TOKEN_FILE);
});
afterEach(() => rm(dir, { recursive: true, force: true }));

test("creates an owner-only token file on first start and reuses it on the next start", async () => {
  const token = await readOrCreateToken(dir);
  expect(token).toMatch(/^[A-Za-z0-9_-]{43}$/);
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  expect(await readFile(file, "utf8")).toBe(`${token}\n`);
  expect(await readOrCreateToken(dir)).toBe(token);
  expect(await readToken(file)).toBe(token);
  expect(await readdir(dir)).toEqual([TOKEN_FILE]);
});

test("creates different tokens for different directories", async () => {
  const other = await mkdtemp(join(tmpdir(), "grate-token-"));
  expect(await readOrCreateToken(other)).not.toBe(await readOrCreateToken(dir));
  await rm(other, { recursive: true });
});

test("overwrites a temporary file left behind by a crash, regardless of its mode", async () => {
  await writeFile(`${file}.new`, "half", { mode: 0o644 });
  const token = await readOrCreateToken(dir);
  expect(await readToken(file)).toBe(token);
  expect((await stat(file)).mode & 0o777).toBe(0o600);
});

test("a manually written token is accepted, even if it is group-readable", async () => {
  await writeFile(file, `${"k".repeat(40)}\n`, { mode: 0o640 });
  expect(await readOrCreateToken(dir)).toBe("k".repeat(40));
});

describe("rejects an invalid token file instead of replacing it", () => {
  test.each([
    ["empty", ""],
    ["too short", "abc"],
    ["extra content after the token", `${"k".repeat(40)} ${"k".repeat(40)}`],
    ["binary content", "\u0000".repeat(40)],
  ])("%s", async (_what, text) => {
    await writeFile(file, text, { mode: 0o600 });
    await expect(readOrCreateToken(dir)).rejects.toThrow(`${file} does not contain a valid token`);
    expect(await readFile(file, "utf8")).toBe(text);
  });

  test("world-readable permissions", async () => {
    await readOrCreateToken(dir);
    await chmod(file, 0o644);
    await expect(readOrCreateToken(dir)).rejects.toThrow(`${file} is world-readable, expected mode 0600`);
  });
});

test("includes the path in the error when the directory is missing", async () => {
  await expect(readOrCreateToken(join(dir, "nosuch"))).rejects.toThrow(
    `cannot create ${join(dir, "nosuch", TOKEN_FILE)}`,
  );
});

test.each([
  ["abc", "abc", true],
  ["abc", "abd", false],
  ["abc", "abcd", false],
  ["", "abc", false],
])("comparing %j with %j returns %s", (actual, expected, same) => {
  expect(isSameToken(actual, expected)).toBe(same);
});
