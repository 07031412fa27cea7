import { useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { isIdle } from "../../../../core/jobs/allocation.js";
import { diagnoseJob } from "../../../../core/jobs/diagnosis.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { isEnded, parseRunName } from "../../../../core/model/jobs/scheduler.js";
import type { JobResponse, ShownJob } from "../../../api/jobs.js";
import type { FiringIncident } from "../../../api/responses.js";
import { formatValuesCsv } from "../../../chart/csv.js";
import { getJob } from "../../data/api.js";
import { getPaddedJobSpan } from "../../data/job-usage.js";
import { overview } from "../../data/live.js";
import { canSignIn, me } from "../../data/me.js";
import { useTimeline } from "../../data/timeline.js";
import { useResponse } from "../../data/use-response.js";
import { address, linkTo, linkToHost } from "../../frame/address.js";
import { linkToSignIn } from "../../frame/user-menu.jsx";
import { Copyable, CopyLink } from "../../parts/copyable.jsx";
import { CsvButton } from "../../parts/csv-button.jsx";
import { getSeriesStyle } from "../../parts/legend-swatch.jsx";
import { Pending } from "../../parts/pending.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { TimeFrame } from "../../time/columns.jsx";
import { formatTime } from "../../time/format.js";
import { formatRange } from "../../time/range.js";
import { nowMs, range, useDefaultRange, view } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { STARTUP_GRACE_MS } from "../cluster/carpet/job-segments.js";
import { formatHosts } from "../compare/chosen-hosts.js";
import { STATE_LABELS } from "../jobs/job-text.js";
import { buildBars, isShared } from "./bars.js";
import { JobCharts } from "./job-charts.jsx";
import { buildJobMailLink } from "./job-mail.js";
import type { Measurements } from "./job-metrics.js";
import { computeCoreHours, JobRuns, useEnergy } from "./job-runs.jsx";
import { useMeasurements } from "./use-measurements.js";
import { describeDiagnosis, type Verdict } from "./verdict.js";
import "./job.css";

/**
 * The job details page, intended for the author of the job script. It shows the job's resource usage, any problems, and
 * suggested fixes.
 */
export function JobPage() {
  const [, ...names] = address.value.path;
  const [id = "", cluster] = names.reverse();
  const { response, error, status, retry } = useResponse(
    JSON.stringify(names),
    (signal) => getJob(cluster, id, signal),
    {
      ignoresAlerts: true,
    },
  );
  const { startMs = 0, endMs = 0 } = response?.job ?? {};
  const lifetime = useMemo(() => {
    const jobRange = endMs === 0 ? { sinceMs: startMs } : getPaddedJobSpan({ startMs }, endMs);
    return startMs === 0 ? undefined : { range: jobRange, label: "Whole job" };
  }, [startMs, endMs]);
  const isReady = useDefaultRange(lifetime);
  if (status === 404 || status === 400) return <JobNotFound id={parseRunName(id).name} />;
  if (response === undefined || !isReady) return <Pending error={error} retry={retry} />;
  return <Job key={response.job.run} response={response} />;
}

/** Shown both for jobs that do not exist and for jobs that the user is not allowed to see. */
function JobNotFound({ id }: { id: string }) {
  return (
    <section class="empty" data-testid="not-found">
      <h1>Job {id} not found</h1>
      <p class="quiet">The job has not started yet or ended too long ago, or you do not have permission to view it.</p>
      <p>
        {canSignIn() && (
          <>
            <a href={linkToSignIn()}>Sign in</a> ·{" "}
          </>
        )}
        <a href={linkTo("/jobs")}>Jobs</a>
      </p>
    </section>
  );
}

function Job({ response }: { response: JobResponse }) {
  const { job } = response;
  const charts = useMeasurements(job);
  const { shown, lifetime, silences } = charts;
  const firing = useComputed(() => overview.value?.firing).value ?? [];
  const alerts = firing.filter(
    (alert) => !isEnded(job) && alert.cluster === job.cluster && job.hosts.includes(alert.host),
  );
  const diagnosis = diagnoseJob(
    { ...response, history: lifetime, downtimes: silences, hasAlerts: alerts.length > 0 },
    nowMs(),
  );
  const verdict = describeDiagnosis(diagnosis, job);
  // The axis shows the alerts for the most relevant host.
  useTimeline(job.cluster || undefined, verdict.hosts?.[0] ?? job.hosts[0]);
  const hasEnergy = lifetime !== undefined && !isShared(job, lifetime);
  return (
    <article data-testid="job-page" data-job={job.id}>
      <JobHeader job={job} life={lifetime} hasEnergy={hasEnergy} />
      <Finding job={job} verdict={verdict} alerts={alerts} />
      <TimeFrame>
        <TimeBar>
          <p class="flow band-actions">
            <CopyLink />
            <CsvButton
              name={`job-${job.id}`}
              isDisabled={shown === undefined}
              csv={() => (shown ? toCsv(shown) : "")}
            />
          </p>
        </TimeBar>
        <JobCharts response={response} verdict={verdict} charts={charts} />
      </TimeFrame>
      <JobRuns response={response} hasEnergy={hasEnergy} />
    </article>
  );
}

function toCsv(shown: Measurements): string {
  const columns = Object.entries(shown.metrics).flatMap(([name, { lines }]) =>
    lines.map(({ host, values }) => ({ name: `${host} ${name}`, values })),
  );
  return formatValuesCsv(shown, view.peek(), columns);
}

function JobHeader({
  job,
  life: lifetime,
  hasEnergy,
}: {
  job: ShownJob;
  life: Measurements | undefined;
  hasEnergy: boolean;
}) {
  const { id, name, user, hosts, cluster, state, startMs, endMs, limitMs } = job;
  const timeMs = nowMs();
  const formatWhen = (atMs: number) => formatTime(atMs, timeMs);
  const energy = useEnergy(job, hasEnergy);
  return (
    <header class="now-band high job-head">
      <div>
        <p class="quiet">
          <a href={linkTo("/jobs", { cluster })}>Jobs</a> / {id}
        </p>
        <h1>{name}</h1>
        <p class="quiet">
          {user}, {plural(hosts.length, "host")}
        </p>
        <p class="quiet cut" title={foldHosts(hosts)}>
          {shortenHosts(foldHosts(hosts))}
        </p>
      </div>
      <ul class="job-bars">
        {buildBars(job, lifetime, timeMs).map(({ title, colour, share, value, note }, i) => (
          <li key={title} style={getSeriesStyle(colour)} data-testid="job-bar">
            <p>
              <span class="quiet">{title}</span> <b>{value}</b>
            </p>
            <span class="bar" data-idle={i === 0 && isIdle(job) ? "" : undefined}>
              {share !== undefined && <i style={{ width: `${100 * Math.min(1, share)}%` }} />}
            </span>
            <small class="quiet">{note}</small>
          </li>
        ))}
      </ul>
      <div class="reading quiet">
        <p>
          <b class="job-state">{STATE_LABELS[state]}</b> {isEnded(job) && formatWhen(endMs)}
        </p>
        {startMs > 0 && <p>Started {formatWhen(startMs)}</p>}
        {!isEnded(job) && startMs > 0 && limitMs > 0 && <p>Ends by {formatWhen(startMs + limitMs)}</p>}
        <p>
          {plural(computeCoreHours(job), "core-hour")}
          {energy && ` · ${energy}`}
        </p>
      </div>
    </header>
  );
}

const ALERTS_MAX = 3;

function Finding({ job, verdict, alerts }: { job: ShownJob; verdict: Verdict; alerts: readonly FiringIncident[] }) {
  const { tone, headline, evidence = [], advice, command, sinceMs } = verdict;
  const { cluster, user } = job;
  const timeMs = nowMs();
  return (
    <section class="now-band high job-finding" data-tone={tone} data-testid="job-findings">
      <p>
        <b>{tone === "good" ? "Host usage" : tone === "quiet" ? "Unknown" : "What is wrong"}</b>
        <br />
        {sinceMs !== undefined &&
          (sinceMs < job.startMs + STARTUP_GRACE_MS ? "from the start" : `since ${formatTime(sinceMs, timeMs)}`)}
      </p>
      <div>
        <h2>{headline}</h2>
        {evidence.map((line) => (
          <p key={line}>{line}</p>
        ))}
        {alerts.slice(0, ALERTS_MAX).map(({ id, host, trigger, fromMs }) => (
          <p key={id}>
            Alert on <a href={linkToHost(cluster, host, formatRange(range.value))}>{shortenHosts(host)}</a>: {trigger}{" "}
            since {formatTime(fromMs, timeMs)}
          </p>
        ))}
        {alerts.length > ALERTS_MAX && <p>and {formatCount(alerts.length - ALERTS_MAX)} more</p>}
        {advice && <p class="job-advice">{advice}</p>}
        {command && (
          <div class="flow">
            {command.startsWith("scancel") ? "To cancel the job:" : "For the job script:"}
            <Copyable text={command} label="Command" />
          </div>
        )}
      </div>
      <p class="flow reading">
        {user !== me.value?.name && (
          <a
            class="button"
            href={buildJobMailLink({ job, verdict, link: location.href, nowMs: timeMs })}
            data-testid="write-to"
          >
            Email {user}
          </a>
        )}
        {job.hosts.length > 1 && (
          <a
            class="button"
            href={linkTo("/compare", { cluster, hosts: formatHosts(job.hosts), ...formatRange(range.value) })}
          >
            Compare its hosts
          </a>
        )}
      </p>
    </section>
  );
}
