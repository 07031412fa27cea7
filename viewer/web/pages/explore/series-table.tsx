import { useMemo, useState } from "preact/hooks";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import type { Steps } from "../../../api/chart.js";
import type { Line } from "../../../chart/lines.js";
import { splitByDifference } from "../../../chart/outliers.js";
import { computeSeriesStats, createFigureScale, type FigureScale, type SeriesStats } from "../../data/figures.js";
import type { LineChart } from "../../data/use-lines.js";
import { linkToLineHost } from "../../parts/host-link.js";
import { LegendSwatch } from "../../parts/legend-swatch.jsx";
import { getReadingValue } from "../../parts/strip-row.jsx";
import { formatCount } from "../../text/numbers.js";
import { view } from "../../time/time.js";

const INITIAL_ROWS = 100;

interface Row {
  readonly line: Line;
  readonly figures: SeriesStats;
  readonly scale: FigureScale;
}

/** Lists the charted series with their labels, current value, average and maximum. */
export function SeriesTable({ charts, steps }: { charts: readonly LineChart[]; steps: Steps }) {
  const [showsAll, setShowsAll] = useState(false);
  const { fromMs, toMs } = view.value;
  const rows = useMemo(() => createRows(charts, steps, { fromMs, toMs }), [charts, steps, fromMs, toMs]);
  const labels = useMemo(() => listLabelNames(rows), [rows]);
  const first = useMemo(() => {
    const rowsPerChart = Math.ceil(INITIAL_ROWS / charts.length);
    return new Set(charts.flatMap(({ lines }) => splitByDifference(lines, rowsPerChart)[0]));
  }, [charts]);
  if (rows.length === 0) return null;
  const shown = showsAll || rows.length <= INITIAL_ROWS ? rows : rows.filter(({ line }) => first.has(line));
  return (
    <section class="series-table sideways">
      <h2>{formatCount(rows.length)} series</h2>
      <table data-testid="series-table">
        <thead>
          <tr>
            <th />
            {labels.map((label) => (
              <th key={label}>{label === METRIC_NAME ? "metric" : label}</th>
            ))}
            <th class="number">value</th>
            <th class="number">avg</th>
            <th class="number">max</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <SeriesRow key={row.line.label} {...row} labels={labels} steps={steps} />
          ))}
        </tbody>
      </table>
      {shown.length < rows.length && (
        <button type="button" class="button" onClick={() => setShowsAll(true)}>
          Showing the series that differ most. Show all
        </button>
      )}
    </section>
  );
}

function createRows(charts: readonly LineChart[], steps: Steps, span: { fromMs: number; toMs: number }): Row[] {
  return charts.flatMap(({ units, lines }) => {
    const all = lines.map((line) => ({ line, figures: computeSeriesStats(line.values, steps, span) }));
    const highest = all.reduce((max, { figures }) => Math.max(max, Math.abs(figures.highest ?? 0)), 0);
    const scale = createFigureScale(highest, units);
    return all.map((row) => ({ ...row, scale })).sort((a, b) => getSortKey(b) - getSortKey(a));
  });
}

/** Returns a row's sort key: its current value, or its average if it has no current value. */
function getSortKey({ line, figures }: Pick<Row, "line" | "figures">): number {
  return line.now ?? figures.average ?? Number.NEGATIVE_INFINITY;
}

/** Lists the label names in the rows: metric, cluster and host first, then the rest alphabetically. */
function listLabelNames(rows: readonly Row[]): string[] {
  const names = new Set(rows.flatMap(({ line }) => Object.keys(line.series.labels)));
  const first = [METRIC_NAME, "cluster", "host"].filter((name) => names.has(name));
  return [...first, ...[...names].filter((name) => !first.includes(name)).sort()];
}

function SeriesRow({ line, figures, scale, labels, steps }: Row & { labels: readonly string[]; steps: Steps }) {
  const href = linkToLineHost(line);
  return (
    <tr data-testid="series-row">
      <td>
        <LegendSwatch colour={line.colour} shape={line.shape} />
      </td>
      {labels.map((label) => {
        const value = line.series.labels[label];
        return <td key={label}>{label === "host" && href !== undefined ? <a href={href}>{value}</a> : value}</td>;
      })}
      <td class="number">
        <b>{scale.format(getReadingValue(line, steps))}</b> <span class="quiet">{scale.units}</span>
      </td>
      <td class="number">{scale.format(figures.average)}</td>
      <td class="number">{scale.format(figures.highest)}</td>
    </tr>
  );
}
