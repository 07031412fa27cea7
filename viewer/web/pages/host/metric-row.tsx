import { useEffect, useMemo, useRef } from "preact/hooks";
import { formatValue, toReading } from "../../../../core/chart/units.js";
import { compareHosts } from "../../../../core/model/hosts/host-list.js";
import { METRIC_NAME } from "../../../../core/promql/labels.js";
import { quoteString } from "../../../../core/promql/parse/literals.js";
import type { HostHistoryResponse } from "../../../api/chart.js";
import type { HostResponse } from "../../../api/responses.js";
import { buildSelector } from "../../../chart/strip-query.js";
import { createPlainStrip, type Layer, type MetricColumns, type Strip } from "../../../chart/strips.js";
import { clusters } from "../../data/clusters.js";
import { getDisplayUnits, isCounter } from "../../data/host-columns.js";
import { resample } from "../../data/join.js";
import { timeline } from "../../data/timeline.js";
import { useChart } from "../../data/use-steps.js";
import { linkTo, linkToCurrentPage } from "../../frame/address.js";
import { HistoryStart } from "../../parts/history-start.jsx";
import {
  getAlertTone,
  getReadingValue,
  type MarkedSpan,
  StripRow,
  type StripRowProps,
} from "../../parts/strip-row.jsx";
import { useIsFiring } from "../../parts/use-is-firing.js";
import { plural } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { formatAge } from "../../time/format.js";
import { view } from "../../time/time.js";
import { buildHostPatterns, formatHosts } from "../compare/chosen-hosts.js";
import { AlsoChanged } from "./also-changed.jsx";
import type { ChartAlert } from "./chart-alerts.js";
import { formatFiringPeriods } from "./fired-text.js";

interface Props {
  readonly host: HostResponse;
  readonly columns: MetricColumns;
  readonly steps: HostHistoryResponse | undefined;
  readonly error: string;
  readonly retry: () => void;
  /** The other hosts allocated to the job running on this host; undefined while loading. */
  readonly peers: readonly string[] | undefined;
  readonly metric: string;
  /** The alert that caused the metric to be shown. */
  readonly alert?: ChartAlert;
  readonly isFirst?: boolean;
}

const FIRST_ROW_PX = 170;
const OTHER_ROWS_PX = 90;
/** Minimum number of other hosts needed to draw a band. */
const OTHER_HOSTS_MIN = 3;

/** Charts a metric that has a firing alert or that the user selected, and compares it with other hosts. */
export function MetricRow({ host, columns, steps, error, retry, peers, metric, alert, isFirst = false }: Props) {
  const definition = host.metrics.find(({ name }) => name === metric);
  const units = definition === undefined ? "" : getDisplayUnits(definition);
  // Counters are shown as rates, to match the metric's column.
  const toDisplayQuery = (series: string) =>
    definition !== undefined && isCounter(definition) ? `rate(${series}[5m])` : series;
  const others = useOthersBand(host, metric, toDisplayQuery, steps, peers);
  const column = columns.get(metric);
  const strip = useMemo((): Strip | undefined => {
    if (column === undefined) return undefined;
    const line: Layer = { label: host.facts.name, colour: 1, shape: "line", ...column };
    return createPlainStrip(metric, units, others === undefined ? [line] : [line, others]);
  }, [column, others, units]);
  const row = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (alert === undefined) row.current?.scrollIntoView({ block: "nearest" });
  }, [metric]);
  const isFiring = useIsFiring(alert?.spans, steps);
  const limits = useMemo(() => createLimits(alert, units), [alert?.limit, alert?.recovery, alert?.forMs, units]);
  return (
    <div
      ref={row}
      class="metric-row"
      data-testid="metric-row"
      data-metric={metric}
      data-tone={alert && getAlertTone(alert)}
      data-fires={isFiring ? "" : undefined}
    >
      <StripRow
        kind="metric"
        title={metric}
        name={`${host.facts.name} ${metric}`}
        detail={
          <>
            {definition !== undefined && definition.title !== metric && `${definition.title} `}
            <span class="keys">
              <i class="key own-key" /> {shortenHosts(host.facts.name)}
            </span>
            {others !== undefined && (
              <span class="keys" title="Nine out of ten of these hosts are within the band">
                <i class="key others-key" />{" "}
                {hasEnoughPeers(peers) ? `${plural(peers.length, "host")} in the same job` : "most other hosts"}
              </span>
            )}
            {alert === undefined && <a href={linkToCurrentPage({ metric: undefined })}>Close</a>}
          </>
        }
        units={units}
        queries={[
          toDisplayQuery(buildSelector({ [METRIC_NAME]: metric, cluster: host.cluster, host: host.facts.name })),
        ]}
        heightPx={isFirst ? FIRST_ROW_PX : OTHER_ROWS_PX}
        strip={strip}
        steps={steps}
        error={error}
        retry={retry}
        limits={limits}
        spans={alert === undefined ? [] : listMarkedSpans(alert)}
        foot={isFirst && <HistoryStart strip={strip} steps={steps} />}
        below={
          <>
            {others !== undefined && steps !== undefined && (
              <OthersRange host={host} metric={metric} units={units} others={others} steps={steps} peers={peers} />
            )}
            {isFirst && alert !== undefined && <AlsoChanged host={host} alert={alert} />}
          </>
        }
      />
    </div>
  );
}

function createLimits(alert: ChartAlert | undefined, units: string): NonNullable<StripRowProps["limits"]> {
  if (alert?.limit === undefined) return [];
  const { limit: value, recovery, forMs } = alert;
  const limitText = `limit ${formatValue(value, units)}`;
  const label = forMs > 0 ? `${limitText} for ${formatAge(forMs)}` : limitText;
  const limit = { value, tone: getAlertTone(alert), label };
  if (recovery === undefined) return [limit];
  const endLabel = `recovers ${recovery < value ? "below" : "above"} ${formatValue(recovery, units)}`;
  return [limit, { value: recovery, tone: "quiet", label: endLabel }];
}

/** Lists the alert's firing periods, plus the firing periods of other incidents with the same trigger. */
function listMarkedSpans(alert: ChartAlert): MarkedSpan[] {
  const { toMs } = view.value;
  const tone = getAlertTone(alert);
  const earlier = timeline.value.spans.filter(
    ({ kind, trigger, fromMs }) =>
      kind === "alert" && trigger === alert.trigger && !alert.spans.some((span) => span.fromMs === fromMs),
  );
  return [
    ...earlier.map((span): MarkedSpan => ({ tone: "quiet", fromMs: span.fromMs, toMs: span.toMs || toMs })),
    ...alert.spans.map((span, i): MarkedSpan => {
      const marked = { tone, fromMs: span.fromMs, toMs: span.toMs || toMs, isOfLines: true };
      // If the alert fired repeatedly, there is room for only one label.
      return i === 0 ? { ...marked, label: formatFiringPeriods([span], toMs) } : marked;
    }),
  ];
}

/**
 * Returns whether the host's job has enough other hosts to compare with. Hosts in the same job make the best baseline
 * because they do the same work. If there is no job or the job is too small, the whole cluster is used instead.
 */
function hasEnoughPeers(peers: readonly string[] | undefined): peers is readonly string[] {
  return peers !== undefined && peers.length >= OTHER_HOSTS_MIN;
}

/** Loads the band between the 5th and 95th percentiles of the other hosts. */
function useOthersBand(
  host: HostResponse,
  metric: string,
  toDisplayQuery: (series: string) => string,
  steps: HostHistoryResponse | undefined,
  peers: readonly string[] | undefined,
): Layer | undefined {
  const { cluster, facts } = host;
  const count = clusters.value.find(({ name }) => name === cluster)?.hosts.length ?? 0;
  // If there are too many hosts for one pattern, the first pattern is a large enough sample.
  const [pattern] = hasEnoughPeers(peers) ? buildHostPatterns(peers) : [];
  const matcher = pattern === undefined ? `host!=${quoteString(facts.name)}` : `host=~${quoteString(pattern)}`;
  const others = toDisplayQuery(buildSelector({ [METRIC_NAME]: metric, cluster }, [matcher]));
  const { data } = useChart([`quantile(0.05, ${others})`, `quantile(0.95, ${others})`], {
    isEnabled: peers !== undefined && count > OTHER_HOSTS_MIN,
  });
  return useMemo(() => {
    const [low, high] = data?.results.map(({ series }) => series[0]?.values) ?? [];
    if (data === undefined || steps === undefined || low === undefined || high === undefined) return undefined;
    const [lower, values] = [resample(low, data, steps), resample(high, data, steps)];
    return { label: "others", colour: 7, shape: "band", values, lower };
  }, [data, steps]);
}

interface OthersProps {
  readonly host: HostResponse;
  readonly metric: string;
  readonly units: string;
  readonly others: Layer;
  readonly steps: HostHistoryResponse;
  readonly peers: readonly string[] | undefined;
}

/** Shows the other hosts' value range at the cursor: "others 67 to 69 °C". */
function OthersRange({ host, metric, units, others, steps, peers }: OthersProps) {
  const [low, high] = [others.lower ?? [], others.values].map((values) => getReadingValue({ values }, steps));
  const hosts = formatHosts(hasEnoughPeers(peers) ? [host.facts.name, ...peers] : listNeighbours(host));
  const [from, to] = [toReading(low, units), toReading(high, units)];
  // Shared units are written only once: "67 to 69 °C".
  const lowText = from.units === to.units ? from.number : formatValue(low, units);
  return (
    <p class="quiet">
      {low !== undefined && high !== undefined && `others ${lowText} to ${formatValue(high, units)} · `}
      <a href={linkTo("/compare", { cluster: host.cluster, hosts, metric })}>compare</a>
    </p>
  );
}

const NEIGHBOURS = 3;

/**
 * Lists the host and its neighbours in name order. Neighbouring hosts are usually in the same rack and of the same
 * type.
 */
function listNeighbours({ cluster, facts }: HostResponse): string[] {
  const hosts = [...(clusters.value.find(({ name }) => name === cluster)?.hosts ?? [])].sort(compareHosts);
  const index = hosts.indexOf(facts.name);
  return hosts.slice(Math.max(0, index - NEIGHBOURS), index + NEIGHBOURS + 1);
}
