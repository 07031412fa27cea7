/** Runs one of the configured commands on some hosts, after showing what that affects. */

import { useState } from "preact/hooks";
import type { z } from "zod";
import { splitList } from "../../../../core/config/host-pattern.js";
import type {
  HandCommands,
  RunPreview,
  RunStatus,
  runRequestSchema,
} from "../../../../core/control-port/run-response.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../../core/model/util/group-by.js";
import { useAct } from "../../data/act.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { useDraft } from "../../data/draft.js";
import { canSignIn, may, me } from "../../data/me.js";
import { useTimeline } from "../../data/timeline.js";
import { useCommands } from "../../data/use-commands.js";
import { usePreview } from "../../data/use-preview.js";
import { ActBar } from "../../forms/act-bar.jsx";
import { TEXT_LENGTH_MAX, TextField } from "../../forms/text-field.jsx";
import { choose, parameter } from "../../frame/address.js";
import { showDone, undo } from "../../frame/done.jsx";
import { DrainState } from "../../notes/drain-state.jsx";
import { Pending } from "../../parts/pending.jsx";
import { Select } from "../../parts/select.jsx";
import { commandLine } from "../../text/commands.js";
import { formatCount, plural } from "../../text/numbers.js";
import { shownHosts, writtenHosts } from "../../text/shown-hosts.js";
import { formatTime } from "../../time/format.js";
import { parseLength } from "../../time/range.js";
import { Outcomes, Runs, useRuns } from "./runs.jsx";
import "./run.css";

type RunRequest = z.input<typeof runRequestSchema>;

export function RunPage() {
  const isAllowed = may("run");
  const { answer, error, retry } = useCommands();
  const runs = useRuns();
  const commands = answer?.commands ?? [];
  const isKnown = answer !== undefined || (me.value !== undefined && !isAllowed);
  return (
    <article data-testid="run-page">
      <header class="now-band">
        <h1>Run a command</h1>
      </header>
      {commands.length > 0 || canSignIn() ? (
        <RunForm commands={commands} runs={runs} />
      ) : isKnown ? (
        <p class="empty">There is no command that you may run. Those with by-hand in the configuration appear here.</p>
      ) : (
        <Pending {...(me.value && { error, retry })} />
      )}
      <Runs runs={runs} />
    </article>
  );
}

const LASTS = ["", "2h", "8h", "1d", "7d"];

interface FormProps extends Pick<HandCommands, "commands"> {
  readonly runs: readonly RunStatus[];
}

function RunForm({ commands, runs }: FormProps) {
  const hosts = parameter("hosts") ?? "";
  const cluster = parameter("cluster") ?? (clusters.value.length === 1 ? clusters.value[0]?.name : undefined);
  const command = commands.find(({ name }) => name === parameter("command"));
  const [why, setWhy, discard] = useDraft("run", "");
  const [lasts, setLasts] = useState("");
  const [typed, setTyped] = useState("");
  const [latest, setLatest] = useState<{ readonly run: RunStatus; readonly hosts: string }>();
  const { run, ...acting } = useAct<RunStatus>("run");
  const request: RunRequest = { command: command?.name ?? "", hosts: splitList(hosts), cluster, why: why.trim() };
  const { why: _, ...affecting } = request;
  const isWhole = request.command !== "" && request.hosts.length > 0;
  const { preview, error } = usePreview<RunPreview>("run/preview", isWhole ? affecting : undefined);
  const count = preview?.hosts.length ?? 0;
  const mustConfirm = preview?.mustConfirm === true && count > 0;
  // The button says as much about a single host.
  const mustType = mustConfirm && count > 1;
  const isUnconfirmed = mustType && typed !== String(count);
  const [example = "node[01-04]"] = writtenHosts(clusters.value.find((one) => one.name === cluster)?.hosts ?? []);
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const forMs = parseLength(lasts);
    const started = await run({
      ...request,
      ...(forMs && { forMs }),
      ...(mustConfirm && { confirmedHosts: count }),
    });
    if (started === undefined) return;
    setLatest({ run: started, hosts });
    setWhy("");
    discard();
    setTyped("");
    const on = plural(started.hosts.length, "host");
    showDone(
      `${started.command} runs on ${on}.`,
      ...(command?.canUndo ? [undo("run/undo", { id: started.id }, "Undoing it now.")] : []),
    );
  };
  // Until something else is filled in, the result replaces what would be done next.
  const isDone = why === "" && latest?.hosts === hosts && latest.run.command === command?.name;
  const result = isDone ? (runs.find(({ id }) => id === latest.run.id) ?? latest.run) : undefined;
  return (
    <form class="run-form" onSubmit={onSubmit}>
      <div class="fields">
        <div class="field-row">
          <span>Command</span>
          <div class="choices">
            {commands.map(({ name }) => (
              <button
                key={name}
                type="button"
                aria-pressed={name === command?.name}
                onClick={() => choose({ command: name }, false)}
              >
                {name}
              </button>
            ))}
          </div>
        </div>
        {clusters.value.length > 1 && (
          <label>
            Cluster
            <Select
              value={cluster ?? ""}
              options={[["", "any"], ...clusters.value.map(({ name }) => [name, name] as const)]}
              onChoose={(next) => choose({ cluster: next || undefined }, false)}
            />
          </label>
        )}
        <TextField
          label="Hosts"
          value={hosts}
          onInput={(text) => choose({ hosts: text || undefined }, false)}
          placeholder={example}
          spellcheck={false}
        />
        <TextField label="Reason" value={why} onInput={setWhy} lengthMax={TEXT_LENGTH_MAX} />
        {command?.canUndo && (
          <label>
            Lasts
            <Select
              value={lasts}
              options={LASTS.map((text) => [text, text === "" ? "until someone undoes it" : text])}
              onChoose={setLasts}
            />
          </label>
        )}
        {command?.run !== undefined && <code class="quiet">{commandLine(...command.run)}</code>}
      </div>
      {result !== undefined ? (
        <Result run={result} />
      ) : (
        <div class="fields" aria-live="polite">
          {error !== "" && <p data-tone="warning">{error}</p>}
          {preview !== undefined && <Preview preview={preview} />}
          {mustType && (
            <label class="confirm">
              Type {formatCount(count)} to confirm
              <input
                type="text"
                inputMode="numeric"
                autocomplete="off"
                value={typed}
                onInput={(event) => setTyped(event.currentTarget.value.trim())}
              />
            </label>
          )}
          <ActBar
            permission="run"
            acting={acting}
            title={command === undefined || count === 0 ? "Run" : `Run ${command.name} on ${plural(count, "host")}`}
            missing={missingText({ ...request, preview, isUnconfirmed })}
            isOff={preview === undefined}
            command={
              command === undefined || hosts === ""
                ? undefined
                : commandLine("grate", "run", command.name, hosts.replace(/^-/, "?"), "--why", why.trim() || "...")
            }
          />
        </div>
      )}
    </form>
  );
}

/** What the command has done, and what that means for a single host. */
function Result({ run: { command, hosts } }: { run: RunStatus }) {
  const [only] = hosts.length === 1 ? hosts : [];
  useTimeline(only?.cluster, only?.host);
  return (
    <div class="fields" aria-live="polite" data-testid="run-result">
      <h2>
        {command} on {plural(hosts.length, "host")}
      </h2>
      <Outcomes hosts={hosts} />
      {only !== undefined && <DrainState cluster={only.cluster} host={only.host} />}
    </div>
  );
}

interface Filled extends RunRequest {
  /** undefined while loading. */
  readonly preview: RunPreview | undefined;
  readonly isUnconfirmed: boolean;
}

/** @returns what to fill in next; "" if nothing is missing */
function missingText({ command, hosts, why, preview, isUnconfirmed }: Filled): string {
  if (command === "") return "Choose a command.";
  if (hosts.length === 0) return "Choose hosts.";
  if (why === "") return "Enter a reason, so that others know.";
  if (preview?.hosts.length === 0) return "No hosts are left to run it on.";
  return isUnconfirmed ? "Type the number of hosts to confirm." : "";
}

/** The others are counted. */
const JOBS_SHOWN = 5;

function Preview({ preview }: { preview: RunPreview }) {
  const { description, hosts, excluded, jobs, moreJobs, capacity } = preview;
  const reasons = groupBy(excluded, ({ reason }) => reason);
  const namesOf = (some: readonly { readonly host: string }[]) => shownHosts(foldHosts(some.map(({ host }) => host)));
  const more = Math.max(0, jobs.length - JOBS_SHOWN) + moreJobs;
  return (
    <div class="fields" data-testid="run-preview">
      <p>
        <b>{plural(hosts.length, "host")}</b> {namesOf(hosts)}
      </p>
      {[...reasons].map(([reason, some]) => (
        <p key={reason}>
          Not on {namesOf(some)}: {reason}
        </p>
      ))}
      {jobs.length === 0 ? (
        hosts.length > 0 && <p class="quiet">No jobs are running there.</p>
      ) : (
        <>
          <p data-tone="warning">
            <b>{plural(jobs.length + moreJobs, "job is", "jobs are")} running there:</b>
          </p>
          <ul>
            {jobs.slice(0, JOBS_SHOWN).map(({ id, name, user, untilMs, hosts: on }) => (
              <li key={id}>
                {id} <b>{name}</b> {user}{" "}
                <span class="quiet">
                  {shownHosts(foldHosts(on))}
                  {untilMs > 0 && `, until ${formatTime(untilMs, now.value)}`}
                </span>
              </li>
            ))}
            {more > 0 && <li class="quiet">and {formatCount(more)} more</li>}
          </ul>
        </>
      )}
      {description !== "" && <p>{description}</p>}
      {capacity.map(({ resource, free, total }) => (
        <p key={resource} class="quiet">
          {resource}: {formatCount(free)} of {formatCount(total)} free
        </p>
      ))}
    </div>
  );
}
