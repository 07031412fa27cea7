/** A row for each host: now, and a day or a week earlier. The last row is the cluster. */
import { useMemo, useState } from "preact/hooks";
import { DAY_MS } from "../../../../core/model/util/duration.js";
import { type Colour, type Layer, plainStrip, type Strip } from "../../../chart/strips.js";
import { type FigureScale, figureScale } from "../../data/figures.js";
import { choose, linkToHost, parameter } from "../../frame/address.js";
import { Key } from "../../parts/key.jsx";
import { type Mark, StripRow, valueAt } from "../../parts/strip-row.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { briefHosts } from "../../text/shown-hosts.js";
import { Row } from "../../time/columns.jsx";
import { formatClock, formatDay } from "../../time/format.js";
import { cursorMs, selection, view } from "../../time/time.js";
import type { ComparedProps } from "./common-chart.jsx";
import { type Compared, type Comparison, colourOf } from "./use-comparison.js";

const ROW_PX = 34;
/** The others are shown on request. */
const ROWS_FIRST = 50;

const COLUMNS = [
  { id: "value", title: "now", of: ({ now, values }: Compared) => now ?? values.at(-1) },
  { id: "average", title: "avg", of: ({ average }: Compared) => average },
  { id: "highest", title: "max", of: ({ highest }: Compared) => highest },
  { id: "change", title: "change", of: ({ change }: Compared) => change },
] as const;

type Props = ComparedProps & { readonly earlierMs: number };

export function HostRows({ cluster, metric, units, comparison, firing: { tones }, earlierMs }: Props) {
  const [isAll, setAll] = useState(false);
  const sort = parameter("sort");
  const sorted = useMemo(() => sortedBy(comparison, sort), [comparison, sort]);
  const reach = useMemo(() => reachOf(comparison), [comparison]);
  const shown = isAll ? sorted : sorted.slice(0, ROWS_FIRST);
  const scale = useMemo(() => figureScale(reach[1] ?? 0, units), [reach, units]);
  const compared = [...comparison.hosts.values()];
  // Without enough history the column would only contain dashes.
  const isKnown =
    compared.every(({ earlier }) => earlier === undefined) || compared.some(({ change }) => change !== undefined);
  const common = { units, steps: comparison.steps, reach, scale, tones };
  return (
    <div class="compared">
      <Head earlierMs={earlierMs} sort={sort} units={scale.units} isKnown={isKnown} />
      {shown.map((host) => (
        <ComparedRow
          key={host}
          {...common}
          name={host}
          href={linkToHost(cluster.name, host, { metric })}
          compared={comparison.hosts.get(host)}
          colour={colourOf(comparison, host) ?? 1}
        />
      ))}
      {shown.length < sorted.length && (
        <Row title="">
          <button type="button" class="button" onClick={() => setAll(true)}>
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

function sortedBy(comparison: Comparison, sort: string | undefined): readonly string[] {
  const column = COLUMNS.find(({ id }) => id === sort);
  if (column === undefined) return comparison.ranked;
  const figureOf = (host: string) => {
    const compared = comparison.hosts.get(host);
    return (compared && column.of(compared)) ?? Number.NEGATIVE_INFINITY;
  };
  return [...comparison.ranked].sort((a, b) => figureOf(b) - figureOf(a));
}

/** One scale for all rows: otherwise a quiet host would look like a busy one. */
function reachOf({ hosts, cluster }: Comparison): readonly number[] {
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
  /** Whether enough of the earlier time is known to compare with it. */
  readonly isKnown: boolean;
}

function Head({ earlierMs, sort, units, isKnown }: HeadProps) {
  const { fromMs, toMs } = view.value;
  const hasEarlier = earlierMs > 0;
  const days = (laterMs: number) => [...new Set([fromMs - laterMs, toMs - laterMs].map(formatDay))].join(" – ");
  return (
    <Row
      kind="head"
      detail={[units, sort === undefined && "most different first"].filter(Boolean).join(", ")}
      title={earlierMs === DAY_MS ? "Today and yesterday" : hasEarlier ? "Now and a week earlier" : "Each host"}
      reading={
        <span class="figures">
          {COLUMNS.map(({ id, title }) =>
            id === "change" && !(hasEarlier && isKnown) ? (
              <span key={id} />
            ) : (
              <button
                key={id}
                type="button"
                class="link sort"
                aria-pressed={sort === id}
                data-testid={`sort-${id}`}
                onClick={() => choose({ sort: sort === id ? undefined : id }, false)}
              >
                {id === "value" ? <CursorTime /> : id === "change" ? changeTitle(earlierMs) : title}
              </button>
            ),
          )}
        </span>
      }
    >
      {hasEarlier && (
        <p class="flow legend">
          <span>
            <Key colour={1} shape="line" /> {days(0)}
          </span>
          <span>
            <Key colour={7} shape="line" /> {days(earlierMs)}, same hours{!isKnown && ": too few values"}
          </span>
        </p>
      )}
    </Row>
  );
}

/** "vs Wed" */
function changeTitle(earlierMs: number): string {
  const [weekday = ""] = formatDay(view.value.toMs - earlierMs).split(" ");
  return `vs ${weekday}`;
}

function CursorTime() {
  const timeMs = cursorMs.value;
  return <>{selection.value !== undefined ? "avg" : timeMs === undefined ? "now" : formatClock(timeMs)}</>;
}

interface ComparedRowProps extends Pick<ComparedProps, "units"> {
  readonly steps: Comparison["steps"];
  readonly reach: readonly number[];
  readonly scale: FigureScale;
  readonly tones: ReadonlyMap<string, Mark["tone"]>;
  readonly name: string;
  readonly href?: string;
  readonly detail?: string;
  readonly compared: Compared | undefined;
  readonly colour: Colour;
}

function ComparedRow({ steps, reach, scale, tones, units, name, href, detail, compared, colour }: ComparedRowProps) {
  const strip = useMemo((): Strip | undefined => {
    if (steps === undefined) return undefined;
    const { values = [], now, earlier } = compared ?? {};
    const layers: Layer[] = [{ label: name, colour, shape: "line", values, now }];
    if (earlier !== undefined) layers.unshift({ label: "earlier", colour: 7, shape: "line", values: earlier });
    return plainStrip(name, units, layers);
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
            {briefHosts(name)}
          </a>
        )
      }
      detail={detail}
      units={units}
      heightPx={ROW_PX}
      strip={strip}
      steps={steps}
      reach={reach}
      tones={tones}
      reading={steps !== undefined && <FiguresOf {...{ compared, steps, scale }} tone={tones.get(name)} />}
    />
  );
}

interface FiguresProps {
  readonly compared: Compared | undefined;
  readonly steps: NonNullable<Comparison["steps"]>;
  readonly scale: FigureScale;
  readonly tone: Mark["tone"] | undefined;
}

/** A component of its own, since it follows the cursor. */
function FiguresOf({ compared, steps, scale, tone }: FiguresProps) {
  if (compared === undefined) return <span class="quiet">no values</span>;
  const { average, highest, change } = compared;
  return (
    <span class="figures" data-testid="figures" data-tone={tone}>
      <b>{scale.format(valueAt(compared, steps))}</b>
      <span>{scale.format(average)}</span>
      <span>{scale.format(highest)}</span>
      <span class="quiet">{change !== undefined && `${change > 0 ? "+" : ""}${scale.format(change)}`}</span>
    </span>
  );
}
