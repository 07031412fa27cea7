/** Loads the data for the Compare page: the selected hosts and their cluster, both now and a day or a week earlier. */
import { useMemo } from "preact/hooks";
import type { Values } from "../../../../core/chart/paths.js";
import { formatValue } from "../../../../core/chart/units.js";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import type { ChartResponse } from "../../../api/chart.js";
import type { ClusterColumns } from "../../../api/responses.js";
import { getLineStyle } from "../../../chart/lines.js";
import { createBand, splitByDifference } from "../../../chart/outliers.js";
import { buildSelector } from "../../../chart/strip-query.js";
import type { Colour, Layer } from "../../../chart/strips.js";
import { computeChange, computeSeriesStats, type SeriesStats } from "../../data/figures.js";
import { resample } from "../../data/join.js";
import { overview } from "../../data/live.js";
import { type LoadState, useChart } from "../../data/use-steps.js";
import { getAlertTone, type Mark, type StripRowProps } from "../../parts/strip-row.jsx";
import type { Span } from "../../time/range.js";
import { view } from "../../time/time.js";
import { buildHostPatterns } from "./chosen-hosts.js";

export interface ComparedSeries extends SeriesStats {
  readonly values: Values;
  readonly now: number | null | undefined;
  /** The earlier values, aligned to the same steps; undefined while loading or if not requested. */
  readonly earlier: Values | undefined;
  /** Average difference from the earlier values. */
  readonly change: number | undefined;
}

export interface Comparison extends Omit<LoadState<ChartResponse>, "data"> {
  /** The queries for the hosts' values. */
  readonly queries: readonly string[];
  /** The time steps; undefined until the first response arrives. */
  readonly steps: ChartResponse | undefined;
  readonly hosts: ReadonlyMap<string, ComparedSeries>;
  /** The median of the other hosts. */
  readonly cluster: ComparedSeries | undefined;
  /** Number of unselected hosts, or the total number of hosts if all are selected. */
  readonly others: number;
  /** The selected hosts, most divergent first; hosts without values come last. */
  readonly ranked: readonly string[];
  /** Lines for all selected hosts if there are only a few; otherwise, lines for the most divergent hosts. */
  readonly lines: readonly Layer[];
  /**
   * Bands that show the full range and the interquartile range of the selected hosts that are not drawn as lines. If
   * all selected hosts are drawn as lines, the bands show the cluster's other hosts instead.
   */
  readonly bands: readonly Layer[];
}

/** Maximum number of hosts for which every host gets a line in its own colour. */
export const LINES_MAX = 8;
/** Number of lines when there are more than LINES_MAX hosts. */
const OUTLIER_COUNT = 3;

const NO_LAYERS: readonly Layer[] = [];

/**
 * Loads a metric for the selected hosts and the rest of their cluster, and ranks the hosts by how much they differ.
 * @param earlierMs how far back to compare; 0 disables the comparison
 */
export function useComparison(
  { name: cluster, hosts: { length: count } }: Pick<ClusterColumns, "name" | "hosts">,
  metric: string,
  hosts: readonly string[],
  earlierMs: number,
): Comparison {
  const patterns = buildHostPatterns(hosts).map((pattern) => JSON.stringify(pattern));
  const select = (matchers: readonly string[]) => buildSelector({ [METRIC_NAME]: metric, cluster }, matchers);
  const lines = patterns.map((pattern) => select([`host=~${pattern}`]));
  // Exclude the selected hosts from the baseline, so that outliers stand out. Skip this if the selection is too long
  // for one query, because it then covers most of the cluster.
  const excludesSelected = patterns.length === 1 && hosts.length < count;
  const all = select(excludesSelected ? [`host!~${patterns[0]}`] : []);
  const others = excludesSelected ? count - hosts.length : count;
  const median = `quantile(0.5, ${all})`;
  const isFew = hosts.length <= LINES_MAX;
  const bandQueries = !isFew ? [] : [`min(${all})`, `quantile(0.25, ${all})`, `quantile(0.75, ${all})`, `max(${all})`];
  const { data, error, retry } = useChart([median, ...bandQueries, ...lines], { isMain: true });
  const earlierChart = useChart([median, ...lines], { earlierMs, isEnabled: earlierMs > 0 });
  const { fromMs, toMs } = view.value;
  const before = earlierMs > 0 ? earlierChart.data : undefined;
  return useMemo(() => {
    const common = { queries: lines.length === 0 ? [all] : lines, others, error, retry };
    if (data === undefined) {
      return {
        ...common,
        steps: data,
        hosts: new Map(),
        cluster: undefined,
        ranked: hosts,
        lines: NO_LAYERS,
        bands: NO_LAYERS,
      };
    }
    const earlier = before === undefined ? undefined : alignEarlierValues(before, data, earlierMs);
    const compare = createComparer(data, { fromMs, toMs }, earlier);
    const byHost = new Map(data.results.slice(1 + bandQueries.length).flatMap(({ series }) => series.map(compare)));
    const layers = hosts.flatMap((label, i): Layer[] => {
      const entry = byHost.get(label);
      return entry === undefined ? [] : [{ label, ...getLineStyle(i), values: entry.values, now: entry.now }];
    });
    const [named, rest] = splitByDifference(layers, isFew ? LINES_MAX : OUTLIER_COUNT);
    const [, low = [], lower = [], upper = [], high = []] = data.results.map(({ series }) => series[0]?.values);
    return {
      ...common,
      steps: data,
      hosts: byHost,
      cluster: data.results[0]?.series.map(compare)[0]?.[1],
      ranked: [...[...named, ...rest].map(({ label }) => label), ...hosts.filter((host) => !byHost.has(host))],
      // The first colour is reserved for the rows of the other hosts.
      lines: isFew ? named : named.map((line, i) => ({ ...line, ...getLineStyle(i + 1) })),
      bands: isFew
        ? [
            { label: "lowest to highest", colour: 7, shape: "band", values: high, lower: low },
            { label: "middle half", colour: 7, shape: "band", values: upper, lower },
          ]
        : [createBand("lowest to highest", rest), createBand("middle half", rest, 0.25)],
    };
  }, [data, before, hosts, fromMs, toMs, error, others]);
}

/** Returns the colour of a host's line, or undefined if the host has no line of its own. */
export function findLineColour({ lines }: Comparison, host: string): Colour | undefined {
  return lines.find(({ label }) => label === host)?.colour;
}

/** Earlier values keyed by host. The cluster's values use the key "". */
type EarlierValues = ReadonlyMap<string, Values>;

function alignEarlierValues(before: ChartResponse, steps: ChartResponse, laterMs: number): EarlierValues {
  const all = before.results.flatMap(({ series }) => series);
  return new Map(all.map(({ labels, values }) => [labels["host"] ?? "", resample(values, before, steps, laterMs)]));
}

function createComparer(steps: ChartResponse, span: Span, earlier: EarlierValues | undefined) {
  return ({ labels, values, now }: ChartResponse["results"][number]["series"][number]): [string, ComparedSeries] => {
    const host = labels["host"] ?? "";
    const figures = computeSeriesStats(values, steps, span);
    const earlierValues = earlier?.get(host);
    const change = earlierValues === undefined ? undefined : computeChange(values, earlierValues);
    return [host, { ...figures, values, now, earlier: earlierValues, change }];
  };
}

export interface FiringState {
  readonly limits: NonNullable<StripRowProps["limits"]>;
  /** The alert tone of each host. */
  readonly tones: ReadonlyMap<string, Mark["tone"]>;
}

/** Returns the limits of the triggers that are firing on a metric, and the affected hosts. */
export function useFiringState(cluster: string, metric: string, units: string): FiringState {
  const all = overview.value?.firing ?? [];
  const firing = all.filter((entry) => entry.cluster === cluster && entry.reading?.metric === metric);
  // The key omits the values, which change with every tick but do not require a re-render.
  const key = JSON.stringify(firing.map(({ id, reading }) => [id, reading?.limit]));
  return useMemo(() => {
    // If several alerts have the same limit or host, the most severe alert is shown.
    const mostSevereLast = firing.toReversed();
    const byLimit = new Map(mostSevereLast.map((entry) => [entry.reading?.limit, entry]));
    const limits = [...byLimit.values()].flatMap((entry) => {
      const limit = entry.reading?.limit ?? null;
      if (limit === null) return [];
      const label = `${entry.trigger}, limit ${formatValue(limit, units)}`;
      return [{ value: limit, tone: getAlertTone(entry), label }];
    });
    return { limits, tones: new Map(mostSevereLast.map((entry) => [entry.host, getAlertTone(entry)])) };
  }, [key, units]);
}
