/** Tests reading the audit log backwards, page by page. */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readAudit } from "../../../collector/people/audit-reader.js";

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-audit-"));
  path = join(directory, "audit.log");
});
afterEach(() => rmSync(directory, { recursive: true }));

const formatLine = (n: number, by = "eva", requestText = "") =>
  `${JSON.stringify({ time: "", by, via: "shell", from: "", action: `/${n}`, asked: requestText })}\n`;

/** Returns the numbers of all lines, page by page. */
async function readAll(by?: string): Promise<number[][]> {
  const pages: number[][] = [];
  let before: number | undefined;
  do {
    const response = await readAudit(path, before, by);
    pages.push(response.records.map(({ action }) => Number(action.slice(1))));
    before = response.before;
  } while (before > 0);
  return pages;
}

const countDown = (from: number, count: number) => Array.from({ length: count }, (_, i) => from - i);

test("returns no records for a missing or empty log", async () => {
  expect(await readAll()).toEqual([[]]);
  writeFileSync(path, "");
  expect(await readAll()).toEqual([[]]);
});

test("returns the newest records first, 100 at a time, without duplicates", async () => {
  // Some lines are longer than a single read.
  for (let n = 1; n <= 250; n++) appendFileSync(path, formatLine(n, "eva", "x".repeat(n % 50 === 0 ? 200_000 : n)));
  expect(await readAll()).toEqual([countDown(250, 100), countDown(150, 100), countDown(50, 50)]);
});

test("finds a user's old changes even when many other records lie in between", async () => {
  writeFileSync(path, formatLine(1, "max"));
  for (let n = 2; n <= 60; n++) appendFileSync(path, formatLine(n, "eva", "x".repeat(150_000)));
  appendFileSync(path, formatLine(61, "max"));
  expect((await readAll("max")).flat()).toEqual([61, 1]);
});

test("skips crash-truncated lines and overlong lines", async () => {
  writeFileSync(
    path,
    `${formatLine(1) + "x".repeat(5 * 2 ** 20)}\n${formatLine(2)}${formatLine(3).slice(0, 20)}\n\n${formatLine(4).trimEnd()}`,
  );
  expect((await readAll()).flat()).toEqual([4, 2, 1]);
});

test("writes one record for a change and two for a rejected change", async () => {
  const formatRecord = (more: object) =>
    `${JSON.stringify({ time: "", by: "eva", via: "shell", from: "", action: "/1", ...more })}\n`;
  writeFileSync(path, [{ asked: 1 }, { done: 1 }, { asked: 2 }, { rejected: "no" }].map(formatRecord).join(""));
  const { records } = await readAudit(path, undefined, undefined);
  expect(records.map(({ asked: requestText, rejected }) => requestText ?? rejected)).toEqual(["no", 2, 1]);
});
