import { now } from "../data/clock.js";
import { clusters, newestMs } from "../data/clusters.js";
import { connected, link, liveness, overview } from "../data/live.js";
import { pageError, retryPage } from "../data/use-request.js";
import { NoteLine } from "../notes/note-line.jsx";
import { formatCount, plural } from "../text/numbers.js";
import { formatAge, formatTime } from "../time/format.js";
import { nowMs } from "../time/time.js";
import { selectedCluster } from "./address.js";

/** Maximum number of failures to list individually. Any additional failures are shown as a count. */
const FAILURES_MAX = 10;

/** The banner at the top of every page, which shows data collection problems and cluster-wide notes. */
export function Banner() {
  return (
    <>
      <DataProblem />
      <LoadFailure />
      <ClusterNotes />
    </>
  );
}

/** Shows the notes intended for everyone who views the cluster. */
function ClusterNotes() {
  const cluster = selectedCluster.value;
  const notes = (overview.value?.notes ?? []).filter(
    (note) => cluster === undefined || note.cluster === "" || note.cluster === cluster,
  );
  if (notes.length === 0) return null;
  const isUnambiguous = cluster !== undefined || clusters.value.length < 2;
  return (
    <div class="banner tone" data-tone="info" role="note" data-testid="cluster-notes">
      {notes.map((note) => (
        <NoteLine key={note.id} note={note} about={isUnambiguous ? "" : note.cluster} />
      ))}
    </div>
  );
}

/**
 * Shows a banner for failed requests. Without the banner, some failures would go unnoticed: axis marks would simply be
 * missing, and values would silently stop refreshing.
 */
function LoadFailure() {
  // When the page is disconnected, the connection banner already explains every failure.
  if (pageError.value === "" || !connected.value) return null;
  return (
    <p class="banner tone" data-tone="warning" role="status" data-testid="load-fault">
      <b>Part of this page could not be loaded.</b> {pageError.value}{" "}
      <button type="button" class="link" onClick={retryPage}>
        Try again
      </button>
    </p>
  );
}

function DataProblem() {
  if (liveness.value === "offline") {
    return (
      <p class="banner tone" data-tone="critical" role="alert" data-testid="banner">
        <b>The viewer is not responding.</b> {overview.value !== undefined && "Showing the last known data; retrying."}
      </p>
    );
  }
  const collector = link.value;
  if (collector !== undefined && !collector.connected) {
    const dataTimeMs = newestMs.value;
    return (
      <p class="banner tone" data-tone="critical" role="alert" data-testid="banner">
        <b>
          {dataTimeMs > 0
            ? `No response from the collector since ${formatTime(dataTimeMs, nowMs())}`
            : "No response from the collector yet"}
        </b>{" "}
        <span class="quiet">{collector.error}</span>
      </p>
    );
  }
  const failures = overview.value?.faults ?? [];
  const outages = formatOutages();
  if (failures.length + outages.length === 0) return null;
  return (
    <div class="banner tone" data-tone="warning" role="status" data-testid="banner">
      <b>
        {outages.length > 0
          ? `${outages.join("; ")}.`
          : `${plural(failures.length, "source is", "sources are")} failing:`}
      </b>{" "}
      {failures.slice(0, FAILURES_MAX).join("; ")}
      {failures.length > FAILURES_MAX && `; and ${formatCount(failures.length - FAILURES_MAX)} more`}
    </div>
  );
}

/** Describes the outages, removing duplicates because one gmetad may report many clusters. */
function formatOutages(): string[] {
  const messages = (overview.value?.clusters ?? []).flatMap(({ unanswered: outages }) => {
    if (outages === undefined) return [];
    const { sources, sinceMs } = outages;
    const from = sources.length === 0 ? "" : ` from ${sources.join(", ")}`;
    return `No response${from} for ${formatAge(now.value - sinceMs)}; showing hosts as of ${formatTime(sinceMs, now.value)}`;
  });
  return [...new Set(messages)];
}
