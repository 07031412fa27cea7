/** The promtool tests cover template output. These tests cover the templates that must be rejected. */
import { describe, expect, test } from "vitest";
import { parseTemplate } from "../../../triggers/rules/template/template.js";

const DATA = { labels: { host: "n1" }, value: 7.25 };

test("renders text and values", () => {
  expect(parseTemplate("{{ $labels.host }} has {{ .Value }}").fill(DATA)).toBe("n1 has 7.25");
});

describe("invalid templates", () => {
  test.each([
    ["a {{ $value", 2, "not closed"],
    ["{{ hum $value }}", 3, '"hum" is not defined'],
    ["{{ if true }}a", 2, "has no matching {{end}}"],
    ["{{ end }}", 2, "unexpected"],
    ["{{ $value | 5 }}", 12, "expected a function"],
    ["{{ (1 }}", 6, 'expected ")"'],
    ["{{ 1 2 }}", 5, "unexpected"],
    ['{{ define "x" }}{{ end }}', 2, "{{define}} is not supported"],
    ["{{ # }}", 3, "unexpected"],
  ])("rejects %s when parsing", (text, offset, message) => {
    expect(() => parseTemplate(text)).toThrow(
      expect.objectContaining({ name: "TemplateError", offset, message: expect.stringContaining(message) }),
    );
  });
});

describe("templates that do not match the data", () => {
  test.each([
    ["{{ if gt $value 5 }}{{ end }}", "incompatible types"],
    ["{{ toUpper $value }}", "expected a string"],
    ["{{ $x }}", "undefined variable $x"],
    ["{{ .None }}", "can't evaluate field None"],
    ['{{ query "up" }}', "not available"],
    ['{{ humanize "many" }}', "is not a number"],
  ])("rejects %s when rendering", (text, message) => {
    expect(() => parseTemplate(text).fill(DATA)).toThrow(message);
  });
});
