/** One metric of the host as a strip, compared with other hosts: one that fires, or that the reader has chosen. */
import { useEffect, useMemo, useRef } from "preact/hooks";
import { formatValue, readingOf } from "../../../../core/chart/units.js";
import { compareHosts } from "../../../../core/model/hosts/host-list.js";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import { quoted } from "../../../../core/promql/parse/literals.js";
import type { HostHistoryAnswer } from "../../../api/chart.js";
import type { HostAnswer } from "../../../api/responses.js";
import { selector } from "../../../chart/strip-query.js";
import { type Layer, type MetricColumns, plainStrip, type Strip } from "../../../chart/strips.js";
import { clusters } from "../../data/clusters.js";
import { isCounter, shownUnits } from "../../data/host-columns.js";
import { onSteps } from "../../data/join.js";
import { timeline } from "../../data/timeline.js";
import { useChart } from "../../data/use-steps.js";
import { linkHere, linkTo } from "../../frame/address.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import { type MarkedSpan, StripRow, type StripRowProps, toneOf, valueAt } from "../../parts/strip-row.jsx";
import { useFires } from "../../parts/use-fires.js";
import { plural } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/format.js";
import { view } from "../../time/time.js";
import { formatHosts, hostExpressions } from "../compare/chosen-hosts.js";
import { AlsoChanged } from "./also-changed.jsx";
import type { ChartAlert } from "./chart-alerts.js";
import { firedText } from "./fired-text.js";

interface Props {
  readonly host: HostAnswer;
  readonly columns: MetricColumns;
  readonly steps: HostHistoryAnswer | undefined;
  readonly error: string;
  readonly retry: () => void;
  /** Other hosts of the job that runs on this one; undefined while loading. */
  readonly mates: readonly string[] | undefined;
  readonly metric: string;
  /** The alert for which it is shown. */
  readonly alert?: ChartAlert;
  readonly isFirst?: boolean;
}

const FIRST_PX = 170;
const OTHERS_PX = 90;
/** Fewer hosts do not make a band. */
const OTHERS_MIN = 3;

export function MetricRow({ host, columns, steps, error, retry, mates, metric, alert, isFirst = false }: Props) {
  const known = host.metrics.find(({ name }) => name === metric);
  const units = known === undefined ? "" : shownUnits(known);
  // Like the column: counters are shown as rates.
  const asShown = (series: string) => (known !== undefined && isCounter(known) ? `rate(${series}[5m])` : series);
  const others = useOthers(host, metric, asShown, steps, mates);
  const column = columns.get(metric);
  const strip = useMemo((): Strip | undefined => {
    if (column === undefined) return undefined;
    const line: Layer = { label: host.facts.name, colour: 1, shape: "line", ...column };
    return plainStrip(metric, units, others === undefined ? [line] : [line, others]);
  }, [column, others, units]);
  const row = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (alert === undefined) row.current?.scrollIntoView({ block: "nearest" });
  }, [metric]);
  const fires = useFires(alert?.spans, steps);
  const limits = useMemo(() => limitsOf(alert, units), [alert?.limit, alert?.recovery, alert?.forMs, units]);
  return (
    <div
      ref={row}
      class="metric-row"
      data-testid="metric-row"
      data-metric={metric}
      data-tone={alert && toneOf(alert)}
      data-fires={fires ? "" : undefined}
    >
      <StripRow
        kind="metric"
        title={metric}
        name={`${host.facts.name} ${metric}`}
        detail={
          <>
            {known !== undefined && known.title !== metric && `${known.title} `}
            <span class="keys">
              <i class="key own-key" /> {shownHosts(host.facts.name)}
            </span>
            {others !== undefined && (
              <span class="keys" title="Nine out of ten of them are within the band">
                <i class="key others-key" />{" "}
                {isOfJob(mates) ? `${plural(mates.length, "host")} of the same job` : "most other hosts"}
              </span>
            )}
            {alert === undefined && <a href={linkHere({ metric: undefined })}>Close</a>}
          </>
        }
        units={units}
        queries={[asShown(selector({ [METRIC_NAME]: metric, cluster: host.cluster, host: host.facts.name }))]}
        heightPx={isFirst ? FIRST_PX : OTHERS_PX}
        strip={strip}
        steps={steps}
        error={error}
        retry={retry}
        limits={limits}
        spans={alert === undefined ? [] : spansOf(alert)}
        foot={isFirst && <HistoryStart strip={strip} steps={steps} />}
        below={
          <>
            {others !== undefined && steps !== undefined && (
              <Others {...{ host, metric, units, others, steps, mates }} />
            )}
            {isFirst && alert !== undefined && <AlsoChanged host={host} alert={alert} />}
          </>
        }
      />
    </div>
  );
}

function limitsOf(alert: ChartAlert | undefined, units: string): NonNullable<StripRowProps["limits"]> {
  if (alert?.limit === undefined) return [];
  const { limit: value, recovery, forMs } = alert;
  const limitText = `limit ${formatValue(value, units)}`;
  const label = forMs > 0 ? `${limitText} for ${formatAge(forMs)}` : limitText;
  const limit = { value, tone: toneOf(alert), label };
  if (recovery === undefined) return [limit];
  const endLabel = `recovers ${recovery < value ? "below" : "above"} ${formatValue(recovery, units)}`;
  return [limit, { value: recovery, tone: "quiet", label: endLabel }];
}

/** When the alert fired, and its trigger in other incidents. */
function spansOf(alert: ChartAlert): MarkedSpan[] {
  const { toMs } = view.value;
  const tone = toneOf(alert);
  const earlier = timeline.value.spans.filter(
    ({ kind, trigger, fromMs }) =>
      kind === "alert" && trigger === alert.trigger && !alert.spans.some((span) => span.fromMs === fromMs),
  );
  return [
    ...earlier.map((span): MarkedSpan => ({ tone: "quiet", fromMs: span.fromMs, toMs: span.toMs || toMs })),
    ...alert.spans.map((span, i): MarkedSpan => {
      const own = { tone, fromMs: span.fromMs, toMs: span.toMs || toMs, isOfLines: true };
      // If it fires again and again, there is only room for one label.
      return i === 0 ? { ...own, label: firedText([span], toMs) } : own;
    }),
  ];
}

/** Hosts of the same job do the same work. Without a job, or with a small one, the host is compared with the whole cluster. */
function isOfJob(mates: readonly string[] | undefined): mates is readonly string[] {
  return mates !== undefined && mates.length >= OTHERS_MIN;
}

/** The band that contains nine out of ten other hosts. */
function useOthers(
  host: HostAnswer,
  metric: string,
  asShown: (series: string) => string,
  steps: HostHistoryAnswer | undefined,
  mates: readonly string[] | undefined,
): Layer | undefined {
  const { cluster, facts } = host;
  const count = clusters.value.find(({ name }) => name === cluster)?.hosts.length ?? 0;
  // If there are too many hosts for one expression, the first one covers enough of them.
  const [pattern] = isOfJob(mates) ? hostExpressions(mates) : [];
  const matcher = pattern === undefined ? `host!=${quoted(facts.name)}` : `host=~${quoted(pattern)}`;
  const others = asShown(selector({ [METRIC_NAME]: metric, cluster }, [matcher]));
  const { data } = useChart([`quantile(0.05, ${others})`, `quantile(0.95, ${others})`], {
    isWanted: mates !== undefined && count > OTHERS_MIN,
  });
  return useMemo(() => {
    const [low, high] = data?.results.map(({ series }) => series[0]?.values) ?? [];
    if (data === undefined || steps === undefined || low === undefined || high === undefined) return undefined;
    const [lower, values] = [onSteps(low, data, steps), onSteps(high, data, steps)];
    return { label: "others", colour: 7, shape: "band", values, lower };
  }, [data, steps]);
}

interface OthersProps {
  readonly host: HostAnswer;
  readonly metric: string;
  readonly units: string;
  readonly others: Layer;
  readonly steps: HostHistoryAnswer;
  readonly mates: readonly string[] | undefined;
}

/** "others 67 to 69 °C", at the cursor too. */
function Others({ host, metric, units, others, steps, mates }: OthersProps) {
  const [low, high] = [others.lower ?? [], others.values].map((values) => valueAt({ values }, steps));
  const hosts = formatHosts(isOfJob(mates) ? [host.facts.name, ...mates] : neighboursOf(host));
  const [from, to] = [readingOf(low, units), readingOf(high, units)];
  // "67 to 69 °C"
  const lowText = from.units === to.units ? from.number : formatValue(low, units);
  return (
    <p class="quiet">
      {low !== undefined && high !== undefined && `others ${lowText} to ${formatValue(high, units)} · `}
      <a href={linkTo("/compare", { cluster: host.cluster, hosts, metric })}>compare</a>
    </p>
  );
}

const NEIGHBOURS = 3;

/** The host and its neighbours by name, which mostly have the same rack and kind. */
function neighboursOf({ cluster, facts }: HostAnswer): string[] {
  const hosts = [...(clusters.value.find(({ name }) => name === cluster)?.hosts ?? [])].sort(compareHosts);
  const at = hosts.indexOf(facts.name);
  return hosts.slice(Math.max(0, at - NEIGHBOURS), at + NEIGHBOURS + 1);
}
