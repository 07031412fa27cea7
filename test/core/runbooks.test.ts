import { describe, expect, test } from "vitest";
import { aboutHost } from "../../core/model/alerts/runbook.js";
import { meaningOf, RUNBOOKS } from "../../core/runbooks/texts.js";
import { ALWAYS_ON, OF_INFRA, OF_POOLS, PACKS } from "../../triggers/definition/built-in.js";

const BUILT_IN = [...ALWAYS_ON, ...OF_INFRA, ...OF_POOLS, ...Object.values(PACKS).flat()].map(({ name }) => name);

test("every built-in trigger has a runbook", () => {
  expect(BUILT_IN.filter((name) => !RUNBOOKS.has(name))).toEqual([]);
});

describe("a runbook is one short page: what it means, three commands, the usual cause", () => {
  test.each([...RUNBOOKS])("%s", (name, text) => {
    const blocks = text.split("\n\n");
    expect(blocks[0]).toBe(`# ${name}`);
    expect(blocks.filter((block) => block.startsWith("    "))).toHaveLength(3);
    expect(blocks.at(-2)).toBe("## Usual cause");
    const lines = text.trimEnd().split("\n");
    expect(lines.length).toBeLessThanOrEqual(26);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });
});

test("its first sentence says what is wrong", () => {
  expect(meaningOf(RUNBOOKS.get("host-down") ?? "")).toBe(
    "HOST has been silent for minutes, while other hosts of its cluster report.",
  );
});

test.each([
  ["cn042", "ping cn042"],
  ["cn042.example.org", "ping cn042.example.org"],
  // A host name must not be able to contain commands.
  ["x; rm -rf ~", "ping HOST"],
  ["-f", "ping HOST"],
  ["", "ping HOST"],
])("commands name the host %j only if its name is plain", (host, expected) => {
  expect(aboutHost("ping HOST", host)).toBe(expected);
});
