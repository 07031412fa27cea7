/** Processes and logins on the host: a line that unfolds to tables. Only requested while the page is open. */
import { formatValue } from "../../../../core/chart/units.js";
import type { ProcessesAnswer, ShownProcess } from "../../../../core/control-port/processes-response.js";
import { SENSOR_VERSION } from "../../../../core/model/jobs/host-processes.js";
import type { HostAnswer } from "../../../api/responses.js";
import { getProcesses } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { useAnswer } from "../../data/use-response.js";
import { Table } from "../../parts/table.jsx";
import { formatCount } from "../../text/numbers.js";
import { formatNear } from "../../time/format.js";

const EVERY_MS = 3_000;

/** @param host nothing is shown unless it runs our sensor */
export function Processes({ host }: { host: HostAnswer }) {
  const { cluster, facts, state, metrics } = host;
  const canTell = state === "up" && metrics.some(({ name }) => name === SENSOR_VERSION);
  const ask = (signal: AbortSignal) => getProcesses(cluster, facts.name, signal);
  const { answer } = useAnswer(canTell ? facts.name : undefined, ask, { everyMs: EVERY_MS });
  if (!canTell || !answer?.isKnown) return null;
  return (
    <details class="facts" data-testid="processes">
      <summary>
        <span class="facts-title">Processes</span>
        <span class="facts-line">{shortText(answer)}</span>
      </summary>
      <div class="tables">
        <Table title="Largest processes" columns={columns()} rows={answer.processes} none="None" />
        <Table title="Logged in" columns={loginColumns()} rows={answer.logins} none="Nobody" />
      </div>
    </details>
  );
}

/** Processes that use less do not count as working. */
const WORKING_CORES = 0.05;
const PROGRAMS_MAX = 3;

/** "relax (gweber) · python3 (lchen) · 2 logged in" */
function shortText({ processes, logins }: ProcessesAnswer): string {
  const working = processes.filter(({ cores }) => (cores ?? 0) >= WORKING_CORES);
  // All processes of a parallel program have the same name.
  const programs = new Set(
    working.map((process) => (isHidden(process) ? nameOf(process) : `${process.name} (${process.user})`)),
  );
  return [
    ...(programs.size === 0 ? ["no program is working"] : [...programs].slice(0, PROGRAMS_MAX)),
    ...(logins.length === 0 ? [] : [`${formatCount(logins.length)} logged in`]),
  ].join(" · ");
}

const isHidden = ({ pid }: ShownProcess) => pid === 0;
const nameOf = (process: ShownProcess) => (isHidden(process) ? "private" : process.name);

type Columns<R> = Parameters<typeof Table<R>>[0]["columns"];

const columns = (): Columns<ShownProcess> => [
  ["Program", nameOf],
  ["User", ({ user }) => user],
  ["Cores", ({ cores }) => formatValue(cores === null ? undefined : Number(cores.toFixed(1)), "")],
  ["Memory", ({ memoryMb }) => formatValue(memoryMb, "MB")],
  ["PID", (process) => (isHidden(process) ? "" : process.pid)],
];

const loginColumns = (): Columns<ProcessesAnswer["logins"][number]> => [
  ["User", ({ user }) => user],
  ["Terminal", ({ terminal }) => (terminal === "-" ? "" : terminal)],
  ["Since", ({ sinceMs }) => formatNear(sinceMs, now.value)],
];
