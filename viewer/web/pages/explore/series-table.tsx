/** The series behind the lines, with their labels, current value, average and maximum. */
import { useMemo, useState } from "preact/hooks";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import type { Steps } from "../../../api/chart.js";
import type { Line } from "../../../chart/lines.js";
import { mostDifferent } from "../../../chart/outliers.js";
import { type FigureScale, type Figures, figureScale, figuresOf } from "../../data/figures.js";
import type { LineChart } from "../../data/use-lines.js";
import { hostLinkOf } from "../../parts/host-link.js";
import { Key } from "../../parts/key.jsx";
import { valueAt } from "../../parts/strip-row.jsx";
import { formatCount } from "../../text/numbers.js";
import { view } from "../../time/time.js";

const ROWS_FIRST = 100;

interface Row {
  readonly line: Line;
  readonly figures: Figures;
  readonly scale: FigureScale;
}

export function SeriesTable({ charts, steps }: { charts: readonly LineChart[]; steps: Steps }) {
  const [isAll, setAll] = useState(false);
  const { fromMs, toMs } = view.value;
  const rows = useMemo(() => rowsOf(charts, steps, { fromMs, toMs }), [charts, steps, fromMs, toMs]);
  const labels = useMemo(() => labelsOf(rows), [rows]);
  const first = useMemo(() => {
    const share = Math.ceil(ROWS_FIRST / charts.length);
    return new Set(charts.flatMap(({ lines }) => mostDifferent(lines, share)[0]));
  }, [charts]);
  if (rows.length === 0) return null;
  const shown = isAll || rows.length <= ROWS_FIRST ? rows : rows.filter(({ line }) => first.has(line));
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
        <button type="button" class="button" onClick={() => setAll(true)}>
          These differ most. Show all
        </button>
      )}
    </section>
  );
}

function rowsOf(charts: readonly LineChart[], steps: Steps, span: { fromMs: number; toMs: number }): Row[] {
  return charts.flatMap(({ units, lines }) => {
    const all = lines.map((line) => ({ line, figures: figuresOf(line.values, steps, span) }));
    const highest = all.reduce((most, { figures }) => Math.max(most, Math.abs(figures.highest ?? 0)), 0);
    const scale = figureScale(highest, units);
    return all.map((row) => ({ ...row, scale })).sort((a, b) => orderOf(b) - orderOf(a));
  });
}

/** By current value, or by average if there is none. */
function orderOf({ line, figures }: Pick<Row, "line" | "figures">): number {
  return line.now ?? figures.average ?? Number.NEGATIVE_INFINITY;
}

/** Metric, cluster and host come first, then all others by name. */
function labelsOf(rows: readonly Row[]): string[] {
  const names = new Set(rows.flatMap(({ line }) => Object.keys(line.series.labels)));
  const first = [METRIC_NAME, "cluster", "host"].filter((name) => names.has(name));
  return [...first, ...[...names].filter((name) => !first.includes(name)).sort()];
}

function SeriesRow({ line, figures, scale, labels, steps }: Row & { labels: readonly string[]; steps: Steps }) {
  const href = hostLinkOf(line);
  return (
    <tr data-testid="series-row">
      <td>
        <Key colour={line.colour} shape={line.shape} />
      </td>
      {labels.map((label) => {
        const value = line.series.labels[label];
        return <td key={label}>{label === "host" && href !== undefined ? <a href={href}>{value}</a> : value}</td>;
      })}
      <td class="number">
        <b>{scale.format(valueAt(line, steps))}</b> <span class="quiet">{scale.units}</span>
      </td>
      <td class="number">{scale.format(figures.average)}</td>
      <td class="number">{scale.format(figures.highest)}</td>
    </tr>
  );
}
