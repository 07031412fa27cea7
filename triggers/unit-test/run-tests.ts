/** Runs unit tests of rules, and reports differences from the expected results. */
import type { Clock } from "../../core/base/clock.js";
import { messageOf } from "../../core/base/errors.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { quoted } from "../../core/promql/parse/literals.js";
import { writtenDuration } from "../../core/promql/parse/written.js";
import type { RuleGroup } from "../rules/rule-group.js";
import { type ResultSample, RuleRun, TestData } from "./rule-run.js";
import type { RuleTest, RuleTestFile } from "./test-file.js";

/** Values with a smaller relative difference are considered equal. */
const SAME_WITHIN = 1e-12;

export interface TestFailure {
  /** Path of the check in the test file. */
  readonly path: readonly (string | number)[];
  /** For example: alert HostDown at 5m */
  readonly what: string;
  /** Expected and actual results as sorted lines; undefined if there was no result. */
  readonly difference?: { readonly expected: readonly string[]; readonly found: readonly string[] };
}

export async function runRuleTests(
  file: RuleTestFile,
  groups: readonly RuleGroup[],
  clock: Clock,
): Promise<TestFailure[]> {
  const ordered = groups.toSorted((a, b) => orderOf(file, a) - orderOf(file, b));
  const failures: TestFailure[] = [];
  for (const [index, test] of file.tests.entries()) {
    const found = await runTest(test, file, ordered, clock);
    failures.push(...found.map((failure) => ({ ...failure, path: ["tests", index, ...failure.path] })));
  }
  return failures;
}

/** Groups that are not listed run together with the first one. */
function orderOf({ group_eval_order: order }: RuleTestFile, { name }: RuleGroup): number {
  return Math.max(0, order.indexOf(name));
}

async function runTest(
  test: RuleTest,
  { evaluation_interval: intervalMs = MINUTE_MS }: RuleTestFile,
  groups: readonly RuleGroup[],
  clock: Clock,
): Promise<TestFailure[]> {
  const { alert_rule_test: alertTests, promql_expr_test: queryTests, start_timestamp: startMs } = test;
  const data = new TestData();
  const run = new RuleRun({
    data,
    clock,
    intervalMs,
    externalLabels: test.external_labels,
    externalUrl: test.external_url,
  });
  const endMs = Math.max(0, ...[...alertTests, ...queryTests].map(({ eval_time }) => eval_time));
  const failures: TestFailure[] = [];
  const nextOf = test.input_series.map(() => 0);
  for (let nowMs = 0; nowMs <= endMs; nowMs += intervalMs) {
    test.input_series.forEach(({ series: { name, labels }, values }, i) => {
      const stepMs = test.interval ?? intervalMs;
      for (let next = nextOf[i] as number; next < values.length && next * stepMs <= nowMs; next++) {
        const value = values[next];
        const timeMs = startMs + next * stepMs;
        if (value === "stale") data.end(name, labels, timeMs);
        else if (value !== undefined) data.add(name, labels, timeMs, value);
        nextOf[i] = next + 1;
      }
    });
    try {
      await run.evaluate(groups, startMs + nowMs);
    } catch (error) {
      return [...failures, { path: [], what: messageOf(error) }];
    }
    alertTests.forEach(({ alertname, eval_time: timeMs, exp_alerts: wanted }, i) => {
      // A check between two evaluations applies to the earlier one.
      if (timeMs < nowMs || timeMs >= nowMs + intervalMs) return;
      const expected = wanted.map(({ exp_labels, exp_annotations }) =>
        alertLine({ ...exp_labels, alertname }, exp_annotations),
      );
      const found = run.firing(alertname).map(({ labels, annotations }) => alertLine(labels.toObject(), annotations));
      const what = `alert ${alertname} at ${writtenDuration(timeMs)}`;
      failures.push(...failureOf(["alert_rule_test", i], what, expected, found));
    });
  }
  for (const [i, { expr, eval_time: timeMs, exp_samples: wanted }] of queryTests.entries()) {
    const path = ["promql_expr_test", i];
    const what = `${expr.text} at ${writtenDuration(timeMs)}`;
    try {
      const found = await run.query(expr.expression, startMs + timeMs);
      const expected = wanted.map(({ labels: series, value }) => ({ ...series, value }));
      const near = withExpectedValues(found, expected);
      failures.push(...failureOf(path, what, expected.map(sampleLine), near.map(sampleLine)));
    } catch (error) {
      failures.push({ path, what: `${what}: ${messageOf(error)}` });
    }
  }
  return failures;
}

function failureOf(path: TestFailure["path"], what: string, expected: string[], found: string[]): TestFailure[] {
  const isSame = expected.sort().join("\n") === found.sort().join("\n");
  return isSame ? [] : [{ path, what, difference: { expected, found } }];
}

/** Results differ in the last bits between processors, versions of Prometheus, and Grate. */
function withExpectedValues(found: readonly ResultSample[], expected: readonly ResultSample[]): ResultSample[] {
  const nameOf = ({ name, labels }: ResultSample) => `${name}\0${labels.key}`;
  const wanted = new Map(expected.map((sample) => [nameOf(sample), sample.value]));
  return found.map((sample) => {
    const value = wanted.get(nameOf(sample)) ?? Number.NaN;
    return Math.abs(value - sample.value) <= SAME_WITHIN * Math.abs(value) ? { ...sample, value } : sample;
  });
}

function sampleLine({ name, labels, value }: ResultSample): string {
  return `${name}${writtenLabels(labels.toObject())} ${value}`;
}

function alertLine(labels: Readonly<Record<string, string>>, annotations: Readonly<Record<string, string>>): string {
  const texts = writtenLabels(annotations);
  return `${writtenLabels(labels)}${texts === "{}" ? "" : ` ${texts}`}`;
}

function writtenLabels(labels: Readonly<Record<string, string>>): string {
  const entries = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([name, value]) => `${name}=${quoted(value)}`).join(", ")}}`;
}
