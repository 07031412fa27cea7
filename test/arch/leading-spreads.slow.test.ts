import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { withoutLeadingSpreads } from "../../scripts/vite.program.config.js";
import { compile } from "../storage/support/compiled.js";

test.each([
  ["x = { ...a, b };", "x = { ...null, ...a, b };"],
  ["x = { ...{ ...a, b }, ...c };", "x = { ...null, ...{ ...null, ...a, b }, ...c };"],
  ['x = ["größer 😀", { ...a, b }];', 'x = ["größer 😀", { ...null, ...a, b }];'],
  ["x = [{ ...a }, { b, ...a }, '{ ...a, b }', ({ ...rest }) => rest];", undefined],
])("compiles %s", (code, expected) => {
  expect(withoutLeadingSpreads(code)).toBe(expected ?? code);
});

test("objects that begin with a spread share a hidden class after bundling", async ({ onTestFinished }) => {
  const source = "test/arch/spread-objects.ts";
  const compiled = await compile(source);
  onTestFinished(() => compiled.remove());
  const script = `import("${compiled.url(source)}").then(({ objects }) => console.log(%HaveSameMap(objects.at(-1), objects.at(-2))))`;
  expect(execFileSync(process.execPath, ["--allow-natives-syntax", "-e", script], { encoding: "utf8" })).toBe("true\n");
});
