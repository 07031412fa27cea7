/** The current state of the cluster, regardless of the time range below: hosts up, and the most severe alerts. */
import { formatValue } from "../../../../core/chart/units.js";
import { FIRING_MAX, type FiringIncident } from "../../../api/responses.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { overview } from "../../data/live.js";
import { linkTo, linkToHost } from "../../frame/address.js";
import { AddNote } from "../../notes/add-note.jsx";
import { quietText } from "../../parts/quiet-alerts.jsx";
import { formatCount, plural } from "../../text/numbers.js";
import { briefHosts } from "../../text/shown-hosts.js";
import { past } from "../../time/columns.jsx";
import { formatAge, formatTime } from "../../time/format.js";

const ALERT_PX_MIN = 330;
const ALERTS_MAX = 4;

export function NowBand({ cluster }: { cluster: string }) {
  return (
    <div class="now-band">
      <div>
        <h1>{cluster}</h1>
        <HostsUp cluster={cluster} />
        <AddNote cluster={cluster} />
      </div>
      <FiringLinks firing={firingIn(cluster)} />
    </div>
  );
}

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

export function firingIn(cluster: string): readonly FiringIncident[] {
  return (overview.value?.firing ?? []).filter((one) => one.cluster === cluster || one.cluster === "");
}

/** @param most absent: as many as fit */
export function FiringLinks({ firing, most }: { firing: readonly FiringIncident[]; most?: number }) {
  const room = Math.min(ALERTS_MAX, Math.max(2, Math.floor(past.value.widthPx / ALERT_PX_MIN)));
  const loud = firing.filter(({ isQuiet }) => !isQuiet);
  const quiet = firing.filter(({ isQuiet }) => isQuiet);
  const shown = loud.slice(0, most ?? room);
  const rest = loud.length - shown.length;
  return (
    <div class="firing">
      {shown.map((one) => (
        <FiringLink key={one.id} one={one} />
      ))}
      {rest > 0 && (
        <a class="firing-rest" href={linkTo("/alerts")} data-testid="firing-rest">
          {loud.length === FIRING_MAX ? "and more" : `+${rest}`}
        </a>
      )}
      {quiet.length > 0 && (
        <a class="firing-quiet quiet cut" href={linkTo("/alerts", { quiet: "1" })} data-testid="quiet-alerts">
          {quietText(quiet, firing.length === FIRING_MAX)}
        </a>
      )}
    </div>
  );
}

function FiringLink({ one }: { one: FiringIncident }) {
  const { id, trigger, severity, cluster, host, place, fromMs, reading } = one;
  const isDown = trigger === "host-down";
  const where = briefHosts(place);
  // The end may be cut off, and a list of hosts is longer than a trigger's name.
  const [first, second] = host === "" ? [trigger, where] : [where, trigger];
  const href =
    host === "" ? linkTo("/alerts", { id }) : linkToHost(cluster, host, { at: undefined, metric: reading?.metric });
  return (
    <a class="firing-link" data-tone={severity} data-testid="alert-line" href={href}>
      <svg viewBox="0 0 12 12" width="12" height="12" role="img" aria-label={severity}>
        <path d={isDown ? "M2 2l8 8M10 2l-8 8" : "M6 1.5 11 10.5H1z"} data-shape={isDown ? "cross" : "triangle"} />
      </svg>
      <span class="firing-text cut">
        <b>{first}</b> {second} <Reading {...one} />
      </span>
      <span class="firing-age">{formatAge(now.value - fromMs)}</span>
    </a>
  );
}

/** "95 °C, limit 80 °C" */
function Reading({ reading }: FiringIncident) {
  if (reading === undefined || reading.value === null) return null;
  const { value, limit, units } = reading;
  return (
    <span class="quiet">
      {formatValue(value, units)}
      {/* A limit that equals the value says nothing, such as 0 for a fan that has stopped. */}
      {limit !== null && limit !== value && <span class="on-desk">, limit {formatValue(limit, units)}</span>}
    </span>
  );
}
