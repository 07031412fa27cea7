/** The cluster page's header and its components. */
import { formatValue } from "../../../../core/chart/units.js";
import { FIRING_MAX, type FiringIncident } from "../../../api/responses.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { linkTo, linkToHost } from "../../frame/address.js";
import { AddNote } from "../../notes/add-note.jsx";
import { formatQuietAlerts } from "../../parts/quiet-alerts.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { abbreviateHosts } from "../../text/shown-hosts.js";
import { plotArea } from "../../time/columns.jsx";
import { formatAge, formatTime } from "../../time/format.js";

const ALERT_PX_MIN = 330;
const ALERTS_MAX = 4;

/**
 * Shows the cluster's current state, regardless of the time range below: how many hosts are up, and the most severe
 * alerts.
 */
export function NowBand({ cluster }: { cluster: string }) {
  return (
    <div class="now-band">
      <div>
        <h1>{cluster}</h1>
        <HostsUp cluster={cluster} />
        <AddNote cluster={cluster} />
      </div>
      <FiringLinks firing={listFiringIncidents(cluster)} />
    </div>
  );
}

/**
 * Shows how many of a cluster's hosts are up. If the cluster's sources are not responding, shows the last known count
 * with its timestamp.
 */
export function HostsUp({ cluster }: { cluster: string }) {
  const { up = 0, down = 0, unanswered } = clusters.value.find(({ name }) => name === cluster) ?? {};
  return (
    <p class="quiet" data-testid="hosts-up">
      {unanswered === undefined
        ? `${formatCount(up)} of ${plural(up + down, "host")} up`
        : `${formatCount(unanswered.up)} of ${plural(unanswered.up + down, "host")} up at ${formatTime(unanswered.sinceMs, now.value)}`}
    </p>
  );
}

/** Lists the firing incidents that belong to the cluster or are not tied to any cluster. */
export function listFiringIncidents(cluster: string): readonly FiringIncident[] {
  return (overview.value?.firing ?? []).filter((incident) => incident.cluster === cluster || incident.cluster === "");
}

/**
 * Shows links to the first firing incidents and summarises the rest.
 * @param max maximum number of links; defaults to as many as fit
 */
export function FiringLinks({ firing, max }: { firing: readonly FiringIncident[]; max?: number }) {
  const capacity = Math.min(ALERTS_MAX, Math.max(2, Math.floor(plotArea.value.widthPx / ALERT_PX_MIN)));
  const urgent = firing.filter(({ isQuiet }) => !isQuiet);
  const quiet = firing.filter(({ isQuiet }) => isQuiet);
  const shown = urgent.slice(0, max ?? capacity);
  const rest = urgent.length - shown.length;
  return (
    <div class="firing">
      {shown.map((incident) => (
        <FiringLink key={incident.id} incident={incident} />
      ))}
      {rest > 0 && (
        <a class="firing-rest" href={linkTo("/alerts")} data-testid="firing-rest">
          {urgent.length === FIRING_MAX ? "and more" : `+${rest}`}
        </a>
      )}
      {quiet.length > 0 && (
        <a class="firing-quiet quiet cut" href={linkTo("/alerts", { quiet: "1" })} data-testid="quiet-alerts">
          {formatQuietAlerts(quiet, firing.length === FIRING_MAX)}
        </a>
      )}
    </div>
  );
}

function FiringLink({ incident }: { incident: FiringIncident }) {
  const { id, trigger, severity, cluster, host, place, fromMs, reading } = incident;
  const isDown = trigger === "host-down";
  const where = abbreviateHosts(place);
  // Put the longer part last, since the end may be truncated: a host list is longer than a trigger name.
  const [first, second] = host === "" ? [trigger, where] : [where, trigger];
  const href =
    host === "" ? linkTo("/alerts", { id }) : linkToHost(cluster, host, { at: undefined, metric: reading?.metric });
  return (
    <a class="firing-link" data-tone={severity} data-testid="alert-line" href={href}>
      <svg viewBox="0 0 12 12" width="12" height="12" role="img" aria-label={severity}>
        <path d={isDown ? "M2 2l8 8M10 2l-8 8" : "M6 1.5 11 10.5H1z"} data-shape={isDown ? "cross" : "triangle"} />
      </svg>
      <span class="firing-text cut">
        <b>{first}</b> {second} <Reading {...incident} />
      </span>
      <span class="firing-age">{formatAge(now.value - fromMs)}</span>
    </a>
  );
}

/** Shows an incident's value and limit: "95 °C, limit 80 °C". */
function Reading({ reading }: FiringIncident) {
  if (reading === undefined || reading.value === null) return null;
  const { value, limit, units } = reading;
  return (
    <span class="quiet">
      {formatValue(value, units)}
      {/* Omit the limit if it equals the value, such as 0 for a stopped fan, because it adds no information. */}
      {limit !== null && limit !== value && <span class="on-desk">, limit {formatValue(limit, units)}</span>}
    </span>
  );
}
