import { computed, type ReadonlySignal, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatValue } from "../../../../core/chart/units.js";
import { computeIdleHostHours, computeUsedFraction, IDLE_FRACTION } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import type { ClusterColumns } from "../../../api/responses.js";
import { buildSelector } from "../../../chart/strip-query.js";
import { clusters, useServers } from "../../data/clusters.js";
import { useHostLocations } from "../../data/use-host-locations.js";
import { useChart } from "../../data/use-steps.js";
import { JobLink } from "../../parts/job-link.jsx";
import { plural } from "../../text/numbers.js";
import { nowMs, view } from "../../time/time.js";
import { BandNames } from "../cluster/carpet/band-names.jsx";
import { groupByRack, withoutServers } from "../cluster/carpet/blocks.js";
import { computeCodes } from "../cluster/carpet/codes.js";
import { useColours } from "../cluster/carpet/colours.js";
import { type AvailableSpace, computeLayout, getHistoryIntervalMs, type Layout } from "../cluster/carpet/layout.js";
import { chooseScale } from "../cluster/carpet/scale.js";
import {
  countSilentHosts,
  getSilenceCode,
  type Silences,
  usePlannedDowntime,
  useSilences,
} from "../cluster/carpet/silence.js";
import { useCanvas } from "../cluster/carpet/use-canvas.js";
import { findAllocations } from "./allocated-times.js";
import { JobBlocks } from "./job-blocks.jsx";
import { formatFraction, STATE_LABELS } from "./job-text.js";

/** Layout dimensions. Lines can be thin because there are no cells beside them. */
const DIMENSIONS: AvailableSpace = { gridPx: 252, linePxMin: 2 };

interface Props {
  /** The cluster name. It must not change; to show another cluster, remount the component with a different key. */
  readonly cluster: string;
  readonly jobs: readonly ShownJob[];
  /** Whether the job list is truncated. If so, the map also marks all periods in which a host was allocated. */
  readonly isCut: boolean;
}

/** Shows jobs as blocks on a host-by-time grid, next to a list of the most wasteful jobs. */
export function JobMap({ cluster, jobs, isCut }: Props) {
  const columns = useComputed(() => clusters.value.find(({ name }) => name === cluster));
  const version = useComputed(() => columns.value?.layout ?? 0).value;
  const hosts = useMemo(() => columns.peek()?.hosts ?? [], [version]);
  const locations = useHostLocations(cluster, hosts, version);
  const away = usePlannedDowntime(cluster, useComputed(() => columns.value?.down ?? 0).value);
  const { fromMs, toMs } = view.value;
  const everyMs = getHistoryIntervalMs(hosts.length, toMs - fromMs);
  const silences = useSilences(cluster, hosts, { everyMs });
  const query = `max by (host) (${buildSelector({ __name__: "node_allocated", cluster })})`;
  const { data } = useChart([query], { everyMs, isPastOnly: true, isEnabled: isCut });
  const unlisted = useMemo(() => (isCut && data ? findAllocations(data) : []), [data, isCut]);
  const servers = useServers(cluster);
  const layout = useMemo(() => {
    const unused = servers.filter((server) => !jobs.some((job) => job.hosts.includes(server)));
    return (
      locations && computeLayout(withoutServers(unused, hosts, groupByRack(hosts, locations.racks)), DIMENSIONS, 0)
    );
  }, [hosts, locations, servers, jobs]);
  if (layout === undefined) return null;
  return (
    <div class="carpet-body job-map">
      <BandNames layout={layout} hosts={hosts} />
      <JobBlocks jobs={jobs} hosts={hosts} layout={layout} unlisted={unlisted} silent={silences?.silent ?? []}>
        <SilentHosts columns={columns} hosts={hosts} layout={layout} silences={silences} away={away} />
      </JobBlocks>
      <WasteList jobs={jobs} isCut={isCut} silent={silences?.silent ?? []} />
    </div>
  );
}

interface SilentHostsProps {
  readonly columns: ReadonlySignal<ClusterColumns | undefined>;
  readonly hosts: readonly string[];
  readonly layout: Layout;
  readonly silences: Silences | undefined;
  readonly away: ReadonlySet<string>;
}

/** A placeholder scale, since no values are shown. */
const PLACEHOLDER_SCALE = chooseScale("up", "", []);

/** Marks the periods when hosts were down, on top of the job blocks. */
function SilentHosts({ columns, hosts, layout, silences, away }: SilentHostsProps) {
  const history = useMemo(() => silences && { ...silences, values: [], isComplete: true }, [silences]);
  const codes = useMemo(
    () => history && computeCodes(history, { hosts, cores: [], scale: PLACEHOLDER_SCALE }),
    [history, hosts],
  );
  const live = useMemo(
    () =>
      computed(() => {
        const now = columns.value;
        return { codes: Uint8Array.from(now?.hosts ?? [], (_, host) => (now ? getSilenceCode(now, host, away) : 0)) };
      }),
    [columns, away],
  );
  const canvas = useCanvas({ codes, history, layout, live }, useColours());
  return <canvas ref={canvas} data-testid="silent-hosts" />;
}

const SHOWN_MAX = 6;
/** Minimum idle time worth reporting, since every job needs some time to start and finish. */
const IDLE_HOURS_MIN = 1;

interface WasteProps {
  readonly jobs: readonly ShownJob[];
  readonly isCut: boolean;
  readonly silent: Silences["silent"];
}

/** Lists jobs that leave most of their allocated hosts unused, and shows a legend for the blocks. */
function WasteList({ jobs, isCut, silent }: WasteProps) {
  const [down, planned] = countSilentHosts(silent);
  const timeMs = nowMs();
  const worst = jobs
    .map((job) => ({ job, hours: computeIdleHostHours(job, timeMs) }))
    .filter(({ hours }) => hours >= IDLE_HOURS_MIN)
    .sort((a, b) => b.hours - a.hours)
    .slice(0, SHOWN_MAX);
  return (
    <div class="reading waste">
      <h2>Idle host-hours</h2>
      <p class="quiet">
        {worst.length === 0 ? "No jobs are underusing their hosts" : "jobs that underuse their hosts"}
      </p>
      <ol>
        {worst.map(({ job, hours }) => (
          <li key={job.run}>
            <JobLink job={job} data-testid="waste">
              <b>{job.name}</b> <b>{formatValue(Math.round(hours), "h")}</b>
              <span class="quiet">
                {job.user && `${job.user}, `}
                {plural(job.hosts.length, "host")}
                {job.endMs > 0 && `, ${STATE_LABELS[job.state]}`}
              </span>{" "}
              <span class="quiet">{formatFraction(computeUsedFraction(job))} used</span>
            </JobLink>
          </li>
        ))}
      </ol>
      <p class="job-legend">
        CPU use of a job
        <br />
        {formatFraction(IDLE_FRACTION)} <i class="ramp" /> {formatFraction(1)}
        <br />
        <i class="key" data-look="idle" /> below {formatFraction(IDLE_FRACTION)}
        {isCut && (
          <>
            <br />
            <i class="key" data-look="unlisted" /> jobs that are not listed
          </>
        )}
        {down > 0 && (
          <>
            <br />
            <i class="key" data-look="down" /> down
          </>
        )}
        {planned > 0 && (
          <>
            <br />
            <i class="key" data-look="away" /> planned downtime
          </>
        )}
      </p>
    </div>
  );
}
