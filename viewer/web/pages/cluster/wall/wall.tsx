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
import { FiringLinks, listFiringIncidents } from "../now-band.jsx";
import { ClusterLines } from "../several/clusters-page.jsx";
import "./wall.css";

/** Maximum number of alerts shown. With more, the text would be too small to read. */
const ALERTS_MAX = 2;
/** Maximum title length at full size. Longer names use a smaller font and may wrap. */
const TITLE_LENGTH = 7;
const STRIP_PX = 60;
/** Total height for the rows of all clusters, including the gaps between them. */
const LINES_PX = 650;
const SUMMARY_PX = 66;
const LINE_GAP_PX = 11;
const LINE_PX_MIN = 30;

/**
 * Shows the cluster on a wall display. The view is readable from four metres, has no controls and always fits on one
 * screen.
 */
export function Wall() {
  const name = useComputed(() => shownCluster.value?.name).value;
  const zoom = useZoom();
  const linePx = useComputed(() => {
    const freePx = LINES_PX - SUMMARY_PX * (overview.value?.summaries.length ?? 0);
    return Math.max(LINE_PX_MIN, freePx / Math.max(1, clusters.value.length) - LINE_GAP_PX);
  }).value;
  useTimeline(name);
  const isLoaded = useComputed(() => overview.value !== undefined).value;
  if (!isLoaded) return <Pending />;
  return (
    // The wall display does not respond to mouse or keyboard input.
    <main class="wall" style={{ zoom }} inert data-testid="wall">
      <WallBand cluster={name} />
      <TimeFrame>
        <Axis />
        {name === undefined ? <ClusterLines heightPx={linePx} /> : <WallCluster key={name} cluster={name} />}
      </TimeFrame>
    </main>
  );
}

/** The strips to show if power is measured. */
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
  // While no source is responding, hosts are shown in their last known state.
  const isCurrent = connected.value && !(shown.length > 0 && shown.every(({ unanswered }) => unanswered !== undefined));
  const up = shown.reduce((sum, item) => sum + item.up + (item.unanswered?.up ?? 0), 0);
  const count = shown.reduce((sum, item) => sum + item.down, up);
  const firing = cluster === undefined ? (overview.value?.firing ?? []) : listFiringIncidents(cluster);
  const title = cluster ?? plural(shown.length, "cluster");
  const lastDataMs = Math.max(0, ...shown.map(({ frameTimeMs, unanswered }) => unanswered?.sinceMs ?? frameTimeMs));
  return (
    <header class="now-band" data-stale={isCurrent ? undefined : ""}>
      <h1 data-long={title.length > TITLE_LENGTH ? "" : undefined}>{title}</h1>
      <FiringLinks firing={firing} max={ALERTS_MAX} />
      <div class="wall-hosts">
        <p>
          {formatCount(up)} of {formatCount(count)} up
        </p>
        {cluster !== undefined && <JobCounts cluster={cluster} />}
      </div>
      <p class="wall-clock" data-testid="clock">
        {isCurrent
          ? formatClock(now.value)
          : lastDataMs > 0
            ? `no data since ${formatTime(lastDataMs, now.value)}`
            : "no data"}
      </p>
    </header>
  );
}

/** Shows "24 jobs, 27 waiting", or nothing if there is no scheduler. */
function JobCounts({ cluster }: { cluster: string }) {
  const { response } = useJobs({ cluster, limit: 1 });
  const schedulers = response?.schedulers.filter(({ clusters }) => clusters.includes(cluster)) ?? [];
  if (response === undefined || schedulers.length === 0) return null;
  const waiting = schedulers.reduce((sum, item) => sum + (item.waiting?.count ?? 0), 0);
  return (
    <p class="quiet">
      {plural(response.running, "job")}
      {waiting > 0 && `, ${formatCount(waiting)} waiting`}
    </p>
  );
}

/**
 * Logical size of the wall display, which is zoomed to fit the screen. The smallest text (11 px) becomes 20 px on a
 * screen 1,440 pixels tall.
 */
const HEIGHT_PX = 792;
const WIDTH_PX = 1_300;

const computeZoom = () => Math.min(innerHeight / HEIGHT_PX, innerWidth / WIDTH_PX);

function useZoom(): number {
  const [zoom, setZoom] = useState(computeZoom);
  useEffect(() => {
    const resize = () => setZoom(computeZoom());
    addEventListener("resize", resize);
    return () => removeEventListener("resize", resize);
  }, []);
  return zoom;
}
