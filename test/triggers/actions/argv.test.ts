import { describe, expect, test } from "vitest";
import { fillArgv, findArgumentProblem, isSafeValue } from "../../../triggers/actions/config.js";

const names = { host: "node1", node: "cn1", cluster: "khab" };
const values = { ...names, trigger: "cpu-too-hot", severity: "critical", incident: "1f-9a3b" };

test.each<[string[], string[]]>([
  [["/bin/true"], ["/bin/true"]],
  [
    ["/bin/echo", "{{host}}"],
    ["/bin/echo", "node1"],
  ],
  [
    ["x", "NodeName={{node}}", "Reason={{trigger}}"],
    ["x", "NodeName=cn1", "Reason=cpu-too-hot"],
  ],
  [
    ["x", "{{ host }}/{{cluster}}:{{\tseverity }}{{incident}}"],
    ["x", "node1/khab:critical1f-9a3b"],
  ],
  [
    ["x", "$HOME `id` ; | & > {x}"],
    ["x", "$HOME `id` ; | & > {x}"],
  ],
])("substitutes the placeholders in %j", (template, argv) => {
  for (const argument of template) expect(findArgumentProblem(argument)).toBeUndefined();
  expect(fillArgv(template, values)).toEqual({ argv });
});

test("does not expand placeholders inside substituted values", () => {
  const tricky = { ...values, host: "a", cluster: "{{host}}" };
  expect(fillArgv(["{{host}}"], tricky)).toEqual({ argv: ["a"] });
  expect(fillArgv(["{{cluster}}"], tricky)).toHaveProperty("rejection");
});

describe("placeholder values", () => {
  test.each(["node1", "NODE-1.example_x", "0", "a..b", "node1-"])("allows %j in an argument", (value) => {
    expect(isSafeValue(value)).toBe(true);
  });

  test.each([
    "",
    "-rf",
    ".ssh",
    "_x",
    "a b",
    "a/b",
    "../x",
    "a;b",
    "$(reboot)",
    "`reboot`",
    "a\nb",
    "node1\n",
    "a'b",
    'a"b',
    "a=b",
    "a*",
    "ä",
    "a\0",
    "{{host}}",
  ])("rejects %j in an argument", (value) => {
    expect(isSafeValue(value)).toBe(false);
    expect(fillArgv(["x{{host}}"], { ...values, host: value })).toEqual({ rejection: expect.stringContaining("host") });
    // An unsafe value is harmless if no placeholder refers to it.
    expect(fillArgv(["x{{trigger}}"], { ...values, host: value })).toEqual({ argv: ["xcpu-too-hot"] });
  });
});
