import { useEffect, useMemo } from "preact/hooks";
import type { Incident } from "../../../api/incidents.js";
import type { HostResponse } from "../../../api/responses.js";
import { buildStripQuery } from "../../../chart/strip-query.js";
import { createStrip, listStripMetrics, type MetricColumns, STRIPS, type StripKind } from "../../../chart/strips.js";
import { type EarlierPeriod, withEarlierPeriod } from "../../data/earlier.js";
import { buildHistoryColumns, buildHostColumns } from "../../data/host-columns.js";
import { useHostColumns } from "../../data/use-host-columns.js";
import { useJobs } from "../../data/use-jobs.js";
import { useHostHistory } from "../../data/use-steps.js";
import { getParameter } from "../../frame/address.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { getStripDetail } from "../../parts/strip-detail.js";
import { getAlertTone, STRIP_PX, StripRow } from "../../parts/strip-row.jsx";
import { compareMs, view } from "../../time/time.js";
import { AllMetrics } from "./all-metrics.jsx";
import { selectCurrentAlerts, selectPastAlerts } from "./chart-alerts.js";
import { findJobPeers } from "./job-lanes.js";
import { JobsRow } from "./jobs-row.jsx";
import { MetricRow } from "./metric-row.jsx";

const HEIGHTS_PX: Readonly<Record<string, number>> = { cpu: 72 };

interface Props {
  readonly host: HostResponse;
  /** Incidents within a past time range; undefined while the range is live. */
  readonly fired: readonly Incident[] | undefined;
  /** Called when the history has loaded and the layout is final. */
  readonly onSettled: () => void;
}

/** Shows a host's charts: firing metrics first, then the standard strips, then small charts for all metrics. */
export function HostCharts({ host, fired, onSettled }: Props) {
  const { cluster, facts } = host;
  const { data, columns, error, retry } = useHostColumns(host);
  const before = useEarlierHistory(host);
  const jobsRequest = useJobs({ cluster, host: facts.name });
  const jobs = jobsRequest.response?.jobs ?? [];
  // This is undefined until the jobs have loaded.
  const peers = useMemo(
    () => (jobsRequest.response === undefined && jobsRequest.error === "" ? undefined : findJobPeers(jobs, facts.name)),
    [jobsRequest.response, jobsRequest.error],
  );
  const isSettled = data !== undefined;
  useEffect(() => {
    if (isSettled) onSettled();
  }, [isSettled]);

  const hasMetric = (name: string) => host.metrics.some((metric) => metric.name === name);
  const subjects =
    fired === undefined
      ? selectCurrentAlerts(host.alerts)
      : selectPastAlerts(fired).filter(({ metric }) => hasMetric(metric));
  const chosen = getParameter("metric");
  const isExtra = chosen !== undefined && subjects.every(({ metric }) => metric !== chosen);
  const { toMs } = view.value;
  // Mark only the periods of the most severe alert; otherwise the colours would mix.
  const spans = subjects
    .slice(0, 1)
    .flatMap((alert) => alert.spans.map((span) => ({ ...span, tone: getAlertTone(alert), toMs: span.toMs || toMs })));
  const above = new Set([...subjects.map(({ metric }) => metric), chosen]);
  const kinds = STRIPS.filter((kind) => isShown(kind, columns, above));
  const common = { host, columns, steps: data };
  const metricProps = { ...common, peers, error, retry };
  return (
    <>
      {subjects.map((alert, i) => (
        <MetricRow key={alert.metric} {...metricProps} alert={alert} metric={alert.metric} isFirst={i === 0} />
      ))}
      {isExtra && <MetricRow key={chosen} {...metricProps} metric={chosen} />}
      {jobs.length > 0 && <JobsRow cluster={cluster} host={facts.name} jobs={jobs} />}
      {kinds.map((kind, i) => {
        const now = createStrip(kind, columns);
        const strip = now && withEarlierPeriod(now, data, before, (earlier) => createStrip(kind, earlier));
        return (
          <StripRow
            key={kind.id}
            kind={kind.id}
            title={kind.title}
            name={`${facts.name} ${kind.title}`}
            detail={getStripDetail(kind, columns)}
            units={kind.units}
            queries={[buildStripQuery([kind], { cluster, host: facts.name })]}
            heightPx={HEIGHTS_PX[kind.id] ?? STRIP_PX}
            strip={strip}
            steps={data}
            spans={spans}
            foot={i === 0 && subjects.length === 0 && <HistoryStart strip={strip} steps={data} />}
            error={error}
            retry={retry}
          />
        );
      })}
      <AllMetrics {...common} spans={spans} subject={subjects[0]?.metric} />
    </>
  );
}

/** Returns whether to show a strip. A single-metric strip is omitted if that metric is already charted above. */
function isShown(kind: StripKind, columns: MetricColumns, above: ReadonlySet<string | undefined>): boolean {
  const [first = "", ...others] = listStripMetrics(kind);
  return columns.has(first) && (others.length > 0 || !above.has(first));
}

/**
 * Loads the same host's history from a day or a week earlier. Returns undefined while loading, or if no comparison is
 * selected.
 */
function useEarlierHistory(host: HostResponse): EarlierPeriod | undefined {
  const { cluster, facts } = host;
  const earlierMs = compareMs.value;
  const { data } = useHostHistory(cluster, facts.name, { earlierMs, isEnabled: earlierMs !== undefined });
  return useMemo(() => {
    if (earlierMs === undefined || data === undefined) return undefined;
    return { earlierMs, steps: data, columns: buildHostColumns(buildHistoryColumns(data, host.metrics), host, false) };
  }, [earlierMs, data]);
}
