/** Several clusters, one row each. */
import { useComputed } from "@preact/signals";
import { formatValue } from "../../../../../core/chart/units.js";
import type { SummariesAnswer } from "../../../../api/responses.js";
import { now } from "../../../data/clock.js";
import { clusters } from "../../../data/clusters.js";
import { overview } from "../../../data/live.js";
import { useTimeline } from "../../../data/timeline.js";
import { useClusterStrips } from "../../../data/use-cluster-strips.js";
import { linkTo, parameter } from "../../../frame/address.js";
import { StripRow } from "../../../parts/strip-row.jsx";
import { formatCount, plural } from "../../../text/numbers.js";
import { Row, TimeFrame } from "../../../time/columns.jsx";
import { formatAge } from "../../../time/format.js";
import { TimeBar } from "../../../time/time-bar.jsx";
import { EventsRow } from "../events-row.jsx";
import { FiringLinks, firingIn, HostsUp } from "../now-band.jsx";
import { safeLink } from "./safe-link.js";

export function ClustersPage() {
  useTimeline();
  return (
    <>
      <AllNow />
      <TimeFrame>
        <TimeBar />
        <EventsRow />
        <ClusterLines />
      </TimeFrame>
    </>
  );
}

/** All clusters together, now. */
function AllNow() {
  const known = [...clusters.value, ...(overview.value?.summaries ?? [])];
  const up = known.reduce((sum, one) => sum + one.up, 0);
  const unknown = clusters.value.reduce((sum, { unanswered }) => sum + (unanswered?.up ?? 0), 0);
  const count = known.reduce((sum, one) => sum + one.up + one.down, unknown);
  return (
    <div class="now-band">
      <div>
        <h1>{plural(known.length, "cluster")}</h1>
        <p class="quiet">
          {formatCount(up)} of {plural(count, "host")} up{unknown > 0 && `, ${formatCount(unknown)} unknown`}
        </p>
      </div>
      <FiringLinks firing={overview.value?.firing ?? []} />
    </div>
  );
}

/** Of these, the first one that a cluster has metrics for is shown. */
const KINDS = ["cpu", "load"];

/** @param heightPx of each line; absent: the usual height of a strip */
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
  const { steps, strips, error, retry } = useClusterStrips(cluster, KINDS);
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
      below={<FiringLinks firing={firingIn(cluster).filter((one) => one.cluster === cluster)} most={1} />}
      {...(heightPx === undefined ? {} : { heightPx })}
    />
  );
}

/** Grids and clusters for which only summaries are known: they have a current state, but no hosts and no history. */
export function SummaryRows() {
  const summaries = overview.value?.summaries ?? [];
  return (
    <>
      {summaries.map((one) => (
        <SummaryRow key={`${one.kind} ${one.name}`} one={one} />
      ))}
    </>
  );
}

function SummaryRow({ one }: { one: SummariesAnswer }) {
  const { kind, name, source, timeMs, live, up, down, cpus, load1 } = one;
  const link = safeLink(one.url);
  const share = load1 === null || !cpus ? null : (load1 / cpus) * 100;
  return (
    <Row
      testId="summary"
      title={
        // In a new window: the address may be on this site, but it is not one of these pages.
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
              {formatValue(share, "%")} <small>load</small>
            </p>
            {cpus !== null && <p class="quiet">of {formatCount(cpus)} cores</p>}
            <ChosenMean one={one} />
          </>
        )
      }
    >
      <p class="summary-note" data-tone={live ? undefined : "critical"}>
        {live
          ? `${kind === "grid" ? "Grid" : "Cluster"}: only its summary is known, from ${source}`
          : `Silent: ${source} last reported it ${formatAge(now.value - timeMs)} ago`}
      </p>
    </Row>
  );
}

/** The average of the metric in the address, since the hosts themselves are not known. */
function ChosenMean({ one: { sum, num } }: { one: SummariesAnswer }) {
  const metric = parameter("metric");
  if (metric === undefined || sum === null || num === 0) return null;
  const units = overview.value?.metrics.find(({ name }) => name === metric)?.units ?? "";
  return (
    <p class="quiet">
      average {metric}: {formatValue(sum / num, units)}
    </p>
  );
}
