/** The charts of a host: firing metrics first, then the standard strips, then small charts of all metrics. */

import { useEffect, useMemo } from "preact/hooks";
import type { Incident } from "../../../api/incidents.js";
import type { HostAnswer } from "../../../api/responses.js";
import { stripQuery } from "../../../chart/strip-query.js";
import { type MetricColumns, metricsOf, STRIPS, type StripKind, stripOf } from "../../../chart/strips.js";
import { type Earlier, withEarlier } from "../../data/earlier.js";
import { hostColumns, pastColumns } from "../../data/host-columns.js";
import { useHostColumns } from "../../data/use-host-columns.js";
import { useJobs } from "../../data/use-jobs.js";
import { useHostHistory } from "../../data/use-steps.js";
import { parameter } from "../../frame/address.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { stripDetail } from "../../parts/strip-detail.js";
import { STRIP_PX, StripRow, toneOf } from "../../parts/strip-row.jsx";
import { compareMs, view } from "../../time/time.js";
import { AllMetrics } from "./all-metrics.jsx";
import { alertsOfNow, alertsOfThen } from "./chart-alerts.js";
import { jobMates } from "./job-lanes.js";
import { JobsRow } from "./jobs-row.jsx";
import { MetricRow } from "./metric-row.jsx";

const HEIGHTS_PX: Readonly<Record<string, number>> = { cpu: 72 };

interface Props {
  readonly host: HostAnswer;
  /** Incidents within a past time range; undefined while the range is live. */
  readonly fired: readonly Incident[] | undefined;
  /** Called when the history has loaded and the layout is final. */
  readonly onSettled: () => void;
}

export function HostCharts({ host, fired, onSettled }: Props) {
  const { cluster, facts } = host;
  const { data, columns, error, retry } = useHostColumns(host);
  const before = useBefore(host);
  const known = useJobs({ cluster, host: facts.name });
  const jobs = known.answer?.jobs ?? [];
  // Unknown until the jobs have loaded.
  const mates = useMemo(
    () => (known.answer === undefined && known.error === "" ? undefined : jobMates(jobs, facts.name)),
    [known.answer, known.error],
  );
  const isSettled = data !== undefined;
  useEffect(() => {
    if (isSettled) onSettled();
  }, [isSettled]);

  const isKnown = (name: string) => host.metrics.some((metric) => metric.name === name);
  const subjects =
    fired === undefined ? alertsOfNow(host.alerts) : alertsOfThen(fired).filter(({ metric }) => isKnown(metric));
  const chosen = parameter("metric");
  const isExtra = chosen !== undefined && subjects.every(({ metric }) => metric !== chosen);
  const { toMs } = view.value;
  // Only those of the most severe alert: colours would mix.
  const spans = subjects
    .slice(0, 1)
    .flatMap((alert) => alert.spans.map((span) => ({ ...span, tone: toneOf(alert), toMs: span.toMs || toMs })));
  const above = new Set([...subjects.map(({ metric }) => metric), chosen]);
  const kinds = STRIPS.filter((kind) => isShown(kind, columns, above));
  const common = { host, columns, steps: data };
  const ofMetric = { ...common, mates, error, retry };
  return (
    <>
      {subjects.map((alert, i) => (
        <MetricRow key={alert.metric} {...ofMetric} alert={alert} metric={alert.metric} isFirst={i === 0} />
      ))}
      {isExtra && <MetricRow key={chosen} {...ofMetric} metric={chosen} />}
      {jobs.length > 0 && <JobsRow cluster={cluster} host={facts.name} jobs={jobs} />}
      {kinds.map((kind, i) => {
        const now = stripOf(kind, columns);
        const strip = now && withEarlier(now, data, before, (earlier) => stripOf(kind, earlier));
        return (
          <StripRow
            key={kind.id}
            kind={kind.id}
            title={kind.title}
            name={`${facts.name} ${kind.title}`}
            detail={stripDetail(kind, columns)}
            units={kind.units}
            queries={[stripQuery([kind], { cluster, host: facts.name })]}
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

/** A single metric that already has a chart above is not shown again. */
function isShown(kind: StripKind, columns: MetricColumns, above: ReadonlySet<string | undefined>): boolean {
  const [first = "", ...others] = metricsOf(kind);
  return columns.has(first) && (others.length > 0 || !above.has(first));
}

/** The same host a day or a week earlier; undefined while loading, or if nothing is compared. */
function useBefore(host: HostAnswer): Earlier | undefined {
  const { cluster, facts } = host;
  const earlierMs = compareMs.value;
  const { data } = useHostHistory(cluster, facts.name, { earlierMs, isWanted: earlierMs !== undefined });
  return useMemo(() => {
    if (earlierMs === undefined || data === undefined) return undefined;
    return { earlierMs, steps: data, columns: hostColumns(pastColumns(data, host.metrics), host, false) };
  }, [earlierMs, data]);
}
