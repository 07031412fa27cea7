import { useComputed } from "@preact/signals";
import { useEffect, useMemo, useState } from "preact/hooks";
import { clusters, shownCluster } from "../../data/clusters.js";
import { describeMissingJobs, hasAllRunning } from "../../data/job-usage.js";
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
import { getSelectedFilter, JobsBand } from "./jobs-band.jsx";
import "./jobs.css";

/** The jobs page, which shows how well jobs utilise their hosts and explains low utilisation. */
export function JobsPage() {
  const cluster = useComputed(() => (shownCluster.value ?? clusters.value[0])?.name).value;
  useTimeline(cluster);
  // A server-side search is needed only if the running jobs do not fit in one response.
  const [isLarge, setLarge] = useState(false);
  const find = isLarge ? getSearchText() : undefined;
  const { response, error, retry } = useJobs({ cluster, find }, cluster !== undefined);
  useEffect(() => {
    if (response !== undefined && !hasAllRunning(response)) setLarge(true);
  }, [response]);
  if (cluster === undefined) return <NoHosts />;
  if (response === undefined) return <Pending error={error} retry={retry} />;
  if (response.schedulers.length + response.jobs.length === 0) return <NoScheduler hasToken={response.hasToken} />;
  return <ClusterJobs cluster={cluster} response={response} />;
}

const getSearchText = () => getSelectedFilter().text.trim() || undefined;

function ClusterJobs({ cluster, response }: { cluster: string; response: Jobs }) {
  const { isCut, schedulers } = response;
  const { state, text } = getSelectedFilter();
  const { shown, counts } = useMemo(() => filterJobs(response.jobs, state, text), [response, state, text]);
  // Unless the server has searched for this text, only the loaded jobs can be counted.
  const running = response.filter.find === getSearchText() ? response.running : counts.running;
  return (
    <article data-testid="jobs-page">
      <JobsBand cluster={cluster} shown={shown} isCut={isCut} schedulers={schedulers} counts={{ ...counts, running }} />
      <TimeFrame>
        <TimeBar>
          <CompareChoice />
        </TimeBar>
        <CoresRow cluster={cluster} />
        {isCut && (
          <p class="jobs-note quiet" data-testid="missing-jobs">
            {describeMissingJobs(response)}
          </p>
        )}
        <JobMap key={cluster} cluster={cluster} jobs={shown} isCut={isCut} />
        <JobTable cluster={cluster} jobs={shown} isCut={isCut} />
      </TimeFrame>
    </article>
  );
}

const CONFIG_SNIPPET = `sources:
  - { name: slurm, type: scheduler, scheduler: slurm }`;
const COMMAND = "grate viewer -c grate.yaml --state /var/lib/grate";

/** Explains how to configure a scheduler. */
function NoScheduler({ hasToken }: { hasToken: boolean }) {
  return (
    <section class="empty no-scheduler" data-testid="no-scheduler">
      <h1>{hasToken ? "No scheduler" : "No access to jobs"}</h1>
      <p class="quiet">
        {hasToken
          ? "Add these lines to the collector's configuration to read job data from Slurm. PBS, Grid Engine and custom files are also supported."
          : "Job data is not public: start the viewer as the collector's user, with its state directory."}
      </p>
      <Copyable text={hasToken ? CONFIG_SNIPPET : COMMAND} label={hasToken ? "Configuration" : "Command"} />
    </section>
  );
}
