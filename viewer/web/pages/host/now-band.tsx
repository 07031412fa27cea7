import type { ComponentChildren } from "preact";
import { DISK_FULL, formatDiskFullEstimate } from "../../../../core/model/alerts/disk-full.js";
import { isDrainReason, isOpen, type Note } from "../../../../core/model/alerts/note.js";
import { UNSPECIFIED } from "../../../../core/model/hosts/host.js";
import { compareHosts } from "../../../../core/model/hosts/host-list.js";
import { isSilent } from "../../../../core/model/hosts/liveness.js";
import type { Incident } from "../../../api/incidents.js";
import type { HostResponse } from "../../../api/responses.js";
import { buildSelector } from "../../../chart/strip-query.js";
import { getCurrentValues } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { connected } from "../../data/live.js";
import { hasPermission } from "../../data/me.js";
import { timeline } from "../../data/timeline.js";
import { useCommands } from "../../data/use-commands.js";
import { useResponse } from "../../data/use-response.js";
import { linkTo, linkToHost } from "../../frame/address.js";
import { AddNote } from "../../notes/add-note.jsx";
import { DrainState } from "../../notes/drain-state.jsx";
import { NoteLine } from "../../notes/note-line.jsx";
import { HostAlerts } from "../../parts/alert-box.jsx";
import { formatHostsField } from "../../text/commands.js";
import { formatCount } from "../../text/numbers.js";
import { shortenHosts } from "../../text/shown-hosts.js";
import { formatAge, formatExact, formatTime } from "../../time/format.js";
import { formatFiringPeriods } from "./fired-text.js";

interface Props {
  readonly cluster: string;
  readonly name: string;
  /** The host; undefined while loading. */
  readonly host: HostResponse | undefined;
  /** Incidents within a past time range; undefined while the range is live. */
  readonly fired: readonly Incident[] | undefined;
}

/** Maximum host name length that leaves room for the links to the neighbouring hosts. */
const NAME_LENGTH_MAX = 8;

/**
 * Shows the host's current state: its alerts and when it was last seen. For a past time range, also lists the alerts
 * from that time, since the user may have followed a link from one of them.
 */
export function NowBand({ cluster, name, host, fired = [] }: Props) {
  const shown = shortenHosts(name);
  // Alerts that are still firing have their own boxes.
  const resolved = fired
    .map((incident) => ({ ...incident, spans: incident.spans.filter(({ toMs }) => toMs > 0) }))
    .filter(({ spans }) => spans.length > 0);
  const [rack = ""] = host?.facts.location.split(",") ?? [];
  const notes = timeline.value.notes.filter((note) => note.cluster === cluster && note.host === name && isOpen(note));
  return (
    <header class="now-band high host-band">
      <div class="flow host-title">
        <p>
          <a href={linkTo("/", { cluster })}>{cluster}</a>
          {rack !== "" && rack !== UNSPECIFIED && <span class="quiet"> / rack {rack}</span>}
        </p>
        <h1 data-long={shown.length > NAME_LENGTH_MAX || undefined} title={name}>
          {shown}
        </h1>
        <Neighbours cluster={cluster} name={name} />
      </div>
      <div class="host-alerts">
        {host !== undefined && <HostAlerts host={host} />}
        {host?.alerts.length === 0 && (
          <p class="quiet">{resolved.length === 0 ? "No alerts on this host" : "No current alerts"}</p>
        )}
        {resolved.length > 0 && <ResolvedIncidents incidents={resolved} />}
        <DiskFullForecast key={`${cluster}\0${name}`} cluster={cluster} host={name} />
        <HostNotes key={`notes ${cluster}\0${name}`} cluster={cluster} host={name} notes={notes} />
      </div>
      {host !== undefined && (
        <LastSeen state={host.state} reportedMs={host.reportedMs}>
          <DrainState cluster={cluster} host={name} />
        </LastSeen>
      )}
    </header>
  );
}

/** Maximum number of resolved incidents to list; the rest are shown as a count. A single month may have a hundred. */
const RESOLVED_SHOWN_MAX = 3;

function ResolvedIncidents({ incidents }: { incidents: readonly Incident[] }) {
  const more = incidents.length - RESOLVED_SHOWN_MAX;
  return (
    <div data-testid="fired-then">
      {incidents.slice(0, RESOLVED_SHOWN_MAX).map(({ id, trigger, spans }) => (
        <p key={id}>
          <a href={linkTo("/alerts", { id })}>{trigger}</a> {formatFiringPeriods(spans, now.value)}
        </p>
      ))}
      {more > 0 && (
        <p>
          <a href={linkTo("/alerts")}>{formatCount(more)} more</a>
        </p>
      )}
    </div>
  );
}

interface HostName {
  readonly cluster: string;
  readonly host: string;
}

/** Shows the host's notes and the actions available to the user. */
function HostNotes({ cluster, host, notes }: HostName & { readonly notes: readonly Note[] }) {
  return (
    <>
      {notes
        .filter((note) => !isDrainReason(note))
        .map((note) => (
          <NoteLine key={note.id} note={note} />
        ))}
      {(hasPermission("note") || hasPermission("run")) && (
        <div class="flow">
          <AddNote cluster={cluster} host={host} />
          {hasPermission("silence") && (
            <a href={linkTo("/alerts", { cluster, do: "new", hosts: formatHostsField([host]) })}>Silence this host</a>
          )}
          <Commands cluster={cluster} host={host} />
        </div>
      )}
    </>
  );
}

/** Maximum number of commands to link to. The last link opens a page with the remaining commands. */
const COMMANDS_SHOWN_MAX = 4;

/** Shows links to the run form, each with a command preselected. */
function Commands({ cluster, host }: HostName) {
  const commands = useCommands().response?.commands ?? [];
  const linkToCommand = (command?: string) => linkTo("/run", { cluster, hosts: formatHostsField([host]), command });
  return (
    <>
      {commands.slice(0, COMMANDS_SHOWN_MAX).map(({ name }) => (
        <a key={name} href={linkToCommand(name)}>
          {name.charAt(0).toUpperCase() + name.slice(1)}
        </a>
      ))}
      {commands.length > COMMANDS_SHOWN_MAX && <a href={linkToCommand()}>Run a command</a>}
    </>
  );
}

const KEYS: Readonly<Record<number, string>> = { [-1]: "p", 1: "n" };
const TEST_IDS: Readonly<Record<number, string>> = { [-1]: "previous-host", 1: "next-host" };

function Neighbours({ cluster, name }: Pick<Props, "cluster" | "name">) {
  const hosts = clusters.value.find((entry) => entry.name === cluster)?.hosts ?? [];
  const sorted = [...hosts].sort(compareHosts);
  const index = sorted.indexOf(name);
  const renderLink = (offset: number, symbol: string, title: string) => {
    const other = index < 0 ? undefined : sorted[index + offset];
    if (other === undefined) {
      return (
        <button type="button" disabled aria-label={title}>
          {symbol}
        </button>
      );
    }
    return (
      <a
        href={linkToHost(cluster, other)}
        aria-label={`${title}: ${other}`}
        title={`${other} (${KEYS[offset]})`}
        data-key={KEYS[offset]}
        data-testid={TEST_IDS[offset]}
      >
        {symbol}
      </a>
    );
  };
  return (
    <nav class="choices" aria-label="Other hosts">
      {renderLink(-1, "‹", "Previous host")}
      {renderLink(1, "›", "Next host")}
    </nav>
  );
}

const STATE_LABELS = {
  up: "up",
  unmeasured: "up, but not measuring",
  down: "down",
  unknown: "unknown",
} as const;
const STATE_TONES = { up: "good", unmeasured: "warning", down: "critical", unknown: "quiet" } as const;
/** State labels used while there is no connection to the collector. */
const DISCONNECTED_LABELS = { ...STATE_LABELS, up: "was up", down: "was down" } as const;

interface LastSeenProps extends Pick<HostResponse, "state" | "reportedMs"> {
  readonly children: ComponentChildren;
}

function LastSeen({ state, reportedMs, children }: LastSeenProps) {
  if (state === "left") {
    return (
      <p class="last-seen" data-testid="host-state">
        <span class="state tone" data-tone="quiet">
          left
        </span>{" "}
        <span class="quiet">no longer in this cluster</span>
      </p>
    );
  }
  const ageMs = now.value - reportedMs;
  return (
    <p class="last-seen" data-testid="host-state" title={reportedMs > 0 ? formatExact(reportedMs) : undefined}>
      <span class="state tone" data-tone={STATE_TONES[state]}>
        {(connected.value ? STATE_LABELS : DISCONNECTED_LABELS)[state]}
      </span>{" "}
      <span class="quiet">
        {reportedMs === 0
          ? "never seen"
          : isSilent(state)
            ? `silent since ${formatTime(reportedMs, now.value)}, ${formatAge(ageMs)}`
            : `seen ${formatAge(ageMs)} ago`}
      </span>
      {children}
    </p>
  );
}

/** Shows the estimated time until the fullest disk runs out of space. Renders nothing if there is no estimate. */
function DiskFullForecast({ cluster, host }: HostName) {
  const query = buildSelector({ __name__: DISK_FULL, cluster, host });
  const { response } = useResponse(query, (signal) => getCurrentValues([query], signal));
  const seconds = response?.results[0]?.series[0]?.now ?? undefined;
  return seconds === undefined ? null : <p data-testid="disk-full">{formatDiskFullEstimate(seconds)}</p>;
}
