import { describe, expect, test } from "vitest";
import { substituteHost } from "../../core/model/alerts/runbook.js";
import { getRunbookSummary, RUNBOOKS } from "../../core/runbooks/texts.js";
import { DEFAULT_TRIGGERS, INFRA_TRIGGERS, PACKS, POOL_TRIGGERS } from "../../triggers/definition/built-in.js";

const BUILT_IN = [...DEFAULT_TRIGGERS, ...INFRA_TRIGGERS, ...POOL_TRIGGERS, ...Object.values(PACKS).flat()].map(
  ({ name }) => name,
);

test("every built-in trigger has a runbook", () => {
  expect(BUILT_IN.filter((name) => !RUNBOOKS.has(name))).toEqual([]);
});

describe("each runbook is a short page with an explanation, three commands and the usual cause", () => {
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

test("the first sentence of a runbook states the problem", () => {
  expect(getRunbookSummary(RUNBOOKS.get("host-down") ?? "")).toBe(
    "HOST has been silent for minutes, while other hosts of its cluster report.",
  );
});

test.each([
  ["cn042", "ping cn042"],
  ["cn042.example.org", "ping cn042.example.org"],
  // A crafted host name must not be able to inject commands.
  ["x; rm -rf ~", "ping HOST"],
  ["-f", "ping HOST"],
  ["", "ping HOST"],
])("commands include the host name %j only if it is shell-safe", (host, expected) => {
  expect(substituteHost("ping HOST", host)).toBe(expected);
});
