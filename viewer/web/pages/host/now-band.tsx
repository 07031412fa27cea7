/**
 * The current state of the host: its alerts and when it was last seen. For a past time range also the alerts of that time,
 * which may be why the page was opened.
 */
import type { ComponentChildren } from "preact";
import { DISK_FULL, diskFullText } from "../../../../core/model/alerts/disk-full.js";
import { isDrainReason, isOpen, type Note } from "../../../../core/model/alerts/note.js";
import { UNSPECIFIED } from "../../../../core/model/hosts/host.js";
import { compareHosts } from "../../../../core/model/hosts/host-list.js";
import { isSilent } from "../../../../core/model/hosts/liveness.js";
import type { Incident } from "../../../api/incidents.js";
import type { HostAnswer } from "../../../api/responses.js";
import { selector } from "../../../chart/strip-query.js";
import { getNow } from "../../data/api.js";
import { now } from "../../data/clock.js";
import { clusters } from "../../data/clusters.js";
import { connected } from "../../data/live.js";
import { may } from "../../data/me.js";
import { timeline } from "../../data/timeline.js";
import { useCommands } from "../../data/use-commands.js";
import { useAnswer } from "../../data/use-response.js";
import { linkTo, linkToHost } from "../../frame/address.js";
import { AddNote } from "../../notes/add-note.jsx";
import { DrainState } from "../../notes/drain-state.jsx";
import { NoteLine } from "../../notes/note-line.jsx";
import { HostAlerts } from "../../parts/alert-box.jsx";
import { hostsField } from "../../text/commands.js";
import { formatCount } from "../../text/numbers.js";
import { shownHosts } from "../../text/shown-hosts.js";
import { formatAge, formatExact, formatTime } from "../../time/format.js";
import { firedText } from "./fired-text.js";

interface Props {
  readonly cluster: string;
  readonly name: string;
  /** undefined while loading. */
  readonly host: HostAnswer | undefined;
  /** Incidents within a past time range; undefined while the range is live. */
  readonly fired: readonly Incident[] | undefined;
}

/** A longer name leaves no room for the links to the neighbouring hosts. */
const LONG_NAME = 8;

export function NowBand({ cluster, name, host, fired = [] }: Props) {
  const shown = shownHosts(name);
  // Alerts that still fire have their own boxes.
  const over = fired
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
        <h1 data-long={shown.length > LONG_NAME || undefined} title={name}>
          {shown}
        </h1>
        <Neighbours cluster={cluster} name={name} />
      </div>
      <div class="host-alerts">
        {host !== undefined && <HostAlerts host={host} />}
        {host?.alerts.length === 0 && (
          <p class="quiet">{over.length === 0 ? "No alerts on this host" : "No current alerts"}</p>
        )}
        {over.length > 0 && <Over incidents={over} />}
        <DiskFull key={`${cluster}\0${name}`} cluster={cluster} host={name} />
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

/** The others are counted: a month may have a hundred. */
const OVER_SHOWN = 3;

function Over({ incidents }: { incidents: readonly Incident[] }) {
  const more = incidents.length - OVER_SHOWN;
  return (
    <div data-testid="fired-then">
      {incidents.slice(0, OVER_SHOWN).map(({ id, trigger, spans }) => (
        <p key={id}>
          <a href={linkTo("/alerts", { id })}>{trigger}</a> {firedText(spans, now.value)}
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

/** What people have written about the host, and what else they can do with it. */
function HostNotes({ cluster, host, notes }: HostName & { readonly notes: readonly Note[] }) {
  return (
    <>
      {notes
        .filter((note) => !isDrainReason(note))
        .map((note) => (
          <NoteLine key={note.id} note={note} />
        ))}
      {(may("note") || may("run")) && (
        <div class="flow">
          <AddNote cluster={cluster} host={host} />
          {may("silence") && (
            <a href={linkTo("/alerts", { cluster, do: "new", hosts: hostsField([host]) })}>Silence this host</a>
          )}
          <Commands cluster={cluster} host={host} />
        </div>
      )}
    </>
  );
}

/** The others are on the page that the last link leads to. */
const COMMANDS_SHOWN = 4;

/** Links to the form, with the command chosen. */
function Commands({ cluster, host }: HostName) {
  const commands = useCommands().answer?.commands ?? [];
  const linkFor = (command?: string) => linkTo("/run", { cluster, hosts: hostsField([host]), command });
  return (
    <>
      {commands.slice(0, COMMANDS_SHOWN).map(({ name }) => (
        <a key={name} href={linkFor(name)}>
          {name.charAt(0).toUpperCase() + name.slice(1)}
        </a>
      ))}
      {commands.length > COMMANDS_SHOWN && <a href={linkFor()}>Run a command</a>}
    </>
  );
}

const KEYS: Readonly<Record<number, string>> = { [-1]: "p", 1: "n" };
const TEST_IDS: Readonly<Record<number, string>> = { [-1]: "previous-host", 1: "next-host" };

function Neighbours({ cluster, name }: Pick<Props, "cluster" | "name">) {
  const hosts = clusters.value.find((one) => one.name === cluster)?.hosts ?? [];
  const sorted = [...hosts].sort(compareHosts);
  const at = sorted.indexOf(name);
  const step = (by: number, sign: string, title: string) => {
    const other = at < 0 ? undefined : sorted[at + by];
    if (other === undefined) {
      return (
        <button type="button" disabled aria-label={title}>
          {sign}
        </button>
      );
    }
    return (
      <a
        href={linkToHost(cluster, other)}
        aria-label={`${title}: ${other}`}
        title={`${other} (${KEYS[by]})`}
        data-key={KEYS[by]}
        data-testid={TEST_IDS[by]}
      >
        {sign}
      </a>
    );
  };
  return (
    <nav class="choices" aria-label="Other hosts">
      {step(-1, "‹", "Previous host")}
      {step(1, "›", "Next host")}
    </nav>
  );
}

const NOW_WORDS = {
  up: "up",
  unmeasured: "up, but not measuring",
  down: "down",
  unknown: "unknown",
} as const;
const STATE_TONES = { up: "good", unmeasured: "warning", down: "critical", unknown: "quiet" } as const;
/** While there is no connection to the collector. */
const PAST_WORDS = { ...NOW_WORDS, up: "was up", down: "was down" } as const;

interface LastSeenProps extends Pick<HostAnswer, "state" | "reportedMs"> {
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
        {(connected.value ? NOW_WORDS : PAST_WORDS)[state]}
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

/** Predicts when the fullest disk will be full; renders nothing without a prediction. */
function DiskFull({ cluster, host }: HostName) {
  const query = selector({ __name__: DISK_FULL, cluster, host });
  const { answer } = useAnswer(query, (signal) => getNow([query], signal));
  const seconds = answer?.results[0]?.series[0]?.now ?? undefined;
  return seconds === undefined ? null : <p data-testid="disk-full">{diskFullText(seconds)}</p>;
}
