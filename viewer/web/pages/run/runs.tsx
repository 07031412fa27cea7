/** Commands that people have run, with the result on each host. */
import { useState } from "preact/hooks";
import type { HandState, RunStatus } from "../../../../core/control-port/run-response.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../../core/model/util/group-by.js";
import { useAct } from "../../data/act.js";
import { answerOf } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { may } from "../../data/me.js";
import { useAnswer } from "../../data/use-response.js";
import { ActBar } from "../../forms/act-bar.jsx";
import { linkToHost } from "../../frame/address.js";
import { plural } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { formatTime } from "../../time/format.js";

const EVERY_MS = 60_000;
/** While one is running. */
const OFTEN_MS = 2_000;
const SHOWN = 10;

/** @returns the newest first; none for people who may not run commands */
export function useRuns(): readonly RunStatus[] {
  const [isRunning, setRunning] = useState(false);
  const { answer } = useAnswer(
    may("run") ? "runs" : undefined,
    async (signal) => {
      const { runs } = await answerOf<{ readonly runs: readonly RunStatus[] }>("/runs")(signal);
      setRunning(runs.some(({ hosts }) => hosts.some(({ state }) => state === "waiting" || state === "running")));
      return runs;
    },
    { everyMs: isRunning ? OFTEN_MS : EVERY_MS },
  );
  return answer ?? [];
}

export function Runs({ runs }: { readonly runs: readonly RunStatus[] }) {
  if (runs.length === 0) return null;
  return (
    <section class="runs">
      <h2>Recent runs</h2>
      {runs.slice(0, SHOWN).map((run) => (
        <Run key={run.id} run={run} />
      ))}
    </section>
  );
}

const STATES: Readonly<Record<HandState, { readonly word: string; readonly tone: string }>> = {
  running: { word: "running", tone: "info" },
  waiting: { word: "waiting", tone: "quiet" },
  failed: { word: "failed", tone: "critical" },
  stopped: { word: "not run", tone: "warning" },
  done: { word: "done", tone: "good" },
  undone: { word: "undone", tone: "quiet" },
};

function Run({ run: { id, command, by, why, atMs, hosts, canUndo } }: { run: RunStatus }) {
  const { run: undo, ...acting } = useAct<RunStatus>("run/undo");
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
      {canUndo && <ActBar permission="run" acting={acting} isPlain={true} title="Undo" />}
    </form>
  );
}

/** Hosts with the same result share a line; a single one links to its page. */
export function Outcomes({ hosts }: Pick<RunStatus, "hosts">) {
  const outcomes = groupBy(hosts, ({ host, state, message }) => `${state} ${message.replaceAll(host, "…")}`);
  return (
    <ul>
      {[...outcomes].map(([key, some]) => {
        const [{ cluster, host, state, message }] = some;
        const { word, tone } = STATES[state];
        const names = shownHosts(foldHosts(some.map((one) => one.host)));
        return (
          <li key={key} data-state={state}>
            <b class="tone" data-tone={tone}>
              {word}
            </b>{" "}
            {some.length === 1 ? <a href={linkToHost(cluster, host)}>{names}</a> : names}
            {message !== "" && <span class="quiet">: {some.length === 1 ? message : key.slice(state.length + 1)}</span>}
          </li>
        );
      })}
    </ul>
  );
}
