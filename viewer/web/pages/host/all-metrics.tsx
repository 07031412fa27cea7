import { useMemo, useState } from "preact/hooks";
import { findNewest, type MetricColumn } from "../../../../core/chart/column.js";
import { formatValue } from "../../../../core/chart/units.js";
import type { HostHistoryResponse } from "../../../api/chart.js";
import type { HostMetric, HostResponse } from "../../../api/responses.js";
import { formatValuesCsv } from "../../../chart/csv.js";
import { drawLayers } from "../../../chart/draw.js";
import type { MetricColumns } from "../../../chart/strips.js";
import { computeRates, getDisplayUnits, isCounter, isSensorMetric, isTimestamp } from "../../data/host-columns.js";
import { getParameter, linkToCurrentPage } from "../../frame/address.js";
import { CsvButton } from "../../parts/csv-button.jsx";
import { SearchField } from "../../parts/filters.jsx";
import { getSeriesStyle } from "../../parts/legend-swatch.jsx";
import { Select } from "../../parts/select.jsx";
import type { MarkedSpan } from "../../parts/strip-row.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatAge } from "../../time/format.js";
import { view } from "../../time/time.js";
import { computeChangeScore, findMetrics } from "./find-metrics.js";

interface Props {
  readonly host: HostResponse;
  readonly columns: MetricColumns;
  readonly steps: HostHistoryResponse | undefined;
  readonly spans: readonly MarkedSpan[];
  /** The firing metric, which is listed first. */
  readonly subject: string | undefined;
}

type Order = "moved" | "name" | "group";
const ORDER_TITLES: readonly (readonly [order: Order, title: string])[] = [
  ["moved", "changed most"],
  ["name", "name"],
  ["group", "group"],
];

/** Maximum number of charts. More would take seconds to draw. */
const CHARTS_MAX = 60;
const CONSTANTS_MAX = 100;

const PHONE_QUERY = "(max-width: 899px)";

/**
 * Shows all of the host's metrics, with changing metrics as small charts and the rest as text. Long lists are truncated
 * and searchable.
 */
export function AllMetrics({ host, columns, steps, spans, subject }: Props) {
  const [order, setOrder] = useState<Order>("moved");
  const [search, setSearch] = useState("");
  const [chartsMax, setChartsMax] = useState(CHARTS_MAX);
  const [isOpen, setOpen] = useState(() => !matchMedia(PHONE_QUERY).matches);
  const { moving, constant, own } = useMemo(() => classifyMetrics(host, steps, subject), [host.layout, steps, subject]);
  const matches = findMetrics(moving, search);
  const ordered = order === "moved" ? matches : [...matches].sort(COMPARATORS[order]);
  const constants = findMetrics(constant, search);
  const { fromMs, toMs } = view.value;
  const createCsv = () => {
    const all = steps?.metrics.map(({ name, avg }) => ({ name, values: avg })) ?? [];
    return steps === undefined ? "" : formatValuesCsv(steps, { fromMs, toMs }, all);
  };
  const renderCharts = (metrics: readonly HostMetric[]) => (
    <div class="small-charts">
      {metrics.map((metric) => (
        <SmallChart
          key={metric.name}
          metric={metric}
          steps={steps}
          spans={spans}
          column={columns.get(metric.name)}
          subject={subject}
        />
      ))}
    </div>
  );
  return (
    <section class="all-metrics off-axis" data-testid="all-metrics">
      <header class="flow">
        <h2>All metrics</h2>
        <p class="quiet">
          {steps !== undefined && `${formatCount(moving.length)} changed within ${formatAge(toMs - fromMs)}`}
        </p>
        {moving.length + constant.length > CHARTS_MAX && (
          <SearchField label="Find a metric" value={search} onInput={setSearch} />
        )}
        <label class="field">
          Sort <Select value={order} options={ORDER_TITLES.map(([name, title]) => [name, title])} onChoose={setOrder} />
        </label>
        <CsvButton name={host.facts.name} isDisabled={steps === undefined} csv={createCsv} />
        <button type="button" class="link fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? "Hide" : "Show"}
        </button>
      </header>
      {isOpen && renderCharts(ordered.slice(0, chartsMax))}
      {isOpen && ordered.length > chartsMax && (
        <button type="button" class="link" data-testid="more-metrics" onClick={() => setChartsMax(chartsMax * 4)}>
          {formatCount(ordered.length - chartsMax)} more
        </button>
      )}
      {isOpen && own.length > 0 && (
        <details class="own-metrics">
          <summary>Grate's own metrics ({formatCount(own.length)})</summary>
          {renderCharts(own)}
        </details>
      )}
      {constants.length > 0 && (
        <p class="constants" data-testid="constants">
          <b>Constant</b>{" "}
          {constants
            .slice(0, CONSTANTS_MAX)
            .map((metric) => `${metric.name} ${formatConstant(metric, columns)}`)
            .join(" · ")}
          {constants.length > CONSTANTS_MAX && ` · ${formatCount(constants.length - CONSTANTS_MAX)} more`}
        </p>
      )}
    </section>
  );
}

const COMPARATORS = {
  name: (a: HostMetric, b: HostMetric) => a.name.localeCompare(b.name, "en", { numeric: true }),
  group: (a: HostMetric, b: HostMetric) =>
    (a.groups[0] ?? "~").localeCompare(b.groups[0] ?? "~", "en") || COMPARATORS.name(a, b),
};

/**
 * Separates changing metrics from constant metrics, and sorts them by amount of change. While the history is loading,
 * every metric that can change is treated as changing, to prevent layout shifts.
 */
function classifyMetrics(
  { metrics }: HostResponse,
  steps: HostHistoryResponse | undefined,
  subject: string | undefined,
) {
  const counters = new Set(metrics.filter(isCounter).map(({ name }) => name));
  const changeScore = new Map(
    steps?.metrics.map(({ name, avg }) => [
      name,
      computeChangeScore(counters.has(name) ? computeRates(avg, steps.stepMs) : avg),
    ]),
  );
  const isChanging = ({ name, slope }: HostMetric) =>
    steps === undefined ? slope !== "zero" : (changeScore.get(name) ?? 0) > 0;
  const numbers = metrics.filter((metric) => metric.type !== "string" && !isTimestamp(metric));
  const rank = ({ name }: HostMetric) => (name === subject ? 2 : (changeScore.get(name) ?? 0));
  const moving = numbers
    .filter((metric) => isChanging(metric) && !isSensorMetric(metric))
    .sort((a, b) => rank(b) - rank(a));
  return {
    moving,
    own: numbers.filter(isSensorMetric).sort(COMPARATORS.name),
    constant: numbers.filter((metric) => !isChanging(metric) && !isSensorMetric(metric)).sort(COMPARATORS.name),
  };
}

function formatConstant(metric: HostMetric, columns: MetricColumns): string {
  const { name, value } = metric;
  // A counter that is not increasing has a rate of 0.
  const fallback = isCounter(metric) ? 0 : typeof value === "number" ? value : null;
  return formatValue(findNewest(columns.get(name)) ?? fallback, getDisplayUnits(metric));
}

interface SmallChartProps {
  readonly metric: HostMetric;
  readonly column: MetricColumn | undefined;
  readonly steps: HostHistoryResponse | undefined;
  readonly spans: readonly MarkedSpan[];
  readonly subject: string | undefined;
}

/** Logical size of the chart's SVG. The SVG is stretched to fill the available space. */
const WIDTH = 200;
const HEIGHT = 34;

/** A small chart of one metric. Clicking it opens the metric as a strip on the shared axis. */
function SmallChart({ metric, column, steps, spans, subject }: SmallChartProps) {
  const { name, title } = metric;
  const units = getDisplayUnits(metric);
  const { fromMs, toMs } = view.value;
  const values = column?.values;
  const paths = useMemo(() => {
    if (steps === undefined || values === undefined) return undefined;
    const layers = [{ label: name, colour: 1, shape: "area", values }] as const;
    const time = { steps, fromMs, toMs, nowMs: toMs };
    return drawLayers(layers, { ...time, widthPx: WIDTH, heightPx: HEIGHT, units }).layers[0];
  }, [values, steps, fromMs, toMs]);
  const isChosen = getParameter("metric") === name;
  const toX = (timeMs: number) => Math.max(0, ((timeMs - fromMs) / (toMs - fromMs)) * WIDTH);
  return (
    <a
      class="small-chart"
      href={linkToCurrentPage({ metric: isChosen ? undefined : name })}
      title={title === name ? metric.description || name : title}
      aria-current={isChosen ? "true" : undefined}
      data-testid="small-chart"
      data-metric={name}
      data-subject={name === subject ? "" : undefined}
    >
      <span class="small-name cut">{name}</span>
      <b>{formatValue(findNewest(column), units)}</b>
      <svg
        class="strip"
        style={getSeriesStyle(1)}
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        {spans.map((span) => (
          <rect
            key={span.fromMs}
            data-tone={span.tone}
            class="span"
            x={toX(span.fromMs)}
            width={Math.max(0, toX(span.toMs) - toX(span.fromMs))}
            height={HEIGHT}
          />
        ))}
        {paths !== undefined && (
          <>
            <path class="area" d={paths.area} />
            <path class="line" d={paths.line} />
          </>
        )}
      </svg>
    </a>
  );
}
