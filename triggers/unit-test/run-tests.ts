import type { Clock } from "../../core/base/clock.js";
import { getErrorMessage } from "../../core/base/errors.js";
import { MINUTE_MS } from "../../core/model/util/duration.js";
import { quoteString } from "../../core/promql/parse/literals.js";
import { formatPromDuration } from "../../core/promql/parse/notation.js";
import type { RuleGroup } from "../rules/rule-group.js";
import { type ResultSample, RuleRun, TestData } from "./rule-run.js";
import type { RuleTest, RuleTestFile } from "./test-file.js";

/** Values whose relative difference is below this tolerance are considered equal. */
const TOLERANCE = 1e-12;

export interface TestFailure {
  /** Path of the check in the test file. */
  readonly path: readonly (string | number)[];
  /** Describes the check, such as "alert HostDown at 5m". */
  readonly what: string;
  /** Expected and actual results as sorted lines; undefined if there was no result. */
  readonly difference?: { readonly expected: readonly string[]; readonly found: readonly string[] };
}

/**
 * Runs the unit tests in a test file against the rule groups, and returns the differences from the expected results.
 */
export async function runRuleTests(
  file: RuleTestFile,
  groups: readonly RuleGroup[],
  clock: Clock,
): Promise<TestFailure[]> {
  const ordered = groups.toSorted((a, b) => getOrder(file, a) - getOrder(file, b));
  const failures: TestFailure[] = [];
  for (const [index, test] of file.tests.entries()) {
    const found = await runTest(test, file, ordered, clock);
    failures.push(...found.map((failure) => ({ ...failure, path: ["tests", index, ...failure.path] })));
  }
  return failures;
}

/** Returns a group's position in the evaluation order. Groups that are not listed run together with the first one. */
function getOrder({ group_eval_order: order }: RuleTestFile, { name }: RuleGroup): number {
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
  const nextIndexes = test.input_series.map(() => 0);
  for (let nowMs = 0; nowMs <= endMs; nowMs += intervalMs) {
    test.input_series.forEach(({ series: { name, labels }, values }, i) => {
      const stepMs = test.interval ?? intervalMs;
      for (let next = nextIndexes[i] as number; next < values.length && next * stepMs <= nowMs; next++) {
        const value = values[next];
        const timeMs = startMs + next * stepMs;
        if (value === "stale") data.end(name, labels, timeMs);
        else if (value !== undefined) data.add(name, labels, timeMs, value);
        nextIndexes[i] = next + 1;
      }
    });
    try {
      await run.evaluate(groups, startMs + nowMs);
    } catch (error) {
      return [...failures, { path: [], what: getErrorMessage(error) }];
    }
    alertTests.forEach(({ alertname, eval_time: timeMs, exp_alerts: expectedAlerts }, i) => {
      // A check whose time falls between two evaluations uses the results of the earlier evaluation.
      if (timeMs < nowMs || timeMs >= nowMs + intervalMs) return;
      const expected = expectedAlerts.map(({ exp_labels, exp_annotations }) =>
        formatAlert({ ...exp_labels, alertname }, exp_annotations),
      );
      const found = run
        .listFiring(alertname)
        .map(({ labels, annotations }) => formatAlert(labels.toObject(), annotations));
      const what = `alert ${alertname} at ${formatPromDuration(timeMs)}`;
      failures.push(...compareLines(["alert_rule_test", i], what, expected, found));
    });
  }
  for (const [i, { expr, eval_time: timeMs, exp_samples: expectedSamples }] of queryTests.entries()) {
    const path = ["promql_expr_test", i];
    const what = `${expr.text} at ${formatPromDuration(timeMs)}`;
    try {
      const found = await run.query(expr.expression, startMs + timeMs);
      const expected = expectedSamples.map(({ labels: series, value }) => ({ ...series, value }));
      const rounded = withExpectedValues(found, expected);
      failures.push(...compareLines(path, what, expected.map(formatSample), rounded.map(formatSample)));
    } catch (error) {
      failures.push({ path, what: `${what}: ${getErrorMessage(error)}` });
    }
  }
  return failures;
}

function compareLines(path: TestFailure["path"], what: string, expected: string[], found: string[]): TestFailure[] {
  const isSame = expected.sort().join("\n") === found.sort().join("\n");
  return isSame ? [] : [{ path, what, difference: { expected, found } }];
}

/**
 * Replaces actual values with the expected ones if they are within tolerance. The least significant bits of a result
 * vary between processors, between Prometheus versions, and between Prometheus and Grate.
 */
function withExpectedValues(found: readonly ResultSample[], expected: readonly ResultSample[]): ResultSample[] {
  const getKey = ({ name, labels }: ResultSample) => `${name}\0${labels.key}`;
  const expectedValues = new Map(expected.map((sample) => [getKey(sample), sample.value]));
  return found.map((sample) => {
    const value = expectedValues.get(getKey(sample)) ?? Number.NaN;
    return Math.abs(value - sample.value) <= TOLERANCE * Math.abs(value) ? { ...sample, value } : sample;
  });
}

function formatSample({ name, labels, value }: ResultSample): string {
  return `${name}${formatLabels(labels.toObject())} ${value}`;
}

function formatAlert(labels: Readonly<Record<string, string>>, annotations: Readonly<Record<string, string>>): string {
  const texts = formatLabels(annotations);
  return `${formatLabels(labels)}${texts === "{}" ? "" : ` ${texts}`}`;
}

function formatLabels(labels: Readonly<Record<string, string>>): string {
  const entries = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([name, value]) => `${name}=${quoteString(value)}`).join(", ")}}`;
}
