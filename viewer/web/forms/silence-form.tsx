/** Silences alerts or schedules maintenance, and shows beforehand what that matches. */
import { useState } from "preact/hooks";
import type { SilencePreview, SilenceStatus } from "../../../core/model/alerts/incident.js";
import type { IncidentsAnswer } from "../../api/incidents.js";
import { useAct } from "../data/act.js";
import { clusters } from "../data/clusters.js";
import { useDraft } from "../data/draft.js";
import { may } from "../data/me.js";
import { usePreview } from "../data/use-preview.js";
import { showDone, undo } from "../frame/done.jsx";
import { Select } from "../parts/select.jsx";
import { type SilenceFields, silenceCommand, silenceRequest } from "../text/commands.js";
import { formatCount, plural } from "../text/numbers.js";
import { writtenHosts } from "../text/shown-hosts.js";
import { formatTime } from "../time/format.js";
import { parseLength } from "../time/range.js";
import { nowMs } from "../time/time.js";
import { ActBar } from "./act-bar.jsx";
import { type SilenceMatches, silenceMatches } from "./silence-matches.js";
import { TEXT_LENGTH_MAX, TextField } from "./text-field.jsx";
import { TimeField } from "./time-field.jsx";

const LENGTHS = ["1h", "2h", "8h", "1d", "7d"];
const KINDS = { silence: "Silence", maintenance: "Maintenance" } as const;
const USES = {
  silence: "for a problem that is known",
  maintenance: "for planned work: hosts count as absent on purpose",
} as const;
/** Of the collector, for what it wants to be confirmed. */
const UNCONFIRMED = 422;

interface Props {
  /** Values of the empty form. */
  readonly initial: Pick<SilenceFields, "cluster" | "hosts" | "trigger">;
  readonly answer: Pick<IncidentsAnswer, "triggers" | "incidents">;
  /** Called after it has been created. */
  readonly onDone: () => void;
}

export function SilenceForm({ initial, answer, onDone }: Props) {
  const empty: SilenceFields = { kind: "silence", ...initial, lasts: "2h", why: "" };
  const [fields, setFields, discard] = useDraft(`silence ${JSON.stringify(initial)}`, empty);
  const [doubted, setDoubted] = useState<SilenceFields>();
  const { run, ...acting } = useAct<{ readonly silence: SilenceStatus }>("silence");
  const { kind, fromMs } = fields;
  const change = (changes: Partial<SilenceFields>) => setFields({ ...fields, ...changes });
  const untilMs = (fromMs ?? nowMs()) + (parseLength(fields.lasts) ?? 0);
  const isAboutAll = [fields.trigger, fields.cluster, fields.hosts.trim()].every((text) => text === "");
  const ofCluster = clusters.value.find(({ name }) => name === fields.cluster) ?? clusters.value[0];
  const [example] = writtenHosts(ofCluster?.hosts ?? []);
  // The reason does not affect the preview.
  const request = { ...silenceRequest(fields, false), why: "?" };
  const { preview } = usePreview<SilencePreview>(
    "silence/preview",
    may("silence") && !isAboutAll ? request : undefined,
  );
  const matches = silenceMatches(fields, clusters.value, answer.incidents, untilMs);
  const onSubmit = async (event: SubmitEvent) => {
    event.preventDefault();
    setDoubted(fields);
    const made = await run(silenceRequest(fields, isDoubted));
    if (made === undefined) return;
    const { id, what } = made.silence;
    discard();
    onDone();
    showDone(
      kind === "silence"
        ? `Silenced until ${formatTime(untilMs, nowMs())}: ${what}.`
        : `Maintenance until ${formatTime(untilMs, nowMs())}: ${what}.`,
      undo("silence/end", { id }, "Undone: notifications are sent again."),
    );
  };
  const isDoubted = acting.failure?.status === UNCONFIRMED && doubted === fields;
  const count = plural(matches.count, "host");
  return (
    <form class="silence-form" data-testid="silence-form" onSubmit={onSubmit}>
      <div class="fields">
        <div class="field-row">
          <span>Type</span>
          <div class="choices">
            {(["silence", "maintenance"] as const).map((one) => (
              <button
                key={one}
                type="button"
                aria-pressed={kind === one}
                onClick={() => change({ kind: one, fromMs: undefined })}
              >
                {KINDS[one]}
              </button>
            ))}
          </div>
          <span class="quiet">{USES[kind]}</span>
        </div>
        <label>
          Trigger
          <Select
            value={fields.trigger}
            options={optionsOf([initial.trigger, ...answer.triggers])}
            onChoose={(trigger) => change({ trigger })}
          />
        </label>
        {clusters.value.length > 1 && (
          <label>
            Cluster
            <Select
              value={fields.cluster}
              options={optionsOf(clusters.value.map(({ name }) => name))}
              onChoose={(cluster) => change({ cluster })}
            />
          </label>
        )}
        <TextField
          label="Hosts"
          value={fields.hosts}
          onInput={(text) => change({ hosts: text })}
          placeholder={example}
          spellcheck={false}
        />
        {kind === "maintenance" && (
          <label>
            From
            <TimeField timeMs={fromMs} onChange={(next) => change({ fromMs: next })} />
          </label>
        )}
        <div class="field-row">
          <span>For</span>
          <div class="choices">
            {LENGTHS.map((lasts) => (
              <button key={lasts} type="button" aria-pressed={fields.lasts === lasts} onClick={() => change({ lasts })}>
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
          onInput={(text) => change({ why: text })}
          lengthMax={TEXT_LENGTH_MAX}
        />
      </div>
      <div class="matches">
        <h3>What it matches</h3>
        <Matches matches={matches} />
        {preview?.others.map(({ id, by, why, untilMs: endMs }) => (
          <p key={id}>
            Silenced by {by} until {formatTime(endMs, nowMs())}: <q>{why}</q>
          </p>
        ))}
        <ActBar
          permission="silence"
          acting={acting}
          title={
            isDoubted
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
            isAboutAll
              ? "Choose a trigger or hosts: a silence needs at least one of them."
              : fields.why.trim() === ""
                ? "Enter a reason, so that others know."
                : ""
          }
          command={isAboutAll ? undefined : silenceCommand(fields)}
        />
      </div>
    </form>
  );
}

/** "any", followed by the names. */
function optionsOf(names: readonly string[]): (readonly [value: string, text: string])[] {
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
      <p class="quiet">Alerts stay visible here. If they are still firing when it ends, notifications are sent.</p>
    </>
  );
}

const CELL_PX = 8;
const COLUMNS = 50;
/** With more hosts, only their number is shown. */
const DOTS_MAX = 2_000;

function HostDots({ hosts }: { hosts: readonly boolean[] }) {
  if (hosts.length === 0 || hosts.length > DOTS_MAX) return null;
  const pathOf = (isLit: boolean) =>
    hosts
      .map((lit, i) =>
        lit === isLit ? `M${(i % COLUMNS) * CELL_PX} ${Math.floor(i / COLUMNS) * CELL_PX}h6v6h-6z` : "",
      )
      .join("");
  const height = Math.ceil(hosts.length / COLUMNS) * CELL_PX;
  return (
    <svg class="host-dots" viewBox={`0 0 ${COLUMNS * CELL_PX} ${height}`} aria-hidden="true">
      <path d={pathOf(false)} />
      <path class="lit" d={pathOf(true)} />
    </svg>
  );
}
