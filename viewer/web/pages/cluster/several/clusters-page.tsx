import { useComputed } from "@preact/signals";
import { formatValue } from "../../../../../core/chart/units.js";
import type { SummariesResponse } from "../../../../api/responses.js";
import { now } from "../../../data/clock.js";
import { clusters } from "../../../data/clusters.js";
import { overview } from "../../../data/live.js";
import { useTimeline } from "../../../data/timeline.js";
import { useClusterStrips } from "../../../data/use-cluster-strips.js";
import { getParameter, linkTo } from "../../../frame/address.js";
import { StripRow } from "../../../parts/strip-row.jsx";
import { formatCount, plural } from "../../../text/numbers.js";
import { Row, TimeFrame } from "../../../time/columns.jsx";
import { formatAge } from "../../../time/format.js";
import { TimeBar } from "../../../time/time-bar.jsx";
import { EventsRow } from "../events-row.jsx";
import { FiringLinks, HostsUp, listFiringIncidents } from "../now-band.jsx";
import { toSafeLink } from "./safe-link.js";

/** The multi-cluster overview: the combined state, the events, and one row per cluster. */
export function ClustersPage() {
  useTimeline();
  return (
    <>
      <AllClustersBand />
      <TimeFrame>
        <TimeBar />
        <EventsRow />
        <ClusterLines />
      </TimeFrame>
    </>
  );
}

/** Shows the current state of all clusters combined. */
function AllClustersBand() {
  const entries = [...clusters.value, ...(overview.value?.summaries ?? [])];
  const up = entries.reduce((sum, entry) => sum + entry.up, 0);
  const unknown = clusters.value.reduce((sum, { unanswered }) => sum + (unanswered?.up ?? 0), 0);
  const count = entries.reduce((sum, entry) => sum + entry.up + entry.down, unknown);
  return (
    <div class="now-band">
      <div>
        <h1>{plural(entries.length, "cluster")}</h1>
        <p class="quiet">
          {formatCount(up)} of {plural(count, "host")} up{unknown > 0 && `, ${formatCount(unknown)} unknown`}
        </p>
      </div>
      <FiringLinks firing={overview.value?.firing ?? []} />
    </div>
  );
}

/** Strip kinds in order of preference. Each row shows the first kind for which the cluster has metrics. */
const PREFERRED_STRIP_KINDS = ["cpu", "load"];

/**
 * Shows a row for each cluster, followed by the summary rows.
 * @param heightPx height of each row; defaults to the standard strip height
 */
export function ClusterLines({ heightPx }: { heightPx?: number }) {
  const names = useComputed(() => JSON.stringify(clusters.value.map(({ name }) => name))).value;
  return (
    <>
      {(JSON.parse(names) as string[]).map((name) => (
        <ClusterLine key={name} cluster={name} {...(heightPx === undefined ? {} : { heightPx })} />
      ))}
      <SummaryRows />
    </>
  );
}

function ClusterLine({ cluster, heightPx }: { cluster: string; heightPx?: number }) {
  const { steps, strips, error, retry } = useClusterStrips(cluster, PREFERRED_STRIP_KINDS);
  const shown = strips.find(({ strip }) => strip !== undefined);
  return (
    <StripRow
      kind={cluster}
      title={<a href={linkTo("/", { cluster })}>{cluster}</a>}
      detail={<HostsUp cluster={cluster} />}
      units={shown?.kind.units ?? ""}
      strip={shown?.strip}
      steps={steps}
      error={error}
      retry={retry}
      below={<FiringLinks firing={listFiringIncidents(cluster).filter((entry) => entry.cluster === cluster)} max={1} />}
      {...(heightPx === undefined ? {} : { heightPx })}
    />
  );
}

/** Shows summary-only grids and clusters, which have a current state but no hosts or history. */
export function SummaryRows() {
  const summaries = overview.value?.summaries ?? [];
  return (
    <>
      {summaries.map((entry) => (
        <SummaryRow key={`${entry.kind} ${entry.name}`} entry={entry} />
      ))}
    </>
  );
}

function SummaryRow({ entry }: { entry: SummariesResponse }) {
  const { kind, name, source, timeMs, live, up, down, cpus, load1 } = entry;
  const link = toSafeLink(entry.url);
  const loadPercent = load1 === null || !cpus ? null : (load1 / cpus) * 100;
  return (
    <Row
      testId="summary"
      title={
        // Open the link in a new window: the URL may be on this site, but it is not one of this app's pages.
        link === undefined ? (
          name
        ) : (
          <a href={link.href} target="_blank" rel="noreferrer" title={link.href}>
            {name}
          </a>
        )
      }
      detail={`${formatCount(up)} of ${plural(up + down, "host")} up`}
      reading={
        live && (
          <>
            <p class="reading-value">
              {formatValue(loadPercent, "%")} <small>load</small>
            </p>
            {cpus !== null && <p class="quiet">of {formatCount(cpus)} cores</p>}
            <MetricAverage entry={entry} />
          </>
        )
      }
    >
      <p class="summary-note" data-tone={live ? undefined : "critical"}>
        {live
          ? `${kind === "grid" ? "Grid" : "Cluster"}: only a summary is available, from ${source}`
          : `Silent: ${source} last reported it ${formatAge(now.value - timeMs)} ago`}
      </p>
    </Row>
  );
}

/** Shows the average of the metric named in the URL. Summaries do not include per-host values. */
function MetricAverage({ entry: { sum, num } }: { entry: SummariesResponse }) {
  const metric = getParameter("metric");
  if (metric === undefined || sum === null || num === 0) return null;
  const units = overview.value?.metrics.find(({ name }) => name === metric)?.units ?? "";
  return (
    <p class="quiet">
      average {metric}: {formatValue(sum / num, units)}
    </p>
  );
}
