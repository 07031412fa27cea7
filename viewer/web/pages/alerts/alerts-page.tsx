import { useRef, useState } from "preact/hooks";
import { isQuiet } from "../../../../core/model/alerts/incident.js";
import type { Incident, IncidentState, IncidentsResponse, PendingAlert } from "../../../api/incidents.js";
import { getIncidents } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { connected, overview } from "../../data/live.js";
import { useTimeline } from "../../data/timeline.js";
import { useResponseInRange } from "../../data/use-response.js";
import { SilenceForm } from "../../forms/silence-form.jsx";
import { getParameter, selectedCluster, setParameters } from "../../frame/address.js";
import { Pending } from "../../parts/pending.jsx";
import { QuietAlerts } from "../../parts/quiet-alerts.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { TimeFrame } from "../../time/columns.jsx";
import { formatAge, formatTime } from "../../time/format.js";
import { view } from "../../time/time.js";
import { TimeBar } from "../../time/time-bar.jsx";
import { AlertsBand, getSelectedFilter } from "./alerts-band.jsx";
import { filterIncidents } from "./filter.js";
import { Panel } from "./incident-panel.jsx";
import { IncidentRow } from "./incident-row.jsx";
import { SilenceRows } from "./silence-rows.jsx";
import "./alerts.css";

/** The page that lists incidents: what needs attention, who was notified, and when the next notification is due. */
export function AlertsPage() {
  const cluster = selectedCluster.value;
  useTimeline(cluster);
  const { response, error, retry } = useResponseInRange(cluster ?? "", (span, signal) =>
    getIncidents({ cluster }, span, signal),
  );
  const filter = getSelectedFilter();
  const { shown, counts } = filterIncidents(response?.incidents ?? [], filter);
  return (
    <article class="alerts-page" data-testid="alerts-page">
      <AlertsBand filter={filter} counts={response && counts} triggers={response?.triggers.length} />
      {response !== undefined && getParameter("do") === "new" && (
        <Panel label="New silence">
          <SilenceForm
            initial={{ cluster: cluster ?? "", hosts: getParameter("hosts") ?? "", trigger: "" }}
            response={response}
            onDone={() => setParameters({ do: undefined, hosts: undefined })}
          />
        </Panel>
      )}
      <TimeFrame>
        <TimeBar />
        {response === undefined ? (
          <Pending error={error} retry={retry} />
        ) : (
          <Sections response={response} shown={shown} isFiltered={shown.length < response.incidents.length} />
        )}
      </TimeFrame>
    </article>
  );
}

interface SectionsProps {
  readonly response: IncidentsResponse;
  readonly shown: readonly Incident[];
  readonly isFiltered: boolean;
}

function Sections({ response, shown, isFiltered }: SectionsProps) {
  const [isHovered, setHovered] = useState(false);
  const rows = useStableRows(shown, isHovered);
  const listByState = (state: IncidentState) =>
    rows.filter((row) => row.section === state).map(({ incident }) => incident);
  const [firing, handled, resolved] = [listByState("firing"), listByState("handled"), listByState("over")];
  const canWait = ({ severity, status }: Incident) => isQuiet(severity, status);
  const quiet = firing.filter(canWait);
  const shouldOpen =
    isFiltered || getParameter("quiet") !== undefined || quiet.some(({ id }) => id === getParameter("id"));
  const { fromMs, toMs } = view.value;
  return (
    <div onPointerEnter={() => setHovered(true)} onPointerLeave={() => setHovered(false)}>
      <MissingIncidentNotice response={response} />
      {response.hasNoReceivers && (
        <p class="section" data-tone="warning" role="status" data-testid="unheard">
          Nobody is notified: no receivers are configured.
        </p>
      )}
      {firing.length + handled.length === 0 && !isFiltered && <AllQuiet response={response} />}
      <Section title="Firing" incidents={firing.filter((item) => !canWait(item))} response={response} />
      <QuietAlerts alerts={quiet} shouldOpen={shouldOpen}>
        <Section incidents={quiet} response={response} />
      </QuietAlerts>
      {!isFiltered && <PendingAlerts pending={response.pending} />}
      <Section title="Acknowledged and silenced" incidents={handled} response={response} />
      {response.silences.length > 0 && !isFiltered && (
        <>
          <h2 class="section">Silences and maintenance</h2>
          <SilenceRows silences={response.silences} />
        </>
      )}
      <Section
        title="Resolved"
        detail={`within ${formatAge(toMs - fromMs)}`}
        incidents={resolved}
        response={response}
      />
      {response.isCut && <p class="section quiet">Older alerts in this range are not shown. Choose a shorter range.</p>}
      {shown.length === 0 && isFiltered && <p class="empty quiet">Nothing matches the filter</p>}
    </div>
  );
}

/**
 * Keeps the order and sections of rows stable while a form is open, so that the form does not lose focus; new rows are
 * appended. After the form closes, the rows stay in place until the pointer leaves them, so that the user does not
 * accidentally click another row's button.
 */
function useStableRows(incidents: readonly Incident[], isHovered: boolean) {
  const sections = useRef(new Map<string, IncidentState>());
  const isFrozen = useRef(false);
  isFrozen.current = getParameter("do") !== undefined || (isFrozen.current && isHovered);
  if (!isFrozen.current) sections.current = new Map();
  for (const { id, state } of incidents) if (!sections.current.has(id)) sections.current.set(id, state);
  const incidentsById = new Map(incidents.map((incident) => [incident.id, incident]));
  return [...sections.current].flatMap(([id, section]) => {
    const incident = incidentsById.get(id);
    return incident === undefined ? [] : { incident, section };
  });
}

/** Number of rows shown initially; a single hour may have a thousand alerts. */
const INITIAL_ROWS = 30;

interface SectionProps {
  readonly title?: string;
  readonly detail?: string;
  readonly incidents: readonly Incident[];
  readonly response: IncidentsResponse;
}

function Section({ title, detail, incidents, response }: SectionProps) {
  const [count, setCount] = useState(INITIAL_ROWS);
  const openId = getParameter("id");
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
        i < count || incident.id === openId ? (
          <IncidentRow key={incident.id} incident={incident} response={response} isOpen={incident.id === openId} />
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

/** A notice shown when the incident in the URL, for example from a notification, is outside the visible range. */
function MissingIncidentNotice({ response }: { response: IncidentsResponse }) {
  const openId = getParameter("id");
  if (openId === undefined || response.incidents.some(({ id }) => id === openId)) return null;
  return (
    <p class="section" role="status" data-testid="missing-incident">
      The linked alert is outside the selected time range. Choose a longer range.
    </p>
  );
}

/**
 * The empty state shown when no alerts are firing. It shows the time since the last alert and a summary of what is
 * being monitored.
 */
function AllQuiet({ response: { last, triggers } }: { response: IncidentsResponse }) {
  // If sources or the collector are not responding, problems may be going undetected.
  const isDataMissing = !connected.value || overview.value?.clusters.some((item) => item.unanswered) === true;
  const hosts = clusters.value.reduce((sum, cluster) => sum + cluster.hosts.length, 0);
  return (
    <section class="all-quiet" data-testid="all-quiet">
      <span class="all-quiet-sign tone" data-tone={isDataMissing ? "warning" : "good"} aria-hidden="true">
        {isDataMissing ? "?" : "✓"}
      </span>
      <h2>
        {isDataMissing
          ? "No known alerts"
          : last === undefined
            ? "No alerts"
            : `No alerts for ${formatAge(now.value - last.toMs)}`}
      </h2>
      <p class="quiet">
        {plural(triggers.length, "trigger watches", "triggers watch")} {plural(hosts, "host")}
        {last !== undefined &&
          ` · last: ${last.trigger} on ${shortenHosts(last.place)}, until ${formatTime(last.toMs, now.value)}`}
      </p>
    </section>
  );
}

/** Lists alerts whose condition holds, but has not held long enough for them to fire. */
function PendingAlerts({ pending }: { pending: readonly PendingAlert[] }) {
  if (pending.length === 0) return null;
  return (
    <details class="pending" data-testid="pending">
      <summary>
        May fire soon <b>{formatCount(pending.reduce((sum, { count }) => sum + count, 0))}</b>
      </summary>
      <ul>
        {pending.map(({ trigger, place, evidence, activeAtMs, count }) => (
          <li key={`${trigger} ${place}`}>
            <b>{trigger}</b> {shortenHosts(place)}: {count > 1 && "e.g. "}
            {evidence}, for {formatAge(now.value - activeAtMs)}
          </li>
        ))}
      </ul>
    </details>
  );
}
