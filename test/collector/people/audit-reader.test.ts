/** The audit log from its end, page by page. */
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

const line = (n: number, by = "eva", asked = "") =>
  `${JSON.stringify({ time: "", by, via: "shell", from: "", action: `/${n}`, asked })}\n`;

/** Numbers of all lines, page by page. */
async function readAll(by?: string): Promise<number[][]> {
  const pages: number[][] = [];
  let before: number | undefined;
  do {
    const answer = await readAudit(path, before, by);
    pages.push(answer.records.map(({ action }) => Number(action.slice(1))));
    before = answer.before;
  } while (before > 0);
  return pages;
}

const down = (from: number, count: number) => Array.from({ length: count }, (_, i) => from - i);

test("a log that is missing or empty has no records", async () => {
  expect(await readAll()).toEqual([[]]);
  writeFileSync(path, "");
  expect(await readAll()).toEqual([[]]);
});

test("the newest come first, 100 at a time, each once", async () => {
  // Some lines are longer than what is read at once.
  for (let n = 1; n <= 250; n++) appendFileSync(path, line(n, "eva", "x".repeat(n % 50 === 0 ? 200_000 : n)));
  expect(await readAll()).toEqual([down(250, 100), down(150, 100), down(50, 50)]);
});

test("a search finds a person's old changes, and continues after a piece without any", async () => {
  writeFileSync(path, line(1, "max"));
  for (let n = 2; n <= 60; n++) appendFileSync(path, line(n, "eva", "x".repeat(150_000)));
  appendFileSync(path, line(61, "max"));
  expect((await readAll("max")).flat()).toEqual([61, 1]);
});

test("lines cut off by a crash, and a very long one, are skipped", async () => {
  writeFileSync(
    path,
    `${line(1) + "x".repeat(5 * 2 ** 20)}\n${line(2)}${line(3).slice(0, 20)}\n\n${line(4).trimEnd()}`,
  );
  expect((await readAll()).flat()).toEqual([4, 2, 1]);
});

test("a change is one record, and a rejected one two", async () => {
  const record = (more: object) =>
    `${JSON.stringify({ time: "", by: "eva", via: "shell", from: "", action: "/1", ...more })}\n`;
  writeFileSync(path, [{ asked: 1 }, { done: 1 }, { asked: 2 }, { rejected: "no" }].map(record).join(""));
  const { records } = await readAudit(path, undefined, undefined);
  expect(records.map(({ asked, rejected }) => asked ?? rejected)).toEqual(["no", 2, 1]);
});
