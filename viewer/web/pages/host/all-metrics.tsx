/**
 * All metrics of the host: those that changed as small charts, the others as text. Long lists are cut and can be searched.
 */
import { useMemo, useState } from "preact/hooks";
import { type MetricColumn, newestOf } from "../../../../core/chart/column.js";
import { formatValue } from "../../../../core/chart/units.js";
import type { HostHistoryAnswer } from "../../../api/chart.js";
import type { HostAnswer, HostMetric } from "../../../api/responses.js";
import { valuesCsv } from "../../../chart/csv.js";
import { drawLayers } from "../../../chart/draw.js";
import type { MetricColumns } from "../../../chart/strips.js";
import { isCounter, isInstant, isOwn, ratesOf, shownUnits } from "../../data/host-columns.js";
import { linkHere, parameter } from "../../frame/address.js";
import { CsvButton } from "../../parts/csv-button.jsx";
import { SearchField } from "../../parts/filters.jsx";
import { seriesStyle } from "../../parts/key.jsx";
import { Select } from "../../parts/select.jsx";
import type { MarkedSpan } from "../../parts/strip-row.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatAge } from "../../time/format.js";
import { view } from "../../time/time.js";
import { findMetrics, movementOf } from "./find-metrics.js";

interface Props {
  readonly host: HostAnswer;
  readonly columns: MetricColumns;
  readonly steps: HostHistoryAnswer | undefined;
  readonly spans: readonly MarkedSpan[];
  /** The metric that fires; it comes first. */
  readonly subject: string | undefined;
}

type Order = "moved" | "name" | "group";
const ORDER_TITLES: readonly (readonly [order: Order, title: string])[] = [
  ["moved", "changed most"],
  ["name", "name"],
  ["group", "group"],
];

/** More charts would take seconds to draw. */
const CHARTS_MAX = 60;
const CONSTANTS_MAX = 100;

const PHONE = "(max-width: 899px)";

export function AllMetrics({ host, columns, steps, spans, subject }: Props) {
  const [order, setOrder] = useState<Order>("moved");
  const [wanted, setWanted] = useState("");
  const [chartsMax, setChartsMax] = useState(CHARTS_MAX);
  const [isOpen, setOpen] = useState(() => !matchMedia(PHONE).matches);
  const { moving, constant, own } = useMemo(() => sortOut(host, steps, subject), [host.layout, steps, subject]);
  const found = findMetrics(moving, wanted);
  const ordered = order === "moved" ? found : [...found].sort(ORDERS[order]);
  const constants = findMetrics(constant, wanted);
  const { fromMs, toMs } = view.value;
  const csv = () => {
    const all = steps?.metrics.map(({ name, avg }) => ({ name, values: avg })) ?? [];
    return steps === undefined ? "" : valuesCsv(steps, { fromMs, toMs }, all);
  };
  const cells = (metrics: readonly HostMetric[]) => (
    <div class="small-charts">
      {metrics.map((metric) => (
        <SmallChart
          key={metric.name}
          {...{ metric, steps, spans }}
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
          {steps !== undefined && `${formatCount(moving.length)} that changed within ${formatAge(toMs - fromMs)}`}
        </p>
        {moving.length + constant.length > CHARTS_MAX && (
          <SearchField label="Find a metric" value={wanted} onInput={setWanted} />
        )}
        <label class="field">
          Sort <Select value={order} options={ORDER_TITLES.map(([name, title]) => [name, title])} onChoose={setOrder} />
        </label>
        <CsvButton name={host.facts.name} isDisabled={steps === undefined} csv={csv} />
        <button type="button" class="link fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {isOpen ? "Hide" : "Show"}
        </button>
      </header>
      {isOpen && cells(ordered.slice(0, chartsMax))}
      {isOpen && ordered.length > chartsMax && (
        <button type="button" class="link" data-testid="more-metrics" onClick={() => setChartsMax(chartsMax * 4)}>
          {formatCount(ordered.length - chartsMax)} more
        </button>
      )}
      {isOpen && own.length > 0 && (
        <details class="own-metrics">
          <summary>{formatCount(own.length)} about Grate itself</summary>
          {cells(own)}
        </details>
      )}
      {constants.length > 0 && (
        <p class="constants" data-testid="constants">
          <b>Constant</b>{" "}
          {constants
            .slice(0, CONSTANTS_MAX)
            .map((metric) => `${metric.name} ${constantText(metric, columns)}`)
            .join(" · ")}
          {constants.length > CONSTANTS_MAX && ` · ${formatCount(constants.length - CONSTANTS_MAX)} more`}
        </p>
      )}
    </section>
  );
}

const ORDERS = {
  name: (a: HostMetric, b: HostMetric) => a.name.localeCompare(b.name, "en", { numeric: true }),
  group: (a: HostMetric, b: HostMetric) =>
    (a.groups[0] ?? "~").localeCompare(b.groups[0] ?? "~", "en") || ORDERS.name(a, b),
};

/**
 * Separates changing from constant metrics, most changed first. While the past is loading, everything that may change counts as
 * changing, so that nothing jumps.
 */
function sortOut({ metrics }: HostAnswer, steps: HostHistoryAnswer | undefined, subject: string | undefined) {
  const counters = new Set(metrics.filter(isCounter).map(({ name }) => name));
  const movement = new Map(
    steps?.metrics.map(({ name, avg }) => [name, movementOf(counters.has(name) ? ratesOf(avg, steps.stepMs) : avg)]),
  );
  const moves = ({ name, slope }: HostMetric) =>
    steps === undefined ? slope !== "zero" : (movement.get(name) ?? 0) > 0;
  const numbers = metrics.filter((metric) => metric.type !== "string" && !isInstant(metric));
  const rank = ({ name }: HostMetric) => (name === subject ? 2 : (movement.get(name) ?? 0));
  const moving = numbers.filter((metric) => moves(metric) && !isOwn(metric)).sort((a, b) => rank(b) - rank(a));
  return {
    moving,
    own: numbers.filter(isOwn).sort(ORDERS.name),
    constant: numbers.filter((metric) => !moves(metric) && !isOwn(metric)).sort(ORDERS.name),
  };
}

function constantText(metric: HostMetric, columns: MetricColumns): string {
  const { name, value } = metric;
  // A counter that does not grow has the rate 0.
  const held = isCounter(metric) ? 0 : typeof value === "number" ? value : null;
  return formatValue(newestOf(columns.get(name)) ?? held, shownUnits(metric));
}

interface SmallChartProps {
  readonly metric: HostMetric;
  readonly column: MetricColumn | undefined;
  readonly steps: HostHistoryAnswer | undefined;
  readonly spans: readonly MarkedSpan[];
  readonly subject: string | undefined;
}

/** Size of the drawing, which is stretched to the available space. */
const WIDTH = 200;
const HEIGHT = 34;

/** A small chart of one metric, which opens as a strip on the common axis. */
function SmallChart({ metric, column, steps, spans, subject }: SmallChartProps) {
  const { name, title } = metric;
  const units = shownUnits(metric);
  const { fromMs, toMs } = view.value;
  const values = column?.values;
  const drawn = useMemo(() => {
    if (steps === undefined || values === undefined) return undefined;
    const layers = [{ label: name, colour: 1, shape: "area", values }] as const;
    const time = { steps, fromMs, toMs, nowMs: toMs };
    return drawLayers(layers, { ...time, widthPx: WIDTH, heightPx: HEIGHT, units }).layers[0];
  }, [values, steps, fromMs, toMs]);
  const isChosen = parameter("metric") === name;
  const across = (timeMs: number) => Math.max(0, ((timeMs - fromMs) / (toMs - fromMs)) * WIDTH);
  return (
    <a
      class="small-chart"
      href={linkHere({ metric: isChosen ? undefined : name })}
      title={title === name ? metric.description || name : title}
      aria-current={isChosen ? "true" : undefined}
      data-testid="small-chart"
      data-metric={name}
      data-subject={name === subject ? "" : undefined}
    >
      <span class="small-name cut">{name}</span>
      <b>{formatValue(newestOf(column), units)}</b>
      <svg
        class="strip"
        style={seriesStyle(1)}
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        {spans.map((span) => (
          <rect
            key={span.fromMs}
            data-tone={span.tone}
            class="span"
            x={across(span.fromMs)}
            width={Math.max(0, across(span.toMs) - across(span.fromMs))}
            height={HEIGHT}
          />
        ))}
        {drawn !== undefined && (
          <>
            <path class="area" d={drawn.area} />
            <path class="line" d={drawn.line} />
          </>
        )}
      </svg>
    </a>
  );
}
