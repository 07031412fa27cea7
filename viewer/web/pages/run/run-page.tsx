import { useState } from "preact/hooks";
import type { z } from "zod";
import { splitList } from "../../../../core/config/host-pattern.js";
import type {
  ManualCommands,
  RunPreview,
  RunStatus,
  runRequestSchema,
} from "../../../../core/control-port/run-response.js";
import { foldHosts } from "../../../../core/model/hosts/host-list.js";
import { groupBy } from "../../../../core/model/util/group-by.js";
import { useAction } from "../../data/actions.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { useDraft } from "../../data/draft.js";
import { canSignIn, hasPermission, me } from "../../data/me.js";
import { useTimeline } from "../../data/timeline.js";
import { useCommands } from "../../data/use-commands.js";
import { usePreview } from "../../data/use-preview.js";
import { ActionBar } from "../../forms/action-bar.jsx";
import { TEXT_LENGTH_MAX, TextField } from "../../forms/text-field.jsx";
import { getParameter, setParameters } from "../../frame/address.js";
import { createUndo, showToast } from "../../frame/toast.jsx";
import { DrainState } from "../../notes/drain-state.jsx";
import { Pending } from "../../parts/pending.jsx";
import { Select } from "../../parts/select.jsx";
import { formatCommandLine } from "../../text/commands.js";
import { formatCount, plural } from "../../text/numbers.js";
import { listHostExamples, shortenHosts } from "../../text/shown-hosts.js";
import { formatTime } from "../../time/format.js";
import { parseDuration } from "../../time/range.js";
import { Outcomes, Runs, useRuns } from "./runs.jsx";
import "./run.css";

type RunRequest = z.input<typeof runRequestSchema>;

/** The page that runs a configured command on selected hosts, after previewing what it would affect. */
export function RunPage() {
  const isAllowed = hasPermission("run");
  const { response, error, retry } = useCommands();
  const runs = useRuns();
  const commands = response?.commands ?? [];
  const isKnown = response !== undefined || (me.value !== undefined && !isAllowed);
  return (
    <article data-testid="run-page">
      <header class="now-band">
        <h1>Run a command</h1>
      </header>
      {commands.length > 0 || canSignIn() ? (
        <RunForm commands={commands} runs={runs} />
      ) : isKnown ? (
        <p class="empty">No commands are available to you. Commands configured with by-hand appear here.</p>
      ) : (
        <Pending {...(me.value && { error, retry })} />
      )}
      <Runs runs={runs} />
    </article>
  );
}

const DURATIONS = ["", "2h", "8h", "1d", "7d"];

interface FormProps extends Pick<ManualCommands, "commands"> {
  readonly runs: readonly RunStatus[];
}

function RunForm({ commands, runs }: FormProps) {
  const hosts = getParameter("hosts") ?? "";
  const cluster = getParameter("cluster") ?? (clusters.value.length === 1 ? clusters.value[0]?.name : undefined);
  const command = commands.find(({ name }) => name === getParameter("command"));
  const [why, setWhy, discard] = useDraft("run", "");
  const [duration, setDuration] = useState("");
  const [typed, setTyped] = useState("");
  const [latest, setLatest] = useState<{ readonly run: RunStatus; readonly hosts: string }>();
  const { run, ...actionState } = useAction<RunStatus>("run");
  const request: RunRequest = { command: command?.name ?? "", hosts: splitList(hosts), cluster, why: why.trim() };
  const { why: _, ...previewRequest } = request;
  const isComplete = request.command !== "" && request.hosts.length > 0;
  const { preview, error } = usePreview<RunPreview>("run/preview", isComplete ? previewRequest : undefined);
  const count = preview?.hosts.length ?? 0;
  const mustConfirm = preview?.mustConfirm === true && count > 0;
  // For a single host, the button label is sufficient confirmation.
  const requiresTypedConfirmation = mustConfirm && count > 1;
  const isUnconfirmed = requiresTypedConfirmation && typed !== String(count);
  const [example = "node[01-04]"] = listHostExamples(
    clusters.value.find((entry) => entry.name === cluster)?.hosts ?? [],
  );
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    const forMs = parseDuration(duration);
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
    const hostCount = plural(started.hosts.length, "host");
    showToast(
      `${started.command} is running on ${hostCount}.`,
      ...(command?.canUndo ? [createUndo("run/undo", { id: started.id }, "Undoing it now.")] : []),
    );
  };
  // The result replaces the preview until the form is changed.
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
                onClick={() => setParameters({ command: name }, false)}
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
              onChoose={(next) => setParameters({ cluster: next || undefined }, false)}
            />
          </label>
        )}
        <TextField
          label="Hosts"
          value={hosts}
          onInput={(text) => setParameters({ hosts: text || undefined }, false)}
          placeholder={example}
          spellcheck={false}
        />
        <TextField label="Reason" value={why} onInput={setWhy} lengthMax={TEXT_LENGTH_MAX} />
        {command?.canUndo && (
          <label>
            Lasts
            <Select
              value={duration}
              options={DURATIONS.map((text) => [text, text === "" ? "until someone undoes it" : text])}
              onChoose={setDuration}
            />
          </label>
        )}
        {command?.run !== undefined && <code class="quiet">{formatCommandLine(...command.run)}</code>}
      </div>
      {result !== undefined ? (
        <Result run={result} />
      ) : (
        <div class="fields" aria-live="polite">
          {error !== "" && <p data-tone="warning">{error}</p>}
          {preview !== undefined && <Preview preview={preview} />}
          {requiresTypedConfirmation && (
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
          <ActionBar
            permission="run"
            actionState={actionState}
            title={command === undefined || count === 0 ? "Run" : `Run ${command.name} on ${plural(count, "host")}`}
            missing={describeMissingInput({ ...request, preview, isUnconfirmed })}
            isEmpty={preview === undefined}
            command={
              command === undefined || hosts === ""
                ? undefined
                : formatCommandLine(
                    "grate",
                    "run",
                    command.name,
                    hosts.replace(/^-/, "?"),
                    "--why",
                    why.trim() || "...",
                  )
            }
          />
        </div>
      )}
    </form>
  );
}

/** Shows the outcome of a run and, for a single host, its drain state. */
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

interface FormState extends RunRequest {
  /** The preview; undefined while loading. */
  readonly preview: RunPreview | undefined;
  readonly isUnconfirmed: boolean;
}

/** Returns a prompt for what to fill in next, or "" if nothing is missing. */
function describeMissingInput({ command, hosts, why, preview, isUnconfirmed }: FormState): string {
  if (command === "") return "Choose a command.";
  if (hosts.length === 0) return "Choose hosts.";
  if (why === "") return "Enter a reason so that others know why.";
  if (preview?.hosts.length === 0) return "The command cannot run on any of the selected hosts.";
  return isUnconfirmed ? "Type the number of hosts to confirm." : "";
}

/** Maximum number of jobs to list individually. Any additional jobs are shown as a count. */
const JOBS_SHOWN_MAX = 5;

function Preview({ preview }: { preview: RunPreview }) {
  const { description, hosts, excluded, jobs, moreJobs, capacity } = preview;
  const reasons = groupBy(excluded, ({ reason }) => reason);
  const formatNames = (group: readonly { readonly host: string }[]) =>
    shortenHosts(foldHosts(group.map(({ host }) => host)));
  const more = Math.max(0, jobs.length - JOBS_SHOWN_MAX) + moreJobs;
  return (
    <div class="fields" data-testid="run-preview">
      <p>
        <b>{plural(hosts.length, "host")}</b> {formatNames(hosts)}
      </p>
      {[...reasons].map(([reason, group]) => (
        <p key={reason}>
          Will not run on {formatNames(group)}: {reason}
        </p>
      ))}
      {jobs.length === 0 ? (
        hosts.length > 0 && <p class="quiet">No jobs are running on these hosts.</p>
      ) : (
        <>
          <p data-tone="warning">
            <b>{plural(jobs.length + moreJobs, "job is", "jobs are")} running on these hosts:</b>
          </p>
          <ul>
            {jobs.slice(0, JOBS_SHOWN_MAX).map(({ id, name, user, untilMs, hosts: jobHosts }) => (
              <li key={id}>
                {id} <b>{name}</b> {user}{" "}
                <span class="quiet">
                  {shortenHosts(foldHosts(jobHosts))}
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
