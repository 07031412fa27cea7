import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useLines } from "../../data/use-lines.js";
import { address, linkTo, linkToExplore, setParameters } from "../../frame/address.js";
import { CopyLink } from "../../parts/copyable.jsx";
import { linkToLineHost } from "../../parts/host-link.js";
import { LinesRow } from "../../parts/lines-row.jsx";
import { recentViews, rememberView } from "../../pins/recent-views.js";
import {
  type CustomView,
  getViewKey,
  type PinnedChart,
  parseView,
  toViewParameters,
  withChartMoved,
} from "../../pins/view.js";
import { plural } from "../../text/numbers.js";
import { TimeFrame } from "../../time/columns.jsx";
import { TimeBar } from "../../time/time-bar.jsx";
import { listExamples } from "../explore/examples.js";
import "./view.css";

const CHART_PX = 150;

const readCurrentView = () => parseView(address.peek().query);

/**
 * Updates the view in the URL.
 * @param next computes the new view from the one currently in the URL. A callback is used because clicking a button
 *   while a field has the focus triggers two updates at once.
 */
function updateView(next: (current: CustomView) => CustomView): void {
  const before = readCurrentView();
  const after = next(before);
  rememberView(after, before);
  setParameters(toViewParameters(after), false);
}

/** A custom page of pinned charts, stored entirely in its URL. */
export function ViewPage() {
  const { query } = address.value;
  const key = getViewKey(parseView(query));
  const view = useMemo(() => parseView(query), [key]);
  const [isEditing, setEditing] = useState(false);
  useTimeline();
  useEffect(() => {
    // The URL may have changed since the view was rendered.
    rememberView(readCurrentView());
  }, [view]);
  if (view.charts.length === 0) return <NoCharts />;
  return (
    <>
      <header class="now-band view-band">
        <div class="view-title">
          {isEditing ? (
            <input
              type="text"
              maxLength={100}
              aria-label="View title"
              placeholder="View title"
              data-testid="view-title"
              value={view.title}
              onChange={({ currentTarget: { value } }) =>
                updateView((current) => ({ ...current, title: value.trim() }))
              }
            />
          ) : (
            <h1>{view.title || "Untitled view"}</h1>
          )}
          <p class="quiet">
            {plural(view.charts.length, "chart")} · the URL contains the whole view: bookmark or share it
          </p>
        </div>
        <div class="flow band-actions">
          <button
            type="button"
            class="button"
            aria-pressed={isEditing}
            data-testid="edit"
            onClick={() => setEditing(!isEditing)}
          >
            {isEditing ? "Done" : "Edit"}
          </button>
          <CopyLink />
        </div>
      </header>
      <TimeFrame>
        <TimeBar />
        {view.charts.map((chart, i) => (
          <Pinned key={getChartKey(view, i)} chart={chart}>
            {isEditing && <Tools view={view} position={i} />}
          </Pinned>
        ))}
      </TimeFrame>
    </>
  );
}

/** Returns a key that is stable when earlier charts are added or removed, even if the same queries are pinned twice. */
function getChartKey({ charts }: CustomView, position: number): string {
  const keys = charts.slice(0, position + 1).map(({ queries }) => JSON.stringify(queries));
  const key = keys.at(-1) ?? "";
  return `${keys.filter((other) => other === key).length} ${key}`;
}

function Pinned({ chart, children }: { chart: PinnedChart; children: ComponentChildren }) {
  const queries = useMemo(() => chart.queries, []);
  const { charts, steps, queryErrors, error, retry } = useLines(queries);
  const title = chart.title || chart.queries.join(", ");
  const errorMessage = error || queryErrors.find(({ message }) => message !== "")?.message || "";
  const [first, ...others] = charts;
  const common = { name: title, steps, retry, heightPx: CHART_PX };
  const getHref = (label: string) =>
    linkToLineHost(charts.flatMap(({ lines }) => lines).find((line) => line.label === label));
  return (
    <div class="pinned" data-testid="pinned">
      <LinesRow
        {...common}
        // Omitting the steps shows the error instead of an empty chart.
        steps={first === undefined && errorMessage !== "" ? undefined : steps}
        title={<a href={linkToExplore(queries)}>{title}</a>}
        detail={children}
        lines={first?.lines ?? []}
        units={first?.units ?? ""}
        error={errorMessage}
        getHref={getHref}
      />
      {others.map(({ units, lines }) => (
        <LinesRow key={units} {...common} title={units} lines={lines} units={units} getHref={getHref} />
      ))}
    </div>
  );
}

interface ToolsProps {
  readonly view: CustomView;
  readonly position: number;
}

function Tools({ view, position }: ToolsProps) {
  const chart = view.charts[position];
  if (chart === undefined) return null;
  const rename = (title: string) =>
    updateView((current) => ({
      ...current,
      charts: current.charts.map((other, i) => (i === position ? { ...other, title } : other)),
    }));
  const renderButton = (sign: string, label: string, next: (current: CustomView) => CustomView, isDisabled = false) => (
    <button type="button" aria-label={label} disabled={isDisabled} onClick={() => updateView(next)}>
      {sign}
    </button>
  );
  return (
    <span class="tools">
      <input
        type="text"
        maxLength={100}
        aria-label="Chart title"
        placeholder="Chart title"
        value={chart.title}
        onChange={(event) => rename(event.currentTarget.value.trim())}
      />
      <span class="choices">
        {renderButton("↑", "Up", (current) => withChartMoved(current, position, -1), position === 0)}
        {renderButton(
          "↓",
          "Down",
          (current) => withChartMoved(current, position, 1),
          position === view.charts.length - 1,
        )}
        {renderButton("×", "Remove", (current) => ({ ...current, charts: current.charts.toSpliced(position, 1) }))}
      </span>
    </span>
  );
}

function NoCharts() {
  const recent = recentViews.value;
  const examples = listExamples(overview.value?.metrics.map(({ name }) => name) ?? []);
  const example = {
    title: "An example",
    charts: examples.map(({ title, query }) => ({ title, queries: [query] })),
  };
  return (
    <section class="empty views" data-testid="views">
      <h1>Views</h1>
      <p class="quiet">
        A view is a page of your own charts. To start one, click Pin on a chart in Explore, in Compare or on a host's
        page. <a href={linkTo("/explore")}>Explore</a> ·{" "}
        <a href={linkTo("/view", toViewParameters(example))} data-testid="example-view">
          {example.title}
        </a>
      </p>
      {recent.length > 0 && (
        <>
          <h2>Recently used in this browser</h2>
          <ul>
            {recent.map((view) => (
              <li key={getViewKey(view)}>
                <a href={linkTo("/view", toViewParameters(view))}>{view.title || "Untitled view"}</a>{" "}
                <span class="quiet">{plural(view.charts.length, "chart")}</span>
              </li>
            ))}
          </ul>
        </>
      )}
    </section>
  );
}
