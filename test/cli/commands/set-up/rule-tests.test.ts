/** `grate test`: output and exit codes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { test as grateTest } from "../../../../cli/commands/set-up/test.js";

const folder = mkdtempSync(join(tmpdir(), "grate-test-"));
const file = join(folder, "t.yml");
let printed = "";
beforeEach(() => {
  printed = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    printed += String(text);
    return true;
  });
  writeFileSync(
    join(folder, "rules.yml"),
    "groups:\n- name: g\n  rules:\n  - { alert: Down, expr: up == 0, for: 1m, annotations: { text: '{{ $labels.host }}' } }\n",
  );
  return () => vi.restoreAllMocks();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const written = (alerts: string, rules = "rules.yml") =>
  writeFileSync(
    file,
    `rule_files: [${rules}]
tests:
- input_series: [ { series: 'up{host="n1"}', values: "1 0x5" }, { series: 'up{host="n2"}', values: 0x5 } ]
  alert_rule_test:
  - { eval_time: 1m30s, alertname: Down, exp_alerts: [${alerts}] }
  promql_expr_test:
  - { expr: sum(up), eval_time: 0m, exp_samples: [ { value: 1 } ] }
`,
  );

const N2 = "{ exp_labels: { host: n2 }, exp_annotations: { text: n2 } }";

test("all as expected", async () => {
  written(N2);
  expect(await grateTest([file])).toBe(0);
  expect(printed).toBe(`${file}: good: 2 checks\n`);
});

test("differences are shown line by line, with their position", async () => {
  written(`${N2}, { exp_labels: { host: n1 } }`);
  expect(await grateTest([file])).toBe(1);
  expect(printed).toBe(
    [
      `${file}:5:5: alert Down at 1m30s`,
      '  - {alertname="Down", host="n1"}',
      '    {alertname="Down", host="n2"} {text="n2"}',
      `${file}: 1 failed: 2 checks`,
      "",
    ].join("\n"),
  );
});

test("an invalid file does not prevent the others from being tested", async () => {
  written(N2);
  await expect(grateTest(["none.yml", file])).rejects.toThrow("none.yml:1:1: ");
  expect(printed).toBe(`${file}: good: 2 checks\n`);
});

test.each([
  ["a missing rule file", "none.yml", "none.yml:1:1: "],
  ["a pattern without files", '"rules/*.yml"', 't.yml:1:14: no file matches "rules/*.yml"'],
])("%s", async (_, rules, message) => {
  written(N2, rules);
  await expect(grateTest([file])).rejects.toThrow(message);
});

test("labels and offset of a group, and a start time other than 1970", async () => {
  const rules = `
groups:
- name: g
  query_offset: 1m
  labels: { site: a, team: hpc }
  rules:
  - { record: late, expr: up, labels: { site: b } }
  - { alert: Holiday, expr: day_of_month() == 24 }
`;
  const tests = `
rule_files: [group.yml]
tests:
- start_timestamp: 2026-12-24T00:00:00Z
  input_series: [ { series: up, values: 1+1x5 } ]
  alert_rule_test:
  - { eval_time: 3m, alertname: Holiday, exp_alerts: [ { exp_labels: { site: a, team: hpc } } ] }
  promql_expr_test:
  - { expr: late, eval_time: 3m, exp_samples: [ { labels: 'late{site="b", team="hpc"}', value: 3 } ] }
`;
  writeFileSync(join(folder, "group.yml"), rules);
  writeFileSync(file, tests);
  await grateTest([file]);
  expect(printed).toBe(`${file}: good: 2 checks\n`);
});
