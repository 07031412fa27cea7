/** Maps series of exporters to columns of the cluster: which are taken, their names and their metadata. */
import { printable } from "../../core/base/printable.js";
import { globTest, type NameTest } from "../../core/config/glob.js";
import { SCHEDULER_LABELS } from "../../core/model/alerts/alert-place.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { columnName, type LabelPair } from "../../core/model/hosts/column-name.js";
import { type ExtraPair, type MetricMeta, sameMeta } from "../../core/model/hosts/metric.js";
import { exportedName } from "../../core/model/hosts/own-metrics.js";
import { TARGET_LABELS, targetExtra } from "../../core/promql/target-labels.js";
import type { ExposedSeries, SeriesNumbers } from "../../core/wire/openmetrics/exposition-reader.js";
import type { Target } from "./targets.js";

export interface SeriesColumnsOptions {
  /** Name of the source: its columns count towards its share of the limits. */
  readonly source: string;
  /** Patterns of metric names. */
  readonly metrics: readonly string[];
  readonly drop: readonly string[];
  /** Patterns of label names; IMPLIED if undefined. */
  readonly dropLabels?: readonly string[] | undefined;
  readonly everyS: number;
  /** The exporter that sends the series. */
  readonly target: Pick<Target, "port" | "isFurther"> & { readonly job: string };
}

/** Last values of a sensor or exporter that was removed are shown for a day. */
const DMAX_S = 86_400;

const HELP_LENGTH_MAX = 500;

/** Labels that identify the sender. As in Prometheus, labels of the same name in the answer become `exported_...`. */
const TAKEN: ReadonlySet<string> = new Set(["cluster", "host", ...TARGET_LABELS, ...SCHEDULER_LABELS]);

/** Labels with the number of a GPU within its host, as exporters of several vendors call it. */
const GPU = new Set(["gpu", "gpu_id", "minor_number"]);

/**
 * Labels that follow from the host and the number of its GPU, and the job that uses it. They differ between hosts or change
 * from day to day, so that each GPU of the cluster would need its own columns: a hundred hosts filled the table.
 */
const IMPLIED = globTest([
  "UUID",
  "uuid",
  "gpu_uuid",
  "Hostname",
  "hostname",
  "pci_bus_id",
  // nvidia2 may be GPU 0 on one host and another GPU on the next.
  "device",
  "serial_number",
  "DCGM_FI_DRIVER_VERSION",
  "driver_version",
  "hpc_job",
  "job_id",
]);

/** Tells a source's further exporters on a host from the first one: their series may have the same names. */
const PORT_LABEL = "exporter_port";

/** Metrics that client libraries add about the exporter itself: a host has them once for each of its exporters. */
const ABOUT_EXPORTER = /^(?:go|jvm|nodejs|process|promhttp|python|scrape)_/;

/** Units as in Ganglia, by the last word of the metric name, where Prometheus's conventions put them. */
const UNITS: ReadonlyMap<string, string> = new Map([
  ["bytes", "bytes"],
  ["seconds", "s"],
  ["celsius", "Celsius"],
  ["volts", "V"],
  ["amperes", "A"],
  ["watts", "W"],
  ["joules", "J"],
  ["hertz", "Hz"],
  ["rpm", "rpm"],
  ["percent", "%"],
]);

export class SeriesColumns implements SeriesNumbers {
  readonly #index: ClusterIndex;
  readonly #options: SeriesColumnsOptions;
  readonly #takes: NameTest;
  readonly #drops: NameTest;
  readonly #dropsLabel: NameTest | undefined;
  readonly #ofTarget: readonly LabelPair[];
  readonly #targetExtra: readonly ExtraPair[];
  /** By column: our metadata where it differs from what the cluster's hosts share. */
  readonly #metas: (MetricMeta | undefined)[] = [];

  constructor(index: ClusterIndex, options: SeriesColumnsOptions) {
    const { metrics, drop, dropLabels, target } = options;
    this.#options = options;
    this.#index = index;
    this.#takes = globTest(metrics);
    this.#drops = globTest(drop);
    this.#dropsLabel = dropLabels && globTest(dropLabels);
    this.#ofTarget = target.isFurther ? [[PORT_LABEL, String(target.port)]] : [];
    this.#targetExtra = targetExtra(target.job, target.port);
  }

  isWanted(metric: string): boolean {
    return this.#takes(metric) && !this.#drops(metric);
  }

  numberOf(series: ExposedSeries): number {
    const ofExporter: LabelPair[] = ABOUT_EXPORTER.test(series.metric) ? [["job", this.#options.target.job]] : [];
    const own = this.#labelsOf(series).map(
      ([name, value]) => [TAKEN.has(name) ? exportedName(name) : name, value] as const,
    );
    const labels = [...own, ...ofExporter, ...this.#ofTarget];
    const name = columnName(series.metric, labels);
    const column = this.#index.column(name, "number", this.#options.source);
    if (column === NONE) return NONE;
    const meta = this.#metaOf(this.#index.columnFacts(column).name, series);
    this.#index.describeColumn(column, meta);
    const common = this.#index.meta(NONE, column);
    this.#metas[column] = common !== undefined && sameMeta(common, meta) ? undefined : meta;
    return column;
  }

  #labelsOf({ labels }: ExposedSeries): readonly LabelPair[] {
    const drops = this.#dropsLabel ?? (labels.some(([name]) => GPU.has(name)) ? IMPLIED : undefined);
    return drops === undefined ? labels : labels.filter(([name]) => !drops(name));
  }

  /** Stores metadata for the host where it differs from the shared one, which is rare. */
  describe(row: number, column: number): void {
    const meta = this.#metas[column];
    if (meta !== undefined) this.#index.describeMetric(row, column, meta);
  }

  #metaOf(name: string, { metric, help, unit, isCounter }: ExposedSeries): MetricMeta {
    const word = unit === "" ? (/_([a-z]+)(?:_total|_sum)?$/.exec(metric)?.[1] ?? "") : unit;
    return {
      name,
      type: "double",
      units: UNITS.get(word) ?? printable(unit, HELP_LENGTH_MAX),
      slope: isCounter ? "positive" : "both",
      tmaxS: this.#options.everyS,
      dmaxS: DMAX_S,
      extra: [
        ["GROUP", metric.replace(/_.*/, "")],
        ...this.#targetExtra,
        ...(help === "" ? [] : [["DESC", printable(help, HELP_LENGTH_MAX)] as const]),
      ],
    };
  }
}
