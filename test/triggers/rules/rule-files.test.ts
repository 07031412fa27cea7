import { describe, expect, test } from "vitest";
import { loadConfiguration } from "../../../app/config/configuration.js";
import { findChangedKeys } from "../../../app/config/reload-table.js";
import { ConfigError } from "../../../core/base/errors.js";
import type { ConfigFiles } from "../../../core/config/config-files.js";
import { listEnabledTriggers } from "../../../triggers/config.js";

const MAIN = `
receivers: { ops: { type: email, smtp: "smtp://mail", from: a@b, to: [c@d] } }
trigger-files: [ { path: "rules/*.yml", notify: [ops] }, own.yaml ]
`;

const RULES = `
groups:
  - name: nodes
    interval: 30s
    rules:
      - alert: Host too hot
        expr: cpu_temp > 90
        for: 5m
        keep_firing_for: 10m
        labels: { severity: page, team: 7 }
        annotations:
          summary: short
          description: "{{ $labels.host }} has {{ $value }} degrees"
          runbook_url: https://wiki.example.org/hot
      - { alert: DiskFull, expr: part_max_used > 90, labels: { severity: warning } }
      - { alert: DiskFull, expr: part_max_used > 98, labels: { severity: critical } }
      - { alert: Watchdog, expr: 1, labels: { severity: none } }
      - { alert: Plain, expr: x > 2 }
      - { record: "rack:load_one:avg", expr: avg by (rack) (load_one) }
`;

function load(texts: Readonly<Record<string, string>>) {
  const paths = Object.keys(texts);
  const files: ConfigFiles = {
    read: (path) => Buffer.from(texts[path] ?? ""),
    list: (folder) =>
      paths.filter((path) => path.startsWith(`${folder}/`)).map((path) => path.slice(folder.length + 1)),
  };
  return loadConfiguration("/etc/grate.yaml", { files }).config;
}

function getErrors(rules: string, main = MAIN): string {
  try {
    load({ "/etc/grate.yaml": main, "/etc/rules/a.yml": rules });
    return "good";
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}

const createRuleFile = (text: string) => `groups:\n  - name: g\n    rules:\n      - ${text}`;

describe("Prometheus rule files", () => {
  test("alerting rules become triggers, alongside those from Grate's own files", () => {
    const own = "- { name: mine, when: x > 1 }\n- { name: DiskFull, when: y > 1, notify: [] }";
    const { triggers, groups } = load({ "/etc/grate.yaml": MAIN, "/etc/rules/a.yml": RULES, "/etc/own.yaml": own });
    const builtIn = new Set(listEnabledTriggers({ triggers: [] }).map(({ name }) => name));
    const active = listEnabledTriggers({ triggers, groups }).filter(({ name }) => !builtIn.has(name));
    const listed = active.map(({ name, severity, forMs, notify }) => [name, severity, forMs, notify?.join()]);
    expect(listed).toEqual([
      ["mine", "warning", 0, undefined],
      ["DiskFull", "warning", 0, ""],
      ["Host-too-hot", "critical", 300_000, "ops"],
      ["DiskFull-warning", "warning", 0, "ops"],
      ["DiskFull-critical", "critical", 0, "ops"],
      ["Watchdog", "info", 0, "ops"],
      ["Plain", "critical", 0, "ops"],
    ]);
    expect(active[2]).toMatchObject({ keepFiringMs: 600_000, runbook: "https://wiki.example.org/hot" });
    expect(active[2]?.description?.fill({ labels: { host: "n1" }, value: 95.5 })).toBe("n1 has 95.5 degrees");
  });

  test("receivers can also be set for a file in Grate's own format", () => {
    const { triggers } = load({ "/etc/grate.yaml": MAIN, "/etc/rules/a.yml": "- { name: mine, when: x > 1 }" });
    expect(triggers).toMatchObject([{ name: "mine", notify: ["ops"] }]);
  });

  test.each([
    ["{ alert: A, expr: x > }", "/etc/rules/a.yml:4:30: found the end"],
    ["{ alert: A, expr: x, for: 5 minutes }", '/etc/rules/a.yml:4:35: "5 minutes" is not a valid duration'],
    ["{ alert: A, expr: x, fro: 5m }", '/etc/rules/a.yml:4:30: unknown key "fro", did you mean "for"?'],
    ["{ alert: A }", '/etc/rules/a.yml:4:9: "expr" is missing'],
    ["{ record: a-b, expr: x }", "/etc/rules/a.yml:4:19: expected a metric name"],
    ["{ record: a, expr: x, for: 5m }", '/etc/rules/a.yml:4:31: unknown key "for"'],
    [
      "{ alert: A, expr: x, annotations: { a: '{{ $value | huge }}' } }",
      '/etc/rules/a.yml:4:61: bad template: function "huge"',
    ],
    [
      "{ alert: A, expr: x, annotations: { a: '{{ if $value }}' } }",
      "/etc/rules/a.yml:4:51: bad template: {{if}} has no",
    ],
    ["{ expr: x }", "/etc/rules/a.yml:4:9: "],
  ])("reports an error: %s", (text, expected) => {
    expect(getErrors(createRuleFile(text))).toContain(expected);
  });

  test.each([
    ["severity: page", "severity: info"],
    ["short", "shorter"],
    ["degrees", "C"],
    ["avg by", "max by"],
    ["notify: [ops]", "notify: []"],
  ])("a reload detects a change to %s", (before, after) => {
    const getGroups = (change: (text: string) => string) =>
      load({ "/etc/grate.yaml": change(MAIN), "/etc/rules/a.yml": change(RULES) });
    const changed = getGroups((text) => text.replace(before, after));
    const keys = findChangedKeys(getGroups(String), changed, "collector", "alerting");
    expect(keys.filter((key) => key !== "trigger-files")).toEqual(["groups"]);
  });

  test("reports an unknown receiver at the location that references it", () => {
    const main = 'trigger-files: [ { path: "rules/*.yml", notify: [ops] } ]';
    expect(getErrors(RULES, main)).toMatch(/^\/etc\/grate.yaml:1:50: there is no receiver called ops/);
  });
});
