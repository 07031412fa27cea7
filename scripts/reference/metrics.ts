/** Generates docs/reference/metrics.md from the tables of metrics and their explanations. */
import { createStorageFamilies } from "../../app/collector/health/storage-families.js";
import { collectSelfMetrics, type SelfMetricsInput } from "../../collector/serve/control-port/self-metrics.js";
import { CLUSTER_TOTALS } from "../../core/model/hosts/cluster-totals.js";
import { BUILTIN_METRICS } from "../../core/wire/ganglia/builtin-metrics.js";
import { NODE_SPECS, NVIDIA_SPECS } from "../../sensors/node/specs-header.js";
import { CORE_IDLE } from "../../sensors/probes/cpu/index.js";
import { METRIC_TOPICS, type MetricTopic } from "../../sensors/probes/explanations.js";
import { BUSIEST_DISK_SPECS, DISK_TRAFFIC_SPECS } from "../../sensors/probes/io/index.js";
import { NODE_ONLY_SPECS } from "../../sensors/probes/node-only-specs.js";
import type { MetricSpec } from "../../sensors/probes/probe.js";
import { PROBE_SPECS } from "../../sensors/probes/specs.js";
import { createProbeOkSpec, createProbeSecondsSpec } from "../../sensors/runner.js";
import { code, formatPage, formatTable, linkToHeading } from "./markdown.js";
import { OWN_METRIC_EXPLANATIONS, type OwnMetricExplanation } from "./own-metrics.js";

type Spec = Pick<MetricSpec, "name" | "type" | "units" | "tmaxS">;

/** Built-in metrics that gmond 3.7.2 does not send with its stock configuration. */
const OPTIONAL_IN_GMOND = [
  "cpu_intr",
  "cpu_sintr",
  "cpu_steal",
  "cpu_guest",
  "cpu_gnice",
  "mem_available",
  "mem_slab",
  "mem_sreclaimable",
  "sys_clock",
  "mtu",
];

const SPECS_BY_SENDER: Readonly<Record<string, readonly Spec[]>> = {
  gmond: BUILTIN_METRICS.filter(({ name }) => !OPTIONAL_IN_GMOND.includes(name)),
  "(gmond)": [
    ...BUILTIN_METRICS.filter(({ name }) => OPTIONAL_IN_GMOND.includes(name)),
    // These come from gmond's modules mod_multicpu and mod_io.
    CORE_IDLE,
    ...DISK_TRAFFIC_SPECS.map(({ spec }) => spec),
    ...Object.values(BUSIEST_DISK_SPECS),
  ],
  "grate-sensor": [...NODE_SPECS.filter((spec) => spec !== CORE_IDLE), ...NVIDIA_SPECS],
  collector: [
    ...PROBE_SPECS.filter((spec) => !NODE_ONLY_SPECS.includes(spec)),
    createProbeOkSpec("*"),
    createProbeSecondsSpec("*"),
  ],
};

/**
 * Generates the Markdown for the metrics reference.
 * @throws Error if a metric has no explanation, or an explanation refers to an unknown metric
 */
export function generateMetricsPage(): string {
  const explained = new Set(METRIC_TOPICS.flatMap(({ metrics }) => Object.keys(metrics)));
  const missing = Object.values(SPECS_BY_SENDER)
    .flat()
    .find(({ name }) => !explained.has(name));
  if (missing) throw new Error(`the metric ${missing.name} is missing from sensors/probes/explanations.ts`);
  const sections: (readonly [title: string, ...blocks: string[]])[] = [
    ...METRIC_TOPICS.map((topic) => [topic.title, ...describeTopic(topic)] as const),
    [
      "Host state",
      "The collector derives these series. They are not included in the Ganglia XML output.",
      formatOwnMetrics("hosts"),
    ],
    [
      "Scheduler",
      "The collector writes these series for each source of `type: scheduler`.",
      formatOwnMetrics("scheduler"),
    ],
    [
      "Cluster totals",
      "The collector records these totals for each cluster so that charts of long time ranges load quickly. Each total has the same unit as the underlying metric.",
      formatTable(
        ["Metric", "Recorded expression"],
        CLUSTER_TOTALS.map(({ name, expression }) => [code(name), code(expression)]),
      ),
    ],
    [
      "Collector health",
      "These series describe the collector's own health and are monitored by built-in triggers.",
      formatOwnMetrics("collector"),
    ],
    [
      "Control port metrics",
      "The collector serves these at `/metrics` on its control port, in the Prometheus text format. Units are part of the names.",
      formatControlPortMetrics(),
    ],
  ];
  return formatPage(
    "Metrics",
    "the tables of metrics, `sensors/probes/explanations.ts` and `scripts/reference/own-metrics.ts`",
    [
      "You can use these metrics in triggers and queries, for example `grate query 'topk(5, cpu_wio)'`. Every host metric has the\n" +
        "labels `cluster` and `host`. A text metric has the value 1 and carries its text in the `value` label. Metrics from gmetric, from\n" +
        "other gmond modules and from exporters are collected too, but are not listed here.",
      sections.map(([title]) => linkToHeading(title, title)).join(" ·\n"),
      "The *Measured by* column shows what a host must run to report the metric:",
      [
        "- **gmond**: Ganglia's daemon, with its stock configuration.",
        "- **(gmond)**: gmond, but only with an additional module or setting, or in a version after 3.7.2.",
        "- **grate-sensor**: Grate's sensor for compute nodes.",
        "- **collector**: a source of `type: sensor`, which measures only the collector's own machine. `grate sensor` prints its values.",
      ].join("\n"),
      "*TMAX* is the longest expected interval between two values. A value is overdue once it is older than four times TMAX.",
      ...sections.flatMap(([title, ...blocks]) => [`## ${title}`, ...blocks]),
    ],
  );
}

function describeTopic({ source, metrics, notes = [] }: MetricTopic): string[] {
  const rows = Object.entries(metrics).map(([name, meaning]) => {
    const senders = Object.entries(SPECS_BY_SENDER).flatMap(([sender, specs]) =>
      specs.filter((spec) => spec.name === name).map((spec) => ({ sender, spec })),
    );
    const spec = senders[0]?.spec;
    if (spec === undefined)
      throw new Error(`sensors/probes/explanations.ts explains ${name}, but no probe measures it`);
    const unit = spec.type === "string" ? "text" : spec.units.trim();
    return [code(name), unit, meaning, senders.map(({ sender }) => sender).join(", "), `${spec.tmaxS} s`];
  });
  return [source, formatTable(["Metric", "Unit", "Meaning", "Measured by", "TMAX"], rows), ...notes];
}

function formatOwnMetrics(wanted: OwnMetricExplanation["topic"]): string {
  const rows = Object.entries(OWN_METRIC_EXPLANATIONS)
    .filter(([, { topic }]) => topic === wanted)
    .map(([name, { unit = "", meaning, labels }]) => [code(name), unit, meaning, labels]);
  return formatTable(["Metric", "Unit", "Meaning", "Labels"], rows);
}

function formatControlPortMetrics(): string {
  // An idle collector with all counters present. Only the names and descriptions of its metrics are used.
  const idle = {
    status: { sources: [], clusters: [] },
    counters: new Proxy({}, { get: () => 0 }),
    alerts: { alerts: () => [] },
    ports: {},
    usage: {},
  } as unknown as SelfMetricsInput;
  const families = [...collectSelfMetrics(idle), ...createStorageFamilies([])];
  return formatTable(
    ["Metric", "Type", "Meaning"],
    families.map(({ name, type, help }) => [code(`grate_${name}`), type, help]),
  );
}
