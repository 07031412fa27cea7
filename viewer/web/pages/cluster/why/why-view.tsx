import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { formatJob, summarizeDifference } from "../../../../../core/difference/summary.js";
import type { Comparison, DifferenceResponse, NamedJob } from "../../../../../core/model/history/difference.js";
import { DAY_MS, HOUR_MS } from "../../../../../core/model/util/duration.js";
import { getDifference } from "../../../data/api.js";
import { useRequest } from "../../../data/use-request.js";
import { linkToJob } from "../../../frame/address.js";
import { AddNote } from "../../../notes/add-note.jsx";
import { Pending } from "../../../parts/pending.jsx";
import { buildMailLink } from "../../../text/mail-link.js";
import { formatCount, plural } from "../../../text/numbers.js";
import { formatAge, formatNear, formatTime } from "../../../time/format.js";
import { isOpen, type Span } from "../../../time/range.js";
import {
  chooseRange,
  clearMarkedSpan,
  compareMs,
  isMarking,
  markedSpan,
  markSpan,
  pinMs,
  range,
  view,
} from "../../../time/time.js";
import { RangeForm } from "../../../time/time-bar.jsx";
import { EventsRow } from "../events-row.jsx";
import { ChangeRow, formatShortList, HostsRow } from "./change-rows.jsx";
import { JobRows } from "./job-rows.jsx";
import "./why.css";

/**
 * Number of charts shown initially, chosen so that the jobs are visible without scrolling. A button reveals the
 * remaining charts.
 */
const INITIAL_CHARTS = 4;

/** A form for marking a period without a mouse. */
export function WhyForm() {
  const atMs = pinMs.peek() ?? view.peek().toMs - HOUR_MS / 2;
  const hour = { fromMs: atMs - HOUR_MS / 2, toMs: atMs + HOUR_MS / 2 };
  const span = markedSpan.peek() ?? (isOpen(range.peek()) || pinMs.peek() ? hour : view.peek());
  const close = () => {
    isMarking.value = false;
  };
  const promptRef = useRef<HTMLParagraphElement>(null);
  // Set the focus in a layout effect. A deferred effect could steal the focus after the user has started typing.
  useLayoutEffect(() => {
    promptRef.current?.focus();
    return close;
  }, []);
  return (
    <RangeForm class="flow why-band why-form" span={span} onChoose={markSpan} onDone={close}>
      <p ref={promptRef} tabIndex={-1}>
        <b>Which period?</b> Drag across any chart below, or enter the start and end times.
      </p>
    </RangeForm>
  );
}

interface Props {
  readonly cluster: string;
  readonly span: Span;
  /** The cluster-wide strips, with CPU first. */
  readonly totals: readonly ComponentChildren[];
}

/**
 * Shows what was different in the marked period: a summary sentence, a chart for each change, then the jobs, the hosts,
 * and what did not change.
 */
export function WhyView({ cluster, span, totals }: Props) {
  const earlierMs = compareMs.value;
  const comparison: Comparison = earlierMs === undefined ? "before" : earlierMs > DAY_MS ? "week" : "yesterday";
  const request = useRequest(`${cluster} ${comparison}`, (signal) =>
    getDifference({ cluster, cmp: comparison }, span, signal),
  );
  const { response } = request;
  const [showsAll, setShowsAll] = useState(false);
  const head = useShortcuts(span);
  const sentences =
    response &&
    summarizeDifference(response, {
      count: formatCount,
      time: (ms) => formatNear(ms, span.fromMs),
      hosts: formatShortList,
    });
  const changes = response === undefined ? [] : [...response.changes, ...response.asUsual];
  const hidden = showsAll ? 0 : Math.max(0, changes.length - INITIAL_CHARTS);
  const omitted = response?.omitted.changes ?? 0;
  const linkedJob = response && findNamedJob(response);
  const widest = response?.changes
    .filter(({ of, isRate, hosts }) => (of === "hosts" || of === "cluster") && !isRate && hosts.length > 1)
    .sort((a, b) => b.hosts.length - a.hosts.length)[0];
  return (
    <>
      <section class="row why-band" ref={head} tabIndex={-1} aria-labelledby="why-title">
        <div class="row-name">
          <h1 id="why-title">What was different?</h1>
          <p class="quiet">
            {formatTime(span.fromMs)} – {formatTime(span.toMs, span.fromMs)}
            {response && (
              <>
                <br />
                {describeBaseline(response)}
              </>
            )}
          </p>
        </div>
        <div class="why-summary" aria-live="polite" data-testid="why-summary">
          {sentences === undefined ? (
            <Pending {...request} class="">
              Comparing all metrics of all hosts …
            </Pending>
          ) : (
            <>
              <h2>{sentences[0]?.replace(/\.$/, "")}</h2>
              <Facts text={sentences.slice(1).join(" ")} linkedJob={linkedJob} />
            </>
          )}
        </div>
        <div class="why-actions">
          <div class="flow">
            {linkedJob && sentences && linkedJob.job.user !== "" && (
              <a
                class="button main"
                href={buildMailLink(linkedJob.job, [...sentences, "", location.href])}
                data-testid="write-to"
              >
                Email {linkedJob.job.user}
              </a>
            )}
            <AddNote cluster={cluster} atMs={span.fromMs} />
          </div>
          <p class="flow">
            <button type="button" class="link" onClick={clearMarkedSpan}>
              <kbd class="on-desk">Esc</kbd> Back
            </button>
            <button type="button" class="link" onClick={() => chooseRange(span)}>
              <kbd class="on-desk">Enter</kbd> Zoom in
            </button>
          </p>
        </div>
      </section>
      {changes.slice(0, changes.length - hidden).map((change, i) => (
        <ChangeRow
          key={`${change.of} ${change.metric} ${change.hosts[0]} ${change.sameDays}`}
          change={change}
          rank={i}
        />
      ))}
      {hidden + omitted > 0 && (
        <div class="row why-list">
          <span />
          <button type="button" class="link" disabled={hidden === 0} onClick={() => setShowsAll(true)}>
            {plural(hidden + omitted, "smaller change")}
          </button>
        </div>
      )}
      {changes.length === 0 ? totals : totals[0]}
      {response && (
        <>
          <JobRows response={response} />
          {widest && <HostsRow change={widest} />}
          <EventsRow />
          <UnchangedMetrics response={response} />
        </>
      )}
    </>
  );
}

/**
 * Binds Esc to go back and Enter to zoom in, unless the focused element handles those keys itself.
 * @returns a ref for the element that receives the initial focus
 */
function useShortcuts(span: Span) {
  const first = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    scrollTo(0, 0);
    first.current?.focus({ preventScroll: true });
    const onKey = (event: KeyboardEvent) => {
      const isIn = (selector: string) => event.target instanceof Element && event.target.closest(selector) !== null;
      if (isIn("form, input, select, dialog, [aria-expanded=true]")) return;
      if (event.key === "Escape") clearMarkedSpan();
      else if (event.key === "Enter" && !isIn("a, button, summary")) chooseRange(span);
    };
    document.addEventListener("keydown", onKey, true);
    return () => document.removeEventListener("keydown", onKey, true);
  }, []);
  return first;
}

function describeBaseline({ comparison, baseline }: DifferenceResponse): string {
  if (comparison === "before") return `compared with the previous ${formatAge(baseline.toMs - baseline.fromMs)}`;
  return comparison === "week" ? "compared with the previous week" : "compared with the previous day";
}

interface LinkedJob {
  readonly job: NamedJob;
  readonly href: string;
}

/** Finds the job mentioned in the summary, provided that there is exactly one and the user is allowed to see it. */
function findNamedJob({ jobs, cluster }: DifferenceResponse): LinkedJob | undefined {
  const [job, other] = jobs?.[0]?.top.find(({ isDifferent }) => isDifferent)?.jobs ?? [];
  const href = job && linkToJob({ ...job, cluster });
  return job && href && !other ? { job, href } : undefined;
}

/** Shows the summary text, with the job's name linked to its page. */
function Facts({ text, linkedJob }: { text: string; linkedJob: LinkedJob | undefined }) {
  const name = linkedJob && formatJob(linkedJob.job);
  const [before, after] = name === undefined ? [text] : text.split(name);
  return (
    <p>
      {before}
      {linkedJob && after !== undefined && <a href={linkedJob.href}>{name}</a>}
      {after}
    </p>
  );
}

/** Number of metrics shown while the list is collapsed. */
const INITIAL_NAMES = 8;

function UnchangedMetrics({ response }: { response: DifferenceResponse }) {
  const { slight, unchanged, unmeasured, omitted } = response;
  const missing = unmeasured.map(({ metric, hosts }) =>
    hosts.length > 0 ? `${metric} (${formatShortList(hosts)})` : metric,
  );
  const lists = [
    ["Slightly different", slight],
    ["Not different", unchanged],
    ["Not measured", missing],
    ["Not compared", omitted.metrics > 0 ? [plural(omitted.metrics, "more metric")] : []],
  ] as const;
  return <>{lists.map(([title, names]) => names.length > 0 && <Names key={title} title={title} names={names} />)}</>;
}

function Names({ title, names }: { title: string; names: readonly string[] }) {
  const [showsAll, setShowsAll] = useState(names.length <= INITIAL_NAMES + 1);
  return (
    <section class="row why-list" data-testid="why-list">
      <h2 class="row-name">{title}</h2>
      <p class="quiet">
        {(showsAll ? names : names.slice(0, INITIAL_NAMES)).join(" · ")}{" "}
        {!showsAll && (
          <button type="button" class="link" onClick={() => setShowsAll(true)}>
            and {formatCount(names.length - INITIAL_NAMES)} more
          </button>
        )}
      </p>
    </section>
  );
}
