/**
 * Runs rule unit tests with both a real promtool and Grate. The expected values are Grate's results, some of which are
 * deliberately altered.
 */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { systemClock } from "../../../core/base/clock.js";
import { loadSingleFile } from "../../../core/config/load.js";
import { MINUTE_MS } from "../../../core/model/util/duration.js";
import { METRIC_NAME } from "../../../core/promql/labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { ruleFileSchema } from "../../../triggers/rules/rule-group.js";
import { RuleRun, TestData } from "../../../triggers/unit-test/rule-run.js";
import { runRuleTests } from "../../../triggers/unit-test/run-tests.js";
import { parseSeriesName, parseSeriesValues, testFileSchema } from "../../../triggers/unit-test/test-file.js";
import { findProgram } from "../../setup/peers.mjs";
import { runProcess } from "../../support/rig/process.js";
import { SeededRandom } from "../../support/seeded-random.js";

const SEED = Number(process.env["GRATE_SEED"] ?? 1);
const RULES_PATH = resolve(import.meta.dirname, "../../fixtures/rules/rules.yml");
const STEPS = 40;
const ALTERED_COUNT = 12;
const EXTERNAL = { site: "khab" };
const EXTERNAL_URL = "https://khab.example";

const promtool = findProgram("promtool");
const folder = mkdtempSync(join(tmpdir(), "grate-rules-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const { groups } = loadSingleFile(RULES_PATH, ruleFileSchema).config;
const alerts = [
  ...new Set(groups.flatMap(({ rules }) => rules.flatMap((rule) => ("alert" in rule ? [rule.alert] : [])))),
];
const records = groups.flatMap(({ rules }) => rules.flatMap((rule) => ("record" in rule ? [rule.record] : [])));

interface ExpectedAlert {
  readonly exp_labels?: Readonly<Record<string, string>>;
  readonly exp_annotations?: Readonly<Record<string, string>>;
}

/** Generates series that start late, have gaps, change value and end early. */
function generateSeries(random: SeededRandom) {
  const hosts = ["n1", "n2", "n3"];
  const steps = [3, 10, 60];
  const generateValues = (value: () => string | number) => {
    const parts: (string | number)[] = [];
    while (parts.length < STEPS) parts.push(random.next() < 0.05 ? random.pick(["_", "_x2", "stale"]) : value());
    return parts.join(" ");
  };
  const pickLevel = () => `${random.pick([1, 3.5, 6.25, 7, 9])}${random.pick(["", "", "x2", "+0.5x3", "-1x2"])}`;
  return [
    ...hosts.flatMap((host, i) => {
      const labels = `{host="${host}", job="${host === "n3" ? "db" : "node"}"}`;
      return [
        { series: `up${labels}`, values: generateValues(() => random.pick(["1x3", "1", "0x2", "0x6"])) },
        { series: `load${labels}`, values: generateValues(pickLevel) },
        { series: `requests_total${labels}`, values: `0+${steps[i]}x${STEPS}` },
      ];
    }),
    { series: 'disk_free{host="n1"}', values: `20000000000-1000000000x${STEPS}` },
    ...hosts.map((host) => ({ series: `place{host="${host}", site="s-${host}"}`, values: `1x${STEPS}` })),
  ];
}

/** Creates a rule unit test that uses Grate's results as the expected values. */
async function createTest(random: SeededRandom, steps = STEPS) {
  const series = generateSeries(random);
  const data = new TestData();
  const options = {
    data,
    clock: systemClock,
    intervalMs: MINUTE_MS,
    externalLabels: EXTERNAL,
    externalUrl: EXTERNAL_URL,
  };
  const run = new RuleRun(options);
  const parsed = series.map(({ series, values }) => ({
    ...parseSeriesName(series),
    values: parseSeriesValues(values),
  }));
  const alertTests: { eval_time: string; alertname: string; exp_alerts: ExpectedAlert[] }[] = [];
  const found: { eval_time: string; expr: string; exp_samples: object[] }[] = [];
  for (let minute = 0; minute < steps; minute++) {
    const nowMs = minute * MINUTE_MS;
    for (const { name, labels, values } of parsed) {
      const value = values[minute];
      if (value === "stale") data.end(name, labels, nowMs);
      else if (value !== undefined) data.add(name, labels, nowMs, value);
    }
    await run.evaluate(groups, nowMs);
    for (const alertname of alerts) {
      const expected = run.listFiring(alertname).map(({ labels, annotations }) => {
        const { alertname: _, ...exp_labels } = labels.toObject();
        return { exp_labels, exp_annotations: annotations };
      });
      alertTests.push({ eval_time: `${minute}m`, alertname, exp_alerts: expected });
    }
    for (const expr of records) {
      const samples = await run.query(parseQuery(expr), nowMs);
      const expected = samples.map(({ name, labels, value }) => {
        const texts = Object.entries(labels.toObject()).map(([label, text]) => `${label}=${JSON.stringify(text)}`);
        return { labels: `{${[`${METRIC_NAME}="${name}"`, ...texts].join(", ")}}`, value };
      });
      found.push({ eval_time: `${minute}m`, expr, exp_samples: expected });
    }
  }
  return { series, alertTests, found };
}

function writeTestFile(name: string, { series, alertTests, found }: Awaited<ReturnType<typeof createTest>>): string {
  const file = join(folder, name);
  const group = { interval: "1m", input_series: series, external_labels: EXTERNAL, external_url: EXTERNAL_URL };
  const tests = [{ ...group, alert_rule_test: alertTests, promql_expr_test: found }];
  const order = groups.map(({ name }) => name);
  writeFileSync(
    file,
    stringify({ rule_files: [RULES_PATH], evaluation_interval: "1m", group_eval_order: order, tests }),
  );
  return file;
}

async function runGrateTests(file: string): Promise<string> {
  const { config } = loadSingleFile(file, testFileSchema);
  return (await runRuleTests(config, groups, systemClock)).map(({ what }) => what).join("\n");
}

async function runPromtool(file: string): Promise<string> {
  const { code, stdout, stderr } = await runProcess(promtool as string, ["test", "rules", file]);
  return code === 0 ? "" : `${stdout}${stderr}` || `exit code ${code}`;
}

describe.skipIf(promtool === undefined)("promtool test rules", () => {
  test(`agrees with Grate on ${alerts.length + records.length} rules at every minute for ${STEPS} minutes (seed ${SEED})`, async () => {
    const fixture = await createTest(new SeededRandom(SEED));
    const file = writeTestFile("good.yml", fixture);
    expect(await runPromtool(file)).toBe("");
    expect(await runGrateTests(file)).toBe("");
    expect(fixture.alertTests.filter(({ exp_alerts }) => exp_alerts.length > 0).length).toBeGreaterThan(400);
  });

  test("rejects the same incorrect expectations as Grate", async () => {
    const random = new SeededRandom(SEED);
    const fixture = await createTest(random, 12);
    const firing = fixture.alertTests.filter(({ exp_alerts }) => exp_alerts.length > 0);
    const results: string[] = [];
    for (let i = 0; i < ALTERED_COUNT; i++) {
      const alert = random.pick(firing);
      const query = random.pick(fixture.found);
      const [first, ...others] = alert.exp_alerts;
      const altered = random.pick([
        { ...alert, exp_alerts: others },
        { ...alert, exp_alerts: [...alert.exp_alerts, { exp_labels: { host: "n7" } }] },
        { ...alert, exp_alerts: [{ ...first, exp_labels: { ...first?.exp_labels, host: "n8" } }, ...others] },
        { ...alert, exp_alerts: [{ ...first, exp_annotations: { text: "other" } }, ...others] },
      ]);
      const withExtraSample = { ...query, exp_samples: [...query.exp_samples, { labels: "{}", value: 1 }] };
      const file = writeTestFile(`spoilt${i}.yml`, {
        series: fixture.series,
        alertTests: i % 3 === 0 ? [] : [altered],
        found: i % 3 === 0 ? [withExtraSample] : [],
      });
      const [theirs, ours] = [await runPromtool(file), await runGrateTests(file)];
      results.push(`${theirs.includes("FAILED")} ${ours !== ""}`);
    }
    expect(results).toEqual(Array.from({ length: ALTERED_COUNT }, () => "true true"));
  });
});
