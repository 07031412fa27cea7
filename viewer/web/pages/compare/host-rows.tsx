import { useMemo, useState } from "preact/hooks";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import { type Colour, createPlainStrip, type Layer, type Strip } from "../../../chart/strips.js";
import { createFigureScale, type FigureScale } from "../../data/figures.js";
import { getParameter, linkToHost, setParameters } from "../../frame/address.js";
import { LegendSwatch } from "../../parts/legend-swatch.jsx";
import { getReadingValue, type Mark, StripRow } from "../../parts/strip-row.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { abbreviateHosts } from "../../text/shown-hosts.js";
import { Row } from "../../time/columns.jsx";
import { formatClock, formatDay } from "../../time/format.js";
import { cursorMs, selection, view } from "../../time/time.js";
import type { ComparisonProps } from "./common-chart.jsx";
import { type ComparedSeries, type Comparison, findLineColour } from "./use-comparison.js";

const ROW_PX = 34;
/** Number of rows shown initially; a button shows the rest. */
const INITIAL_ROWS = 50;

const COLUMNS = [
  { id: "value", title: "now", getValue: ({ now, values }: ComparedSeries) => now ?? values.at(-1) },
  { id: "average", title: "avg", getValue: ({ average }: ComparedSeries) => average },
  { id: "highest", title: "max", getValue: ({ highest }: ComparedSeries) => highest },
  { id: "change", title: "change", getValue: ({ change }: ComparedSeries) => change },
] as const;

type Props = ComparisonProps & { readonly earlierMs: number };

/**
 * Shows one row per host, comparing the visible range with a day or a week earlier. The last row represents the
 * cluster.
 */
export function HostRows({ cluster, metric, units, comparison, firing: { tones }, earlierMs }: Props) {
  const [showsAll, setShowsAll] = useState(false);
  const sort = getParameter("sort");
  const sorted = useMemo(() => sortHosts(comparison, sort), [comparison, sort]);
  const extent = useMemo(() => computeExtent(comparison), [comparison]);
  const shown = showsAll ? sorted : sorted.slice(0, INITIAL_ROWS);
  const scale = useMemo(() => createFigureScale(extent[1] ?? 0, units), [extent, units]);
  const compared = [...comparison.hosts.values()];
  // Hide the change column if there is not enough history, because it would contain only dashes.
  const isComparable =
    compared.every(({ earlier }) => earlier === undefined) || compared.some(({ change }) => change !== undefined);
  const common = { units, steps: comparison.steps, extent, scale, tones };
  return (
    <div class="compared">
      <Head earlierMs={earlierMs} sort={sort} units={scale.units} isComparable={isComparable} />
      {shown.map((host) => (
        <ComparedRow
          key={host}
          {...common}
          name={host}
          href={linkToHost(cluster.name, host, { metric })}
          compared={comparison.hosts.get(host)}
          colour={findLineColour(comparison, host) ?? 1}
        />
      ))}
      {shown.length < sorted.length && (
        <Row title="">
          <button type="button" class="button" onClick={() => setShowsAll(true)}>
            Show {plural(sorted.length - shown.length, "more host")}
          </button>
        </Row>
      )}
      <ComparedRow
        {...common}
        name={cluster.name}
        detail={
          comparison.others < cluster.hosts.length
            ? comparison.others === 1
              ? "the other host"
              : `median of ${formatCount(comparison.others)} others`
            : comparison.others === 1
              ? "its only host"
              : `median of ${formatCount(comparison.others)} hosts`
        }
        compared={comparison.cluster}
        colour={0}
      />
    </div>
  );
}

function sortHosts(comparison: Comparison, sort: string | undefined): readonly string[] {
  const column = COLUMNS.find(({ id }) => id === sort);
  if (column === undefined) return comparison.ranked;
  const getFigure = (host: string) => {
    const compared = comparison.hosts.get(host);
    return (compared && column.getValue(compared)) ?? Number.NEGATIVE_INFINITY;
  };
  return [...comparison.ranked].sort((a, b) => getFigure(b) - getFigure(a));
}

/** Computes a common value range for all rows. Otherwise, an idle host would look the same as a busy host. */
function computeExtent({ hosts, cluster }: Comparison): readonly number[] {
  let [low, high] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const compared of [...hosts.values(), cluster]) {
    for (const value of [...(compared?.values ?? []), ...(compared?.earlier ?? [])]) {
      if (value === null) continue;
      low = Math.min(low, value);
      high = Math.max(high, value);
    }
  }
  return low <= high ? [low, high] : [];
}

interface HeadProps {
  readonly earlierMs: number;
  readonly sort: string | undefined;
  readonly units: string;
  /** Whether the earlier period has enough data for a comparison. */
  readonly isComparable: boolean;
}

function Head({ earlierMs, sort, units, isComparable }: HeadProps) {
  const { fromMs, toMs } = view.value;
  const hasEarlier = earlierMs > 0;
  const formatDays = (laterMs: number) => [...new Set([fromMs - laterMs, toMs - laterMs].map(formatDay))].join(" – ");
  return (
    <Row
      kind="head"
      detail={[units, sort === undefined && "most different first"].filter(Boolean).join(", ")}
      title={earlierMs === DAY_MS ? "Today and yesterday" : hasEarlier ? "Now and a week earlier" : "Each host"}
      reading={
        <span class="figures">
          {COLUMNS.map(({ id, title }) =>
            id === "change" && !(hasEarlier && isComparable) ? (
              <span key={id} />
            ) : (
              <button
                key={id}
                type="button"
                class="link sort"
                aria-pressed={sort === id}
                data-testid={`sort-${id}`}
                onClick={() => setParameters({ sort: sort === id ? undefined : id }, false)}
              >
                {id === "value" ? <CursorTime /> : id === "change" ? formatChangeTitle(earlierMs) : title}
              </button>
            ),
          )}
        </span>
      }
    >
      {hasEarlier && (
        <p class="flow legend">
          <span>
            <LegendSwatch colour={1} shape="line" /> {formatDays(0)}
          </span>
          <span>
            <LegendSwatch colour={7} shape="line" /> {formatDays(earlierMs)}, same hours
            {!isComparable && ": too few values"}
          </span>
        </p>
      )}
    </Row>
  );
}

/** Formats the heading of the change column, such as "vs Wed". */
function formatChangeTitle(earlierMs: number): string {
  const [weekday = ""] = formatDay(view.value.toMs - earlierMs).split(" ");
  return `vs ${weekday}`;
}

function CursorTime() {
  const timeMs = cursorMs.value;
  return <>{selection.value !== undefined ? "avg" : timeMs === undefined ? "now" : formatClock(timeMs)}</>;
}

interface ComparedRowProps extends Pick<ComparisonProps, "units"> {
  readonly steps: Comparison["steps"];
  readonly extent: readonly number[];
  readonly scale: FigureScale;
  readonly tones: ReadonlyMap<string, Mark["tone"]>;
  readonly name: string;
  readonly href?: string;
  readonly detail?: string;
  readonly compared: ComparedSeries | undefined;
  readonly colour: Colour;
}

function ComparedRow({ steps, extent, scale, tones, units, name, href, detail, compared, colour }: ComparedRowProps) {
  const strip = useMemo((): Strip | undefined => {
    if (steps === undefined) return undefined;
    const { values = [], now, earlier } = compared ?? {};
    const layers: Layer[] = [{ label: name, colour, shape: "line", values, now }];
    if (earlier !== undefined) layers.unshift({ label: "earlier", colour: 7, shape: "line", values: earlier });
    return createPlainStrip(name, units, layers);
  }, [steps, compared, colour, units]);
  return (
    <StripRow
      kind="compared"
      name={name}
      title={
        href === undefined ? (
          name
        ) : (
          <a href={href} title={name}>
            {abbreviateHosts(name)}
          </a>
        )
      }
      detail={detail}
      units={units}
      heightPx={ROW_PX}
      strip={strip}
      steps={steps}
      reach={extent}
      tones={tones}
      reading={
        steps !== undefined && <RowFigures compared={compared} steps={steps} scale={scale} tone={tones.get(name)} />
      }
    />
  );
}

interface FiguresProps {
  readonly compared: ComparedSeries | undefined;
  readonly steps: NonNullable<Comparison["steps"]>;
  readonly scale: FigureScale;
  readonly tone: Mark["tone"] | undefined;
}

/** Shows the statistics beside a row. This is a separate component because it re-renders as the cursor moves. */
function RowFigures({ compared, steps, scale, tone }: FiguresProps) {
  if (compared === undefined) return <span class="quiet">no values</span>;
  const { average, highest, change } = compared;
  return (
    <span class="figures" data-testid="figures" data-tone={tone}>
      <b>{scale.format(getReadingValue(compared, steps))}</b>
      <span>{scale.format(average)}</span>
      <span>{scale.format(highest)}</span>
      <span class="quiet">{change !== undefined && `${change > 0 ? "+" : ""}${scale.format(change)}`}</span>
    </span>
  );
}
