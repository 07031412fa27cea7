/** One job for the person who wrote its script: what it uses, what is wrong, and what helps. */

import { useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { isIdle } from "../../../../core/jobs/allocation.js";
import { diagnoseJob } from "../../../../core/jobs/diagnosis.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { isEnded, parseRunName } from "../../../../core/model/jobs/scheduler.js";
import type { JobAnswer, ShownJob } from "../../../api/jobs.js";
import type { FiringIncident } from "../../../api/responses.js";
import { valuesCsv } from "../../../chart/csv.js";
import { getJob } from "../../data/api.js";
import { lifeOf } from "../../data/job-usage.js";
import { overview } from "../../data/live.js";
import { canSignIn, me } from "../../data/me.js";
import { useTimeline } from "../../data/timeline.js";
import { useAnswer } from "../../data/use-response.js";
import { address, linkTo, linkToHost } from "../../frame/address.js";
import { signInLink } from "../../frame/user-menu.jsx";
import { Copyable, CopyLink } from "../../parts/copyable.jsx";
import { CsvButton } from "../../parts/csv-button.jsx";
import { seriesStyle } from "../../parts/key.jsx";
import { Pending } from "../../parts/pending.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { TimeFrame } from "../../time/columns.jsx";
import { formatTime } from "../../time/format.js";
import { formatRange } from "../../time/range.js";
import { nowMs, range, useDefaultRange, view } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { STARTING_MS } from "../cluster/carpet/job-pieces.js";
import { formatHosts } from "../compare/chosen-hosts.js";
import { STATE_WORDS } from "../jobs/job-text.js";
import { barsOf, isShared } from "./bars.js";
import { JobCharts } from "./job-charts.jsx";
import { mailTo } from "./job-mail.js";
import type { Measured } from "./job-metrics.js";
import { coreHoursOf, JobRuns, useEnergy } from "./job-runs.jsx";
import { useMeasured } from "./use-measured.js";
import { describeDiagnosis, type Verdict } from "./verdict.js";
import "./job.css";

export function JobPage() {
  const [, ...names] = address.value.path;
  const [id = "", cluster] = names.reverse();
  const { answer, error, status, retry } = useAnswer(JSON.stringify(names), (signal) => getJob(cluster, id, signal), {
    ignoresAlerts: true,
  });
  const { startMs = 0, endMs = 0 } = answer?.job ?? {};
  const life = useMemo(() => {
    const whole = endMs === 0 ? { sinceMs: startMs } : lifeOf({ startMs }, endMs);
    return startMs === 0 ? undefined : { range: whole, label: "Whole job" };
  }, [startMs, endMs]);
  const isReady = useDefaultRange(life);
  if (status === 404 || status === 400) return <NoJob id={parseRunName(id).name} />;
  if (answer === undefined || !isReady) return <Pending error={error} retry={retry} />;
  return <Job key={answer.job.run} answer={answer} />;
}

/** The same for jobs that do not exist and jobs that the reader may not see. */
function NoJob({ id }: { id: string }) {
  return (
    <section class="empty" data-testid="not-found">
      <h1>Job {id} not found</h1>
      <p class="quiet">It has not started yet, ended too long ago, or you may not see it.</p>
      <p>
        {canSignIn() && (
          <>
            <a href={signInLink()}>Sign in</a> ·{" "}
          </>
        )}
        <a href={linkTo("/jobs")}>Jobs</a>
      </p>
    </section>
  );
}

function Job({ answer }: { answer: JobAnswer }) {
  const { job } = answer;
  const charts = useMeasured(job);
  const { shown, life, silences } = charts;
  const firing = useComputed(() => overview.value?.firing).value ?? [];
  const alerts = firing.filter((one) => !isEnded(job) && one.cluster === job.cluster && job.hosts.includes(one.host));
  const diagnosis = diagnoseJob(
    { ...answer, history: life, downtimes: silences, hasAlerts: alerts.length > 0 },
    nowMs(),
  );
  const verdict = describeDiagnosis(diagnosis, job);
  // The axis shows the alerts of the host that matters most.
  useTimeline(job.cluster || undefined, verdict.hosts?.[0] ?? job.hosts[0]);
  const hasEnergy = life !== undefined && !isShared(job, life);
  return (
    <article data-testid="job-page" data-job={job.id}>
      <Head job={job} life={life} hasEnergy={hasEnergy} />
      <Finding job={job} verdict={verdict} alerts={alerts} />
      <TimeFrame>
        <TimeBar>
          <p class="flow band-actions">
            <CopyLink />
            <CsvButton
              name={`job-${job.id}`}
              isDisabled={shown === undefined}
              csv={() => (shown ? csvOf(shown) : "")}
            />
          </p>
        </TimeBar>
        <JobCharts answer={answer} verdict={verdict} charts={charts} />
      </TimeFrame>
      <JobRuns answer={answer} hasEnergy={hasEnergy} />
    </article>
  );
}

function csvOf(shown: Measured): string {
  const columns = Object.entries(shown.metrics).flatMap(([name, { lines }]) =>
    lines.map(({ host, values }) => ({ name: `${host} ${name}`, values })),
  );
  return valuesCsv(shown, view.peek(), columns);
}

function Head({ job, life, hasEnergy }: { job: ShownJob; life: Measured | undefined; hasEnergy: boolean }) {
  const { id, name, user, hosts, cluster, state, startMs, endMs, limitMs } = job;
  const timeMs = nowMs();
  const time = (atMs: number) => formatTime(atMs, timeMs);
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
          {shownHosts(foldHosts(hosts))}
        </p>
      </div>
      <ul class="job-bars">
        {barsOf(job, life, timeMs).map(({ title, colour, share, value, note }, i) => (
          <li key={title} style={seriesStyle(colour)} data-testid="job-bar">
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
          <b class="job-state">{STATE_WORDS[state]}</b> {isEnded(job) && time(endMs)}
        </p>
        {startMs > 0 && <p>Started {time(startMs)}</p>}
        {!isEnded(job) && startMs > 0 && limitMs > 0 && <p>Ends by {time(startMs + limitMs)}</p>}
        <p>
          {plural(coreHoursOf(job), "core-hour")}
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
        <b>{tone === "good" ? "Use of its hosts" : tone === "quiet" ? "Not known" : "What is wrong"}</b>
        <br />
        {sinceMs !== undefined &&
          (sinceMs < job.startMs + STARTING_MS ? "from the start" : `since ${formatTime(sinceMs, timeMs)}`)}
      </p>
      <div>
        <h2>{headline}</h2>
        {evidence.map((line) => (
          <p key={line}>{line}</p>
        ))}
        {alerts.slice(0, ALERTS_MAX).map(({ id, host, trigger, fromMs }) => (
          <p key={id}>
            Alert on <a href={linkToHost(cluster, host, formatRange(range.value))}>{shownHosts(host)}</a>: {trigger}{" "}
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
          <a class="button" href={mailTo({ job, verdict, link: location.href, nowMs: timeMs })} data-testid="write-to">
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
