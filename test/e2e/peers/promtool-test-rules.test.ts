/** Unit tests of rules, run by a real promtool and by Grate. They expect Grate's results, some of them altered. */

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
import { parseNotedValues, parseSeriesName, testFileSchema } from "../../../triggers/unit-test/test-file.js";
import { findProgram } from "../../setup/peers.mjs";
import { runProcess } from "../../support/rig/process.js";
import { SeededRandom } from "../../support/seeded-random.js";

const SEED = Number(process.env["GRATE_SEED"] ?? 1);
const RULES = resolve(import.meta.dirname, "../../fixtures/rules/rules.yml");
const STEPS = 40;
const SPOILT = 12;
const EXTERNAL = { site: "khab" };
const EXTERNAL_URL = "https://khab.example";

const promtool = findProgram("promtool");
const folder = mkdtempSync(join(tmpdir(), "grate-rules-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const { groups } = loadSingleFile(RULES, ruleFileSchema).config;
const alerts = [
  ...new Set(groups.flatMap(({ rules }) => rules.flatMap((rule) => ("alert" in rule ? [rule.alert] : [])))),
];
const records = groups.flatMap(({ rules }) => rules.flatMap((rule) => ("record" in rule ? [rule.record] : [])));

interface ExpectedAlert {
  readonly exp_labels?: Readonly<Record<string, string>>;
  readonly exp_annotations?: Readonly<Record<string, string>>;
}

/** Series that begin, pause, change and end. */
function inputSeries(random: SeededRandom) {
  const hosts = ["n1", "n2", "n3"];
  const steps = [3, 10, 60];
  const values = (value: () => string | number) => {
    const parts: (string | number)[] = [];
    while (parts.length < STEPS) parts.push(random.next() < 0.05 ? random.pick(["_", "_x2", "stale"]) : value());
    return parts.join(" ");
  };
  const level = () => `${random.pick([1, 3.5, 6.25, 7, 9])}${random.pick(["", "", "x2", "+0.5x3", "-1x2"])}`;
  return [
    ...hosts.flatMap((host, i) => {
      const labels = `{host="${host}", job="${host === "n3" ? "db" : "node"}"}`;
      return [
        { series: `up${labels}`, values: values(() => random.pick(["1x3", "1", "0x2", "0x6"])) },
        { series: `load${labels}`, values: values(level) },
        { series: `requests_total${labels}`, values: `0+${steps[i]}x${STEPS}` },
      ];
    }),
    { series: 'disk_free{host="n1"}', values: `20000000000-1000000000x${STEPS}` },
    ...hosts.map((host) => ({ series: `place{host="${host}", site="s-${host}"}`, values: `1x${STEPS}` })),
  ];
}

/** A test that expects Grate's results. */
async function madeTest(random: SeededRandom, steps = STEPS) {
  const series = inputSeries(random);
  const data = new TestData();
  const options = {
    data,
    clock: systemClock,
    intervalMs: MINUTE_MS,
    externalLabels: EXTERNAL,
    externalUrl: EXTERNAL_URL,
  };
  const run = new RuleRun(options);
  const parsed = series.map(({ series, values }) => ({ ...parseSeriesName(series), values: parseNotedValues(values) }));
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
      const expected = run.firing(alertname).map(({ labels, annotations }) => {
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

function written(name: string, { series, alertTests, found }: Awaited<ReturnType<typeof madeTest>>): string {
  const file = join(folder, name);
  const one = { interval: "1m", input_series: series, external_labels: EXTERNAL, external_url: EXTERNAL_URL };
  const tests = [{ ...one, alert_rule_test: alertTests, promql_expr_test: found }];
  const order = groups.map(({ name }) => name);
  writeFileSync(file, stringify({ rule_files: [RULES], evaluation_interval: "1m", group_eval_order: order, tests }));
  return file;
}

async function failuresOf(file: string): Promise<string> {
  const { config } = loadSingleFile(file, testFileSchema);
  return (await runRuleTests(config, groups, systemClock)).map(({ what }) => what).join("\n");
}

async function promtoolSays(file: string): Promise<string> {
  const { code, stdout, stderr } = await runProcess(promtool as string, ["test", "rules", file]);
  return code === 0 ? "" : `${stdout}${stderr}` || `exit code ${code}`;
}

describe.skipIf(promtool === undefined)("promtool test rules", () => {
  test(`agrees on ${alerts.length + records.length} rules in each of ${STEPS} minutes, seed ${SEED}`, async () => {
    const made = await madeTest(new SeededRandom(SEED));
    const file = written("good.yml", made);
    expect(await promtoolSays(file)).toBe("");
    expect(await failuresOf(file)).toBe("");
    expect(made.alertTests.filter(({ exp_alerts }) => exp_alerts.length > 0).length).toBeGreaterThan(400);
  });

  test("both find altered expectations, each in a separate file", async () => {
    const random = new SeededRandom(SEED);
    const made = await madeTest(random, 12);
    const firing = made.alertTests.filter(({ exp_alerts }) => exp_alerts.length > 0);
    const results: string[] = [];
    for (let i = 0; i < SPOILT; i++) {
      const alert = random.pick(firing);
      const query = random.pick(made.found);
      const [first, ...others] = alert.exp_alerts;
      const spoilt = random.pick([
        { ...alert, exp_alerts: others },
        { ...alert, exp_alerts: [...alert.exp_alerts, { exp_labels: { host: "n7" } }] },
        { ...alert, exp_alerts: [{ ...first, exp_labels: { ...first?.exp_labels, host: "n8" } }, ...others] },
        { ...alert, exp_alerts: [{ ...first, exp_annotations: { text: "other" } }, ...others] },
      ]);
      const more = { ...query, exp_samples: [...query.exp_samples, { labels: "{}", value: 1 }] };
      const file = written(`spoilt${i}.yml`, {
        series: made.series,
        alertTests: i % 3 === 0 ? [] : [spoilt],
        found: i % 3 === 0 ? [more] : [],
      });
      const [theirs, ours] = [await promtoolSays(file), await failuresOf(file)];
      results.push(`${theirs.includes("FAILED")} ${ours !== ""}`);
    }
    expect(results).toEqual(Array.from({ length: SPOILT }, () => "true true"));
  });
});
