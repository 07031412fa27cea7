import { printable } from "../../core/base/printable.js";
import { compileGlobs, type NameMatcher } from "../../core/config/glob.js";
import { SCHEDULER_LABELS } from "../../core/model/alerts/alert-location.js";
import { type ClusterIndex, NONE } from "../../core/model/hosts/cluster-index.js";
import { formatColumnName, type LabelPair } from "../../core/model/hosts/column-name.js";
import { type ExtraPair, isSameMeta, type MetricMeta } from "../../core/model/hosts/metric.js";
import { toExportedName } from "../../core/model/hosts/own-metrics.js";
import { createTargetExtra, TARGET_LABELS } from "../../core/promql/target-labels.js";
import type { ExposedSeries, SeriesRegistry } from "../../core/wire/openmetrics/exposition-reader.js";
import type { Target } from "./targets.js";

export interface SeriesColumnsOptions {
  /** Name of the source. New columns count towards this source's quota. */
  readonly source: string;
  /** Metric name patterns. */
  readonly metrics: readonly string[];
  readonly drop: readonly string[];
  /** Patterns of the label names to drop; defaults to IMPLIED_LABELS. */
  readonly dropLabels?: readonly string[] | undefined;
  readonly everyS: number;
  /** The exporter that sends the series. */
  readonly target: Pick<Target, "port" | "isAdditional"> & { readonly job: string };
}

/** DMAX of scraped metrics: the last values of a removed sensor or exporter remain visible for a day. */
const DMAX_S = 86_400;

const HELP_LENGTH_MAX = 500;

/**
 * Labels that identify the sender. As in Prometheus, labels with the same name in the response become `exported_...`.
 */
const RESERVED_LABELS: ReadonlySet<string> = new Set(["cluster", "host", ...TARGET_LABELS, ...SCHEDULER_LABELS]);

/** Labels that various vendors' exporters use for the index of a GPU within its host. */
const GPU_LABELS = new Set(["gpu", "gpu_id", "minor_number"]);

/**
 * Labels that are dropped by default, because they are implied by the host and GPU number or identify the job using the
 * GPU. Their values vary between hosts or over time, so each GPU in the cluster would need its own columns. With these
 * labels, a hundred hosts were enough to fill the table.
 */
const IMPLIED_LABELS = compileGlobs([
  "UUID",
  "uuid",
  "gpu_uuid",
  "Hostname",
  "hostname",
  "pci_bus_id",
  // nvidia2 may be GPU 0 on one host and a different GPU on another.
  "device",
  "serial_number",
  "DCGM_FI_DRIVER_VERSION",
  "driver_version",
  "hpc_job",
  "job_id",
]);

/**
 * The label added to the series of a host's second and later exporters, whose names may collide with those of the first
 * exporter.
 */
const PORT_LABEL = "exporter_port";

/** Metrics that client libraries add about the exporter itself. A host has one set for each of its exporters. */
const EXPORTER_SELF_METRIC = /^(?:go|jvm|nodejs|process|promhttp|python|scrape)_/;

/** Ganglia units, keyed by metric name suffix. By Prometheus convention, the last word of a name is the unit. */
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

/**
 * Maps an exporter's series to the cluster's columns. It decides which series are accepted, and derives their names and
 * metadata.
 */
export class SeriesColumns implements SeriesRegistry {
  /** The host whose response is being read. New columns count towards its share. */
  host = "";
  readonly #index: ClusterIndex;
  readonly #options: SeriesColumnsOptions;
  readonly #isIncluded: NameMatcher;
  readonly #isDropped: NameMatcher;
  readonly #isLabelDropped: NameMatcher | undefined;
  readonly #targetLabels: readonly LabelPair[];
  readonly #targetExtra: readonly ExtraPair[];
  /** This exporter's metadata for each column, if it differs from the metadata that the cluster's hosts share. */
  readonly #metas: (MetricMeta | undefined)[] = [];

  constructor(index: ClusterIndex, options: SeriesColumnsOptions) {
    const { metrics, drop, dropLabels, target } = options;
    this.#options = options;
    this.#index = index;
    this.#isIncluded = compileGlobs(metrics);
    this.#isDropped = compileGlobs(drop);
    this.#isLabelDropped = dropLabels && compileGlobs(dropLabels);
    this.#targetLabels = target.isAdditional ? [[PORT_LABEL, String(target.port)]] : [];
    this.#targetExtra = createTargetExtra(target.job, target.port);
  }

  isWanted(metric: string): boolean {
    return this.#isIncluded(metric) && !this.#isDropped(metric);
  }

  assignNumber(series: ExposedSeries): number {
    const exporterLabels: LabelPair[] = EXPORTER_SELF_METRIC.test(series.metric)
      ? [["job", this.#options.target.job]]
      : [];
    const own = this.#filterLabels(series).map(
      ([name, value]) => [RESERVED_LABELS.has(name) ? toExportedName(name) : name, value] as const,
    );
    const labels = [...own, ...exporterLabels, ...this.#targetLabels];
    const name = formatColumnName(series.metric, labels);
    const column = this.#index.column(name, "number", this.#options.source, this.host);
    if (column === NONE) return NONE;
    const meta = this.#createMeta(this.#index.columnFacts(column).name, series);
    this.#index.setDefaultMeta(column, meta);
    const common = this.#index.meta(NONE, column);
    this.#metas[column] = common !== undefined && isSameMeta(common, meta) ? undefined : meta;
    return column;
  }

  #filterLabels({ labels }: ExposedSeries): readonly LabelPair[] {
    const isDropped =
      this.#isLabelDropped ?? (labels.some(([name]) => GPU_LABELS.has(name)) ? IMPLIED_LABELS : undefined);
    return isDropped === undefined ? labels : labels.filter(([name]) => !isDropped(name));
  }

  /** Stores metadata for the host if it differs from the shared metadata, which is rare. */
  recordMetadata(row: number, column: number): void {
    const meta = this.#metas[column];
    if (meta !== undefined) this.#index.setMetricMeta(row, column, meta);
  }

  #createMeta(name: string, { metric, help, unit, isCounter }: ExposedSeries): MetricMeta {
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
