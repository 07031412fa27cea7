/**
 * Replays cases recorded from rrdtool 1.7.2, checking the file contents after every command, the messages, and the
 * output of the final queries. There are 41 hand-written cases, one for each rule of the format, and 200 random ones.
 */
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createPipe } from "./support/our-pipe.js";
import { findDifference } from "./support/rrd-file.js";
import { readTarGz } from "./support/tar.js";

const FIXTURES = resolve(import.meta.dirname, "fixtures");
const VECTORS = join(FIXTURES, "vectors");

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-rrd-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/**
 * Replays a recorded case and checks the results.
 * @param file returns a recorded file by name, such as create.txt or commands.txt
 */
function replay(name: string, file: (name: string) => Buffer): void {
  const readText = (part: string) => file(part).toString("latin1");
  const path = join(directory, "FILE");
  const send = createPipe(directory);
  expect(send(`create FILE ${readText("create.txt").trim().split("\n").join(" ")}`)).toEqual({
    output: "",
    result: "OK",
  });
  expect(findDifference(readFileSync(path), file("initial.rrd")), `${name}: create`).toBeUndefined();

  const results = readText("result.txt").trimEnd().split("\n");
  const commands = readText("commands.txt").trimEnd().split("\n");
  expect(results.length).toBe(commands.length);
  commands.forEach((command, i) => {
    const { result } = send(command);
    const sha = createHash("sha256").update(readFileSync(path)).digest("hex");
    expect(`${sha} ${result}`, `${name}: ${command}`).toBe(results[i]);
  });
  expect(findDifference(readFileSync(path), file("final.rrd")), `${name}: at the end`).toBeUndefined();

  const [, ...queries] = `\n${readText("fetch.txt")}`.split("\n$ ");
  expect(queries.length).toBeGreaterThan(0);
  for (const query of queries) {
    const end = query.indexOf("\n");
    const { output, result } = send(query.slice(0, end));
    expect(`${output}${result}`, `${name}: ${query.slice(0, end)}`).toBe(query.slice(end + 1).trimEnd());
  }
  expect(send("info FILE").output, `${name}: info`).toBe(readText("info.txt"));
}

describe("hand-written cases", () => {
  const names = readdirSync(VECTORS).sort();
  test("all fixtures exist", () => expect(names.length).toBe(41));
  test.each(names)("%s: file contents, messages, fetch and info match the recording", (name) => {
    replay(name, (part) => readFileSync(join(VECTORS, name, part)));
  });
});

describe("random cases", () => {
  const files = readTarGz(join(FIXTURES, "random-200.tar.gz"));
  const names = [...new Set([...files.keys()].map((path) => path.split("/")[0] as string))].sort();
  test("all fixtures exist", () => expect(names.length).toBe(200));
  test.each(names)("%s matches the recording", (name) => {
    replay(name, (part) => files.get(`${name}/${part}`) as Buffer);
  });
});
