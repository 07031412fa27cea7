/** Everything that the page compares: hosts, their cluster, and both a day or a week earlier. */
import { useMemo } from "preact/hooks";
import type { Values } from "../../../../core/chart/paths.js";
import { formatValue } from "../../../../core/chart/units.js";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import type { ChartAnswer } from "../../../api/chart.js";
import type { ClusterColumns } from "../../../api/responses.js";
import { lineLook } from "../../../chart/lines.js";
import { bandOf, mostDifferent } from "../../../chart/outliers.js";
import { selector } from "../../../chart/strip-query.js";
import type { Colour, Layer } from "../../../chart/strips.js";
import { changeOf, type Figures, figuresOf } from "../../data/figures.js";
import { onSteps } from "../../data/join.js";
import { overview } from "../../data/live.js";
import { type Loaded, useChart } from "../../data/use-steps.js";
import { type Mark, type StripRowProps, toneOf } from "../../parts/strip-row.jsx";
import type { Span } from "../../time/range.js";
import { view } from "../../time/time.js";
import { hostExpressions } from "./chosen-hosts.js";

export interface Compared extends Figures {
  readonly values: Values;
  readonly now: number | null | undefined;
  /** Earlier values on the same steps; undefined while loading, or if not requested. */
  readonly earlier: Values | undefined;
  /** Average difference from the earlier values. */
  readonly change: number | undefined;
}

export interface Comparison extends Omit<Loaded<ChartAnswer>, "data"> {
  /** Queries for the values of the hosts. */
  readonly queries: readonly string[];
  /** undefined until the first answer. */
  readonly steps: ChartAnswer | undefined;
  readonly hosts: ReadonlyMap<string, Compared>;
  /** The median of the other hosts. */
  readonly cluster: Compared | undefined;
  /** Number of other hosts; all hosts if none would be left. */
  readonly others: number;
  /** The chosen hosts, most different first; those without values last. */
  readonly ranked: readonly string[];
  /** All chosen hosts if they are few, otherwise the most different ones. */
  readonly lines: readonly Layer[];
  /** Lowest to highest, and the middle half: of the chosen hosts without a line, or else of the cluster's other hosts. */
  readonly bands: readonly Layer[];
}

/** Up to this number, each host has a line with a colour of its own. */
export const LINES_MAX = 8;
/** Number of lines if there are more hosts. */
const OUTLIERS = 3;

const NOTHING: readonly Layer[] = [];

/** @param earlierMs 0: do not compare with an earlier time */
export function useComparison(
  { name: cluster, hosts: { length: count } }: Pick<ClusterColumns, "name" | "hosts">,
  metric: string,
  hosts: readonly string[],
  earlierMs: number,
): Comparison {
  const patterns = hostExpressions(hosts).map((pattern) => JSON.stringify(pattern));
  const select = (more: readonly string[]) => selector({ [METRIC_NAME]: metric, cluster }, more);
  const lines = patterns.map((pattern) => select([`host=~${pattern}`]));
  // Outliers stand out best against the other hosts; a list too long for one query is most of the cluster anyway.
  const isBeside = patterns.length === 1 && hosts.length < count;
  const all = select(isBeside ? [`host!~${patterns[0]}`] : []);
  const others = isBeside ? count - hosts.length : count;
  const middle = `quantile(0.5, ${all})`;
  const isFew = hosts.length <= LINES_MAX;
  const around = !isFew ? [] : [`min(${all})`, `quantile(0.25, ${all})`, `quantile(0.75, ${all})`, `max(${all})`];
  const { data, error, retry } = useChart([middle, ...around, ...lines], { isMain: true });
  const past = useChart([middle, ...lines], { earlierMs, isWanted: earlierMs > 0 });
  const { fromMs, toMs } = view.value;
  const before = earlierMs > 0 ? past.data : undefined;
  return useMemo(() => {
    const common = { queries: lines.length === 0 ? [all] : lines, others, error, retry };
    if (data === undefined) {
      return {
        ...common,
        steps: data,
        hosts: new Map(),
        cluster: undefined,
        ranked: hosts,
        lines: NOTHING,
        bands: NOTHING,
      };
    }
    const earlier = before === undefined ? undefined : earlierOn(before, data, earlierMs);
    const compared = comparer(data, { fromMs, toMs }, earlier);
    const byHost = new Map(data.results.slice(1 + around.length).flatMap(({ series }) => series.map(compared)));
    const known = hosts.flatMap((label, i): Layer[] => {
      const one = byHost.get(label);
      return one === undefined ? [] : [{ label, ...lineLook(i), values: one.values, now: one.now }];
    });
    const [named, rest] = mostDifferent(known, isFew ? LINES_MAX : OUTLIERS);
    const [, low = [], lower = [], upper = [], high = []] = data.results.map(({ series }) => series[0]?.values);
    return {
      ...common,
      steps: data,
      hosts: byHost,
      cluster: data.results[0]?.series.map(compared)[0]?.[1],
      ranked: [...[...named, ...rest].map(({ label }) => label), ...hosts.filter((host) => !byHost.has(host))],
      // The first colour is left for the rows of the other hosts.
      lines: isFew ? named : named.map((line, i) => ({ ...line, ...lineLook(i + 1) })),
      bands: isFew
        ? [
            { label: "lowest to highest", colour: 7, shape: "band", values: high, lower: low },
            { label: "middle half", colour: 7, shape: "band", values: upper, lower },
          ]
        : [bandOf("lowest to highest", rest), bandOf("middle half", rest, 0.25)],
    };
  }, [data, before, hosts, fromMs, toMs, error, others]);
}

/** @returns undefined if the host has no line of its own */
export function colourOf({ lines }: Comparison, host: string): Colour | undefined {
  return lines.find(({ label }) => label === host)?.colour;
}

/** By host; the cluster's own is "". */
type Earlier = ReadonlyMap<string, Values>;

function earlierOn(before: ChartAnswer, steps: ChartAnswer, laterMs: number): Earlier {
  const all = before.results.flatMap(({ series }) => series);
  return new Map(all.map(({ labels, values }) => [labels["host"] ?? "", onSteps(values, before, steps, laterMs)]));
}

function comparer(steps: ChartAnswer, span: Span, earlier: Earlier | undefined) {
  return ({ labels, values, now }: ChartAnswer["results"][number]["series"][number]): [string, Compared] => {
    const host = labels["host"] ?? "";
    const figures = figuresOf(values, steps, span);
    const then = earlier?.get(host);
    const change = then === undefined ? undefined : changeOf(values, then);
    return [host, { ...figures, values, now, earlier: then, change }];
  };
}

export interface Firing {
  readonly limits: NonNullable<StripRowProps["limits"]>;
  /** By host. */
  readonly tones: ReadonlyMap<string, Mark["tone"]>;
}

/** Limits of triggers that fire on a metric, and the hosts that they fire on. */
export function useFiring(cluster: string, metric: string, units: string): Firing {
  const all = overview.value?.firing ?? [];
  const firing = all.filter((one) => one.cluster === cluster && one.reading?.metric === metric);
  // Without the values, which change with each tick but need no new rendering.
  const key = JSON.stringify(firing.map(({ id, reading }) => [id, reading?.limit]));
  return useMemo(() => {
    // Of alerts with the same limit or host, the most severe one is shown.
    const gravestLast = firing.toReversed();
    const byLimit = new Map(gravestLast.map((one) => [one.reading?.limit, one]));
    const limits = [...byLimit.values()].flatMap((one) => {
      const limit = one.reading?.limit ?? null;
      if (limit === null) return [];
      const label = `${one.trigger}, limit ${formatValue(limit, units)}`;
      return [{ value: limit, tone: toneOf(one), label }];
    });
    return { limits, tones: new Map(gravestLast.map((one) => [one.host, toneOf(one)])) };
  }, [key, units]);
}
