/** Tests that selectors use as few history reads as possible. */
import { expect, test } from "vitest";
import { SeriesSource } from "../../../collector/history/series-source.js";
import type { Series } from "../../../core/model/history/series.js";
import { formatColumnName } from "../../../core/model/hosts/column-name.js";
import { HostLabels } from "../../../core/promql/host-labels.js";
import { parseQuery } from "../../../core/promql/parse/parse.js";
import { createTargetExtra } from "../../../core/promql/target-labels.js";
import { TestTable } from "../../triggers/support/table.js";

const NOW_MS = 1_700_000_000_000;
const HOSTS = ["n1", "n2", "n3"];
const SENSOR = formatColumnName("temp", [["sensor", "inlet"]]);
const METRICS = [...Array.from({ length: 300 }, (_, i) => `metric_${i}`), SENSOR];

const table = new TestTable();
for (const host of HOSTS) {
  for (const metric of METRICS) table.set(host, metric, 1, NOW_MS, { extra: createTargetExtra("node", 9100) });
}

const sample: Series = { kind: "number", timesMs: Float64Array.of(NOW_MS), values: Float64Array.of(1) };

test.each<[selector: string, series: number, readCount: number]>([
  ["metric_7", 3, 1],
  ['metric_7{instance="n2:9100"}', 1, 1],
  ['{host="n1"}', 301, 1],
  ['{instance="n1:9100",job="node"}', 301, 1],
  ['{__name__=~"metric_.*",host=~"n1|n2"}', 600, 2],
  ['{sensor="inlet"}', 3, 1],
  ['{nobody="has"}', 0, 0],
])("%s returns %i series with %i reads", async (text, series, readCount) => {
  const reads: object[] = [];
  const source = new SeriesSource({
    history: {
      readMany: async (names: { readonly host?: string | undefined; readonly metric?: string | undefined }) => {
        reads.push(names);
        const { host, metric } = names;
        const found = metric === undefined ? METRICS : host === undefined ? HOSTS : [metric];
        return new Map(found.map((name) => [name, sample]));
      },
    } as never,
    views: () => [table],
    labels: new HostLabels(),
  });
  const selector = parseQuery(text);
  if (selector.kind !== "selector") throw new Error(`${text} is no selector`);
  const range = { fromMs: NOW_MS, toMs: NOW_MS, seriesMax: 1_000, samplesMax: 10_000 };
  expect(await source.select({ matchers: selector.matchers, ...range })).toHaveLength(series);
  expect(reads).toHaveLength(readCount);
});
