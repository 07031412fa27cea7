import { formatValue } from "../../../../core/chart/units.js";
import type { ProcessesResponse, ProcessInfo } from "../../../../core/control-port/processes-response.js";
import { SENSOR_VERSION } from "../../../../core/model/jobs/host-processes.js";
import type { HostResponse } from "../../../api/responses.js";
import { getProcesses } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { useResponse } from "../../data/use-response.js";
import { Table } from "../../parts/table.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatNear } from "../../time/format.js";

const POLL_INTERVAL_MS = 3_000;

/**
 * Shows the host's processes and logins as a summary line that expands into tables. The data is requested only while
 * the page is open. Renders nothing unless the host runs Grate's sensor.
 */
export function Processes({ host }: { host: HostResponse }) {
  const { cluster, facts, state, metrics } = host;
  const isAvailable = state === "up" && metrics.some(({ name }) => name === SENSOR_VERSION);
  const request = (signal: AbortSignal) => getProcesses(cluster, facts.name, signal);
  const { response } = useResponse(isAvailable ? facts.name : undefined, request, { everyMs: POLL_INTERVAL_MS });
  if (!isAvailable || !response?.isKnown) return null;
  return (
    <details class="facts" data-testid="processes">
      <summary>
        <span class="facts-title">Processes</span>
        <span class="facts-line">{formatSummary(response)}</span>
      </summary>
      <div class="tables">
        <Table title="Largest processes" columns={createProcessColumns()} rows={response.processes} emptyText="None" />
        <Table title="Logged in" columns={createLoginColumns()} rows={response.logins} emptyText="Nobody" />
      </div>
    </details>
  );
}

/** Minimum CPU usage, in cores, for a process to count as busy. */
const BUSY_CORES_MIN = 0.05;
const NAMES_MAX = 3;

/** Summarises the busy processes and the logins: "relax (gweber) · python3 (lchen) · 2 logged in". */
function formatSummary({ processes, logins }: ProcessesResponse): string {
  const busy = processes.filter(({ cores }) => (cores ?? 0) >= BUSY_CORES_MIN);
  // All processes of a parallel program have the same name.
  const names = new Set(
    busy.map((process) => (isHidden(process) ? getDisplayName(process) : `${process.name} (${process.user})`)),
  );
  return [
    ...(names.size === 0 ? ["no busy processes"] : [...names].slice(0, NAMES_MAX)),
    ...(logins.length === 0 ? [] : [`${formatCount(logins.length)} logged in`]),
  ].join(" · ");
}

const isHidden = ({ pid }: ProcessInfo) => pid === 0;
const getDisplayName = (process: ProcessInfo) => (isHidden(process) ? "private" : process.name);

type Columns<R> = Parameters<typeof Table<R>>[0]["columns"];

const createProcessColumns = (): Columns<ProcessInfo> => [
  ["Process", getDisplayName],
  ["User", ({ user }) => user],
  ["Cores", ({ cores }) => formatValue(cores === null ? undefined : Number(cores.toFixed(1)), "")],
  ["Memory", ({ memoryMb }) => formatValue(memoryMb, "MB")],
  ["PID", (process) => (isHidden(process) ? "" : process.pid)],
];

const createLoginColumns = (): Columns<ProcessesResponse["logins"][number]> => [
  ["User", ({ user }) => user],
  ["Terminal", ({ terminal }) => (terminal === "-" ? "" : terminal)],
  ["Since", ({ sinceMs }) => formatNear(sinceMs, now.value)],
];
