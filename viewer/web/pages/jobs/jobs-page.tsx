/** Whether jobs use their hosts, and if not, why. */
import { useComputed } from "@preact/signals";
import { useEffect, useMemo, useState } from "preact/hooks";
import { clusters, shownCluster } from "../../data/clusters.js";
import { hasAllRunning, missingJobsText } from "../../data/job-usage.js";
import { useTimeline } from "../../data/timeline.js";
import { type Jobs, useJobs } from "../../data/use-jobs.js";
import { Copyable } from "../../parts/copyable.jsx";
import { NoHosts, Pending } from "../../parts/pending.jsx";
import { TimeFrame } from "../../time/columns.jsx";
import { CompareChoice, TimeBar } from "../../time/time-bar.jsx";
import { CoresRow } from "./cores-row.jsx";
import { filterJobs } from "./filter.js";
import { JobMap } from "./job-map.jsx";
import { JobTable } from "./job-table.jsx";
import { chosenFilter, JobsBand } from "./jobs-band.jsx";
import "./jobs.css";

export function JobsPage() {
  const cluster = useComputed(() => (shownCluster.value ?? clusters.value[0])?.name).value;
  useTimeline(cluster);
  // Only if the running jobs do not fit in one answer can the server find more than the page has.
  const [isLarge, setLarge] = useState(false);
  const find = isLarge ? wantedText() : undefined;
  const { answer, error, retry } = useJobs({ cluster, find }, cluster !== undefined);
  useEffect(() => {
    if (answer !== undefined && !hasAllRunning(answer)) setLarge(true);
  }, [answer]);
  if (cluster === undefined) return <NoHosts />;
  if (answer === undefined) return <Pending error={error} retry={retry} />;
  if (answer.schedulers.length + answer.jobs.length === 0) return <NoScheduler hasToken={answer.hasToken} />;
  return <JobsOf cluster={cluster} answer={answer} />;
}

const wantedText = () => chosenFilter().text.trim() || undefined;

function JobsOf({ cluster, answer }: { cluster: string; answer: Jobs }) {
  const { isCut, schedulers } = answer;
  const { state, text } = chosenFilter();
  const { shown, counts } = useMemo(() => filterJobs(answer.jobs, state, text), [answer, state, text]);
  // Unless the server has searched for this text, only the loaded jobs can be counted.
  const running = answer.asked.find === wantedText() ? answer.running : counts.running;
  return (
    <article data-testid="jobs-page">
      <JobsBand {...{ cluster, shown, isCut, schedulers }} counts={{ ...counts, running }} />
      <TimeFrame>
        <TimeBar>
          <CompareChoice />
        </TimeBar>
        <CoresRow cluster={cluster} />
        {isCut && (
          <p class="jobs-note quiet" data-testid="missing-jobs">
            {missingJobsText(answer)}
          </p>
        )}
        <JobMap key={cluster} cluster={cluster} jobs={shown} isCut={isCut} />
        <JobTable cluster={cluster} jobs={shown} isCut={isCut} />
      </TimeFrame>
    </article>
  );
}

const LINES = `sources:
  - { name: slurm, type: scheduler, scheduler: slurm }`;
const COMMAND = "grate viewer -c grate.yaml --state /var/lib/grate";

/** Explains how to configure a scheduler. */
function NoScheduler({ hasToken }: { hasToken: boolean }) {
  return (
    <section class="empty no-scheduler" data-testid="no-scheduler">
      <h1>{hasToken ? "No scheduler" : "No access to jobs"}</h1>
      <p class="quiet">
        {hasToken
          ? "With these lines in its configuration the collector asks Slurm what runs where. PBS, Grid Engine and a file of your own work too."
          : "Job data is not public: start the viewer as the collector's user, with its state directory."}
      </p>
      <Copyable text={hasToken ? LINES : COMMAND} label={hasToken ? "Configuration" : "Command"} />
    </section>
  );
}
