import { useMemo } from "preact/hooks";
import { chooseStep } from "../../../../core/chart/choose-step.js";
import { computeRunTimeMs } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import { getChart } from "../../data/api.js";
import { clusters } from "../../data/clusters.js";
import { useResponse } from "../../data/use-response.js";
import { type LoadState, REFRESH_INTERVAL_MS, useChart } from "../../data/use-steps.js";
import { isDefaultRange, nowMs, view } from "../../time/time.js";
import { type Silences, useSilences } from "../cluster/carpet/silence.js";
import { buildHostPattern, buildJobQueries, type Measurements, toMeasurements } from "./job-metrics.js";

export interface LoadedCharts extends Omit<LoadState<unknown>, "data"> {
  /** Measurements for the visible range; undefined while loading. */
  readonly shown: Measurements | undefined;
  /** Measurements for the job's entire lifetime, so that findings do not depend on the zoom level. */
  readonly lifetime: Measurements | undefined;
  /** When each host was silent, in the order of the job's hosts. */
  readonly silences: Silences | undefined;
}

/** Maximum number of values per metric across all hosts. Large jobs therefore get fewer steps. */
const VALUES_MAX = 10_000;
const STEPS = { min: 60, max: 400 };
const NO_MEASUREMENTS: Measurements = { startMs: 0, stepMs: 1, count: 0, metrics: {}, averages: {} };

/** Loads the metrics of a job's hosts, both for the visible range and for the whole job. */
export function useMeasurements(job: ShownJob): LoadedCharts {
  const { cluster, run, startMs, endMs } = job;
  const hosts = useMemo(() => job.hosts, [job.hosts.join()]);
  const isEnabled = cluster !== "" && startMs > 0 && hosts.length > 0;
  const [queries, steps] = useMemo(() => {
    const all = clusters.peek().find(({ name }) => name === cluster)?.hosts ?? hosts;
    const { length } = buildHostPattern(hosts) === undefined ? all : hosts;
    return [buildJobQueries(job), Math.min(STEPS.max, Math.max(STEPS.min, VALUES_MAX / length))] as const;
  }, [hosts]);
  const getStepMs = (timeMs: number) => chooseStep(timeMs, REFRESH_INTERVAL_MS, steps);
  const options = { everyMs: getStepMs(view.value.toMs - view.value.fromMs), isEnabled };
  const { data, error, retry } = useChart(queries, options);
  const silences = useSilences(cluster, hosts, options);
  const time = { fromMs: startMs, toMs: endMs || undefined, stepMs: getStepMs(computeRunTimeMs(job, nowMs())) };
  const isZoomed = isEnabled && !isDefaultRange.value;
  const wholeJob = useResponse(isZoomed ? run : undefined, (signal) => getChart(queries, time, signal), {
    everyMs: 10 * 60_000,
    ignoresAlerts: true,
  }).response;
  const shown = useMemo(
    () => (isEnabled ? data && toMeasurements(data, job) : NO_MEASUREMENTS),
    [data, endMs, isEnabled],
  );
  const zoomedOut = useMemo(() => wholeJob && toMeasurements(wholeJob, job), [wholeJob]);
  const failure = error || (data?.results.find((result) => result.error !== undefined)?.error ?? "");
  // A failed query must not be mistaken for a metric that is not collected.
  const lifetime = isZoomed || failure !== "" ? zoomedOut : shown;
  return { shown: failure === "" ? shown : undefined, lifetime, silences, error: failure, retry };
}
