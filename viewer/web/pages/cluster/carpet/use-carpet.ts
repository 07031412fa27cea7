/** Everything that a cluster's carpet shows: its hosts in order, their history, and their current values. */
import { computed, type ReadonlySignal, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { ShownJob } from "../../../../api/jobs.js";
import { type ClusterColumns, STATE } from "../../../../api/responses.js";
import { clusters, useServers } from "../../../data/clusters.js";
import { describeMissingJobs, hasAllRunning } from "../../../data/job-usage.js";
import { overview } from "../../../data/live.js";
import { type HostLocations, useHostLocations } from "../../../data/use-host-locations.js";
import { useJobs } from "../../../data/use-jobs.js";
import { getParameter } from "../../../frame/address.js";
import type { Span } from "../../../time/range.js";
import { isLive, nowMs, readingMs } from "../../../time/time.js";
import {
  type Block,
  groupByRack,
  SORTS,
  type Sort,
  sortByName,
  sortBySimilarity,
  sortByValue,
  withoutServers,
} from "./blocks.js";
import {
  BLANK,
  type CodeOptions,
  computeCodes,
  createEncoder,
  type History,
  PLANNED_DOWN,
  toAllocatedCode,
  UNKNOWN,
} from "./codes.js";
import { getBusyPeriods } from "./job-segments.js";
import { type AvailableSpace, computeLayout, type Layout, shortenNames } from "./layout.js";
import { chooseScale, type Scale } from "./scale.js";
import { getSilenceCode, usePlannedDowntime } from "./silence.js";
import { type LoadedHistory, useHistory } from "./use-history.js";

export interface Carpet extends LoadedHistory {
  readonly cluster: string;
  /** The host names. All per-host lists use this order. */
  readonly hosts: readonly string[];
  readonly labels: readonly string[];
  readonly cores: readonly (number | null)[];
  readonly metric: string;
  readonly units: string;
  readonly scale: Scale;
  readonly layout: Layout;
  /** Whether any host is or was in planned downtime. */
  readonly hasPlannedDowntime: boolean;
  /** Jobs that ran in the visible range; empty if unknown. */
  readonly jobs: readonly ShownJob[];
  /** A message about the jobs that were omitted because of the job limit; "" if no jobs were omitted. */
  readonly missingJobs: string;
  /** Whether `jobs` includes every job that is running now. */
  readonly hasAllRunning: boolean;
  /** The result of computeCodes(); undefined until the history has loaded. */
  readonly codes: Uint8Array | undefined;
  /** Current codes of the hosts. */
  readonly live: ReadonlySignal<LiveCodes>;
  /**
   * The step at the cursor, or the last step if there is no cursor. A value equal to the step count means the current
   * time; -1 means that the history has not loaded yet.
   */
  readonly step: ReadonlySignal<number>;
}

export interface LiveCodes {
  readonly columns: ClusterColumns | undefined;
  readonly codes: Uint8Array;
}

const UNKNOWN_CORES: readonly (number | null)[] = [];
const NO_JOBS: readonly ShownJob[] = [];
/** Digit width in the widest common font, and the total padding around the digits in a cell. */
const DIGIT_PX = 6.6;
const PADDING_PX = 3;

/** Parses the sort order from a URL parameter, defaulting to "rack". */
export function parseSort(text: string | undefined): Sort {
  return SORTS.find((sort) => sort === text) ?? "rack";
}

/** Loads and lays out the data for a cluster's carpet. Returns undefined until the hosts' racks are known. */
export function useCarpet(cluster: string, metric: string, room: AvailableSpace): Carpet | undefined {
  const columns = useComputed(() => clusters.value.find(({ name }) => name === cluster));
  const version = useComputed(() => columns.value?.layout ?? 0).value;
  const current = useMemo(() => columns.peek()?.hosts ?? [], [version]);
  const loaded = useHistory(cluster, current, metric);
  const { hosts, history } = loaded;
  const locations = useHostLocations(cluster, hosts, version);
  const units = useComputed(() => overview.value?.metrics.find(({ name }) => name === metric)?.units ?? "").value;
  const limit = useComputed(() => findTriggerLimit(metric)).value;
  const cores = locations?.cores ?? UNKNOWN_CORES;
  const scale = useMemo(
    () => chooseScale(metric, units, history?.values ?? [columns.peek()?.values], limit),
    [metric, units, history?.values, limit],
  );
  const plannedDownHosts = usePlannedDowntime(cluster, useComputed(() => columns.value?.down ?? 0).value);
  const jobsResponse = useJobs({ cluster }, loaded.isDrawn).response;
  const jobs = jobsResponse === undefined || jobsResponse.jobs.length === 0 ? NO_JOBS : jobsResponse.jobs;
  const missing = useMemo(
    () => ({
      missingJobs: jobsResponse ? describeMissingJobs(jobsResponse) : "",
      hasAllRunning: !jobsResponse || hasAllRunning(jobsResponse),
    }),
    [jobsResponse],
  );
  // Only load metrics indicate how busy a host is.
  const allocations = useMemo(
    () => (scale.isPerCore && jobs.length > 0 ? getBusyPeriods(jobs) : undefined),
    [scale, jobs],
  );
  const codes = useMemo(
    () => history && computeCodes(history, { hosts, cores, scale, allocations }),
    [history, hosts, cores, scale, allocations],
  );
  const sort = parseSort(getParameter("sort"));
  // Keep the order fixed as time passes, so that hosts do not move while the user is reading.
  const orderKey = history === undefined ? "" : `${history.stepMs} ${isLive.value ? "" : history.startMs}`;
  const servers = useServers(cluster);
  const blocks = useMemo(
    () =>
      locations &&
      withoutServers(servers, hosts, createBlocks(hosts, locations, sort, codes, (history?.count ?? 0) + 1)),
    [hosts, servers, locations, sort, sort === "rack" || sort === "name" ? "" : orderKey],
  );
  const labels = useMemo(() => shortenNames(hosts), [hosts]);
  const layout = useMemo(() => {
    const textPx = labels.reduce((max, { length }) => Math.max(max, length), 0) * DIGIT_PX + PADDING_PX;
    return blocks && computeLayout(blocks, room, textPx);
  }, [blocks, labels, room]);
  const live = useMemo(
    () => computed(() => computeLiveCodes(columns.value, plannedDownHosts, { cores, scale, allocations })),
    [plannedDownHosts, cores, scale, allocations],
  );
  const hasPlannedDowntime = useMemo(
    () => plannedDownHosts.size > 0 || codes?.includes(PLANNED_DOWN) === true,
    [plannedDownHosts, codes],
  );
  const step = useMemo(() => computed(() => getCursorStep(history)), [history]);
  if (layout === undefined) return undefined;
  const shown = { cluster, labels, cores, metric, units, scale, layout, hasPlannedDowntime, jobs, codes, live, step };
  return { ...shown, ...loaded, ...missing };
}

function createBlocks(
  hosts: readonly string[],
  { racks }: HostLocations,
  sort: Sort,
  codes: Uint8Array | undefined,
  width: number,
): Block[] {
  if (sort === "rack") return groupByRack(hosts, racks);
  const sorted = sortByName(hosts);
  if (sort === "name" || codes === undefined) return [{ rack: undefined, hosts: sorted }];
  return [{ rack: undefined, hosts: (sort === "value" ? sortByValue : sortBySimilarity)(sorted, codes, width) }];
}

/** Finds the limit of a trigger on the metric. The limit is known only while the trigger is firing. */
function findTriggerLimit(metric: string): number | undefined {
  const incident = overview.value?.firing.find(({ reading }) => reading?.metric === metric);
  return incident?.reading?.limit ?? undefined;
}

function computeLiveCodes(
  columns: ClusterColumns | undefined,
  plannedDownHosts: ReadonlySet<string>,
  { cores, scale, allocations }: Omit<CodeOptions, "hosts">,
): LiveCodes {
  if (columns === undefined) return { columns, codes: new Uint8Array() };
  const { hosts, states, values } = columns;
  const timeMs = nowMs();
  const codes = Uint8Array.from(hosts, (host, i) => {
    const value = values[i] ?? null;
    if (states[i] === STATE.down) return getSilenceCode(columns, i, plannedDownHosts);
    if (states[i] === STATE.none || value === null) return BLANK;
    if (states[i] === STATE.stale) return UNKNOWN;
    const code = createEncoder(cores[i] ?? null, scale)(value);
    return allocations?.get(host)?.some((span) => isWithin(span, timeMs)) === true ? toAllocatedCode(code) : code;
  });
  return { columns, codes };
}

const isWithin = ({ fromMs, toMs }: Span, timeMs: number) => timeMs >= fromMs && timeMs < toMs;

function getCursorStep(history: History | undefined): number {
  const timeMs = readingMs.value;
  if (timeMs === undefined) return history?.count ?? 0;
  if (history === undefined) return -1;
  const step = Math.max(0, Math.round((timeMs - history.startMs) / history.stepMs));
  return isLive.value ? Math.min(step, history.count) : Math.min(step, history.count - 1);
}
