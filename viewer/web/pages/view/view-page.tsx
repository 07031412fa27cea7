/** A custom page of pinned charts, stored entirely in its address. */
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useLines } from "../../data/use-lines.js";
import { address, choose, exploreLink, linkTo } from "../../frame/address.js";
import { CopyLink } from "../../parts/copyable.jsx";
import { hostLinkOf } from "../../parts/host-link.js";
import { LinesRow } from "../../parts/lines-row.jsx";
import { recentViews, remember } from "../../pins/recent-views.js";
import { type OwnView, type PinnedChart, viewKey, viewOf, viewParameters, withMoved } from "../../pins/view.js";
import { plural } from "../../text/numbers.js";
import { TimeFrame } from "../../time/columns.jsx";
import { TimeBar } from "../../time/time-bar.jsx";
import { examplesOf } from "../explore/examples.js";
import "./view.css";

const CHART_PX = 150;

const heldView = () => viewOf(address.peek().query);

/** @param next gets the view in the address: clicking a button while a field has the focus makes two changes at once */
function change(next: (held: OwnView) => OwnView): void {
  const before = heldView();
  const after = next(before);
  remember(after, before);
  choose(viewParameters(after), false);
}

export function ViewPage() {
  const { query } = address.value;
  const key = viewKey(viewOf(query));
  const view = useMemo(() => viewOf(query), [key]);
  const [isEdited, setEdited] = useState(false);
  useTimeline();
  useEffect(() => {
    // The address may have changed since the view was rendered.
    remember(heldView());
  }, [view]);
  if (view.charts.length === 0) return <NoCharts />;
  return (
    <>
      <header class="now-band view-band">
        <div class="view-title">
          {isEdited ? (
            <input
              type="text"
              maxLength={100}
              aria-label="Title of the view"
              placeholder="Title of the view"
              data-testid="view-title"
              value={view.title}
              onChange={({ currentTarget: { value } }) => change((held) => ({ ...held, title: value.trim() }))}
            />
          ) : (
            <h1>{view.title || "View without a title"}</h1>
          )}
          <p class="quiet">
            {plural(view.charts.length, "chart")} · the address contains the whole view: bookmark or share it
          </p>
        </div>
        <div class="flow band-actions">
          <button
            type="button"
            class="button"
            aria-pressed={isEdited}
            data-testid="edit"
            onClick={() => setEdited(!isEdited)}
          >
            {isEdited ? "Done" : "Edit"}
          </button>
          <CopyLink />
        </div>
      </header>
      <TimeFrame>
        <TimeBar />
        {view.charts.map((chart, i) => (
          <Pinned key={chartKey(view, i)} chart={chart}>
            {isEdited && <Tools view={view} position={i} />}
          </Pinned>
        ))}
      </TimeFrame>
    </>
  );
}

/** Stays the same when charts before it come or go; the same queries may be pinned twice. */
function chartKey({ charts }: OwnView, position: number): string {
  const keys = charts.slice(0, position + 1).map(({ queries }) => JSON.stringify(queries));
  const key = keys.at(-1) ?? "";
  return `${keys.filter((one) => one === key).length} ${key}`;
}

function Pinned({ chart, children }: { chart: PinnedChart; children: ComponentChildren }) {
  const queries = useMemo(() => chart.queries, []);
  const { charts, steps, faults, error, retry } = useLines(queries);
  const title = chart.title || chart.queries.join(", ");
  const fault = error || faults.find(({ message }) => message !== "")?.message || "";
  const [first, ...others] = charts;
  const common = { name: title, steps, retry, heightPx: CHART_PX };
  const hrefOf = (label: string) =>
    hostLinkOf(charts.flatMap(({ lines }) => lines).find((line) => line.label === label));
  return (
    <div class="pinned" data-testid="pinned">
      <LinesRow
        {...common}
        // Shows the error instead of an empty chart.
        steps={first === undefined && fault !== "" ? undefined : steps}
        title={<a href={exploreLink(queries)}>{title}</a>}
        detail={children}
        lines={first?.lines ?? []}
        units={first?.units ?? ""}
        error={fault}
        hrefOf={hrefOf}
      />
      {others.map(({ units, lines }) => (
        <LinesRow key={units} {...common} title={units} lines={lines} units={units} hrefOf={hrefOf} />
      ))}
    </div>
  );
}

interface ToolsProps {
  readonly view: OwnView;
  readonly position: number;
}

function Tools({ view, position }: ToolsProps) {
  const chart = view.charts[position];
  if (chart === undefined) return null;
  const rename = (title: string) =>
    change((held) => ({ ...held, charts: held.charts.map((one, i) => (i === position ? { ...one, title } : one)) }));
  const tool = (sign: string, label: string, next: (held: OwnView) => OwnView, isOff = false) => (
    <button type="button" aria-label={label} disabled={isOff} onClick={() => change(next)}>
      {sign}
    </button>
  );
  return (
    <span class="tools">
      <input
        type="text"
        maxLength={100}
        aria-label="Title of the chart"
        placeholder="Title of the chart"
        value={chart.title}
        onChange={(event) => rename(event.currentTarget.value.trim())}
      />
      <span class="choices">
        {tool("↑", "Up", (held) => withMoved(held, position, -1), position === 0)}
        {tool("↓", "Down", (held) => withMoved(held, position, 1), position === view.charts.length - 1)}
        {tool("×", "Remove", (held) => ({ ...held, charts: held.charts.toSpliced(position, 1) }))}
      </span>
    </span>
  );
}

function NoCharts() {
  const recent = recentViews.value;
  const examples = examplesOf(overview.value?.metrics.map(({ name }) => name) ?? []);
  const example = {
    title: "An example",
    charts: examples.map(({ title, query }) => ({ title: title, queries: [query] })),
  };
  return (
    <section class="empty views" data-testid="views">
      <h1>Views</h1>
      <p class="quiet">
        A view is a page of your own charts. Begin with Pin on a chart of Explore, Compare or a host.{" "}
        <a href={linkTo("/explore")}>Explore</a> ·{" "}
        <a href={linkTo("/view", viewParameters(example))} data-testid="example-view">
          {example.title}
        </a>
      </p>
      {recent.length > 0 && (
        <>
          <h2>Recently used in this browser</h2>
          <ul>
            {recent.map((view) => (
              <li key={viewKey(view)}>
                <a href={linkTo("/view", viewParameters(view))}>{view.title || "View without a title"}</a>{" "}
                <span class="quiet">{plural(view.charts.length, "chart")}</span>
              </li>
            ))}
          </ul>
        </>
      )}
    </section>
  );
}
