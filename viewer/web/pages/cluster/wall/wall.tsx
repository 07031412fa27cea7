/** The cluster on a wall display: readable from four metres, without controls, and always on one screen. */

import { useComputed } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { now } from "../../../data/clock.js";
import { clusters, shownCluster } from "../../../data/clusters.js";
import { connected, overview } from "../../../data/live.js";
import { useTimeline } from "../../../data/timeline.js";
import { useClusterStrips } from "../../../data/use-cluster-strips.js";
import { useJobs } from "../../../data/use-jobs.js";
import { Pending } from "../../../parts/pending.jsx";
import { StripRow } from "../../../parts/strip-row.jsx";
import { formatCount, plural } from "../../../text/numbers.js";
import { TimeFrame } from "../../../time/columns.jsx";
import { formatClock, formatTime } from "../../../time/format.js";
import { Axis } from "../../../time/time-bar.jsx";
import { HostCarpet } from "../carpet/carpet.jsx";
import { FiringLinks, firingIn } from "../now-band.jsx";
import { ClusterLines } from "../several/clusters-page.jsx";
import "./wall.css";

/** More would be too small to be read. */
const ALERTS_MAX = 2;
/** A longer name is smaller, and may take several lines. */
const TITLE_LENGTH = 7;
const STRIP_PX = 60;
/** Height for the lines of all clusters, with the gaps between them. */
const LINES_PX = 650;
const SUMMARY_PX = 66;
const LINE_GAP_PX = 11;
const LINE_PX_MIN = 30;

export function Wall() {
  const name = useComputed(() => shownCluster.value?.name).value;
  const zoom = useZoom();
  const linePx = useComputed(() => {
    const freePx = LINES_PX - SUMMARY_PX * (overview.value?.summaries.length ?? 0);
    return Math.max(LINE_PX_MIN, freePx / Math.max(1, clusters.value.length) - LINE_GAP_PX);
  }).value;
  useTimeline(name);
  const isKnown = useComputed(() => overview.value !== undefined).value;
  if (!isKnown) return <Pending />;
  return (
    // Nothing on it reacts to the mouse or the keyboard.
    <main class="wall" style={{ zoom }} inert data-testid="wall">
      <WallBand cluster={name} />
      <TimeFrame>
        <Axis />
        {name === undefined ? <ClusterLines heightPx={linePx} /> : <WallCluster key={name} cluster={name} />}
      </TimeFrame>
    </main>
  );
}

/** CPU use, and power if it is measured. */
const STRIPS = ["cpu", "power"];
const STRIPS_WITHOUT_POWER = ["cpu", "memory"];

function WallCluster({ cluster }: { cluster: string }) {
  const hasPower = useComputed(() => overview.value?.metrics.some(({ name }) => name === "power") === true).value;
  const { steps, strips, error } = useClusterStrips(cluster, hasPower ? STRIPS : STRIPS_WITHOUT_POWER);
  return (
    <>
      {strips.map(({ kind, strip }) => (
        <StripRow
          key={kind.id}
          title={kind.title}
          units={kind.units}
          strip={strip}
          steps={steps}
          heightPx={STRIP_PX}
          error={error}
        />
      ))}
      <HostCarpet cluster={cluster} isOnWall />
    </>
  );
}

function WallBand({ cluster }: { cluster: string | undefined }) {
  const shown = clusters.value.filter(({ name }) => cluster === undefined || name === cluster);
  // While no source responds, hosts are shown as they were.
  const isCurrent = connected.value && !(shown.length > 0 && shown.every(({ unanswered }) => unanswered !== undefined));
  const up = shown.reduce((sum, one) => sum + one.up + (one.unanswered?.up ?? 0), 0);
  const count = shown.reduce((sum, one) => sum + one.down, up);
  const firing = cluster === undefined ? (overview.value?.firing ?? []) : firingIn(cluster);
  const title = cluster ?? plural(shown.length, "cluster");
  const takenMs = Math.max(0, ...shown.map(({ frameTimeMs, unanswered }) => unanswered?.sinceMs ?? frameTimeMs));
  return (
    <header class="now-band" data-stale={isCurrent ? undefined : ""}>
      <h1 data-long={title.length > TITLE_LENGTH ? "" : undefined}>{title}</h1>
      <FiringLinks firing={firing} most={ALERTS_MAX} />
      <div class="wall-hosts">
        <p>
          {formatCount(up)} of {formatCount(count)} up
        </p>
        {cluster !== undefined && <JobCounts cluster={cluster} />}
      </div>
      <p class="wall-clock" data-testid="clock">
        {isCurrent
          ? formatClock(now.value)
          : takenMs > 0
            ? `no data since ${formatTime(takenMs, now.value)}`
            : "no data"}
      </p>
    </header>
  );
}

/** "24 jobs, 27 waiting"; nothing without a scheduler. */
function JobCounts({ cluster }: { cluster: string }) {
  const { answer } = useJobs({ cluster, limit: 1 });
  const own = answer?.schedulers.filter(({ clusters }) => clusters.includes(cluster)) ?? [];
  if (answer === undefined || own.length === 0) return null;
  const waiting = own.reduce((sum, one) => sum + (one.waiting?.count ?? 0), 0);
  return (
    <p class="quiet">
      {plural(answer.running, "job")}
      {waiting > 0 && `, ${formatCount(waiting)} waiting`}
    </p>
  );
}

/** Every screen shows this much, zoomed to its size: the smallest text, 11 px, becomes 20 px on 1,440 lines. */
const HEIGHT_PX = 792;
const WIDTH_PX = 1_300;

const zoomNow = () => Math.min(innerHeight / HEIGHT_PX, innerWidth / WIDTH_PX);

function useZoom(): number {
  const [zoom, setZoom] = useState(zoomNow);
  useEffect(() => {
    const resize = () => setZoom(zoomNow());
    addEventListener("resize", resize);
    return () => removeEventListener("resize", resize);
  }, []);
  return zoom;
}
