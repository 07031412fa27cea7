/** The panel below an incident: its history and notes, and the forms that acknowledge or silence it. */

import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { spanAround } from "../../../../core/model/alerts/links.js";
import type { HistoryEntry, Incident, IncidentsAnswer } from "../../../api/incidents.js";
import { getIncidentHistory } from "../../data/api.js";
import { may } from "../../data/me.js";
import { timeline } from "../../data/timeline.js";
import { useAnswer } from "../../data/use-response.js";
import { AcknowledgeForm } from "../../forms/acknowledge-form.jsx";
import { NoteForm } from "../../forms/note-form.jsx";
import { SilenceForm } from "../../forms/silence-form.jsx";
import { choose, go, linkHere, linkTo, parameter } from "../../frame/address.js";
import { NoteLine } from "../../notes/note-line.jsx";
import { OutsideLinks } from "../../parts/outside-links.jsx";
import { Pending } from "../../parts/pending.jsx";
import { RunbookLink } from "../../parts/runbook-link.jsx";
import { hostsField } from "../../text/commands.js";
import { formatExact, formatTime } from "../../time/format.js";
import { entryText } from "./entry-text.js";

const CLOSED = { id: undefined, do: undefined, hosts: undefined };

const TABS = [
  { does: undefined, title: "History" },
  { does: "ack", title: "Acknowledge" },
  { does: "silence", title: "Silence" },
  { does: "note", title: "Note" },
] as const;

interface Props {
  readonly incident: Incident;
  /** The answer that the incident comes from. */
  readonly answer: IncidentsAnswer;
  /** Called when the history has loaded. */
  readonly onHistory: () => void;
}

export function IncidentPanel({ incident, answer, onHistory }: Props) {
  const chosen = TABS.find(({ does }) => does === parameter("do"))?.does;
  const { cluster, hosts, trigger, fromMs, id } = incident;
  const notes = timeline.value.notes.filter((note) => note.incident === id);
  const close = () => choose(CLOSED);
  return (
    <Panel label={trigger}>
      <nav class="choices" aria-label="What to see">
        {TABS.map(({ does, title }) => (
          <a key={title} href={linkHere({ do: does })} aria-current={does === chosen ? "true" : undefined}>
            {title}
          </a>
        ))}
        {may("run") && hosts.length > 0 && (
          <a href={linkTo("/run", { cluster, hosts: hostsField(hosts) })}>Run a command</a>
        )}
      </nav>
      {notes.map((note) => (
        <NoteLine key={note.id} note={note} />
      ))}
      {chosen === undefined && (
        <>
          <code class="whole-condition">{incident.condition}</code>
          {incident.runbook !== undefined && (
            <p>
              <RunbookLink runbook={incident.runbook} host={hosts.length === 1 ? hosts[0] : undefined} />
            </p>
          )}
          <OutsideLinks target={{ cluster, host: hosts[0] ?? "", ...spanAround(fromMs) }} isFirst={hosts.length > 1} />
          <IncidentHistory incident={incident} onKnown={onHistory} />
        </>
      )}
      {chosen === "ack" && <AcknowledgeForm key={id} incident={incident} onDone={close} />}
      {chosen === "silence" && (
        <SilenceForm
          key={id}
          initial={{ cluster, hosts: parameter("hosts") ?? hostsField(hosts), trigger }}
          answer={answer}
          onDone={close}
        />
      )}
      {chosen === "note" && <NoteForm key={id} incident={id} onDone={close} />}
    </Panel>
  );
}

/** A panel below the row that it belongs to. Escape closes it, even from within a field. */
export function Panel({ label, children }: { label: string; children: ComponentChildren }) {
  const closed = linkHere(CLOSED);
  return (
    <section
      class="incident-panel"
      data-testid="incident-panel"
      aria-label={label}
      onKeyDown={(event) => event.key === "Escape" && go(closed)}
    >
      <a class="close" href={closed} aria-label="Close">
        ×
      </a>
      {children}
    </section>
  );
}

interface HistoryProps {
  readonly incident: Incident;
  readonly onKnown: () => void;
}

/** The history of an incident: alerts, notifications, commands, acknowledgements. */
function IncidentHistory({ incident: { id, fromMs }, onKnown }: HistoryProps) {
  const { answer, error, retry } = useAnswer(id, (signal) => getIncidentHistory(id, fromMs, signal), { news: fromMs });
  const isKnown = answer !== undefined;
  useEffect(() => {
    if (isKnown) onKnown();
  }, [isKnown]);
  if (answer === undefined) return <Pending class="" error={error} retry={retry} />;
  return (
    <>
      {answer.isCut && <p class="quiet">Its beginning is too old to be shown.</p>}
      <ol class="history" data-testid="history">
        {answer.entries.map((entry, i) => (
          <Entry key={i} entry={entry} nearMs={answer.entries[i - 1]?.timeMs} />
        ))}
      </ol>
    </>
  );
}

/** Kinds that are missing here come from a later version. */
const KINDS: Readonly<Record<string, { readonly word: string; readonly tone?: "critical" | "good" }>> = {
  fired: { word: "fired", tone: "critical" },
  resolved: { word: "cleared", tone: "good" },
  expired: { word: "expired" },
  "notification-sent": { word: "notified" },
  "notification-failed": { word: "not notified", tone: "critical" },
  "command-started": { word: "command started" },
  "command-finished": { word: "command ended" },
  "command-rejected": { word: "command not run", tone: "critical" },
  "command-unknown": { word: "command interrupted", tone: "critical" },
  "command-verified": { word: "command worked", tone: "good" },
  "command-unverified": { word: "command did not help", tone: "critical" },
  "command-resumed": { word: "command allowed again" },
  acknowledged: { word: "acknowledged" },
  silenced: { word: "silenced" },
  "silence-ended": { word: "silence ended" },
  noted: { word: "note added" },
  "note-ended": { word: "note closed" },
};

function Entry({ entry, nearMs }: { entry: HistoryEntry; nearMs: number | undefined }) {
  const { timeMs, kind, details } = entry;
  const { word, tone = "quiet" } = KINDS[kind] ?? { word: kind };
  const { exitCode, ended } = details;
  const isFailed = exitCode !== undefined && exitCode !== "0";
  return (
    <li data-kind={kind}>
      <time dateTime={new Date(timeMs).toISOString()} title={formatExact(timeMs)}>
        {formatTime(timeMs, nearMs, true)}
      </time>
      <span class="entry-kind tone" data-tone={isFailed ? "critical" : tone}>
        {ended === undefined ? word : "no longer acknowledged"}
      </span>
      <div>{entryText(entry)}</div>
    </li>
  );
}
