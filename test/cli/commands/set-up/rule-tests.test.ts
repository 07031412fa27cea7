/** Tests the output and exit codes of `grate test`. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test, vi } from "vitest";
import { runTests as grateTest } from "../../../../cli/commands/set-up/test.js";

const folder = mkdtempSync(join(tmpdir(), "grate-test-"));
const file = join(folder, "t.yml");
let output = "";
beforeEach(() => {
  output = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    output += String(text);
    return true;
  });
  writeFileSync(
    join(folder, "rules.yml"),
    "groups:\n- name: g\n  rules:\n  - { alert: Down, expr: up == 0, for: 1m, annotations: { text: '{{ $labels.host }}' } }\n",
  );
  return () => vi.restoreAllMocks();
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const writeTestFile = (alerts: string, rules = "rules.yml") =>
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

test("exits with code 0 when all checks pass", async () => {
  writeTestFile(N2);
  expect(await grateTest([file])).toBe(0);
  expect(output).toBe(`${file}: good: 2 checks\n`);
});

test("shows differences line by line with their positions", async () => {
  writeTestFile(`${N2}, { exp_labels: { host: n1 } }`);
  expect(await grateTest([file])).toBe(1);
  expect(output).toBe(
    [
      `${file}:5:5: alert Down at 1m30s`,
      '  - {alertname="Down", host="n1"}',
      '    {alertname="Down", host="n2"} {text="n2"}',
      `${file}: 1 failed: 2 checks`,
      "",
    ].join("\n"),
  );
});

test("continues with the other files when one is invalid", async () => {
  writeTestFile(N2);
  await expect(grateTest(["none.yml", file])).rejects.toThrow("none.yml:1:1: ");
  expect(output).toBe(`${file}: good: 2 checks\n`);
});

test.each([
  ["a missing rule file", "none.yml", "none.yml:1:1: "],
  ["a pattern that matches no files", '"rules/*.yml"', 't.yml:1:14: no file matches "rules/*.yml"'],
])("rejects %s", async (_, rules, message) => {
  writeTestFile(N2, rules);
  await expect(grateTest([file])).rejects.toThrow(message);
});

test("supports group labels, a group offset, and a start time other than the Unix epoch", async () => {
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
  expect(output).toBe(`${file}: good: 2 checks\n`);
});
