/** Everything that the carpet of a cluster shows: its hosts in order, their past, and their current values. */
import { computed, type ReadonlySignal, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { ShownJob } from "../../../../api/jobs.js";
import { type ClusterColumns, STATE } from "../../../../api/responses.js";
import { clusters, useServers } from "../../../data/clusters.js";
import { hasAllRunning, missingJobsText } from "../../../data/job-usage.js";
import { overview } from "../../../data/live.js";
import { useJobs } from "../../../data/use-jobs.js";
import { type Places, usePlaces } from "../../../data/use-places.js";
import { parameter } from "../../../frame/address.js";
import type { Span } from "../../../time/range.js";
import { isLive, nowMs, readingMs } from "../../../time/time.js";
import { type Block, byName, byRack, bySimilarity, byValue, SORTS, type Sort, without } from "./blocks.js";
import { AWAY, BLANK, type CodeOptions, coderOf, codesOf, type History, heldCode, UNKNOWN } from "./codes.js";
import { heldTimes } from "./job-pieces.js";
import { type Layout, layoutOf, type Room, shortNames } from "./layout.js";
import { type Scale, scaleOf } from "./scale.js";
import { silenceNow, useAway } from "./silence.js";
import { type LoadedHistory, useHistory } from "./use-history.js";

export interface Carpet extends LoadedHistory {
  readonly cluster: string;
  /** All lists by host have this order. */
  readonly hosts: readonly string[];
  readonly labels: readonly string[];
  readonly cores: readonly (number | null)[];
  readonly metric: string;
  readonly units: string;
  readonly scale: Scale;
  readonly layout: Layout;
  /** Whether a host is or was down as planned. */
  readonly hasAway: boolean;
  /** Jobs that ran in the shown time; empty if unknown. */
  readonly jobs: readonly ShownJob[];
  /** Which jobs are missing, because there are too many; "" if none are. */
  readonly missingJobs: string;
  /** Whether `jobs` has all that run now. */
  readonly hasAllRunning: boolean;
  /** From codesOf(); undefined until the past has loaded. */
  readonly codes: Uint8Array | undefined;
  /** Current codes of the hosts. */
  readonly live: ReadonlySignal<LiveCodes>;
  /** The step at the cursor, else at the end; the number of steps means now, -1 that the past has not loaded yet. */
  readonly step: ReadonlySignal<number>;
}

export interface LiveCodes {
  readonly columns: ClusterColumns | undefined;
  readonly codes: Uint8Array;
}

const UNKNOWN_CORES: readonly (number | null)[] = [];
const NO_JOBS: readonly ShownJob[] = [];
/** Width of a digit in a cell in the widest common font, and the space beside all digits. */
const DIGIT_PX = 6.6;
const AROUND_PX = 3;

export function sortOf(text: string | undefined): Sort {
  return SORTS.find((sort) => sort === text) ?? "rack";
}

/** @returns undefined until the racks of the hosts are known */
export function useCarpet(cluster: string, metric: string, room: Room): Carpet | undefined {
  const columns = useComputed(() => clusters.value.find(({ name }) => name === cluster));
  const version = useComputed(() => columns.value?.layout ?? 0).value;
  const current = useMemo(() => columns.peek()?.hosts ?? [], [version]);
  const loaded = useHistory(cluster, current, metric);
  const { hosts, history } = loaded;
  const places = usePlaces(cluster, hosts, version);
  const units = useComputed(() => overview.value?.metrics.find(({ name }) => name === metric)?.units ?? "").value;
  const limit = useComputed(() => limitOf(metric)).value;
  const cores = places?.cores ?? UNKNOWN_CORES;
  const scale = useMemo(
    () => scaleOf(metric, units, history?.values ?? [columns.peek()?.values], limit),
    [metric, units, history?.values, limit],
  );
  const away = useAway(cluster, useComputed(() => columns.value?.down ?? 0).value);
  const known = useJobs({ cluster }, loaded.isDrawn).answer;
  const jobs = known === undefined || known.jobs.length === 0 ? NO_JOBS : known.jobs;
  const missing = useMemo(
    () => ({ missingJobs: known ? missingJobsText(known) : "", hasAllRunning: !known || hasAllRunning(known) }),
    [known],
  );
  // Only the load tells how busy a host is.
  const held = useMemo(() => (scale.isPerCore && jobs.length > 0 ? heldTimes(jobs) : undefined), [scale, jobs]);
  const codes = useMemo(
    () => history && codesOf(history, { hosts, cores, scale, held }),
    [history, hosts, cores, scale, held],
  );
  const sort = sortOf(parameter("sort"));
  // The order is kept as time passes, so that hosts do not move while somebody reads.
  const orderedBy = history === undefined ? "" : `${history.stepMs} ${isLive.value ? "" : history.startMs}`;
  const servers = useServers(cluster);
  const blocks = useMemo(
    () => places && without(servers, hosts, blocksOf(hosts, places, sort, codes, (history?.count ?? 0) + 1)),
    [hosts, servers, places, sort, sort === "rack" || sort === "name" ? "" : orderedBy],
  );
  const labels = useMemo(() => shortNames(hosts), [hosts]);
  const layout = useMemo(() => {
    const textPx = labels.reduce((most, { length }) => Math.max(most, length), 0) * DIGIT_PX + AROUND_PX;
    return blocks && layoutOf(blocks, room, textPx);
  }, [blocks, labels, room]);
  const live = useMemo(
    () => computed(() => liveCodes(columns.value, away, { cores, scale, held })),
    [away, cores, scale, held],
  );
  const hasAway = useMemo(() => away.size > 0 || codes?.includes(AWAY) === true, [away, codes]);
  const step = useMemo(() => computed(() => stepAt(history)), [history]);
  if (layout === undefined) return undefined;
  const shown = { cluster, labels, cores, metric, units, scale, layout, hasAway, jobs, codes, live, step };
  return { ...shown, ...loaded, ...missing };
}

function blocksOf(
  hosts: readonly string[],
  { racks }: Places,
  sort: Sort,
  codes: Uint8Array | undefined,
  width: number,
): Block[] {
  if (sort === "rack") return byRack(hosts, racks);
  const named = byName(hosts);
  if (sort === "name" || codes === undefined) return [{ rack: undefined, hosts: named }];
  return [{ rack: undefined, hosts: (sort === "value" ? byValue : bySimilarity)(named, codes, width) }];
}

/** The limit of a trigger is only known while it fires. */
function limitOf(metric: string): number | undefined {
  const found = overview.value?.firing.find(({ reading }) => reading?.metric === metric);
  return found?.reading?.limit ?? undefined;
}

function liveCodes(
  columns: ClusterColumns | undefined,
  away: ReadonlySet<string>,
  { cores, scale, held }: Omit<CodeOptions, "hosts">,
): LiveCodes {
  if (columns === undefined) return { columns, codes: new Uint8Array() };
  const { hosts, states, values } = columns;
  const timeMs = nowMs();
  const codes = Uint8Array.from(hosts, (host, i) => {
    const value = values[i] ?? null;
    if (states[i] === STATE.down) return silenceNow(columns, i, away);
    if (states[i] === STATE.none || value === null) return BLANK;
    if (states[i] === STATE.stale) return UNKNOWN;
    const code = coderOf(cores[i] ?? null, scale)(value);
    return held?.get(host)?.some((span) => isWithin(span, timeMs)) === true ? heldCode(code) : code;
  });
  return { columns, codes };
}

const isWithin = ({ fromMs, toMs }: Span, timeMs: number) => timeMs >= fromMs && timeMs < toMs;

function stepAt(history: History | undefined): number {
  const timeMs = readingMs.value;
  if (timeMs === undefined) return history?.count ?? 0;
  if (history === undefined) return -1;
  const step = Math.max(0, Math.round((timeMs - history.startMs) / history.stepMs));
  return isLive.value ? Math.min(step, history.count) : Math.min(step, history.count - 1);
}
