/** Jobs as blocks over hosts and time, and beside them those that waste the most. */
import { computed, type ReadonlySignal, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatValue } from "../../../../core/chart/units.js";
import { IDLE_SHARE, idleHostHours, usedShare } from "../../../../core/jobs/allocation.js";
import type { ShownJob } from "../../../api/jobs.js";
import type { ClusterColumns } from "../../../api/responses.js";
import { selector } from "../../../chart/strip-query.js";
import { clusters, useServers } from "../../data/clusters.js";
import { usePlaces } from "../../data/use-places.js";
import { useChart } from "../../data/use-steps.js";
import { JobLink } from "../../parts/job-link.jsx";
import { plural } from "../../text/numbers.js";
import { nowMs, view } from "../../time/time.js";
import { BandNames } from "../cluster/carpet/band-names.jsx";
import { byRack, without } from "../cluster/carpet/blocks.js";
import { codesOf } from "../cluster/carpet/codes.js";
import { useColours } from "../cluster/carpet/colours.js";
import { type Layout, layoutOf, pastEveryMs, type Room } from "../cluster/carpet/layout.js";
import { scaleOf } from "../cluster/carpet/scale.js";
import { type Silences, silenceCounts, silenceNow, useAway, useSilences } from "../cluster/carpet/silence.js";
import { useCanvas } from "../cluster/carpet/use-canvas.js";
import { allocatedTimes } from "./allocated-times.js";
import { JobBlocks } from "./job-blocks.jsx";
import { STATE_WORDS, shareText } from "./job-text.js";

/** Lines are thin, because there are no cells beside them. */
const ROOM: Room = { gridPx: 252, linePxMin: 2 };

interface Props {
  /** Fixed: use a key to show another cluster. */
  readonly cluster: string;
  readonly jobs: readonly ShownJob[];
  /** Other jobs have run too: hosts are marked wherever they were allocated. */
  readonly isCut: boolean;
}

export function JobMap({ cluster, jobs, isCut }: Props) {
  const columns = useComputed(() => clusters.value.find(({ name }) => name === cluster));
  const version = useComputed(() => columns.value?.layout ?? 0).value;
  const hosts = useMemo(() => columns.peek()?.hosts ?? [], [version]);
  const places = usePlaces(cluster, hosts, version);
  const away = useAway(cluster, useComputed(() => columns.value?.down ?? 0).value);
  const { fromMs, toMs } = view.value;
  const everyMs = pastEveryMs(hosts.length, toMs - fromMs);
  const silences = useSilences(cluster, hosts, { everyMs });
  const query = `max by (host) (${selector({ __name__: "node_allocated", cluster })})`;
  const { data } = useChart([query], { everyMs, isPastOnly: true, isWanted: isCut });
  const unlisted = useMemo(() => (isCut && data ? allocatedTimes(data) : []), [data, isCut]);
  const servers = useServers(cluster);
  const layout = useMemo(() => {
    const unused = servers.filter((server) => !jobs.some((job) => job.hosts.includes(server)));
    return places && layoutOf(without(unused, hosts, byRack(hosts, places.racks)), ROOM, 0);
  }, [hosts, places, servers, jobs]);
  if (layout === undefined) return null;
  return (
    <div class="carpet-body job-map">
      <BandNames layout={layout} hosts={hosts} />
      <JobBlocks {...{ jobs, hosts, layout, unlisted }} silent={silences?.silent ?? []}>
        <SilentHosts {...{ columns, hosts, layout, silences, away }} />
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

/** No values are shown. */
const SCALE = scaleOf("up", "", []);

/** Marks the times at which hosts were down over the blocks of jobs. */
function SilentHosts({ columns, hosts, layout, silences, away }: SilentHostsProps) {
  const history = useMemo(() => silences && { ...silences, values: [], isComplete: true }, [silences]);
  const codes = useMemo(() => history && codesOf(history, { hosts, cores: [], scale: SCALE }), [history, hosts]);
  const live = useMemo(
    () =>
      computed(() => {
        const now = columns.value;
        return { codes: Uint8Array.from(now?.hosts ?? [], (_, host) => (now ? silenceNow(now, host, away) : 0)) };
      }),
    [columns, away],
  );
  const canvas = useCanvas({ codes, history, layout, live }, useColours());
  return <canvas ref={canvas} data-testid="silent-hosts" />;
}

const SHOWN_MAX = 6;
/** Every job needs some time to begin and to end. */
const HOURS_MIN = 1;

interface WasteProps {
  readonly jobs: readonly ShownJob[];
  readonly isCut: boolean;
  readonly silent: Silences["silent"];
}

/** Jobs that leave most of their allocated hosts unused, and a legend for the blocks. */
function WasteList({ jobs, isCut, silent }: WasteProps) {
  const [down, planned] = silenceCounts(silent);
  const timeMs = nowMs();
  const worst = jobs
    .map((job) => ({ job, hours: idleHostHours(job, timeMs) }))
    .filter(({ hours }) => hours >= HOURS_MIN)
    .sort((a, b) => b.hours - a.hours)
    .slice(0, SHOWN_MAX);
  return (
    <div class="reading waste">
      <h2>Idle host-hours</h2>
      <p class="quiet">{worst.length === 0 ? "Every job uses its hosts" : "jobs that use little of their hosts"}</p>
      <ol>
        {worst.map(({ job, hours }) => (
          <li key={job.run}>
            <JobLink job={job} data-testid="waste">
              <b>{job.name}</b> <b>{formatValue(Math.round(hours), "h")}</b>
              <span class="quiet">
                {job.user && `${job.user}, `}
                {plural(job.hosts.length, "host")}
                {job.endMs > 0 && `, ${STATE_WORDS[job.state]}`}
              </span>{" "}
              <span class="quiet">{shareText(usedShare(job))} used</span>
            </JobLink>
          </li>
        ))}
      </ol>
      <p class="job-legend">
        CPU use of a job
        <br />
        {shareText(IDLE_SHARE)} <i class="ramp" /> {shareText(1)}
        <br />
        <i class="key" data-look="idle" /> below {shareText(IDLE_SHARE)}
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
