/** Shows the commands that users have run, with the result for each host. */
import { useState } from "preact/hooks";
import type { ManualRunState, RunStatus } from "../../../../core/control-port/run-response.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../../core/model/util/group-by.js";
import { useAction } from "../../data/actions.js";
import { createFetcher } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { hasPermission } from "../../data/me.js";
import { useResponse } from "../../data/use-response.js";
import { ActionBar } from "../../forms/action-bar.jsx";
import { linkToHost } from "../../frame/address.js";
import { plural } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { formatTime } from "../../time/format.js";

const IDLE_INTERVAL_MS = 60_000;
/** Refresh interval while a command is running. */
const ACTIVE_INTERVAL_MS = 2_000;
const SHOWN_MAX = 10;

/** Loads the recent runs, newest first. The list is empty for users without permission to run commands. */
export function useRuns(): readonly RunStatus[] {
  const [isRunning, setRunning] = useState(false);
  const { response } = useResponse(
    hasPermission("run") ? "runs" : undefined,
    async (signal) => {
      const { runs } = await createFetcher<{ readonly runs: readonly RunStatus[] }>("/runs")(signal);
      setRunning(runs.some(({ hosts }) => hosts.some(({ state }) => state === "waiting" || state === "running")));
      return runs;
    },
    { everyMs: isRunning ? ACTIVE_INTERVAL_MS : IDLE_INTERVAL_MS },
  );
  return response ?? [];
}

/** Lists the most recent runs, each with its outcomes and, where possible, an Undo button. */
export function Runs({ runs }: { readonly runs: readonly RunStatus[] }) {
  if (runs.length === 0) return null;
  return (
    <section class="runs">
      <h2>Recent runs</h2>
      {runs.slice(0, SHOWN_MAX).map((run) => (
        <Run key={run.id} run={run} />
      ))}
    </section>
  );
}

const STATES: Readonly<Record<ManualRunState, { readonly word: string; readonly tone: string }>> = {
  running: { word: "running", tone: "info" },
  waiting: { word: "waiting", tone: "quiet" },
  failed: { word: "failed", tone: "critical" },
  stopped: { word: "not run", tone: "warning" },
  done: { word: "done", tone: "good" },
  undone: { word: "undone", tone: "quiet" },
};

function Run({ run: { id, command, by, why, atMs, hosts, canUndo } }: { run: RunStatus }) {
  const { run: undo, ...actionState } = useAction<RunStatus>("run/undo");
  return (
    <form
      class="run"
      data-testid="run"
      onSubmit={(event) => {
        event.preventDefault();
        void undo({ id });
      }}
    >
      <p>
        <b>{command}</b> on {plural(hosts.length, "host")}
        <span class="quiet">
          , {by} {formatTime(atMs, now.value)}
        </span>
        : <q>{why}</q>
      </p>
      <Outcomes hosts={hosts} />
      {canUndo && <ActionBar permission="run" actionState={actionState} isPlain={true} title="Undo" />}
    </form>
  );
}

/** Lists a run's outcomes. Hosts with the same result share a line; a single host links to its page. */
export function Outcomes({ hosts }: Pick<RunStatus, "hosts">) {
  const outcomes = groupBy(hosts, ({ host, state, message }) => `${state} ${message.replaceAll(host, "…")}`);
  return (
    <ul>
      {[...outcomes].map(([key, group]) => {
        const [{ cluster, host, state, message }] = group;
        const { word, tone } = STATES[state];
        const names = shortenHosts(foldHosts(group.map((entry) => entry.host)));
        return (
          <li key={key} data-state={state}>
            <b class="tone" data-tone={tone}>
              {word}
            </b>{" "}
            {group.length === 1 ? <a href={linkToHost(cluster, host)}>{names}</a> : names}
            {message !== "" && (
              <span class="quiet">: {group.length === 1 ? message : key.slice(state.length + 1)}</span>
            )}
          </li>
        );
      })}
    </ul>
  );
}
