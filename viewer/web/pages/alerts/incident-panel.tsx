import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { getSurroundingRange } from "../../../../core/model/alerts/links.js";
import type { HistoryEntry, Incident, IncidentsResponse } from "../../../api/incidents.js";
import { getIncidentHistory } from "../../data/api.js";
import { hasPermission } from "../../data/me.js";
import { timeline } from "../../data/timeline.js";
import { useResponse } from "../../data/use-response.js";
import { AcknowledgeForm } from "../../forms/acknowledge-form.jsx";
import { NoteForm } from "../../forms/note-form.jsx";
import { SilenceForm } from "../../forms/silence-form.jsx";
import { getParameter, linkTo, linkToCurrentPage, navigate, setParameters } from "../../frame/address.js";
import { NoteLine } from "../../notes/note-line.jsx";
import { ExternalLinks } from "../../parts/external-links.jsx";
import { Pending } from "../../parts/pending.jsx";
import { RunbookLink } from "../../parts/runbook-link.jsx";
import { formatHostsField } from "../../text/commands.js";
import { formatExact, formatTime } from "../../time/format.js";
import { formatEntry } from "./entry-text.js";

const CLOSED = { id: undefined, do: undefined, hosts: undefined };

const TABS = [
  { action: undefined, title: "History" },
  { action: "ack", title: "Acknowledge" },
  { action: "silence", title: "Silence" },
  { action: "note", title: "Note" },
] as const;

interface Props {
  readonly incident: Incident;
  /** The response that contains the incident. */
  readonly response: IncidentsResponse;
  /** Called when the history has loaded. */
  readonly onHistoryLoad: () => void;
}

/** The panel below an incident: its history and notes, and the forms to acknowledge or silence it. */
export function IncidentPanel({ incident, response, onHistoryLoad }: Props) {
  const chosen = TABS.find(({ action }) => action === getParameter("do"))?.action;
  const { cluster, hosts, trigger, fromMs, id } = incident;
  const notes = timeline.value.notes.filter((note) => note.incident === id);
  const close = () => setParameters(CLOSED);
  return (
    <Panel label={trigger}>
      <nav class="choices" aria-label="View">
        {TABS.map(({ action, title }) => (
          <a key={title} href={linkToCurrentPage({ do: action })} aria-current={action === chosen ? "true" : undefined}>
            {title}
          </a>
        ))}
        {hasPermission("run") && hosts.length > 0 && (
          <a href={linkTo("/run", { cluster, hosts: formatHostsField(hosts) })}>Run a command</a>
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
          <ExternalLinks
            target={{ cluster, host: hosts[0] ?? "", ...getSurroundingRange(fromMs) }}
            isFirst={hosts.length > 1}
          />
          <IncidentHistory incident={incident} onLoad={onHistoryLoad} />
        </>
      )}
      {chosen === "ack" && <AcknowledgeForm key={id} incident={incident} onDone={close} />}
      {chosen === "silence" && (
        <SilenceForm
          key={id}
          initial={{ cluster, hosts: getParameter("hosts") ?? formatHostsField(hosts), trigger }}
          response={response}
          onDone={close}
        />
      )}
      {chosen === "note" && <NoteForm key={id} incident={id} onDone={close} />}
    </Panel>
  );
}

/** A panel shown below its row. Escape closes it, even when a field has the focus. */
export function Panel({ label, children }: { label: string; children: ComponentChildren }) {
  const closeHref = linkToCurrentPage(CLOSED);
  return (
    <section
      class="incident-panel"
      data-testid="incident-panel"
      aria-label={label}
      onKeyDown={(event) => event.key === "Escape" && navigate(closeHref)}
    >
      <a class="close" href={closeHref} aria-label="Close">
        ×
      </a>
      {children}
    </section>
  );
}

interface HistoryProps {
  readonly incident: Incident;
  readonly onLoad: () => void;
}

/** The history of an incident: alerts, notifications, commands, acknowledgements. */
function IncidentHistory({ incident: { id, fromMs }, onLoad }: HistoryProps) {
  const { response, error, retry } = useResponse(id, (signal) => getIncidentHistory(id, fromMs, signal), {
    refreshKey: fromMs,
  });
  const isLoaded = response !== undefined;
  useEffect(() => {
    if (isLoaded) onLoad();
  }, [isLoaded]);
  if (response === undefined) return <Pending class="" error={error} retry={retry} />;
  return (
    <>
      {response.isCut && <p class="quiet">The earliest entries are too old to be shown.</p>}
      <ol class="history" data-testid="history">
        {response.entries.map((entry, i) => (
          <Entry key={i} entry={entry} nearMs={response.entries[i - 1]?.timeMs} />
        ))}
      </ol>
    </>
  );
}

/** Labels keyed by entry kind. Any kind not listed here comes from a newer version of Grate. */
const KINDS: Readonly<Record<string, { readonly label: string; readonly tone?: "critical" | "good" }>> = {
  fired: { label: "fired", tone: "critical" },
  resolved: { label: "cleared", tone: "good" },
  expired: { label: "expired" },
  "notification-sent": { label: "notified" },
  "notification-failed": { label: "not notified", tone: "critical" },
  "command-started": { label: "command started" },
  "command-finished": { label: "command ended" },
  "command-rejected": { label: "command not run", tone: "critical" },
  "command-unknown": { label: "command interrupted", tone: "critical" },
  "command-verified": { label: "command worked", tone: "good" },
  "command-unverified": { label: "command did not help", tone: "critical" },
  "command-resumed": { label: "command re-enabled" },
  acknowledged: { label: "acknowledged" },
  silenced: { label: "silenced" },
  "silence-ended": { label: "silence cancelled" },
  noted: { label: "note added" },
  "note-ended": { label: "note closed" },
};

function Entry({ entry, nearMs }: { entry: HistoryEntry; nearMs: number | undefined }) {
  const { timeMs, kind, details } = entry;
  const { label, tone = "quiet" } = KINDS[kind] ?? { label: kind };
  const { exitCode, ended } = details;
  const isFailed = exitCode !== undefined && exitCode !== "0";
  return (
    <li data-kind={kind}>
      <time dateTime={new Date(timeMs).toISOString()} title={formatExact(timeMs)}>
        {formatTime(timeMs, nearMs, true)}
      </time>
      <span class="entry-kind tone" data-tone={isFailed ? "critical" : tone}>
        {ended === undefined ? label : "no longer acknowledged"}
      </span>
      <div>{formatEntry(entry)}</div>
    </li>
  );
}
