/** Incidents: what needs attention, who was notified, and when the next notification is due. */

import { useRef, useState } from "preact/hooks";
import { isQuiet } from "../../../../core/model/alerts/incident.js";
import type { Incident, IncidentState, IncidentsAnswer, PendingAlert } from "../../../api/incidents.js";
import { getIncidents } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { connected, overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useAnswerInRange } from "../../data/use-response.js";
import { SilenceForm } from "../../forms/silence-form.jsx";
import { choose, chosenCluster, parameter } from "../../frame/address.js";
import { Pending } from "../../parts/pending.jsx";
import { QuietAlerts } from "../../parts/quiet-alerts.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { TimeFrame } from "../../time/columns.jsx";
import { formatAge, formatTime } from "../../time/format.js";
import { view } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { AlertsBand, chosenFilter } from "./alerts-band.jsx";
import { filterIncidents } from "./filter.js";
import { Panel } from "./incident-panel.jsx";
import { IncidentRow } from "./incident-row.jsx";
import { SilenceRows } from "./silence-rows.jsx";
import "./alerts.css";

export function AlertsPage() {
  const cluster = chosenCluster.value;
  useTimeline(cluster);
  const { answer, error, retry } = useAnswerInRange(cluster ?? "", (span, signal) =>
    getIncidents({ cluster }, span, signal),
  );
  const filter = chosenFilter();
  const { shown, counts } = filterIncidents(answer?.incidents ?? [], filter);
  return (
    <article class="alerts-page" data-testid="alerts-page">
      <AlertsBand filter={filter} counts={answer && counts} triggers={answer?.triggers.length} />
      {answer !== undefined && parameter("do") === "new" && (
        <Panel label="New silence">
          <SilenceForm
            initial={{ cluster: cluster ?? "", hosts: parameter("hosts") ?? "", trigger: "" }}
            answer={answer}
            onDone={() => choose({ do: undefined, hosts: undefined })}
          />
        </Panel>
      )}
      <TimeFrame>
        <TimeBar />
        {answer === undefined ? (
          <Pending error={error} retry={retry} />
        ) : (
          <Sections answer={answer} shown={shown} isFiltered={shown.length < answer.incidents.length} />
        )}
      </TimeFrame>
    </article>
  );
}

interface SectionsProps {
  readonly answer: IncidentsAnswer;
  readonly shown: readonly Incident[];
  readonly isFiltered: boolean;
}

function Sections({ answer, shown, isFiltered }: SectionsProps) {
  const [isPointedAt, setPointedAt] = useState(false);
  const rows = useSteadyRows(shown, isPointedAt);
  const of = (state: IncidentState) => rows.filter((row) => row.section === state).map(({ incident }) => incident);
  const [firing, handled, over] = [of("firing"), of("handled"), of("over")];
  const canWait = ({ severity, status }: Incident) => isQuiet(severity, status);
  const quiet = firing.filter(canWait);
  const isWanted = isFiltered || parameter("quiet") !== undefined || quiet.some(({ id }) => id === parameter("id"));
  const { fromMs, toMs } = view.value;
  return (
    <div onPointerEnter={() => setPointedAt(true)} onPointerLeave={() => setPointedAt(false)}>
      <Missing answer={answer} />
      {answer.hasNoReceivers && (
        <p class="section" data-tone="warning" role="status" data-testid="unheard">
          Nobody is notified: no receivers are configured.
        </p>
      )}
      {firing.length + handled.length === 0 && !isFiltered && <AllQuiet answer={answer} />}
      <Section title="Firing" incidents={firing.filter((one) => !canWait(one))} answer={answer} />
      <QuietAlerts alerts={quiet} isWanted={isWanted}>
        <Section incidents={quiet} answer={answer} />
      </QuietAlerts>
      {!isFiltered && <PendingAlerts pending={answer.pending} />}
      <Section title="Acknowledged and silenced" incidents={handled} answer={answer} />
      {answer.silences.length > 0 && !isFiltered && (
        <>
          <h2 class="section">Silences and maintenance</h2>
          <SilenceRows silences={answer.silences} />
        </>
      )}
      <Section title="Resolved" detail={`within ${formatAge(toMs - fromMs)}`} incidents={over} answer={answer} />
      {answer.isCut && <p class="section quiet">Older alerts in this range are not shown. Choose a shorter range.</p>}
      {shown.length === 0 && isFiltered && <p class="empty quiet">Nothing matches the filter</p>}
    </div>
  );
}

/**
 * While a form is open, rows keep their order and sections, so that nobody loses the focus; new ones are added at the end. After
 * that they stay until the pointer has left them, so that nobody clicks on another row's button.
 */
function useSteadyRows(incidents: readonly Incident[], isPointedAt: boolean) {
  const sections = useRef(new Map<string, IncidentState>());
  const isSteady = useRef(false);
  isSteady.current = parameter("do") !== undefined || (isSteady.current && isPointedAt);
  if (!isSteady.current) sections.current = new Map();
  for (const { id, state } of incidents) if (!sections.current.has(id)) sections.current.set(id, state);
  const known = new Map(incidents.map((incident) => [incident.id, incident]));
  return [...sections.current].flatMap(([id, section]) => {
    const incident = known.get(id);
    return incident === undefined ? [] : { incident, section };
  });
}

/** Rows shown at first: an hour may have a thousand alerts. */
const SHOWN_FIRST = 30;

interface SectionProps {
  readonly title?: string;
  readonly detail?: string;
  readonly incidents: readonly Incident[];
  readonly answer: IncidentsAnswer;
}

function Section({ title, detail, incidents, answer }: SectionProps) {
  const [count, setCount] = useState(SHOWN_FIRST);
  const open = parameter("id");
  if (incidents.length === 0) return null;
  const more = incidents.length - count;
  return (
    <>
      {title !== undefined && (
        <h2 class="section">
          {title} {detail !== undefined && <span class="quiet">{detail}</span>}
        </h2>
      )}
      {incidents.map((incident, i) =>
        i < count || incident.id === open ? (
          <IncidentRow key={incident.id} incident={incident} answer={answer} isOpen={incident.id === open} />
        ) : null,
      )}
      {more > 0 && (
        <p class="section">
          <button type="button" class="button" data-testid="more" onClick={() => setCount(count * 4)}>
            {formatCount(more)} more
          </button>
        </p>
      )}
    </>
  );
}

/** Shown if the incident in the address, for example from a notification, is not in the shown time. */
function Missing({ answer }: { answer: IncidentsAnswer }) {
  const open = parameter("id");
  if (open === undefined || answer.incidents.some(({ id }) => id === open)) return null;
  return (
    <p class="section" role="status" data-testid="missing-incident">
      The linked alert is outside the shown range. Choose a longer one.
    </p>
  );
}

/** Shown while nothing fires: since when, and how much is monitored. */
function AllQuiet({ answer: { last, triggers } }: { answer: IncidentsAnswer }) {
  // Sources or the collector do not respond, so there may be alerts that nobody knows of.
  const isBlind = !connected.value || overview.value?.clusters.some((one) => one.unanswered) === true;
  const hosts = clusters.value.reduce((sum, cluster) => sum + cluster.hosts.length, 0);
  return (
    <section class="all-quiet" data-testid="all-quiet">
      <span class="all-quiet-sign tone" data-tone={isBlind ? "warning" : "good"} aria-hidden="true">
        {isBlind ? "?" : "✓"}
      </span>
      <h2>
        {isBlind
          ? "No known alerts"
          : last === undefined
            ? "No alerts"
            : `No alerts for ${formatAge(now.value - last.toMs)}`}
      </h2>
      <p class="quiet">
        {plural(triggers.length, "trigger watches", "triggers watch")} {plural(hosts, "host")}
        {last !== undefined &&
          ` · last: ${last.trigger} on ${shownHosts(last.place)}, until ${formatTime(last.toMs, now.value)}`}
      </p>
    </section>
  );
}

/** Alerts whose condition holds, but not for long enough to fire. */
function PendingAlerts({ pending }: { pending: readonly PendingAlert[] }) {
  if (pending.length === 0) return null;
  return (
    <details class="pending" data-testid="pending">
      <summary>
        May fire soon <b>{pending.length}</b>
      </summary>
      <ul>
        {pending.map(({ trigger, place, evidence, activeAtMs }) => (
          <li key={`${trigger} ${place}`}>
            <b>{trigger}</b> {shownHosts(place)}: {evidence}, for {formatAge(now.value - activeAtMs)}
          </li>
        ))}
      </ul>
    </details>
  );
}
