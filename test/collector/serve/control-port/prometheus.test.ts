import { expect, test } from "vitest";
import { type MetricFamily, writeMetrics } from "../../../../collector/serve/control-port/prometheus.js";

const createFamily = (overrides: Partial<MetricFamily>): MetricFamily => ({
  name: "things_total",
  type: "counter",
  help: "Things.",
  samples: [],
  ...overrides,
});

test.each<[string, MetricFamily, string]>([
  [
    "a number without labels",
    createFamily({ samples: [{ value: 12 }] }),
    "# HELP grate_things_total Things.\n# TYPE grate_things_total counter\ngrate_things_total 12\n",
  ],
  [
    "labels",
    createFamily({ type: "gauge", samples: [{ labels: { a: "1", b: "2" }, value: 0.5 }] }),
    '# HELP grate_things_total Things.\n# TYPE grate_things_total gauge\ngrate_things_total{a="1",b="2"} 0.5\n',
  ],
  [
    "labels with special characters",
    createFamily({ samples: [{ labels: { a: 'x"y\\z\n' }, value: 1 }] }),
    '# HELP grate_things_total Things.\n# TYPE grate_things_total counter\ngrate_things_total{a="x\\"y\\\\z\\n"} 1\n',
  ],
  [
    "help with special characters",
    createFamily({ help: "a\\b\nc", samples: [{ value: 1 }] }),
    "# HELP grate_things_total a\\\\b\\nc\n# TYPE grate_things_total counter\ngrate_things_total 1\n",
  ],
  [
    "numbers that are not finite",
    createFamily({
      samples: [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, 1e300].map((value) => ({ value })),
    }),
    "# HELP grate_things_total Things.\n# TYPE grate_things_total counter\n" +
      "grate_things_total NaN\ngrate_things_total +Inf\ngrate_things_total -Inf\ngrate_things_total 1e+300\n",
  ],
  ["nothing", createFamily({}), ""],
])("formats %s", (_what, metricFamily, text) => {
  expect(writeMetrics("grate_", [metricFamily])).toBe(text);
});
