import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { StateFile } from "../../../app/state/state-file.js";

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "grate-state-"));
});

afterEach(() => rmSync(directory, { recursive: true }));

test("stores all sections in one file and updates each section independently", () => {
  const file = new StateFile(directory);
  const clusters = file.part("cluster-sources");
  expect([clusters.load(), readdirSync(directory)]).toEqual(["", []]);
  clusters.save('{"a":1}\n');
  clusters.save('{"b":2}\n');
  file.part("forgotten-hosts").save("{}\n");
  const next = new StateFile(directory);
  expect([next.part("cluster-sources").load(), next.part("forgotten-hosts").load()]).toEqual(['{"b":2}', "{}"]);
  expect(next.part("scheduler-hosts").load()).toBe("");
  expect(readdirSync(directory)).toEqual(["state.json"]);
});

test("does not read or remove other files in the directory", () => {
  writeFileSync(join(directory, "cluster-sources.json"), '{"a":1}\n');
  expect(new StateFile(directory).part("cluster-sources").load()).toBe("");
  expect(readdirSync(directory)).toEqual(["cluster-sources.json"]);
});

test("reports a failed write and leaves the state unchanged", () => {
  const file = new StateFile(directory);
  file.part("cluster-sources").save('{"a":1}');
  mkdirSync(join(directory, "state.json.new"));
  expect(() => file.part("cluster-sources").save("{}")).toThrow("EISDIR");
  expect(file.part("cluster-sources").load()).toBe('{"a":1}');
  expect(JSON.parse(readFileSync(join(directory, "state.json"), "utf8"))).toEqual({ "cluster-sources": { a: 1 } });
});
