import { useState } from "preact/hooks";
import { UNSILENCEABLE_MESSAGE } from "../../../core/model/alerts/collector-alert.js";
import type { SilencePreview, SilenceStatus } from "../../../core/model/alerts/incident.js";
import type { IncidentsResponse } from "../../api/incidents.js";
import { useAction } from "../data/actions.js";
import { clusters } from "../data/clusters.js";
import { useDraft } from "../data/draft.js";
import { hasPermission } from "../data/me.js";
import { usePreview } from "../data/use-preview.js";
import { createUndo, showToast } from "../frame/toast.jsx";
import { Select } from "../parts/select.jsx";
import { buildSilenceCommand, buildSilenceRequest, type SilenceFields } from "../text/commands.js";
import { formatCount, plural } from "../text/numbers.js";
import { listHostExamples } from "../text/shown-hosts.js";
import { formatTime } from "../time/format.js";
import { parseDuration } from "../time/range.js";
import { nowMs } from "../time/time.js";
import { ActionBar } from "./action-bar.jsx";
import { findSilenceMatches, type SilenceMatches } from "./silence-matches.js";
import { TEXT_LENGTH_MAX, TextField } from "./text-field.jsx";
import { TimeField } from "./time-field.jsx";

const DURATIONS = ["1h", "2h", "8h", "1d", "7d"];
const KINDS = { silence: "Silence", maintenance: "Maintenance" } as const;
const KIND_HINTS = {
  silence: "for a known problem",
  maintenance: "for planned work: hosts are expected to be down",
} as const;
/** The HTTP status that the collector returns for a request that needs confirmation. */
const STATUS_UNCONFIRMED = 422;

interface Props {
  /** Initial values of the form. */
  readonly initial: Pick<SilenceFields, "cluster" | "hosts" | "trigger">;
  readonly response: Pick<IncidentsResponse, "triggers" | "incidents">;
  /** Called after the silence has been created. */
  readonly onDone: () => void;
}

/** A form that silences alerts or schedules maintenance, with a preview of what it would match. */
export function SilenceForm({ initial, response, onDone }: Props) {
  const defaultFields: SilenceFields = { kind: "silence", ...initial, lasts: "2h", why: "" };
  const [fields, setFields, discard] = useDraft(`silence ${JSON.stringify(initial)}`, defaultFields);
  const [submittedFields, setSubmittedFields] = useState<SilenceFields>();
  const { run, ...actionState } = useAction<{ readonly silence: SilenceStatus }>("silence");
  const { kind, fromMs } = fields;
  const updateFields = (changes: Partial<SilenceFields>) => setFields({ ...fields, ...changes });
  const untilMs = (fromMs ?? nowMs()) + (parseDuration(fields.lasts) ?? 0);
  const matchesEverything = [fields.trigger, fields.cluster, fields.hosts.trim()].every((text) => text === "");
  const exampleCluster = clusters.value.find(({ name }) => name === fields.cluster) ?? clusters.value[0];
  const [example] = listHostExamples(exampleCluster?.hosts ?? []);
  // The reason does not affect the preview.
  const request = { ...buildSilenceRequest(fields, false), why: "?" };
  const { preview, error: previewError } = usePreview<SilencePreview>(
    "silence/preview",
    hasPermission("silence") && !matchesEverything ? request : undefined,
  );
  const matches = findSilenceMatches(fields, clusters.value, response.incidents, untilMs);
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    setSubmittedFields(fields);
    const created = await run(buildSilenceRequest(fields, needsConfirmation));
    if (created === undefined) return;
    const { id, what } = created.silence;
    discard();
    onDone();
    showToast(
      kind === "silence"
        ? `Silenced until ${formatTime(untilMs, nowMs())}: ${what}.`
        : `Maintenance until ${formatTime(untilMs, nowMs())}: ${what}.`,
      createUndo("silence/end", { id }, "Undone: notifications will resume."),
    );
  };
  const needsConfirmation = actionState.failure?.status === STATUS_UNCONFIRMED && submittedFields === fields;
  const isRefused = previewError.includes(UNSILENCEABLE_MESSAGE);
  const count = plural(matches.count, "host");
  return (
    <form class="silence-form" data-testid="silence-form" onSubmit={onSubmit}>
      <div class="fields">
        <div class="field-row">
          <span>Type</span>
          <div class="choices">
            {(["silence", "maintenance"] as const).map((option) => (
              <button
                key={option}
                type="button"
                aria-pressed={kind === option}
                onClick={() => updateFields({ kind: option, fromMs: undefined })}
              >
                {KINDS[option]}
              </button>
            ))}
          </div>
          <span class="quiet">{KIND_HINTS[kind]}</span>
        </div>
        <label>
          Trigger
          <Select
            value={fields.trigger}
            options={toOptions([initial.trigger, ...response.triggers])}
            onChoose={(trigger) => updateFields({ trigger })}
          />
        </label>
        {clusters.value.length > 1 && (
          <label>
            Cluster
            <Select
              value={fields.cluster}
              options={toOptions(clusters.value.map(({ name }) => name))}
              onChoose={(cluster) => updateFields({ cluster })}
            />
          </label>
        )}
        <TextField
          label="Hosts"
          value={fields.hosts}
          onInput={(text) => updateFields({ hosts: text })}
          placeholder={example}
          spellcheck={false}
        />
        {kind === "maintenance" && (
          <label>
            From
            <TimeField timeMs={fromMs} onChange={(next) => updateFields({ fromMs: next })} />
          </label>
        )}
        <div class="field-row">
          <span>For</span>
          <div class="choices">
            {DURATIONS.map((lasts) => (
              <button
                key={lasts}
                type="button"
                aria-pressed={fields.lasts === lasts}
                onClick={() => updateFields({ lasts })}
              >
                {lasts}
              </button>
            ))}
          </div>
          <span class="quiet">until {formatTime(untilMs, nowMs())}</span>
        </div>
        <TextField
          label="Reason"
          isFirst
          value={fields.why}
          onInput={(text) => updateFields({ why: text })}
          lengthMax={TEXT_LENGTH_MAX}
        />
      </div>
      <div class="matches">
        <h3>What it matches</h3>
        {isRefused ? <p>Nothing</p> : <Matches matches={matches} />}
        {preview?.others.map(({ id, by, why, untilMs: endMs }) => (
          <p key={id}>
            Silenced by {by} until {formatTime(endMs, nowMs())}: <q>{why}</q>
          </p>
        ))}
        <ActionBar
          permission="silence"
          actionState={actionState}
          title={
            needsConfirmation
              ? "Do it anyway"
              : kind === "maintenance"
                ? "Schedule maintenance"
                : fields.hosts.trim() === ""
                  ? "Silence"
                  : fields.trigger === ""
                    ? `Silence ${count}`
                    : `Silence ${fields.trigger} on ${count}`
          }
          missing={
            matchesEverything
              ? "Choose a trigger, hosts, or both."
              : isRefused
                ? "Alerts about the collector itself cannot be silenced. Acknowledge the incident to stop its reminders."
                : fields.why.trim() === ""
                  ? "Enter a reason so that others know why."
                  : ""
          }
          command={matchesEverything ? undefined : buildSilenceCommand(fields)}
        />
      </div>
    </form>
  );
}

/** Returns the options of a select box: "any", followed by the names. */
function toOptions(names: readonly string[]): (readonly [value: string, text: string])[] {
  return [["", "any"], ...[...new Set(names)].filter(Boolean).map((name) => [name, name] as const)];
}

function Matches({ matches: { hosts, count, firing, held } }: { matches: SilenceMatches }) {
  const receivers = held.map(({ receiver, atMs }) => `${receiver} ${formatTime(atMs, nowMs())}`);
  return (
    <>
      <HostDots hosts={hosts} />
      <p data-testid="silence-matches">
        <b>
          {formatCount(count)} of {plural(hosts.length, "host")}
        </b>
        {firing.length > 0 && (
          <span class="tone" data-tone="critical">
            , {plural(firing.length, "alert")} firing now
          </span>
        )}
      </p>
      {receivers.length > 0 && <p>Held back: {receivers.join(", ")}</p>}
      <p class="quiet">
        Alerts stay visible here. If they are still firing when the silence ends, notifications will be sent.
      </p>
    </>
  );
}

const CELL_PX = 8;
const COLUMNS = 50;
/** Maximum number of hosts to draw as dots. Above this, only the host count is shown. */
const DOTS_MAX = 2_000;

function HostDots({ hosts }: { hosts: readonly boolean[] }) {
  if (hosts.length === 0 || hosts.length > DOTS_MAX) return null;
  const buildPath = (isLit: boolean) =>
    hosts
      .map((isMatch, i) =>
        isMatch === isLit ? `M${(i % COLUMNS) * CELL_PX} ${Math.floor(i / COLUMNS) * CELL_PX}h6v6h-6z` : "",
      )
      .join("");
  const height = Math.ceil(hosts.length / COLUMNS) * CELL_PX;
  return (
    <svg class="host-dots" viewBox={`0 0 ${COLUMNS * CELL_PX} ${height}`} aria-hidden="true">
      <path d={buildPath(false)} />
      <path class="lit" d={buildPath(true)} />
    </svg>
  );
}
