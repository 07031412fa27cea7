/** What was different in the marked time: the facts in a sentence, each as a chart, then jobs, hosts, and what did not change. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { jobText, summaryOf } from "../../../../../core/difference/summary.js";
import type { Comparison, DifferenceAnswer, NamedJob } from "../../../../../core/model/history/difference.js";
import { DAY_MS, HOUR_MS } from "../../../../../core/model/util/duration.js";
import { getDifference } from "../../../data/api.js";
import { useRequest } from "../../../data/use-request.js";
import { linkToJob } from "../../../frame/address.js";
import { AddNote } from "../../../notes/add-note.jsx";
import { Pending } from "../../../parts/pending.jsx";
import { mailLink } from "../../../text/mail-link.js";
import { formatCount, plural } from "../../../text/numbers.js";
import { formatAge, formatNear, formatTime } from "../../../time/format.js";
import { isOpen, type Span } from "../../../time/range.js";
import { chooseRange, compareMs, isMarking, mark, marked, pinMs, range, unmark, view } from "../../../time/time.js";
import { RangeForm } from "../../../time/time-bar.jsx";
import { EventsRow } from "../events-row.jsx";
import { ChangeRow, HostsRow, shortList } from "./change-rows.jsx";
import { JobRows } from "./job-rows.jsx";
import "./why.css";

/** The jobs should be visible without scrolling; a button shows the other charts. */
const CHARTS_FIRST = 4;

/** Marks a time without a mouse. */
export function WhyForm() {
  const atMs = pinMs.peek() ?? view.peek().toMs - HOUR_MS / 2;
  const hour = { fromMs: atMs - HOUR_MS / 2, toMs: atMs + HOUR_MS / 2 };
  const span = marked.peek() ?? (isOpen(range.peek()) || pinMs.peek() ? hour : view.peek());
  const close = () => {
    isMarking.value = false;
  };
  const question = useRef<HTMLParagraphElement>(null);
  // A later effect would take the focus from somebody who is already typing.
  useLayoutEffect(() => {
    question.current?.focus();
    return close;
  }, []);
  return (
    <RangeForm class="flow why-band why-form" span={span} onChoose={mark} onDone={close}>
      <p ref={question} tabIndex={-1}>
        <b>Which time?</b> Drag across it in any chart below, or enter it.
      </p>
    </RangeForm>
  );
}

interface Props {
  readonly cluster: string;
  readonly span: Span;
  /** The strips of the whole cluster, CPU first. */
  readonly totals: readonly ComponentChildren[];
}

export function WhyView({ cluster, span, totals }: Props) {
  const earlierMs = compareMs.value;
  const comparison: Comparison = earlierMs === undefined ? "before" : earlierMs > DAY_MS ? "week" : "yesterday";
  const asked = useRequest(`${cluster} ${comparison}`, (signal) =>
    getDifference({ cluster, cmp: comparison }, span, signal),
  );
  const { answer } = asked;
  const [isAll, setAll] = useState(false);
  const head = useKeys(span);
  const sentences =
    answer && summaryOf(answer, { count: formatCount, time: (ms) => formatNear(ms, span.fromMs), hosts: shortList });
  const changes = answer === undefined ? [] : [...answer.changes, ...answer.asUsual];
  const hidden = isAll ? 0 : Math.max(0, changes.length - CHARTS_FIRST);
  const omitted = answer?.omitted.changes ?? 0;
  const owned = answer && namedJob(answer);
  const widest = answer?.changes
    .filter(({ of, isRate, hosts }) => (of === "hosts" || of === "cluster") && !isRate && hosts.length > 1)
    .sort((a, b) => b.hosts.length - a.hosts.length)[0];
  return (
    <>
      <section class="row why-band" ref={head} tabIndex={-1} aria-labelledby="why-title">
        <div class="row-name">
          <h1 id="why-title">What was different?</h1>
          <p class="quiet">
            {formatTime(span.fromMs)} – {formatTime(span.toMs, span.fromMs)}
            {answer && (
              <>
                <br />
                {comparedText(answer)}
              </>
            )}
          </p>
        </div>
        <div class="why-summary" aria-live="polite" data-testid="why-summary">
          {sentences === undefined ? (
            <Pending {...asked} class="">
              Comparing all metrics of all hosts …
            </Pending>
          ) : (
            <>
              <h2>{sentences[0]?.replace(/\.$/, "")}</h2>
              <Facts text={sentences.slice(1).join(" ")} owned={owned} />
            </>
          )}
        </div>
        <div class="why-actions">
          <div class="flow">
            {owned && sentences && owned.job.user !== "" && (
              <a
                class="button main"
                href={mailLink(owned.job, [...sentences, "", location.href])}
                data-testid="write-to"
              >
                Write to {owned.job.user}
              </a>
            )}
            <AddNote cluster={cluster} atMs={span.fromMs} />
          </div>
          <p class="flow">
            <button type="button" class="link" onClick={unmark}>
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
          place={i}
        />
      ))}
      {hidden + omitted > 0 && (
        <div class="row why-list">
          <span />
          <button type="button" class="link" disabled={hidden === 0} onClick={() => setAll(true)}>
            {plural(hidden + omitted, "smaller change")}
          </button>
        </div>
      )}
      {changes.length === 0 ? totals : totals[0]}
      {answer && (
        <>
          <JobRows answer={answer} />
          {widest && <HostsRow change={widest} />}
          <EventsRow />
          <Unchanged answer={answer} />
        </>
      )}
    </>
  );
}

/** Esc goes back and Enter zooms, unless they mean something else where the focus is. @returns for what gets the focus first */
function useKeys(span: Span) {
  const first = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    scrollTo(0, 0);
    first.current?.focus({ preventScroll: true });
    const onKey = (event: KeyboardEvent) => {
      const isIn = (selector: string) => event.target instanceof Element && event.target.closest(selector) !== null;
      if (isIn("form, input, select, dialog, [aria-expanded=true]")) return;
      if (event.key === "Escape") unmark();
      else if (event.key === "Enter" && !isIn("a, button, summary")) chooseRange(span);
    };
    document.addEventListener("keydown", onKey, true);
    return () => document.removeEventListener("keydown", onKey, true);
  }, []);
  return first;
}

function comparedText({ comparison, baseline }: DifferenceAnswer): string {
  if (comparison === "before") return `against the ${formatAge(baseline.toMs - baseline.fromMs)} before`;
  return comparison === "week" ? "against the week before" : "against the day before";
}

interface LinkedJob {
  readonly job: NamedJob;
  readonly href: string;
}

/** @returns the job that the summary names, if it is a single one and the reader may see it */
function namedJob({ jobs, cluster }: DifferenceAnswer): LinkedJob | undefined {
  const [job, other] = jobs?.[0]?.top.find(({ isDifferent }) => isDifferent)?.jobs ?? [];
  const href = job && linkToJob({ ...job, cluster });
  return job && href && !other ? { job, href } : undefined;
}

/** The job's name in the text links to its page. */
function Facts({ text, owned }: { text: string; owned: LinkedJob | undefined }) {
  const name = owned && jobText(owned.job);
  const [before, after] = name === undefined ? [text] : text.split(name);
  return (
    <p>
      {before}
      {owned && after !== undefined && <a href={owned.href}>{name}</a>}
      {after}
    </p>
  );
}

/** Metrics that are named before the others are unfolded. */
const NAMED_FIRST = 8;

function Unchanged({ answer }: { answer: DifferenceAnswer }) {
  const { slight, unchanged, unmeasured, omitted } = answer;
  const missing = unmeasured.map(({ metric, hosts }) =>
    hosts.length > 0 ? `${metric} (${shortList(hosts)})` : metric,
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
  const [isAll, setAll] = useState(names.length <= NAMED_FIRST + 1);
  return (
    <section class="row why-list" data-testid="why-list">
      <h2 class="row-name">{title}</h2>
      <p class="quiet">
        {(isAll ? names : names.slice(0, NAMED_FIRST)).join(" · ")}{" "}
        {!isAll && (
          <button type="button" class="link" onClick={() => setAll(true)}>
            and {formatCount(names.length - NAMED_FIRST)} more
          </button>
        )}
      </p>
    </section>
  );
}
