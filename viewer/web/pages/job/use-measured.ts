/** Loads the metrics of a job's hosts. */
import { useMemo } from "preact/hooks";
import { stepFor } from "../../../../core/chart/step-for.js";
import { lengthMs } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import { getChart } from "../../data/api.js";
import { clusters } from "../../data/clusters.js";
import { useAnswer } from "../../data/use-response.js";
import { type Loaded, useChart, VALUES_EVERY_MS } from "../../data/use-steps.js";
import { isDefaultRange, nowMs, view } from "../../time/time.js";
import { type Silences, useSilences } from "../cluster/carpet/silence.js";
import { type Measured, measuredOf, patternOf, queriesOf } from "./job-metrics.js";

export interface LoadedCharts extends Omit<Loaded<unknown>, "data"> {
  /** For the shown time; undefined while loading. */
  readonly shown: Measured | undefined;
  /** Covers the whole job, so that its findings do not depend on the zoom. */
  readonly life: Measured | undefined;
  /** In the order of the job's hosts. */
  readonly silences: Silences | undefined;
}

/** Values of one metric on all hosts together: large jobs have fewer steps. */
const VALUES_MAX = 10_000;
const STEPS = { least: 60, most: 400 };
const NOTHING: Measured = { startMs: 0, stepMs: 1, count: 0, metrics: {}, averages: {} };

export function useMeasured(job: ShownJob): LoadedCharts {
  const { cluster, run, startMs, endMs } = job;
  const hosts = useMemo(() => job.hosts, [job.hosts.join()]);
  const isWanted = cluster !== "" && startMs > 0 && hosts.length > 0;
  const [queries, steps] = useMemo(() => {
    const all = clusters.peek().find(({ name }) => name === cluster)?.hosts ?? hosts;
    const { length } = patternOf(hosts) === undefined ? all : hosts;
    return [queriesOf(job), Math.min(STEPS.most, Math.max(STEPS.least, VALUES_MAX / length))] as const;
  }, [hosts]);
  const stepOf = (timeMs: number) => stepFor(timeMs, VALUES_EVERY_MS, steps);
  const options = { everyMs: stepOf(view.value.toMs - view.value.fromMs), isWanted };
  const { data, error, retry } = useChart(queries, options);
  const silences = useSilences(cluster, hosts, options);
  const time = { fromMs: startMs, toMs: endMs || undefined, stepMs: stepOf(lengthMs(job, nowMs())) };
  const isZoomed = isWanted && !isDefaultRange.value;
  const whole = useAnswer(isZoomed ? run : undefined, (signal) => getChart(queries, time, signal), {
    everyMs: 10 * 60_000,
    ignoresAlerts: true,
  }).answer;
  const shown = useMemo(() => (isWanted ? data && measuredOf(data, job) : NOTHING), [data, endMs, isWanted]);
  const zoomedOut = useMemo(() => whole && measuredOf(whole, job), [whole]);
  const failure = error || (data?.results.find((result) => result.error !== undefined)?.error ?? "");
  // A query that failed must not look like a metric that is not measured.
  const life = isZoomed || failure !== "" ? zoomedOut : shown;
  return { shown: failure === "" ? shown : undefined, life, silences, error: failure, retry };
}
