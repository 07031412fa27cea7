import { useEffect, useMemo, useState } from "preact/hooks";
import { chooseUnitScale } from "../../../../core/chart/units.js";
import { formatValuesCsv } from "../../../chart/csv.js";
import { overview } from "../../data/live.js";
import { me } from "../../data/me.js";
import { fetchWithSession } from "../../data/session-key.js";
import { useTimeline } from "../../data/timeline.js";
import { type Lines, useLines } from "../../data/use-lines.js";
import {
  addressQueries,
  BASE,
  linkTo,
  linkToExplore,
  QUERIES_MAX,
  setParameters,
  toQueryParameters,
} from "../../frame/address.js";
import { showToast } from "../../frame/toast.jsx";
import { CopyLink } from "../../parts/copyable.jsx";
import { CsvButton } from "../../parts/csv-button.jsx";
import { linkToLineHost } from "../../parts/host-link.js";
import { LinesRow } from "../../parts/lines-row.jsx";
import { saveFile } from "../../parts/save-file.js";
import { PinButton } from "../../pins/pin-button.jsx";
import { formatCount } from "../../text/numbers.js";
import { TimeFrame } from "../../time/columns.jsx";
import { isOpen } from "../../time/range.js";
import { range, view } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { listExamples } from "./examples.js";
import { QueryField } from "./query-field.jsx";
import { SeriesTable } from "./series-table.jsx";
import "./explore.css";

const CHART_PX = 300;
/** Height of each chart when there are several. */
const SMALL_CHART_PX = 190;

/** The page that runs PromQL queries and shows the results as charts and as a table. */
export function ExplorePage() {
  const submitted = addressQueries.value;
  const key = JSON.stringify(submitted);
  const queries = useMemo(() => submitted, [key]);
  const lines = useLines(queries);
  useTimeline();
  return (
    <>
      <header class="now-band high explore-band">
        <div>
          <h1>Explore</h1>
          <p>
            <a href={linkTo("/view")}>Views</a>
          </p>
        </div>
        <Queries queries={queries} lines={lines} />
        <Actions queries={queries} lines={lines} />
      </header>
      {queries.length === 0 ? (
        <Examples />
      ) : (
        <>
          <TimeFrame>
            <TimeBar />
            <Charts lines={lines} />
          </TimeFrame>
          {lines.steps !== undefined && <SeriesTable charts={lines.charts} steps={lines.steps} />}
        </>
      )}
    </>
  );
}

function Queries({ queries, lines }: { queries: readonly string[]; lines: Lines }) {
  const [texts, setTexts] = useState<readonly string[]>([""]);
  useEffect(() => setTexts(queries.length === 0 ? [""] : queries), [queries]);
  const run = (next: readonly string[]) => setParameters(toQueryParameters(next.filter((text) => text.trim() !== "")));
  const remove = (position: number) => {
    const remaining = texts.toSpliced(position, 1);
    setTexts(remaining);
    run(remaining);
  };
  const isChanged = JSON.stringify(texts.filter((text) => text.trim() !== "")) !== JSON.stringify(queries);
  return (
    <div class="queries">
      {texts.map((text, i) => (
        <div class="query" key={i}>
          <QueryField
            text={text}
            submitted={queries[i] ?? ""}
            label={`Query ${formatCount(i + 1)}, in PromQL`}
            error={text === queries[i] ? (lines.queryErrors[i]?.message ?? "") : ""}
            errorOffset={lines.queryErrors[i]?.at}
            onChange={(changed) => setTexts((previous) => previous.with(i, changed))}
            onRun={() => run(texts)}
          />
          {texts.length > 1 && (
            <button
              type="button"
              class="link remove"
              aria-label={`Remove query ${formatCount(i + 1)}`}
              onClick={() => remove(i)}
            >
              ×
            </button>
          )}
        </div>
      ))}
      <p class="flow">
        <button type="button" class="main" data-testid="run" disabled={!isChanged} onClick={() => run(texts)}>
          Run
        </button>
        {texts.length < QUERIES_MAX && (
          <button type="button" class="link" data-testid="add-query" onClick={() => setTexts([...texts, ""])}>
            Add a query
          </button>
        )}
        <span class="quiet">Enter runs the query, Shift + Enter starts a new line</span>
      </p>
    </div>
  );
}

function Actions({ queries, lines }: { queries: readonly string[]; lines: Lines }) {
  const { steps, charts } = lines;
  const all = charts.flatMap((chart) => chart.lines);
  const createCsv = () => {
    const columns = all.map(({ label, values }) => ({ name: label, values }));
    return steps === undefined ? "" : formatValuesCsv(steps, view.peek(), columns);
  };
  if (queries.length === 0) return <div />;
  return (
    <div class="flow band-actions">
      <PinButton title="" queries={queries} />
      <CopyLink />
      <a
        class="button"
        href={createImageLink(queries)}
        target="_blank"
        rel="noreferrer"
        onClick={saveImageIfSignedIn}
        title="This chart as a PNG, for embedding in other pages"
      >
        Image
      </a>
      <CsvButton name="grate-explore" isDisabled={all.length === 0} csv={createCsv} />
    </div>
  );
}

function Charts({ lines: { charts, steps, error, retry, queryErrors } }: { lines: Lines }) {
  const heightPx = charts.length > 1 ? SMALL_CHART_PX : CHART_PX;
  if (charts.length === 0 && steps !== undefined && error === "") {
    // The error is shown next to its query.
    if (queryErrors.some(({ message }) => message !== "")) return null;
    return (
      <p class="empty quiet" data-testid="no-values">
        No values in this range
      </p>
    );
  }
  if (charts.length === 0) {
    return (
      <LinesRow
        name=""
        title=""
        lines={[]}
        units=""
        steps={undefined}
        heightPx={heightPx}
        error={error}
        retry={retry}
      />
    );
  }
  return (
    <>
      {charts.map(({ units, lines }) => (
        <LinesRow
          key={units}
          kind="explored"
          name="Values"
          title="Values"
          detail={chooseUnitScale(1, units).units}
          lines={lines}
          units={units}
          steps={steps}
          heightPx={heightPx}
          error={error}
          retry={retry}
          getHref={(label) => linkToLineHost(lines.find((line) => line.label === label))}
        />
      ))}
    </>
  );
}

function Examples() {
  // Reset the scroll position, since the user may have scrolled down to choose an example.
  useEffect(() => scrollTo(0, 0), []);
  // Wait for the metrics to load, so that the list of examples does not change while the user is pointing at it.
  if (overview.value === undefined) return null;
  const metrics = overview.value.metrics.map(({ name }) => name);
  return (
    <section class="examples-list">
      <h2>For example</h2>
      <ul>
        {listExamples(metrics).map(({ title, query }) => (
          <li key={query}>
            <a href={linkToExplore([query])} data-testid="example">
              {title}
            </a>
            <code>{query}</code>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** A new tab would request the image without the session, so signed-in users get it as a download. */
async function saveImageIfSignedIn(event: MouseEvent & { readonly currentTarget: HTMLAnchorElement }): Promise<void> {
  if (me.peek()?.via !== "session") return;
  event.preventDefault();
  const response = await fetchWithSession(event.currentTarget.href).catch(() => undefined);
  if (response?.ok !== true) return showToast("The image could not be created.");
  const image = await response.blob();
  saveFile(`grate-explore.${image.type === "image/png" ? "png" : "svg"}`, image);
}

/** Returns the URL of the same chart as a PNG. */
function createImageLink(queries: readonly string[]): string {
  const shown = range.value;
  const query = new URLSearchParams(queries.map((expression) => ["query", expression]));
  if ("lastMs" in shown) query.set("from", `-${Math.round(shown.lastMs / 1_000)}s`);
  else query.set("from", String(Math.floor(("sinceMs" in shown ? shown.sinceMs : shown.fromMs) / 1_000)));
  if (!isOpen(shown)) query.set("to", String(Math.ceil(shown.toMs / 1_000)));
  return `${BASE}api/v1/chart.png?${query}`;
}
