/** The banner above every page: problems with the data itself, and notes about whole clusters. */

import { now } from "../data/clock.js";
import { clusters, newestMs } from "../data/clusters.js";
import { connected, link, liveness, overview } from "../data/live.js";
import { pageError, retryPage } from "../data/use-request.js";
import { NoteLine } from "../notes/note-line.jsx";
import { formatCount, plural } from "../text/numbers.js";
import { formatAge, formatTime } from "../time/format.js";
import { nowMs } from "../time/time.js";
import { chosenCluster } from "./address.js";

/** Faults that are listed; the others are counted. */
const FAULTS_MAX = 10;

export function Banner() {
  return (
    <>
      <DataFault />
      <LoadFault />
      <ClusterNotes />
    </>
  );
}

/** Notes for everybody who looks at the cluster. */
function ClusterNotes() {
  const cluster = chosenCluster.value;
  const notes = (overview.value?.notes ?? []).filter(
    (note) => cluster === undefined || note.cluster === "" || note.cluster === cluster,
  );
  if (notes.length === 0) return null;
  const isClear = cluster !== undefined || clusters.value.length < 2;
  return (
    <div class="banner tone" data-tone="info" role="note" data-testid="cluster-notes">
      {notes.map((note) => (
        <NoteLine key={note.id} note={note} about={isClear ? "" : note.cluster} />
      ))}
    </div>
  );
}

/** Covers parts that are simply absent without their data, such as marks on the axis, and values that are no longer renewed. */
function LoadFault() {
  // Without a connection, the other banner explains every failure.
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

function DataFault() {
  if (liveness.value === "offline") {
    return (
      <p class="banner tone" data-tone="critical" role="alert" data-testid="banner">
        <b>The viewer does not answer.</b> {overview.value !== undefined && "Showing the last known data; retrying."}
      </p>
    );
  }
  const collector = link.value;
  if (collector !== undefined && !collector.connected) {
    const takenMs = newestMs.value;
    return (
      <p class="banner tone" data-tone="critical" role="alert" data-testid="banner">
        <b>
          {takenMs > 0
            ? `No answer from the collector since ${formatTime(takenMs, nowMs())}`
            : "No answer from the collector yet"}
        </b>{" "}
        <span class="quiet">{collector.error}</span>
      </p>
    );
  }
  const faults = overview.value?.faults ?? [];
  const unanswered = unansweredTexts();
  if (faults.length + unanswered.length === 0) return null;
  return (
    <div class="banner tone" data-tone="warning" role="status" data-testid="banner">
      <b>
        {unanswered.length > 0
          ? `${unanswered.join("; ")}.`
          : `${plural(faults.length, "source is", "sources are")} failing:`}
      </b>{" "}
      {faults.slice(0, FAULTS_MAX).join("; ")}
      {faults.length > FAULTS_MAX && `; and ${formatCount(faults.length - FAULTS_MAX)} more`}
    </div>
  );
}

/** Without duplicates: one gmetad may report many clusters. */
function unansweredTexts(): string[] {
  const texts = (overview.value?.clusters ?? []).flatMap(({ unanswered }) => {
    if (unanswered === undefined) return [];
    const { sources, sinceMs } = unanswered;
    const from = sources.length === 0 ? "" : ` from ${sources.join(", ")}`;
    return `No answer${from} for ${formatAge(now.value - sinceMs)}, hosts as of ${formatTime(sinceMs, now.value)}`;
  });
  return [...new Set(texts)];
}
